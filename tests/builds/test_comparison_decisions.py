"""What follows from a build's outputs. `test_comparison.py` has kustomize's real ones."""

import json

import pytest

from pkgupdate.builds.comparison import BuildComparison, BuildVersion, ChangedCrds
from pkgupdate.builds.local_patches import values_at
from pkgupdate.builds.resources import Layers
from pkgupdate.merge.policy import Policy
from pkgupdate.package.checks.deployers import Deployers
from pkgupdate.package.model.manifests import split_manifests
from tests.package.support import resource


def pod(**spec):
    return split_manifests("web.yaml", resource("web", f"spec: {json.dumps(spec)}\n", kind="Pod"))


def version(source, built):
    return BuildVersion(built, Layers([source]), Layers([source]))


def comparison(sources, outputs, upstreams=(), unedited=None, patches=None, layers=()):
    before, after = map(version, sources, outputs)
    original = sources[0] if unedited is None else unedited
    return BuildComparison(
        "live", before, after, lambda: upstreams, lambda _: original, patches, False, lambda: layers
    )


def messages(compared):
    return [w.message.removeprefix("the build of live ") for w in compared.override_warnings()]


@pytest.mark.parametrize(
    ("upstreams", "expected"),
    [
        pytest.param((), ["no longer overrides this"], id="no override of upstream's"),
        pytest.param(pod(priority=1), ["no longer overrides this"], id="of a different field"),
        pytest.param(pod(priority=7), ["no longer overrides this"], id="with a different value"),
        pytest.param(pod(priority=9), [], id="the same override"),
    ],
)
def test_a_lost_override_is_reported_unless_it_was_upstreams(upstreams, expected):
    sources, outputs = (pod(priority=1),) * 2, (pod(priority=9), pod(priority=1))
    assert messages(comparison(sources, outputs, upstreams)) == expected


@pytest.mark.parametrize(("selector", "count"), [({"zone": "own"}, 0), ({"zone": "a"}, 1)])
def test_a_new_entry_is_hidden_by_upstream_if_its_build_has_the_same_map(selector, count):
    sources = pod(nodeSelector={"zone": "a"}), pod(nodeSelector={"zone": "a", "disk": "ssd"})
    outputs = (pod(nodeSelector={"zone": "own"}),) * 2
    warnings = comparison(sources, outputs, pod(nodeSelector=selector)).override_warnings()
    assert [w.path for w in warnings] == [("spec", "nodeSelector", "disk")] * count


def test_upstreams_lost_override_is_not_reported_beside_an_own_one():
    sources = (pod(priority=1, hostname="a"),) * 2
    outputs = pod(priority=9, hostname="own"), pod(priority=1, hostname="own")
    assert messages(comparison(sources, outputs, pod(priority=9, hostname="a"))) == []


def test_only_the_field_that_loses_its_override_is_reported():
    sources = (pod(priority=1, hostname="a"),) * 2
    outputs = pod(priority=9, hostname="a"), pod(priority=1, hostname="b")
    assert messages(comparison(sources, outputs)) == ["no longer overrides this"]


class PatchesThatSet:
    def __init__(self, priority):
        self._priority = priority

    def kept_values(self, _versions):
        return set(values_at(("spec", "priority"), self._priority))


@pytest.mark.parametrize(
    ("patches", "count"), [(PatchesThatSet(9), 1), (PatchesThatSet(5), 0), (None, 0)]
)
def test_a_replaced_value_is_reported_if_a_local_patch_still_sets_it(patches, count):
    sources, outputs = (pod(priority=1),) * 2, (pod(priority=9), pod(priority=2))
    found = messages(comparison(sources, outputs, patches=patches))
    assert found == ["now overrides the value of a local patch"] * count


def web(names, **more):
    env = [{"name": name, "value": "x"} for name in names]
    containers = [{"name": "web", "image": "web:1", "env": env, **more}]
    body = f"spec: {json.dumps({'template': {'spec': {'containers': containers}}})}\n"
    return split_manifests("web.yaml", resource("web", body, kind="Deployment", version="apps/v1"))


