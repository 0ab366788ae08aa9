"""Build the `kubectl` command that deploys a package of plain manifests."""

from __future__ import annotations

import json
import posixpath
from collections.abc import Mapping
from shlex import join
from typing import Final

from pkgupdate import profiles
from pkgupdate.file_names import MANIFEST_SUFFIXES
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.checks.refusals import oversized_in_file
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.tree import FileState
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest, is_built_in_group
from pkgupdate.sources.previous_values import list_resources

_CRD: Final = "CustomResourceDefinition"


def kubectl_apply_command(folder: str, files: Mapping[str, FileState]) -> str:
    """Return the command, or an empty string if the package has other YAML than resources."""
    found = list_resources({p: s for p, s in files.items() if p.endswith(MANIFEST_SUFFIXES)})
    apply = ["kubectl", "apply"]
    apply += ["--server-side"] * any(
        any(oversized_in_file(file, part.text)) for file, _, part in found
    )
    if kustomizations := [path for path in files if is_kustomization(path)]:
        return join([*apply, "-k", folder]) if any("/" not in p for p in kustomizations) else ""
    if not found or not all(identity.kind for _, identity, _ in found):
        return ""
    identities = [identity for _, identity, _ in found]
    crds = [(file, Manifest(part, None).data) for file, one, part in found if one.kind == _CRD]
    scopes = {
        (value_at_path(crd, "spec.group"), value_at_path(crd, "spec.names.kind")): value_at_path(
            crd, "spec.scope"
        )
        for _, crd in crds
    }
    namespaces = {i.namespace for i in identities if _is_namespaced(i, scopes)}
    release = json.loads(read_kptfile(files[KPTFILE].content).tracking.get("helm") or "{}")
    commands = []
    if "" in namespaces and (namespace := release.get("namespace")):
        if namespaces <= {"", namespace}:
            apply += ("-n", namespace)
        else:  # kubectl refuses resources whose namespace differs from `-n`
            commands.append(
                ["kubectl", "config", "set-context", "--current", "--namespace", namespace]
            )
    everything = [*apply, *["-R"] * any("/" in file for file, _, _ in found), "-f", folder]
    # kubectl reads files in alphabetical order, and fails on a namespace or kind that comes later.
    used = {(i.group, i.kind) for i in identities} & scopes.keys()
    first = {
        f
        for f, crd in crds
        if (value_at_path(crd, "spec.group"), value_at_path(crd, "spec.names.kind")) in used
    }
    first |= {
        f
        for f, identity, _ in found
        if identity.kind == "Namespace" and f != min(r[0] for r in found)
    }
    if first:
        paths = (posixpath.join(folder, file) for file in sorted(first))
        commands.append([*apply, *(word for path in paths for word in ("-f", path))])
    return " && ".join(map(join, [*commands, everything]))


def _is_namespaced(identity: Identity, scopes: Mapping[tuple[str, str], str]) -> bool:
    if is_built_in_group(identity.group):
        return identity.kind not in profiles.names("functions", "cluster_scoped")
    return scopes.get((identity.group, identity.kind)) != "Cluster"
