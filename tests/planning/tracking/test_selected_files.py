"""Copies that took a few files of a large folder, or joined a folder into one file."""

from pathlib import Path

import pytest
import yaml

import pkgupdate
from tests.support.adoption import annotations, resource
from tests.support.example import git
from tests.support.json_output import validated_json

POD = (
    "apiVersion: v1\nkind: Pod\nmetadata:\n  name: pod\n"
    "spec:\n  containers:\n  - name: main\n    image: app\n"
)


def examples(step, names="abcdef"):
    return {f"{name}.yaml": resource(name, step=step) for name in names}


@pytest.fixture
def catalog(fork):
    for number, step in enumerate(("one", "two", "three"), 1):
        fork.release(examples(step) | {f"new{number}.yaml": resource(f"n{number}")}, f"v{number}")
    return fork


def test_only_copied_files_are_tracked(catalog):
    mine = resource("b", step="two", b0="mine")
    catalog.edit({"a.yaml": resource("a", step="two"), "ours.yaml": mine, "own.yaml": POD})
    report = validated_json(catalog.ok("adopt", "p", catalog.address, "--format", "json"))
    assert (report["base"]["tag"], report["files"]) == ("v2", ["a.yaml", "ours.yaml"])
    assert "2 of the folder's 8 files" in report["notes"][0]
    catalog.edit({})
    assert "1 difference" in catalog.ok("status", "p")
    assert "three" in catalog.ok("diff", "p@v3")
    assert "not added: new3.yaml" in catalog.ok("update", "p@v3", "--commit")
    assert {f.name for f in Path("p").iterdir()} == {"Kptfile", "a.yaml", "ours.yaml", "own.yaml"}
    assert catalog.read("ours.yaml") == resource("b", step="three", b0="mine")
    assert "upstream" in catalog.ok("blame", "p", "ours.yaml:data.step")


def test_the_note_counts_joined_files_on_both_sides(catalog):
    catalog.edit({"all.yaml": "---\n".join(examples("two", "ab").values())})
    note = " ".join(catalog.ok("adopt", "p", catalog.address).split())
    assert "the content of 2 of the folder's 8 files in 1 file of its own" in note


def test_omitted_files_do_not_count_against_a_newer_version(fork):
    fork.release(examples("one", "abc"), "v1")
    fork.release({"a.yaml": resource("a", step="two")} | examples("one", "defghijklmnopqrstuvwxyz"))
    git(fork.upstream, "tag", "v2")
    fork.edit({"a.yaml": resource("a", step="two")})
    assert pkgupdate.adopt("p", fork.address).base.tag == "v2"


def test_whole_folder_overrides_the_selection(catalog):
    catalog.edit(examples("two", "ab"))
    catalog.ok("adopt", "p", catalog.address, "--whole-folder")
    catalog.ok("update", "p@v3", "--allow-dirty")
    assert Path("p/new3.yaml").exists()


def test_files_copied_at_different_versions_get_their_own_base(catalog):
    catalog.edit(examples("two", "ab") | examples("one", "c"))
    assert "c.yaml has its own base" in catalog.ok("adopt", "p", catalog.address)
    catalog.edit({})
    catalog.ok("update", "p@v3", "--on-conflict", "fail")
    assert {name: catalog.read(name) for name in examples("", "abc")} == examples("three", "abc")
    assert annotations()["paths"].split("\n")[2] == "c.yaml /p/c.yaml"


@pytest.mark.parametrize(("first", "second"), [("one", "two"), ("two", "one"), ("three", "one")])
def test_another_file_joins_the_package(catalog, first, second):
    catalog.edit({"a.yaml": resource("a", step=first), "my b.yaml": resource("b", step=second)})
    catalog.ok("adopt", "p/a.yaml", f"{catalog.address}/a.yaml")
    assert "Local changes: none" in catalog.ok("adopt", "p/my b.yaml", f"{catalog.address}/b.yaml")
    assert "already-tracked" in catalog.run("adopt", "p/a.yaml", f"{catalog.address}/a.yaml").err
    catalog.edit({})
    assert "up to date" not in catalog.ok("outdated", "p")
    assert "2 commits" in catalog.ok("log", "p")
    catalog.ok("update", "p@v3", "--on-conflict", "fail", "--commit")
    assert catalog.read("a.yaml") == resource("a", step="three")
    assert catalog.read("my b.yaml") == resource("b", step="three")
    assert "up to date" in catalog.ok("outdated", "p")


