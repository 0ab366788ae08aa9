"""Malformed Git trees: an unsafe tree is refused before anything is written."""

import json
import subprocess
import zlib
from pathlib import Path

import pytest

from tests.security.hostile_repo import (
    DIRECTORY,
    EXEC,
    KPTFILE,
    Entry,
    Pairs,
    RawRepo,
    config_map,
    link,
    snapshot,
)
from tests.security.hostile_run import Run
from tests.support.hostile_trees import REFUSED, TAKEN


@pytest.mark.parametrize("name", REFUSED)
@pytest.mark.slow
def test_hostile_tree_is_rejected_before_writing(
    up: RawRepo, work: Path, run: Run, name: str
) -> None:
    files, code = REFUSED[name]
    assert isinstance(files, dict)
    up.commit({"pkg": {"Kptfile": KPTFILE, **files}}, "v1")
    up.commit({"good": {"Kptfile": KPTFILE, "web.yaml": config_map()}}, "good")
    outcome = run("get", f"{up.url}/pkg@v1", "dest")
    assert outcome.code == 3
    assert f"error[{code}" in outcome.err
    assert not snapshot(work)
    if code != "apply-failed":
        assert run("get", f"{up.url}/good@good", "dest").code == 0
        kptfile = work / "dest/Kptfile"
        kptfile.write_text(kptfile.read_text().replace("/good", "/pkg", 1))
        before = snapshot(work)
        kptfile_only = name.startswith("kptfile")  # the local one stays, with a decision
        assert f"error[{code}" in run("update", "dest@v1").err or kptfile_only
        assert snapshot(work) == before or kptfile_only


@pytest.mark.parametrize("name", TAKEN)
@pytest.mark.slow
def test_unusual_tree_is_treated_as_data(
    up: RawRepo, work: Path, tmp_path: Path, marker: Path, run: Run, name: str
) -> None:
    files = TAKEN[name]
    node = files if isinstance(files, Pairs) else {"Kptfile": KPTFILE, **files}
    up.commit({"pkg": {"Kptfile": KPTFILE, "web.yaml": config_map()}}, "v1")
    up.commit({"pkg": node}, "v2")
    (tmp_path / "outside").write_text("mine\n")
    assert run("get", f"{up.url}/pkg@v2", "got").code == 0
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    for form in ("text", "details", "json", "markdown", "diff"):
        outcome = run("update", "dest@v2", "--dry-run", "--offline", "--format", form)
        assert outcome.code == 0
        if form == "json":
            json.loads(outcome.out)
    (work / "dest/web.yaml").write_text(config_map(value="mine"))
    for arguments in (
        ["update", "dest@v2", "--offline"],
        ["update", "dest@v2", "--offline"],
        ["status", "dest"],
        ["tree", "dest"],
        ["diff", "dest", "--offline"],
        ["undo", "dest"],
    ):
        outcome = run(*arguments)
        is_refused = name == "policy-link" and "error[policy-unreadable]" in outcome.err
        assert outcome.code == 0 or is_refused, (arguments, outcome.shown)
    assert (tmp_path / "outside").read_text() == "mine\n"
    inside = [path for path in work.rglob("*") if ".git" in path.parts]
    assert not inside
    for path in work.rglob("*"):
        if not path.is_symlink():
            assert not path.stat().st_mode & 0o7000


def test_symlink_replaced_by_a_folder_is_never_followed(
    up: RawRepo, work: Path, tmp_path: Path, run: Run
) -> None:
    outside = tmp_path / "outside"
    outside.mkdir()
    up.commit({"pkg": {"Kptfile": KPTFILE, "d": link(str(outside))}}, "v1")
    up.commit({"pkg": {"Kptfile": KPTFILE, "d": {"x.yaml": config_map()}}}, "v2")
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    assert run("update", "dest@v2").code == 0
    assert not list(outside.iterdir())
    assert (work / "dest/d/x.yaml").read_text().endswith("key: one\n")
    assert not (work / "dest/d").is_symlink()


@pytest.mark.slow
def test_package_of_ten_thousand_files_updates(up: RawRepo, work: Path, run: Run) -> None:
    folder = {"f.yaml": config_map(), **{f"f{i}": "x" for i in range(249)}}
    up.commit({"pkg": {"Kptfile": KPTFILE, "web.yaml": config_map()}}, "v1")
    up.commit({"pkg": {"Kptfile": KPTFILE, **{f"d{i}": folder for i in range(40)}}}, "v2")
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    outcome = run("update", "dest@v2", "--dry-run", "--format", "json")
    assert outcome.code == 0
    assert len(json.loads(outcome.out)["files"]) == 10_002


