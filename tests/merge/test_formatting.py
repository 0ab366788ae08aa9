"""A merged value keeps the formatting of the side that it comes from, line by line.

The expected texts are written out or assembled by the tests, never by the program.
"""

import json
import random

import pytest
import yaml

from pkgupdate.field_paths import Foreign
from pkgupdate.report.display import one_line
from tests.merge.helpers import merge

TEXTS = [
    "k: |\n  one\n   \n  two\n \n  three\n    \nb: 1\n",
    "k:   |-   # remark\n      one\n\n      two\n  \n      three\nb: 1\n",
    "k: |+\n  one\n  two\n  three\n\n \nb: 1\n",
    "k: |2\n    one\n  two\n  three\nb: 1\n",
    "k: |\n  one\ufeffx\n  two\n  three\nb: 1\n",
    "k: |\n  one:\u00a0\n  two\u200b\n  three\U0001f600\nb: 1\n",
    "k: >-\n  one more\n  line\n\n  two\n  too\n \n  three\n    x\n  y\nb: 1\n",
    "k: 'one''s\n\n  two\n\n\n    three\n\n  '\nb: 1\n",
    "k: one\n\n  two\n\n  three\nb: 1\n",
    'k: "one\\u0041\\ntwo\\u003c\\nthree\\u0043\\n"\nb: 1\n',
    'k: "one\\n\\\n  two\\x0a\\\n  \\ three\\n"\nb: 1\n',
    'k: "one\n\n  two\n\n\n  three"\nb: 1\n',
    "k: >\n  one is\n  - a long\n  - text\n\n  that\n  three ends\nb: 1\n",
    "k: one is\n  a long\n  text that\n  three ends\nb: 1\n",
    "k: 'one isn''t\n  a long\n  text that\n  three ends'\nb: 1\n",
    "k: &a !!str |\n  one\n  two\n  three\nb: 1\n",
    'b: {k: "one\\u0041\\n two\\n three"}\n',
]


@pytest.mark.parametrize("text", TEXTS)
@pytest.mark.parametrize(("first", "second"), [("one", "three"), ("three", "one")])
def test_string_lines_keep_the_style_of_their_side(text: str, first: str, second: str) -> None:
    upstream, local = text.replace(first, "new 1"), text.replace(second, "new 2")
    merged = merge(text, upstream, local)
    assert merged.text == upstream.replace(second, "new 2")
    assert not merged.collisions


@pytest.mark.parametrize("header", ["|", "|-", "|+", "|2", ">"])
def test_block_scalar_at_end_of_file_keeps_its_header(header: str) -> None:
    text = f"b: 1\nk: {header}\n  one\n\n  two\n\n  three"
    merged = merge(text, text.replace("one", "new"), text.replace("three", "last"))
    assert merged.text == text.replace("one", "new").replace("three", "last")
    if "-" not in header:  # there an end of the file changes the text
        merged = merge(text, text + "\n", text.replace("one", "new"))
        assert merged.text == text.replace("one", "new") + "\n"


def test_block_scalar_truncated_at_end_of_file_stays_a_block() -> None:
    text = "b: 1\nk: |\n  one\n  two"
    merged = merge(text, "b: 1\nk: |\n  one", text.replace("b: 1", "b: 2"))
    assert merged.text == "b: 2\nk: |\n  one"


@pytest.mark.parametrize("gap", ["\n", "\n\n", "   \n"])
@pytest.mark.parametrize("value", ["  - x\n", "  # c\n  x: 1\n", "  x: 1\n\n  y: 1\n"])
@pytest.mark.parametrize("end", ["", "b: 1\n"])
def test_blank_lines_above_the_first_value_are_kept(gap: str, value: str, end: str) -> None:
    original = f"a: 1\nk:\n{gap}{end}"
    local = original.replace("a: 1", "a: 2")
    assert merge(original, f"a: 1\nk:\n{gap}{value}{end}", local).text == (
        f"a: 2\nk:\n{gap}{value}{end}"
    )


def random_text(chance: random.Random, style: str) -> list[str]:
    """Source lines of a text; those between two lines of content are blank."""
    words = ["word", "- item", "caf\u00e9 \u00a0x", "}", "https://example.org/#x"]
    if style:
        words += ["key: value", "#!/bin/sh"]
    if style[:1] in ("|", ">"):
        words += ["  deeper", "   "]
    lines = ["first"]
    for number in range(chance.randrange(4, 9)):
        if style[:1] != "|" or chance.random() < 0.3:
            lines += [""] * chance.choice([1, 1, 2])
        lines.append(f"{chance.choice(words)}{number}")
        if style[:1] == ">" and chance.random() < 0.3:
            lines.append("more")
    return [*lines, "", "last"]