def test_a_newer_file_is_not_downgraded(catalog):
    catalog.edit(examples("one", "a") | examples("three", "b"))
    for name in "ab":
        catalog.ok("adopt", f"p/{name}.yaml", f"{catalog.address}/{name}.yaml")
    catalog.edit({})
    assert "b.yaml is unchanged" in catalog.ok("update", "p@v2", "--commit")
    assert "two" in catalog.read("a.yaml") and "three" in catalog.read("b.yaml")
    catalog.release(examples("four"), "v4")
    catalog.ok("update", "p@v4", "--on-conflict", "fail")
    assert "four" in catalog.read("b.yaml")


def test_a_file_added_on_a_branch_keeps_its_base(catalog):
    catalog.edit(examples("one", "abc"))
    for name in "ab":
        catalog.ok("adopt", f"p/{name}.yaml", f"{catalog.address}/{name}.yaml")
    catalog.edit({})
    catalog.ok("update", "p@v2", "--commit")
    git(catalog.local, "switch", "-qc", "more")
    catalog.ok("adopt", "p/c.yaml", f"{catalog.address}/c.yaml")
    catalog.edit({})
    git(catalog.local, "switch", "-q", "main")
    catalog.ok("update", "p@v3", "--commit")
    git(catalog.local, "merge", "-q", "--no-edit", "more")
    catalog.ok("update", "p", "--on-conflict", "fail")
    assert catalog.read("c.yaml") == resource("c", step="three")


@pytest.mark.parametrize("source", ["/a.yaml", ""])
@pytest.mark.parametrize("name", ["a.yaml", "main.yaml"])
def test_content_that_moves_to_an_untracked_file_is_reported(catalog, source, name):
    kept, moved = ({f"{word}{n}": n for n in range(size)} for word, size in (("k", 40), ("m", 12)))
    catalog.release({"a.yaml": resource("a", **kept, **moved)}, "v4")
    catalog.edit({"a.yaml": resource("a", **kept, **moved)})
    catalog.ok("adopt", "p", catalog.address + source)
    pieces = {name: resource("a", **kept), "part.yaml": resource("part", **moved)}
    catalog.release({"a.yaml": None, "variant.yaml": resource("v")} | pieces, "v5")
    shown = " ".join(catalog.ok("update", "p@v5", "--allow-dirty").split())
    assert "part of this file to part.yaml, which you do not track" in shown


def test_a_new_resource_that_an_untracked_file_defines_is_reported(fork):
    fork.release({"a.yaml": resource("a")}, "v1")
    fork.edit({"a.yaml": resource("a"), "own.yaml": resource("b")})
    fork.ok("adopt", "p/a.yaml", f"{fork.address}/a.yaml")
    fork.release({"a.yaml": "---\n".join(map(resource, "abc"))}, "v2")
    fork.release({"a.yaml": "---\n".join(resource(name, step="3") for name in "abc")}, "v3")
    assert fork.ok("update", "p@v2", "--allow-dirty").count("possible-duplicate") == 1
    assert "possible-duplicate" not in fork.ok("update", "p@v3", "--allow-dirty")


def test_a_joined_file_gets_no_other_yaml_and_no_silent_variant(fork):
    fork.release(examples("one", "ab"), "v1")
    fork.edit({"all.yaml": "---\n".join(examples("one", "ab").values())})
    fork.ok("adopt", "p/all.yaml", fork.address)
    fork.release({"values.yaml": "replicas: 1\n", "ha/a.yaml": resource("a", step="ha")}, "v2")
    assert "possible-duplicate" in fork.ok("update", "p@v2", "--allow-dirty")
    assert "replicas" not in fork.read("all.yaml")


def test_one_file_cannot_join_a_folder_with_patches(fork):
    fork.release(examples("one", "ab") | {"ha/a.yaml": resource("a", step="ha")}, "v1")
    fork.edit({"all.yaml": "---\n".join(examples("one", "ab").values())})
    done = fork.run("adopt", "p/all.yaml", fork.address, "--whole-folder")
    assert "is defined in both a.yaml and ha/a.yaml" in done.err
    assert not Path("p/Kptfile").exists()


def run_fleet(fork, command):
    fork.edit({})
    if not Path("fleet.yaml").exists():
        fork.ok("fleet", "discover", f"file://{fork.local}")
    return fork.ok("fleet", command)


