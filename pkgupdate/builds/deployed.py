"""Find what one version of a repository deploys of a package: its built resources, or its files.

    the repository has                                    the package deploys
    no kustomization that uses it                         the documents in its files
    an overlay, or an overlay of an overlay               its resources in the outermost build
    an overlay for each of two clusters                   each resource twice, once for each build
    a Flux or Argo CD resource that is suspended          the same, with a `pause`
    an overlay that fails to build, or that needs Helm    nothing known: a `problem`
    one that needs Helm, and `not-checked/build` waived   its resources in that overlay's bases

Two results are compared by value:

    >>> def deploying(data):
    ...     return Deployed({("ConfigMap", "app"): [f"kind: ConfigMap\\ndata: {data}\\n"]})
    >>> deploying("{a: x}").is_same_as(deploying("{a: 'x'}  # a comment"))
    True
    >>> (change,) = deploying("{a: x}").changes_to(deploying("{a: z}"), [("ConfigMap", "app")])
    >>> change.difference[:3]
    (('data', 'a'), 'x', 'z')
"""

import posixpath
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import IntEnum
from functools import cached_property, lru_cache
from itertools import chain, zip_longest
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.builds.deployers.search import Users
from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.kustomize import Builder, BuildSkipped, quoted_words
from pkgupdate.builds.resources import (
    GENERATED,
    Layers,
    built_resources,
    name_without_hash,
    source_resources,
)
from pkgupdate.builds.targets import RepositoryUpdate, Target, Targets
from pkgupdate.document.encoding import file_text
from pkgupdate.document.stream import Part
from pkgupdate.document.values import MISSING
from pkgupdate.package.checks.routine.differences import Difference
from pkgupdate.package.checks.routine.documents import document_differences
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.kustomization import kustomization_paths
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.model.sources import ancestors
from pkgupdate.package.tree import EMPTY_TREE
from pkgupdate.references.fields import field_values
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.own_words import derived_from, hide_words, is_location
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.package_site import split_own_file

if TYPE_CHECKING:
    from pkgupdate.builds.deployers.deployer import Deployer
    from pkgupdate.settings.config import StageBuilds

SourceName = tuple[str, str]
"""A resource's kind, and its name in the package, which no stage's prefix alters."""


class ResourceChange(NamedTuple):
    """One difference in a resource. A side is None if the resource is added or removed."""

    name: SourceName
    old: Manifest | None
    new: Manifest | None
    difference: Difference


class Use(IntEnum):
    """The strongest evidence in the repository that a package is deployed."""

    NONE = 0
    OVERLAY = 1
    UNLISTED_DEPLOYER = 2
    """The nearest kustomization leaves its file out, so it may never reach a cluster."""
    DEPLOYER = 3


class Deployed(NamedTuple):
    """resources: the sorted texts of each, one for every build. problem: why they are unknown.

    pause: why a deployer does not apply them.
    missing_use: the use that it would have if the nearest kustomization did not leave it out.
    """

    resources: Mapping[SourceName, Sequence[str]] = {}
    problem: str | None = None
    pause: str | None = None
    missing_use: Use = Use.NONE

    def changes_to(self, later: Deployed, names: Iterable[SourceName]) -> Iterator[ResourceChange]:
        """Yield each difference by value in some resources."""
        for name in sorted(names):
            # Builds with equal texts cancel out. The others are matched in order.
            before, after = (Counter(side.resources.get(name, ())) for side in (self, later))
            for old, new in zip_longest((before - after).elements(), (after - before).elements()):
                yield from _changes(name, old, new)

    def differing_names(self, other: Deployed) -> set[SourceName]:
        """Compare only the distinct texts, since a CRD takes long to parse."""
        names = {*self.resources, *other.resources}
        return {n for n in names if {*self.resources.get(n, ())} != {*other.resources.get(n, ())}}

    def is_same_as(self, other: Deployed) -> bool:
        """Compare values, the number of builds and the status, but not comments or formatting."""
        changes = self.changes_to(other, {*self.resources, *other.resources})
        has_same_status = self._replace(resources={}) == other._replace(resources={})
        return has_same_status and not any(changes)


