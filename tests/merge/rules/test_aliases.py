"""Anchors and aliases that one side moves or changes, while the other edits around them."""

import random

import pytest
import yaml

from tests.merge.helpers import merge
from tests.support.seeds import rounds

BASE = """\
names:
- &a {name: p, v: 1}
- {name: q, v: 2}
ports: [&web x, &job y]
hosts:
- {host: a, port: &port 1}
- {host: b, port: 2}
sizes:
  *web : 1
  *job : 1
u: *a
v: *web
w: *job
x: *port
"""

CHANGES = {
    "values below both anchors": [("&web x", "&web q"), ("&job y", "&job x")],
    "an item before the anchored one": [("&web x", "z, &web x")],
    "an anchor to a new item": [("&web x", "&web z, x")],
    "an anchor to the other named item": [("&a {", "{"), ("{name: q", "&a {name: q")],
    "an anchor to the other item": [("&port 1", "1"), ("port: 2", "port: &port 2")],
    "an anchored key": [("&web x", "&web front"), ("*job : 1", "*job : 2")],
    "a new key": [("  *job : 1\n", "  *job : 1\n  *port : 3\n")],
    "a key less": [("  *job : 1\n", "")],
}


@pytest.mark.integration
@pytest.mark.parametrize("name", CHANGES)
def test_upstream_change_near_anchors_is_applied(name: str) -> None:
    upstream, local = BASE, BASE + "last: 1\n"
    for old, new in CHANGES[name]:
        assert old in upstream
        upstream = upstream.replace(old, new)
    merged = merge(BASE, upstream, local)
    assert yaml.safe_load(merged.text) == yaml.safe_load(upstream + "last: 1\n")
    assert not merged.collisions


def test_an_alias_as_key_follows_its_anchor() -> None:
    local = BASE.replace("*web : 1", "*web : 5").replace("&job y", "&job ours")
    upstream = BASE.replace("&web x", "&web front").replace("*job : 1", "*job : 2")
    merged = merge(BASE, upstream, local)
    assert merged.text == local.replace("&web x", "&web front").replace("*job : 1", "*job : 2")
    assert not merged.collisions


@pytest.mark.integration
@pytest.mark.parametrize("values", [("a", "b", "c"), ("{k: 1}", "{k: 2}", "{k: 3}")])
@pytest.mark.parametrize("is_anchor_upstream", [False, True])
def test_alias_items_are_matched_by_name(
    values: tuple[str, str, str], is_anchor_upstream: bool
) -> None:
    """One side changes what an anchor holds, the other the list of aliases."""
    chance = random.Random(values[0])
    aliases = ["*n0", "*n1", "*n2"]

    def source(anchored: list[str], items: list[str]) -> str:
        anchors = "".join(f"n{i}: &n{i} {value}\n" for i, value in enumerate(anchored))
        return f"{anchors}l: [{', '.join(items)}]\n"

    for _ in range(100):
        anchored, items = chance.choices(values[:2], k=3), chance.choices(aliases, k=4)
        changed, edited = list(anchored), list(items)
        changed[chance.randrange(3)] = values[2]
        place = chance.randrange(4)
        edited[place : place + chance.randrange(2)] = chance.choices(aliases, k=chance.randrange(2))
        sides = [source(anchored, edited), source(changed, items)]
        merged = merge(source(anchored, items), *(sides[::-1] if is_anchor_upstream else sides))
        assert merged.text == source(changed, edited)


def test_an_alias_follows_the_value_that_its_anchor_moved_to() -> None:
    """PyYAML refuses an anchor that stands twice, so the alias is written out."""
    original = "a: &x {v: 1}\nb: {v: 2}\nc: *x\n"
    upstream = "a: {v: 1}\nb: &x {v: 2}\nc: *x\n"
    merged = merge(original, upstream, original.replace("{v: 2}", "{v: 9}"))
    assert yaml.safe_load(merged.text) == {"a": {"v": 1}, "b": {"v": 9}, "c": {"v": 9}}
    assert not merged.collisions


def test_a_list_of_aliases_matches_regardless_of_their_values() -> None:
    original = "n: &n a\nl: [*n]\n"
    merged = merge(original, original.replace("&n a", "&n other"), "n: &n a\nl: [b, *n]\n")
    assert merged.text == "n: &n other\nl: [b, *n]\n"


