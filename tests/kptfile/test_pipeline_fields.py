"""Merging and validating `tag`, `configRef` and the functions that Porch adds."""

import random
from copy import deepcopy

import pytest
import yaml

from pkgupdate import Policy, merge_package
from pkgupdate.document.values import from_plain
from pkgupdate.git.hooks.checks import check_package
from pkgupdate.kptfile.validation import kptfile_problems
from pkgupdate.merge.policy import OnConflict
from pkgupdate.package.tree import MemoryTree
from tests.support.pipelines import CONFIG, KPT, VALUES, kpt_accepts, merge, package

DIGEST = "@sha256:" + "a" * 64
REF = {"kind": "ConfigMap", "name": "values"}
APP = VALUES.replace("values", "app").format("dev # kpt-set: ${env}")
VARIANT = {"name": "PackageVariant.edge..0", "image": "f:v1", "configMap": {"site": "edge"}}


@pytest.mark.parametrize(
    "versions",
    [
        ({}, {"tag": "~0.2"}, {"image": "f" + DIGEST}),
        ({}, {"image": "f:v3"}, {"tag": "v2"}),
        ({"configMap": {"a": "1"}}, {"configRef": REF}, {"configMap": {"a": "2"}}),
        [{"configRef": REF | edit} for edit in ({}, {"kind": "SetLabels"}, {"name": "own"})],
    ],
)
def test_fields_that_form_one_value_collide_together(versions):
    functions = [{"image": "f:v1"} | fields for fields in versions]
    for winner, expected in zip(("upstream", "local"), functions[1:], strict=True):
        mutators, collisions, _ = merge(*map(package, functions), on_conflict=winner)
        assert (mutators, len(collisions)) == ([expected], 1)


def test_a_new_tag_applies_to_a_mirrored_image():
    old = {"image": "a.io/f", "tag": "v1"}
    sides = map(package, (old, old | {"tag": "v2"}, old | {"image": "b.io/f"}))
    assert merge(*sides)[:2] == ([{"image": "b.io/f", "tag": "v2"}], [])


def test_a_new_tag_keeps_local_functions_without_a_merge_key():
    old, new = ({"image": "f", "tag": tag} for tag in ("v1", "v2"))
    own = {"name": "own", "image": "g:v1"}
    assert merge(package(old), package(new), package(own, old))[:2] == ([own, new], [])


@pytest.mark.parametrize("was_inline", [False, True])
def test_setters_are_found_behind_a_reference(was_inline):
    function = {"image": "apply-setters:v0.2", "configRef": REF}
    other = VALUES.replace("values", "other").format("x")
    values = VALUES if was_inline else f"{other}---\n{VALUES}"
    original, local = (
        package({"image": function["image"], "configMap": {"env": env}})
        if was_inline
        else package(function, values=values.format(env))
        for env in ("dev", "prod")
    )
    upstream = package(function, values=values.format("dev"), app=APP)
    mutators, collisions, files = merge(original, upstream, local)
    assert (mutators, collisions) == ([function], [])
    assert b"env: prod # kpt-set" in files["app.yaml"]
    assert b"env: prod" in files["values.yaml"]


@pytest.mark.integration
@pytest.mark.parametrize("second", ["g:v1", "f:v1"])
@pytest.mark.parametrize("added", [[], [{"image": "first:v1"}]])
@pytest.mark.parametrize("direction", [1, -1])
def test_package_variant_functions_stay_in_front(second, added, direction):
    old, new = ([{"image": "f:v1", "configMap": {"a": a}}, {"image": second}] for a in "12")
    new = added + new[::direction]
    assert merge(package(*old), package(*new), package(VARIANT, *old))[:2] == ([VARIANT, *new], [])


def test_the_fallback_keeps_variant_functions_and_suggests_align():
    old, new = ({"image": "f:v1", "configMap": {"a": a}} for a in "12")
    second = {"image": "f:v1", "configMap": {"b": "1"}}
    local = package(VARIANT, old, second, {"name": "own", "image": "f:v1"})
    mutators, (lost,), _ = merge(package(old, second), package(new, second), local)
    assert (mutators, lost.function) == ([VARIANT, new, second], "own")
    assert "--pipeline-fallback align" in lost.note


OLD, OWN = ({"image": image, "configPath": "c.yaml"} for image in ("f:v1", "g:v1"))


