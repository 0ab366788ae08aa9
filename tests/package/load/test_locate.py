"""A path leads to the same item in a document and in its data."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING
from pkgupdate.field_paths import Keyed
from pkgupdate.package.load.locate import entry_at_path, value_at

TCP = "{port: 53, name: tcp}"
UDP = "{port: 53, protocol: UDP, name: udp}"


def port(protocol):
    return "ports", Keyed((("port", "53"), ("protocol", protocol))), "name"


@pytest.mark.parametrize(
    ("ports", "path", "expected"),
    [
        ([TCP, UDP], port("TCP"), "tcp"),
        ([UDP, TCP], port("TCP"), "tcp"),
        ([TCP, UDP], port("UDP"), "udp"),
        ([TCP], port("UDP"), MISSING),
        ([UDP], port("TCP"), MISSING),
        ([TCP], ("ports", Keyed((("port", "53"), ("zone", "a"))), "name"), "tcp"),
        ([TCP], ("ports", Keyed((("zone", "a"),)), "name"), MISSING),
        ([TCP, UDP], ("ports", 1, "name"), "udp"),
        ([TCP], ("ports", 1, "name"), MISSING),
    ],
)
def test_an_omitted_key_has_its_default(ports, path, expected):
    document = Document(f"ports: [{', '.join(ports)}]\n")
    entry = entry_at_path(document.root, path)
    assert value_at(document.data, path) == expected
    assert (entry.value.data if entry else MISSING) == expected


def test_a_path_into_a_string_is_not_an_absent_field():
    data = {"config": "level: debug"}
    assert value_at(data, ("config", "level"), in_scalar="unknown") == "unknown"
    assert value_at(data, ("other", "level"), in_scalar="unknown") is MISSING
