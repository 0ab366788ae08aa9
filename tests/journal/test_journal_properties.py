"""Applying a random change gives the new tree, and undoing it restores the old one exactly."""

import tempfile
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pkgupdate.journal.journal import Recovery, apply_changes, recover, undo
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from tests.support.faults import count, kill_at, snapshot
from tests.support.seeds import rounds

pytestmark = pytest.mark.slow

Files = dict[str, FileState]

PATHS = ["a", "a/x", "a/x/1", "a/y", "b", "b/x/y/z", "Kptfile", "c/Kptfile", "c/Kptfile/odd"]
STATES = st.one_of(
    st.builds(
        FileState.whole, st.sampled_from([FileKind.FILE, FileKind.EXEC]), st.binary(max_size=9)
    ),
    st.builds(
        FileState.whole, st.just(FileKind.LINK), st.sampled_from([b"a", b"../x", b"/etc/passwd"])
    ),
)


def is_tree(files: Files) -> bool:
    return not any(p.startswith(f"{other}/") for p in files for other in files)


TREES = st.dictionaries(st.sampled_from(PATHS), STATES, max_size=6).filter(is_tree)


def write_tree(root: Path, files: Files) -> None:
    root.mkdir()
    for path, state in files.items():
        full = root / path
        full.parent.mkdir(parents=True, exist_ok=True)
        if state.kind is FileKind.LINK:
            full.symlink_to(state.content.decode())
        else:
            full.write_bytes(state.content)
            full.chmod(0o755 if state.kind is FileKind.EXEC else 0o644)


def read_tree(root: Path) -> Files:
    found = {}
    for path, (mode, content) in snapshot(root).items():
        full = root / path
        if full.is_symlink():
            found[path] = FileState.whole(FileKind.LINK, content)
        elif not full.is_dir():
            found[path] = FileState.whole(FileKind.EXEC if mode & 0o100 else FileKind.FILE, content)
    return found


@settings(deadline=None, max_examples=rounds(150, default=37))
@given(before=TREES, after=TREES, where=st.integers(0, 10_000))
def test_random_changes_survive_apply_kill_recover_and_undo(
    before: Files, after: Files, where: int
) -> None:
    changes = [
        FileChange(path, before.get(path), after.get(path))
        for path in sorted({*before, *after})
        if before.get(path) != after.get(path)
    ]
    with tempfile.TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as patch:
        patch.setenv("PKGUPDATE_STATE_DIR", f"{folder}/state")
        root = Path(folder) / "pkg"
        write_tree(root, before)
        at_first = snapshot(root)
        calls = count(lambda: apply_changes(root, changes))
        assert read_tree(root) == after
        if not changes:
            return
        finished = snapshot(root)
        undo(root)
        assert snapshot(root) == at_first
        kill_at(where % len(calls), lambda: apply_changes(root, changes))
        outcome = recover(root)
        now = snapshot(root)
        assert now in (at_first, finished)
        if outcome:
            assert now == (finished if outcome is Recovery.FINISHED else at_first)
