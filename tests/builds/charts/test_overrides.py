"""Four renders show which of the team's overrides stop working."""

import random

import pytest

from pkgupdate.builds.charts.overrides import Renders, changed_overrides

SIDECAR = {"name": "metrics", "image": "metrics:1"}
SUM = "0123456789abcdef" * 4
CASES = {
    "a value returns to the default": (1, 1, 5, 1, True),
    "an addition is gone": (None, None, "north", None, True),
    "a removal is undone": ("a", "a", None, "a", True),
    "a value is changed": ("5s", "5s", "9s", "9ss", True),
    "a flag is gone beside a new one": (["-a"], ["-a", "-b"], ["-a", "-z"], ["-a", "-b"], True),
    "a sidecar is gone": ([], [], [SIDECAR], [], True),
    "a value stays": (1, 2, 5, 5, False),
    "a value is now quoted": ("1", "1", 5, "5", False),
    "upstream changes it too": ("1-slim", "2-slim", "1-full", "2-full", False),
    "upstream raises an optional sidecar": ([], [], [SIDECAR], [SIDECAR | {"image": "m:2"}], False),
    "upstream changes an optional flag": (["-a"], ["-a"], ["-a", "-v=1"], ["-a", "-v=2"], False),
    "a checksum": (SUM, SUM, SUM[::-1], SUM[1:], False),
    "a file": ("a\nb", "a\nb", "a\nc", "a\nd", False),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_only_a_change_to_the_teams_own_part_is_reported(case):
    *versions, is_reported = case
    field = Renders(*({} if value is None else {"field": value} for value in versions))
    assert len(list(changed_overrides(field, set()))) == is_reported


@pytest.mark.parametrize(
    ("after", "own_values", "is_reported"),
    [
        pytest.param("web:vv5", {"v5"}, True, id="a second prefix"),
        pytest.param("web:v2", {"v5"}, True, id="the tag is no longer read"),
        pytest.param("other/web:v5", {"v5"}, False, id="only the name changes"),
        pytest.param("web:v6", set(), False, id="the tag was computed"),
    ],
)
def test_an_own_tag_counts_although_upstream_raises_its_own(after, own_values, is_reported):
    field = Renders("web:v1", "web:v2", "web:v5", after)
    assert len(list(changed_overrides(field, own_values, ("image",)))) == is_reported


@pytest.mark.parametrize("seed", range(50))
def test_exactly_the_overrides_that_are_dropped_are_reported(seed):
    generator = random.Random(seed)
    old = {key: generator.randrange(3) for key in "abcdefgh"}
    new = old | dict.fromkeys(generator.sample("abcdefghij", 3), 7)
    own = dict.fromkeys(generator.sample("abcdefghxy", 4), "own")
    dropped = {key for key in own if old.get(key) == new.get(key) and generator.random() < 0.5}
    kept = {key: value for key, value in own.items() if key not in dropped}
    problems = changed_overrides(Renders(old, new, old | own, new | kept), set())
    assert {key for (key,), _ in problems} == dropped
