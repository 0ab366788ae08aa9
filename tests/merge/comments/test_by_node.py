import pytest

from pkgupdate import merge_yaml
from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.policy import Policy, Target
from tests.merge.helpers import merge

CASES = {
    "applied to a changed value": ("a: 1\n", "a: 1 # u\n", "a: 2\n", "a: 2 # u\n", "applied"),
    "stays on a changed value": ("a: 1 # o\n", "a: 2 # o\n", "a: 1 # l\n", "a: 2 # l\n", "kept"),
    "removed by upstream": ("a: 1 # o\n", "a: 1\n", "a: 1 # o\n", "a: 1\n", "applied"),
    "removed by local": ("a: 1 # o\n", "a: 1 # o\nb: 1\n", "a: 1\n", "a: 1\nb: 1\n", "kept"),
    "same on both": ("a: 1\n", "a: 1 # x\n", "a: 1 # x\n", "a: 1 # x\n", "agreed"),
    "edited by both": ("a: 1 # o\n", "a: 1 # u\n", "a: 1 # l\n", "a: 1 # l\n", "kept"),
    "setter edited by both": (
        "a: 1 # kpt-set: ${o}\n",
        "a: 1 # kpt-set: ${u}\n",
        "a: 1 # l\n",
        "a: 1 # kpt-set: ${u}\n",
        "applied",
    ),
    "setter removed by upstream": (
        "a: 1 # kpt-set: ${o}\n",
        "a: 1\n",
        "a: 1 # kpt-set: ${o} ours\n",
        "a: 1\n",
        "applied",
    ),
    "above an entry": (
        "b: 1\na: 1\n",
        "b: 1\n# u\na: 1\n",
        "b: 2\na: 1\n",
        "b: 2\n# u\na: 1\n",
        "applied",
    ),
    "above an item": ("- a\n- b\n", "- a\n# u\n- b\n", "- a\n- b\n", "- a\n# u\n- b\n", "applied"),
    "beside the key of a map": (
        "m:\n  a: 1\n",
        "m: # u\n  a: 1\n",
        "m:\n  a: 2\n",
        "m: # u\n  a: 2\n",
        "applied",
    ),
    "title of a section": (
        "a: 1\n\n# B\n\n# b\nb: 1\n",
        "a: 1\n\n# Bees\n\n# b\nb: 1\n",
        "a: 2\n\n# B\n\n# b\nb: 1\n",
        "a: 2\n\n# Bees\n\n# b\nb: 1\n",
        "applied",
    ),
    "header of the document": (
        "# 2020\n\n# a\na: 1\n",
        "# 2024\n\n# a\na: 1\n",
        "# 2020\n\n# a\na: 2\n",
        "# 2024\n\n# a\na: 2\n",
        "applied",
    ),
    "header above the marker": (
        "# 2020\n---\na: 1\n",
        "# 2024\n# all\n---\na: 1\n",
        "# 2020\n---\na: 2\n",
        "# 2024\n# all\n---\na: 2\n",
        "applied",
    ),
    "new header": ("a: 1\n", "# u\n#\n\na: 1\n", "a: 2\n", "# u\n#\n\na: 2\n", "applied"),
    "new header above a comment": (
        "---\n# a\na: 1\n",
        "---\n# u\n\n# a\na: 1\n",
        "---\n# a\na: 2\n",
        "---\n# u\n\n# a\na: 2\n",
        "applied",
    ),
    "removed header": ("# o\n\na: 1\n", "a: 1\n", "# o\n\na: 2\n", "a: 2\n", "applied"),
    "end of the document": (
        "a: 1\n\n# o\n",
        "a: 1\nb: 1\n\n# u\n",
        "a: 2\n\n# o\n",
        "a: 2\nb: 1\n\n# u\n",
        "applied",
    ),
    "new end": ("a: 1\n", "a: 1\n\n# u\n", "a: 2", "a: 2\n\n# u", "applied"),
    "removed end": ("a: 1\n\n# o\n...\n", "a: 1\n", "a: 2\n\n# o\n...\n", "a: 2\n...\n", "applied"),
    "end edited by both": ("a: 1\n# o\n", "a: 1\n# u\n", "a: 2\n# l\n", "a: 2\n# l\n", "kept"),
    "one text at many entries": (
        "a: 1 # x\nb: 1 # x\nc: 1\n",
        "a: 1 # x\nb: 1\nc: 1 # x\n",
        "a: 1 # x\nb: 1 # x\nc: 1\nd: 1 # l\n",
        "a: 1 # x\nb: 1\nc: 1 # x\nd: 1 # l\n",
        "applied",
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_comment_changes_merge_three_way(name: str) -> None:
    original, upstream, local, expected, kind = CASES[name]
    merged = merge(original, upstream, local)
    assert merged.text == expected
    about = [d for d in merged.decisions if d.subject.startswith("comment")]
    assert {d.kind for d in about} == {kind}
    assert all(d.rule in ("comment", "same-change") for d in about)


def test_a_line_comment_follows_its_value() -> None:
    _, upstream, local = sides = "a: 5 # Friday\n", "a: 8 # Christmas\n", "a: 6 # Friday\n"
    assert merge(*sides).text == upstream
    kept = merge(*sides, on_conflict="local")
    assert kept.text == local
    assert [(d.kind, d.subject) for d in kept.decisions] == [
        ("collision", "value"),
        ("kept", "comment-line"),
    ]
    choices = {("file.yaml", "resource", "a", "value"): "local"}
    assert merge(*sides, choices=choices).text == local


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        ("5 # v5", "8 # v8", "6 # v6", "8 # v8"),
        ("5", "8 # v8", "6 # v6", "8 # v8"),
        ("5 # v5", "8 # v8", "6", "8 # v8"),
        ("5", "8", "6 # ours", "8 # ours"),
        ("5 # v5", "8", "6 # ours", "8 # ours"),
        ("5 # why", "8 # why", "6 # ours", "8 # ours"),
        ("k/x:5 # v5", "k/x:8 # v8", "m/x:6 # v6", "m/x:8 # v8"),
    ],
)
def test_winning_upstream_value_brings_its_line_comment(
    original: str, upstream: str, local: str, expected: str
) -> None:
    sides = [f"image: {value}\n" for value in (original, upstream, local)]
    merged = merge(*sides)
    assert merged.text == f"image: {expected}\n"
    assert merged.summaries[0].startswith("collision")
    assert merge(*sides, on_conflict="local").text == sides[2]


