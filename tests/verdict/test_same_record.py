"""An update, a walk, a stored plan and a fleet record the same facts.

The tests go over the fields of the record, so a new fact is covered without a change here.
"""

import json
from concurrent.futures import ThreadPoolExecutor
from dataclasses import fields, replace
from importlib.resources import files
from pathlib import Path
from typing import TypeAliasType, get_args, get_origin, get_type_hints

import pytest

from pkgupdate.fleet import engine, updating
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.facts import Step, combine_steps, facts_of
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.record import PackageRecord, UpdateRecord
from pkgupdate.report import as_json
from pkgupdate.report.decision_json import decision_json
from pkgupdate.report.posted import posted_report
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.secrets.masks import Masks
from pkgupdate.verdict.notes import Note
from pkgupdate.verdict.versions import VersionStep
from tests.support.example import git
from tests.support.forks import POLICY, config_map

PRESENTATION = {
    *("command", "next_steps", "dry_run", "changelog", "standing", "steps", "versions"),
    *("way_on", "subject_prefix", "address", "shows_secrets", "newer_versions"),
    *("items", "totals", "private_edits"),  # compared as decisions
    *("verdict_rules", "stored_verdict"),  # compared as the verdict
}
ROLE = (
    "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: r\n"
    "rules:\n- apiGroups: ['']\n  resources: [secrets]\n  verbs: [%s]\n"
)
OLD_INGRESS = "apiVersion: extensions/v1beta1\nkind: Ingress\nmetadata:\n  name: web\n"
LFS_POINTER = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'0' * 64}\nsize 1\n"


@pytest.fixture
def package(fork):
    """A package with a subpackage, two releases behind. Each release gives other facts."""
    library = fork.upstream.parent / "library"
    git(library.parent, "init", "-q", "-b", "main", str(library))
    subpackages = []
    for number, tag in enumerate(("v1.0.0", "v1.1.0", "v2.0.0")):
        (library / "lib.yaml").write_text(config_map("lib", version=number))
        git(library, "add", "-A")
        git(library, "commit", "-qm", tag)
        git(library, "tag", tag)
        fork.ok("get", f"file://{library}/.git@{tag}", library.parent / tag / "lib")
        folder = library.parent / tag / "lib"
        subpackages.append({f"lib/{f.name}": f.read_text() for f in folder.glob("[!.]*")})
    old = {
        "a.yaml": config_map(a=1, b=1, c=1),
        "role.yaml": ROLE % "get",
        "kustomization.yaml": "resources: [a.yaml, role.yaml]\n",
    }
    start = fork.release(old | subpackages[0], "v1.0.0")
    middle = {"a.yaml": config_map(a=2, b=1, c=1), "role.yaml": ROLE % "get, list"}
    fork.release(middle | {"logo.png": LFS_POINTER} | subpackages[1], "v1.1.0")
    new = {"a.yaml": config_map(a=3, b=2, c=1), "ingress.yaml": OLD_INGRESS}
    fork.release(new | subpackages[2], "v2.0.0")
    policy = POLICY + "build: false\nonConflict: upstream\n"
    fork.get(start, {"a.yaml": config_map(a=1, b=5, c=5), "pkgupdate.yaml": policy})
    return fork


@pytest.fixture
def report_of(package, monkeypatch):
    """Run commands on the package, and return the report of the last one."""
    reports = []
    report_json, submit_updates = as_json.report_json, updating.submit_updates
    start = git(package.local, "rev-parse", "HEAD").strip()

    def record_printed(report, **options):
        reports.append(report)
        return report_json(report, **options)

    def record_submitted(batch, repository, prepared):
        reports.extend(update.report for update in prepared if update.order.fork.directory == "p")
        return submit_updates(batch, repository, prepared)

    def start_thread(stack, *_):
        return stack.enter_context(ThreadPoolExecutor(1)), lambda: 1

    monkeypatch.setattr(as_json, "report_json", record_printed)
    monkeypatch.setattr(updating, "submit_updates", record_submitted)
    monkeypatch.setattr(engine, "_start_local_pool", start_thread)
    Path("../fleet.yaml").write_text(
        "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\ngroups: [{name: all, target: v2.0.0}]\n"
        f"repositories: [{{url: 'file://{package.local}', packages: [p]}}]\n"
    )

    def run_commands(*commands):
        for command in commands:
            reports.clear()
            package.ok(*command.split(), "--format=json")
        git(package.local, "reset", "-q", "--hard", start)
        git(package.local, "clean", "-qfd")
        for ref in git(package.local, "branch", "--list", "pkgupdate/*").split():
            git(package.local, "branch", "-qD", ref)
        (report,) = reports
        return report

    return run_commands


def sample(hint):
    """Return a value of a type that is no field's default."""
    if isinstance(hint, TypeAliasType):
        return sample(hint.__value__)
    if get_origin(hint) is tuple:
        return (sample(get_args(hint)[0]),)
    if get_args(hint):
        return sample(get_args(hint)[0])
    if hint is Masks:  # a plan stores only the texts that it has; see test_masks_json.py
        return Masks(files=frozenset({"sample"}), public_names=frozenset({"sample"}))
    if hint is FileChange:
        return FileChange("sample", None, FileState.whole(FileKind.FILE, b""))
    if issubclass(hint, tuple):
        return hint(*map(sample, get_type_hints(hint).values()))
    return {str: "sample", int: 7, bool: True}[hint]


