"""Invariants of the document merge, checked on random documents."""

import json
from collections.abc import Callable, Iterator, Sequence
from random import Random
from typing import Any

import pytest
import yaml
from hypothesis import assume, given, settings
from hypothesis import strategies as st

from pkgupdate.document.values import Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.match.item_names import item_path_segments
from pkgupdate.merge.policy import OnConflict, Target
from pkgupdate.provenance.marks import origins_at_path
from pkgupdate.schema import Schema
from tests.merge.helpers import Merged, merge, parse, schema_of
from tests.merge.trees import IMAGES, MAPS, PODS, THREE, leaves, text, unordered
from tests.support.merge_settings import FAST
from tests.support.seeds import rounds

Items = list[dict[str, Any]]
Three = tuple[str, str, str]
ONE = st.one_of(MAPS, PODS).map(text)


@pytest.mark.integration
@FAST
@given(ONE)
def test_no_change_is_a_no_op(one: str) -> None:
    merged = merge(one, one, one)
    assert (merged.text, merged.decisions) == (one, [])


def upstream_only_change_is_applied(three: Three) -> None:
    original, upstream, _ = three
    merged = merge(original, upstream, original)
    assert parse(merged.text).data == parse(upstream).data
    assert not merged.collisions


def local_only_change_keeps_its_bytes(three: Three) -> None:
    original, _, local = three
    merged = merge(original, original, local)
    assert merged.text == local
    assert all(d.kind is Kind.KEPT or d.rule == "repeated-keys" for d in merged.decisions)


def equal_changes_agree(three: Three) -> None:
    original, changed, _ = three
    merged = merge(original, changed, changed)
    assert merged.text == changed
    assert all(d.kind is Kind.AGREED or d.rule == "repeated-keys" for d in merged.decisions)


def swapped_sides_under_the_swapped_policy(three: Three) -> None:
    original, upstream, local = three
    one = merge(original, upstream, local, on_conflict=OnConflict.UPSTREAM)
    other = merge(original, local, upstream, schema=None, on_conflict=OnConflict.LOCAL)
    assert unordered(one.data) == unordered(other.data)


def second_merge_changes_nothing(three: Three) -> None:
    original, upstream, local = three
    first = merge(original, upstream, local).text
    assert merge(upstream, upstream, first).text == first
    assert merge(original, upstream, first).text == first


def nothing_is_lost_silently(three: Three) -> None:
    original, upstream, local = three
    for who in OnConflict:
        merged = merge(original, upstream, local, on_conflict=who)
        result, none = leaves(merged.data), leaves([]) - leaves([])
        told_local = sum((leaves(d.local) for d in merged.decisions), start=none)
        told_upstream = sum((leaves(d.upstream) for d in merged.decisions), start=none)
        assert leaves(parse(local).data) - result - told_local == {}
        assert leaves(parse(upstream).data) - result - told_upstream == {}


def text_and_intended_value_are_the_same(three: Three) -> None:
    original, upstream, local = three
    merged = merge(original, upstream, local)
    assert parse(merged.text).data == merged.data


def decisions_are_where_something_differs(three: Three) -> None:
    merged = merge(*three)
    for d in merged.decisions:
        if d.rule != "repeated-keys":
            assert d.original != d.upstream or d.original != d.local


@FAST
@given(THREE)
@pytest.mark.slow
def test_merge_invariants_hold_for_random_documents(three: Three) -> None:
    """All at once: to make up the versions takes longer than to merge them."""
    upstream_only_change_is_applied(three)
    local_only_change_keeps_its_bytes(three)
    equal_changes_agree(three)
    swapped_sides_under_the_swapped_policy(three)
    second_merge_changes_nothing(three)
    nothing_is_lost_silently(three)
    text_and_intended_value_are_the_same(three)
    decisions_are_where_something_differs(three)


