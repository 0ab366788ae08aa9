"""What must hold for an update of a rendered copy, judged by commands and the files they write.

Tests ask this of generated packages, and `tools/try_rendering.py` of real commits.
"""

import json
import re
import shutil
from itertools import count
from typing import NamedTuple

import yaml

from tests.support.example import git
from tests.support.report_audit import audit, read_folder

SETTER = re.compile(r"(?m)^( +(?:namespace|[\w-]*name|project-id): *)([a-z][\w.-]*)$")
EACH_DEPLOYED = """\
for r in ctx.resource_list["items"]:
  annotations = r["metadata"].get("annotations") or {}
  is_config = r["kind"] == "Kptfile" or r["apiVersion"].startswith("fn.kpt.dev")
  if is_config or "config.kubernetes.io/local-config" in annotations:
    continue
"""
MIRROR = """\
for r in ctx.resource_list["items"]:
  if "plantedImage" in r:
    r["plantedImage"] = r["plantedImage"].replace("old.example/", "mirror.example/")
    r["plantedOwner"] = "blue"
"""
RENAME = f"""{EACH_DEPLOYED}\
  if "plantedImage" in r and not r["metadata"]["name"].endswith("-own"):
    r["metadata"]["name"] += "-own"
"""
VALUE = re.compile(rb"( +(?!image|kind|configPath|fieldPath)[\w./-]+: )([\w./-]+)((?: #.*)?)")
EDIT = b"teamNote: kept\n"


class NotRendered(Exception):
    """A version does not render without containers, or needs another repository."""


class Update(NamedTuple):
    """The files before and after an update, and its report."""

    folder: object
    before: dict
    after: dict
    report: dict

    @property
    def is_clean(self):
        return self.report["verdict"]["status"] == "clean"

    @property
    def has_collisions(self):
        return any(decision["kind"] == "collision" for decision in self.report["decisions"])

    @property
    def advises_render(self):
        advice = [*self.report["notes"], *(warning["hint"] for warning in self.report["warnings"])]
        return any(re.search(r"--render|pkgupdate render", text) for text in advice)

    @property
    def advises_only_render(self):
        return self.advises_render and "--render" not in json.dumps(self.report)

    @property
    def losses(self):
        return [w for w in self.report["warnings"] if w["check"] == "render-differs"]


def documents(content):
    return [d for d in yaml.load_all(content, yaml.CBaseLoader) if d]


def data_of(files):
    """Return the documents of each YAML file, and the pipeline of each Kptfile."""
    data = {}
    for path, content in files.items():
        if path.endswith((".yaml", ".yml", "Kptfile")):
            parts = documents(content)
            parts = [part.get("pipeline") for part in parts] if "Kptfile" in path else parts
            # `key:` and `key: null` are the same data.
            texts = (json.dumps(part, sort_keys=True).replace(': "null"', ': ""') for part in parts)
            data[path] = sorted(texts)
    return data


def differing_files(one, other):
    one, other = data_of(one), data_of(other)
    return [path for path in sorted({*one, *other}) if one.get(path) != other.get(path)]


def lasting_resources(old, new):
    """Return the files that hold one deployed resource, of the same kind, in both versions."""

    def kind(content):
        parts = documents(content)
        is_block = content.endswith(b"\n") and not re.search(rb"(?m)^(---|\.\.\.)\s*\Z", content)
        is_config = b"local-config" in content or b"fn.kpt.dev" in content
        is_one = len(parts) == 1 and isinstance(parts[0], dict) and is_block and not is_config
        return is_one and parts[0].get("metadata", {}).get("name") and parts[0].get("kind")

    kptfiles = b"".join(text for path, text in (old | new).items() if "Kptfile" in path)
    paths = [p for p in sorted(old.keys() & new.keys()) if p.endswith(".yaml")]
    paths = [path for path in paths if path.rpartition("/")[2].encode() not in kptfiles]
    return [path for path in paths if kind(old[path]) and kind(old[path]) == kind(new[path])]


def replaced_lines(old, new):
    """Return for each file the first line with a plain value that the new version replaces."""
    found = []
    for path in sorted(old.keys() & new.keys()):
        if path.endswith((".yaml", "Kptfile")):
            lines, kept = old[path].splitlines(), set(new[path].splitlines())
            values = (VALUE.fullmatch(line) for line in lines if line not in kept)
            found += [(path, value) for value in values if value and value[1] in new[path]][:1]
    return found


def with_other_values(files, lines):
    """Return the files that have one of these lines, with a third value there."""
    edited = {}
    for path, line in lines:
        if line[0] + b"\n" in files.get(path, b""):
            value = line[2] + (b"7" if line[2].isdigit() else b"-ours")
            edited[path] = files[path].replace(
                line[0] + b"\n", line[1] + value + line[3] + b"\n", 1
            )
    return edited


