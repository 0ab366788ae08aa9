"""Build the `kubectl` commands that deploy a package of plain manifests, as Helm would."""

from __future__ import annotations

import json
import posixpath
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from shlex import join
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.encoding import decode
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.checks.refusals import oversized_in_file
from pkgupdate.package.model.excerpts import abridge_manifest
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.package.tree import FileState
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest, find_references
from pkgupdate.references.mentions import scalar_tokens
from pkgupdate.sources.helm_hooks import hook_events, is_kept_on_removal, runs_to_completion
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES

_CRD: Final = "CustomResourceDefinition"
_SERVER_SIDE: Final = ("--server-side", "--force-conflicts")
"""Fields that an earlier client-side apply set would conflict, as KEDA's do from 2.10 to 2.11."""


class PackageManifests:
    """One version of a package, as kubectl reads it."""

    def __init__(self, files: Mapping[str, FileState]) -> None:
        self._files = files
        options = json.loads(read_kptfile(files[KPTFILE].content).tracking.get("helm") or "{}")
        self.release_namespace: str = options.get("namespace", "")
        self.kustomizations = [path for path in files if is_kustomization(path)]
        self.install_files = sorted(path for path in files if path.endswith(INSTALL_SUFFIX))

    def _texts(self, paths: Iterable[str]) -> Iterator[tuple[str, str]]:
        for path in sorted(paths):
            if self._files[path].kind.is_file:
                yield path, decode(self._files[path].content) or ""

    def _read(self, paths: Iterable[str]) -> list[Manifest]:
        documents: list[Manifest] = []
        for path, text in self._texts(paths):
            documents += [m for m in split_manifests(path, text) if not m.part.is_empty]
        return documents

    @cached_property
    def _manifest_paths(self) -> list[str]:
        return [path for path in self._files if path.endswith(MANIFEST_SUFFIXES)]

    @cached_property
    def documents(self) -> list[Manifest]:
        """The documents that `kubectl apply -R` reads, in its order."""
        return self._read(self._manifest_paths)

    @cached_property
    def install_hooks(self) -> list[Manifest]:
        """The documents that only a new cluster needs."""
        return self._read(self.install_files)

    @cached_property
    def needs_server_side(self) -> bool:
        """Whether a resource is too large for client-side apply."""
        texts = self._texts(self._manifest_paths)
        return any(any(oversized_in_file(path, text)) for path, text in texts)

    @cached_property
    def crds(self) -> dict[tuple[str, str], Manifest]:
        """The CRDs without their schemas, by the group and kind that they define."""
        crds = {}
        for document in self.documents:
            if document.kind == _CRD:
                crd = document.reduced_to(abridge_manifest(document.text))
                crds[_defined_type(crd)] = crd
        return crds

    def has_known_scope(self, resource: Manifest) -> bool:
        """Return whether Kubernetes or the package defines a resource's kind."""
        return resource.is_built_in or (resource.group, resource.kind) in self.crds

    def is_namespaced(self, resource: Manifest) -> bool:
        """Return whether a resource lives in a namespace. Unknown kinds usually do."""
        if resource.is_built_in:
            return resource.kind not in profiles.names("functions", "cluster_scoped")
        crd = self.crds.get((resource.group, resource.kind))
        return not crd or value_at_path(crd.data, "spec.scope") != "Cluster"

    def namespace_of(self, resource: Manifest) -> str:
        """Return where a resource is deployed; empty if nowhere, or if the context decides."""
        if not self.is_namespaced(resource):
            return ""
        return resource.namespace or self.release_namespace

    def depends_on(self, resource: Manifest) -> bool:
        """Return whether Kubernetes would delete some of these resources along with an object."""
        if resource.kind == "Namespace":
            return any(self.namespace_of(m) == resource.name for m in self.documents)
        if resource.kind == _CRD:
            defined_type = _defined_type(resource)
            return any((m.group, m.kind) == defined_type for m in self.documents)
        return False

    def references(self, kind: str, namespace: str, name: str) -> bool:
        """Return whether a resource names an object. An unknown namespace matches any."""
        # If the kind moved to a different API group, the references now mean its successor.
        namesakes = [m for m in self.documents if (m.kind, m.name) == (kind, name)]
        if namespace in map(self.namespace_of, namesakes):
            return False
        for owner in self.documents:
            if owner.holds_arbitrary_data or name not in scalar_tokens(owner.text):
                continue
            for row in profiles.rows("references", "reference"):
                for reference in find_references(owner, row):
                    if (reference.kind, reference.name) != (kind, name):
                        continue
                    target_namespace = reference.namespace or self.release_namespace
                    if not namespace or target_namespace in ("", namespace):
                        return True
        return False


