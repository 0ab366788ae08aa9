"""What a tab has missed."""

import pytest

from pkgupdate.review.revisions import Revisions


@pytest.mark.parametrize(
    ("shown", "missed"),
    [("0", "a, b"), ("2", "a"), ("3", ""), ("", ""), ("x", ""), ("9" * 5000, "")],
    ids=["all", "last", "none", "not stated", "no number", "huge"],
)
def test_later_changes_are_named_once(shown, missed):
    revisions = Revisions()
    for change in "aba":
        revisions.record(change)
    assert revisions.missed_since(shown) == missed
