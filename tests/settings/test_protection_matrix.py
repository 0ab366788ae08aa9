"""Each kind of protection holds at each entry point, for each kind of source."""

import json
import os
import subprocess
from pathlib import Path

import pytest
import yaml

import pkgupdate
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import POLICY, config_map
from tests.support.helm_repository import HelmRepository
from tests.support.upstream_repo import write_files
from tests.support.web_server import web_server

PROTECT = "protect:\n- {resource: ConfigMap/cm, path: data.guarded}\n"
PROTECTIONS = {
    "field": ("p", PROTECT),
    "file": ("p", "protect:\n- {resource: cm.yaml}\n"),
    "inherited": (".", PROTECT),
    "rule": ("p", "rules:\n- {when: path == 'data.guarded', then: withhold}\n"),
    "inherited rule": (".", "rules:\n- {when: resource.file == 'p/cm.yaml', then: local}\n"),
}


def version(number):
    return {"cm.yaml": config_map(guarded=f"v{number}", a="a", b="b", c="c", free="v1")}


class Source:
    """Fetches the package `p` at v1, and gives the arguments that select v2."""

    def __init__(self, fork, kind, web, second):
        self.fork, self.words = fork, ["p@v2"]
        for number, files in ((1, version(1)), (2, second)):
            fork.release(files, f"v{number}")
            write_files(fork.local.parent / str(number), files)
            write_files(web.folder / f"v{number}", files)
        if kind == "generator":
            self.words.append("--from=../2")
        if kind == "helm":
            self.words = ["p@2.0.0"]
            charts = HelmRepository(web, fork.local.parent / "app")
            for number, files in ((1, version(1)), (2, second)):
                charts.publish(f"{number}.0.0", files["cm.yaml"], name="cm.yaml")
        first = {
            "git": [f"{fork.address}@v1", "p"],
            "file": [f"{fork.address}/cm.yaml@v1", "p"],
            "generator": ["--from=../1", "p@v1"],
            "url": [f"{web.url}/{{version}}/cm.yaml@v1", "p"],
            "helm": ["--chart", f"{web.url}/app@1.0.0", "p"],
        }
        fork.ok("get", *first[kind])
        self.policy = "pkgupdate.yaml" if kind == "git" else "pkgupdate.policy"
        fork.edit({})

    def protect(self, folder, text):
        Path(folder, self.policy if folder == "p" else "pkgupdate.yaml").write_text(POLICY + text)
        self.fork.edit({})


def update(source, protect):
    protect()
    source.fork.ok("update", *source.words, "--on-conflict=upstream")


def plan_then_apply(source, protect):
    protect()
    source.fork.ok("plan", *source.words, "-o", "../plan.json")
    source.fork.ok("apply", "../plan.json")


def apply_earlier_plan(source, protect):
    source.fork.ok("plan", *source.words, "-o", "../plan.json")
    protect()
    assert "plan-outdated" in source.fork.run("apply", "../plan.json").err


def choose(source, protect):
    protect()
    source.fork.edit({"cm.yaml": source.fork.read("cm.yaml") + "  own: ours\n"})
    source.fork.ok("update", *source.words)
    source.fork.run("choose", "p", "--on-conflict=upstream")


def driver(source, protect):
    fork = source.fork
    fork.ok("git", "enable", "--no-hooks")
    fork.edit({})
    git(fork.local, "switch", "-qc", "other")
    fork.ok("update", *source.words, "--commit")
    git(fork.local, "switch", "-q", "main")
    protect()
    fork.edit({"cm.yaml": fork.read("cm.yaml").replace("free: v1", "free: ours")})
    done = subprocess.run(["git", "merge", "other"], capture_output=True, text=True)
    assert done.returncode and "but the other branch changed it" in done.stderr
    assert "<<<<<<<" in fork.read("cm.yaml")
    git(fork.local, "merge", "--abort")


def api(source, protect):
    protect()
    pkgupdate.update("p", source.words[0].partition("@")[2])


ENTRY_POINTS = [update, plan_then_apply, apply_earlier_plan, choose, driver, api]
MATRIX = [
    pytest.param(kind, entry, name, marks=[pytest.mark.slow] * (kind != "git"))
    for kind in ("git", "file", "generator", "url", "helm")
    for entry in ENTRY_POINTS
    for name in PROTECTIONS
    if (kind, entry) != ("generator", api)  # the API takes no generated input
]


@pytest.fixture
def web(processes, tmp_path):
    with web_server(tmp_path / "web") as server:
        yield server


@pytest.mark.parametrize(("kind", "entry", "name"), MATRIX)
@pytest.mark.matrix("kind", "entry", "name")
def test_protected_value_survives_every_source_and_update_command(
    fork, web, kind, entry, name, monkeypatch
):
    if kind == "helm":
        monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
        for variable in ("HELM_CONFIG_HOME", "HELM_CACHE_HOME", "HELM_DATA_HOME"):
            monkeypatch.setenv(variable, str(fork.local.parent / variable))
    source = Source(fork, kind, web, version(2))
    entry(source, lambda: source.protect(*PROTECTIONS[name]))
    assert yaml.safe_load(fork.read("cm.yaml"))["data"]["guarded"] == "v1"


