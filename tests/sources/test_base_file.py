"""Validation of the stored merge base."""

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.sources.base_file import Base, has_recorded_inputs, inputs_hash, read_base


def test_base_with_a_path_outside_the_package_is_refused_despite_a_valid_id():
    base = Base("stdin", "v1", "salt", {"../a.yaml": FileState.whole(FileKind.FILE, b"a: 1\n")})
    kptfile = (
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
        f"  annotations:\n    pkgupdate.dev/base: '{base.content_hash}'\n"
    )
    with pytest.raises(PkgUpdateError) as caught:
        read_base(MemoryTree({BASE_FILE: base.dump()}), read_kptfile(kptfile.encode(), "Kptfile"))
    assert caught.value.code == "unsafe-path"


@pytest.mark.parametrize("values", [b"a: 1\n", b"a: 1\r\n"])
def test_the_inputs_are_the_same_with_either_line_ending(values):
    base = Base("chart", "1", "salt", {})
    from_earlier_crlf_clone = "fe858415b605b0d4ca29aec30f702285824ee11f"
    for recorded in (inputs_hash(base, {}, [b"a: 1\r\n"]), from_earlier_crlf_clone):
        assert has_recorded_inputs(base, {"inputs": recorded}, [values])
        assert not has_recorded_inputs(base, {"inputs": recorded}, [b"a: 2\n"])
