"""The text that Flux substitutes or rejects. A full run confirms it with Flux's own parser."""

import random

import pytest

from pkgupdate.builds.deployers.envsubst import UseKind, find_uses
from tests.support.flux_judge import judge

__all__ = ["judge"]

NAMES = {
    "$A $(B) {C} $": "",
    "$${A} $$$${B}": "",
    "$$${A}": "A",
    "${1} ${größe}": "1 größe",
    "${A:-} ${B:=b} ${C=c} ${D:?d} ${E:+e}": "A B C D E",
    "${A:-a${B}c${C}}": "A B C",
    "${#A} ${B#b} ${C##c} ${D%d} ${E%%${F}}": "A B C D E F",
    "${A:1} ${B:1:2} ${C^} ${D,,}": "A B C D",
    "${A/a/b} ${B//a/} ${C/#\\//${D}}": "A B C D",
}
INVALID = [
    *("${", "${}", "${A", "${A.b}", "${A-a}", "${A[0]}", "${!A}", "${ A}", "${{ a }}", "${A:-a"),
    *("${A:}", "${A#}", "${A/a}", "${A^^^}", "${A#a${B}}", "${#}"),
]


def names(text):
    """Return None if Flux rejects the text."""
    uses = find_uses(text)
    is_valid = all(use.kind is not UseKind.INVALID for use in uses)
    return sorted(use.text for use in uses if use.is_variable) if is_valid else None


@pytest.mark.parametrize("text", NAMES)
def test_each_variable_is_found(text):
    assert names(text) == NAMES[text].split()


@pytest.mark.parametrize("text", INVALID)
def test_shell_syntax_that_flux_lacks_is_invalid(text):
    assert names(text) is None


def test_only_a_variable_with_a_default_is_optional():
    kinds = [use.kind for use in find_uses("${A:-a} ${A=a} ${A} ${A#a}")]
    assert kinds == [UseKind.OPTIONAL] * 2 + [UseKind.REQUIRED] * 2


@pytest.mark.integration
def test_deep_nesting_is_invalid_instead_of_a_crash():
    assert names("${A:-" * 5000 + "}" * 5000) is None


@pytest.mark.full
def test_flux_parses_generated_text_as_we_do(judge):
    chance = random.Random(0)
    pieces = [*"${}:-=#%/\\^,.1 ", "${A", "${B", "${A}", "}", "}", "$$", "a"]
    generated = ("".join(chance.choices(pieces, k=chance.randint(1, 8))) for _ in range(30_000))
    for text in (*NAMES, *INVALID, *generated):
        answer = judge.ask(text=text)
        assert names(text) == (None if answer["error"] else sorted(answer["names"] or [])), text