@pytest.mark.parametrize("style", ["|", "|-", "|2", "|+", ">", ">-", "'", '"', ""])
@pytest.mark.slow
@pytest.mark.sweep(3)
def test_random_strings_keep_their_scalar_style(style: str) -> None:
    chance = random.Random(style)

    def source(lines: list[str]) -> str:
        body = "\n".join("  " + line if line else "" for line in lines)
        if style[:1] in ("|", ">"):
            return f"k: {style} # c\n{body}\nb: 1\n"
        return f"k: {style}{body.strip()}{style}\n"

    for _ in range(100):
        lines = random_text(chance, style)
        content = [i for i, line in enumerate(lines) if line.strip()]
        one, other = chance.choice([(content[0], content[-2]), (content[1], content[-1])])
        upstream, local, wanted = list(lines), list(lines), list(lines)
        upstream[one] = wanted[one] = "changed there"
        local[other] = wanted[other] = "changed here"
        merged = merge(source(lines), source(upstream), source(local))
        assert merged.text == source(wanted)


@pytest.mark.integration
@pytest.mark.parametrize("style", ["|", "|-", "|2", "|+", "'", '"'])
@pytest.mark.parametrize("is_deleted_here", [False, True])
def test_removing_a_line_keeps_the_scalar_style(style: str, is_deleted_here: bool) -> None:
    chance, is_quoted = random.Random(style), style in ("'", '"')

    def source(lines: list[str]) -> str:
        body = "\n".join("  " + line if line else "" for line in lines)
        return f"k: {style}{body.strip()}{style}\n" if is_quoted else f"k: {style}\n{body}\n"

    for _ in range(50):
        lines = random_text(chance, style)
        content = [i for i, line in enumerate(lines) if line.strip()]
        gone, changed = chance.choice([(1, 3), (3, 0), (2, -1), (-2, 0), (0, 2)][: 4 + is_quoted])
        start = content[gone]
        end = content[content.index(start) + 1]  # with the blank lines below it
        edited = [*lines]
        edited[content[changed]] = "changed"
        shorter, wanted = ([*side[:start], *side[end:]] for side in (lines, edited))
        sides = [source(edited), source(shorter)]
        merged = merge(source(lines), *(sides if is_deleted_here else sides[::-1]))
        assert merged.text == source(wanted)


VALUES = [
    *("", "~", "null", "1", "3.10", "0x1f", "yes", "word", "two words", "'it''s'", '"tab\\t"'),
    *("{}", "[]", "{a: 1}", "{ a: 1 }", "[1,2]", "[1,\n    2]", "!Ref x", "2001-01-01"),
    *("|\n    one\n    two", "|-\n    one\n      \n    two", "|2\n      one\n    two"),
    *(
        ">-\n    one\n    more\n\n    two",
        "'one\n\n    two'",
        '"one\\n\\\n    two"',
        "one\n    more",
    ),
    *("\n    a: 1\n    b:", "\n  - 1\n  - 2", "\n    # remark\n    a: {} # one"),
]


@pytest.mark.integration
@pytest.mark.parametrize(
    "before", ["", "1", "'x'", "{}", "[]", "|\n    some\n    text", "a\n    b"]
)
@pytest.mark.parametrize("is_last", [False, True])
def test_a_new_value_keeps_upstreams_style(before: str, is_last: bool) -> None:
    def source(value: str, other: str) -> str:
        entries = [f"  k: {value}\n".replace(": \n", ":\n"), f"  z: {other}\n"]
        return "top:\n" + "".join(reversed(entries) if is_last else entries)

    for value in VALUES:
        if value != before and {value, before} - {"", "~", "null"}:
            merged = merge(source(before, "1"), source(value, "1"), source(before, "'here'"))
            assert merged.text == source(value, "'here'")


@pytest.mark.parametrize("value", [value for value in VALUES if not value.startswith("\n    ")])
def test_a_new_entry_keeps_upstreams_style_and_is_reindented(value: str) -> None:
    old = "top:\n  sub:\n    z: 1\n"
    entry = f"    k: {value}\n".replace(": \n", ":\n").replace("\n  ", "\n    ")
    local = "top:\n     sub:\n          z: 1\n"
    merged = merge(old, old + entry, local)
    stays = value.startswith(("\n", "|2"))
    below = "\n" + " " * (7 if stays else 10)  # texts and collections go as far right as maps here
    assert merged.text == local + entry.replace("    k", "          k").replace("\n ", below)


