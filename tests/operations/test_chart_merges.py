"""The merge of two renders of a chart is Helm's render of the merged values, with all edits."""

import os
import random
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.forks import config_map
from tests.support.merging_user import Follower, try_git
from tests.support.seeds import full_only, seeds
from tests.support.upstream_repo import write_files
from tests.support.web_server import web_server

pytestmark = pytest.mark.slow

VALUES = {"size": "small", "zone": "east", "db": False, "cache": False}
SECRET = """\
{{ if .Values.NAME }}
{{ $password := randAlphaNum 16 }}
apiVersion: v1
kind: Secret
metadata:
  name: NAME
  labels:
    chart: v{{ .Chart.Version }}
stringData:
  password: p{{ $password }}
{{ end }}
"""
WEB = """\
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: {{ .Release.Namespace }}
  annotations:
    checksum/values: h{{ toJson .Values | sha256sum }}
data:
  size: {{ .Values.size }}
  chart: v{{ .Chart.Version }}
  zone: {{ .Values.zone }}
  own: default
  other: default
  memory: {{ eq .Chart.Version "1.0.0" | ternary "2Gi" "4Gi" }}
"""


class Chart:
    """The package `p`, with its values in `values.yaml`."""

    def __init__(self, fork, folder, web):
        self.fork, self.web = fork, web
        templates = {f"templates/{n}.yaml": SECRET.replace("NAME", n) for n in ("db", "cache")}
        for number in (1, 2, 3):
            chart = f"apiVersion: v2\nname: app\nversion: {number}.0.0\n"
            new = (
                {"templates/new.yaml": config_map("new", k="{{ .Values.size }}")}
                if number > 1
                else {}
            )
            write_files(
                folder, {"Chart.yaml": chart, "templates/web.yaml": WEB, **templates, **new}
            )
            self.helm("package", folder, "-d", web.folder)
        self.helm("repo", "index", web.folder)
        self.set_values(**VALUES)
        fork.ok("get", "--chart", f"{web.url}/app@1.0.0", "p", "--values", "values.yaml")
        fork.ok("git", "enable")
        fork.edit({})

    def helm(self, *words):
        return subprocess.run([program("helm"), *words], check=True, capture_output=True).stdout

    def set_values(self, **changes):
        file = Path("values.yaml")
        values = (yaml.safe_load(file.read_text()) if file.exists() else {}) | changes
        file.write_text("\n#\n#\n".join(f"{k}: {str(values[k]).lower()}" for k in VALUES) + "\n")

    def branch(self, name, version=1, options=(), edit=None, **values):
        """Commit a render on a new branch, and return its passwords."""
        git(self.fork.local, "switch", "-qc", name, "main")
        self.set_values(**values)
        self.fork.ok("update", f"p@{version}.0.0", *options)
        web = self.fork.read("web.yaml").replace(f"{edit}: default", f"{edit}: edited")
        self.fork.edit({"web.yaml": web})
        return self.passwords()

    def resources(self):
        documents = (yaml.safe_load(file.read_text()) for file in Path("p").glob("*.yaml"))
        return {document["metadata"]["name"]: document for document in documents}

    def passwords(self):
        secrets = (r for r in self.resources().items() if r[1]["kind"] == "Secret")
        return {name: secret["stringData"]["password"] for name, secret in secrets}

    def assert_is_rendered(self, version, passwords, edits=(), namespace="default"):
        archive = self.web.folder / f"app-{version}.0.0.tgz"
        output = self.helm("template", "app", archive, "-f", "values.yaml", "-n", namespace)
        expected = {r["metadata"]["name"]: r for r in yaml.safe_load_all(output) if r}
        for name, password in passwords.items():
            expected[name]["stringData"]["password"] = password
        expected["web"]["data"] |= dict.fromkeys(edits, "edited")
        assert self.resources() == expected
        self.fork.ok("check", "--fail-on-warning")
        status = git(self.fork.local, "status", "-s")
        self.fork.ok("update", "p", "--allow-dirty")
        assert git(self.fork.local, "status", "-s") == status


