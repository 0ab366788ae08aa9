"""Protected paths, scope, choices."""

from json import dumps
from typing import Any

import pytest
from yaml import safe_dump as dump
from yaml import safe_load

from pkgupdate.document.values import MISSING, from_plain
from pkgupdate.merge.decisions import Choice, FreeValue
from pkgupdate.merge.policy import OnConflict, Policy, Target
from tests.merge.helpers import PLACE, merge
from tests.support.policy_cases import PROTECTED, SCOPE, target


@pytest.mark.parametrize("name", PROTECTED)
def test_protected_path_keeps_its_local_value(name: str) -> None:
    path, original, upstream, expected = PROTECTED[name]
    merged = merge(original, upstream, original, protected=target(path))
    assert merged.text.replace("x: 1\nspec:\n  b: 1\n", "spec:\n  b: 1\nx: 1\n") == expected
    withheld = [d for d in merged.decisions if d.kind == "withheld"]
    assert withheld
    assert all(d.rule == "protected" and not d.edits for d in withheld)


SERVICE = """\
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec:
  ports:
    - name: https
      port: {}
      targetPort: {}
"""
NAMED_OTHERWISE = {
    "key changed locally": (SERVICE, (80, 1), (80, 2), (443, 1), "spec.ports[port=443].targetPort"),
    "by its old key": (SERVICE, (80, 1), (80, 2), (443, 1), "spec.ports[port=80]"),
    "key changed on both sides": (SERVICE, (80, 1), (81, 2), (443, 1), "spec.ports[port=443]"),
    "key changed upstream": (SERVICE, (80, 1), (443, 2), (80, 1), "spec.ports[port=80].targetPort"),
    "container renamed locally": (
        "apiVersion: v1\nkind: Pod\nspec: {{containers: [{{name: {}, image: 'a.io/web:{}'}}]}}\n",
        ("web", 1),
        ("web", 2),
        ("mine", 1),
        "spec.containers[name=mine].image",
    ),
    "keys repeat upstream": (
        "apiVersion: v1\nkind: Service\nspec: {{ports: [{{port: 80, nodePort: {}}}{}]}}\n",
        (1, ""),
        (2, ", {port: 80, nodePort: 3}"),
        (1, ""),
        "spec.ports[port=80].nodePort",
    ),
}


@pytest.mark.parametrize("name", NAMED_OTHERWISE)
def test_protected_item_is_recognised_by_all_its_names(name: str) -> None:
    text, *values, path = NAMED_OTHERWISE[name]
    original, upstream, local = (text.format(*each) for each in values)
    merged = merge(original, upstream, local, protected=target(path))
    assert safe_load(local) in (safe_load(merged.text), _without_new_ports(merged.text))
    assert "withheld" in [d.kind for d in merged.decisions]


def _without_new_ports(text: str) -> Any:
    data = safe_load(text)
    if "spec" in data:
        data["spec"].get("ports", [])[1:] = []
    return data


def test_protection_overrides_on_conflict_without_a_collision() -> None:
    merged = merge(
        "a: 1\n", "a: 2\n", "a: 3\n", on_conflict=OnConflict.UPSTREAM, protected=target("a")
    )
    assert (merged.text, merged.summaries) == ("a: 3\n", ["withheld protected a"])


def test_protection_of_another_resource_has_no_effect() -> None:
    merged = merge("a: 1\n", "a: 2\n", "a: 1\n", protected=target("a", "apps/*"))
    assert merged.text == "a: 2\n"


def test_protection_does_not_select_a_sibling_folder_with_the_same_prefix() -> None:
    policy = Policy(protected=(Target("*", directory="shop"),))
    assert policy.is_protected("Pod/web", "shop/web.yaml", ())
    assert not policy.is_protected("Pod/web", "shop-eu/web.yaml", ())


def test_protection_is_not_inherited_by_a_sibling_folder_with_the_same_prefix() -> None:
    shop = Target("*", directory="shop")
    assert shop.inside("shop") == shop.inside("shop/db") == Target("*")
    assert shop.inside("shop-eu") is None
    assert shop.inside("sh") is None


def test_protected_text_is_not_merged_by_lines() -> None:
    original = "a: |\n  1\n  2\n  3\n"
    local = original.replace("3", "l")
    merged = merge(original, original.replace("1", "u"), local, protected=target("a"))
    assert (merged.text, merged.summaries) == (local, ["withheld protected a"])


