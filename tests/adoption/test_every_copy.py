"""Invariant: each copied file gets updates or is named by `setup`, and no own file is tracked."""

import json
import random
import re
from pathlib import Path

import pytest

import pkgupdate.adoption.scan  # a first import under `released` would keep its table
from pkgupdate.adoption import base
from pkgupdate.adoption.well_known import KnownUpstream
from pkgupdate.bot.ci_syntax import parse_ci_file
from pkgupdate.onboarding.packages import tracked_packages
from tests.support.adoption import resource
from tests.support.example import git
from tests.support.seeds import full_only

REPO = "https://github.com/acme/gate"
RAW = "https://raw.githubusercontent.com/acme/gate"
SETUP = ("setup", "-v", "--host=github", "--install-from=git+https://git.example.com/p.git@v1")


def manifest(kind, name, version="v1.0.0", label="tier: system"):
    text = f"apiVersion: v1\nkind: {kind}\nmetadata:\n  name: {name}\n"
    text += f"  labels:\n    version: {version}\n    {label}\n"
    pod = f"spec:\n  containers:\n  - name: main\n    image: acme/{name}:{version}\n"
    return text + pod if kind == "Deployment" else text


def parts(name, version="v1.0.0"):
    kinds = {"crds": "CustomResourceDefinition", "rbac": "ClusterRole", "operator": "Deployment"}
    return {part: manifest(kind, name, version) for part, kind in kinds.items()}


def installer(name, version="v1.0.0"):
    return "---\n".join(parts(name, version).values())


