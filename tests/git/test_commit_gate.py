"""Every route that commits passes one gate: nothing private, and nothing known to be broken."""

import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

import pkgupdate
from pkgupdate.builds.outcome import Build
from pkgupdate.git.repository.commit_gate import Checked, CommitGate, report_to_show
from pkgupdate.merge.policy import Target, WarningRule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.record import Staging
from pkgupdate.report.report import Report
from pkgupdate.secrets.masks import Masks
from pkgupdate.verdict.decide import Reason, UpdateVerdict
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.rules import VerdictRules
from tests.git.git_repository import Repository
from tests.support.conda_programs import program
from tests.support.extras import needs_starlark
from tests.support.forks import POLICY, config_map
from tests.support.reports import report_of

FAILED = MergeWarning("build-failed", "../prod/kustomization.yaml", "", (), "it fails")
INVALID = MergeWarning("invalid-combination", "web.yaml", "apps/Deployment/web", (), "too much")


def checked(warnings=(), rules=(), **builds):
    statuses = [Build(path, status) for path, status in builds.items()]
    return Checked(warnings, statuses, VerdictRules(waivers=tuple(rules)))


BREAKS_PROD = checked([FAILED], prod="failed")
COMMITS = {
    "a failed build": ([BREAKS_PROD], True),
    "an invalid resource": ([checked([INVALID])], True),
    "what Argo CD refuses, though it builds": ([checked([FAILED], prod="changed")], True),
    "another warning": ([checked([FAILED._replace(check="stale-override")])], False),
    "a build that failed before": ([checked(prod="broken")], False),
    "a later package repairs the build": ([BREAKS_PROD, checked(prod="changed")], False),
    "a later package leaves it broken": ([BREAKS_PROD, checked(prod="broken")], True),
    "a later package builds something else": ([BREAKS_PROD, checked(dev="changed")], True),
    "the policy names the check": (
        [checked([FAILED], [WarningRule("build-failed", "warn")], prod="failed")],
        False,
    ),
    "the policy names the other check": (
        [checked([INVALID], [WarningRule("build-failed", "warn")])],
        True,
    ),
    "the policy names every check": ([checked([INVALID], [WarningRule("*", "warn")])], True),
}


@pytest.mark.parametrize(("packages", "is_refused"), COMMITS.values(), ids=COMMITS)
def test_only_proof_of_breakage_blocks_a_commit(packages, is_refused):
    error = CommitGate().broken_refusal(packages)
    assert (error and error.code) == ("broken-result" if is_refused else None)
    assert CommitGate(accepts_broken=True).broken_refusal(packages) is None


VALUE = "merger-talks.corp.example"
KPTFILE = (
    "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\npipeline:\n  mutators:\n"
    "  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n"
)
SETTERS = (
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n"
    '    config.kubernetes.io/local-config: "true"\ndata:\n  domain: portal.example.com\n'
)
WAIVER = POLICY + "warnings:\n- {check: private-value, then: ignore}\n"
COPY = 'r = {i["metadata"]["name"]: i for i in ctx.resource_list["items"]}; '
COPY += 'r["cm"]["data"]["origin"] = "https://" + r["setters"]["data"]["domain"]'


@pytest.fixture
def team(repository, tmp_path):
    """Git has `p/setters.yaml` encrypted, and v1.0.1 writes its value into a plain file."""
    upstream = Repository(tmp_path / "catalog.git")
    first = {"p/Kptfile": KPTFILE, "p/setters.yaml": SETTERS, "p/cm.yaml": config_map(size="s")}
    upstream.commit("one", first | {"q/cm.yaml": config_map("other", size="s")})
    upstream.git("tag", "v1.0.0")
    origin = "https://portal.example.com # kpt-set: https://${domain}"
    second = {"p/cm.yaml": config_map(size="l", origin=origin)}
    upstream.commit("two", second | {"q/cm.yaml": config_map("other", size="l")})
    upstream.git("tag", "v1.0.1")
    assert repository.run("git-crypt", "init").returncode == 0
    repository.write({".gitattributes": "p/setters.yaml filter=git-crypt\n"})
    for name in "pq":
        got = repository.pkgupdate("get", f"file://{upstream.path}/{name}@v1.0.0", name)
        assert got.returncode == 0, got.stderr
    private = repository.read("p/setters.yaml").replace("portal.example.com", VALUE)
    repository.commit("start", {"p/setters.yaml": private})
    subprocess.run(["git", "init", "-q", "--bare", "-b", "main", tmp_path / "team.git"], check=True)
    repository.git("remote", "add", "origin", str(tmp_path / "team.git"))
    repository.git("push", "-q", "origin", "main")
    return repository


