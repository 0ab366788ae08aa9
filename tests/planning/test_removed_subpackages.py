"""A remote subpackage that upstream removes is compared with its own locked commit."""

import shutil

import pytest

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.upstream_repo import write_files

__all__ = ["fork", "isolated_home", "run"]


def kptfile(name):
    return f"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: {name}\n"


def reference(fork, name):
    source = f"    repo: file://{fork.upstream}/.git\n    directory: /{name}\n    ref: library\n"
    return f"{kptfile(name)}upstream:\n  type: git\n  git:\n{source}"


@pytest.fixture
def shop(fork):
    """`p/cache` references a package, which references `disk`. Upstream has then removed it."""
    library = {
        "cache/Kptfile": kptfile("cache") + "info:\n  description: a cache\n",
        "cache/cm.yaml": config_map("cache", size=1),
        "cache/disk/Kptfile": reference(fork, "disk"),
        "disk/cm.yaml": config_map("disk", size=1),
    }
    write_files(fork.upstream, library)
    fork.release({"cm.yaml": config_map(a=1)}, "library")
    fork.release({"cache/Kptfile": reference(fork, "cache")}, "v1.0.0")
    fork.get("v1.0.0")
    assert "size: 1" in fork.read("cache/disk/cm.yaml")
    shutil.rmtree(fork.upstream / "p/cache")
    return fork


def test_an_untouched_one_goes_with_its_own_subpackages(shop):
    shop.release({}, "v1.0.1")
    shop.ok("update", "p@v1.0.1", "--fail-on-review")
    assert not (shop.local / "p/cache").exists()
    shop.ok("undo", "p")
    assert not git(shop.local, "status", "--porcelain")


@pytest.mark.parametrize("name", ["cm.yaml", "disk/cm.yaml", "Kptfile"])
def test_an_edited_one_stays(shop, name):
    edited = shop.read(f"cache/{name}").replace("size: 1", "size: 2").replace("a cache", "ours")
    shop.edit({f"cache/{name}": edited})
    shop.release({}, "v1.0.1")
    assert "collision" in shop.ok("update", "p@v1.0.1")
    assert shop.read(f"cache/{name}") == edited


@pytest.mark.parametrize(
    ("name", "template"),
    [
        ("cm.yaml", "# ask Ann first\n{}"),
        ("cm.yaml", "{}---\n# ask Ann first\n"),
        ("disk/cm.yaml", "{}  # ask Ann first\n"),
        ("Kptfile", "# ask Ann first\n{}"),
    ],
)
def test_one_with_only_a_new_comment_stays(shop, name, template):
    edited = template.format(shop.read(f"cache/{name}"))
    shop.edit({f"cache/{name}": edited})
    shop.release({}, "v1.0.1")
    assert "collision" in shop.ok("update", "p@v1.0.1")
    assert shop.read(f"cache/{name}") == edited


def test_a_renamed_one_keeps_its_files(shop):
    shop.release({"store/Kptfile": reference(shop, "cache")}, "v1.0.1")
    shop.ok("update", "p@v1.0.1")
    assert "size: 1" in shop.read("store/cm.yaml")
