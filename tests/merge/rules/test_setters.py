"""Values that setters control are substituted as by kpt's `apply-setters`."""

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st

from pkgupdate.merge.decisions import FreeValue
from pkgupdate.merge.rules.setters import Setters
from tests.merge.helpers import merge
from tests.support.merge_settings import ATOMIC, FAST

# What apply-setters makes of a value that these setters filled in, when they are changed.
BEFORE = {"app": "web", "tag": "1.7", "count": "3", "on": "true", "envs": "[dev, stage]", "no": ""}
AFTER = {"app": "shop", "tag": "1.8", "count": "5", "on": "false", "envs": "- prod\n", "no": ""}
FILLED = {
    "text": ("web # kpt-set: ${app}", "shop # kpt-set: ${app}"),
    "several": ("a/web:1.7 # kpt-set: a/${app}:${tag}", "a/shop:1.8 # kpt-set: a/${app}:${tag}"),
    "quotes stay": ('"1.7" # kpt-set: ${tag}', '"1.8" # kpt-set: ${tag}'),
    "number": ("3 # kpt-set: ${count}", "5 # kpt-set: ${count}"),
    "boolean": ("true # kpt-set: ${on}", "false # kpt-set: ${on}"),
    "empty part": ("x1.7 # kpt-set: x${no}${tag}", "x1.8 # kpt-set: x${no}${tag}"),
    "list": ("# kpt-set: ${envs}\n  - dev\n  - stage", "# kpt-set: ${envs}\n  - prod"),
    "list in a line": ("[dev, stage] # kpt-set: ${envs}", "[prod] # kpt-set: ${envs}"),
}


def changed(text: str, value: str) -> str:
    """The same field with another value."""
    comment = text[text.index("#") :].partition("\n")[0]
    is_block = text.startswith("#")
    return f"a: {comment}\n  - {value}\n" if is_block else f"a: {value} {comment}\n"


@pytest.mark.parametrize("name", FILLED)
def test_setters_are_substituted_again(name: str) -> None:
    before, after = FILLED[name]
    sides = changed(before, "[o]"), changed(before, "[u]"), f"a: {before}\n"
    merged = merge(*sides, setters=[Setters(BEFORE, AFTER)])
    assert merged.text == f"a: {after}\n"
    assert merged.summaries == ["applied derived a"]


# What apply-setters was recorded to make of a text, given some of the setters in its comment.
WEB = {"name": "web", "tag": "1.7.9"}
HOST = {"stage": "dev", "domain": "example", "tld": "com"}
ODD = "name-~!@#$%^&*()<>?'|"
RECORDED = {
    "all": ("${name}:${tag}", WEB, {"name": "shop", "tag": "1.8.0"}, "shop:1.8.0"),
    "first": ("${name}:${tag}", WEB, {"name": "shop"}, "shop:1.7.9"),
    "last": ("io/${name}:${tag}", WEB, {"tag": "1.8.0"}, "io/web:1.8.0"),
    "two of three": (
        "app.${stage}.${domain}.${tld}",
        HOST,
        {"domain": "demo", "tld": "io"},
        "app.dev.demo.io",
    ),
    "hyphens in a part": (
        "a-${env}-b-${region}-c",
        {"env": "dev", "region": "us-east-1"},
        {"env": "prod"},
        "a-prod-b-us-east-1-c",
    ),
    "odd name": ("${" + ODD + "}:${tag}", {ODD: "web", "tag": "1.7.9"}, {ODD: "x-~"}, "x-~:1.7.9"),
    "emptied part": ("${name}:${tag}", WEB, {"name": ""}, ":1.7.9"),
    "emptied": ("${name}", WEB, {"name": ""}, ""),
    "no setter of this one": ("${name}:${tag}", WEB, {"team": "a"}, None),
    "ambiguous parts": ("${name}${tag}", WEB, {"name": "shop"}, None),
}