@pytest.mark.parametrize("is_touched", [False, True])
def test_plan_without_a_policy_hash_respects_inherited_protections(fork, web, is_touched):
    source = Source(fork, "git", web, version(2))
    fork.ok("plan", "p@v2", "-o", "../plan.json")
    plan = json.loads(Path("../plan.json").read_text())
    del plan["policyHash"]
    Path("../plan.json").write_text(json.dumps(plan))
    source.protect(".", PROTECT if is_touched else PROTECT.replace("guarded", "free"))
    assert ("plan-outdated" in fork.run("apply", "../plan.json").err) == is_touched


@pytest.mark.parametrize(
    ("rules", "said"),
    [
        ("- {when: author.contains('sre'), then: local}", "rules[0] (it reads history"),
        ("- {when: resource.labels.team == 'a', then: ask}", "guarded by rules[0]"),
        ("- {when: path == 'data.other', then: fail}", ""),
        ("- {when: 'true', then: upstream}\n- {when: 'true', then: withhold}", ""),
    ],
)
def test_driver_conflicts_only_where_a_rule_may_apply(fork, web, rules, said):
    source = Source(fork, "git", web, version(2))
    fork.ok("git", "enable", "--no-hooks")
    source.protect("p", f"rules:\n{rules}\n")
    git(fork.local, "switch", "-qc", "other")
    fork.edit({"cm.yaml": fork.read("cm.yaml").replace("guarded: v1", "guarded: theirs")})
    git(fork.local, "switch", "-q", "main")
    fork.edit({"cm.yaml": fork.read("cm.yaml").replace("a: a", "a: ours")})
    done = subprocess.run(["git", "merge", "--no-edit", "other"], capture_output=True, text=True)
    assert said in done.stderr and bool(done.returncode) == bool(said)
    assert "guarded: theirs" in fork.read("cm.yaml") and "a: ours" in fork.read("cm.yaml")


@pytest.mark.parametrize("kind", ["git", "generator"])
@pytest.mark.parametrize("folder", ["p", "."])
@pytest.mark.parametrize(
    ("name", "text", "option"),
    [
        ("pkgupdate.yaml", POLICY + "onConflict: upstream\n", "--on-conflict=upstream"),
        ("pkgupdate.yml", POLICY + "scope: [{resource: x}]\n", "--strategy=copy-merge"),
        ("pkgupdate.policy", "unknown: key\n", "--strategy=force-delete-replace"),
    ],
)
def test_upstream_cannot_override_the_policy(fork, web, kind, folder, name, text, option):
    source = Source(fork, kind, web, version(2) | {name: text})
    source.protect(folder, PROTECT)
    assert "2 withheld" in fork.ok("update", *source.words, option, "--commit")
    assert "pkgupdate." not in git(fork.local, "show", "--format=", "--name-only").replace(
        ".pkgupdate-base", ""
    )
    fork.ok("update", *source.words)


@pytest.mark.parametrize(
    ("text", "is_taken"),
    [
        (POLICY + PROTECT + "- {resource: x.yaml}\n", True),
        (POLICY + PROTECT + "requireSigned: false\n", False),
        (POLICY, False),
        (None, False),
    ],
)
def test_upstream_can_only_tighten_the_policy_that_it_supplied(fork, text, is_taken):
    fork.release(version(1) | {"pkgupdate.yaml": POLICY + PROTECT}, "v1")
    fork.release({"pkgupdate.yaml": text}, "v2")
    fork.get("v1")
    fork.ok("update", "p@v2")
    expected = text if is_taken else POLICY + PROTECT
    assert yaml.safe_load(fork.read("pkgupdate.yaml")) == yaml.safe_load(expected)


def test_protect_offers_a_policy_file_that_kubectl_ignores(fork, web):
    Source(fork, "git", web, version(2))
    assert "--undeployed" in fork.run("protect", "-p", "p", "ConfigMap/cm", "data.guarded").err
    fork.edit({})
    assert "p/Kptfile" in fork.run("protect", "-p", "p", "--undeployed").err
    assert [file.name for file in Path("p").glob("pkgupdate.*")] == ["pkgupdate.policy"]
    fork.edit({})
    fork.ok("update", "p@v2")
    assert "guarded: v1" in fork.read("cm.yaml")


@pytest.mark.parametrize("kind", ["git", "generator"])
def test_created_kptfile_is_local_config_and_no_local_change(fork, web, kind):
    Source(fork, kind, web, version(2))
    annotation = '    config.kubernetes.io/local-config: "true"\n'
    assert annotation in fork.read("Kptfile")
    fork.ok("diff", "p", "--exit-code")
    earlier = fork.read("Kptfile").replace(annotation, "").replace("  annotations:\nup", "up")
    fork.edit({"Kptfile": earlier})  # as releases before 0.3.0 wrote it
    fork.ok("diff", "p", "--exit-code")
