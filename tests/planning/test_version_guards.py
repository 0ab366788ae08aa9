"""What keeps a version from being chosen, and what makes a chosen one need a review."""

import time

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.kptfile.kptfile import LockSection, UpstreamSection, read_kptfile
from pkgupdate.package.tree import MemoryTree, Overlay
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.trees import CommitTree
from pkgupdate.planning.versions import locks
from pkgupdate.planning.versions.choice import Followed, VersionRequest, choose_version
from pkgupdate.planning.versions.next_version import follows_path_of_other_release, next_version
from pkgupdate.settings.config import VersionSettings
from pkgupdate.sources.base_file import Base
from pkgupdate.sources.versions import VersionList
from pkgupdate.upstream.repository import Upstream
from pkgupdate.verdict.notes import Note
from tests.support.history import DAY, History
from tests.support.upstream_repo import GIT_ENVIRONMENT, config_map, kptfile

pytestmark = pytest.mark.quick

DAYS_OLD = {
    "v0.9.0": 200,
    "v1.0.0": 100,
    "v1.0.1": 60,
    "v1.1.0": 50,
    "v1.2.0": 20,
    "v2.0.0": 10,
    "v2.1.0-rc.1": 3,
    "v1.0.2": 1,
}
MOVED = config_map("moved", a="1")
STAYS, LEAVES = config_map("stays", z="2"), config_map("leaves", **dict.fromkeys("bcdefghij", "3"))
MORE_FILES = {
    "v0.9.0": {"old/a.yaml": MOVED, "shape": MOVED, "split/a.yaml": f"{STAYS}---\n{LEAVES}"},
    "v1.0.0": {"deploy/v1.0.0/a.yaml": config_map("first")},
    "v1.0.1": {"deploy/v1.0.1/a.yaml": config_map("second")},
    "v1.1.0": {"old/a.yaml": None, "new/a.yaml": MOVED},
    "v1.2.0": {"shape": None, "shape/a.yaml": config_map("shape")},
    "v2.0.0": {"split/a.yaml": STAYS, "split/b.yaml": LEAVES},
}
BOT = VersionRequest(default_range="latest", is_unattended=True, may_step=True)


@pytest.fixture(scope="module")
def upstream(processes, tmp_path_factory):
    """One line of releases, except that v1.0.2 is a backport to v1.0.1."""
    history, parents = History("tags"), ()
    for tag, days_old in DAYS_OLD.items():
        files = {"a.yaml": config_map("a", version=tag), **MORE_FILES.get(tag, {})}
        parents = ("v1.0.1",) if tag == "v1.0.2" else parents
        history.add(tag, *parents, files=files, days_old=days_old)
        parents = (tag,)
    history.point("refs/heads/main", "v2.1.0-rc.1")
    history.point("refs/tags/v1", "v1.2.0")
    folder = tmp_path_factory.mktemp("upstream")
    commits = history.write(folder)
    with pytest.MonkeyPatch.context() as patch:
        for name, value in GIT_ENVIRONMENT.items():
            patch.setenv(name, value)
        with Upstream(f"file://{folder}", cache_dir=tmp_path_factory.mktemp("cache")) as opened:
            opened.cache_history(commits.values())
            yield opened


def lock_at(upstream, ref, commit_of=None, directory="/"):
    return LockSection(
        upstream.repo, directory, ref, upstream.resolve(commit_of or ref, "/").commit
    )


def choose(upstream, lock, request=BOT, *, follows=None, days=0, **settings):
    lock = lock_at(upstream, lock) if isinstance(lock, str) else lock
    package = Followed(UpstreamSection(upstream.repo, "/", follows or lock.ref), lock)
    settings = VersionSettings(minimum_age=days * DAY, **settings)
    return choose_version(upstream, package, settings, request)


