"""Evaluate a Kubernetes LabelSelector."""

from collections.abc import Mapping
from typing import Any

from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import labels_at_path


def selects_labels(selector: Any, labels: Mapping[str, str]) -> bool:
    """Return whether labels meet every requirement. An empty selector selects all."""
    if not labels_at_path(selector, "matchLabels") <= labels.items():
        return False
    for expression in field_values(selector, "matchExpressions.*"):
        value = labels.get(str(value_at_path(expression, "key")))
        is_listed = value in [str(one) for one in field_values(expression, "values.*")]
        holds = {
            "In": is_listed,
            "NotIn": not is_listed,
            "Exists": value is not None,
            "DoesNotExist": value is None,
        }
        if not holds.get(str(value_at_path(expression, "operator"))):
            return False
    return True
