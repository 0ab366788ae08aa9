"""Find what upstream's own release deploys, as far as one of the team's builds includes it."""

import json
from collections.abc import Callable, Iterable, Sequence, Set
from contextlib import suppress
from functools import cache
from typing import Final

from pkgupdate.builds.comparison import BuildVersion
from pkgupdate.builds.held_images.containers import Container, built_containers
from pkgupdate.builds.held_images.files import DeployedFiles
from pkgupdate.builds.inputs import BuildInputs, find_build_inputs
from pkgupdate.builds.kustomize import Builder, BuildSkipped
from pkgupdate.builds.remote_parts import add_stand_ins
from pkgupdate.builds.usage import Reader, RepositoryFile
from pkgupdate.document.encoding import file_text
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import kustomization_paths
from pkgupdate.references.index import Manifest

_USER_OF_COMPONENTS: Final = "#components"


class Released:
    """One of upstream's releases. files, read: its files. builder: None if nothing can be built."""

    def __init__(
        self,
        files: DeployedFiles,
        read: Reader,
        is_own: Callable[[str], bool],
        builder: Builder | None,
    ) -> None:
        self._files, self._read, self._is_own, self._builder = files, read, is_own, builder
        self._of_folder = cache(lambda folder: self._of_kustomization(folder, files, read))

    def included_in(self, inputs: BuildInputs) -> list[str]:
        """Return the outermost of its kustomizations that a build includes."""
        folders = set()
        for folder in inputs.folders:
            is_own = any(map(self._is_own, kustomization_paths(folder)))
            if is_own and self._files.kustomization(folder):
                folders.add(folder)
        return self._files.outermost(folders)

    def containers(self, folders: Sequence[str], listed: Set[str]) -> list[Container]:
        """Return the containers of some kustomizations, and of the other `listed` files."""
        components = list(filter(self._files.is_component, folders))
        bases = [folder for folder in folders if folder not in components]
        containers = [container for base in bases for container in self._of_folder(base)]
        others = self._files.with_neighbours(listed - {container.file for container in containers})
        if not components:
            return containers + others
        return self._with_components([*bases, *dict.fromkeys(c.file for c in others)], components)

    def _with_components(self, resources: list[str], components: list[str]) -> list[Container]:
        """A component has no build of its own."""
        lists = {"resources": resources, "components": components}
        fields = {key: [f"../{path}" for path in paths] for key, paths in lists.items()}
        overlay = RepositoryFile(json.dumps(fields).encode())

        def read(path: str) -> RepositoryFile | None:
            is_overlay = path == kustomization_paths(_USER_OF_COMPONENTS)[0]
            return overlay if is_overlay else self._read(path)

        return self._of_kustomization(_USER_OF_COMPONENTS, DeployedFiles(read), read)

    def _of_kustomization(self, folder: str, files: DeployedFiles, read: Reader) -> list[Container]:
        """Files suffice for `images`. What a patch or a replacement does, only kustomize knows."""
        predicted = files.of_kustomization(folder)
        inputs = find_build_inputs(folder, read)
        if not _may_patch_images(inputs, files):
            return predicted
        add_stand_ins(inputs, inputs, self._is_own)
        output = try_build(self._builder, inputs, is_unrestricted=inputs.is_unrestricted)
        if output is None:
            return predicted
        # Where the prediction holds, it also says which kustomization set the version.
        known = {container._replace(set_in=""): container for container in predicted}
        return [known.get(built, built) for built in containers_in(output, output.built)]


def try_build(
    builder: Builder | None, inputs: BuildInputs, *, is_unrestricted: bool
) -> BuildVersion | None:
    """Return the output of a build that no report lists; None if there is none."""
    if builder:
        with suppress(BuildSkipped):
            output = builder.build(
                inputs, is_unrestricted=is_unrestricted, allows_old_syntax=inputs.has_old_syntax
            )
            return None if output.error else BuildVersion.of_output(output, inputs)
    return None


def containers_in(output: BuildVersion, resources: Iterable[Manifest]) -> list[Container]:
    """Return the containers of some resources of a build, or of its bases."""
    containers: list[Container] = []
    for built in resources:
        if "image" in built.text:
            containers += built_containers(built, output.files.find_source_resource(built) or built)
    return containers


def _may_patch_images(inputs: BuildInputs, files: DeployedFiles) -> bool:
    """Return whether anything in a build but `images` mentions an image."""
    for folder in inputs.folders:
        kustomization = files.kustomization(folder)
        fields = kustomization.data if kustomization else {}
        if any("image" in str(value) for key, value in fields.items() if key != "images"):
            return True
    others = (path for path in inputs.non_resource_files if not is_kustomization(path))
    return any("image" in file_text(inputs.files[path]) for path in others)
