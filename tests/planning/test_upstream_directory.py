"""A short directory behaves like the whole one, or is an error. It is never silently up to date."""

import re
from pathlib import Path
from random import Random

import pytest
import yaml

from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.function_runs import krm_resource

__all__ = ["fork", "isolated_home", "run"]

KPTFILE = yaml.safe_dump(krm_resource("web", "Kptfile", "kpt.dev/v1"))
WHOLE = "/p/edge/web"
POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nfollows: ../staging\n"


def settings(level):
    return yaml.safe_dump(krm_resource("web", data={"level": level}))


def write_directory(fork, directory):
    fork.edit({"Kptfile": re.sub("directory: .*", f"directory: {directory}", fork.read("Kptfile"))})


def clone(fork, others=(), directory="web"):
    """Make a copy that is one commit behind `main`, and return its commit."""
    files = {"edge/web/Kptfile": KPTFILE, "edge/web/a.yaml": settings("old")}
    base = fork.release(files | dict.fromkeys(others, KPTFILE))
    fork.ok("get", f"{fork.address}/edge/web@main", "p")
    write_directory(fork, directory)
    fork.release({"edge/web/a.yaml": settings("new")})
    return base


def assert_updated(fork, directory):
    assert "level: new" in fork.read("a.yaml")
    assert fork.read("Kptfile").count(f"directory: {directory}\n") == 2
    fork.ok("outdated", "--exit-code")


@pytest.mark.parametrize("seed", range(8))
def test_only_a_single_candidate_completes_a_directory(fork, seed):
    random = Random(seed)
    others = random.sample(
        ["old/web/Kptfile", "old/edge/web/Kptfile", "docs/web/a.txt", "cobweb/Kptfile"], 2
    )
    directory = random.choice(["web", "edge/web"])
    clone(fork, others, directory)
    assert fork.run("outdated", "--exit-code").code
    if rivals := [path for path in others if path.endswith(f"/{directory}/Kptfile")]:
        error = fork.run("update", "p").err
        assert WHOLE in error and rivals[0].removesuffix("/Kptfile") in error
        write_directory(fork, directory := WHOLE)
    fork.ok("update", "p")
    assert_updated(fork, directory)


READERS = ("status", "outdated", "log", "diff", "update --dry-run", "update --walk --dry-run")


@pytest.mark.parametrize("words", [*READERS, "diff --diff-type 3way", "blame"])
def test_each_command_says_the_same_as_with_the_whole_directory(fork, words):
    clone(fork)
    short = fork.ok(*words.split(), "p")
    write_directory(fork, WHOLE)
    assert short == fork.ok(*words.split(), "p")


@pytest.mark.parametrize("directory", ["/web", "gone"])
def test_each_command_reports_a_missing_directory(fork, directory):
    clone(fork, directory=directory)
    for words in READERS:
        done = fork.run(*words.split(), "p")
        assert done.code and "directory-missing" in done.out + done.err, words
        assert "--moved" not in done.err and "Everything is up" not in done.out, words


def test_an_original_at_the_target_does_not_hide_a_missing_directory(fork):
    clone(fork, directory="gone")
    assert "directory-missing" in fork.run("update", "p", "--original", "main").err


def test_other_packages_go_on(fork):
    clone(fork, directory="gone")
    fork.ok("get", f"{fork.address}/edge/web@main", "q")
    fork.edit({})
    fork.release({"edge/web/a.yaml": settings("third")})
    assert re.search("q .*1 commit", fork.run("outdated").out)
    assert fork.run("update", "--all").code
    assert "third" in Path("q/a.yaml").read_text()


@pytest.mark.parametrize(
    "commit", ["not-pushed", "a" * 40, None], ids=["none", "gone", "too early"]
)
def test_the_original_repairs_the_lock(fork, commit):
    early = fork.release({"README.md": "empty"})
    base = clone(fork)
    fork.edit({"Kptfile": fork.read("Kptfile").replace(base, commit or early)})
    assert "--original" in fork.run("update", "p").err
    fork.ok("update", "p", "--original", base)
    assert_updated(fork, "web")


@pytest.mark.parametrize("rival", ["old/web/Kptfile", "../web/Kptfile"])
def test_a_short_form_that_would_lead_elsewhere_is_not_kept(fork, rival):
    clone(fork)
    fork.release({rival: KPTFILE})
    fork.ok("update", "p")
    assert_updated(fork, WHOLE)


def test_the_update_can_be_repeated_with_another_choice(fork):
    clone(fork)
    fork.edit({"a.yaml": settings("mine")})
    fork.ok("update", "p")
    fork.ok("choose", "p", "--on-conflict", "local")
    assert "mine" in fork.read("a.yaml") and WHOLE not in fork.read("Kptfile")


@pytest.mark.parametrize(("source", "target"), [("p", "q"), ("q", "p")])
def test_an_edit_is_replayed_between_a_short_and_a_whole_directory(fork, source, target):
    base = clone(fork)
    fork.ok("get", f"{fork.address}/edge/web@{base}", "q")
    fork.edit({})
    fork.edit({f"../{source}/a.yaml": settings("mine")})
    fork.ok("replay", "HEAD", "--onto", target)
    assert "level: mine" in Path(target, "a.yaml").read_text()


def test_an_edit_is_not_replayed_onto_a_different_directory_with_the_same_ending(fork):
    clone(fork)
    fork.release({"core/web/Kptfile": KPTFILE, "core/web/a.yaml": settings("old")})
    fork.ok("get", f"{fork.address}/core/web@main", "q")
    fork.edit({})
    fork.edit({"a.yaml": settings("mine")})
    assert "commit-unrelated" in fork.run("replay", "HEAD", "--onto", "q").err


def test_a_later_stage_waits_for_a_copy_with_a_short_directory(fork):
    clone(fork)
    staging = {f"../staging/other/{name}": fork.read(name) for name in ("Kptfile", "a.yaml")}
    fork.edit(staging | {"pkgupdate.yaml": POLICY})
    assert "staging/other" in fork.ok("outdated", "p")


@pytest.mark.parametrize("has_lock", [True, False], ids=["another base", "no lock"])
def test_adopt_records_a_base_and_keeps_the_short_directory(fork, has_lock):
    base = clone(fork)
    if has_lock:
        fork.ok("adopt", "p", "--original", base)
    else:
        fork.edit({"Kptfile": fork.read("Kptfile").replace(base, "not-pushed")})
        assert "pkgupdate adopt p" in fork.run("update", "p").err
        fork.ok("adopt", "p")
    assert base in fork.read("Kptfile")
    fork.edit({"notes.txt": "adopted"})
    fork.ok("update", "p")
    assert_updated(fork, "web")


def test_a_fleet_group_selects_by_the_whole_directory(fork, tmp_path):
    clone(fork)
    fleet = {
        "apiVersion": "pkgupdate.dev/v1alpha1",
        "kind": "Fleet",
        "repositories": [{"url": Path.cwd().as_uri()}],
        "groups": [{"name": "edge", "select": {"directory": "/p/edge/*"}}],
    }
    inventory = tmp_path / "fleet.yaml"
    inventory.write_text(yaml.safe_dump(fleet))
    preview = ("fleet", "update", "--fleet", str(inventory), "--dry-run")
    short = fork.ok(*preview)
    write_directory(fork, WHOLE)
    assert short == fork.ok(*preview)
