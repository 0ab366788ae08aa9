"""Reports name the objects that an update from Git leaves in the cluster."""

import json

import pytest

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.findings.package_manifests import PackageManifests, find_deletions
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.forks import Fork, config_map

DELETE = "kubectl delete --ignore-not-found -n kube-system daemonset.apps/agent"
TITLE = "Left in the cluster"


def agent(namespace):
    metadata = f"metadata:\n  name: agent\n  namespace: {namespace}\n"
    return f"apiVersion: apps/v1\nkind: DaemonSet\n{metadata}"


@pytest.fixture
def fork(tmp_path, run, monkeypatch):  # noqa: F811
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"agent.yaml": agent("kube-system"), "cm.yaml": config_map(a=1)}, "v1.0.0")
    fork.get("v1.0.0")
    return fork


@pytest.mark.parametrize("form", ["text", "markdown"])
@pytest.mark.parametrize("content", [agent("agent"), None])
def test_a_moved_or_removed_object_gets_a_command(fork, form, content):
    fork.release({"agent.yaml": content}, "v1.0.1")
    assert fork.ok("update", "p@v1.0.1", f"--format={form}").count(DELETE) == 1


def test_the_json_report_lists_the_objects(fork):
    fork.release({"agent.yaml": None}, "v1.0.1")
    (deletion,) = json.loads(fork.ok("update", "p@v1.0.1", "--format=json"))["deletions"]
    identity = {"group": "apps", "kind": "DaemonSet", "namespace": "kube-system", "name": "agent"}
    assert deletion == identity | {"caution": "", "isKustomized": False}


def test_a_stored_plan_keeps_the_command(fork, tmp_path):
    fork.release({"agent.yaml": None}, "v1.0.1")
    fork.ok("plan", "p@v1.0.1", "--output", str(tmp_path / "plan.json"))
    assert DELETE in fork.ok("apply", str(tmp_path / "plan.json"))


def test_an_object_that_only_changes_its_file_is_not_deleted(fork):
    fork.release({"agent.yaml": None, "new.yaml": agent("kube-system")}, "v1.0.1")
    assert TITLE not in fork.ok("update", "p@v1.0.1")


def test_an_object_that_an_unchanged_file_also_defines_is_not_deleted(fork):
    fork.release({"copy/agent.yaml": agent("kube-system")}, "v1.0.1")
    fork.ok("update", "p@v1.0.1", "--commit")
    fork.release({"agent.yaml": None}, "v1.0.2")
    assert TITLE not in fork.ok("update", "p@v1.0.2")


@pytest.mark.parametrize("path", ["kustomization.yaml", "../overlay/kustomization.yaml"])
def test_an_object_that_kustomize_may_rename_is_named_without_a_command(fork, path):
    resource = "cm.yaml" if path == "kustomization.yaml" else "../p/cm.yaml"
    fork.edit({path: f"namePrefix: prod-\nresources: [{resource}]\n"})
    fork.release({"agent.yaml": None, "cm.yaml": config_map(a=2)}, "v1.0.1")
    report = fork.ok("update", "p@v1.0.1")
    assert "daemonset.apps/agent in kube-system" in report
    assert "kubectl delete" not in report


@pytest.mark.parametrize("own_namespace", ["", "elsewhere"])
@pytest.mark.parametrize("path", ["kustomization.yaml", "../overlay/kustomization.yaml"])
def test_a_kustomization_never_leads_to_deleting_a_namespace(fork, path, own_namespace):
    namespace = "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n"
    kept = config_map(a=1).replace("metadata:", f"metadata:\n  namespace: '{own_namespace}'")
    fork.release({"ns.yaml": namespace, "cm.yaml": kept}, "v1.0.1")
    fork.ok("update", "p@v1.0.1", "--commit")
    is_inside = path == "kustomization.yaml"
    fork.edit({path: f"namespace: shop\nresources: [{'' if is_inside else '../p/'}cm.yaml]\n"})
    fork.release({"ns.yaml": None, "cm.yaml": kept.replace("1", "2")}, "v1.0.2")
    report = fork.ok("update", "p@v1.0.2", "--format=markdown")
    is_known_to_be_used = is_inside or not own_namespace
    advice = "Keep it in the cluster" if is_known_to_be_used else "Back up or migrate first"
    assert f"The update removes Namespace `shop`. **{advice}" in report
    assert "deletes everything in it" in report.partition("<details>")[0]
    assert "kubectl delete" not in report


