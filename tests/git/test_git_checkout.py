"""Work trees that differ from Git's stored content: line endings, filters and sparse checkouts."""

import json
import os
import subprocess
import sys
from pathlib import Path
from random import Random
from shutil import copytree

import pytest

from tests.git.git_repository import Repository


def status(repository: Repository) -> str:
    """Return the local changes that `pkgupdate status` reports."""
    found = json.loads(repository.pkgupdate("status", "--format=json").stdout)["packages"][0]
    assert found["error"] is None, found
    return "\n".join(
        f"{each['file']} {each['path']}".strip() for each in found["localChanges"]["differences"]
    )


CM = (
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n"
    "  # \u8272\u3000and shade\n  color: blue\n"
)
NOTES = "one\ntwo\nthree\nfour\n"


@pytest.fixture
def sha256(processes, monkeypatch: pytest.MonkeyPatch) -> None:
    """Make all new repositories use SHA-256 object names."""
    monkeypatch.setenv("GIT_DEFAULT_HASH", "sha256")


@pytest.fixture
def fork(repository: Repository, tmp_path: Path) -> Repository:
    """A repository with the package `shop` at v1 and one line more in its `notes.txt`."""
    upstream = Repository(tmp_path / "catalog")
    files = {"cm.yaml": CM, "notes.txt": NOTES, "key.rot": "bcd\n", "still/a.yaml": CM}
    files["Kptfile"] = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
    upstream.commit("First", {f"shop/{path}": text for path, text in files.items()})
    upstream.git("tag", "v1")
    changed = {"cm.yaml": CM.replace("blue", "green"), "notes.txt": NOTES.replace("two", "2")}
    changed["new.yaml"] = CM.replace("settings", "new")
    upstream.commit("Second", {f"shop/{path}": text for path, text in changed.items()})
    upstream.git("tag", "v2")
    upstream.commit("Third", {"shop/still/b.yaml": CM.replace("settings", "b")})
    upstream.git("tag", "v3")
    done = repository.pkgupdate("get", f"file://{upstream.path}/.git/shop@v1")
    assert done.returncode == 0, done.stderr
    repository.commit("fetched, and a line", {"shop/notes.txt": NOTES + "ours\n"})
    return repository


def check_out_again(repository: Repository) -> None:
    """Check out all files again, as a fresh clone would."""
    for path in repository.git("ls-files").split():
        (repository.path / path).unlink()
    repository.git("checkout", "-q", "HEAD", "--", ".")


@pytest.mark.usefixtures("sha256", "fork")
def test_sha256_repositories_are_supported(repository: Repository) -> None:
    repository.git("config", "core.autocrlf", "true")
    check_out_again(repository)
    assert status(repository) == "notes.txt"
    done = repository.pkgupdate("update", "shop@v2")
    assert done.returncode == 0, done.stderr
    assert "green\r\n" in repository.read("shop/cm.yaml")
    assert repository.read("shop/notes.txt").split() == ["one", "2", "three", "four", "ours"]


@pytest.mark.parametrize("how", ["core.autocrlf", "core.eol", "eol=crlf", "text in the package"])
@pytest.mark.slow
def test_checkout_line_endings_are_not_local_changes(fork: Repository, how: str) -> None:
    if how == "core.autocrlf":
        fork.git("config", "core.autocrlf", "true")
    elif how == "core.eol":
        fork.git("config", "core.eol", "crlf")
        fork.commit("attributes", {".gitattributes": "* text=auto\n"})
    elif how == "eol=crlf":
        fork.commit("attributes", {".gitattributes": "* text=auto eol=crlf\n"})
    else:
        fork.git("config", "core.eol", "crlf")
        fork.commit("attributes", {"shop/.gitattributes": "* text\n"})
    check_out_again(fork)
    assert "\r\n" in fork.read("shop/cm.yaml")
    assert status(fork).replace("shop/", "") in ("notes.txt", ".gitattributes\nnotes.txt")
    done = fork.pkgupdate("update", "shop@v2")
    assert done.returncode == 0, done.stderr
    assert "collided" not in done.stdout
    assert fork.read("shop/notes.txt") == "one\r\n2\r\nthree\r\nfour\r\nours\r\n"
    for path in ("shop/cm.yaml", "shop/new.yaml", "shop/Kptfile"):
        text = fork.read(path)
        assert text.count("\n") == text.count("\r\n") > 0, path
    assert "green" in fork.read("shop/cm.yaml")
    changed = fork.git("diff", "--numstat").split()
    assert changed[:3] == ["3", "3", "shop/Kptfile"]


