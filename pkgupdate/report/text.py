"""The report for people: collisions, what arrived, what did not, and the whole in one line."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Final, TypeAlias

from rich.cells import cell_len
from rich.text import Text

from pkgupdate.document.values import MISSING
from pkgupdate.lines import bare_lines
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.printable import printable
from pkgupdate.report.arrived import alike, arrived, collided_alike, told_apart
from pkgupdate.report.brief import (
    ADDED,
    CHANGED,
    DELETED,
    VERSIONED,
    Change,
    Names,
    change_of,
    remarks,
    sentence,
    short_place,
)
from pkgupdate.report.collided import (
    beside_values,
    compared,
    has_values,
    looks_alike,
    marked_words,
    tags_alone,
    urgency,
    value_lines,
)
from pkgupdate.report.display import WHOLE, around, as_yaml, columns, common_start, cut, listed
from pkgupdate.report.fitting import WIDTH, Page
from pkgupdate.report.folding import Row
from pkgupdate.report.message import origin_text
from pkgupdate.report.report import NAMES, Item, Report, letter, package_line, step_text, summary
from pkgupdate.report.warnings import grouped

Line: TypeAlias = "Change | Text | tuple[str, ...]"
"""What stands beside a name: a change, other words, or names of resources."""

_STYLES: Final = {
    ADDED: "green",
    DELETED: "red",
    "A": "green",
    "D": "red",
    "M": "yellow",
    Kind.APPLIED: "green",
    Kind.KEPT: "blue",
    Kind.COLLISION: "bold yellow",
    Kind.WITHHELD: "magenta",
}
BY_VERBOSE: Final = "-v lists them"
_BELOW: Final = "see below"
VALUES: Final = "original | upstream | local, > marks what stands"
"""What explains values that are beside each other."""
_COMMIT: Final = 7
_LABEL: Final = 14
_SHORTEST: Final = 12
"""Names that have less room are left out."""
_LEAST: Final = 24
"""A value that is cut goes on in the next line, or is left out, rather than to be shorter."""
_ITEM: Final = 200
"""A new map or list of so many characters goes on in the next lines, as those of permissions do."""
_INDENT: Final = 6
"""What the next line of a change may lose."""
_MANY: Final = 30
"""With so many lines beside it, what arrived has a page of its own."""
_BESIDE: Final = 40
"""With so many columns left, what is short anyway stands beside a long name."""
_NARROW: Final = 72
"""Below this width, changes stand below the name of their resource, else beside it."""


def render_text(
    report: Report, *, color: bool = False, verbose: bool = False, width: int = WIDTH
) -> str:
    """The report as text that ends with a line end.

    verbose: explain every decision, with its complete place and the rule, and list the files.
    """
    page = Page(width, color)
    blocks: list[Iterable[Text]] = [
        _wrapped((package_line(p, report.dry_run) for p in report.packages), "bold", page),
        _steps(report, page),
        *details(report, page, verbose=verbose),
        _wrapped((f"note: {printable(note)}" for note in report.notes), "yellow", page),
        _wrapped([summary(report)], "bold", page),
        [Text(f"next: {step}") for step in report.next_steps],
    ]
    return page.render(blocks)


def details(
    report: Report, page: Page, *, verbose: bool, elsewhere: str = BY_VERBOSE
) -> Iterator[Iterable[Text]]:
    """What happened, as `render_text` tells it, without what is said of the package as a whole."""
    yield from body(report, page, verbose=verbose, elsewhere=_BELOW if verbose else elsewhere)
    yield _explained(report, page) if verbose else ()
    yield _files(report) if verbose or not report.items else ()


def body(
    report: Report, page: Page, *, verbose: bool = False, elsewhere: str = BY_VERBOSE
) -> Iterator[Iterable[Text]]:
    """What happened, the most urgent first: blocks of lines.

    verbose: show each collision. elsewhere: who tells what has no room.
    """
    names = Names(report.items)
    collisions = list(_collisions(report, names, page, verbose=verbose))
    withheld = report.of_kind(Kind.WITHHELD)
    others = [
        list(_sentences("Not taken from upstream", withheld, names, page, elsewhere)),
        list(_sentences("Notes", list(remarks(report)), names, page, elsewhere)),
    ]
    taken = sum(len(block) + 1 for block in (collisions, *others) if block)
    yield collisions
    yield _warnings(report, page)
    yield _arrived(report, page, None if verbose else taken if taken < _MANY else 0, elsewhere)
    yield from others


def _warnings(report: Report, page: Page) -> Iterator[Text]:
    if report.warnings:
        yield Text(f"Warnings ({len(report.warnings)})", "bold")
    for (check, hint), warnings in grouped(report.warnings).items():
        yield Text(f"  {printable(check)}", "bold yellow")
        for warning in warnings:
            yield from page.wrap(
                Text.assemble("    ", (printable(warning.file), "bold"), "  ", warning.text), 6
            )
        yield from page.wrap(Text(f"    hint: {printable(hint)}", "dim"), 6)


def _wrapped(lines: Iterable[str], style: str, page: Page) -> Iterator[Text]:
    for line in lines:
        yield from page.wrap(Text(line, style), 2)


def _steps(report: Report, page: Page) -> Iterator[Text]:
    if not report.steps:
        return
    yield Text(f"Steps ({len(report.steps)})", "bold")
    rows = [(step.outcome, step.commit[:_COMMIT], step_text(step)) for step in report.steps]
    for line in columns(rows):
        yield from page.wrap(Text(f"  {line}"), 4)


def _collisions(report: Report, names: Names, page: Page, *, verbose: bool) -> Iterator[Text]:
    """Those that are alike as one. Where they would take more than half a page, the values of each
    are beside each other, images come first, and texts last."""
    groups = [[item] for item in report.of_kind(Kind.COLLISION)]
    if not groups:
        return
    title = f"Collisions ({len(groups)}): both sides changed these; "
    if not verbose:
        groups = collided_alike(item for group in groups for item in group)
    is_short = verbose or len(groups) < _MANY
    blocks = [list(collision_block(group, page, names)) for group in groups] if is_short else []
    if is_short and (verbose or sum(map(len, blocks)) < _MANY):
        yield from _wrapped([f"{title}> marks what stands"], "bold", page)
        yield from chain(*blocks)
        return
    yield from _wrapped([f"{title}{VALUES}"], "bold", page)
    for group in sorted(groups, key=lambda group: urgency(group[0])):
        row = _collision_row(group, page, names)
        yield from row or collision_block(group, page, names, is_brief=True)


def _collision_row(alike: Sequence[Item], page: Page, names: Names) -> list[Text]:
    """The place and the three values in a line, or in two; nothing for longer texts."""
    decision = alike[0].decision
    is_told = has_values(decision) and not looks_alike(decision)
    if not is_told or decision.rule is Rule.PIPELINE_REPLACED:
        return []
    found = compared(alike[0])
    texts = value_lines(decision, found)
    if len(texts) > 3 or any(len(lines) > 1 for lines in texts.values()):
        return []
    if tags := tags_alone(decision, found):
        texts = tags
    where = _where(alike, page, names)
    room = page.width - len(" | > | ") - 1
    is_beside = (
        cell_len(where.plain) + 2 + sum(cell_len(lines[0]) for lines in texts.values()) <= room
    )
    row = Text("  " if is_beside else "      ")
    if not (is_beside or tags):
        texts = value_lines(decision, found, room - len(row))
    for name, (value,) in texts.items():
        row.append(" | " if name != "original" else "")
        is_winner = name == found.winner
        row.append(f"> {value}" if is_winner else value, "bold" if is_winner else "")
    return [where + row] if is_beside else [*page.wrap(where, 4), *page.wrap(row, 6)]


def _where(alike: Sequence[Item], page: Page, names: Names) -> Text:
    """The place of a collision, or of several that are alike."""
    decision = alike[0].decision
    members = tuple(names.of(each.decision) for each in alike) if len(alike) > 1 else ()
    name = Row(members, ()).title if members else names.of(decision)
    where = Text.assemble("  ", (name, "bold"))
    if decision.path:
        where.append(f" {short_place(decision)}")
    if members:
        where.append("  ").append(_listed(members, WHOLE))
    return where


def collision_block(
    alike: Sequence[Item], page: Page, names: Names, *, is_brief: bool = False
) -> Iterator[Text]:
    """The place and the three values below each other, the winner marked; of those alike as one.

    Of texts only the lines that collide are shown. is_brief: leave out the file, and who set the
    local value.
    """
    item = alike[0]
    decision = item.decision
    where = _where(alike, page, names)
    if len(alike) == 1 and not is_brief and printable(decision.file) not in names.of(decision):
        where.append(f"  {printable(decision.file)}", "dim")
    if words := beside_values(item):
        where.append(f": {words}")
    by = "" if is_brief else origin_text(decision.origin)
    who = f" ({by})" if by else ""
    if not has_values(decision):
        yield from page.wrap(where + Text(who), 4)
        return
    yield from page.wrap(where, 4)
    if decision.rule is Rule.PIPELINE_REPLACED:  # what is lost, or back, is shown whole
        function = decision.upstream if decision.local is MISSING else decision.local
        yield from (Text(f"    {printable(line)}") for line in bare_lines(as_yaml(function)))
        return
    inner = Page(page.width - _LABEL)
    found = compared(item)
    texts = value_lines(decision, found)
    marks = marked_words(decision, found.values, texts)
    for name, lines in texts.items():
        wins = name == found.winner
        head = f"  {'>' if wins else ' '} {name:<8}  "
        for line in lines:
            text = Text(line, "bold" if wins else "")
            for span in marks.get(name, ()):
                text.stylize("underline", *span)
            has_more = name == "local" and line is lines[-1]
            for part in _followed(inner.wrap(text), Text(who if has_more else "", "dim"), inner):
                yield Text(head, part.style) + part
                head = " " * _LABEL
                if not page.color and (carets := _carets(part)):
                    yield Text(head + carets)


def _followed(lines: Iterable[Text], words: Text, page: Page) -> list[Text]:
    """The lines, with more words behind the last one, or below it where that has no room."""
    *others, last = lines
    if cell_len(last.plain) + cell_len(words.plain) <= page.width:
        return [*others, last + words]
    return [*others, last, *page.wrap(words[1:])]


def decision_lines(item: Item, names: Names, page: Page, *, is_dense: bool) -> Iterator[Text]:
    """A decision in a list: a collision with its values, anything else in a few words.

    is_dense: the values are beside each other where that is possible (see `VALUES`).
    """
    decision = item.decision
    if decision.kind is Kind.COLLISION:
        row = _collision_row([item], page, names) if is_dense else []
        yield from row or collision_block([item], page, names)
        return
    is_change = decision.kind is Kind.APPLIED and decision.rule is not Rule.CHOICE
    told = change_of(item) if is_change and not decision.is_whole else Text(sentence(item))
    text = Text.assemble("  ", (names.of(decision), "bold"), "  ")
    first, *others = _texts(told, page.width - cell_len(text.plain))
    yield from page.wrap(text + first, 4)
    for line in others:
        yield from page.wrap(Text("    ") + line, 6)


def _carets(line: Text) -> str:
    """What marks the words below a line where they cannot be underlined."""
    marked = {
        i for span in line.spans if span.style == "underline" for i in range(span.start, span.end)
    }
    signs = ("^" if i in marked else " " for i in range(len(line)))
    return "".join(s * cell_len(c) for s, c in zip(signs, line.plain, strict=True)).rstrip()


def _arrived(report: Report, page: Page, taken: int | None, elsewhere: str) -> Iterator[Text]:
    """taken: so many lines of the page are for something else; None: it has no end."""

    def table(rows: Sequence[Row]) -> Iterator[Text]:
        told = ((row.title, list(_lines(row, elsewhere)), row.is_dense) for row in rows)
        return _table(list(told), page)

    def length(rows: Sequence[Row]) -> int:
        return 0 if taken is None else taken + sum(1 for _ in table(rows))

    rows = arrived(report, length)
    if rows:
        number = sum(row.number for row in rows)
        title = f"{'Would arrive' if report.dry_run else 'Arrived'} ({number})"
        is_short = any(row.is_dense for row in rows)
        yield Text(f"{title}, in short: {elsewhere}" if is_short else title, "bold")
    yield from table(rows)


def _lines(row: Row, elsewhere: str) -> Iterator[Line]:
    yield from row.changes
    if row.more:
        yield Text(f"… and {row.more} more: {elsewhere}", "dim")
    if len(row.names) > 1 and not row.about:
        yield row.names


def _sentences(
    title: str, items: Sequence[Item], names: Names, page: Page, elsewhere: str
) -> Iterator[Text]:
    if items:
        yield Text(f"{title} ({len(items)})", "bold")
    rows = [
        (row.title, [*map(Text, sentences), *_lines(row, elsewhere)], False)
        for row, sentences in alike(items, names)
    ]
    yield from _table(rows, page)


def _table(rows: Sequence[tuple[str, list[Line], bool]], page: Page) -> Iterator[Text]:
    """Names on the left and what belongs to them on the right, or below each other if narrow.

    Rows also say if they are dense: each change has one line then, or shares it.
    """
    longest = max((cell_len(name) for name, _, _ in rows), default=0)
    column = 0 if page.width < _NARROW else min(longest, page.width * 3 // 10) + 4
    for name, lines, is_dense in rows:
        head = Text.assemble((f"  {name}", "bold"))
        start = indent = max(column, cell_len(name) + 4)
        if is_dense:
            indent = 4
            is_beside = page.width - start >= _BESIDE
            parts = _packed(lines, page.width - start if is_beside else 0, page.width - indent)
        elif start == column:
            parts = _unpacked(lines, page.width - start)
        else:
            parts = _unpacked(lines, page.width - 4)
            if len(parts) > 1 or start + cell_len(parts[0].plain) > page.width:
                parts, indent = [Text(), *parts], 4
        if not parts[0]:
            yield from page.wrap(head, 4)
            head, start, parts = Text(), indent, parts[1:]
        for part in parts:
            head.pad_right(start - cell_len(head.plain))
            yield head + part
            head, start = Text(), indent


def _unpacked(lines: Iterable[Line], room: int) -> list[Text]:
    """Each in a line of its own, or in several if it is long."""
    page = Page(room)
    return [part for line in lines for text in _texts(line, room) for part in page.wrap(text, 2)]


def _packed(lines: Iterable[Line], first: int, room: int) -> list[Text]:
    """Each in the first line that has room for it; names of resources behind the others.

    first: columns of the first line, which stays empty without any. room: those of the others.
    """
    page, parts, ends = Page(room), [Text()], [0]
    for line in lines:
        is_names = not isinstance(line, Change | Text)
        is_first = len(parts) == 1 and not parts[0] and first > 0
        left = {end: _left(parts[end], room if end else first) for end in ends}
        most = left[ends[-1]] if is_names or is_first else room
        text, *_ = _texts(line, most, is_dense=True)
        size = cell_len(text.plain)
        fitting = [end for end in (ends[-1:] if is_names else ends) if size <= left[end]]
        if fitting:
            place = fitting[0]
            parts[place] = Text("  ").join(filter(None, [parts[place], text]))
            continue
        if is_first and size > room:
            start, *parts = page.wrap(Text(" " * (room - first)) + text, 4)
            parts = [start[room - first :], *parts]
            ends = [len(parts) - 1]
        else:
            parts += page.wrap(text, 4)
            ends.append(len(parts) - 1)
    return parts


def _left(line: Text, room: int) -> int:
    """The columns that are left for something more in a line."""
    return room - cell_len(line.plain) - 2 if line else room


def _texts(line: Line, room: int, *, is_dense: bool = False) -> Iterator[Text]:
    """What is to be said: ``~ image  1.15 → 1.17``, the part that differs in bold.

    Of a text of which several lines changed, each of them, those after the first one indented.
    is_dense: only what one line, or the `room` of the change, has room for, of the values last.
    """
    if not isinstance(line, Change):
        yield line if isinstance(line, Text) else _listed(line, room)
        return
    most = max(room - 2, line.room) if is_dense else WHOLE
    head = Text.assemble(_sign(line), " ", cut(line.what, 0, most))
    for part in line.lines or (line,):
        if part is not line and part.sign != CHANGED:
            head = Text.assemble(head, " ", _sign(part))
        text = _with_values(head, part, room, is_dense=is_dense)
        if line.names:
            names = f": {listed(line.names) if is_dense else ', '.join(line.names)}"
            left = max(room - cell_len(text.plain), line.room) if is_dense else WHOLE
            text.append(cut(names, 0, left) if left >= _SHORTEST else "")
        yield text
        head = Text(" ")


def _sign(change: Change) -> tuple[str, str]:
    return change.sign, _STYLES.get(change.sign, "yellow")


def _with_values(text: Text, change: Change, room: int, *, is_dense: bool) -> Text:
    old, new = change.old, change.new
    left = room - cell_len(text.plain) - (4 if old and new else 1)
    is_part = change.item and new[:1] in ("{", "[") and len(new) > left
    is_long = left < min(_LEAST, len(old + new))
    if is_dense and change.field in VERSIONED and len(old + new) > left:
        # they go on in the next line
        is_dense, left = False, room
    elif is_dense and (is_part or is_long):
        return text
    is_whole = not is_dense and not old and new[:1] in ("{", "[") and len(new) <= _ITEM
    values = ("", new) if is_whole else around(old, new, left)
    if not is_dense and any("…" in v and len(v) < _LEAST for v in values):
        are_words = " " in old + new  # else they go on in the next line as a whole
        values = around(old, new, room - _INDENT + (left if are_words else -len(" → ")))
    old, new = values
    if old or new:
        text.append(" ")
    _append(text, old, new, "red")
    if old and new:
        text.append(" → ")
    _append(text, new, old, "green")
    return text


def _append(text: Text, value: str, other: str, color: str) -> None:
    """Add a value; what the other one has, too, at its start and end is not in bold."""
    start = common_start([value, other])
    end = len(value) - common_start([value[start:][::-1], other[start:][::-1]])
    text.append(value[:start], color)
    text.append(value[start:end], f"bold {color}" if other else color)
    text.append(value[end:], color)


def _listed(names: Sequence[str], room: int) -> Text:
    """As many of the names as one line holds, without what all begin with, and how many more."""
    first, *others = told_apart(names)
    text = f"in {first}"
    for number, name in enumerate(others, 1):
        more = f", {name}"
        if len(text + more) + len(" and 99 more") > room:
            return Text(f"{text} and {len(names) - number} more", "dim")
        text += more
    return Text(text, "dim")


def _explained(report: Report, page: Page) -> Iterator[Text]:
    """Every decision with its complete place and the rule that made it."""
    if report.items:
        yield Text("Every decision, and the rule behind it", "bold")
    for item in report.items:
        kind = item.decision.kind
        text = Text.assemble("  ", (f"{NAMES[kind]:<9} ", _STYLES.get(kind, "")), item.message)
        text.append(f" [{item.decision.rule}]", "dim")
        yield from page.wrap(text, 12)


def _files(report: Report) -> Iterator[Text]:
    if report.changes:
        yield Text("Files that would change" if report.dry_run else "Files changed", "bold")
    for change in report.changes:
        yield Text(f"  {letter(change)} {printable(change.path)}", _STYLES[letter(change)])
