"""At every entry point, a protection holds, or the user is told that it does not."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

import pkgupdate
from pkgupdate.krm.function import run_function
from pkgupdate.merge.policy import Target
from tests.support.command_fixtures import fork
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import POLICY, config_map
from tests.support.registry_server import registry
from tests.support.upstream_repo import write_files

__all__ = ["fork"]

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
LOCK = f"""upstreamLock:
  type: git
  git: {{repo: /absent, directory: /p, ref: v2, commit: {"a" * 40}}}
"""
WEB = """apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: {}
  minReadySeconds: {}
  template:
    spec:
      containers:
      - name: main
        image: web:1
"""
OLD, NEW, OURS = WEB.format(1, 5), WEB.format(2, 5), WEB.format(1, 9)


def policy(resource, path="spec.replicas", name="pkgupdate.yaml"):
    return {name: f"{POLICY}protect:\n- resource: {resource}\n  path: {path}\n"}


# The policy, and the words that must appear; None if the protection must hold.
CASES = {
    "exact": (policy("Deployment/web"), None),
    "kubectl": (policy("deploy/web"), None),
    "typo": (policy("Deployment/wep"), "has no effect: nothing in the package matches"),
    "short-path": (policy("Deployment/web", "containers[0].image"), "has no field containers"),
    "misnamed": (policy("Deployment/web", name=".pkgupdate.yaml"), "rename it to pkgupdate.yaml"),
}


# Each entry point takes the policy files, and returns its output and the resulting web.yaml.


def fork_at_v1(fork, files):
    fork.release({"web.yaml": OLD}, "v1")
    fork.release({"web.yaml": NEW}, "v2")
    fork.get("v1", {"web.yaml": OURS, **files})


def in_parent_folder(files):
    return {f"../{name}": text for name, text in files.items()}


def hide_with_sparse_checkout(fork, *patterns):
    git(fork.local, "sparse-checkout", "set", "--no-cone", "/*", *(f"!{p}" for p in patterns))


def update(fork, files, *options):
    fork_at_v1(fork, files)
    return fork.ok("update", "p@v2", *options), fork.read("web.yaml")


def walk(fork, files):
    return update(fork, files, "--walk")


def parent_policy(fork, files):
    return update(fork, in_parent_folder(files))


def sparse_update(fork, files):
    fork_at_v1(fork, files)
    hide_with_sparse_checkout(fork, *files)
    assert not (fork.local / "p" / next(iter(files))).exists()
    return fork.ok("update", "p@v2"), fork.read("web.yaml")


def stored_plan(fork, files):
    fork_at_v1(fork, files)
    output = fork.ok("plan", "p@v2", "--output", "../plan.json")
    fork.ok("apply", "../plan.json")
    return output, fork.read("web.yaml")


def library(fork, files):
    fork_at_v1(fork, files)
    plan = pkgupdate.plan("p", "v2")
    changed = {change.path: change.after.content.decode() for change in plan.changes}
    return "\n".join(plan.notes), changed.get("web.yaml", OURS)


def merge_command(fork, files):
    other = {"other.txt": "new\n"}
    write_files(Path("../original"), {"web.yaml": OLD})
    write_files(Path("../upstream"), {"web.yaml": NEW, **other})
    fork.edit({"web.yaml": OURS, **files})
    sides = ("--original=../original", "--upstream=../upstream", "--local=p")
    return fork.ok("merge", *sides, "--output=p"), fork.read("web.yaml")


def generator(fork, files):
    write_files(fork.local.parent, {"1/web.yaml": OLD, "2/web.yaml": NEW})
    fork.ok("get", "--from=../1", "p@1")
    fork.edit({"web.yaml": OURS, **files})
    return fork.ok("update", "p@2", "--from=../2"), fork.read("web.yaml")


def oci(fork, files):
    folder = fork.local.parent / "registry"
    folder.mkdir()
    with registry(folder) as host:
        for tag, text in (("v1", OLD), ("v2", NEW)):
            (folder / "web.yaml").write_text(text)
            push = ["oras", "push", "--plain-http", f"{host}/app:{tag}", "web.yaml"]
            subprocess.run(push, cwd=folder, check=True, capture_output=True)
        fork.ok("get", f"oci://{host}/app:v1", "p")
        fork.edit({"web.yaml": OURS, **files})
        return fork.ok("update", "p@v2"), fork.read("web.yaml")


def as_item(path, text, **annotations):
    item = yaml.safe_load(text)
    annotations["config.kubernetes.io/path"] = path
    item["metadata"].setdefault("annotations", {}).update(annotations)
    return item


def call_function(items, kind, **spec):
    config = {"apiVersion": "pkgupdate.dev/v1alpha1", "kind": kind, "spec": spec}
    config["metadata"] = {"name": "update"}
    resources = {"apiVersion": "config.kubernetes.io/v1", "kind": "ResourceList", "items": items}
    output = run_function(yaml.safe_dump(resources | {"functionConfig": config}).encode())
    assert not output.has_failed, output.results
    (web,) = (i for i in yaml.safe_load(output.text)["items"] if i["kind"] == "Deployment")
    return "\n".join(result["message"] for result in output.results), yaml.safe_dump(web)


def function_update(fork, files):
    fork_at_v1(fork, files)
    items = [as_item(name, fork.read(name)) for name in ("Kptfile", "web.yaml", *files)]
    return call_function(items, "PackageUpdate", ref="v2")


def function_merge(_, files):
    local = {"Kptfile": KPTFILE, "web.yaml": OURS, **files}
    items = [as_item(name, text) for name, text in local.items()]
    for side, text in (("original", OLD), ("upstream", NEW)):
        items.append(as_item("web.yaml", text, **{"pkgupdate.dev/set": side}))
    return call_function(items, "PackageMerge")


def fleet(fork, files):
    fork_at_v1(fork, files)
    fork.edit({"Kptfile": fork.read("Kptfile").replace("ref: v1", "ref: main", 1)})
    remote = fork.local.parent / "remote.git"
    git(fork.local, "clone", "-q", "--bare", ".", str(remote))
    inventory = "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\nrepositories:\n"
    Path("fleet.yaml").write_text(f"{inventory}- url: file://{remote}\n")
    output = fork.ok("fleet", "plan", "--workers=1")
    fork.ok("fleet", "update", "--workers=1")
    (branch,) = git(remote, "for-each-ref", "--format=%(refname)", "refs/heads/pkgupdate").split()
    return output, git(remote, "show", f"{branch}:p/web.yaml")


def driver(fork, files, *hidden):
    fork.edit({"Kptfile": KPTFILE, "web.yaml": OLD, **files})
    command = f"{sys.executable} -m pkgupdate merge-driver %O %A %B %L %P"
    git(fork.local, "config", "merge.pkgupdate.driver", command)
    (fork.local / ".git/info").mkdir(exist_ok=True)
    (fork.local / ".git/info/attributes").write_text("*.yaml merge=pkgupdate\n")
    git(fork.local, "checkout", "-qb", "other")
    # A protection holds against an update, which moves the lock, and not against a colleague.
    fork.edit({"web.yaml": NEW, "Kptfile": KPTFILE + LOCK})
    git(fork.local, "checkout", "-q", "main")
    fork.edit({"web.yaml": OURS})
    if hidden:
        hide_with_sparse_checkout(fork, *hidden)
    done = subprocess.run(["git", "merge", "--no-edit", "other"], capture_output=True, text=True)
    merged = fork.read("web.yaml") if done.returncode else git(fork.local, "show", ":p/web.yaml")
    return done.stderr, merged


def sparse_driver(fork, files):
    return driver(fork, files, "/p/")


ENTRY_POINTS = [
    *(update, walk, parent_policy, sparse_update, stored_plan, library, merge_command, generator),
    *(function_update, function_merge, driver, sparse_driver),
    *(pytest.param(entry, marks=pytest.mark.slow) for entry in (oci, fleet)),
]


@pytest.mark.parametrize("case", CASES)
@pytest.mark.parametrize("entry_point", ENTRY_POINTS)
def test_protection_holds_or_is_reported(fork, monkeypatch, entry_point, case):
    if entry_point is oci:
        monkeypatch.setenv("PATH", str(Path(program("oras")).parent), prepend=os.pathsep)
    files, words = CASES[case]
    output, result = entry_point(fork, files)
    output = " ".join(output.split())
    assert "minReadySeconds: 9" in result
    if words:
        assert words in output
        assert "replicas: 2" in result
    else:
        assert "replicas: 1" in result  # the driver leaves it as our side of a conflict
        assert "has no effect" not in output


@pytest.mark.parametrize(
    ("files", "needs_review"),
    [
        (CASES["typo"][0], True),
        (CASES["misnamed"][0], True),
        (CASES["short-path"][0], True),
        (policy("Deployment/web", "spec.replica"), True),
        (policy("Deployment/web", "spec.paused"), False),  # valid, though no version sets it
    ],
)
def test_update_with_an_ineffective_protection_needs_a_review(fork, files, needs_review):
    output, _ = update(fork, files, "--format=json")
    reasons = [reason["message"] for reason in json.loads(output)["verdict"]["reasons"]]
    assert any("has no effect" in reason for reason in reasons) is needs_review


@pytest.mark.parametrize(
    ("resource", "path", "ours", "is_reported"),
    [
        pytest.param("Deployment/web", "spec", None, False, id="a deleted resource"),
        pytest.param(
            "Deployment/web",
            "spec.template.spec.containers",
            OLD.partition("  template:")[0],
            False,
            id="inside a deleted block",
        ),
        pytest.param(
            "Deployment/web", "spec", OLD.replace("name: web", "name: shop"), True, id="renamed"
        ),
    ],
)
def test_a_protection_of_what_the_team_deleted_has_an_effect(
    fork, resource, path, ours, is_reported
):
    for version in ("v1.0.0", "v1.0.1"):
        fork.release({"web.yaml": OLD, "other.yaml": config_map(a=version)}, version)
    fork.get("v1.0.0", {"web.yaml": ours, **policy(resource, path)})
    output = fork.ok("update", "p@v1.0.1")
    assert ("has no effect" in output) is is_reported
    assert ("Verdict: clean" in output) is not is_reported


def test_parent_policy_may_protect_a_similar_resource_of_another_package(fork):
    neighbour = {"../q/web.yaml": OLD.replace("name: web", "name: web2")}
    fork_at_v1(fork, neighbour | in_parent_folder(policy("Deployment/web2")))
    fork.edit({"../q/Kptfile": fork.read("Kptfile")})
    assert "no effect" not in fork.ok("update", "p@v2")


def test_driver_accepts_a_protection_of_a_similar_resource_in_another_file(fork):
    neighbour = {"other.yaml": OLD.replace("name: web", "name: web2")}
    output, _ = driver(fork, neighbour | policy("Deployment/web2"))
    assert "has no effect" not in output


def test_protect_does_not_replace_a_hidden_policy(fork):
    fork_at_v1(fork, policy("Deployment/web"))
    hide_with_sparse_checkout(fork, "pkgupdate.yaml")
    done = fork.run("protect", "--package=p", "Deployment/web", "spec.minReadySeconds")
    assert "a sparse checkout hides" in done.err
    assert not (fork.local / "p/pkgupdate.yaml").exists()


@pytest.mark.parametrize(
    ("spelling", "resource", "matches"),
    [
        ("deployment/web", "apps/Deployment/shop/web", True),
        ("deployments.apps/web", "apps/Deployment/web", True),
        ("deployments.v1.apps/web", "apps/Deployment/web", True),
        ("svc/web", "Service/shop/web", True),
        ("ingresses/web", "networking.k8s.io/Ingress/web", True),
        ("networkpolicies.networking/web", "networking.k8s.io/NetworkPolicy/web", True),
        ("gateways/web", "gateway.networking.k8s.io/Gateway/web", True),
        ("deployments.example.org/web", "apps/Deployment/web", False),
        ("deploy/web", "apps/Deployment/web/other", False),
        ("svc/web", "apps/Deployment/web", False),
        ("deploy/*", "apps/Deployment/web", False),
    ],
)
def test_kubectl_spellings_of_a_kind(spelling, resource, matches):
    assert Target(spelling).names(resource, "a.yaml") is matches
