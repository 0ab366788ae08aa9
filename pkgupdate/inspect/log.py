"""List upstream's commits since the locked version as text, JSON or Markdown."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from pkgupdate.advice import fill_in
from pkgupdate.kptfile.kptfile import GIT_FILES
from pkgupdate.planning.packages import open_package
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.tracking.selected_files import (
    SelectedFile,
    has_per_file_merge_bases,
    pending_commits,
    selected_files,
)
from pkgupdate.planning.update_options import PackageSettings, RunOptions
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.report.display import Style, count, unstyled
from pkgupdate.report.markdown import escape
from pkgupdate.secrets.documents import hide_secrets
from pkgupdate.secrets.printable import printable, redact, sanitize_lines
from pkgupdate.upstream.address import check_ref, normalize_directory
from pkgupdate.upstream.commits import Commit
from pkgupdate.upstream.moves import AmbiguousMove
from pkgupdate.upstream.refs import ResolvedRef
from pkgupdate.upstream.repository import Upstream

KIND: Final = "PackageLog"
_COMMIT = 7


@dataclass(frozen=True, slots=True)
class PackageLog:
    """The commits that touch the package's directory, newest first.

    is_backward: `target` is older than the lock, so an update would revert these commits.
    """

    package: LocalPackage
    target: ResolvedRef
    commits: list[Commit]
    is_backward: bool
    warnings: list[str] = field(default_factory=list)


def package_log(
    root: Path, ref: str | None, settings: PackageSettings, run: RunOptions
) -> PackageLog:
    """Read upstream's log up to `ref`, by default the newest version.

    Raises PackageError (`kptfile-missing`, `upstream-missing`, `lock-missing`, …), UpstreamError.
    """
    package = open_package(root)
    with Repositories(run) as repositories:
        package.locate_upstream(repositories.open)
        lock, follows = package.require_lock(), package.kptfile.require_upstream()
        directory = normalize_directory(follows.directory)
        upstream = repositories.open(follows.repo)
        upstream.require_history()
        find = upstream.newest_ref if ref is None else upstream.resolve
        wanted = check_ref(follows.ref if ref is None else ref)
        target = find(wanted, directory, fetched=lock, prereleases=settings.prereleases)
        locked = upstream.locked_commit(lock.commit)
        if target.commit.startswith(locked) and not has_per_file_merge_bases(package.kptfile):
            return PackageLog(package, target, [], False)
        commits = pending_commits(upstream, package.kptfile, target.commit)
        is_backward = not commits
        if is_backward:
            commits = upstream.history(target.commit, lock.commit, directory)
        warnings = [*_ambiguous_move_notes(upstream, package, target)]
        return PackageLog(package, target, commits, is_backward and bool(commits), warnings)


def _ambiguous_move_notes(
    upstream: Upstream, package: LocalPackage, target: ResolvedRef
) -> Iterator[str]:
    """Describe each path whose history cannot be followed up to `target`."""
    kptfile = package.kptfile
    lock = kptfile.require_lock()
    whole = [SelectedFile("", normalize_directory(lock.directory), lock.commit)]
    for file in selected_files(kptfile.tracking) if kptfile.source_type == GIT_FILES else whole:
        try:
            upstream.path_at_commit(target.commit, file.path, file.commit)
        except AmbiguousMove as error:
            fill_in(error, package.root, target.ref)
            yield f"the log is incomplete: {error.what}; {error.hint}"


def render_log(log: PackageLog, *, oneline: bool = False, style: Style = unstyled) -> str:
    """Format the commits like `git log`."""
    lines = [style(_format_title(log), "title")]
    for commit in log.commits:
        if oneline:
            subject = printable(commit.subject)
            lines.append(f"{style(commit.commit[:_COMMIT], 'M')} {commit.date[:10]} {subject}")
        else:
            lines += ["", *_format_commit(commit, style)]
    return "\n".join(lines) + "\n"


def render_log_markdown(log: PackageLog) -> str:
    """Format the commits as a Markdown list."""
    lines = [f"### {escape(_format_title(log))}", ""]
    lines += (
        f"- `{commit.commit[:_COMMIT]}` {escape(commit.subject)} "
        f"({escape(commit.author)}, {commit.date[:10]})"
        for commit in log.commits
    )
    return "\n".join(lines).rstrip() + "\n"


def render_log_json(log: PackageLog) -> str:
    """Format the commits as JSON, with their messages unescaped."""
    follows, lock = log.package.kptfile.require_upstream(), log.package.require_lock()
    data = {
        "apiVersion": API_VERSION,
        "kind": KIND,
        "package": {
            "name": log.package.name,
            "directory": str(log.package.root),
            "repo": redact(follows.repo),
            "upstreamDirectory": follows.directory,
        },
        "from": {"ref": lock.ref, "commit": lock.commit},
        "to": {"ref": log.target.ref, "commit": log.target.commit},
        "backward": log.is_backward,
        "commits": [
            {
                "commit": commit.commit,
                "author": commit.author,
                "email": commit.email,
                "date": commit.date,
                "subject": commit.subject,
                "body": hide_secrets(commit.body),
            }
            for commit in log.commits
        ],
    }
    return json.dumps(data, indent=2) + "\n"


def _format_title(log: PackageLog) -> str:
    lock = log.package.require_lock()
    span = f"{lock.ref or lock.commit[:_COMMIT]}..{log.target.ref}"
    number = count(len(log.commits), "commit") if log.commits else "no commits"
    back = f"; {log.target.ref} is older than the locked version" if log.is_backward else ""
    return printable(f"{log.package.name} {span}: {number}{back}")


def _format_commit(commit: Commit, style: Style) -> Iterator[str]:
    yield style(f"commit {commit.commit}", "M")
    yield f"Author: {printable(commit.author)} <{printable(commit.email)}>"
    yield f"Date:   {printable(commit.date)}"
    yield ""
    yield f"    {printable(commit.subject)}"
    if commit.body:
        yield ""
        yield from (f"    {line}" for line in sanitize_lines(hide_secrets(commit.body)).split("\n"))