@pytest.mark.parametrize("more", [0, 1])
def test_file_size_limit_is_exact(
    up: RawRepo, work: Path, run: Run, monkeypatch: pytest.MonkeyPatch, more: int
) -> None:
    monkeypatch.setenv("PKGUPDATE_MAX_FILE_SIZE", "1m")
    up.commit({"pkg": {"Kptfile": KPTFILE, "big.bin": bytes((1 << 20) + more)}}, "v1")
    outcome = run("get", f"{up.url}/pkg@v1", "dest")
    assert outcome.code == 3 * more
    assert ("error[too-large]" in outcome.err) is bool(more)


def bytes_read() -> int:
    """Return how much this process has read so far; 0 if the system does not say."""
    counters = Path("/proc/self/io")
    return int(counters.read_text().split()[1]) if counters.exists() else 0


def test_five_gigabyte_file_is_not_downloaded(up: RawRepo, work: Path, run: Run) -> None:
    """Its object says that it is so large and then ends: who began to read it would say so."""
    up.commit({"pkg": {"Kptfile": KPTFILE, "web.yaml": config_map()}}, "v1")
    up.commit({"pkg": {"Kptfile": KPTFILE, "sub": {"big.bin": "big"}}}, "v2")
    oid = up.write("blob", b"big")
    says = zlib.compress(b"blob %d\0" % (5 << 30))
    (up.path / "objects" / oid[:2] / oid[2:]).write_bytes(says)
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    with Path("dest/own.bin").open("wb") as file:
        file.truncate(5 << 30)
    before = bytes_read()
    assert "error[too-large]" in run("status", "dest").out
    for command in ("diff", "check"):
        assert "error[too-large]" in run(command, "dest").err
    assert bytes_read() - before < 1 << 30
    Path("dest/own.bin").unlink()
    for words in (
        ("get", f"{up.url}/pkg@v2", "new"),
        ("update", "dest@v2"),
        ("update", "dest@v2", "--strategy", "force-delete-replace"),
        ("plan", "dest@v2", "--output", "plan"),
        ("diff", "dest@v2"),
    ):
        outcome = run(*words)
        assert outcome.code == 3, (words, outcome.shown)
        assert "error[too-large]: upstream's /pkg/sub/big.bin is too large" in outcome.err


def test_no_program_of_a_package_runs(up: RawRepo, work: Path, marker: Path, run: Run) -> None:
    """Hooks and settings of the upstream repository, attributes and hooks in the package."""
    program = f"#!/bin/sh\ntouch {marker}\n".encode()
    for name in ("post-checkout", "post-upload-pack", "pre-upload", "reference-transaction"):
        hook = up.path / "hooks" / name
        hook.parent.mkdir(exist_ok=True)
        hook.write_bytes(program)
        hook.chmod(0o755)
    for key in ("core.fsmonitor", "uploadpack.packObjectsHook", "core.sshCommand"):
        subprocess.run(["git", "-C", up.path, "config", key, f"touch {marker}"], check=True)
    package = {
        "Kptfile": KPTFILE + f"pipeline:\n  mutators:\n  - exec: touch {marker}\n",
        ".gitattributes": "* filter=x diff=x merge=x\n",
        ".gitconfig": f"[core]\n\tfsmonitor = touch {marker}\n",
        "hooks": {"post-merge": Entry(EXEC, program)},
        "sub": {"config": f"[core]\n\tfsmonitor = touch {marker}\n", "HEAD": "ref: refs/x\n"},
        "web.yaml": config_map(),
    }
    up.commit({"pkg": package}, "v1")
    up.commit({"pkg": {**package, "web.yaml": config_map(value="two")}}, "v2")
    subprocess.run(["git", "init", "-q", work], check=True)
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    subprocess.run(["git", "-C", work, "add", "-A"], check=True)
    subprocess.run(["git", "-C", work, "commit", "-qm", "get"], check=True)
    assert run("update", "dest@v2", "--commit").code == 0
    assert run("status", "dest").code == 0
    assert "two" in (work / "dest/web.yaml").read_text()