def _defined_type(crd: Manifest) -> tuple[str, str]:
    """Return the group and kind of a CRD's custom resources."""
    data = crd.reduced_to(abridge_manifest(crd.text)).data
    return str(value_at_path(data, "spec.group")), str(value_at_path(data, "spec.names.kind"))


def steps_after_get(folder: str, package: PackageManifests) -> Iterator[str]:
    """Yield the commands that install a package."""
    if not (command := _apply_command(folder, package)):
        return
    yield f"{command}   # {_apply_effect(package)}"
    if package.install_files:
        apply = _apply_words(package, package.install_hooks)
        files = _file_options(folder, package.install_files)
        yield f"{join([*apply, *files])}   # install hooks: run once, on a new cluster"


def steps_after_update(folder: str, old: PackageManifests, new: PackageManifests) -> Iterator[str]:
    """Yield the commands that bring a cluster from one version to the next, in their order."""
    if not (command := _apply_command(folder, new)):
        return
    # kustomize may rename resources, so their files do not show what to delete.
    is_plain = not old.kustomizations and not new.kustomizations
    if is_plain and (delete := _delete_command(old, _changed_hook_jobs(old, new))):
        yield f"{delete}   # lets the changed hooks run again"
    if old.needs_server_side != new.needs_server_side:
        yield _hand_over_step(folder, old, new)
    is_changed = command != _apply_command(folder, old)
    yield f"{command}   # {_apply_effect(new)}{'; this command has changed' if is_changed else ''}"
    if is_plain:
        yield from _removal_steps(old, new)


def _hand_over_step(folder: str, old: PackageManifests, new: PackageManifests) -> str:
    """Apply the new version once in the old mode, which alone can remove the fields that it set.

    Otherwise a port that changes its number stays beside its successor, and the API server refuses
    the duplicate name. That happened to KEDA from 2.10.2 to 2.11.2.
    """
    if new.kustomizations:
        mode = _SERVER_SIDE if old.needs_server_side else ()
        command = join(["kubectl", "apply", *mode, "-k", folder])
    else:
        apply = _apply_words(new, new.documents, is_server_side=old.needs_server_side)
        command = _context_command(new) + join([*apply, "-R", "-f", folder])
    mode_name = "server-side" if new.needs_server_side else "client-side"
    # It fails for what is too large or lacks its CRD. The next command reports any other error.
    return (
        f"{command} || true   # once, before the switch to {mode_name} apply; errors are expected"
    )


def _apply_effect(package: PackageManifests) -> str:
    if not package.kustomizations and _needs_context_namespace(package):
        return "deploys it, and changes the namespace of your kubectl context"
    return "deploys it"


def _removal_steps(old: PackageManifests, new: PackageManifests) -> Iterator[str]:
    """Yield the delete commands. Those that can destroy data are separate, and say so."""
    effects = profiles.rows("lifecycle", "destructive")[0]["effects"]
    plain, custom, in_use = [], [], []
    with_data = defaultdict(list)
    for resource in _removed_resources(old, new):
        # Charts stop shipping their Namespace or CRDs, and still need them.
        is_referenced = new.references(resource.kind, old.namespace_of(resource), resource.name)
        if is_referenced or new.depends_on(resource):
            in_use.append(resource)
        elif not resource.is_built_in:
            custom.append(resource)
        elif resource.kind in effects:
            with_data[resource.kind].append(resource)
        else:
            plain.append(resource)
    if plain:
        yield f"{_delete_command(old, plain)}   # removes what the package no longer has"
    if custom:
        caution = "its controller may delete what it manages, such as a database"
        yield f"{_delete_command(old, custom)}   # removed, but check first: {caution}"
    for kind, resources in sorted(with_data.items()):
        delete = _delete_command(old, resources)
        yield f"{delete}   # removed, but back it up first: this {effects[kind]}"
    if in_use:
        names = join(sorted(map(_kubectl_name, in_use)))
        yield f"# removed from the package but still in use, so keep in the cluster: {names}"


