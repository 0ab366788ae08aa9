"""The journal: refusals, permissions, locking, recovery and undo."""

import multiprocessing
import os
import stat
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from pkgupdate.errors import ApplyError, WriteCheckError
from pkgupdate.journal.journal import Recovery, apply_changes, begin_walk, recover, undo
from pkgupdate.journal.state import has_unfinished_change, lock_package, state_directory
from pkgupdate.journal.stopped_walk import load_stopped_walk
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from tests.support.faults import count, failing, kill_at, snapshot
from tests.support.upstream_repo import (
    Repo,
    config_map,
    git,
    kptfile,
    plan_folder,
    update_package,
    write_files,
)


def file(text: str) -> FileState:
    return FileState.whole(FileKind.FILE, text.encode())


@pytest.fixture
def root(tmp_path: Path) -> Path:
    package = tmp_path / "pkg"
    write_files(package, {"a.yaml": "a: 1\n", "d/b.yaml": "b: 1\n", "Kptfile": "k: 1\n"})
    return package


def edits() -> list[FileChange]:
    return [
        FileChange("a.yaml", file("a: 1\n"), file("a: 2\n")),
        FileChange("d/b.yaml", file("b: 1\n"), None),
        FileChange("Kptfile", file("k: 1\n"), file("k: 2\n")),
    ]


def kill_update(root: Path, at: str = "rename", which: int = 2) -> None:
    """Kill the update at the named system call, after some files were replaced."""
    before = {p: p.read_bytes() for p in root.rglob("*") if p.is_file()}
    calls = count(lambda: apply_changes(root, edits()))
    undo(root)
    assert before == {p: p.read_bytes() for p in root.rglob("*") if p.is_file()}
    points = [i for i, name in enumerate(calls) if name == at]
    kill_at(points[which], lambda: apply_changes(root, edits()))
    assert has_unfinished_change(root)


def test_content_with_a_wrong_hash_is_not_written(root: Path) -> None:
    wrong = FileState(FileKind.FILE, b"a: 2\n", "0" * 40)
    with pytest.raises(WriteCheckError):
        apply_changes(root, [FileChange("a.yaml", file("a: 1\n"), wrong)])
    assert (root / "a.yaml").read_text() == "a: 1\n"


def test_file_can_replace_a_folder(root: Path) -> None:
    changes = [FileChange("d/b.yaml", file("b: 1\n"), None), FileChange("d", None, file("d\n"))]
    apply_changes(root, changes)
    assert (root / "d").read_text() == "d\n"


def test_nothing_to_apply_makes_no_journal(root: Path, tmp_path: Path) -> None:
    apply_changes(root, [])
    assert not (tmp_path / "state").exists()


def test_undo_reverts_the_last_update_once(root: Path) -> None:
    before = snapshot(root)
    apply_changes(root, edits())
    assert undo(root) == ["Kptfile", "a.yaml", "d/b.yaml"]
    assert snapshot(root) == before
    with pytest.raises(ApplyError) as caught:
        undo(root)
    assert caught.value.code == "nothing-to-undo"


def test_undo_skips_files_that_are_already_restored(root: Path) -> None:
    before = {"a.yaml": (root / "a.yaml").read_text()}
    was = snapshot(root)
    apply_changes(root, edits())
    write_files(root, before)
    assert undo(root) == ["Kptfile", "d/b.yaml"]
    assert snapshot(root) == was


def test_undo_refuses_when_something_changed_since(root: Path) -> None:
    apply_changes(root, edits())
    write_files(root, {"a.yaml": "a: 3\n", "other.yaml": "not of the update\n"})
    now = snapshot(root)
    with pytest.raises(ApplyError) as caught:
        undo(root)
    assert caught.value.code == "undo-changed" and caught.value.why == "a.yaml"
    assert snapshot(root) == now


