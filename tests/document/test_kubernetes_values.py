"""Scalars get the types that Kubernetes gives them."""

import math

import pytest

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import kubernetes_data, scalar_text


def read(text, **options):
    return kubernetes_data(Document(f"a: [{text}]").data, **options)["a"][0]


@pytest.mark.parametrize(
    ("text", "kind", "expected"),
    [
        ("web", str, "web"),
        ("'yes'", str, "yes"),
        ("yes", bool, True),
        ("off", bool, False),
        ("true", bool, True),
        ("null", type(None), None),
        ("7", int, 7),
        ("0x10", int, 16),
        ("1.5", float, 1.5),
        (".inf", float, math.inf),
    ],
)
def test_a_scalar_has_its_kubernetes_type(text, kind, expected):
    value = read(text)
    assert (isinstance(value, kind), value) == (True, expected)


@pytest.mark.parametrize("text", ["1.10", "0x10", "1e3", "7"])
def test_a_number_remembers_its_formatting(text):
    assert scalar_text(read(text)) == text


def test_functions_read_yes_as_a_word():
    assert read("yes", keeps_words=True) == "yes"