def test_trailing_whitespace_is_applied() -> None:
    new = "l:\n- env: \n    - a: 1\n  m:  # r\n    b:   \n      c: 1\n"
    assert merge("a: 1\n", f"a: 1\n{new}", "a: 2\n").text == f"a: 2\n{new}"


def test_a_scalar_in_a_multiline_list_keeps_its_style() -> None:
    text = "args: [\n  --port=80,\n  serve, # now\n]\n"
    upstream, local = text.replace("80", "8080"), text.replace("serve", "run")
    assert merge(text, upstream, local).text == upstream.replace("serve", "run")


IN_JSON = {
    "yes": "yes",
    "0644": 420,
    "0x1f": 31,
    "1_000": 1000,
    "+5": 5,
    ".5": 0.5,
    "3.10": 3.1,
    "~": None,
    "2001-01-01": "2001-01-01",
    "'it''s'": "it's",
    "{y: no, 0644: [on]}": {"y": "no", "0644": ["on"]},
}


@pytest.mark.parametrize("value", IN_JSON)
def test_additions_to_json_are_json(value: str) -> None:
    original = "a: 1\nj:\n  k: v\n"
    upstream = f"a: 1\nj:\n  k: {value}\n  n: {value}\n"
    merged = merge(original, upstream, 'a: 1\nj: {"k": "v", "here": "x"}\n')
    data = json.loads(merged.text.partition("j: ")[2])
    assert data == {"k": IN_JSON[value], "n": IN_JSON[value], "here": "x"}


def test_yaml_merge_key_is_preserved_in_json() -> None:
    original, value = "a: 1\nj:\n  k: v\n", "{<<: {y: 1}, z: 0x1f}"
    merged = merge(original, original + f"  n: {value}\n", 'a: 1\nj: {"k": "v", "here": "x"}\n')
    assert yaml.safe_load(merged.text)["j"]["n"] == {"y": 1, "z": 31}


FLOW = "args: [\n  # the port\n  --port=80,\n  # the mode\n  serve, # now\n]\n"


@pytest.mark.parametrize(
    ("before", "new"),
    [
        ("  # the port", "  first,\n"),
        ("  # the port", "  # about it\n  first,\n"),
        ("  --port", "  first,\n"),
        ("  # the mode", "  # about it\n  second,\n"),
    ],
)
def test_new_item_keeps_surrounding_comments(before: str, new: str) -> None:
    upstream, local = FLOW.replace(before, new + before), FLOW.replace("serve", "run")
    assert merge(FLOW, upstream, local).text == upstream.replace("serve", "run")


REMARKS = "hosts: [ # all\n  a, # about a\n  # over b\n  b, # about b\n  c\n  # end\n]\nx: 1\n"


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (" # all", ""),
        ("# all", "# ALL"),
        (" # about a", ""),
        ("# about b", "# ABOUT B"),
        ("  # over b\n", ""),
        ("  # over b\n", "  # OVER B\n  # twice\n"),
        ("  # end\n", ""),
        ("  c\n", "  # over c\n  c # about c\n"),
        ("  a, # about a\n", ""),
        ("  # over b\n  b, # about b\n", ""),
        ("  a,", "  # over n\n  n, # new\n  a,"),
        ("  c\n", "  c,\n  n # new\n"),
        ("  c\n", "  c, # about c\n  n\n"),
        ("  a, # about a\n  # over b\n  b, # about b\n  c\n", "  # over b\n  m,\n  n # new\n"),
        ("  # over b\n", "  n, # new\n  # over b\n"),
        ("  # over b\n  b, # about b\n", "  # over n\n  n, # new\n"),
    ],
)
def test_comments_in_a_flow_list_are_kept(old: str, new: str) -> None:
    """Those that only upstream edited arrive, where they were; entries take theirs along."""
    changed = REMARKS.replace(old, new)
    for before, after in ((REMARKS, changed), (changed, REMARKS)):
        merged = merge(before, after, before.replace("x: 1", "x: 2"))
        assert merged.text == after.replace("x: 1", "x: 2")