@pytest.mark.parametrize("name", RECORDED)
def test_setters_are_substituted_as_kpt_does(name: str) -> None:
    pattern, parts, given, expected = RECORDED[name]

    def text(**others: str) -> str:
        value = pattern
        for setter, part in (parts | others).items():
            value = value.replace("${" + setter + "}", part)
        return f"a: {value} # kpt-set: {pattern}\n"

    local = {setter: parts.get(setter, "") for setter in given}
    setter = next(iter(parts.keys() & given), "name")
    sides = text(**{setter: "old"}), text(**{setter: "new"}), text()
    merged = merge(*sides, setters=[Setters(local, given)])
    assert merged.summaries == [
        f"{'applied derived' if expected is not None else 'collision edit-edit'} a"
    ]
    if expected is not None:
        assert yaml.safe_load(merged.text) == {"a": expected}


PARTS = {
    "edited by upstream": ("1-a", "2-b", "3-a", "5-b"),
    "edited locally": ("1-a", "2-a", "3-c", "5-c"),
    "same edit on both sides": ("1-a", "2-b", "3-b", "5-b"),
    "edited on both sides": ("1-a", "2-b", "3-c", "5-b"),
    "not to be read upstream": ("1-a", "two", "3-a", "two"),
}


@pytest.mark.parametrize("name", PARTS)
def test_pattern_part_without_a_setter_merges_as_text(name: str) -> None:
    *sides, expected = PARTS[name]
    texts = [f"a: {value} # kpt-set: ${{x}}-${{y}}\n" for value in sides]
    merged = merge(*texts, setters=[Setters({"x": "3"}, {"x": "5"})])
    assert merged.data == {"a": expected}
    assert bool(merged.collisions) == (name == "edited on both sides")


UNSURE = {
    "edited by hand": "webs # kpt-set: ${app}",
    "no value for a setter": "web-x # kpt-set: ${app}-${other}",
    "no comment": "web",
    "not the comment of a setter": "web # see kpt-set: ${app}",
    "a list from a pattern": "[dev, stage] # kpt-set: ${envs}${no}",
    "a list from a string": "[web] # kpt-set: ${app}",
}


@pytest.mark.parametrize("name", UNSURE)
def test_ambiguous_setter_value_collides(name: str) -> None:
    local = UNSURE[name]
    comment = local.partition("#")[2]
    sides = f"a: o #{comment}\n", f"a: u #{comment}\n", f"a: {local}\n"
    merged = merge(*sides, setters=[Setters(BEFORE, AFTER)])
    assert [d.rule for d in merged.collisions] == ["edit-edit"]


@pytest.mark.parametrize(("theirs", "expected"), [("2", 8080), ("admin", "8080")])
def test_string_becomes_a_number_where_upstream_has_a_number(theirs: str, expected: object) -> None:
    sides = (f"a: {value} # kpt-set: ${{x}}\n" for value in ("port", theirs, "web"))
    merged = merge(*sides, setters=[Setters({"x": "web"}, {"x": "8080"})])
    assert yaml.safe_load(merged.text) == {"a": expected}


@pytest.mark.parametrize(("ours", "expected"), [("456", "456"), ("false", False)])
def test_a_number_gets_the_quotes_that_it_has_upstream(ours: str, expected: object) -> None:
    sides = (f"a: {value} # kpt-set: ${{x}}\n" for value in ("123", '"123"', ours))
    merged = merge(*sides, setters=[Setters({"x": ours}, {"x": ours})])
    assert yaml.safe_load(merged.text) == {"a": expected}


def test_setter_without_a_local_value_can_be_replaced() -> None:
    sides = (f"a: project # kpt-set: ${{{name}}}\n" for name in ("old", "new", "old"))
    before = {"old": "platform"}
    merged = merge(*sides, setters=[Setters(before, {"new": "project"}, original=before)])
    assert not merged.collisions
    assert yaml.safe_load(merged.text) == {"a": "project"}


