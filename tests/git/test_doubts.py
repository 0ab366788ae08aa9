"""The driver leaves Git's conflict where one file cannot prove the result."""

import pytest

from pkgupdate.git.driver.branch_merge import merge_file
from pkgupdate.git.driver.doubts import both_removed_something, doubt_about_merge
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
