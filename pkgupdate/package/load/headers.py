"""Decide where the comment header of a file ends, consistently in all three versions."""

from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress

from pkgupdate.document.document import BOM
from pkgupdate.document.stream import Stream, has_start_marker, split_header, strip_start_marker
from pkgupdate.errors import DocumentError
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.sources import PackageVersions
from pkgupdate.util.lines import lines_of


def align_headers(sources: PackageVersions, files: Iterable[Sides[str]]) -> None:
    """Align the header boundaries of files that both sides changed. files: each version's path."""
    for paths in files:
        versions = list(zip(sources, paths, strict=True))
        entries = {(source.entry(path), path) for source, path in versions if path in source.paths}
        if len(entries) < len(sources):
            continue
        texts = [source.text(path) or "" for source, path in versions]
        tops = [split_header(text) for text in texts]
        if not any("#" in header for header, _ in tops):
            continue
        if (is_first := _header_describes_document(texts)) or _is_header_below_marker(tops):
            for (source, path), (header, rest) in zip(versions, tops, strict=True):
                comments = strip_start_marker(header.removeprefix(BOM))
                if is_first or not has_start_marker(rest):
                    source.set_header_end(path, len(header) - len(comments))
            continue
        if len({_first_entry_line(b) for _, b in tops}) == 1:
            continue
        from pkgupdate.merge.comments.headers import align_header_boundaries

        with suppress(DocumentError):
            documents = (Stream(text).parts[0].document for text in texts)
            cut = align_header_boundaries(Sides(*documents))
            for (source, path), document in zip(versions, cut, strict=True):
                if document and 0 in document.geometry.heads:
                    source.set_header_end(
                        path, document.geometry.heads[0] + len(BOM) * document.bom
                    )


def _header_describes_document(texts: Sequence[str]) -> bool:
    """Return whether the top comments describe the first document rather than the file.

    They do if some version has them above a later document.
    """
    heads = [
        [strip_start_marker(split_header(part.text)[0].removeprefix(BOM)).strip() for part in parts]
        for parts in (Stream(text).parts for text in texts)
    ]
    further = {head for side in heads for head in side[1:]}
    return any(side[0] and side[0] in further for side in heads if side)


def _is_header_below_marker(tops: Sequence[tuple[str, str]]) -> bool:
    """Return whether one version has the others' top comments below its first `---`.

    tops: the header and the remaining text of each version.
    """
    above, below, others = set[str](), set[str](), set[str]()
    for header, rest in tops:
        if has_start_marker(rest):
            above |= _comment_set(header)
            below |= _comment_set(split_header(rest)[0])
        else:
            others |= _comment_set(header)
    return not below.isdisjoint(others) and above.isdisjoint(others)


def _comment_set(header: str) -> set[str]:
    return {line.strip() for line in lines_of(header) if line.lstrip().startswith("#")}


def _first_entry_line(text: str) -> str:
    """Return the first key or list item of a document."""
    line = text.partition("\n")[0]
    return line if line.startswith("-") else line.partition(":")[0]


def local_header_comments(sources: PackageVersions, original: str, local: str) -> Counter[str]:
    """Return the header lines that local added, given the file's original and local paths."""
    before, now = sources.original.header(original), sources.local.header(local)
    return Counter(filter(None, comment_lines(now))) - Counter(comment_lines(before))


def comment_lines(header: str) -> tuple[str, ...]:
    """Return the stripped lines of a header."""
    comments = strip_start_marker(header.removeprefix(BOM))
    lines = [line.strip() for line in lines_of(comments.strip())]
    return tuple(lines)
