"""Handle a file whose documents one side reordered."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from itertools import pairwise

from pkgupdate.document.stream import Stream
from pkgupdate.merge.comments.gaps import full_line_comments, is_content_line
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.policy import Policy
from pkgupdate.package.combine.resources import Merged
from pkgupdate.package.load.headers import comment_lines
from pkgupdate.package.model.sources import PackageVersions
from pkgupdate.util.lines import lines_of


def is_reordered(path: str, items: Sequence[Merged]) -> bool:
    """Return whether upstream or local changed the order of a file's documents."""
    return _reorders(UPSTREAM, path, items) or _reorders(LOCAL, path, items)


def _reorders(side: int, path: str, items: Sequence[Merged]) -> bool:
    pairs = ((item.unit.original, item.unit[side]) for item in items)
    moves = sorted((a.index, b.index) for a, b in pairs if a and b and a.path == b.path == path)
    return any(one[1] > following[1] for one, following in pairwise(moves))


def upstream_order(
    path: str, items: Sequence[Merged], count: int, policy: Policy
) -> list[int] | None:
    """Return the indexes of a local file's documents in upstream's order; None if theirs stays.

    `kubectl apply` follows that order, so upstream may move a Namespace or a CRD to the top.
    A document that upstream's file lacks stays after its predecessor.
    """
    if not _reorders(UPSTREAM, path, items) or _reorders(LOCAL, path, items):
        return None
    if not policy.refinements.orders_items or policy.scope:
        return None
    upstream_indexes = {}
    for item in items:
        _, upstream, local = item.unit
        if not (upstream and local and item.stays_in_file and upstream.path == local.path == path):
            continue
        if policy.is_protected(str(local.identity or ""), path, ()):
            return None
        upstream_indexes[local.index] = upstream.index
    ranks = [-1]
    for index in range(count):
        ranks.append(upstream_indexes.get(index, ranks[-1]))
    return sorted(range(count), key=lambda index: ranks[index + 1])


def would_strand_header(path: str, items: Sequence[Merged], sources: PackageVersions) -> bool:
    """Return whether upstream moves the first document from below comments that were edited.

    They stay at the top as the file's header, but may well describe that document.
    """
    if comment_lines(sources.local.header(path)) == comment_lines(sources.original.header(path)):
        return False
    for original, upstream, _ in (item.unit for item in items):
        if original and upstream and original.path == path and original.index == 0:
            return upstream.index != 0
    return False


def moves_comments_between_documents(merged: str, by_line: str) -> bool:
    """Return whether a line merge gives a document a comment that another one had in `merged`.

    A diff knows no documents. It may move a body instead of the comments around it, if they repeat.
    """
    before, after = _comments_by_document(merged), _comments_by_document(by_line)
    left = {comment for _, comment in before - after}
    return any(comment in left for _, comment in after - before)


def _comments_by_document(text: str) -> Counter[tuple[frozenset[str], str]]:
    counts: Counter[tuple[frozenset[str], str]] = Counter()
    for part in Stream(text).parts:
        lines = (line for line in lines_of(part.text) if is_content_line(line))
        content = frozenset(line.strip() for line in lines) - {"---"}
        counts.update((content, comment.strip()) for comment in full_line_comments(part.text))
    return counts
