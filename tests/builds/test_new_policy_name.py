"""No command gives an Argo CD `directory` source a policy file to apply."""

from pathlib import Path

import pytest

from pkgupdate.journal.journal import apply_changes
from pkgupdate.merge.policy import Target
from pkgupdate.planning.policy.policies import add_protection_changes, planned_protections
from pkgupdate.settings.policy_file import NEW_POLICY
from tests.support.deployers import NEW_TAG, PLAIN, WEB, argo, flux

PROTECT = "protect --package base Deployment/web:spec.replicas"
UPDATE = "update base@v2"
CHOOSE = "choose base --on-conflict local"


def output(site, command):
    done = site.run(*command.split())
    assert done.code == 0, done.err
    return done.out + done.err


def policy_files():
    return [path.name for path in Path("base").glob("pkgupdate.*")]


def maps(namespace):
    head = f"---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  namespace: {namespace}\n"
    return "".join(f"{head}  name: {name}\n" for name in "abc")


@pytest.fixture
def colliding(site):
    local = WEB.replace("replicas: 1", "replicas: 5")
    upstream = {"web.yaml": WEB.replace("replicas: 1", "replicas: 2")}
    edits = {"base/web.yaml": local, "base/maps.yaml": maps("team")}
    site.prepare(PLAIN | {"maps.yaml": maps("shop")}, upstream, argo() | edits)
    return site


SEQUENCES = {
    "protect first": [PROTECT, UPDATE, "undo base"],
    "protect, and try again": [UPDATE, PROTECT, "undo base", UPDATE],
    "protect, and choose": [UPDATE, PROTECT, CHOOSE, "undo base"],
    "remember": [f"{UPDATE} --remember"],
    "remember again": [f"{UPDATE} --remember", "undo base", f"{UPDATE} --remember"],
}


@pytest.mark.parametrize("commands", SEQUENCES.values(), ids=SEQUENCES)
def test_the_new_policy_is_hidden_and_stays_declared(colliding, commands):
    words = " ".join(output(colliding, command) for command in commands).split()
    assert "the KRM function refuses the package" in " ".join(words)
    assert policy_files() == ["pkgupdate.policy"]
    assert "policy-file: pkgupdate.policy" in Path("base/Kptfile").read_text()
    assert not Path(".pkgupdate").exists()


def test_a_protection_that_is_written_with_an_update_outlives_undo(colliding):
    root, target = Path("base"), Target("Deployment/web")
    output(colliding, UPDATE)
    changes = add_protection_changes(root, [], [target])
    assert planned_protections(root, changes) == (target,)
    apply_changes(root, changes, amends=True)
    assert "base/Kptfile" in output(colliding, "undo base").partition("next: ")[2]
    assert "Deployment/web" in output(colliding, "protect --package base --list")
    assert "ref: v2" not in Path("base/Kptfile").read_text()


def test_the_advised_commit_has_the_declaration(colliding):
    step = output(colliding, PROTECT).partition("next: ")[2]
    assert "base/Kptfile" in step and "base/pkgupdate.policy" in step


def test_an_existing_policy_keeps_its_name(site):
    site.prepare(PLAIN, NEW_TAG, argo() | {"base/pkgupdate.yaml": NEW_POLICY})
    output(site, PROTECT)
    assert "Argo CD applies pkgupdate.yaml" in output(site, UPDATE)
    assert policy_files() == ["pkgupdate.yaml"]


def test_under_flux_the_usual_name_needs_no_note(site):
    site.prepare(PLAIN, NEW_TAG, flux())
    assert "note:" not in output(site, PROTECT)
    assert policy_files() == ["pkgupdate.yaml"]


def test_an_adopted_folder_remembers_its_rules_in_the_hidden_policy(site):
    site.up.commit({"deploy/maps.yaml": maps("shop"), "deploy/web.yaml": WEB}, "v1")
    site.use.commit(argo() | {"base/maps.yaml": maps("team"), "base/web.yaml": WEB})
    output(site, f"adopt base file://{site.up.path}/.git/deploy@v1 --remember")
    assert policy_files() == ["pkgupdate.policy"]
    assert "policy-file: pkgupdate.policy" in Path("base/Kptfile").read_text()
