"""Every command in every format, with private values that do not look like passwords.

Invariant: Git never gets one, and an output shows one exactly where the manual says so.
"""

import re
import subprocess
from collections import defaultdict
from pathlib import Path

import pytest

from tests.support.helm_repository import helm_repository
from tests.support.help_formats import format_options
from tests.support.private_team import Team
from tests.support.registry_fixtures import programs
from tests.support.upstream_repo import Repo, config_map, git, kptfile

__all__ = ["programs"]
pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("programs")]

PAGE = Path(__file__).parents[2] / "docs" / "secrets-reference.md"
DEFAULTS = {"licence": "none", "registry": "quay.example.com/acme", "tenant": "nobody"}
OURS = {"licence": "Qx7Lm2Vb9Tz4Kw8Rn3Hd", "registry": "hub.wrenfield.example/payments"}
OURS["tenant"] = "larkspur"
WORDS = {"secret": [OURS["licence"]], "private": ["wrenfield", "payments", "larkspur"]}
PIPELINE = "pipeline:\n  mutators:\n  - {image: 'apply-setters:v0.2', configPath: setters.yaml}\n"
WORKLOAD = """\
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: <$tenant-NAME>
spec:
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
      - name: <$tenant>
        image: <$registry/NAME:VERSION>
        workingDir: /srv/VERSION
        env:
        - name: LICENCE
          value: <$licence>
        - name: SERVER
          value: <https://licences.example.com/$licence/VERSION>
"""
NEW = "p@v1.0.1"
RUNS = (
    ("status", "p", "-v"),
    ("outdated", "p"),
    ("diff", "p"),
    ("diff", NEW),
    ("blame", "p", "*"),
    ("eval", "p", "--dry-run", "--image=set-labels:v0.2", "team=web"),
    ("update", NEW, "--dry-run", "-v"),
    ("update", NEW, "q@v1.0.1", "--dry-run"),
    ("plan", NEW, "--output=../plan.json"),
    ("plan show", "../plan.json"),
    ("apply", "../plan.json", "--dry-run"),
)


def manifests(version, names, field):
    text = "".join(WORKLOAD.replace("NAME", name) for name in names).replace("VERSION", version)
    return re.sub("<(.*)>", lambda match: field(match[1]), text)


def with_setter(pattern):
    value = re.sub(r"\$(\w+)", lambda match: DEFAULTS[match[1]], pattern)
    return value + " # kpt-set: " + re.sub(r"\$(\w+)", r"${\1}", pattern)


def with_template(pattern):
    """Names are public here, since the base keeps them readable."""
    pattern = pattern.replace("$tenant", "main")
    return re.sub(r"\$(\w+)", r"{{ .Values.\1 }}", pattern)


@pytest.fixture
def team(source, keeps, tmp_path, run, monkeypatch):
    """Has the package `p` with private values and an edit that will collide, and a public `q`."""
    team = Team(tmp_path / "team", run, keeps)
    monkeypatch.chdir(team.folder)
    releases = {"v1.0.0": ("web", "old"), "v1.0.1": ("web", "sweeper")}
    with helm_repository(tmp_path) as charts:
        if source == "pipeline":
            team.upstream = Repo(tmp_path / "catalog")
            fetch_blueprint(team, team.upstream, releases)
            monkeypatch.setenv("PKGUPDATE_RENDER", "true")
        else:
            team.upstream = charts
            fetch_chart(team, charts, releases)
        for file in Path("p").glob("*.yaml"):
            file.write_text(file.read_text().replace("/srv/v1.0.0", "/srv/ours", 1))
        team.commit_own_work()
        yield team


def fetch_blueprint(team, catalog, releases):
    catalog.write({"Kptfile": kptfile("app", more=PIPELINE)})
    catalog.write({"setters.yaml": config_map("setters", **DEFAULTS)})
    for version, names in releases.items():
        catalog.commit({"app.yaml": manifests(version, names, with_setter)}, version)
    team.keep_out("p/*.yaml")
    for folder in "pq":
        assert team.run("get", f"{catalog.path}.git@v1.0.0", folder).code == 0
    Path("p/setters.yaml").write_text(config_map("setters", **OURS))
    for form in ("diff", "html"):
        preview = team.run("render", "p", "--dry-run", f"--format={form}")
        assert "app.yaml" in preview.out and "secret" not in kinds_in(preview.shown)
    assert team.run("render", "p").code == 0


