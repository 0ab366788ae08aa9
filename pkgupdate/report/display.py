"""Format and abridge values for display. Package content never reaches a terminal unescaped."""

import json
from collections import Counter
from collections.abc import Callable, Iterator, Sequence, Set
from contextlib import suppress
from itertools import combinations, groupby, zip_longest
from unicodedata import combining, is_normalized

from rich.cells import cell_len

from pkgupdate.document.alignment import align
from pkgupdate.document.geometry import SpliceError
from pkgupdate.document.values import (
    NULL,
    MaybeValue,
    Missing,
    Typed,
    Value,
    parse_plain_scalar,
    to_plain,
)
from pkgupdate.document.write.render import block_lines, flow_text, inline_lines, reads_as_json
from pkgupdate.merge.text.diff import WORD, match_rewritten_lines
from pkgupdate.references.image_ref import image_name
from pkgupdate.report.images import (
    abbreviate_digests,
    split_at_changed_images,
    versions_of_one_image,
)
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.prefixes import common_prefix_length
from pkgupdate.util.regex import regex

Style = Callable[[str, str], str]
"""Colours a text according to its role (`title`, `winner`, `warning`, `added`, …)."""

ABSENT = "(absent)"
LINE_ENDINGS = "line endings"
_PLAIN = regex(
    r"(?:-+(?=[\w]))?[^\s\"'#{}\[\],&*!|>%@`:-][^\x00-\x1f\"# ]*(?: [^\x00-\x1f\"# ]+)*\Z"
)
"""Strings that are unambiguous without quotes."""
_KEY = regex(r"(?:- )?[\w./-]+(?:: |=)")
"""The key of a config line, which is shown once and never cut."""
_NUMBER = regex(r"(?<![\w.-])v?\d+(?:(?:\.\d+)+[\w.+-]*|\b)")
"""Versions and numbers, which would be misleading if cut."""
_SEGMENT = regex(r"[/|,] ?|[\])]|[^/|,\])]+")
"""A part of a path or list, or a separator."""
_CONTEXT_SEGMENTS = (9, 7, 5, 3, 2)
_SPACE, _LINE_BREAK = "␣", "↵"
WIDTH = 72
_MAX_DIFFERENCE = 60
"""A difference of up to this many characters is never cut, even if its line must wrap."""
_CONTEXT = 8
"""Characters of context on each side of such a difference."""
_BESIDE_IMAGE = 24
"""The text before or after an image is not cut below this length."""
_CONTEXT_WORDS = 4
"""Words of context on each side of a difference."""
_MAX_ALIGNED_LINES = 2_000
"""Texts with more lines in total are counted without being aligned."""
WHOLE = 1_000_000
"""The width of a value that is not cut."""


def unstyled(text: str, _what: str) -> str:
    """Return the text without colour."""
    return text


def shorten_middle(text: str, width: int = WIDTH) -> str:
    """Shorten the text to `width` by replacing its middle with an ellipsis."""
    if len(text) <= width:
        return text
    tail = (width - 1) // 2
    return f"{text[: width - 1 - tail]}…{text[-tail:]}"


