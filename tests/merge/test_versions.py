"""The higher version settles a collision between comparable versions of the same thing."""

from pathlib import Path

import pytest

from pkgupdate import Policy, Target, merge_yaml
from pkgupdate.merge.versions import in_local_spelling, is_respelled

NEWER = Policy(prefer_newer=True)
A, B, C = (f"sha256:{digit * 64}" for digit in "abc")


def texts(form: str, values: str) -> list[str]:
    return [form.format(*value.split("|")) + "\n" for value in values.split()]


@pytest.mark.integration
@pytest.mark.parametrize(
    ("form", "values"),
    [
        ("tag: {}", "v1.4.0 v1.9.1 v1.10.0"),
        ("any: {}", "1.0.0 2.0.0-rc.2 2.0.0-rc.10"),
        ("any: {}", "1.0.0 2.0.0-rc.2 2.0.0"),
        ("appVersion: '{}'", "1.8 1.9 1.10"),
        ("image: redis:{}-alpine", "6 7 8"),
        ("image: a/b:{}@{}", f"1.0|{A} 1.1|{C} 1.2|{B}"),
        ("newTag: {}\ndigest: {}", f"v1|{A} v2|{C} v3|{B}"),
        ("args: [--image=quay.io/a/b:{}]", "1.0 1.1 1.2"),
        ("uses: actions/checkout@{}", "v2 v3 v4"),
        ("url: https://example.com/{0}/tool-{0}.tgz", "1.0.0 1.1.0 1.2.0"),
        ("values: |\n  a: 1\n  tag: {}", "1.0.0 1.1.0 1.2.0"),
        ("{{{{- if .on }}}}\nimage: a/b:{}\n{{{{- end }}}}", "1.0 1.1 1.2"),
    ],
)
def test_the_higher_version_wins_on_either_side(form: str, values: str) -> None:
    original, lower, higher = texts(form, values)
    for sides in ((lower, higher), (higher, lower)):
        merged = merge_yaml(original, *sides, policy=NEWER)
        assert merged.text == higher
        assert "newer-version" in [p.rule for d in merged.decisions for p in d.places]
        assert not any(d.keeps_from_writing(collisions_fail=True) for d in merged.decisions)


@pytest.mark.parametrize(
    "form", ["tag: {}", "values: |\n  tag: {}", "{{{{- if .on }}}}\ntag: {}\n{{{{- end }}}}"]
)
@pytest.mark.parametrize("values", ["1.4.2 1.5.0 v1.4.2 v1.5.0", "v1.4.2 v1.5.0 1.4.3 1.5.0"])
def test_the_higher_version_keeps_the_local_spelling(form: str, values: str) -> None:
    *sides, result = texts(form, values)
    assert merge_yaml(*sides, policy=NEWER).text == result


@pytest.mark.integration
@pytest.mark.parametrize(
    ("form", "values"),
    [
        ("host: {}", "10.0.0.1 10.0.0.2 10.0.0.3"),
        ("cidr: {}/16", "10.0.0.0 10.1.0.0 10.2.0.0"),
        ("host: db:{}", "5432 5433 5434"),
        ("version: {}", "1 2 3"),
        ("cpu: '{}'", "0.5 1.5 2.5"),
        ("memory: {}Gi", "0.5 1.5 2.5"),
        ("date: {}", "1.1.2026 2.3.2026 3.2.2026"),
        ("image: a/b@{}", f"{A} {B} {C}"),
        ("image: a/b:{}", "1234567 2345678 3456789"),
        ("image: {}", "redis:1.0.0 valkey:2.0.0 redis:3.0.0"),
        ("image: a/b:{}", "1.0.0 1.1.0-alpine 1.2.0-debian"),
        ("image: a/b:{}", "1.0 1.2 1.2.3"),
        ("repository: {}\ntag: {}", "a/b|1.0.0 a/b|2.0.0 a/c|3.0.0"),
        ("chart: {}\nversion: {}", "redis|1.0.0 valkey|2.0.0 redis|3.0.0"),
        ("kind: Secret\nstringData:\n  a: {}", "1.0.0 3.0.0 2.0.0"),
    ],
)
def test_prefer_newer_leaves_non_version_collisions(form: str, values: str) -> None:
    sides = texts(form, values)
    merged = merge_yaml(*sides, policy=NEWER)
    assert merged.text == merge_yaml(*sides).text
    assert any(d.keeps_from_writing(collisions_fail=True) for d in merged.decisions)


@pytest.mark.parametrize("tags", [(2, 3), (3, 2)])
def test_a_mirror_gets_the_higher_tag(tags: tuple[int, int]) -> None:
    sides = texts("image: {}", "quay.io/a/b:1 quay.io/a/b:{} mirror.corp/a/b:{}".format(*tags))
    assert merge_yaml(*sides, policy=NEWER).text == "image: mirror.corp/a/b:3\n"


