"""A path changes its type between file, folder, symlink and package, on any side.

Every combination is merged with every strategy and written to disk. A plan that is made must
apply, and a plan that is refused must name the path.
"""

import itertools
import os
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.journal import system_calls
from pkgupdate.journal.journal import apply_changes
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.tree import DiskTree, FileKind, FileState, MemoryTree
from pkgupdate.planning.resource_merge import MergeSettings
from pkgupdate.planning.strategies import find_strategy
from pkgupdate.planning.trees import Workspace
from tests.support.upstream_repo import config_map, kptfile

Files = dict[str, FileState]


def file(text: str) -> FileState:
    return FileState.whole(FileKind.FILE, text.encode())


def link(target: str) -> FileState:
    return FileState.whole(FileKind.LINK, target.encode())


def kinds(side: str) -> dict[str, Files]:
    """Return each type that the path `x` can have, with contents that differ by side."""
    text = file(f"the text of {side}\n")
    resource = file(config_map("cm", A=side))
    return {
        "none": {},
        "file": {"x": text},
        "folder": {"x/a": text, "x/cm.yaml": resource},
        "deep folder": {"x/a/b/c": text},
        "link": {"x": link("keep.txt")},
        "link to a folder": {"x": link("keep")},
        "package": {"x/Kptfile": file(kptfile("x")), "x/cm.yaml": resource},
    }


ALWAYS = {
    "Kptfile": file(kptfile("pkg")),
    "keep.txt": file("kept\n"),
    "keep/a": file("kept\n"),
}
STRATEGIES = ["resource-merge", "fast-forward", "force-delete-replace", "copy-merge"]


def combinations() -> Iterator[tuple[tuple[str, str, str], Sides[Files]]]:
    """Yield all combinations. A side with the original's type is tried unchanged and changed."""
    for names in itertools.product(kinds(""), repeat=3):
        original, upstream, local = names
        upstreams = ["u", "o"] if upstream == original else ["u"]
        locals_ = ["l", "o"] if local == original else ["l"]
        for sides in itertools.product(["o"], upstreams, locals_):
            yield names, Sides(*(kinds(s)[n] for s, n in zip(sides, names, strict=True)))


def write(root: Path, files: Files) -> None:
    for name, state in files.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if state.kind is FileKind.LINK:
            path.symlink_to(os.fsdecode(state.content))
        else:
            path.write_bytes(state.content)


def on_disk(root: Path) -> Files:
    """Read without the program."""
    found = {}
    for folder, folders, names in os.walk(root):
        for name in [*names, *(f for f in folders if (Path(folder) / f).is_symlink())]:
            path = Path(folder) / name
            key = path.relative_to(root).as_posix()
            found[key] = link(str(path.readlink())) if path.is_symlink() else file(path.read_text())
    return found


def is_named(path: str, decisions: list[Decision]) -> bool:
    """Return whether a decision mentions the file, an enclosing folder, or a folder at its path."""
    return any(
        path == d.file or path.startswith(f"{d.file}/") or d.file.startswith(f"{path}/")
        or path in d.note
        for d in decisions
    )  # fmt: skip


@pytest.fixture(autouse=True)
def skip_fsync(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(system_calls, "fsync", lambda fd: None)


@pytest.mark.parametrize("strategy", STRATEGIES)
@pytest.mark.slow
def test_every_file_type_change_is_merged_or_refused(
    strategy: str, tmp_path: Path, record_property: pytest.RecordProperty
) -> None:
    ends: Counter[str] = Counter()
    for number, (names, contents) in enumerate(combinations()):
        root = tmp_path / str(number)
        original, upstream, local = (ALWAYS | content for content in contents)
        write(root, local)
        before = on_disk(root)
        assert before == local
        workspace = Workspace(DiskTree(root))
        sides = Sides(MemoryTree(original), MemoryTree(upstream), workspace.tree(""))
        try:
            merge = find_strategy(strategy)(sides, MergeSettings(Policy(), merge_comments=False))
            workspace.add_changes("", merge.changes)
        except PackageError as error:
            ends[error.code] += 1
            assert error.code in ("local-changes", "paths-clash"), names
            assert "x" in error.why, names
            assert error.code == "paths-clash" or local != original
            continue
        apply_changes(root, workspace.changes())
        after = on_disk(root)
        ends["planned"] += 1
        case = (names, after, merge.decisions)
        if strategy == "force-delete-replace" or local == original:
            assert after == upstream, case
        elif upstream == original and strategy == "resource-merge":
            assert after == local, case
        for path in upstream.keys() | local.keys():
            ours, theirs = local.get(path), upstream.get(path)
            is_lost = after.get(path) != ours and ours != original.get(path)
            is_left_out = after.get(path) != theirs and theirs != original.get(path)
            if is_lost or is_left_out:
                assert is_named(path, merge.decisions), (path, *case)
        if strategy == "copy-merge":
            assert after.items() >= upstream.items(), case
            added = {path: state for path, state in local.items() if path not in original}
            assert after.keys() >= added.keys(), case
    record_property("figure", f"{strategy}: {dict(ends)}")
