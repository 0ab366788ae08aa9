"""Compare each build with the outermost of upstream's kustomizations that it includes."""

from collections.abc import Iterator, Set
from functools import cache

from pkgupdate.builds.comparison import BuildVersion
from pkgupdate.builds.findings import Comparisons
from pkgupdate.builds.held_images.containers import Container
from pkgupdate.builds.held_images.findings import HeldImage
from pkgupdate.builds.held_images.manifests import Manifests
from pkgupdate.builds.held_images.released import Released, containers_in, try_build
from pkgupdate.builds.held_images.rule import Held, Releases
from pkgupdate.builds.held_images.versions import keeps_version
from pkgupdate.builds.targets import Target
from pkgupdate.document.encoding import file_text
from pkgupdate.package.model.sources import is_below
from pkgupdate.references.index import Manifest


class Outputs:
    """The builds that use a package.

    changed: the files that upstream changed. The team's version of them may have stayed the same.
    """

    def __init__(self, manifests: Manifests, comparisons: Comparisons, changed: Set[str]) -> None:
        self._manifests, self._comparisons = manifests, comparisons
        self._package = package = manifests.package
        builder = comparisons.builder
        self._original = Released(manifests.original, package.original, package.is_own, builder)
        self._upstream = Released(manifests.upstream, package.upstream, package.is_own, builder)
        self._deployed_after = cache(self._containers_after)
        self._outputs = dict(comparisons.outputs)
        for target in comparisons.deployed:
            if not target.has_changed_inputs and target not in self._outputs:
                self._build_if_it_may_hold(target, changed)

    def _build_if_it_may_hold(self, target: Target, changed: Set[str]) -> None:
        """A build that the update leaves alone is the very sign of a version that never arrives."""
        files = target.after.files.keys()
        held = (held.container.file for held in self._manifests.held_in_files)
        may_pin_release = self._package.merged.numbers is not None
        if not may_pin_release and files.isdisjoint(changed) and files.isdisjoint(held):
            return
        builder = self._comparisons.builder
        if output := try_build(builder, target.after, is_unrestricted=target.is_unrestricted):
            self._outputs[target] = output, output

    def findings(self) -> Iterator[HeldImage]:
        """Yield what the builds keep."""
        for target in self._outputs:
            inputs = target.after
            overrides = {p: file for p, file in inputs.files.items() if p not in inputs.resources}
            deployed = [h for h in self._held_in(target) if self._is_deployed(h.container, target)]
            if not deployed:
                continue
            is_private = self._has_private_images(target)  # runs Git, so once for each build
            for held in deployed:
                found = self._manifests.finding(f"the build of {target.name}", held, overrides)
                yield found._replace(is_private=is_private)

    def _held_in(self, target: Target) -> list[Held]:
        releases, output = self._releases_for(target), self._outputs[target]

        def is_relevant(resource: Manifest) -> bool:
            """Spare the parse of other packages' resources."""
            return resource.file in releases.files or self._package.is_own(resource.file)

        def containers_of_bases(version: BuildVersion) -> list[Container]:
            bases = version.bases.resources_from_nearest_layer
            return containers_in(version, filter(is_relevant, bases))

        before, after = (containers_in(v, filter(is_relevant, v.built)) for v in output)
        held = {
            h.container: h for h in releases.held_containers(before, after, self._package.is_own)
        }
        # The merge carries a raise through the team's renames, and its bases then show that.
        merged = Releases(containers_of_bases(output[0]), containers_of_bases(output[1]))
        for found in merged.held_containers(before, after, self._package.is_own):
            if not releases.overrides_with(found.container, found.running):
                held.setdefault(found.container, found)
        return list(held.values())

    def _releases_for(self, target: Target) -> Releases:
        old, new = (
            self._original.included_in(target.before),
            self._upstream.included_in(target.after),
        )
        if not (old or new):
            return self._manifests.releases
        listed = set(filter(self._package.is_own, target.before.resources | target.after.resources))
        original = self._original.containers(old, listed)
        upstream = self._upstream.containers(new, listed)
        return Releases(original, upstream, self._package.merged.numbers)

    def _is_deployed(self, container: Container, target: Target) -> bool:
        """The users of a base may override its pin. An overlay of the team may be deployed too."""
        deployed = self._comparisons.deployed
        users = [user for user in deployed if target.folder in user.after.folders]
        if target in deployed or not users or any(user not in self._outputs for user in users):
            return True
        for user in users:
            same = (c for c in self._deployed_after(user) if c.place == container.place)
            if any(keeps_version(other.image, container.image) for other in same):
                return True
        return False

    def _containers_after(self, target: Target) -> list[Container]:
        _, after = self._outputs[target]
        return containers_in(after, after.built)

    def _has_private_images(self, target: Target) -> bool:
        files = target.after.files
        paths = [
            path for path in target.after.non_resource_files if "image" in file_text(files[path])
        ]
        return bool(self._comparisons.update.find_private(paths))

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
