"""Options that make `PatchMaker.calculate` ignore some differences.

An option transforms the operands. It must treat all sides equally, or it hides real changes.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace

from pkgupdate.document.values import MISSING
from pkgupdate.field_paths import ANY, ANY_DEPTH, Pattern, parse_pattern
from pkgupdate.patch.json_values import Data, Map
from pkgupdate.references.fields import segment_selects
from pkgupdate.schema import Schema


@dataclass(frozen=True, slots=True, repr=False)
class Operands:
    """The sides of a comparison.

    current: the live object. modified: the desired one. original: what was last applied, empty if
    that is not known. schema: of the resource.
    """

    current: Map
    modified: Map
    original: Map
    schema: Schema

    def each(self, change: Callable[[Map], Map]) -> Operands:
        """Apply the same transformation to every side."""
        return replace(
            self,
            current=change(self.current),
            modified=change(self.modified),
            original=change(self.original),
        )


type Option = Callable[[Operands], Operands]


def ignore_field(name: str) -> Option:
    """Ignore a top-level field."""
    return lambda operands: operands.each(
        lambda side: {key: value for key, value in side.items() if key != name}
    )


def ignore_status() -> Option:
    """Ignore `status`."""
    return ignore_field("status")


def ignore_path(path: str | Pattern) -> Option:
    """Ignore a path or pattern, such as `spec.**.containers[name=web].image`.

    Raises UsageError (`path-syntax`).
    """
    pattern = parse_pattern(path) if isinstance(path, str) else path

    def remove_from_side(side: Map) -> Map:
        left = without_paths(side, pattern)
        return left if isinstance(left, dict) else {}

    return lambda operands: operands.each(remove_from_side)


def ignore_claim_templates() -> Option:
    """Ignore the type and status that the server adds to `volumeClaimTemplates`."""
    return lambda operands: operands.each(_strip_claim_template_fields)


def _strip_claim_template_fields(side: Map) -> Map:
    if side.get("kind") != "StatefulSet":
        return side
    for field in ("apiVersion", "kind", "status"):
        left = without_paths(side, ("spec", "volumeClaimTemplates", ANY, field))
        side = left if isinstance(left, dict) else {}
    return side


def without_paths(data: Data, pattern: Pattern) -> Data:
    """Remove the values that match a pattern; return MISSING if it matches the root."""
    if not pattern:
        return MISSING
    if pattern[0] is ANY_DEPTH:
        data = without_paths(data, pattern[1:])
        rest = pattern
    else:
        rest = pattern[1:]
    if isinstance(data, dict):
        pairs = (
            (key, without_paths(value, rest) if segment_selects(pattern[0], key, value) else value)
            for key, value in data.items()
        )
        return {key: value for key, value in pairs if value is not MISSING}
    if isinstance(data, list):
        items = (
            without_paths(item, rest) if segment_selects(pattern[0], i, item) else item
            for i, item in enumerate(data)
        )
        return [item for item in items if item is not MISSING]
    return data