@pytest.mark.integration
@pytest.mark.parametrize(
    ("versions", "days", "expected"),
    [
        ("latest", 0, "v2.0.0"),
        ("minor", 0, "v1.2.0"),
        ("patch", 0, "v1.0.2"),
        ("kptfile", 0, "v1.0.0"),
        ("<1.2", 0, "v1.1.0"),
        ("latest", 14, "v1.2.0"),
        ("patch", 7, "v1.0.1"),
        ("~1.0||^2", 14, "v1.0.1"),
    ],
)
def test_a_version_must_be_in_the_range_and_old_enough(upstream, versions, days, expected):
    choice = choose(upstream, "v1.0.0", range=versions, days=days)
    assert (choice.target.ref, choice.ref, choice.is_waiting) == (expected, expected, False)
    assert choice.patch is None and not choice.has_unknown_age
    assert bool(choice.held_back) is (expected != "v2.0.0")
    choice.require_named_version()


def test_a_prerelease_is_chosen_only_on_request(upstream):
    assert choose(upstream, "v2.0.0").target.ref == "v2.0.0"
    assert choose(upstream, "v2.0.0", prereleases=True).target.ref == "v2.1.0-rc.1"


@pytest.mark.parametrize(("ref", "at"), [("v1.2.0", "v1.2.0"), ("main", "v1.0.0")])
def test_a_package_stays_while_everything_newer_is_too_young(upstream, ref, at):
    lock = lock_at(upstream, ref, at)
    choice = choose(upstream, lock, days=14)
    assert (choice.target.commit, choice.is_waiting) == (lock.commit, True)
    assert [note.name for note in choice.notes] == [Note.VERSION_WAITS]
    choice.require_named_version()


def test_a_named_version_that_is_too_young_is_refused_and_not_replaced(upstream):
    choose(upstream, "v1.0.0", VersionRequest("v1.2.0"), days=14).require_named_version()
    choice = choose(upstream, "v1.0.0", VersionRequest("v2.0.0"), days=14)
    assert choice.target.ref == "v1.0.0"
    with pytest.raises(UpstreamError, match="minimum release age"):
        choice.require_named_version()


def test_the_present_version_never_waits(upstream):
    assert not choose(upstream, "v2.0.0", days=14).is_waiting


def test_a_strict_pull_request_skips_no_minor_version(upstream):
    choice = choose(upstream, "v1.0.0", is_strict=True)
    assert (choice.target.ref, choice.after_step) == ("v1.1.0", "v2.0.0")
    assert choose(upstream, "v1.2.0", is_strict=True).after_step == ""
    shared_request = BOT._replace(may_step=False)
    assert choose(upstream, "v1.0.0", shared_request, is_strict=True).target.ref == "v2.0.0"


@pytest.mark.parametrize(
    ("present", "days", "step", "patch"),
    [
        ("v1.0.0", 0, "v1.1.0", "v1.0.2"),
        ("v1.0.0", 7, "v1.1.0", "v1.0.1"),
        ("v1.0.1", 7, "v1.1.0", None),
        ("v1.0.0", 55, "v1.0.1", None),
    ],
)
def test_a_patch_beside_a_minor_step_waits_for_the_minimum_age(
    upstream, present, days, step, patch
):
    choice = choose(upstream, present, is_strict=True, days=days)
    beside = choice.of_patch()
    assert (choice.target.ref, beside and beside.target.ref) == (step, patch)


def choose_chart(days_old, **settings):
    """days_old: None for a version without a date."""
    dates = {
        v: 0 if days is None else int(time.time()) - days * DAY for v, days in days_old.items()
    }
    chart = VersionList("helm::https://charts.example/app", lambda: list(dates), dates.get)
    return choose(chart, LockSection(chart.repo, "/", "1.0.0", "ab" * 20), **settings)


