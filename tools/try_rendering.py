#!/usr/bin/env python3
"""Compare `update --render` with a fresh render, on the commits of a real repository.

    tools/try_rendering.py GIT_DIR [--count 50] [--command pkgupdate] [--keep DIR] [--own-step]

Each case is a commit that changes a package's pipeline or a function config, or else another of its
files. The old version is fetched for deployment, given its own setter values, rendered and updated.
The new version is fetched, given the same values and rendered. The two should hold the same data,
and the report of the update should match the files. `--own-step` adds a script to both pipelines.
Only built-in functions run, and nothing uses the network. A case is left out if either version does
not render with them, or if a subpackage follows another repository.
"""

import argparse
import json
import posixpath
import re
import shlex
import shutil
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

import yaml

from pkgupdate import profiles
from tests.support.report_audit import audit, read_folder

BUILT_IN = {row["name"] for row in profiles.rows("functions", "version")}
SETTER = re.compile(r"(?m)^( +(?:namespace|[\w-]*name|project-id): *)([a-z][\w.-]*)$")
OWN_SCRIPT = """apiVersion: fn.kpt.dev/v1alpha1
kind: StarlarkRun
metadata:
  name: own-step
  annotations: {config.kubernetes.io/local-config: "true"}
source: |
  for r in ctx.resource_list["items"]:
    annotations = r["metadata"].get("annotations") or {}
    if r["kind"] != "Kptfile" and "config.kubernetes.io/local-config" not in annotations:
      r["metadata"]["labels"] = dict(r["metadata"].get("labels") or {}, team="blue")
      if r["metadata"].get("name", "") < "m":
        r["metadata"]["annotations"] = dict(annotations, owner=r["kind"].lower())
"""
OWN_STEP = {"image": "gcr.io/kpt-fn/starlark:v0.5.0", "configPath": "own-step.yaml"}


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


def canonical(document):
    """Return a document as text to compare. `key:` and `key: null` are the same data."""
    return json.dumps(document, sort_keys=True).replace(': "null"', ': ""')


