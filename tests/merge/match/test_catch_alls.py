"""Where the first match wins, a catch-all hides no route of the other side."""

import random

import pytest
import yaml

from pkgupdate.document.values import from_plain
from pkgupdate.merge.match.catch_alls import is_catch_all
from pkgupdate.merge.policy import OnConflict
from tests.merge.helpers import merge
from tests.support.seeds import rounds


@pytest.mark.parametrize(
    ("field", "item", "expected"),
    [
        ("http", "{name: rest, route: [a], timeout: 5s}", True),
        ("http", "{match: [{uri: {prefix: /}}], redirect: {uri: /a}}", True),
        ("http", "{match: [{uri: {prefix: /}, port: 80}], route: [a]}", False),
        ("routes", "{match: {prefix: /}, route: {cluster: a}}", True),
        ("routes", "{match: {prefix: /a}, route: {cluster: a}}", False),
        ("routes", "{receiver: a, continue: false}", True),
        ("routes", "{receiver: a, continue: true}", False),
        ("routes", "{receiver: a, matchers: [team=a]}", False),
        ("ingress", "{service: a, hostname: '*'}", True),
        ("ingress", "{service: a, path: /a}", False),
        ("ingress", "{service: a, host: a.example.org}", False),
        ("ingress", "{from: [a]}", False),
        ("backends", "{service: a}", False),
    ],
)
def test_a_catch_all_has_no_condition(field, item, expected):
    assert is_catch_all(from_plain(yaml.safe_load(item)), ("spec", field)) == expected


def route(word, is_named):
    """`api` is a route for /api, and `*api` one for everything."""
    target = word.lstrip("*")
    name = {"name": target} if is_named else {}
    match = {} if word.startswith("*") else {"match": [{"uri": {"prefix": f"/{target}"}}]}
    return name | match | {"route": [{"destination": {"host": target}}]}


def merge_routes(*versions, is_named=False, **options):
    lists = ([route(word, is_named) for word in version.split()] for version in versions)
    return merge(*(yaml.safe_dump({"http": routes}) for routes in lists), **options)


def routes_of(result):
    routes = yaml.safe_load(result.text)["http"]
    return [("" if "match" in r else "*") + r["route"][0]["destination"]["host"] for r in routes]


@pytest.mark.integration
@pytest.mark.parametrize("is_named", [False, True])
@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param("api", "api auth", "api *own", "api auth *own", id="own"),
        pytest.param("api", "api *new", "api wiki", "api wiki *new", id="upstream's"),
        pytest.param("api", "api auth", "api wiki", "api wiki auth", id="none"),
        pytest.param("api", "api auth *all", "api wiki *all", "api wiki auth *all", id="the same"),
        pytest.param("api web", "api web auth", "api *web", "api auth *web", id="made by an edit"),
        pytest.param(
            "api web", "web api *new", "api web wiki", "web api wiki *new", id="reordered"
        ),
    ],
)
def test_a_catch_all_stays_last(original, upstream, local, expected, is_named):
    result = merge_routes(original, upstream, local, is_named=is_named)
    assert (routes_of(result), result.collisions) == (expected.split(), [])


@pytest.mark.parametrize("is_named", [False, True])
@pytest.mark.parametrize(
    ("side", "last"), [(OnConflict.UPSTREAM, "*new"), (OnConflict.LOCAL, "*own")]
)
def test_two_new_catch_alls_collide_and_either_answer_keeps_the_other_routes(side, last, is_named):
    result = merge_routes(
        "api", "api auth *new", "api wiki *own", is_named=is_named, on_conflict=side
    )
    assert len(result.collisions) == 1
    assert routes_of(result) == ["api", "wiki", "auth", last]


def test_a_route_that_upstream_opens_collides_if_it_hides_an_own_one():
    (collision,) = merge_routes("api web", "api *web", "api web wiki").collisions
    assert "now matches everything" in collision.note


@pytest.mark.integration
def test_without_a_collision_every_route_can_match():
    def edited(chance, names):
        words = [word for word in ("api", "web", "docs") if chance.random() < 0.9]
        if chance.random() < 0.2:
            chance.shuffle(words)
        for name in names[: chance.randint(0, 2)]:
            words.insert(chance.randint(0, len(words)), name)
        return " ".join([*words, *[f"*{names[-1]}"] * chance.randint(0, 1)])

    clean = 0
    for seed in range(rounds(1000, default=80)):
        chance = random.Random(seed)
        upstream = edited(chance, ["auth", "search", "front"])
        local = edited(chance, ["wiki", "metrics", "legacy"])
        result = merge_routes("api web docs", upstream, local, is_named=chance.random() < 0.5)
        if not result.collisions:
            clean += 1
            *earlier, _ = routes_of(result)
            assert not any(word.startswith("*") for word in earlier), (upstream, local)
    assert clean > 30
