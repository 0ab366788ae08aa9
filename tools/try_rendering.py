#!/usr/bin/env python3
"""Check the invariants of updating a rendered copy, on the commits of a real repository.

    tools/try_rendering.py GIT_DIR [--count 50] [--command pkgupdate] [--keep DIR] [--own-step]

Each case is a commit that changes a package's pipeline or a function config, or else another of its
files. The old version is fetched as `edge-01`, given its own setter values and rendered. It is then
updated in the ways that `tests/support/rendered_copies.py` describes. `--own-step` adds a script
that is not idempotent. Each loss warning of the unedited copy is printed, to be judged by a reader.
Only built-in functions run, and nothing uses the network. A case is left out if either version does
not render with them, or if a subpackage follows another repository.
"""

import argparse
import io
import os
import posixpath
import re
import shlex
import shutil
import subprocess
import tarfile
import tempfile
from collections import Counter
from contextlib import redirect_stderr, redirect_stdout
from functools import partial
from pathlib import Path

from pkgupdate import profiles
from pkgupdate.cli import main as pkgupdate_main
from tests.support.program import Outcome
from tests.support.rendered_copies import EACH_DEPLOYED, NotRendered, Release

BUILT_IN = {row["name"] for row in profiles.rows("functions", "version")}
OWN_SCRIPT = f"""{EACH_DEPLOYED}\
  r["metadata"]["labels"] = dict(r["metadata"].get("labels") or {{}}, team="blue")
  if r["metadata"].get("name", "") < "m":
    r["metadata"]["annotations"] = dict(annotations, runs=annotations.get("runs", "") + "x")
"""


def git(repository, *words):
    """Return Git's output, or nothing if it fails."""
    done = subprocess.run(
        ["git", "--git-dir", repository, *words], capture_output=True, check=False
    )
    return done.stdout if done.returncode == 0 else b""


def mutators(kptfile):
    """Return the text of a Kptfile's mutators."""
    return kptfile.decode().partition("mutators:")[2].partition("validators:")[0]


def cases(repository):
    """Return each commit with the packages to try, with changes of a pipeline first."""
    pipelines, others, seen = [], [], set()
    log = git(repository, "log", "--all", "--no-merges", "--raw", "--no-renames", "--format=%x00%H")
    packages = {posixpath.dirname(path) for path in re.findall(r"\t(.*/Kptfile)\n", log.decode())}
    for record in log.decode().split("\0")[1:]:
        commit, *lines = filter(None, record.splitlines())
        changed = [line.partition("\t")[2] for line in lines]
        candidates = []
        for package in sorted(packages.intersection(map(posixpath.dirname, changed))):
            change = tuple(line for line in lines if f"\t{package}/" in line)
            if change in seen:  # the same change on another branch
                continue
            seen.add(change)
            old, new = (
                git(repository, "show", f"{c}:{package}/Kptfile") for c in (f"{commit}^", commit)
            )
            if b"mutators" not in old or not new:
                continue
            if (
                not set(re.findall(r"image: *\S*/([\w-]+)", mutators(old) + mutators(new)))
                <= BUILT_IN
            ):
                continue
            configs = re.findall(r"configPath: *(?:\./)?(\S+)", (old + new).decode())
            is_changed = old.partition(b"pipeline:")[2] != new.partition(b"pipeline:")[2]
            is_changed |= any(f"{package}/{config}" in changed for config in configs)
            candidates.append((not is_changed, package))
        if candidates:
            candidates.sort()
            (others if candidates[0][0] else pipelines).append((commit, candidates[:4]))
    return pipelines + others


def files_at(repository, tree):
    """Return the regular files of a Git tree."""
    with tarfile.open(fileobj=io.BytesIO(git(repository, "archive", tree))) as archive:
        return {file.name: archive.extractfile(file).read() for file in archive if file.isfile()}


def run_here(*words):
    """Run a command in this process, which saves half of the time."""
    streams = [io.TextIOWrapper(io.BytesIO(), write_through=True) for _ in "12"]
    with redirect_stdout(streams[0]), redirect_stderr(streams[1]):
        code = pkgupdate_main([str(word) for word in words])
    return Outcome(code, *(stream.buffer.getvalue().decode() for stream in streams))


