"""`--requests release`: the copies that take one release in one stage share a pull request."""

import re
import shlex
import shutil
from dataclasses import replace

import pytest

from pkgupdate.advice import PKG
from pkgupdate.bot import description, job_requests
from pkgupdate.bot.checks import Checks
from pkgupdate.bot.records import record_of, with_record
from pkgupdate.merge.warnings import HINTS, MergeWarning
from pkgupdate.report.markup import count_words
from tests.support.copies import deployment

EU, US = "eu/gate", "us/gate"
BOTH = f"{EU}@1.0.1 {US}@1.0.1"
changes_of_mode = pytest.mark.parametrize(
    ("before", "after"),
    [("each", "release"), ("release", "each"), ("one", "release"), ("release", "one")],
)


@pytest.fixture
def team(new_team):
    team = new_team(EU, US)
    team.release("1.0.1")
    return team


def request_of(package, requests):
    return next((request for updates, request in requests.items() if package in updates), None)


def test_each_stage_gets_one_pull_request(new_team):
    team = new_team("staging/gate", "prod/eu/gate", "prod/us/gate")
    team.release("1.0.1")
    (staging,) = team.run_bot().values()
    assert staging.title == "Update staging/gate from v1.0.0 to v1.0.1 in staging"
    assert staging.branch == "up-staging-gate"
    team.merge(staging)
    team.wait()
    (prod,) = team.run_bot().values()
    assert prod.title == "Update up from v1.0.0 to v1.0.1 in prod (2 copies)"
    first_screen = prod.body.partition("<details>")[0]
    assert "`eu`, `us` in `prod/*/gate`" in first_screen
    assert first_screen.count("In staging since") == first_screen.count("**Image:**") == 1
    assert prod.may_auto_merge
    assert "| up | v1.0.1 | v1.0.1 | v1.0.0; v1.0.1 is [merging](<pulls/1>) |" in team.dashboard
    calls = len(team.host.calls)
    team.run_bot()
    assert len(team.host.calls) == calls
    team.host.checks = Checks(failed=["unit"])
    team.run_bot()
    assert "v1.0.1 is [blocked](<pulls/1>)" in team.dashboard and "merging" not in team.dashboard


def test_a_new_later_stage_leaves_the_pull_request_of_the_earlier_one(team):
    assert list(team.run_bot()) == [BOTH]
    team.policy("us", "follows: ../eu")
    assert list(team.run_bot()) == [f"{EU}@1.0.1"]


@pytest.mark.parametrize("setting", ["strategy: nonsense", "requireSigned: true"])
def test_a_failed_member_makes_the_others_wait(team, setting):
    team.run_bot()
    team.policy(US, setting)
    (request,) = team.run_bot(code=1).values()
    assert not request.may_auto_merge and f"`{US}` does not get this release" in request.body
    team.policy(US)
    assert team.run_bot()[BOTH].may_auto_merge


def test_a_patch_merges_beside_a_waiting_minor_release(team):
    patch = team.run_bot()[BOTH]
    team.release("1.1.0", "1.2.0")
    requests = team.run_bot()
    assert requests[BOTH].id == patch.id and requests[BOTH].may_auto_merge
    minor = requests[BOTH.replace("1.0.1", "1.1.0")]
    assert "Step 1 of 2" in minor.body and "The patch v1.0.1 has" in minor.body
    assert team.needs_a_person.count("[pull request]") == 1
    team.merge(patch)
    assert [request.id for request in team.run_bot().values()] == [minor.id]


@changes_of_mode
@pytest.mark.sweep(2)
def test_a_decline_outlives_a_change_of_mode(team, before, after):
    team.mode = before
    team.host.close(request_of(EU, team.run_bot()))
    team.mode = after
    assert not request_of(EU, team.run_bot())


@changes_of_mode
@pytest.mark.sweep(2)
def test_a_hold_outlives_a_change_of_mode(team, before, after):
    team.mode = before
    team.host.change(request_of(EU, team.run_bot()).id, is_draft=True)
    team.mode = after
    for _ in range(2):
        assert not request_of(EU, team.run_bot()).may_auto_merge


@changes_of_mode
@pytest.mark.sweep(2)
def test_a_reviewers_commit_outlives_a_change_of_mode(team, before, after):
    team.mode = before
    request = request_of(EU, team.run_bot())
    commit = team.add_commit(request)
    team.mode = after
    requests = team.run_bot()
    assert request_of(EU, requests).id == request.id and request_of(US, requests)
    assert not any(request.may_auto_merge for request in requests.values())
    assert team.git("rev-parse", f"origin/{request.branch}") == commit


def test_a_decline_and_a_revert_outlive_the_first_member(team):
    team.merge(team.run_bot()[BOTH])
    team.git("revert", "--no-edit", "HEAD")
    team.host.close(team.run_bot()[BOTH])
    shutil.rmtree("eu")
    team.copies.commit({})
    assert not team.run_bot()
    team.release("1.0.2")
    assert "reverted" in team.run_bot()[f"{US}@1.0.2"].body


def test_a_member_takes_its_hold_along(team):
    team.host.cancel_auto_merge(team.run_bot()[BOTH].id)
    team.release("1.0.2")
    team.policy(US, "range: <=1.0.1")
    requests = team.run_bot()
    assert len(requests) == 2 and not any(r.may_auto_merge for r in requests.values())


def test_a_hold_outlives_a_move_of_all_members(team):
    team.host.cancel_auto_merge(team.run_bot()[BOTH].id)
    for package in (EU, US):
        team.git("mv", package, f"{package}way")
    team.copies.commit({})
    (request,) = team.run_bot().values()
    assert not request.may_auto_merge


