"""`pkgupdate cache info`, `prune` and `clear`: manage cached repositories."""

import time
from pathlib import Path
from typing import Annotated

import typer

from pkgupdate.cli import console
from pkgupdate.report.display import count
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.config import load_config
from pkgupdate.upstream.cache import cache_entries, default_cache_dir, remove_entries

CacheDir = Annotated[
    Path | None,
    typer.Option(
        "--cache-dir",
        metavar="FOLDER",
        help="Where fetched repositories are kept.  [$PKGUPDATE_CACHE_DIR]",
    ),
]
_DAY = 24 * 60 * 60


def info(cache_dir: CacheDir = None) -> None:
    """List the fetched repositories, their sizes, and when each was last used."""
    root = _cache_root(cache_dir)
    entries = cache_entries(root)
    total = _format_size(sum(entry.size for entry in entries))
    lines = [
        f"{printable(str(root))}: {count(len(entries), 'repository', 'repositories')}, {total}"
    ]
    for entry in entries:
        days = int(time.time() - entry.used) // _DAY
        used = f"{count(days, 'day')} ago" if days else "today"
        lines.append(f"  {_format_size(entry.size):>10}  {used:>12}  {entry.path.name}")
    console.print_result("\n".join(lines) + "\n")


def prune(
    cache_dir: CacheDir = None,
    days: Annotated[
        float,
        typer.Option(
            "--days", metavar="DAYS", help="Keep repositories used within this period.", min=0
        ),
    ] = 60,
) -> None:
    """Remove cached repositories that have not been used for 60 days."""
    _remove_cached_repositories(cache_dir, days * _DAY)


def clear(cache_dir: CacheDir = None) -> None:
    """Remove all cached repositories. They are fetched again when needed."""
    _remove_cached_repositories(cache_dir, 0)


def _remove_cached_repositories(cache_dir: Path | None, unused_for: float) -> None:
    removed = []
    for entry, is_gone in remove_entries(_cache_root(cache_dir), unused_for=unused_for):
        if is_gone:
            removed.append(entry.size)
        else:
            console.print_note(f"note: {entry.path.name} is in use and was kept")
    number = count(len(removed), "repository", "repositories")
    console.print_result(f"removed {number}, {_format_size(sum(removed))}\n")


def _cache_root(cache_dir: Path | None) -> Path:
    chosen = cache_dir or load_config()["cache_dir"]
    return Path(chosen).absolute() if chosen else default_cache_dir()


def _format_size(number: int) -> str:
    return f"{number / 1024:,.0f} KiB" if number < 1 << 20 else f"{number / (1 << 20):,.1f} MiB"