def test_diff_shows_local_only_files_as_git_stores_them(fork: Repository) -> None:
    fork.git("config", "core.autocrlf", "true")
    fork.git("config", "filter.upper.clean", "tr a-z A-Z")
    files = {"shop/own.txt": "hello\r\n", "shop/own.up": "hello\n"}
    fork.commit("ours", {".gitattributes": "*.up filter=upper\n", **files})
    command = f"'{sys.executable}' -m pkgupdate diff shop --diff-type=local --format=diff"
    shown = fork.run("sh", "-c", f"{command} | tr '\\r' '^'").stdout
    for path in files:
        stored = fork.git("show", f"HEAD:{path}")
        assert f"+++ b/{path}\n@@ -0,0 +1 @@\n+{stored}" in shown


def test_line_endings_that_git_does_not_convert_are_a_change(fork: Repository) -> None:
    fork.commit("ours", {"shop/notes.txt": NOTES.replace("\n", "\r\n")})
    assert status(fork) == "notes.txt"


@pytest.mark.parametrize("name", ["ident", "a value kept out of the repository", "encrypted here"])
@pytest.mark.slow
def test_git_filters_do_not_cause_local_changes(fork: Repository, name: str) -> None:
    """Files with merge comments, which upstream does not have, and with an edit."""
    hidden = "blue"
    if name == "ident":
        attribute = "ident"
    elif name == "encrypted here":
        attribute = "filter=own"
        fork.git("config", "filter.own.clean", "base64 --wrap=0")
        fork.git("config", "filter.own.smudge", "base64 --decode")
    else:
        attribute, hidden = "filter=own", "s3cret"
        fork.git("config", "filter.own.clean", "sed s/s3cret/blue/")
        fork.git("config", "filter.own.smudge", "sed s/blue/s3cret/")
    fork.git("config", "filter.own.required", "true")
    fork.commit("attributes", {".gitattributes": f"*.yaml {attribute}\n"})
    fork.git("add", "--renormalize", ".")
    fork.git("commit", "-qm", "filtered", "--allow-empty")
    check_out_again(fork)
    assert hidden in fork.read("shop/cm.yaml")
    assert status(fork) == "notes.txt"
    fork.commit("size", {"shop/still/a.yaml": fork.read("shop/still/a.yaml") + "  size: L\n"})
    assert status(fork) == "notes.txt\nstill/a.yaml data.size"
    objects = fork.git("count-objects")
    done = fork.pkgupdate("update", "shop@v2", "--on-conflict=fail")
    assert done.returncode == 0, done.stderr
    assert "s3cret" not in done.stdout and "blue → green" in done.stdout
    assert "color: green" in fork.read("shop/cm.yaml")
    assert fork.git("count-objects") == objects, "only Git itself adds to the repository"


def test_written_files_pass_through_git_filters(fork: Repository) -> None:
    fork.git("config", "filter.own.clean", "sed s/s3cret/blue/")
    fork.git("config", "filter.own.smudge", "sed s/blue/s3cret/")
    fork.commit("attributes", {".gitattributes": "*.txt filter=own\n"})
    fork.commit("ours", {"shop/notes.txt": NOTES + "s3cret\n"})
    assert fork.git("show", "HEAD:shop/notes.txt") == NOTES + "blue\n"
    done = fork.pkgupdate("update", "shop@v2")
    assert done.returncode == 0, done.stderr
    assert fork.read("shop/notes.txt").split() == ["one", "2", "three", "four", "s3cret"]


@pytest.mark.may_skip
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a repository to somebody else")
def test_repository_of_another_user_runs_no_programs(fork: Repository, tmp_path: Path) -> None:
    fork.git("config", "filter.evil.clean", f"tee {tmp_path / 'ran'}")
    fork.commit("attributes", {".gitattributes": "*.txt filter=evil\n"})
    notes = fork.path / "shop/notes.txt"
    os.utime(notes, (1, 1))  # Git has to look at it again
    fork.git("status")
    (tmp_path / "ran").unlink()
    os.utime(notes, (2, 2))
    for path in (fork.path, fork.path / ".git"):
        os.chown(path, 65534, 65534)
    for command in ("status", "diff", "update"):
        done = fork.pkgupdate(command, "shop")
        assert done.returncode == 3 and "safe.directory" in done.stderr
    assert not (tmp_path / "ran").exists()


