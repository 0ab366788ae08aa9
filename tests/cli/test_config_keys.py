"""Reports, `protect` and `choose` work on single keys of config files."""

from textwrap import indent

import pytest
from forks import config_map


def files(size, mode, password, other=1):
    text = f"page.size={size}\nmode={mode}\ndb.password={password}\nother={other}\n"
    value = {"app.properties": "|\n" + indent(text, "    ").rstrip()}
    return {"app.properties": text, "cm.yaml": config_map(**value)}


@pytest.fixture
def shop(fork):
    fork.release(files(10, "a", "hunter-one"), "v1")
    fork.get("v1", files(30, "a", "hunter-three"))
    fork.release(files(20, "b", "hunter-two", 2), "v2")
    return fork


@pytest.mark.parametrize("format", ["text", "json", "markdown", "html"])
def test_reports_name_keys_and_mask_passwords(shop, format):
    out = shop.ok("update", "p@v2", "--dry-run", "--format", format)
    assert "page.size" in out
    assert "hunter" not in out


def test_protect_and_choose(shop):
    shop.ok("protect", "--package", "p", "app.properties", "mode")
    shop.ok("protect", "--package", "p", "ConfigMap/cm", 'data["app.properties"].mode')
    shop.edit({})
    shop.ok("update", "p@v2")
    for side, size, password in (("upstream", 20, "hunter-two"), ("local", 30, "hunter-three")):
        shop.ok("choose", "p", "--on-conflict", side)
        expected = files(size, "a", password, 2)["app.properties"]
        assert shop.read("app.properties") == expected
        assert indent(expected, "    ") in shop.read("cm.yaml")
