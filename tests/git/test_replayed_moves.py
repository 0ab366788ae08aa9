"""A deletion that Git drops as already applied is reported if the other branch moved the value."""

import pytest

from tests.support.forks import config_map

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n"


def config(name, **data):
    return {f"app/{name}.yaml": config_map(name, **data)}


DELETION = config("web", zone="east")


@pytest.fixture
def branch(repository):
    """The branch `mine`, from before `main` moved `level` to a different file."""
    assert repository.pkgupdate("git", "enable").returncode == 0
    original = config("web", zone="east", level="verbose")
    repository.commit("Add", {"app/Kptfile": KPTFILE, **original, **config("db", size="small")})
    repository.git("branch", "mine")
    repository.commit("Move", DELETION | config("logging", level="verbose"))
    repository.git("switch", "-q", "mine")
    return repository


def warns(process):
    return "moved-value" in process.stdout + process.stderr


def test_the_hook_warns_if_the_rebase_keeps_another_commit(branch):
    branch.commit("Delete", DELETION)
    branch.commit("Take notes", {"notes": "text\n"})
    assert warns(branch.run("git", "rebase", "main"))


def test_resolve_warns_if_the_rebase_drops_every_commit(branch):
    branch.commit("Delete", DELETION)
    branch.git("rebase", "main")
    assert warns(branch.pkgupdate("resolve"))


def test_resolve_warns_after_a_stash_with_another_edit(branch):
    branch.write(DELETION | config("db", size="large"))
    branch.git("stash")
    branch.git("merge", "main")
    branch.git("stash", "pop")
    assert warns(branch.pkgupdate("resolve"))


def test_a_deletion_that_the_user_drops_gives_no_warning(branch):
    branch.commit("Delete", DELETION)
    branch.commit("Resize", config("db", size="large"))
    rebase = branch.run("git", "rebase", "-i", "main", GIT_SEQUENCE_EDITOR="sed -i 1s/pick/drop/")
    assert rebase.returncode == 0
    assert not warns(rebase)