def test_ignored_files_are_no_local_changes(fork: Repository) -> None:
    fork.commit("ignore", {".gitignore": ".env\nnode_modules/\n*.log\n"})
    fork.write({"shop/.env": "TOKEN=secret\n", "shop/node_modules/a/x.yaml": CM})
    assert status(fork) == "notes.txt"
    for form in ("text", "json", "diff", "patches", "markdown"):
        shown = fork.pkgupdate("diff", "shop", f"--format={form}").stdout
        assert ".env" not in shown and "node_modules" not in shown
    assert "node_modules" not in fork.pkgupdate("check").stdout
    done = fork.pkgupdate("update", "shop@v2", "--strategy=force-delete-replace")
    assert done.returncode == 0, done.stderr
    assert fork.read("shop/.env") == "TOKEN=secret\n"
    assert fork.read("shop/node_modules/a/x.yaml") == CM


def test_ignored_file_belongs_to_the_package_if_upstream_has_it(fork: Repository) -> None:
    fork.commit("ignore", {".gitignore": "notes.txt\nnew.yaml\n"})
    fork.git("rm", "-q", "--cached", "shop/notes.txt")
    fork.git("commit", "-qm", "untrack")
    assert status(fork) == "notes.txt"
    assert fork.pkgupdate("update", "shop@v2").returncode == 0
    assert fork.read("shop/notes.txt") == "one\n2\nthree\nfour\nours\n"


def test_suggested_commit_command_forces_only_what_every_clone_needs(fork: Repository) -> None:
    fork.commit("ignore", {".gitignore": ".env\nn*.*\nKptfile\n", "shop/a": ""})
    fork.write({"shop/.env": "TOKEN=secret\n"})
    catalog = f"file://{fork.path.parent}/catalog/.git/shop@v1"
    for command in (["get", catalog, "new"], ["update", "shop@v2"]):
        done = fork.pkgupdate(*command).stdout
        subprocess.run(
            next(line for line in done.splitlines() if "next: git add" in line).removeprefix(
                "next: "
            ),
            shell=True,
            cwd=fork.path,
            check=True,
            stdout=subprocess.DEVNULL,
        )
    files = set(fork.git("ls-files").split())
    assert "new/Kptfile" in files and not {"new/notes.txt", "shop/new.yaml", "shop/.env"} & files


def test_files_hidden_by_a_sparse_checkout_are_not_deletions(fork: Repository) -> None:
    fork.git("sparse-checkout", "set", "--no-cone", "/*", "!/shop/notes.txt", "!/shop/still/")
    assert not (fork.path / "shop/notes.txt").exists()
    assert not (fork.path / "shop/still").exists()
    assert status(fork) == "notes.txt"
    before = fork.git("status", "--porcelain"), fork.read("shop/Kptfile")
    done = fork.pkgupdate("update", "shop@v2")
    assert done.returncode == 3
    assert "error[sparse-checkout]" in done.stderr and "git sparse-checkout" in done.stderr
    assert "notes.txt" in done.stderr
    assert (fork.git("status", "--porcelain"), fork.read("shop/Kptfile")) == before
    fork.git("sparse-checkout", "set", "--no-cone", "/*", "!/shop/still/")
    done = fork.pkgupdate("update", "shop@v2")
    assert done.returncode == 0, done.stderr
    assert "still" not in done.stdout
    assert fork.git("status", "--porcelain", "shop/still") == ""
    fork.commit("updated")
    done = fork.pkgupdate("update", "shop@v3", "--commit")
    assert done.returncode == 0, done.stderr
    assert "b.yaml" in fork.git("ls-tree", "HEAD:shop/still")
    assert "a.yaml" in fork.git("ls-tree", "HEAD:shop/still")
    assert fork.git("status", "--porcelain") == ""
    fork.git("sparse-checkout", "set", "--no-cone", "/*", "!/shop/")
    done = fork.pkgupdate("update", "shop@v2")
    assert done.returncode == 3 and "git sparse-checkout add shop\n" in done.stderr
    done = fork.pkgupdate("status")
    assert done.returncode == 3 and "a sparse checkout hides the packages in ." in done.stderr


