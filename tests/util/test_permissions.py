"""A missing file is no denied one."""

import os

from pkgupdate.util.permissions import is_denied


def test_readable_and_missing_files_are_not_denied(tmp_path):
    (tmp_path / "link").symlink_to("nowhere")
    assert not any(map(is_denied, (tmp_path, tmp_path / "missing", tmp_path / "link")))


def test_a_file_that_the_system_refuses_is_denied(tmp_path, monkeypatch):
    """Root may read everything, so the refusal is simulated. The case scripts drop that right."""

    def refuse(*_):
        raise PermissionError

    with monkeypatch.context() as patched:
        patched.setattr(os, "access", lambda *_: False)
        patched.setattr(os, "open", refuse)
        assert is_denied(tmp_path)
