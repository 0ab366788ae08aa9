"""The merged values against those of the installed kpt, on generated resources."""

import copy
import random
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.merge.helpers import merge, merge_kptfile
from tests.merge.kpt import kpt_merge, kpt_merge_kptfiles, without_kpt_changes
from tests.merge.trees import text, unordered
from tests.support.installed_kpt import needs_kpt

pytestmark = needs_kpt

Edit = Callable[[Any, random.Random], None]


def deployment(number: int) -> dict[str, Any]:
    container = {
        "name": "web",
        "image": "web:1",
        "args": ["serve", "--port=80"],
        "env": [{"name": n, "value": "0"} for n in "ABC"],
        "ports": [{"containerPort": 80, "protocol": "TCP"}],
        "resources": {"limits": {"cpu": "1", "memory": "1Gi"}},
    }
    side = {"name": "side", "image": "side:1", "env": [{"name": "A", "value": "0"}]}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": f"d{number}", "labels": {"app": "shop", "tier": "web"}},
        "spec": {
            "replicas": 1,
            "template": {
                "metadata": {"labels": {"app": "shop"}},
                "spec": {
                    "containers": [container, side],
                    "volumes": [{"name": "tmp", "emptyDir": {}}],
                    "tolerations": [{"key": "a", "operator": "Exists"}],
                },
            },
        },
    }


def custom(number: int) -> dict[str, Any]:
    return {
        "apiVersion": "demo.example.org/v1",
        "kind": "Cache",
        "metadata": {"name": f"c{number}", "annotations": {"a": "1", "b": "2"}},
        "spec": {
            "size": 1,
            "hosts": ["one", "two"],
            "nodes": [{"name": "n1", "cpu": 1}, {"name": "n2", "cpu": 1}],
            "deep": {"er": {"x": "1", "y": "2"}},
            "script": "one\ntwo\nthree\n",
        },
    }


def pod(resource: Any) -> Any:
    return resource["spec"]["template"]["spec"]


def value(draw: random.Random) -> str:
    return f"v{draw.randrange(100)}"


def new_container(r: Any, draw: random.Random) -> None:
    pod(r)["containers"].append({"name": value(draw), "image": "new:1"})


UNITS: list[Edit] = [
    lambda r, d: r["metadata"]["labels"].update(tier=value(d)),
    lambda r, d: r["metadata"]["labels"].update({value(d): value(d)}),
    lambda r, d: r["spec"].update(replicas=d.randrange(2, 50)),
    lambda r, d: pod(r)["containers"][0].update(image=value(d)),
    lambda r, d: pod(r)["containers"][0]["env"][0].update(value=value(d)),
    lambda r, d: pod(r)["containers"][0]["env"].append({"name": value(d), "value": value(d)}),
    lambda r, d: pod(r)["containers"][0]["resources"]["limits"].update(cpu=value(d)),
    lambda r, d: pod(r)["containers"][0].update(args=["serve", value(d)]),
    lambda r, d: pod(r)["volumes"].append({"name": value(d), "configMap": {"name": value(d)}}),
    lambda r, d: pod(r).update(tolerations=[{"key": value(d), "operator": "Exists"}]),
    lambda r, d: pod(r).update(serviceAccountName=value(d)),
    new_container,
]
CUSTOM_UNITS: list[Edit] = [
    lambda r, d: r["metadata"]["annotations"].update(a=value(d)),
    lambda r, d: r["spec"].update(size=d.randrange(2, 50)),
    lambda r, d: r["spec"].update(hosts=["one", value(d)]),
    lambda r, d: r["spec"].update(nodes=[{"name": "n1", "cpu": d.randrange(2, 50)}]),
    lambda r, d: r["spec"]["deep"]["er"].update(x=value(d)),
    lambda r, d: r["spec"]["deep"].update({value(d): {"z": "1"}}),
    lambda r, d: r["spec"].update(script=f"one\n{value(d)}\nthree\n"),
]
DELETIONS: list[Edit] = [
    lambda r, d: r["metadata"]["labels"].pop("app"),
    lambda r, d: pod(r)["containers"][0]["env"].pop(1),
    lambda r, d: pod(r)["containers"][0]["resources"]["limits"].pop("memory"),
]
CUSTOM_DELETIONS: list[Edit] = [
    lambda r, d: r["metadata"]["annotations"].pop("b"),
    lambda r, d: r["spec"]["deep"]["er"].pop("y"),
]
DELETIONS_OF_MAPS: list[Edit] = [
    lambda r, d: r["metadata"].pop("labels"),
    lambda r, d: pod(r)["containers"][0].pop("resources"),
]
ADDITIONS_TO_MAPS: list[Edit] = [
    lambda r, d: r["metadata"]["labels"].update(mine=value(d)),
    lambda r, d: pod(r)["containers"][0]["resources"]["limits"].update(gpu=value(d)),
]
DELETIONS_OF_WHAT_IS_EDITED: list[Edit] = [
    lambda r, d: r["metadata"]["labels"].pop("tier", None),
    lambda r, d: r["spec"].pop("replicas"),
    lambda r, d: pod(r)["containers"][0].pop("image"),
    lambda r, d: pod(r)["containers"][0]["resources"]["limits"].pop("cpu"),
]
CUSTOM_DELETIONS_OF_WHAT_IS_EDITED: list[Edit] = [
    lambda r, d: r["metadata"]["annotations"].pop("a"),
    lambda r, d: r["spec"].pop("size"),
    lambda r, d: r["spec"].pop("script"),
]