def test_protection_withholds_mutually_exclusive_fields_together() -> None:
    pod = "apiVersion: v1\nkind: Pod\nspec:\n  volumes:\n  - name: t\n    "
    sides = [pod + source for source in ("emptyDir: {}\n", "nfs: {}\n", "secret: {}\n")]
    for path in ("spec.volumes", "spec.volumes[name=t].secret", "spec.**.nfs"):
        merged = merge(*sides, protected=target(path))
        assert (merged.text, [d.kind for d in merged.decisions]) == (sides[2], ["withheld"])
    assert merge(*sides, protected=target("spec.**.image")).text == sides[1]


@pytest.mark.parametrize("name", SCOPE)
def test_changes_outside_the_scope_are_withheld(name: str) -> None:
    path, original, upstream, expected = SCOPE[name]
    merged = merge(original, upstream, original, scope=target(path))
    text = merged.text
    if text.startswith("spec:\n"):
        text = text.replace("spec:\n  a: 2\nx: 1\n", "x: 1\nspec:\n  a: 2\n")
    assert text == expected
    assert any(d.kind == "withheld" and d.rule == "scope" for d in merged.decisions)


@pytest.mark.parametrize(
    ("choice", "expected"),
    [
        ("upstream", "a: 2\nb: 1\n"),
        ("local", "a: 3\nb: 1\n"),
        (FreeValue(from_plain({"c": 4})), "a:\n  c: 4\nb: 1\n"),
        (FreeValue(MISSING), "b: 1\n"),
    ],
)
def test_user_choice_overrides_every_other_setting(choice, expected) -> None:
    policy = Policy(
        on_conflict=OnConflict.LOCAL,
        protected=target("a"),
        choices={(PLACE.file, PLACE.resource, "a", "value"): choice},
    )
    merged = merge("a: 1\nb: 1\n", "a: 2\nb: 1\n", "a: 3\nb: 1\n", policy)
    assert (merged.text, merged.summaries) == (expected, ["collision choice a"])


def test_choices_are_looked_up_by_decision_key() -> None:
    sides = ("l: [{name: p, v: 1}]\n", "l: [{name: p, v: 2}]\n", "l: [{name: p, v: 3}]\n")
    (decision,) = merge(*sides).decisions
    assert merge(*sides, choices={decision.key: "local"}).text == sides[2]


@pytest.mark.parametrize(
    ("choice", "chosen_json", "chosen_lines"),
    [("upstream", 2, "up"), ("local", 3, "here")],
)
def test_a_choice_within_a_string_settles_only_the_collision(
    choice: Choice, chosen_json: int, chosen_lines: str
) -> None:
    json = """{{"a": {}, "b": {}, "c": {}}}"""
    lines = "{}\n\nsame\n\n{}\n\nsame\n\n{}\n"
    sides = [
        dump({"json": json.format(*numbers), "lines": lines.format(*words)})
        for numbers, words in (
            ((1, 1, 1), ("x", "x", "x")),
            ((2, 2, 1), ("up", "up", "x")),
            ((3, 1, 3), ("here", "x", "here")),
        )
    ]
    choices = {(PLACE.file, PLACE.resource, key, "value"): choice for key in ("json", "lines")}
    merged = merge(*sides, choices=choices)
    assert safe_load(merged.text) == {
        "json": json.format(chosen_json, 2, 3),
        "lines": lines.format(chosen_lines, "up", "here"),
    }
    assert merged.summaries == ["collision json json", "collision text lines"]


ABC = "a: {}\nb: {}\nc: {}\n"
IN_TEXTS = {
    "lines": ("x {}\ny\nx {}\ny\nx {}\n", ("[1]", "[3]", "[5]")),
    "json": ('{{"a": {}, "b": {}, "c": {}}}', (".a", ".b", ".c")),
    "yaml": (ABC, (".a", ".b", ".c")),
    "documents": ("kind: Y\na: {}\nb: {}\n---\nkind: X\nc: {}\n", ("[0].a", "[0].b", "[1].c")),
    "yaml in json": (f"{{{{{dumps('x')}: {dumps(ABC)}}}}}", (".x.a", ".x.b", ".x.c")),
}