@pytest.fixture
def chart(fork, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(Path(program("helm")).parent), prepend=os.pathsep)
    for name in ("HELM_CONFIG_HOME", "HELM_CACHE_HOME", "HELM_DATA_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    with web_server(tmp_path / "web") as web:
        yield Chart(fork, tmp_path / "app", web)


@pytest.fixture
def user(fork, monkeypatch):
    return Follower(fork.run, monkeypatch)


def resolve_offline(fork, monkeypatch):
    with monkeypatch.context() as offline:
        offline.setenv("PKGUPDATE_OFFLINE", "true")
        return fork.run("resolve")


@pytest.mark.parametrize("seed", seeds(48, default=3))
def test_generated_branches(chart, fork, user, seed, monkeypatch):
    rng = random.Random(seed)
    if seed // 3 % 2:
        monkeypatch.setenv("PATH", str(Path(program("git")).parent), prepend=os.pathsep)
    versions = rng.choices([1, 2, 3], k=2)
    theirs = rng.choice([{"db": True}, {"zone": "west"}, {"zone": "west", "db": True}])
    ours = rng.choice([{"size": "large"}, {"cache": True}, {"db": True}, *[{}] * (versions[1] > 1)])
    their_passwords = chart.branch("other", versions[0], edit="other", **theirs)
    our_passwords = chart.branch("own", versions[1], edit="own", **ours)
    command = ("merge", "rebase", "cherry-pick")[seed % 3]
    user.answer = rng.choice("lu")
    assert try_git(command, "other")[0]

    if interruption := rng.choice([None, "skip", "offline"]):
        with monkeypatch.context() as first_try:
            first_try.setenv("PKGUPDATE_OFFLINE", str(interruption == "offline"))
            first_try.setattr(user, "answer", "s")
            fork.run("resolve")
        user.questions.clear()
    user.git(*user.resolve())

    passwords = [their_passwords, our_passwords][:: 1 if user.answer == "l" else -1]
    chart.assert_is_rendered(max(versions), passwords[0] | passwords[1], ("own", "other"))
    assert len(user.questions) == len(their_passwords.keys() & our_passwords.keys())
    assert not git(fork.local, "status", "-s")


@pytest.mark.parametrize("seed", seeds(8, default=1))
def test_earlier_edit_is_asked_about_if_only_one_update_kept_it(chart, fork, user, seed):
    keep, overwrite = "--keep-local", "--accept-upstream"
    pairs = [(overwrite, keep), (keep, overwrite), (keep, keep), (overwrite, overwrite)]
    theirs, ours = pairs[seed % 4]
    versions = random.Random(seed).choice([(2, 3), (3, 2), (3, 3)])
    fork.edit({"web.yaml": fork.read("web.yaml").replace("2Gi", "edited")})
    chart.branch("other", versions[0], [theirs], zone="west")
    chart.branch("own", versions[1], [ours], size="large")
    user.answer, chosen = [("l", ours), ("u", theirs)][seed // 4]
    user.git("merge", "other")
    chart.assert_is_rendered(3, {}, edits=["memory"] if chosen == keep else [])
    assert len(user.questions) == (theirs != ours)


def start_at(chart, fork, version, **values):
    chart.branch("start", version, **values)
    git(fork.local, "branch", "-f", "main", "start")


@pytest.mark.parametrize("answer", ["l", *full_only("u")])
def test_question_about_a_file_that_one_render_deleted_shows_the_earlier_edit(
    chart, fork, user, answer
):
    start_at(chart, fork, 1, db=True)
    passwords = chart.passwords()
    git(fork.local, "switch", "-q", "main")
    fork.edit({"db.yaml": fork.read("db.yaml").replace("chart: v1.0.0", "chart: edited")})
    chart.branch("other", 2, ["--on-conflict=upstream"], db=False, zone="west")
    chart.branch("own", 3, ["--on-conflict=local"], db=False, size="large")
    user.answer = answer
    user.git("merge", "other")
    (question,) = user.questions
    assert "+    chart: edited" in question
    assert passwords["db"] not in question
    assert chart.passwords() == (passwords if answer == "l" else {})


def test_rollback_beside_new_values_is_kept(chart, fork, user):
    start_at(chart, fork, 2)
    chart.branch("other", 1)
    chart.branch("own", 2, size="large")
    user.git("merge", "other")
    chart.assert_is_rendered(1, {})
    assert not user.questions


def test_rotated_password_beside_new_values_is_kept(chart, fork, user):
    start_at(chart, fork, 1, db=True)
    passwords = chart.branch("other", options=["--rotate"])
    chart.branch("own", size="large")
    user.git("merge", "other")
    chart.assert_is_rendered(1, passwords)
    assert not user.questions


def test_new_address_beside_new_values_is_rendered(chart, fork, user):
    passwords = chart.branch("other", db=True)
    git(fork.local, "switch", "-q", "main")
    write_files(
        chart.web.folder / "mirror", {f.name: f.read_bytes() for f in chart.web.folder.glob("*.*")}
    )
    git(fork.local, "switch", "-qc", "own")
    fork.edit({"Kptfile": fork.read("Kptfile").replace("/app", "/mirror/app")})
    fork.ok("update", "p", "--commit")
    user.git("merge", "other")
    chart.assert_is_rendered(1, passwords)
    assert not user.questions and "/mirror/" in fork.read("Kptfile")


def test_values_files_that_each_branch_added_are_both_rendered(chart, fork, user):
    for branch, values in (("other", "zone: west\n"), ("own", "size: large\n")):
        Path(f"{branch}.yaml").write_text(values)
        chart.branch(branch, options=["--values=values.yaml", f"--values={branch}.yaml"])
    user.git("merge", "other")
    assert "zone: west" in fork.read("web.yaml") and "size: large" in fork.read("web.yaml")
    assert "other.yaml" in fork.read("Kptfile") and not user.questions


def test_colliding_options_are_asked_about(chart, user):
    chart.branch("other", 2, options=["--namespace=theirs"])
    chart.branch("own", 2, options=["--namespace=ours"])
    user.answer = "u"
    user.git("merge", "other")
    chart.assert_is_rendered(2, {}, namespace="theirs")
    assert len(user.questions) == 1


def test_untracked_file_of_an_uncommitted_render_is_named(chart, fork, user):
    chart.branch("other", 2)
    git(fork.local, "switch", "-q", "main")
    chart.set_values(db=True)
    fork.ok("update", "p")
    passwords = chart.passwords()
    try_git("merge", "--autostash", "other")
    refused = " ".join(fork.run("resolve").err.split())
    assert "p/db.yaml has secrets" in refused and "git add" not in refused
    git(fork.local, "add", "p/db.yaml")  # this team commits its passwords on purpose
    user.resolve()
    chart.assert_is_rendered(2, passwords)


def test_colliding_values_are_the_only_question(chart, user):
    chart.branch("other", size="medium")
    chart.branch("own", 2, size="large")
    user.answer = "u"
    user.git("merge", "other")
    assert len(user.questions) == 1 and "values.yaml" in user.questions[0]
    assert "medium" in Path("values.yaml").read_text()
    chart.assert_is_rendered(2, {})


def test_option_of_the_earlier_version_is_rendered_and_draft_values_are_not(chart, fork, user):
    chart.branch("other", options=["--namespace=shop"])
    chart.branch("own", 2)
    chart.set_values(size="draft")
    user.git("merge", "other")
    assert git(fork.local, "status", "-s") == " M values.yaml\n"
    git(fork.local, "restore", "values.yaml")
    chart.assert_is_rendered(2, {}, namespace="shop")


def test_without_a_render_nothing_is_removed_and_the_commit_is_blocked(
    chart, fork, user, monkeypatch
):
    passwords = chart.branch("other", db=True)
    chart.branch("own", 2)
    try_git("merge", "other")
    assert fork.run("hook", "run", "pre-commit", "--fix").code == 1
    assert "chart: v1.0.0" in fork.read("db.yaml")  # hooks never render
    done = resolve_offline(fork, monkeypatch)
    assert "cannot be rendered" in done.err and chart.passwords() == passwords
    status, output = try_git("commit", "--no-edit")
    assert status and "chart-not-rendered" in output and "--no-verify" in output
    git(fork.local, "commit", "--no-edit", "--no-verify")
    checked = fork.run("check")
    assert checked.code == 1 and "chart-not-rendered" in checked.out
    fork.ok("check", "--fix")
    chart.assert_is_rendered(2, passwords)


def test_new_ignored_file_with_a_generated_password_stays_out_of_git(chart, fork):
    Path(".gitignore").write_text("db.yaml\nnew.yaml\n")
    fork.edit({})
    chart.set_values(db=True)
    report = fork.ok("update", "p@2.0.0", "--commit")
    shown = " ".join(report.split())
    assert "have private values, and are left out of Git, which ignores them: db.yaml." in shown
    assert "`git add --force -- p/new.yaml`" in shown and "not-applied" in shown
    assert not git(fork.local, "ls-files", "p/db.yaml", "p/new.yaml")
    assert chart.passwords().keys() == {"db"}


def test_values_that_moved_with_the_package_need_no_render(chart, fork, user):
    chart.branch("colleague", version=2)
    git(fork.local, "switch", "-q", "main")
    Path("infra").mkdir()
    git(fork.local, "mv", "p", "values.yaml", "infra")
    git(fork.local, "commit", "-m", "move")
    user.git("merge", "colleague")
    assert Path("infra/p/new.yaml").exists() and "warning" not in user.output
