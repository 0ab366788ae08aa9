"""Every change of an update is in its report, and every reported result is in the files."""

import json
import random
from copy import deepcopy

import pytest
import yaml

from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import POLICY, Fork
from tests.support.report_audit import audit, read_folder

__all__ = ["isolated_home", "run"]

LOCAL_CONFIG = {"annotations": {"config.kubernetes.io/local-config": "true"}}
UPSTREAM_STEPS = [
    {"name": "labels", "image": "set-labels:v0.2.0", "configMap": {"tier": "web"}},
    {"name": "notes", "image": "set-annotations:v0.1.4", "configMap": {"desk": "front"}},
    {"name": "place", "image": "set-namespace:v0.4.1", "configMap": {"namespace": "market"}},
]
IN_CONTAINERS = """
for r in ctx.resource_list["items"]:
  if r["kind"] == "Deployment":
    for c in r["spec"]["template"]["spec"]["containers"]:
      """
SCRIPTS = {
    "limit": IN_CONTAINERS + 'c.update({"resources": {"limits": {"memory": "1Gi"}}} '
    'if c["name"] == "main" else {})',
    "mirror": IN_CONTAINERS + 'c["image"] = c["image"].replace("hub.example/", "mirror.example/")',
    "label": IN_CONTAINERS + 'r["metadata"].setdefault("labels", {})["team"] = "blue"',
    "replicas": IN_CONTAINERS + 'r["spec"]["replicas"] = 2',
    "sidecar": """
for r in ctx.resource_list["items"]:
  if r["kind"] == "Deployment":
    r["spec"]["template"]["spec"]["containers"].append({"name": "log", "image": "log:1"})
""",
    "generator": """
items = ctx.resource_list["items"]
if not [r for r in items if r["kind"] == "ServiceAccount"]:
  items.append({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "robot"}})
""",
}


def deployment(name, container="main", image="hub.example/web:1.0.0"):
    containers = [{"name": container, "image": image, "args": ["--port=80"]}]
    spec = {"replicas": 1, "template": {"spec": {"containers": containers}}}
    metadata = {"name": name, "namespace": "shop"}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec}


def config_map(name, **data):
    metadata = {"name": name, "namespace": "shop"}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def kptfile(*steps):
    head = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile"}
    return head | {"metadata": {"name": "p", **LOCAL_CONFIG}, "pipeline": {"mutators": [*steps]}}


def texts(files):
    return {path: documents and yaml.safe_dump_all(documents) for path, documents in files.items()}


def container_of(resource):
    return resource["spec"]["template"]["spec"]["containers"][0]


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    made = Fork(tmp_path, run)
    monkeypatch.chdir(made.local)
    return made


def change(fork, path, edit):
    documents = list(yaml.safe_load_all(fork.read(path)))
    edit(documents[0])
    fork.edit(texts({path: documents}))


def add_script(fork, name):
    head = {"apiVersion": "fn.kpt.dev/v1alpha1", "kind": "StarlarkRun"}
    script = head | {"metadata": {"name": name, **LOCAL_CONFIG}, "source": SCRIPTS[name]}
    fork.edit(texts({f"{name}.yaml": [script]}))
    step = {"name": name, "image": "starlark:v0.5.0", "configPath": f"{name}.yaml"}

    def add_step(data):
        pipeline = data["pipeline"] = data.get("pipeline") or {}
        pipeline["mutators"] = [*(pipeline.get("mutators") or ()), step]

    change(fork, "Kptfile", add_step)


def render(fork):
    fork.ok("render", "p")
    fork.edit({})


def audited_update(fork, ref, *options):
    before = read_folder("p")
    report = json.loads(fork.ok("update", f"p@{ref}", "--format=json", *options))
    assert audit(before, read_folder("p"), report) == []
    fork.edit({})
    return report


def next_version(chance, files, number):
    files = deepcopy(files)
    steps, web = files["Kptfile"][0]["pipeline"]["mutators"], files["web.yaml"][0]
    container = container_of(web)
    container["image"] = f"{container['image'].partition(':')[0]}:1.0.{number}"
    for _ in range(chance.randint(1, 3)):
        match chance.randrange(10):
            case 0 if steps:
                steps.remove(chance.choice(steps))
            case 1:
                unused = [s for s in UPSTREAM_STEPS if s["name"] not in {t["name"] for t in steps}]
                steps += deepcopy(unused[:1])
            case 2 if steps:
                settings = chance.choice(steps)["configMap"]
                settings[next(iter(settings))] = f"v{number}"
            case 3:
                container["name"] = f"server{number}"
            case 4:
                container["image"] = container["image"].replace("hub.", "quay.")
            case 5:
                web["spec"]["replicas"] += 2
            case 6:
                container["args"].insert(0, f"--new={number}")
            case 7 if files.get("jobs.yaml"):
                files["jobs.yaml"], files["work.yaml"] = None, files["jobs.yaml"]
            case 8:
                files["web.yaml"].append(deployment(f"extra{number}", image=f"extra:{number}"))
            case _:
                files["web.yaml"][1]["data"]["soup"] = f"soup{number}"
    return {path: data for path, data in files.items() if data or path == "jobs.yaml"}