@pytest.mark.parametrize("name", IN_TEXTS)
def test_each_collision_in_a_string_is_decided_separately(name: str) -> None:
    text, places = IN_TEXTS[name]
    sides = [dump({"text": text.format(n, n, n)}) for n in (1, 2, 3)]
    (decision,) = merge(*sides).decisions
    are_lines = name == "lines"
    subject, written = ("lines", "x 8") if are_lines else ("value", from_plain(8))
    keys = [(PLACE.file, PLACE.resource, f"text{place}", subject) for place in places]
    assert sorted(question.key for question in decision.questions) == keys
    answers: list[Choice] = ["upstream", "local", FreeValue(written)]
    merged = merge(*sides, choices=dict(zip(keys, answers, strict=True)))
    assert safe_load(merged.text) == {"text": text.format(2, 3, 8)}
    assert [part.rule for part in merged.decisions[0].parts] == ["choice"] * 3


SECRET = "kind: Secret\nstringData:\n  key: {}\n"


@pytest.mark.parametrize(
    ("policy", "expected"),
    [
        (Policy(), "local"),
        (Policy(keep_secrets=False), "upstream"),
        (Policy(on_conflict=OnConflict.UPSTREAM), "upstream"),
        (Policy(kpt_compat=True), "upstream"),
    ],
)
@pytest.mark.parametrize("form", ["{}", "a: |\n  {}", "kind: SecretList\nitems:\n- {}"])
def test_local_values_of_secrets_stay(form: str, policy: Policy, expected: str) -> None:
    if form.startswith("a"):
        sides = [f"kind: ConfigMap\na: |\n  {text}" for text in _secrets("  ")]
    elif form.startswith("kind"):
        sides = [f"kind: SecretList\nitems:\n- {text}" for text in _secrets("  ")]
    else:
        sides = _secrets("")
    merged = merge(*sides, policy)
    assert f"key: {expected}" in merged.text


def test_secret_values_can_be_kept_in_a_coarse_merge() -> None:
    merged = merge(*_secrets(""), Policy(kpt_compat=True, keep_secrets=True))
    assert "key: local" in merged.text


def _secrets(indent: str) -> list[str]:
    return [
        SECRET.format(value).replace("\n", f"\n{indent}").rstrip(" ")
        for value in ("original", "upstream", "local")
    ]


@pytest.mark.parametrize(
    ("pattern", "resource", "is_meant"),
    [
        ("Deployment/web", "apps/Deployment/shop/web", True),
        ("Deployment/web", "apps/Deployment/web", True),
        ("Service/web", "Service/shop/web", True),
        ("Deployment/*", "apps/Deployment/shop/web", True),
        ("apps/Deployment/*/web", "apps/Deployment/shop/web", True),
        ("Deployment/web", "apps/Deployment/web/cache", False),
        ("Deployment/web", "apps/StatefulSet/shop/web", False),
        ("shop/web", "apps/Deployment/shop/web", False),
        ("*/*", "", False),
    ],
)
def test_resource_can_be_selected_by_its_short_name(
    pattern: str, resource: str, is_meant: bool
) -> None:
    assert Target(pattern).names(resource, "web.yaml") is is_meant


ALERTS = """\
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: rules}
spec:
  groups:
    - name: kubelet
      rules:
"""


def alerts(**waits: str) -> str:
    return ALERTS + "".join(
        f"        - alert: {name}\n          expr: {name} > 0\n          for: {wait}\n"
        for name, wait in waits.items()
    )


@pytest.mark.parametrize(
    ("upstream", "expected"),
    {
        "another one before": (
            alerts(New="1m", Pods="5m", Down="5m"),
            alerts(New="1m", Pods="30m", Down="5m"),
        ),
        "another order": (alerts(Down="5m", Pods="5m"), alerts(Down="5m", Pods="30m")),
        "deleted": (alerts(Down="5m"), None),
        "all others are new": (alerts(A="5m", B="5m", C="5m", Pods="5m"), None),
    }.values(),
)
def test_an_item_without_merge_key_is_protected_by_its_fields(
    upstream: str, expected: str | None
) -> None:
    local = alerts(Pods="30m", Down="15m").replace("15m", "15m" if expected is None else "1m")
    original = alerts(Pods="15m", Down="1m")
    path = "spec.groups[name=kubelet].rules[alert=Pods].for"
    merged = merge(original, upstream, local, protected=target(path))
    (rules,) = (group["rules"] for group in safe_load(merged.text)["spec"]["groups"])
    assert [rule["for"] for rule in rules if rule["alert"] == "Pods"] == ["30m"]
    if expected is not None:
        assert merged.text == expected
