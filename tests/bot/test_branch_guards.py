"""The proofs that a job needs before it replaces a branch, or lets one merge itself."""

import os
import shutil
from pathlib import Path

import pytest

from pkgupdate.bot.branches import JobCheckout, Owner, RemoteBranch, branch_suffix
from pkgupdate.errors import PkgUpdateError
from tests.support.history import History
from tests.support.upstream_repo import GIT_ENVIRONMENT, git

pytestmark = pytest.mark.quick

UPDATE = "Update p (v1.0.0 → v1.1.0)"
DEFAULT_EMAIL = "pkgupdate@users.noreply.github.com"
SAME_FILES = {"p": "2\n", "q": "3\n", "list": "A\n\n\n\nZ\n"}
PERSON = GIT_ENVIRONMENT["GIT_COMMITTER_EMAIL"]


def isolate(patch, folder):
    for name in list(os.environ):
        if name.startswith(("GITHUB_", "CI_")):
            patch.delenv(name)
    for name, value in GIT_ENVIRONMENT.items():
        patch.setenv(name, value)
    patch.chdir(folder)


def unsealed_history():
    history = History("heads")
    history.add("first", files={"p": "1\n", "mine": "1\n", "list": "a\n\n\n\nz\n"})
    history.add("squash", "first", files={"q": "2\n", "list": "A\n\n\n\nZ\n"})
    history.add("main", "squash", files={"q": "3\n"})
    history.add("staging", "main", files={"mine": "2\n"})
    history.add("unrelated", files={"other": "1\n"})
    history.add("empty-commit", "first", message="Start a discussion")
    history.add("squashed", "first", files={"q": "2\n"})
    history.add("squashed-among-others", "first", files={"list": "A\n\n\n\nz\n"})
    history.add("half-squashed", "squashed", files={"r": "2\n"})
    history.add("update", "main", files={"p": "2\n"}, message=UPDATE)
    history.add("update-of-first", "first", files={"p": "2\n"}, message=UPDATE)
    history.add("same-files-older-base", "first", files=SAME_FILES, message=UPDATE)
    for email, prefix in ((PERSON, "person"), (DEFAULT_EMAIL, "job")):
        history.add(f"{prefix}-update", "main", files={"p": "2\n"}, message=UPDATE, email=email)
        history.add(f"{prefix}-edit", "main", files={"mine": "2\n"}, email=email)
        history.add(
            f"{prefix}-both", f"{prefix}-edit", files={"p": "2\n"}, message=UPDATE, email=email
        )
    history.add(
        "job-on-staging", "staging", files={"p": "2\n"}, message=UPDATE, email=DEFAULT_EMAIL
    )
    history.point("refs/remotes/origin/main", "main")
    return history


def on_branch(name):
    return ["--force-create", name] if name else ["--detach"]


def add_sealed(name, start, base):
    """Add the branch that a job on the branch `base` makes of the commit `start`."""
    git(".", "switch", "-q", *on_branch(base), start)
    checkout = JobCheckout("")
    git(".", "switch", "-q", "--create", name)
    commit_file("p", name, "-m", UPDATE)
    checkout.seal_head("p", "v1.1.0")


def commit_file(path, text, *options):
    Path(path).write_text(text)
    git(".", "commit", "-q", "--all", *options)


@pytest.fixture(scope="module")
def repository(processes, tmp_path_factory):
    """A repository on `main` that is its own `origin`."""
    folder = tmp_path_factory.mktemp("repository")
    unsealed_history().write(folder)
    with pytest.MonkeyPatch.context() as patch:
        isolate(patch, folder)
        git(".", "remote", "add", "origin", ".")
        add_sealed("sealed-on-staging", "staging", "staging")
        add_sealed("sealed-without-base", "staging", "")
        add_sealed("sealed-for-old-name", "main", "master")
        add_sealed("sealed-twice", "sealed-for-old-name", "trunk")
        add_sealed("sealed", "main", "main")
        for name, option in (("added-to", "--message=Fix"), ("amended", "--amend")):
            git(".", "switch", "-q", "--create", name, "sealed")
            commit_file("mine", "fixed\n", option, "--no-edit")
        git(".", "switch", "-q", "--create", "rebased", "sealed")
        git(".", "commit", "-q", "--amend", "--no-edit", "--date=2001-01-01T00:00")
        git(".", "switch", "-q", "main")
    return folder


@pytest.fixture
def shared(repository, monkeypatch):
    """For tests that change nothing."""
    isolate(monkeypatch, repository)


@pytest.fixture
def own_copy(repository, tmp_path, monkeypatch):
    isolate(monkeypatch, shutil.copytree(repository, tmp_path / "copy"))


def remote(name):
    return RemoteBranch(name, JobCheckout(""))


