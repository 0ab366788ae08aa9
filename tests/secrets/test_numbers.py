"""Which numbers are private, and how they are followed."""

import random

import pytest
import yaml

from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.secrets.documents import HIDDEN, hide_secrets
from pkgupdate.secrets.numbers import is_hidden_number, is_private_number, is_public_number
from pkgupdate.sources.masking import Masker
from pkgupdate.sources.private_text import stand_in


@pytest.mark.parametrize(
    ("text", "is_hidden", "is_public"),
    [
        pytest.param("8080", False, True, id="port"),
        pytest.param("30080", True, True, id="node-port"),
        pytest.param("482913", True, False, id="account"),
        pytest.param("0.123456", False, True, id="fraction"),
        pytest.param("482913a", False, False, id="no-number"),
    ],
)
def test_long_numbers_are_private(text, is_hidden, is_public):
    assert (is_hidden_number(text), is_public_number(text)) == (is_hidden, is_public)


def test_the_stand_in_of_a_number_is_a_different_number_of_its_length():
    rng = random.Random(0)
    for _ in range(500):
        number = str(rng.randrange(10**5, 10 ** rng.randint(6, 15)))
        other = stand_in(number)
        assert other != number and is_private_number(other)
        assert str(yaml.safe_load(other)) == other and len(other) == len(number)
        assert isinstance(yaml.safe_load(other), int)


@pytest.mark.parametrize(
    ("key", "value", "is_secret"),
    [
        ("pin", 4829, True),
        ("pin", "004829", True),
        ("CARD_PIN", "4829", True),
        ("pin", 13, False),
        ("pin", "2024.1.0", False),
        ("versionPin", 2024, False),
        ("spin", 4829, False),
    ],
)
def test_a_pin_is_a_secret(key, value, is_secret):
    assert hide_secrets({key: value}) == {key: HIDDEN if is_secret else value}


LOCAL = """\
kind: Secret
stringData:
  card: "48291234"
---
kind: ConfigMap
data:
  account: 672045519038
  pin: 7391
  CARD_PIN: "48291234"
  args: --pin=48291234
  app.conf: |
    pin = 5117
    password = Blue-Kettle
"""
STORED_BY_0_14 = (
    LOCAL.replace('card: "48291234"', "card: pkgupdate-secret-a49fafc705649cecc67130bae7c98389")
    .replace("48291234", "pkgupdate-secret-c10e71a43744ec7bfd8b40a980271738")
    .replace("Blue-Kettle", "pkgupdate-secret-ee4245d88dd96d7c581d30610b11b01f")
)


@pytest.mark.integration
def test_a_base_with_readable_numbers_and_pins_still_opens():
    stored, local = (
        {"app.yaml": FileState.whole(FileKind.FILE, text.encode())}
        for text in (STORED_BY_0_14, LOCAL)
    )
    assert Masker("salt").restore_secrets(stored, MemoryTree(local)) == local