def test_undo_refuses_to_discard_a_new_executable_bit(root: Path) -> None:
    apply_changes(root, edits())
    (root / "a.yaml").chmod(0o755)
    with pytest.raises(ApplyError) as caught:
        undo(root)
    assert (caught.value.code, caught.value.why) == ("undo-changed", "a.yaml")


def test_update_through_a_symlink_is_undone_by_the_real_path(root: Path, tmp_path: Path) -> None:
    before = snapshot(root)
    (link := tmp_path / "link").symlink_to(root)
    apply_changes(link, edits())
    undo(root)
    assert snapshot(root) == before


def test_walk_cannot_be_undone_after_a_later_update(root: Path) -> None:
    begin_walk(root)
    apply_changes(root, edits(), is_step=True)
    apply_changes(root, [FileChange("new.yaml", None, file("n: 1\n"))])
    with pytest.raises(ApplyError) as caught:
        undo(root, whole_walk=True)
    assert caught.value.code == "nothing-to-undo"


def test_recovery_does_not_record_a_walk_step_twice(root: Path) -> None:
    """The last step reverts a file. Recorded twice, it would make undo apply the first step."""
    before = snapshot(root)

    def first_step() -> None:
        begin_walk(root)
        apply_changes(root, edits(), is_step=True)

    def last_step() -> None:
        apply_changes(root, [FileChange("a.yaml", file("a: 2\n"), file("a: 1\n"))], is_step=True)

    first_step()
    commit_point = max(i for i, name in enumerate(count(last_step)) if name == "rename")
    undo(root, whole_walk=True)
    first_step()
    kill_at(commit_point, last_step)
    assert recover(root) is Recovery.FINISHED
    undo(root, whole_walk=True)
    assert snapshot(root) == before


def test_next_update_recovers_automatically(up: Repo, use: Repo) -> None:
    up.commit({"Kptfile": kptfile("p"), "cm.yaml": config_map("cm", A="1")}, "v1")
    first = git(up.path, "rev-parse", "HEAD")
    up.commit({"cm.yaml": config_map("cm", A="2")}, "v2")
    lock = f"{up.path}|/|v1|{first}"
    use.commit(
        {
            "p/Kptfile": kptfile("p", upstream=f"{up.path}|/|v1", lock=lock),
            "p/cm.yaml": config_map("cm", A="1"),
        }
    )
    root = use.path / "p"
    plan = plan_folder(root, ref="v2")
    kill_at(12, lambda: apply_changes(root, plan.changes))
    assert has_unfinished_change(root)
    with pytest.raises(ApplyError) as caught:
        plan_folder(root, ref="v2")
    assert caught.value.code == "update-pending" and "pkgupdate recover" in caught.value.hint
    with pytest.raises(ApplyError, match="was interrupted"):
        apply_changes(root, plan.changes)
    done = update_package(root, ref="v2")
    assert "restored" in done.notes[0]
    assert 'A: "2"' in (root / "cm.yaml").read_text()


def test_recovery_does_not_overwrite_later_edits(root: Path) -> None:
    kill_update(root)
    write_files(root, {"a.yaml": "edited after the crash\n"})
    now = snapshot(root)
    with pytest.raises(ApplyError) as caught:
        recover(root)
    assert caught.value.code == "recovery-blocked" and "a.yaml" in caught.value.why
    assert snapshot(root) == now and has_unfinished_change(root)
    (root / "a.yaml").rename(root / "mine")
    assert recover(root) is Recovery.RESTORED
    assert (root / "a.yaml").read_text() == "a: 1\n"


def test_corrupt_journal_is_reported(root: Path) -> None:
    kill_update(root)
    journal = state_directory(root) / "pending"
    data = journal.read_bytes()
    journal.write_bytes(data[:-3] + b"xyz")
    with pytest.raises(ApplyError) as caught:
        recover(root)
    assert caught.value.code == "journal-broken"
    journal.write_bytes(data)
    assert recover(root) is Recovery.RESTORED


