"""A later stage takes only the versions that earlier ones have had for long enough."""

import json
import shutil
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest

from pkgupdate.fleet import engine
from pkgupdate.onboarding.packages import tracked_packages
from pkgupdate.onboarding.stages import plan_stages
from pkgupdate.settings.strictness import lenient_keys
from pkgupdate.sources.url import UrlSource
from tests.support.copies import SOURCES, deployment
from tests.support.forks import POLICY
from tests.support.upstream_repo import git

pytestmark = pytest.mark.routes("source")

STAGING, PROD = "staging/gate", "prod/gate"
WAITS = f"v1.0.1 waits for {STAGING}"
FOLLOWS = "v1.0.1 follows staging on 2"


@pytest.fixture
def team(new_team):
    team = new_team(STAGING, PROD)
    team.release("1.0.1")
    return team


@pytest.mark.parametrize("source", SOURCES)
def test_the_wait_starts_whenever_staging_takes_a_version(team):
    tag = team.copies.tag("1.0.1")
    for _ in range(2):
        assert team.offered() == f"{tag} waits for {STAGING}"
        team.take(STAGING, "1.0.1")
        team.wait(2)
        assert team.offered().startswith(f"{tag} follows staging on 2")
        team.wait(1)
        assert team.offered() == tag
        team.git("revert", "--no-edit", "HEAD")


def test_a_revert_in_staging_withdraws_auto_merge(team):
    team.merge(team.run_bot()[f"{STAGING}@1.0.1"])
    team.wait()
    (request,) = team.run_bot().values()
    assert request.may_auto_merge and "<br>In staging since 2" in request.body
    assert f"({team.git('rev-parse', '--short=12', 'HEAD')})" in request.body
    team.git("revert", "--no-edit", "HEAD")
    assert not any(request.may_auto_merge for request in team.run_bot().values())
    assert f"| v1.0.0; {WAITS} |" in team.dashboard
    team.release("1.0.2")
    team.take(STAGING, "1.0.2")
    notice = team.run_bot()[f"{PROD}@1.0.1"].body.splitlines()[0]
    assert "may have reverted" in notice and "Do not rely on the report" in notice


def test_a_stage_on_an_earlier_minor_version_may_be_abandoned(team):
    team.release("1.1.0", "1.1.1")
    team.take(PROD, "1.1.0")
    assert not any(PROD in update for update in team.run_bot())
    summary = team.copies.ok(
        "setup", "--dry-run", "--host=gitea", "--install-from=git+https://example.com/p.git@v1"
    )
    for text in (team.needs_a_person, " ".join(summary.split())):
        assert "which is still at v1.0.0" in text and "if it is no longer in use" in text


@pytest.mark.parametrize("how", ["--no-ff", "--ff-only"])
def test_the_time_in_review_does_not_count(team, how):
    (request,) = team.run_bot().values()
    team.wait(10)
    team.merge(request, how)
    assert not team.run_bot() and FOLLOWS in team.dashboard
    team.wait()
    assert list(team.run_bot()) == [f"{PROD}@1.0.1"]


def test_a_version_stays_available_after_staging_moves_on(team):
    team.take(STAGING, "1.0.1")
    team.release("1.1.0")
    team.take(STAGING, "1.1.0")
    assert team.offered() == "v1.0.1"
    team.wait()
    team.policy(PROD, "range: patch")
    assert list(team.run_bot()) == [f"{PROD}@1.0.1"]


def test_a_patch_that_staging_replaced_quickly_is_skipped(team):
    team.release("1.0.2")
    team.take(STAGING, "1.0.1")
    team.wait(1)
    team.take(STAGING, "1.0.2")
    team.wait(2)
    assert "v1.0.1 is skipped" in team.offered()


def test_every_copy_in_every_earlier_stage_comes_first(team):
    for package in ("dev/gate", "staging/us/edge"):
        team.add(package)
    team.policy("staging", "follows: [../dev]")
    assert team.offered(STAGING) == "v1.0.1 waits for dev/gate"
    team.take(STAGING, "1.0.1")
    team.wait()
    assert team.offered() == "v1.0.1 waits for staging/us/edge"
    team.take("staging/us/edge", "1.0.1")
    assert team.offered().startswith(FOLLOWS)


