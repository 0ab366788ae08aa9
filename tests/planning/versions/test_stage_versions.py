"""What production is offered, and why it waits, for a given history of staging's locks."""

import time
from itertools import pairwise

import pytest

from pkgupdate.builds.deployed import Deployed
from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.planning.versions.answers import Arrival, VersionChoice
from pkgupdate.planning.versions.lock_history import Locked, Period, State
from pkgupdate.planning.versions.promotion import StageReleases
from pkgupdate.planning.versions.stage_versions import EarlierCopy, EarlierStages
from pkgupdate.sources.versions import VersionList
from pkgupdate.upstream.refs import ResolvedRef
from pkgupdate.util.package_site import PackageSite
from pkgupdate.verdict.notes import Note

DAY = 86400
AGE = 3 * DAY
COMMIT = "c" * 40


class Upstream:
    """Its history has no order but that of the versions."""

    repo = "https://example.com/gate"

    def locked_commit(self, commit):
        return commit

    def release_time(self, _version):
        return 1

    def is_downgrade(self, *_, **__):
        return False


def version(text):
    """`REF`, or `REF@COMMIT` if the ref has moved."""
    ref, _, commit = text.partition("@")
    return ResolvedRef(commit or f"{ref}!", ref, "tag" if ref.startswith("v") else "branch")


def lock(text):
    return LockSection(Upstream.repo, "/", version(text).ref, version(text).commit)


class KnownPeriod(Period):
    """Needs no Git history."""

    earlier = None

    def __init__(self, text, start, deployed):
        super().__init__(None, Locked(PackageSite("gate"), lock(text), ""))
        self.arrival = start and Arrival("staging/gate", self.lock.ref, COMMIT, start)
        self.states, self.last = lambda _: [State(deployed, self.arrival)], lambda _: deployed


def copy(locks, *, days=7, deployed=None, stage="staging"):
    """locks: the oldest first. days: how long each stayed; None if a shallow clone hides that."""
    texts, periods = locks.split(), []
    for number, text in enumerate(texts):
        start = days and int(time.time()) - (len(texts) - number) * days * DAY
        periods.append(KnownPeriod(text, start, deployed or Deployed()))
    for earlier, later in pairwise(periods):
        earlier.later, later.earlier = later, earlier
    return EarlierCopy(f"{stage}/gate", stage, periods[-1] if periods else None)


def releases(*copies, own="v1.4.0", indirect=(), is_judged=True, upstream=None):
    earlier = EarlierStages(copies, ["staging"], "prod", 1, indirect)
    return StageReleases(upstream or Upstream(), earlier, lock(own), None, is_judged=is_judged)


def offered(stage_releases, allowed):
    listed = stage_releases.select([*map(version, allowed.split())], is_moving_ref=False)
    return " ".join(listed_version.ref for listed_version in listed)


@pytest.mark.parametrize(
    ("histories", "expected"),
    [
        (["v1.4.0"], ""),
        (["v1.4.0 v1.4.1 v1.4.2"], "v1.4.2 v1.4.1"),
        (["v1.4.0 v1.4.1 v1.4.2 v1.4.1"], "v1.4.1"),
        (["v1.4.0 v1.4.1 v1.4.0"], ""),
        (["v1.4.0 v1.4.1 v1.3.0"], ""),
        (["v1.4.0 v1.4.2 v1.4.1 v1.4.2"], "v1.4.2 v1.4.1"),
        (["v1.4.1 v1.4.2", "v1.4.1"], "v1.4.1"),
        (["v1.4.0 v1.5.0"], "v1.5.0 v1.4.2"),  # a backport
        (["v1.4.0 v1.5.0", "v1.4.0"], ""),
        (["v1.4.2 v1.4.0 v1.5.0"], "v1.5.0"),  # staging has reverted that patch
    ],
)
def test_production_is_offered_what_every_copy_has_kept(histories, expected):
    assert offered(releases(*map(copy, histories)), "v1.5.0 v1.4.2 v1.4.1 v1.4.0") == expected


def test_the_present_version_is_no_backport():
    assert offered(releases(copy("v1.4.0 v1.5.0")), "v1.4.0") == ""


def test_two_releases_of_one_commit_are_different_versions():
    assert offered(releases(copy("v1.4.1@same")), "v1.4.2@same v1.4.1@same") == "v1.4.1"


def test_a_download_is_identified_by_its_version():
    downloads = VersionList(Upstream.repo, lambda: ["v1.4.1"])
    stage_releases = releases(copy("v1.4.1@stored-base"), upstream=downloads)
    assert offered(stage_releases, "v1.4.1") == "v1.4.1"
    assert stage_releases.listing_upstream() is downloads


def test_staging_lists_the_versions_of_an_upstream_that_cannot():
    stage_releases = releases(copy("v1.4.1"), upstream=VersionList(Upstream.repo, list))
    assert stage_releases.listing_upstream().refs().tags.keys() == {"v1.4.0", "v1.4.1"}


def test_a_branch_offers_the_commits_that_staging_has_had():
    stage_releases = releases(copy("main@a main@b"), own="main@a")
    assert stage_releases.select([version("main@c")], is_moving_ref=True) == [version("main@b")]


