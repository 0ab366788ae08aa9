"""Convert between a `kind: List` and separate documents where the versions use different forms.

The conversion changes only the text that the merge sees. It is skipped unless it preserves the
data exactly, which rules out flow-style items and anchors shared between items.
"""

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress

from pkgupdate.document.stream import Part, Stream, split_header, strip_start_marker
from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity, document_identity, parse_identity
from pkgupdate.package.model.sources import PackageVersion, PackageVersions
from pkgupdate.schema.lists import is_list
from pkgupdate.util.regex import regex

_ITEMS = regex(
    r"(?m)^items:[ \t]*(?:#.*)?\r?\n((?:[ \t]*(?:#.*)?\r?\n)*+( *- +).*\n(?:[ #\r-].*\n|\n)*+)"
)
"""The block of items, and the prefix of each item's first line."""
_COMMENT = regex(r"(?<!\S)#(?! kpt-merge:).*\n")


def align_lists(
    sources: PackageVersions, paths: Iterable[str], *, has_targets: bool
) -> dict[str, Part]:
    """Give the resources of these files one form in all versions, preferably the local one.

    has_targets: a protection or scope may keep a part of an unedited file.
    Returns upstream's new Lists that were split, for `wrap_in_list` after the merge.
    """
    original, upstream, local = sources
    new_lists = {}
    for path in paths:
        with suppress(DocumentError):
            items = (
                item
                for s in sources
                for part in _nonempty_documents(s, path)
                for item in _list_items(part)
            )
            files = _files_with_changed_identities(sources, {*map(parse_identity, items)} - {None})
            is_unedited = all(original.entry(p) == local.entry(p) for p in (path, *files))
            if not files or (is_unedited and not has_targets):
                continue
            if all(original.entry(p) == upstream.entry(p) for p in (path, *files)):
                continue
            is_new = path not in original.paths and path not in local.paths
            if is_new and all(original.entry(p) == upstream.entry(p) for p in files):
                continue  # upstream moved nothing into this List, so it has no edits to carry
            own = _nonempty_documents(local, path)
            if files == {path} and len(own) == 1 and _list_items(own[0]):
                for source in (original, upstream):
                    if wrapped := wrap_in_list(_nonempty_documents(source, path), own[0]):
                        source.replace_text(path, wrapped)
            else:
                texts = [(source, _unwrap_lists(source, path)) for source in sources]
                if any(text is None for _, text in texts):
                    continue
                arriving = _nonempty_documents(upstream, path)
                if path not in local.paths and len(arriving) == 1 and _list_items(arriving[0]):
                    new_lists[path] = arriving[0]
                for source, text in texts:
                    if text:
                        source.replace_text(path, text)
    return new_lists


def _nonempty_documents(source: PackageVersion, path: str) -> list[Part]:
    stream = source.document_stream(path)
    return [part for part in stream.parts if not part.is_empty] if stream else []


def _list_items(part: Part) -> list[Value]:
    """Return the items of a List, or none for any other document."""
    identity = document_identity(part)
    if not identity or not is_list(identity.kind, identity.name):
        return []
    data = part.document.data
    items = data.get("items") if isinstance(data, dict) else None
    # Items that omit their kind cannot be documents without an edit.
    return items if isinstance(items, list) and all(map(parse_identity, items)) else []


def _files_with_changed_identities(
    sources: PackageVersions, identities: set[Identity | None]
) -> set[str]:
    """Return the files in which some versions, but not all, have one of these as a document."""
    if not identities:
        return set()
    found = set()
    for path in set().union(*(source.paths for source in sources)):
        if file_type(path) is Route.RESOURCES and len({s.entry(path) for s in sources}) > 1:
            a, b, c = (
                identities & {*map(document_identity, _nonempty_documents(s, path))}
                for s in sources
            )
            if not a == b == c:
                found.add(path)
    return found


def _with_final_newline(text: str) -> str:
    return text if text.endswith("\n") else text + "\n"


def wrap_in_list(parts: Sequence[Part], model: Part) -> str:
    """Return documents as a List that is laid out like `model`; empty if that changes the data."""
    frame = _with_final_newline(split_header(model.text)[1])
    if not parts or any(map(_list_items, parts)) or not (block := _ITEMS.search(frame)):
        return ""
    header, first = split_header(parts[0].text)
    dash, items = block[2], ""
    for text in (first, *(part.text for part in parts[1:])):
        comments, body = split_header(strip_start_marker(_with_final_newline(text)))
        items += (
            _indent_text(comments, dash.index("-"))
            + dash
            + _indent_text(body, len(dash)).lstrip(" ")
        )
    text = header + frame[: block.start(1)] + items + frame[block.end(1) :]
    is_same = _list_items(Stream(text).parts[0]) == [part.document.data for part in parts]
    return text if is_same else ""


def _indent_text(text: str, width: int) -> str:
    return re.sub(r"(?m)^(?=[^\r\n])", " " * width, text)


def _unwrap_lists(source: PackageVersion, path: str) -> str | None:
    """Return a file's text with each List replaced by its items, or None if that fails."""
    stream = source.document_stream(path)
    parts = stream.parts if stream else []
    text = "".join(_split_list(part) if _list_items(part) else part.text for part in parts)
    expected = [
        v
        for part in _nonempty_documents(source, path)
        for v in _list_items(part) or [part.document.data]
    ]
    found = [part.document.data for part in Stream(text).parts if not part.is_empty]
    return text if found == expected else None


def _split_list(part: Part) -> str:
    """Split a List. Comments on its own fields move to the top."""
    text = _with_final_newline(part.text)
    if not (block := _ITEMS.search(text)):
        return text
    header, frame = split_header(text[: block.start()])
    header += "".join(
        _COMMENT.findall(frame + block[0].removesuffix(block[1]) + text[block.end() :])
    )
    dash, separator = block[2], "---\r\n" if "\r\n" in text else "---\n"
    start = rf"(?m)((?:^ {{0,{dash.index('-')}}}#.*\n)*)^{dash}"
    items = re.sub(start, lambda m: separator + m[1] + " " * len(dash), block[1])
    items = re.sub(rf"(?m)^ {{1,{len(dash)}}}", "", items)
    return header + (items if frame.startswith("---") else items.replace(separator, "", 1))
