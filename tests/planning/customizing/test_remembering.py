"""An adopted file among unrelated manifests does not claim its folder."""

from pathlib import Path

import pytest
import yaml

from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.forks import POLICY, Fork, config_map

__all__ = ["isolated_home", "run"]

RULES = {"annotations": {"example.org/pager": "storage"}}
OWN_SECTION = f"{POLICY}customize:\n  inherit: false\n  labels: {{team: storage}}\n"


def disks(size, *, is_annotated=False):
    text = "---\n".join(config_map(name, size=size) for name in ("disks", "tapes"))
    annotation = "  annotations:\n    example.org/pager: storage\n" if is_annotated else ""
    return text.replace("data:\n  size", f"{annotation}data:\n  size")


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"disks.yaml": disks("s"), "mailer/a.yaml": config_map("mailer", a="b")}, "v1.0.0")
    fork.release({"disks.yaml": disks("m")}, "v1.0.1")
    return fork


def adopt(fork, *flags, others=("ours.yaml",)):
    files = {name: config_map("ours", a="b") for name in others}
    fork.edit({"disks.yaml": disks("s", is_annotated=True), **files})
    fork.ok("adopt", "p/disks.yaml", f"{fork.address}/disks.yaml", *flags)
    fork.edit({})


def section(pattern="pkgupdate.*"):
    (policy,) = Path("p").glob(pattern)
    return yaml.safe_load(policy.read_text())["customize"]


def fetch_mailer(fork):
    out = fork.ok("get", f"{fork.address}/mailer@v1.0.0", "p/mailer")
    return out + fork.read("mailer/a.yaml")


@pytest.mark.parametrize("command", ["adopt", "update"])
def test_a_new_section_stays_with_its_package(fork, command):
    if command == "adopt":
        adopt(fork, "--remember")
    else:
        adopt(fork)
        fork.ok("update", "p", "--remember", "--commit")
    assert section() == {"inherit": False, **RULES}
    fork.ok("config", "validate", "p")
    assert "storage" not in fetch_mailer(fork)
    fork.edit({})
    assert "Verdict: clean" in fork.ok("update", "--all", "@v1.0.1")
    assert fork.read("disks.yaml") == disks("m", is_annotated=True)
    assert "storage" not in fork.read("mailer/a.yaml")


def test_an_existing_section_keeps_its_reach(fork):
    adopt(fork)
    fork.edit({"pkgupdate.yaml": f"{POLICY}customize:\n  labels: {{team: blue}}\n"})
    fork.ok("update", "p@v1.0.1", "--remember", "--commit")
    assert section() == {"labels": {"team": "blue"}, **RULES}
    assert "team: blue" in fetch_mailer(fork)


def test_a_package_with_its_whole_folder_shares_its_rules(fork):
    fork.get("v1.0.0", {"disks.yaml": disks("s", is_annotated=True), "mailer/a.yaml": None})
    fork.release({"mailer/a.yaml": None}, "v1.0.2")
    fork.ok("update", "p@v1.0.2", "--commit")
    fork.ok("update", "p", "--remember")
    assert section() == RULES


def test_a_file_with_a_policy_of_its_own_needs_no_limit(fork):
    fork.edit({"a.yaml": config_map("mailer", a="b")})
    other = fork.upstream.with_name("other")
    git(fork.upstream, "clone", "-q", ".", str(other))
    fork.ok("adopt", "p/a.yaml", f"file://{other}/.git/p/mailer/a.yaml")
    adopt(fork, "--remember")
    assert section("pkgupdate.*.disks-yaml") == RULES


def test_a_subpackage_that_its_parent_updates_inherits_only_from_further_up(fork):
    fork.get("v1.0.0")
    fork.ok("get", f"{fork.address}/mailer@v1.0.0", "p/sub")
    everywhere = f"{POLICY}customize:\n  labels: {{team: all}}\n"
    fork.edit({"pkgupdate.yaml": OWN_SECTION, "../pkgupdate.yaml": everywhere})
    fork.ok("update", "p@v1.0.1")
    assert "team: storage" in fork.read("disks.yaml")
    assert "team: all" in fork.read("sub/a.yaml")


def test_inherit_must_be_a_boolean(fork):
    fork.get("v1.0.0", {"pkgupdate.yaml": OWN_SECTION.replace("false", "never")})
    assert "`inherit` must be true or false" in fork.run("update", "p").err


@pytest.mark.parametrize(
    ("others", "name"), [(["ours.yaml"], "p/disks.yaml"), ([], "p")], ids=["among others", "alone"]
)
@pytest.mark.parametrize("is_planned", [False, True], ids=["update", "plan"])
def test_the_title_names_a_file_among_others(fork, others, name, is_planned):
    adopt(fork, others=others)
    if is_planned:
        fork.ok("plan", "p@v1.0.1", "--output", "../plan.json")
        fork.ok("apply", "../plan.json", "--commit")
    else:
        fork.ok("update", "p@v1.0.1", "--commit")
    title, _, line, *_ = git(fork.local, "log", "-1", "--format=%B").splitlines()
    assert title == f"Update {name} from v1.0.0 to v1.0.1"
    assert line.startswith("Update p v1.0.0 → v1.0.1 (")
