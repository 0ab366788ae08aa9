"""Compare a workload's selector with the labels of its pods. The API server requires a match."""

from typing import Any, Final

from pkgupdate.package.checks.context import Finding, place_of
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, labels_at_path
from pkgupdate.util.listing import abbreviate_names

SELECTOR: Final = ("spec", "selector")


def unmet_selector_keys(spec: Any) -> list[str]:
    """Return the labels in which the pod template does not satisfy the selector."""
    labels = dict(labels_at_path(spec, "template.metadata.labels"))
    required = labels_at_path(spec, "selector.matchLabels")
    unmet = [key for key, value in required if labels.get(key) != value]
    for term in field_values(spec, "selector.matchExpressions.*"):
        key = str(value_at_path(term, "key"))
        if value_at_path(term, "values"):
            has_label = labels.get(key) in field_values(term, "values.*")
        else:
            has_label = key in labels
        needs_label = value_at_path(term, "operator") in ("In", "Exists")
        if has_label != needs_label:
            unmet.append(key)
    return sorted(unmet)


def describe_changed_selector(old: Manifest, new: Manifest) -> Finding | None:
    """Say which labels the update puts into the selector although the pods lack them."""
    before, after = (labels_at_path(m.data, "spec.selector.matchLabels") for m in (old, new))
    unmet = unmet_selector_keys(value_at_path(new.data, "spec"))
    lacking = {(key, value) for key, value in after - before if key in unmet}
    if not lacking:
        return None
    labels = abbreviate_names([f"`{key}: {value}`" for key, value in sorted(lacking)], most=3)
    message = f"the update adds {labels}, which the pods lack, so the API server refuses it"
    hint = "Restore the previous selector, and keep its labels on the pods."
    if before and after - lacking == before:
        hint = f"Remove {labels} from the selector."
    return Finding(place_of(new), message, SELECTOR, hint=hint)
