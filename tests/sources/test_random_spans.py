"""How a generated part of a string is found in the previous version."""

import pytest

from pkgupdate.sources.random_spans import find_generated_spans, previous_generated_parts

HASH = "$2a$10$" + "x" * 10


@pytest.mark.parametrize(
    ("template", "previous", "part"),
    [
        ("[db]\npassword = {}\n", "[store]\nuser = a\npassword = old55\n", "old55"),
        (
            "[db]\nuser = a\npassword = {}\n[cache]\npassword = x\n",
            "[cache]\nuser = a\npassword = other\n[db]\npassword = old55\n",
            "old55",
        ),
        ("name = app-{}\n", "name = web-old55\n", "old55"),
        ("name = app-{}\n", f"name = {HASH}-old55\n", f"{HASH}-old55"),
        ("password = {}\n", "password =\n", ""),
    ],
)
def test_the_words_around_a_part_find_it(template, previous, part):
    text, second = map(template.format, ("x7k2p", "9qw4z"))
    spans = list(find_generated_spans(text, second))
    assert [found for _, found in previous_generated_parts(text, spans, previous)] == [part]