def test_new_upstream_setter_pattern_is_applied() -> None:
    sides = (
        "a: o # kpt-set: ${app}\n",
        "a: u-1 # kpt-set: ${app}-${tag}\n",
        "a: web # kpt-set: ${app}\n",
    )
    merged = merge(*sides, setters=[Setters(BEFORE, AFTER)])
    assert merged.text == "a: shop-1.8 # kpt-set: ${app}-${tag}\n"


def test_new_setter_applies_to_an_unedited_list() -> None:
    old, new = "a: # kpt-set: ${no}\n  - x\n", "a: # kpt-set: ${envs}\n  - c\n"
    runs = [Setters({"no": "[x]", "envs": "[dev]"}, {"no": "[x]", "envs": "[dev]"})]
    assert merge(old, new, old, setters=runs).data == {"a": ["dev"]}


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [("o", "o", "web", "1.8"), ("web", "u", "web", "1.8"), ("o", "o", "mine", "mine")],
)
def test_new_pattern_merges_with_a_changed_value(
    original: str, upstream: str, local: str, expected: str
) -> None:
    old, new = "a: {} # kpt-set: ${{app}}\n".format, "a: {} # kpt-set: ${{tag}}\n".format
    sides = old(original), new(upstream), old(local)
    assert merge(*sides, setters=[Setters(BEFORE, AFTER)]).data == {"a": expected}


@pytest.mark.parametrize("mark", ["", " # kpt-set: ${none}"])
def test_new_pattern_applies_to_an_unchanged_value(mark: str) -> None:
    """What filled it in is not known here, if anything did."""
    sides = f"a: o{mark}\n", "a: o # kpt-set: ${app}\n", f"a: o{mark}\n"
    merged = merge(*sides, setters=[Setters(BEFORE, AFTER)])
    assert merged.text == "a: shop # kpt-set: ${app}\n"


# A value that one side edited, while the other one made a setter for it, or both did.
OWN_SETTERS = {
    "locally, deleted upstream": ("1", "", "7 # kpt-set: ${ours}", "delete-edit"),
    "locally, edited upstream": ("1", "2", "7 # kpt-set: ${ours}", "edit-edit"),
    "locally, with the old value": ("7", "2", "7 # kpt-set: ${ours}", "edit-edit"),
    "upstream, edited locally": ("1", "1 # kpt-set: ${theirs}", "5", "edit-edit"),
    "on both sides": ("1", "1 # kpt-set: ${theirs}", "7 # kpt-set: ${ours}", "edit-edit"),
    "of a list, edited locally": ("[a]", "[a] # kpt-set: ${all}", "[a, b]", "edit-edit"),
    "around a different part": (
        "s/w:1 # kpt-set: s/w:${theirs}",
        "docker.io/s/w:1 # kpt-set: ${reg}/w:${theirs}",
        "m/w:1 # kpt-set: m/w:${theirs}",
        "edit-edit",
    ),
}


@pytest.mark.parametrize("name", OWN_SETTERS)
def test_a_new_setter_undoes_no_edit(name: str) -> None:
    *values, rule = OWN_SETTERS[name]
    original, upstream, local = (f"image: {v}\nb: 1\n" if v else "b: 1\n" for v in values)
    setters = {"ours": "7", "theirs": "1", "all": "[a]", "reg": "docker.io/s"}
    runs = [Setters({"ours": "7", "theirs": "1"}, setters, setters)]
    merged = merge(original, upstream, local, setters=runs)
    assert merged.text == local
    assert [d.rule for d in merged.collisions] == [rule]


@pytest.mark.parametrize("own", ["", "- c\n"])
def test_renamed_setter_in_an_atomic_list_collides(own: str) -> None:
    sides = (
        "l:\n- a # kpt-set: ${old}\n",
        "l:\n- a # kpt-set: ${new}\n- b\n",
        f"l:\n- x # kpt-set: ${{old}}\n{own}",
    )
    setters = Setters({"old": "x"}, {"old": "x", "new": "a"}, {"new": "a"}, {"old": "a"})
    merged = merge(*sides, schema=ATOMIC, setters=[setters])
    assert merged.text == sides[2]
    assert merged.summaries == ["collision edit-edit l"]


