"""Strategic merge patches: examples, and properties checked on random resources."""

import copy
import json
import random
from typing import Any

import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st

from pkgupdate.errors import PatchConflict, PatchError
from pkgupdate.patch import strategic
from pkgupdate.patch.json_values import json_equal
from pkgupdate.patch.preconditions import require_key_unchanged, require_metadata_key_unchanged
from pkgupdate.schema import SchemaSet
from tests.support.seeds import rounds

from . import shapes

SCHEMAS = SchemaSet()
POD = SCHEMAS.for_resource("v1", "Pod")
DEPLOYMENT = SCHEMAS.for_resource("apps/v1", "Deployment")
SEEDS = st.integers(0, 2**32)


def pod(**spec: Any) -> dict[str, Any]:
    return {"spec": spec}


def named(*names: str) -> list[dict[str, Any]]:
    return [{"name": name} for name in names]


CREATED = {
    "nothing": (pod(a=1), pod(a=1), {}),
    "scalars": (pod(a=1, b=2, c=3), pod(a=1, b=3, d=4), pod(b=3, c=None, d=4)),
    "int against float against string": (
        pod(a=1, b=1, c=True),
        pod(a=1.0, b="1", c=1),
        pod(a=1.0, b="1", c=1),
    ),
    "a big number": (pod(a=2**63 - 2), pod(a=2**63 - 1), pod(a=2**63 - 1)),
    "items by key": (
        pod(containers=[{"name": "a", "image": "1"}, {"name": "b"}, {"name": "c"}]),
        pod(containers=[{"name": "c"}, {"name": "a", "image": "2"}, {"name": "d"}]),
        {
            "spec": {
                "containers": [
                    {"name": "a", "image": "2"},
                    {"name": "d"},
                    {"name": "b", "$patch": "delete"},
                ],
                "$setElementOrder/containers": named("c", "a", "d"),
            }
        },
    ),
    "order alone": (
        pod(containers=named("a", "b")),
        pod(containers=named("b", "a")),
        {"spec": {"$setElementOrder/containers": named("b", "a")}},
    ),
    "a list is added": (
        pod(containers=[]),
        pod(containers=named("a")),
        pod(containers=named("a")),
    ),
    "a list is removed": (
        pod(containers=named("a")),
        pod(containers=[]),
        pod(containers=[{"name": "a", "$patch": "delete"}]),
    ),
    "scalars as a set": (
        {"metadata": {"finalizers": ["b", "a", "c"]}},
        {"metadata": {"finalizers": ["d", "b"]}},
        {
            "metadata": {
                "finalizers": ["d"],
                "$deleteFromPrimitiveList/finalizers": ["a", "c"],
                "$setElementOrder/finalizers": ["d", "b"],
            }
        },
    ),
    "an unchanged set out of order": (
        {"metadata": {"finalizers": ["b", "a"]}},
        {"metadata": {"finalizers": ["b", "a"]}},
        {},
    ),
    "an atomic list": (
        pod(tolerations=[{"key": "a"}]),
        pod(tolerations=[{"key": "b"}]),
        pod(tolerations=[{"key": "b"}]),
    ),
    "an unknown field as a whole": (pod(), pod(nope={"a": 1}), pod(nope={"a": 1})),
    "equal inside an unknown field": (pod(nope={"a": 1}, b=1), pod(nope={"a": 1}), pod(b=None)),
    "retained keys of an item": (
        pod(volumes=[{"name": "a", "emptyDir": {}}]),
        pod(volumes=[{"name": "a", "hostPath": {"path": "/"}}]),
        {
            "spec": {
                "volumes": [
                    {
                        "hostPath": {"path": "/"},
                        "emptyDir": None,
                        "$retainKeys": ["hostPath", "name"],
                        "name": "a",
                    }
                ],
                "$setElementOrder/volumes": named("a"),
            }
        },
    ),
}


@pytest.mark.parametrize("name", CREATED)
def test_two_way_patch_is_created_and_applied(name: str) -> None:
    original, modified, patch = CREATED[name]
    before = copy.deepcopy((original, modified))
    assert json_equal(strategic.create_two_way(original, modified, POD), patch)
    assert json_equal(strategic.apply(original, patch, POD), modified)
    assert json_equal([original, modified], list(before))


