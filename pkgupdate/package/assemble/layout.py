"""From merged documents back to files: which file holds which document, in which order.

A local file keeps its order and every byte around the documents that changed. A new document comes
after the upstream neighbour that precedes it, and after any local-only documents that follow that
neighbour. A file that is new here gets upstream's layout.

The comments at the top of a file belong to the file, whichever document comes first in it, unless
they stand above a later one in another version (see `sources.cut_alike`).
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import dropwhile
from typing import Final, NamedTuple

from pkgupdate.document.document import BOM
from pkgupdate.document.merge_comment import read_merge_comment, without_mark
from pkgupdate.document.stream import Stream, below_header, without_marker
from pkgupdate.document.write.joined_check import check_text, documents_after
from pkgupdate.document.write.render import reads_as_json
from pkgupdate.lines import lines_of, newline_of, with_line_ends_of
from pkgupdate.merge.comments.attachment import became_json
from pkgupdate.merge.comments.by_line import with_comments_by_lines
from pkgupdate.merge.comments.by_node import merge_comment, removed_comments_note
from pkgupdate.merge.comments.gaps import is_comment, is_content
from pkgupdate.merge.comments.reconcile import confirmed_decisions, line_merge_decisions
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule, Subject
from pkgupdate.merge.judge import Case, judge
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.record import Record
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome
from pkgupdate.package.combine.resources import Merged
from pkgupdate.package.load.document_text import has_own_margins
from pkgupdate.package.load.file_types import Route, route_of
from pkgupdate.package.load.sources import Sources
from pkgupdate.package.match.resources import Unit
from pkgupdate.regex import regex


def with_documents(stream: Stream, texts: Mapping[int, str]) -> bytes:
    """The content of a file in which some documents have another text.

    Raises WriteCheckError `write-check`.
    """
    text = stream.render(dict(texts))
    documents = [texts.get(index, part.text) for index, part in enumerate(stream.parts)]
    check_text(stream.name, text, documents)
    return text.encode("utf-8")


def follow_files(merged: Sequence[Merged], sources: Sources, policy: Policy) -> list[Merged]:
    """The same, but documents that were added here to a file which upstream renamed go along.

    It was renamed if it is gone, and more than half of its documents are in one file that is new.
    """
    total = Counter(item.unit.original.path for item in merged if item.unit.original)
    moved = Counter(
        (item.unit.local.path, item.path)
        for item in merged
        if item.unit.original and item.unit.local and item.text is not None and not item.is_in_place
    )
    renamed = {
        old: new
        for (old, new), count in moved.items()
        if 2 * count > total[old]
        if old not in sources.upstream.paths and new not in sources.local.paths
        if route_of(new) is Route.RESOURCES
    }
    return [_following(item, renamed, policy) for item in merged] if renamed else list(merged)


def _following(item: Merged, renamed: Mapping[str, str], policy: Policy) -> Merged:
    original, upstream, local = item.unit
    if original or upstream or not local or item.text is None or local.path not in renamed:
        return item
    old, new = local.path, renamed[local.path]
    outcome = Outcome(Kind.APPLIED, Rule.MOVED, "upstream")
    place = Place(old, str(local.identity or ""))
    case = Case(place, subject=Subject.RESOURCE, values=Sides(old, new, old))
    verdict = judge(outcome, policy, case)
    if verdict.winner != "upstream":
        return replace(item, decisions=[*item.decisions, verdict.decision()])
    return replace(item, path=new, decisions=[*item.decisions, verdict.decision(new_path=new)])


_LICENCE: Final = regex(r"(?i)copyright|licen[cs]e|SPDX")
"""What tells that a comment is about a file, whatever is in it."""


class Joined(NamedTuple):
    """The text of a file, and the documents that it has to hold (see `joined_check`).

    decisions: about its header.
    """

    text: str
    documents: tuple[str, ...]
    decisions: list[Decision]


def lay_out(merged: Sequence[Merged], sources: Sources, policy: Policy) -> dict[str, Joined | None]:
    """Every file that the documents come from or go to; None: it is gone afterwards."""
    by_path: dict[str, list[Merged]] = defaultdict(list)
    for item in merged:
        places = {r.path for r in (item.unit.upstream, item.unit.local) if r}
        if item.text is not None:
            places.add(item.path)
        for path in places:
            by_path[path].append(item)
    files: dict[str, Joined | None] = {}
    for path, items in by_path.items():
        local = sources.local.body(path)
        joined = None
        if local is not None:
            joined = _changed_file(path, local, items, sources)
        elif upstream := sources.upstream.body(path):
            joined = _new_file(path, _with_own_line_ends(path, upstream, items), items)
        if joined:
            joined = _with_header(path, joined, items, sources, policy)
            joined = _as_upstream_has_it(path, joined, items, sources)
            joined = _with_comments(path, joined, items, sources, policy)
        files[path] = joined
    return files


def _as_upstream_has_it(
    path: str, joined: Joined, items: Sequence[Merged], sources: Sources
) -> Joined:
    """With upstream's layout and order, if the file was as fetched and nothing else would differ.

    Merge comments may, those that were fetched.
    """
    upstream, header = sources.upstream.body(path), sources.upstream.header(path)
    if upstream is None or sources.original.entry(path) != sources.local.entry(path):
        return joined
    here = [item.unit for item in items if item.path == path]
    if any(o and n and has_own_margins(o.part.text, n.part.text) for o, _, n in here):
        return joined
    documents = (header.removeprefix(BOM), *(part.text for part in upstream.parts))
    if sorted(map(_bare, documents)) != sorted(map(_bare, joined.documents)):
        return joined
    local = sources.local.body(path)
    fetched = [*upstream.parts, *(local.parts if local else ())]
    marks = {None, *(read_merge_comment(part.text) for part in fetched)}
    if not marks.issuperset(map(read_merge_comment, joined.documents)):
        return joined
    return joined._replace(text=header + upstream.render({}), documents=documents)


def _with_comments(
    path: str, joined: Joined, items: Sequence[Merged], sources: Sources, policy: Policy
) -> Joined:
    """With the comments where a merge of the file's lines has them, if that is certain."""
    texts = sources.map(lambda source: source.text(path) or "")
    if not all(texts):
        return joined
    decisions = [*joined.decisions, *(d for item in items for d in item.decisions)]
    undecided = [
        item.unit.local.part.text
        for item in items
        if item.unit.local and not item.decisions and not _has_new_comments(item.unit)
    ]
    found = with_comments_by_lines(texts, joined.text, decisions, policy, undecided)
    text = "".join(found or [joined.text])
    told = line_merge_decisions(Place(path), texts, joined.text, text, decisions, policy)
    if found is None or told is None:
        return joined._replace(decisions=[*joined.decisions, *(told or ())])
    check_text(path, joined.text, joined.documents)  # what comes now is proved by its data
    own = [*confirmed_decisions(joined.decisions, texts.local, text), *told]
    return Joined(text, (found[0].removeprefix(BOM), *found[1:]), own)


