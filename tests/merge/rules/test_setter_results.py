"""What kpt's `apply-setters` makes of values, recorded from runs of the function itself.

It was built from github.com/kptdev/krm-functions-catalog (`functions/go/apply-setters`) with kyaml
0.10.21. Each case is a field, the setters, and the field as the function left it.
"""

import json

import pytest
import yaml

from pkgupdate.errors import PackageError
from pkgupdate.functions.rendering import render
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.package.tree import MemoryTree
from tests.merge.helpers import merge

HEAD = "apiVersion: v1\nkind: X\nmetadata:\n  name: m\n"
TAG = " # kpt-set: ${name}:${tag}\n"
HOST = " # kpt-set: app.${stage}.${domain}.${tld}\n"
ENVS = " # kpt-set: ${envs}\n"
COUNT = " # kpt-set: ${count}\n"
NAME = " # kpt-set: ${name}\n"
TWO = " # kpt-set: ${x}-${y}\n"

RESULTS: list[tuple[str, dict[str, str], str]] = [
    (f"a: web:1{TAG}", {"name": "shop", "tag": "2"}, f"a: shop:2{TAG}"),
    (f"a: web:1{TAG}", {"tag": "2"}, f"a: web:2{TAG}"),
    (f"a: web:1{TAG}", {"name": ""}, f"a: :1{TAG}"),
    ("a: old # kpt-set: web:${tag}\n", {"tag": "2"}, "a: web:2 # kpt-set: web:${tag}\n"),
    (f"a: app.dev.example.com{HOST}", {"stage": "prod"}, f"a: app.prod.example.com{HOST}"),
    (f"a: a-b-c{TWO}", {"y": "d"}, f"a: a-b-d{TWO}"),
    (f"a: a-b-c{TWO}", {"x": "d"}, f"a: d-c{TWO}"),
    ("a: x-x # kpt-set: ${n}-${n}\n", {"n": "y"}, "a: y-y # kpt-set: ${n}-${n}\n"),
    (f"a: 3{COUNT}", {"count": "5"}, f"a: 5{COUNT}"),
    (f"a: '3'{COUNT}", {"count": "5"}, f"a: '5'{COUNT}"),
    (f"a: true{COUNT}", {"count": "false"}, f"a: false{COUNT}"),
    (f"a: 0.5{COUNT}", {"count": "500m"}, f"a: 500m{COUNT}"),
    (f"a: 1.9{COUNT}", {"count": "1.10"}, f"a: 1.10{COUNT}"),
    (f"a: web{NAME}", {"name": ""}, f'a: ""{NAME}'),
    (f"a: web{NAME}", {"name": "a: b"}, f"a: 'a: b'{NAME}"),
    (f"a: |-{NAME}  one\n  two\n", {"name": "x"}, f"a: |-{NAME}  x\n"),
    (f"a:\n  b: web{NAME}", {"name": "shop"}, f"a:\n  b: shop{NAME}"),
    (f"a:\n  - web{NAME}  - x\n", {"name": "shop"}, f"a:\n  - shop{NAME}  - x\n"),
    (f"a:{ENVS}  - dev\n", {"envs": "[prod, dev]"}, f"a:{ENVS}  - prod\n  - dev\n"),
    (f"a:{ENVS}  - dev\n", {"envs": "- prod\n- qa\n"}, f"a:{ENVS}  - prod\n  - qa\n"),
    (f"a: [dev, stage]{ENVS}", {"envs": "[prod]"}, f"a:{ENVS}  - prod\n"),
    (f"a: [dev, stage]{ENVS}", {"envs": ""}, f"a: []{ENVS}"),
]
NOT_ITS = [
    (f"a: web:1{TAG}", {"team": "x"}),
    (f"a:{ENVS}  - dev\n", {"other": "x"}),
    ("a: web #kpt-set: ${name}\n", {"name": "shop"}),
    ("# kpt-set: ${name}\na: web\n", {"name": "shop"}),
    ("a: web # kpt-set: name\n", {"name": "shop"}),
]
FAILS = [
    ("a: web # kpt-set: ${name}${tag}\n", {"name": "shop"}),
    (f"a: [x]{ENVS}", {"envs": "text"}),
    ("a: [x] # kpt-set: x-${envs}\n", {"envs": "[a]"}),
]


def substituted(field: str, setters: dict[str, str]) -> str:
    kptfile = (
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\npipeline:\n  mutators:\n"
        f"    - image: apply-setters:v0.2\n      configMap: {json.dumps(setters)}\n"
    )
    files = {"Kptfile": kptfile.encode(), "file.yaml": (HEAD + field).encode()}
    changes = {change.path: change.after for change in render(MemoryTree(files)).changes}
    after = changes.get("file.yaml")
    return after.content.decode().removeprefix(HEAD) if after else field


@pytest.mark.parametrize(("field", "setters", "expected"), RESULTS)
def test_substitutes_like_apply_setters(field: str, setters: dict[str, str], expected: str) -> None:
    assert yaml.safe_load(substituted(field, setters)) == yaml.safe_load(expected)


@pytest.mark.parametrize(("field", "setters", "expected"), RESULTS)
def test_a_substituted_value_is_not_an_edit(
    field: str, setters: dict[str, str], expected: str
) -> None:
    """So that it goes where upstream deletes it."""
    runs = [Setters(setters, setters)]
    merged = merge(f"{field}z: 1\n", "z: 1\n", f"{expected}z: 1\n", setters=runs)
    assert merged.summaries == ["applied derived a"]
    assert merged.text == "z: 1\n"


@pytest.mark.parametrize(("field", "setters"), NOT_ITS)
def test_skips_the_same_values_as_apply_setters(field: str, setters: dict[str, str]) -> None:
    assert substituted(field, setters) == field


@pytest.mark.parametrize(("field", "setters"), FAILS)
def test_fails_where_the_function_fails(field: str, setters: dict[str, str]) -> None:
    with pytest.raises(PackageError, match="apply-setters"):
        substituted(field, setters)
