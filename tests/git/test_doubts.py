"""The driver leaves Git's conflict where one file cannot prove the result."""

import pytest

from pkgupdate.git.driver.branch_merge import TwoWays, merge_file
from pkgupdate.git.driver.doubts import both_removed_something, doubt_about_merge
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.sides import Sides

ENV = "env: [{name: A, value: x}, {name: B, value: y}]"


@pytest.mark.parametrize(
    ("base", "theirs", "ours", "expected"),
    [
        pytest.param(ENV, "envFrom: []", "env: [{name: A, value: x}]", True, id="a list, an item"),
        pytest.param(ENV, *[ENV.replace("B", "C")] * 2, True, id="an item with another name"),
        pytest.param(ENV, *[ENV.replace("y", "z")] * 2, False, id="one edit on both"),
        pytest.param("{a: 1, b: 2}", "{a: 1}", "{b: 2}", False, id="different deletions"),
        pytest.param("a: x", "a: 'x'", 'a: "x"', False, id="other quotes"),
        pytest.param("a: x", "b: {a: x}", "b: {a: x, c: y}", False, id="a move within the file"),
        pytest.param("[--a=1, -b]", "[--a=2]", "[--a=1]", True, id="a flag"),
        pytest.param("[--a=1, -b]", "[--a=2]", "[--a=2, -b]", False, id="a flag's value"),
        pytest.param("a: |\n x=1\n y=2\n z=3", "b: 1", "a: |\n x=1\n y=2", True, id="in a string"),
        pytest.param("{% x %}\na: 1\nb: 2", "{% x %}\na: 2", "{% x %}\na: 1", True, id="template"),
    ],
)
def test_what_counts_as_removed_by_both(base, theirs, ours, expected):
    assert both_removed_something(Sides(base, theirs, ours)) is expected
    assert both_removed_something(Sides(base, ours, theirs)) is expected


@pytest.mark.parametrize(
    ("addition", "is_doubtful"),
    [("- own.yaml\n", True), ("namespace: shop\n", False)],
    ids=["a new patch file", "another field"],
)
def test_the_driver_cannot_read_a_patch_that_it_would_move(addition, is_doubtful):
    base = "patchesStrategicMerge:\n- size.yaml\n"
    texts = Sides(base, "patches:\n- path: size.yaml\n", base + addition)
    assert bool(doubt_about_merge(texts, merge_file(texts, "kustomization.yaml"))) is is_doubtful


@pytest.mark.parametrize(
    ("base", "theirs", "ours"),
    [
        pytest.param(
            "a: 1\n---\na: 1\nb: 2\n",
            "a: 1\n---\nb: 2\n",
            "c: 3\n---\na: 1\nb: 2\n",
            id="equal values in different documents",
        ),
        pytest.param("a: |\n x=1\n # note\n", "a: |\n x=1\n", "a: |\n x=1\n y=2\n", id="a comment"),
        pytest.param("a: |\n x=1\n }\n", "a: |\n x=1\n", "a: |\n x=1\n y=2\n", id="a bracket"),
        pytest.param("a: |\n x=1\n old:\n", "a: |\n x=1\n", "a: |\n x=1\n y=2\n", id="a heading"),
    ],
)
def test_both_branches_may_drop_a_line_without_removing_the_same_value(base, theirs, ours):
    assert not both_removed_something(Sides(base, theirs, ours))


def test_both_branches_may_remove_a_line_of_a_file_in_a_string():
    base = "a: |\n x=1\n y=2\n z=3\n"
    assert both_removed_something(Sides(base, "a: |\n x=1\n y=2\n", "a: |\n x=5\n y=2\n"))


PLAIN = Decision(Kind.APPLIED, Rule.EDIT_EDIT)
GUESS = PLAIN._replace(matched_by="similarity")
LOST_MOVE = PLAIN._replace(check="moved-value")
EDITS = Sides("{a: 1, b: 1}", "{a: 2, b: 1}", "{a: 1, b: 2}")
REMOVALS = Sides("{a: 1, b: 1}", "{a: 2}", "{a: 1}")
DOUBTS = {
    "separate edits": (EDITS, [PLAIN], ""),
    "a lost move": (EDITS, [LOST_MOVE], "seems to have moved"),
    "a guess": (EDITS, [PLAIN, GUESS], "seems to have renamed"),
    "a guess against a comment": (EDITS._replace(local="{a: 1, b: 1} # note"), [GUESS], ""),
    "a removal by both": (REMOVALS, [], "removed the same thing"),
}


@pytest.mark.parametrize(("texts", "decisions", "words"), DOUBTS.values(), ids=DOUBTS)
def test_gits_conflict_stays_only_if_the_file_cannot_prove_the_merge(texts, decisions, words):
    merged = TwoWays("a: 2", "a: 2", decisions)
    doubt = doubt_about_merge(texts, merged)
    assert (words in doubt) if words else (doubt is None)


def test_a_new_patch_file_that_stays_in_the_old_list_is_no_doubt():
    base = "namespace: a\npatchesStrategicMerge:\n- size.yaml\n"
    texts = Sides(base, base.replace("namespace: a", "namespace: b"), base + "- own.yaml\n")
    assert doubt_about_merge(texts, merge_file(texts, "kustomization.yaml")) is None
