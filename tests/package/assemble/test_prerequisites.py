"""A merge never loses or doubles a document, nor puts one above its Namespace or CRD."""

import random
import re

import pytest
import yaml

from tests.package.support import collisions, merge, resource, texts
from tests.support.seeds import seeds

CRD = "crds.example.org"
NEEDS = {
    "web": ["shop"],
    "db": ["shop"],
    "new": ["shop"],
    "own": ["shop"],
    "widget": ["shop", CRD],
    "own-widget": [CRD],
    "new-widget": [CRD],
}


def document(name, size="1", has_comment=False):
    namespace = "  namespace: shop\n" * ("shop" in NEEDS.get(name, ()))
    if name == "shop":
        text = resource(name, "", kind="Namespace")
    elif name == CRD:
        body = "spec:\n  group: example.org\n  names: {kind: Widget}\n"
        text = resource(
            name, body, kind="CustomResourceDefinition", version="apiextensions.k8s.io/v1"
        )
    elif name.endswith("widget"):
        text = resource(name, namespace, kind="Widget", version="example.org/v1")
    else:
        text = resource(name, f"{namespace}data:\n  {name}-size: {size}\n", kind=f"Kind{name}")
    return f"# about {name}\n" * has_comment + text


def file(names, sizes=None, has_comments=False):
    sizes = sizes or {}
    return "---\n".join(document(name, sizes.get(name, "1"), has_comments) for name in names)


def names_in(text):
    without_tags = re.sub(r"(?m)^{%.*\n|{{ | }}", "", text)
    return [data["metadata"]["name"] for data in yaml.safe_load_all(without_tags) if data]


def merged_names(original, upstream, local):
    sides = [{"a.yaml": file(names.split())} for names in (original, upstream, local)]
    return " ".join(names_in(texts(sides[2], merge(*sides))["a.yaml"]))


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("x web", "web x", "x shop web", "shop web x", id="an own Namespace"),
        pytest.param("x y", "new x y", "x shop y", "x shop new y", id="a new document waits"),
        pytest.param("x y", "x y shop", "own x y", "shop own x y", id="a new Namespace"),
        pytest.param("x", f"x {CRD}", "own-widget x", f"{CRD} own-widget x", id="a new CRD"),
        pytest.param("shop web", "web shop", "shop web y", "web shop y", id="upstream did it"),
        pytest.param("x shop", "x shop y", "own x shop", "own x shop y", id="you did it"),
        pytest.param(
            f"{CRD} widget",
            f"widget {CRD}",
            f"{CRD} widget y",
            f"widget {CRD} y",
            id="also for a CRD",
        ),
    ],
)
def test_a_document_stays_below_what_it_needs(original, upstream, local, expected):
    assert merged_names(original, upstream, local) == expected


def is_above(names, first, second):
    return first in names and second in names and names.index(first) < names.index(second)


def with_insertions(rng, names, additions):
    names = list(names)
    for name in additions:
        names.insert(rng.randint(0, len(names)), name)
    return names


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(2000, default=100))
def test_generated_reorderings(seed):
    rng = random.Random(seed)
    owners = {name: rng.choice(["both", "both", "upstream", "local"]) for name in ("shop", CRD)}
    owned = {
        side: [n for n in owners if owners[n] == side] for side in ("both", "upstream", "local")
    }
    original = ["web", "db", "widget", "x", *owned["both"]]
    rng.shuffle(original)
    new = rng.sample(["new", "new-widget"], rng.randint(0, 2)) + owned["upstream"]
    own = rng.sample(["own", "own-widget"], rng.randint(0, 2)) + owned["local"]
    upstream = with_insertions(rng, rng.sample(original, len(original)), new)
    local_order = rng.sample(original, len(original)) if rng.random() < 0.2 else original
    local = with_insertions(rng, local_order, own)
    size, has_comments = rng.choice(["2", "2", "{{ size }}", "condition"]), rng.random() < 0.5
    text = rng.choice(["", "# our copy\n\n"]) + file(local, {"web": size}, has_comments)
    text = text.replace("  web-size: condition\n", "{% if big %}\n  web-size: 2\n{% endif %}\n")
    paths = rng.choice([("a", "a"), ("a", "a"), ("b", "a"), ("a", "b")])
    ours = {f"{paths[1]}.yaml": text}

    result = merge(
        {"a.yaml": file(original, None, has_comments)},
        {f"{paths[0]}.yaml": file(upstream, {"db": "3"}, has_comments)},
        ours,
    )

    [merged] = texts(ours, result).values()
    names = names_in(merged)
    assert sorted(names) == sorted({*upstream, *local})
    assert not collisions(result)
    assert "db-size: 3" in merged and "web-size: 1" not in merged
    assert merged.count("# about") == len(names) * has_comments
    assert ("# our copy" in merged) == ("# our copy" in text)
    for name, needs in NEEDS.items():
        for needed in (needed for needed in needs if is_above(names, name, needed)):
            assert is_above(upstream, name, needed) or is_above(local, name, needed)