def team_edit(chance, fork, number, policy):
    match chance.randrange(8):
        case 0:
            change(fork, "web.yaml", lambda web: web["spec"].update(replicas=9))
        case 1:
            change(fork, "web.yaml", lambda web: container_of(web)["args"].append(f"--my={number}"))
        case 2:
            change(fork, "web.yaml", lambda w: w["metadata"].update(annotations={"desk": "back"}))
        case 3:
            policy["protect"] = [{"resource": "Deployment/web", "path": "spec.replicas"}]
        case 4:
            policy.setdefault("customize", {})["labels"] = {"team": f"blue{number}"}
        case 5:
            policy.setdefault("customize", {})["namespaces"] = {"shop": f"ours{number}"}
        case 6:
            policy.setdefault("customize", {})["registries"] = {"hub.example": f"m{number}.example"}
        case _:
            fork.edit({path: None for path in read_folder("p") if "serviceaccount" in path})
    fork.edit({"pkgupdate.yaml": POLICY + (yaml.safe_dump(policy) if policy else "")})


@pytest.mark.integration
@pytest.mark.parametrize(
    "seed", [*range(2), *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(2, 12))]
)
@pytest.mark.sweep(3)
def test_the_report_matches_the_files_over_three_updates(fork, seed):
    chance, policy = random.Random(seed), {}
    files = {
        "Kptfile": [kptfile(*deepcopy(chance.sample(UPSTREAM_STEPS, chance.randint(0, 3))))],
        "web.yaml": [deployment("web"), config_map("menu", soup="leek")],
        "jobs.yaml": [deployment("jobs", "worker", "hub.example/jobs:2.0.0")],
    }
    fork.release(texts(files), "v1.0.0")
    fork.get("v1.0.0")
    for name in chance.sample(sorted(SCRIPTS), chance.randint(0, 2)):
        add_script(fork, name)
    if chance.random() < 0.7:
        render(fork)
    for number in (1, 2, 3):
        for _ in range(chance.randint(0, 3)):
            team_edit(chance, fork, number, policy)
        previous, files = files, next_version(chance, files, number)
        new = {path: data for path, data in files.items() if data != previous.get(path)}
        fork.release(texts(new), f"v1.0.{number}")
        audited_update(fork, f"v1.0.{number}", *["--render"] * (chance.random() < 0.8))


def rendered_fork(fork, script):
    fork.release(texts({"Kptfile": [kptfile()], "web.yaml": [deployment("web")]}), "v1.0.0")
    fork.get("v1.0.0")
    add_script(fork, script)
    render(fork)


@pytest.mark.integration
@pytest.mark.parametrize(
    ("script", "upstream", "is_lost"),
    [
        ("limit", deployment("web", "server"), True),
        ("limit", deployment("web", image="hub.example/web:1.0.1"), False),
        ("mirror", deployment("web", image="quay.example/web:1.0.1"), True),
        ("mirror", deployment("web", "server", "hub.example/web:1.0.1"), False),
        ("label", deployment("web") | {"metadata": {"name": "web", "labels": {"a": "b"}}}, False),
        ("limit", config_map("web", retired="yes, for good"), False),
    ],
)
def test_an_own_step_warns_only_if_it_stops_doing_its_job(fork, script, upstream, is_lost):
    rendered_fork(fork, script)
    fork.release(texts({"web.yaml": [upstream]}), "v1.0.1")
    warnings = audited_update(fork, "v1.0.1", "--render")["warnings"]
    assert ("render-differs" in {warning["check"] for warning in warnings}) == is_lost


def lost_paths(report):
    return [w["path"] for w in report["warnings"] if w["check"] == "render-differs"]


@pytest.mark.integration
def test_an_unrelated_collision_does_not_explain_a_loss(fork):
    rendered_fork(fork, "limit")
    change(fork, "web.yaml", lambda web: web["spec"].update(replicas=0))  # the tag has a 0 too
    upstream = deployment("web", "server")
    upstream["spec"]["replicas"] = 3
    fork.release(texts({"web.yaml": [upstream]}), "v1.0.1")
    assert lost_paths(audited_update(fork, "v1.0.1", "--render"))


