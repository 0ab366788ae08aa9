"""If the package changes during an update, no symlink is written through and nothing is lost."""

import base64
import json
import os
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from pkgupdate.errors import ApplyError
from pkgupdate.package.tree import blob_id
from pkgupdate.planning.on_disk import apply_plan
from pkgupdate.planning.plan import Plan
from tests.security.hostile_repo import KPTFILE, RawRepo, config_map, snapshot
from tests.security.hostile_run import Run
from tests.security.hostile_world import World
from tests.support.upstream_repo import plan_folder


def folder_becomes_link(dest: Path, outside: Path) -> None:
    shutil.copytree(dest / "sub", outside, dirs_exist_ok=True)
    shutil.rmtree(dest / "sub")
    (dest / "sub").symlink_to(outside)


def deep_folder_becomes_link(dest: Path, outside: Path) -> None:
    shutil.copytree(dest / "sub/deep", outside, dirs_exist_ok=True)
    shutil.rmtree(dest / "sub/deep")
    (dest / "sub/deep").symlink_to(outside)


def file_becomes_link(dest: Path, outside: Path) -> None:
    shutil.move(dest / "web.yaml", outside / "web.yaml")
    (dest / "web.yaml").symlink_to(outside / "web.yaml")


def new_folder_is_a_link(dest: Path, outside: Path) -> None:
    (dest / "new").symlink_to(outside)


def new_file_is_a_link(dest: Path, outside: Path) -> None:
    (dest / "new").mkdir()
    (dest / "new/web.yaml").symlink_to(outside / "made.yaml")


def file_becomes_pipe(dest: Path, outside: Path) -> None:
    (dest / "web.yaml").unlink()
    os.mkfifo(dest / "web.yaml")


def file_becomes_folder(dest: Path, outside: Path) -> None:
    (dest / "web.yaml").unlink()
    (dest / "web.yaml").mkdir()


def file_is_edited(dest: Path, outside: Path) -> None:
    (dest / "sub/deep/web.yaml").write_text("mine\n")


def kptfile_becomes_link(dest: Path, outside: Path) -> None:
    shutil.move(dest / "Kptfile", outside / "Kptfile")
    (dest / "Kptfile").symlink_to(outside / "Kptfile")


def package(value: str, **more: object) -> dict[str, object]:
    files = {"web.yaml": config_map(value=value)}
    return {"Kptfile": KPTFILE, **files, "sub": {**files, "deep": dict(files)}, **more}


@pytest.fixture
def plan(up: RawRepo, work: Path, run: Run) -> Plan:
    up.commit({"pkg": package("one")}, "v1")
    up.commit({"pkg": package("two", new={"web.yaml": config_map("new")})}, "v2")
    assert run("get", f"{up.url}/pkg@v1", "dest").code == 0
    return plan_folder(work / "dest", ref="v2")


@pytest.mark.parametrize(
    "swap",
    [
        folder_becomes_link,
        deep_folder_becomes_link,
        file_becomes_link,
        new_folder_is_a_link,
        new_file_is_a_link,
        file_becomes_pipe,
        file_becomes_folder,
        file_is_edited,
        kptfile_becomes_link,
    ],
)
def test_file_swapped_between_plan_and_apply_is_detected(
    plan: Plan, work: Path, tmp_path: Path, swap: Callable[[Path, Path], None]
) -> None:
    outside = tmp_path / "outside"
    outside.mkdir()
    swap(work / "dest", outside)
    before = snapshot_without_pipes(work), snapshot(outside)
    with pytest.raises(ApplyError) as caught:
        apply_plan(plan)
    assert caught.value.code in ("file-changed", "apply-failed")
    assert (snapshot_without_pipes(work), snapshot(outside)) == before


def snapshot_without_pipes(root: Path) -> dict[str, tuple[int, bytes]]:
    return {path: found for path, found in snapshot(root).items() if not Path(path).is_fifo()}


@pytest.mark.parametrize(
    "path",
    ["../out", "/tmp/out", "sub/../../out", ".git/hooks/post-merge", "sub/.GIT/x", "", ".", "a//b",
     "x\0y", "a/" * 2000 + "b"],
)  # fmt: skip
@pytest.mark.slow
def test_stored_plan_cannot_write_outside_the_package(
    plan: Plan, work: Path, tmp_path: Path, run: Run, path: str
) -> None:
    stored = tmp_path / "plan.json"
    assert run("plan", work / "dest@v2", "-o", stored).code == 0
    data = json.loads(stored.read_text())
    content = b"#!/bin/sh\n"
    after = {"kind": "exec", "blob": blob_id(content), "base64": base64.b64encode(content).decode()}
    data["files"].append({"path": path, "before": None, "after": after})
    stored.write_text(json.dumps(data))
    before = snapshot(work)
    outcome = run("apply", stored)
    assert outcome.code == 3
    assert "error[unsafe-path]" in outcome.err
    assert snapshot(work) == before
    assert not (work / "out").exists()


@pytest.mark.parametrize(
    "text", ["", "[" * 100_000, "{}", "[1]", '"x"', "null", "9" * 10_000, '{"kind": 1}', "\udcff"]
)
def test_malformed_stored_plans_are_rejected(plan: Plan, work: Path, run: Run, text: str) -> None:
    (work / "plan.json").write_bytes(text.encode("utf-8", "surrogateescape"))
    outcome = run("apply", work / "plan.json")
    assert outcome.code == 3
    assert "error[plan-unreadable]" in outcome.err


@pytest.mark.usefixtures("processes")
def test_special_files_in_the_state_folder_are_not_read(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A pipe would make the program wait for ever, a device take all memory."""
    monkeypatch.setattr("tests.security.hostile_world.SECONDS", 60)
    world, git = World(tmp_path), ("git", "-C", tmp_path / "work")
    up = RawRepo(world.up)
    for ref in ("v1", "v2"):
        up.commit({"pkg": {"Kptfile": KPTFILE, "web.yaml": config_map(value=ref)}}, ref)
    subprocess.run([*git, "init", "-q"], check=True)
    assert world.run("get", f"{up.url}/pkg@v1", "dest", writes=True).code == 0
    subprocess.run([*git, "add", "-A"], check=True)
    who = ("-c", "user.name=tester", "-c", "user.email=tester@example.org")
    subprocess.run([*git, *who, "commit", "-qm", "get"], check=True)
    for words in (("blame", "dest"), ("blame", "dest", "*"), ("update", "dest@v2")):
        assert world.run(*words, writes=True).code == 0
    last_run = world.work / ".git/pkgupdate/last-run"
    (state,) = set(last_run.parent.iterdir()) - {last_run}
    kept = [*sorted(state.iterdir()), last_run]
    assert {"files", "lock", "trace", "undo"} <= {path.name.partition("-")[0] for path in kept}
    for number, path in enumerate(kept):
        path.unlink()
        os.mkfifo(path) if number % 2 else path.symlink_to("/dev/zero")
    assert world.run("blame", "dest").code == 0
    assert world.run("blame", "dest", "*").code == 0
    assert "error[state-unusable]" in world.run("undo", "dest").err
    assert world.run("update", "dest@v1", "--allow-dirty", writes=True).code == 0
