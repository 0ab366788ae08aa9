"""Advise how to stage what an operation wrote, and nothing else."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from pkgupdate.advice import shell_line
from pkgupdate.git.commit import uncommitted_values_files
from pkgupdate.git.process import Git
from pkgupdate.package.changes import FileChange
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.exposed_secrets import exposed_files
from pkgupdate.planning.ignored_files import files_kept_out_of_git
from pkgupdate.planning.package_plan import Plan
from pkgupdate.util.package_site import package_path
from pkgupdate.util.repository import find_repository


def add_commands(
    git: str,
    written: Mapping[Path, Sequence[FileChange]],
    places: Sequence[Path | str],
    other_files: Iterable[Path] = (),
    plans: Iterable[Plan] = (),
) -> str:
    """Return the commands, joined by `&&`.

    git: the start of each, which has `-C` if the user is outside the repository.
    places: few paths that cover the files. They are used unless they have other changes.
    plans: their values files are included, and the files in which they expose secrets left out.
    """
    top = Checkout(next(iter(written))).top
    is_inside = find_repository(top) == find_repository(Path())
    start = Path.cwd() if is_inside else top
    files = [*other_files]
    ignored: list[Path] = []
    old_spellings: list[Path] = []
    exposed: set[Path] = set()
    values_files: list[Path] = []
    for plan in plans:
        exposed.update(package_path(plan.root, name).resolve() for name in exposed_files(plan))
        uncommitted = uncommitted_values_files(plan.root, plan.changes)
        values_files += (file for file in uncommitted if file not in exposed)
    for root, changes in written.items():
        checkout = Checkout(root)
        kept_out = files_kept_out_of_git(checkout, changes)
        ignored_names = checkout.ignored_among(change.path for change in changes)
        added = {change.path.casefold() for change in changes if change.before is None}
        for change in (change for change in changes if change.path not in kept_out):
            path = package_path(root, change.path)
            if path.resolve() in exposed:
                continue
            # If the disk ignores case, `git add` keeps the old spelling of a renamed path.
            if change.after is None and change.path.casefold() in added:
                old_spellings.append(path)
            else:
                (ignored if change.path in ignored_names else files).append(path)

    def from_start(paths: Iterable[Path]) -> list[Path]:
        return sorted(Path(os.path.relpath(p.parent.resolve() / p.name, start)) for p in paths)

    known = from_start([*files, *values_files, *ignored, *old_spellings])
    own = {os.path.relpath(start / path, top) for path in known}
    unstaged = _unstaged_paths(start, places)
    if old_spellings:
        own, unstaged = {*map(str.casefold, own)}, {*map(str.casefold, unstaged)}
    # An exclusion would not do: `git add` fails if it names a file that has since been ignored.
    are_places_safe = files and not exposed and unstaged <= own
    covering = places if are_places_safe else from_start(files)
    commands: dict[str, Sequence[Path | str]] = {
        "rm --cached --quiet": from_start(old_spellings),
        "add --force": from_start(ignored),
        "add": [*covering, *from_start(values_files)],
    }
    return " && ".join(f"{git} {words} -- {shell_line(*p)}" for words, p in commands.items() if p)


def _unstaged_paths(start: Path, places: Sequence[Path | str]) -> set[str]:
    """Return what `git add` would stage, from the top of the repository."""
    listing = ("ls-files", "-z", "--full-name", "--modified", "--others", "--exclude-standard")
    return set(
        Git(start).run("--literal-pathspecs", *listing, "--", *map(str, places)).output_names
    )