def fetch_chart(team, charts, releases):
    for version, names in releases.items():
        charts.publish(version, manifests(version, names, with_template), repr(DEFAULTS))
    team.keep_out("private.yaml")
    team.keep_out("p/*.yaml")
    Path("private.yaml").write_text(repr(OURS))
    chart = f"--chart={charts.url}/app@v1.0.0"
    assert team.run("get", chart, "q").code == 0
    fetched = team.run("get", chart, "p", "--values=private.yaml", "--format=markdown")
    assert fetched.code == 0 and not kinds_in(fetched.out)


def kinds_in(text):
    return {kind for kind, words in WORDS.items() if any(word in text for word in words)}


def documented_rows():
    """Return the outputs of each row, and the kinds of value that they may show."""
    section = PAGE.read_text().split("## Private values in outputs")[1].split("\n## ")[0]
    for outputs, *cells in re.findall(r"(?m)^\| (`.*?) \| (.*?) \| (.*?) \|$", section):
        kinds = {kind for kind, cell in zip(WORDS, cells, strict=True) if cell != "hidden"}
        yield re.findall("`(.*?)`", outputs), kinds


def git_objects():
    objects = subprocess.check_output(["git", "cat-file", "--batch-all-objects", "--batch"])
    return objects.decode(errors="replace")


@pytest.mark.timeout(600)  # it runs every command in every format
@pytest.mark.matrix("source", "keeps")
@pytest.mark.parametrize("keeps", ["ignored", "vault"])
@pytest.mark.parametrize("source", ["pipeline", "chart"])
def test_private_values_appear_only_where_the_manual_says(team, source, keeps):
    allowed = {output: kinds for outputs, kinds in documented_rows() for output in outputs}
    shown, leaks = defaultdict(set), []

    def check(output, *words):
        outcome = team.run(*words)
        assert outcome.code == 0, (words, outcome.shown)
        text = outcome.out + outcome.details
        shown[output] |= kinds_in(text)
        for kind in kinds_in(text) - allowed[output]:
            lines = (line for line in text.split("\n") if kind in kinds_in(line))
            leaks.append((*words, next(lines)[:300]))
        assert not kinds_in(git_objects()), words

    def check_each_format(command, *words):
        for form in format_options(team.run(*command.split(), "--help").out):
            check(form[1] if form else "text", *command.split(), *words, *form)

    for words in RUNS:
        check_each_format(*words)
    check("--show-secrets", "update", NEW, "--dry-run", "--format=diff", "--show-secrets")
    check("text", "update", NEW, "--commit")
    assert "v1.0.1" in git(team.folder, "log", "-1", "--format=%s")
    check_each_format("choose", "p")
    assert not leaks, "\n".join(map(str, leaks))
    if keeps == "ignored":  # in an encrypted manifest, every private value is a secret
        for outputs, kinds in documented_rows():
            assert set().union(*(shown[output] for output in outputs)) == kinds, outputs


FAILING_SCRIPT = """\
apiVersion: fn.kpt.dev/v1alpha1
kind: StarlarkRun
metadata: {name: check, annotations: {config.kubernetes.io/local-config: "true"}}
source: |
  for item in ctx.resource_list["items"]:
    if "lark" in str(item.get("data", {}).get("tenant")):
      fail("refused: " + " ".join(item["data"].values()))
"""
SCRIPT_STEP = "  - {image: 'starlark:v0.4', configPath: check.yaml}\n"


@pytest.mark.matrix("source", "keeps")
@pytest.mark.parametrize("keeps", ["ignored", "vault"])
@pytest.mark.parametrize("source", ["pipeline", "chart"])
def test_a_failing_program_quotes_no_private_value(team, source, keeps):
    if source == "pipeline":
        pipeline = kptfile("app", more=PIPELINE + SCRIPT_STEP)
        team.upstream.commit({"Kptfile": pipeline, "check.yaml": FAILING_SCRIPT}, "v1.0.2")
    else:
        values = " ".join(f".Values.{key}" for key in OURS)
        refusal = f'{{{{ fail (cat "refused:" {values}) }}}}'
        team.upstream.publish("v1.0.2", refusal, repr(DEFAULTS))
    runs = [("update", "p@v1.0.2", f"--format={form}") for form in ("text", "markdown", "json")]
    runs.append(("plan", "p@v1.0.2", "--output=../plan.json"))
    if keeps == "vault":  # a job's clone has no ignored files
        runs.append(("bot",))
    for words in runs:
        outcome = team.run(*words)
        assert outcome.code != 0 and "refused:" in outcome.shown, (words, outcome.shown)
        assert not kinds_in(outcome.shown), (words, outcome.shown)
