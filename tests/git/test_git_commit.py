"""`pkgupdate update --commit` makes one commit that names the source of the change."""

import os
import re
import shlex
from collections.abc import Callable
from pathlib import Path

import pytest

from pkgupdate.git.repository.commit import commit_updates, stepwise_commit_message
from pkgupdate.git.repository.commit_gate import CommitGate
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.written import Written
from pkgupdate.report.report import Report
from pkgupdate.upstream.commits import parse_commit
from tests.git.git_repository import Repository
from tests.support.conda_programs import program

CM = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  color: blue\n"


@pytest.fixture
def consumer(repository: Repository, tmp_path: Path) -> Repository:
    upstream = Repository(tmp_path / "catalog")
    upstream.commit("First", {"shop/Kptfile": KPTFILE, "shop/cm.yaml": CM, "other": ""})
    first = upstream.git("rev-parse", "HEAD").strip()
    upstream.git("tag", "v1")
    upstream.commit("Make it green", {"shop/cm.yaml": CM.replace("blue", "green")})
    upstream.commit("Elsewhere", {"other": "x"})
    upstream.commit("Add a service", {"shop/new.yaml": CM.replace("settings", "new")})
    upstream.git("tag", "v2")
    git = f"    repo: {upstream.path}\n    directory: /shop\n    ref: v1\n"
    kptfile = KPTFILE + f"upstream:\n  type: git\n  git:\n{git}  updateStrategy: resource-merge\n"
    kptfile += f"upstreamLock:\n  type: git\n  git:\n{git}    commit: {first}\n"
    files = {"shop/Kptfile": kptfile, "shop/cm.yaml": CM.replace("blue", "red"), "own": "1"}
    repository.commit("consumer", dict(files))
    return repository


KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"


def test_commit_message_lists_versions_and_upstream_commits(consumer: Repository) -> None:
    consumer.write({"own": "2", "staged": "x"})
    consumer.git("add", "staged")
    done = consumer.pkgupdate("update", "shop@v2", "--commit")
    assert done.returncode == 0, done.stderr
    message = consumer.git("log", "-1", "--format=%B")
    assert message.startswith("Update shop from v1 to v2\n\nUpdate shop v1 → v2 (")
    assert "Make it green" in message and "Add a service" in message
    assert "Elsewhere" not in message
    assert "\n  ConfigMap settings data.color  cm.yaml\n" in message
    assert re.search(r"\n  > upstream  green\n    local     red \(\w+, \"consumer\"\)\n", message)
    changed = consumer.git("show", "--name-only", "--format=", "HEAD").split()
    assert changed == ["shop/Kptfile", "shop/cm.yaml", "shop/new.yaml"]
    assert consumer.git("status", "--porcelain") == " M own\nA  staged\n"
    assert "committed as" in done.stdout
    again = consumer.pkgupdate("update", "shop@v2", "--commit")
    assert again.returncode == 0
    assert consumer.git("log", "-1", "--format=%B") == message


@pytest.mark.slow
def test_the_commit_names_each_value_that_was_lost(consumer: Repository, tmp_path: Path) -> None:
    """Also if that is more text than a command line takes."""

    def settings(side: str) -> str:
        return CM.replace("settings", "many") + "".join(
            f"  a-setting-with-a-long-name-{n}: {side}-{n}-{'x' * 26}:1.0\n" for n in range(1_500)
        )

    upstream = Repository(tmp_path / "catalog")
    upstream.commit("Add settings", {"shop/many.yaml": settings("theirs")})
    upstream.git("tag", "v3")
    consumer.commit("mine", {"shop/many.yaml": settings("ours")})
    done = consumer.pkgupdate("update", "shop@v3", "--commit")
    assert done.returncode == 0, done.stderr
    message = consumer.git("log", "-1", "--format=%B")
    assert len(message.encode()) > 131_072
    text = " ".join(message.split())
    for n in range(1_500):
        assert f"| upstream theirs-{n}-" in text and f"(wins) | local ours-{n}-" in text


