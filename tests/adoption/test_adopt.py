"""Adopting copies, and following a single upstream file."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

import pkgupdate
from pkgupdate.sources.addresses import parse_source
from pkgupdate.upstream.address import parse_address
from tests.support.adoption import resource
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.json_output import validated_json


def bundle(step, **data):
    return f"{resource('a', step=step, **data)}---\n{resource('b', step=step)}"


@pytest.fixture
def base(fork):
    """Three versions; returns the untagged one in the middle."""
    fork.release({"all.yaml": bundle("one")}, "v1.0.0")
    commit = fork.release({"all.yaml": bundle("two")})
    fork.release({"all.yaml": bundle("three"), "sibling.yaml": resource("c")}, "v2.0.0")
    return commit


EDITED = bundle("two", a0="mine")
LAYOUTS = {
    "edited": {"all.yaml": EDITED},
    "renamed": {"ours.yml": EDITED},
    "split": dict(zip(("x.yaml", "sub/y.yaml"), EDITED.split("---\n"), strict=True)),
    "windows": {"all.yaml": "\ufeff" + EDITED.replace("\n", "\r\n")},
    "flow": {"all.yaml": yaml.dump_all(yaml.safe_load_all(EDITED), default_flow_style=None)},
}


@pytest.mark.matrix("path", "layout")
@pytest.mark.parametrize("path", ["", "/all.yaml"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_adopted_copy_can_be_updated(fork, base, layout, path):
    fork.edit(LAYOUTS[layout])
    report = validated_json(fork.ok("adopt", "p", fork.address + path, "--format", "json"))
    assert (report["base"]["commit"], report["base"]["nearestTag"]) == (base, "v1.0.0")
    assert git(fork.local, "status", "--short").strip() == "?? p/Kptfile"
    fork.edit({})
    assert "→ v2.0.0" in fork.ok("outdated", "p")
    fork.ok("update", "p@latest", "--on-conflict", "fail")
    merged = [d for name in LAYOUTS[layout] for d in yaml.safe_load_all(fork.read(name))]
    assert merged == list(yaml.safe_load_all(bundle("three", a0="mine")))
    assert Path("p/sibling.yaml").exists() == (not path)


def test_adopt_supports_dry_run_and_undo(fork, base):
    fork.edit(LAYOUTS["edited"])
    assert pkgupdate.adopt("p", fork.address, dry_run=True).base.commit == base
    assert "pkgupdate adopt" in fork.run("update", "p").err
    assert "text0 → mine" in fork.ok("adopt", "p", fork.address)
    assert "already-tracked" in fork.run("adopt", "p", fork.address).err
    fork.ok("undo", "p")
    assert not git(fork.local, "status", "--short")


def test_oldest_of_equally_good_base_versions_wins(fork, base):
    fork.edit({"all.yaml": bundle("mine")})
    assert pkgupdate.adopt("p", fork.address).base.tag == "v1.0.0"


def test_versions_newer_than_the_copy_are_ignored(fork, base, monkeypatch):
    fork.edit(LAYOUTS["edited"])
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2090-01-01T00:00:00Z")
    fork.release({"all.yaml": EDITED})
    assert pkgupdate.adopt("p", fork.address).base.commit == base


def test_base_search_narrows_a_large_history(fork, monkeypatch):
    monkeypatch.setattr("pkgupdate.adoption.search.MAX_EXHAUSTIVE_BYTES", 0)
    monkeypatch.setattr("pkgupdate.adoption.search.SHORTLIST", 3)
    files = [(f"{n}.yaml", resource(f"r{n}")) for n in range(12)]
    commits = [fork.release(dict([file])) for file in files]
    fork.edit({name: f"# ours\n{text}" for name, text in files[:9]})
    assert pkgupdate.adopt("p", fork.address).base.commit == commits[8]


def test_poor_match_requires_the_original_option(fork, base):
    fork.edit({"other.yaml": resource("z")})
    done = fork.run("adopt", "p", fork.address)
    assert done.code == 3 and re.search(r"v1.0.0  \d+% similar", done.err)
    assert not Path("p/Kptfile").exists()
    assert pkgupdate.adopt("p", fork.address, original="v2.0.0").base.tag == "v2.0.0"


def test_a_missing_lock_is_repaired(fork, base):
    fork.get("v1.0.0")
    whole = fork.read("Kptfile")
    fork.edit({"Kptfile": whole.partition("upstreamLock")[0]})
    assert "pkgupdate adopt" in fork.run("update", "p").err
    fork.ok("adopt", "p")
    assert fork.read("Kptfile") == whole


def test_values_file_from_a_repository_without_tags(fork):
    values = "".join(f"key{n}: {n}\n" for n in range(20))
    fork.release({"values.yaml": values})
    fork.release({"values.yaml": values + "new: 1\n"})
    fork.edit({"prod.yaml": values.replace(": 3", ": 30"), "other.yaml": "key1: 1\n"})
    assert pkgupdate.adopt("p", f"{fork.address}/values.yaml").files == ["prod.yaml"]
    fork.ok("update", "p@latest", "--allow-dirty")
    assert fork.read("prod.yaml") == values.replace(": 3", ": 30") + "new: 1\n"


@pytest.fixture
def single(fork, base):
    fork.edit({"ours.yaml": EDITED, "patch.yaml": config_map("a", step="two")})
    fork.ok("adopt", "p", f"{fork.address}/all.yaml")
    fork.edit({})
    return fork


@pytest.mark.parametrize("option", ["--strategy=force-delete-replace", "--walk", "--commit"])
def test_unrelated_files_are_untouched(single, option):
    Path("p/notes.txt").write_text("uncommitted")
    single.ok("update", "p@latest", option)
    assert "three" in single.read("ours.yaml")
    assert single.read("patch.yaml") == config_map("a", step="two")
    assert git(single.local, "status", "--short", "p/notes.txt").startswith("??")


def test_commands_on_a_single_file(single, base):
    assert "1 difference in 1 resource" in single.ok("status", "p")
    assert "change" in single.ok("log", "p")
    assert "three" in single.ok("diff", "p@v2.0.0")
    assert "three" in single.ok("update", "p@v2.0.0", "--dry-run", "-o", "html")
    single.ok(
        "bisect", "p", "--good", base, "--bad", "v2.0.0", "--", "grep", "-q", "two", "ours.yaml"
    )
    single.ok("plan", "p@v2.0.0")
    single.ok("apply", "--commit")
    assert "upstream" in single.ok("blame", "p", "ours.yaml:data.step", "--deep")
    single.ok("choose", "p")


def test_resource_moved_after_adoption_still_gets_updates(single):
    first, second = EDITED.split("---\n")
    single.edit({"ours.yaml": first, "b.yaml": second})
    single.ok("update", "p@latest")
    assert single.read("b.yaml") == resource("b", step="three")


def test_get_fetches_a_single_file_as_a_package(fork, base):
    fork.ok("get", f"{fork.address}/all.yaml@v1.0.0")
    fork.ok("update", "all@latest", "--allow-dirty")
    assert {file.name for file in Path("all").iterdir()} == {"Kptfile", "all.yaml"}
    fork.edit(LAYOUTS["edited"])
    assert "adopt" in fork.ok("get", fork.address, "p")


def test_missing_paths_are_explained(fork, base):
    error = fork.run("get", f"{fork.address}/sibling.yaml@v1.0.0").err
    assert "no file /p/sibling.yaml" in error and "exists at v2.0.0" in error
    git(fork.upstream, "update-index", "--add", "--cacheinfo", f"160000,{base},p/module")
    git(fork.upstream, "commit", "-qm", "submodule")
    assert "/p/module is a submodule" in fork.run("get", f"{fork.address}/module/deploy").err


def test_upstream_cannot_set_tracking_annotations(fork):
    kptfile = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
    fork.release({"Kptfile": kptfile}, "v1")
    fork.release({"Kptfile": kptfile + "  annotations: {pkgupdate.dev/files: x, team: a}\n"}, "v2")
    fork.get("v1")
    fork.ok("update", "p@v2")
    assert yaml.safe_load(fork.read("Kptfile"))["metadata"]["annotations"] == {"team": "a"}


@pytest.mark.parametrize(
    ("url", "repo"),
    [
        ("github.com/o/r/blob/v1/d/a%20b.yaml?plain=1#L3", "github.com/o/r"),
        ("github.com/o/r/raw/refs/tags/v1/d/a%20b.yaml", "github.com/o/r"),
        ("raw.githubusercontent.com/o/r/v1/d/a%20b.yaml?token=x", "github.com/o/r"),
        ("git.example.com/g/sub/r/-/raw/v1/d/a%20b.yaml?ref_type=tags", "git.example.com/g/sub/r"),
        ("git.example.com/o/r/src/tag/v1/d/a%20b.yaml", "git.example.com/o/r"),
        ("git.example.com:3000/o/r/raw/tag/v1/d/a%20b.yaml", "git.example.com:3000/o/r"),
        ("example.com/git/o/r/raw/branch/v1/d/a%20b.yaml", "example.com/git/o/r"),
        ("codeberg.org/o/r/media/commit/v1/d/a%20b.yaml", "codeberg.org/o/r"),
        ("forgejo.example.com/o/r/raw/v1/d/a%20b.yaml", "forgejo.example.com/o/r"),
        ("github.example.com/o/r/raw/v1/d/a%20b.yaml", "github.example.com/o/r"),
        ("bitbucket.org/o/r/raw/v1/d/a%20b.yaml", "bitbucket.org/o/r"),
    ],
)
def test_web_urls_are_parsed_into_repository_path_and_ref(url, repo):
    assert parse_address(f"https://{url}") == (f"https://{repo}", "/d/a b.yaml", "v1")
    assert parse_source(f"https://{url}") is None


@pytest.mark.parametrize(
    ("url", "directory", "ref"),
    [
        ("github.com/o/r/raw/tag/d/a.yaml", "/d/a.yaml", "tag"),
        ("github.com/o/r/d/raw/tag/a.yaml@v1", "/d/raw/tag/a.yaml", "v1"),
        ("git.example.com/o/r.git/d/raw/tag/a.yaml@v1", "/d/raw/tag/a.yaml", "v1"),
        ("git.example.com/o/r//raw/tag/d?ref=v1", "/raw/tag/d", "v1"),
        ("git.example.com/o/r/raw/tag/v1/d/-/raw/a.yaml", "/d/-/raw/a.yaml", "v1"),
    ],
)
def test_a_folder_or_branch_may_be_named_like_a_route(url, directory, ref):
    assert parse_address(f"https://{url}")[1:] == (directory, ref)


@pytest.mark.parametrize(
    "url", ["example.com/a/b/raw/v1/a.yaml", "git.example.com/o/r/raw/tag/{version}/a.yaml@v1"]
)
def test_other_urls_stay_downloads(url):
    assert parse_source(f"https://{url}").type == "url"


def test_protection_of_an_adopted_package_fails_closed(single):
    from pkgupdate.krm.function import run_function

    single.ok("protect", "-p", "p", "ConfigMap/b")
    single.ok("update", "p@latest")
    assert resource("b", step="two") in single.read("ours.yaml")
    item = yaml.safe_load(single.read("Kptfile"))
    item["metadata"]["annotations"]["config.kubernetes.io/path"] = "Kptfile"
    listed = {"apiVersion": "config.kubernetes.io/v1", "kind": "ResourceList", "items": [item]}
    assert "pkgupdate.policy" in run_function(yaml.dump(listed).encode()).results[0]["message"]
    single.edit({"Kptfile": single.read("Kptfile").replace("policy-file", "other")})
    assert "does not declare" in single.run("update", "p").err


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kubectl"), reason="needs kubectl")
def test_kubectl_sees_only_the_resources(fork, base):
    def names(*words):
        text = subprocess.check_output(["kubectl", *words], text=True)
        return sorted(line.split()[1] for line in text.splitlines() if line.startswith("  name: "))

    fork.edit(LAYOUTS["edited"])
    fork.ok("adopt", "p", fork.address)
    fork.ok("protect", "-p", "p", "ConfigMap/b")
    fork.ok("update", "p@latest", "--allow-dirty")
    # `label --local` reads files as `apply` does, but needs no cluster.
    assert names("label", "--local", "-R", "-f", ".", "x=y", "-o", "yaml") == ["a", "b", "c"]
    fork.edit({"kustomization.yaml": "resources: [all.yaml]\n"})
    assert names("kustomize", "p") == ["a", "b"]


def test_the_tag_of_a_mirrored_image_identifies_the_base(fork):
    for tag in ("v1.0.0", "v2.0.0", "v3.0.0"):
        fork.release({"a.yaml": resource("a", image=f"example.com/a:{tag}")}, tag)
    fork.edit({"a.yaml": resource("a", image="mirror.example.com:5000/a:v2.0.0")})
    assert pkgupdate.adopt("p", fork.address).base.tag == "v2.0.0"


def test_a_parent_of_the_copied_folder_is_refused(fork):
    fork.release({"deploy/all.yaml": bundle("two"), "main.go": "package main\n"}, "v1")
    fork.edit(LAYOUTS["edited"])
    error = fork.run("adopt", "p", fork.address).err
    assert "subfolder deploy" in error and "--original v1" in error
    assert not Path("p/Kptfile").exists()
    fork.ok("adopt", "p", fork.address, "--original=v1")


def test_resources_that_would_never_be_updated_are_refused(fork):
    def rendered(release):
        return "---\n".join(
            resource("a").replace("name: a", f"name: {release}{n}\n  namespace: {release}")
            for n in range(3)
        )

    fork.release({"all.yaml": rendered("theirs")}, "v1")
    fork.edit({"ours.yaml": (copy := rendered("my"))})
    assert "3 of them match no upstream resource" in fork.run("adopt", "p", fork.address).err
    for n in range(3):
        copy = copy.replace("metadata:\n", f"metadata: # kpt-merge: theirs/theirs{n}\n", 1)
    fork.edit({"ours.yaml": copy})
    fork.ok("adopt", "p", fork.address)


def test_an_adopted_file_names_its_package(fork, base):
    fork.edit({"ours.yaml": EDITED, "notes.txt": "unrelated"})
    shown = fork.ok("adopt", "p/ours.yaml", f"{fork.address}/all.yaml")
    assert "update p/ours.yaml@latest" in shown
    fork.edit({})
    assert "v2.0.0" in fork.ok("status", "p/ours.yaml")
    blamed = fork.ok("blame", "p")
    assert "ours.yaml" in blamed and "notes.txt" not in blamed
    assert "package-missing" in fork.run("update", "p/notes.txt").err
    assert "three" in fork.ok("update", "p/ours.yaml@latest")
    fork.ok("undo", "p/ours.yaml")
    assert fork.read("ours.yaml") == EDITED


def test_packages_below_an_adopted_file_stay_separate(fork, base):
    fork.edit({"ours.yaml": EDITED})
    fork.ok("adopt", "p/ours.yaml", f"{fork.address}/all.yaml")
    fork.ok("get", f"{fork.address}@main", "p/other")
    fork.edit({})
    fork.release({"all.yaml": bundle("four")}, "v3.0.0")
    fork.ok("update", "p@v2.0.0", "--commit")
    assert "four" not in fork.read("other/all.yaml")
    assert "2 updated" in fork.ok("update", "--all", "@latest")
    assert "four" in fork.read("other/all.yaml")