@pytest.mark.parametrize("source", SOURCES)
def test_a_release_that_changed_since_staging_took_it_stops(team, source, tmp_path):
    team.take(STAGING, "1.0.1")
    shutil.rmtree(tmp_path / "web/v1.0.1", ignore_errors=True)
    team.release("1.0.1", replicas=9)
    assert "has changed" in team.copies.output("update", f"{PROD}@latest")
    assert not team.git("status", "--short")


def test_a_minor_version_that_staging_skipped_is_a_step_for_a_review(team):
    team.take(PROD, "1.0.1")
    team.release("1.1.0", "1.1.1", "1.1.2", "1.2.0")
    team.policy(PROD, "warnings: [{check: minor-version, then: ignore}]")
    for version in ("1.1.2", "1.0.1", "1.2.0"):
        team.take(STAGING, version)
    assert not team.run_bot()
    team.wait()
    ((update, request),) = team.run_bot().items()
    assert update == f"{PROD}@1.1.1" and not request.may_auto_merge
    assert "has not run v1.1.1, which is a step on the way to v1.2.0" in request.body
    assert team.offered() == "v1.2.0"


def test_a_package_that_staging_lacks_needs_a_review_unless_it_opts_out(team):
    shutil.rmtree(STAGING)
    team.copies.commit({"staging/README.md": "Empty."})
    (request,) = team.run_bot().values()
    assert not request.may_auto_merge and "has no package of this upstream" in request.body
    team.policy(PROD, "follows: []")
    assert team.run_bot()[f"{PROD}@1.0.1"].may_auto_merge


def test_a_waiting_stage_still_gets_its_own_new_rules(team):
    team.policy(PROD, "customize: {labels: {team: blue}}")
    assert f"{PROD}@1.0.0" in team.run_bot()


def test_a_person_can_name_a_version(team):
    assert team.take(PROD, "1.0.1") == {"skipped-stage": "staging has not run v1.0.1"}
    team.run_bot()
    assert not team.needs_a_person


def test_staging_below_production_needs_a_person(team):
    team.take(STAGING, "1.0.1")
    assert "less than the minimum" in str(team.copies.update(PROD, "1.0.1"))
    team.take(STAGING, "1.0.0")
    team.run_bot()
    assert f"{STAGING} went back to v1.0.0, below v1.0.1" in team.needs_a_person


def test_a_patch_of_a_minor_version_that_staging_has_left_is_offered_for_a_review(team):
    team.release("1.1.0")
    team.take(STAGING, "1.1.0")
    team.wait()
    requests = team.run_bot()
    assert set(requests) == {f"{PROD}@1.0.1", f"{PROD}@1.1.0"}
    patch = requests[f"{PROD}@1.0.1"]
    assert not patch.may_auto_merge and "because it is on a later minor version" in patch.body
    assert "the patch v1.0.1 is available too" in team.copies.output(
        "update", f"{PROD}@latest", "--dry-run"
    )
    team.policy(PROD, "range: patch")
    assert list(team.run_bot()) == [f"{PROD}@1.0.1"]


def test_a_patch_that_staging_reverted_is_no_backport(team):
    team.release("1.1.0")
    for version in ("1.0.1", "1.0.0", "1.1.0"):
        team.take(STAGING, version)
    team.policy(PROD, "range: patch")
    assert not team.run_bot() and "has not run v1.0.1" in team.needs_a_person


def test_a_shallow_clone_fetches_only_the_history_that_it_needs(team):
    team.offered()
    team.take(STAGING, "1.0.1")
    team.wait()
    team.offered()  # fills the cache
    team.copies.commit({})
    team.wait()
    team.copies.switch_to_shallow_clone()
    assert "does not show when staging took v1.0.1" in team.offered(PROD, "--offline")
    assert team.offered() == "v1.0.1"


def test_level_stages_fetch_no_history(team):
    for package in (STAGING, PROD):
        team.take(package, "1.0.1")
    team.copies.release("1.0.2", deployment("1.0.2"))
    assert not team.run_bot()
    assert git(team.clone, "rev-list", "--count", "HEAD") == "1"


