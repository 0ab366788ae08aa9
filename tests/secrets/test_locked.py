"""Which files a clone cannot read."""

import base64

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.secrets.locked import is_locked, readable_text

BYTES = bytes(range(256))
ENCODED = base64.encodebytes(BYTES)
LOCKED = {
    "git-crypt": ("tls.key", b"\0GITCRYPT\0abc"),
    "armor": ("tls.key", b"-----BEGIN AGE ENCRYPTED FILE-----\nYWdl\n"),
    "base64": ("a.yaml", ENCODED),
    "base64 with CRLF": ("a.yaml", ENCODED.replace(b"\n", b"\r\n")),
    "labelled": ("a.json", b"vault:v1:" + base64.b64encode(BYTES)),
    "hex": ("app/.env", BYTES.hex().encode()),
    "random bytes": ("a.yaml", BYTES),
}
NOT_LOCKED = {
    "empty": ("a.yaml", b""),
    "a word": ("a.yaml", b"TODO\n"),
    "a plain key": ("token", ENCODED),
    "an image": ("logo.png", BYTES),
    "an encoded value": ("a.yaml", b"key: " + base64.b64encode(BYTES)),
    "an encoded variable": ("a.env", b"KEY=" + base64.b64encode(BYTES)),
    "a long key": ("a.yaml", b"a" * 40 + b":\n"),
    "Latin-1": ("a.yaml", "name: Müller, Jörg, Süß\n".encode("latin-1")),
}


@pytest.mark.parametrize("case", LOCKED)
def test_ciphertext_has_no_text(case):
    assert is_locked(*LOCKED[case]) and readable_text(*LOCKED[case]) is None


@pytest.mark.parametrize("case", NOT_LOCKED)
def test_other_files_are_not_locked(case):
    assert not is_locked(*NOT_LOCKED[case])


@pytest.mark.parametrize("case", LOCKED)
def test_the_error_for_a_locked_kptfile_says_to_unlock(case):
    with pytest.raises(PackageError) as raised:
        read_kptfile(LOCKED[case][1])
    assert "unlock" in raised.value.hint
