"""A comment line that no side removed is in the result once, at its column."""

import random
from collections import Counter

import pytest

from pkgupdate import merge_yaml
from tests.merge.helpers import merge

LINES = ["spec:", "  size: {size}", "  pool:", "    name: one", "  items:", "    - a", "    - b"]
LINES += ["  backup:", "    enabled: true", "last: 1"]


def document(size, comments):
    lines = []
    for number, line in enumerate(LINES):
        lines += [line.format(size=size), *comments.get(number, [])]
    return "\n".join(lines) + "\n"


def comment_lines(text):
    return Counter(line for line in text.splitlines() if "#" in line)


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(60))
def test_generated_comments_keep_their_columns(seed):
    chance = random.Random(seed)

    def block(name):
        return [f"{' ' * chance.randrange(7)}# {name} {n}" for n in range(chance.randint(1, 3))]

    old, new, own = chance.sample(range(len(LINES)), 3)
    common = {old: block("old")}
    upstream = document(1, common | {new: block("new")})
    local = document(2, common | {own: block("own")})

    merged = merge_yaml(document(1, common), upstream, local)

    assert comment_lines(merged.text) == comment_lines(upstream) | comment_lines(local)


def test_a_column_is_relative_to_the_entry_except_the_first():
    original = "a:\n  b: 1\n  c: 1\n"
    upstream = "a:\n  b: 1\n#  x: 1\n  # y:\n    # z: 1\n  c: 1\n"

    merged = merge(original, upstream, "a:\n    b: 2\n    c: 1\n")

    assert merged.text == "a:\n    b: 2\n#  x: 1\n    # y:\n      # z: 1\n    c: 1\n"


def test_a_comment_does_not_join_a_local_block_scalar():
    merged = merge("a: 1\nb: 1\n", "a: 1\n    # u\nb: 1\n", "a: |\n  text\nb: 1\n")

    assert merged.text == "a: |\n  text\n # u\nb: 1\n"


@pytest.mark.parametrize("rest", ["\n  # The port.\n  port: 80\n", ""])
def test_each_added_key_keeps_its_example(rest):
    start = "web:\n  replicas: 1\n"
    ours = "\n  # Where pods run.\n  affinity: {}\n  # zone: north\n"
    theirs = "\n  # How pods spread.\n  spread: {}\n  # skew: 1\n"

    merged = merge_yaml(start + rest, start + theirs + rest, start + ours + rest)

    assert merged.text == start + ours + theirs + rest


def test_an_example_keeps_its_depth_when_its_value_is_replaced():
    example = "  # a:\n    # b: 1\nc: {}\n"
    original, local = ("x: none\n" + example.format(c) for c in (1, 2))

    merged = merge(original, "x:\n  y: 1\n" + example.format(1), local)

    assert merged.text == "x:\n  y: 1\n" + example.format(2)
