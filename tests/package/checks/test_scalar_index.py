"""A scalar is recognized in any notation, and a resource in any file."""

import json
import random

import pytest

from pkgupdate.package.checks.scalar_index import ScalarIndex, paths_changed_in_both
from pkgupdate.package.model.manifests import split_manifests
from tests.support.seeds import rounds

WEB = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata: {size: small}\n"
RENAMED = WEB.replace("metadata:\n  name: web", "metadata: # kpt-merge: /web\n  name: shop")
EDITED = WEB.replace("small", "large")


def index(**files):
    return ScalarIndex(d for name, text in files.items() for d in split_manifests(name, text))


def last_scalar(scalars):
    return list(scalars.occurrences(scalars.documents[0]))[-1]


@pytest.mark.parametrize(
    ("one", "other", "is_same"),
    [
        ("port: 8080", "listen: '8080'", True),
        ("image: shop/web:v1.4", "tag: 1.4", True),
        ("image: shop/web:1.4", "image: mirror.example.com/web:1.4", True),
        ("image: shop/web:1.4", "image: shop/db:1.4", False),
        ("env: [{name: LOG_ALL, value: 'true'}]", "logAll: true", True),
        ("args: [--log-all=true]", "literals: [LOG_ALL=true]", True),
        ("replicas: 1", "shards: 1", False),
        ("level: info", 'app.ini: "[log]\\r\\nlevel = info\\r\\n"', True),
    ],
)
def test_a_scalar_is_compared_without_its_notation(one, other, is_same):
    first, second = (last_scalar(index(a=text)).scalar for text in (one, other))
    assert first.may_be(second) == is_same


@pytest.mark.parametrize(
    ("files", "has_it"),
    [
        pytest.param({"a": RENAMED}, True, id="renamed"),
        pytest.param({"new": WEB}, True, id="moved"),
        pytest.param({"a": EDITED, "new": WEB}, False, id="edited-beside-a-copy"),
        pytest.param({"variant": WEB}, False, id="deleted-beside-a-variant"),
    ],
)
def test_a_location_follows_its_resource(files, has_it):
    original = index(a=WEB, variant=WEB)
    assert index(**files).has(last_scalar(original), original) == has_it


def random_value(chance, depth=0):
    shape = chance.random()
    if depth > 2 or shape < 0.3:
        return chance.choice(["north", "south", "--zone=east", "web:1.4", 8080, True, None])
    children = [random_value(chance, depth + 1) for _ in range(chance.randint(1, 3))]
    if shape < 0.55:
        return children
    return dict(zip(chance.sample(["name", "image", "value", "size"], 3), children, strict=False))


def randomly_edited(chance, value):
    if chance.random() < 0.15:
        return random_value(chance, depth=2)
    if isinstance(value, list):
        items = [randomly_edited(chance, item) for item in value if chance.random() < 0.9]
        return items if chance.random() < 0.8 else items[::-1]
    if isinstance(value, dict):
        kept = [key for key in value if chance.random() < 0.9]
        return {key: randomly_edited(chance, value[key]) for key in kept}
    return value


@pytest.mark.integration
def test_a_scalar_that_neither_side_has_in_place_is_below_a_path_that_both_changed():
    chance, displaced = random.Random(7), 0
    for _ in range(rounds(5000, default=500)):
        spec = random_value(chance)
        specs = spec, randomly_edited(chance, spec), randomly_edited(chance, spec)
        original, *later = (index(a=f"{WEB}spec: {json.dumps(value)}\n") for value in specs)
        [document] = original.documents
        versions = (side.counterparts(document, original) for side in (original, *later))
        paths = paths_changed_in_both(*versions)
        for scalar in original.occurrences(document):
            if not any(side.has(scalar, original) for side in later):
                displaced += 1
                assert any(scalar.path[: len(path)] == path for path in paths), specs
    assert displaced > 100


@pytest.mark.parametrize(
    ("original", "one", "other", "paths"),
    [
        pytest.param("{a: 1, b: 1}", "{a: 2, b: 1}", "{a: 1, b: 2}", [], id="different fields"),
        pytest.param(
            "{a: 1, b: 1}", "{a: 2, b: 1}", "{a: 3, b: 1}", [("spec", "a")], id="one field"
        ),
        pytest.param("[1, 1]", "[2, 1]", "[1, 2]", [], id="different items"),
        pytest.param("[1, 1]", "[2, 1]", "[1]", [("spec",)], id="an item is removed"),
        pytest.param("[1, 1]", "ab", "[1, 2]", [("spec",)], id="one side changes the type"),
        pytest.param("[1, 1]", "[1, 2]", "{a: 1, b: 2}", [("spec",)], id="the other side does"),
    ],
)
def test_only_what_both_sides_changed_may_have_moved(original, one, other, paths):
    assert changed_in_both(*(f"{WEB}spec: {spec}\n" for spec in (original, one, other))) == paths


def changed_in_both(*texts):
    versions = [index(a=text) for text in texts]
    document = versions[0].documents[0]
    return paths_changed_in_both(*(side.counterparts(document, versions[0]) for side in versions))


@pytest.mark.parametrize(
    "texts",
    [
        pytest.param([WEB.replace("ConfigMap", "Secret")] * 3, id="a Secret"),
        pytest.param([WEB, "", WEB], id="a deleted resource"),
        pytest.param([WEB, f"{WEB}---\n{EDITED}", WEB], id="a repeated resource"),
    ],
)
def test_some_resources_are_compared_whole(texts):
    assert changed_in_both(*texts) == [()]