def checks(compared):
    crds = ChangedCrds([], [])
    warnings = compared.resource_warnings(
        compared.before.built, crds, Policy(), lambda _: Deployers()
    )
    return [warning.check for warning in warnings]


@pytest.mark.parametrize(
    ("original", "local", "merged", "layers", "is_reported"),
    [
        pytest.param("A", "A", "AB", [], True, id="an overlay repeats it"),
        pytest.param("A", "A", "AB", ["AB"], True, id="an overlay of upstream's base"),
        pytest.param("A", "A", "ABB", [], False, id="the file repeats it"),
        pytest.param("A", "A", "AB", ["ABB"], False, id="upstream's patch repeats its own"),
        pytest.param("A", "AB", "AB", ["ABB"], True, id="upstream's patch repeats a local one"),
    ],
)
def test_a_repeated_variable_belongs_to_who_repeats_it(
    original, local, merged, layers, is_reported
):
    sources, outputs = (web(local), web(merged)), (web("AB"), web("ABB"))
    compared = comparison(sources, outputs, unedited=web(original), layers=[*map(web, layers)])
    assert checks(compared) == ["invalid-combination"] * is_reported


def test_a_repeated_variable_of_a_resource_without_a_file_is_reported():
    assert checks(comparison(([], []), (web("AB"), web("ABB")))) == ["invalid-combination"]


def test_a_repeated_variable_of_the_file_excuses_no_other_violation():
    limits = {"requests": {"cpu": "2"}, "limits": {"cpu": "1"}}
    sources, outputs = (web("AB"), web("ABB")), (web("AB"), web("ABB", resources=limits))
    assert checks(comparison(sources, outputs)) == ["invalid-combination"]


@pytest.mark.parametrize(
    ("new_flags", "problem"),
    [
        (["--port=80", "--login"], "lacks upstream's new item"),
        (["--port=90"], "keeps upstream's old value of this flag"),
    ],
)
def test_a_replaced_list_says_what_it_misses(new_flags, problem):
    sources = web("", args=["--port=80"]), web("", args=new_flags)
    outputs = (web("", args=["--port=80", "--own"]),) * 2
    expected = f"{problem}, since a patch replaces the whole list"
    assert messages(comparison(sources, outputs)) == [expected]


def settings(data, name="settings"):
    return split_manifests("web.yaml", resource(name, f"data: {data}\n", kind="ConfigMap"))


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        pytest.param(settings("{a: x}"), settings("{a: 'x'} # note"), False, id="formatting"),
        pytest.param(settings("{a: x}"), settings("{a: z}"), True, id="a value"),
        pytest.param(settings("{a: x}"), [*settings("{a: x}"), *pod()], True, id="a new resource"),
        pytest.param(settings("{a: x, a: x}"), settings("{a: x}"), True, id="a repeated key"),
    ],
)
def test_formatting_changes_no_data(before, after, expected):
    assert comparison((before, after), (before, after)).changes_data is expected


@pytest.mark.parametrize(
    ("upstreams", "is_reported"),
    [
        pytest.param(settings("{region: a}"), True, id="upstream's ConfigMap has the key"),
        pytest.param(settings("{own: a}"), False, id="the program may write it"),
        pytest.param([], False, id="the ConfigMap is the team's"),
    ],
)
def test_a_new_key_is_missing_if_an_overlay_drops_it(upstreams, is_reported):
    reference = {"configMapKeyRef": {"name": "settings", "key": "region"}}
    old, new = web(""), web("", env=[{"name": "REGION", "valueFrom": reference}])
    own = settings("{own: a}")
    compared = comparison((old + upstreams, new + upstreams), (old + own, new + own))
    checks = [warning.check for warning in compared.override_warnings()]
    assert checks == ["dangling-reference"] * is_reported