def test_renamed_setter_collides_if_the_value_did_not_match_its_pattern() -> None:
    """As long as nobody had run the functions upstream."""
    sides = (
        "a: web@demo # kpt-set: sa-${app}@${old}\n",
        "a: web@sample # kpt-set: sa-${app}@${new}\n",
        "a: sa-web@corp # kpt-set: sa-${app}@${old}\n",
    )
    app = {"app": "web"}
    upstream, original = app | {"new": "sample"}, app | {"old": "demo"}
    local = app | {"old": "corp"}
    merged = merge(*sides, setters=[Setters(local, local | upstream, upstream, original)])
    assert merged.text == sides[2]
    assert merged.collisions


def test_new_setter_keeps_a_value_that_already_matches() -> None:
    """Whatever else is in the text, which may be read in several ways."""
    sides = "a: x-b\n", "a: x-b # kpt-set: ${x}-${b}\n", "a: x-y-z\n"
    merged = merge(*sides, setters=[Setters({}, {"x": "x"}, {"x": "x"})])
    assert merged.text == "a: x-y-z # kpt-set: ${x}-${b}\n"
    assert not merged.collisions


@pytest.mark.parametrize("choice", ["local", "upstream", FreeValue("9")])
def test_a_new_setter_does_not_undo_a_choice(choice: str | FreeValue) -> None:
    sides = "a: x\n", "a: x # kpt-set: ${s}\n", "a: y\n"
    choices = {("file.yaml", "resource", "a", "value"): choice}
    merged = merge(*sides, setters=[Setters({}, {"s": "x"}, {"s": "x"})], choices=choices)
    expected = {"local": sides[2], "upstream": sides[1]}
    assert merged.text == (expected[choice] if isinstance(choice, str) else 'a: "9"\n')


def test_number_becomes_an_empty_string_when_its_setter_is_emptied() -> None:
    sides = (f"a: {value} # kpt-set: ${{x}}\n" for value in (1, 2, 3))
    merged = merge(*sides, setters=[Setters({"x": "3"}, {"x": ""})])
    assert merged.text == 'a: "" # kpt-set: ${x}\n'


def test_local_setter_pattern_combines_with_an_upstream_setter_value() -> None:
    sides = (f"a: {v} # kpt-set: {v[:-1]}${{tag}}\n" for v in ("w:1", "w:2", "m/w:1"))
    merged = merge(*sides, setters=[Setters({"tag": "1"}, {"tag": "2"}, {"tag": "2"})])
    assert merged.text == "a: m/w:2 # kpt-set: m/w:${tag}\n"


def test_user_choice_overrides_a_setter() -> None:
    sides = [f"a: {value} # kpt-set: ${{app}}\n" for value in ("o", "u", "web")]
    setters = [Setters(BEFORE, AFTER)]
    choices = {("file.yaml", "resource", "a", "value"): "local"}
    assert merge(*sides, setters=setters, choices=choices).text == sides[2]


WORDS = st.sampled_from(["a", "b", "1", "true"])
VALUES = st.fixed_dictionaries({"x": WORDS, "y": WORDS})