def test_an_unknown_age_needs_a_review_also_for_the_patch_beside_a_step():
    undated = dict.fromkeys(["1.0.0", "1.0.1", "1.1.0"])
    step = choose_chart(undated, days=7, is_strict=True)
    for choice, version in ((step, "1.1.0"), (step.of_patch(), "1.0.1")):
        assert choice.target.ref == version
        assert [note.name for note in choice.notes] == [Note.RELEASE_AGE_UNKNOWN]
    assert choose_chart(undated).notes == []


def test_a_version_without_a_date_does_not_count_as_old():
    assert choose_chart({"1.0.0": 90, "1.1.0": None, "1.2.0": 1}, days=7).target.ref == "1.0.0"


def test_a_constraint_downgrades_only_if_a_person_runs_it(upstream):
    attended = VersionRequest("~1.0")
    assert choose(upstream, "v1.2.0", attended).target.ref == "v1.0.2"
    unattended = choose(upstream, "v1.2.0", attended._replace(is_unattended=True))
    assert unattended.target.ref == "v1.2.0"
    assert choose(upstream, "v1.2.0", BOT._replace(ref="v1.0.2")).target.ref == "v1.0.2"


def test_a_range_does_not_replace_a_ref_that_someone_chose(upstream):
    assert choose(upstream, "v1.0.0", follows="v1.1.0").ref == "v1.1.0"
    for moving in ("main", "v1"):
        assert choose(upstream, lock_at(upstream, moving, "v1.0.0")).ref == moving
    assert choose(upstream, "v1.0.0", BOT._replace(ref="v1.1.0")).ref == "v1.1.0"


def annotated_kptfile(**tracking):
    lines = "".join(f"    pkgupdate.dev/{key}: '{text}'\n" for key, text in tracking.items())
    return read_kptfile(kptfile("p", more=f"  annotations:\n{lines}").encode())


def choose_for_kptfile(upstream, package, base=b""):
    followed = Followed.from_kptfile(package, package.lock, lambda _: base)
    return choose_version(upstream, followed, VersionSettings(), BOT).ref


@pytest.mark.parametrize(("ref", "expected"), [("v1.1.0", "v1.1.0"), ("v1.0.0", "v2.0.0")])
@pytest.mark.parametrize("layout", ["annotations", "kpt 0.x"])
def test_a_range_does_not_replace_an_edited_ref_that_is_also_the_lock(
    upstream, layout, ref, expected
):
    repo, commit = upstream.repo, lock_at(upstream, "v1.0.0").commit
    if layout == "annotations":
        package = annotated_kptfile(
            type="git-file", source=repo, path="/a.yaml", file="a.yaml", version=ref, commit=commit
        )
    else:
        git = f"{{repo: '{repo}', directory: /, ref: {ref}, commit: '{commit}'}}"
        text = kptfile("p", more=f"upstream: {{type: git, git: {git}}}\n")
        package = read_kptfile(text.replace("kpt.dev/v1", "kpt.dev/v1alpha1").encode())
    assert choose_for_kptfile(upstream, package) == expected


@pytest.mark.parametrize(("version", "expected"), [("1.1.0", "1.1.0"), ("1.0.0", "2.0.0")])
def test_a_range_does_not_replace_the_edited_version_of_a_chart(version, expected):
    source = "https://charts.example/app"
    chart = VersionList(f"helm::{source}", lambda: ["1.0.0", "1.1.0", "2.0.0"])
    base = Base(source, "1.0.0", "salt", {})
    package = annotated_kptfile(type="helm", source=source, version=version, base=base.content_hash)
    assert choose_for_kptfile(chart, package, base.dump()) == expected


def test_a_range_that_cannot_apply_holds_the_package_back_and_says_so(upstream):
    deleted_tag = lock_at(upstream, "v0.9.5", "v0.9.0")
    choice = choose(upstream, deleted_tag, range="patch")
    assert choice.target.commit == deleted_tag.commit and choice.held_back
    choice = choose(upstream, "v1.0.0", range="<1")
    assert choice.target.ref == "v1.0.0" and "no version tag matches" in choice.held_back


