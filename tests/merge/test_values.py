"""Merging fields, node types, nulls, strings, mutually exclusive fields and anchors."""

from functools import cache
from itertools import product

import pytest
import yaml

from pkgupdate.errors import DocumentError
from pkgupdate.merge.policy import OnConflict
from tests.merge.helpers import merge

POD = "apiVersion: v1\nkind: Pod\nspec:\n  volumes:\n  - name: t\n    "
UNIONS = ("emptyDir: {}\n", "secret: {secretName: s}\n", "hostPath: {path: /}\n")

CASES = {
    "kind changed by upstream": ("a: x\n", "a: {k: 1}\n", "a: x\n", "a: {k: 1}\n", ["applied"]),
    "kind changed by local": ("a: x\n", "a: x\n", "a: [1]\n", "a: [1]\n", ["kept"]),
    "kind changed by both": ("a: x\n", "a: {k: 1}\n", "a: [1]\n", "a: {k: 1}\n", ["collision"]),
    "scalar becomes a map on both sides": (
        "a: x\n",
        "a: {k: 1, u: 1}\n",
        "a: {k: 1, l: 1}\n",
        "a: {k: 1, l: 1, u: 1}\n",
        ["agreed", "kept", "applied"],
    ),
    "null clears a field": (
        "a: 1\nb: 1\n",
        "a: null\nb: 1\n",
        "a: 1\nb: 2\n",
        "a: null\nb: 2\n",
        None,
    ),
    "null stays null": ("a:\nb: 1\n", "a:\nb: 2\n", "a:\nb: 1\n", "a:\nb: 2\n", ["applied"]),
    "null and absent differ": ("a: 1\n", "a:\n", "{}\n", "{}\n", ["collision"]),
    "type changes, text does not": ("a: 1\n", 'a: "1"\n', "a: 1\n", 'a: "1"\n', ["applied"]),
    "empty map is a value": (
        "a: {k: 1}\nb: 1\n",
        "b: 1\n",
        "a: {}\nb: 1\n",
        "a: {}\nb: 1\n",
        ["collision"],
    ),
    "last field is deleted": ("a: {k: 1}\n", "a: {}\n", "a: {k: 1}\n", "a: {}\n", ["applied"]),
    "lines collide": (
        "a: |\n  1\n  2\n  3\n",
        "a: |\n  u\n  2\n  3\n",
        "a: |\n  l\n  2\n  3x\n",
        "a: |\n  u\n  2\n  3x\n",
        ["collision"],
    ),
    "deleted lines against edited ones": (
        "a: |\n  1\n  2\n  3\n",
        "a: |\n  1\n  3\n",
        "a: |\n  1\n  2x\n  3\n",
        "a: |\n  1\n  2x\n  3\n",
        ["collision"],
    ),
    "strings of one line": ("a: x y\n", "a: x z\n", "a: w y\n", "a: x z\n", ["collision"]),
    "compact JSON": (
        """a: '{"x":1,"y":[1,2]}'\n""",
        """a: '{"x":2,"y":[1,2]}'\n""",
        """a: '{"x":1,"y":[1,2,3]}'\n""",
        """a: '{"x":2,"y":[1,2,3]}'\n""",
        ["applied"],
    ),
    "indented JSON": (
        'a: |\n  {\n    "x": 1,\n    "y": 2\n  }\n',
        'a: |\n  {\n    "x": 1,\n    "y": 2,\n    "z": 3\n  }\n',
        'a: |\n  {\n    "x": 5,\n    "y": 2\n  }\n',
        'a: |\n  {\n    "x": 5,\n    "y": 2,\n    "z": 3\n  }\n',
        ["applied"],
    ),
    "JSON that collides": ("a: '[1]'\n", "a: '[2]'\n", "a: '[3]'\n", "a: '[2]'\n", ["collision"]),
    "one union member replaces a different one": (
        *(POD + m for m in (*UNIONS, UNIONS[1])),
        ["collision"],
    ),
    "union changed on one side": (
        *(POD + UNIONS[i] for i in (0, 1, 0, 1)),
        ["applied", "applied"],
    ),
    "alias keeps following": (
        "a: &x 1\nb: *x\n",
        "a: &x 2\nb: *x\n",
        "a: &x 1\nb: *x\nc: *x\n",
        "a: &x 2\nb: *x\nc: *x\n",
        ["applied", "kept"],
    ),
    "alias replaced by its value": (
        "a: &x {k: 1}\nb: *x\n",
        "a: &x {k: 2}\nb: {k: 1}\n",
        "a: &x {k: 1}\nb: *x\n",
        "a: &x {k: 2}\nb: {k: 1}\n",
        ["applied", "applied"],
    ),
    "alias for a value that is literal on both other sides": (
        "a: 1\nb: 1\n",
        "a: &x 1\nb: *x\n",
        "a: 1\nb: 1\nc: 1\n",
        "a: &x 1\nb: *x\nc: 1\n",
        ["applied", "kept"],
    ),
    "alias expanded locally": (
        "a: &x 1\nb: *x\n",
        "a: &x 2\nb: *x\n",
        "a: 1\nb: 1\n",
        "a: &x 2\nb: *x\n",
        ["applied", "applied"],
    ),
    "anchor in a different place": (
        "a: &x 1\nb: *x\n",
        "c: &x 2\nb: *x\n",
        "a: &x 1\nb: *x\n",
        "c: &x 2\nb: *x\n",
        ["applied", "applied", "applied"],
    ),
    "alias to a value that changed locally": (
        "a: &x 1\nb: 1\n",
        "a: &x 1\nb: *x\nc: {d: *x}\n",
        "a: &x 5\nb: 1\n",
        "a: &x 5\nb: *x\nc: {d: *x}\n",
        ["kept", "applied", "applied"],
    ),
    "one more map to merge": (
        "a: &a {k: 1}\nb: {l: 1}\nc:\n  <<: *a\n",
        "a: &a {k: 1}\nb: &b {l: 1}\nc:\n  <<: [*a, *b]\n",
        "a: &a {k: 2}\nb: {l: 2}\nc:\n  <<: *a\n",
        "a: &a {k: 2}\nb: &b {l: 2}\nc:\n  <<: [*a, *b]\n",
        ["kept", "kept", "applied"],
    ),
    "anchor moved to a different key": (
        "a: &x {k: 1}\nb: *x\n",
        "b: &x {k: 1}\na: *x\n",
        "a: &x {k: 2}\nb: *x\n",
        "a: &x {k: 2}\nb: *x\n",
        ["kept"],
    ),
    "alias expanded upstream": (
        "a: &x 1\nb: *x\n",
        "a: &x 1\nb: 1\n",
        "a: &x 1\nb: *x\nc: 1\n",
        "a: &x 1\nb: 1\nc: 1\n",
        ["applied", "kept"],
    ),
    "different alias of equal value": (
        "a: &x 1\nb: &y 1\nc: *x\n",
        "a: &x 1\nb: &y 1\nc: *y\n",
        "a: &x 1\nb: &y 2\nc: *x\n",
        "a: &x 1\nb: &y 2\nc: *y\n",
        ["kept", "applied"],
    ),
    "different alias, the first one's value changed locally": (
        "a: &x 1\nb: &y 1\nc: *x\n",
        "a: &x 1\nb: &y 1\nc: *y\n",
        "a: &x 2\nb: &y 1\nc: *x\n",
        "a: &x 2\nb: &y 1\nc: *y\n",
        ["kept", "applied"],
    ),
    "zero without its sign": ("a: -0.0\n", "a: 0.0\n", "a: -0.0 # v\n", "a: 0.0 # v\n", None),
    "infinity respelled": ("a: .inf\n", "a: .Inf\n", "a: .inf # v\n", "a: .Inf # v\n", None),
    "number respelled": ("a: 3.1\n", "a: 3.10\n", "a: 3.1 # v\n", "a: 3.10 # v\n", None),
    "number that a function respelled": (
        "a: 0644\nb: 1.0\nc: 0644\nd: 0644\n",
        "a: 0600\nb: 0.75\nc: 0644\nd: 0600\n",
        "a: 420\nb: 1\nc: 420\nd: 644\n",
        "a: 0600\nb: 0.75\nc: 420\nd: 0600\n",
        ["applied", "applied", "collision"],
    ),
    "version that is the same number": (
        "a: 1.10\n",
        "a: 1.11\n",
        "a: 1.1\n",
        "a: 1.11\n",
        ["collision"],
    ),
    "number respelled by both": (
        "a: 12e5\nb: 010\n",
        "a: 120e4\nb: 8\n",
        "a: 1.2e6\nb: 8\n",
        "a: 120e4\nb: 8\n",
        ["collision", "agreed"],
    ),
    "no original": (None, "a: 1\nb: 2\n", "a: 1\nb: 3\n", "a: 1\nb: 2\n", ["agreed", "collision"]),
    "only comments locally": ("", "a: 1\n", "# hi\n", "# hi\na: 1\n", ["applied"]),
    "root is a scalar": ("1\n", "2\n", "3\n", "2\n", ["collision"]),
    "keys that are no strings": (
        "1: a\ntrue: b\n",
        "1: c\ntrue: b\n",
        "1: a\ntrue: d\n",
        "1: c\ntrue: d\n",
        None,
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", CASES)
def test_field_merge_gives_the_expected_text(name: str) -> None:
    original, upstream, local, expected, kinds = CASES[name]
    merged = merge(original, upstream, local)
    assert merged.text == expected
    if kinds is not None:
        assert [d.kind for d in merged.decisions] == kinds


@pytest.mark.parametrize(
    ("who", "upstream", "local", "expected"),
    [
        (OnConflict.UPSTREAM, "a: {x: 2}\nb: 1\n", "b: 1\n", "a: {x: 2}\nb: 1\n"),
        (OnConflict.UPSTREAM, "b: 1\n", "a: {x: 2}\nb: 1\n", "b: 1\n"),
        (OnConflict.LOCAL, "a: {x: 2}\nb: 1\n", "a: {x: 3}\nb: 1\n", "a: {x: 3}\nb: 1\n"),
        (OnConflict.RULES, "a: {x: 2}\nb: 1\n", "a: {x: 3}\nb: 1\n", "a: {x: 2}\nb: 1\n"),
    ],
)
def test_one_side_wins_every_collision(who, upstream, local, expected) -> None:
    merged = merge("a: {x: 1}\nb: 1\n", upstream, local, on_conflict=who)
    assert merged.text == expected
    assert [d.kind for d in merged.decisions] == ["collision"]


def test_exclusive_fields_name_the_alternatives() -> None:
    merged = merge(*(POD + member for member in UNIONS))
    assert merged.summaries == ["collision exclusive spec.volumes[name=t]"]
    assert merged.decisions[0].note == "emptyDir vs hostPath vs secret"


def test_local_side_can_win_mutually_exclusive_fields() -> None:
    sides = [POD + member for member in UNIONS]
    assert merge(*sides, on_conflict=OnConflict.LOCAL).text == sides[2]


STRATEGY = "apiVersion: apps/v1\nkind: Deployment\nspec:\n  strategy: "
BUDGET = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec: "
BINDING = "apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nroleRef: "
AUTOSCALER = (
    "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nspec:\n  metrics:\n"
    "  - type: Resource\n    resource:\n      name: cpu\n      target: "
)


@pytest.mark.parametrize(
    ("head", "original", "upstream", "local", "expected", "note"),
    [
        (
            STRATEGY,
            "{type: RollingUpdate}",
            "{type: RollingUpdate, rollingUpdate: {maxSurge: 1}}",
            "{type: Recreate}",
            "{type: Recreate}",
            "RollingUpdate vs Recreate",
        ),
        (
            STRATEGY,
            "{rollingUpdate: {maxSurge: 1}}",
            "{type: Recreate}",
            "{rollingUpdate: {maxSurge: 2}}",
            "{type: Recreate}",
            "RollingUpdate vs Recreate",
        ),
        (
            STRATEGY,
            "{rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}",
            "{type: RollingUpdate, rollingUpdate: {maxSurge: 2, maxUnavailable: 1}}",
            "{rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}",
            "{type: RollingUpdate, rollingUpdate: {maxSurge: 2, maxUnavailable: 0}}",
            None,
        ),
        (
            BUDGET,
            "{selector: {}}",
            "{selector: {}, maxUnavailable: 1}",
            "{selector: {}, minAvailable: 2}",
            "{selector: {}, maxUnavailable: 1}",
            "minAvailable vs maxUnavailable",
        ),
        (
            BINDING,
            "{kind: Role, name: view}",
            "{kind: ClusterRole, name: view}",
            "{kind: Role, name: admin}",
            "{kind: ClusterRole, name: view}",
            "kind and name",
        ),
        (
            AUTOSCALER,
            "{type: Utilization, averageUtilization: 80}",
            "{type: AverageValue, averageValue: 100m}",
            "{type: Utilization, averageUtilization: 60}",
            "{type: AverageValue, averageValue: 100m}",
            "Utilization vs AverageValue",
        ),
    ],
)
def test_merge_never_mixes_fields_that_kubernetes_rejects(
    head: str, original: str, upstream: str, local: str, expected: str, note: str | None
) -> None:
    merged = merge(*(f"{head}{side}\n" for side in (original, upstream, local)))
    assert merged.text == f"{head}{expected}\n"
    assert [d.note for d in merged.collisions] == ([note] if note else [])


SECRET = "apiVersion: v1\nkind: Secret\n"


def test_upstream_placeholder_does_not_replace_a_secret_value() -> None:
    """Kubernetes takes `stringData` before `data`."""
    sides = (
        SECRET + "data:\n  p: eHh4\n",
        SECRET + "stringData:\n  p: xxx\n  q: xxx\n",
        SECRET + "data:\n  p: cmVhbA==\n",
    )
    merged = merge(*sides)
    assert yaml.safe_load(merged.text) == {
        **yaml.safe_load(sides[2]),
        "stringData": {"q": "xxx"},
    }
    assert "withheld secret stringData.p" in merged.summaries
    assert yaml.safe_load(merge(*sides, keep_secrets=False).text)["stringData"]["p"] == "xxx"
    unedited = merge(sides[0], sides[1], sides[0])
    assert yaml.safe_load(unedited.text) == yaml.safe_load(sides[1])


def test_duplicate_key_is_tolerated_where_no_merge_is_needed() -> None:
    merged = merge(
        "a: 1\nb: {c: 1, c: 2}\n", "a: 2\nb: {c: 1, c: 2}\n", "a: 1\nz: 1\nb: {c: 1, c: 2}\n"
    )
    assert merged.text == "a: 2\nz: 1\nb: {c: 1, c: 2}\n"


def test_duplicate_key_in_a_map_changed_by_both_sides_is_an_error() -> None:
    with pytest.raises(DocumentError) as caught:
        merge("b: {c: 1, c: 2}\n", "b: {c: 1, c: 3}\n", "a: 1\nb: {c: 4, c: 2}\n")
    assert caught.value.code == "duplicate-key"
    assert str(caught.value.where) == "file.yaml:2 resource b"
    assert "'c'" in caught.value.what


def test_deeply_nested_documents_merge() -> None:
    def deep(value: str) -> str:
        return "{a: " * 120 + value + "}" * 120 + "\n"

    merged = merge(deep("[1, 2]"), deep("[1, 3]"), deep("[0, 2]"))
    assert merged.text == deep("[0, 3]")


TYPES = {  # original, upstream, local, merged, decision
    "quotes added upstream": ("3", "'3'", "5", "'5'", "applied type"),
    "quotes added locally": ("3", "5", "'3'", "'5'", "applied type"),
    "quotes added locally, all upstream": ("3", '"5"', "'3'", "'5'", "applied type"),
    "quotes added upstream, all locally": ("3", '"3"', "'5'", "'5'", "kept type"),
    "quotes removed upstream": ('"3"', "3", '"5"', "5", "applied type"),
    "a fraction is a number, too": ('"1.5"', "1.5", '"2"', "2", "applied type"),
    "a word is not a number": ('"80"', "80", "http", "80", "collision edit-edit"),
    "number formatting": ("1.10", '"1.10"', "1.20", '"1.20"', "applied type"),
    "boolean": ("true", '"true"', "no", '"no"', "applied type"),
    "nothing": ("", '""', "shop", "shop", "kept type"),
    "tag": ("3", '"3"', "!Ref 5", '"3"', "collision edit-edit"),
    "number of YAML 1.1": ("22:22", '"22:22"', "23:30", '"23:30"', "applied type"),
    "empty, and off locally": ("", '""', "false", "false", "kept type"),
    "null as a word": ("null", '""', "5", "5", "kept type"),
    "null, reformatted locally": ("null", "5", '""', "5", "collision edit-edit"),
    "null locally": ("1.10", '"1.10"', "~", "~", "kept type"),
    "null upstream": ("1.10", "~", '"1.10"', "~", "collision edit-edit"),
    "off locally": ("10", '"10"', "false", "false", "kept type"),
    "off upstream": ("10", "false", '"10"', "false", "collision edit-edit"),
    "boolean of YAML 1.1": ("yes", "true", "no", "no", "kept type"),
}


@pytest.mark.parametrize("name", TYPES)
def test_type_change_merges_with_a_value_change(name: str) -> None:
    *versions, merged, decision = TYPES[name]
    result = merge(*(f"a: {value}\n" for value in versions))
    assert (result.text, result.summaries) == (f"a: {merged}\n", [f"{decision} a"])


SPELLED = ("", "~", '""', "true", '"true"', "no", "1", '"1"', "1.10", '"1.10"', "22:22")


@pytest.mark.integration
def test_merge_invents_no_values() -> None:
    @cache
    def read(text: str) -> str:
        return repr(yaml.safe_load(f"a: {text}"))

    for versions in product(SPELLED, repeat=3):
        original, upstream, local = versions
        result = merge(*(f"a: {value}\n" for value in versions))
        merged = result.text.removeprefix("a:").strip()
        if read(merged) not in map(read, versions):
            requoted = {side.strip('"') for side in (upstream, local) if side != original}
            assert result.summaries == ["applied type a"], versions
            assert requoted == {original.strip('"'), merged.strip('"')}, versions
            assert not {"null", "~", ""} & {*versions}, versions
