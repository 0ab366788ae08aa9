"""What a merge asks and says when it brings a colleague's work into a package."""

from pathlib import Path

import pytest

from tests.support.example import git
from tests.support.forks import config_map
from tests.support.merging_user import Follower, try_git

POD = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  template:
    spec:
      securityContext:
        runAsUser: 1
      containers:
      - name: web
        image: web:1
"""
POD_USER = POD.replace("runAsUser: 1", "runAsUser: 2")
CONTAINER_USER = POD + "        securityContext:\n          runAsUser: 3\n"
KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: p
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/apply-setters:v0.2
    configPath: setters.yaml
"""


@pytest.fixture
def user(fork, monkeypatch):
    fork.ok("git", "enable")
    return Follower(fork.run, monkeypatch)


def let_colleague_update(fork, old, new):
    fork.release(old, "v1")
    fork.release(new, "v2")
    fork.get("v1")
    git(fork.local, "switch", "-qc", "colleague")
    fork.ok("update", "p@v2", "--commit")
    git(fork.local, "switch", "-q", "main")


@pytest.mark.parametrize("operation", ["merge", "rebase"])
def test_edit_that_the_update_overrides_is_reported(fork, user, operation):
    let_colleague_update(fork, {"web.yaml": POD}, {"web.yaml": CONTAINER_USER})
    fork.edit({"web.yaml": POD_USER})
    user.git(operation, "colleague")
    assert "instead of your `runAsUser: 2`" in user.output


def test_upstreams_change_is_not_called_your_edit(fork, user):
    let_colleague_update(fork, {"web.yaml": POD}, {"web.yaml": POD_USER})
    fork.edit({"web.yaml": CONTAINER_USER})
    user.git("rebase", "colleague")
    assert "stale-override" not in user.output


@pytest.mark.parametrize(("operation", "renames"), [("rebase", "conflict"), ("merge", "false")])
def test_new_file_moves_with_the_folder(fork, user, operation, renames):
    let_colleague_update(fork, {"web.yaml": POD}, {"new.yaml": config_map(a="b")})
    git(fork.local, "config", "merge.directoryRenames", renames)
    git(fork.local, "mv", "p", "moved")
    git(fork.local, "commit", "-m", "move")
    user.git(operation, "colleague")
    assert git(fork.local, "ls-files", "*new.yaml") == "moved/new.yaml\n"
    assert "moved/p/" not in user.output
    assert not user.questions and not git(fork.local, "status", "-s")


def rendered(zone):
    return {
        "setters.yaml": config_map("setters", zone=zone),
        "db.yaml": config_map("db", host=f"db-{zone} # kpt-set: db-${{zone}}"),
        "web.yaml": config_map("web", zone=f"{zone} # kpt-set: ${{zone}}"),
    }


@pytest.mark.parametrize(("answer", "zone"), [("u", "east"), ("l", "west")])
def test_setter_is_asked_about_once_but_an_edited_field_too(fork, user, answer, zone):
    def own(value):
        return {"own.yaml": config_map("own", zone=f"{value} # kpt-set: ${{zone}}")}

    fork.edit({"Kptfile": KPTFILE} | rendered("north") | own("north"))
    git(fork.local, "switch", "-qc", "colleague")
    fork.edit(rendered("east") | own("east"))
    git(fork.local, "switch", "-q", "main")
    fork.edit(rendered("west") | own("special"))
    user.answer = answer
    user.git("merge", "colleague")
    setter, edited_field = user.questions
    assert "setters.yaml" in setter and "special" in edited_field
    assert {name: fork.read(name) for name in rendered(zone)} == rendered(zone)


def test_driver_that_stops_for_two_updates_does_not_look_broken(fork, user):
    for number in (1, 2, 3):
        fork.release({f"{number}.yaml": config_map(f"c{number}", a="b")}, f"v{number}")
    fork.get("v1")
    for version in ("v3", "v2"):
        git(fork.local, "switch", "-qc", f"at-{version}", "main")
        fork.ok("update", f"p@{version}", "--commit")
    user.git("rebase", "at-v3")
    assert "both branches updated" in user.output and "merges its lines" not in user.output


def test_refusal_that_resolve_cannot_clear_names_no_verify(fork, user):
    let_colleague_update(fork, {"web.yaml": POD}, {"web.yaml": POD_USER})
    git(fork.local, "merge", "--no-commit", "--no-ff", "colleague")
    Path("p/web.yaml").write_text("a: [\n")
    git(fork.local, "add", "p")
    status, output = try_git("commit", "--no-edit")
    assert status and "--no-verify" in output
    assert "--no-verify" in fork.run("resolve").err
