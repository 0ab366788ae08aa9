"""A change is described the same way whether or not its file needs a merge, at any file size."""

import random

import pytest

from pkgupdate.merge.decisions import Kind
from pkgupdate.report import detail
from pkgupdate.report.brief import Names, summarize_change
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import make_report
from tests.package.support import merge
from tests.support.forks import config_map

UNRELATED = config_map("unrelated", a=1)
COMMENTED = config_map("unrelated", a="1 # ours")


def deployment(name, tag=1, arguments=("--a",), has_probe=True):
    probe = "        livenessProbe: {tcpSocket: {port: 80}}\n" * has_probe
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: {name}\nspec:\n  template:\n"
        f"    spec:\n      containers:\n      - name: main\n        image: {name}:1.{tag}\n"
        f"        args: [{', '.join(arguments)}]\n{probe}"
    )


def role(verbs):
    return (
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: r\n"
        f"rules:\n- apiGroups: ['']\n  resources: [pods]\n  verbs: [{', '.join(verbs)}]\n"
    )


def crd(name, fields, served="true", padding=1):
    properties = "".join(
        f"          f{n}:\n            description: {'word ' * padding}\n            type: string\n"
        for n in range(fields)
    )
    return (
        "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n"
        f"  name: {name}.example.com\nspec:\n  versions:\n  - name: v1\n    served: {served}\n"
        f"    schema:\n      openAPIV3Schema:\n        properties:\n{properties}"
    )


def generated_version(rng):
    documents = [
        crd("widgets", rng.randint(2, 4), rng.choice(["true", "false"])),
        deployment("web", rng.randint(1, 3), rng.sample(["--a", "--b"], 1), rng.random() < 0.5),
        role(["get", *rng.sample(["list", "watch"], rng.randint(0, 2))]),
        config_map("settings", **{key: rng.randint(1, 2) for key in rng.sample("abc", 2)}),
        crd("gadgets", rng.randint(2, 3)),
    ]
    return [document for document in documents if rng.random() < 0.85]


def described(original, upstream, local):
    result = merge(original, upstream, local)
    report = make_report("merge", result.decisions, result.changes)
    applied = report.items_of_kind(Kind.APPLIED)
    names = Names(applied)
    return sorted((names.display_name(item.decision), summarize_change(item)) for item in applied)


def install_file(*documents):
    return {"install.yaml": "---\n".join(documents)}


def described_in_one_file(old, new, local=UNRELATED):
    versions = (*old, UNRELATED), (*new, UNRELATED), (*old, local)
    return described(*(install_file(*documents) for documents in versions))


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(25))
@pytest.mark.sweep(6)
def test_an_unrelated_comment_or_a_large_crd_changes_no_description(seed):
    rng = random.Random(seed)
    old, new = generated_version(rng), generated_version(rng)
    expected = described_in_one_file(old, new)
    assert expected
    assert described_in_one_file(old, new, COMMENTED) == expected

    old_crd, new_crd = (crd("giants", fields, padding=1000) for fields in (50, 51))
    for local in (UNRELATED, COMMENTED):
        changes = described_in_one_file([old_crd, *old], [new_crd, *new], local)
        assert [change for change in changes if change[0] != "CRD giants"] == expected
        assert dict(changes)["CRD giants"].what.startswith("1 new field")


@pytest.mark.parametrize("local", [UNRELATED, COMMENTED])
@pytest.mark.parametrize("limit", ["_MAX_RESOURCE_SIZE", "_MAX_TOTAL_SIZE"])
def test_only_the_resource_over_a_limit_is_counted(monkeypatch, limit, local):
    monkeypatch.setattr(detail, limit, 1000)
    old, new = ([config_map("big", a=n, b="x" * 2000), deployment("web", n)] for n in (1, 2))
    changes = dict(described_in_one_file(old, new, local))
    assert changes["ConfigMap big"].what == "+1 -1 lines"
    assert changes["Deployment web"].new == "web:1.2"


def first_screen(original, upstream, local):
    result = merge(original, upstream, local)
    markdown = render_markdown(make_report("merge", result.decisions, result.changes))
    unfolded = markdown.partition("<details>")[0]
    return [line for line in unfolded.splitlines() if line.startswith(("- ", "**Image"))]


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(15))
def test_the_first_screen_is_the_same_with_a_comment_in_a_crd_or_beside_it(seed):
    rng = random.Random(seed)
    old = [crd("gizmos", 3), *generated_version(rng), UNRELATED]
    new = [crd("gizmos", 2), *generated_version(rng), UNRELATED]
    expected = first_screen(install_file(*old), install_file(*new), install_file(*old))
    assert "1 field removed" in str(expected)
    commented_crd = old[0].replace("spec:", "spec: # ours")
    for local in ([*old[:-1], COMMENTED], [commented_crd, *old[1:]]):
        assert (
            first_screen(install_file(*old), install_file(*new), install_file(*local)) == expected
        )


def test_a_version_that_is_no_longer_served_is_named():
    changes = dict(described_in_one_file([crd("widgets", 1)], [crd("widgets", 1, "false")]))
    assert changes["CRD widgets"].what.startswith("1 served version removed: v1")


@pytest.mark.parametrize(
    ("addition", "expected"),
    [("  - exec: ./tuneup.sh\n", "tuneup"), ("info:\n  description: Stores orders\n", "orders")],
)
def test_an_unedited_kptfile_of_a_subpackage_is_described_by_field(addition, expected):
    head = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: db\n"
    kptfile = f"{head}pipeline:\n  mutators:\n  - image: example.com/fn/label:v1\n"
    original, upstream = {"db/Kptfile": kptfile}, {"db/Kptfile": kptfile + addition}
    commented = {"db/Kptfile": kptfile.replace("name: db", "name: db # ours")}
    changes = described(original, upstream, original)
    assert expected in str(changes)
    assert changes == described(original, upstream, commented)
