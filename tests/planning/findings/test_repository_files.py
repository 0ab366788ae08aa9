"""Every route reads the same files from the team's repository."""

import random
import subprocess

import pytest

from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.planning.findings.repository_files import files_of_work_tree, repository_files
from pkgupdate.planning.tracking.team_repository import PastCommit, WorkTree
from pkgupdate.util.package_site import PackageSite
from tests.package.support import link
from tests.planning.stand_ins import MemoryRepository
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


def test_kustomizations_symlinks_and_deployers_are_recognized():
    files = repository_files(
        MemoryRepository(
            {
                "prod/kustomization.yaml": "resources: []\n",
                "prod/base": link("../base"),
                "flux/kustomization-prod.yaml": FLUX,
                "docs/flux.md": FLUX,
            }
        )
    )
    assert sorted(files.kustomizations) == ["prod/base", "prod/kustomization.yaml"]
    assert files.deployer_files() == ["flux/kustomization-prod.yaml"]
    assert (files.read("absent.yaml"), files.notes()) == (None, [])


def test_a_deployer_beside_the_package_is_one_of_its_users():
    spec = "spec: {path: ./web, sourceRef: {kind: GitRepository, name: flux-system}}\n"
    deployer = f"{FLUX}kind: Kustomization\nmetadata: {{name: web}}\n{spec}"
    files = repository_files(MemoryRepository({"web/a.yaml": "a: 1\n", "flux.yaml": deployer}))
    users = files.users(Ownership(PackageSite("web")), files.read, files.read, may_build=False)
    assert {deployer.file for deployer, _ in users.deployers()} == {"flux.yaml"}


def test_outside_a_repository_there_are_no_files():
    files = repository_files(None)
    assert (list(files.paths), files.read("a.yaml"), files.deployer_files()) == ([], None, [])


GONE = PackageError("git-failed", "the server is gone")


@pytest.mark.parametrize(
    ("error", "is_named"),
    [
        pytest.param(GONE, True, id="a partial clone is offline"),
        pytest.param(PermissionError(), True, id="no permission"),
        pytest.param(PackageError("too-large", "it is too large"), False, id="too large"),
    ],
)
def test_the_checks_go_on_without_an_unreadable_file(error, is_named):
    files = repository_files(MemoryRepository({"flux.yaml": FLUX}, error=error))
    assert files.deployer_files() == []
    assert ["`flux.yaml`" in note for note in files.notes()] == ([True] if is_named else [])


@pytest.mark.parametrize("large", ["a.yaml", "z.yaml", "a.json"])
def test_a_file_that_is_too_large_hides_no_other(large):
    class WithLimit(MemoryRepository):
        def read_blobs(self, commit, paths):
            if large in paths.values():
                raise PackageError("too-large", "it is too large")
            return super().read_blobs(commit, paths)

    files = repository_files(WithLimit({large: "[]", "flux.yaml": FLUX, "m.yaml": FLUX + "#"}))
    assert files.deployer_files() == ["flux.yaml", "m.yaml"]


def test_json_that_only_quotes_a_deployer_is_none():
    snippet = '// an editor\'s snippets\n{"body": ["apiVersion: argoproj.io/v1alpha1"]}'
    assert repository_files(MemoryRepository({"snippets.json": snippet})).deployer_files() == []


@pytest.mark.parametrize(
    ("error", "goes_on"),
    [
        pytest.param(GONE, False, id="the caller needs all files"),
        pytest.param(UpstreamError("network", "the host is gone"), True, id="a fleet's server"),
    ],
)
def test_some_failures_stop_the_checks(error, goes_on):
    files = repository_files(MemoryRepository({"flux.yaml": FLUX}, error=error), goes_on=goes_on)
    with pytest.raises(type(error)):
        files.read("flux.yaml")
