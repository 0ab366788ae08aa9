"""Without hand edits, `update --render` equals a fresh fetch and render, and warns of nothing else.

The root's setter `project` names the resources of the subpackage `db`, which has a `project` too.
Some teams also edit a field that upstream never changes, and make that edit in the fresh copy too.
"""

import random
import re
import shutil
from typing import NamedTuple

import pytest
import yaml

from pkgupdate.functions import kpt_render
from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.rendered_copies import commit, documents, write_files
from tests.support.report_audit import read_folder
from tests.support.seeds import seeds

__all__ = ["isolated_home", "run"]

LOCAL_CONFIG = {"config.kubernetes.io/local-config": "true"}
WAYS = ("configMap", "configPath", "configRef")
SUBPACKAGES = ("part of the root", "fetched by upstream", "fetched by the team")
SELECTIONS = ({}, {"selectors": [{"kind": "SQLInstance"}]}, {"exclude": [{"kind": "SQLInstance"}]})
HAND_EDIT = ("spec:\n", "spec:\n  backups: daily\n")
KPT_MARK = ("blueprint: cnrm/sql\n", "blueprint: cnrm/sql,krm-fn\n")
INSTANCE = """\
apiVersion: sql.cnrm.cloud.google.com/v1beta1
kind: SQLInstance
metadata:
  name: {project}-{name} # kpt-set: ${{project}}-{name}
  namespace: infra
  annotations:
    cnrm.cloud.google.com/blueprint: cnrm/sql
spec:
  tier: {tier}
  members:
  - member: account:{project}/{tier} # kpt-set: account:${{project}}/{tier}
"""
API_LIST = """\
apiVersion: example.com/v1
kind: ApiList
metadata:
  name: apis
spec:
  project: {project} # kpt-set: ${{project}}
  services: [{services}]
"""


class Version(NamedTuple):
    """One version of the root package or of the subpackage."""

    project: str
    way: str
    selection: int
    tiers: dict
    services: tuple
    more_setters: dict
    has_labels: bool = True

    def files(self):
        files = {}

        def step(image, name, values):
            if self.way == "configMap":
                return {"image": image, "configMap": values}
            metadata = {"name": name, "annotations": LOCAL_CONFIG}
            config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": values}
            files[f"{name}.yaml"] = yaml.safe_dump(config)
            reference = {"kind": "ConfigMap", "name": name}
            return {"image": image, self.way: reference if "Ref" in self.way else f"{name}.yaml"}

        setters = {"project": self.project} | self.more_setters
        steps = [step("apply-setters:v0.2.0", "setters", setters)]
        if self.has_labels:
            labels = step("set-labels:v0.2.0", "labels", {f"by-{self.project.rstrip('2')}": "sure"})
            steps.append(labels | SELECTIONS[self.selection])
        if self.services:
            steps.append({"image": "example.com/generate:v1"})
            services = ", ".join(self.services)
            files["apis.yaml"] = API_LIST.format(project=self.project, services=services)
        for name, tier in self.tiers.items():
            files[f"{name}.yaml"] = INSTANCE.format(project=self.project, name=name, tier=tier)
        metadata = {"name": "package", "annotations": LOCAL_CONFIG}
        head = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": metadata}
        files["Kptfile"] = yaml.safe_dump(head | {"pipeline": {"mutators": steps}})
        return {path: text.encode() for path, text in files.items()}


def first_version(chance, project, prefix, way, services):
    tiers = {f"{prefix}-main": "small", f"{prefix}-spare": "tiny"}
    return Version(project, way, chance.randrange(3), tiers, services, {})


def next_version(chance, version):
    main, spare = version.tiers
    changes = [
        {"tiers": version.tiers | {main: "large"}},
        {"tiers": {main: "small"}},
        {"tiers": version.tiers | {f"{spare}-new": "huge"}},
        {"selection": (version.selection + 1) % 3},
        {"has_labels": False},
        {"more_setters": {"zone": "a"}},
        {"services": version.services[:1]},
        {"services": version.services and (*version.services[1:], "kms")},
    ]
    for change in chance.sample(changes, 3):
        version = version._replace(**change)
    return version


def with_new_default(version):
    """Rename upstream's resources, whose names in the team's copy stay."""
    return version._replace(project=f"{version.project}2")


def generate(tree, _name):
    """Stand in for kpt with a function that writes a resource and a condition for each service."""
    texts = {path: tree.read(path) for path in tree.entries}
    kptfile = next(p for p, text in texts.items() if p.endswith("Kptfile") and b"generate" in text)
    lists = (path for path in texts if path.endswith("apis.yaml"))
    files = {}
    for folder in (path.removesuffix("apis.yaml") for path in lists):
        if folder.startswith(kptfile.removesuffix("Kptfile")):
            files |= generated_in(folder, texts)
    return files


