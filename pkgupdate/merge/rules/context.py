"""What merge rules can see: the state of one document's merge, and the node being merged."""

from collections.abc import Callable, Sequence, Set
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.comments.attachment import EntryId
from pkgupdate.merge.decisions import Rule, Subject
from pkgupdate.merge.match.lists import combine_setter_matchings, match_list_items
from pkgupdate.merge.match.rows import ListMatching
from pkgupdate.merge.record import Record
from pkgupdate.merge.rules.in_use import mounted_volumes
from pkgupdate.merge.rules.setters import Setters, Substitution
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import InsertionPoint, SlotSides
from pkgupdate.merge.three_way import Outcome
from pkgupdate.schema import Schema

if TYPE_CHECKING:
    from pkgupdate.merge.rules.embedded import Combined
    from pkgupdate.merge.text.keys import MergeData


class Options(NamedTuple):
    """What the caller knows about the document. See `Walk` for the fields."""

    setters: Sequence[Setters]
    custom_lists: Set[Path]
    emptied: Set[Path]
    as_fetched: Set[Path]
    lacks_nulls: bool
    merge_data: MergeData
    may_be_patch: Callable[[], bool]
    is_kustomization: bool


class Context(NamedTuple):
    """The state of one document's merge.

    commented: entries whose comments may differ between the sides.
    renamed_keys: merge key fields of the list items that one side renamed.
    contested: items and fields whose one-sided deletion or addition must collide, with the reason.
    """

    record: Record
    options: Options
    substitution: Substitution
    commented: set[EntryId]
    renamed_keys: set[Path]
    contested: dict[Path, str]


class Node(NamedTuple):
    """The three versions of one value. `insertion_point` is its position if local lacks it."""

    context: Context
    sides: SlotSides
    values: Sides[MaybeValue]
    path: Path
    schema: Schema
    insertion_point: InsertionPoint | None

    @property
    def record(self) -> Record:
        """The decisions so far."""
        return self.context.record

    @property
    def setters(self) -> Sequence[Setters]:
        """The setter values that apply to the document."""
        return self.context.options.setters

    @property
    def has_collection(self) -> bool:
        """Whether upstream or local has a map or list here."""
        return any(isinstance(value, dict | list) for value in self.values[1:])

    @property
    def is_volume(self) -> bool:
        """Whether this is a volume or a list of volumes."""
        return self.schema.type_name in profiles.names("merge_rules", "volume_type")

    def volumes_still_mounted(self) -> frozenset[Keyed]:
        """Return the volumes mounted by values that one side deleted but the merge retained."""
        if not self.is_volume:
            return frozenset()
        retained = (
            d.result
            for d in self.record.decisions
            if d.original is not MISSING and MISSING in (d.upstream, d.local)
            if d.subject is Subject.VALUE
        )
        return frozenset(name for value in retained for name in mounted_volumes(value))

    def match_items(self) -> ListMatching | None:
        """Match list items, retrying with setters substituted if some remain unmatched."""
        how = self.schema, self.record.policy.refinements, self.volumes_still_mounted()
        matching = match_list_items(self.sides, *how)
        if not matching or not (matching.is_replaced or any(None in row for row in matching.rows)):
            return matching
        substituted = self.context.substitution.substituted_lists(self.sides)
        if substituted == (self.sides, self.sides):
            return matching
        return combine_setter_matchings(
            matching, *(match_list_items(lists, *how) for lists in substituted)
        )


class Proposal(NamedTuple):
    """The proposed outcome for an atomic value (None: unchanged), before the policy applies."""

    outcome: Outcome | None
    combined: Combined | None = None
    note: str = ""

    @property
    def rule(self) -> Rule | None:
        """The rule of the outcome."""
        return self.outcome.rule if self.outcome else None