def test_a_backport_waits_from_its_release():
    stage_releases, patch = releases(copy("v1.4.0 v1.5.0")), version("v1.4.1")
    assert offered(stage_releases, "v1.5.0 v1.4.1") == "v1.5.0 v1.4.1"
    assert stage_releases.time_of(patch) == 1
    assert "reaches the minimum release age" in stage_releases.describe_wait(patch, 1)
    choice = stage_releases.explain(VersionChoice(version("v1.5.0"), ""), version("v1.5.0"), AGE)
    assert choice.waiting == "the patch v1.4.1 is available too, but staging will not run it"


def test_an_unknown_arrival_is_never_old_enough():
    stage_releases, new = releases(copy("v1.4.1", days=None)), version("v1.4.1")
    assert "shallow clone" in stage_releases.describe_wait(new, stage_releases.time_of(new))


@pytest.mark.parametrize(
    ("history", "highest", "why", "remedy"),
    [
        ("v1.4.0", "v1.4.0", "", ""),
        ("v1.5.0", "v1.5.0", "", ""),
        ("v1.4.0", "v1.5.0", "v1.5.0 waits for staging/gate", ""),
        ("", "v1.5.0", "v1.5.0 waits for staging/gate", ""),
        ("v1.4.0 v1.3.0", "v1.5.0", "went back to v1.3.0, below v1.4.0", "revert this package"),
        ("v1.3.0", "v1.5.0", "is still at v1.3.0", "remove it from `follows`"),
        (COMMIT, "v1.5.0", "is at a commit", "to a release"),
        (COMMIT, "main", "main waits for staging/gate", ""),
        ("v2.0.0", "v1.5.0", "is at v2.0.0, and has not run v1.5.0", "allow v2.0.0"),
        ("next", "main", "follows next, not main", "the same ref"),
        ("v1.5.0@old", "v1.5.0", "has changed upstream", "to it again"),
    ],
)
def test_a_wait_has_a_remedy_unless_time_ends_it(history, highest, why, remedy):
    stays = VersionChoice(version("v1.4.0"), "", is_waiting=True)
    choice = releases(copy(history)).explain(stays, version(highest), AGE)
    assert why in choice.waiting and bool(why) == bool(choice.waiting)
    assert remedy in choice.remedy and bool(remedy) == bool(choice.remedy)


def test_a_named_version_waits_for_nothing():
    named = VersionChoice(version("v1.5.0"), "", is_named=True)
    assert not releases(copy("v1.4.0")).explain(named, named.target, AGE).waiting


def test_nobody_has_to_act_while_time_brings_an_update():
    waits = VersionChoice(version("v1.4.0"), "", waiting="v1.4.1 follows")
    choice = releases(copy("v1.4.1 v2.0.0")).explain(waits, version("v1.5.0"), AGE)
    assert "has not run v1.5.0" in choice.waiting and not choice.remedy


def note_on(stage_releases, ref="v1.4.1"):
    choice = stage_releases.explain(VersionChoice(version(ref), ""), version(ref), AGE)
    return choice.promotion.note


@pytest.mark.parametrize(
    ("history", "options", "has_passed", "text"),
    [
        ("v1.4.0 v1.4.1", {}, True, "in staging since"),
        ("v1.4.0", {}, False, "staging has not run v1.4.1"),
        ("v1.4.1 v1.4.0", {}, False, "staging reverted v1.4.1"),
        ("v1.4.0 v1.5.0", {}, False, "because it is on a later minor version"),
        ("v1.4.1", {"days": 1}, False, "is in staging since"),
        ("v1.4.1 v1.4.2", {"days": 1}, False, "for only 1d before v1.4.2"),
        ("v1.4.1", {"days": None}, False, "does not show when staging took"),
        ("v1.4.1", {"deployed": Deployed(problem="it fails")}, False, "it fails"),
        ("v1.4.1", {"deployed": Deployed(pause="suspended")}, False, "suspended"),
    ],
)
def test_the_note_says_what_staging_did(history, options, has_passed, text):
    note = note_on(releases(copy(history, **options)))
    assert (note.name is Note.IN_EARLIER_STAGE) is has_passed and text in note


def test_a_stage_without_a_copy_has_run_nothing():
    assert note_on(releases()).name == Note.NO_EARLIER_STAGE


def test_staging_is_built_only_for_a_verdict():
    assert "not examined" in note_on(releases(copy("v1.4.1"), is_judged=False))


def test_a_revert_in_an_indirect_stage_needs_a_review():
    dev = copy("v1.4.1 v1.4.0", stage="dev")
    assert "dev/gate has reverted it" in note_on(releases(copy("v1.4.1"), indirect=[dev]))


def test_a_minor_version_that_staging_skipped_is_a_step():
    stage_releases, allowed = releases(copy("v1.6.0")), [version("v1.6.0"), version("v1.5.0")]
    assert stage_releases.with_steps(allowed[:1], allowed, "v1.4.0") == allowed
    assert "is a step on the way to v1.6.0" in note_on(stage_releases, "v1.5.0")


def test_a_gap_in_a_shallow_history_may_hide_a_fix():
    staging = copy("v1.4.1 v1.4.2")
    staging.present.earlier.arrival = None
    staging.present.earlier.last = lambda _: Deployed()
    assert "lacks a part of its history" in note_on(releases(staging), "v1.4.2")
