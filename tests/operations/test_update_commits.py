"""What `update` writes and commits, with stand-ins for the planner and for Git."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.git.repository import commit
from pkgupdate.git.repository.commit_gate import CommitGate
from pkgupdate.journal import journal
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.operations import batch, update
from pkgupdate.operations.keyword_frontend import KeywordFrontend
from pkgupdate.operations.target import PackageTarget, Targets
from pkgupdate.planning.record import Staging
from pkgupdate.verdict.notes import NamedNote, Note
from tests.git.git_repository import Repository
from tests.support.memory_storage import changes, kptfile, plan_of

OLD, NEW = {"values.yaml": "size: small\n"}, {"values.yaml": "size: large\n"}


def planned(name):
    """A package's name says what its update is like."""
    if name == "unreachable":
        raise PackageError("git-failed", "upstream is gone")
    plan = plan_of()
    plan.root, plan.staging = Path(name), Staging()
    plan.changes = [] if name == "current" else changes(OLD, NEW)
    if name == "broken":
        plan.packages[0].warnings.append(MergeWarning("build-failed", "prod", "", (), "it fails"))
    if name == "private":
        plan.notes.append(NamedNote(Note.PRIVATE_VALUES_WRITTEN, "values.yaml has a private value"))
    return plan


@pytest.fixture
def updated(processes, tmp_path, monkeypatch):
    repository = Repository(tmp_path / "team")
    commits = []

    def record_commit(_git, packages, *_):
        commits.append([str(package.root) for package in packages])

    repository.commit("start", {"notes.txt": "a\n"})
    monkeypatch.chdir(repository.path)
    monkeypatch.setattr(update, "plan_update", lambda root, *_: planned(root.name))
    monkeypatch.setattr(batch, "plan_in_parallel", lambda *_: {})
    monkeypatch.setattr(commit, "check_commit", lambda _: None)
    monkeypatch.setattr(commit, "_commit", record_commit)

    def run(*names, confirm=None, **options):
        for name in names:
            Path(name).mkdir()
            for file, text in (OLD | {"Kptfile": kptfile()}).items():
                Path(name, file).write_text(text)
        repository.commit("get", {})
        ui = KeywordFrontend({})
        ui.commit_gate = lambda _: CommitGate(confirm)
        targets = Targets(tuple(PackageTarget(Path(n), None) for n in names), len(names) > 1)
        reports = update.PackageUpdates(ui, targets, **options).update_all()
        return SimpleNamespace(
            commits=commits,
            written=[n for n in names if Path(n, "values.yaml").read_text() == NEW["values.yaml"]],
            errors={package.folder: package.error.code for package in reports if package.error},
        )

    return run


EACH, TOGETHER = {"commit": True}, {"commit": True, "one_commit": True}


@pytest.mark.parametrize(
    ("names", "options", "commits"),
    [
        pytest.param(["web", "db"], {}, [], id="no commit"),
        pytest.param(["web", "db"], EACH, [["web"], ["db"]], id="one for each"),
        pytest.param(["web", "db"], TOGETHER, [["web", "db"]], id="one for all"),
        pytest.param(["current", "db"], EACH, [["db"]], id="no empty commit"),
        pytest.param(["current", "db"], TOGETHER, [["db"]], id="only changed packages join"),
        pytest.param(["unreachable", "db"], TOGETHER, [["db"]], id="a failure stops no other"),
        pytest.param(["private", "db"], TOGETHER, [["db"]], id="nor does a refusal"),
        pytest.param(["current", "unreachable"], TOGETHER, [], id="nothing is left to commit"),
        pytest.param(["web", "db"], TOGETHER | {"dry_run": True}, [], id="a dry run"),
    ],
)
def test_the_accepted_updates_are_committed(updated, names, options, commits):
    assert updated(*names, **options).commits == commits


@pytest.mark.parametrize(
    ("name", "code"), [("broken", "broken-result"), ("private", "private-value-in-commit")]
)
def test_what_must_not_be_committed_is_not_written(updated, name, code):
    result = updated(name, "db", **EACH)
    assert (result.written, result.errors) == (["db"], {name: code})


def test_without_a_commit_such_updates_are_written(updated):
    assert updated("broken", "private").written == ["broken", "private"]


def test_one_broken_package_reverts_all_that_share_its_commit(updated):
    result = updated("web", "broken", "current", "unreachable", **TOGETHER)
    assert (result.written, result.commits) == ([], [])
    assert result.errors == {
        "web": "broken-result",
        "broken": "broken-result",
        "unreachable": "git-failed",
    }


@pytest.mark.parametrize("agrees", [True, False])
def test_a_person_decides_whether_a_private_value_is_committed(updated, agrees):
    result = updated("private", confirm=lambda _: agrees, **EACH)
    assert result.written == ["private"]
    assert result.commits == ([["private"]] if agrees else [])


def test_one_commit_of_a_single_package_is_judged_before_anything_is_written(updated, monkeypatch):
    monkeypatch.setattr(journal, "undo", lambda *_, **__: pytest.fail("it was written"))
    assert updated("broken", **TOGETHER).errors == {"broken": "broken-result"}
