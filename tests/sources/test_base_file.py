"""Validation of the stored merge base."""

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.sources.base_file import Base, read_base


def test_base_with_a_path_outside_the_package_is_refused_despite_a_valid_id():
    base = Base("stdin", "v1", "salt", {"../a.yaml": FileState.whole(FileKind.FILE, b"a: 1\n")})
    kptfile = (
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
        f"  annotations:\n    pkgupdate.dev/base: '{base.content_hash}'\n"
    )
    with pytest.raises(PkgUpdateError) as caught:
        read_base(MemoryTree({BASE_FILE: base.dump()}), read_kptfile(kptfile.encode(), "Kptfile"))
    assert caught.value.code == "unsafe-path"