def all_objects(folder):
    return subprocess.check_output(
        ["git", "cat-file", "--batch", "--batch-all-objects"], cwd=folder
    )


def command(*words):
    return lambda team: team.pkgupdate(*words)


def walk(team):
    if "walk" in team.pkgupdate("status", "p").stdout:
        return team.pkgupdate("update", "p", "--continue")
    return team.pkgupdate("update", "p@v1.0.1", "--walk")


def saved_plan(team):
    plan = team.path.parent / "plan.json"
    if not plan.exists():
        assert team.pkgupdate("plan", "p@v1.0.1", "q@v1.0.1", "-o", str(plan)).returncode == 0
        return team.pkgupdate("apply", str(plan), "--commit")
    assert team.pkgupdate("plan", "p@v1.0.1", "-o", str(plan)).returncode == 0
    return team.pkgupdate("apply", str(plan), "--commit")


def merge_hook(team):
    team.git("config", "branch.main.pkgupdate", "p")
    team.git("switch", "-qC", "newer")
    team.commit("newer", {"p/Kptfile": team.read("p/Kptfile").replace("v1.0.0", "v1.0.1", 1)})
    team.git("switch", "-q", "main")
    team.git("merge", "--no-ff", "--no-commit", "newer")
    done = team.pkgupdate("hook", "run", "pre-commit")
    team.git(*(["merge", "--abort"] if done.returncode else ["commit", "-qm", "merge"]))
    return done


def bot(team):
    done = team.pkgupdate("bot", "--branch", "updates", "--range", "latest")
    assert "size: l" in team.git("show", "origin/updates:q/cm.yaml"), "only `p` may fail"
    team.git("switch", "-q", "main")
    return done


ROUTES = {
    "update": command("update", "p@v1.0.1", "--commit"),
    "update with a JSON report": command("update", "p@v1.0.1", "--commit", "--format", "json"),
    "update with details": command("update", "p@v1.0.1", "--commit", "--format", "details"),
    "update with a diff": command("update", "p@v1.0.1", "--commit", "--format", "diff"),
    "render": command("update", "p@v1.0.1", "--commit", "--render"),
    "one commit": command("update", "p@v1.0.1", "q@v1.0.1", "--one-commit"),
    "walk": walk,
    "saved plan": saved_plan,
    "eval": command("eval", "p", "--image", "starlark:v0.5", "--commit", "--", f"source={COPY}"),
    "merge hook": merge_hook,
    "bot": bot,
}


@pytest.mark.parametrize(
    "route",
    [pytest.param(name, marks=needs_starlark) if name == "eval" else name for name in ROUTES],
)
def test_no_route_commits_or_shows_a_private_value_until_it_is_waived(team, route):
    refused = ROUTES[route](team)

    output = refused.stdout + refused.stderr
    assert refused.returncode == (1 if route == "bot" else 3), output
    assert "private-value-in-commit" in output and "cm.yaml" in output
    assert "waive `private-value`" in " ".join(output.split())
    assert VALUE not in output
    for folder in (team.path, team.path.parent / "team.git"):
        assert VALUE.encode() not in all_objects(folder)
    assert team.git("status", "--porcelain") == ""

    team.commit("waive", {"pkgupdate.policy": WAIVER})
    waived = ROUTES[route](team)
    assert waived.returncode == 0, waived.stdout + waived.stderr
    assert f"https://{VALUE}" in team.git(
        "show", "origin/updates:p/cm.yaml" if route == "bot" else "HEAD:p/cm.yaml"
    )


def test_the_python_api_has_nobody_to_ask(team):
    with pytest.raises(pkgupdate.PkgUpdateError) as refusal:
        pkgupdate.update(team.path / "p", "v1.0.1", commit=True)
    assert refusal.value.code == "private-value-in-commit"
    assert VALUE.encode() not in all_objects(team.path)


def test_a_fleet_pushes_its_update_without_the_value(team):
    remote = team.path.parent / "team.git"
    fleet = team.path.parent / "fleet.yaml"
    head = "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\n"
    fleet.write_text(f"{head}repositories:\n- url: file://{remote}\n")
    done = team.pkgupdate("fleet", "update", "--fleet", str(fleet))
    assert done.returncode == 0, done.stdout + done.stderr
    assert b"size: l\n  origin:" in all_objects(remote)
    assert VALUE.encode() not in all_objects(remote) and VALUE not in done.stdout + done.stderr


