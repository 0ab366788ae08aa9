"""Build the `kubectl` commands that deploy a package of plain manifests, as Helm would."""

import posixpath
from collections.abc import Iterable, Iterator
from shlex import join
from typing import Final

from pkgupdate.package.model.resource_changes import is_deployed
from pkgupdate.planning.findings.package_manifests import PackageManifests, find_deletions
from pkgupdate.references.index import Manifest
from pkgupdate.report.deletions import delete_command, deletion_steps
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.helm_hooks import hook_events, runs_to_completion
from pkgupdate.util.listing import abbreviate_names

_SERVER_SIDE: Final = ("--server-side", "--force-conflicts")
"""Fields that an earlier client-side apply set would conflict, as KEDA's do from 2.10 to 2.11."""


def steps_after_get(
    folder: str, package: PackageManifests, *, has_deployer: bool = False
) -> Iterator[str]:
    """Yield the commands that install a package.

    has_deployer: Flux or Argo CD applies it, except for the files with install hooks.
    """
    if not (command := _apply_command(folder, package)):
        return
    if not has_deployer:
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
    hooks = _changed_hook_jobs(old, new) if is_plain else []
    if delete := delete_command(map(old.cluster_object, hooks)):
        yield f"{delete}   # lets the changed hooks run again"
    if old.needs_server_side != new.needs_server_side:
        yield _hand_over_step(folder, old, new)
    is_changed = command != _apply_command(folder, old)
    yield f"{command}   # {_apply_effect(new)}{'; this command has changed' if is_changed else ''}"
    if is_plain:
        yield from (step.shell_line for step in deletion_steps(find_deletions(old, new)))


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
        command = _in_release_namespace(new, join([*apply, "-R", "-f", folder]))
    mode_name = "server-side" if new.needs_server_side else "client-side"
    # It fails for what is too large or lacks its CRD. The next command reports any other error.
    return (
        f"{command} || true   # once, before the switch to {mode_name} apply; errors are expected"
    )


def _apply_effect(package: PackageManifests) -> str:
    effect = "deploys it"
    encrypted = {document.file for document in package.documents if is_encrypted(document.text)}
    if encrypted and not package.kustomizations:
        names = printable(abbreviate_names(sorted(encrypted)))
        effect += f"; it fails for {names}, so first apply the output of sops --decrypt"
    return effect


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
    command = _prerequisites(folder, package, apply) + join([*apply, "-R", "-f", folder])
    return _in_release_namespace(package, command)


def _in_release_namespace(package: PackageManifests, command: str) -> str:
    """Without `-n`, only the context keeps resources without a namespace out of `default`.

    A subshell sets that in a temporary copy of the context, so the user's kubeconfig stays.
    """
    if not package.release_namespace or "-n" in _apply_words(package, package.documents):
        return command
    namespace = "--namespace", package.release_namespace
    steps = (
        "copy=$(mktemp)",
        """trap 'rm -f "$copy"' EXIT""",
        'kubectl config view --minify --flatten >"$copy"',
        'export KUBECONFIG="$copy"',
        f"{join(['kubectl', 'config', 'set-context', '--current', *namespace])} >/dev/null",
    )
    return f"({' && '.join(steps)} || exit; {command})"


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


def _changed_hook_jobs(old: PackageManifests, new: PackageManifests) -> list[Manifest]:
    """Return the hooks that Helm would delete and create again, because a Job is immutable."""
    hooks = {new.cluster_object(m): m for m in new.documents if runs_to_completion(m.kind)}
    changed = []
    for resource in filter(is_deployed, old.documents):
        hook = hooks.get(old.cluster_object(resource))
        if hook and hook_events(hook.text) and hook.data != resource.data:
            changed.append(resource)
    return changed
