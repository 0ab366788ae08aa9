"""The step before the merge: apply a package's rules to the original and to upstream.

A rule is then no local edit, additions arrive customised, and exceptions merge as ordinary edits.
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from pkgupdate import profiles
from pkgupdate.customize.documents import Customizer
from pkgupdate.customize.shared_namespaces import may_stay
from pkgupdate.customize.trees import CustomizedTree, all_images, moved_identity, with_real_ids
from pkgupdate.document.encoding import decode
from pkgupdate.document.merge_comment import MERGE_MARK, read_merge_comment
from pkgupdate.document.stream import Stream
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import FileChange, PackageMerge
from pkgupdate.package.checks.namespaces import (
    count_namespace_mentions,
)
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity, document_identity
from pkgupdate.package.tree import FileState, MemoryTree, Tree
from pkgupdate.planning.customizing.guessed_images import guessed_image_warnings
from pkgupdate.planning.customizing.unreached_images import unreached_image_warnings
from pkgupdate.planning.rendering.rendered import use_upstream_identities
from pkgupdate.planning.trees import changed_paths
from pkgupdate.references.image_ref import base_name, image_name
from pkgupdate.references.index import Manifest
from pkgupdate.settings.customization import Customization
from pkgupdate.util.regex import regex
from pkgupdate.verdict.notes import NamedNote, Note

_COMMENT: Final = regex(r"(?m)(?:^|[ \t])#.*")


@dataclass(slots=True)
class CustomizedSides:
    """The trees to merge.

    changed: the files that upstream changed.
    departures: the unmapped namespace to which upstream moved resources, by the mapped one.
    fully_customized: the original with every rule, if the merge base lacks some.
    """

    original: CustomizedTree
    upstream: CustomizedTree
    local: Tree
    rules: Customization
    changed: list[str]
    departures: dict[str, str] = field(default_factory=dict)
    fully_customized: CustomizedTree | None = None

    def _upstream_identities(self) -> dict[Identity, Identity]:
        """Map the identity of each moved resource to the one that it has upstream."""
        identities = {}
        for identity in self.upstream.source_identities(self.changed):
            moved = moved_identity(identity, self.rules.namespaces)
            if moved != identity:
                identities[moved] = identity
        return identities

    def finish(self, changes: Sequence[FileChange]) -> list[FileChange]:
        """Prepare the merge's changes for writing.

        A merge comment names upstream's resource, so that it outlives the rule and kpt can use it.
        """
        changes = list(with_real_ids(changes))
        if not self.rules.namespaces:
            return changes
        return list(use_upstream_identities(changes, self._upstream_identities()))

    def warnings(self, merged: PackageMerge) -> Iterator[MergeWarning]:
        """Report what the update adds and no rule could customise."""
        reported = {(warning.check, warning.file) for warning in merged.warnings}
        warnings = list(stale_namespace_warnings(merged.changes, self.rules.namespaces))
        if self.changed:
            warnings += separation_warnings(self.upstream, self.rules.namespaces, self.original)
        if self.rules.registries:
            warnings += self._unmirrored_images(merged.changes)
            warnings += unreached_image_warnings(merged.changes, self.rules)
            rewritten = self.upstream.images(self.changed)
            warnings += guessed_image_warnings(merged.changes, rewritten, self.rules.registries)
        return (warning for warning in warnings if (warning.check, warning.file) not in reported)

    def notes(self, changes: Sequence[FileChange]) -> Iterator[NamedNote]:
        """List the images that the mirror needs, and the namespaces that need a rule."""
        yield from mirror_notes(self._new_mirror_images(changes))
        if self.rules.namespaces and not self.departures:
            yield from self._namespace_exceptions()
        for old, new in self.departures.items():
            local = self.rules.namespaces[old] or '""'
            yield NamedNote(
                Note.NAMESPACE_WITHOUT_RULE,
                f"upstream moved resources from namespace {old} to {new}, which has no rule; "
                f"to keep them together, add `{new}: {local}` to customize.namespaces",
            )

    def _namespace_exceptions(self) -> Iterator[NamedNote]:
        """Name the fetched resources that are not where the rules put them.

        That may be deliberate, or another branch added them while this one changed the rule.
        """
        exceptions = []
        shared = profiles.names("customize", "shared_namespace")
        for path in sorted(self.local.entries):
            content = self.local.read(path) if file_type(path) is Route.RESOURCES else b""
            text = decode(content) if MERGE_MARK.encode() in content else None
            if not text:
                continue
            for part in Stream(text).parts:
                fetched_namespace, _ = read_merge_comment(part.text) or ("", "")
                wanted = self.rules.namespaces.get(fetched_namespace)
                identity = None if wanted is None else document_identity(part)
                stays_by_rule = (
                    identity and may_stay(identity.kind) and identity.namespace in shared
                )
                if identity and identity.namespace != wanted and not stays_by_rule:
                    exceptions.append(f"{identity.kind} {identity.name} in `{identity.namespace}`")
        if exceptions:
            text = f"these are exceptions to the namespace rules: {', '.join(exceptions)}"
            yield NamedNote(Note.NAMESPACE_EXCEPTIONS, text)

    def _new_mirror_images(self, changes: Sequence[FileChange]) -> set[str]:
        """Return the images that the update takes from a mirror for the first time."""
        known = set(self.original.images(self.changed).values())
        images = self.upstream.images(self.changed)
        mirrored = {new for old, new in images.items() if new != old}
        new = mirrored - known
        written = MemoryTree({change.path: change.after for change in changes if change.after})
        return new & all_images(written) if new else new

    def _unmirrored_images(self, changes: Sequence[FileChange]) -> Iterator[MergeWarning]:
        """Report new images that no rule covers, if the rules covered them or most others."""
        original = self.fully_customized or self.original
        before = _by_name(original.images(self.changed))
        after = _by_name(self.upstream.images(self.changed))
        if all(name in before or name != mirrored for name, mirrored in after.items()):
            return
        before = _by_name(original.images(original.entries))
        covered = {name for name, mirrored in before.items() if name != mirrored}
        public_hosts = {name.partition("/")[0] for name in before.keys() - covered}
        covered_base_names = {base_name(name) for name in covered}
        for name, mirrored in sorted(after.items()):
            if name in before or name != mirrored:
                continue
            was_mirrored = base_name(name) in covered_base_names
            is_usually_mirrored = 2 * len(covered) > len(before)
            is_from_new_host = name.partition("/")[0] not in public_hosts
            file = _file_that_gains(name, changes)
            if file and (was_mirrored or (is_usually_mirrored and is_from_new_host)):
                message = f"{name} is new, and no rule in customize.registries covers it"
                hint = "Mirror the image, and add a rule for it."
                yield MergeWarning("unmirrored-image", file, "", (), message, hint)


def customize_sides(sides: Sides[Tree], rules: Customization, *, lazily: bool) -> CustomizedSides:
    """Apply rules to the original and to upstream.

    lazily: the merge compares only the files that upstream changed, so others need no blob id.
    """
    changed = changed_paths(sides.original, sides.upstream)
    shared = (sides.original.entries.keys() & sides.local.entries.keys()).difference(changed)
    unread = shared if lazily else set()
    customizer = Customizer(rules)
    original = CustomizedTree(sides.original, customizer, unread)
    upstream = CustomizedTree(sides.upstream, customizer, unread)
    customized = CustomizedSides(original, upstream, sides.local, rules, changed)
    if rules.namespaces:
        customized.departures = _departures(customized)
    leaving = _images_leaving_mirror(customized) if rules.registries else []
    if customized.departures or leaving:
        # With the rule on the merge base, only upstream would seem to have changed the namespace,
        # and would win silently. Without it, the local namespace is an edit, and collides.
        # Likewise, the mirror of an image that leaves its rule is an edit, which the merge keeps.
        kept = {
            old: new for old, new in rules.namespaces.items() if old not in customized.departures
        }
        registries = {**rules.registries, **{name: name for name in leaving}}
        without_departed = Customizer(rules._replace(namespaces=kept, registries=registries))
        customized.fully_customized = original
        customized.original = CustomizedTree(
            sides.original, customizer, unread, dict.fromkeys(changed, without_departed)
        )
    return customized


def _images_leaving_mirror(sides: CustomizedSides) -> list[str]:
    """Find the mirrored images that upstream moved to a registry without a rule."""
    before = _by_name(sides.original.images(sides.changed))
    after = _by_name(sides.upstream.images(sides.changed))
    uncovered = (name for name in after.keys() - before.keys() if after[name] == name)
    arrivals = {base_name(name) for name in uncovered}
    gone = sorted(name for name in before.keys() - after.keys() if before[name] != name)
    return [name for name in gone if base_name(name) in arrivals]


def _departures(sides: CustomizedSides) -> dict[str, str]:
    """Find the mapped namespaces from which upstream moved a resource to an unmapped one."""
    moves = sides.rules.namespaces
    before = set(sides.original.source_identities(sides.changed))
    after = set(sides.upstream.source_identities(sides.changed))
    arrivals = {i.with_name("", i.name): i.namespace for i in sorted(after - before)}
    departures = {}
    for identity in sorted(before - after):
        destination = arrivals.get(identity.with_name("", identity.name))
        if identity.namespace not in moves or not destination:
            continue
        if destination not in moves and destination != moves[identity.namespace]:
            departures[identity.namespace] = destination
    return departures


def mirror_notes(images: set[str]) -> list[NamedNote]:
    """Return the note that lists the images which a mirror has to serve from now on."""
    listed = tuple(sorted(images))
    text = f"new to the mirror: {', '.join(listed)}"
    return [NamedNote(Note.IMAGES_TO_MIRROR, text, images=listed)] if images else []


def stale_namespace_warnings(
    changes: Sequence[FileChange], moves: Mapping[str, str]
) -> Iterator[MergeWarning]:
    """Report the new flags, variables and DNS names that have a namespace which a rule replaces."""
    vacated = {old for old, new in moves.items() if new and old not in moves.values()}
    if not vacated:
        return
    for path, before, after in changes:
        if file_type(path) not in (Route.RESOURCES, Route.JSON):
            continue
        mentions = _namespace_mentions(after, vacated)
        if not mentions:
            continue
        known = _namespace_mentions(before, vacated)
        for resource, name in mentions - known:
            message = f"references namespace `{name}`, which is `{moves[name]}` locally"
            hint = (
                "Change it if it means one of the package's resources; no rule rewrites this field."
            )
            yield MergeWarning("stale-namespace", path, resource, (), message, hint)


def separation_warnings(
    tree: CustomizedTree, moves: Mapping[str, str], before: CustomizedTree
) -> Iterator[MergeWarning]:
    """Report resources that leave a shared namespace, but may serve something that stays in it.

    before: an earlier version, or the same with earlier rules. Its cases are not reported again.
    """
    separated = list(tree.separated_from_targets())
    known = {(r.id, what) for r, what in before.separated_from_targets()} if separated else set()
    for resource, what in separated:
        if (resource.id, what) not in known:
            identity = str(moved_identity(Identity(*resource.key), moves))
            namespace = f"`{resource.namespace}`" if resource.namespace else "a shared namespace"
            message = f"leaves {namespace}, but {what}, which the package does not have"
            hint = "If that stays behind, move this resource back; later updates keep it there."
            yield MergeWarning("stale-namespace", resource.file, identity, (), message, hint)


def _namespace_mentions(file: FileState | None, names: set[str]) -> Counter[tuple[str, str]]:
    """Count how often each resource of a file mentions each of these namespaces."""
    mentions: Counter[tuple[str, str]] = Counter()
    text = decode(file.content) if file else None
    for part in Stream(text or "").parts:
        identity = document_identity(part)
        if identity is None or identity.kind == "CustomResourceDefinition":
            continue
        if may_stay(identity.kind) and identity.namespace in names:
            continue  # the rule left it beside something of the cluster
        mentioned = [name for name in names if name in part.text]
        if not mentioned:
            continue
        for (name, _), count in count_namespace_mentions(Manifest(part, identity)).items():
            if name in names:
                mentions[str(identity), name] += count
        uncommented = _COMMENT.sub("", part.text)
        for name in mentioned:
            for row in profiles.rows("customize", "namespace_mention"):
                pattern = row["pattern"].replace("{namespace}", name)
                mentions[str(identity), name] += len(re.findall(pattern, uncommented))
    return +mentions


def _by_name(images: Mapping[str, str]) -> dict[str, str]:
    return {image_name(old): image_name(new) for old, new in images.items()}


def _file_that_gains(image: str, changes: Sequence[FileChange]) -> str:
    """Return a file into which the merge wrote an image; empty if it was withheld everywhere.

    Only its last name and version are searched for, which every spelling of the image contains.
    """
    last, _, version = image.rpartition("/")[2].partition(":")
    for change in changes:
        content = change.after.content if change.after else b""
        if last.encode() in content and version.encode() in content:
            return change.path
    return ""
