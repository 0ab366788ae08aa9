import json
import shutil
import subprocess
from collections import Counter
from collections.abc import Callable
from itertools import pairwise
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pkgupdate.document.alignment import align
from pkgupdate.merge.policy import OnConflict
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff import track_lines
from pkgupdate.merge.text.diff3 import merge_lines
from tests.merge.helpers import merge
from tests.support.seeds import rounds


def lines(word: str) -> str:
    return "".join(f"{letter}\n" for letter in word)


CASES = {
    "one side": ("abc", "abx", "abc", "abx", 0),
    "same change": ("abc", "axc", "axc", "axc", 0),
    "far apart": ("abcde", "xbcde", "abcdy", "xbcdy", 0),
    "neighbouring lines": ("abc", "xbc", "ayc", "xyc", 0),
    "the same change and one more": ("abc", "xbc", "xyc", "xyc", 0),
    "the same change and one more upstream": ("abc", "xyc", "xbc", "xyc", 0),
    "the same change and a line after it": ("abc", "xbc", "xybc", "xybc", 0),
    "the same line added and one more": ("ab", "abc", "abcd", "abcd", 0),
    "one line": ("abc", "axc", "ayc", "axc", 1),
    "insertions at one point": ("ab", "axb", "ayb", "axb", 1),
    "insertion beside an edit": ("ab", "axb", "yb", "axb", 1),
    "insertion just before an edit": ("ab", "xab", "yb", "xab", 1),
    "edit just after an insertion": ("ab", "yb", "xab", "yb", 1),
    "deletion against edit": ("abc", "ac", "axc", "axc", 1),
    "insertion beside a deletion": ("abc", "ac", "abxc", "abxc", 1),
    "edit against deletion": ("abc", "axc", "ac", "ac", 1),
    "deletion by both": ("abc", "ac", "ac", "ac", 0),
    "both new": ("", "a", "b", "a", 1),
    "everything deleted": ("ab", "", "ab", "", 0),
}


@pytest.mark.parametrize("name", CASES)
def test_line_merge_gives_the_expected_text(name: str) -> None:
    *texts, expected, conflicts = CASES[name]
    merged = merge_lines(*map(lines, texts))
    assert (merged.text, len(merged.collisions)) == (lines(expected), conflicts)


def test_a_hunk_has_its_texts_and_line() -> None:
    (hunk,) = merge_lines(lines("abc"), lines("xbu"), lines("abl")).collisions
    assert (hunk.line, hunk.original, hunk.upstream, hunk.local) == (3, "c\n", "u\n", "l\n")


def test_adjacent_hunks_are_joined() -> None:
    """So each has a line of its own, by which it is named."""
    merged = merge_lines(lines("abcd"), lines("b"), lines("c"), on_conflict=OnConflict.LOCAL)
    assert [hunk.line for hunk in merged.collisions] == [1]
    assert merged.text_with_winners(["upstream"]) == lines("b")


@pytest.mark.parametrize(
    ("changed", "expected"),
    [("abcd", "bc"), ("Xabcd", "bc"), ("abXcd", "bXc"), ("ad", ""), ("aXcd", "Xc"), ("aXX", None)],
)
def test_lines_are_tracked_through_an_edit(changed: str, expected: str | None) -> None:
    found = track_lines(lines("abcd"), lines(changed), 2, 2)
    assert found == (None if expected is None else lines(expected))


def test_one_side_wins_every_hunk() -> None:
    sides = lines("abc"), lines("xbu"), lines("abl")
    assert merge_lines(*sides, on_conflict=OnConflict.LOCAL).text == lines("xbl")
    assert merge_lines(*sides, on_conflict=OnConflict.UPSTREAM).text == lines("xbu")


def test_added_final_newline_is_merged() -> None:
    assert merge_lines("a\nb\nc", "x\nb\nc", "a\nb\nc\n").text == "x\nb\nc\n"


@pytest.mark.parametrize(("newline", "other"), [("\r\n", "\n"), ("\n", "\r\n")])
def test_local_line_ends_stay(newline: str, other: str) -> None:
    def text(word: str, end: str) -> str:
        return lines(word).replace("\n", end)

    merged = merge_lines(text("abc", other), text("xbc", other), text("aby", newline))
    assert merged.text == text("xby", newline)