@lru_cache(maxsize=1024)  # all copies in a later stage compare the same versions
def _changes(name: SourceName, old: str | None, new: str | None) -> list[ResourceChange]:
    before, after = (None if text is None else parsed_resource(text) for text in (old, new))
    if before and after:
        differences = list(document_differences(before, after))
    else:
        differences = [Difference((), old or MISSING, new or MISSING)]
    return [ResourceChange(name, before, after, difference) for difference in differences]


@lru_cache(maxsize=4096)
def parsed_resource(text: str) -> Manifest:
    """Return one of the texts of a `Deployed`."""
    part = Part(text, "", 1)
    return Manifest(part, document_identity(part))


class Deployment:
    """How a version of the repository uses a package. paths: at least the package's files."""

    def __init__(self, owner: Ownership, paths: Iterable[str], users: Users) -> None:
        self.owner, self._users, read = owner, users, users.after
        self._paths = sorted(filter(owner.owns_path, paths))
        self._unchanged = RepositoryUpdate(owner, read, read, read, EMPTY_TREE, ())
        self._targets = Targets(self._unchanged, users.folders)

    @cached_property
    def _builds(self) -> list[Target]:
        """The deployed builds. What an overlay includes is deployed as that overlay changes it."""
        return _outermost(self._targets.select().deployed)

    @cached_property
    def _deployers(self) -> list[Deployer]:
        deployers = self._users.deployers()
        return [d for d, inputs in deployers if any(map(self.owner.owns_path, inputs.files))]

    @cached_property
    def deployer_files(self) -> list[str]:
        """The files of the Flux and Argo CD resources outside the package that deploy it."""
        files = {deployer.file for deployer in self._deployers}
        return sorted(file for file in files if not self.owner.owns_path(file))

    @property
    def overlays(self) -> list[str]:
        """The folders of the outermost kustomizations that use the package from outside it."""
        # A name with `#` is a build that a deployer's patches define, and not a folder.
        outside = [t for t in self._targets.all if t.is_outside and "#" not in t.folder]
        return [target.folder for target in _outermost(outside)]

    @property
    def use(self) -> Use:
        """Whether something is seen to deploy it."""
        if self.deployer_files:
            is_listed = any(map(self._is_listed, self.deployer_files))
            return Use.DEPLOYER if is_listed else Use.UNLISTED_DEPLOYER
        return Use.OVERLAY if self.overlays else Use.NONE

    @property
    def _missing_use(self) -> Use:
        """What is missing because a kustomization does not list the package, or its deployer."""
        use = self.use
        if use is Use.UNLISTED_DEPLOYER:
            return Use.DEPLOYER
        if use is Use.NONE and not self._is_listed(self.owner.site.address):
            return Use.OVERLAY
        return Use.NONE

    def _is_listed(self, file: str) -> bool:
        """Return whether the nearest kustomization above a file includes it."""
        for folder in (*ancestors(file), ""):
            inputs = find_build_inputs(folder, self._users.after)
            if inputs.folders:
                return file in inputs.files
        return True  # without a kustomization, Flux and Argo CD apply all files of a folder

    @cached_property
    def inputs(self) -> set[str]:
        """The files outside the package that decide what it deploys, also the missing ones."""
        paths = set(self.deployer_files)
        for deployer in self._deployers:
            paths.update(deployer.source_files, deployer.edited_by)
        # A new or edited kustomization above a deployer may stop listing it.
        folders = {folder for file in self.deployer_files for folder in (*ancestors(file), "")}
        paths.update(path for folder in folders for path in kustomization_paths(folder))
        for inputs in (target.after for target in self._targets.all):
            paths |= {file.generated_from or path for path, file in inputs.files.items()}
            paths |= inputs.named
            paths.update(path for folder in inputs.folders for path in kustomization_paths(folder))
        return paths

    def deployed(self, builds: StageBuilds, builder: Builder) -> Deployed:
        """Build the package."""
        pause = next((deployer.pause for deployer in self._deployers if deployer.pause), None)
        built = self._built(self._builds, builds, builder)
        return built._replace(pause=pause, missing_use=self._missing_use)

    def _built(self, targets: Sequence[Target], builds: StageBuilds, builder: Builder) -> Deployed:
        if not targets:
            return self.files()
        if not builds.is_on:
            return Deployed(problem="`build` is off")
        if not builder.command:
            return Deployed(problem="neither kustomize nor kubectl is on PATH")
        parts = [self._built_or_inner(target, builds, builder) for target in targets]
        for part in parts:
            if part.problem:  # one unknown cluster makes the whole result unknown
                return part
        resources = (part.resources.items() for part in parts)
        return _by_name((name, text) for name, texts in chain(*resources) for text in texts)

    def _built_or_inner(self, target: Target, builds: StageBuilds, builder: Builder) -> Deployed:
        """A cluster's kustomization may have an unrelated chart, while its bases can be built."""
        try:
            return self._build(target, builder)
        except BuildSkipped as reason:
            if builds.is_waived(target.name):
                return self._built(self._targets.direct_bases(target), builds, builder)
            return Deployed(problem=f"the build of {target.name} is skipped ({reason})")

    def _build(self, target: Target, builder: Builder) -> Deployed:
        inputs = target.after
        output = builder.build(
            inputs, is_unrestricted=target.is_unrestricted, allows_old_syntax=inputs.has_old_syntax
        )
        if output.needs_plugins:
            raise BuildSkipped("needs Helm or a plugin")
        if output.error:
            # The bot posts this also for a version that waits, which has no report to mask it.
            own = (word for word in quoted_words(output.error, inputs) if not is_location(word))
            cause = hide_words(output.error, derived_from(own))
            return Deployed(problem=f"the build of {target.name} fails ({cause})")
        return _by_name(self._own_resources(built_resources(output, inputs), inputs))

    def files(self) -> Deployed:
        """Return the documents of the package's files, as if no build used them."""
        manifests = (p for p in self._paths if p.endswith(MANIFEST_SUFFIXES))
        paths = (p for p in manifests if not (is_kustomization(p) or split_own_file(p)))
        # A file of values has no kind, but a program outside the repository deploys it.
        documents = (m for m in self._documents(paths) if is_deployed(m) or not m.kind)
        return _by_name(((m.kind, m.name or posixpath.basename(m.file)), m.text) for m in documents)

    def _own_resources(
        self, built: Iterable[Manifest], inputs: BuildInputs
    ) -> Iterator[tuple[SourceName, str]]:
        """Yield the resources of a build that come from the package, by their names in it."""
        sources = Layers([source_resources(inputs)])
        own_files = filter(self._unchanged.is_in_package, inputs.non_resource_files)
        kustomizations = self._documents(filter(is_kustomization, own_files))
        generators = "configMapGenerator.*.name", "secretGenerator.*.name"
        names = [str(name) for m in kustomizations for name in field_values(m.data, *generators)]
        for resource in built:
            if resource.file == GENERATED:
                # An overlay may add a prefix or a suffix to the name of the package's generator.
                fitting = (name for name in names if name in name_without_hash(resource))
                if name := max(fitting, key=len, default=""):
                    yield (resource.kind, name), resource.text
            elif self.owner.owns_path(resource.file):
                source = sources.find_source_resource(resource) or resource
                yield (resource.kind, source.name), resource.text

    def _documents(self, paths: Iterable[str]) -> Iterator[Manifest]:
        for path in paths:
            documents = split_manifests(path, file_text(self._users.after(path)))
            yield from (document for document in documents if not document.part.is_empty)


def _outermost(targets: Sequence[Target]) -> list[Target]:
    """Leave out the builds that a different one includes."""
    bases = {base for target in targets for base in target.after.folders - {target.folder}}
    return [target for target in targets if target.folder not in bases]


def _by_name(resources: Iterable[tuple[SourceName, str]]) -> Deployed:
    texts = defaultdict(list)
    for name, text in sorted(resources):
        texts[name].append(text)
    return Deployed(dict(texts))
