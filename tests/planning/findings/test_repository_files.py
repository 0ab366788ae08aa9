"""Every route reads the same files from the team's repository."""

import random
import subprocess

import pytest

from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.errors import PackageError
from pkgupdate.planning.findings.repository_files import files_of_work_tree, repository_files
from pkgupdate.planning.tracking.team_repository import PastCommit, WorkTree
from tests.support.upstream_repo import Repo

FLUX = "apiVersion: kustomize.toolkit.fluxcd.io/v1\n"


@pytest.fixture
def repo(tmp_path, processes):
    return Repo(tmp_path / "team")


def git(repo, *words):
    subprocess.run(["git", *words], cwd=repo.path, check=True, capture_output=True)


def view(files):
    contents = {path: files.read(path) for path in files.paths}
    return contents, sorted(files.kustomizations), files.deployer_files()


@pytest.mark.parametrize("seed", range(3))
def test_a_sparse_checkout_and_a_commit_give_what_the_disk_gives(repo, seed):
    choose = random.Random(seed).choice
    names = ("kustomization.yaml", "a b.yaml", "ü.yml", "c.json", "d.conf")
    paths = [f"{choose('xyz')}/{choose(names)}" for _ in range(12)]
    (repo.path / "y").mkdir()
    (repo.path / "y/link").symlink_to("../x")
    repo.commit({path: choose([FLUX, "", "a: 1\n"]) for path in paths} | {"z/flux.yaml": FLUX})
    repo.commit({".gitignore": "flux.yaml\n"})
    whole = view(files_of_work_tree(repo.path))
    assert "z/flux.yaml" in whole[2]
    assert whole[0]["y/link"] == RepositoryFile(b"../x", is_link=True)

    git(repo, "sparse-checkout", "set", "x")
    assert not (repo.path / "z").exists()
    assert view(files_of_work_tree(repo.path)) == whole
    work_tree = WorkTree(repo.path, repo.path / ".git")
    assert view(repository_files(PastCommit(work_tree, work_tree.head))) == whole


def test_an_ignored_file_is_read_but_not_listed(repo):
    repo.commit({".gitignore": "*.env\n"})
    (repo.path / "a.env").write_text("A=1")
    files = files_of_work_tree(repo.path)
    assert (list(files.paths), files.read("a.env")) == ([".gitignore"], RepositoryFile(b"A=1"))


def test_an_inline_patch_is_no_unreadable_file(repo):
    repo.commit({"a.yaml": FLUX})
    files = files_of_work_tree(repo.path)
    assert (files.read("x" * 5000), files.read("a\0b"), files.notes()) == (None, None, [])


def test_a_file_that_cannot_be_read_is_named(repo, monkeypatch):
    def fail(*_):
        raise PackageError("git-failed", "the server is gone")

    repo.commit({"x/a.yaml": "", "z/kustomization.yaml": "resources: []\n"})
    git(repo, "sparse-checkout", "set", "x")
    monkeypatch.setattr(WorkTree, "read_blobs", fail)
    files = files_of_work_tree(repo.path)
    assert files.read("z/kustomization.yaml") is None
    (note,) = files.notes()
    assert "`z/kustomization.yaml`" in note and note.name.cause == "repository-unreadable"
    strict = repository_files(WorkTree(repo.path, repo.path / ".git"), goes_on=False)
    with pytest.raises(PackageError):
        strict.read("z/kustomization.yaml")
