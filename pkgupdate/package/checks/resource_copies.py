"""Report the copies of a resource that miss upstream's change. An update reaches at most one.

Upstream changes `worker`:

    the team has                               reported
    `dev/worker` and `prod/worker`             both, if neither is the better match
    `worker-mail` and `worker-video`           the one that was not matched
    the same, and repeated the change there    nothing
    `worker` where it was, and `worker-video`  nothing: that is a resource of its own

A copy has the original's name, or its merge comment. This reads the result, so it also holds for a
merge by Git.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import Final

from pkgupdate.document.values import MaybeValue
from pkgupdate.errors import DocumentError
from pkgupdate.matching.scores import Features
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.files import stale_copies
from pkgupdate.package.load.document_text import normalize_document_text
from pkgupdate.package.load.normalize import without_fetch_metadata
from pkgupdate.package.load.patches import Patches
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.model.sources import PackageVersion
from pkgupdate.package.similarity import value_features

_ONE_COPY: Final = (
    "Repeat the change in each copy. Updates reach only one, "
    "so use overlays, or a separate package for each."
)


def copies_without_change(ctx: CheckContext) -> Iterator[Finding]:
    """Report each copy that the update leaves alone, if several replace a changed resource."""
    search = _CopySearch(ctx)
    for original in search.replaced_resources():
        copies = search.copies_of(original)
        if len(copies) < 2 or any((stale_copies, copy.path) in ctx.reported for copy in copies):
            continue
        upstream = search.new_version_of(original)
        author = "one branch" if ctx.policy.merges_branches else "upstream"
        change = "changed" if upstream else "removed"
        message = (
            f"{author} {change} it in {original.path}, but you have {len(copies)} copies of it"
        )
        for copy in copies:
            if not search.is_reached(copy) and not _has_change(copy, original, upstream):
                yield Finding(Place(copy.path, str(copy.identity)), message, hint=_ONE_COPY)


class _CopySearch:
    def __init__(self, ctx: CheckContext) -> None:
        self._ctx = ctx
        self._patches = Patches(ctx.sources.local)
        self._units = {
            _location(merged.unit.original): merged.unit
            for merged in ctx.merged
            if merged.unit.original
        }
        self._matched = {_location(unit.local) for unit in self._units.values() if unit.local}

    def replaced_resources(self) -> Iterator[Resource]:
        """Yield the resources that upstream touched, and whose local file lacks their name."""
        upstream = self._ctx.sources.upstream
        for path in sorted(self._ctx.files_edited_on_both_sides):
            if replaced := self._missing_from(path):
                unchanged = {new.bare_text for new in self._resources(upstream, path)}
                yield from (old for old in replaced if old.bare_text not in unchanged)

    def _missing_from(self, path: str) -> list[Resource]:
        original, _, local = self._ctx.sources
        kept = set(map(_kind_and_name, self._resources(local, path)))
        return [old for old in self._resources(original, path) if _kind_and_name(old) not in kept]

    def copies_of(self, original: Resource) -> list[Resource]:
        """Return the local resources that were made from this one."""
        candidates = self._new_locally.get(original.identity, ())
        if len(candidates) < 2:
            return []
        unit = self._units.get(_location(original))
        match = unit.local if unit else None
        copies = []
        for candidate in candidates:
            is_match = match is not None and _location(candidate) == _location(match)
            if is_match or self._is_copy(candidate, original):
                copies.append(candidate)
        return copies

    def _is_copy(self, candidate: Resource, original: Resource) -> bool:
        """A namesake may also be a patch, or the local version of a variant that upstream has."""
        if _location(candidate) in self._matched or self._patches.includes(candidate):
            return False
        for source, successors in self._ctx.local_successors().successor_files.items():
            if source != original.path and candidate.path in successors:
                in_source = self._resources(self._ctx.sources.original, source)
                if original.identity in (other.identity for other in in_source):
                    return False
        return True

    @cached_property
    def _new_locally(self) -> Mapping[Identity | None, Sequence[Resource]]:
        """The resources that are new in their file, by their identity now and when fetched."""
        original, _, local = self._ctx.sources
        by_identity = defaultdict(list)
        for path in self._ctx.customized_files:
            known = {old.identity for old in self._resources(original, path)}
            for new in self._resources(local, path):
                if new.identity not in known:
                    for identity in {new.identity, new.fetched_identity}:
                        by_identity[identity].append(new)
        return by_identity

    def new_version_of(self, original: Resource) -> Resource | None:
        """Return upstream's version of a resource; None if upstream removed it."""
        if unit := self._units.get(_location(original)):
            return unit.upstream
        for path in (original.path, *sorted(self._ctx.files_changed_upstream)):
            for new in self._resources(self._ctx.sources.upstream, path):
                if original.identity in (new.identity, new.fetched_identity):
                    return new
        return None

    def is_reached(self, copy: Resource) -> bool:
        """Return whether the merge matched a copy, or changed it."""
        if _location(copy) in self._matched:
            return True
        if copy.path not in self._ctx.results:
            return False
        results = self._ctx.result.documents(copy.path)
        before = self._ctx.local.documents(copy.path)
        texts = {normalize_document_text(m.text) for m in before if m.key == copy.identity}
        return texts.isdisjoint(normalize_document_text(m.text) for m in results)

    def _resources(self, version: PackageVersion, path: str) -> list[Resource]:
        if not self._ctx.finder.holds_resources(path):
            return []
        return [resource for resource in file_documents(version, path) if resource.is_named]


def _location(resource: Resource) -> tuple[str, Identity | None]:
    return resource.path, resource.identity


def _kind_and_name(resource: Resource) -> tuple[str, str] | None:
    return resource.identity and (resource.identity.kind, resource.identity.name)


def _has_change(copy: Resource, original: Resource, upstream: Resource | None) -> bool:
    """Return whether a copy has upstream's new values, and none of those that they replace."""
    if upstream is None:
        return False
    if upstream.bare_text in (copy.bare_text, original.bare_text):
        return True
    before, after, own = map(_values, (original, upstream, copy))
    changed = (after - before) + (before - after)
    if not changed:  # comments, layout, or an order that the features do not show
        return _data(original) == _data(upstream)
    return all(own[value] == after[value] for value in changed)


def _values(resource: Resource) -> Features:
    return value_features(_data(resource))


def _data(resource: Resource) -> MaybeValue:
    """A document that is not valid YAML is one string."""
    try:
        return without_fetch_metadata(resource.part.document.data)
    except DocumentError:
        return resource.bare_text
