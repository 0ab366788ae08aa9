"""Leave the settled documents of a file out of its line merge.

A document is settled if only one side changed it, or if it has no comments that could be misplaced.
Its body is replaced by one placeholder line in every version. The comments above and below it stay,
so those between documents still merge.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final

from pkgupdate.document.document import BOM
from pkgupdate.document.merge_comment import strip_merge_comment
from pkgupdate.document.stream import Part, Stream
from pkgupdate.errors import DocumentError
from pkgupdate.merge.comments.by_line import has_unchanged_comments, needs_comment_line_merge
from pkgupdate.merge.sides import Sides
from pkgupdate.package.combine.resources import Merged
from pkgupdate.util.regex import regex

_KEY: Final = "pkgupdate-settled-document"
_PLACEHOLDER: Final = regex(rf"(?m)^{_KEY}-\d+: x(?=\r?$)")
_ABOVE_BODY: Final = regex(rf"{BOM}?(?:(?:---)?[ \t\r]*+(?:#.*)?\n)*+(?=\w)")


class SettledDocuments:
    """Abridges the versions of one file, and restores the merged documents afterwards."""

    def __init__(self, path: str, items: Sequence[Merged], texts: Sides[str]) -> None:
        self._by_side: Sides[dict[str, str]] = Sides({}, {}, {})
        self._in_result: dict[str, str] = {}
        if len(items) < 2 or any(_KEY in text for text in texts):
            return
        bodies = [_bodies(path, item) for item in items]
        # A body that two documents share does not say which of them it is.
        uses = Counter(body for sides, result in bodies for body in {*sides, result})
        # Where both sides add documents, a line merge of placeholders would choose its own order.
        has_local_additions = any(sides.local and not sides.original for sides, _ in bodies)
        for number, (item, (sides, result)) in enumerate(zip(items, bodies, strict=True)):
            is_unique = all(uses[body] == 1 for body in (*sides, result) if body)
            is_resource = all(resource.identity for resource in item.unit if resource)
            has_known_place = bool(sides.original) or not has_local_additions
            if is_unique and is_resource and has_known_place and _is_settled(sides, result):
                placeholders = (*self._by_side, self._in_result)
                for placeholder, body in zip(placeholders, (*sides, result), strict=True):
                    if body:
                        placeholder[body] = f"{_KEY}-{number}: x"

    def abridge_versions(self, texts: Sides[str]) -> Sides[str]:
        """Abridge the three versions of the file."""
        return Sides(*map(_abridge, texts, self._by_side, strict=True))

    def abridge_local(self, document: str) -> str:
        """Abridge a document of the local file."""
        return _abridge(document, self._by_side.local)

    def abridge_result(self, text: str) -> str:
        """Abridge the result of the field merge."""
        return _abridge(text, self._in_result)

    def restore(self, documents: Sequence[str], merged: str) -> list[str] | None:
        """Put the bodies back. Return None if new margins would change a block scalar.

        merged: the whole result of the field merge.
        """
        if not self._in_result:
            return list(documents)
        bodies = {placeholder: body for body, placeholder in self._in_result.items()}
        before = {_body(part.text): part.text for part in Stream(merged).parts}
        restored = []
        for document in documents:
            if placeholder := _PLACEHOLDER.search(document):
                body = bodies[placeholder[0]]
                document = document.replace(placeholder[0], body)
                if not _has_same_data(document, before[body], body):
                    return None
            restored.append(document)
        return restored


def _bodies(path: str, item: Merged) -> tuple[Sides[str], str]:
    """Return a document's body in each version of a file, and in its result; empty if absent."""
    sides = item.unit.map(lambda r: _body(r.part.text) if r and r.path == path else "")
    return sides, _body(item.text) if item.text and item.path == path else ""


def _body(document: str) -> str:
    """Return a document without the separator, blank lines and unindented comments around it."""
    above = _ABOVE_BODY.match(document)
    if above is None:
        return ""
    end = len(document.rstrip())
    while document.startswith(("#", "..."), last_line := document.rfind("\n", 0, end) + 1):
        end = len(document[:last_line].rstrip())
    line_end = document.find("\n", end)
    return document[above.end() : line_end if line_end >= 0 else None].removesuffix("\r")


def _is_settled(sides: Sides[str], result: str) -> bool:
    original, upstream, local, merged = map(strip_merge_comment, (*sides, result))
    if (original, upstream) == (local, merged) or (original, local) == (upstream, merged):
        return True
    if not (all(sides) and result):
        return False
    return not needs_comment_line_merge(sides, result) or has_unchanged_comments(*sides, result)


def _abridge(text: str, placeholders: Mapping[str, str]) -> str:
    if not placeholders:
        return text
    parts: list[str] = []
    for part in Stream(text).parts:
        body = _body(part.text)
        if body in placeholders:
            above, _, below = part.text.rpartition(body)
            parts += (above, placeholders[body], below)
        else:
            parts.append(part.text)
    return "".join(parts)


def _has_same_data(document: str, before: str, body: str) -> bool:
    """Only the lines below a body can become part of its last value."""
    if document.rpartition(body)[2] == before.rpartition(body)[2]:
        return True
    try:
        return Part(document, "", 1).document.data == Part(before, "", 1).document.data
    except DocumentError:
        return False