def stable_paths(value: Value, schema: Schema, path: Path = ()) -> Iterator[tuple[Path, Value]]:
    """Yield every value with a stable path, which excludes lists whose items have no key."""
    yield path, value
    if isinstance(value, dict):
        for key, item in value.items():
            yield from stable_paths(item, schema.field(key_text(key)), (*path, key_text(key)))
    elif isinstance(value, list):
        for segment, item in zip(item_path_segments(value, schema), value, strict=True):
            if isinstance(segment, Keyed):
                yield from stable_paths(item, schema.items(), (*path, segment))


@FAST
@given(THREE, st.randoms(use_true_random=False))
@pytest.mark.slow
def test_a_protected_item_keeps_its_name(three: Three, chance: Random) -> None:
    local = parse(three[2])
    schema = schema_of(local)
    found = dict(stable_paths(local.data, schema))
    path = chance.choice([*found])
    merged = merge(*three, protected=(Target("*", path),))
    at = origins_at_path(merged.data, 0, path)
    assert at and at[1] == found[path]


SENTENCES = st.lists(st.sampled_from(["shop", "web", "blue"]), min_size=2, max_size=4)
SMALL_MAPS = st.dictionaries(st.sampled_from("abc"), st.integers(1, 3), min_size=1)
COMMANDS = st.lists(st.sampled_from(["run", "sleep", "--tls", "99"]), min_size=1, unique=True)
BY_RULE: dict[str, st.SearchStrategy[str]] = {
    "image-parts": IMAGES.map(lambda image: text({"image": image})),
    "free-keys": (st.none() | SMALL_MAPS).map(
        lambda labels: text(
            {"apiVersion": "v1", "kind": "Web"} | ({"labels": labels} if labels else {})
        )
    ),
    "list-replaced": (COMMANDS | st.lists(SMALL_MAPS, min_size=1, max_size=3)).map(
        lambda items: text({"items": items})
    ),
    "words": SENTENCES.map(lambda words: text({"title": " ".join(words)})),
    "comment-lines": st.lists(st.sampled_from(["# a", "# b", "# c"]), min_size=2).map(
        lambda lines: "x: 1\n" + "".join(f"{line}\n" for line in lines) + "y: 1\n"
    ),
    "json": SMALL_MAPS.map(lambda data: text({"held": json.dumps(data)})),
    "yaml-in-string": st.lists(SMALL_MAPS, min_size=1, max_size=3).map(
        lambda documents: text({"held": yaml.safe_dump_all(documents)})
    ),
}
"""Documents on which a rule decides, if three of them are merged. (Other rules have tests below, or
beside their other ones.)"""


def comparable_data(merged: Merged) -> Any:
    """Return the data, including embedded YAML, ignoring the order of items and documents.

    Empty labels equal absent labels.
    """
    data = yaml.safe_load(merged.text)
    if data.get("labels") == {}:
        del data["labels"]
    if isinstance(data.get("held"), str):
        data["held"] = list(yaml.safe_load_all(data["held"]))
    return unordered(data)


def remarks(merged: Merged) -> list[str]:
    return sorted(line for line in merged.text.splitlines() if line.startswith("#"))


@pytest.mark.parametrize("rule", BY_RULE)
@pytest.mark.slow
def test_merge_invariants_hold_for_each_rule(rule: str) -> None:
    rules = set()

    @settings(FAST, max_examples=rounds(60, default=15), derandomize=True)
    @given(*[BY_RULE[rule]] * 3)
    def holds(original: str, upstream: str, local: str) -> None:
        merged = merge(original, upstream, local)
        rules.update(decision.rule.value for decision in merged.decisions)
        assert merge(upstream, upstream, merged.text).text == merged.text
        assert merge(local, local, local).decisions == []
        # In an update, upstream's tag keeps the local mirror. Only two branches are equals.
        equals = {"merges_branches": rule == "image-parts"}
        one = merge(original, upstream, local, on_conflict=OnConflict.UPSTREAM, **equals)
        other = merge(original, local, upstream, on_conflict=OnConflict.LOCAL, **equals)
        assert comparable_data(one) == comparable_data(other)
        decisions = (*one.decisions, *other.decisions)
        if not any(d.kind is Kind.KEPT and d.original != d.upstream for d in decisions):
            assert remarks(one) == remarks(other)

    holds()
    assert rule in rules