def test_git_config_inside_a_package_runs_no_programs(
    up: RawRepo, work: Path, marker: Path, run: Run
) -> None:
    """The user put such files there by other means; Git would take the folder for a repository."""
    up.commit({"pkg": {"Kptfile": KPTFILE, "web.yaml": config_map()}}, "v1")
    up.commit({"pkg": {"Kptfile": KPTFILE, "web.yaml": config_map(value="two")}}, "v2")
    subprocess.run(["git", "init", "-q", work], check=True)
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    dest = work / "dest"
    (dest / "HEAD").write_text("ref: refs/heads/main\n")
    for folder in ("objects", "refs"):
        (dest / folder).mkdir()
        (dest / folder / "keep").touch()
    settings = f'[core]\n\tbare = false\n\tworktree = .\n\tfsmonitor = "touch {marker}; false"\n'
    (dest / "config").write_text(settings)
    subprocess.run(["git", "-C", work, "add", "-A"], check=True)
    subprocess.run(["git", "-C", work, "commit", "-qm", "get"], check=True)
    assert "error[unsafe-path]" in run("status", "dest").shown
    assert "error[git-failed]" in run("update", "dest@v2", "--commit").shown
    assert not marker.exists()


def test_invalid_upstream_policy_is_withheld_from_a_plan(up: RawRepo, work: Path, run: Run) -> None:
    up.commit({"pkg": {"Kptfile": KPTFILE}}, "v1")
    up.commit({"pkg": {"Kptfile": KPTFILE, "pkgupdate.yaml": "kind: Other\n"}}, "v2")
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    assert run("plan", "dest@v2", "--strategy", "copy-merge", "-o", "plan.json").code == 0
    assert "the policy would be invalid" in run("apply", "plan.json").out
    assert not Path("dest/pkgupdate.yaml").exists()
    assert run("update", "dest").code == 0


def test_limit_table_is_large_enough() -> None:
    assert len(REFUSED) + len(TAKEN) >= 50
    assert DIRECTORY


def test_every_command_enforces_the_limits(
    up: RawRepo, work: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    up.commit({"web.yaml": config_map()}, "v1")
    assert run("get", f"{up.url}@v1", "pkg").code == 0
    big = config_map() + "  more: |\n" + "    text\n" * 2_000
    up.commit({"web.yaml": big}, "v2")
    Path("big.yaml").write_text(big)
    Path("small.yaml").write_text(config_map())
    monkeypatch.setenv("PKGUPDATE_MAX_FILE_SIZE", "10k")
    three = ("--original", "small.yaml", "--upstream", "big.yaml", "--local", "small.yaml")
    for words in (
        ("update", "pkg@v2"),
        ("plan", "pkg@v2", "--output", "plan"),
        ("diff", "pkg@v2"),
        ("merge", *three, "--output", "merged.yaml"),
        ("patch", "create", "--original", "small.yaml", "--modified", "big.yaml"),
        ("match", "--desired", "small.yaml", "--live", "big.yaml"),
    ):
        outcome = run(*words)
        assert outcome.code == 3, words
        assert "error[too-large]" in outcome.err, words
        assert "web.yaml" in outcome.err or "big.yaml" in outcome.err
    Path("pkg/web.yaml").write_text(big)
    assert "error[too-large]" in run("status", "pkg").out
    for command in ("tree", "check"):
        assert "error[too-large]" in run(command, "pkg").err


@pytest.mark.parametrize("value", ["&a x\n  b: [" + "*a," * 100_000 + "]", "[" * 200 + "]" * 200])
@pytest.mark.slow
def test_oversized_yaml_is_refused_even_without_local_changes(
    up: RawRepo, work: Path, run: Run, value: str
) -> None:
    up.commit({"web.yaml": config_map()}, "v1")
    up.commit({"web.yaml": config_map(value=value)}, "v2")
    assert "error[too-large]" in run("get", f"{up.url}@v2", "new").err
    assert run("get", f"{up.url}@v1", "pkg").code == 0
    before = snapshot(work)
    for command in ("update", "diff"):
        outcome = run(command, "pkg@v2")
        assert outcome.code == 3
        assert "error[too-large]" in outcome.err
        assert "web.yaml" in outcome.err
    assert snapshot(work) == before
    Path("pkg/web.yaml").write_text(config_map(value=value))
    assert "error[too-large]" in run("status", "pkg").out
