"""Read an Argo CD ApplicationSet as the Applications that it generates.

a generated source                      with overrides      without
is known                                is built            is built
needs Helm                              is `not-checked`    is left out
has an unknown path or options          is `not-checked`    is left out
has lost the folder that generated it   deploys nothing     deploys nothing

One set often covers a whole repository, so `not-checked` in the last column would stop all updates.
"""

import posixpath
from collections.abc import Iterator
from functools import partial
from typing import Any, Final

from pkgupdate.builds.deployers.argo import (
    NEEDS_HELM,
    OVERRIDING_TYPES,
    SOURCE_FILE,
    source_deployers,
    sources_of,
    sync_policy_of,
    unbuilt_source,
)
from pkgupdate.builds.deployers.argo_generators import (
    Parameters,
    generated_applications,
    has_open_parameter,
)
from pkgupdate.builds.deployers.deployer import (
    Deployer,
    Listing,
    Repository,
    folder_in_repository,
)
from pkgupdate.package.checks.deployers import SyncPolicy
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

_KEY: Final = regex(r"""(\w+)["']?\s*:""")
_OVERRIDE: Final = regex(rf"\b(?:{'|'.join(OVERRIDING_TYPES)})\b")
_KEYS_THAT_ADD_INPUTS: Final = ("kustomize", "plugin", "valueFiles", "fileParameters")
"""With one of these in a `templatePatch`, a Helm source may read any file."""
_UNKNOWN: Final = "its overrides depend on a generator or template"


def application_set_deployers(resource: Manifest, repository: Repository) -> Iterator[Deployer]:
    """Follow `GenerateApplications` in Argo CD's applicationset/."""
    if (resource.group, resource.kind) == ("argoproj.io", "ApplicationSet"):
        yield from _ApplicationSet(resource, repository).deployers()


class _ApplicationSet:
    def __init__(self, resource: Manifest, repository: Repository) -> None:
        self._resource, self._repository = resource, repository
        self._spec = value_at_path(resource.data, "spec")
        self._source_files = [path for path in repository.paths if SOURCE_FILE in path]
        # The patch is a Go template, and becomes YAML only when that has run.
        patch = str(value_at_path(self._spec, "templatePatch") or "")
        self._patched_keys = set(_KEY.findall(patch))
        self._may_patch_overrides = bool(_OVERRIDE.search(patch))

    def deployers(self) -> Iterator[Deployer]:
        # Many clusters usually get the same source, and one build speaks for all.
        by_build: dict[str, Deployer] = {}
        for application, parameters in generated_applications(self._spec, self._repository.paths):
            name = str(value_at_path(application, "metadata.name"))
            shown_name = self._resource.name if has_open_parameter(name) else name
            sync = self._sync_policy(application)
            for source in sources_of(application):
                for deployer in self._of_source(name, source, parameters):
                    deployer = deployer._replace(name=shown_name, sync=sync)
                    key = deployer._replace(name="", pause="").build_key + str(source)
                    by_build.setdefault(key, self._while_generated(deployer, parameters))
        yield from by_build.values()

    def _of_source(
        self, name: str, source: dict[str, Any], parameters: Parameters
    ) -> list[Deployer]:
        path = folder_in_repository(source["path"])
        if path is None:
            return []
        files = [file for file in self._source_files if file.startswith(path_in(path, SOURCE_FILE))]
        overrides = [source[field] for field in OVERRIDING_TYPES if source.get(field)]
        deployers = source_deployers(self._resource, name, source, self._repository)
        if not (overrides or files or self._may_patch_overrides):
            if parameters.is_guess or not self._are_files_known(source):
                return []
            has_plugin = source.get("plugin") is not None
            return [d for d in deployers if has_plugin or d.obstacle != NEEDS_HELM]

        is_name_needed = any(posixpath.basename(file) != f"{SOURCE_FILE}.yaml" for file in files)
        is_file_unknown = is_name_needed and has_open_parameter(name)
        if self._may_patch_overrides or has_open_parameter(overrides) or is_file_unknown:
            deployer = unbuilt_source(self._resource, source, path, _UNKNOWN)
            if not self._patched_keys.isdisjoint(_KEYS_THAT_ADD_INPUTS):
                deployer = deployer._replace(helm_files=None)
            return [deployer]
        return list(deployers)

    def _are_files_known(self, source: dict[str, Any]) -> bool:
        is_patched = not self._patched_keys.isdisjoint({"source", "sources", "drySource"})
        selection = field_values(source, "repoURL", "path", "directory")
        return not is_patched and not has_open_parameter(selection)

    def _while_generated(self, deployer: Deployer, parameters: Parameters) -> Deployer:
        """Without its folder, Argo CD deletes the Application and its resources."""
        if deployer.obstacle or all(map(self._repository.has_folder, parameters.folders)):
            return deployer
        return deployer._replace(edits={}, scan=partial(Listing, is_empty_folder=True))

    def _sync_policy(self, application: Any) -> SyncPolicy:
        sync = sync_policy_of(application)
        if "selfHeal" in self._patched_keys:
            sync = sync._replace(self_heals=True)
        if "syncOptions" in self._patched_keys or has_open_parameter(sync.options):
            sync = sync._replace(options=None)
        return sync