@pytest.mark.parametrize("remark", ["v5", "v6"])
def test_line_comments_follow_tag_and_digest(remark: str) -> None:
    def image(version: int, remark: str) -> str:
        fields = f"  tag: {version} # {remark}\n  digest: sha256:{version} # of {remark}\n"
        return f"image:\n  repository: shop\n{fields}  pullPolicy: Always # {remark}\n"

    _, upstream, local = sides = image(5, "v5"), image(8, "v8"), image(6, remark)
    policy = f"Always # {'v8' if remark == 'v5' else remark}\n"
    assert merge(*sides).text == upstream.replace("Always # v8\n", policy)
    kept = merge(*sides, on_conflict="local")
    assert kept.text == local.replace(f"Always # {remark}\n", policy)
    assert [d.path[-1] for d in kept.decisions[1:]] == ["tag", "digest", "pullPolicy"]


def test_losing_upstream_value_does_not_bring_its_line_comment() -> None:
    sides = "# x\na: 5 # v5\n", "# y\na: 8 # v8\n", "# x\na: 6 # v5\n"
    assert merge(*sides, on_conflict="local").text == "# y\na: 6 # v5\n"


def test_comment_above_a_kpt_merge_comment_is_updated() -> None:
    def text(year: int, mark: str) -> str:
        return f"# Copyright {year} x\n# kpt-merge: {mark}\nmetadata:\n  name: x\n"

    assert merge(text(2023, "a/x"), text(2025, "b/x"), text(2023, "a/x")).text == text(2025, "a/x")


@pytest.mark.parametrize("below", ["b: 1\n", ""])
def test_a_comment_stays_where_both_sides_add_the_same_entry_below_it(below: str) -> None:
    added = f"a: 1\nz: 1\n# about it\nnew: 1\n{below}"
    local = added.replace("a: 1", "a: 2")
    assert merge(f"a: 1\nz: 1\n# about it\n{below}", added, local).text == local


def test_long_comment_collision_reports_only_the_conflicting_lines() -> None:
    def text(line: str) -> str:
        return f"# one\n# two\n# {line}\n# four\na: 1\n"

    (decision,) = merge(text("3"), text("three"), text("III")).decisions
    assert (decision.kind, decision.upstream, decision.local) == ("kept", ["# three"], ["# III"])


