"""Order the items of upstream's notes by what they mean for one copy."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from pkgupdate.releases.breaking_items import Item
from pkgupdate.releases.excerpts import FoundNotes
from pkgupdate.releases.notable_items import Subject, notable_items_in
from pkgupdate.releases.project import BreakingItem, LocalFiles
from pkgupdate.releases.used_names import concerned_use, find_uses, names_in
from pkgupdate.secrets.printable import redact

Items = tuple[BreakingItem, ...]

_MAX_ITEMS: Final = 30
_MAX_RANKED: Final = 300
_MAX_ITEM_TEXT: Final = 600


class _Candidate(NamedTuple):
    """An item and where it is from. subject: None if upstream marks it as breaking."""

    item: Item
    url: str
    program: str
    subject: Subject | None = None

    def as_recorded(self) -> BreakingItem:
        number = ".".join(map(str, self.item.version))
        version = f"{self.program} {'v' if number.isdigit() else ''}{number}".strip()
        return BreakingItem(version, redact(self.item.summary)[:_MAX_ITEM_TEXT], self.url)


def ranked_items(
    found: Sequence[FoundNotes], before: LocalFiles, after: LocalFiles
) -> tuple[Items, Items]:
    """Return the breaking and the notable items, first those that name something in the copy.

    No breaking item is removed for that. A deprecation is notable only if the copy is concerned.
    """
    by_summary: dict[str, _Candidate] = {}
    marked = _breaking_candidates(found)
    quoted = "\n".join(candidate.item.summary for candidate in marked)
    unmarked = (c for c in _notable_candidates(found) if c.item.summary not in quoted)
    for candidate in (*marked, *unmarked):
        by_summary.setdefault(candidate.item.summary, candidate)
    candidates = list(by_summary.values())[:_MAX_RANKED]
    items = _with_uses(candidates, before, after) if candidates else []
    breaking, notable = [], []
    for candidate, item in zip(candidates, items, strict=True):
        if candidate.subject is None:
            breaking.append(item)
        elif candidate.subject is not Subject.DEPRECATION or item.used_name:
            notable.append(item)
    return _used_first(breaking), _used_first(notable)


def _used_first(items: Iterable[BreakingItem]) -> Items:
    return tuple(sorted(items, key=lambda item: not item.used_name)[:_MAX_ITEMS])


def _breaking_candidates(found: Sequence[FoundNotes]) -> list[_Candidate]:
    candidates = (
        _Candidate(item, excerpt.document.url, program)
        for excerpts, program in found
        for excerpt in excerpts
        for item in excerpt.items
    )
    return sorted(candidates, key=lambda candidate: candidate.item.urgency)


def _notable_candidates(found: Sequence[FoundNotes]) -> list[_Candidate]:
    candidates = [
        _Candidate(item, excerpt.document.url, program, subject)
        for excerpts, program in found
        for excerpt in excerpts
        for subject, item in notable_items_in(excerpt)
    ]
    # Longhorn states its Kubernetes version twice in every release. Only the latest counts.
    required = [c for c in candidates if c.subject is Subject.KUBERNETES_VERSION]
    latest = sorted(required, key=lambda candidate: candidate.item.version, reverse=True)[:1]
    others = [c for c in candidates if c.subject is not Subject.KUBERNETES_VERSION]
    return latest + sorted(others, key=lambda candidate: candidate.subject or 0)


def _with_uses(
    candidates: Sequence[_Candidate], before: LocalFiles, after: LocalFiles
) -> list[BreakingItem]:
    wanted = {name for candidate in candidates for name in names_in(candidate.item.details)}
    new_uses = find_uses(wanted, after) if wanted else {}
    old_uses = find_uses(wanted, before) if wanted else {}

    def with_use(candidate: _Candidate) -> BreakingItem:
        item, details = candidate.as_recorded(), candidate.item.details
        use = concerned_use(details, old_uses, new_uses)
        if use is None:
            # Say why not, or a reader would assume that the item applies.
            name = next((name for name in names_in(details) if name in old_uses), "")
            if name not in new_uses:
                return item._replace(removed_name=redact(name))
            other = new_uses[name][0]
            return item._replace(other_setting=f"{name}={other.value}" if other.may_show else "")
        value = use.value if use.may_show else ""
        return item._replace(used_name=redact(use.name), used_in=use.file, used_value=value)

    return list(map(with_use, candidates))
