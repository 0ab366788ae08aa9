"""Order the items of upstream's notes by what they mean for one copy."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from functools import cache
from itertools import tee
from typing import Final, NamedTuple

from pkgupdate.releases.documents import FoundNotes
from pkgupdate.releases.items import Cause, Item
from pkgupdate.releases.notes_step import version_numbers_in, without_links
from pkgupdate.releases.project import BreakingItem, LocalFiles
from pkgupdate.releases.used_names import concerned_use, find_uses, names_in
from pkgupdate.releases.vocabulary import says
from pkgupdate.secrets.printable import redact

Items = tuple[BreakingItem, ...]

_MAX_ITEMS: Final = 30
_MAX_RANKED: Final = 300
_MAX_ITEM_TEXT: Final = 600
_MAX_REQUIREMENT_WORDS: Final = 9
"""A longer sentence may say more than which version of Kubernetes is required."""


class _Candidate(NamedTuple):
    """An item and where it is from."""

    item: Item
    url: str
    program: str

    def as_recorded(self) -> BreakingItem:
        number = ".".join(map(str, self.item.version))
        version = f"{self.program} {'v' if number.isdigit() else ''}{number}".strip()
        return BreakingItem(version, redact(self.item.summary)[:_MAX_ITEM_TEXT], self.url)


def ranked_items(
    found: Sequence[FoundNotes], before: LocalFiles, after: LocalFiles, *, is_chart: bool = False
) -> tuple[Items, Items]:
    """Return the marked and the unmarked items, first those that name something in the copy."""
    candidates = _distinct_candidates(found)
    after, unread = tee(after)
    files = cache(lambda: [content for _, content in unread])
    marked, unmarked = list[BreakingItem](), list[BreakingItem]()
    for candidate, item in zip(candidates, _with_uses(candidates, before, after), strict=True):
        is_deprecation = candidate.item.cause is Cause.DEPRECATION
        needs_use = is_deprecation or _is_about_other_part(candidate.item, files, is_chart=is_chart)
        if item.used_name or not needs_use:
            (marked if candidate.item.cause <= Cause.MARK else unmarked).append(item)
    return _used_first(marked), _used_first(unmarked)


def _is_about_other_part(item: Item, files: Callable[[], list[bytes]], *, is_chart: bool) -> bool:
    """Return whether upstream files an item under a chart or a component that the copy lacks."""
    for label in (item.summary, *item.titles):
        if says("helm_chart", label):
            return not is_chart
        if says("other_component", label):
            # `feat(windows): …` concerns a copy that mentions Windows.
            name = re.findall(r"[a-z]+", re.split(r"[:\]]", label.lower())[0])[-1]
            word = re.compile(rf"(?i)(?<![a-z]){name}(?![a-z])".encode())
            return not any(map(word.search, files()))
    return False


def _used_first(items: Sequence[BreakingItem]) -> Items:
    """After what the copy uses comes the required Kubernetes version, which concerns everyone."""
    required = next((item for item in items if says("kubernetes_version", item.text)), None)

    def rank(item: BreakingItem) -> tuple[bool, ...]:
        return not item.used_name, item is not required, bool(item.absent_flag)

    distinct = (item for item in items if not (required and _only_repeats(item, required)))
    return tuple(sorted(distinct, key=rank)[:_MAX_ITEMS])


def _only_repeats(item: BreakingItem, required: BreakingItem) -> bool:
    """Rook's notes and its upgrade guide each state the required version, in their own words."""
    if item is required or len(item.text.split()) > _MAX_REQUIREMENT_WORDS:
        return False
    has_same_versions = version_numbers_in(item.text) == version_numbers_in(required.text)
    return has_same_versions and says("kubernetes_version", item.text)


def _distinct_candidates(found: Sequence[FoundNotes]) -> list[_Candidate]:
    candidates = [
        _Candidate(item, excerpt.document.url, program)
        for excerpts, program in found
        for excerpt in excerpts
        for item in excerpt.items
    ]
    # Longhorn states its Kubernetes version twice in every release. Only the latest counts.
    required = (c for c in candidates if c.item.cause is Cause.KUBERNETES_VERSION)
    latest = max(required, key=lambda candidate: candidate.item.version, default=None)
    quoted = "\n".join(
        c.item.summary[:_MAX_ITEM_TEXT] for c in candidates if c.item.cause <= Cause.MARK
    )
    by_summary: dict[str, _Candidate] = {}
    for candidate in sorted(candidates, key=lambda candidate: candidate.item.cause):
        cause, summary = candidate.item.cause, candidate.item.summary
        is_outdated = cause is Cause.KUBERNETES_VERSION and candidate is not latest
        if not is_outdated and (cause <= Cause.MARK or summary not in quoted):
            # A guide repeats the notes, with other relative links.
            by_summary.setdefault(without_links(summary), candidate)
    return list(by_summary.values())[:_MAX_RANKED]


def _with_uses(
    candidates: Sequence[_Candidate], before: LocalFiles, after: LocalFiles
) -> list[BreakingItem]:
    wanted = {name for candidate in candidates for name in names_in(candidate.item.details)}
    files = list(after) if wanted else []
    new_uses = find_uses(wanted, files)
    old_uses = find_uses(wanted, before) if wanted else {}

    def with_use(candidate: _Candidate) -> BreakingItem:
        item, details = candidate.as_recorded(), candidate.item.details
        use = concerned_use(details, old_uses, new_uses)
        if use is None:
            # Say why not, or a reader would assume that the item applies.
            names = names_in(details)
            name = next((name for name in names if name in old_uses), "")
            if not name:
                # A field may be in a resource outside the package. A flag is on its workload.
                is_absent = names and names[0] in item.text and not new_uses.keys() & names
                is_flag = is_absent and _is_flag_nowhere(names[0], files)
                return item._replace(absent_flag=redact(names[0]) if is_flag else "")
            if name not in new_uses:
                return item._replace(removed_name=redact(name))
            other = new_uses[name][0]
            return item._replace(other_setting=f"{name}={other.value}" if other.may_show else "")
        value = use.value if use.may_show else ""
        return item._replace(used_name=redact(use.name), used_in=use.file, used_value=value)

    return list(map(with_use, candidates))


def _is_flag_nowhere(name: str, files: Sequence[tuple[str, bytes]]) -> bool:
    """Search the text too: a script or a file that cannot be parsed may have it, with one dash."""
    word = name.lstrip("-").encode()
    return name.startswith("--") and bool(files) and not any(word in text for _, text in files)