class Case:
    """One commit of one package, in a scratch folder."""

    def __init__(self, work, command, *, has_own_step=False):
        self.work, self.command, self.has_own_step = work, command, has_own_step
        (work / "bin").mkdir(parents=True)
        (work / "bin/git").symlink_to(shutil.which("git"))
        (work / ".gitconfig").write_text("[user]\nname = T\nemail = t@example.com\n")
        self.environment = {
            "HOME": str(work),
            "PATH": str(work / "bin"),
            "GIT_ALLOW_PROTOCOL": "file",
        }

    def run(self, folder, *words):
        """Run a command without kpt on its PATH."""
        (self.work / folder).mkdir(exist_ok=True)
        return subprocess.run(
            words,
            cwd=self.work / folder,
            env=self.environment,
            capture_output=True,
            text=True,
            check=False,
        )

    def commit(self, folder, tag):
        """Commit and tag everything in a folder."""
        for words in (["init", "-q"], ["add", "-Af"], ["commit", "-qm", tag], ["tag", tag]):
            self.run(folder, "git", *words)

    def publish(self, repository, tree, tag):
        """Release a tree of the real repository in the scratch upstream."""
        target = self.work / "up.git/package"
        shutil.rmtree(target, ignore_errors=True)
        target.mkdir(parents=True)
        archive = git(repository, "archive", tree)
        subprocess.run(["tar", "-xC", target], input=archive, capture_output=True, check=False)
        self.commit("up.git", tag)

    def deploy(self, folder, tag, settings):
        """Fetch, configure and render. The old version fills `settings`, which the new one gets."""
        address = f"file://{self.work}/up.git/package@{tag}"
        if self.run(folder, *self.command, "get", address, "site", "--for-deployment").returncode:
            return False
        setters = self.work / folder / "site/setters.yaml"
        if setters.exists():
            head, mark, data = setters.read_text().partition("\ndata:")
            if folder == "old":
                settings |= {key: f"my-{value}" for key, value in SETTER.findall(data)}
            data = SETTER.sub(lambda match: match[1] + settings.get(match[1], match[2]), data)
            setters.write_text(head + mark + data)
        if self.has_own_step:
            self.add_own_step(self.work / folder / "site")
        return self.run(folder, *self.command, "render", "site").returncode == 0

    def add_own_step(self, package):
        """Append a script that labels every resource, and annotates some by their names."""
        (package / OWN_STEP["configPath"]).write_text(OWN_SCRIPT)
        kptfile = yaml.safe_load((package / "Kptfile").read_text())
        pipeline = kptfile["pipeline"] = kptfile.get("pipeline") or {}
        steps = pipeline.get("mutators") or []
        name = {"name": "own-step"} if any("name" in step for step in steps) else {}
        pipeline["mutators"] = [*steps, name | OWN_STEP]
        (package / "Kptfile").write_text(yaml.safe_dump(kptfile, sort_keys=False))

    def resources(self, folder):
        """Return the documents of each YAML file, and the pipeline of each Kptfile."""
        root, files = self.work / folder / "site", {}
        for path in (*root.rglob("*.y*ml"), *root.rglob("Kptfile")):
            documents = [d for d in yaml.load_all(path.read_text(), yaml.BaseLoader) if d]
            if path.name == "Kptfile":
                documents = [document.get("pipeline") for document in documents]
            files[str(path.relative_to(root))] = sorted(
                canonical(document) for document in documents
            )
        return files

    def outcome(self, repository, commit, package):
        """Return the outcome and its details; None if the case is left out."""
        self.publish(repository, f"{commit}^:{package}", "v1.0.0")
        self.publish(repository, f"{commit}:{package}", "v1.0.1")
        settings = {}
        if not (self.deploy("old", "v1.0.0", settings) and self.deploy("new", "v1.0.1", settings)):
            return None
        self.commit("old", "deployed")
        before = read_folder(self.work / "old/site")
        options = ["--render", "--no-build", "--format=json"]
        done = self.run("old", *self.command, "update", "site@v1.0.1", *options)
        if "repo-unreachable" in done.stderr:
            return None
        if done.returncode:
            return "failed", " ".join((done.stderr or done.stdout).split())[:200]
        (self.work / "report.json").write_text(done.stdout)
        report, updated, fresh = (
            json.loads(done.stdout),
            self.resources("old"),
            self.resources("new"),
        )
        differing = [
            path for path in sorted({*updated, *fresh}) if updated.get(path) != fresh.get(path)
        ]
        findings = Counter(warning["check"] for warning in report["warnings"])
        findings.update(d["rule"] for d in report["decisions"] if d["kind"] == "collision")
        verdict = report["verdict"]["status"]
        errors = audit(before, read_folder(self.work / "old/site"), report)
        return (
            f"{'differs' if differing else 'equal'}, {verdict}{', misreported' if errors else ''}",
            f"{differing[:3]} {dict(findings)} {errors[:3]}",
        )


def main():
    """Print one line for each case, and the totals."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("repository")
    parser.add_argument("--count", type=int, default=50)
    parser.add_argument("--command", default="pkgupdate")
    parser.add_argument("--only", default="", help="a regular expression for the commits to try")
    parser.add_argument("--keep", help="a folder in which to leave the packages")
    parser.add_argument("--own-step", action="store_true")
    options = parser.parse_args()
    program, *arguments = shlex.split(options.command)
    command = [str(Path(shutil.which(program)).absolute()), *arguments]
    counts = Counter()
    for commit, packages in cases(options.repository):
        if counts.total() == options.count:
            break
        for keeps_pipeline, package in packages if re.match(options.only, commit) else ():
            with tempfile.TemporaryDirectory() as scratch:
                work = Path(options.keep or scratch).absolute() / commit[:8]
                shutil.rmtree(work, ignore_errors=True)
                case = Case(work, command, has_own_step=options.own_step)
                result = case.outcome(options.repository, commit, package)
            if result:
                counts[result[0]] += 1
                change = "resources" if keeps_pipeline else "pipeline"
                print(commit[:8], package, change, *result, sep="\t", flush=True)
                break
    print(dict(counts))


if __name__ == "__main__":
    main()