@pytest.mark.integration
@pytest.mark.parametrize("form", ["image: {}", "args:\n- --image={}"])
@pytest.mark.parametrize("mirror", ["mirror.corp", "mirror.corp:5000"])
@pytest.mark.parametrize(("theirs", "ours"), [("", "v"), ("v", "")])
def test_a_mirror_keeps_its_spelling_of_tags(
    form: str, mirror: str, theirs: str, ours: str
) -> None:
    released = f"quay.io/a/b:{theirs}1.0.0 quay.io/a/b:{theirs}1.0.2"
    sides = texts(form, f"{released} {mirror}/a/b:{ours}1.0.1")
    assert [merge_yaml(*sides, policy=NEWER).text] == texts(form, f"{mirror}/a/b:{ours}1.0.2")


def test_protection_and_one_sided_changes_are_unaffected() -> None:
    one, two, three = texts("tag: {}", "v1 v2 v3")
    protecting = Policy(prefer_newer=True, protected=[Target("*", "tag")])
    assert merge_yaml(one, three, two, policy=protecting).text == two
    assert merge_yaml(two, one, two, policy=NEWER).text == one


def test_a_downgrade_gets_a_warning() -> None:
    (case,) = (Path(__file__).parents[2] / "testdata/cases/rules").glob("M212-*")
    original, lower, higher = (
        (case / f"{side}.yaml").read_text() for side in ("original", "upstream", "local")
    )
    (warning,) = merge_yaml(original, lower, higher).warnings
    assert (warning.check, warning.path) == ("version-downgrade", ("image", "tag"))
    assert not merge_yaml(original, higher, lower).warnings
    assert not merge_yaml(original, lower, higher, policy=NEWER).warnings


@pytest.mark.parametrize(("charts", "count"), [("aba", 0), ("abc", 0), ("aab", 1)])
def test_a_replaced_chart_is_not_a_downgrade(charts: str, count: int) -> None:
    sides = (f"chart: {chart}\nversion: 1.{n}.0\n" for n, chart in enumerate(charts))
    assert [w.check for w in merge_yaml(*sides).warnings] == ["version-downgrade"] * count


@pytest.mark.parametrize("policy", [Policy(), NEWER])
@pytest.mark.parametrize("digest", ["", f"@{A}"])
def test_an_image_at_upstreams_release_without_the_v_stays(policy: Policy, digest: str) -> None:
    sides = texts("image: {}", f"ghcr.io/a/b:v1.0.0 ghcr.io/a/b:v1.0.1 ghcr.io/me/b:1.0.1{digest}")
    assert merge_yaml(*sides, policy=policy).text == sides[2]


@pytest.mark.parametrize(
    ("original", "upstream", "local", "result"),
    [
        pytest.param("1.4.2", "1.5.0", "v1.4.2", "v1.5.0", id="you added a v"),
        pytest.param("v1.4.2", "v1.5.0", "1.4.2", "1.5.0", id="you removed it"),
        pytest.param("1.4.2", "v1.5.0", "1.4.3", "v1.5.0", id="upstream added it"),
        pytest.param("1.4.2", "1.5.0", "latest", "1.5.0", id="you have no number"),
        pytest.param(
            "acme/web:1.4.2",
            "mirror:5000/web:1.5.0",
            "mirror:5000/web:v1.4.2",
            "mirror:5000/web:v1.5.0",
            id="a mirror with a port",
        ),
    ],
)
def test_upstreams_version_gets_the_local_prefix(original, upstream, local, result):
    assert in_local_spelling(original, upstream, local) == result


@pytest.mark.parametrize(
    ("original", "local", "is_same_version"),
    [
        pytest.param("acme/web:1.4.2", "mirror:5000/web:v1.4.2", True, id="a v on a mirror"),
        pytest.param("1.4.2", "1.4.2", False, id="unchanged"),
        pytest.param("1.4.2", "v1.4.3", False, id="a different version"),
        pytest.param(14, "v14", False, id="it was a number"),
        pytest.param("v14", 14, False, id="it is a number"),
    ],
)
def test_only_a_changed_prefix_counts_as_respelling(original, local, is_same_version):
    assert is_respelled(original, local) is is_same_version


@pytest.mark.parametrize(("key", "name"), [("tag", ""), ("image", "acme/web:")])
@pytest.mark.parametrize(("merges_branches", "tag"), [(False, "v1.5.0"), (True, "1.5.0")])
def test_the_newer_version_keeps_your_prefix_except_between_branches(
    key, name, merges_branches, tag
):
    sides = texts(f"{key}: {name}{{}}", "1.4.2 1.5.0 v1.4.3")
    policy = Policy(prefer_newer=True, merges_branches=merges_branches)
    assert merge_yaml(*sides, policy=policy).text == f"{key}: {name}{tag}\n"


def is_question(sides: list[str], policy: Policy) -> bool:
    return any(decision.is_unsettled for decision in merge_yaml(*sides, policy=policy).decisions)


def test_upstream_passes_a_raised_version_only_with_the_setting() -> None:
    sides = texts("image: a/b:{}", "1.0.0 1.2.0 1.1.0")
    assert is_question(sides, Policy())
    assert not is_question(sides, NEWER)