def _has_new_comments(unit: Unit) -> bool:
    """Did upstream change comments inside of the document? Those on top may be about the file."""
    original, upstream, _ = unit
    if not original or not upstream:
        return False
    before, after = (
        [*filter(is_comment, dropwhile(lambda line: not is_content(line), lines_of(text)))]
        for text in (without_marker(resource.part.text) for resource in (original, upstream))
    )
    return before != after


def _bare(document: str) -> list[str]:
    """The lines without what is layout at the ends of lines and documents."""
    text = without_mark(without_marker(document.removeprefix(BOM)))
    return [line.rstrip() for line in lines_of(text.strip())]


def with_true_comments(
    merged: Sequence[Merged], files: Mapping[str, Joined | None], sources: Sources
) -> list[Merged]:
    """The same, but that the decisions say what became of comments in the files.

    Where a file goes, its first document's deletion names the team's comments above.
    files: what `lay_out` gave.
    """

    def named(item: Merged) -> Merged:
        original, _, local = item.unit
        file = files.get(item.path)
        if file and local and local.path == item.path:
            before = sources.local.text(item.path) or ""
            found = confirmed_decisions(item.decisions, before, file.text)
            return replace(item, decisions=found)
        is_gone = item.text is None and local is not None and files.get(local.path) is None
        if not is_gone or not item.decisions or not original or not local or local.index:
            return item
        last = item.decisions[-1]
        own = own_comments_on_top(sources, original.path, local.path)
        notes = "; ".join(filter(None, (last.note, removed_comments_note(own))))
        return replace(item, decisions=[*item.decisions[:-1], last._replace(note=notes)])

    return [named(item) for item in merged]