def test_a_move_keeps_each_stages_own_date(team):
    team.add("dev/gate", "1.0.1")
    team.wait()
    team.take(STAGING, "1.0.1")
    team.wait(2)
    (team.copies.path / "clusters").mkdir()
    team.git("mv", "dev", "staging", "prod", "clusters")
    team.copies.commit({})
    assert team.offered("clusters/prod/gate").startswith(FOLLOWS)
    team.wait(1)
    assert team.offered("clusters/prod/gate") == "v1.0.1"


@pytest.mark.parametrize("source", SOURCES)
def test_an_edited_ref_is_no_version_that_staging_ran(team):
    text = team.copies.read(f"{STAGING}/Kptfile")
    edited = text.replace(team.copies.tag("1.0.0"), team.copies.tag("1.0.1"))
    team.copies.commit({f"{STAGING}/Kptfile": edited})
    team.wait()
    assert STAGING in team.offered()


def test_a_branch_is_followed_by_the_commits_that_staging_had(team):
    for package in (STAGING, PROD):
        team.copies.ok("update", f"{package}@main", "--commit")
        team.wait()
    for version in ("1.0.2", "1.0.3"):
        team.release(version)
        team.copies.ok("update", STAGING, "--commit")
    team.copies.ok("update", PROD, "--commit")
    assert team.version(PROD) == "1.0.2"


@pytest.mark.parametrize("source", ["download"])
def test_a_source_without_a_list_of_versions_follows_too(team, monkeypatch):
    monkeypatch.setattr(UrlSource, "versions", lambda _: [])
    team.take(STAGING, "1.0.1")
    team.wait()
    assert team.offered() == "v1.0.1"


def test_a_fleet_agrees(team, tmp_path, monkeypatch):
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))
    inventory = tmp_path / "fleet.yaml"
    head = "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\n"
    inventory.write_text(f"{head}repositories: [{{url: '{team.origin}'}}]\n")

    def run_fleet():
        team.git("push", "-q", "origin", "main")
        report = json.loads(
            team.copies.ok("fleet", "update", "--fleet", inventory, "--format=json")
        )
        return str(next(p for p in report["packages"] if p["directory"] == PROD))

    assert WAITS in run_fleet()
    team.wait()
    team.git("pull", "--ff-only", "origin", team.git("ls-remote", "origin", "*v1.0.1").split()[1])
    assert FOLLOWS in run_fleet()
    team.wait()
    assert "handed in" in run_fleet()


@pytest.mark.parametrize(
    ("value", "problem"),
    [
        ("../stage", "leads to stage, which does not exist"),
        ("../../up", "leads out of the repository"),
        ("/staging", "leads out of the repository"),
        ("[../staging, .]", "forms a cycle: prod/gate → prod/gate"),
        ("", "must be a path"),
    ],
)
def test_a_wrong_path_is_an_error_with_its_line(team, value, problem):
    team.policy("prod", f"follows: {value}")
    for words in (["update", f"{PROD}@latest"], ["check"], ["config", "validate"]):
        output = team.copies.output(*words)
        assert problem in output and "prod/pkgupdate.policy:5" in output
    assert not team.git("status", "--short")


def test_two_stages_cannot_follow_each_other(team):
    team.policy("staging", "follows: ../prod/gate/gate.yaml")
    assert f"{PROD} → {STAGING} → {PROD}" in team.copies.output("update", PROD)


def test_an_unreadable_copy_stops_the_later_stage(team):
    team.copies.commit({f"{STAGING}/Kptfile": "["})
    assert f"{STAGING}/Kptfile" in team.copies.output("update", f"{PROD}@latest")
    assert not team.git("status", "--short")


@pytest.mark.parametrize("value", ["[]", "../other"])
def test_upstream_cannot_set_it(team, value):
    shipped = f"{POLICY}follows: {value}\n"
    assert lenient_keys(shipped.encode(), "policy") == ["follows"]
    team.copies.upstream.commit({"deploy/pkgupdate.yaml": shipped}, "v1.0.2")
    team.copies.ok("get", f"file://{team.copies.upstream.path}/.git/deploy@v1.0.2", "prod/new")
    assert "follows ../staging" in team.copies.output("config", "show", "prod/new")