def test_kpt_merge_comment_is_not_a_change() -> None:
    local = "metadata: # kpt-merge: /x\n  name: y\n"
    for upstream in ("metadata:\n  name: x\n", "metadata: # kpt-merge: /z\n  name: x\n"):
        merged = merge("metadata:\n  name: x\n", upstream, local)
        assert merged.text == local
        assert merged.summaries == ["kept local-only metadata.name"]


def test_added_entry_brings_its_comments_without_a_decision_of_their_own() -> None:
    merged = merge("a: 1\n", "a: 1\n# new\nb: 1 # n\n", "a: 1\n")
    assert merged.text == "a: 1\n# new\nb: 1 # n\n"
    assert merged.summaries == ["applied upstream-only b"]


def test_a_section_is_added_and_deleted_with_its_title() -> None:
    before, section, after = "a: 1\n\n", "# B\n\n# b\nb: 1\n\n", "# C\n\nc: 1\n"
    with_it, without = before + section + after, before + after
    local = without.replace("c: 1", "c: 2")
    assert merge(without, with_it, local).text == with_it.replace("c: 1", "c: 2")
    local = with_it.replace("c: 1", "c: 2")
    assert merge(with_it, without, local).text == without.replace("c: 1", "c: 2")


def test_protected_field_keeps_its_comments() -> None:
    policy = Policy(protected=(Target("*", parse_pattern("a")),))
    merged = merge("a: 1\nb: 1\n", "a: 1 # u\nb: 1 # u\n", "a: 1\nb: 1\n", policy)
    assert merged.text == "a: 1\nb: 1 # u\n"
    assert merged.summaries == [
        "withheld protected a comment-line",
        "applied comment b comment-line",
    ]


@pytest.mark.parametrize(
    ("local", "note"),
    [
        ("a: 1\nb: 1 # o\n", ""),
        ("a: 1\n# mine\nb: 1 # o\n", "a local comment is removed with it: # mine"),
        (
            "a: 1\n# mine\nb: 1 # mine too\n",
            "2 local comments are removed with it: # mine, # mine too",
        ),
    ],
)
def test_deletion_reports_the_local_comments_it_removes(local: str, note: str) -> None:
    merged = merge("a: 1\nb: 1 # o\n", "a: 1\n", local)
    assert merged.text == "a: 1\n"
    assert [decision.note for decision in merged.decisions] == [note]


@pytest.mark.parametrize(
    "deleted",
    [
        pytest.param("l:\n  - x\n  - y # mine\n", id="last-item"),
        pytest.param("l:\n- m:\n    x: 1\n    y: 1 # mine\n", id="last-key-of-the-last-item"),
        pytest.param("l:\n  - [x, y] # mine\n", id="flow-list"),
        pytest.param("l:\n  - x: 1 # mine\n", id="only-line"),
        pytest.param("m:\n  n:\n    o: 1 # mine\n", id="in-a-map"),
        pytest.param("l:\n  - x # mine\n  - |\n    y\n", id="above-a-string"),
    ],
)
def test_a_deleted_list_names_the_comment_on_its_last_line(deleted: str) -> None:
    above, below = "a: 1 # of a\n", "# of b\nb: 1\n"
    original, local = (
        f"{above}{text}{below}" for text in (deleted.replace(" # mine", ""), deleted)
    )
    merged = merge(original, above + below, local)
    assert merged.text == above + below
    assert [decision.note for decision in merged.decisions] == [
        "a local comment is removed with it: # mine"
    ]


@pytest.mark.parametrize("indent", ["  ", "    "])
def test_a_deleted_map_names_the_comment_at_its_end(indent: str) -> None:
    original, below = "m:\n  n:\n    o: 1\n", "b: 1\n"
    merged = merge(original + below, below, f"{original}{indent}# mine\n{below}")
    assert merged.text == below
    assert [decision.note for decision in merged.decisions] == [
        "a local comment is removed with it: # mine"
    ]


def test_a_deleted_map_in_a_flow_map_leaves_the_comment_beside_it() -> None:
    merged = merge("a: {m: {x: 1}, n: 1}\n", "a: {n: 1}\n", "a: {m: {x: 1}, n: 1} # mine\n")
    assert merged.text == "a: {n: 1} # mine\n"
    assert all("is removed with it" not in decision.note for decision in merged.decisions)


def test_replaced_map_reports_the_local_comments_it_removes() -> None:
    merged = merge("m:\n  a: 1\n", "m: none\n", "m:\n  # mine\n  a: 1\n")
    assert merged.text == "m: none\n"
    assert [decision.note for decision in merged.decisions] == [
        "a local comment is removed with it: # mine"
    ]


