"""Notice where a line merge of comments would move documents, or part them from their comments."""

from collections import Counter
from collections.abc import Sequence
from itertools import pairwise

from pkgupdate.document.stream import Stream
from pkgupdate.merge.comments.gaps import full_line_comments, is_content_line
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.package.combine.resources import Merged
from pkgupdate.package.model.identity import document_identity
from pkgupdate.util.lines import lines_of


def is_reordered(path: str, items: Sequence[Merged]) -> bool:
    """Return whether upstream or local changed the order of a file's documents."""
    return _reorders(UPSTREAM, path, items) or _reorders(LOCAL, path, items)


def _reorders(side: int, path: str, items: Sequence[Merged]) -> bool:
    pairs = ((item.unit.original, item.unit[side]) for item in items)
    moves = sorted((a.index, b.index) for a, b in pairs if a and b and a.path == b.path == path)
    return any(one[1] > following[1] for one, following in pairwise(moves))


def has_same_order(merged: str, by_line: str) -> bool:
    """Return whether a line merge leaves the resources in the order that was decided."""
    before, after = (
        [*filter(None, map(document_identity, Stream(text).parts))] for text in (merged, by_line)
    )
    return before == after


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
