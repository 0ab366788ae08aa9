"""Advise how to stage what an operation wrote, and nothing else."""

import os
from collections.abc import Iterable, Sequence
from pathlib import Path

from pkgupdate.advice import shell_line
from pkgupdate.git.repository.commit import uncommitted_values_files
from pkgupdate.git.repository.process import Git
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.written import Written
from pkgupdate.util.package_site import package_path
from pkgupdate.util.repository import find_repository


def add_commands(
    git: str,
    packages: Sequence[Written],
    places: Sequence[Path | str],
    other_files: Iterable[Path] = (),
) -> str:
    """Return the commands, joined by `&&`. They include the values files of a chart.

    git: the start of each, which has `-C` if the user is outside the repository.
    places: few paths that cover the files. They are used unless they have other changes.
    """
    top = Checkout(packages[0].root).top
    is_inside = find_repository(top) == find_repository(Path())
    start = Path.cwd() if is_inside else top
    files = [*other_files]
    ignored: list[Path] = []
    old_spellings: list[Path] = []
    values_files = [file for package in packages for file in uncommitted_values_files(package)]
    is_partial = any(package.staging.error for package in packages)
    for package in packages:
        ignored_names = Checkout(package.root).ignored_among(c.path for c in package.changes)
        added = {change.path.casefold() for change in package.changes if change.before is None}
        for change in package.staged:
            path = package_path(package.root, change.path)
            # If the disk ignores case, `git add` keeps the old spelling of a renamed path.
            if change.after is None and change.path.casefold() in added:
                old_spellings.append(path)
            else:
                (ignored if change.path in ignored_names else files).append(path)

    def from_start(paths: Iterable[Path]) -> list[Path]:
        return sorted(Path(os.path.relpath(p.parent.resolve() / p.name, start)) for p in paths)

    known = from_start([*files, *values_files, *ignored, *old_spellings])
    own = {os.path.relpath(start / path, top) for path in known}
    unstaged = to_stage = _unstaged_paths(start, places)
    if old_spellings:
        own, unstaged = {*map(str.casefold, own)}, {*map(str.casefold, unstaged)}
    # An exclusion would not do: `git add` fails if it names a file that has since been ignored.
    are_places_safe = files and not is_partial and unstaged <= own
    # `git add` fails for a deleted file that is not in the index, or no longer.
    addable = (
        path
        for path in from_start(files)
        if os.path.lexists(start / path) or os.path.relpath(start / path, top) in to_stage
    )
    covering = places if are_places_safe else list(addable)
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
