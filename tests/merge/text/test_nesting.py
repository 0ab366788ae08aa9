"""Whichever side wins a collision, a line and its block come from the same side."""

from itertools import permutations

import pytest

from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.text.diff3 import merge_lines

FORMS = {
    "flow": "  args: [serve]\n",
    "longer flow": "  args: [serve, --debug]\n",
    "block": "  args:\n    - run\n    - --port=80\n",
    "block at the key's indentation": "  args:\n  - start\n",
    "tags inside": "  args:\n    - go\n{{- if .a }}\n    - -a\n{{- else }}\n    - -b\n{{- end }}\n",
    "tag first": "  args:\n{{- range .args }}\n    - {{ . }}\n{{- end }}\n",
    "expression": "  args:\n{{ toYaml .args | indent 4 }}\n",
    "tags around": "{{- with .more }}\n  args: {{ toJson . }}\n{{- end }}\n",
}


def container(args):
    return f"- name: web\n{args}  workingDir: /srv\n"


@pytest.mark.parametrize("winner", [OnConflict.LOCAL, OnConflict.UPSTREAM])
@pytest.mark.parametrize("form", [*FORMS][2:])
def test_a_rewrite_is_taken_whole_or_not_at_all(form, winner):
    for names in permutations(["flow", "longer flow", form]):
        original, upstream, local = (container(FORMS[name]) for name in names)
        merged = merge_lines(original, upstream, local, on_conflict=winner)
        assert merged.text == (local if winner is OnConflict.LOCAL else upstream), names


def test_a_line_that_loses_its_block_collides_with_an_edit_of_the_block():
    local = container(FORMS["block"].replace("80", "81"))
    merged = merge_lines(
        container(FORMS["block"]), container(FORMS["flow"]), local, on_conflict=OnConflict.LOCAL
    )
    assert (merged.text, len(merged.collisions)) == (local, 1)


def test_an_end_tag_is_not_applied_without_its_if():
    original, local = "a: 1\nb: 1\nc: 1\n", "a: 2\nb: 1\nc: 1\n"
    upstream = "{{- if .on }}\nz: 1\nb: 1\n{{- end }}\nc: 1\n"
    assert merge_lines(original, upstream, local, on_conflict=OnConflict.LOCAL).text == local


@pytest.mark.parametrize(
    ("original", "upstream", "local", "result"),
    [
        pytest.param("a: 1\n", "a: 2\nb: 1\n", "a: 3\n", "a: 3\nb: 1\n", id="sibling"),
        pytest.param("- a: 1\n", "- a: 2\n  b: 1\n", "- a: 3\n", "- a: 3\n  b: 1\n", id="in item"),
        pytest.param(
            "a: &x\n  b: 1\n",
            "a: &y\n  b: 2\n",
            "a: &z\n  b: 1\n",
            "a: &z\n  b: 2\n",
            id="kept key",
        ),
    ],
)
def test_other_changes_below_a_colliding_line_are_applied(original, upstream, local, result):
    assert merge_lines(original, upstream, local, on_conflict=OnConflict.LOCAL).text == result
