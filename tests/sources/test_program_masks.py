"""A program's error names the keys of a private file, but none of its values."""

import base64

import pytest

from pkgupdate.secrets.printable import sanitize_program_output
from pkgupdate.sources.program_masks import masks_of_inputs

VALUES = b"""\
server: ldap://oakhurst.example:389/staff
account: 672045519038
project: 1234500
tenant: 551234
port: 389
tls: true
mode: strict
note: "two \\"quoted\\" words"
"""


def sanitized(message, name="values.yaml", content=VALUES):
    masks = masks_of_inputs({name: content}, ["mode: strict"])
    return sanitize_program_output(message, private=masks)


@pytest.mark.parametrize(
    "quoted",
    [
        pytest.param("ldap://oakhurst.example:389/staff", id="whole"),
        pytest.param("oakhurst", id="part"),
        pytest.param("672045519038", id="number"),
        pytest.param("6.72045519038e+11", id="float-in-a-template"),
        pytest.param("1.2345e+06", id="float-without-zeros"),
        pytest.param("1.2345\N{MULTIPLICATION SIGN}10⁰⁶", id="float-in-a-schema"),
        pytest.param("551,234", id="grouped-digits"),
        pytest.param('two "quoted" words', id="escaped"),
        pytest.param(base64.b64encode(b"672045519038").decode(), id="base64"),
    ],
)
@pytest.mark.parametrize("content", [VALUES, b"\xef\xbb\xbf" + VALUES.replace(b"\n", b"\r\n")])
def test_a_private_value_is_hidden(quoted, content):
    assert sanitized(f"at '/server': <{quoted}>", content=content) == "at '/server': <(hidden)>"


def test_keys_and_public_values_stay_readable():
    message = "account and server: mode strict needs tls true, and port 389"
    assert sanitized(message) == message


def test_the_value_in_an_env_file_is_hidden():
    assert sanitized("bad value: a-b-c-d", ".env", b"TENANT=a-b-c-d\n") == "bad value: (hidden)"