def own_comments_on_top(sources: Sources, original: str, local: str) -> Counter[str]:
    """The lines that were written here into the comments at the top of a file.

    original, local: its paths.
    """
    before, now = sources.original.header(original), sources.local.header(local)
    return Counter(filter(None, _comment_lines(now))) - Counter(_comment_lines(before))


def _with_header(
    path: str, joined: Joined, items: list[Merged], sources: Sources, policy: Policy
) -> Joined:
    """The file with the merged comments at its top."""
    first = next((i.unit for i in items if _is_first(i.unit, path)), Sides(None, None, None))
    places = [
        first_document.path
        if path not in source.paths and first_document and first_document.index == 0
        else path
        for source, first_document in zip(sources, first, strict=True)
    ]
    headers = Sides(*(source.header(at) for source, at in zip(sources, places, strict=True)))
    if _has_lost_subject(path, items, sources):
        headers = headers.map(_without_remark)
    before, there = sources.original.text(places[0]), sources.upstream.text(places[1])
    is_json = path not in sources.local.paths and route_of(path) is Route.JSON
    if is_json and reads_as_json((there or "").removeprefix(BOM)):  # which has no comments
        return _below(headers.upstream, joined, [])
    own = headers.local if places[2] in sources.local.paths else headers.upstream
    if path not in sources.local.paths:
        own = with_line_ends_of(joined.text, own)
    if there is None or places[2] not in sources.local.paths or became_json(before or "", there):
        return _below(own, joined, [])
    lines = headers.map(_comment_lines)
    known = first.local or first.upstream
    record = Record(
        Place(places[2], str((known and known.identity) or "")), policy, Sides(None, None, None)
    )
    result = merge_comment(record, lines, (), Subject.COMMENT_HEAD)
    if result == lines.local:
        return _below(own, joined, record.decisions)
    texts = headers.map(lambda header: without_marker(header.removeprefix(BOM)))
    text, gaps = texts.upstream, texts.map(_gap_below)
    if result != lines.upstream:
        written = {line.strip(): line for text in texts for line in lines_of(text)}
        text = "".join(written.get(line, f"{line}\n") for line in result) + gaps.upstream
    if lines.local and gaps.local != gaps.original:
        text = text.removesuffix(gaps.upstream) + gaps.local
    text = text if result else ""
    start = own.removesuffix(without_marker(own.removeprefix(BOM)))
    newline = newline_of(texts.local or joined.text)
    text = text.replace("\r\n", "\n").replace("\n", newline)
    return _below(start + text, joined, record.decisions)


def _has_lost_subject(path: str, items: list[Merged], sources: Sources) -> bool:
    """Is the comment at the top about a document that was the only one here, and is not any more?

    It is not if it is a licence, or stands at the top of other files, too; nor if a side edited it.
    """
    original = sources.original
    before = original.body(path)
    if before is None or len(before.parts) > 1:
        return False
    subjects = [i for i in items if i.unit.original and i.unit.original.path == path]
    if not subjects or any(i.text is not None and i.path == path for i in subjects):
        return False
    remarks = {_remark(source.header(path)) for source in sources if path in source.paths}
    remark = remarks.pop()
    return (
        not remarks
        and remark != ""
        and not _LICENCE.search(remark)
        and not any(
            _remark(original.header(other)) == remark
            for other in original.paths
            if other != path and route_of(other) is Route.RESOURCES
        )
    )


def _remark(header: str) -> str:
    """The comments right above the first document, without a blank line between."""
    return header[len(_without_remark(header)) :]


def _without_remark(header: str) -> str:
    lines = lines_of(header)
    while lines and lines[-1].lstrip().startswith("#"):
        lines.pop()
    return "".join(lines)


def _is_first(unit: Unit, path: str) -> bool:
    return any(r is not None and r.path == path and r.index == 0 for r in unit[1:])


def _below(header: str, joined: Joined, decisions: list[Decision]) -> Joined:
    top, *documents = joined.documents or ("",)
    text = below_header(header, joined.text.removeprefix(BOM))
    return Joined(text, (header.removeprefix(BOM) + top, *documents), decisions)


def _gap_below(header: str) -> str:
    """The blank lines that part the comments from the first document."""
    lines = lines_of(header.replace("\r\n", "\n"))
    return "".join(lines[len([*dropwhile(str.isspace, reversed(lines))]) :])


