"""`open_file` reads only regular files, and leaves nothing open if it refuses one."""

import os

import pytest

from pkgupdate.util.locks import open_file


@pytest.mark.parametrize("create", [os.mkdir, os.mkfifo], ids=["folder", "pipe"])
def test_a_refused_path_is_closed(tmp_path, monkeypatch, create):
    create(tmp_path / "path")
    descriptors, real_open = [], os.open

    def recording_open(*arguments):
        descriptors.append(real_open(*arguments))
        return descriptors[-1]

    with monkeypatch.context() as patch:
        patch.setattr(os, "open", recording_open)
        with pytest.raises(OSError, match=r"Is a directory|not a regular file"):
            open_file(tmp_path / "path")
    with pytest.raises(OSError, match="Bad file descriptor"):
        os.fstat(*descriptors)
