"""Merge files again as Git would, to find out what Git did where it keeps no record."""

from collections.abc import Iterator, Set
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from pkgupdate.document.encoding import decode
from pkgupdate.git.driver.branch_merge import NotStructural, merge_file
from pkgupdate.git.driver.line_merge import has_same_documents
from pkgupdate.git.repository.file_texts import read_text
from pkgupdate.git.repository.git_state import index_stages
from pkgupdate.git.repository.merge_commits import Operation
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import GitTree, differing_paths, tree_of_commit
from pkgupdate.merge.sides import Sides


def unexplained_paths(
    git: Git, sides: Sides[GitTree], theirs: GitTree, ours: GitTree
) -> Iterator[str]:
    """Yield the files of a result that no merge of the sides gives, so that a person wrote them.

    theirs, ours: the result with that side of each conflict.
    """
    trees = (*sides[1:], theirs, ours)
    for path in set().union(*(differing_paths(sides.original, tree) for tree in trees)):
        base, *branches = (tree.entries.get(path) for tree in sides)
        readings = [tree.entries.get(path) for tree in (theirs, ours)]
        changed = {entry for entry in branches if entry != base} or {base}
        if len(changed) == 1:
            is_explained = {*readings} == changed
        else:
            texts = tuple(_text(tree, path) for tree in (theirs, ours))
            is_explained = readings == branches or texts in _merges(git, sides, path)
        if not is_explained:
            yield path


def merged_without_conflict(git: Git, sides: Sides[GitTree], current: GitTree) -> Iterator[str]:
    """Yield the files that the index lists as resolved, but that are Git's own clean merge.

    The strategy `recursive`, the default before Git 2.34, lists each file whose content it merged.
    """
    stage_of = Sides(original=1, upstream=3, local=2)
    # Git may have followed a rename, so a blob counts under any path.
    known = {
        (stage, entry.oid)
        for stage, tree in zip(stage_of, sides, strict=True)
        for entry in tree.git_entries.values()
    }
    for path, stages in index_stages(git, "--resolve-undo").items():
        is_question_of_resolve = not known.issuperset(stages.items())
        if is_question_of_resolve or len({*stages.values()}) < len(stages):
            continue
        blobs = git.read_blobs([*stages.values()])
        contents = (blobs.get(stages.get(stage, ""), b"") for stage in stage_of)
        texts = Sides(*(decode(content) or "" for content in contents))
        text = _text(current, path)
        if (text, text) in _merges_of_texts(git, texts, path):
            yield path


def merged_without_staged_changes(
    git: Git, state: MergeState, result: GitTree, paths: Set[str]
) -> set[str]:
    """Return those of the files that Git's `result` got from the two sides alone.

    `unexplained_paths` can miss them: `git merge-file` aligns lines differently than a merge does.
    """
    trees = dict(enumerate((state.base, state.ours, state.theirs[0]), start=1))

    def stages_of_sides(path: str) -> dict[int, str]:
        return {n: tree.git_entries[path].oid for n, tree in trees.items() if path in tree.entries}

    unmerged = index_stages(git, "--unmerged")
    explained = {path for path in paths if unmerged.get(path) == stages_of_sides(path)}
    clean = {
        path for path in paths - unmerged.keys() if len({*stages_of_sides(path).values()}) == 3
    }
    if clean and state.commits.operation is Operation.STASH:
        # Before Git 2.38 this prints nothing, so the files stay as Git merged them.
        replay = git.run("merge-tree", "--write-tree", "-z", "HEAD", state.commits.theirs[0])
        if replay.output_names:
            explained |= clean - differing_paths(
                result, tree_of_commit(git, replay.output_names[0])
            )
    return explained


def is_contained_in_head(git: Git, commit: str) -> bool:
    """Return whether picking a commit would change nothing and have no conflict.

    That distinguishes a commit that a rebase found empty, or squashed, from one that was skipped.
    """
    parent = f"{commit}^"
    sides = Sides(*(tree_of_commit(git, name) for name in (parent, commit, "HEAD")))
    changed = differing_paths(sides.original, sides.upstream)
    renames = ("diff-tree", "-r", "-z", "-M", "--diff-filter=R", "--name-status", parent, "HEAD")
    renamed = git.run(*renames).output_names[1::3]
    if (changed - sides.upstream.entries.keys()).intersection(renamed):
        return False  # Git stops if a deleted file was renamed
    return all(
        any(
            all(has_same_documents(text, _text(sides.local, path)) for text in readings)
            for readings in _merges(git, sides, path)
        )
        for path in changed & differing_paths(sides.upstream, sides.local)
    )


def _merges(git: Git, sides: Sides[GitTree], path: str) -> Iterator[tuple[str, ...]]:
    """Yield both readings of a file, as Git merges it by line, and as the driver does."""
    return _merges_of_texts(git, sides.map(lambda tree: _text(tree, path)), path)


def _merges_of_texts(git: Git, texts: Sides[str], path: str) -> Iterator[tuple[str, ...]]:
    if not all(texts[1:]):  # a deleted or binary file is chosen as a whole
        return
    with TemporaryDirectory(prefix="pkgupdate-") as folder:
        base, theirs, ours = files = [Path(folder, name) for name in Sides._fields]
        for file, text in zip(files, texts, strict=True):
            file.write_bytes(text.encode())
        names = [*map(str, (ours, base, theirs))]
        merges = [git.run("merge-file", "-p", side, *names) for side in ("--theirs", "--ours")]
    yield tuple(merge.stdout.decode() for merge in merges)
    with suppress(NotStructural):
        merged = merge_file(texts, path)
        yield merged.upstream, merged.local


def _text(tree: GitTree, path: str) -> str:
    return read_text(tree.only([path]), path)
