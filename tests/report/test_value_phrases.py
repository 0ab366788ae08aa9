"""The words for one changed value."""

import pytest

from pkgupdate.report.effects import classify_changes
from pkgupdate.report.notation import MARKDOWN, PLAIN, PLAIN_WITH_VALUES
from pkgupdate.report.value_phrases import field_phrase, variable_phrases
from tests.support.reports import deployment, report_of

ENV = """env:
        - {name: A, value: b}
        - {name: DB_PASSWORD, value: hunter2x}
        - {name: C, valueFrom: {configMapKeyRef: {name: map, key: c}}}
        - {name: D, valueFrom: {secretKeyRef: {name: db, key: d}}}"""


def entry_of(old, new):
    [entry] = classify_changes(report_of({"w.yaml": old}, {"w.yaml": new}))
    return entry


@pytest.mark.parametrize(
    ("notation", "references"),
    [
        (PLAIN, ["C", "D from Secret db"]),
        (PLAIN_WITH_VALUES, ["C from ConfigMap map[c]", "D from Secret db[d]"]),
    ],
)
def test_each_variable_of_a_new_list_has_a_phrase(notation, references):
    entry = entry_of(deployment(), f"{deployment()}        {ENV}\n")
    texts = [phrase.text for phrase in variable_phrases(entry, notation)]
    assert texts == ["A b", "DB_PASSWORD (hidden)", *references]


def test_keys_with_one_prefix_name_it_once():
    head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
    entry = entry_of(head, f"{head}data: {{log.to.a: x, log.to.b: x, log.to.c: x, mode: x}}\n")
    assert field_phrase(entry, PLAIN).text == "data log.to.{a, b, c}, mode"


def thing(spec):
    return f"apiVersion: a.io/v1\nkind: Thing\nmetadata: {{name: a}}\nspec:\n  z: z\n  {spec}\n"


def words(old, new, notation=PLAIN):
    entry = entry_of(thing(old), thing(new))
    phrases = list(variable_phrases(entry, notation)) or [field_phrase(entry, notation)]
    return "; ".join(phrase.head + phrase.text for phrase in phrases)


LONG = "x" * 150
ENDPOINT = f"remote: {{name: a, note: {LONG}, insecure: true}}"
WORDS = {
    "a changed variable": (
        "env: [{name: A, value: b}]",
        "env: [{name: A, value: c}]",
        "env A b → c",
    ),
    "a variable without a value": ("", "env: [{name: A}]", "+ env A"),
    "variables as strings": ("", "env: [A=b, C=d]", "+ env [A=b, C=d]"),
    "variables without names": ("", "env: [{key: A}]", "+ env [{key: A}]"),
    "variables as a map": ("", "env: {A: b}", "+ env {A: b}"),
    "a comment": ("size: 1", "size: 1 # small", "the comment on size"),
    "a removed string": ("mode: fast", "", "mode fast"),
    "a removed map": ("pool: {size: 1}", "", "pool {size: 1}"),
    "removed named items": ("pools: [{name: a, size: 1}, {name: b}]", "", "pools a, b"),
    "removed items, not all named": (
        "pools: [{name: a}, {size: 1}]",
        "",
        "pools [{name: a}, {size: 1}]",
    ),
    "a short essential value": (
        "",
        "remote: {url: a, insecure: true}",
        "+ remote {url: a, insecure: true}",
    ),
    "a long essential value": ("", ENDPOINT, "+ remote {name: a, insecure: true, …}"),
    "a flag's value": ("extra: --level=a", "extra: --level=b", "extra --level=a → b"),
    "a different flag": ("extra: --level=a", "extra: --mode=b", "extra --level=a → --mode=b"),
}


@pytest.mark.integration
@pytest.mark.parametrize(("old", "new", "expected"), WORDS.values(), ids=WORDS)
def test_a_change_is_worded_by_its_shape(old, new, expected):
    assert words(old, new) == expected


def test_all_of_a_long_value_is_shown_where_there_is_room():
    assert LONG in words("", ENDPOINT, PLAIN_WITH_VALUES)


@pytest.mark.parametrize(
    ("notation", "size", "expected"),
    [
        pytest.param(PLAIN_WITH_VALUES, "1", "[{name: a, size: 1}]", id="room for values"),
        pytest.param(PLAIN_WITH_VALUES, LONG, "a", id="too long for that"),
        pytest.param(PLAIN, "1", "a", id="a large update"),
    ],
)
def test_new_items_are_named_unless_their_values_fit(notation, size, expected):
    assert words("", f"pools: [{{name: a, size: {size}}}]", notation) == f"+ pools {expected}"


@pytest.mark.parametrize(
    ("value", "is_counted"),
    [(f"[{LONG}, b]", True), (f"[{LONG}]", False), ("[a, b]", False), (LONG, False)],
)
def test_a_list_that_is_cut_says_how_long_it_is(value, is_counted):
    assert words("", f"zones: {value}").endswith(" items)") is is_counted


def test_a_pull_request_does_not_spell_out_an_essential_value():
    assert "insecure" not in words("", ENDPOINT, MARKDOWN)


@pytest.mark.parametrize(
    ("keys", "expected"), [("log.to.a log.to.b", "log.to.a, log.to.b"), ("aa ab ac", "aa, ab, ac")]
)
def test_keys_share_a_prefix_only_if_it_ends_at_a_dot_and_three_have_it(keys, expected):
    head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
    data = ", ".join(f"{key}: x" for key in keys.split())
    assert (
        field_phrase(entry_of(head, f"{head}data: {{{data}}}\n"), PLAIN).text == f"data {expected}"
    )


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        pytest.param(
            "", "env: [{name: A, value: b}, C=d]", "+ env [{name: A, value: b}, C=d]", id="mixed"
        ),
        pytest.param("", "env: [name]", "+ env [name]", id="the word name"),
        pytest.param("", "env: 3", "+ env 3", id="a number"),
        pytest.param(
            "pools: [{name: a}, {name: b, size: 1}]", "pools: [{name: a}]", "pools b", id="an item"
        ),
        pytest.param("hosts: [a, b]", "hosts: [a]", "hosts b", id="a string of a list"),
    ],
)
def test_an_unusual_value_keeps_its_content(old, new, expected):
    assert words(old, new) == expected


def test_the_name_of_a_variable_whose_value_is_secret_is_shown():
    old = "env: [{name: A, value: b}]"
    new = "env: [{name: A, value: b}, {name: DB_PASSWORD, value: hunter2x}]"
    assert words(old, new) == "+ env DB_PASSWORD (hidden)"


def test_a_new_container_has_its_values_only_where_there_is_room():
    entry = entry_of(
        deployment(), f"{deployment()}      - {{name: side, image: 'a:1', tty: true}}\n"
    )
    texts = [field_phrase(entry, notation).text for notation in (PLAIN, PLAIN_WITH_VALUES)]
    assert ["tty" in text for text in texts] == [False, True]