def commit(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
    git(Path(), "add", "--all")
    git(Path(), "commit", "--quiet", "--allow-empty", "--message=Copy")


def scan(fork):
    return json.loads(fork.ok("adopt", "--scan", "--format=json"))


def proposals(fork):
    return {proposal["path"]: proposal["address"] for proposal in scan(fork)["proposals"]}


@pytest.fixture
def released(fork, monkeypatch):
    """`gate` is in the table, and `door` is only in the same repository."""
    for version in ("v1.0.0", "v1.0.1"):
        fork.release({f"{n}.yaml": installer(n, version) for n in ("gate", "door")}, version)
    resources = ["Deployment/gate", "CustomResourceDefinition/gate"]
    row = KnownUpstream("gate", REPO, resources, ["acme/gate"], ["p/gate.yaml"])
    monkeypatch.setattr("pkgupdate.adoption.well_known.known_upstreams", lambda: [row])
    monkeypatch.setenv("GIT_CONFIG_COUNT", "2")
    for number, suffix in enumerate(("", ".git")):
        monkeypatch.setenv(f"GIT_CONFIG_KEY_{number}", f"url.file://{fork.upstream}.insteadOf")
        monkeypatch.setenv(f"GIT_CONFIG_VALUE_{number}", REPO + suffix)
    return fork


def generate(rng):
    """Return the copied files and the team's own."""
    copied, own = {}, {}
    for name in ("gate", "door", "unknown"):
        script = ""
        for number in range(rng.randint(1, 3)):
            folder = name + rng.choice(["", "/dev", "/prod/east", "/prod/west"])
            layout = rng.choice(["whole", "whole", "{part}{number}", "{part}/part{number}"])
            if layout == "whole":
                path = f"{folder}/all{number}.yaml"
                copied[path] = installer(name)
                script += f"curl {RAW}/v1.0.0/p/{name}.yaml > {path}\n"
            else:
                for part, text in parts(name).items():
                    copied[f"{folder}/{layout.format(part=part, number=number)}.yaml"] = text
            kind, place = rng.choice(["Deployment", "Ingress"]), rng.choice([folder, "apps"])
            own[f"{place}/own{len(own)}.yaml"] = manifest(kind, f"own{len(own)}")
        if name == "door" or (name == "gate" and rng.random() < 0.3):
            own[f"get-{name}.sh"] = script
    return copied, own


def is_named(path, summary):
    offered = re.findall(r"(?m)^  (\S+): ", summary)
    groups = re.findall(r"(?m)^  (\S+) \(([^)]*)\)", summary)
    listed = [Path(top, name.strip()) for top, names in groups for name in names.split(",")]
    return Path(path) in listed or any(map(Path(path).is_relative_to, offered))


@pytest.mark.parametrize("seed", [0, 37, 47, 56, *full_only(*range(1, 8), 73, 74, 76, 104)])
def test_each_copied_file_is_updated_or_named(released, seed):
    copied, own = generate(random.Random(seed))
    commit(copied | own)
    summary = released.ok(*SETUP)
    for package in tracked_packages({}):
        assert package.files and not any("own" in name for name in package.files)
        released.ok(
            "update", f"{package.folder}@v1.0.1", "--allow-dirty", "--minimum-release-age=0"
        )
    stale = [path for path in copied if "v1.0.0" in Path(path).read_text()]
    assert [path for path in stale if not is_named(path, summary)] == [], summary
    assert {path: Path(path).read_text() for path in own} == own
    assert "apps" not in summary.replace("apps/Deployment", "")


@pytest.mark.parametrize("name", ["gate", "door"])
@pytest.mark.parametrize("places", ["dev/a prod/east/a prod/west/a", "a b", "a prod/a"])
def test_equal_copies_get_a_package_each_from_one_search(released, monkeypatch, name, places):
    paths = [f"x/{place}.yaml" for place in places.split()]
    script = "".join(f"curl {RAW}/v1.0.0/p/door.yaml > {path}\n" for path in paths)
    commit(dict.fromkeys(paths, installer(name)) | {"get.sh": script if name == "door" else ""})
    searches, search = [], base.list_path_revisions
    monkeypatch.setattr(base, "list_path_revisions", lambda *a: searches.append(a) or search(*a))
    released.ok("adopt", "--scan", "--all")
    assert (len(tracked_packages({})), len(searches)) == (len(paths), 1)


def test_adopting_a_folder_of_clusters_gives_each_a_package(released):
    commit({f"x/{cluster}/a.yaml": installer("door") for cluster in ("dev", "prod/a", "prod/b")})
    report = json.loads(released.ok("adopt", "x", f"{REPO}.git/p/door.yaml", "--format=json"))
    assert [package.folder for package in tracked_packages({})] == ["x/dev", "x/prod/a", "x/prod/b"]
    assert len(report["others"]) == 2


def test_adopting_a_folder_names_a_second_copy_in_it(released):
    commit({f"x/{name}.yaml": installer("door") for name in "ab"})
    assert "same resources are in b.yaml" in released.ok("adopt", "x", f"{REPO}.git/p/door.yaml")


def test_a_patch_for_a_workload_that_was_not_copied_is_not_tracked(fork):
    extra = manifest("Deployment", "extra")
    fork.release({"a.yaml": f"{installer('door')}---\n{extra}"}, "v1.0.0")
    commit({"x/a.yaml": installer("door"), "x/patch.yaml": extra.partition("spec:")[0]})
    assert pkgupdate.adopt("x", f"{fork.address}/a.yaml").files == ["a.yaml"]


def test_the_images_supply_the_version_that_a_script_leaves_open(fork):
    script = f"curl {REPO}/releases/download/$1/door.yaml > a.yaml\n"
    commit({"a.yaml": installer("door"), "get.sh": script})
    assert proposals(fork) == {"a.yaml": f"{REPO}/releases/latest/download/door.yaml"}


@pytest.mark.parametrize(
    ("folders", "label", "expected"),
    [
        (["prometheus", "alerts"], "a: b", {"m": "kube-prometheus"}),
        (["all", "all"], "a: b", {"m/all": "kube-prometheus", "m/state": "kube-state-metrics"}),
        ([], "app.kubernetes.io/part-of: kube-prometheus", {"m/state": "kube-prometheus"}),
    ],
)
def test_a_bundle_is_recognized_before_its_parts(fork, folders, label, expected):
    keys = zip(folders, [("Prometheus", "k8s"), ("Alertmanager", "main")], strict=False)
    files = {f"m/{folder}/{key[1]}.yaml": manifest(*key) for folder, key in keys}
    commit(files | {"m/state/a.yaml": manifest("Deployment", "kube-state-metrics", label=label)})
    assert {path: Path(address).stem for path, address in proposals(fork).items()} == expected


@pytest.mark.parametrize(
    ("chart", "folder", "expected"),
    [
        (f"sources: [{REPO}, {REPO}-charts]", "templates", {"c": f"{REPO}-charts.git"}),
        (f"\ufeffhome: {REPO}\r\n", "crds", {"c/crds": f"{REPO}.git"}),
        ("home: https://github.com/team/cluster", "templates", {}),
        ("sources: [1, null, {a: b}, 'https://[']", "templates", {}),
        ("sources: [", "templates", {}),
    ],
)
def test_a_vendored_chart_is_offered_and_not_adopted(released, chart, folder, expected):
    git(Path(), "remote", "add", "origin", "https://github.com/team/cluster.git")
    commit({"c/Chart.yaml": chart, f"c/{folder}/a.yaml": parts("door")["crds"]})
    released.ok("adopt", "--scan", "--all")
    assert proposals(released) == expected


def test_a_vendored_chart_is_found_by_its_name_and_follows_its_releases(fork):
    chart = {
        "door/Chart.yaml": "name: door\nversion: 2.0.0\n",
        "door/templates/a.yaml": installer("door"),
    }
    fork.release(chart | {"plain/a.yaml": installer("door")}, "helm-chart-2.0.0")
    chart["door/templates/a.yaml"] += "  unreleased: true\n"
    fork.release(chart)
    commit(chart)
    chosen = pkgupdate.adopt("door", fork.address.removesuffix("/p")).base
    assert (chosen.path, chosen.tag) == ("/p/door", "helm-chart-2.0.0")


def test_a_probable_copy_in_many_clusters_takes_one_line(fork):
    files = {f"x/{cluster}/a.yaml": installer("door") for cluster in "abcd"}
    commit(files | {"x/e/a.yaml": installer("door"), "x/e/b.yaml": installer("lock")})
    lines = [line for line in fork.ok("adopt", "--scan").splitlines() if "a CRD" in line]
    assert lines == ["  x (a, b and 2 more): a CRD", "  x/e (a.yaml, b.yaml): a CRD"]


@pytest.mark.parametrize(
    ("copy", "expected"), [(parts("door")["operator"], ["x/rbac/a.yaml"]), (installer("door"), [])]
)
def test_a_later_scan_names_the_role_that_a_tracked_workload_lacks(fork, copy, expected):
    fork.release({"a.yaml": copy}, "v1.0.0")
    commit({"x/operator/a.yaml": copy, "x/rbac/a.yaml": manifest("ClusterRole", "reader")})
    fork.ok("adopt", "x/operator", f"{fork.address}/a.yaml")
    assert list(scan(fork)["probable"]) == expected


def test_a_later_scan_does_not_offer_a_tracked_address_for_own_files(released):
    own = manifest("Deployment", "gate-cleaner") + "---\n" + manifest("ClusterRole", "cleaner")
    script = f"curl {RAW}/v1.0.0/p/gate.yaml > dev/a.yaml\n"
    commit({"x/dev/a.yaml": installer("gate"), "x/own/a.yaml": own, "x/get.sh": script})
    assert list(proposals(released)) == ["x/dev/a.yaml"]
    released.ok("adopt", "--scan", "--all")
    assert proposals(released) == {}


def test_a_rendered_test_fixture_is_not_offered(fork):
    rendered = manifest("Service", "door", label="helm.sh/chart: door-1.0.0")
    commit({"x/a.yaml": rendered, "testdata/a.yaml": rendered})
    assert list(scan(fork)["charts"]) == ["x"]


def test_a_probable_copy_can_be_dismissed(fork):
    commit({"a/a.yaml": installer("door"), "a/own.yaml": manifest("Deployment", "own")})
    assert scan(fork)["probable"] == {"a/a.yaml": "a CRD"}
    commit({".gitattributes": "a/a.yaml pkgupdate-ignore\n"})
    assert scan(fork)["probable"] == {}


def test_a_copy_follows_the_tags_with_its_content_and_no_moving_one(fork):
    for step in ("1.0.0", "1.1.0"):
        fork.release({"a.yaml": resource("a", step=step), "../db/a.txt": step}, f"k8s/{step}")
        git(fork.upstream, "tag", f"db/v{step}")
    git(fork.upstream, "tag", "latest")
    commit({"x/a.yaml": resource("a", step="1.0.0")})
    fork.ok("adopt", "x", f"{fork.address}/a.yaml")
    fork.ok("update", "x@latest", "--allow-dirty")
    assert "version: k8s/1.1.0" in Path("x/Kptfile").read_text()


def test_several_fitting_families_are_a_question_unless_a_script_names_one(released):
    released.release({"a.yaml": resource("a")}, "edge-1.0.0")
    git(released.upstream, "tag", "lts-2.0.0")
    commit({"a.yaml": resource("a"), "get.sh": f"curl {RAW}/lts-$1/p/a.yaml > a.yaml\n"})
    assert "edge-1.0.0, lts-2.0.0" in released.run("adopt", "a.yaml", f"{REPO}.git/p/a.yaml").err
    released.ok("adopt", "--scan", "--all")
    assert "version: lts-2.0.0" in Path("Kptfile").read_text()


def test_a_folder_and_its_equal_for_one_version_are_no_tie(fork):
    fork.release({f"{folder}a.yaml": installer("door") for folder in ("", "v1.0.0/")}, "v1.0.0")
    commit({"x/a.yaml": installer("door") + "  replicas: 3\n"})
    adoption = pkgupdate.adopt("x", fork.address.removesuffix("/p"))
    assert (adoption.base.path, adoption.doubts) == ("/p/a.yaml", [])


def test_a_ci_file_with_a_circular_alias_is_not_read():
    assert parse_ci_file("job: &a {script: [*a]}") is None
    assert parse_ci_file(".a: &a [x]\njob: *a")["job"] == ["x"]
