"""Identify a pipeline function across versions: by name, by image, or by what it does.

A team mirrors a function, and upstream upgrades it. It is still the same function:

    >>> mirrored = {"image": "mirror.example/set-labels:v0.1", "configPath": "labels.yaml"}
    >>> upgraded = {"image": "gcr.io/kpt-fn/set-labels", "tag": "v0.2", "configPath": "labels.yaml"}
    >>> program_name(mirrored)
    'set-labels'
    >>> differs_only_in_version(mirrored, upgraded)
    True

The merge key keeps the registry, so a later pass has to match these two:

    >>> key_by_image(upgraded).pairs
    (('image', 'gcr.io/kpt-fn/set-labels'),)
"""

from collections.abc import Hashable, Iterable
from itertools import chain
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.values import MaybeValue, Value
from pkgupdate.field_paths import Keyed
from pkgupdate.kptfile.functions import (
    CONFIG_LOCATION,
    SECTIONS,
    SELECTION,
    fields_with_role,
    is_package_variant_function,
    pipeline_functions,
)
from pkgupdate.matching.thresholds import SIMILAR_ITEM
from pkgupdate.merge.match.item_names import KeyOf, key_by_name, keys_of_all_items
from pkgupdate.merge.match.similarity import similarity
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import to_hashable
from pkgupdate.references.image_ref import image_name

_VERSION: Final = fields_with_role("version")


def choose_function_merge_key(
    kptfiles: Sides[MaybeValue], *, knows_variants: bool = True
) -> KeyOf | None:
    """Return the merge key that fits all functions of the three Kptfiles, if any.

    knows_variants: the names that Porch gives a PackageVariant's functions do not count as names.
    """
    function_lists = [
        pipeline_functions(kptfile, section) for kptfile in kptfiles for section in SECTIONS
    ]
    functions = list(chain.from_iterable(function_lists))
    named = [function for function in functions if key_by_name(function)]
    key_of: KeyOf
    if len(named) == len(functions):
        key_of = key_by_name
    elif not named or (knows_variants and all(map(is_package_variant_function, named))):
        key_of = key_by_image
    else:  # a function that one side named could not be found by either key
        return None
    return key_of if _is_unique_function_key(key_of, function_lists) else None


def _is_unique_function_key(key_of: KeyOf, function_lists: Iterable[list[Value]]) -> bool:
    """Return whether every function has a key that is unique in its list."""
    keys = [keys_of_all_items(functions, key_of) for functions in function_lists]
    return all(side is not None and len(set(side)) == len(side) for side in keys)


def key_by_image(function: Value) -> Keyed | None:
    """Key a function by its unversioned image or its command, but a PackageVariant's by name."""
    if is_package_variant_function(function):
        return key_by_name(function)
    if not isinstance(function, dict):
        return None
    image, command = function.get("image"), function.get("exec")
    if isinstance(image, str) and image:
        return Keyed((("image", image_name(image)),))
    return Keyed((("exec", command),)) if isinstance(command, str) and command else None


def key_by_name_or_image(function: Value) -> Keyed | None:
    """Key a function as a policy selects it."""
    return key_by_name(function) or key_by_image(function)


def function_short_name(function: Value) -> str:
    """Return the `function` of a report: the name, else the last part of the image or command."""
    key = key_by_name_or_image(function)
    if key is None:
        return ""
    field, text = key.pairs[0]
    if field == "name":
        return text
    if field == "exec":
        text = next(iter(text.split()), "")  # without the arguments
    return text.rpartition("/")[2]


def program_name(function: Value) -> str | None:
    """Return what a function runs: its image without registry and version, else its command."""
    if not isinstance(function, dict):
        return None
    if "image" in function:
        return _bare_image(function["image"]) or None
    return str(function.get("exec", "")) or None


def _bare_image(image: Value) -> str:
    return function_short_name({"image": image})


def unversioned_function(function: Value) -> Value:
    """Return all of a function except the registry and version of its image."""
    if not isinstance(function, dict) or "image" not in function:
        return function
    fields = {key: value for key, value in function.items() if key not in _VERSION}
    return {**fields, "image": _bare_image(function["image"])}


