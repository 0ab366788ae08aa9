"""A version has passed a stage if that deployed it, unchanged, for the minimum age."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from pkgupdate.builds import kustomize
from pkgupdate.fleet import engine
from pkgupdate.planning.tracking.team_repository import TeamRepository
from tests.bot.stages.team import IMAGE, flux, overlay, pin
from tests.support.copies import SOURCES, deployment, settings, stream
from tests.support.upstream_repo import git

pytestmark = pytest.mark.routes("source")

STAGING, PROD = "staging/gate", "prod/gate"
MANIFEST, OVERLAY = f"{STAGING}/gate.yaml", "staging/kustomization.yaml"
OLD_IMAGE = "the image was set to `gate:v1.0.0`, not `gate:v1.0.1`"
RESTARTED = f"because {STAGING} changed in "
FIX = "in Deployment `gate`, `replicas` changes from `1` to `3`"
ROLLBACKS = {
    "file": {MANIFEST: deployment("1.0.0")},
    "overlay": {OVERLAY: overlay("gate/gate.yaml", namePrefix="s-", images=pin("1.0.0"))},
    "flux": {"flux/staging.yaml": flux("staging", images=pin("1.0.0"))},
    "new overlay": {"live/kustomization.yaml": overlay("../staging", images=pin("1.0.0"))},
}


@pytest.fixture
def team(new_team):
    """Each stage has an overlay, and staging has just taken v1.0.1."""
    team = new_team(STAGING, PROD)
    team.enable_builds()
    team.start = team.copies.commit(
        {
            OVERLAY: overlay("gate/gate.yaml", namePrefix="s-"),
            "prod/kustomization.yaml": overlay("gate/gate.yaml", namespace="live"),
        }
    )
    team.release("1.0.1")
    team.take(STAGING, "1.0.1")
    return team


@pytest.mark.parametrize("means", ROLLBACKS)
def test_a_rollback_needs_a_review_and_a_retry_waits_again(team, means):
    team.copies.commit(ROLLBACKS[means])
    team.wait(10)
    assert OLD_IMAGE in team.objection()
    team.git("revert", "--no-edit", "HEAD")
    team.wait(2)
    assert RESTARTED in team.offered()
    team.wait(1)
    assert not team.objection()


@pytest.mark.parametrize("source", SOURCES)
def test_an_image_that_was_kept_in_stagings_own_pull_request(team):
    team.edit(MANIFEST, "gate:v1.0.1", "gate:v1.0.0")
    team.git("reset", "--soft", "HEAD~2")
    team.copies.commit({})
    team.wait()
    assert OLD_IMAGE in team.objection()


def test_a_version_without_images_that_was_undone_in_its_own_pull_request(new_team):
    team = new_team(STAGING, PROD)
    for version in ("1.0.1", "1.0.2"):
        team.copies.release(version, deployment("1.0.0"), settings(version))
    for package in (STAGING, PROD):
        team.take(package, "1.0.1")
    team.copies.update(STAGING, "1.0.2", "--minimum-release-age=0")
    team.edit(MANIFEST, "l1.0.2", "l1.0.1")
    team.wait()
    assert "is not deployed: in ConfigMap `rules`, `data.level` changes" in team.objection()


def test_a_package_that_the_overlay_has_dropped_is_not_deployed(team):
    team.copies.commit({"staging/a.yaml": settings(1), OVERLAY: overlay("a.yaml")})
    team.wait()
    assert "nothing that is deployed has the image `gate:v1.0.1`" in team.objection()


def test_one_cluster_of_staging_that_goes_back_is_enough(team):
    team.copies.commit(
        {
            "eu/kustomization.yaml": overlay("../staging"),
            "us/kustomization.yaml": overlay("../staging", images=pin("1.0.0")),
        }
    )
    team.wait()
    assert OLD_IMAGE in team.objection()


@pytest.mark.parametrize("name", ["mirror.example.com/gate", "mirror.example.com/edge"])
def test_staging_may_pull_the_image_from_a_mirror(team, name):
    team.git("reset", "--hard", team.start)
    team.copies.commit(
        {OVERLAY: overlay("gate/gate.yaml", images=[{"name": IMAGE, "newName": name}])}
    )
    team.take(STAGING, "1.0.1")
    team.wait()
    assert not team.objection()


def git_repository(**spec):
    head = {"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository"}
    return json.dumps({**head, "metadata": {"name": "flux-system"}, "spec": spec})


def application(revision):
    head = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"}
    source = {"path": "staging", "targetRevision": revision}
    return json.dumps({**head, "metadata": {"name": "gate"}, "spec": {"source": source}})


APPS, SYNC = "clusters/staging/apps.yaml", "clusters/staging/flux-system/sync.yaml"
CLUSTER = "clusters/staging/kustomization.yaml"
NO_IMAGE = "nothing that is deployed has the image `gate:v1.0.1`"
NO_REPLICAS = [{"name": "gate", "count": 0}]
STOPS = {
    "suspended": (APPS, flux("staging", suspend=True), "Kustomization `gate` is suspended"),
    "suspended source": (SYNC, git_repository(suspend=True), "`flux-system` is suspended"),
    "pinned source": (SYNC, git_repository(ref={"branch": "main", "tag": "a"}), "pinned to `a`"),
    "pinned application": (APPS, application("0123abcd"), "is pinned to `0123abcd`"),
    "unlisted": (CLUSTER, overlay("flux-system/sync.yaml"), NO_IMAGE),
    "no replicas": (OVERLAY, overlay("gate/gate.yaml", replicas=NO_REPLICAS), NO_IMAGE),
}


@pytest.mark.parametrize("means", STOPS)
def test_the_wait_starts_when_staging_applies_the_version(team, means):
    path, text, objection = STOPS[means]
    team.git("reset", "--hard", team.start)
    team.copies.commit(
        {
            APPS: application("main") if "application" in means else flux("staging"),
            SYNC: git_repository(ref={"name": "refs/heads/main"}),
            CLUSTER: overlay("apps.yaml", "flux-system/sync.yaml"),
            "clusters/us-prod/sync.yaml": git_repository(ref={"semver": "1.x"}),
            OVERLAY: overlay("gate/gate.yaml"),
        }
    )
    team.take(STAGING, "1.0.1")
    team.copies.commit({path: text})
    team.wait()
    assert objection in team.objection()
    team.git("revert", "--no-edit", "HEAD")
    team.wait(2)
    assert RESTARTED in team.offered()
    team.wait(1)
    assert not team.objection()


@pytest.mark.parametrize("path", [OVERLAY, CLUSTER])
def test_a_package_that_staging_left_out_before_its_update(team, path):
    team.git("reset", "--hard", team.start)
    if path == CLUSTER:
        deployers = {APPS: flux("staging"), "clusters/prod/apps.yaml": flux("prod")}
        team.copies.commit({**deployers, CLUSTER: overlay("apps.yaml")})
    listing = overlay("apps.yaml" if path == CLUSTER else "gate/gate.yaml")
    team.copies.commit({path: overlay()})
    team.take(STAGING, "1.0.1")
    team.wait()
    assert "lists neither the package nor what deploys it" in team.objection()
    team.copies.commit({path: listing})
    assert RESTARTED in team.offered()
    team.wait()
    assert not team.objection()


def test_stages_that_both_leave_a_package_out_are_judged_by_their_files(team):
    team.git("reset", "--hard", team.start)
    team.copies.commit({OVERLAY: overlay(), "prod/kustomization.yaml": overlay()})
    team.take(STAGING, "1.0.1")
    team.wait()
    assert not team.objection()


def test_an_update_during_a_suspension_counts_once_that_ends(team):
    team.git("reset", "--hard", team.start)
    team.copies.commit({APPS: flux("staging", suspend=True)})
    team.take(STAGING, "1.0.1")
    team.wait()
    assert "is suspended" in team.objection()
    team.copies.commit({APPS: flux("staging")})
    team.wait()
    assert not team.objection()


def test_a_pin_of_one_mirrored_image_is_not_hidden_by_another_with_the_new_tag(team):
    def manifest(version):
        return deployment(version), deployment(version).replace("gate", "agent")

    team.copies.release("1.0.2", *manifest("1.0.2"))
    mirrors = [
        {"name": IMAGE, "newName": "mirror.example.com/acme-gate", "newTag": "v1.0.0"},
        {"name": IMAGE.replace("gate", "agent"), "newName": "mirror.example.com/acme-agent"},
    ]
    team.copies.commit({OVERLAY: overlay("gate/gate.yaml", namePrefix="s-", images=mirrors)})
    team.take(STAGING, "1.0.2")
    team.wait()
    assert "the image was set to `gate:v1.0.0`, not `gate:v1.0.2`" in team.objection()


@pytest.mark.parametrize("place", ["file", "overlay", "same commit"])
def test_a_fix_is_shown_until_production_has_it(team, place):
    if place == "overlay":
        replicas = [{"name": "gate", "count": 3}]
        team.copies.commit({OVERLAY: overlay("gate/gate.yaml", namePrefix="s-", replicas=replicas)})
    else:
        team.edit(MANIFEST, "replicas: 1", "replicas: 3")
    if place == "same commit":
        team.git("reset", "--soft", "HEAD~2")
        team.copies.commit({})
    commit = team.git("rev-parse", "--short=12", "HEAD")
    team.wait()
    assert f"({commit}), and this package lacks it: {FIX}" in team.objection()
    team.edit(f"{PROD}/gate.yaml", "replicas: 1", "replicas: 3")
    assert not team.objection()


def test_a_value_that_production_sets_for_itself_is_only_a_note(team):
    team.edit(f"{PROD}/gate.yaml", "replicas: 1", "replicas: 15")
    team.edit(MANIFEST, "replicas: 1", "replicas: 3")
    team.wait()
    assert not team.objection()
    shown = team.copies.output("update", f"{PROD}@latest", "--dry-run")
    assert f"for which this package has its own: {FIX}" in shown and "Copy it" not in shown


def test_a_stage_with_a_chart_is_judged_by_its_base_once_that_is_waived(team):
    def write_base(**fields):
        team.copies.commit({"staging/apps/kustomization.yaml": overlay("../gate", **fields)})
        team.wait()

    team.git("reset", "--hard", team.start)
    charts = [{"name": "cache", "repo": "https://charts.example.com", "version": "1.0.0"}]
    team.copies.commit({f"{STAGING}/kustomization.yaml": overlay("gate.yaml")})
    write_base()
    team.copies.commit({OVERLAY: overlay("apps", helmCharts=charts)})
    team.take(STAGING, "1.0.1")
    team.wait()
    assert "needs Helm or a plugin" in team.objection()
    setup = ("setup", "--dry-run", "--host=gitea", "--install-from=https://example.com/p.whl")
    assert f"cannot determine what {STAGING} deploys" in team.copies.output(*setup)
    waiver = "warnings: [{check: not-checked/build, then: ignore}]"
    team.policy("", "verdict: strict", "minimumReleaseAge: 3d", waiver)
    assert not team.objection()
    assert "cannot determine" not in team.copies.output(*setup)
    write_base(images=pin("1.0.0"))
    assert OLD_IMAGE in team.objection()


def test_a_commit_that_adds_unrelated_files_is_not_listed_whole(team, monkeypatch):
    listed, list_files = set(), TeamRepository.list_files
    added = [team.copies.commit({f"other/{n}.yaml": settings(n)}) for n in range(3)]
    team.wait()
    monkeypatch.setattr(
        TeamRepository, "list_files", lambda own, id: listed.add(id) or list_files(own, id)
    )
    assert not team.objection()
    assert listed and listed.isdisjoint(added[:-1])


def test_a_blobless_clone_fetches_unrelated_files_at_once(team, tmp_path, monkeypatch):
    team.copies.commit({f"other/{n}.yaml": settings(n) for n in range(40)})
    team.wait()
    team.git("config", "uploadpack.allowFilter", "true")
    team.git("config", "uploadpack.allowAnySHA1InWant", "true")
    clone = tmp_path / "blobless"
    team.git(
        "clone", "-q", "--filter=blob:none", "--sparse", f"file://{team.copies.path}", str(clone)
    )
    git(clone, "sparse-checkout", "set", "staging", "prod")
    monkeypatch.chdir(clone)
    assert not team.objection()
    assert len(list(clone.glob(".git/objects/pack/*.pack"))) < 15


def test_a_fix_of_a_version_that_production_skips_still_counts(team):
    team.edit(MANIFEST, "replicas: 1", "replicas: 3")
    team.release("1.0.2")
    team.take(STAGING, "1.0.2")
    team.wait()
    assert FIX in team.objection()


def test_what_staging_always_had_or_only_rewrote_is_no_fix(new_team):
    team = new_team(STAGING, PROD)
    team.edit(MANIFEST, "replicas: 1", "replicas: 3")
    team.release("1.0.1")
    team.take(STAGING, "1.0.1")
    team.wait()
    team.edit(MANIFEST, "replicas: 3", "replicas:   3 # for the load test")
    assert not team.objection()


def test_a_fix_shows_no_secret(team):
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {image: acme/a:%s}\n"
    for package in (PROD, STAGING):
        text = stream(team.copies.read(f"{package}/gate.yaml"), secret % "invented1")
        team.copies.commit({f"{package}/gate.yaml": text})
    team.release("1.0.2")
    team.take(STAGING, "1.0.2")
    team.edit(MANIFEST, "invented1", "invented2")
    team.wait()
    objection = team.objection()
    assert "Secret `s`" in objection and "invented" not in objection


def test_a_version_that_staging_left_early_says_how_long_it_ran(team):
    team.copies.release("1.1.0", deployment("1.1.0"))
    team.wait(1)
    team.take(STAGING, "1.1.0")
    team.wait(10)
    assert f"v1.0.1 ran in {STAGING} for only 1d before v1.1.0" in team.objection(PROD, "~1.0")


def test_a_rollback_from_a_later_version_undoes_the_earlier_ones(team):
    team.release("1.1.0")
    team.take(STAGING, "1.1.0")
    assert not team.objection(PROD, "~1.0")
    team.copies.commit(ROLLBACKS["overlay"])
    assert OLD_IMAGE in team.objection(PROD, "~1.0")


def test_a_rollback_two_stages_back_needs_a_review(team):
    team.add("dev/gate", "1.0.1")
    team.policy("staging", "follows: ../dev")
    team.wait()
    assert not team.objection()
    team.edit("dev/gate/gate.yaml", "gate:v1.0.1", "gate:v1.0.0")
    assert f"in dev/gate, {OLD_IMAGE}" in team.objection()


@pytest.mark.matrix("event", "is_retried")
@pytest.mark.parametrize("event", ["pull", "rename"])
@pytest.mark.parametrize("is_retried", [False, True])
def test_an_unrelated_event_changes_nothing(team, event, is_retried):
    team.wait()
    if is_retried:
        team.copies.commit(ROLLBACKS["file"])
        team.git("revert", "--no-edit", "HEAD")
    team.wait(1)
    before = team.offered()
    assert (RESTARTED in before) == is_retried
    if event == "pull":
        team.pull_unrelated_commit(team.start)
    else:
        team.git("mv", STAGING, "staging/edge")
        team.edit(OVERLAY, "gate/gate.yaml", "edge/gate.yaml")
    assert team.offered() == before
    assert is_retried or not team.objection()


def test_a_merge_of_a_branch_is_no_pull(team):
    team.wait()
    team.pull_unrelated_commit(team.start, subject="Merge branch 'update' of example.com:team")
    assert team.offered().startswith("v1.0.1 follows staging on")


def test_the_error_of_a_stages_build_repeats_no_password(team):
    team.wait()
    team.edit(OVERLAY, '"resources"', '"patches": [{"patch": "sync -k Blue-Kettle"}], "resources"')
    team.wait()
    objection = team.objection()
    assert "the build of staging fails" in objection
    assert "-k (hidden)" in objection


def test_an_unknown_build_needs_a_review(team, monkeypatch):
    team.wait()
    team.edit(OVERLAY, "gate/gate.yaml", 'gate/gate.yaml", "missing.yaml')
    team.wait()
    assert (
        f"cannot determine what {STAGING} deployed: the build of staging fails" in team.objection()
    )
    team.git("revert", "--no-edit", "HEAD")
    assert RESTARTED in team.offered()
    team.wait()
    monkeypatch.setenv("PKGUPDATE_BUILD", "false")
    assert "`build` is off" in team.objection()


def test_a_walk_is_compared_as_a_whole(team):
    team.release("1.0.2")
    team.take(STAGING, "1.0.2")
    team.wait()
    assert not team.objection(PROD, "latest", "--walk")
    team.edit(MANIFEST, "replicas: 1", "replicas: 3")
    team.wait()
    assert FIX in team.objection(PROD, "latest", "--walk")


@pytest.fixture
def preview_fleet(tmp_path, monkeypatch):
    monkeypatch.setattr(engine, "_start_local_pool", lambda *_: (ThreadPoolExecutor(1), lambda: 1))

    def preview(team):
        team.git("push", "-q", "origin", "main")
        inventory = tmp_path / "fleet.yaml"
        head = "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\n"
        inventory.write_text(f"{head}repositories: [{{url: '{team.origin}'}}]\n")
        words = ("fleet", "update", "--fleet", inventory, "--dry-run", "--format=json")
        return {p["directory"]: str(p) for p in json.loads(team.copies.ok(*words))["packages"]}

    return preview


def test_a_fleet_sees_a_rollback(team, preview_fleet):
    team.copies.commit(ROLLBACKS["file"])
    team.wait()
    packages = preview_fleet(team)
    assert OLD_IMAGE in packages[PROD] and "gone back to v1.0.0" in packages[STAGING]


def test_the_objection_comes_first_in_the_pull_request(team):
    team.edit(f"{PROD}/gate.yaml", "replicas: 1", "replicas: 5")
    team.release("1.0.2", replicas=2)
    team.take(STAGING, "1.0.2")
    team.copies.commit(ROLLBACKS["flux"])
    team.wait()
    (request,) = team.run_bot().values()
    assert request.title == f"Update {PROD} from v1.0.0 to v1.0.2 in prod"
    assert not request.may_auto_merge and "In staging since" not in request.body
    first, second, *_ = request.body.partition("### Before you merge\n\n")[2].split("\n")
    assert "the image was set to `gate:v1.0.0`" in first and "replicas" in second


def test_an_earlier_stage_is_read_once_and_built_only_for_a_change(team, monkeypatch):
    logs, read_log = [], TeamRepository.first_parent_log
    monkeypatch.setattr(
        TeamRepository, "first_parent_log", lambda *args: logs.append(args) or read_log(*args)
    )
    builds, build = [], kustomize.Builder.build

    def record_build(builder, inputs, **options):
        builds.append(inputs.folder)
        return build(builder, inputs, **options)

    monkeypatch.setattr(kustomize.Builder, "build", record_build)
    for cluster in ("eu", "us"):
        team.add(f"prod/{cluster}/gate")
    team.copies.ok("bot")
    assert not builds
    team.wait()
    logs.clear()
    team.copies.ok("outdated")
    assert len(logs) == 1 and not builds
    team.copies.ok("bot")
    assert builds.count("staging") == 2  # before the update, and after it


@pytest.mark.parametrize("source", SOURCES)
def test_a_restored_copy_is_not_up_to_date(new_team):
    team = new_team(PROD)
    team.release("1.0.1")
    team.take(PROD, "1.0.1")
    team.copies.commit({f"{PROD}/gate.yaml": deployment("1.0.0")})
    old, new = map(team.copies.tag, ("1.0.0", "1.0.1"))
    problem = f"the files have gone back to {old}, but the lock still says {new}"
    assert not team.run_bot() and problem in team.needs_a_person
    (status,) = json.loads(team.copies.ok("outdated", "--format=json"))["packages"]
    assert status["copy"]["restoredTo"] == old
    team.copies.run_printed_command(team.copies.output("outdated"))
    assert f"{IMAGE}:v1.0.1" in team.copies.read(f"{PROD}/gate.yaml")
    assert "Everything is up to date" in team.copies.output("outdated")


def test_a_sidecar_with_the_number_of_an_earlier_release_is_no_rollback(new_team):
    team = new_team(PROD)
    team.release("1.0.1")
    team.take(PROD, "1.0.1")
    text = stream(deployment("1.0.1"), deployment("1.0.0", name="proxy"))
    team.copies.commit({f"{PROD}/gate.yaml": text})
    assert "Everything is up to date" in team.copies.output("outdated")
