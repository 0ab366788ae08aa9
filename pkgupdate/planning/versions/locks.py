"""Compare a package's lock with upstream's refs."""

from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING

from pkgupdate.errors import PkgUpdateError, UpstreamError
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import (
    Kptfile,
    LockSection,
    UpstreamSection,
    normalized_source,
)
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.refs import (
    SHORT_ID_LENGTH,
    TAGS,
    Refs,
    candidate_ref_names,
    is_commit_id,
    is_floating_tag,
    is_object_id,
    is_unversioned_tag,
    may_resolve_to_lock,
    package_versions,
    version_at_commit,
    version_order,
)
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.versions import parse_version
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.versions import is_exact_version, version_of

if TYPE_CHECKING:
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream


def fetched_lock(
    kptfile: Kptfile, lock: LockSection | None, read_file: Callable[[str], bytes]
) -> LockSection | None:
    """Once someone has edited the version of a download, only its stored base has the old one."""
    if lock and kptfile.stores_base:
        from pkgupdate.sources.base_file import parse_base

        with suppress(PkgUpdateError, OSError, KeyError):  # the update reports it
            base = parse_base(read_file(BASE_FILE).decode("utf-8", "replace"))
            return lock._replace(ref=base.version)
    return lock


def release_at_lock(upstream: Upstream, lock: LockSection) -> str:
    """Return the ref that was fetched, for a lock whose ref is also the one that people edit.

    Without a different release at the locked commit, upstream has moved the tag.
    """
    if not parse_version(lock.ref):
        return lock.ref
    refs = upstream.refs()
    releases = package_versions(refs, lock.directory, lock.ref)
    locked = [v.tag for v in releases if refs.tags[v.tag].startswith(lock.commit)]
    is_unedited = any(may_resolve_to_lock(lock.ref, tag, lock.directory) for tag in locked)
    return locked[-1] if locked and not is_unedited else lock.ref


def lock_before_edit(upstream: Upstream, lock: LockSection) -> LockSection:
    """Apply `release_at_lock`, unless a moved tag explains the lock just as well.

    That holds for `v1`, and for a release that was first tagged on its candidate's commit.
    """
    with suppress(UpstreamError):  # offline, the tags may be unknown
        if moved_tag_commit(upstream, lock) and not is_floating_tag(lock.ref, upstream.refs()):
            fetched = release_at_lock(upstream, lock)
            is_own_candidate = fetched.startswith(f"{lock.ref}-")
            return lock if is_own_candidate else lock._replace(ref=fetched)
    return lock


def locks_a_name(kptfile: Kptfile) -> bool:
    """Return whether the lock holds a name such as `origin/main` instead of a commit."""
    return kptfile.lock is not None and not is_object_id(kptfile.lock.commit)


def guessed_base_warning(kptfile: Kptfile, base: LockSection) -> MergeWarning:
    """Warn that whatever a locked branch gained since the fetch counts as reverted locally."""
    message = (
        f"the lock names {kptfile.require_lock().commit} instead of a commit, so the merge base is "
        f"its current commit {base.commit[:12]}; the branch may have moved since it was fetched"
    )
    hint = "If it has, undo this update and give the fetched commit with --original."
    return MergeWarning("heuristic-match", KPTFILE, "", (), message, hint)


def _is_at_prefixed_tag(upstream: Upstream, lock: LockSection) -> bool:
    """Return whether the lock is at `DIRECTORY/v1`, for which kpt 0.x records the ref `v1`."""
    for name in candidate_ref_names(lock.ref, lock.directory):
        tag = name.removeprefix(TAGS)
        if tag not in (name, lock.ref) and upstream.current_tag_commit(tag) == lock.commit:
            return True
    return False


def has_only_branch(upstream: Upstream, follows: UpstreamSection, lock: LockSection | None) -> bool:
    """Return whether a package follows a branch of a repository without version tags."""
    refs = upstream.refs()
    if follows.ref not in refs.branches:
        return False
    family_tag = upstream.family_tag(follows.directory, lock) if lock else ""
    return not package_versions(refs, follows.directory, family_tag)


def is_downgrade(upstream: Upstream, resolved: ResolvedRef, lock: LockSection) -> bool:
    """Return whether the update is a downgrade, by version or else by commit history.

    A lower version that contains all of the locked version's changes is only a renumbering. A
    higher version is a downgrade if it was tagged on an ancestor of the locked commit.
    """
    if not same_repo(lock.repo, upstream.repo):
        return False
    order = version_order(resolved, lock)
    if order < 0:
        return upstream.lacks_changes(resolved.commit, lock.commit, lock.directory)
    if order > 0:
        return upstream.only_loses_changes(resolved.commit, lock.commit, lock.directory)
    is_next = resolved.kind == "branch" and resolved.ref == lock.ref
    return upstream.is_downgrade(resolved.commit, lock.commit, lock.directory, is_next=is_next)


def is_target_already_locked(
    follows: UpstreamSection, lock: LockSection, resolved: ResolvedRef
) -> bool:
    """Return whether the target is the locked commit, which kpt may have abbreviated."""
    return (
        len(lock.commit) >= SHORT_ID_LENGTH
        and resolved.commit.startswith(lock.commit)
        and normalized_source(follows) == normalized_source(lock)
    )


def ref_to_record(wanted: str, resolved: ResolvedRef, present: str = "") -> str:
    """Return the new `upstream.git.ref`: the requested ref, or the tag a constraint chose.

    present: the current value, which is kept if it names the same ref.
    """
    names = (name for name in (wanted, present) if name)
    return next((n for n in names if f"/{resolved.ref}".endswith(f"/{n}")), resolved.ref)


