"""The function apply-replacements, which copies values between resources as kustomize does.

Up to v0.1.1, a target path selects at most one field, a missing field is skipped, and the value
keeps its type. In v0.1.2 (`match_all`), a path selects every match, a missing field is an error,
and the target keeps its type.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from copy import deepcopy
from typing import Any, Final, NamedTuple

from pkgupdate.document.kubernetes_values import kubernetes_data, map_at_path, scalar_text
from pkgupdate.document.values import parse_plain_scalar
from pkgupdate.functions.failures import (
    InvalidConfig,
    Unsupported,
    optional_list,
    require_known_fields,
)
from pkgupdate.functions.selection import is_cluster_scoped, matches_label_selector
from pkgupdate.kptfile.selectors import identifying_fields, matches_identifiers
from pkgupdate.patch.json_values import Map
from pkgupdate.references.fields import field_values
from pkgupdate.secrets.encryption import is_ciphertext
from pkgupdate.util.regex import regex

type _Step = str | int | tuple[str, str]
"""A map key, a list index, or the key and value of a list item."""
_STEP: Final = regex(r"\.(?:\[([^\]]*[=.][^\]]*)\]|((?:\\\.|[^.\[\\])+))")
_ID: Final = ("group", "version", "kind", "name", "namespace")
_SELECTORS: Final = {"labelSelector": "labels", "annotationSelector": "annotations"}
_DEFAULT_PATH: Final = "metadata.name"


class _Field(NamedTuple):
    """An entry of a map or list. Its value is None if it is new."""

    parent: Any
    key: str | int

    @property
    def value(self) -> Any:
        return self.parent.get(self.key) if isinstance(self.parent, dict) else self.parent[self.key]


class _Options(NamedTuple):
    delimiter: str = ""
    part: int = 0
    create: bool = False
    match_all: bool = False


def apply_replacements(
    resources: Sequence[Map], config: Map, *, match_all: bool, sources: Sequence[Map] = ()
) -> None:
    """Apply the replacements in order. Raises InvalidConfig and Unsupported.

    sources: the resources to copy from, if they are not those that are edited.
    """
    for item in optional_list(config.get("replacements"), "replacements"):
        replacement = require_known_fields(item, ("source", "targets"), "a replacement")
        if replacement.get("source") is None or replacement.get("targets") is None:
            raise InvalidConfig("a replacement needs a source and targets")
        source = require_known_fields(
            replacement["source"], (*_ID, "fieldPath", "options"), "a source"
        )
        # `sources` may be rendered already, and a later step may have renamed this one.
        has_source = any(_matches_resource_id(resource, source) for resource in sources)
        value = _source_value(sources if has_source else resources, source)
        for entry in optional_list(replacement["targets"], "targets"):
            target = require_known_fields(
                entry, ("select", "reject", "fieldPaths", "options"), "a target"
            )
            options = _parse_options(target)._replace(match_all=match_all)
            for resource in _selected_resources(resources, target):
                for path in optional_list(target.get("fieldPaths"), "fieldPaths") or [
                    _DEFAULT_PATH
                ]:
                    _replace_field(resource, str(path), value, options)


def source_values(resources: Sequence[Map], config: Map) -> list[Any]:
    """Return the values that a config copies, without those that a run would fail on."""
    values = []
    for source in field_values(config, "replacements.*.source"):
        if isinstance(source, dict):
            with suppress(InvalidConfig, Unsupported):
                values.append(_source_value(resources, source))
    return values


def _parse_options(parent: Map) -> _Options:
    given = require_known_fields(parent.get("options"), ("delimiter", "index", "create"), "options")
    index, create = given.get("index") or 0, given.get("create") or False
    if not isinstance(index, int) or not isinstance(create, bool):
        raise InvalidConfig("options.index must be an integer and options.create a boolean")
    return _Options(scalar_text(given.get("delimiter")), index, create)


def _source_value(resources: Sequence[Map], source: Map) -> Any:
    found = [resource for resource in resources if _matches_resource_id(resource, source)]
    path = str(source.get("fieldPath") or _DEFAULT_PATH)
    if len(found) != 1:
        raise InvalidConfig(f"the source of {path} matches {len(found)} resources instead of one")
    value = next(
        (field.value for field in _resolve_fields(found[0], _parse_field_path(path), _Options())),
        None,
    )
    if value in (None, {}, []):
        raise InvalidConfig(f"the source has no value at {path}")
    options = _parse_options(source)
    if not options.delimiter or is_ciphertext(value):  # a part of it could not be recognised
        return value
    parts = _scalar_to_string(value).split(options.delimiter)
    if not 0 <= options.part < len(parts):
        raise InvalidConfig(f"options.index {options.part} is out of range for {path}")
    return _convert_to_type_of(value, parts[options.part])


def _selected_resources(resources: Sequence[Map], target: Map) -> Iterator[Map]:
    """Yield a target's resources. In `reject`, identifiers and selectors each suffice."""
    if target.get("select") is None:
        raise InvalidConfig("a target needs `select`")
    select, *rejects = (
        require_known_fields(selector, (*_ID, *_SELECTORS), "a selector")
        for selector in (target["select"], *optional_list(target.get("reject"), "reject"))
    )
    tests = ((_ID, _matches_resource_id), (tuple(_SELECTORS), _has_labels))
    for resource in resources:
        if all(test(resource, select) for _, test in tests) and not any(
            any(map(reject.get, keys)) and test(resource, reject)
            for reject in rejects
            for keys, test in tests
        ):
            yield resource


