"""Following a file or folder that upstream renamed."""

import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

import pkgupdate
from tests.support.adoption import annotations, resource
from tests.support.example import git


def files(folder, step):
    return {f"{folder}/{name}.yaml": step and resource(name, step=step) for name in "ab"}


@pytest.fixture
def moved(fork):
    """The folder is `old` up to v2, `mid` in no release, and `new` from v3."""
    fork.release(files("old", "one"), "v1")
    fork.release(files("old", "two"), "v2")
    fork.release(files("old", None) | files("mid", "two"), message="first move")
    fork.release(files("mid", None) | files("new", "two"))
    fork.release(files("new", "three"), "v3", message="after the moves")
    fork.edit({"a.yaml": resource("a", step="one", a0="mine"), "b.yaml": resource("b", step="one")})
    return fork


def directories():
    kptfile = yaml.safe_load(Path("p/Kptfile").read_text())
    if "upstream" not in kptfile:
        return {annotations()["path"]}
    return {kptfile[section]["git"]["directory"] for section in ("upstream", "upstreamLock")}


@pytest.mark.matrix("file", "folder")
@pytest.mark.parametrize("file", ["", "/a.yaml"])
@pytest.mark.parametrize("folder", ["old", "new"])
def test_commands_follow_a_path_that_upstream_moved(moved, folder, file):
    assert pkgupdate.adopt("p", f"{moved.address}/{folder}{file}").base.tag == "v1"
    moved.edit({})
    assert "4 commits" in moved.ok("outdated", "p")
    assert "after the moves" in moved.ok("log", "p")
    assert "three" in moved.ok("diff", "p@v3")
    assert "three" in moved.ok("update", "p@v3", "--dry-run", "-o", "html")
    assert f"moved /p/old{file} to /p/new{file}" in moved.ok("update", "p@latest", "--commit")
    assert moved.read("a.yaml") == resource("a", step="three", a0="mine")
    assert directories() == {f"/p/new{file}"}
    moved.ok("update", "p@v2")
    assert "two" in moved.read("a.yaml") and directories() == {f"/p/old{file}"}


@pytest.mark.parametrize("walk", ["--walk", "--walk=tags", "--walk=all"])
def test_walk_follows_an_upstream_move(moved, walk):
    moved.ok("adopt", "p", f"{moved.address}/old")
    moved.edit({})
    moved.ok("update", "p@v3", walk)
    assert moved.read("a.yaml") == resource("a", step="three", a0="mine")


def test_a_file_is_followed_to_the_link_that_replaced_it(fork):
    link = fork.upstream / "p/static/a.yaml"
    link.parent.mkdir(parents=True)
    link.symlink_to("../a.yaml")
    fork.release({"a.yaml": resource("a", step="one")}, "v1")
    fork.ok("get", f"{fork.address}/a.yaml@v1", "p")
    fork.edit({})
    link.unlink()
    fork.release({"static/a.yaml": resource("a", step="one")})
    fork.release({"a.yaml": None, "static/a.yaml": resource("a", step="two")}, "v2")
    assert "moved /p/a.yaml to /p/static/a.yaml" in fork.ok("update", "p@v2")
    assert "step: two" in fork.read("a.yaml")


@pytest.mark.parametrize("command", [("update", "p@latest"), ("outdated", "p")])
def test_a_file_that_upstream_deleted_gets_a_remedy(fork, command):
    fork.release({"a.yaml": resource("a"), "README": "text"}, "v1")
    fork.ok("get", f"{fork.address}/a.yaml@v1", "p")
    fork.edit({})
    fork.release({"a.yaml": None}, "v2")
    done = fork.run(*command)
    output = " ".join((done.out + done.err).split())
    assert "directory-missing" in output and "next:" not in output
    assert "remove the Kptfile and adopt that" in output


def test_a_copy_may_be_newer_than_the_given_path(moved):
    moved.edit({"a.yaml": resource("a", step="three")})
    assert pkgupdate.adopt("p/a.yaml", f"{moved.address}/old/a.yaml").base.tag == "v3"


