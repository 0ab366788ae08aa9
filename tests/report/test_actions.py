"""The list "Before you merge" has one true item for each cause."""

import random
from dataclasses import replace

import pytest

from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.report.display import cut_around_difference
from pkgupdate.report.text import render_text
from pkgupdate.report.warnings import read_warning, warning_json
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.rules import VerdictRules
from tests.package.checks.routine.support import structural_changes
from tests.package.support import merge
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.forks import Fork
from tests.support.reports import PACKAGE, actions, deployment, report_of, unfolded


def report_with_warnings(old, new, local=None):
    return report_of(old, new, local, warnings=merge(old, new, local or old).warnings)


def controller(kind, account, secret, image="example.com/web:1.0"):
    return (
        f"apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: {account}\n---\n"
        f"apiVersion: apps/v1\nkind: {kind}\nmetadata:\n  name: web\nspec:\n  template:\n"
        f"    spec:\n      serviceAccountName: {account}\n      containers:\n      - name: main\n"
        f"        image: {image}\n        env:\n        - name: TOKEN\n"
        f"          valueFrom: {{secretKeyRef: {{name: {secret}, key: token}}}}\n"
    )


OLD = controller("StatefulSet", "old", "cloud")
NEW = controller("Deployment", "new", "cloud-v2")
MINE = controller("StatefulSet", "old", "mine", "example.com/web:1.0-mine")


def test_a_replaced_resource_is_one_item_that_names_the_edits():
    report = report_with_warnings(*({"a.yaml": text} for text in (OLD, NEW, MINE)))
    replaced, *others = actions(report)
    assert "may replace StatefulSet `web`, but lacks your edits to `image`, `env TOKEN`" in replaced
    assert not any("StatefulSet" in line for line in others)
    assert any("`cloud-v2` instead of `mine`" in line for line in others)
    stored = [read_warning(warning_json(w, is_stored=True)) for w in report.warnings]
    assert stored == list(report.warnings)


@pytest.mark.parametrize("has_other_user", [False, True])
def test_an_account_is_kept_only_for_a_resource_that_stays(
    tmp_path,
    run,  # noqa: F811
    monkeypatch,
    has_other_user,
):
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"a.yaml": OLD}, "v1")
    fork.release({"a.yaml": NEW}, "v2")
    fork.edit({"a.yaml": OLD})
    fork.ok("adopt", "p", fork.address)
    other = MINE.partition("---\n")[2].replace("name: web", "name: cron")
    fork.edit({"a.yaml": MINE + (f"---\n{other}" if has_other_user else "")})
    shown = fork.ok("update", "p@v2", "--format=markdown").partition("<details>")[0]
    assert "removes ServiceAccount `old`" in shown
    assert ("Keep it in the cluster" in shown) == has_other_user


def test_the_terminal_names_a_needed_secret_too():
    report = report_of({"a.yaml": OLD}, {"a.yaml": OLD.replace("cloud", "cloud-v2")})
    assert "now needs the Secret `cloud-v2`" in " ".join(render_text(report).split())


def test_a_deleted_container_is_described_by_what_upstream_changes():
    sidecar = "      - name: proxy\n        image: example.com/proxy:1\n"
    old = {"w.yaml": deployment() + sidecar}
    new = {"w.yaml": deployment() + sidecar + "        args: [--quiet]\n"}
    item = actions(report_of(old, new, {"w.yaml": deployment()}))[0]
    assert "upstream adds `args:" in item and "--quiet" in item and "{" not in item


def test_a_new_major_version_of_an_image_says_what_to_check():
    old, new = deployment(), deployment(image="example.com/web:2.0")
    findings = structural_changes(*(split_manifests("w.yaml", text) for text in (old, new)))
    facts = {"review_reasons": tuple(findings), "verdict_rules": VerdictRules(is_strict=True)}
    item = actions(replace(report_of({"w.yaml": old}, {"w.yaml": new}), **facts))[0]
    assert "`web` v1 → v2" in item and "read the image's release notes" in item


def test_a_kind_without_a_successor_is_to_be_deleted():
    policy = "apiVersion: policy/v1beta1\nkind: PodSecurityPolicy\nmetadata:\n  name: p\n"
    old = {"w.yaml": deployment()}
    assert (
        "no successor: delete it" in actions(report_with_warnings(old, old | {"p.yaml": policy}))[0]
    )


@pytest.mark.parametrize(("value", "warns"), [("File", True), ("ReadWriteOnceWithFSType", False)])
def test_a_csi_driver_cannot_change_its_group_policy_on_older_clusters(value, warns):
    old = "apiVersion: storage.k8s.io/v1\nkind: CSIDriver\nmetadata:\n  name: d\nspec:\n  a: 1\n"
    report = report_with_warnings({"d.yaml": old}, {"d.yaml": f"{old}  fsGroupPolicy: {value}\n"})
    assert ("immutable before Kubernetes 1.29" in unfolded(report)) == warns