@pytest.mark.parametrize(("step", "is_behind"), [("one", True), ("four", False)])
def test_fleet_considers_the_base_of_each_file(catalog, step, is_behind):
    catalog.release({"b.yaml": resource("b", step="four")})
    catalog.edit(examples("three", "a") | examples(step, "b"))
    for name in "ab":
        catalog.ok("adopt", f"p/{name}.yaml", f"{catalog.address}/{name}.yaml")
    assert f"{int(is_behind)} behind" in run_fleet(catalog, "status")
    assert ("1 to hand in" in run_fleet(catalog, "plan")) == is_behind


def test_fleet_follows_a_selected_file_in_another_folder(fork):
    fork.release({"x/a.yaml": resource("a"), "y/b.yaml": resource("b", step="one")})
    fork.edit({"a.yaml": resource("a"), "b.yaml": resource("b", step="one")})
    fork.ok("adopt", "p/a.yaml", f"{fork.address}/x/a.yaml@main")
    fork.ok("adopt", "p/b.yaml", f"{fork.address}/y/b.yaml")
    fork.release({"y/b.yaml": resource("b", step="two")})
    assert "1 to hand in" in run_fleet(fork, "plan")


def test_a_second_upstream_gets_its_own_package(catalog):
    catalog.edit(examples("one", "ab"))
    catalog.ok("adopt", "p/a.yaml", f"{catalog.address}/a.yaml")
    other = f"file://{catalog.local}/.git/p/b.yaml"
    catalog.ok("adopt", "p/b.yaml", other)
    assert annotations()["files"] == "a.yaml" and "b.yaml" in catalog.read("Kptfile.b-yaml")


@pytest.fixture
def pod(catalog):
    catalog.release({"pod.yaml": POD, "a.yaml": f"{resource('a')}---\n{resource('z')}"}, "v4")
    catalog.edit(
        {name: (catalog.upstream / "p" / name).read_text() for name in ("pod.yaml", "a.yaml")}
    )
    catalog.ok("adopt", "p", catalog.address)
    catalog.edit({})
    return catalog


@pytest.mark.parametrize(("name", "is_added"), [("settings", True), ("b", False)])
def test_untracked_upstream_file_is_reported_if_needed(pod, name, is_added):
    uses = f"{POD}  volumes:\n  - name: data\n    configMap:\n      name: {name}\n"
    pod.release({"pod.yaml": uses, "settings.yaml": resource("settings")}, "v5")
    (warning,) = (w for w in pkgupdate.update("p", "v5").warnings if w.check != "immutable-field")
    assert f"ConfigMap `{name}`; upstream's {name}.yaml is" in warning.message
    assert (
        Path(f"p/{name}.yaml").exists()
        == is_added
        == (f"{name}.yaml" in annotations()["files"].split())
    )


def test_a_resource_that_moves_to_a_new_file_is_kept(pod):
    pod.release({"a.yaml": resource("a"), "z.yaml": resource("z", z0="new")}, "v5")
    assert "moved out of this file" in pod.ok("update", "p@v5")
    assert "z0: new" in pod.read("a.yaml") + "".join(f.read_text() for f in Path("p").glob("z*"))


def test_renamed_and_deleted_files_are_followed(pod):
    pod.release({"pod.yaml": None, "pods/main.yaml": POD.replace("app", "app:2")}, "v5")
    pod.release({"a.yaml": None}, "v6")
    pod.ok("update", "p@v6")
    assert "app:2" in pod.read("pod.yaml") and not Path("p/a.yaml").exists()
    assert annotations()["paths"] == "pod.yaml /p/pods/main.yaml"


@pytest.mark.parametrize("line", ["../x.yaml /p/a.yaml", "a.yaml", "a.yaml /p/a.yaml --all", "'"])
def test_an_invalid_selection_is_refused(pod, line):
    pod.edit({"Kptfile": pod.read("Kptfile").replace("a.yaml /p/a.yaml", line)})
    done = pod.run("update", "p@v3")
    assert done.code == 3 and ("kptfile-broken" in done.err or "unsafe-path" in done.err)


