"""The entries for lefthook. test_git_hook_managers.py runs them with the real program."""

import pytest

from pkgupdate.git.hooks.lefthook import configured_hooks, entries_text

RELEASED = "pre-commit:\n  jobs:\n    - run: pkgupdate hook run pre-commit\n"


@pytest.mark.parametrize("text", [RELEASED, entries_text(["pre-commit"])], ids=["0.13", "current"])
def test_the_entries_of_every_release_are_recognized(tmp_path, text):
    (tmp_path / "lefthook.yml").write_text(text)
    assert configured_hooks(tmp_path) == {"pre-commit"}
