"""Versions in the names of tags, and constraints over them."""

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.upstream.refs import Refs, package_versions
from pkgupdate.upstream.versions import (
    compare_versions,
    is_constraint,
    parse_constraint,
    parse_version,
    versions_with_tag_prefix,
)

FORMS = [
    ("v1.2.3", "", "1.2.3"),
    ("1.2.3", "", "1.2.3"),
    ("v1.2", "", "1.2.0"),
    ("v1", "", "1.0.0"),
    ("web/v4", "web/", "4.0.0"),
    ("a/b/v0.10", "a/b/", "0.10.0"),
    ("bucket-v0.4.0", "bucket-", "0.4.0"),
    ("bucket-blueprint-v0.4.0", "bucket-blueprint-", "0.4.0"),
    ("web@1.2.0", "web@", "1.2.0"),
    ("@shop/web@1.2.0", "@shop/web@", "1.2.0"),
    ("20260101", "", "20260101.0.0"),
    ("2026.1.0", "", "2026.1.0"),
    ("2026.01.05", "", "2026.1.5"),
    ("2026-01-31", "", "2026.1.31"),
    ("release-2026-01-31", "release-", "2026.1.31"),
    ("v1.0.0-beta.56", "", "1.0.0-beta.56"),
    ("v1.0.0-rc10", "", "1.0.0-rc.10"),
    ("v0.9-rc1", "", "0.9.0-rc.1"),
    ("v1.2.3-1", "", "1.2.3-1"),
    ("v1.2.0+b1", "", "1.2.0+b1"),
    ("gke-v1-blueprint-v0.4.0", "gke-v1-blueprint-", "0.4.0"),
    ("web-2-1.0.0", "web-2-", "1.0.0"),
    ("k8s-1.28", "k8s-", "1.28.0"),
    ("k8s-1.28-v3", "k8s-1.28-", "3.0.0"),
]


@pytest.mark.parametrize(("tag", "family", "text"), FORMS)
def test_tags_are_parsed_into_family_and_version(tag: str, family: str, text: str) -> None:
    version = parse_version(tag)
    assert version is not None
    assert (version.family, version.text) == (family, text)


@pytest.mark.parametrize(
    "tag",
    [
        "",
        "stable",
        "R21",
        "1.2.3.4",
        "101-2",
        "x1.2",
        "v",
        "v.1",
        "v1_2_3",
        "v1.2.3_1",
        "web-v1.2_1",
        "web-1.2.3_1",
        "jan-2024",
        "web-March-2024",
        "q1-2024",
        "web-1-2-3",
        "2026/01/31",
        "v1.0.0+.1",
    ],
)
def test_unrecognised_tags_have_no_version(tag: str) -> None:
    assert parse_version(tag) is None


ORDER = ["v0.9", "v0.10", "v1.0.0-alpha", "v1.0.0-rc.9", "v1.0.0-rc10", "1.0.0", "v1.0.1", "v2"]


def test_versions_are_ordered_within_a_family() -> None:
    tags = {tag: str(number) for number, tag in enumerate([*reversed(ORDER), "web/v9", "nightly"])}
    assert [version.tag for version in versions_with_tag_prefix(tags, "")] == ORDER
    assert [version.tag for version in versions_with_tag_prefix(tags, "web/")] == ["web/v9"]


def test_build_metadata_has_no_order() -> None:
    one, other = parse_version("v1.2.0+b1"), parse_version("v1.2.0+b2")
    assert one and other and compare_versions(one, other) == 0


def test_floating_tags_are_not_versions() -> None:
    tags = {"v1": "c", "v1.4": "c", "v1.4.0": "c", "v1.3.0": "b", "v0": "a", "v2": "d"}
    assert [v.tag for v in versions_with_tag_prefix(tags, "")] == ["v0", "v1.3.0", "v1.4.0", "v2"]


TAGS = ["v0.1.0", "v0.1.5", "v0.2.0", "v1.0.0", "v1.2.0", "v1.2.9", "v1.10.0", "v2.0.0-rc.1"]
TAGS += ["v2.0.0", "v2.1.0-beta.2", "nightly", "1.3.0"]

CASES = [
    ("latest", "v2.0.0"),
    ("*", "v2.0.0"),
    ("^1", "v1.10.0"),
    ("^1.2", "v1.10.0"),
    ("^1.2.1", "v1.10.0"),
    ("^0.1", "v0.1.5"),
    ("^0.1.0", "v0.1.5"),
    ("^0", "v0.2.0"),
    ("~1.2", "v1.2.9"),
    ("~1", "v1.10.0"),
    ("~1.2.0", "v1.2.9"),
    ("1.2.x", "v1.2.9"),
    ("v1.x", "v1.10.0"),
    ("=1.3.0", "1.3.0"),
    (">=1,<2", "v1.10.0"),
    (">=1, <1.3", "v1.2.9"),
    (">1", "v2.0.0"),
    ("<=1", "v1.10.0"),
    ("<2", "v1.10.0"),
    ("^1 <1.10.0 || ^0", "1.3.0"),
    ("~2.1.0-beta.0", "v2.1.0-beta.2"),
    ("^2.0.0-rc1", "v2.0.0"),
    (">=2.1.0-0", "v2.1.0-beta.2"),
    ("v1.2 - v1.9", "1.3.0"),
    ("^3", None),
    (">=2.1", None),
]


def newest(constraint: str, *, prereleases: bool = False) -> str | None:
    parsed = parse_constraint(constraint, prereleases=prereleases)
    versions = versions_with_tag_prefix({tag: tag for tag in TAGS}, "")
    fitting = [version.tag for version in versions if parsed.allows(version)]
    return fitting[-1] if fitting else None


@pytest.mark.parametrize(("text", "tag"), CASES)
def test_constraint_selects_the_newest_matching_tag(text: str, tag: str | None) -> None:
    assert is_constraint(text)
    assert newest(text) == tag


def test_prereleases_are_included_on_request() -> None:
    assert newest("latest", prereleases=True) == "v2.1.0-beta.2"
    assert newest("<2", prereleases=True) == "v1.10.0"


@pytest.mark.parametrize("text", ["^", "^a", ">=1,", "~1.2.3.4", ">= ", "^1.x.y", ">=1,<<2", "!=1"])
def test_invalid_constraints_are_rejected(text: str) -> None:
    with pytest.raises(UpstreamError) as caught:
        parse_constraint(text)
    assert caught.value.code == "bad-constraint"


@pytest.mark.parametrize("text", ["main", "v1.2.3", "v1", "feature/x", "abc123", "1.2"])
def test_plain_refs_are_not_constraints(text: str) -> None:
    assert not is_constraint(text)


@pytest.mark.parametrize(
    ("tags", "fetched", "expected"),
    [
        (["v1.3.0", "v1.4.0", "20260101"], "v1.3.0", ["v1.3.0", "v1.4.0"]),
        (["v1.3.0", "v1.4.0", "20260101"], "20251201", ["20260101"]),
        (["v1.4.0", "2026-01-31"], "", ["v1.4.0"]),
        (["2025.1.0", "2026.1.0"], "", ["2025.1.0", "2026.1.0"]),
    ],
)
def test_dates_are_compared_only_with_dates(
    tags: list[str], fetched: str, expected: list[str]
) -> None:
    refs = Refs({}, {tag: f"{number:040}" for number, tag in enumerate(tags)}, {})
    assert [version.tag for version in package_versions(refs, "/web", fetched)] == expected