def test_a_ref_that_matches_nothing_is_an_error(upstream):
    with pytest.raises(UpstreamError, match="no version tag matches"):
        choose(upstream, "v1.0.0", BOT._replace(ref="^9"))


@pytest.mark.integration
@pytest.mark.parametrize(
    ("ref", "at", "target", "is_downgrade"),
    [
        ("v1.0.0", "v1.0.0", "v1.1.0", False),
        ("v1.1.0", "v1.1.0", "v1.0.0", True),
        ("v1.0.2", "v1.0.2", "v1.1.0", False),
        ("v1.0.1", "v1.2.0", "v1.1.0", True),  # a higher number on an ancestor
        ("v3.0.0", "v1.0.0", "v1.1.0", False),  # only a renumbering
        ("v3.0.0", "v1.0.2", "v2.0.0", True),  # newer, but without the backport
        ("main", "v1.2.0", "v1.1.0", True),
        ("main", "v2.0.0", "v1.0.2", True),  # it loses more than it gains
        ("main", "v1.0.0", "main", False),
    ],
)
def test_a_target_that_lacks_changes_is_a_downgrade(upstream, ref, at, target, is_downgrade):
    lock, resolved = lock_at(upstream, ref, at), upstream.resolve(target, "/")
    assert locks.is_downgrade(upstream, resolved, lock) is is_downgrade
    assert locks.downgrade_note(lock, resolved).name.reason == "downgrade"


def test_a_moved_tag_needs_a_review_if_it_names_one_release_with_other_content(upstream):
    assert not locks.moved_tag_commit(upstream, lock_at(upstream, "v1.1.0"))
    assert not locks.moved_tag_commit(upstream, lock_at(upstream, "main", "v1.1.0"))

    def reason(tag, has_same_content=False):
        lock = lock_at(upstream, tag, "v1.0.0", directory="/old")
        now = locks.moved_tag_commit(upstream, lock)
        assert now == upstream.resolve(tag, "/").commit
        return locks.moved_tag_note(lock, now, has_same_content=has_same_content).name.reason

    assert reason("v1.1.0") == "moved-tag"
    assert reason("v1") is None and reason("v1.1.0", has_same_content=True) is None


def test_the_size_of_a_step_is_taken_from_the_commits_and_not_from_their_names(upstream):
    target = upstream.resolve("v2.0.0", "/")
    for ref in ("v2.0.0", "main"):
        lock = lock_at(upstream, ref, "v1.0.0")
        assert locks.version_of_locked_commit(upstream, lock, target) == "v1.0.0"
    for unknown in (lock._replace(repo="file:///other"), lock._replace(commit="ab" * 20)):
        assert locks.version_of_locked_commit(upstream, unknown, target) == ""
    as_commit = upstream.resolve(target.commit, "/")
    lock = lock_at(upstream, "v1.0.0")
    assert locks.version_of_target_commit(upstream, lock, as_commit) == "v2.0.0"


def test_a_lock_without_a_commit_is_recognised_as_a_guess(upstream):
    for commit, is_name in (("origin/main", True), ("ab" * 20, False)):
        text = kptfile("p", upstream=f"{upstream.repo}|/|main", lock=f"r|/|main|{commit}")
        assert locks.locks_a_name(read_kptfile(text.encode())) is is_name


def test_only_the_same_commit_of_the_same_source_is_already_locked(upstream):
    lock, target = lock_at(upstream, "v1.0.0"), upstream.resolve("v1.0.0", "/")
    follows = UpstreamSection(upstream.repo, "/", "v1.0.0")
    assert locks.is_target_already_locked(follows, lock, target)
    for other in ({"commit": "ab" * 20}, {"commit": ""}, {"directory": "/old"}):
        assert not locks.is_target_already_locked(follows, lock._replace(**other), target)