def test_joined_file_tracks_an_upstream_folder(fork):
    listing = {"kustomization.yaml": "resources: [a.yaml, b.yaml]\n", "README.md": "text\n"}
    fork.release(examples("one", "ab") | listing, "v1")
    fork.release(examples("two", "abc"), "v2")
    fork.edit(
        {"all.yaml": f"{resource('b', step='one', b0='mine')}---\n{resource('a', step='one')}"}
    )
    assert "1 difference" in fork.ok("adopt", "p/all.yaml", fork.address)
    fork.edit({"other.yaml": POD})
    assert "already-tracked" in fork.run("adopt", "p", fork.address).err
    fork.ok("adopt", "p", "--original", "v1")
    assert not git(fork.local, "status", "--short")
    fork.ok("update", "p/all.yaml@latest", "--on-conflict", "fail")
    merged = {d["metadata"]["name"]: d["data"] for d in yaml.safe_load_all(fork.read("all.yaml"))}
    assert {name: data["step"] for name, data in merged.items()} == dict.fromkeys("abc", "two")
    assert merged["b"]["b0"] == "mine"
    assert {f.name for f in Path("p").iterdir()} == {"Kptfile", "all.yaml", "other.yaml"}


@pytest.mark.parametrize(
    ("beside", "is_tracked", "is_named"),
    [
        (resource("b", step="one"), False, True),
        (resource("b", step="one"), True, False),
        (resource("b", step="two"), False, False),
        (resource("unrelated", step="one"), False, False),
    ],
)
def test_an_untracked_copy_that_the_release_changes_is_named(catalog, beside, is_tracked, is_named):
    catalog.edit({"a.yaml": resource("a", step="one"), "b.yaml": beside})
    for name in "ab" if is_tracked else "a":
        catalog.ok("adopt", f"p/{name}.yaml", f"{catalog.address}/{name}.yaml")
    shown = catalog.ok("update", "p@v2", "--allow-dirty", "--format=markdown")
    assert ("also changes `./b.yaml`" in shown.partition("<details>")[0]) == is_named


@pytest.mark.parametrize("tracked", ["p/all.yaml", "p"])
def test_an_untracked_copy_is_named_beside_a_joined_file_or_a_selection(fork, tracked):
    for tag, step in (("v1", "one"), ("v2", "two")):
        (fork.upstream / "extras").mkdir(exist_ok=True)
        (fork.upstream / "extras/z.yaml").write_text(resource("z", step=step))
        fork.release(examples(step, "ab" if tracked != "p" else "abcdef"), tag)
    files = examples("one", "ab")
    fork.edit(files if tracked == "p" else {"all.yaml": "---\n".join(files.values())})
    fork.ok("adopt", tracked, fork.address)
    fork.edit({"more.yaml": resource("z", step="one")})
    assert "also changes `./more.yaml`" in fork.ok("update", "p@v2")


@pytest.fixture
def new_feature(fork):
    """In v1.0.1, `c.yaml` gains four lines."""
    fork.release(examples("one") | {"c.yaml": resource("c")}, "v1.0.0")
    for step, tag in (("two", "v1.0.1"), ("three", "v1.0.2")):
        fork.release(examples(step) | {"c.yaml": resource("c", step=step, x=1, y=2, z=3)}, tag)
    return fork


def test_a_removed_feature_stays_removed_and_is_asked_about(new_feature):
    new_feature.edit(examples("two", "ab") | {"c.yaml": resource("c", step="two")})
    assert "c.yaml also resembles v1.0.0" in new_feature.ok("adopt", "p", new_feature.address)
    assert "review (guessed)" in new_feature.ok("update", "p@v1.0.2", "--allow-dirty")
    assert new_feature.read("c.yaml") == resource("c", step="three")


def test_changes_from_before_the_lock_need_one_review(new_feature):
    new_feature.edit(examples("two", "ab") | {"c.yaml": resource("c")})
    new_feature.ok("adopt", "p", new_feature.address)
    report = new_feature.ok("update", "p@v1.0.1", "--allow-dirty")
    assert "review (guessed)" in report
    assert "earlier changes to data.step, data.x" in " ".join(report.split())
    assert "Verdict: clean" in new_feature.ok("update", "p@v1.0.2", "--allow-dirty")


def test_an_edited_file_with_an_old_value_gets_its_own_base(catalog):
    catalog.edit(examples("two", "ab") | {"c.yaml": resource("c", step="one", own="edit")})
    assert "c.yaml has its own base" in catalog.ok("adopt", "p", catalog.address)