@st.composite
def renamed_and_edited_steps(draw: st.DrawFn) -> tuple[Items, Items, Items, Items]:
    """A list of steps, one with new names, one with edits, and one with both."""
    number = draw(st.integers(1, 4))
    steps = [{"name": f"step-{i}", "run": f"make part-{i}", "retries": 1} for i in range(number)]
    renamed, edited = (draw(st.sets(st.integers(0, number - 1))) for _ in range(2))
    names = [{"name": f"new-{i}"} if i in renamed else {} for i in range(number)]
    edits = [{"retries": 5} if i in edited else {} for i in range(number)]
    return (
        steps,
        [step | name for step, name in zip(steps, names, strict=True)],
        [step | edit for step, edit in zip(steps, edits, strict=True)],
        [step | name | edit for step, name, edit in zip(steps, names, edits, strict=True)],
    )


def by_name(items: Items) -> dict[str, Any]:
    return {item["name"]: {k: v for k, v in item.items() if k != "name"} for item in items}


@pytest.mark.integration
@FAST
@given(renamed_and_edited_steps(), st.sampled_from([list, by_name]))
def test_merge_invariants_hold_for_renamed_items(
    versions: tuple[Items, Items, Items, Items], form: Callable[[Items], Any]
) -> None:
    original, named, edited, expected = (text({"steps": form(steps)}) for steps in versions)
    for upstream, local in ((named, edited), (edited, named)):
        merged = merge(original, upstream, local)
        assert unordered(yaml.safe_load(merged.text)) == unordered(yaml.safe_load(expected))
        assert not merged.collisions
        assert merge(upstream, upstream, merged.text).text == merged.text
        assert merge(upstream, upstream, upstream).decisions == []


TELLING = {
    "alert": "Shop{}",
    "job_name": "shop-{}",
    "host": "{}.example.com",
    "role": "roles/{}",
    "resources": ["shop{}"],
    "id": 100,
    "login": "user-{}",
}
"""Fields that tell items apart, each with the value of item number {}."""


@st.composite
def items_of_both_sides(draw: st.DrawFn) -> tuple[str, Items, Items, int]:
    """Draw the identifying field, the original and upstream items, and the locally edited ones."""
    field = draw(st.sampled_from(sorted(TELLING)))

    def item(number: int, time: int) -> dict[str, Any]:
        value: Any = TELLING[field]
        if isinstance(value, int):
            value += number
        else:
            value = json.loads(json.dumps(value).replace("{}", str(number)))
        return {field: value, "for": f"{time}m", "severity": "warning", "verbs": ["get", "list"]}

    count = draw(st.integers(2, 5))
    left = draw(st.lists(st.integers(0, count + 2), unique=True, min_size=2, max_size=6))
    time = draw(st.sampled_from([5, 10]))
    times = [draw(st.sampled_from([5, time])) if i < count else 10 for i in left]
    upstream = [item(i, time) for i, time in zip(left, times, strict=True)]
    return field, [item(i, 5) for i in range(count)], upstream, draw(st.integers(0, count - 1))