@pytest.mark.integration
@pytest.mark.parametrize("name", ["x", "renamed"])
@pytest.mark.parametrize(
    "new",
    [
        "k: *x",
        "k: [1, *x, {a: *x}]",
        "k:\n- *x\n- a: *x # c",
        "k:\n  *x : 1",
        "*x : 1",
        "k: {*x : 1}",
        "f: {a: 1, *x : 1}",
    ],
)
@pytest.mark.parametrize("edit", [("&x v", "&x ours"), ("- name: p", "- name: o\n- name: p")])
def test_new_alias_survives_an_anchor_rename(name: str, new: str, edit: tuple[str, str]) -> None:
    """Written out, it would have the value from upstream, where local may have its own."""
    original = "l:\n- name: p\n  v: &x v\nf: {a: 1}\nu: *x\n"
    with_new = original.replace("f: {a: 1}", new) if new[0] == "f" else f"{original}{new}\n"
    upstream = with_new.replace("&x", f"&{name}").replace("*x", f"*{name}")
    merged = merge(original, upstream, original.replace(*edit))
    assert merged.text == with_new.replace(*edit)
    assert not merged.collisions


def test_a_new_merge_key_finds_a_renamed_anchor() -> None:
    original = "base: &x {a: 1}\nl: {b: 1}\n"
    upstream = "base: &y {a: 1}\nl: {b: 1}\nn:\n  <<: [*y]\n  c: 1\n"
    merged = merge(original, upstream, original.replace("a: 1", "a: 5"))
    assert merged.text == "base: &x {a: 5}\nl: {b: 1}\nn:\n  <<: [*x]\n  c: 1\n"


def test_ambiguous_anchor_rename_is_not_guessed() -> None:
    original = "l: [&x a, &y b]\nz: 1\n"
    upstream = original.replace("&x", "&n") + "w: *n\n"
    merged = merge(original, upstream, original.replace("&x a, &y b", "&y b, &x a"))
    assert yaml.safe_load(merged.text)["w"] == "a"


def test_edit_of_a_shared_value_collides_with_an_edited_expansion() -> None:
    original = "a: &x {p: 1, q: 1}\nb: *x\nc: *x\n"
    upstream = original.replace("b: *x", "b: {p: 2, q: 1}")
    merged = merge(original, upstream, original.replace("p: 1", "p: 5"))
    assert merged.text == "a: &x {p: 5, q: 1}\nb: {p: 2, q: 1}\nc: *x\n"
    assert [decision.path for decision in merged.collisions] == [("b",)]


def test_an_edit_of_a_shared_value_survives_at_every_use() -> None:
    """Upstream gave the anchored place another value, and its anchor to one that had an alias."""
    original = "a: &x\n  v: 1\nb: *x\nc: 1\n"
    upstream = "a: 5\nb: &x\n  v: 1\nc: *x\n"
    merged = merge(original, upstream, original.replace("v: 1", "v: 2"))
    assert yaml.safe_load(merged.text) == {"a": 5, "b": {"v": 2}, "c": {"v": 2}}
    assert merged.summaries[0] == "collision edit-edit a"


@pytest.mark.parametrize("is_upstream", [False, True])
def test_value_replaced_by_an_alias_does_not_follow_edits_of_the_anchor(
    is_upstream: bool,
) -> None:
    original, edited = "a: {v: 1}\nb: {v: 1}\n", "a: {v: 5}\nb: {v: 1}\n"
    joined = "a: &x {v: 1}\nb: *x # note\n"
    sides = (joined, edited) if is_upstream else (edited, joined)
    merged = merge(original, *sides)
    assert yaml.safe_load(merged.text) == yaml.safe_load(edited)
    assert not merged.collisions
    assert any("*x" in decision.note for decision in merged.decisions)


def test_moved_anchor_is_never_written_twice() -> None:
    original = "a: &x 2\nc: *x\nd: *x\n"
    merged = merge(original, "a: 2\nd: &x 2\nc: *x\n", f"{original}e: 1\n")
    assert merged.text == "a: &x 2\nc: *x\nd: 2\ne: 1\n"