def test_a_rewritten_description_opens_no_second_pull_request(team):
    request = team.run_bot()[BOTH]
    team.host.change(request.id, body="Mine.")
    assert team.run_bot()[BOTH].id == request.id
    team.host.change(request.id, body="Mine.", state="closed")
    assert not team.run_bot()


def test_one_command_settles_an_equal_collision_in_all_copies(team):
    team.add("asia/gate")
    team.copies.commit({f"{p}/gate.yaml": deployment("1.0.0", replicas=5) for p in (EU, US)})
    team.release("1.0.2", replicas=2)
    (request,) = team.run_bot().values()
    assert not request.may_auto_merge
    assert request.body.count("- In `eu`, `us`: Deployment gate, `replicas`") == 1
    ((addresses, command),) = re.findall(
        "`for copy in (.*); do pkgupdate (.*); done`", request.body
    )
    team.git("switch", "-q", request.branch)
    for address in shlex.split(addresses):
        team.copies.ok(*shlex.split(command.replace("$copy", address)))
    assert {team.copies.read(f"{p}/gate.yaml") for p in (EU, US)} == {
        deployment("1.0.2", replicas=5)
    }


@pytest.mark.parametrize("number", [2, 11])
def test_a_command_that_all_copies_share_is_a_loop_over_their_paths(team, monkeypatch, number):
    seen = []
    monkeypatch.setattr(job_requests, "describe", lambda own, *_, **__: seen.extend(own) or "")
    team.run_bot()
    warning = MergeWarning("render-pending", "gate.yaml", "", (), "a step has not run")
    hint = warning._replace(hint=HINTS["render-pending"])
    report = replace(seen[0], address=PKG, warnings=(hint,))
    paths = ["my shop", *(f"c{n}/gate" for n in range(1, number))]
    body = description.describe([replace(report, directory=p) for p in paths], is_release=True)
    loop = f'`for copy in {shlex.join(paths)}; do pkgupdate render "$copy"; done`'
    first_screen, _, folds = body.partition("<details>")
    assert loop in (first_screen if number == 2 else folds)
    assert ("render EACH-COPY" in body) is (number > 2)


def test_a_hundred_different_copies_fit_the_first_screen_and_the_limit(team, monkeypatch):
    seen = []
    monkeypatch.setattr(job_requests, "describe", lambda own, *_, **__: seen.extend(own) or "")
    team.copies.commit({f"{EU}/gate.yaml": deployment("1.0.0", replicas=5)})
    team.release("1.0.2", replicas=2)
    team.run_bot()
    reports = []
    for number in range(100):
        items = [
            i._replace(decision=i.decision._replace(local=f"{number}" * 99)) for i in seen[0].items
        ]
        reports.append(replace(seen[0], directory=f"clusters/c{number}/gate", items=tuple(items)))
    body = with_record(description.describe(reports, is_release=True), record_of(reports))
    assert len(body) < description.BODY_LIMIT and "Truncated" not in body
    assert body.count("<details>") == body.count("</details>") and "Left out" in body
    assert count_words(body.partition("<details>")[0]) < 220


@pytest.mark.parametrize("has_commit", [False, True])
def test_a_revert_in_staging_also_pauses_what_a_person_has_edited(new_team, has_commit):
    team = new_team("staging/gate", "prod/eu/gate", "prod/us/gate")
    team.release("1.0.1")
    team.take("staging/gate", "1.0.1")
    team.wait()
    (request,) = team.run_bot().values()
    if has_commit:
        team.add_commit(request)
        team.run_bot()
        team.host.change(request.id, may_auto_merge=True)
    else:
        team.host.change(request.id, body="Mine.")
    team.git("revert", "--no-edit", "HEAD")
    request = request_of("prod", team.run_bot())
    assert not request.may_auto_merge and "waits for staging/gate" in request.body


def test_a_member_that_returns_later_is_still_held(team):
    team.add("dev/gate", "1.0.1")
    team.host.cancel_auto_merge(team.run_bot()[BOTH].id)
    team.policy("us", "follows: ../dev")
    assert not request_of(US, team.run_bot())
    team.wait()
    assert not request_of(US, team.run_bot()).may_auto_merge


@pytest.mark.parametrize("has_package", [True, False])
def test_an_operator_waits_for_a_part_that_staging_lacks(new_team, has_package):
    team = new_team("staging/gate", "prod/gate")
    upstream = team.copies.upstream
    upstream.commit({"crds/gate.yaml": deployment("1.0.1")})
    team.release("1.0.1", "1.0.2")
    for stage in ("staging", "prod"):
        team.copies.ok("get", f"file://{upstream.path}/.git/crds@v1.0.1", f"{stage}/crds")
        team.take(f"{stage}/gate", "1.0.1")
    team.take("staging/gate", "1.0.2")
    if not has_package:
        team.git("rm", "-r", "staging/crds")
        team.copies.commit({})
        upstream.commit({"crds/gate.yaml": deployment("1.0.3")}, "v1.0.3")
    team.wait()
    request = team.run_bot()["prod/gate@1.0.2"]
    assert not request.may_auto_merge and "`prod/crds` does not get this release" in request.body


def test_production_shares_no_pull_request_with_another_later_stage(new_team):
    team = new_team("staging/gate", "qa/gate", "prod/gate")
    team.policy("qa", "follows: ../staging")
    team.release("1.0.1")
    team.take("staging/gate", "1.0.1")
    team.wait()
    assert set(team.run_bot()) == {"qa/gate@1.0.1", "prod/gate@1.0.1"}


def test_a_declined_pull_request_keeps_its_branch(new_team):
    team = new_team("eu/gate", "us/gate")
    team.release("1.0.1")
    (declined,) = team.run_bot().values()
    team.host.close(declined)
    team.release("1.0.2")
    (request,) = team.run_bot().values()
    assert request.branch != declined.branch