def test_a_staged_submodule_is_not_committed(consumer: Repository) -> None:
    Repository(consumer.path / "sub").commit("first", {"a": "1"})
    consumer.git("add", "sub")
    consumer.write({".gitmodules": '[submodule "sub"]\n\tpath = sub\n\turl = x\n\tignore = all\n'})
    assert consumer.run("git", "diff", "--cached", "--quiet").returncode == 0, "Git hides it"
    assert consumer.pkgupdate("update", "shop@v2", "--commit").returncode == 0
    assert "sub" not in consumer.git("ls-tree", "--name-only", "HEAD")


def test_dry_runs_commit_nothing(consumer: Repository) -> None:
    head = consumer.git("rev-parse", "HEAD")
    assert consumer.pkgupdate("update", "shop@v2", "--commit", "--dry-run").returncode == 0
    assert consumer.git("rev-parse", "HEAD") == head
    assert consumer.git("status", "--porcelain") == ""


def test_conflict_markers_are_not_committed(consumer: Repository) -> None:
    head = consumer.git("rev-parse", "HEAD")
    done = consumer.pkgupdate("update", "shop@v2", "--commit", "--conflict-markers")
    assert done.returncode == 2 and "conflict markers" in done.stderr
    assert consumer.git("rev-parse", "HEAD") == head
    assert consumer.git("status", "--porcelain") == ""


def test_conflict_markers_of_a_stored_plan_are_not_committed(
    consumer: Repository, tmp_path: Path
) -> None:
    upstream = Repository(tmp_path / "catalog")
    for version, word in (("v3", "one"), ("v4", "two")):
        upstream.commit(version, {"shop/notes.txt": f"{word}\n"})
        upstream.git("tag", version)
    assert consumer.pkgupdate("update", "shop@v3", "--commit").returncode == 0
    consumer.commit("mine", {"shop/notes.txt": "own\n"})
    plan = str(tmp_path / "plan.json")
    assert consumer.pkgupdate("plan", "shop@v4", "--conflict-markers", "-o", plan).returncode == 0
    done = consumer.pkgupdate("apply", plan, "--commit")
    assert done.returncode == 2 and "leaves them in notes.txt" in done.stderr
    assert consumer.git("status", "--porcelain") == ""


def test_a_new_file_that_git_ignores_is_not_committed(consumer: Repository) -> None:
    consumer.commit("ignore", {".gitignore": "new.yaml\n"})
    assert consumer.pkgupdate("update", "shop@v2", "--commit").returncode == 0
    changed = consumer.git("show", "--name-only", "--format=", "HEAD").split()
    assert changed == ["shop/Kptfile", "shop/cm.yaml"]
    assert consumer.git("status", "--porcelain", "--ignored").strip() == "!! shop/new.yaml"


def test_commit_outside_a_repository_writes_nothing(consumer: Repository, tmp_path: Path) -> None:
    copy = tmp_path / "plain"
    (consumer.path / "shop").rename(copy)
    before = {path.name: path.read_bytes() for path in copy.iterdir()}
    done = consumer.pkgupdate("update", f"{copy}@v2", "--commit")
    assert done.returncode == 3 and "not-a-repository" in done.stderr
    assert {path.name: path.read_bytes() for path in copy.iterdir()} == before


def state(repository: Repository) -> tuple[str, str, dict[str, bytes]]:
    """HEAD, the index and the files of the package."""
    files = {p.name: p.read_bytes() for p in (repository.path / "shop").iterdir()}
    staged = repository.git("ls-files", "--stage") + repository.git("diff", "--cached", "--raw")
    return repository.git("rev-parse", "HEAD"), staged, files


def without_name(repository: Repository) -> dict[str, str]:
    repository.git("config", "user.useConfigOnly", "true")
    return {
        f"GIT_{who}_{what}": "" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")
    }


def locked_index(repository: Repository) -> dict[str, str]:
    (repository.path / ".git/index.lock").touch()
    return {}


def without_key(repository: Repository) -> dict[str, str]:
    repository.git("config", "commit.gpgSign", "true")
    repository.git("config", "gpg.program", "no-such-program")
    return {}


def hook(first_line: str) -> Callable[[Repository], dict[str, str]]:
    """Install a hook that starts with this text, in a hooks folder inside the repository."""

    def prepare(repository: Repository) -> dict[str, str]:
        repository.write({"ci/commit-msg": f"{first_line}\nexit 0\n"})
        (repository.path / "ci/commit-msg").chmod(0o755)
        repository.git("config", "core.hooksPath", "ci")
        refused = repository.run("git", "commit", "--allow-empty", "-m", "by hand")
        assert refused.returncode
        return {}

    return prepare


