"""Merge a Kptfile: its own fields, its status, and the upstream ref of a subpackage.

`pipeline.py` merges the function lists. Some fields describe this copy, not the package:

    field                      in the updated package           in a subpackage
    name, namespace            local                            merged
    upstream, upstreamLock     local; the update sets them      merged, but local if both changed
    inventory                  local                            local in a fork, merged in a branch
    status                     local                            local if local changed it

A local `status` still gets the conditions that upstream added, such as one for a readiness gate.
"""

from functools import partial
from typing import TYPE_CHECKING, Final

from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value, key_text
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.kptfile.absent_lists import absent_local_lists, merge_absent_lists
from pkgupdate.kptfile.config_quotes import without_requoting
from pkgupdate.kptfile.function_identity import choose_function_merge_key
from pkgupdate.kptfile.functions import CONFIG_FIELDS, FUNCTION_LISTS, SECTIONS
from pkgupdate.kptfile.kptfile import (
    FOLLOWED,
    OWN_FIELDS,
    STATUS,
    git_section_fields,
    kptfile_status,
)
from pkgupdate.kptfile.pipeline import FUNCTIONS, merge_function_list
from pkgupdate.kptfile.render_record import has_render_condition
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Case, Restriction, Verdict, pick_winner
from pkgupdate.merge.match.item_names import KeyOf
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.merge.walk import DocumentMerge
from pkgupdate.profiles.kpt_writes import RENDERED
from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.schema import Children

if TYPE_CHECKING:
    from pkgupdate.document.document import Document

_EMPTIED: Final = frozenset({("pipeline",), *FUNCTION_LISTS})
_PIPELINE: Final = Schema(lambda: Children(dict.fromkeys(SECTIONS, FUNCTIONS)), is_known=False)
_GATES: Final = Schema(shape="list", list_rule=ListRule("map", ("conditionType",)))
_INFO: Final = Schema(lambda: Children({"readinessGates": _GATES}), is_known=False)
_CONDITIONS: Final = Schema(shape="list", list_rule=ListRule("map", ("type",)))
_STATUS: Final = Schema(lambda: Children({"conditions": _CONDITIONS}), is_known=False)
_KPTFILE: Final = Schema(
    lambda: Children({"info": _INFO, "pipeline": _PIPELINE, "status": _STATUS}), is_known=False
)
_WITHOUT_TYPES: Final = Schema(lambda: Children({"pipeline": _PIPELINE}), is_known=False)


def kptfile_merge_decisions(
    sides: Sides[Document | None],
    place: Place,
    policy: Policy,
    *,
    is_root: bool,
    is_fork: bool = False,
    moved: MaybeValue = MISSING,
) -> list[Decision]:
    """Return the decisions that merge a Kptfile. Raises DocumentError as `merge_documents` does.

    is_root: this is the package being updated, which keeps its name, `upstream` and `upstreamLock`.
        A subpackage merges those fields, but keeps both sections if both sides changed its source.
    is_fork: local is a fork, not a branch, so a subpackage keeps its `inventory` too.
    moved: the original function whose config upstream moved between the Kptfile and a file. Local
        edits of that config are merged in its new location.
    """
    sides = without_requoting(sides)
    data = sides.map(lambda document: MISSING if document is None else document.data)
    key_of = choose_function_merge_key(data, knows_variants=policy.refinements.pairs_items)
    diverged = None if is_root else _kept_upstream_ref(data, place, policy)
    own = _own_fields(data, is_root=is_root, is_fork=is_fork)
    if diverged is not None:  # the lock belongs to the ref
        own += FOLLOWED
    ignored = _ignored_paths(own, data, policy)
    absent = absent_local_lists(sides) if policy.refinements.empties_pipelines else []
    walk = DocumentMerge(
        sides,
        place,
        policy,
        list_merges={path: partial(merge_function_list, key_of) for path in FUNCTION_LISTS},
        ignored=ignored.union(gap.path for gap in absent),
        as_fetched=_config_paths(moved, key_of),
        emptied=_EMPTIED if policy.refinements.empties_pipelines else frozenset(),
    )
    if diverged is not None:
        walk.record.add_verdict(diverged)
    for gap in absent:
        merge_absent_lists(walk.record, gap, key_of)
    schema = _KPTFILE if policy.refinements.matches_condition_types else _WITHOUT_TYPES
    return walk.merge_document_tree(schema)


