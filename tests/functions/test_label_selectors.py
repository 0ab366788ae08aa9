"""The label selectors of apply-replacements mean what they do in Kubernetes."""

import pytest

from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.selection import matches_label_selector

LABELS = {"tier": "web", "size": "10"}


@pytest.mark.parametrize(
    ("selector", "matches"),
    [
        ("tier", True),
        ("!tier", False),
        ("!canary", True),
        ("tier in (web, db),!canary", True),
        ("canary=true", False),
        ("canary!=true", True),
        ("canary notin (true)", True),
        ("size>9", True),
        ("size>10", False),
        ("size<11", True),
        ("tier>1", False),
    ],
)
def test_a_selector_tests_presence_value_or_size(selector, matches):
    assert matches_label_selector(LABELS, selector) is matches


@pytest.mark.parametrize("selector", ["tier ~ web", "tier=db,size ~ 1"])
def test_a_selector_that_cannot_be_parsed_goes_to_kpt(selector):
    with pytest.raises(Unsupported, match="cannot parse the selector"):
        matches_label_selector(LABELS, selector)