def test_retain_keys_directive_applies_to_a_map() -> None:
    original = {"spec": {"strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 1}}}}
    modified = {"spec": {"strategy": {"type": "Recreate"}}}
    patch = strategic.create_two_way(original, modified, DEPLOYMENT)
    assert patch == {
        "spec": {"strategy": {"type": "Recreate", "rollingUpdate": None, "$retainKeys": ["type"]}}
    }
    assert strategic.apply(original, patch, DEPLOYMENT) == modified


def test_delete_from_primitive_list_applies_to_an_atomic_list() -> None:
    """`args` has no merge strategy, but kubectl honours the directive."""
    original = pod(containers=[{"name": "web", "args": ["a", "b", "c"]}])
    patch = pod(containers=[{"name": "web", "$deleteFromPrimitiveList/args": ["b"]}])
    expected = pod(containers=[{"name": "web", "args": ["a", "c"]}])
    assert strategic.apply(original, patch, POD) == expected


ERRORS = {
    "unknown field": (pod(nope={"a": 1}), pod(nope={"a": 2}), "patch-unknown-field", "spec.nope"),
    "unknown list": (pod(nope=[1]), pod(nope=[2]), "patch-unknown-field", "spec.nope"),
    "no merge key": (
        pod(containers=named("a")),
        pod(containers=[{"image": "a"}]),
        "patch-merge-key",
        "spec.containers",
    ),
    "list of lists": (
        pod(containers=[[1]]),
        pod(containers=[[2]]),
        "patch-list-of-lists",
        "spec.containers",
    ),
    "mixed list": (
        pod(containers=named("a")),
        pod(containers=["a"]),
        "patch-mixed-list",
        "spec.containers",
    ),
}


@pytest.mark.parametrize("name", ERRORS)
def test_errors_include_the_path(name: str) -> None:
    original, modified, code, path = ERRORS[name]
    with pytest.raises(PatchError) as caught:
        strategic.create_two_way(original, modified, POD)
    assert (caught.value.code, caught.value.where.path) == (code, path)


def test_an_order_that_contradicts_the_patch_shows_both() -> None:
    patch = {
        "spec": {
            "containers": [{"name": "b", "image": "secret"}, {"name": "a"}],
            "$setElementOrder/containers": named("a", "b"),
        }
    }
    with pytest.raises(PatchError) as caught:
        strategic.apply(pod(containers=named("a", "b")), patch, POD)
    assert caught.value.code == "patch-order"
    assert "patch list: [b, a]" in caught.value.why
    assert "$setElementOrder: [a, b]" in caught.value.why
    assert "secret" not in str(caught.value)


def test_violated_precondition_is_an_error() -> None:
    original, modified = (
        {"kind": kind, "metadata": {"name": kind, "labels": {"a": kind}}} for kind in ("A", "B")
    )
    for condition in (require_key_unchanged("kind"), require_metadata_key_unchanged("name")):
        with pytest.raises(PatchError, match="violates a precondition") as caught:
            strategic.create_two_way(original, modified, POD, [condition])
        assert caught.value.code == "patch-precondition"
    strategic.create_two_way(
        original,
        modified,
        POD,
        [require_key_unchanged("spec"), require_metadata_key_unchanged("uid")],
    )


class TestThreeWay:
    ORIGINAL = pod(
        containers=[{"name": "web", "image": "1", "env": [{"name": "A", "value": "1"}]}],
        nodeSelector={"zone": "a", "old": "x"},
        hostNetwork=True,
    )
    LIVE = pod(
        containers=[
            {"name": "injected", "image": "proxy"},
            {
                "name": "web",
                "image": "1",
                "imagePullPolicy": "Always",
                "env": [{"name": "A", "value": "1"}, {"name": "Z", "value": "z"}],
            },
        ],
        nodeSelector={"zone": "a", "old": "x", "server": "y"},
        hostNetwork=True,
        dnsPolicy="ClusterFirst",
    )
    MODIFIED = pod(
        containers=[{"name": "web", "image": "2", "env": [{"name": "B", "value": "2"}]}],
        nodeSelector={"zone": "b"},
    )

    def test_three_way_keeps_live_only_fields(self) -> None:
        patch = strategic.create_three_way(self.ORIGINAL, self.MODIFIED, self.LIVE, POD)
        assert strategic.apply(self.LIVE, patch, POD) == pod(
            containers=[
                {"name": "injected", "image": "proxy"},
                {
                    "name": "web",
                    "image": "2",
                    "imagePullPolicy": "Always",
                    "env": [{"name": "Z", "value": "z"}, {"name": "B", "value": "2"}],
                },
            ],
            nodeSelector={"zone": "b", "server": "y"},
            dnsPolicy="ClusterFirst",
        )

    def test_three_way_refuses_to_overwrite_live_changes(self) -> None:
        live = copy.deepcopy(self.LIVE)
        live["spec"]["containers"][1]["image"] = "3"
        strategic.create_three_way(self.ORIGINAL, self.MODIFIED, live, POD)
        with pytest.raises(PatchConflict) as caught:
            strategic.create_three_way(self.ORIGINAL, self.MODIFIED, live, POD, overwrite=False)
        assert caught.value.code == "patch-conflict"
        assert "spec.containers[name=web].image" in caught.value.why

    def test_no_conflict_where_only_the_desired_object_changed(self) -> None:
        live = copy.deepcopy(self.ORIGINAL)
        live["spec"]["nodeSelector"]["server"] = "y"
        strategic.create_three_way(self.ORIGINAL, self.MODIFIED, live, POD, overwrite=False)

    def test_a_deletion_of_a_live_change_is_a_conflict(self) -> None:
        live = copy.deepcopy(self.ORIGINAL)
        live["spec"]["nodeSelector"]["old"] = "y"
        with pytest.raises(PatchConflict):
            strategic.create_three_way(self.ORIGINAL, self.MODIFIED, live, POD, overwrite=False)


def random_versions(seed: int) -> tuple[Any, Any, Any, Any]:
    rng = random.Random(seed)
    api_version, kind = rng.choice(list(shapes.KINDS))
    shape = shapes.root_shape(shapes.KINDS[api_version, kind])
    original = shapes.resource(rng, api_version, kind)
    modified, current = (
        shapes.complete(shapes.changed(rng, original, shape), api_version, kind) for _ in range(2)
    )
    return original, modified, current, SCHEMAS.for_resource(api_version, kind)


@pytest.mark.integration
@settings(max_examples=rounds(300, default=75), deadline=None)
@given(SEEDS)
def test_created_patch_reproduces_the_modified_resource(seed: int) -> None:
    original, modified, _, schema = random_versions(seed)
    patch = strategic.create_two_way(original, modified, schema)
    assert json_equal(strategic.apply(original, patch, schema), modified)
    assert strategic.create_two_way(modified, modified, schema) == {}


@pytest.mark.integration
@settings(max_examples=rounds(200, default=50), deadline=None)
@given(SEEDS)
def test_three_way_equals_two_way_if_live_equals_original(seed: int) -> None:
    original, modified, _, schema = random_versions(seed)
    patch = strategic.create_three_way(original, modified, original, schema)
    assert json_equal(strategic.apply(original, patch, schema), modified)


def lost(live: Any, original: Any, modified: Any, result: Any) -> list[str]:
    """Keys that only the live object has and the result has lost, in maps on all sides."""
    if not all(isinstance(side, dict) for side in (live, original, modified, result)):
        return []
    found = [
        key for key in live if key not in original and key not in modified and key not in result
    ]
    for key in live.keys() & original.keys() & modified.keys() & result.keys():
        if key not in ("strategy", "updateStrategy"):  # patched with $retainKeys
            found += lost(live[key], original[key], modified[key], result[key])
    return found


@settings(max_examples=rounds(200, default=50), deadline=None)
@given(SEEDS)
def test_three_way_keeps_live_fields_and_sets_desired_ones(seed: int) -> None:
    original, modified, current, schema = random_versions(seed)
    patch = strategic.create_three_way(original, modified, current, schema)
    result = strategic.apply(current, patch, schema)
    assert lost(current, original, modified, result) == []
    # Kubernetes adds an item as the patch has it, where the live object lost it: directives too.
    assume("$retainKeys" not in json.dumps(result))
    again = strategic.create_three_way(modified, modified, result, schema)
    assert json_equal(strategic.apply(result, again, schema), result)


@pytest.mark.slow
def test_work_is_linear_in_the_number_of_items(calls) -> None:
    def there_and_back(count: int):
        names = [f"v{i}" for i in range(count)]
        random.Random(1).shuffle(names)
        live = pod(containers=[{"name": name, "image": "1"} for name in names])
        wanted = [name for i, name in enumerate(names) if i % 7]
        random.Random(2).shuffle(wanted)
        modified = pod(containers=[{"name": name, "image": "2"} for name in wanted])

        def work() -> None:
            patch = strategic.create_two_way(live, modified, POD)
            assert json_equal(strategic.apply(live, patch, POD), modified)

        return work

    assert calls(there_and_back(4000)) < 2.3 * calls(there_and_back(2000))