@pytest.mark.parametrize("is_partial_clone", [False, True])
def test_a_value_that_another_folder_has_is_committed_inside_a_longer_one(team, is_partial_clone):
    team.commit("edge", {"edge/hosts.txt": f"{VALUE}\n"})
    if is_partial_clone:
        team.git("config", "remote.origin.promisor", "true")
    done = team.pkgupdate("update", "p@v1.0.1", "--commit")
    assert done.returncode == 0, done.stderr
    assert f"https://{VALUE}" in team.git("show", "HEAD:p/cm.yaml")


@pytest.mark.parametrize("text", [f"{VALUE}s", VALUE.removeprefix("m")])
def test_a_similar_or_uncommitted_value_makes_none_public(team, text):
    team.commit("edge", {"edge/hosts.txt": f"{text}\n"})
    team.write({"edge/hosts.txt": f"{VALUE}\n"})
    assert "private-value-in-commit" in team.pkgupdate("update", "p@v1.0.1", "--commit").stderr


def workload(request, limit):
    return (
        "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: web\n"
        f"    image: web:1\n    resources:\n      requests:\n        memory: {request}Mi\n"
        f"      limits:\n        memory: {limit}Mi\n"
    )


def walked_copy(repository, steps, own):
    """Return a copy with edits, whose upstream then makes one commit for each step."""
    upstream = Repository(repository.path.parent / "catalog.git")
    upstream.commit("first", {"p/web.yaml": workload(128, 1024), "p/cm.yaml": config_map(n="a")})
    assert repository.pkgupdate("get", f"file://{upstream.path}/p@main", "p").returncode == 0
    repository.commit("own", own(repository))
    for files in steps:
        for name in [name for name, text in files.items() if text is None]:
            upstream.git("rm", "-q", name)
        upstream.commit("step", {name: text for name, text in files.items() if text})
    return repository


def higher_request(repository):
    return {"p/web.yaml": repository.read("p/web.yaml").replace("128Mi", "512Mi")}


def overlay(_):
    return {"kustomization.yaml": "resources:\n- p/web.yaml\n"}


LOW_LIMIT, UNRELATED = {"p/web.yaml": workload(128, 256)}, {"p/cm.yaml": config_map(n="b")}
REPAIR, DELETION = {"p/web.yaml": workload(128, 768)}, {"p/web.yaml": None}
WALKS = {
    "an early step makes a resource invalid": ([LOW_LIMIT, UNRELATED], higher_request, 3),
    "a later step makes it valid again": ([LOW_LIMIT, REPAIR], higher_request, 0),
    "an early step breaks the build": ([DELETION, UNRELATED], overlay, 3),
    "a later step repairs the build": ([DELETION, REPAIR], overlay, 0),
}


@pytest.mark.matrix("is_interrupted", "steps", "own", "code")
@pytest.mark.parametrize("is_interrupted", [False, True])
@pytest.mark.parametrize(("steps", "own", "code"), WALKS.values(), ids=WALKS)
def test_a_walk_is_judged_by_its_last_commit(
    repository, monkeypatch, steps, own, code, is_interrupted
):
    monkeypatch.setenv("PKGUPDATE_BUILD", "true")
    monkeypatch.setenv("PATH", str(Path(program("kustomize")).parent), prepend=":")
    team = walked_copy(repository, steps, own)
    if is_interrupted:
        assert team.pkgupdate("update", "p", "--walk", "--max", "1").returncode == 0
    done = team.pkgupdate("update", "p", "--continue" if is_interrupted else "--walk")
    assert done.returncode == code, done.stdout + done.stderr
    assert ("broken-result" in done.stderr) is bool(code)
    assert team.git("log", "--format=%s").split() == ["step", "step", "own"]


def test_a_repair_during_a_stop_of_the_walk_counts(repository):
    team = walked_copy(repository, [LOW_LIMIT, UNRELATED], higher_request)
    assert team.pkgupdate("update", "p", "--walk", "--max", "1").returncode == 0
    team.commit("repair", {"p/web.yaml": team.read("p/web.yaml").replace("512Mi", "200Mi")})
    done = team.pkgupdate("update", "p", "--continue")
    assert done.returncode == 0, done.stderr