def case(number: int, *, collide: bool) -> tuple[str, str, str]:
    """Three resources; every unit is changed by upstream, by local, by neither (or by both).

    What is deleted are entries without maps or lists in them: see docs/kpt-compat.md.
    """
    draw = random.Random(number)
    is_custom = number % 3 == 0
    original = custom(number) if is_custom else deployment(number)
    upstream, local = copy.deepcopy(original), copy.deepcopy(original)

    def change(edits: list[Edit], choices: list[str]) -> None:
        for edit in edits:
            who = draw.choice(choices)
            if who in ("upstream", "both"):
                edit(upstream, draw)
            if who in ("local", "both"):
                edit(local, draw)

    one_side = ["none", "upstream", "local"]
    units = CUSTOM_UNITS if is_custom else UNITS
    change(units, [*one_side, "both", "both"] if collide else one_side)
    change(CUSTOM_DELETIONS if is_custom else DELETIONS, ["none", *one_side])
    if collide:
        edited = CUSTOM_DELETIONS_OF_WHAT_IS_EDITED if is_custom else DELETIONS_OF_WHAT_IS_EDITED
        change(edited, ["none", "none", *one_side])
    return text(original), text(upstream), text(local)


@pytest.mark.usefixtures("processes")
def test_merged_values_equal_those_of_kpt_without_collisions(tmp_path: Path) -> None:
    cases = [case(number, collide=False) for number in range(20)]
    for sides, expected in zip(cases, kpt_merge(tmp_path, cases), strict=True):
        merged = merge(*sides)
        assert not merged.collisions
        assert unordered(without_kpt_changes(merged.data)) == unordered(expected)


@pytest.mark.usefixtures("processes")
def test_compatible_mode_equals_kpt_where_both_sides_changed(tmp_path: Path) -> None:
    cases = [case(number, collide=True) for number in range(100, 130)]
    for sides, expected in zip(cases, kpt_merge(tmp_path, cases), strict=True):
        merged = merge(*sides, kpt_compat=True)
        assert without_kpt_changes(merged.data) == expected


@pytest.mark.usefixtures("processes")
def test_kpt_compat_keeps_additions_to_a_deleted_map(tmp_path: Path) -> None:
    cases = []
    for number in range(8):
        original, draw = deployment(number), random.Random(number)
        upstream, local = copy.deepcopy(original), copy.deepcopy(original)
        for delete, add in zip(DELETIONS_OF_MAPS, ADDITIONS_TO_MAPS, strict=True):
            delete(upstream, draw)
            add(local, draw)
        cases.append((text(original), text(upstream), text(local)))
    for sides, expected in zip(cases, kpt_merge(tmp_path, cases), strict=True):
        assert without_kpt_changes(merge(*sides, kpt_compat=True).data) == expected