def _own_fields(kptfiles: Sides[MaybeValue], *, is_root: bool, is_fork: bool) -> tuple[Path, ...]:
    """Return the fields that keep their local value."""
    if is_root:
        return OWN_FIELDS
    own: list[Path] = []
    status = kptfiles.map(kptfile_status)
    if status.local != status.original:  # a tool wrote it for this copy
        own.append(STATUS)
    if is_fork:  # two forks must not prune each other's resources
        own.append(("inventory",))
    return tuple(own)


def _kept_upstream_ref(data: Sides[MaybeValue], place: Place, policy: Policy) -> Verdict | None:
    """Return the verdict on a subpackage's source if both sides changed it and local wins."""
    verdict = decide_upstream_ref(data, place, policy)
    return verdict if verdict and verdict.winner == "local" else None


def _config_paths(function: MaybeValue, key_of: KeyOf | None) -> frozenset[Path]:
    """Return the paths at which a function's config can be; none if it has no key."""
    if key_of is None or isinstance(function, Missing):
        return frozenset()
    key = key_of(function)
    if key is None:
        return frozenset()
    return frozenset((*path, key, field) for path in FUNCTION_LISTS for field in CONFIG_FIELDS)


def decide_upstream_ref(
    data: Sides[MaybeValue], place: Place, policy: Policy, at: Restriction | None = None
) -> Verdict | None:
    """Decide a subpackage's `upstream.git` if both sides changed it. Local wins by default."""
    follows: Sides[MaybeValue] = data.map(
        lambda side: git_section_fields(side, "upstream") or MISSING
    )
    outcome = decide_three_way(*follows)
    if outcome is None or outcome.rule is not Rule.EDIT_EDIT:
        return None
    case = Case(place, ("upstream", "git"), values=follows)
    return pick_winner(outcome._replace(winner="local"), policy, case, at)


def _status_conditions(kptfile: MaybeValue) -> list[Value]:
    status = kptfile_status(kptfile)
    conditions = status.get("conditions") if isinstance(status, dict) else None
    return conditions if isinstance(conditions, list) else []


def _ignored_paths(
    own: tuple[Path, ...], kptfiles: Sides[MaybeValue], policy: Policy
) -> frozenset[Path]:
    """Return the paths to skip: `own`, except for status conditions that upstream added."""
    outside_status = frozenset(own) - {STATUS}
    if STATUS not in own or _upstream_adds_first_conditions(kptfiles):
        return outside_status
    conditions = kptfiles.map(_status_conditions)
    both_have_conditions = conditions.upstream and conditions.local
    if both_have_conditions and policy.refinements.matches_condition_types:
        return outside_status | _known_status_paths(kptfiles)
    return frozenset(own)


def _known_status_paths(kptfiles: Sides[MaybeValue]) -> set[Path]:
    """Return the paths of all status fields and conditions, except upstream's new conditions."""
    conditions = kptfiles.map(_status_conditions)
    known = {RENDERED.text} | _condition_types([*conditions.original, *conditions.local])
    fields = {
        key_text(key)
        for status in kptfiles.map(kptfile_status)
        if isinstance(status, dict)
        for key in status
    }
    paths: set[Path] = {(*STATUS, field) for field in fields if field != "conditions"}
    return paths | {(*STATUS, "conditions", Keyed((("type", name),))) for name in known}


def _upstream_adds_first_conditions(kptfiles: Sides[MaybeValue]) -> bool:
    """Return whether upstream alone has a status, and it holds only conditions of the package."""
    original, upstream, local = kptfiles.map(kptfile_status)
    is_new = original is MISSING and local is MISSING
    has_only_conditions = isinstance(upstream, dict) and list(upstream) == ["conditions"]
    # `Rendered` is about upstream's own copy, and would be false of this one.
    return is_new and has_only_conditions and not has_render_condition(kptfiles.upstream)


def _condition_types(conditions: list[Value]) -> set[str]:
    return {key_text(c.get("type", "")) for c in conditions if isinstance(c, dict)}