def test_nobody_else_can_read_the_journal(root: Path, tmp_path: Path) -> None:
    previous = os.umask(0)
    try:
        kill_update(root)
    finally:
        os.umask(previous)
    entries = [tmp_path / "state", *(tmp_path / "state").rglob("*")]
    assert len(entries) >= 4
    for entry in entries:
        assert not stat.S_IMODE(entry.stat().st_mode) & 0o077, entry


def test_links_are_never_followed(root: Path, tmp_path: Path) -> None:
    outside = tmp_path / "outside"
    write_files(outside, {"x.yaml": "theirs\n"})
    (root / "d/b.yaml").unlink()
    (root / "d").rmdir()
    (root / "d").symlink_to(outside)
    (root / "link.yaml").symlink_to(outside / "x.yaml")
    for change in (
        FileChange("d/new.yaml", None, file("n\n")),
        FileChange("d/x.yaml", file("theirs\n"), file("ours\n")),
        FileChange("d/x.yaml", file("theirs\n"), None),
        FileChange("link.yaml", file("theirs\n"), file("ours\n")),
    ):
        with pytest.raises(ApplyError):
            apply_changes(root, [change])
        assert [p.name for p in outside.iterdir()] == ["x.yaml"]
        assert (outside / "x.yaml").read_text() == "theirs\n"
        assert not has_unfinished_change(root)
    target = FileState.whole(FileKind.LINK, str(outside / "x.yaml").encode())
    apply_changes(root, [FileChange("link.yaml", target, file("ours\n"))])
    assert (outside / "x.yaml").read_text() == "theirs\n"
    assert not (root / "link.yaml").is_symlink()


def test_mode_and_owner_are_kept(root: Path) -> None:
    (root / "a.yaml").chmod(0o640)
    if os.geteuid() == 0:
        os.chown(root / "a.yaml", 1234, 2345)
    apply_changes(root, edits())
    status = (root / "a.yaml").stat()
    assert stat.S_IMODE(status.st_mode) == 0o640
    if os.geteuid() == 0:
        assert (status.st_uid, status.st_gid) == (1234, 2345)


def test_missing_or_new_file_counts_as_changed(root: Path) -> None:
    (root / "a.yaml").unlink()
    with pytest.raises(ApplyError) as caught:
        apply_changes(root, edits())
    assert (caught.value.code, caught.value.where.file) == ("file-changed", "a.yaml")
    with pytest.raises(ApplyError) as caught:
        apply_changes(root, [FileChange("Kptfile", None, file("k: 3\n"))])
    assert caught.value.code == "file-changed"


