"""Classify the hooks of a rendered chart by the events on which Helm runs them."""

from typing import Final

from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.excerpts import abridge_manifest
from pkgupdate.package.model.identity import document_identity
from pkgupdate.references.fields import field_values
from pkgupdate.references.index import Manifest
from pkgupdate.sources.previous_values import list_resources
from pkgupdate.sources.source import Files

HOOK: Final = "helm.sh/hook"
INSTALL_EVENTS: Final = frozenset({"pre-install", "post-install"})
UPGRADE_EVENTS: Final = frozenset({"pre-upgrade", "post-upgrade"})
DEPLOY_EVENTS: Final = INSTALL_EVENTS | UPGRADE_EVENTS
TEARDOWN_EVENTS: Final = frozenset({"pre-delete", "post-delete", "pre-rollback", "post-rollback"})


def hook_events(document: str) -> frozenset[str]:
    """Return the events of a hook, normalised as Helm does; empty for an ordinary resource."""
    return _annotation_words(document, HOOK)


def _annotation_words(document: str, key: str) -> frozenset[str]:
    if key not in document:
        return frozenset()
    try:
        data = Part(abridge_manifest(document), "", 1).document.data
    except DocumentError:
        return frozenset()
    for values in field_values(data, "metadata.annotations"):
        if isinstance(values, dict) and isinstance(values.get(key), str):
            return frozenset(word.strip().lower() for word in values[key].split(","))
    return frozenset()


def list_hooks(files: Files) -> set[tuple[str, str, frozenset[str]]]:
    """Return the file, the identity and the events of each hook."""
    with_hooks = {path: state for path, state in files.items() if HOOK.encode() in state.content}
    return {
        (file, str(identity), events)
        for file, identity, part in list_resources(with_hooks)
        if (events := hook_events(part.text))
    }


def runs_to_completion(kind: str) -> bool:
    """Return whether Helm waits for a hook of this kind to finish."""
    return kind in ("Job", "Pod")


def is_one_time_hook(document: str) -> bool:
    """Return whether a hook does its work at the install, and an upgrade must not repeat it.

    Other install hooks, such as a Secret, outlive the install, and workloads may need them.
    """
    events = hook_events(document)
    if events.isdisjoint(INSTALL_EVENTS) or not events.isdisjoint(UPGRADE_EVENTS):
        return False
    identity = document_identity(Part(document, "", 1))
    is_temporary = "hook-succeeded" in _annotation_words(document, "helm.sh/hook-delete-policy")
    return is_temporary or bool(identity and runs_to_completion(identity.kind))


def is_kept_on_removal(resource: Manifest) -> bool:
    """Return whether Helm leaves an object in the cluster when the chart no longer has it."""
    is_in_crds_folder = "crds" in resource.file.split("/")[:-1]
    if is_in_crds_folder and resource.kind == "CustomResourceDefinition":
        return True
    return "keep" in _annotation_words(resource.text, "helm.sh/resource-policy")


def is_never_deployed(document: str) -> bool:
    """Return whether a document is a hook that Helm runs on neither install nor upgrade."""
    events = hook_events(document)
    return bool(events) and not events & DEPLOY_EVENTS


def is_teardown_hook(document: str) -> bool:
    """Return whether Helm runs a hook on delete or rollback, and on neither install nor upgrade."""
    return is_never_deployed(document) and not hook_events(document).isdisjoint(TEARDOWN_EVENTS)