def in_a_merge(repository: Repository) -> dict[str, str]:
    repository.git("checkout", "-qb", "side")
    repository.commit("side", {"own": "side"})
    repository.git("checkout", "-q", "main")
    repository.commit("main", {"more": "main"})
    repository.git("merge", "-q", "--no-commit", "--no-ff", "side")
    return {}


def in_a_rebase(repository: Repository) -> dict[str, str]:
    repository.commit("one more", {"more": "main"})
    repository.git("rebase", "-q", "-x", "false", "HEAD~1", ok=False)
    return {}


@pytest.mark.parametrize(
    ("prepare", "why"),
    [
        (without_name, "user.name"),
        (locked_index, "index.lock"),
        (without_key, "no-such-program"),
        (hook("#!/no/such/shell"), "no program '/no/such/shell'"),
        (hook("#! /usr/bin/env -S A=1 no-such-node --x"), "no program 'no-such-node'"),
        (hook("#!/bin/sh\r"), r"no program '/bin/sh\r'"),
        (in_a_merge, "merge is in progress"),
        (in_a_rebase, "rebase is in progress"),
    ],
)
def test_commit_preconditions_are_checked_before_writing(
    consumer: Repository, prepare: Callable[[Repository], dict[str, str]], why: str
) -> None:
    env = prepare(consumer)
    before = state(consumer)
    done = consumer.pkgupdate("update", "shop@v2", "--commit", **env)
    assert done.returncode == 3
    assert "error[commit-impossible]" in done.stderr and why in done.stderr
    assert state(consumer) == before


def test_commit_rejected_by_a_hook_reverts_the_update(consumer: Repository) -> None:
    hook = consumer.path / ".git/hooks/pre-commit"
    hook.parent.mkdir(exist_ok=True)
    formats = "#!/bin/sh -e\nsed -i 's/green/GREEN/' shop/*.yaml\n"
    hook.write_text(f"{formats}echo 'not on a Friday' >&2\nexit 1\n")
    hook.chmod(0o755)
    consumer.write({"staged": "x"})
    consumer.git("add", "staged")
    before = state(consumer)
    done = consumer.pkgupdate("update", "shop@v2", "--commit")
    assert done.returncode == 3
    assert "error[commit-failed]" in done.stderr and "not on a Friday" in done.stderr
    assert "hooks/pre-commit\n" in done.stderr  # which may have been silent
    assert "Would update shop v1 → v2" in done.stdout
    assert state(consumer) == before
    hook.write_text(f"{formats}git add :/shop/*.yaml\n")
    consumer.git("commit", "-qm", "staged")
    done = consumer.pkgupdate("update", "shop@v2", "--commit")
    assert done.returncode == 0, done.stderr
    assert "GREEN" in consumer.git("show", "HEAD:shop/cm.yaml")
    assert consumer.git("status", "--porcelain") == ""


@pytest.mark.parametrize("how", ["commit", "add", "add -N", "leave"])
@pytest.mark.slow
def test_undo_restores_the_index(consumer: Repository, how: str) -> None:
    consumer.write({"staged": "x"})
    consumer.git("add", "staged")
    _, staged, files = state(consumer)
    options = ["--commit"] if how == "commit" else []
    assert consumer.pkgupdate("update", "shop@v2", *options).returncode == 0
    if how.startswith("add"):
        consumer.git(*how.split(), "shop")
    lock, updated = consumer.path / ".git/index.lock", state(consumer)
    lock.touch()
    if how != "leave":
        done = consumer.pkgupdate("undo", "shop")
        assert done.returncode == 3 and "index.lock" in done.stderr
        assert state(consumer) == updated
        lock.unlink()
    done = consumer.pkgupdate("undo", "shop")
    assert done.returncode == 0
    *_, last = done.stderr.split("\n", 1)[0].partition("next: ")
    assert bool(last) == (how == "commit")
    _, now, present = state(consumer)
    assert present == files
    assert consumer.git("diff", "--name-only") == ""
    if how == "commit":
        consumer.git(*shlex.split(last)[1:])
        assert consumer.git("status", "--porcelain").split() == ["A", "staged"]
    else:
        assert now == staged
    assert consumer.git("ls-files", "--stage", "shop") in staged


