"""Shortcuts into the internals of libraries fall back to their public interfaces."""

import subprocess
import sys

import pytest

from pkgupdate.cli.typer_shortcut import skip_validation


def test_typer_validates_when_its_internals_differ():
    parameter = type(
        "Parameter", (), {"type_descriptor": object(), "process_value": lambda *_: "validated"}
    )()
    assert skip_validation(parameter).process_value(None, "x") == "validated"


@pytest.mark.usefixtures("processes")
def test_gitpython_is_fully_imported_when_its_layout_differs(tmp_path):
    (tmp_path / "git").mkdir()
    (tmp_path / "git/__init__.py").write_text("Git, GitCommandNotFound = 'public', OSError\n")
    code = "from pkgupdate.upstream.gateway import _load_gitpython; print(_load_gitpython()[0])"
    assert subprocess.check_output([sys.executable, "-c", code], cwd=tmp_path) == b"public\n"
