"""Update packages in a CI job, push the commits and open pull or merge requests.

`action.yml` runs this on GitHub, and docs/ci.md has a job for GitLab. Reports go to the log and the
summary of the job.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import secrets
import subprocess
import sys
import urllib.error
import urllib.parse
import urllib.request
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path, PurePosixPath
from typing import Any

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.operations.target import split_at_ref_separator
from pkgupdate.planning.version_range import KPTFILE_REF, range_to_constraint
from pkgupdate.settings.config import load_config
from pkgupdate.sources.base_file import parse_base
from pkgupdate.upstream.refs import may_resolve_to_lock
from pkgupdate.upstream.versions import parse_version

BODY_LIMIT = 65_536  # characters of a pull request's body on GitHub
SUMMARY_LIMIT = 1_000_000
_AUTHOR = {"user.name": "pkgupdate", "user.email": "pkgupdate@users.noreply.github.com"}


@dataclass(frozen=True)
class Package:
    """A package directory and its target ref; empty for the ref in the Kptfile."""

    folder: str
    ref: str


@dataclass(frozen=True)
class Update:
    """A package that has an update, and the report about it."""

    package: Package
    report: str


def main() -> int:
    """Run the job. Return 1 if any update failed."""
    # Reports quote upstream text, and GitHub runs lines that start with `::` as commands.
    token = secrets.token_hex(16)
    print(f"::stop-commands::{token}", flush=True)
    try:
        return _work(_options())
    finally:
        print(f"::{token}::", flush=True)


def _work(options: argparse.Namespace) -> int:
    wanted = [line.strip() for text in options.packages for line in text.splitlines()]
    packages, failed = find_packages([*filter(None, wanted)], options.range), False
    if not options.branch:
        updates, failed = _update(packages, "--dry-run", "--exit-code")
        _write_outputs(updates)
        return int(failed)
    for key, value in _AUTHOR.items():
        if not _git("config", key, check=False):
            _git("config", key, value)
    start, base = _git("rev-parse", "HEAD"), _base_branch()
    groups = {options.branch: packages}
    if options.requests == "each":
        kptfiles = _git("ls-files", "-z", "--", "*/Kptfile").split("\0")
        folders = [path.rpartition("/")[0] for path in kptfiles]
        groups = {f"{options.branch}-{branch_suffix(p.folder, folders)}": [p] for p in packages}
    done: list[Update] = []
    for branch, group in groups.items():
        _git("switch", "--quiet", "--force-create", branch, start)
        updates, has_failed = _update(group, "--commit")
        failed |= has_failed
        done += updates
        if updates and _push(branch, start) and options.requests != "none":
            _open_request(branch, "" if base == branch else base, updates)
    _write_outputs(done)
    return int(failed)


def branch_suffix(folder: str, folders: list[str]) -> str:
    """Return a branch name for a folder that differs from those of the other `folders`."""
    name = re.sub(r"[^A-Za-z0-9_-]+", "-", folder).strip("-") or "root"
    same = {other for other in (folder, *folders) if other.replace("/", "-") == name}
    is_unique = name == folder or same == {folder}
    return name if is_unique else f"{name}-{sha256(folder.encode()).hexdigest()[:6]}"


def _base_branch() -> str:
    """Return the branch that the job runs on; empty for a tag, which means the default branch."""
    env = os.environ
    ref = env.get("GITHUB_REF", "")
    return (
        _git("branch", "--show-current")
        or env.get("CI_COMMIT_BRANCH")
        or env.get("CI_MERGE_REQUEST_SOURCE_BRANCH_NAME")
        or env.get("GITHUB_HEAD_REF")
        or (ref.removeprefix("refs/heads/") if ref.startswith("refs/heads/") else "")
    )


def _push(branch: str, start: str) -> bool:
    """Push HEAD, and return whether the remote branch now has its files.

    Equal files are not pushed again, since a push resets reviews and checks.
    """
    ref = f"refs/heads/{branch}"
    if _git("ls-remote", "origin", ref):
        _git("fetch", "--quiet", "--no-tags", "--no-recurse-submodules", "origin", ref)
        if _git("rev-parse", "FETCH_HEAD^{tree}") == _git("rev-parse", "HEAD^{tree}"):
            return True
        if _has_reviewer_commit(start):
            print(f"{branch} has a reviewer's commit and is kept; delete it to rebuild it")
            return False
    _git("push", "--quiet", "--force", "origin", f"HEAD:{ref}")
    return True


def _has_reviewer_commit(start: str) -> bool:
    """Return whether someone else committed last to the fetched branch, and it is not merged."""
    theirs, ours = (_git("log", "-1", "--format=%ce", tip, "--") for tip in ("FETCH_HEAD", "HEAD"))
    # After a squash merge, only the locks show that the branch was merged.
    updated, unmerged = (
        set(_git("diff", "--name-only", start, tip, "--", f"*{KPTFILE}").splitlines())
        for tip in ("HEAD", "FETCH_HEAD")
    )
    return theirs != ours and not updated.isdisjoint(unmerged)


def find_packages(wanted: list[str], versions: str) -> list[Package]:
    """Return the packages in the `wanted` folders, or all packages.

    wanted: `FOLDER`, or `FOLDER@REF` to set the ref of every package in it.
    versions: the action's `range` input; empty for each package's `range` setting.
    """
    refs = {
        str(PurePosixPath(folder)): ref or "" for folder, ref in map(split_at_ref_separator, wanted)
    }
    folders = list(refs) or ["."]
    answer = _pkgupdate("status", "--format", "json", "--", *folders, check=False).stdout
    if not answer:  # a partial failure still prints a listing
        sys.exit("pkgupdate status failed")
    listing = json.loads(answer)
    found: list[Package] = []
    for status in listing["packages"]:
        folder, newest = status["directory"], status["newest"] or {}
        allowed = versions or _range_setting(folder)
        if folder not in refs and not _is_selected(status, allowed):
            continue
        if any(f"{folder}/".startswith(f"{p.folder}/") or p.folder == "." for p in found):
            continue  # updated with its parent package
        parents = [name for name in refs if name == "." or f"{folder}/".startswith(f"{name}/")]
        ref = refs[max(parents, key=len)] if parents else ""
        locked = (status["lock"] or {}).get("ref", "")
        if not ref and newest.get("kind") == "tag" and newest["ref"] != locked:
            ref = range_to_constraint(allowed, locked)
        found.append(Package(folder, ref))
    return found


def _range_setting(folder: str) -> str:
    try:
        return str(load_config(Path(folder))["range"] or "latest")
    except PkgUpdateError:  # the update reports it
        return "latest"


def _is_selected(status: dict[str, Any], versions: str) -> bool:
    """Return whether to update a package that was not listed explicitly."""
    if versions != KPTFILE_REF or not status["lock"]:
        return status["repo"] is not None
    ref, locked = status["ref"], status["lock"]["ref"]
    # Outside `upstream`, one annotation is both the ref and the lock's ref.
    if "commit" in read_kptfile(Path(status["directory"], KPTFILE).read_bytes()).tracking:
        return parse_version(ref) is not None  # the update does nothing at the locked commit
    if (base := Path(status["directory"], BASE_FILE)).is_file():
        return bool(ref != parse_base(base.read_text(encoding="utf-8")).version)
    return bool(ref) and not may_resolve_to_lock(ref, locked, status["upstreamDirectory"])


def shorten(text: str, limit: int) -> str:
    """Truncate text to a number of characters, with a link to the full report."""
    if len(text) < limit:
        return text
    note = f"> Truncated. The full report is in [the job]({_job_url()}).\n\n"
    kept = text[: limit - len(note) - 1]
    return note + kept[: kept.rfind("\n") + 1]


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("packages", nargs="*", help="folders, or FOLDER@REF; by default all")
    parser.add_argument("--branch", default="", help="commit to this branch; else only report")
    parser.add_argument(
        "--requests", choices=("none", "one", "each"), default="none", help="pull requests to open"
    )
    parser.add_argument("--range", default="", help="latest, minor, patch, kptfile or ^1")
    return parser.parse_args()


def _update(packages: list[Package], *mode: str) -> tuple[list[Update], bool]:
    """Update packages in turn. Return the updates, and whether any failed."""
    updates, failed = [], False
    for package in packages:
        target = f"{package.folder}@{package.ref}" if package.ref else package.folder
        before = _git("rev-parse", "HEAD")
        done = _pkgupdate("update", *mode, "--format", "markdown", "--", target, check=False)
        print(done.stdout, flush=True)
        if done.returncode > 1 and "error[version-unknown]" not in done.stderr:
            print(f"the update of {package.folder} failed", flush=True)
            failed = True
        elif done.returncode == 1 or _git("rev-parse", "HEAD") != before:
            updates.append(Update(package, done.stdout))
    return updates, failed


def _write_outputs(updates: list[Update]) -> None:
    """Write the job summary and the outputs on GitHub."""
    if summary := os.environ.get("GITHUB_STEP_SUMMARY"):
        text = "\n".join(update.report for update in updates) or "All packages are up to date.\n"
        with Path(summary).open("a", encoding="utf-8") as file:
            file.write(shorten(text, SUMMARY_LIMIT))
    if output := os.environ.get("GITHUB_OUTPUT"):
        folders = "".join(f"{update.package.folder}\n" for update in updates)
        with Path(output).open("a", encoding="utf-8") as file:
            file.write(f"updates<<END-OF-UPDATES\n{folders}END-OF-UPDATES\n")


def _open_request(branch: str, base: str, updates: list[Update]) -> None:
    """Open a pull request for a branch, or refresh the existing one."""
    title = _git("log", "-1", "--format=%s")
    if len(updates) > 1:
        title = f"Update {len(updates)} packages"
    body = shorten("\n".join(update.report for update in updates), BODY_LIMIT)
    if "GITLAB_CI" in os.environ:
        _on_gitlab(branch, base, title, body)
        return
    listing = ("pr", "list", "--head", branch, "--state", "open", "--json", "number")
    known = json.loads(_run("gh", *listing).stdout)
    words = ("--title", title, "--body-file", "-", *(["--base", base] if base else []))
    if known:
        _run("gh", "pr", "edit", str(known[0]["number"]), *words, stdin=body)
    else:
        _run("gh", "pr", "create", "--head", branch, *words, stdin=body)


def _on_gitlab(branch: str, base: str, title: str, body: str) -> None:
    env = os.environ
    api = f"{env['CI_API_V4_URL']}/projects/{env['CI_PROJECT_ID']}/merge_requests"
    fields = {"source_branch": branch, "target_branch": base or env["CI_DEFAULT_BRANCH"]}
    fields |= {"title": title, "description": body}

    def call_api(method: str, url: str, data: dict[str, str] | None = None) -> list[dict[str, int]]:
        headers = {"PRIVATE-TOKEN": env["PUSH_TOKEN"], "Content-Type": "application/json"}
        content = json.dumps(data).encode() if data else None
        request = urllib.request.Request(url, content, headers, method=method)
        with urllib.request.urlopen(request, timeout=60) as answer:
            return list(json.load(answer)) if method == "GET" else []

    query = urllib.parse.urlencode({"source_branch": branch, "state": "opened"})
    known = call_api("GET", f"{api}?{query}")
    call_api("PUT", f"{api}/{known[0]['iid']}", fields) if known else call_api("POST", api, fields)


def _job_url() -> str:
    """Return the URL of this job."""
    env = os.environ
    if "CI_JOB_URL" in env:
        return env["CI_JOB_URL"]
    parts = (env.get(f"GITHUB_{name}", "") for name in ("SERVER_URL", "REPOSITORY", "RUN_ID"))
    return "{}/{}/actions/runs/{}".format(*parts)


def _git(*words: str, check: bool = True) -> str:
    return _run("git", *words, check=check).stdout.strip()


def _pkgupdate(*words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    return _run("pkgupdate", *words, check=check)


def _run(*command: str, stdin: str = "", check: bool = True) -> subprocess.CompletedProcess[str]:
    # `find_packages` has already applied the range.
    env = os.environ | {"PKGUPDATE_RANGE": KPTFILE_REF}
    done = subprocess.run(command, input=stdin, env=env, capture_output=True, encoding="utf-8")
    sys.stderr.write(done.stderr)
    if check and done.returncode:
        sys.exit(f"{' '.join(command[:3])} failed")
    return done


if __name__ == "__main__":
    sys.exit(main())