MARKED = {
    "merge": "a\n<<<<<<< ours\nl\n=======\nu\n>>>>>>> theirs\nc\n",
    "diff3": "a\n<<<<<<< ours\nl\n||||||| base\nb\n=======\nu\n>>>>>>> theirs\nc\n",
    "zdiff3": "a\n<<<<<<< ours\nl\n||||||| base\nb\n=======\nu\n>>>>>>> theirs\nc\n",
}


@pytest.mark.parametrize("style", MARKED)
def test_conflict_markers_follow_the_requested_style(style) -> None:
    merged = merge_lines(
        lines("abc"),
        lines("auc"),
        lines("alc"),
        markers=style,
        labels=Sides("base", "theirs", "ours"),
    )
    assert merged.text == MARKED[style]


@pytest.mark.usefixtures("processes")
@pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")
@pytest.mark.parametrize("style", MARKED)
@pytest.mark.parametrize(
    "words",
    [("abcdef", "abxdef", "abydef"), ("abcdef", "abpxqdef", "abpyqdef"), ("ab", "axb", "ayb")],
)
def test_conflict_markers_match_git(tmp_path: Path, style, words) -> None:
    paths = [tmp_path / name for name in ("o", "u", "l")]
    for path, word in zip(paths, words, strict=True):
        path.write_text(lines(word))
    flag = [] if style == "merge" else [f"--{style}"]
    labels = ["-L", "local", "-L", "original", "-L", "upstream"]
    names = [str(paths[i]) for i in (2, 0, 1)]
    command = ["git", "merge-file", "-p", *flag, *labels, *names]
    done = subprocess.run(command, capture_output=True, text=True, cwd=tmp_path)
    assert merge_lines(*map(lines, words), markers=style).text == done.stdout


WORDS = st.text("abc", max_size=12)


@pytest.mark.integration
@settings(max_examples=rounds(300, default=75), deadline=None, database=None)
@given(WORDS, WORDS, WORDS)
def test_line_merge_invariants_hold_for_random_texts(
    original: str, upstream: str, local: str
) -> None:
    o, u, l = lines(original), lines(upstream), lines(local)  # noqa: E741
    assert merge_lines(o, u, o).text == u
    assert merge_lines(o, o, l).text == l
    assert merge_lines(o, u, u).text == u
    one = merge_lines(o, u, l, on_conflict=OnConflict.UPSTREAM)
    other = merge_lines(o, l, u, on_conflict=OnConflict.LOCAL)
    assert one.text == other.text
    merged = merge_lines(o, u, l).text
    assert merge_lines(u, u, merged).text == merged


SETTING_LINES = {
    "one of two rewritten lines": ("a=1 b=1", "a=1 b=2", "a=3 b=3", "a=3 b=2", "b=1"),
    "a new line above the one": ("a=1 b=1", "n=0 a=2 b=2", "a=1 b=3", "n=0 a=2 b=2", "b=1"),
    "a new line above an edited one": ("a=1 b=1", "n=0 a=2 b=2", "a=3 b=1", "n=0 a=2 b=2", "a=1"),
    "deleted, and its neighbour edited": ("a=1 b=1", "a=2", "a=1 b=3", "a=2 b=3", "b=1"),
    "two neighbours": ("a=1 b=1 c=1", "a=2 b=2 c=2", "a=3 b=3 c=1", "a=2 b=2 c=2", "a=1 b=1"),
    "lines that begin otherwise": ("a=1 b=1", "a=1 b=2", "x=3 y=3", "a=1 b=2", "a=1 b=1"),
    "keys that repeat": ("a=1 a=1", "a=1 a=2", "a=3 a=3", "a=1 a=2", "a=1 a=1"),
}


def test_a_new_line_beside_an_edited_line_does_not_collide() -> None:
    merged = merge_lines("a=1\nb=1\n", "a=1\nn=0\nb=1\n", "a=1\nb=3\n")
    assert merged == ("a=1\nn=0\nb=3\n", ())
    merged = merge_lines("a=1\nb=1\n", "a=1\nn=0\nb=1\n", "a=3\nb=1\n")
    assert merged == ("a=3\nn=0\nb=1\n", ())


def test_paragraph_of_lines_merges_as_a_unit() -> None:
    """Its words may have moved to other lines."""
    sides = (
        "The shop sells\nthings to people\nwho want them.\n",
        "The shop sells things\nto people who\nwant them now.\n",
        "The shop sells\nmany things to people\nwho want them.\n",
    )
    assert merge_lines(*sides, on_conflict=OnConflict.LOCAL).text == sides[2]
    assert merge_lines(*sides).text == sides[1]


