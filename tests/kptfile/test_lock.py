"""Which branch's `upstream` and `upstreamLock` win, and how they are copied."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING
from pkgupdate.kptfile.lock import (
    copy_pinned_upstream,
    copy_upstream_status,
    lock_line_ranges,
    pinned_upstream,
    side_with_new_version,
    side_with_newer_lock,
)
from pkgupdate.merge.sides import Sides
from tests.support.locked_kptfiles import HEAD, OLD, OURS, TAIL, THEIRS, chart, kptfile


def newer(older: str, later: str) -> bool:
    return older < later


@pytest.mark.parametrize(
    ("original", "theirs", "ours", "winner"),
    [
        (OLD, OLD, OLD, "local"),
        (OLD, THEIRS, OLD, "upstream"),
        (OLD, OLD, OURS, "local"),
        (OLD, OURS, OURS, "local"),
        (OLD, THEIRS, OURS, "upstream"),
        (OLD, OURS, THEIRS, "local"),
        (OLD, kptfile("v3", "c" * 40, repo="https://example.com/other"), OURS, None),
        (OLD, HEAD, OURS, None),
        (OLD, kptfile("main", "b" * 40), OURS, None),
        (OLD, kptfile("main", "c" * 40), OURS, "upstream"),
        (OLD, kptfile("main", "0" * 40), OURS, "local"),
        (OLD, kptfile("v3", "0" * 40), OURS, "upstream"),
        (OLD, OLD.replace("ref: v1", "ref: v5", 1), OURS, None),
        (HEAD, THEIRS, OURS, "upstream"),
    ],
)
def test_later_lock_wins(original: str, theirs: str, ours: str, winner: str | None) -> None:
    sides = Sides(Document(original), Document(theirs), Document(ours))
    assert side_with_newer_lock(sides, lambda _, older, later: newer(older, later)) == winner


def test_locks_of_unknown_order_collide() -> None:
    sides = Sides(OLD, kptfile("main", "c" * 40), OURS).map(Document)
    assert side_with_newer_lock(sides, lambda *_: False) is None


@pytest.mark.parametrize(
    "target",
    [
        OLD,
        kptfile("v1", "a" * 40, extra="  updateStrategy: fast-forward\n"),
        HEAD + TAIL,
        HEAD + "upstream:\n  updateStrategy: fast-forward\n" + TAIL,
    ],
)
def test_upstream_and_lock_come_from_the_same_branch(target: str) -> None:
    source = kptfile("v3", "c" * 40, extra="  updateStrategy: resource-merge\n")
    text = copy_pinned_upstream(Document(target), Document(source))
    assert pinned_upstream(Document(text)) == pinned_upstream(Document(source))
    if "updateStrategy" in target:
        assert "fast-forward" in text and "resource-merge" not in text
    gone = copy_pinned_upstream(Document(source), Document(HEAD + TAIL))
    assert gone == HEAD + TAIL


def test_line_spans_of_the_lock_sections_are_found() -> None:
    assert lock_line_ranges(Document(OLD)) == [(4, 17)]
    assert lock_line_ranges(Document(HEAD + "upstream: {}\n" + TAIL + "upstreamLock: {}\n")) == [
        (4, 5),
        (7, 8),
    ]


@pytest.mark.parametrize(
    ("theirs", "ours", "winner"),
    [("1.10.0", "1.2.0", "upstream"), ("1.2.0", "1.10.0", "local"), ("main", "1.2.0", None)],
)
def test_the_higher_version_of_a_chart_wins(theirs, ours, winner):
    sides = Sides("1.0.0", theirs, ours).map(lambda version: Document(chart(version)))
    assert side_with_newer_lock(sides, lambda *_: False) == winner


def test_a_chart_is_pinned_by_its_annotations_alone():
    own = "    pkgupdate.dev/where: prod\n"
    old = chart("1.0.0") + "    pkgupdate.dev/digest: old\n" + own
    text = copy_pinned_upstream(Document(old), Document(chart("2.0.0")))
    assert text == chart("2.0.0") + own


def test_a_pin_is_not_copied_into_a_file_that_is_no_map():
    assert copy_pinned_upstream(Document("- a\n"), Document(chart("2.0.0"))) == "- a\n"
    assert lock_line_ranges(Document("- a\n")) == []


@pytest.mark.parametrize(("theirs", "ours", "result"), ["bab", "abb", "bcc"])
def test_a_status_is_copied_only_if_the_other_branch_alone_changed_it(theirs, ours, result):
    sides = Sides("a", theirs, ours).map(lambda x: Document(f"{HEAD}status: {{x: {x}}}\n"))
    assert copy_upstream_status(sides).local.data["status"] == {"x": result}


def test_a_branch_that_removed_the_lock_conflicts_with_an_update():
    assert side_with_newer_lock(Sides(OLD, THEIRS, HEAD).map(Document), lambda *_: True) is None


def with_options(version, options):
    rendered = chart(version).replace("base-", f"base-{options}-")
    return Document(f"{rendered}    pkgupdate.dev/helm: {options}\n")


CHARTS = {
    "a rollback wins over new values": (("2.0.0", "a"), ("1.0.0", "a"), ("2.0.0", "b"), "upstream"),
    "two different options conflict": (("1.0.0", "a"), ("3.0.0", "b"), ("2.0.0", "c"), None),
}


@pytest.mark.parametrize("name", CHARTS)
def test_between_two_renders_of_a_chart(name):
    *versions, winner = CHARTS[name]
    sides = Sides(*(with_options(*version) for version in versions))
    assert side_with_newer_lock(sides, lambda *_: False) == winner


def test_no_side_wins_if_both_changed_only_their_values():
    assert side_with_new_version(Sides("1.0.0", "1.0.0", "1.0.0")) is None


def test_a_kptfile_without_a_source_has_no_pin():
    assert pinned_upstream(Document(HEAD)) is MISSING
    assert lock_line_ranges(Document("upstream\n")) == []


def test_a_malformed_annotation_does_not_keep_a_git_pin_from_being_copied():
    malformed = f"{HEAD}  annotations: {{pkgupdate.dev/where: [a]}}\n"
    target, expected = (text.replace(HEAD, malformed) for text in (OLD, THEIRS))
    assert copy_pinned_upstream(Document(target), Document(THEIRS)) == expected


def status_of(first, last):
    return Document(f"{HEAD}status:\n  a: {first}\n  b: same\n  c: same\n  d: {last}\n{TAIL}")


THREE_KEYS = "status:\n  a: 1\n  b: 1\n  c: 1\n"
STATUS_EDITS = {
    "different lines": (status_of(1, 1), status_of(2, 1), status_of(1, 2), status_of(2, 2)),
    "one line, and another": (status_of(1, 1), status_of(2, 2), status_of(1, 3), status_of(1, 3)),
    "one new key in two places": (
        Document(THREE_KEYS),
        Document(THREE_KEYS.replace("  a", "  x: 1\n  a")),
        *[Document(f"{THREE_KEYS}  x: 2\n")] * 2,
    ),
}


@pytest.mark.parametrize("name", STATUS_EDITS)
def test_two_statuses_merge_by_line_or_else_ours_stays(name):
    *sides, expected = STATUS_EDITS[name]
    assert copy_upstream_status(Sides(*sides)).local.text == expected.text
