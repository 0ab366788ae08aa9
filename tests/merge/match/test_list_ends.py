"""Items that both sides add at one point keep working."""

import getopt
import json
import random

import pytest

from tests.merge.helpers import merge
from tests.support.seeds import rounds


def merged_list(field, *versions):
    result = merge(*(f"{field}: {json.dumps(items)}\n" for items in versions))
    assert not result.collisions
    assert merge(None, None, result.text).documents.local.data == result.data
    return result.data[field]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("--a=1", "--a=1 --n", "--a=1 /f", "--a=1 --n /f", id="own operand"),
        pytest.param("--a=1", "--a=1 /f", "--a=1 --m", "--a=1 --m /f", id="upstream's operand"),
        pytest.param("--a", "--a --n", "--a /f", "--a --n /f", id="operand after a switch"),
        pytest.param("--a=1", "--a=1 --n x", "--a=1 /f", "--a=1 --n x /f", id="upstream's value"),
        pytest.param("--a=1", "--a=1 --n", "--a=1 --m x", "--a=1 --m x --n", id="own value"),
        pytest.param("--a=1", "--a=1 --n", "--a=1 --m -- x", "--a=1 --m --n -- x", id="two dashes"),
        pytest.param("-ea", "-ea -Dn=1", "-ea -jar a.jar", "-ea -Dn=1 -jar a.jar", id="own jar"),
        pytest.param(
            "--a=1", "run --a=1", "--m --a=1", "run --m --a=1", id="upstream's subcommand"
        ),
        pytest.param("--a=1", "--n --a=1", "run --a=1", "run --n --a=1", id="own subcommand"),
        pytest.param("app", "app --n", "app run", "app run --n", id="subcommand at the end"),
        pytest.param("python", "python -u", "python a.py", "python -u a.py", id="first flag"),
        pytest.param("--a=1 --z", "--a=1 /f", "--a=1 --z --m", "--a=1 --m /f", id="past a removal"),
        pytest.param(
            "--a=1", "--a=1 --n=1 /g", "--a=1 --m=1 /f", "--a=1 --m=1 --n=1 /f /g", id="both"
        ),
        pytest.param(
            "--a=1 --z", "--a=1 --z --n", "--a=1 /f", "--a=1 --n /f", id="in a flag's place"
        ),
        pytest.param("cp a /mnt", "cp a b /mnt", "cp a out", "cp a b out", id="last operand"),
    ],
)
def test_a_command_line_keeps_its_parts_in_order(original, upstream, local, expected):
    assert (
        merged_list("args", original.split(), upstream.split(), local.split()) == expected.split()
    )


def test_a_list_that_is_no_command_line_has_the_local_addition_first():
    assert merged_list("names", ["a"], ["a", "-n"], ["a", "/f"]) == ["a", "/f", "-n"]


def test_the_last_item_stays_last_however_it_was_edited():
    first, new, own = ({"when": name, "then": name} for name in ("shop", "login", "wiki"))
    default, edited = {"then": "404"}, {"then": "https://gateway.corp"}
    versions = [first, default], [first, new, default], [first, own, edited]
    assert merged_list("rules", *versions) == [first, own, new, edited]


@pytest.mark.integration
def test_getopt_reads_every_flag_and_operand_of_both_sides():
    """Like Go's flag package, it reads no flag after an operand."""
    names = [f"{side}-{word}" for side in ("old", "new", "own") for word in ("port", "directory")]
    known = [f"{name}=" for name in names]

    def flags(chance, side, count):
        words = []
        for name in chance.sample([n for n in names if n.startswith(side)], count):
            words += chance.choice([[f"--{name}={side}"], [f"--{name}", side]])
        return words

    def parsed(words):
        options, operands = getopt.getopt(words, "", known)
        return {*options}, {*operands}

    for seed in range(rounds(1000, default=100)):
        chance = random.Random(seed)
        original = flags(chance, "old", chance.randint(1, 2))
        upstream, local = (
            [*original, *flags(chance, side, chance.randint(0, 2)), *[file] * chance.randint(0, 1)]
            for side, file in (("new", "/etc/rules.yaml"), ("own", "team.ini"))
        )
        expected = tuple(a | b for a, b in zip(parsed(upstream), parsed(local), strict=True))
        assert parsed(merged_list("args", original, upstream, local)) == expected, seed
