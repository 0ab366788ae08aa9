"""A protection follows a resource that the update renames. `cases/successors` runs the commands."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from pkgupdate.merge.policy import Policy, Target
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.policy.renamed_protections import (
    follow_renames,
    protections_before,
    renamed_targets,
)
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.settings.policy_edit import added_protections
from pkgupdate.settings.policy_file import NEW_POLICY, POLICY_FILE, UNDEPLOYED_POLICY, parse_policy
from pkgupdate.util.package_site import PackageSite
from tests.package.support import collisions, merge, resource, tree
from tests.support.memory_storage import changes

KPTFILE = {"Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"}
DATA = "data:\n  size: small\n  host: shop.example.org\n  zone: north\n  pool: main\n"
OLD = {"web.yaml": resource("web", "  namespace: a\n" + DATA)}
RENAMED = {"web.yaml": resource("site", "  namespace: a\n" + DATA)}
NAMESAKE = {"other.yaml": resource("web", "  namespace: b\n")}


def planned(name, upstream, own=None, *, is_stored=True):
    """Return the planned changes of the policy file, and the policy of the update."""
    entry = f"protect:\n- resource: '{name}'\n  path: data.size\n" * is_stored
    local = KPTFILE | OLD | (own or {}) | {POLICY_FILE: NEW_POLICY + entry}
    policy = Policy(protected=(Target(name, "data.size"),))
    merged = merge(OLD, upstream, local, policy)
    package = SimpleNamespace(directory="", decisions=merged.decisions)
    plan = Plan(Path(), [package], merged.changes)
    root = SimpleNamespace(site=PackageSite(""), top=None)
    follow_renames(plan, tree(local), root, PackageSettings(policy=policy))
    return [change for change in plan.changes if change.path == POLICY_FILE], policy


@pytest.mark.integration
@pytest.mark.parametrize(
    ("name", "upstream", "own", "expected"),
    [
        pytest.param("ConfigMap/web", RENAMED, None, ["ConfigMap/site"], id="a new name"),
        pytest.param("ConfigMap/a/web", RENAMED, None, ["ConfigMap/a/site"], id="a full name"),
        pytest.param("cm/web", RENAMED, None, ["ConfigMap/site"], id="kubectl's name"),
        pytest.param("web.yaml", {"a.yaml": OLD["web.yaml"]}, None, ["ConfigMap/web"], id="file"),
        pytest.param(
            "ConfigMap/web", RENAMED, NAMESAKE, ["ConfigMap/web", "ConfigMap/site"], id="a namesake"
        ),
    ],
)
def test_the_entry_follows(name, upstream, own, expected):
    [change], policy = planned(name, upstream, own)
    protected = parse_policy(change.after.content).protected
    assert protected == tuple(Target(resource, ("data", "size")) for resource in expected)
    # `undo` keeps only what the user added, and `choose` plans with the earlier entries.
    assert not added_protections(
        change.before.content.decode(), change.after.content.decode(), Path()
    )
    reverting = change._replace(before=change.after, after=change.before)
    assert protections_before([reverting], Policy(protected=protected)) == policy


def deployment(name):
    pod = f"{{containers: [{{name: main, image: shop:1, args: [-v]}}], hostname: {name}}}"
    body = f"spec:\n  replicas: 1\n  template:\n    spec: {pod}\n"
    return resource(name, body, kind="Deployment", version="apps/v1")


@pytest.mark.parametrize("matching", ["heuristic", "exact"])
def test_a_guess_about_a_protected_resource_is_reported(matching):
    old = {"web.yaml": deployment("client")}
    policy = Policy(protected=(Target("Deployment/client", "spec.replicas"),), matching=matching)
    merged = merge(old, {"web.yaml": deployment("ingest")}, old, policy)
    checks = [warning.check for warning in merged.warnings]
    assert collisions(merged) if matching == "exact" else checks == ["heuristic-match"]


def test_a_pattern_that_still_matches_needs_no_entry():
    assert not planned("ConfigMap/*", RENAMED)[0]


def test_an_option_is_not_stored():
    assert not planned("ConfigMap/web", RENAMED, is_stored=False)[0]


def test_a_protection_of_a_different_resource_does_not_follow():
    targets = (Target("ConfigMap/web", ("data", "size")), Target("ConfigMap/db", ("data", "zone")))
    decisions = merge(OLD, RENAMED, OLD, Policy(protected=targets)).decisions
    assert list(renamed_targets(decisions, targets).values()) == [targets[0]]


def test_a_name_that_you_changed_needs_no_new_entry():
    upstream = {"web.yaml": OLD["web.yaml"] + "  new: key\n"}
    decisions = merge(OLD, upstream, RENAMED, Policy(in_detail=True)).decisions
    assert renamed_targets(decisions, [Target("ConfigMap/web")]) == {}


@pytest.mark.parametrize(
    ("files", "site", "name"),
    [
        pytest.param({}, PackageSite("shop"), UNDEPLOYED_POLICY, id="kubectl may read the folder"),
        pytest.param(
            {"kustomization.yaml": "resources: [web.yaml]\n"},
            PackageSite("shop"),
            POLICY_FILE,
            id="a kustomization lists what is deployed",
        ),
        pytest.param({}, PackageSite("shop", "web.yaml"), POLICY_FILE, id="a single file"),
    ],
)
def test_a_parents_entry_is_continued_in_a_new_policy_file(tmp_path, files, site, name):
    local, policy = KPTFILE | OLD | files, Policy(protected=(Target("ConfigMap/web", "data.size"),))
    merged = merge(OLD, RENAMED, local, policy)
    package = SimpleNamespace(directory="", decisions=merged.decisions)
    plan = Plan(Path(), [package], merged.changes)
    settings = PackageSettings(policy=policy, policy_files=(policy,))
    follow_renames(plan, tree(local), SimpleNamespace(site=site, top=tmp_path), settings)
    [created] = (change for change in plan.changes if change.before is None)
    assert created.path == name
    assert parse_policy(created.after.content).protected == (
        Target("ConfigMap/site", ("data", "size")),
    )


@pytest.mark.parametrize(
    ("now", "earlier"),
    [
        pytest.param({}, {POLICY_FILE: NEW_POLICY}, id="the update deleted the policy"),
        pytest.param(
            {"notes.md": "# before an update renamed it: web\n- a"},
            {"notes.md": None},
            id="a different file has the comment",
        ),
    ],
)
def test_other_changes_leave_the_protections_as_they_are(now, earlier):
    policy = Policy(protected=(Target("ConfigMap/web"),))
    assert protections_before(changes(now, earlier), policy) == policy