@pytest.mark.parametrize("how", ["--skip-worktree", "--skip-worktree, gone", "--assume-unchanged"])
def test_skip_worktree_and_assume_unchanged_files_are_handled(fork: Repository, how: str) -> None:
    flag, _, is_gone = how.partition(", ")
    fork.git("update-index", flag, "shop/notes.txt", "shop/still/a.yaml")
    for path in ("notes.txt", "still/a.yaml") if is_gone else ():
        (fork.path / "shop" / path).unlink()
    assert status(fork) == "notes.txt"
    done = fork.pkgupdate("update", "shop@v2")
    assert done.returncode == 3 and "error[sparse-checkout]" in done.stderr


@pytest.mark.parametrize("command", ["commit", "commit -a", "commit --only other"])
def test_update_works_from_a_hook_of_another_repository(
    fork: Repository, tmp_path: Path, command: str
) -> None:
    caller = Repository(tmp_path / "caller")
    caller.commit("first", {"other": "1"})
    hook = caller.path / ".git/hooks/pre-commit"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(f"#!/bin/sh\ncd '{fork.path}' && pkgupdate update shop@v2 --commit\n")
    hook.chmod(0o755)
    caller.write({"other": "2"})
    if command == "commit":
        caller.git("add", "other")
    caller.git(*command.split(), "-m", "second")
    assert fork.git("log", "-1", "--format=%s") == "Update shop from v1 to v2\n"
    assert fork.git("status", "--porcelain") == ""
    assert caller.git("ls-files") == "other\n" and caller.git("status", "--porcelain") == ""
    assert caller.git("log", "--format=%s") == "second\nfirst\n"


def test_hook_cannot_commit_a_package_outside_any_repository(
    fork: Repository, tmp_path: Path
) -> None:
    plain, linked = tmp_path / "plain", tmp_path / "linked"
    copytree(fork.path / "shop", plain / "shop")
    fork.git("worktree", "add", "-q", str(linked), "-b", "other")
    hook = fork.path / ".git/hooks/post-commit"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(f"#!/bin/sh\ncd '{plain}' && pkgupdate update shop@v2 --commit\n")
    hook.chmod(0o755)
    done = fork.run("git", "-C", str(linked), "commit", "--allow-empty", "-m", "second")
    assert "error[not-a-repository]" in done.stderr
    assert fork.git("log", "-1", "--format=%s", "other") == "second\n"


def test_update_works_from_a_hook_in_a_linked_worktree(fork: Repository, tmp_path: Path) -> None:
    linked = tmp_path / "linked"
    fork.git("worktree", "add", "-q", str(linked), "-b", "other")
    hook = fork.path / ".git/hooks/post-commit"
    hook.parent.mkdir(exist_ok=True)
    hook.write_text(
        f"#!/bin/sh\nrm .git/hooks/post-commit\n"
        f"cd '{linked}' && pkgupdate update shop@v2 --commit\n"
    )
    hook.chmod(0o755)
    fork.git("commit", "--allow-empty", "-m", "second")
    assert fork.git("log", "-1", "--format=%s", "other") == "Update shop from v1 to v2\n"
    assert fork.git("-C", str(linked), "status", "--porcelain") == ""
    assert fork.git("log", "-1", "--format=%s") == "second\n"


def test_upstream_deletion_of_a_sparse_file_is_refused(fork: Repository, tmp_path: Path) -> None:
    upstream = Repository(tmp_path / "catalog")
    upstream.git("rm", "-q", "shop/still/a.yaml")
    upstream.commit("less")
    upstream.git("tag", "v4")
    fork.commit("odd name", {"shop/a\tb": "x"})
    fork.git("sparse-checkout", "set", "--no-cone", "/*", "!/shop/still/")
    done = fork.pkgupdate("update", "shop@v4", "--commit")
    assert done.returncode == 3 and "error[sparse-checkout]" in done.stderr
    fork.git("sparse-checkout", "set", "--no-cone", "/*", "!/shop/")
    done = fork.pkgupdate("get", f"file://{upstream.path}/.git/shop@v2")
    assert done.returncode == 3 and "a sparse checkout hides it" in done.stderr


