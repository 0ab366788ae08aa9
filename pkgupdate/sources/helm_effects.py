"""Find out by trial renders which of the user's values and which APIs affect a chart's output.

Helm silently ignores a value that a new chart no longer reads. The team sets `ingress.hosts`:

    the chart                                                 result
    has a template that mentions it, or the same default      nothing, without a trial
    renders differently, or fails, if it is changed           nothing
    renders the same if it is changed, and if it is emptied   it is reported as unused
    the same, and has the new key `ingress.hostname`          the report suggests that key
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from difflib import SequenceMatcher
from typing import Any, Final

from pkgupdate.errors import UpstreamError
from pkgupdate.sources.helm_chart import Chart, Keys, leaf_values, load_values
from pkgupdate.sources.source import UnusedValue

MAX_TRIALS: Final = 100
"""Stop looking for unused values after this many renders, and say so."""
MIN_SUCCESSOR_SCORE: Final = 0.7
"""Heuristic: the similarity from which two keys, or two paths, may mean the same."""
Render = Callable[[Mapping[str, Any], Sequence[str]], bytes]
"""Renders with overriding values and additional APIs."""


class TrialRenders:
    """Compares trial renders with two ordinary ones, ignoring the lines that are random."""

    def __init__(self, render: Render, first: bytes, second: bytes) -> None:
        self._render = render
        one, other = (Counter(output.split(b"\n")) for output in (first, second))
        self._stable = one & other
        self._random = max((one - other).total(), (other - one).total())
        self.count = 0

    def is_render_unchanged(self, values: Mapping[str, Any], apis: Sequence[str] = ()) -> bool:
        """Return whether the output is unchanged. A chart that refuses a value reads it."""
        self.count += 1
        try:
            lines = Counter(self._render(values, apis).split(b"\n"))
        except UpstreamError:
            return False
        has_all_stable_lines = self._stable <= lines
        return has_all_stable_lines and (lines - self._stable).total() <= self._random

    def items_without_effect[Item](
        self, items: Sequence[Item], test: Callable[[Sequence[Item]], bool]
    ) -> list[Item]:
        """Return the items that pass a test, trying whole groups first to save renders."""
        if not items or self.count >= MAX_TRIALS:
            return []
        if test(items):
            return list(items)
        if len(items) == 1:
            return []
        half = len(items) // 2
        in_first_half = self.items_without_effect(items[:half], test)
        return in_first_half + self.items_without_effect(items[half:], test)


def values_with_source_file(files: Mapping[str, bytes]) -> dict[Keys, tuple[str, Any]]:
    """Return each value with the last file that sets it."""
    return {
        keys: (name, value)
        for name, content in files.items()
        for keys, value in leaf_values(load_values(content))
    }


def unused_values(
    chart: Chart, given: Mapping[Keys, tuple[str, Any]], trials: TrialRenders
) -> Iterator[UnusedValue]:
    """Yield the values that no template mentions, and whose change leaves the output the same."""
    suspects = [
        keys
        for keys, (_, value) in given.items()
        if value not in (None, "", [], {})
        and not chart.templates_read_value(keys)
        and chart.default_values.get(keys) != value
    ]

    def has_no_effect(group: Sequence[Keys]) -> bool:
        # Either change alone can be invisible: `x | default 1` hides removal, `if x` an edit.
        return all(
            trials.is_render_unchanged(
                nest_values({keys: change(given[keys][1]) for keys in group})
            )
            for change in (_altered_value, _empty_value)
        )

    # A key without a default is more likely unused, so those get the limited trials first.
    for is_known in (False, True):
        group = [keys for keys in suspects if (keys in chart.default_values) == is_known]
        for keys in trials.items_without_effect(group, has_no_effect):
            yield UnusedValue(given[keys][0], keys, _renamed_key(keys, chart))


def _empty_value(value: Any) -> Any:
    return type(value)() if isinstance(value, bool | int | float | str) else None


def _altered_value(value: Any) -> Any:
    if isinstance(value, bool):
        return not value
    if isinstance(value, int | float):
        return value + 1
    return [] if isinstance(value, list) else f"{value}x"


def nest_values(values: Mapping[Keys, Any]) -> dict[str, Any]:
    """Return values as a values file has them."""
    tree: dict[str, Any] = {}
    for keys, value in values.items():
        node = tree
        for key in keys[:-1]:
            if not isinstance(node.get(key), dict):
                node[key] = {}
            node = node[key]
        node[keys[-1]] = value
    return tree


def _renamed_key(old: Keys, chart: Chart) -> Keys:
    """Return the only key of the chart that ends like `old`, or the one with a similar path."""

    def name_similarity(a: str, b: str) -> float:
        return SequenceMatcher(None, a.lower(), b.lower()).ratio()

    stem = old[-1].lower().removesuffix("s")
    similar = [
        keys
        for keys in chart.default_values
        if keys != old
        and (stem in keys[-1].lower() or name_similarity(keys[-1], old[-1]) >= MIN_SUCCESSOR_SCORE)
    ]

    def are_key_paths_similar(keys: Keys) -> bool:
        """Compare the keys that only one path has. If one has none, the value only moved."""
        gone, added = (".".join(k for k in a if k not in b) for a, b in ((old, keys), (keys, old)))
        is_extended = gone.lower().removesuffix("s") in added.lower()
        return is_extended or not added or name_similarity(gone, added) >= MIN_SUCCESSOR_SCORE

    def likelihood(keys: Keys) -> tuple[bool, float]:
        """`hosts` more likely became `hostname` than `extraHosts`."""
        is_extended_in_place = keys[:-1] == old[:-1] and keys[-1].lower().startswith(stem)
        return is_extended_in_place, name_similarity(".".join(keys), ".".join(old))

    is_only_namesake = len(similar) == 1 and similar[0][-1] == old[-1]
    if is_only_namesake:  # the value moved, however far
        return similar[0]
    return max(filter(are_key_paths_similar, similar), key=likelihood, default=())