def test_a_broken_result_is_refused_in_a_merge_and_accepted_on_request(repository):
    team = walked_copy(repository, [LOW_LIMIT], higher_request)
    team.git("config", "branch.main.pkgupdate", "p")
    team.git("switch", "-qc", "other")
    team.commit("edit", {"p/own.txt": "x"})
    team.git("switch", "-q", "main")
    team.git("merge", "--no-ff", "--no-commit", "other")
    in_merge = team.pkgupdate("hook", "run", "pre-commit")
    assert in_merge.returncode == 3 and "broken-result" in in_merge.stderr
    assert team.git("status", "--porcelain") == "A  p/own.txt\n"

    team.git("commit", "-qm", "merge", "--no-verify")
    assert team.pkgupdate("update", "p", "--commit", "--dry-run").returncode == 3
    assert team.pkgupdate("update", "p", "--commit", "--no-fail-on-warning").returncode == 0
    assert "256Mi" in team.git("show", "HEAD:p/web.yaml")


FINDING = "cm.yaml gets a value of setters.yaml"
WITH_PRIVATE_VALUE = Report("update", notes=(NamedNote(Note.PRIVATE_VALUES_WRITTEN, FINDING),))
WITH_SECRET = Report("update", staging=Staging(problems=("db.yaml has a password",)))
WAIVING = VerdictRules(waivers=(WarningRule("private-value", "ignore"),))
EARLY_PLAN = Report("update", stored_verdict=UpdateVerdict((Reason("private-value", FINDING),)))
PRIVATE = "private-value-in-commit"
UPDATES = {
    "nothing private": (Report("update"), None, None),
    "a file that is only left out": (Report("update", staging=Staging(("a.yaml",))), None, None),
    "a secret": (WITH_SECRET, "secret-in-commit", "secret-in-commit"),
    "a private value": (WITH_PRIVATE_VALUE, PRIVATE, None),
    "a waived one": (replace(WITH_PRIVATE_VALUE, verdict_rules=WAIVING), None, None),
    "one in the plan of an early release": (EARLY_PLAN, PRIVATE, None),
    "a broken result": (Report("update", warnings=(INVALID,)), "broken-result", "broken-result"),
}


@pytest.mark.parametrize(("update", "in_a_job", "at_a_terminal"), UPDATES.values(), ids=UPDATES)
def test_a_person_can_allow_only_a_private_value(update, in_a_job, at_a_terminal):
    refusals = (gate.refusal(update) for gate in (CommitGate(), CommitGate(lambda _: True)))
    assert [refusal and refusal.code for refusal in refusals] == [in_a_job, at_a_terminal]


@pytest.mark.parametrize("answer", [True, False])
def test_one_question_names_the_private_values_of_all_packages(answer):
    questions = []

    def confirm(findings):
        questions.append(findings)
        return answer

    updates = [WITH_PRIVATE_VALUE, replace(WITH_PRIVATE_VALUE, directory="db"), Report("update")]
    assert CommitGate(confirm).is_confirmed(updates) is answer
    assert questions == [[f".: {FINDING}", f"db: {FINDING}"]]


def test_without_a_person_only_an_update_without_private_values_is_confirmed():
    assert CommitGate().is_confirmed([Report("update")])
    assert not CommitGate().is_confirmed([WITH_PRIVATE_VALUE])


@pytest.mark.parametrize(("resource", "is_refused"), [("Deployment/web", False), ("Job/db", True)])
def test_a_waiver_accepts_only_its_own_resource(resource, is_refused):
    rules = [
        WarningRule("build-failed", "warn"),
        WarningRule("invalid-combination", "warn", Target(resource)),
    ]
    assert bool(CommitGate().broken_refusal([checked([INVALID], rules)])) is is_refused


@pytest.mark.parametrize(
    ("update", "is_hidden"),
    [
        pytest.param(WITH_PRIVATE_VALUE, True, id="a private value"),
        pytest.param(Report("update", warnings=(INVALID,)), False, id="a broken result"),
        pytest.param(Report("update"), False, id="no refusal"),
    ],
)
def test_the_log_of_a_refused_commit_has_no_private_value(update, is_hidden):
    report = report_of({"a.yaml": "host: a\n"}, {"a.yaml": f"host: {VALUE}\n"})
    report = replace(report, masks=Masks(frozenset([VALUE])))
    shown = report_to_show(report, CommitGate().refusal(update))
    assert (VALUE not in str([item.decision for item in shown.items])) is is_hidden