def test_a_file_saved_while_others_are_replaced_is_kept(
    root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    from pkgupdate.journal import system_calls

    rename = system_calls.rename

    def save_meanwhile(old: str, new: str, dir_fd: int) -> None:
        rename(old, new, dir_fd)
        if new == "a.yaml":
            write_files(root, {"Kptfile": "saved: meanwhile\n"})

    monkeypatch.setattr(system_calls, "rename", save_meanwhile)
    with pytest.raises(ApplyError) as caught:
        apply_changes(root, edits())
    assert (caught.value.code, caught.value.where.file) == ("file-changed", "Kptfile")
    assert (root / "Kptfile").read_text() == "saved: meanwhile\n"
    assert (root / "a.yaml").read_text() == "a: 1\n"
    assert (root / "d/b.yaml").read_text() == "b: 1\n"
    assert not has_unfinished_change(root)


def test_interrupt_restores_the_package(root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    from pkgupdate.journal import system_calls

    before = snapshot(root)
    rename = system_calls.rename

    def interrupted(old: str, new: str, dir_fd: int) -> None:
        if new == "Kptfile" and (root / "a.yaml").read_text() == "a: 2\n":
            monkeypatch.setattr(system_calls, "rename", rename)
            raise KeyboardInterrupt
        rename(old, new, dir_fd)

    monkeypatch.setattr(system_calls, "rename", interrupted)
    with pytest.raises(KeyboardInterrupt):
        apply_changes(root, edits())
    assert snapshot(root) == before and not has_unfinished_change(root)


def test_second_interrupt_prints_recovery_instructions(
    root: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    from pkgupdate.journal import system_calls

    before = snapshot(root)
    unlink = system_calls.unlink

    def interrupted(name: str, dir_fd: int) -> None:
        if has_unfinished_change(root):
            raise KeyboardInterrupt
        unlink(name, dir_fd)

    with monkeypatch.context() as patch:
        patch.setattr(system_calls, "unlink", interrupted)
        with pytest.raises(KeyboardInterrupt, match="run: pkgupdate recover"):
            apply_changes(root, edits())
    assert has_unfinished_change(root)
    assert recover(root) is Recovery.RESTORED
    assert snapshot(root) == before


def test_unwritable_state_folder_is_an_error(
    root: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "not-a-folder").write_text("")
    monkeypatch.setenv("PKGUPDATE_STATE_DIR", str(tmp_path / "not-a-folder"))
    before = snapshot(root)
    with pytest.raises(ApplyError) as caught:
        apply_changes(root, edits())
    assert caught.value.code == "state-unusable" and snapshot(root) == before


@pytest.mark.integration
def test_concurrent_update_waits_then_reports_the_lock(root: Path) -> None:
    entered, leave = threading.Event(), threading.Event()

    def hold() -> None:
        with lock_package(root):
            entered.set()
            leave.wait(20)

    holder = threading.Thread(target=hold)
    holder.start()
    assert entered.wait(10)
    try:
        with pytest.raises(ApplyError) as caught, lock_package(root, timeout=0.2):
            pass
        assert caught.value.code == "package-locked"
    finally:
        leave.set()
        holder.join()
    with lock_package(root, timeout=0.2), lock_package(root, timeout=0.2):
        pass


def _update(root: Path, ref: str, results: multiprocessing.Queue[str]) -> None:
    try:
        plan = update_package(root, ref=ref, allow_dirty=True)
        results.put("nothing" if plan.is_empty else "done")
    except Exception as e:
        results.put(repr(e))


def run_at_once(arguments: list[tuple[Path, str]]) -> list[str]:
    context = multiprocessing.get_context("fork")
    results: multiprocessing.Queue[str] = context.Queue()  # type: ignore[assignment]
    processes = [context.Process(target=_update, args=(*a, results)) for a in arguments]
    for process in processes:
        process.start()
    for process in processes:
        process.join(60)
    return sorted(results.get(timeout=5) for _ in processes)


def packages(up: Repo, use: Repo, *names: str) -> list[Path]:
    first = up.commit({"Kptfile": kptfile("p"), "cm.yaml": config_map("cm", A="1")}, "v1")
    up.commit({"cm.yaml": config_map("cm", A="2")}, "v2")
    lock = f"{up.path}|/|v1|{first}"
    for name in names:
        use.write(
            {
                f"{name}/Kptfile": kptfile(name, upstream=f"{up.path}|/|v1", lock=lock),
                f"{name}/cm.yaml": config_map("cm", A="1"),
            }
        )
    return [use.path / name for name in names]


def test_concurrent_updates_of_one_package_are_serialised(up: Repo, use: Repo) -> None:
    (root,) = packages(up, use, "p")
    assert run_at_once([(root, "v2"), (root, "v2")]) == ["done", "nothing"]
    assert 'A: "2"' in (root / "cm.yaml").read_text()


def test_concurrent_packages_can_share_a_cache(up: Repo, use: Repo) -> None:
    roots = packages(up, use, "p", "q", "r")
    assert run_at_once([(root, "v2") for root in roots]) == ["done"] * 3
    for root in roots:
        assert 'A: "2"' in (root / "cm.yaml").read_text()


def test_failure_names_the_file(root: Path) -> None:
    calls = count(lambda: apply_changes(root, edits()))
    undo(root)
    last = max(i for i, name in enumerate(calls[:-2]) if name == "rename")
    with pytest.raises(ApplyError) as caught, failing(last, 28):
        apply_changes(root, edits())
    assert caught.value.code == "apply-failed" and caught.value.where.file == "Kptfile"
    assert caught.value.why == "No space left on device"


def test_overlong_file_name_fails_and_changes_nothing(root: Path, tmp_path: Path) -> None:
    before = snapshot(root)
    with pytest.raises(ApplyError) as caught:
        apply_changes(root, [*edits(), FileChange("x" * 300, None, file("x"))])
    assert caught.value.code == "apply-failed" and caught.value.why == "File name too long"
    assert snapshot(root) == before and not has_unfinished_change(root)
    with pytest.raises(ApplyError) as caught:
        apply_changes(tmp_path / "nowhere", edits())
    assert caught.value.code == "apply-failed"


def test_lock_names_its_holder_and_works_across_machines(root: Path) -> None:
    here, dead = os.uname().nodename, 2**22 + 1
    with lock_package(root) as state:
        lock = state / "lock"
        assert lock.read_text().startswith(f"{here} {os.getpid()} ")
        with lock_package(root):
            pass
        assert lock.read_text()
    assert not lock.read_text()
    lock.write_text(f"{here} {dead} jane")
    with lock_package(root):
        assert str(dead) not in lock.read_text()
    lock.write_text(f"elsewhere {dead} jane")
    with pytest.raises(ApplyError) as caught, lock_package(root):
        pass
    assert caught.value.code == "package-locked"
    assert f"jane on elsewhere (process {dead})" in caught.value.why
    assert str(lock) in caught.value.hint


@pytest.fixture
def shared() -> Iterator[Path]:
    """A folder that every user can reach, which `tmp_path` is not."""
    with tempfile.TemporaryDirectory() as folder:
        yield Path(folder)


@pytest.mark.may_skip
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")
def test_journal_of_another_user_names_its_owner(shared: Path) -> None:
    repository = shared / "repository"
    for name in ("one", "two"):
        (repository / name).mkdir(parents=True)
    (repository / ".git").mkdir()
    (repository / ".git/HEAD").touch()
    for path in (shared, repository, repository / ".git"):
        path.chmod(0o777)
    with lock_package(repository / "one"):
        pass
    os.seteuid(12345)
    try:
        assert not has_unfinished_change(repository / "one")
        assert load_stopped_walk(repository / "one") is None  # so that `status` can tell the rest
        with pytest.raises(ApplyError) as caught, lock_package(repository / "one"):
            pass
        with lock_package(repository / "two"):
            pass
    finally:
        os.seteuid(0)
    assert caught.value.code == "state-unusable"
    assert "belongs to root" in caught.value.what


def parent_change(root: Path, path: str) -> FileChange:
    (root / path).write_text("version: 1\n")
    return FileChange(path, file("version: 1\n"), file("version: 2\n"))


OWN_CHANGE = FileChange("a.yaml", file("a: 1\n"), file("a: 2\n"))


def test_only_a_record_with_follow_ups_has_the_later_format(root):
    record = state_directory(root) / "undo"
    for follow_ups, number in (([], 2), ([parent_change(root, "../Chart.lock")], 3)):
        apply_changes(root, [OWN_CHANGE], follow_ups)
        assert record.read_bytes().startswith(b'{"format": %d,' % number)
        undo(root)
    assert (root / "../Chart.lock").read_text() == "version: 1\n"


def test_only_a_follow_up_to_a_charts_dependencies_leaves_the_package(root):
    attempts = [
        ([parent_change(root, "../Chart.yaml")], []),
        ([OWN_CHANGE], [parent_change(root, "../values.yaml")]),
    ]
    for changes, follow_ups in attempts:
        with pytest.raises(ApplyError, match="refusing to write"):
            apply_changes(root, changes, follow_ups)