def fetch(upstream, path, target, chosen=(), selects_file=False):
    """Return the next version of a package that is at v1.0.0."""
    lock = lock_at(upstream, "v1.0.0", directory=path)
    if selects_file:
        tracking = {"type": "git-files", "source": lock.repo, "path": path, "version": lock.ref}
        tracking |= {"commit": lock.commit, "files": "a.yaml", "paths": f"a.yaml {path}/a.yaml"}
        package = annotated_kptfile(**tracking)
    else:
        text = kptfile("p", upstream="|".join(lock[:3]), lock="|".join(lock))
        package = read_kptfile(text.encode())
    resolved = upstream.resolve(target, "/")
    return next_version(upstream, package, lock, resolved, dict(chosen))


@pytest.mark.parametrize("selects_file", [False, True], ids=["folder", "file"])
@pytest.mark.parametrize(
    ("path", "target", "new_path", "notes"),
    [
        ("/old", "v1.0.1", "/old", []),
        ("/old", "v1.1.0", "/new", [Note.MOVE_GUESSED]),
        ("/deploy/v1.0.0", "v1.0.1", "/deploy/v1.0.1", [Note.RELEASE_PATH_FOLLOWED]),
        ("/deploy/v1.0.0", "v1.1.0", "/deploy/v1.0.0", [Note.RELEASE_PATH_MISSING]),
    ],
)
def test_a_guessed_or_outdated_path_is_noted(upstream, selects_file, path, target, new_path, notes):
    version = fetch(upstream, path, target, selects_file=selects_file)
    assert (version.path, [note.name for note in version.notes]) == (new_path, notes)


def test_a_move_that_a_person_gave_is_no_guess(upstream):
    (note,) = fetch(upstream, "/old", "v1.1.0", {"/old": "/new"}).notes
    assert note.name is Note.MOVE_GIVEN


@pytest.mark.parametrize("selects_file", [False, True], ids=["folder", "file"])
def test_a_path_that_is_gone_does_not_empty_the_package(upstream, selects_file):
    with pytest.raises(UpstreamError) as refusal:
        fetch(upstream, "/deploy/v1.0.0", "v0.9.0", selects_file=selects_file)
    assert refusal.value.code == "directory-missing"


def test_a_file_does_not_replace_a_folder(upstream):
    with pytest.raises(UpstreamError, match="is a file at"):
        fetch(upstream, "/shape", "v1.0.1")


@pytest.mark.parametrize(
    "tracking",
    [
        {"type": "git-file", "path": "/split/a.yaml", "file": "a.yaml"},
        {"type": "git-files", "path": "/split", "files": "a.yaml", "paths": "a.yaml /split/a.yaml"},
    ],
    ids=lambda tracking: tracking["type"],
)
def test_a_resource_that_leaves_for_a_new_file_gives_a_warning(upstream, tracking):
    commit = lock_at(upstream, "v1.0.0").commit
    package = annotated_kptfile(source=upstream.repo, version="v1.0.0", commit=commit, **tracking)
    upstream.cache_commits([commit], "/split")
    original = CommitTree(upstream, commit, "/split")
    target = upstream.resolve("v2.0.0", "/")
    local = Overlay(original, MemoryTree({"Kptfile": package.document.text.encode()}))
    version = next_version(
        upstream, package, package.lock, target, {}, (original, Package.in_memory(local))
    )
    assert any("b.yaml" in warning.message for warning in version.warnings)
    assert ("b.yaml" in version.tree.entries) == (tracking["type"] == "git-files")


def test_a_path_of_an_earlier_release_is_noticed_if_the_locked_one_has_its_own(upstream):
    tags = ("v1.0.0", "v1.0.1", "v1.1.0")
    at_tags = (lock_at(upstream, tag, directory="/deploy/v1.0.0") for tag in tags)
    assert [follows_path_of_other_release(upstream, lock) for lock in at_tags] == [
        False,
        True,
        False,
    ]