@pytest.mark.parametrize(("deleter", "order"), [("upstream", 1), ("local", -1)])
def test_config_used_by_a_function_of_the_other_side_is_kept(deleter, order):
    sides = package(OLD, c=CONFIG), *(package(), package(OLD, OWN, c=CONFIG))[::order]
    mutators, (collision,), files = merge(*sides)
    assert (mutators, collision.file, files["c.yaml"]) == ([OWN], "c.yaml", CONFIG.encode())
    assert not merge_package(*sides).warnings
    for policy in Policy(on_conflict=OnConflict(deleter)), Policy(choices={collision.key: deleter}):
        (warning,) = merge_package(*sides, policy=policy).warnings
        assert "configPath c.yaml does not exist" in warning.text


@pytest.mark.parametrize("order", [1, -1])
def test_a_function_follows_its_renamed_config(order):
    new = {"configPath": "d.yaml"}
    edits = package(OLD | new, d=CONFIG), package(OLD, OWN, c=CONFIG)
    mutators, collisions, files = merge(package(OLD, c=CONFIG), *edits[::order])
    assert mutators == [OLD | new, OWN | new] and not collisions and not files.get("c.yaml")


def test_removing_the_target_of_a_config_ref_is_a_warning():
    local = package({"image": "g:v1", "configRef": REF}, c=CONFIG)
    (warning,) = merge_package(package(c=CONFIG), package(), local).warnings
    assert "references ConfigMap `values`" in warning.text


@pytest.mark.usefixtures("processes")
@pytest.mark.parametrize(
    ("function", "message"),
    [
        ({"image": "f", "exec": "f"}, "exactly one of image and exec"),
        ({"name": "f"}, "exactly one of image and exec"),
        ({"image": "F f"}, "not a valid image reference"),
        ({"image": "f", "configPath": "none.yaml"}, "does not exist"),
        ({"image": "f", "configPath": "../c.yaml"}, "outside the package"),
        ({"image": "f", "selector": []}, "unknown field 'selector'"),
        ({"image": "f", "selectors": [{"kinds": "A"}]}, "unknown field 'kinds'"),
        ({"image": "f", "configMap": {"a": ["b"]}}, "a must be a string"),
        ({"image": "f", "configMap": {"a": "b"}, "configRef": REF}, "mutually exclusive"),
        ({"image": "f", "configMap": {}, "configPath": "./c.yaml"}, None),
    ],
)
def test_check_rejects_what_kpt_rejects(function, message, tmp_path):
    files = package(function, c=VALUES.format("dev"))
    findings = check_package(MemoryTree(files))
    assert [message in finding.message for finding in findings] == [True] * bool(message)
    assert not KPT or kpt_accepts(files, tmp_path) == (message is None)


def random_pipelines(seed, *, new_fields):
    """Return three valid versions of a package."""
    chance = random.Random(seed)
    choices = [
        [{"image": i} for i in ("f:v1", "f:v2", "a.io/f:v1", "f" + DIGEST, "g")] + [{"exec": "f"}],
        [{}, {"configPath": "c.yaml"}, {"configMap": {}, "configPath": "c.yaml"}]
        + [{"configMap": {key: value}} for key in "ab" for value in "12"]
        + [{"configRef": REF}, {"configRef": REF | {"name": "b"}}] * new_fields,
        [{}, {"selectors": [{"kind": "A"}]}] + [{"tag": "v3"}, {"when": "true"}] * new_fields,
    ]
    base = [[chance.choice(options) for options in choices] for _ in range(chance.randint(1, 3))]
    names = [{"name": f"n{i}"} if chance.random() < seed % 3 / 2 else {} for i in range(len(base))]

    def version(rate):
        for name, parts in zip(names, base, strict=True):
            function = dict(name)
            for part, options in zip(parts, choices, strict=True):
                function |= deepcopy(chance.choice(options) if chance.random() < rate else part)
            if chance.random() >= rate / 4:
                yield function

    return [package(*version(rate), c=VALUES.format("dev")) for rate in (0, 0.5, 0.5)]


@pytest.mark.integration
@pytest.mark.parametrize(
    "winner", ["rules", *(pytest.param(w, marks=pytest.mark.slow) for w in ("upstream", "local"))]
)
def test_valid_pipelines_merge_into_a_valid_one(winner):
    for seed in range(150):
        files = merge(*random_pipelines(seed, new_fields=True), on_conflict=winner)[2]
        data = from_plain(yaml.safe_load(files["Kptfile"]))
        assert not list(kptfile_problems(data, files.__contains__)), seed


@pytest.mark.slow
@pytest.mark.skipif(not KPT, reason="kpt is not installed")
def test_kpt_accepts_merged_pipelines(tmp_path):
    merged = [f for seed in range(200) for f in merge(*random_pipelines(seed, new_fields=False))[0]]
    assert kpt_accepts(package(*merged, c=VALUES.format("dev")), tmp_path)