def samples_for_unset_facts(record_type, record, blank):
    return {
        name: sample(hint)
        for name, (hint, _) in facts_of(record_type).items()
        if getattr(record, name) == getattr(blank, name)
    }


def comparable_decision(item):
    # A fleet has no clone in which to look up who set a local value.
    decision = item.decision._replace(origin=None)
    if decision.is_whole:  # a walk does not add up the changed lines of its steps
        decision = decision._replace(note="")
    return json.dumps([decision_json(item._replace(decision=decision)), item.grant, item.summary])


def comparable(report):
    facts = {name: getattr(report, name) for name in facts_of(UpdateRecord)}
    for line in facts.pop("packages"):
        facts |= {f"{line.directory}:{name}": value for name, value in line._asdict().items()}
    facts["notes"] = {(note.name, note.package, str(note)) for note in report.notes}
    facts["changes"] = {
        (path, before and before.content, after and after.content)
        for path, before, after in report.changes
    }
    facts["decisions"] = set(map(comparable_decision, report.items))
    # A plan stores only those of the team's words that it shows, so their effect is compared.
    facts["masks"] = replace(report.masks, own_words=frozenset())
    facts["posted"] = set(map(comparable_decision, posted_report(report).items))
    facts["verdict"] = set(decide_verdict(report).reasons)
    return facts


FLEET = "fleet update --fleet ../fleet.yaml"
WAYS = {
    "walk": ["update p@v2.0.0 --walk"],
    "previewed walk": ["update p@v2.0.0 --walk --dry-run"],
    "stored plan": ["plan p@v2.0.0 -o ../plan.json", "apply ../plan.json"],
    "fleet": [FLEET],
    "walking fleet": [FLEET],
}


@pytest.mark.parametrize("way", WAYS)
def test_every_way_records_the_same_facts(way, report_of, monkeypatch):
    # A fact that this package does not give is planted in every plan.
    found = report_of("update p@v2.0.0 --dry-run")
    of_update = samples_for_unset_facts(UpdateRecord, found, UpdateRecord())
    of_package = samples_for_unset_facts(PackageRecord, found.packages[0], PackageRecord(*[""] * 5))
    del of_package["directory"]
    # `apply` and a fleet look at the repository again.
    del of_update["shares_folder"], of_update["follow_ups"]
    plain_record = Plan.record.fget

    def record_with_samples(plan):
        record = plain_record(plan)
        root, *subpackages = record.packages
        return replace(record, packages=(root._replace(**of_package), *subpackages), **of_update)

    monkeypatch.setattr(Plan, "record", property(record_with_samples))
    expected = comparable(report_of("update p@v2.0.0"))
    monkeypatch.setenv("PKGUPDATE_WALK", str("walk" in way).lower())  # a fleet has no such flag
    report = report_of(*WAYS[way])
    assert len(report.steps) == (2 if "walk" in way else 0)
    actual = comparable(report)
    if "walk" in way:  # it takes v1.1.0 too, and looks for that release's notes
        [skip] = (note for note in expected["notes"] if note[0] is Note.SKIPS_MINOR_VERSIONS)
        expected["notes"].remove(skip)
        [target] = expected[":missing_notes"]
        expected[":missing_notes"] = (target._replace(versions=("v1.1.0",)), target)
    assert actual.keys() == expected.keys()
    for name, value in expected.items():
        assert actual[name] == value, name


def test_a_report_has_no_fact_outside_the_record():
    assert {field.name for field in fields(Report)} - set(facts_of(UpdateRecord)) == PRESENTATION


@pytest.mark.parametrize("kind", ["UpdateReport", "UpdatePlan"])
def test_the_schemas_list_every_published_fact(kind):
    schema = json.loads(files("pkgupdate.report.schemas").joinpath(f"{kind}.json").read_text())
    for record_type, part in ((UpdateRecord, schema), (PackageRecord, schema["$defs"]["package"])):
        keys = {fact.key.partition(".")[0] for _, fact in facts_of(record_type).values()}
        assert keys - {""} <= part["properties"].keys()


def test_a_field_without_a_fact_is_refused():
    class Forgetful(UpdateRecord):
        links: tuple[str, ...] = ()

    with pytest.raises(TypeError, match="links must be annotated with a Fact"):
        facts_of(Forgetful)


def moving(old, new, **facts):
    package = PackageRecord("", "p", "repo", "/", "resource-merge", old, old * 2, new, new * 2)
    return UpdateRecord(packages=(package,), **facts)


def test_a_step_that_was_not_written_does_not_move_the_package():
    done, refused = Step(moving("v1", "v2"), True), Step(moving("v2", "v3"), False)
    assert combine_steps(UpdateRecord, [done, refused]) == moving("v1", "v2")
    assert combine_steps(UpdateRecord, [refused]) == moving("v2", "v2")


def test_the_steps_of_a_subpackage_join_unless_it_changes_its_repository():
    spans = [("v1", "v2"), ("v2", "v3"), ("a different repository", "v4")]
    steps = [Step(UpdateRecord(subpackage_steps=(VersionStep("lib", *s),)), True) for s in spans]
    joined = combine_steps(UpdateRecord, steps).subpackage_steps
    assert [(step.old, step.new) for step in joined] == [
        ("v1", "v3"),
        ("a different repository", "v4"),
    ]