@pytest.mark.parametrize("form", ["text", "markdown"])
@pytest.mark.parametrize(
    ("kind", "caution"),
    [
        ("db.example.com/v1\nkind: Cluster", "such as a database"),
        ("v1\nkind: PersistentVolumeClaim", "may delete its data"),
    ],
)
def test_a_kustomization_keeps_the_caution_for_data(fork, form, kind, caution):
    fork.release({"db.yaml": f"apiVersion: {kind}\nmetadata:\n  name: db\n"}, "v1.0.1")
    fork.ok("update", "p@v1.0.1", "--commit")
    fork.edit({"kustomization.yaml": "resources: [cm.yaml]\n"})
    fork.release({"db.yaml": None}, "v1.0.2")
    report = fork.ok("update", "p@v1.0.2", f"--format={form}")
    assert caution in report.partition("<details>")[0]
    assert "kubectl delete" not in report


def test_a_walk_deletes_neither_what_returns_nor_what_only_passes_through(fork):
    fork.release({"agent.yaml": agent("agent"), "cm.yaml": None}, "v1.0.1")
    fork.release({"agent.yaml": agent("kube-system")}, "v1.0.2")
    report = fork.ok("update", "p@v1.0.2", "--walk")
    assert "kubectl delete --ignore-not-found configmap/cm " in report
    assert "daemonset.apps" not in report


def test_the_first_screen_says_where_a_moved_object_went(fork, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    fork.release({"agent.yaml": agent("agent")}, "v1.0.1")
    unfolded = fork.ok("update", "p@v1.0.1", "--format=markdown").partition("<details>")[0]
    assert "DaemonSet `agent` from `kube-system` (it is now in `agent`). Delete it" in unfolded
    assert "**Structural change:**" not in unfolded


def test_an_added_workload_is_explained_if_nothing_else_asks(fork, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    fork.release({"second.yaml": agent("second")}, "v1.0.1")
    assert "**Structural change:** DaemonSet agent" in fork.ok(
        "update", "p@v1.0.1", "--format=markdown"
    )


def test_an_object_without_a_namespace_is_in_that_of_its_own_chart():
    def kptfile(namespace):
        options = f'\'{{"namespace": "{namespace}"}}\''
        annotations = f"  annotations:\n    pkgupdate.dev/helm: {options}\n"
        return f"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n{annotations}"

    def package(files):
        states = {
            path: FileState.whole(FileKind.FILE, text.encode()) for path, text in files.items()
        }
        return PackageManifests(states)

    kptfiles = {"Kptfile": kptfile("shop"), "db/Kptfile": kptfile("data")}
    removed = {"a.yaml": config_map("a", x=1), "db/b.yaml": config_map("b", x=1)}
    deletions = find_deletions(package(kptfiles | removed), package(kptfiles))
    assert {old.name: old.namespace for old in deletions} == {"a": "shop", "b": "data"}
    template = {"a.yaml": config_map("'{{ .Release.Name }}'", x=1)}
    assert list(find_deletions(package(kptfiles | template), package(kptfiles))) == []
    conflicted = removed | {"a.yaml": f"<<<<<<< ours\n[\n=======\n{{ {removed['a.yaml']!r}\n"}
    assert list(find_deletions(package(kptfiles | removed), package(kptfiles | conflicted))) == []


@pytest.mark.parametrize("form", ["text", "markdown"])
def test_objects_without_a_command_are_not_under_the_heading_that_says_delete(fork, form):
    fork.edit({"kustomization.yaml": "namePrefix: prod-\nresources: [cm.yaml]\n"})
    fork.release({"agent.yaml": None}, "v1.0.1")
    report = fork.ok("update", "p@v1.0.1", f"--format={form}")
    assert "Check before you delete: a kustomization" in report and "delete these" not in report


@pytest.mark.parametrize("is_edited", [False, True])
def test_a_resource_that_a_file_holds_twice_is_named_once(fork, is_edited):
    def files(copies, size):
        twins = f"---\n{config_map('twin', size=size)}" * copies
        return {f"{name}.yaml": config_map(name, a=1) + twins for name in "xyz"}

    fork.release(files(2, "small"), "v1.0.1")
    fork.ok("update", "p@v1.0.1", "--commit")
    fork.edit(files(2, "large") if is_edited else {})
    fork.release(files(0, ""), "v1.0.2")
    report = fork.ok("update", "p@v1.0.2", "--format", "details")
    assert "3 × ConfigMap twin" in report and "in x.yaml, y.yaml, z.yaml" in report
    assert "× document" not in report