def add_script(package, name, source):
    """Append a step to a package's pipeline."""
    metadata = {"name": name, "annotations": {"config.kubernetes.io/local-config": "true"}}
    config = {"apiVersion": "fn.kpt.dev/v1alpha1", "kind": "StarlarkRun", "metadata": metadata}
    (package / f"{name}.yaml").write_text(yaml.safe_dump(config | {"source": source}))
    kptfile = yaml.safe_load((package / "Kptfile").read_text())
    pipeline = kptfile["pipeline"] = kptfile.get("pipeline") or {}
    steps = pipeline.get("mutators") or []
    step = {"name": name} if any("name" in step for step in steps) else {}
    step |= {"image": "gcr.io/kpt-fn/starlark:v0.5.0", "configPath": f"{name}.yaml"}
    pipeline["mutators"] = [*steps, step]
    (package / "Kptfile").write_text(yaml.safe_dump(kptfile, sort_keys=False))


class Release:
    """Two versions of a package, and a team that deploys it under `name` with its own setters.

    run: takes a command's arguments, and returns an `Outcome`.
    scripts: the steps that the team appends, by name.
    """

    def __init__(self, work, run, old, new, *, name="edge-01", scripts=()):
        self.work, self.run, self.name, self.scripts = work, run, name, dict(scripts)
        self.old, self.new = old, new
        self._numbers, self._setters = count(), None
        self.unadvised, self.collided = [], False
        self._upstream = work / "up.git"
        self._upstream.mkdir(parents=True)
        git(self._upstream, "init", "-q")
        self.publish(old, "v1.0.0")
        self.publish(new, "v1.0.1")
        self.deployed = self.deploy("v1.0.0")
        self.fresh = read_folder(self.deploy("v1.0.1"))

    def publish(self, files, tag):
        shutil.rmtree(self._upstream / "package", ignore_errors=True)
        write_files(self._upstream / "package", files)
        commit(self._upstream)
        git(self._upstream, "tag", tag)

    def deploy(self, tag, scripts=(), colliding=()):
        """Fetch, configure and render a version in a new repository, and return the package."""
        package = self.work / f"team{next(self._numbers)}" / self.name
        package.parent.mkdir()
        git(package.parent, "init", "-q")
        self._require("get", f"file://{self._upstream}/package@{tag}", package, "--for-deployment")
        self._set_setters(package / "setters.yaml")
        write_files(package, with_other_values(read_folder(package), colliding))
        for name, source in (self.scripts | dict(scripts)).items():
            add_script(package, name, source)
        self._require("render", package)
        commit(package.parent)
        return package

    def _set_setters(self, file):
        head, mark, data = (file.read_text() if file.exists() else "").partition("\ndata:")
        if self._setters is None:
            self._setters = {key: f"my-{value}" for key, value in SETTER.findall(data)}
        if mark:
            data = SETTER.sub(lambda m: m[1] + self._setters.get(m[1], m[2]), data)
            file.write_text(head + mark + data)

    def _require(self, *words):
        if (done := self.run(*words)).code:
            raise NotRendered(done.err)

    def update(self, package, *options, tag="v1.0.1", edits=()):
        """Update a duplicate of a package, after committing some edits to it."""
        copy = self._duplicate(package)
        write_files(copy, dict(edits))
        commit(copy.parent)
        before = read_folder(copy)
        done = self.run("update", f"{copy}@{tag}", "--no-build", "--format=json", *options)
        if "repo-unreachable" in done.err:
            raise NotRendered(done.err)
        assert done.code == 0, done.err or done.out
        return Update(copy, before, read_folder(copy), json.loads(done.out))

    def unedited_problems(self, update):
        """Without edits, the result equals one fresh render, and the report is true."""
        # A setter that the team has set stays if upstream removes it, but a fresh copy lacks it.
        kept = {d["file"] for d in update.report["decisions"] if d["rule"] == "delete-edit"}
        differing = [] if "setters.yaml" in kept else differing_files(update.after, self.fresh)
        problems = [f"{path} differs from a fresh render" for path in differing]
        # The audit knows only files and resources, but one decision covers a whole subpackage.
        packages = [
            f"{d['file']}/" for d in update.report["decisions"] if d["subject"] == "package"
        ]
        untrue = audit(update.before, update.after, update.report)
        return problems + [problem for problem in untrue if not problem.startswith(tuple(packages))]

    def edit_problems(self, unedited):
        """A field that nothing else touches can be edited before or after the update."""
        lasting = set(lasting_resources(self.old, self.new))
        paths = lasting.intersection(lasting_resources(unedited.before, unedited.after))
        edits = {path: unedited.before[path] + EDIT for path in paths}
        before = self.update(self.deployed, "--render", edits=edits)
        afterwards = unedited.after | {path: unedited.after[path] + EDIT for path in paths}
        problems = [
            f"{path} depends on an edit" for path in differing_files(before.after, afterwards)
        ]
        new_warnings = [w for w in before.losses if w not in unedited.losses]
        return problems + [f"an edit causes: {warning['message']}" for warning in new_warnings]

    def planted_loss_problems(self):
        """A step that stops matching and an overwritten edit warn, under any resource name."""
        paths = lasting_resources(self.old, self.new)
        paths = [p for p in paths if p in lasting_resources(read_folder(self.deployed), self.fresh)]
        for files, host, tag in ((self.old, b"old", "v2.0.0"), (self.new, b"new", "v2.0.1")):
            line = b"plantedImage: %s.example/web\n" % host
            self.publish(files | {path: files[path] + line for path in paths[:3]}, tag)
        planted = {(path, "plantedImage") for path in paths[:3]}
        planted |= {(path, "plantedOwner") for path in paths[:1]}
        warned = []
        for scripts in ({"mirror": MIRROR}, {"mirror": MIRROR, "rename": RENAME}):
            package = self.deploy("v2.0.0", scripts)
            files = read_folder(package)
            edits = {p: files[p].replace(b"Owner: blue", b"Owner: red") for p in paths[:1]}
            update = self.update(package, "--render", tag="v2.0.1", edits=edits)
            warned.append({(warning["file"], warning["path"]) for warning in update.losses})
        problems = [f"no warning of the loss at {place}" for place in sorted(planted - warned[0])]
        return problems + [f"a rename decides on {p}" for p in sorted(warned[0] ^ warned[1])]

    def plain_update_problems(self):
        """After a clean plain update, a render changes nothing, unless it always does."""
        update = self.update(self.deployed)
        if not update.is_clean or not self._is_settled(self.deployed):
            return []
        return [] if self._is_settled(update.folder) else ["a clean update leaves work to a render"]

    def route_problems(self):
        """Every way to the new version gives the same files, also in a clone without a journal."""
        lines = replaced_lines(self.old, self.new)
        resources = set(lasting_resources(self.old, self.new))
        # A team changes its settings before it renders, and edits resources afterwards.
        package = self.deploy("v1.0.0", colliding=[e for e in lines if e[0] not in resources])
        by_hand = [edit for edit in lines if edit[0] in resources]
        write_files(package, with_other_values(read_folder(package), by_hand))
        commit(package.parent)
        problems = []

        def compare(route, folder, direct):
            differing = differing_files(read_folder(folder), direct.after)
            problems.extend(f"{route}: {path}" for path in differing)

        for options in ((), ("--render",)):
            direct = self.update(package, *options)
            compare(f"plan {options}", self._plan_and_apply(package, options), direct)
            sides = ("local", "upstream") if direct.has_collisions else ()
            self.collided |= direct.has_collisions
            for side in sides:
                decided = self.update(package, *options, "--on-conflict", side)
                for place, folder in self._same_and_fresh_clone(direct.folder):
                    report = self._json("choose", folder, "--on-conflict", side)
                    if options and place == "clone":
                        self._follow_choose_advice(folder, side, report)
                    compare(f"choose {side} {options} in the {place}", folder, decided)
            if not options:
                plain = direct
        for place, folder in self._same_and_fresh_clone(plain.folder):
            if plain.advises_only_render:
                self._json("render", folder)
            elif plain.advises_render:
                self._json("update", folder, "--render", "--no-build")
            elif not plain.is_clean and differing_files(plain.after, direct.after):
                self.unadvised.append(place)
                self._json("update", folder, "--render", "--no-build")
            compare(f"plain, then its advice in the {place}", folder, direct)
        return problems

    def _plan_and_apply(self, package, options):
        copy = self._duplicate(package)
        plan = copy.parent.with_suffix(".json")
        self._json("plan", f"{copy}@v1.0.1", "--no-build", "--output", plan, *options)
        self._json("apply", plan)
        return copy

    def _same_and_fresh_clone(self, package):
        for place in ("same clone", "clone"):
            copy = self._duplicate(package)
            commit(copy.parent)
            if place == "clone":
                shutil.rmtree(copy.parent / ".git/pkgupdate")
            yield place, copy

    def _follow_choose_advice(self, package, side, report):
        hints = [warning["hint"] for warning in report.get("warnings", ())]
        assert not report or any(f"--render --on-conflict {side}" in hint for hint in hints), hints
        if any("pkgupdate undo" in hint for hint in hints):
            assert self.run("undo", package).code == 0
        self._json("choose", package, "--on-conflict", side, "--render")

    def _json(self, *words):
        done = self.run(*words, "--format=json")
        assert done.code == 0, done.err or done.out
        return json.loads(done.out or "{}")

    def _duplicate(self, package):
        copy = self.work / f"team{next(self._numbers)}" / self.name
        shutil.copytree(package.parent, copy.parent, symlinks=True)
        return copy

    def _is_settled(self, package):
        return self.run("render", package, "--dry-run", "--exit-code").code == 0


def write_files(folder, files):
    for path, content in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_bytes(content)


def commit(repository):
    git(repository, "add", "-Af")
    git(repository, "commit", "--allow-empty", "-qm", "change")
