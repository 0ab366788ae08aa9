"""`setup`, the dashboard and the verdict say which packages no stage protects."""

import shutil

import pytest

from tests.bot.stages.team import flux, overlay

BASE = "base/gate"
SETUP = ("setup", "--host=gitea", "--install-from=git+https://git.example.com/p@v1")
SHARED = "is a shared base, and changes all its clusters at once (prod"
STAGES = ("staging", "prod")
USERS = {
    "overlays": {f"{s}/app/kustomization.yaml": overlay(f"../../{BASE}/gate.yaml") for s in STAGES},
    "flux": {f"{stage}/sync.yaml": flux(BASE) for stage in STAGES},
}


@pytest.mark.parametrize("users", USERS)
def test_a_shared_base_bypasses_a_declared_order_until_a_policy_accepts_that(new_team, users):
    team = new_team("staging/gate", "prod/gate", BASE)
    team.copies.commit(USERS[users])
    team.release("1.0.1")
    assert SHARED in team.objection(BASE) and not team.objection("staging/gate")
    summary = team.copies.output(*SETUP, "--dry-run")
    assert f"{BASE} {SHARED}" in summary and "its updates need a review" in summary
    team.mode = "each"
    assert not team.run_bot()[f"{BASE}@1.0.1"].may_auto_merge
    assert f"Not staged:\n\n- `{BASE}` {SHARED}" in team.dashboard
    team.policy(BASE, "follows: []")
    assert not team.objection(BASE) and SHARED not in team.copies.output(*SETUP, "--dry-run")


def test_without_an_order_a_shared_base_is_only_named(new_team):
    team = new_team(BASE)
    team.copies.commit(USERS["overlays"])
    team.release("1.0.1")
    assert not team.objection(BASE)
    summary = team.copies.output(*SETUP, "--dry-run")
    assert SHARED in summary and "its updates need a review" not in summary
    command = summary.partition(SHARED)[2].split("`")[1]
    assert "Kptfile" in team.copies.output(*command.split()[1:])


def test_a_cluster_that_was_copied_with_its_kptfile_needs_a_review_until_setup_runs(new_team):
    team = new_team("staging/gate", "prod/gate")
    shutil.copytree("prod/gate", "prod-eu/gate")
    team.copies.commit({})
    team.release("1.0.1")
    assert "reaches prod-eu directly" in team.objection("prod-eu/gate")
    for options in (["--dry-run"], []):
        summary = team.copies.output(*SETUP, *options)
        assert "prod-eu follows staging" in summary and "directly" not in summary
    assert team.offered("prod-eu/gate") == "v1.0.1 waits for staging/gate"


def test_stagings_copy_bypasses_the_order_if_production_includes_it(new_team):
    team = new_team("staging/gate", "prod/gate")
    team.copies.commit({"prod/kustomization.yaml": overlay("../staging/gate/gate.yaml")})
    team.release("1.0.1")
    assert "reaches prod directly" in team.objection("staging/gate")


@pytest.mark.parametrize("package", ["prod-canary/gate", "tools/gate"])
def test_a_first_stage_or_a_package_outside_the_stages_bypasses_nothing(new_team, package):
    team = new_team("prod-canary/gate", "prod-eu/gate", "tools/gate")
    team.policy("prod-eu", "follows: ../prod-canary")
    team.release("1.0.1")
    assert not team.objection(package)
