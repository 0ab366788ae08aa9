"""Each fact of a record that asks for a review does so alone, also after a walk."""

from dataclasses import replace

import pytest

from pkgupdate.builds.outcome import Build
from pkgupdate.merge.policy import Target, WarningRule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange
from pkgupdate.planning.facts import Step, combine_steps
from pkgupdate.planning.record import PackageRecord, UpdateRecord
from pkgupdate.releases.project import BreakingItem
from pkgupdate.verdict.decide import combine_verdicts, decide
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName, review_finding
from pkgupdate.verdict.rules import VerdictRules
from pkgupdate.verdict.versions import Effect, is_exact_version, is_patch_step, largest_effect

COMMIT = "3f2a91c0" * 5


def package(old="v1.0.0", new="v1.0.1", directory="", **facts):
    commits = {"from_commit": f"at {old}.", "to_commit": f"at {new}."}
    identity = directory, "p", "repo", "/", "resource-merge"
    return PackageRecord(*identity, from_ref=old, to_ref=new, **commits, **facts)


def update(*packages, **facts):
    return UpdateRecord(packages=packages or (package(),), **facts)


def waiver(check, selected="*", then="ignore"):
    return WarningRule(check, then, Target(selected))


def verdict(record, *waivers, is_strict=False, collisions=None):
    return decide(record, collisions or {}, VerdictRules(is_strict, waivers))


def names(record, *waivers, **options):
    return verdict(record, *waivers, **options).names


def warning(check):
    return MergeWarning(check, "a.yaml", "", (), "text")


def test_a_verdict_is_clean_only_without_reasons():
    clean, review = verdict(update()), verdict(update(), collisions={"a.yaml": 1})
    assert (clean.status, clean.text) == ("clean", "clean")
    assert (review.status, review.text) == ("review", "review (collision)")
    combined = combine_verdicts([("a", clean), ("b", review)])
    assert [combined.of_package(folder).status for folder in "ab"] == ["clean", "review"]


def test_the_reason_of_a_subpackage_stays_with_it_among_several_packages():
    record = update(package(), package(directory="db"))
    combined = combine_verdicts([("shop", verdict(record, collisions={"db/a.yaml": 2}))])
    assert combined.of_package("shop/db").names == ["collision"]


def test_no_waiver_covers_collisions_warnings_errors_or_other_commits():
    findings = (
        review_finding(ReasonName.ERROR, "a"),
        review_finding(ReasonName.OTHER_COMMITS, "b"),
    )
    record = update(warnings=(warning("removed-api"),), review_reasons=findings)
    expected = ["collision", "warning", "error", "other-commits"]
    assert names(record, *map(waiver, expected), collisions={"a.yaml": 1}) == expected


NOTES_FOR_REVIEW = {
    "downgrade": "downgrade",
    "moved-tag": "exact-tag-moved",
    "guessed": "move-guessed log-output-dropped",
    "upstream-policy": "upstream-waivers-removed",
    "not-applied": """release-path-missing version-label-stale lfs-pointer subpackage-not-fetched
        subpackage-left-behind namespace-without-rule""",
    "not-checked": """release-age-unknown filter-bypassed generated-values-mixed
        secret-values-changed values-not-checked rule-has-no-effect policy-has-no-effect
        protection-displaced protection-not-followed function-skipped nothing-built
        unknown-image-tag other-helm-version repository-unreadable""",
}


def with_note(name):
    return update(notes=(NamedNote(Note[name.upper().replace("-", "_")], "text"),))


@pytest.mark.parametrize("reason", NOTES_FOR_REVIEW)
def test_a_note_about_a_guess_or_a_gap_needs_a_review(reason):
    for note in NOTES_FOR_REVIEW[reason].split():
        assert names(with_note(note)) == [reason], note


def test_a_note_that_only_informs_is_no_reason():
    assert names(with_note("version-waits")) == []


@pytest.mark.parametrize("status", ["skipped", "broken", "failed"])
def test_a_build_that_checked_nothing_needs_a_review(status):
    assert names(update(builds=(Build("prod", status),))) == ["not-checked"]


