"""Classify the hooks of a rendered chart by the events on which Helm runs them."""

from __future__ import annotations

from typing import Final

from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.references.fields import field_values

HOOK: Final = "helm.sh/hook"
DEPLOY_EVENTS: Final = frozenset({"pre-install", "post-install", "pre-upgrade", "post-upgrade"})
TEARDOWN_EVENTS: Final = frozenset({"pre-delete", "post-delete", "pre-rollback", "post-rollback"})


def hook_events(document: str) -> frozenset[str]:
    """Return the events of a hook, normalised as Helm does; empty for an ordinary resource."""
    if HOOK not in document:
        return frozenset()
    try:
        data = Part(document, "", 1).document.data
    except DocumentError:
        return frozenset()
    return frozenset(
        event.strip().lower()
        for annotations in field_values(data, "metadata.annotations")
        if isinstance(annotations, dict) and isinstance(annotations.get(HOOK), str)
        for event in annotations[HOOK].split(",")
    )


def is_never_deployed(document: str) -> bool:
    """Return whether a document is a hook that Helm runs on neither install nor upgrade."""
    events = hook_events(document)
    return bool(events) and not events & DEPLOY_EVENTS


def is_teardown_hook(document: str) -> bool:
    """Return whether Helm runs a hook on delete or rollback, and on neither install nor upgrade."""
    return is_never_deployed(document) and not hook_events(document).isdisjoint(TEARDOWN_EVENTS)