def run_program(command, *words):
    """Run a command of another installation."""
    done = subprocess.run([*command, *words], capture_output=True, text=True, check=False)
    return Outcome(done.returncode, done.stdout, done.stderr)


def isolate(home):
    """Take kpt off the PATH, and leave the user's cache and settings alone."""
    (home / "bin").mkdir()
    (home / "bin/git").symlink_to(shutil.which("git"))
    os.environ |= {"HOME": str(home), "PATH": str(home / "bin"), "GIT_ALLOW_PROTOCOL": "file"}
    os.environ |= {f"PKGUPDATE_{name}_DIR": str(home / name) for name in ("CACHE", "STATE")}
    for role in ("AUTHOR", "COMMITTER"):
        os.environ |= {f"GIT_{role}_NAME": "tester", f"GIT_{role}_EMAIL": "tester@example.org"}


def judge(release, *, routes):
    """Return the violations of each invariant, and the update of the unedited copy."""
    unedited = release.update(release.deployed, "--render")
    if routes:
        return {"same files": release.route_problems()}, unedited
    return {
        "fresh render": release.unedited_problems(unedited),
        "edit": release.edit_problems(unedited),
        "planted losses": release.planted_loss_problems(),
        "plain update": release.plain_update_problems(),
    }, unedited


def try_commit(options, run, commit, package):
    """Print the outcome of a case and return what to count; None if it is left out."""
    versions = (files_at(options.repository, f"{c}:{package}") for c in (f"{commit}^", commit))
    scripts = {"own-step": OWN_SCRIPT} if options.own_step else {}
    with tempfile.TemporaryDirectory() as scratch:
        work = Path(options.keep or scratch).absolute() / commit[:8] / package
        shutil.rmtree(work, ignore_errors=True)
        try:
            release = Release(work, run, *versions, scripts=scripts)
            problems, update = judge(release, routes=options.routes)
        except NotRendered:
            return None
        except AssertionError as error:
            print(commit[:8], package, "failed", " ".join(str(error).split())[:300], sep="\t")
            return ["failed"]
    print(commit[:8], package, update.report["verdict"]["status"], sep="\t")
    violated = [name for name in problems if problems[name]]
    for name in violated:
        print(f"  violates {name}: {problems[name][:3]}")
    for loss in update.losses:
        print(f"  warns: {loss['file']} {loss['path']}: {loss['message']}")
    counted = {"with collisions": release.collided, "review without advice": release.unadvised}
    if release.unadvised:
        print("  a plain update needs a review, but does not advise the render that it lacks")
    violated += [name for name in counted if counted[name]]
    return [*violated, *["loss warnings"] * len(update.losses)]


def try_commits(options, run):
    """Count the commits, the violations of each invariant and the loss warnings."""
    counts = Counter()
    for commit, packages in cases(options.repository):
        if counts["commits"] == options.count:
            break
        wanted = (package for _, package in packages if re.search(options.packages, package))
        for package in wanted if re.match(options.only, commit) else ():
            if (outcome := try_commit(options, run, commit, package)) is not None:
                counts.update(["commits", *outcome])
                break
    return counts


def main():
    """Print each case, and the totals."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("repository")
    parser.add_argument("--count", type=int, default=50)
    parser.add_argument("--command", help="another installation to try")
    parser.add_argument("--only", default="", help="a regular expression for the commits to try")
    parser.add_argument("--packages", default="", help="a regular expression for their folders")
    parser.add_argument("--keep", help="a folder in which to leave the packages")
    parser.add_argument("--own-step", action="store_true")
    parser.add_argument("--routes", action="store_true", help="compare the ways to the new version")
    options = parser.parse_args()
    run = run_here
    if options.command:
        program, *arguments = shlex.split(options.command)
        run = partial(run_program, [str(Path(shutil.which(program)).absolute()), *arguments])
    with tempfile.TemporaryDirectory() as home:
        isolate(Path(home))
        print(dict(try_commits(options, run)))


if __name__ == "__main__":
    main()