@FAST
@given(items_of_both_sides())
@pytest.mark.slow
def test_edit_is_never_applied_to_a_different_item(case: tuple[str, Items, Items, int]) -> None:
    field, items, changed, touched = case
    mark = items[touched][field]
    edited = [{**item, "severity": "none"} if item[field] == mark else item for item in items]
    deleted = [item for item in items if item[field] != mark]
    original, theirs, mine, less = (text({"l": side}) for side in (items, changed, edited, deleted))
    for upstream, local in ((theirs, mine), (mine, theirs)):
        merged = merge(original, upstream, local)
        muted = [i[field] for i in yaml.safe_load(merged.text)["l"] if i["severity"] == "none"]
        assert muted == [mark] or (not muted and merged.collisions)
    left = [item[field] for item in yaml.safe_load(merge(original, theirs, less).text)["l"]]
    known = [item[field] for item in items]
    assert mark not in left
    assert all(item[field] in left for item in changed if item[field] not in known)


@pytest.mark.integration
@FAST
@given(
    st.permutations("abcde") | st.just(list("abcde")),
    st.permutations("abcde") | st.just(list("abcde")),
    st.lists(st.integers(0, 7), max_size=3),
)
def test_merge_invariants_hold_for_item_order(
    theirs: list[str], ours: list[str], places: list[int]
) -> None:
    def steps(names: Sequence[str]) -> str:
        return text({"steps": [{"name": name} for name in names]})

    def names_in(merged: str) -> list[str]:
        return [step["name"] for step in yaml.safe_load(merged)["steps"]]

    def common(names: Sequence[str]) -> list[str]:
        return [name for name in names if name in "abcde"]

    grown = list(ours)
    for number, place in enumerate(places):
        grown.insert(place, str(number))
    original, upstream, local = steps("abcde"), steps(theirs), steps(grown)
    merged = merge(original, upstream, local)
    names = names_in(merged.text)
    assert sorted(names) == sorted(grown)
    is_theirs = ours == list("abcde")
    assert common(names) == (theirs if is_theirs else ours)
    for end in (0, -1):  # what was added here at an end is still there
        if grown[end] not in "abcde":
            assert names[end] == grown[end]
    assert merge(upstream, upstream, merged.text).text == merged.text
    assert merge(local, local, local).decisions == []
    first = merge(original, upstream, local, on_conflict=OnConflict.UPSTREAM)
    second = merge(original, local, upstream, on_conflict=OnConflict.LOCAL)
    assert common(names_in(first.text)) == common(names_in(second.text))


WRITTEN = """# head
base: &base # anchor
  image: shop:1 # kpt-set: ${image}
  args: [a, b]
web:
  <<: *base
  # how many
  replicas: 2
  script: |
    one
    two
list:
  # first
  - *base
  - name: x
    value: 'q'
  # foot
"""
LINES = [
    "  image: shop:2",
    "  replicas: 3 # note",
    "# note",
    "  # deeper",
    "new: {a: 1}",
    "web: *base",
    "  - name: x",
    "",
]


@st.composite
def rewritten(draw: st.DrawFn) -> str:
    """The text with some lines deleted, replaced, inserted or swapped, as long as it parses."""
    lines = WRITTEN.split("\n")
    for _ in range(draw(st.integers(1, 3))):
        at = draw(st.integers(0, len(lines) - 1))
        new = draw(st.sampled_from([[], LINES[:1], LINES[2:3], [lines[0], lines[at]], ["x: 1"]]))
        lines[at : at + draw(st.integers(0, 1))] = draw(
            st.sampled_from([new, *([x] for x in LINES)])
        )
    result = "\n".join(lines)
    try:
        assume(not parse(result).duplicate_keys)
    except DocumentError:
        assume(False)
    return result


@FAST
@given(rewritten(), rewritten())
@pytest.mark.slow
def test_merge_invariants_hold_with_comments_and_anchors(upstream: str, local: str) -> None:
    assert merge(WRITTEN, WRITTEN, local).text == local
    assert merge(WRITTEN, upstream, upstream).text == upstream
    assert parse(merge(WRITTEN, upstream, WRITTEN).text).data == parse(upstream).data
    merged = merge(WRITTEN, upstream, local)
    assert parse(merged.text).data == merged.data
    assert merge(upstream, upstream, merged.text).text == merged.text
