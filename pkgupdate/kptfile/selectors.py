"""Match a resource's plain data against the selectors of a pipeline's step, as kpt does.

All keys of a selector must match. One that is unknown, such as `resourceFileRegexp`, may or may
not, so there are two answers:

    >>> step, job = {"exclude": [{"kind": "Job", "resourceFileRegexp": "db/.*"}]}, {"kind": "Job"}
    >>> may_be_selected(job, step), is_surely_selected(job, step)
    (True, False)
    >>> is_surely_selected({"kind": "Service"}, step)
    True
"""

from collections.abc import Callable, Mapping
from typing import Any

from pkgupdate.document.kubernetes_values import map_at_path, scalar_text
from pkgupdate.kptfile.functions import SELECTOR_KEYS, Role, fields_with_role, given_fields

type _Map = dict[str, Any]
type _Matcher = Callable[[_Map, _Map], bool]


def identifying_fields(resource: _Map) -> dict[str, str]:
    """Return the fields by which selectors identify a resource."""
    found = {key: scalar_text(resource.get(key)) for key in ("apiVersion", "kind")}
    found["group"], _, found["version"] = found["apiVersion"].rpartition("/")
    metadata = map_at_path(resource, "metadata")
    return found | {key: scalar_text(metadata.get(key)) for key in ("name", "namespace")}


def matches_identifiers(actual: Mapping[str, str], selector: Mapping[str, Any]) -> bool:
    """Return whether all identifiers that a selector gives are equal."""
    return all(scalar_text(selector.get(key)) in ("", value) for key, value in actual.items())


def may_be_selected(resource: _Map, entry: _Map) -> bool:
    """Apply a step's selectors and exclusions, if unknown keys select all and exclude nothing."""
    return _is_selected(resource, entry, selects=_may_match, excludes=_surely_matches)


def is_surely_selected(resource: _Map, entry: _Map) -> bool:
    """Return whether they admit a resource, whatever their unknown keys mean."""
    return _is_selected(resource, entry, selects=_surely_matches, excludes=_may_match)


def _is_selected(resource: _Map, entry: _Map, *, selects: _Matcher, excludes: _Matcher) -> bool:
    selectors = _selectors(entry, "selectors")
    if selectors and not any(selects(resource, selector) for selector in selectors):
        return False
    exclusions = filter(given_fields, _selectors(entry, "exclusions"))  # kpt ignores an empty one
    return not any(excludes(resource, selector) for selector in exclusions)


def _selectors(entry: _Map, role: Role) -> list[_Map]:
    selectors: list[_Map] = []
    for field in fields_with_role(role):
        if isinstance(items := entry.get(field), list):
            selectors += map(map_at_path, items)
    return selectors


def _surely_matches(resource: _Map, selector: _Map) -> bool:
    return given_fields(selector).keys() <= SELECTOR_KEYS.keys() and _may_match(resource, selector)


def _may_match(resource: _Map, selector: _Map) -> bool:
    known = {key: value for key, value in selector.items() if key in SELECTOR_KEYS}
    return matches_identifiers(identifying_fields(resource), known) and all(
        key in (own := map_at_path(resource, "metadata", field))
        and scalar_text(own[key]) == scalar_text(value)
        for field in ("labels", "annotations")
        for key, value in map_at_path(selector, field).items()
    )
