"""Outside a package, `protect`, `unprotect` and `choose` advise commands that work."""

import re
import shlex

import pytest

from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import Fork, config_map

__all__ = ["isolated_home", "run"]


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    """`alpha` sorts first, and has a different resource than `p` and `q`."""
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"a.yaml": config_map("first", size="s")}, "v0.1.0")
    fork.release({"a.yaml": config_map("mailer", size="s")}, "v1.0.0")
    fork.release({"a.yaml": config_map("mailer", size="m")}, "v1.0.1")
    fork.ok("get", f"{fork.address}@v0.1.0", "alpha")
    fork.ok("get", f"{fork.address}@v1.0.0", "q")
    edited = config_map("mailer", size="ours")
    fork.get("v1.0.0", {"a.yaml": edited, "../q/a.yaml": edited})
    return fork


def follow(fork, *words):
    """Run each command that the error advises, and return their arguments."""
    done = fork.run(*words)
    assert "error[kptfile-missing]" in done.err
    advised = re.findall(r"pkgupdate (?!explain)(.*)", done.err)
    for arguments in advised:
        fork.ok(*shlex.split(arguments))
    return advised


@pytest.mark.parametrize(
    "words",
    [
        "ConfigMap mailer data.size",
        "ConfigMap/mailer:data.size",
        "--anyway ConfigMap/mailer:data.later",
        "ConfigMap/mailer data.size",
        "--anyway ConfigMap/mailer data.later",
        "--undeployed ConfigMap/mailer",
    ],
)
def test_protect_advises_each_package_that_has_the_resource(fork, words):
    advised = follow(fork, "protect", *words.split())
    assert advised == [f"protect --package {name} {words}" for name in "pq"]


def test_the_others_advise_the_package_that_has_the_protection(fork):
    fork.ok("protect", "--package", "q", "ConfigMap/mailer")
    assert follow(fork, "protect", "--list") == ["protect --package q --list"]
    assert follow(fork, "protect", "--undeployed") == ["protect --package q --undeployed"]
    advised = follow(fork, "unprotect", "ConfigMap", "mailer")
    assert advised == ["unprotect --package q ConfigMap mailer"]


def test_the_package_that_has_the_field_is_preferred(fork):
    fork.edit({"a.yaml": config_map("mailer", size="s", extra="x")})
    words = "ConfigMap mailer data.extra"
    assert follow(fork, "protect", *words.split()) == [f"protect --package p {words}"]


def test_no_package_is_advised_for_an_unknown_resource(fork):
    hint = fork.run("protect", "ConfigMap", "typo").err
    assert "no package has that; the packages are alpha, p, q" in hint
    assert "pkgupdate protect --package FOLDER ConfigMap typo" in hint


def test_choose_advises_the_packages_of_the_last_run(fork):
    assert "the last run updated no package" in fork.run("choose").err
    fork.ok("update", "alpha@v1.0.0", "--commit")
    fork.ok("update", "p@v1.0.1", "q@v1.0.1")
    assert follow(fork, "choose") == ["choose p", "choose q"]
    advised = follow(fork, "choose", "--on-conflict", "local")
    assert advised == [f"choose {name} --on-conflict local" for name in "pq"]
    assert "size: ours" in fork.read("a.yaml")