def abandoned_family_note(upstream: Upstream, directory: str, current: ResolvedRef) -> str:
    """Say that releases went on under another tag prefix, which `latest` never selects."""
    if current.kind != "tag":
        return ""
    try:
        sequel = _describe_later_releases(upstream, directory, current.ref)
    except UpstreamError:  # offline, the order of the releases may be unknown
        return ""
    return printable(f"{current.ref} is the last tag of its form, and {sequel}") if sequel else ""


def _describe_later_releases(upstream: Upstream, directory: str, tag: str) -> str:
    from pkgupdate.upstream.tag_families import later_tag_with_changes, successor_tag

    if successor := successor_tag(upstream, tag, directory):
        return f"later releases have tags such as {successor}; to follow them, update to that tag"
    later = later_tag_with_changes(upstream, tag, directory)
    if not later:
        return ""
    if upstream.content_id(upstream.refs().tags[later], directory):
        return f"the later tag {later} changes this package; to take that, update to that tag"
    return f"the later tag {later} moves or removes this package; to follow a move, update to it"


def newer_ref(
    upstream: Upstream,
    wanted: str,
    directory: str,
    lock: LockSection,
    resolved: ResolvedRef,
    *,
    prereleases: bool,
) -> str | None:
    """Return a later version to suggest, if any; None if the tags cannot be ordered.

    `status` and `log` ask `newest_ref` too. Raises UpstreamError if the versions cannot be listed.
    """
    if resolved.passed_over:
        return ""
    if resolved.kind == "branch":
        return release_after_branch(upstream, directory, lock, resolved.commit)
    if resolved.kind == "tag" and is_unversioned_tag(resolved.ref):
        return None
    newest = upstream.newest_ref(wanted, directory, fetched=lock, prereleases=prereleases)
    return newest.ref if newest.commit != resolved.commit else ""


def release_after_branch(upstream: Upstream, directory: str, lock: LockSection, tip: str) -> str:
    """Return the highest release, if it is later than a branch's tip and changes the directory.

    the release                                              result
    descends from the tip, as after a dormant `stable`       its tag
    is on another line, and the tip is a lower release       its tag
    is on a release branch, while `main` has moved on        nothing
    """
    refs = upstream.refs()
    with suppress(UpstreamError):  # the branch itself is up to date, also if this is unknown
        versions = package_versions(refs, directory, upstream.family_tag(directory, lock))
        releases = [version.tag for version in versions if not version.is_prerelease]
        if not releases or (highest := refs.tags[releases[-1]]) == tip:
            return ""
        upstream.fetch_trees([tip, highest])
        if upstream.content_id(highest, directory) in ("", upstream.content_id(tip, directory)):
            return ""
        is_at_lower_release = any(refs.tags[tag] == tip for tag in releases)
        if is_at_lower_release or upstream.descends_from(highest, tip):
            return releases[-1]
    return ""


def moved_tag_commit(upstream: Upstream, lock: LockSection) -> str:
    """Return where the locked tag is now, if that is not the locked commit."""
    now = upstream.current_tag_commit(lock.ref.removeprefix(TAGS))
    is_moved = now and not now.startswith(lock.commit) and not _is_at_prefixed_tag(upstream, lock)
    return now if is_moved else ""


def version_of_locked_commit(upstream: Upstream, lock: LockSection, target: ResolvedRef) -> str:
    """Return the release at the locked commit, if the lock's ref does not name it.

    That ref may be a branch, a commit, or a tag that Renovate or a person has already raised.
    """
    new = version_of(target.ref)
    if new is None or not same_repo(lock.repo, upstream.repo):
        return ""
    try:
        if version_of(lock.ref) and not moved_tag_commit(upstream, lock):
            return ""
        refs = upstream.refs()
    except UpstreamError:  # offline, the step counts as unknown
        return ""
    return _release_at(refs, lock.commit, lock.directory, new.tag)


def version_of_target_commit(upstream: Upstream, lock: LockSection, target: ResolvedRef) -> str:
    """Return the release at a target that is given as a commit, if the lock is at a release."""
    old = version_of(lock.ref)
    if old is None or target.kind != "commit":
        return ""
    try:
        return _release_at(upstream.refs(), target.commit, lock.directory, old.tag)
    except UpstreamError:
        return ""


def _release_at(refs: Refs, commit: str, directory: str, sibling: str) -> str:
    """Return the version at a commit in the family of the tag `sibling`; empty without one."""
    version = version_at_commit(package_versions(refs, directory, sibling), refs, commit)
    return version.tag if version else ""


def moved_tag_note(lock: LockSection, now: str, *, has_same_content: bool) -> NamedNote:
    """Say that the locked tag has moved to the commit `now`."""
    name = Note.EXACT_TAG_MOVED if is_exact_version(lock.ref) else Note.FLOATING_TAG_MOVED
    text = (
        f"tag {printable(lock.ref)} moved since it was fetched "
        f"({lock.commit[:12]} then, {now[:12]} now); the locked commit is used as the merge base"
    )
    return NamedNote(Note.TAG_MOVED_TO_SAME_CONTENT if has_same_content else name, text)


def downgrade_note(lock: LockSection, resolved: ResolvedRef) -> NamedNote:
    """Say that the target lacks changes of the locked version."""
    old, new = (
        one.commit[:12] if is_commit_id(one.ref) else printable(one.ref or one.commit[:12])
        for one in (lock, resolved)
    )
    text = f"this downgrades from {old} to {new}, which lacks some of its changes"
    return NamedNote(Note.DOWNGRADE, text)