@pytest.mark.integration
@pytest.mark.parametrize(
    ("branch", "owner"),
    [
        ("absent", Owner.BOT),
        ("first", Owner.BOT),
        ("sealed", Owner.BOT),
        ("rebased", Owner.BOT),
        ("sealed-for-old-name", Owner.BOT),
        ("sealed-twice", Owner.BOT),
        ("squashed", Owner.BOT),
        ("squashed-among-others", Owner.BOT),
        ("added-to", Owner.REVIEWER),
        ("amended", Owner.REVIEWER),
        ("sealed-on-staging", Owner.REVIEWER),
        ("staging", Owner.STRANGER),
        ("unrelated", Owner.STRANGER),
        ("empty-commit", Owner.STRANGER),
        ("half-squashed", Owner.STRANGER),
    ],
)
def test_a_commit_is_a_persons_unless_it_is_sealed_or_merged(shared, branch, owner):
    assert remote(branch).owner is owner


@pytest.mark.integration
@pytest.mark.parametrize(
    ("branch", "email", "is_ours"),
    [
        ("job-update", DEFAULT_EMAIL, True),
        ("job-both", DEFAULT_EMAIL, True),
        ("person-update", PERSON, True),
        ("job-edit", DEFAULT_EMAIL, False),
        ("job-on-staging", DEFAULT_EMAIL, False),
        ("person-update", DEFAULT_EMAIL, False),
        ("person-both", PERSON, False),
    ],
)
def test_a_branch_from_before_seals_is_ours_only_if_the_job_made_all_of_it(
    shared, monkeypatch, branch, email, is_ours
):
    monkeypatch.setenv("GIT_COMMITTER_EMAIL", email)
    assert (remote(branch).owner is Owner.BOT) is is_ours


@pytest.mark.integration
def test_a_commit_on_a_seal_is_a_persons_even_if_it_looks_like_an_update(own_copy):
    git(".", "switch", "-q", "--create", "by-hand", "sealed")
    commit_file("p", "3\n", "-m", UPDATE)
    git(".", "switch", "-q", "main")
    assert remote("by-hand").owner is Owner.REVIEWER


@pytest.mark.integration
@pytest.mark.parametrize("base", ["staging", ""], ids=["the branch itself", "no branch"])
def test_a_seal_vouches_for_the_commits_below_it_only_on_a_target_branch(own_copy, base):
    sealed = "sealed-on-staging" if base else "sealed-without-base"
    git(".", "switch", "-q", *on_branch(base), "main")
    checkout = JobCheckout("")
    git(".", "update-ref", "refs/heads/staging", sealed)
    assert RemoteBranch("staging", checkout).owner is Owner.REVIEWER


@pytest.mark.integration
def test_a_branch_stands_for_a_commit_only_if_it_makes_the_same_changes(shared):
    def compare(name):
        branch = remote(name)
        return branch.has_changes_of("update"), branch.is_equivalent_to("update")

    assert compare("job-update") == (True, True)
    assert compare("update-of-first") == (True, False)
    for name in ("absent", "job-both", "same-files-older-base"):
        assert compare(name) == (False, False), name


@pytest.mark.integration
@pytest.mark.parametrize("name", ["sealed", "absent"])
def test_a_push_never_replaces_a_commit_that_arrived_after_the_fetch(own_copy, name):
    branch = remote(name)
    git(".", "branch", "--force", name, "added-to")
    with pytest.raises(PkgUpdateError) as refusal:
        branch.push(git(".", "rev-parse", "update"))
    assert refusal.value.code == "push-refused"
    remote(name).push(git(".", "rev-parse", "update"))
    assert git(".", "rev-parse", name) == git(".", "rev-parse", "update")


@pytest.mark.integration
def test_commits_that_the_target_branch_lacks_are_noticed(own_copy):
    assert not JobCheckout("up").has_other_commits
    assert JobCheckout("main").has_other_commits  # it continues an earlier step's branch
    commit_file("mine", "unpushed\n", "-m", "Edit")
    assert JobCheckout("up").has_other_commits
    git(".", "switch", "-q", "--detach", "first")
    assert JobCheckout("up").has_other_commits  # a tag, and no default branch is known
    git(".", "symbolic-ref", "refs/remotes/origin/HEAD", "refs/remotes/origin/main")
    assert not JobCheckout("up").has_other_commits


def test_a_second_step_does_not_build_on_the_branch_of_the_first(own_copy):
    first = JobCheckout("one")
    first.start_branch("one")
    commit_file("p", "2\n", "-m", UPDATE)
    assert JobCheckout("one").start != first.start
    second = JobCheckout("two")
    assert (second.start, second.base) == (first.start, "main")


def test_the_job_keeps_the_author_that_the_repository_sets(own_copy):
    git(".", "config", "user.email", "own@example.org")
    JobCheckout("up")
    assert git(".", "config", "user.email") == "own@example.org"


def test_no_two_packages_share_a_branch():
    folders = ["a/b", "a-b", "a b", "a.b", "c/d", "c/d.", "", "root"]
    assert len({branch_suffix(folder, folders) for folder in folders}) == len(folders)
    assert branch_suffix("c/d", folders) == "c-d"