def test_move_of_a_resource_into_a_sparse_file_is_refused(fork: Repository) -> None:
    fork.git("mv", "shop/cm.yaml", "shop/moved.yaml")
    fork.commit("moved")
    before = status(fork)
    fork.git("sparse-checkout", "set", "--no-cone", "/*", "!/shop/moved.yaml")
    assert status(fork) == before
    done = fork.pkgupdate("update", "shop@v2")
    assert done.returncode == 3
    assert "error[sparse-checkout]" in done.stderr and "moved.yaml" in done.stderr


@pytest.mark.parametrize("folder", [".", "shop"])
def test_the_diff_of_an_update_can_be_applied(
    fork: Repository, tmp_path: Path, folder: str
) -> None:
    upstream, logo = Repository(tmp_path / "catalog"), b"\0" + Random(1).randbytes(200)
    upstream.commit("Logo", {"shop/logo": logo})
    upstream.git("tag", "v4")
    fork.git("config", "core.autocrlf", "true" if folder == "shop" else "false")
    check_out_again(fork)
    diff = fork.pkgupdate("update", "shop@v4", "--dry-run", "--format=diff").stdout
    (fork.path / "patch").write_text(diff, newline="")
    fork.git("-C", folder, "apply", str(fork.path / "patch"))
    assert fork.read("shop/notes.txt").split() == ["one", "2", "three", "four", "ours"]
    assert "green" in fork.read("shop/cm.yaml") and "new" in fork.read("shop/new.yaml")
    assert (fork.path / "shop/logo").read_bytes() == logo
    shown = fork.pkgupdate("diff", "shop@v1", "--diff-type=local", "--format=diff").stdout
    assert "+++ b/shop/notes.txt\n" in shown


def test_diff_with_redacted_values_cannot_be_applied(fork: Repository, tmp_path: Path) -> None:
    upstream = Repository(tmp_path / "catalog")
    secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: key\nstringData:\n  key: hunter2\n"
    upstream.commit("Key", {"shop/secret.yaml": secret})
    upstream.git("tag", "v4")
    done = fork.pkgupdate("update", "shop@v4", "--dry-run", "--format=diff")
    assert "hunter2" not in done.stdout and "`git apply` refuses it" in done.stderr
    (tmp_path / "patch").write_text(done.stdout, newline="")
    applied = fork.run("git", "apply", str(tmp_path / "patch"))
    assert applied.returncode and fork.git("status", "--porcelain") == ""


def test_diff_with_a_binary_file_can_be_reversed(fork: Repository, tmp_path: Path) -> None:
    fork.commit("logo", {"shop/logo": "\0one\n"})
    patch = tmp_path / "patch"
    patch.write_text(fork.pkgupdate("diff", "shop", "--format=diff").stdout)
    fork.git("apply", "--reverse", str(patch))
    assert fork.git("status", "--porcelain").split() == ["D", "shop/logo", "M", "shop/notes.txt"]


def test_packages_of_submodules_belong_to_another_repository(
    fork: Repository, tmp_path: Path
) -> None:
    """That of pkgupdate itself, say, whose test data hold broken packages."""
    other = Repository(tmp_path / "other")
    kptfile = fork.read("shop/Kptfile").replace("kind:", "<<<<<<< ours\nkind:")
    other.commit("first", {"inner/Kptfile": kptfile, "inner/notes.txt": NOTES})
    for place in ("tools", "shop/tools"):
        command = ("submodule", "add", "-q", str(other.path), place)
        fork.git("-c", "protocol.file.allow=always", *command)
    fork.commit("submodules")
    (fork.path / "shop/tools/inner/notes.txt").write_text("ours\n")
    assert status(fork) == "notes.txt"
    done = fork.pkgupdate("check")
    assert "tools" not in done.stdout and done.stderr == "checked 1 package\n"
    done = fork.pkgupdate("update", "shop@v2", "--commit")
    assert done.returncode == 0, done.stderr
    assert fork.git("status", "--porcelain", "--ignore-submodules=dirty") == ""
