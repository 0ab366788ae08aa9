"""A custom value is written to the file exactly as the user typed it."""

from textwrap import indent

import pytest

from pkgupdate.merge.decisions import Choices, Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.assemble.manual_values import value_source_text
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import MemoryTree
from pkgupdate.review.answers import initial_edit_value, read_value

HEAD = "apiVersion: v1\nkind: Odd\nmetadata:\n  name: a\nspec:\n"
MAP = """\
# above
w: # beside
    # slow start
    a: 60   # was 5
    b: "1"

    # foot
z: 1
"""
ITEM = """\
list:
  - name: x # why
    # slow start
    a: 60 # was 5
  - name: y
"""
CASES = {
    "a number in a map": ("w:\n  a: 5\nz: 1\n", "z: 1\n", MAP, ("60", "30"), ("60", "30")),
    "comments are added and removed": (
        "w:\n  a: 5\nz: 1\n",
        "z: 1\n",
        MAP,
        ("# slow start\na: 60   # was 5", "a: 60 # now\n# new"),
        ("# slow start\n    a: 60   # was 5", "a: 60 # now\n    # new"),
    ),
    "the last comment is removed": (
        "w:\n  a: 5\nz: 1\n",
        "z: 1\n",
        MAP,
        ("\n\n# foot", ""),
        ("\n\n    # foot", ""),
    ),
    "a number in an item": (
        "list:\n- name: x\n  a: 5\n- name: y\n",
        "list:\n- name: y\n",
        ITEM,
        ("60", "30"),
        ("60", "30"),
    ),
    "a value": ("w: 5\n", "w: 6\n", "w: 7  # why\n", ("7 ", "'8' "), ("7 ", "'8' ")),
    "a comment beside a value": (
        "w: 5\n",
        "w: 6\n",
        "w: 7 # why\n",
        (" # why", ""),
        (" # why", ""),
    ),
    "a comment above a value": (
        "w: 5\n",
        "w: 6\n",
        "# one\nw: 7\n",
        ("7", "# two\n8"),
        ("w: 7", "# two\nw: 8"),
    ),
    "a value in a flow map": (
        "w: {a: 5, b: 1}\n",
        "w: {a: 6, b: 1}\n",
        "w: {a: 7, b: 1} # why\n",
        ("7", '"8"'),
        ("7", '"8"'),
    ),
    "a value in a string": (
        "w: |\n  a: 5\n  b: 1\n",
        "w: |\n  a: 6\n  b: 1\n",
        "w: |\n  a: 7 # why\n  b: 1\n",
        ("7 # why", "8 # that is why"),
        ("7 # why", "8 # that is why"),
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_custom_value_is_written_verbatim(name: str) -> None:
    original, upstream, local, (old, new), (before, after) = CASES[name]
    texts = [HEAD + indent(text, "  ") for text in (original, upstream, local)]
    sides = Sides(*(MemoryTree({"a.yaml": text.encode()}) for text in texts))

    def merge(choices: Choices) -> PackageMerge:
        return merge_trees(sides, policy=Policy(choices=choices))

    (decision,) = (
        question
        for decision in merge({}).decisions
        if decision.kind is Kind.COLLISION
        for question in decision.questions
    )
    shown = value_source_text(texts[2], decision, initial_edit_value(decision))
    assert old in shown
    answer = read_value(shown.replace(old, new), decision, known=shown)
    assert not isinstance(answer, str)
    outcome = merge({decision.key: answer})
    (change,) = outcome.changes
    assert change.after
    assert before in local
    wanted = HEAD + indent(local.replace(before, after), "  ")
    assert change.after.content.decode() == wanted
    assert not any("a comment could" in decision.note for decision in outcome.decisions)


VOLUME = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: a
spec:
  template:
    spec:
      volumes:
        - name: v # stays
          {}
"""


@pytest.mark.parametrize(
    "written",
    [
        "# mine\nhostPath: # why\n  path: /x # where\n  # what\n",
        "emptyDir: {} # as it was\n",
        "configMap:\n  name: 'x'\n",
        "# own\nsecret:\n  # which\n  secretName: z\n",
    ],
)
def test_mutually_exclusive_fields_are_written_with_their_comments(written: str) -> None:
    """Also one that no version has."""

    def text(fields: str) -> str:
        return VOLUME.format(indent(fields, " " * 10).strip())

    own = "# own\nsecret:\n  # which\n  secretName: y\n"
    versions = ("emptyDir: {}", "configMap:\n  name: x", own)
    sides = Sides(*(MemoryTree({"a.yaml": text(fields).encode()}) for fields in versions))
    (decision,) = merge_trees(sides, policy=Policy()).decisions
    assert value_source_text(text(own), decision, decision.local) == own
    answer = read_value(written, decision, known=own)
    assert not isinstance(answer, str)
    (change,) = merge_trees(sides, policy=Policy(choices={decision.key: answer})).changes
    assert change.after and change.after.content.decode() == text(written)


def test_comment_that_cannot_be_placed_is_reported() -> None:
    texts = (f"{HEAD}  w: {{a: {value}}}\n".encode() for value in (5, 6, 7))
    sides = Sides(*(MemoryTree({"a.yaml": text}) for text in texts))
    (decision,) = merge_trees(sides, policy=Policy()).decisions
    answer = read_value("8 # mine", decision)
    assert not isinstance(answer, str)
    outcome = merge_trees(sides, policy=Policy(choices={decision.key: answer}))
    assert [decision.note for decision in outcome.decisions] == [
        "a comment could not be written: # mine"
    ]
