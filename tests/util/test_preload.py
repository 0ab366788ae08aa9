"""Modules are preloaded only during waits, in the order in which they are needed."""

import re
import sys
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

from pkgupdate.util.preload import MODULES, import_until, preload
from pkgupdate.util.regex import regex

Made = list[str]


@pytest.fixture
def importable_modules(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Made]:
    """Create importable modules `first`, `second` and `third`, and list those that get imported."""
    loaded: Made = []
    sys.modules["preload_log"] = type(sys)("preload_log")
    sys.modules["preload_log"].loaded = loaded  # type: ignore[attr-defined]
    for name in ("first", "second", "third"):
        code = "import preload_log; preload_log.loaded.append(__name__)\n"
        (tmp_path / f"preloaded_{name}.py").write_text(code)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setitem(MODULES, "report", ("preloaded_third",))
    monkeypatch.setitem(
        MODULES, "merge", ("preloaded_nowhere", "preloaded_first", "preloaded_second")
    )
    yield loaded
    import_until(lambda: False)
    for name in [name for name in sys.modules if name.startswith("preload")]:
        del sys.modules[name]


def test_last_requested_module_is_loaded_first(importable_modules: Made) -> None:
    preload("report")
    preload("merge")
    assert importable_modules == []
    import_until(lambda: False)
    assert importable_modules == ["preloaded_first", "preloaded_second", "preloaded_third"]


def test_preloading_pauses_and_resumes_between_waits(importable_modules: Made) -> None:
    preload("report")
    preload("merge")
    import_until(lambda: len(importable_modules) == 1)
    assert importable_modules == ["preloaded_first"]
    import_until(lambda: True)
    assert importable_modules == ["preloaded_first"]
    import_until(lambda: False)
    assert importable_modules == ["preloaded_first", "preloaded_second", "preloaded_third"]


@pytest.mark.parametrize("name", [name for names in MODULES.values() for name in names])
def test_every_preloaded_module_exists(name: str) -> None:
    import_module(name)


def test_another_thread_may_take_the_last_module(importable_modules: Made) -> None:
    preload("report")
    import_until(lambda: import_until(lambda: False) is not None)
    assert importable_modules == ["preloaded_third"]


def test_optional_work_is_done_only_while_a_server_answers(importable_modules, monkeypatch):
    monkeypatch.setitem(MODULES, "check", ("preloaded_third",))
    compiled, compile_pattern = [], re.compile
    monkeypatch.setattr(
        re, "compile", lambda text, flags=0: compiled.append(text) or compile_pattern(text, flags)
    )
    regex("(")
    regex("ahead")
    preload("merge")
    preload("check")
    import_until(lambda: False)
    assert importable_modules == ["preloaded_first", "preloaded_second"]
    assert "ahead" not in compiled
    import_until(lambda: False, is_remote=True)
    assert importable_modules[2:] == ["preloaded_third"]
    assert "ahead" in compiled
