"""Label selectors follow Kubernetes."""

import pytest

from pkgupdate.references.label_selectors import selects_labels


@pytest.mark.parametrize(
    ("operator", "with_label", "without_label"),
    [("In", True, False), ("NotIn", False, True), ("Exists", True, False), ("Typo", False, False)],
)
def test_an_expression_selects(operator, with_label, without_label):
    selector = {"matchExpressions": [{"key": "a", "operator": operator, "values": ["b"]}]}
    assert selects_labels(selector, {"a": "b"}) is with_label
    assert selects_labels(selector, {}) is without_label