def _matches_resource_id(resource: Map, selector: Map) -> bool:
    own = identifying_fields(resource)
    if selector.get("namespace"):
        own["namespace"] = "" if is_cluster_scoped(resource) else own["namespace"] or "default"
    return matches_identifiers(own, selector)


def _has_labels(resource: Map, selector: Map) -> bool:
    return all(
        matches_label_selector(
            map_at_path(resource, "metadata", field), scalar_text(selector.get(key))
        )
        for key, field in _SELECTORS.items()
    )


def _replace_field(resource: Map, path: str, value: Any, options: _Options) -> None:
    own = identifying_fields(resource)
    try:
        fields = list(_resolve_fields(resource, _parse_field_path(path), options))
        if options.match_all and not fields:
            raise InvalidConfig("there is no such field")
        for field in fields:
            field.parent[field.key] = _new_value(field.value, value, options)
    except InvalidConfig as error:
        raise InvalidConfig(f"{path} of {own['kind']} {own['name']}: {error}") from error


def _new_value(old: Any, value: Any, options: _Options) -> Any:
    keeps_type = options.match_all and not isinstance(old, dict | list)
    if options.delimiter:
        parts = _scalar_to_string(old).split(options.delimiter)
        # An index before the start adds a prefix, and one past the end a suffix.
        parts[max(options.part, 0) : max(options.part + 1, 0)] = [_scalar_to_string(value)]
        return _convert_to_type_of(old if keeps_type else value, options.delimiter.join(parts))
    if not isinstance(value, dict | list):
        return _convert_to_type_of(old, _scalar_to_string(value)) if keeps_type else value
    if keeps_type and old is not None:
        raise Unsupported("a map or list would replace a scalar")
    return deepcopy(value)


def _convert_to_type_of(model: Any, text: str) -> Any:
    if isinstance(model, str):
        return text
    return kubernetes_data(parse_plain_scalar(text), keeps_words=True)


def _scalar_to_string(value: Any) -> str:
    if isinstance(value, dict | list):
        raise InvalidConfig("options.delimiter applies only to scalars")
    return scalar_text(value)


def _parse_field_path(path: str) -> list[_Step]:
    """Parse a path such as `spec.containers.[name=web].args.0`."""
    dotted = "." + path.removeprefix(".")
    if _STEP.sub("", dotted):
        raise Unsupported(f"cannot parse the field path {path}")
    steps: list[_Step] = []
    for bracketed, key in _STEP.findall(dotted):
        text = (bracketed or key).replace("\\.", ".")
        name, equals, value = text.partition("=")
        if bracketed and equals:
            steps.append((name, value))
        elif re.fullmatch(r"[0-9]{1,9}", key):
            steps.append(int(key))
        else:
            steps.append(text)
    return steps


def _resolve_fields(data: Any, steps: Sequence[_Step], options: _Options) -> Iterator[_Field]:
    step, rest = steps[0], steps[1:]
    if data is None:
        if options.create and options.match_all:
            raise Unsupported("a field would be created below null")
        return
    size = len(data) if isinstance(data, list) else 0
    for key in _selected_keys(data, step, options):
        if not rest:
            yield _Field(data, key)
            continue
        if key not in data if isinstance(data, dict) else step == size:
            is_index = options.match_all and isinstance(rest[0], int)
            data[key] = [] if is_index or isinstance(rest[0], tuple) else {}
        yield from _resolve_fields(data[key], rest, options)


def _selected_keys(data: Any, step: _Step, options: _Options) -> Sequence[str | int]:
    """Return the keys or indexes that a step selects. `create` may append a list item."""
    is_key = isinstance(step, str) and step != ("*" if options.match_all else "-")
    if not isinstance(data, dict if is_key else list):
        raise InvalidConfig(f"the path expects a {'map' if is_key else 'list'} at {step!r}")
    if isinstance(data, dict):
        return [str(step)] if options.create or step in data else []
    assert isinstance(data, list)
    if isinstance(step, tuple):
        return _matching_items(data, *step, options)
    if isinstance(step, str):
        return range(len(data))[0 if step == "*" else -1 :]
    if options.match_all and options.create and step == len(data):
        data.append(None)
    if options.match_all and step >= len(data):
        raise InvalidConfig(f"the index {step} is out of range")
    return [step] if step < len(data) else []


def _matching_items(items: list[Any], key: str, wanted: str, options: _Options) -> list[int]:
    values = [map_at_path(item).get(key) if key else item for item in items]
    texts = {i: scalar_text(value) for i, value in enumerate(values) if value is not None}
    if not options.match_all:
        found = [i for i, text in texts.items() if text == wanted][:1]
    elif re.fullmatch(r"[\w./:=@ -]*", wanted):
        found = [i for i, text in texts.items() if re.search(wanted, text)]
    else:  # Python's regular expressions differ from Go's, and can take exponential time
        raise Unsupported(f"[{key}={wanted}] is a regular expression")
    if found or not options.create:
        return found
    value = _convert_to_type_of(None, wanted)
    items.append({key: value} if key else value)
    return [len(items) - 1]
