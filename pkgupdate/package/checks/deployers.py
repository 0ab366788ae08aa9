"""How Flux and Argo CD apply a resource, and what they do if the API server refuses it."""

from collections.abc import Callable
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.package.model.excerpts import abridge_manifest
from pkgupdate.references.fields import evaluate_condition, field_values
from pkgupdate.references.index import Manifest

FLUX: Final = "Flux"
ARGO_CD: Final = "Argo CD"
SYNC_OPTIONS: Final = "argocd.argoproj.io/sync-options"
HOOK_ANNOTATIONS: Final = ("argocd.argoproj.io/hook", "helm.sh/hook")
SERVER_SIDE: Final = "ServerSideApply=true"

JOB_REMEDIES: Final = {
    FLUX: (
        "Annotate the Job with `kustomize.toolkit.fluxcd.io/force: enabled`. Flux then recreates "
        "it whenever it changes, and updates need no review for that."
    ),
    ARGO_CD: (
        "Annotate the Job with `argocd.argoproj.io/sync-options: Force=true,Replace=true`. Argo CD "
        "then runs it again with every sync, and updates need no review for that."
    ),
}


class SyncPolicy(NamedTuple):
    """The `syncPolicy` of an Argo CD Application. options: None if a template decides them."""

    self_heals: bool = False
    options: tuple[str, ...] | None = ()


class DeployedBy(NamedTuple):
    """One Flux Kustomization or Argo CD Application that deploys a resource.

    is_forced: it has Flux's `spec.force`. may_edit_hooks: a patch may remove a hook's annotations.
    may_edit_sync_options: a patch may give the resource different ones.
    """

    tool: str
    is_forced: bool = False
    may_edit_hooks: bool = False
    may_edit_sync_options: bool = False
    sync: SyncPolicy = SyncPolicy()

    def applies_client_side(self, resource: Manifest) -> bool | None:
        """Return whether it records the resource in an annotation; None if that is unknown.

        Follows `applyObject` and `shouldUseServerSideApply` in Argo CD's sync_context.go.
        """
        if self.tool == FLUX:
            return False
        own = sync_options(resource)
        options = own.union(self.sync.options or ())
        is_server_side = SERVER_SIDE in options and "ServerSideApply=false" not in own
        if is_server_side or "Replace=true" in options:
            return False
        is_unknown = self.sync.options is None or self.may_edit_sync_options
        return None if is_unknown else True

    def restores(self, resource: Manifest) -> bool:
        """Return whether it creates a deleted object again at once. Self-heal ignores hooks."""
        is_hook = not self.may_edit_hooks and is_argo_hook(resource)
        return self.sync.self_heals and not is_hook

    def recreates(self, resource: Manifest) -> bool:
        """Return whether it deletes and creates the object, instead of failing to change it."""
        if self.tool in annotated_tools(resource):
            return True
        if resource.kind != "Job":
            return False  # recreating it unasked causes downtime or loses data
        if self.tool == FLUX:
            return self.is_forced
        return not self.may_edit_hooks and _is_recreated_as_argo_hook(resource)


class Deployers(NamedTuple):
    """Who deploys a resource. is_complete: nothing suggests that it is also applied by hand."""

    known: tuple[DeployedBy, ...] = ()
    is_complete: bool = False


DeployersOf = Callable[[Manifest], Deployers]


def unknown_deployers(_resource: Manifest) -> Deployers:
    """Answer for a check that does not see the repository around the package."""
    return Deployers()


def annotated_tools(resource: Manifest) -> set[str]:
    """Return the tools that the resource itself asks to recreate it."""
    asks = {FLUX: is_marked(resource, "flux_force"), ARGO_CD: _is_annotated_for_argo(resource)}
    return {tool for tool, is_asked in asks.items() if is_asked}


def is_marked(resource: Manifest, table: str) -> bool:
    """Return whether a resource meets a condition in a table of `profiles/lifecycle.toml`."""
    conditions = profiles.names("lifecycle", table)
    return any(evaluate_condition(resource.data, condition) for condition in conditions)


def sync_options(resource: Manifest) -> set[str]:
    """Return a resource's own options for Argo CD, without parsing a CRD's schema."""
    if SYNC_OPTIONS not in resource.text:
        return set()
    return _annotation_words(resource.reduced_to(abridge_manifest(resource.text)), SYNC_OPTIONS)


def is_argo_hook(resource: Manifest) -> bool:
    """Return whether Argo CD runs a resource as a hook."""
    return bool(_annotation_words(resource, *HOOK_ANNOTATIONS) - {"crd-install"})


def _is_annotated_for_argo(resource: Manifest) -> bool:
    if {"Force=true", "Replace=true"} <= _annotation_words(resource, SYNC_OPTIONS):
        return True
    # A hook that also has Helm's annotation counts only if Argo CD is known to deploy it.
    is_only_argo_hook = is_marked(resource, "argo_hook") and not is_marked(resource, "helm_hook")
    return is_only_argo_hook and _is_recreated_as_argo_hook(resource)


def _is_recreated_as_argo_hook(resource: Manifest) -> bool:
    """Return whether Argo CD, which also runs Helm's hooks, deletes the object between syncs."""
    policies = _annotation_words(
        resource, "argocd.argoproj.io/hook-delete-policy", "helm.sh/hook-delete-policy"
    )
    # Without a policy, a hook is deleted before it is created.
    is_kept = bool(policies) and policies <= {"HookFailed", "hook-failed"}
    return is_argo_hook(resource) and not is_kept


def _annotation_words(resource: Manifest, *keys: str) -> set[str]:
    values = field_values(resource.data, *(f'metadata.annotations["{key}"]' for key in keys))
    return {word.strip() for value in values for word in str(value).split(",")} - {""}