def _apply_command(folder: str, package: PackageManifests) -> str:
    """Return the command, or an empty string if the package has other YAML than resources.

    People copy it into a pipeline, so it also covers the subfolders and the resources without a
    namespace that a later version may add.
    """
    if package.kustomizations:
        if all("/" in path for path in package.kustomizations):
            return ""
        server_side = _SERVER_SIDE if package.needs_server_side else ()
        return join(["kubectl", "apply", *server_side, "-k", folder])
    if not package.documents or not all(document.kind for document in package.documents):
        return ""
    apply = _apply_words(package, package.documents)
    preparation = _context_command(package) + _prerequisites(folder, package, apply)
    return preparation + join([*apply, "-R", "-f", folder])


def _context_command(package: PackageManifests) -> str:
    if not _needs_context_namespace(package):
        return ""
    namespace = "--namespace", package.release_namespace
    return join(["kubectl", "config", "set-context", "--current", *namespace]) + " && "


def _needs_context_namespace(package: PackageManifests) -> bool:
    """Without `-n`, only the context keeps resources without a namespace out of `default`."""
    return bool(package.release_namespace) and "-n" not in _apply_words(package, package.documents)


def _apply_words(
    package: PackageManifests, resources: Iterable[Manifest], *, is_server_side: bool | None = None
) -> list[str]:
    """is_server_side: by default, as the package needs."""
    words = ["kubectl", "apply"]
    if package.needs_server_side if is_server_side is None else is_server_side:
        words += _SERVER_SIDE
    # kubectl refuses resources whose namespace differs from `-n`.
    namespaces = {package.namespace_of(resource) for resource in resources}
    if package.release_namespace and namespaces <= {"", package.release_namespace}:
        words += "-n", package.release_namespace
    return words


def _prerequisites(folder: str, package: PackageManifests, apply: list[str]) -> str:
    """Apply namespaces and CRDs first: kubectl reads files in alphabetical order."""
    custom = [m for m in package.documents if (m.group, m.kind) in package.crds]
    used_crds = {package.crds[m.group, m.kind] for m in custom}
    first_file = package.documents[0].file
    files = {m.file for m in package.documents if m.kind == "Namespace" and m.file != first_file}
    files |= {crd.file for crd in used_crds}
    if not files:
        return ""
    command = join([*apply, *_file_options(folder, sorted(files))])
    # A custom resource in the same file as a new CRD fails the first time.
    command += "; " if any(m.file in files for m in custom) else " && "
    if used_crds:
        names = sorted(f"crd/{crd.name}" for crd in used_crds)
        command += join(["kubectl", "wait", "--for=condition=Established", *names]) + " && "
    return command


def _file_options(folder: str, paths: Iterable[str]) -> list[str]:
    options: list[str] = []
    for path in paths:
        options += "-f", posixpath.join(folder, path)
    return options


def _removed_resources(old: PackageManifests, new: PackageManifests) -> Iterator[Manifest]:
    """Yield the objects that `helm upgrade` would delete. In doubt, an object still exists."""
    remaining = defaultdict(set)
    for resource in new.documents:
        group, kind, _, name = resource.cluster_key
        remaining[group, kind, name].add(new.namespace_of(resource))
    for resource in filter(is_deployed, old.documents):
        group, kind, _, name = resource.cluster_key
        namespace, namespaces = old.namespace_of(resource), remaining[group, kind, name]
        is_namespace_known = old.has_known_scope(resource) and namespace and "" not in namespaces
        is_moved = is_namespace_known and namespace not in namespaces
        if (is_moved or not namespaces) and not is_kept_on_removal(resource):
            yield resource


def _changed_hook_jobs(old: PackageManifests, new: PackageManifests) -> list[Manifest]:
    """Return the hooks that Helm would delete and create again, because a Job is immutable."""
    hooks = {m.cluster_key: m for m in new.documents if runs_to_completion(m.kind)}
    changed = []
    for resource in filter(is_deployed, old.documents):
        hook = hooks.get(resource.cluster_key)
        if hook and hook_events(hook.text) and hook.data != resource.data:
            changed.append(resource)
    return changed


def _delete_command(package: PackageManifests, resources: Iterable[Manifest]) -> str:
    by_namespace = defaultdict(list)
    for resource in resources:
        by_namespace[package.namespace_of(resource)].append(_kubectl_name(resource))
    commands = []
    for namespace, names in sorted(by_namespace.items()):
        scope = ["-n", namespace] if namespace else []
        commands.append(join(["kubectl", "delete", "--ignore-not-found", *scope, *sorted(names)]))
    return " && ".join(commands)


def _kubectl_name(resource: Manifest) -> str:
    kind = ".".join(filter(None, (resource.kind.lower(), resource.group)))
    return f"{kind}/{resource.name}"
