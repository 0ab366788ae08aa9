"""A program that shares no code with the merge judges whether a `clean` update kept the promise."""

import csv
import json
import random
import shutil
from fnmatch import fnmatchcase
from pathlib import Path

import pytest

from pkgupdate.merge.decisions import Mark
from pkgupdate.planning import late_edits
from pkgupdate.planning.on_disk import apply_plan
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.report.report import report_plan
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.verdict.reasons import ReasonName
from tests.planning.merge_cases import CASES, NAMES, Catalog, Copy
from tests.support.audit import audit
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.forks import config_map
from tests.support.seeds import seeds
from tests.support.upstream_repo import git

__all__ = ["fork", "isolated_home", "run"]
pytestmark = pytest.mark.slow

TABLE = (CASES.parent / "expected-departures.tsv").read_text().splitlines()
EXPECTED = list(csv.DictReader(TABLE, delimiter="\t"))


def unexpected(case, *folders):
    """Return the departures that no row of the table allows."""
    rows = [row for row in EXPECTED if fnmatchcase(case, row["case"])]

    def is_expected(departure):
        where = " ".join(departure.where)
        return any(
            departure.word in r["word"].split() and fnmatchcase(where, r["where"]) for r in rows
        )

    departures = (departure for departure in audit(*folders) if departure.word != "deleted")
    return [departure for departure in departures if not is_expected(departure)]


def test_each_expected_departure_names_its_exception():
    assert all(row["exception"] for row in EXPECTED)
    generated = ["generated/preferNewer", "generated/stamped"]
    assert all(any(fnmatchcase(n, row["case"]) for n in [*NAMES, *generated]) for row in EXPECTED)


@pytest.fixture(scope="module")
def catalog(tmp_path_factory):
    folder = tmp_path_factory.mktemp("audit")
    with Repositories(RunOptions(cache_dir=folder / "cache")) as repositories:
        catalog = Catalog(folder, repositories)
        for repo, tags in ((catalog.repo, "v1.0.0 v1.0.1"), (catalog.world.catalog, "v1 v2")):
            for tag in tags.split():
                git(repo.path, "worktree", "add", "--quiet", "--detach", str(folder / tag), tag)
        catalog.folder = folder
        yield catalog


def audit_case(name, catalog, tmp_path):
    copy = Copy(catalog, name, tmp_path / "result")
    copy.edit()
    local = shutil.copytree(copy.root, tmp_path / "local", symlinks=True)
    plan = copy.plan()
    places = (place for decision in plan.decisions for place in decision.places)
    assert [place.key for place in places if Mark.BREAKS_PROMISE in place.marks] == []
    reasons = decide_verdict(report_plan("update", plan)).names
    # The tags of the package cases are `v1` and `v2`.
    if set(reasons) - {ReasonName.MAJOR_VERSION}:
        return []
    apply_plan(plan)
    tags = plan.packages[0].from_ref, plan.packages[0].to_ref
    inner = Path(name).name if name.startswith("packages/") else f"all/{name}"
    return unexpected(name, *(catalog.folder / tag / inner for tag in tags), local, copy.root)


@pytest.mark.parametrize("name", [name for name in NAMES if name.startswith("packages/")])
def test_a_clean_package_case_keeps_the_promise(name, catalog, tmp_path):
    assert not "\n".join(map(str, audit_case(name, catalog, tmp_path)))


@pytest.mark.sweep(40)
@pytest.mark.parametrize("name", [name for name in NAMES if not name.startswith("packages/")])
def test_a_clean_merge_case_keeps_the_promise(name, catalog, tmp_path):
    assert not "\n".join(map(str, audit_case(name, catalog, tmp_path)))


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


def audit_update(fork, tmp_path, case, versions, *options, protect=()):
    """Return the verdict, and what the audit finds. versions: the files of the three sides."""
    original, upstream, local = versions
    fork.release(original, "v1.4.0")
    fork.get("v1.4.0", dict.fromkeys(original.keys() - local.keys()) | local)
    fork.release(dict.fromkeys(original.keys() - upstream.keys()) | upstream, "v1.4.1")
    for words in protect:
        fork.ok("protect", "--package", "p", "--", *words.split())
    fork.edit({})
    folders = [write(tmp_path / "original", original), write(tmp_path / "upstream", upstream)]
    folders.append(shutil.copytree(fork.local / "p", tmp_path / "edited"))
    report = json.loads(fork.ok("update", "p@v1.4.1", "--format=json", *options))
    return report["verdict"]["status"], unexpected(case, *folders, fork.local / "p")


START = {"image": "1.26.2", "replicas": "1", "--level": "1", "--port": "80", "--zone": "a"}
OTHERS = {
    "image": ["1.26.0", "1.26.5", "1.29.4", "1.29.6", "1.33.0"],
    "replicas": ["2", "3"],
    "--level": ["2", "3", None],
    "--port": ["81", "82", None],
    "--zone": ["b", None],
    "--new": ["x", "y"],
}


