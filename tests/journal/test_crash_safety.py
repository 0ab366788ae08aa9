"""An update that is killed or fails at any system call leaves a consistent package."""

import errno
import os
import shutil
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from pkgupdate.errors import ApplyError
from pkgupdate.journal.journal import Recovery, apply_changes, recover, undo
from pkgupdate.journal.state import has_unfinished_change
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from tests.support.faults import count, failing, kill_at, snapshot, states

pytestmark = pytest.mark.slow

Recorder = Callable[[str, object], None]
Snapshot = dict[str, tuple[int, bytes]]


def file(content: bytes | str, kind: FileKind = FileKind.FILE) -> FileState:
    return FileState.whole(kind, content.encode() if isinstance(content, str) else content)


def the_changes(root: Path) -> list[FileChange]:
    """Return one change of every kind for the package from `build`."""

    def now(path: str) -> FileState:
        full = root / path
        if full.is_symlink():
            return file(str(full.readlink()), FileKind.LINK)
        kind = FileKind.EXEC if full.stat().st_mode & 0o100 else FileKind.FILE
        return file(full.read_bytes(), kind)

    alike = sorted(root.glob("app/*"))
    edited = [f"app/{f.name}" for f in alike[: len(alike) * 2 // 3]]
    edited += ["one/a.yaml", "two/deep/b.yaml"]
    changes = [FileChange(p, now(p), file(now(p).content + b"more: true\n")) for p in edited]
    changes += [
        FileChange("Kptfile", now("Kptfile"), file("kind: Kptfile\nref: v2\n")),
        FileChange("one/Kptfile", now("one/Kptfile"), file("kind: Kptfile\nsub: v2\n")),
        FileChange("two/Kptfile", now("two/Kptfile"), file("kind: Kptfile\nsub: v3\n")),
        FileChange("secret.yaml", now("secret.yaml"), file("new: secret\n")),
        FileChange("run.sh", now("run.sh"), file("#!/bin/sh\necho 2\n", FileKind.EXEC)),
        FileChange("plain.sh", now("plain.sh"), file(now("plain.sh").content, FileKind.EXEC)),
        FileChange("link", now("link"), file("two/Kptfile", FileKind.LINK)),
        FileChange("gone/x.yaml", now("gone/x.yaml"), None),
        FileChange("gone/deep/y.yaml", now("gone/deep/y.yaml"), None),
        FileChange("was-file", now("was-file"), None),
        FileChange("was-file/now.yaml", None, file("now: dir\n")),
        FileChange("was-dir/f.yaml", now("was-dir/f.yaml"), None),
        FileChange("was-dir", None, file("now a file\n")),
        FileChange("new/dir/n.yaml", None, file("n: 1\n")),
        FileChange("new/tool", None, file("#!/bin/sh\n", FileKind.EXEC)),
        FileChange("big.bin", now("big.bin"), file(bytes(range(256)) * 200)),
        FileChange("mixed/old.yaml", now("mixed/old.yaml"), None),
        FileChange("mixed/new.yaml", None, file("m: 2\n")),
    ]
    return changes


def build(root: Path, alike: int) -> None:
    """Build a package with two subpackages and every file type: `alike` + 19 files."""
    for i in range(alike):
        write(root / f"app/r{i:02}.yaml", f"kind: ConfigMap\nnumber: {i}\n")
    for name in ("Kptfile", "one/Kptfile", "two/Kptfile"):
        write(root / name, f"kind: Kptfile\nname: {name}\n")
    for name in ("one/a.yaml", "one/b.yaml", "two/deep/b.yaml", "gone/x.yaml", "gone/deep/y.yaml"):
        write(root / name, f"name: {name}\n")
    for name in ("was-file", "was-dir/f.yaml", "mixed/old.yaml", "README.md", ".krmignore"):
        write(root / name, f"{name}\n")
    write(root / "secret.yaml", "old: secret\n", 0o600)
    write(root / "run.sh", "#!/bin/sh\necho 1\n", 0o755)
    write(root / "plain.sh", "#!/bin/sh\n", 0o640)
    (root / "big.bin").write_bytes(b"\0\1\2" * 9000)
    write(root / "notes/todo.txt", "mine\n")
    (root / "link").symlink_to("one/Kptfile")
    (root / "gone/deep").chmod(0o750)
    (root / "mixed").chmod(0o711)
    (root / "empty").mkdir()


def write(path: Path, text: str, mode: int = 0o644) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


class Bench:
    """A package under test, its states before and after the update, and fresh copies of it."""

    def __init__(self, place: Path, alike: int) -> None:
        self._place = place
        self.pristine, self.root = place / "pristine", place / "package"
        build(self.pristine, alike)
        self.changes = the_changes(self.pristine)
        self.before = snapshot(self.pristine)
        self.renew()
        self.calls = count(self.apply)
        self.after = snapshot(self.root)
        assert self.before != self.after

    def apply(self) -> None:
        apply_changes(self.root, self.changes)

    def renew(self) -> None:
        if not self.root.exists() or snapshot(self.root) != self.before:
            shutil.rmtree(self.root, ignore_errors=True)
            shutil.copytree(self.pristine, self.root, symlinks=True)

    def saved(self) -> Callable[[], None]:
        """Return a function that restores the package and its journal to their current state."""
        kept = Path(tempfile.mkdtemp(dir=self._place))
        for name in ("package", "state"):
            shutil.copytree(self._place / name, kept / name, symlinks=True)

        def put_back() -> None:
            for name in ("package", "state"):
                shutil.rmtree(self._place / name)
                shutil.copytree(kept / name, self._place / name, symlinks=True)

        return put_back

    def check(self, what: str) -> Snapshot:
        now = snapshot(self.root)
        assert now in (self.before, self.after), what
        assert not has_unfinished_change(self.root)
        return now


ALIKE = 21


@pytest.fixture
def bench(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Bench]:
    """A package of 40 files, or fewer with `few_alike`, written by one thread.

    More threads would only wait for each other, because nothing is synced.
    """
    alike = getattr(request, "param", ALIKE)
    if alike < ALIKE:
        monkeypatch.setattr("pkgupdate.journal.folder._MAX_SEQUENTIAL_SYNCS", ALIKE)
    memory = Path("/dev/shm")  # many thousand small writes: in memory where the system has that
    place = memory if os.access(memory, os.W_OK) else tmp_path
    with tempfile.TemporaryDirectory(dir=place, prefix="pkgupdate-test-") as folder:
        monkeypatch.setenv("PKGUPDATE_STATE_DIR", f"{folder}/state")
        yield Bench(Path(folder), alike)


# Where each point costs several updates: the same kinds of changes, fewer of the same kind.
few_alike = pytest.mark.parametrize("bench", [3], indirect=True, ids=["few-alike"])


def test_fixture_has_40_files_and_the_expected_states(bench: Bench) -> None:
    files = [p for p in bench.pristine.rglob("*") if not p.is_dir() or p.is_symlink()]
    assert len(files) == 40
    assert oct(bench.after["secret.yaml"][0]) == oct(0o100600)
    assert oct(bench.after["plain.sh"][0]) == oct(0o100750)
    assert oct(bench.after["mixed"][0]) == oct(0o40711)
    assert bench.after["link"][1] == b"two/Kptfile"
    assert "gone" not in bench.after
    assert "empty" in bench.after


@pytest.mark.parametrize("half", [False, True], ids=["before-the-call", "half-written"])
def test_kill_at_any_system_call_leaves_a_consistent_package(
    bench: Bench, half: bool, record_property: Recorder
) -> None:
    points = [i for i in states(bench.calls) if not half or bench.calls[i] == "write"]
    outcomes = {"nothing to recover": 0, Recovery.RESTORED: 0, Recovery.FINISHED: 0}
    for point in points:
        bench.renew()
        kill_at(point, bench.apply, half=half)
        outcome = recover(bench.root)
        now = bench.check(f"killed at call {point} ({bench.calls[point]})")
        outcomes[outcome or "nothing to recover"] += 1
        if outcome:
            assert (now == bench.after) == (outcome is Recovery.FINISHED)
    counts = ", ".join(f"{word}: {count}" for word, count in outcomes.items())
    when = "half-way through" if half else "before"
    record_property("figure", f"SIGKILL {when} the call: {len(points)} points tried ({counts})")
    assert half or (outcomes[Recovery.FINISHED] and outcomes["nothing to recover"])


@pytest.mark.parametrize(
    ("bench", "number"),
    [(ALIKE, errno.ENOSPC), (3, errno.EACCES), (3, errno.EIO)],
    indirect=["bench"],
    ids=["ENOSPC", "EACCES", "EIO"],
)
def test_error_at_any_system_call_leaves_a_consistent_package(
    bench: Bench, number: int, record_property: Recorder
) -> None:
    failed = 0
    for point, name in enumerate(bench.calls):
        bench.renew()
        try:
            with failing(point, number):
                bench.apply()
        except ApplyError as e:
            failed += 1
            assert bench.check(f"{name} at {point}") == bench.before
            assert e.code == "apply-failed" and e.why
        else:
            assert bench.check(f"{name} at {point}") == bench.after
    tried = f"{len(bench.calls)} points tried ({failed} updates failed)"
    record_property("figure", f"{errno.errorcode[number]}: {tried}")
    assert failed > len(bench.calls) - 5


@few_alike
def test_recovery_succeeds_after_a_full_disk_is_cleared(
    bench: Bench, record_property: Recorder
) -> None:
    later = 0
    for point, name in enumerate(bench.calls):
        bench.renew()
        try:
            with failing(point, errno.ENOSPC, lasting=True):
                bench.apply()
        except ApplyError as e:
            if e.code == "rollback-failed":
                later += 1
                assert "pkgupdate recover" in e.hint
                recover(bench.root)
            bench.check(f"{name} at {point}")
    record_property(
        "figure", f"disk full for good: {len(bench.calls)} points tried, {later} recovered later"
    )
    assert later


@few_alike
def test_recovery_survives_a_second_kill(bench: Bench, record_property: Recorder) -> None:
    def recovery() -> object:
        return recover(bench.root)

    tried, calls = 0, len(bench.calls)
    for broken_at in (calls // 3, calls * 5 // 6, calls - 2):  # little, most, and all was written
        bench.renew()
        kill_at(broken_at, bench.apply)
        break_again = bench.saved()
        for point in states(count(recovery)):
            break_again()
            kill_at(point, recovery)
            recovery()
            bench.check(f"killed at {broken_at}, then at {point} while recovering")
            tried += 1
    record_property("figure", f"SIGKILL during recovery: {tried} pairs of points tried")
    assert tried


@few_alike
def test_undo_is_exact_and_survives_a_kill_at_every_call(
    bench: Bench, record_property: Recorder
) -> None:
    bench.renew()
    bench.apply()
    update_again = bench.saved()
    points = states(count(lambda: undo(bench.root)))
    assert snapshot(bench.root) == bench.before
    for point in points:
        update_again()
        kill_at(point, lambda: undo(bench.root))
        recover(bench.root)
        bench.check(f"undo killed at {point}")
    record_property("figure", f"SIGKILL during undo: {len(points)} points tried")


def test_an_undo_that_fails_at_any_call_is_done_or_can_be_repeated(tmp_path: Path) -> None:
    root = tmp_path / "small"
    root.mkdir()
    (root / "a.yaml").write_text("a: 1\n")
    update = [FileChange("a.yaml", file("a: 1\n"), file("a: 2\n"))]
    apply_changes(root, update)
    for point in range(len(count(lambda: undo(root)))):
        apply_changes(root, update)
        try:
            with failing(point, errno.EIO):
                undo(root)
        except ApplyError:
            assert undo(root) == ["a.yaml"]
        assert (root / "a.yaml").read_text() == "a: 1\n"
        with pytest.raises(ApplyError, match="no update"):
            undo(root)