@pytest.mark.integration
@FAST
@given(VALUES, VALUES, VALUES)
def test_setter_substitution_is_idempotent_and_never_collides(
    original: dict[str, str], upstream: dict[str, str], local: dict[str, str]
) -> None:
    def text(values: dict[str, str]) -> str:
        return f"v: 'p-{values['x']}-{values['y']}' # kpt-set: p-${{x}}-${{y}}\n"

    def pick(name: str) -> str:
        return upstream[name] if local[name] == original[name] else local[name]

    merged = {name: pick(name) for name in original}
    result = merge(text(original), text(upstream), text(local), setters=[Setters(local, merged)])
    swapped = merge(
        text(original), text(local), text(upstream), setters=[Setters(upstream, merged)]
    )
    assert not result.collisions
    if local != original and upstream != original:
        assert yaml.safe_load(result.text) == yaml.safe_load(text(merged))
        assert swapped.data == result.data
    again = [Setters(merged, merged)]
    assert merge(text(upstream), text(upstream), result.text, setters=again).text == result.text
    assert merge(text(local), text(local), text(local), setters=again).decisions == []


DELETED = {
    "value": ("a: o # kpt-set: ${app}\n", "a: web # kpt-set: ${app}\n", True),
    "map": ("a:\n  b: o # kpt-set: ${app}\n", "a:\n  b: web # kpt-set: ${app}\n", True),
    "part": ("a: o-x # kpt-set: ${app}-${b}\n", "a: web-x # kpt-set: ${app}-${b}\n", True),
    "different part": (
        "a: o-x # kpt-set: ${app}-${b}\n",
        "a: web-y # kpt-set: ${app}-${b}\n",
        False,
    ),
    "item": ("a:\n  - x: o # kpt-set: ${app}\n", "a:\n  - x: web # kpt-set: ${app}\n", True),
    "different value": (
        "a:\n  b: o # kpt-set: ${app}\n  c: 1\n",
        "a:\n  b: web # kpt-set: ${app}\n  c: 2\n",
        False,
    ),
    "an item more": (
        "a:\n  - x: o # kpt-set: ${app}\n",
        "a:\n  - x: web # kpt-set: ${app}\n  - y\n",
        False,
    ),
}


@pytest.mark.parametrize("name", DELETED)
def test_substitution_does_not_block_an_upstream_deletion(name: str) -> None:
    original, local, is_deleted = DELETED[name]
    merged = merge(
        original + "z: 1\n", "z: 1\n", local + "z: 1\n", setters=[Setters(BEFORE, AFTER)]
    )
    assert merged.summaries == ["applied derived a" if is_deleted else "collision delete-edit a"]


DELETED_HERE = {
    "item": (
        "l:\n- name: b\n- name: a\n  image: {} # kpt-set: ${{tag}}\n  port: 80\n",
        "l:\n- name: b\n",
    ),
    "field": ("a: {} # kpt-set: ${{tag}}\n", ""),
    "map": ("labels:\n  tag: {} # kpt-set: ${{tag}}\n", ""),
}


@pytest.mark.parametrize("name", DELETED_HERE)
@pytest.mark.parametrize("edit", ["", "2.0"])
def test_a_new_setter_value_does_not_collide_with_a_local_deletion(name: str, edit: str) -> None:
    text, rest = DELETED_HERE[name]
    old, new = (f"z: 1\n{text.format(tag)}" for tag in ("1.7", edit or "1.8"))
    ours = f"z: 1\n{rest or 'y: 1'}"
    setters = Setters({"tag": "1.7"}, {"tag": "1.8"}, {"tag": "1.8"})
    merged = merge(old, new, ours, setters=[setters])
    assert merged.text == ours
    assert [d.rule for d in merged.collisions] == (["edit-delete"] if edit else [])


def test_a_locally_deleted_map_gets_only_upstreams_additions() -> None:
    head = "apiVersion: example.org/v1\nkind: Shop\n"
    old = "labels:\n  tag: '1.7' # kpt-set: ${tag}\n"
    new = "labels:\n  tag: '1.8' # kpt-set: ${tag}\n  team: a\n"
    setters = Setters({"tag": "1.7"}, {"tag": "1.8"}, {"tag": "1.8"})
    merged = merge(head + old, head + new, head, setters=[setters])
    assert merged.text == f"{head}labels:\n  team: a\n"
    assert not merged.collisions
