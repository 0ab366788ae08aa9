"""docs/security.md states the actual limits, and the README here names only tests that exist."""

import importlib
import re
from pathlib import Path

from pkgupdate.settings.table import SETTINGS

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/security.md").read_text(encoding="utf-8")
README = Path(__file__).with_name("README.md").read_text(encoding="utf-8")


def test_documented_limits_match_the_code() -> None:
    rows = re.findall(r"\| ([\d,]+) \| `([\w.]+)\.(\w+)` \|", PAGE)
    assert len(rows) > 4
    for value, module, name in rows:
        assert getattr(importlib.import_module(module), name) == int(value.replace(",", ""))
    settings = re.findall(r"\| ([\d,]+) \| `(\w+)` \|", PAGE)
    assert {key: int(value.replace(",", "")) for value, key in settings} == {
        setting.key: setting.default
        for setting in SETTINGS
        if setting.kind in ("seconds", "size", "number") and not setting.has_flag
    }


def test_readme_lists_every_security_test_file() -> None:
    here = {path.name for path in Path(__file__).parent.glob("test_*.py")} - {Path(__file__).name}
    assert here <= set(re.findall(r"`(test_\w+\.py)`", README))
    for path in re.findall(r"`(tests/[\w/.]+)`", README):
        assert (ROOT / path).exists(), path