@pytest.mark.parametrize("is_edited", [False, True])
def test_a_duplicate_key_hides_only_the_fields_of_its_own_resource(is_edited):
    def file(port, name="main"):
        twice = deployment("twice", port=port).replace("name: main", f"name: {name}")
        return {"a.yaml": f"{twice}        args: []\n---\n{deployment(args=f'--port={port}')}"}

    shown = unfolded(report_of(file(80), file(81), file(80, "mine" if is_edited else "main")))
    assert "`--port=80` → `81`" in shown
    assert "the key 'args' is given twice, at line 14" in shown


def test_a_clipped_list_shows_the_item_that_was_added():
    generator = random.Random(1)
    for _ in range(300):
        items = [f'"^{"k" * generator.randint(2, 12)}{n}.*"' for n in range(12)]
        longer = items.copy()
        longer.insert(generator.randint(0, len(items)), '"^lxc.*"')
        old, new = (f"interfaces: [{', '.join(side)}]" for side in (items, longer))
        assert "lxc" in cut_around_difference(old, new, 80)[1], new


@pytest.mark.parametrize("is_held", [False, True])
def test_an_image_that_a_build_holds_is_one_item(is_held):
    note = NamedNote(Note.OVERLAY_HIDES_IMAGE, "the build of prod hides upstream's change to it")
    held = review_finding(ReasonName.HELD_IMAGE, "the build of prod keeps web:1.0")
    report = report_of({"w.yaml": deployment()}, {"w.yaml": deployment(args="--b")}, notes=[note])
    items = actions(replace(report, review_reasons=(held,) * is_held))
    assert sum("build of prod" in item for item in items) == 1


@pytest.mark.parametrize(("label", "is_kept"), [("app", False), ("name", True)])
def test_nobody_is_told_to_repeat_a_change_to_a_selector(label, is_kept):
    def workload(kind, label, tag):
        text = deployment(image=f"example.com/web:{tag}").replace("Deployment", kind)
        selector = f"  selector: {{matchLabels: {{{label}: web}}}}\n  template:\n"
        return {"w.yaml": text.replace("  template:\n", selector)}

    old, new = workload("Deployment", "app", "1.0"), workload("Deployment", label, "1.1")
    report = report_with_warnings(old, new, workload("StatefulSet", "app", "1.0"))
    (item,) = (line for line in actions(report) if "may replace" in line)
    assert "`image` (now `example.com/web:1.1`)" in item
    assert ("Keep your selector" in item) == is_kept


def test_a_downgrade_is_the_first_action_and_asks_for_no_notes():
    notes = [NamedNote(Note.DOWNGRADE, "this downgrades from main to v2.0.0")]
    versions = ({"w.yaml": deployment(args=f"--a={n}")} for n in (1, 2, 3))
    items = actions(report_of(*versions, notes=notes))
    assert items[0].startswith("- **Prefer a later release")
    assert not any("release notes" in item for item in items)


@pytest.mark.parametrize(
    ("ports", "has_remedy"), [("81", True), ("80}, {containerPort: 81", False)]
)
def test_a_port_that_is_gone_has_a_remedy(ports, has_remedy):
    versions = (split_manifests("w.yaml", deployment(port=port)) for port in (80, ports))
    (finding,) = structural_changes(*versions)
    assert ("old port" in finding.hint) == has_remedy


def test_a_report_on_several_packages_has_the_remedies_too(tmp_path, run, monkeypatch):  # noqa: F811
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    fork.release({"a.yaml": deployment()}, "v1.0.0")
    fork.release({"a.yaml": deployment(port=81)}, "v1.0.1")
    fork.ok("get", f"{fork.address}@v1.0.0", "q")
    fork.get("v1.0.0")
    text = fork.ok("update", "p@v1.0.1", "q@v1.0.1", "--format=markdown")
    assert "Adapt what uses the old port" in text.partition("<details")[0]


@pytest.mark.parametrize(("version", "is_asked"), [("v2.0.0", True), ("v1.0.1", False)])
def test_a_review_names_the_changed_crds_that_the_copy_lacks(version, is_asked):
    head = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
    old, new = (
        {
            "w.yaml": deployment(image=f"example.com/web:{n}"),
            "c.yaml": f"{head}metadata:\n  name: pools.example.com\nspec:\n  a: {n}\n",
        }
        for n in (1, 2)
    )
    package = PACKAGE._replace(to_ref=version)
    text = unfolded(report_of(old, new, {"w.yaml": old["w.yaml"]}, package=package))
    assert ("1 CRD that this package lacks: `pools`" in text) == is_asked