def generated_in(folder, texts):
    kptfile = f"{folder}Kptfile"
    spec = yaml.safe_load(texts[f"{folder}apis.yaml"])["spec"]
    files = dict.fromkeys(path for path in texts if path.startswith(f"{folder}api_"))
    for service in spec["services"]:
        name = f"{spec['project']}-{service}"
        api = {"apiVersion": "example.com/v1", "kind": "Api", "metadata": {"name": name}}
        files[f"{folder}api_{name}.yaml"] = yaml.safe_dump(api | {"id": service}).encode()
    data = yaml.safe_load(texts[kptfile])
    # Like Nephio's functions, it leaves the conditions that it finds.
    conditions = {c["type"]: c for c in data.get("status", {}).get("conditions", ())}
    conditions |= {service: {"type": service, "status": "False"} for service in spec["services"]}
    data["status"] = {"conditions": list(conditions.values())}
    return files | {kptfile: yaml.safe_dump(data).encode()}


def contents(package):
    """Return each file's data and merge comments, or a Kptfile's pipeline and status."""
    files = {}
    for path, content in read_folder(package).items():
        data = documents(content)
        if path.endswith("Kptfile"):
            files[path] = [data[0].get(field) for field in ("pipeline", "status")]
        else:
            files[path] = data, re.findall(rb"# kpt-merge:.*", content)
    return files


def instances(package):
    resources = (r for content in read_folder(package).values() for r in documents(content))
    return {r["metadata"]["name"] for r in resources if r["kind"] == "SQLInstance"}


class Site:
    """An upstream with the packages `stack` and `db`, and teams that deploy both."""

    def __init__(self, work, run, subpackage):
        self._work, self._run, self._subpackage = work, run, subpackage
        self._upstream = work / "up.git"
        self._upstream.mkdir()
        git(self._upstream, "init", "-q", "--initial-branch=main")

    def must(self, *words):
        done = self._run(*words)
        assert done.code == 0, done.err or done.out
        return done

    def publish(self, stack, db, tag):
        for name, version in (("stack", stack), ("db", db)):
            shutil.rmtree(self._upstream / name, ignore_errors=True)
            write_files(self._upstream / name, version.files())
        commit(self._upstream)
        if self._subpackage == "part of the root":
            write_files(self._upstream / "stack/db", db.files())
        elif self._subpackage == "fetched by upstream":
            self._get("db@main", self._upstream / "stack/db")
        commit(self._upstream)
        git(self._upstream, "tag", tag)

    def deploy(self, tag, edit=None):
        package = self._work / tag / "stack"
        package.parent.mkdir()
        git(package.parent, "init", "-q")
        self._get(f"stack@{tag}", package)
        if self._subpackage == "fetched by the team":
            self._get("db@main", package / "db")
        for file in (package / "Kptfile", *package.glob("setters.yaml")):
            file.write_text(re.sub("project: example2?", "project: blue", file.read_text()))
        self.must("render", package)
        if edit:
            for file in package.rglob("*-main.yaml"):
                file.write_text(file.read_text().replace(*edit))
        commit(package.parent)
        return package

    def _get(self, address, destination):
        self.must("get", f"file://{self._upstream}/{address}", destination)


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(90, default=3))
def test_an_unedited_update_equals_a_fresh_render(tmp_path, run, monkeypatch, seed):
    monkeypatch.setattr(kpt_render, "_kpt_renderer", lambda allow_exec: generate)
    chance, services = random.Random(seed), ("dns", "sql")
    site = Site(tmp_path, run, SUBPACKAGES[seed % 3])
    stack = first_version(chance, "example", "web", WAYS[(seed + seed // 3) % 3], services)
    db = first_version(chance, "sample", "db", chance.choice(WAYS), chance.choice([services, ()]))
    site.publish(stack, db, "v1.0.0")
    edit = (HAND_EDIT, None, KPT_MARK, None)[seed % 4]
    package = site.deploy("v1.0.0", edit)
    stack, db = next_version(chance, stack), next_version(chance, db)
    has_new_defaults = seed % 5 < 3
    if has_new_defaults:
        stack, db = with_new_default(stack), with_new_default(db)
    site.publish(stack, db, "v1.0.1")
    fresh, before = site.deploy("v1.0.1", edit), instances(package)

    options = ["--render", "--no-build", "--format=json"]
    if has_new_defaults:  # the team keeps its own `project`
        options.append("--on-conflict=local")

    done = site.must("update", f"{package}@v1.0.1", *options)

    report = yaml.safe_load(done.out)
    updated, expected = contents(package), contents(fresh)
    for path in sorted(updated.keys() | expected.keys()):
        assert updated.get(path) == expected.get(path), path
    collisions = [d["path"] for d in report["decisions"] if d["kind"] == "collision"]
    assert [path.rpartition(".")[2] for path in collisions] == ["project"] * has_new_defaults
    warnings = [(w["check"], w["resource"].rpartition("/")[2]) for w in report["warnings"]]
    removed = [("destructive-removal", name) for name in before - instances(package)]
    assert sorted(w for w in warnings if w[0] != "new-setter") == sorted(removed)