@pytest.mark.integration
def test_a_step_that_still_works_does_not_hide_one_that_stops(fork):
    rendered_fork(fork, "limit")
    add_script(fork, "mirror")
    render(fork)
    renamed = deployment("web", "server", "hub.example/server:2.0.0")
    container_of(renamed)["args"] = ["--listen=:80"]
    fork.release(texts({"web.yaml": [renamed]}), "v1.0.1")
    assert lost_paths(audited_update(fork, "v1.0.1", "--render"))


@pytest.mark.integration
@pytest.mark.parametrize(("registry", "is_lost"), [("quay", True), ("hub", False)])
def test_a_loss_is_found_in_a_moved_file_with_a_namespace_of_ours(fork, registry, is_lost):
    rendered_fork(fork, "mirror")
    change(fork, "Kptfile", lambda data: data["pipeline"]["mutators"].append(UPSTREAM_STEPS[2]))
    render(fork)
    moved = deployment("web", image=f"{registry}.example/web:1.0.1")
    fork.release(texts({"web.yaml": None, "apps/web.yaml": [moved]}), "v1.0.1")
    assert bool(lost_paths(audited_update(fork, "v1.0.1", "--render"))) == is_lost


@pytest.mark.integration
@pytest.mark.parametrize("options", [(), ("--render",)])
def test_a_rename_during_a_new_namespace_rule_is_upstreams_change(fork, options):
    def release(name, ref):
        service = deployment(name) | {"apiVersion": "v1", "kind": "Service"}
        service["spec"] = {"ports": [{"port": 443}], "selector": {"app": "web"}}
        ingress = deployment("door") | {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress"}
        ingress["spec"] = {"defaultBackend": {"service": {"name": name}}}
        fork.release(texts({"Kptfile": [kptfile()], "web.yaml": [service, ingress]}), ref)

    release("menu", "v1.0.0")
    fork.get("v1.0.0")
    fork.edit({"pkgupdate.yaml": POLICY + "customize: {namespaces: {shop: old}, labels: {a: b}}"})
    audited_update(fork, "v1.0.0")
    fork.edit({"pkgupdate.yaml": POLICY + "customize: {namespaces: {shop: new}}"})
    release("shop-menu", "v1.0.1")
    decisions = audited_update(fork, "v1.0.1", *options)["decisions"]
    assert "rendered" not in {decision["rule"] for decision in decisions}
    assert "layout" not in {decision["note"] for decision in decisions}


@pytest.mark.integration
def test_a_change_by_the_pipeline_is_not_attributed_to_either_side(fork):
    rendered_fork(fork, "replicas")
    change(fork, "web.yaml", lambda web: web["spec"].update(replicas=9))
    report = audited_update(fork, "v1.0.0", "--render")
    [decision] = [d for d in report["decisions"] if d["path"] == "spec.replicas"]
    assert (decision["rule"], decision["changedBy"]) == ("rendered", [])
    assert decision["message"].endswith("9 → 2 by the pipeline")


@pytest.mark.integration
def test_a_collision_reports_the_value_that_the_pipeline_leaves(fork):
    fork.release(texts({"Kptfile": [kptfile()], "web.yaml": [deployment("web")]}), "v1.0.0")
    fork.get("v1.0.0")
    change(fork, "web.yaml", lambda web: web["spec"].update(replicas=9))
    upstream = deployment("web")
    upstream["spec"]["replicas"] = 3
    script = {"source": SCRIPTS["replicas"]}
    step = {"image": "starlark:v0.5.0", "configMap": script}
    fork.release(texts({"Kptfile": [kptfile(step)], "web.yaml": [upstream]}), "v1.0.1")
    report = audited_update(fork, "v1.0.1", "--render", "--on-conflict=local")
    [collision] = [d for d in report["decisions"] if d["kind"] == "collision"]
    assert (collision["local"], collision["result"]) == (9, 2)
    assert [warning["path"] for warning in report["warnings"]] == ["spec.replicas"]


@pytest.mark.integration
def test_the_audit_notices_a_missing_decision_and_a_false_result(fork):
    rendered_fork(fork, "replicas")
    fork.release(texts({"web.yaml": [deployment("web", image="hub.example/web:1.0.1")]}), "v1.0.1")
    before = read_folder("p")
    report = audited_update(fork, "v1.0.1", "--render")
    assert audit(before, read_folder("p"), report | {"decisions": []})
    false = [decision | {"result": "other"} for decision in report["decisions"]]
    assert any(
        "false result" in p for p in audit(before, read_folder("p"), report | {"decisions": false})
    )
