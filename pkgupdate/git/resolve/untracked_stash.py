"""Warn of the files that a stash does not track, since no merge reads them.

`git stash -u` keeps them in a third parent. That may hold secrets, so it stays out of the merge.
"""

from collections.abc import Iterator

from pkgupdate.advice import shell_line
from pkgupdate.git.repository.git_state import resolve_ref
from pkgupdate.git.repository.merge_commits import Operation
from pkgupdate.git.repository.merge_state import MergeState
from pkgupdate.git.repository.process import Git
from pkgupdate.git.repository.trees import differing_paths, tree_of_commit
from pkgupdate.git.resolve.whole_merge import WholeMerge
from pkgupdate.package.model.file_types import file_type
from pkgupdate.package.model.sources import is_below
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.package_site import PackageSite


def stash_warnings(
    git: Git, state: MergeState, site: PackageSite, merge: WholeMerge
) -> Iterator[str]:
    """Yield what the user may have to repeat by hand in a package."""
    if state.commits.operation is Operation.STASH:
        yield from _added_by_both_updates(git, state, merge)
        yield from _possible_renames(git, state, site.folder)


def _added_by_both_updates(git: Git, state: MergeState, merge: WholeMerge) -> Iterator[str]:
    if not merge.untracked_in_stash:
        return
    commit = resolve_ref(git, f"{state.commits.theirs[0]}^3") or ""
    stashed = tree_of_commit(git, commit).entries
    for path in sorted(merge.untracked_in_stash):
        text = f"the stash does not track {path}, so repeat any edit or deletion of it"
        if path not in stashed:
            yield text
        elif stashed[path] not in (merge.base.entries[path], state.ours.entries[path]):
            show = shell_line("git", "show", f"{commit[:12]}:{path}")
            yield f"{text}; for your version, run `{show}`"


def _possible_renames(git: Git, state: MergeState, folder: str) -> Iterator[str]:
    """After `mv` without `git add`, the stash has only the deletion."""
    deleted = state.base.entries.keys() - state.theirs[0].entries.keys()
    changed = differing_paths(state.base, state.ours) & state.ours.entries.keys()
    paths = sorted(path for path in deleted & changed if is_below(path, folder))
    if not paths:
        return
    listing = ("--literal-pathspecs", "ls-files", "-z", "--others", "--exclude-standard", "--")
    untracked = git.run_checked(*listing, folder or ".").output_names
    base = git.run_checked("rev-parse", "--short=12", state.commits.base).text
    for path in paths:
        if candidates := [other for other in untracked if file_type(other) is file_type(path)]:
            diff = shell_line("git", "diff", base, "HEAD", "--", f":/{path}")
            yield (
                f"if you moved {path} to an untracked file ({abbreviate_names(candidates)}), "
                f"repeat these changes there: `{diff}`"
            )