BLOCK = "b: 1\n# one\n# two\n# three\na: 1\n"


def test_a_block_that_both_sides_edited_merges_by_its_lines() -> None:
    merged = merge(BLOCK, BLOCK.replace("one", "ONE"), BLOCK.replace("three", "3\n# four"))
    assert merged.text == "b: 1\n# ONE\n# two\n# 3\n# four\na: 1\n"
    assert merged.summaries == ["applied comment-lines a comment-head"]


@pytest.mark.parametrize(
    ("upstream", "local", "expected"),
    [
        ("ONE", "one\n# more", "ONE\n# more"),
        ("ONE", "more\n# one", "more\n# ONE"),
        ("ONE\n# more", "one\n# more", "ONE\n# more"),
        ("ONE\n# theirs", "one\n# ours", "ONE\n# theirs\n# ours"),
    ],
)
def test_comment_line_added_next_to_an_edited_line_merges(
    upstream: str, local: str, expected: str
) -> None:
    sides = [f"b: 1\n# {lines}\na: 1\n" for lines in (upstream, local)]
    for one, other in (sides, sides[::-1]):
        merged = merge("b: 1\n# one\na: 1\n", one, other)
        assert merged.text == f"b: 1\n# {expected}\na: 1\n"


def test_colliding_comment_lines_stay_and_are_reported() -> None:
    upstream = BLOCK.replace("one", "u").replace("three", "3")
    merged = merge(BLOCK, upstream, BLOCK.replace("one", "l"))
    assert merged.text == "b: 1\n# l\n# two\n# 3\na: 1\n"
    assert merged.summaries == [
        "applied comment-lines a comment-head",
        "kept comment a comment-head",
    ]
    left = merged.decisions[1]
    assert (left.original, left.upstream, left.local) == (["# one"], ["# u"], ["# l"])


def test_comment_block_with_a_setter_is_atomic() -> None:
    block = "# kpt-set: ${o}\n# two\n# three\na: [1]\n"
    merged = merge(block, block.replace("${o}", "${u}"), block.replace("three", "3"))
    assert merged.text == block.replace("${o}", "${u}")


def test_protected_comment_block_is_kept() -> None:
    sides = BLOCK, BLOCK.replace("one", "ONE"), BLOCK.replace("three", "3")
    policy = Policy(protected=(Target("*", parse_pattern("a")),))
    assert merge(*sides, policy).text == sides[2]
    assert merge(*sides, kpt_compat=True).text == sides[2]


@pytest.mark.parametrize(
    ("gone", "stays"),
    [
        ("  - name: a\n    # n\n    x: 1\n", "  - name: b\n{}    x: 1\n"),
        ("  # n\n  - name: a\n    x: 1\n", "{}  - name: b\n    x: 1\n"),
        ("  a:\n    x: 1 # n\n", "  b:\n    x: 1{}\n"),
    ],
)
def test_an_entry_inherits_the_comment_of_a_deleted_entry(gone: str, stays: str) -> None:
    comment = next(line for line in gone.splitlines(keepends=True) if "#" in line)
    comment = " # n" if "x: 1" in comment else comment
    original, upstream = f"l:\n{gone}{stays.format('')}", f"l:\n{stays.format(comment)}"
    assert merge(original, upstream, f"{original}z: 1\n").text == f"{upstream}z: 1\n"


@pytest.mark.parametrize(
    ("local", "merged", "has_room"),
    [
        ("m:\n  a: {}\n  b: 2\n", "m:\n  a:\n    # why\n    x: 1\n  b: 2\n", True),
        ("m: {a: {}, b: 2}\n", "m: {a: {x: 1}, b: 2}\n", False),
    ],
)
def test_comment_is_kept_when_an_empty_map_gains_entries(
    local: str, merged: str, has_room: bool
) -> None:
    original = local.replace("2", "1")
    found = merge(original, "m:\n  a:\n    # why\n    x: 1\n  b: 1\n", local)
    assert found.text == merged
    assert any("does not fit" in decision.note for decision in found.decisions) is not has_room


@pytest.mark.parametrize("local", ["# ours\n# old\na: 1\n", "# old\n# ours\na: 1\n"])
def test_upstream_can_delete_a_comment_next_to_a_new_local_comment(local: str) -> None:
    texts = [f"k: 1\n{text}" for text in ("# old\na: 1\n", "a: 1\n", local)]
    assert merge(*texts).text == "k: 1\n# ours\na: 1\n"
    assert merge_yaml(*texts).text == "k: 1\n# ours\na: 1\n"