def _comment_lines(header: str) -> tuple[str, ...]:
    comments = without_marker(header.removeprefix(BOM))
    lines = [line.strip() for line in lines_of(comments.strip())]
    return tuple(lines)


def _changed_file(
    path: str, stream: Stream, items: list[Merged], sources: Sources
) -> Joined | None:
    replacements: dict[int, str | None] = {}
    decided: dict[int, str | None] = {}
    for item in items:
        local = item.unit.local
        if local and local.path == path:
            text = item.text if item.is_in_place else None
            if text != local.part.text:
                replacements[local.index] = text
            if item.decisions:  # without any, the local document has to stay
                decided[local.index] = text
    additions = _additions(path, items)
    if not additions and _is_left_empty(path, stream, replacements, items, sources):
        return None
    return _joined(stream, replacements, additions, decided)


def _joined(
    stream: Stream,
    replacements: Mapping[int, str | None],
    additions: Sequence[tuple[int, str]],
    decided: Mapping[int, str | None],
) -> Joined:
    documents = [part.text for part in stream.parts]
    after = documents_after(documents, decided, additions, has_header=stream.has_header)
    return Joined(stream.render(replacements, additions), after, [])


def _is_left_empty(
    path: str,
    stream: Stream,
    replacements: dict[int, str | None],
    items: list[Merged],
    sources: Sources,
) -> bool:
    """Did the file lose its last document, with nothing left that was written here?"""
    if None not in replacements.values():
        return False
    upstream = sources.upstream.body(path)
    if upstream and all(part.is_empty for part in upstream.parts):
        return False
    own = {i.unit.local.index for i in items if i.unit.local and i.unit.original is None}
    return all(
        replacements.get(index, part.text) is None or (part.is_empty and index not in own)
        for index, part in enumerate(stream.parts)
    )


def _additions(path: str, items: list[Merged]) -> list[tuple[int, str]]:
    """The documents to insert, each with the index of the local document that it follows."""
    new = [item for item in items if item.path == path and item.text and not item.is_in_place]
    if not new:
        return []
    local_only = {
        item.unit.local.index
        for item in items
        if item.unit.local and item.unit.original is None and item.unit.upstream is None
    }
    additions = []
    after = -1
    for item in sorted(items, key=_upstream_index):
        upstream, local = item.unit.upstream, item.unit.local
        if not upstream or upstream.path != path:
            continue
        if item.is_in_place and local and local.path == path:
            after = local.index
            while after + 1 in local_only:
                after += 1
        elif item.text is not None and item.path == path:
            additions.append((after, item.text))
    return additions


def _upstream_index(item: Merged) -> int:
    return item.unit.upstream.index if item.unit.upstream else -1


def _with_own_line_ends(path: str, stream: Stream, items: list[Merged]) -> Stream:
    """Upstream's new file; its lines end as here if that was changed in what moves into it."""
    moved = (item.unit for item in items if item.path == path and item.text)
    for original, _, local in moved:
        if original and local and newline_of(original.part.text) != newline_of(local.part.text):
            text = with_line_ends_of(local.part.text, stream.text)
            return Stream(text, name=path, has_header=False)
    return stream


def _new_file(path: str, stream: Stream, items: list[Merged]) -> Joined | None:
    replacements: dict[int, str | None] = {}
    decided: dict[int, str | None] = {}
    kept_content = False
    for item in items:
        upstream = item.unit.upstream
        if upstream is None or upstream.path != path:
            continue
        if item.text is None or item.path != path:
            replacements[upstream.index] = decided[upstream.index] = None
            continue
        kept_content = kept_content or not upstream.part.is_empty
        there = stream.parts[upstream.index].text
        text = decided[upstream.index] = with_line_ends_of(there, item.text)
        if text != there:
            replacements[upstream.index] = text
    if replacements and not kept_content:
        return None
    return _joined(stream, replacements, _followers(path, items), decided)


def _followers(path: str, items: list[Merged]) -> list[tuple[int, str]]:
    """The documents that came along into a new file, behind those that they followed before."""
    here = [item for item in items if item.path == path and item.text and item.unit.local]
    followers = []
    after = -1
    for item in sorted(here, key=lambda i: i.unit.local.index if i.unit.local else -1):
        if item.unit.upstream:
            after = item.unit.upstream.index
        elif item.text:
            followers.append((after, item.text))
    return followers
