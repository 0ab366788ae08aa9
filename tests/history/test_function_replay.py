"""`eval`, and the replay of its trailer by `update --walk --render`."""

import json
import os

import pytest
import yaml

from pkgupdate.errors import UsageError
from pkgupdate.functions.invocation import Invocation, parse_invocation, recorded_invocations
from pkgupdate.git.repository.host_markup import acts_on_host
from tests.support.example import git
from tests.support.forks import POLICY, config_map

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
LABEL = "--image set-labels:v0.2 --match-kind ConfigMap -- team=web"


def labeled(team, name="cm", **data):
    text = config_map(name, **(data or {"k": "old"}))
    return text.replace("\ndata:", f"\n  labels:\n    team: {team}\ndata:")


@pytest.fixture(autouse=True)
def kpt(tmp_path, monkeypatch):
    """A stand-in for kpt, whose function appends `x` to `data.k` on every run."""
    program = tmp_path / "bin/kpt"
    program.parent.mkdir()
    program.write_text(
        '#!/bin/sh\ntouch "$0.ran"\nfor f in "$3"/*.yaml; do\n'
        'sed "s/^  k: .*/&x/" "$f" > "$0.out"; cp "$0.out" "$f"\ndone\n'
    )
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{program.parent}{os.pathsep}{os.environ['PATH']}")
    return program


@pytest.fixture
def fork(processes, fork):
    fork.release({"Kptfile": KPTFILE, "cm.yaml": config_map(k="old")}, "v1")
    fork.get("v1", {"mine.yaml": config_map("mine", k="old")})
    return fork


def record(fork, trailer=LABEL, files=None):
    fork.release(files or {"cm.yaml": labeled("web")}, message=f"Run\n\nFunction-Eval: {trailer}")


def walk(fork, *flags):
    return json.loads(fork.ok("update", "p@main", "--walk", "--render", "-o", "json", *flags))


def outcomes(report):
    return [(step["outcome"], step["replay"]["outcome"]) for step in report["steps"]]


def test_a_recorded_function_references_no_issue(fork):
    words = ["-i", "set-annotations:v0.1.4", "--", "note=fixes #1 for @team"]
    fork.ok("eval", fork.upstream / "p", "--commit", *words)
    message = git(fork.upstream, "log", "-1", "--format=%B")
    assert not acts_on_host(message)
    assert list(recorded_invocations(message)[0].arguments) == words[-1:]


def test_eval_is_replayed_and_blamed(fork):
    fork.ok("eval", fork.upstream / "p", "--commit", *LABEL.split())
    fork.release({"README": "x"})
    expected = [("rendered", "Replayed"), ("merged", "Patched")]
    assert outcomes(walk(fork, "--dry-run")) == expected
    report = walk(fork)
    assert outcomes(report) == expected
    assert "would differ in 1 location" in report["notes"][-1]
    assert fork.read("mine.yaml") == labeled("web", "mine")
    trailers = git(fork.local, "log", "-1", "--format=%(trailers)", "HEAD~")
    assert "Replay-Outcome: Replayed\nReplay-Reason: set-labels ran" in trailers
    assert f"Function-Eval: p {LABEL}\n" in trailers
    assert "derived set-labels" in fork.ok("blame", "p", "ConfigMap/mine:metadata.labels")
    blame = fork.ok("blame", "p", "ConfigMap/*:metadata.labels", "--deep", "-o", "json")
    origins = [(value["source"], value["function"]) for value in json.loads(blame)["values"]]
    assert origins == [("upstream", "set-labels"), ("derived", "set-labels")]


@pytest.mark.parametrize(
    ("function", "location"),
    [
        ("set-labels:v0.2 -- team=web", "ConfigMap/mine:metadata.labels"),
        ("set-namespace:v0.4.1 -- namespace=web", "ConfigMap/mine:metadata.namespace"),
        ("set-namespace:v0.4.1 -- namespace=web", "ConfigMap/old/mine"),
    ],
)
def test_replayed_function_respects_protection(fork, function, location):
    mine = config_map("mine\n  namespace: old", k="old")
    fork.edit({"mine.yaml": mine, "other.yaml": mine.replace("mine", "other")})
    record(fork, f"--image {function}")
    assert walk(fork, "--protect", location)["summary"]["withheld"] == 1
    assert fork.read("mine.yaml") == mine
    assert ": web" in fork.read("other.yaml")


def test_no_warning_about_a_reference_that_the_function_repairs(fork):
    fork.release({"cm.yaml": config_map("cm\n  namespace: old", k="old")})
    walk(fork)
    spec = "{containers: [{name: a, image: a, envFrom: [{configMapRef: {name: cm}}]}]}"
    pod = f"apiVersion: v1\nkind: Pod\nmetadata: {{name: a, namespace: old}}\nspec: {spec}\n"
    fork.edit({"pod.yaml": pod})
    fork.ok("eval", fork.upstream / "p", "-i", "set-namespace:v0.4.1", "--commit", "namespace=new")
    assert "dangling-reference" in fork.ok("update", "p@main", "--dry-run")
    assert not walk(fork)["warnings"]


def test_collision_is_decided_as_usual(fork):
    fork.edit({"cm.yaml": labeled("ours")})
    record(fork, files={"cm.yaml": labeled("web", k="new")})
    assert fork.run("update", "p@main", "--walk", "--render", "--on-conflict", "fail").code
    fork.ok("update", "p", "--continue", "--on-conflict", "local")
    assert yaml.safe_load(fork.read("cm.yaml")) == yaml.safe_load(labeled("ours", k="new"))
    assert "team: web" in fork.read("mine.yaml")


