"""The similarity of two values, and which scalars are unrelated."""

import pytest

from pkgupdate.document.values import from_plain
from pkgupdate.matching.thresholds import SAME_PREFIX_SCORE, SAME_TAG_SCORE
from pkgupdate.merge.match.similarity import differ_in_version, similarity, word_similarity
from tests.merge.helpers import merge

BACKUP = "pg_dump --host orders.shop.svc.cluster.example.internal.corp"

SCORES = {
    "a map under `name` is no name": (
        {"name": {"prefix": "web", "suffix": "a"}},
        {"name": {"prefix": "web"}},
        0.5,
    ),
    "a list and a map of the same words": (["web"], {"web": "on"}, 0),
    "different words in lists, however similar": (["get"], ["set"], 0),
    "an equal map in two lists counts once": ([{"port": 80}, "web"], [{"port": 80}, "db"], 0.5),
    "two numbers": (80, 443, SAME_TAG_SCORE),
    "a number and a boolean": (1, True, 0),
    "two values of one flag": ("--log=json", "--log=plain-text", SAME_PREFIX_SCORE),
    "two versions of one action": ("actions/cache@v3", "actions/cache@5a3ec84", SAME_PREFIX_SCORE),
    "long strings share three of four words": (f"{BACKUP} orders", f"{BACKUP} orders2", 0.75),
}


@pytest.mark.parametrize("name", SCORES)
def test_similarity_is_the_share_that_two_values_have_in_common(name: str) -> None:
    one, other, score = SCORES[name]
    assert similarity(from_plain(one), from_plain(other)) == pytest.approx(score)
    assert similarity(from_plain(other), from_plain(one)) == pytest.approx(score)


def test_blank_strings_share_no_words() -> None:
    assert word_similarity("", " ") == 0


@pytest.mark.parametrize(
    ("one", "other"),
    [
        pytest.param("ops@example.com", "ops@example.org", id="mail addresses"),
        pytest.param("actions/cache@v4", "actions/checkout@v4", id="different actions"),
        pytest.param("charts/web", "charts/web-api", id="a longer path"),
    ],
)
def test_different_things_are_not_versions_of_one(one: str, other: str) -> None:
    assert not differ_in_version(one, other)


@pytest.mark.parametrize(
    ("old", "new", "is_related"),
    [
        pytest.param("service.yaml", "ingress.yaml", False, id="no common word"),
        pytest.param("web-service.yaml", "web-ingress.yaml", True, id="one common word"),
        pytest.param("deploy.yaml", "deployment.yaml", True, id="a word is written out"),
        pytest.param("deployment.yaml", "deploy.yaml", True, id="a word is abbreviated"),
        pytest.param("rbac", "roles.yaml", True, id="a file replaces a folder"),
        pytest.param("roles.yaml", "rbac", True, id="a folder replaces a file"),
    ],
)
def test_a_related_file_in_the_place_of_a_deleted_one_collides(
    old: str, new: str, is_related: bool
) -> None:
    local = "resources: [namespace.yaml]\n"
    upstream = f"resources: [namespace.yaml, {new}]\n"
    merged = merge(f"resources: [namespace.yaml, {old}]\n", upstream, local)
    assert merged.text == (local if is_related else upstream)
    assert bool(merged.collisions) is is_related