def test_a_build_that_ran_is_no_reason_and_a_failure_is_one_reason():
    assert names(update(builds=(Build("prod", "changed"),))) == []
    failed = update(builds=(Build("prod", "failed"),))
    assert names(replace(failed, warnings=(warning("build-failed"),))) == ["warning"]
    assert "not-checked" in names(replace(failed, warnings=(warning("removed-api"),)))


@pytest.mark.parametrize(
    ("directory", "file", "is_tool_file"),
    [
        ("", ".github/workflows/ci.yml", True),
        (".github", "workflows/ci.yml", True),
        ("apps/web", "base/.gitattributes", True),
        ("apps/web", ".github/workflows/ci.yml", False),
    ],
)
def test_a_file_that_steers_a_tool_needs_a_review(directory, file, is_tool_file):
    record = update(directory=directory, changes=(FileChange(file, None, None),))
    assert ("tool-file" in names(record)) is is_tool_file


@pytest.mark.parametrize(
    ("waivers", "is_waived"),
    [
        ([waiver("new-privileges")], True),
        ([waiver("new-privileges", "Deployment/web")], True),
        ([waiver("new-privileges", "a.yaml")], True),
        ([waiver("new-privileges", "Deployment/db")], False),
        ([waiver("new-privileges", "b.yaml")], False),
        ([waiver("new-privileges", then="warn"), waiver("new-privileges")], False),
        ([waiver("major-version")], False),
        ([waiver("*")], False),
    ],
)
def test_a_waiver_covers_only_what_it_names(waivers, is_waived):
    finding = review_finding(ReasonName.NEW_PRIVILEGES, "a", "a.yaml", "apps/Deployment/shop/web")
    assert (names(update(review_reasons=(finding,)), *waivers) == []) is is_waived
    assert (VerdictRules(waivers=tuple(waivers)).without_waived([finding]) == []) is is_waived


def test_a_waiver_of_one_cause_or_build_covers_no_other():
    skipped, unknown_age = (Build("prod", "skipped"),), with_note("release-age-unknown")
    assert names(update(builds=skipped), waiver("not-checked/build", "prod")) == []
    assert names(update(builds=skipped), waiver("not-checked/build", "test")) == ["not-checked"]
    assert names(update(builds=skipped), waiver("not-checked", "prod")) == ["not-checked"]
    assert names(unknown_age, waiver("not-checked/build")) == ["not-checked"]
    assert names(unknown_age, waiver("not-checked/release-age-unknown")) == []


def test_a_waiver_for_a_subpackage_does_not_cover_its_parent():
    record = update(package(new="v2.0.0"), package(new="v2.0.0", directory="db"))
    reasons = verdict(record, waiver("major-version", "db/Kptfile")).reasons
    assert [reason.package for reason in reasons] == [""]
    assert len(verdict(record, waiver("major-version", "Kptfile")).reasons) == 2


def test_the_waivers_of_one_reason_can_be_revoked():
    rules = VerdictRules(waivers=(waiver("reverted"), waiver("guessed")))
    revoked = rules.without_waivers_of("reverted")
    assert (revoked.waives("reverted"), revoked.waives("guessed")) == (False, True)


@pytest.mark.parametrize(
    ("old", "new", "is_major"),
    [
        ("v1.9.0", "v2.0.0", True),
        ("v1.9.0", "2026.1.1", True),
        ("2025.12.1", "v1.0.0", True),
        ("main", "v1.0.0", True),
        ("v1.9.0", "3000", True),  # too short for a commit
        (COMMIT, "v1.0.0", True),
        ("2025.12.1", "2026.1.1", False),
        ("20251231", "20260131", False),
        (COMMIT, "2026.1.1", False),
        ("v1.9.0", "2012345", False),  # abbreviated commits
        ("v1.9.0", "31234567", False),
    ],
)
def test_a_step_that_may_be_major_needs_a_review(old, new, is_major):
    assert ("major-version" in names(update(package(old, new)))) is is_major