def test_upstream_edit_after_the_function_wins(fork):
    record(fork, files={"cm.yaml": labeled("special")})
    walk(fork)
    assert "team: special" in fork.read("cm.yaml")
    assert "team: web" in fork.read("mine.yaml")


def test_function_runs_only_in_its_directory(fork):
    fork.edit({"sub/a.yaml": config_map("a", k="old")})
    record(fork, f"p/sub {LABEL}", {"README": "x"})
    walk(fork)
    assert fork.read("sub/a.yaml") == labeled("web", "a")
    assert "team" not in fork.read("mine.yaml")
    assert not (fork.local / "p/sub/Kptfile").exists()


@pytest.mark.parametrize(
    ("trailer", "flags", "expected"),
    [
        ("--exec ./script", (), ("merged", "NotReplayable")),
        (LABEL, ("--keep-local",), ("merged", "NotReplayable")),
        ("--image example.com/append:v1", (), ("merged", "ReplayUnavailable")),
        ("--image set-namespace:v0.4.1 -- x=y", (), ("merged", "ReplayFailed")),
        (f"elsewhere {LABEL}", (), ("merged", "Patched")),
        (f"--match-name absent {LABEL}", (), ("rendered", "ReplayedNoEffect")),
    ],
)
def test_commit_patch_is_merged_whatever_the_replay_outcome(fork, kpt, trailer, flags, expected):
    record(fork, trailer)
    assert outcomes(walk(fork, *flags)) == [expected]
    assert "team: web" in fork.read("cm.yaml")
    assert fork.read("mine.yaml") == config_map("mine", k="old")
    assert not kpt.with_suffix(".ran").exists()


def test_allowed_image_takes_effect_exactly_once(fork, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_REPLAY_IMAGES", "other,example.com/*")
    record(fork, "--image example.com/append:v1", {"cm.yaml": config_map(k="oldx")})
    assert outcomes(walk(fork)) == [("rendered", "Replayed")]
    assert all(fork.read(name).endswith("k: oldx\n") for name in ("cm.yaml", "mine.yaml"))


def test_package_policy_cannot_allow_function_images(fork):
    fork.edit({"pkgupdate.yaml": POLICY + "replayImages: ['*']\n"})
    assert "replayImages" in fork.run("update", "p@main", "--walk", "--render").err


def test_replay_does_not_change_kptfile_or_policy(fork):
    fork.edit({"pkgupdate.yaml": POLICY})
    record(fork, "--image set-annotations:v0.1 -- owner=web")
    walk(fork)
    assert "owner" in fork.read("mine.yaml")
    assert "owner" not in fork.read("Kptfile") + fork.read("pkgupdate.yaml")


def test_skipped_pipeline_function_is_not_reported_as_rendered(fork, kpt):
    kpt.write_text("#!/bin/sh\necho no runtime >&2; exit 1\n")
    mutators = "[{image: 'set-labels:v0.2', configMap: {a: b}}, {image: example.com/other}]"
    fork.release({"Kptfile": f"{KPTFILE}pipeline:\n  mutators: {mutators}\n"})
    assert outcomes(walk(fork, "--render=best-effort")) == [("merged", "Patched")]


def test_replay_of_a_merged_branch_needs_walk_all(fork):
    git(fork.upstream, "switch", "-qc", "topic")
    record(fork)
    git(fork.upstream, "switch", "-q", "main")
    git(fork.upstream, "merge", "-q", "--no-ff", "-m", "Merge", "topic")
    assert outcomes(walk(fork, "--dry-run")) == [("merged", "NotReplayable")]
    assert outcomes(walk(fork, "--walk=all"))[0] == ("rendered", "Replayed")


def test_no_replay_without_render_or_when_downgrading(fork):
    record(fork)
    git(fork.upstream, "tag", "v2")
    fork.release({"README": "x"})
    assert "only with --render" in " ".join(fork.ok("update", "p@main", "--walk").split())
    assert "NotReplayable" in fork.ok("update", "p@v2", "--walk", "--render")
    assert "team" not in fork.read("mine.yaml")


def test_eval_selects_previews_and_refuses(fork):
    words = ("eval", "p", "-i", "set-labels:v0.2", "--match-api-version=v1", "--exclude-name=cm")
    fork.ok(*words, "--dry-run", "team=web")
    assert fork.run(*words, "--commit", "team=a\nb").code == 2
    assert not git(fork.local, "status", "--porcelain")
    fork.ok(*words, "team=web")
    assert git(fork.local, "diff", "--name-only").split() == ["p/mine.yaml"]
    assert "package-dirty" in fork.run(*words, "--commit", "a=b").err


def test_eval_needs_no_kptfile(fork):
    fork.edit({"Kptfile": None})
    fork.ok("eval", "p", *LABEL.split())
    assert fork.read("mine.yaml") == labeled("web", "mine")
    fork.ok("undo", "p")
    assert not git(fork.local, "status", "--porcelain")


def test_trailer_round_trips():
    invocation = Invocation("f:v1", (("--match-labels", "a=b"),), ("k=it's $x  é",), "-my app")
    assert parse_invocation(invocation.trailer_value()) == invocation
    body = "Text.\r\n\r\nfunction-eval: ./p/ -i f:v1\r\n  -- a=b\r\nOther: x"
    assert recorded_invocations(body) == [Invocation("f:v1", (), ("a=b",), "p")]


@pytest.mark.parametrize(
    "text",
    [
        "",
        "-i",
        "-i -x",
        "../p -i f",
        "a b -i f",
        "-i 'f",
        "-i f -- a",
        "-i f --match-kind",
        "-i f -- token=***",
    ],
)
def test_invalid_trailer_is_rejected(text):
    with pytest.raises(UsageError):
        parse_invocation(text)