def test_original_version_may_precede_the_move(moved):
    moved.ok("adopt", "p", f"{moved.address}/new", "--original", "v1")
    moved.edit({})
    moved.ok("update", "p@v3", "--commit")
    moved.ok("update", "p", "--original", "v1")
    assert moved.read("a.yaml") == resource("a", step="three", a0="mine")


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("kpt"), reason="needs kpt")
def test_kpt_follows_the_recorded_path(moved):
    moved.ok("adopt", "p", f"{moved.address}/old")
    moved.edit({})
    moved.ok("update", "p@v3", "--commit")
    moved.release(files("new", "four"), "v4")
    subprocess.run(["kpt", "pkg", "update", "p@v4"], check=True, capture_output=True)
    assert "four" in moved.read("a.yaml")


def test_a_readme_that_stays_behind_does_not_hide_the_move(fork):
    fork.release(files("old", "one"), "v1")
    fork.release(files("old", None) | files("new", "two") | {"old/README.md": "moved\n"}, "v2")
    fork.ok("get", f"{fork.address}/old@v1", "p")
    fork.ok("update", "p@v2", "--allow-dirty")
    assert "two" in fork.read("a.yaml")


def test_a_split_folder_is_not_followed(fork):
    def manifests(folder, names):
        return {f"{folder}/{name}.yaml": resource(name) for name in names}

    fork.release(old := manifests("old", "abcde"), "v1")
    fork.release(dict.fromkeys(old) | manifests("samples", "abc") | manifests("app", "de"), "v2")
    fork.ok("get", f"{fork.address}/old@v1", "p")
    error = fork.run("update", "p@v2", "--allow-dirty").err
    assert "/p/samples (" in error and "/p/app (" in error


def test_a_successor_with_fewer_files_than_a_variant_is_listed(fork):
    def manifests(folder, names):
        return {f"{folder}/{name}.yaml": resource(name) for name in names}

    unrelated = {f"old/{name}.yaml": f"{name}: {name * 40}\n" for name in "tuvwx"}
    copied = {"old/a.yaml": resource("a"), "old/b.yaml": resource("b"), "old/c.yaml": "c: 1\n"}
    fork.release(old := copied | unrelated, "v1")
    variant = manifests("variant", "ab") | {"variant/c.yaml": "c: 1\n"}
    fork.release(dict.fromkeys(old) | variant | manifests("app", "ab"), "v2")
    fork.ok("get", f"{fork.address}/old@v1", "p")
    assert "/p/app (25%" in fork.run("update", "p@v2", "--allow-dirty").err


@pytest.fixture
def single(fork):
    fork.release({"app.yaml": resource("a", step="one"), "app-ha.yaml": resource("h")}, "v1")
    fork.edit({"app.yaml": resource("a", step="mine")})
    fork.ok("adopt", "p", f"{fork.address}/app.yaml")
    fork.edit({})
    return fork


def test_an_ambiguous_move_lists_the_candidates(single):
    variants = {f"{name}.yaml": resource("a", step=name) for name in ("red", "tan")}
    single.release({"app.yaml": None} | variants, "v2")
    error = single.run("update", "p@v2").err
    assert "/p/tan.yaml (" in error and "--moved /p/app.yaml=CANDIDATE" in error
    assert (
        "no file /p/typo.yaml" in single.run("update", "p@v2", "--moved=p/app.yaml=p/typo.yaml").err
    )
    single.ok("update", "p@v2", "--moved", "/p/app.yaml=/p/tan.yaml")
    assert "tan" in single.read("app.yaml") and directories() == {"/p/tan.yaml"}
    assert "tan" in single.ok("choose", "p")