@pytest.mark.parametrize(
    ("new", "effect", "expected"),
    [
        ("v2.0.0", Effect.NONE, []),
        ("v1.1.0", Effect.IMAGE_PATCHES, []),
        ("v2.0.0", Effect.IMAGE_PATCHES, ["major-version"]),
        ("main", Effect.IMAGE_PATCHES, ["minor-version"]),
        ("db-v1.1.0", Effect.IMAGE_PATCHES, ["minor-version"]),
        ("v1.1.0", Effect.OTHER, ["minor-version"]),
        ("v1.1.0", largest_effect([Effect.NONE, "of a later release"]), ["minor-version"]),
    ],
)
def test_only_a_small_effect_excuses_the_number_of_a_version(new, effect, expected):
    assert names(update(package(new=new), effect=effect), is_strict=True) == expected


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("1.2.3", "1.3.4"),
        ("1.2.3", "1.2.2"),
        ("1.2.3", "v1.2.3"),
        ("1.2", "1.2.4"),
        ("1.2.3", "1.2"),
        ("latest", "1.2.4"),
        ("1.2.3", "latest"),
        ("1.2.3-rc.1", "1.2.4"),
        ("1.2.3", "1.2.4-rc.1"),
        ("1.2.3-rc.1", "1.2.4-rc.1"),
        ("1.2.3-alpine", "1.2.4-debian"),
        ("db-1.2.3", "web-1.2.4"),
        ("2026.1.3", "2026.1.4"),
    ],
)
def test_only_a_later_release_of_the_same_line_is_a_patch_of_an_image(old, new):
    assert is_patch_step("1.2.3", "1.2.4")
    assert not is_patch_step(old, new)


def test_only_a_tag_that_names_one_release_must_not_move():
    exact = ["v1.2.3", "v1.2-rc.1", "20260131"]
    assert list(filter(is_exact_version, [*exact, "v1", "v1.2", "stable", COMMIT])) == exact


def test_image_patches_do_not_excuse_a_step_from_a_commit():
    record = update(package(COMMIT, "v1.0.1"), effect=Effect.IMAGE_PATCHES)
    assert names(record) == ["major-version"]


def test_breaking_notes_count_for_their_own_package():
    record = update(package(), package(directory="db", breaking_items=(BreakingItem("", "Gone."),)))
    reasons = verdict(record, is_strict=True).reasons
    assert [(reason.name, reason.package) for reason in reasons] == [("release-notes", "db")]


def test_a_waived_minor_step_still_needs_a_review_for_its_notes():
    record = update(package(new="v1.1.0", breaking_items=(BreakingItem("", "Gone."),)))
    assert names(record, waiver("minor-version"), is_strict=True) == ["release-notes"]


def walk(position, of_package=(), **of_update):
    """Return the record of three patches, of which only one has these facts."""
    records = [update(package(f"v1.0.{n}", f"v1.0.{n + 1}")) for n in range(3)]
    notable = records[position].packages[0]._replace(**dict(of_package))
    records[position] = update(notable, **of_update)
    return combine_steps(UpdateRecord, [Step(record, is_written=True) for record in records])


@pytest.mark.parametrize("position", range(3))
def test_a_walk_keeps_the_breaking_notes_of_every_step(position):
    items = (BreakingItem(f"v1.0.{position + 1}", "The flag --a is gone."),)
    record = walk(position, {"breaking_items": items})
    assert names(record, is_strict=True) == ["release-notes"]
    assert record.packages[0].breaking_items == items


@pytest.mark.parametrize("position", range(3))
def test_a_walk_keeps_the_reasons_of_every_step(position):
    record = walk(
        position,
        warnings=(warning("removed-api"),),
        review_reasons=(review_finding(ReasonName.NEW_PRIVILEGES, "text"),),
        notes=with_note("move-guessed").notes,
    )
    assert names(record) == ["warning", "new-privileges", "guessed"]