def test_undo_works_when_git_fails(consumer: Repository) -> None:
    before = state(consumer)
    assert consumer.pkgupdate("update", "shop@v2").returncode == 0
    (consumer.path / ".git/index").rename(consumer.path / "index")
    (consumer.path / ".git/index").write_text("broken")
    assert consumer.pkgupdate("undo", "shop").returncode == 0
    (consumer.path / "index").rename(consumer.path / ".git/index")
    assert state(consumer) == before


def test_update_can_be_the_first_commit_of_a_repository(
    consumer: Repository, tmp_path: Path
) -> None:
    new = Repository(tmp_path / "new")
    (consumer.path / "shop").rename(new.path / "shop")
    done = new.pkgupdate("update", "shop@v2", "--commit", "--allow-dirty")
    assert done.returncode == 0, done.stderr
    assert new.git("log", "--format=%s") == "Update shop from v1 to v2\n"


def test_commit_in_a_missing_folder_is_an_error(consumer: Repository) -> None:
    done = consumer.pkgupdate("update", "nope@v2", "--commit")
    assert done.returncode == 3 and "there is no folder nope" in done.stderr


@pytest.mark.parametrize(
    ("message", "subject"),
    [
        ("Fix the cache (#45)", "Fix the cache (#45)"),
        ("Merge pull request #7 from side", "Merge pull request #7 from side"),
        ("Grow, closes gh-12", "Grow, closes gh- 12"),
        ("Grow, which closes: #4, #5 and GH-6 (#7)", "Grow, which closes: # 4, # 5 and GH- 6 (#7)"),
        ("Fixes a/b#45 for @team", "Fixes a/b# 45 for @ team"),
        ("A subject of\ntwo lines\n\nand more", "A subject of two lines"),
    ],
)
def test_walk_step_uses_the_upstream_commit_subject(message: str, subject: str) -> None:
    commit = parse_commit(["1a2b3c4", "Ann", "ann@example.org", "2025-01-01T00:00:00Z", message])
    assert stepwise_commit_message(Report("update"), commit, "v2").startswith(f"{subject}\n\n")


def test_the_oldest_supported_git_commits_in_a_sparse_checkout(consumer, tmp_path, monkeypatch):
    consumer.git("sparse-checkout", "set", "--no-cone", "/shop/")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/git").symlink_to(program("git2.31"))
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=os.pathsep)
    assert consumer.git("--version").startswith("git version 2.31")
    done = consumer.pkgupdate("update", "shop@v2", "--commit")
    assert done.returncode == 0, done.stderr
    assert "new.yaml" in consumer.git("ls-tree", "HEAD:shop")
    assert consumer.git("status", "--porcelain") == ""


@pytest.mark.parametrize("staged", [[], ["own"]], ids=["alone", "beside a staged file"])
def test_a_deletion_is_committed_although_the_disk_seems_to_have_the_file(consumer, staged):
    """A disk that ignores case finds `cm.yaml` after its rename to `CM.yaml`."""
    consumer.write({"shop/CM.yaml": CM, "own": "2"})
    consumer.git("add", *staged)
    state = FileState.whole(FileKind.FILE, CM.encode())
    rename = [FileChange("cm.yaml", state, None), FileChange("CM.yaml", None, state)]
    commit_updates(
        [Written.without_plan(consumer.path / "shop", rename)], (), CommitGate(), "Rename\n"
    )
    assert consumer.git("ls-tree", "--name-only", "HEAD:shop").split() == ["CM.yaml", "Kptfile"]
    assert consumer.git("diff", "--cached", "--name-only").split() == staged


@pytest.mark.parametrize(("git", "is_noted"), [("git2.31", True), ("git", False)])
def test_enabling_notes_what_an_old_git_leaves_unchecked(
    consumer, tmp_path, monkeypatch, git, is_noted
):
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/git").symlink_to(program(git))
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=os.pathsep)
    done = consumer.pkgupdate("git", "enable")
    assert done.returncode == 0, done.stderr
    assert ("may go unchecked" in done.stdout + done.stderr) == is_noted