def test_key_value_lines_collide_individually() -> None:
    sides = ("listen 80;\nname a;\n", "listen 80;\nname b;\n", "listen 81;\nname c;\n")
    assert merge_lines(*sides).text == "listen 81;\nname b;\n"


@pytest.mark.parametrize("name", SETTING_LINES)
def test_only_lines_that_both_sides_changed_collide(name: str) -> None:
    *sides, merged, collided = (text.replace(" ", "\n") + "\n" for text in SETTING_LINES[name])
    found = merge_lines(*sides)
    assert (found.text, [hunk.original for hunk in found.collisions]) == (merged, [collided])
    marked = merge_lines(*sides, markers="diff3").text
    assert marked.count("<<<<<<<") == 1 and f"||||||| original\n{collided}=======" in marked


VALUES = st.lists(st.sampled_from("123"), min_size=6, max_size=6)


@pytest.mark.integration
@settings(max_examples=rounds(300, default=75), deadline=None, database=None)
@given(st.tuples(VALUES, VALUES, VALUES))
def test_lines_with_the_same_prefix_collide_individually(sides: tuple[list[str], ...]) -> None:
    """Whatever else the sides changed around them."""
    texts = ["".join(f"key{i}={x}\n" for i, x in enumerate(side)) for side in sides]
    merged = merge_lines(*texts)
    values = [u if l == o or u != o else l for o, u, l in zip(*sides, strict=True)]  # noqa: E741
    assert merged.text == "".join(f"key{i}={value}\n" for i, value in enumerate(values))
    lost = [h.local.count("\n") for h in merged.collisions]
    assert sum(lost) == sum(len({*values}) == 3 for values in zip(*sides, strict=True))


SETTINGS = st.lists(st.sampled_from(["a=1", "a=2", "b=1", "b=2", "c=1", "d", "d x"]), unique=True)


@pytest.mark.integration
@settings(max_examples=rounds(300, default=75), deadline=None, database=None)
@given(st.tuples(SETTINGS, SETTINGS, SETTINGS))
def test_no_line_is_lost_silently(sides: tuple[list[str], ...]) -> None:
    """Nor made up: a line has gone only if a side deleted it, or a collision tells it."""
    texts = ["".join(f"{line}\n" for line in side) for side in sides]
    merged = merge_lines(*texts)
    lines = Counter(merged.text.splitlines())
    told = Counter(line for hunk in merged.collisions for t in hunk[1:] for line in t.splitlines())
    before, upstream, local = map(Counter, sides)
    assert (upstream & local & before) - lines - told == Counter()
    assert (upstream - before) | (local - before) <= lines + told
    assert lines <= upstream + local
    other = merge_lines(texts[0], texts[2], texts[1], on_conflict=OnConflict.UPSTREAM)
    assert other.text == merge_lines(*texts, on_conflict=OnConflict.LOCAL).text


@pytest.mark.integration
@settings(max_examples=rounds(300, default=75), deadline=None, database=None)
@given(WORDS, WORDS)
def test_alignment_is_a_common_subsequence(a: str, b: str) -> None:
    pairs = align(a, b)
    assert all(a[i] == b[j] for i, j in pairs)
    assert all(p < q and x < y for (p, x), (q, y) in pairwise(pairs))


@pytest.mark.slow
def test_work_is_linear_in_the_text_size(calls: Callable[[Callable[[], object]], int]) -> None:
    def merging(size: int) -> Callable[[], object]:
        text = "".join(f"{i % 700}\n" for i in range(size))
        return lambda: merge_lines(text, text.replace("7\n", "x\n"), text.replace("3\n", ""))

    assert calls(merging(40_000)) < 2.3 * calls(merging(20_000))


@pytest.mark.parametrize("style", ["", ">-\n  ", "|\n  ", "|+\n  "])
def test_differing_words_are_reported_in_every_style(style: str) -> None:
    texts = (f"run: {style}java -Xmx{size} -Dfoo={foo}\n" for size, foo in ("11", "12", "21"))
    assert merge(*texts).summaries == ["collision words run"]


