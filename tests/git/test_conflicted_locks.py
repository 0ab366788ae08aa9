"""Two updates meet in `git am` or `git cherry-pick -n`, whose commits Git does not record."""

import pytest

from pkgupdate.git.hooks import enable
from pkgupdate.git.hooks.run import run_hook
from pkgupdate.git.repository.merge_commits import MergeCommits, Operation
from pkgupdate.git.repository.merge_state import continue_command
from pkgupdate.git.repository.process import Git

AM = "am -3 .git/mail"


def package(version, name="shop"):
    source = f"repo: https://example.com/catalog, directory: /shop, ref: v{version}"
    return {
        "shop/Kptfile": f"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {{name: {name}}}\n"
        f"upstream: {{type: git, git: {{{source}}}}}\n"
        f"upstreamLock: {{type: git, git: {{{source}, commit: {f'a{version}' * 20}}}}}\n"
    }


def keep_our_kptfile(repository, command, *their_commits):
    repository.commit("base", package(1))
    repository.git("switch", "-qc", "other")
    for files in their_commits:
        repository.commit("theirs", files)
    repository.write({".git/mail": repository.git("format-patch", "--stdout", "main")})
    repository.git("switch", "-q", "main")
    repository.commit("ours", package(3))
    assert repository.run("git", *command.split()).returncode
    repository.git("checkout", "--ours", "shop/Kptfile")
    repository.git("add", "shop/Kptfile")


@pytest.mark.parametrize(
    ("command", "theirs", "warns"),
    [
        pytest.param(AM, package(2) | {"shop/new": "x"}, True, id="am"),
        pytest.param("cherry-pick -n other", package(2) | {"shop/new": "x"}, True, id="pick"),
        pytest.param(AM, package(1, "store") | {"shop/new": "x"}, False, id="one update"),
        pytest.param(AM, package(3, "store") | {"shop/new": "x"}, False, id="same update"),
        pytest.param(AM, package(2), False, id="nothing taken"),
    ],
)
def test_only_two_different_updates_get_a_warning(repository, command, theirs, warns):
    keep_our_kptfile(repository, command, theirs)
    checks = [warning.check for warning in run_hook(directory=repository.path).warnings]
    assert checks == (["unchecked-merge"] if warns else [])


def test_the_next_patch_does_not_repeat_the_warning(repository):
    keep_our_kptfile(repository, AM, package(2) | {"shop/new": "x"}, {"shop/next": "y"})
    enable.enable("local", repository.path)
    done = repository.run("git", "am", "--continue")
    assert (done.returncode, done.stderr.count("unchecked-merge")) == (0, 1)
    assert repository.git("show", "HEAD:shop/next") == "y"


def test_a_fatal_warning_says_how_to_continue(repository):
    keep_our_kptfile(repository, AM, package(2) | {"shop/new": "x"})
    enable.enable("local", repository.path)
    done = repository.run("git", "am", "--continue", PKGUPDATE_FAIL_ON_WARNING="true")
    advised = "git -c core.hooksPath=/dev/null am --continue"
    assert done.returncode and advised in done.stderr
    repository.run(*advised.split(), PKGUPDATE_FAIL_ON_WARNING="true")
    assert repository.git("show", "HEAD:shop/new") == "x"


@pytest.mark.parametrize(("command", "advised"), [(AM, "git am --skip"), ("am .git/mail", None)])
def test_a_patch_is_skipped_only_if_its_resolution_is_empty(repository, command, advised):
    keep_our_kptfile(repository, command, package(2))
    assert continue_command(Git(repository.path), MergeCommits(Operation.UNKNOWN)) == advised
