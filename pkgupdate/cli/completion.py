"""Shell completion for packages and upstream refs.

This runs on every Tab press, so it uses no network and avoids slow imports.
"""

import io
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout
from pathlib import Path

from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.util.lines import lines_of

_SKIPPED = (".git", "node_modules")
_MAX_DEPTH = 4
_MAX_FOLDERS = 2000


def complete_package(incomplete: str) -> list[str]:
    """List the package folders that start with `incomplete`."""
    here = "./" if incomplete.startswith("./") else ""
    found = (here + path for path in _complete_package_paths(incomplete))
    return [path for path in found if path.startswith(incomplete)]


def complete_target(incomplete: str) -> list[str]:
    """Complete a package, or after `@` a cached upstream tag or branch."""
    from pkgupdate.operations.target import split_at_ref_separator

    folder, ref = split_at_ref_separator(incomplete)
    if ref is None:
        return complete_package(incomplete)
    return [f"{folder}@{name}" for name in _cached_refs(Path(folder)) if name.startswith(ref)]


@contextmanager
def bash_words_joined() -> Iterator[None]:
    """Let Typer complete `app@v1`, which bash by default passes as `app`, `@` and `v1`.

    Bash then replaces only the text from the `@` on, so the completions lose their package.
    """
    words, position = os.environ.get("COMP_WORDS", "").split("\n"), os.environ.get("COMP_CWORD", "")
    typed = words[: int(position) + 1] if position.isdecimal() else []
    if os.environ.get("_PKGUPDATE_COMPLETE") != "complete_bash" or "@" not in typed[-2:]:
        yield
        return
    at = max(index for index, word in enumerate(typed) if word == "@")
    # The words do not show whether a space came before the `@`, as in `update @v1`.
    start = at - 1 if Path(typed[at - 1]).exists() else at
    package = "".join(typed[start:at])
    os.environ["COMP_WORDS"] = "\n".join([*typed[:start], "".join(typed[start:])])
    os.environ["COMP_CWORD"] = str(start)
    completions = io.StringIO()
    try:
        with redirect_stdout(completions):
            yield
    finally:  # Typer exits
        lines = lines_of(completions.getvalue())
        sys.stdout.writelines(line.removeprefix(package) for line in lines)
        sys.stdout.flush()


def _complete_package_paths(incomplete: str) -> Iterator[str]:
    start = incomplete.rpartition("/")[0]
    base = Path(start + "/") if incomplete.startswith("/") else Path(start)
    pending = [(base, 0)]
    seen = 0
    while pending and seen < _MAX_FOLDERS:
        folder, depth = pending.pop(0)
        seen += 1
        try:
            names = {
                entry.name: entry.is_dir(follow_symlinks=False) for entry in os.scandir(folder)
            }
        except OSError:
            continue
        if "Kptfile" in names:
            yield str(folder)
        if depth < _MAX_DEPTH:
            below = sorted(n for n, is_folder in names.items() if is_folder and n not in _SKIPPED)
            pending += [(folder / name, depth + 1) for name in below]


def _cached_refs(root: Path) -> list[str]:
    from pkgupdate.settings.config import load_config

    try:
        cache_dir = load_config(root)["cache_dir"]
        return _sorted_package_refs(root, Path(cache_dir) if cache_dir else None)
    except PkgUpdateError, OSError:
        return []


def _sorted_package_refs(root: Path, cache_dir: Path | None) -> list[str]:
    """List the package's versions, newest first, then other tags, then branches.

    `get` caches only its own ref; `status` caches all. Raises PackageError, UpstreamError, OSError.
    """
    from pkgupdate.kptfile.kptfile import read_package_kptfile
    from pkgupdate.upstream.address import normalize_directory
    from pkgupdate.upstream.cache import Cache, cache_name, default_cache_dir
    from pkgupdate.upstream.refs import fetched_tag, package_versions, parse_refs
    from pkgupdate.upstream.remote import parse_remote

    kptfile = read_package_kptfile(root)
    follows = kptfile.require_upstream()
    name = cache_name(parse_remote(follows.repo))
    cache = Cache((cache_dir or default_cache_dir()).absolute(), name)
    refs = parse_refs((cache.load_ref_list() or b"") + cache.load_fetched_refs())
    directory = normalize_directory(follows.directory)
    tag = fetched_tag(refs, directory, kptfile.lock) if kptfile.lock else ""
    try:
        versions = [version.tag for version in package_versions(refs, directory, tag)]
    except UpstreamError:  # the tag is not a version
        versions = []
    return list(dict.fromkeys([*reversed(versions), *sorted(refs.tags), *sorted(refs.branches)]))