def test_log_warns_that_it_ends_at_an_ambiguous_move(single):
    variants = {f"{name}.yaml": resource("a", step=name) for name in ("red", "tan")}
    single.release({"app.yaml": None} | variants, "v2")
    done = single.run("log", "p")
    assert done.code == 0 and "1 commit" in done.out
    assert "the log is incomplete" in done.err and "--moved /p/app.yaml=CANDIDATE" in done.err


def test_the_successor_of_another_file_is_no_candidate(single):
    same = resource("a", step="two")
    removed = dict.fromkeys(["app.yaml", "app-ha.yaml"])
    single.release(removed | {"new/app-ha.yaml": same, "new/plain.yaml": same}, "v2")
    single.ok("update", "p@v2")
    assert directories() == {"/p/new/plain.yaml"}


def test_a_file_may_be_copied_first_and_removed_later(single):
    single.release({"new/app.yaml": resource("a", step="one")})
    single.release({"app.yaml": None}, "v2")
    single.ok("update", "p@v2")
    assert directories() == {"/p/new/app.yaml"}


def test_a_deleted_path_has_no_successor(single):
    single.release({"app.yaml": None, "other.yaml": "other: content\n"}, "v2")
    assert "no file /p/app.yaml" in single.run("update", "p@v2").err
    assert not git(single.local, "status", "--short")


def component(folder, name, step="one"):
    """Two components differ only in the names of their resources, as real boilerplate does."""
    text = resource("a", step=step)
    return {f"{folder}/{k}.yaml": text.replace("name: a", f"name: {name}-{k}") for k in "xy"}


@pytest.fixture
def redis(fork):
    fork.release(component("redis", "redis") | {"README.md": "catalog\n"}, "v1")
    fork.ok("get", f"{fork.address}/redis@v1", "p")
    fork.edit({})
    return fork


GONE = dict.fromkeys(component("redis", "redis"))


@pytest.mark.parametrize("commits", [1, 2])
def test_a_similar_folder_with_other_resources_is_not_followed(redis, commits):
    if commits == 2:
        redis.release(GONE)
    redis.release(component("memcached", "memcached") | (GONE if commits == 1 else {}), "v2")
    done = redis.run("update", "p@v2")
    assert done.code == 3 and "/p/memcached (" in done.err and "has 0% of its" in done.err
    assert "name: redis" in redis.read("x.yaml")


def test_a_folder_that_returns_after_its_removal_is_only_listed(redis):
    redis.release(GONE)
    redis.release(component("cache", "redis"), "v2")
    assert "/p/cache (100% similar" in redis.run("update", "p@v2").err


@pytest.mark.parametrize("is_copied_first", [False, True])
def test_the_live_folder_beats_an_unchanged_deprecated_copy(redis, is_copied_first):
    live = component("apps/redis", "redis", step="two")
    if is_copied_first:
        redis.release(live)
    redis.release(GONE | live | component("deprecated/redis", "redis"), "v2")
    redis.ok("update", "p@v2")
    assert directories() == {"/p/apps/redis"}


def test_a_move_into_a_deprecated_folder_needs_a_decision(redis):
    redis.release(GONE | component("deprecated/redis", "redis"), "v2")
    assert "/p/deprecated/redis (100%" in redis.run("update", "p@v2").err
    redis.ok("update", "p@v2", "--moved=/p/redis=/p/deprecated/redis")


@pytest.mark.parametrize("folder", ["releases/v1.2.0/redis", "chart/templates/redis"])
def test_a_release_snapshot_or_chart_template_needs_a_decision(redis, folder):
    redis.release(GONE | component(folder, "redis"), "v2")
    assert f"/p/{folder} (100%" in redis.run("update", "p@v2").err


def test_a_split_file_is_not_followed_to_its_larger_part(fork):
    a, b, c = (resource(name) for name in "abc")
    fork.release({"all.yaml": f"{a}---\n{b}---\n{c}"}, "v1")
    fork.release({"all.yaml": None, "app.yaml": f"{a}---\n{b}", "crds.yaml": c}, "v2")
    fork.ok("get", f"{fork.address}/all.yaml@v1", "p")
    error = fork.run("update", "p@v2", "--allow-dirty").err
    assert "/p/app.yaml (" in error and "others are in other files" in error


