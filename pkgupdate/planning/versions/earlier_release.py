"""Ask once about the "edits" in which an adopted copy equals a release before its base.

    v1.0.0     v1.1.0, the base    the copy
    no rule    adds an RBAC rule   no rule

The team either deleted the rule, or upgraded only in part. The files cannot show which. So `adopt`
records v1.0.0 in the annotation `resembles`, and the first update keeps the copy's values, asks for
a review and removes the annotation.

Versions do not count, since other checks follow them. Nor do charts, whose forks mostly omit
changelogs and annotations.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.adoption.features import is_manifest
from pkgupdate.advice import PKG, command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.field_paths import format_path
from pkgupdate.kptfile.kptfile import RESEMBLES, Kptfile, LockSection
from pkgupdate.merge.decisions import WHOLES, Decision, Kind, Subject
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.versions import compare_versions
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.planning.tracking.tracked_resources import TrackedResources
from pkgupdate.planning.tracking.views import customized_view
from pkgupdate.secrets.printable import printable, redact
from pkgupdate.upstream.refs import TAGS, ResolvedRef, package_versions
from pkgupdate.upstream.release_images import previous_release
from pkgupdate.upstream.versions import compare_versions as compare_releases
from pkgupdate.upstream.versions import parse_version
from pkgupdate.util.file_names import CHART_FILE
from pkgupdate.util.listing import abbreviate_names, limit_length
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.tracking.package import Package
    from pkgupdate.upstream.repository import Upstream

_NO_ANSWER: Final = ("repo-unreachable", "timeout", "offline-miss")
"""The errors that leave open what a release contains."""


class Resemblance(NamedTuple):
    """A release before the base, and the places in which the copy equals it."""

    tag: str
    places: list[str]

    def describe(self, base: str) -> str:
        """Return the finding as a clause."""
        return f"the copy equals {self.tag} rather than {base} in {abbreviate_names(self.places)}"


class BasedCopy(NamedTuple):
    """A package and the files of its base. kptfile: its own, with the whole upstream path.

    fetch: returns upstream's files of the package at a different version.
    """

    upstream: Upstream
    package: Package
    kptfile: Kptfile
    lock: LockSection
    base: Tree
    fetch: Callable[[ResolvedRef], Tree]

    def find_resemblance(
        self, base_tag: str, *, closer: Sequence[str], runners_up: Sequence[str]
    ) -> Resemblance | None:
        """Find an earlier release that explains some edits. Raises UpstreamError.

        closer: the releases that are closer to the copy than the base, which its labels chose.
        runners_up: the others that nearly became the base. Trying every release would question a
            quarter of the right bases, since some old release has most values that a team sets.
        """
        base = parse_version(base_tag)
        if base is None or CHART_FILE in self.base.entries:
            return None
        releases = package_versions(self.upstream.refs(), "/", base_tag)
        earlier = {release.tag for release in releases if compare_releases(release, base) < 0}
        closest = [tag for tag in closer if tag in earlier][:1]
        runner_up = [tag for tag in runners_up if tag in earlier][:1]
        previous = [release.tag] if (release := previous_release(releases, base)) else []
        for tag in dict.fromkeys([*closest, *previous, *runner_up]):
            try:
                lacking = self._lacking_changes(tag)
            except PkgUpdateError as error:
                if error.code in _NO_ANSWER:
                    raise
                continue  # that release lacks the path
            # Teams often omit resources. That only counts if it makes the release the closer one.
            if any(change.subject not in WHOLES or tag in closest for change in lacking):
                return Resemblance(tag, _places(lacking))
        return None

    def resemblance_notes(self, target: Tree) -> Iterator[NamedNote]:
        """Ask about the release that `adopt` recorded, unless the team has caught up since.

        target: upstream's new files. Where they equal the copy again, the answer changes nothing.
        """
        tag, locked = self.kptfile.tracking[RESEMBLES], self.lock.ref
        try:
            lacking = self._lacking_changes(tag)
            agreed = self._merge(self.base, target, Kind.AGREED)
            places = _places([change for change in lacking if not _is_among(change, agreed)])
        except PkgUpdateError:  # this update removes the record, so it must still ask
            places = ["fields that cannot be listed, since that release cannot be read"]
        if places:
            catch_up = command("update", PKG, "--original", tag, ref=self._locked_version())
            text = (
                f"{Resemblance(tag, places).describe(locked)}. These differences count as your "
                f"edits. If you did not make them, undo this update and first run: {catch_up}"
            )
            yield NamedNote(Note.COPY_MAY_BE_BEHIND, printable(text))

    def _locked_version(self) -> str:
        """A branch may have moved on since the lock."""
        return self.lock.ref if parse_version(self.lock.ref) else self.lock.commit

    def _lacking_changes(self, tag: str) -> list[Decision]:
        """Return what upstream changed from a release to the base, where the copy is as before."""
        files = self.fetch(self.upstream.resolve(TAGS + tag, "/"))
        return list(filter(_changes_resource, self._merge(files, self.base, Kind.APPLIED)))

    def _merge(self, old: Tree, new: Tree, kind: Kind) -> list[Decision]:
        """Return the decisions of one kind that merging two versions into the copy would make."""
        old, new, local = TrackedResources.for_merge(self.package, old, new).sides()
        old, new = (customized_view(tree, self.kptfile) for tree in (old, new))
        unchecked = Policy(in_detail=True, warning_rules=rules_enabling_only())
        merge = merge_trees(Sides(old, new, local), policy=unchecked, writes=False)
        return [decision for decision in merge.decisions if decision.kind is kind]


def _is_among(change: Decision, decisions: Sequence[Decision]) -> bool:
    """Return whether a decision is about the field of a change, or about its entire resource."""
    for decision in decisions:
        is_same_field = (decision.subject, decision.path) == (change.subject, change.path)
        covers_field = is_same_field or decision.subject is Subject.RESOURCE
        if change.resource and decision.resource == change.resource and covers_field:
            return True
    return False


def _changes_resource(change: Decision) -> bool:
    if change.subject in WHOLES:
        return is_manifest(change.file) and not change.new_path
    is_field = bool(change.resource) and change.subject in (Subject.VALUE, Subject.LINES)
    return is_field and not compare_versions(change.upstream, change.local, change.path)


def _places(changes: Sequence[Decision]) -> list[str]:
    names = []
    for change in changes:
        owner = change.resource or change.file
        names.append(limit_length(redact(f"{owner} {format_path(change.path)}".strip())))
    return list(dict.fromkeys(names))