def _cut_around_images(texts: Sequence[str], room: int) -> list[str]:
    """Shorten digests and the text around changed images; return nothing if no image changed.

    Names and tags stay whole, since both may differ. The result may therefore exceed `room`.
    """
    split = split_at_changed_images(texts)
    if all(len(pieces) == 1 for pieces in split):
        return []
    abbreviated = abbreviate_digests(texts)
    if sum(map(len, abbreviated)) <= room:
        return abbreviated
    gaps = [pieces[::2] for pieces in split]
    gap_lengths = [len(gap) for its_gaps in gaps for gap in its_gaps if gap]
    for_images = sum(map(len, abbreviated)) - sum(gap_lengths)
    width = max((room - for_images) // max(len(gap_lengths), 1), _BESIDE_IMAGE)
    are_parallel = len(set(map(len, gaps))) == 1
    for number, column in enumerate(zip_longest(*gaps, fillvalue="")):
        if are_parallel and len(set(column)) > 1:
            excerpts = _cut_where_texts_differ(column, [width] * len(column))
        else:
            excerpts = [shorten_middle(gap, width) for gap in column]
        for pieces, excerpt in zip(split, excerpts, strict=True):
            if excerpt:
                pieces[2 * number] = excerpt
    return abbreviate_digests(["".join(pieces) for pieces in split])


def shorten_value(text: str, width: int) -> str:
    """Shorten one value to about `width`, keeping its images."""
    if len(text) > width and (with_images := _cut_around_images([text], width)):
        return with_images[0]
    return shorten_middle(text, width)


def cut_around_difference(old: str, new: str, room: int) -> tuple[str, str]:
    """Cut two values around their first difference so that both fit in `room`.

    A shared image name appears once: ``example.com/web:1.15``, ``1.17``. The tag of a changed
    image is never cut, even if its line must wrap.
    """
    if "/" in old and (versions := versions_of_one_image([old, new])):
        old_version, new_version = versions
        name = old[: len(image_name(old)) + 1]
        for_name = max(room - len(new_version), room // 2) - len(old_version)
        return _keep_end(name, max(for_name, _CONTEXT)) + old_version, new_version
    is_too_long = len(old) + len(new) > room
    if is_too_long and (with_images := _cut_around_images([old, new], room)):
        return with_images[0], with_images[1]
    name = old[: old.rfind(":") + 1]  # such as a URL before its port
    if "/" in name and " " not in old and new.startswith(name) and "/" not in new[len(name) :]:
        new = new.removeprefix(name)
        start = common_prefix_length([old.removeprefix(name), new])
        least = max(room // 2, min(max(len(old) - len(name), len(new)) + 2, _MAX_DIFFERENCE))
        return excerpt_at_position(old, len(old), max(room - len(new), least)), excerpt_at_position(
            new, start, least
        )
    if not is_too_long:
        return old, new
    if excerpts := _cut_with_same_context(old, new, room):
        return excerpts
    if min(len(old), len(new)) <= room // 3:  # one is short: the other has the rest
        rest = max(room - min(len(old), len(new)), 8)
        return excerpt_at_position(old, 0, rest), excerpt_at_position(new, 0, rest)
    quoted = [text[:1] in ("'", '"') for text in (old, new)]  # a quote alone is no difference
    start, half = common_prefix_length([old[quoted[0] :], new[quoted[1] :]]), max(room // 2, 8)
    longest = max(len(old), len(new))
    tail = common_prefix_length([old[start:][::-1], new[start:][::-1]])
    if (
        half * 2 // 3 - 2 < longest - start - tail <= _MAX_DIFFERENCE
    ):  # too long for `excerpt_at_position`
        return _elide_ends(old, start - _CONTEXT, tail - _CONTEXT), _elide_ends(
            new, start - _CONTEXT, tail - _CONTEXT
        )
    key = _KEY.match(old)
    if key is None or any(quoted) or key.end() > min(start, half // 2):
        return excerpt_at_position(old, start + quoted[0], half), excerpt_at_position(
            new, start + quoted[1], half
        )
    end, rest = key.end(), max(room - key.end(), 16) // 2
    return key[0] + excerpt_at_position(old[end:], start - end, rest), excerpt_at_position(
        new[end:], start - end, rest
    )


def _cut_with_same_context(old: str, new: str, room: int) -> tuple[str, str] | None:
    """Show the differing parts of two paths or lists, each between the same neighbours.

    >>> path = "/usr/share/indexer/{}security/users/internal.yml"
    >>> _cut_with_same_context(path.format(""), path.format("config/"), 60)
    ('…/indexer/security/users…', '…/indexer/config/security/users…')
    """
    before, after = _SEGMENT.findall(old), _SEGMENT.findall(new)
    start = common_prefix_length([before, after])
    tail = common_prefix_length([before[start:][::-1], after[start:][::-1]])
    if not (old and new and start + tail):
        return None
    differences = ["".join(side[start : len(side) - tail]) for side in (before, after)]
    if not all(differences):  # an insertion is recognizable by its ends
        differences = [shorten_middle(text, _MAX_DIFFERENCE // 2) for text in differences]
    head, end = before[:start], before[len(before) - tail :]

    def excerpts(context: int) -> tuple[str, str]:
        left, right = "".join(head[-context:]), "".join(end[:context])
        if start > context:
            left = f"…{left}"
        if tail > context:
            right = f"{right}…"
        return left + differences[0] + right, left + differences[1] + right

    for context in _CONTEXT_SEGMENTS:
        if sum(map(len, shown := excerpts(context))) <= room:
            return shown
    # The line may wrap, rather than hide a short difference.
    return shown if max(map(len, shown)) <= _MAX_DIFFERENCE + _CONTEXT else None


def _keep_end(text: str, width: int) -> str:
    return text if len(text) <= width else f"…{text[1 - width :]}"


def _elide_ends(text: str, head: int, tail: int) -> str:
    """Replace that many characters at each end with an ellipsis."""
    text = f"…{text[head:]}" if head > 1 else text
    return f"{text[:-tail]}…" if tail > 1 else text


def divide_width(lengths: Sequence[int], room: int) -> list[int]:
    """Divide `room`: short values get their full length, and long ones share the rest equally."""
    found = dict(enumerate(lengths))
    order = sorted(found, key=found.__getitem__)
    for number, place in enumerate(order):
        found[place] = min(found[place], room // (len(order) - number))
        room -= found[place]
    return list(found.values())


def excerpt_at_position(text: str, position: int, room: int) -> str:
    """Return about `room` characters around `position`, without splitting numbers or list items."""
    if len(text) <= room:
        return text
    whole = [found.span() for found in _NUMBER.finditer(text) if len(found[0]) <= room - 2]
    number = (span for span in whole if span[0] < position <= span[1])
    position, stop = next(number, (position, position))
    before = min(room // 3, room - 1 - (stop - position))
    start = max(0, min(position - before, len(text) - room))
    end = start + room
    # An added item starts with a comma, which must not end the excerpt.
    comma = text.rfind(", ", max(position + 1, start + room // 3), end - 1)
    if comma > 0 and end < len(text):
        end = comma + 3
    first, last = start + (start > 0), end - (end < len(text))
    first = next((end for start, end in whole if start < first < end), first)
    last = next((start for start, end in whole if position < start < last < end), last)
    return ("…" if first else "") + text[first:last] + ("…" if last < len(text) else "")


def cut_at_same_offsets(texts: Sequence[str], widths: Sequence[int]) -> list[str]:
    """Cut all texts at the same positions, where they begin to differ. Changed images stay."""
    return _cut_around_images(texts, sum(widths)) or _cut_where_texts_differ(texts, widths)


def _cut_where_texts_differ(texts: Sequence[str], widths: Sequence[int]) -> list[str]:
    places = sorted(
        {common_prefix_length(pair) for pair in combinations(texts, 2) if len({*pair}) > 1}
    )
    number = max(len(places), 1)
    share = min(widths, default=0) // number
    last = max(map(len, texts), default=0) - share  # from there on, the room is enough for the rest
    starts = [max(min(place - share // 3, last), 0) for place in places or [0]]
    shown = []
    for text, width in zip(texts, widths, strict=True):
        excerpt, end = "", 0
        for start in starts:
            if start > end:
                excerpt += "…"
            start, end = max(start, end), max(start + width // number, end)
            excerpt += text[start:end]
        shown.append(excerpt + "…" if end < len(text) else excerpt)
    return shown


def excerpt_differing_words(texts: Sequence[str], room: int) -> list[str]:
    """Reduce the texts to their differing words and as much context as fits in `room`.

    The result may still exceed `room`. It is empty if the texts share no word.
    """
    spans = [[match.span() for match in WORD.finditer(text)] for text in texts]
    first, *others = (WORD.findall(text) for text in texts)
    pairs = [dict(align(first, words)) for words in others]
    common = set(range(len(first))).intersection(*pairs)
    if not common:
        return []
    places = {*range(len(first))} - common
    for found in pairs:  # insertions between adjacent words
        places |= {i for i in found if found.get(i + 1, found[i] + 1) > found[i] + 1}
    shown: list[str] = []
    for beside in range(_CONTEXT_WORDS, -1, -1):
        near = {i + distance for i in places for distance in range(-beside, beside + 1)}
        kept = [near]
        for words, found in zip(others, pairs, strict=True):
            far = {found[i] for i in found.keys() - near}
            kept.append({*range(len(words))} - far)
        shown = [_elide_words(*each) for each in zip(texts, spans, kept, strict=True)]
        if sum(map(len, shown)) <= room:
            break
    return shown


def _elide_words(text: str, words: Sequence[tuple[int, int]], kept: Set[int]) -> str:
    """Replace each run of omitted words with an ellipsis."""
    shown = ""
    for is_kept, group in groupby(range(len(words)), kept.__contains__):
        row = list(group)
        start = words[row[0]][0] if row[0] else 0
        end = words[row[-1]][1] if row[-1] + 1 < len(words) else len(text)
        shown += f" {text[start:end] if is_kept else '…'}"
    return shown[1:]


def comment_text(value: MaybeValue, width: int = WIDTH) -> str:
    """Return a comment (a list of lines) on one line."""
    if not isinstance(value, list):
        return one_line(value, width)
    return shorten_middle(printable(" ".join(map(str, value))), width) if value else ABSENT


def one_line(value: MaybeValue, width: int = WIDTH) -> str:
    """Format a value on one line, quoting strings only where necessary."""
    if isinstance(value, Missing):
        return ABSENT
    if isinstance(value, str):
        if not (_PLAIN.match(value) and isinstance(parse_plain_scalar(value.rstrip()), str)):
            value = _quote_text(value)
        return shorten_value(_escape_combining(printable(value)), width)
    return shorten_value(printable(_flow_style_text(value)), width)


def _escape_combining(text: str) -> str:
    """Escape combining accents, which look identical to precomposed letters."""
    if text.isascii() or is_normalized("NFC", text):
        return text
    return "".join(
        char.encode("unicode_escape").decode() if combining(char) else char for char in text
    )


def _flow_style_text(value: Value) -> str:
    """Return a value in YAML's flow style, which is JSON where no tag or alias is in it."""
    value = _show_templates_verbatim(value)
    try:
        text = flow_text(value, json_style=not isinstance(value, Typed))
        return (
            text if not isinstance(value, dict | list) or reads_as_json(text) else flow_text(value)
        )
    except SpliceError:  # a map with a repeated key, say
        return json.dumps(to_plain(value), ensure_ascii=False)


def _show_templates_verbatim(value: Value) -> Value:
    """Display ``{{x}}`` as written, although YAML parses it as a map used as a key."""
    if isinstance(value, list):
        return [*map(_show_templates_verbatim, value)]
    if not isinstance(value, dict):
        return value
    key = next(iter(value), None)
    if isinstance(key, Typed) and key.tag == "complex" and key.text and value == {key: NULL}:
        return Typed("template", None, f"{{{key.text}}}")
    return {key: _show_templates_verbatim(item) for key, item in value.items()}


def text_lines(value: MaybeValue) -> list[str]:
    """Split a multi-line string; return nothing if that would hide whitespace or controls."""
    lines = value.split("\n") if isinstance(value, str) else []
    is_open = all(line.isprintable() and not line.endswith(" ") for line in lines)
    return lines if len(lines) > 1 and lines[-1] and is_open else []


def marked_lines(value: MaybeValue) -> list[str]:
    """Like `text_lines`, but also split a text with hidden whitespace, and make that visible."""
    lines = value.split("\n") if isinstance(value, str) else []
    if sum(1 for line in lines if line) < 2:
        return text_lines(value)
    shown = []
    for line in lines:
        visible = line.rstrip(" ")
        shown.append(printable(visible) + _SPACE * (len(line) - len(visible)))
    if not shown[-1]:  # an empty last line would not be seen
        shown[-2:] = [shown[-2] + _LINE_BREAK]
    return shown


def _quote_text(text: str) -> str:
    """Quote the text in the style that needs fewer escapes."""
    if any(char in text for char in '"\\') and "'" not in text and text.isprintable():
        return f"'{text}'"
    return json.dumps(text, ensure_ascii=False)


def as_yaml(value: MaybeValue) -> str:
    """Format the value as multi-line YAML; empty if it is absent."""
    if isinstance(value, Missing):
        return ""
    value = _show_templates_verbatim(value)
    if isinstance(value, dict | list) and value:
        with suppress(SpliceError):  # a map with a repeated key, say
            return "\n".join(block_lines(value)) + "\n"
    if not isinstance(value, str):
        return _flow_style_text(value) + "\n"
    return "\n".join(inline_lines(value)) + "\n"


def changed_lines(old: str, new: str) -> list[tuple[str | None, str | None]]:
    """Return (old, new) for each changed line; None marks an addition or deletion."""
    before, after = plain_lines(old), plain_lines(new)
    pairs: list[tuple[int, int]] = []
    i = j = 0
    for a, b in [*align(before, after), (len(before), len(after))]:
        pairs += ((i + x, j + y) for x, y in match_rewritten_lines(before[i:a], after[j:b]))
        pairs.append((a, b))
        i, j = a + 1, b + 1
    changes: list[tuple[str | None, str | None]] = []
    i = j = 0
    for a, b in pairs:
        changes += _pair_lines(before[i:a], after[j:b])
        if before[a : a + 1] != after[b : b + 1]:
            changes.append((before[a], after[b]))
        i, j = a + 1, b + 1
    return changes


def _pair_lines(before: list[str], after: list[str]) -> Iterator[tuple[str | None, str | None]]:
    """Pair by position, but skip ahead to a new line that starts with the same word."""
    rest = list(after)
    for number, line in enumerate(before):
        spare = len(rest) - (len(before) - number)
        starts = [new.split()[:1] for new in rest[: max(spare, 0) + 1]]
        skipped = starts.index(line.split()[:1]) if line.split()[:1] in starts else 0
        yield from ((None, new) for new in rest[:skipped])
        yield line, rest[skipped] if rest else None
        del rest[: skipped + 1]
    yield from ((None, new) for new in rest)


def format_line_counts(old: str, new: str) -> str:
    """Summarize a text change as ``+2 -1 lines``. In long texts, moved lines do not count."""
    before, after = plain_lines(old), plain_lines(new)
    if before == after:
        return LINE_ENDINGS
    is_long = len(before) + len(after) > _MAX_ALIGNED_LINES
    common = (Counter(before) & Counter(after)).total() if is_long else len(align(before, after))
    return f"+{len(after) - common} -{len(before) - common} lines"


def without_common_lines(values: Sequence[MaybeValue]) -> list[MaybeValue]:
    """Strip the leading and trailing lines that all strings share; the original comes first.

    Non-strings are unchanged. If a side is absent, every line differs and nothing is stripped.
    """
    texts = [value.split("\n") for value in values if isinstance(value, str)]
    if not any(len(lines) > 1 for lines in texts) or len(texts) < 2:
        return list(values)
    if any(isinstance(side, Missing) for side in values[1:]):
        return list(values)
    if texts.count(texts[0]) == len(texts):  # they differ only in hidden values
        from pkgupdate.secrets.documents import HIDDEN

        return [HIDDEN if isinstance(value, str) else value for value in values]
    start = common_prefix_length([lines[:-1] for lines in texts])
    end = common_prefix_length([lines[start:][::-1] for lines in texts])
    return [
        "\n".join(value.split("\n")[start : len(value.split("\n")) - end])
        if isinstance(value, str)
        else value
        for value in values
    ]


def without_common_indent(values: Sequence[MaybeValue]) -> list[MaybeValue]:
    """Strip the indentation that single-line values share."""
    lines = [value for value in values if not isinstance(value, Missing)]
    if not all(isinstance(line, str) and line.strip() and "\n" not in line for line in lines):
        return list(values)
    indent = min((len(str(line)) - len(str(line).lstrip(" ")) for line in lines), default=0)
    return [value[indent:] if isinstance(value, str) else value for value in values]


def without_common_comment(values: Sequence[MaybeValue]) -> list[MaybeValue]:
    """Strip a trailing YAML comment that all values share."""
    lines = [str(value) for value in values if not isinstance(value, Missing)]
    comments = {"".join(line.partition(" # ")[1:]) for line in lines}
    if len(comments) > 1 or len(lines) < 2 or not (comment := comments.pop()):
        return list(values)
    return [v.removesuffix(comment) + " …" if isinstance(v, str) else v for v in values]


def count(number: int, noun: str, plural: str = "") -> str:
    """``1 file``, ``2 files``."""
    return f"{number} {noun if number == 1 else plural or noun + 's'}"


def fit_table(
    width: int | None, head: Sequence[str], rows: Sequence[Sequence[str]]
) -> tuple[str, list[str]]:
    """Return a table's header and rows. Columns that exceed `width` move below their row.

    width: None for no limit, as when the output is not a terminal.
    """
    from textwrap import wrap

    table = [head, *rows]
    number = len(head)
    while (
        width is not None and max(map(len, align_columns([row[:number] for row in table]))) > width
    ):
        number -= 1
        if number < 2:  # even the names are long
            number = 1
            break
    first, *lines = align_columns([row[:number] for row in table])
    formatted = []
    for line, row in zip(lines, rows, strict=True):
        named = zip(head[number:], row[number:], strict=True)
        text = ", ".join(f"{label.lower()}: {c}" for label, c in named if c not in ("", "-"))
        inner = wrap(
            text,
            width or WHOLE,
            initial_indent="  ",
            subsequent_indent="  ",
            break_on_hyphens=False,
        )
        formatted.append("\n".join([line, *inner]))
    return first if number > 1 else "", formatted


def align_columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Format rows as aligned columns."""
    widths = [max(map(cell_len, column)) for column in zip(*rows, strict=True)]
    return [
        "  ".join(
            cell + " " * (width - cell_len(cell)) for cell, width in zip(row, widths, strict=True)
        ).rstrip()
        for row in rows
    ]
