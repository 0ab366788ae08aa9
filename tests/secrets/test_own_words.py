"""Which of the team's words are harmless, and which forms of a given word are recognized."""

import time

import pytest

from pkgupdate.document.values import Typed
from pkgupdate.secrets.own_words import derived_from, hide_in_value, hide_words, unpublished


def is_own(_word):
    return True


@pytest.mark.parametrize(
    "text",
    [
        "37 65535 -1 0.25 1536Mi 250m 30s 1h30m 25% true",
        "v1.2.3 0.9.4-patched 0.48.2-bb.1",
        "registry.example.org:5000/team/web:abc123 redis:7.2",
        "--sidecar-image=edge/proxy:main-25f3c9e",
        "--leader-elect=true -v $HOME",
        "  secretName: my-certificate",
        '{"replicas": 3}',
        "{{- include .Values.istio.enabled | nindent 4 }}",
    ],
)
def test_a_harmless_text_stays(text):
    assert hide_words(text, is_own) == text


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("-pBlue-Kettle", "(hidden)"),
        ("--pin=837492", "--pin=(hidden)"),
        ("-u Rk4vNp82:", "-u (hidden)"),
        ("db:Blue-Kettle@db/shop", "(hidden)"),
        ("Xy7(k9Z;Q1", "(hidden)((hidden);(hidden)"),
        ("username: walrus", "username: (hidden)"),
        ("correct horse battery", "(hidden)"),
        ('{{ default "Blue-Kettle" .Values.key }}', '{{ default "(hidden)" .Values.key }}'),
    ],
)
def test_any_other_word_is_hidden_in_its_place(text, shown):
    assert hide_words(text, is_own) == shown


def test_a_field_makes_only_a_single_name_harmless():
    value = {"name": "walrus", "policy": "key walrus", "pin": Typed("int", 837492)}
    shown = {"name": "walrus", "policy": "key (hidden)", "pin": "(hidden)"}
    assert hide_in_value(value, is_own) == shown


@pytest.mark.parametrize("word", ["Blue%2BKettle", "8.3749261e+07", "db:hunt@db", "-phunt"])
def test_what_a_template_makes_of_a_word_is_recognized(word):
    assert derived_from(["Blue+Kettle", "83749261", "hunt"])(word)


def test_a_word_that_upstream_has_is_not_the_teams():
    assert unpublished(["debug", "walrus"], ["# info or debug"]) == {"walrus"}


@pytest.mark.integration
def test_many_own_words_are_found_inside_many_others_quickly():
    is_own = derived_from(f"kettle{number}x" for number in range(20_000))
    start = time.process_time()
    assert all(is_own(f"blue-kettle{number}x-lid") for number in range(20_000))
    assert not any(is_own(f"blue-kettle{number}-lid") for number in range(20_000))
    assert time.process_time() - start < 10  # trying each pair takes a minute