LOCAL_CONFIG = 'name: labels\n  annotations:\n    config.kubernetes.io/local-config: "true"'


@pytest.mark.parametrize("metadata", ["name: setters", LOCAL_CONFIG])
def test_a_function_config_does_not_make_two_packages_the_same(fork, metadata):
    setters = resource("setters").replace("name: setters", metadata)

    def package(folder, name):
        text = resource("a").replace("name: a", f"name: {name}")
        return {f"{folder}/setters.yaml": setters, f"{folder}/subnet.yaml": text}

    fork.release(old := package("gke/subnet", "gke"), "v1")
    fork.release(dict.fromkeys(old) | package("examples/subnet", "example"), "v2")
    fork.ok("get", f"{fork.address}/gke/subnet@v1", "p")
    assert "has 0% of its" in fork.run("update", "p@v2", "--allow-dirty").err


def test_an_unchanged_copy_does_not_beat_an_edited_one(redis):
    redis.release(GONE | component("v1/redis", "redis") | component("cache", "redis", "two"), "v2")
    error = redis.run("update", "p@v2").err
    assert "/p/v1/redis (" in error and "/p/cache (" in error


def test_variants_that_move_together_keep_their_own_successors(fork):
    def providers(parent):
        return {f"{parent}/{p}/deploy.yaml": resource("a", step=p) for p in ("aws", "gcp")}

    fork.release(providers("provider"), "v1")
    fork.release(dict.fromkeys(providers("provider")) | providers("static"), "v2")
    fork.ok("get", f"{fork.address}/provider/gcp/deploy.yaml@v1", "p")
    fork.ok("update", "p@v2", "--allow-dirty")
    assert directories() == {"/p/static/gcp/deploy.yaml"}


def test_a_file_that_was_merged_into_a_larger_one_lists_it(single):
    bundle = "---\n".join(resource(name) for name in "abcdefg")
    single.release({"app.yaml": None, "all.yaml": bundle}, "v2")
    assert "/p/all.yaml (has 100% of its resources)" in single.run("update", "p@v2").err


def test_the_last_file_of_an_emptied_folder_does_not_decide(fork):
    def manifests(folder, names):
        return {f"{folder}/{name}.yaml": resource(name) for name in names}

    fork.release(manifests("old", "abcde"), "v1")
    fork.release(dict.fromkeys(manifests("old", "abcd")) | manifests("app", "abcd"))
    fork.release({"old/e.yaml": None} | manifests("samples", "e"), "v2")
    fork.ok("get", f"{fork.address}/old@v1", "p")
    error = fork.run("update", "p@v2", "--allow-dirty").err
    assert error.index("/p/app (") < error.index("/p/samples (")


@pytest.mark.parametrize("copied", ["one", "two", "three"])
def test_a_folder_is_followed_into_its_subfolder_and_not_to_its_former_parent(fork, copied):
    overlay = {"manifests/extra/c.yaml": resource("c")}
    fork.release(files("deploy", "one"), "v1")
    fork.release(files("deploy", None) | files("manifests", "two"), "v2")
    fork.release(files("manifests", None) | files("manifests/base", "two") | overlay)
    fork.release(files("manifests/base", "three"), "v3")
    fork.release(files("manifests/base", "four"), "v4")
    fork.edit({f"{name}.yaml": resource(name, step=copied, own="edit") for name in "ab"})
    fork.ok("adopt", "p", f"{fork.address}/manifests/base")
    fork.edit({})
    fork.ok("update", "p@v4", "--on-conflict=fail", "--fail-on-warning")
    assert directories() == {"/p/manifests/base"}
    assert sorted(path.name for path in Path("p").iterdir()) == ["Kptfile", "a.yaml", "b.yaml"]
    assert "four" in fork.read("a.yaml")