def deployment(name, values):
    flags = "".join(f"        - {k}={v}\n" for k, v in values.items() if k[0] == "-" and v)
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\nspec:\n"
        f"  replicas: {values['replicas']}\n  template:\n    spec:\n      containers:\n"
        f"      - name: main\n        image: example.org/scaler:{values['image']}\n"
        f"        args:\n        - serve\n{flags}"
    )


def edited(chance):
    keys = chance.sample(sorted(OTHERS), chance.randint(1, 2))
    return START | {key: chance.choice(OTHERS[key]) for key in keys}


@pytest.mark.parametrize("seed", seeds(60, default=5))
def test_a_protection_withholds_only_what_it_names(seed, fork, tmp_path):
    chance = random.Random(seed)
    values = [START, edited(chance), edited(chance)]
    field = chance.choice([key for key in START if key != "image" and values[2][key]])
    values[1][field] = chance.choice(OTHERS[field])
    versions = [{"web.yaml": deployment("web", v), "a.yaml": config_map(a="b")} for v in values]
    is_deleted = chance.random() < 0.25
    if is_deleted:
        del versions[1]["web.yaml"]
    words = f"Deployment web {'args ' if field[0] == '-' else ''}{field}"
    status, departures = audit_update(fork, tmp_path, "generated", versions, protect=[words])
    own = f"{field}={values[2][field]}" if field[0] == "-" else f"{field}: {values[2][field]}"
    assert f" {own}\n" in fork.read("web.yaml")
    if is_deleted:
        assert status == "review"
    elif status == "clean":
        assert {(d.word, d.where[-1].strip("[=]")) for d in departures} <= {("withheld", field)}


@pytest.mark.parametrize("seed", seeds(30, default=6))
def test_prefer_newer_replaces_no_minor_version_in_silence(seed, fork, tmp_path):
    chance = random.Random(seed)
    theirs, ours = chance.sample(OTHERS["image"][1:], 2)
    values = [START, edited(chance) | {"image": theirs}, START | {"image": ours}]
    versions = [{"web.yaml": deployment("web", each)} for each in values]
    case = "generated/preferNewer"
    status, departures = audit_update(fork, tmp_path, case, versions, "--prefer-newer")
    assert f"scaler:{max(theirs, ours)}\n" in fork.read("web.yaml")
    loses_choice = theirs > ours and ours[:4] not in (START["image"][:4], theirs[:4])
    assert (status, departures) == ("review" if loses_choice else "clean", [])


FORKS_VALUES = {
    "image": ["{repository: example.org/relay, tag: 1.4.0}", "{repository: acme/own, tag: 1.4.0}"],
    "plugins": ["{image: 'acme/plugins:1.4.0'}", "{image: 'example.org/plugins:1.4.0'}"],
    "dataFormat": ["1.4.0", "v1.4.0"],
    "backup": ["{image: {repository: acme/backup, tag: 1.4.0}}"],
}
STAMPED_VALUES = {
    "image": "{repository: example.org/relay, tag: ''}",
    "plugins": "{image: ''}",
    "dataFormat": "''",
    "backup": "{image: {repository: '', tag: ''}}",
}


def stamped_chart(number, values):
    return {
        "Chart.yaml": f"apiVersion: v2\nname: relay\nversion: {number}\nappVersion: {number}\n",
        "values.yaml": "".join(f"{key}: {value}\n" for key, value in values.items()),
    }


@pytest.mark.parametrize("seed", seeds(20, default=4))
def test_a_stamped_chart_bumps_only_its_own_numbers(seed, fork, tmp_path):
    chance = random.Random(seed)
    edits = {key: chance.choice(FORKS_VALUES[key]) for key in chance.sample([*FORKS_VALUES], 2)}
    versions = [
        stamped_chart("0.0.0", STAMPED_VALUES),
        stamped_chart("0.0.0", STAMPED_VALUES | {"port": "80"}),
        stamped_chart("1.4.0", STAMPED_VALUES | edits),
    ]
    _, departures = audit_update(fork, tmp_path, "generated/stamped", versions, "--no-build")
    assert departures == []
    assert "version: 1.4.1\n" in fork.read("Chart.yaml")
    assert "acme/own, tag: 1.4.1" not in fork.read("values.yaml")
    assert "relay, tag: 1.4.0" not in fork.read("values.yaml")


def test_the_audit_finds_a_value_that_is_rewritten_after_the_merge(fork, tmp_path, monkeypatch):
    checked_plan = late_edits.LateEdits.checked_plan

    def rewriting(self, **options):
        plan = checked_plan(self, **options)
        for index, (_, _, after) in enumerate(plan.changes):
            content = after.content.replace(b"size: mine", b"size: other")
            plan.changes[index] = plan.changes[index]._replace(
                after=after.whole(after.kind, content)
            )
        return plan

    monkeypatch.setattr(late_edits.LateEdits, "checked_plan", rewriting)
    sides = [("old", "a"), ("old", "b"), ("mine", "a")]
    versions = [{"a.yaml": config_map(size=size, mode=mode)} for size, mode in sides]
    status, departures = audit_update(fork, tmp_path, "generated", versions)
    assert status == "clean"
    assert [(d.word, d.where[-1]) for d in departures] == [("replaced", "size")]
