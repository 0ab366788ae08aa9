"""Each of several copies in one folder is a package, and no command on one touches another."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from pkgupdate.util.package_site import OWN_FILES, PackageSite, split_own_file
from tests.support.adoption import resource
from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.release_assets import RELEASES, assets  # noqa: F401
from tests.support.scanning import write
from tests.support.shared_folder import VERSIONS, copy_text, publish_two_upstreams, share_folder

A, B = "addons/a.yaml", "addons/b.yaml"


@pytest.fixture
def shared(fork):
    share_folder(fork)
    return fork


def versions():
    """Return the version in each copy, which its Kptfile must also have."""
    found = []
    for name in "ab":
        version = yaml.safe_load(Path(f"addons/{name}.yaml").read_text())["data"]["version"]
        assert f"version: {version}" in Path(f"addons/Kptfile.{name}-yaml").read_text()
        found.append(version)
    return found


def changed(fork):
    return [line[3:] for line in git(fork.local, "status", "--porcelain").splitlines()]


@pytest.mark.parametrize("file", ["a.yaml", "a-b.c.yml", "v1-yaml.json", "policy.YAML", "ü x.yaml"])
def test_names_translate_both_ways_and_are_no_manifests(file):
    site = PackageSite("some/folder", file)
    for name in OWN_FILES:
        assert split_own_file(site.path(name)) == (site, name)
        assert site.stored_name(site.stored_name(name)) == name
        assert not site.path(name).lower().endswith((".yaml", ".yml", ".json"))
    assert site.stored_name("inner/Kptfile") == "inner/Kptfile"


@pytest.mark.parametrize(
    "name", ["Kptfile.orig", "Kptfile.a-yaml.orig", "Kptfile-yaml", "Kptfile~"]
)
def test_a_backup_is_no_package(name):
    assert split_own_file(name) is None


def test_each_copy_has_a_kptfile_and_nothing_moves(shared):
    names = sorted(path.name for path in Path("addons").iterdir())
    assert names == ["Kptfile.a-yaml", "Kptfile.b-yaml", "a.yaml", "b.yaml"]
    assert "No untracked manifests" in shared.ok("adopt", "--scan")
    status = json.loads(shared.ok("status", "--format", "json"))
    assert [package["directory"] for package in status["packages"]] == [A, B]
    assert "checked 2 packages" in shared.run("check").err


def test_each_copy_is_updated_and_undone_alone(shared):
    output = shared.ok("update", f"{A}@v1.0.1")
    assert versions() == ["v1.0.1", "v1.0.0"] and "-- addons/a.yaml addons/Kptfile.a-yaml" in output
    shared.ok("update", f"{B}@v1.0.2", "--commit")
    assert changed(shared) == ["addons/Kptfile.a-yaml", A]
    git(shared.local, "add", "-A")
    shared.ok("undo", A)
    assert (versions(), changed(shared)) == (["v1.0.0", "v1.0.2"], [])
    shared.ok("update", "addons@latest", "--commit")
    assert (versions(), changed(shared)) == (["v1.0.2", "v1.0.2"], [])


def test_a_diff_and_a_stored_plan_write_the_right_kptfile(shared):
    patch = shared.ok("update", f"{A}@v1.0.1", "--dry-run", "--format", "diff")
    assert "+++ b/addons/Kptfile.a-yaml" in patch
    shared.ok("plan", f"{A}@v1.0.1", "-o", "../plan.json")
    shared.ok("update", f"{B}@v1.0.1", "--commit")
    shared.ok("apply", "../plan.json")
    assert versions() == ["v1.0.1", "v1.0.1"]


def test_each_copy_has_its_own_policy_and_inherits_the_folders(shared):
    shared.ok("protect", "--package", A, "ConfigMap/a", "data.version")
    assert changed(shared) == ["addons/pkgupdate.policy.a-yaml"]
    assert "data.version" not in shared.ok("protect", "--package", B, "--list")
    policy = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nrange: patch\n"
    write(shared, {"addons/pkgupdate.policy": policy})
    output = shared.ok("update", "--all")
    assert "has no effect" not in output
    assert Path(A).read_text().endswith(copy_text("a", "v1.0.0"))
    assert Path(B).read_text().endswith(copy_text("b", "v1.0.2"))


def test_a_collision_is_revisited_in_a_fresh_clone(shared, monkeypatch, tmp_path):
    write(shared, {A: Path(A).read_text().replace("version: v1.0.0", "version: mine")}, "Pin it")
    assert "Pin it" in shared.ok("blame", A)
    shared.ok("update", f"{A}@v1.0.1", "--commit", "--on-conflict", "local")
    shared.ok("update", f"{B}@v1.0.1", "--commit")
    git(tmp_path, "clone", "-q", str(shared.local), "clone")
    monkeypatch.chdir(tmp_path / "clone")
    shared.ok("choose", A, "--on-conflict", "upstream")
    assert versions() == ["v1.0.1", "v1.0.1"]


def test_a_walk_commits_each_step_of_one_copy(shared):
    shared.ok("update", f"{A}@v1.0.2", "--walk")
    assert (versions(), changed(shared)) == (["v1.0.2", "v1.0.0"], [])


def test_a_second_copy_joins_a_folder_that_has_a_kptfile(fork):
    addresses = publish_two_upstreams(fork)
    write(fork, {f"addons/{name}.yaml": copy_text(name, "v1.0.0") for name in "ab"})
    fork.ok("adopt", A, addresses["a"])
    assert "git add -- addons/Kptfile.b-yaml" in fork.ok("adopt", B, addresses["b"])
    rules = "kind: UpdatePolicy\napiVersion: pkgupdate.dev/v1alpha1\ncustomize:\n  labels: {x: y}\n"
    write(fork, {"addons/pkgupdate.policy": rules})
    fork.ok("update", f"{B}@latest")
    assert changed(fork) == ["addons/Kptfile.b-yaml", B]
    assert Path(B).read_text() == copy_text("b", "v1.0.2")


def test_a_neighbours_resource_is_not_taken_for_a_moved_one(fork):
    def with_common(name, version):
        return f"{copy_text(name, version)}---\n{resource('common', step=version)}"

    for version in VERSIONS:
        fork.release({f"{name}.yaml": with_common(name, version) for name in "ab"}, version)
    write(fork, {A: with_common("a", "v1.0.0"), B: with_common("a", "v1.0.0")})
    for path in (A, B):
        fork.ok("adopt", path, f"{fork.address}/a.yaml")
    write(fork, {B: copy_text("a", "v1.0.0")})
    fork.ok("update", f"{B}@latest")
    assert changed(fork) == ["addons/Kptfile.b-yaml", B]


def test_a_copy_of_several_files_is_found_among_the_others(shared):
    shared.release({f"parts/{name}.yaml": resource(name, step="1") for name in "cd"}, "v2.0.0")
    shared.release({"parts/d.yaml": resource("d", step="2")}, "v2.0.1")
    write(shared, {f"addons/{name}.yaml": resource(name, step="1") for name in "cd"})
    shared.ok("adopt", "addons", f"{shared.address}/parts")
    write(shared, {})
    shared.ok("update", "addons/d.yaml@v2.0.1")
    assert changed(shared) == ["addons/Kptfile.c-yaml", "addons/d.yaml"]


def test_a_download_keeps_its_own_base(shared, assets):  # noqa: F811
    assets.update({version: copy_text("c", version) for version in VERSIONS})
    write(shared, {"addons/c.yaml": assets["v1.0.0"]})
    shared.ok("adopt", "addons/c.yaml", f"{RELEASES}/download/v1.0.0/c.yaml")
    write(shared, {})
    shared.ok("update", "addons/c.yaml@v1.0.1")
    own = ["addons/.pkgupdate-base.c-yaml", "addons/Kptfile.c-yaml", "addons/c.yaml"]
    assert changed(shared) == own
    shared.ok("check")


def test_upstream_cannot_add_a_package_to_a_shared_folder(fork):
    fork.release({"a.yaml": resource("a")}, "v1")
    fork.release({"a.yaml": resource("a", x="y"), "Kptfile.a-yaml": "kind: Kptfile\n"}, "v2")
    fork.get("v1")
    fork.ok("update", "p@v2")
    assert not Path("p/Kptfile.a-yaml").exists()


def test_kustomize_builds_the_folder_with_the_updated_copy(shared, monkeypatch):
    monkeypatch.delenv("PKGUPDATE_BUILD")
    monkeypatch.setenv("PATH", str(Path(program("kustomize")).parent), prepend=":")
    write(shared, {"addons/kustomization.yaml": "resources: [a.yaml, b.yaml]\n"})
    report = json.loads(shared.ok("update", f"{A}@v1.0.1", "--format", "json"))
    assert [build["path"] for build in report["builds"]] == ["addons"]


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed")
def test_kpt_and_kustomize_find_only_the_manifests(shared, assets):  # noqa: F811
    assets["v1.0.0"] = copy_text("c", "v1.0.0")
    write(shared, {"addons/c.yaml": assets["v1.0.0"]})
    shared.ok("adopt", "addons/c.yaml", f"{RELEASES}/download/v1.0.0/c.yaml")
    shared.ok("protect", "--package", A, "ConfigMap/a", "data.version")

    def output(*words):
        return subprocess.run(words, cwd="addons", check=True, capture_output=True).stdout

    from_kpt = yaml.safe_load(output("kpt", "fn", "source"))["items"]
    output(program("kustomize"), "create", "--autodetect")
    from_kustomize = yaml.safe_load_all(output(program("kustomize"), "build"))
    for resources in (from_kpt, from_kustomize):
        assert [each["metadata"]["name"] for each in resources] == ["a", "b", "c"]


@pytest.mark.slow
def test_git_merges_two_branches_that_updated_a_copy(shared, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=":")
    assert shutil.which("pkgupdate")
    shared.ok("git", "enable")
    git(shared.local, "add", "-A")
    git(shared.local, "commit", "--allow-empty", "-qm", "Enable")
    shared.release({"a.yaml": f"{copy_text('a', 'v1.0.0')}  x: y\n"}, "v1.1.0")
    shared.release({"a.yaml": f"{copy_text('a', 'v1.0.0')}  x: y\n  z: y\n"}, "v1.2.0")
    git(shared.local, "switch", "-qc", "other")
    shared.ok("update", f"{A}@v1.1.0", "--commit")
    git(shared.local, "switch", "-q", "main")
    shared.ok("update", f"{A}@v1.2.0", "--commit")
    git(shared.local, "merge", "--no-commit", "--strategy=ours", "other")
    kptfile = Path("addons/Kptfile.a-yaml")
    kptfile.write_text(f"<<<<<<< ours\n{kptfile.read_text()}=======\n>>>>>>> theirs\n")
    git(shared.local, "add", "-A")
    refused = shared.run("hook", "run", "pre-commit")
    assert refused.code == 1 and "addons/Kptfile.a-yaml" in refused.out + refused.err
    git(shared.local, "reset", "-q", "--hard")
    git(shared.local, "merge", "--no-commit", "--no-ff", "other")
    assert "version: v1.2.0" in kptfile.read_text()
    shared.ok("hook", "run", "pre-commit")


def test_a_copy_in_a_whole_folder_gets_a_hint_that_works(fork):
    fork.release({"a.yaml": resource("a"), "../q/b.yaml": resource("b")}, "v1")
    fork.release({"a.yaml": resource("a", x="2"), "../q/b.yaml": resource("b", x="2")}, "v2")
    fork.get("v1", {"b.yaml": resource("b")})
    address = f"file://{fork.upstream}/.git/q/b.yaml"
    assert "Not scanned: p." in fork.ok("adopt", "--scan")
    refusal = " ".join(fork.run("adopt", "p/b.yaml", address).err.split())
    assert "into a new folder, which may be a subfolder" in refusal
    assert "adopt its file" not in refusal

    fork.edit({"b.yaml": None, "b/b.yaml": resource("b")})
    fork.ok("adopt", "p/b", address)
    for package in ("p/b", "p"):
        fork.edit({})
        fork.ok("update", f"{package}@v2")
    assert "x: 2" in fork.read("a.yaml") and "x: 2" in fork.read("b/b.yaml")