@pytest.mark.parametrize(
    ("packages", "folder", "line"),
    [
        (["c/dev/gate", "c/staging/gate", "c/prod/gate"], "c/prod", "../staging"),
        (["gate/pre-prod", "gate/prod"], "gate/prod", "../pre-prod"),
        (["development", "production/eu", "production/us"], "production", "../development"),
    ],
)
def test_setup_lets_production_follow(new_team, packages, folder, line):
    team = new_team(*packages)
    team.release("1.0.1")
    words = ("setup", "--host=gitea", "--install-from=git+https://git.example.com/p@v1")
    assert f"{folder} follows" in team.copies.output(*words)
    assert team.copies.read(f"{folder}/pkgupdate.policy").endswith(f"\nfollows: {line}\n")
    assert "waits for" in team.offered(packages[-1])
    assert "follows" not in team.copies.output(*words)
    assert not team.git("status", "--short")


@pytest.mark.parametrize(
    ("cluster", "note"),
    [
        ("prod-us", "prod-us follows staging"),
        ("c3", "`follows: ../../staging/gate` to c3/gate/pkgupdate.policy"),
        ("prod/us", ""),
        ("dev", ""),
    ],
)
def test_setup_orders_a_cluster_that_is_added_later(team, cluster, note):
    team.add("monitoring/gate")
    team.add("prod-old/gate")
    team.policy("prod-old", "follows: []")
    team.add(f"{cluster}/gate")
    # Production counts also if it was copied with its Kptfile.
    is_adopted = not cluster.startswith("prod")
    new = f"{cluster}/gate" if is_adopted else ""
    packages = [replace(p, is_new=p.folder == new) for p in tracked_packages({})]
    plan = plan_stages(packages, set())
    assert note in "".join(plan.notes) and bool(plan.notes) == bool(note)
    assert list(map(str, plan.changes)) == ([cluster] if cluster == "prod-us" else [])


def test_setup_prints_the_line_where_paths_leave_a_doubt(new_team):
    team = new_team("blue/gate", "green/gate")
    output = team.copies.output(
        "setup", "--host=gitea", "--install-from=git+https://a.example/p@v1"
    )
    assert "`follows: ../../blue/gate` to green/gate/pkgupdate.policy" in output
    assert "a new file that starts with `apiVersion: " in output


def test_a_revert_two_stages_back_asks_for_a_review(new_team):
    team = new_team("dev/gate", "staging/gate", "prod/gate")
    team.policy("staging", "follows: ../dev")
    team.release("1.0.1")
    team.take("dev/gate", "1.0.1")
    team.take("staging/gate", "1.0.1")
    team.take("dev/gate", "1.0.0")
    team.wait()
    request = team.run_bot()["prod/gate@1.0.1"]
    assert not request.may_auto_merge and "dev/gate has reverted it" in request.body


def test_an_earlier_stage_at_a_commit_needs_a_person(new_team):
    team = new_team("staging/gate", "prod/gate")
    team.release("1.0.1")
    commit = team.copies.upstream.commit({"deploy/gate.yaml": deployment("1.0.1", "--fix")})
    team.wait()
    team.copies.ok("update", f"staging/gate@{commit}", "--commit")
    assert not team.run_bot()
    assert "update staging/gate to a release" in team.needs_a_person


def test_an_edited_ref_names_a_version(new_team):
    team = new_team("staging/gate", "prod/gate")
    team.release("1.0.1")
    kptfile = team.copies.read("prod/gate/Kptfile").replace("v1.0.0", "v1.0.1")
    team.copies.commit({"prod/gate/Kptfile": kptfile})
    request = team.run_bot()["prod/gate@1.0.1"]
    assert not request.may_auto_merge and "has not run v1.0.1" in request.body


def test_listings_give_the_line_of_a_wrong_path(new_team):
    team = new_team("staging/gate", "prod/gate")
    team.policy("prod", "follows: ../stage")
    team.run_bot(1)
    assert "prod/pkgupdate.policy:" in team.dashboard
    assert "prod/pkgupdate.policy:" in team.copies.output("outdated")


def test_setup_pairs_stages_that_take_different_files(new_team):
    team = new_team("staging/gate")
    upstream = team.copies.upstream
    upstream.commit({"ha/gate.yaml": deployment("1.0.1", replicas=3)}, "v1.0.1")
    team.copies.ok("get", f"file://{upstream.path}/.git/ha@v1.0.1", "prod/gate")
    team.copies.commit({})
    words = ("setup", "--host=gitea", "--install-from=git+https://git.example.com/p@v1")
    assert "prod follows staging" in team.copies.output(*words)
