"""Compare each build with the outermost of upstream's kustomizations that it includes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence, Set
from contextlib import suppress
from functools import cache

from pkgupdate.builds.comparison import BuildVersion
from pkgupdate.builds.findings import Comparisons
from pkgupdate.builds.held_images.containers import Container, built_containers
from pkgupdate.builds.held_images.files import DeployedFiles
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.builds.held_images.manifests import Manifests
from pkgupdate.builds.held_images.rule import Releases
from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.kustomize import BuildSkipped
from pkgupdate.builds.remote_parts import add_stand_ins
from pkgupdate.builds.targets import Target
from pkgupdate.builds.usage import Reader
from pkgupdate.document.encoding import file_text
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import kustomization_paths
from pkgupdate.package.model.sources import is_below
from pkgupdate.references.index import Manifest


class Outputs:
    """The builds that use a package.

    changed: the files that upstream changed. The team's version of them may have stayed the same.
    """

    def __init__(self, manifests: Manifests, comparisons: Comparisons, changed: Set[str]) -> None:
        self._manifests, self._comparisons = manifests, comparisons
        self._package = manifests.package
        self._released = cache(self._released_containers)
        self._outputs = dict(comparisons.outputs)
        for target in comparisons.deployed:
            if not target.has_changed_inputs and target not in self._outputs:
                self._build_if_it_may_hold(target, changed)

    def _build_if_it_may_hold(self, target: Target, changed: Set[str]) -> None:
        """A build that the update leaves alone is the very sign of a version that never arrives."""
        files = target.after.files.keys()
        held = (held.container.file for held in self._manifests.held_in_files)
        if files.isdisjoint(changed) and files.isdisjoint(held):
            return
        if output := self._build(target.after, is_unrestricted=target.is_unrestricted):
            self._outputs[target] = output, output

    def findings(self) -> Iterator[HeldImage]:
        """Yield what the builds keep."""
        for target, (before, after) in self._outputs.items():
            if self._is_only_a_base(target):
                continue
            releases = self._releases_for(target)
            if not releases.changes:
                continue
            old, new = (self._containers(side, releases) for side in (before, after))
            inputs = target.after
            overrides = {p: file for p, file in inputs.files.items() if p not in inputs.resources}
            for held in releases.held_containers(old, new, self._package.is_own):
                yield self._manifests.finding(f"the build of {target.name}", held, overrides)

    def files_without_output(self) -> set[str]:
        """Return the package's files that may be deployed, and for which no build speaks."""
        targets = self._comparisons.targets
        built = {path for target in self._outputs for path in target.after.files}
        paths = {path for target in self._comparisons.deployed for path in target.after.files}
        if not any(target.is_outside for target in targets):
            # Without an overlay, nothing says that only the package's kustomizations are in use.
            listed = {path for target in targets for path in target.after.files}
            for path in self._package.own_files - listed:
                if not any(is_below(path, target.folder) for target in targets):
                    paths.add(path)
        return paths - built

    def _is_only_a_base(self, target: Target) -> bool:
        """Its users may override its pin. One of the team's own overlays may be deployed too."""
        if target in self._comparisons.deployed:
            return False
        users = [t for t in self._comparisons.deployed if target.folder in t.after.folders]
        return bool(users) and all(user in self._outputs for user in users)

    def _releases_for(self, target: Target) -> Releases:
        manifests, package = self._manifests, self._package
        old = self._included(target.before, manifests.original)
        new = self._included(target.after, manifests.upstream)
        if not (old or new):
            return manifests.releases
        original = self._released(old, manifests.original, package.original)
        upstream = self._released(new, manifests.upstream, package.upstream)
        # A build may also list files that those kustomizations do not.
        listed = set(filter(package.is_own, target.before.resources | target.after.resources))
        return Releases(
            _with_other_files(original, listed, manifests.original),
            _with_other_files(upstream, listed, manifests.upstream),
        )

    def _included(self, inputs: BuildInputs, release: DeployedFiles) -> tuple[str, ...]:
        """Return the outermost kustomizations of a release that a build includes."""
        folders = set()
        for folder in inputs.folders:
            is_own = any(map(self._package.is_own, kustomization_paths(folder)))
            if is_own and release.kustomization(folder):
                folders.add(folder)
        return tuple(release.outermost(folders))

    def _released_containers(
        self, folders: Sequence[str], release: DeployedFiles, read: Reader
    ) -> list[Container]:
        containers: list[Container] = []
        for folder in folders:
            if release.is_component(folder):
                containers = release.of_kustomization(folder, containers)
            else:
                containers += self._of_kustomization(folder, release, read)
        return containers

    def _of_kustomization(
        self, folder: str, release: DeployedFiles, read: Reader
    ) -> list[Container]:
        """Files suffice for `images`. What a patch or a replacement does, only kustomize knows."""
        predicted = release.of_kustomization(folder)
        inputs = find_build_inputs(folder, read)
        if not _may_patch_images(inputs, release):
            return predicted
        add_stand_ins(inputs, inputs, self._package.is_own)
        output = self._build(inputs, is_unrestricted=inputs.is_unrestricted)
        if output is None:
            return predicted
        set_in = {(c.file, c.resource, c.path, c.image): c.set_in for c in predicted}
        containers = _built_containers(output, output.built)
        return [
            c._replace(set_in=set_in.get((c.file, c.resource, c.path, c.image), ""))
            for c in containers
        ]

    def _containers(self, output: BuildVersion, releases: Releases) -> list[Container]:
        """Spare the parse of other packages' resources."""
        own = (m for m in output.built if m.file in releases.files or self._package.is_own(m.file))
        return _built_containers(output, own)

    def _build(self, inputs: BuildInputs, *, is_unrestricted: bool) -> BuildVersion | None:
        if builder := self._comparisons.builder:
            with suppress(BuildSkipped):
                output = builder.build(
                    inputs, is_unrestricted=is_unrestricted, allows_old_syntax=inputs.has_old_syntax
                )
                return None if output.error else BuildVersion.of_output(output, inputs)
        return None


def _built_containers(output: BuildVersion, resources: Iterable[Manifest]) -> list[Container]:
    containers: list[Container] = []
    for built in resources:
        if "image" in built.text:
            containers += built_containers(built, output.files.find_source_resource(built) or built)
    return containers


def _with_other_files(
    containers: list[Container], paths: Set[str], release: DeployedFiles
) -> list[Container]:
    return containers + release.with_neighbours(paths - {c.file for c in containers})


def _may_patch_images(inputs: BuildInputs, release: DeployedFiles) -> bool:
    """Return whether anything in a build but `images` mentions an image."""
    for folder in inputs.folders:
        kustomization = release.kustomization(folder)
        fields = kustomization.data if kustomization else {}
        if any("image" in str(value) for key, value in fields.items() if key != "images"):
            return True
    others = (path for path in inputs.non_resource_files if not is_kustomization(path))
    return any("image" in file_text(inputs.files[path]) for path in others)
