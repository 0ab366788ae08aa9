"""A version that stands apart from its package."""

import pytest

from tests.support.example import git
from tests.support.forks import config_map


@pytest.fixture
def two_packages(fork):
    for number in (1, 2, 3):
        fork.release({"a.yaml": config_map(a=f"x{number}")}, f"v{number}.0.0")
    fork.ok("get", f"{fork.address}@v1.0.0", "q")
    fork.get("v1.0.0")
    return fork


def test_package_and_version_are_joined(two_packages):
    two_packages.ok("update", "p", "@v2.0.0")
    assert "a: x2" in two_packages.read("a.yaml")
    assert git(two_packages.local, "status", "--short", "q") == ""


@pytest.mark.parametrize(
    "words",
    ["p q @v2.0.0", "@v2.0.0 p", "p@v2.0.0 @v3.0.0", "p v2.0.0", "p latest", "p ^2", "p 4f7e299"],
)
def test_any_other_lone_version_is_refused(two_packages, words):
    done = two_packages.run("update", *words.split())
    assert done.code and "belongs to no package" in done.err
    assert git(two_packages.local, "status", "--short") == ""


def test_a_branch_after_a_package_is_refused_before_anything_is_written(two_packages):
    refused = two_packages.run("update", "p", "main")
    assert refused.code == 2 and "write p@main" in refused.err
    assert refused.out == ""


@pytest.mark.parametrize("command", ["log", "review --last"])
def test_commands_for_one_package_join_the_version_too(two_packages, command):
    apart = two_packages.run(*command.split(), "p", "@v2.0.0")
    joined = two_packages.run(*command.split(), "p@v2.0.0")
    assert (apart.code, apart.out, apart.err) == (joined.code, joined.out, joined.err)
    assert "only one package" in two_packages.run(*command.split(), "p", "q").err