SHOP = "[shop]\nhost = a\nport = 1\ntimeout = 30\n"
BLOG = "[blog]\nhost = b\nport = 2\ntimeout = 30\n"


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        (
            SHOP,
            SHOP.replace("1", "2") + BLOG,
            SHOP.replace("30", "99"),
            SHOP.replace("1", "2").replace("30", "99") + BLOG,
        ),
        (
            "a {\n  b 1\n  c 1\n}\n",
            "a {\n  b 2\n  c 1\n}\nd {\n  b 2\n  c 1\n}\n",
            "a {\n  b 1\n  c 1\n  e 1\n}\n",
            "a {\n  b 2\n  c 1\n  e 1\n}\nd {\n  b 2\n  c 1\n}\n",
        ),
    ],
)
def test_edit_stays_in_its_block_if_a_similar_block_is_added_below(
    original: str, upstream: str, local: str, expected: str
) -> None:
    assert merge_lines(original, upstream, local) == (expected, ())


SETTINGS = st.dictionaries(st.sampled_from("abcde"), st.integers(1, 3), min_size=2)


@pytest.mark.integration
@given(st.lists(SETTINGS, min_size=1, max_size=3), st.data())
def test_edit_is_not_applied_to_a_copy_of_its_section(sections: list[dict[str, int]], data) -> None:
    """Upstream changes a section and adds a copy of it; the team changes any one."""

    def text(sections: dict[str, dict[str, int]]) -> str:
        lines = []
        for name, values in sections.items():
            lines += ["server {", f"  name {name};"]
            lines += [*(f"  {key} {value};" for key, value in values.items()), "}"]
        return "".join(f"{line}\n" for line in lines)

    original = {f"s{i}": values for i, values in enumerate(sections)}
    name, edited = (data.draw(st.sampled_from([*original])) for _ in range(2))
    key, own = (data.draw(st.sampled_from([*original[of]])) for of in (name, edited))
    upstream, wanted = {}, {}
    for of, values in original.items():
        upstream[of] = values | ({key: 4} if of == name else {})
        wanted[of] = upstream[of] | ({own: 9} if of == edited else {})
        if of == name:
            upstream["new"] = wanted["new"] = upstream[of]
    local = original | {edited: original[edited] | {own: 9}}
    merged = merge_lines(*map(text, (original, upstream, local)))
    assert merged.collisions or merged.text == text(wanted)


@pytest.mark.parametrize("above", ["", "worker 1;\n"])
def test_edit_stays_in_its_block_if_a_similar_block_is_added_above(above: str) -> None:
    def server(name: str, port: int = 80) -> str:
        return f"server {{\n  listen {port};\n  server_name {name};\n}}\n"

    original, changed = above + server("a"), above.replace("1", "2")
    merged = merge_lines(original, changed + server("b") + server("a"), above + server("a", 8080))
    assert merged == (changed + server("b") + server("a", 8080), ())


def test_an_edit_of_a_deleted_block_does_not_reach_another_block() -> None:
    first, second = ("server {\n  listen 80;\n  server_name " + name + ";\n}\n" for name in "ab")
    merged = merge_lines(first + second, second, first.replace("80", "81") + second)
    assert merged.collisions


def test_an_edit_collides_if_its_block_is_ambiguous() -> None:
    original = "{\n  b 1\n  c 1\n}\n"
    upstream = "{\n  b 2\n  c 1\n}\n{\n  b 3\n  c 1\n}\n"
    assert merge_lines(original, upstream, original.replace("c 1", "c 9")).collisions


def test_trailing_comma_does_not_collide_with_a_value_edit() -> None:
    original = '{\n  // how\n  "a": 1\n}\n'
    upstream = original.replace("1", '1,\n  "b": 2')
    merged = merge_lines(original, upstream, original.replace("1", "3"))
    assert merged == (upstream.replace("1", "3"), ())


JSON = st.recursive(
    st.integers(0, 9),
    lambda inner: (
        st.dictionaries(st.sampled_from("abcdef"), inner, max_size=4) | st.lists(inner, max_size=3)
    ),
    max_leaves=12,
)


@pytest.mark.integration
@given(st.tuples(*[st.dictionaries(st.sampled_from("abcd"), JSON, min_size=1)] * 3))
def test_json_stays_valid_whichever_side_wins(values: tuple[object, ...]) -> None:
    texts = [json.dumps(value, indent=2) + "\n" for value in values]
    for winner in OnConflict:
        json.loads(merge_lines(*texts, on_conflict=winner).text)
    merged = merge_lines(*texts, on_conflict=OnConflict.LOCAL)
    json.loads(merged.text_with_winners(["upstream"] * len(merged.collisions)))