def unversioned_function_key(function: Value) -> Hashable:
    """Return `unversioned_function` as a key."""
    return to_hashable(unversioned_function(function))


def differs_only_in_version(one: Value, other: Value) -> bool:
    """Return whether two functions are equal, except perhaps for registry and version."""
    return unversioned_function(one) == unversioned_function(other)


def program_and_config_key(function: Value) -> Hashable:
    """Return a function's program and the location of its config, which edits rarely change."""
    return program_name(function), _select_fields(function, CONFIG_LOCATION)


def config_and_selector_key(function: Value) -> Hashable:
    """Return the config location and the selection, which distinguish two runs of one program."""
    return _select_fields(function, (*CONFIG_LOCATION, *SELECTION)), _inline_selection(function)


def may_be_replacement(old: Value, new: Value, original: list[Value]) -> bool:
    """Heuristic: return whether `new` may be a different step that took the place of `old`.

    An edit of `old` by the other side must then not be carried into it without a warning.

    >>> old = {"image": "set-labels:v1", "configMap": {"team": "a"}}
    >>> may_be_replacement(old, {"image": "set-labels:v2", "configMap": {"team": "b"}}, [old])
    False
    >>> may_be_replacement(old, {"image": "set-labels:v1", "configMap": {"tier": "b"}}, [old])
    True
    """
    if _executable(old) != _executable(new):
        return True
    old_name, new_name = key_by_name(old), key_by_name(new)
    if old_name and new_name:
        return old_name != new_name

    has_other_file = program_and_config_key(old) != program_and_config_key(new)
    if is_config_driven_function(old):
        # A `search-replace` that writes another value is an edit; for another field, a new step.
        return has_other_file or _inline_selection(old) != _inline_selection(new)

    before, after = _inline_config(old), _inline_config(new)
    is_repeated = [*map(program_name, original)].count(program_name(old)) > 1
    if is_repeated:  # only its config distinguishes it from the other runs of the program
        return has_other_file or before != after

    # The only `set-labels` is the same step, even with a new file, unless no key is left of it.
    return bool(before and after) and before.keys().isdisjoint(after)


def _executable(function: Value) -> str | None:
    """Return the program without the arguments of a command."""
    words = (program_name(function) or "").split()
    return words[0] if words else None


def _inline_config(function: Value) -> dict[Value, Value]:
    fields = function if isinstance(function, dict) else {}
    configs = map(fields.get, fields_with_role("config"))
    return next((config for config in configs if isinstance(config, dict)), {})


def _inline_selection(function: Value) -> Hashable:
    """Return the config keys that select fields, such as `by-path` of `search-replace`."""
    selecting = (row["selecting"] for row in _config_driven_function_rules(function))
    return _select_fields(_inline_config(function), chain.from_iterable(selecting))


def is_config_driven_function(function: Value) -> bool:
    """Return whether a function's config alone determines which fields it writes."""
    return bool(_config_driven_function_rules(function))


def _config_driven_function_rules(function: Value) -> list[profiles.Row]:
    program = program_name(function)
    return [row for row in profiles.rows("pipeline_edits", "generic") if row["image"] == program]


def _select_fields(value: MaybeValue, names: Iterable[str]) -> Hashable:
    """Return the named fields of a map. An empty field counts as absent."""
    fields = value if isinstance(value, dict) else {}
    return to_hashable({name: fields[name] for name in names if fields.get(name)})


def function_similarity(a: Value, b: Value) -> float:
    """Return how likely two functions are one step, from 0 to 1."""
    name_a, name_b = key_by_name(a), key_by_name(b)
    if name_a and name_b:
        return float(name_a == name_b)
    image_a, image_b = key_by_image(a), key_by_image(b)
    if image_a is None or image_b is None:  # malformed, so only the content is left to compare
        return similarity(a, b)
    if image_a == image_b:  # always similar enough to match; the config ranks several candidates
        return SIMILAR_ITEM + (1 - SIMILAR_ITEM) * similarity(a, b)
    may_be_mirrored = function_short_name(a) == function_short_name(b)
    return similarity(a, b) if may_be_mirrored else 0.0