@pytest.mark.parametrize(
    ("original", "upstream", "wanted"),
    [
        ("{}", "{ # note\n  a: 1\n}", "{ # note\n  a: 1\n}"),
        ("{} # note", "{ # note\n  a: 1\n}", "{ # note\n  a: 1\n}"),
        ("1 # note", "{ # note\n  a: 1\n}", "{ # note\n  a: 1\n}"),
        ("{b: 1}", "{ # note\n  b: 1\n}", "{b: 1} # note"),
        ("# note\n  a: 1", "{ # note\n  a: 1\n}", "# note\n  a: 1"),
        ("[ # old\n  a\n]", "# new\n  - a", "[ # new\n  a\n]"),
    ],
)
def test_comment_after_an_opening_bracket_is_kept(
    original: str, upstream: str, wanted: str
) -> None:
    """It is there once, on the first line, whatever the style."""
    merged = merge(f"k: {original}\nx: 1\n", f"k: {upstream}\nx: 1\n", f"k: {original}\nx: 2\n")
    assert merged.text == f"k: {wanted}\nx: 2\n"


def test_comment_that_cannot_be_placed_is_reported() -> None:
    merged = merge("k: [a, b]\n", "k: [a, # on a\n  b,\n  c # on c\n]\n", "k: [a, x, b]\n")
    assert merged.text == "k: [a, x, b, c]\n"
    assert [d.path[-1] for d in merged.decisions if "does not fit" in d.note] == [
        0,
        Foreign("+", 2),
    ]


def test_an_untouched_flow_collection_gets_the_layout_of_upstream() -> None:
    upstream = "k: [a, # on a\n  b,\n  c # on c\n]\n"
    merged = merge("k: [a, b]\nx: 1\n", f"{upstream}x: 1\n", "k: [a, b]\nx: 2\n")
    assert merged.text == f"{upstream}x: 2\n"
    assert merged.summaries == [
        "applied comment k[0] comment-line",
        "applied upstream-only k[+2]",
        "kept local-only x",
    ]


BLANK = "a:\n  b:\n    t: |\n      one\n \n      two\n    \n      three\n"


def test_whitespace_only_lines_are_preserved() -> None:
    """Also where a text arrives, and moves with its key."""
    head = "a:\n  b:\n"
    assert merge(f"{head}    k: 1\n", f"{BLANK}    k: 1\n", f"{head}    k: 2\n").text == (
        f"{BLANK}    k: 2\n"
    )
    upstream, local = BLANK.replace("two", "2"), BLANK.replace("three", "3\n   \n      four")
    assert merge(BLANK, upstream, local).text == local.replace("two", "2")
    assert merge(BLANK, local, upstream).text == local.replace("two", "2")


def test_an_alias_is_reported_as_it_is_written() -> None:
    original = "base: &base 1\nweb: {cpu: 1}\n"
    upstream = "base: &base 1\nweb: *base\nnew: {cpu: *base}\n"
    merged = merge(original, upstream, original.replace("base 1", "base 2"))
    _, web, new = merged.decisions
    assert (one_line(web.result), one_line(new.result)) == ("*base", "{cpu: *base}")


def test_tab_indented_json_keeps_its_tabs() -> None:
    original, upstream, local = (
        json.dumps({"a": a, "b": b} | more, indent="\t") + "\n"
        for a, b, more in [(1, 1, {}), (2, 1, {"l": [1, {"c": "d"}]}), (1, 2, {})]
    )
    wanted = upstream.replace('"b": 1', '"b": 2')
    assert merge(original, upstream, local).text == wanted


@pytest.mark.parametrize("quote", ["", '"', "'"])
def test_multiline_string_in_a_flow_list_keeps_its_lines(quote: str) -> None:
    text = f"args: [{quote}one two\n    three four{quote}, b]\nx: 1\n"
    upstream, local = text.replace("three", "five"), text.replace("b]", "b, c]")
    assert merge(text, upstream, local).text == upstream.replace("b]", "b, c]")


@pytest.mark.parametrize("style", ["|", "|-", ">"])
def test_comments_at_the_end_of_a_map_keep_their_indent(style: str) -> None:
    text = "data:\n  a: 1\n  # ours\n  # c: d\n"
    new = f"  b: {style}\n    text\n    more\n"
    merged = merge("data:\n  a: 1\n", f"data:\n  a: 1\n{new}", text.replace("a: 1", "a: 2"))
    assert merged.text == f"data:\n  a: 2\n{new}  # ours\n  # c: d\n"