def test_a_repointed_alias_does_not_follow_an_edit_of_an_equal_value() -> None:
    original = "a: &x 1\nb: *x\nc: *x\n"
    merged = merge(original, original.replace("b: *x", "b: 5"), "a: 1\nb: &x 1\nc: *x\n")
    assert yaml.safe_load(merged.text) == {"a": 1, "b": 5, "c": 1}
    assert not merged.collisions


def test_a_new_alias_above_its_anchor_gets_the_merged_value() -> None:
    original = "a: 1\nb: &x {q: 1}\nc: *x\n"
    upstream = "b: &x {q: 1}\na: *x\nc: *x\n"
    merged = merge(original, upstream, original.replace("q: 1", "q: 5"))
    assert merged.text == "a: {q: 5}\nb: &x {q: 5}\nc: *x\n"


def test_swapping_anchor_and_alias_creates_no_cycle() -> None:
    original = "a: &x 1\nb: *x\nc: *x\n"
    merged = merge(original, "c: &x 1\na: *x\nb: *x\n", "a: &x 22\nb: 1\nc: *x\n")
    assert merged.text == "a: &x 22\nb: 1\nc: *x\n"


def test_a_new_entry_does_not_redefine_an_anchor_in_use() -> None:
    original = "a: &x\n  p: 1\nb: *x\nc: {p: 1}\n"
    upstream = "c: &y {p: 1}\nd: &x\n  <<: *y\n  p: 1\na: *x\nb: *x\n"
    merged = merge(original, upstream, original.replace("c: {p: 1}", "c: {p: 20}"))
    assert merged.text.count("&x") == 1
    assert yaml.safe_load(merged.text) == {key: {"p": 20 if key == "c" else 1} for key in "abcd"}


HOSTS = ["a.io", "b.io", "c.io", "{{ name }}.io", "{{ name }}.d.io"]


def ingress(hosts: dict[str, str], port: str = "port: 80", own: str = "") -> str:
    """A list whose items have anchors, and another one of their aliases."""
    items = "".join(f'  - host: &{name} "{host}"\n' for name, host in hosts.items())
    aliases = "".join(f"      - *{name}\n" for name in hosts)
    return f"{port}\nhosts:\n{items}tls:\n  - hosts:\n{aliases}{own}"


@pytest.mark.parametrize("edit", [("port: 81", ""), ("port: 80\nown: 1", "")])
@pytest.mark.slow
def test_an_alias_follows_its_anchor_to_another_item(edit: tuple[str, str]) -> None:
    """Upstream adds, deletes and moves items, and names their anchors anew."""
    chance = random.Random(edit[0])
    for _ in range(rounds(200, default=50)):
        original, upstream = (
            dict(zip(chance.sample("uvwx", n), chance.sample(HOSTS, n), strict=True))
            for n in (chance.randint(1, 3), chance.randint(1, 3))
        )
        merged = merge(ingress(original), ingress(upstream), ingress(original, *edit))
        assert not merged.collisions
        assert yaml.safe_load(merged.text) == yaml.safe_load(ingress(upstream, *edit))


@pytest.mark.parametrize("is_upstream", [True, False])
@pytest.mark.slow
def test_a_local_item_survives_beside_repointed_aliases(is_upstream: bool) -> None:
    """Unless all others were replaced, which is a collision."""
    chance = random.Random(1)
    own = "      - own.io\n"
    count, clean = rounds(200, default=50), 0
    for _ in range(count):
        before, after = (
            dict(zip(chance.sample("uvwx", n), chance.sample(HOSTS, n), strict=True))
            for n in (chance.randint(1, 3), chance.randint(1, 3))
        )
        sides = [ingress(after), ingress(before, own=own)]
        merged = merge(ingress(before), *(sides if is_upstream else sides[::-1]))
        if merged.collisions:
            assert [d.rule for d in merged.collisions] == ["list-replaced"]
            continue
        clean += 1
        found, wanted = (yaml.safe_load(text) for text in (merged.text, ingress(after, own=own)))
        assert sorted(found["tls"][0].pop("hosts")) == sorted(wanted["tls"][0].pop("hosts"))
        assert found == wanted
    assert clean > count / 2


def test_a_new_alias_follows_a_locally_renamed_item() -> None:
    original = "hosts:\n- host: &host a.io\n"
    local = original.replace("a.io", "ours.io") + "- host: other.io\n"
    merged = merge(original, f"{original}tls: [*host]\n", local)
    assert merged.text == f"{local}tls: [*host]\n"
