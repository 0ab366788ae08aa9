"""The hooks read what Git is about to commit, not the disk."""

from pkgupdate.git.hooks.merged_repository import MergedRepository
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import index_tree
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.findings.repository_files import repository_files
from tests.support.upstream_repo import Repo

FLUX = b"apiVersion: kustomize.toolkit.fluxcd.io/v1\n"


def test_unstaged_edits_do_not_count_but_repairs_and_ignored_inputs_do(tmp_path, processes):
    repo = Repo(tmp_path / "team")
    repo.commit({"edited.yaml": FLUX.decode(), "deleted.yaml": "a: 1\n"})
    ours = index_tree(Git(repo.path))
    repaired = FileState.whole(FileKind.FILE, FLUX + b"# repaired\n")
    merged = ours.with_files({"repaired.yaml": repaired, "deleted.yaml": None})
    (repo.path / "edited.yaml").write_text("a: 2\n")
    (repo.path / "login.env").write_text("A=1")

    files = repository_files(MergedRepository(repo.path, repo.path / ".git", merged, ours))
    assert files.deployer_files() == ["edited.yaml", "repaired.yaml"]
    assert files.read("edited.yaml").content == FLUX
    assert files.read("deleted.yaml") is None
    assert files.read("login.env").content == b"A=1"
