"""Match the functions of lists that have no merge key, and determine when that is a guess.

Functions of different programs never correspond, so each program is judged on its own.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Set

from pkgupdate.document.values import Value
from pkgupdate.kptfile.function_identity import (
    function_similarity,
    program_and_config_key,
    program_name,
    unversioned_function,
    unversioned_function_key,
)
from pkgupdate.merge.match.item_names import key_by_name
from pkgupdate.merge.match.rows import Items, ListMatching


def ambiguous_programs(items: Items) -> set[str]:
    """Return the programs for which it is unclear which of several functions upstream edited."""
    edited = _programs_with_swapped_keys(items, unversioned_function_key)
    repeated = _programs_with_repeated_keys(items, program_name)
    # If local has deleted all functions of a program, no edit can reach the wrong one.
    in_local = {program_name(function) for function in items.local}
    return (edited & repeated & in_local) - programs_identified_by_config(items)


def programs_identified_by_config(items: Items) -> set[str]:
    """Return the programs whose functions each have their own config file, which upstream kept."""
    programs = {program_name(function) for side in items for function in side}
    repeated = _programs_with_repeated_keys(items, program_and_config_key)
    return programs - repeated - _programs_with_swapped_keys(items, program_and_config_key)


def align_functions(items: Items, identified_by_config: Set[str]) -> ListMatching:
    """Match functions by name, config file or content, and the rest by order and similarity."""
    from pkgupdate.merge.match.positional import match_items

    def key(function: Value) -> Hashable:
        if name := key_by_name(function):
            return name
        if program_name(function) in identified_by_config:
            return program_and_config_key(function)
        return unversioned_function_key(function)

    keys = items.map(lambda side: dict(enumerate(map(key, side))))
    # With versions, a step that upstream upgraded could pass for a new one that local added too.
    unversioned = items.map(lambda side: [*map(unversioned_function, side)])
    return match_items(unversioned, function_similarity, keys)


def _programs_with_repeated_keys(items: Items, key: Callable[[Value], Hashable]) -> set[str]:
    counts = (_count_keys(side, key) for side in items)
    return {program for side in counts for (program, _), count in side.items() if count > 1}


def _programs_with_swapped_keys(items: Items, key: Callable[[Value], Hashable]) -> set[str]:
    """Return the programs that upstream both lost and gained a key of, which may be an edit."""
    old, new = _count_keys(items.original, key), _count_keys(items.upstream, key)
    return {program for program, _ in old - new} & {program for program, _ in new - old}


def _count_keys(
    functions: list[Value], key: Callable[[Value], Hashable]
) -> Counter[tuple[str, Hashable]]:
    return Counter((program_name(function), key(function)) for function in functions)
