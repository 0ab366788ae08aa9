"""How files are read from a repository that has them only in Git, as a partial clone does."""

import pytest

from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.errors import PackageError
from pkgupdate.planning.tracking.team_repository import PastCommit, WorkTree
from tests.package.support import link
from tests.planning.stand_ins import MemoryRepository

DEPLOYING = {
    "flux.yaml": "a: 1\n",
    "prod/Kustomization": "resources: []\n",
    "prod/base": link("../web"),
    "web/Kptfile": "kind: Kptfile\n",
}


def test_one_download_gets_all_that_may_deploy_and_nothing_else():
    repository = MemoryRepository(DEPLOYING | {"logo.png": b"\x89PNG"})
    files = {path: repository.read_file(path) for path in DEPLOYING}
    assert files["prod/base"] == RepositoryFile(b"../web", is_link=True)
    assert repository.downloads == [sorted(DEPLOYING)]


def test_an_absent_file_needs_no_download():
    repository = MemoryRepository(DEPLOYING)
    assert (repository.read_file("absent.yaml"), repository.downloads) == (None, [])


def test_a_server_that_failed_is_not_asked_again():
    repository = MemoryRepository(DEPLOYING, error=PackageError("git-failed", "it is gone"))
    for path in DEPLOYING:
        with pytest.raises(PackageError, match="git-failed"):
            repository.read_file(path)
    assert len(repository.downloads) == 1


class TwoCommits(MemoryRepository):
    def read(self, path, revision=""):
        return {"": b"edited", "first": b"1", "second": b"2"}[revision]


def test_a_past_commit_is_read_unless_a_different_one_is_named():
    past = PastCommit(TwoCommits({}), "second")
    assert (past.read("a.yaml"), past.read("a.yaml", "first")) == (b"2", b"1")


def test_a_work_tree_is_read_from_the_disk_and_needs_no_git_if_it_was_listed(tmp_path):
    (tmp_path / "a.yaml").write_text("edited")
    listing = "\0H 100644 c0ffee 0\ta.yaml\0H 100644 decade 0\tdeleted.yaml\0"
    work_tree = WorkTree(tmp_path, tmp_path / ".git", listing=lambda: listing)
    assert (work_tree.read("a.yaml"), work_tree.read("deleted.yaml")) == (b"edited", None)