_LIST = '"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key"'
_POD = '{"$ref":"#/definitions/io.k8s.api.core.v1.PodSpec"}'
KUSTOMIZE = "kustomize.config.k8s.io/v1beta1", "Kustomization"
CACHE = "demo.example.org/v1", "Cache"


def item(name: str, key: str = "name") -> str:
    return f"  - {key}: {name}\n    v: 1\n"


LISTS: dict[str, tuple[tuple[str, str], str, str, bool]] = {
    "generators of config maps": (KUSTOMIZE, "configMapGenerator:\n", "name", True),
    "generators of secrets": (KUSTOMIZE, "secretGenerator:\n", "name", True),
    "other lists of kustomize": (KUSTOMIZE, "images:\n", "name", False),
    "nothing known": (CACHE, "nodes:\n", "name", False),
    "schema beside": (CACHE, f'nodes: # {{{_LIST}:"id"}}\n', "id", True),
    "schema above": (CACHE, f'# {{{_LIST}:"id"}}\nnodes:\n', "id", True),
    "schema without strategy": (
        CACHE,
        'nodes: # {"type":"array","x-kubernetes-patch-merge-key":"id"}\n',
        "id",
        False,
    ),
    "schema by reference": (CACHE, f"spec: # {_POD}\n  containers:\n", "name", True),
    "no schema": (CACHE, "nodes: # {broken\n", "name", False),
}
"""Kind, the text above a list, the key of its items, and whether kpt merges it by that key."""


@pytest.mark.usefixtures("processes")
def test_lists_merge_by_the_keys_that_kpt_knows(tmp_path: Path) -> None:
    def resource(number: int, names: str) -> str:
        (version, kind), above, key, _ = [*LISTS.values()][number]
        head = f"apiVersion: {version}\nkind: {kind}\nmetadata:\n  name: n{number}\n"
        return head + above + "".join(item(name, key) for name in names)

    cases = [tuple(resource(i, names) for names in ("a", "au", "al")) for i in range(len(LISTS))]
    for (name, row), sides, expected in zip(
        LISTS.items(), cases, kpt_merge(tmp_path, cases), strict=True
    ):
        merged = merge(*sides, kpt_compat=True)
        assert unordered(without_kpt_changes(merged.data)) == unordered(expected), name
        assert ("l\n" in merged.text) is row[3], name


IMAGES = ["set-labels", "set-namespace", "apply-setters", "kubeval"]


def pipeline_case(number: int) -> tuple[str, str, str]:
    """Three Kptfiles whose functions all have names, or none has and no image repeats."""
    draw = random.Random(number)
    has_names = draw.random() < 0.5

    def function(image: str) -> dict[str, Any]:
        name = {"name": f"n-{image}"} if has_names else {}
        config = {"a": value(draw), "b": value(draw)}
        return {**name, "image": f"example.org/fn/{image}:v1", "configMap": config}

    original = [function(image) for image in IMAGES[:2]]
    upstream, local = copy.deepcopy(original), copy.deepcopy(original)
    for side, image in ((upstream, IMAGES[2]), (local, IMAGES[3])):
        for place, function_ in enumerate(side):
            if draw.random() < 0.5:
                function_["configMap"]["a" if side is upstream else "b"] = value(draw)
            if draw.random() < 0.3:
                function_["configMap"]["c"] = value(draw)
            if draw.random() < 0.3 and side is upstream:
                function_["image"] = function_["image"].replace("v1", f"v{2 + place}")
        if draw.random() < 0.5:
            side.append(function(image))
    return kptfile(number, original), kptfile(number, upstream), kptfile(number, local)


def kptfile(number: int, mutators: Any) -> str:
    head = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": {"name": f"s{number}"}}
    return text({**head, "pipeline": {"mutators": mutators}})


@pytest.mark.usefixtures("processes")
def test_pipelines_equal_those_of_kpt(tmp_path: Path) -> None:
    cases = [pipeline_case(number) for number in range(20)]
    for sides, expected in zip(cases, kpt_merge_kptfiles(tmp_path, cases), strict=True):
        assert merge_kptfile(*sides, is_root=False).data == expected
        assert merge_kptfile(*sides, is_root=False, kpt_compat=True).data == expected
