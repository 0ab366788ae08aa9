"""The text of a built resource that Flux substitutes: where it is, and how to show or keep it."""

from collections import Counter
from collections.abc import Iterable, Sequence, Set
from functools import lru_cache
from typing import Final

from pkgupdate.builds.deployers.envsubst import Use, UseKind, find_uses
from pkgupdate.field_paths import Path
from pkgupdate.references.fields import find_fields
from pkgupdate.references.index import Manifest, labels_at_path
from pkgupdate.secrets.documents import hide_secrets, secret_locations

CHECK: Final = "flux-substitution"
_SWITCH: Final = "kustomize.toolkit.fluxcd.io/substitute"


@lru_cache(maxsize=4096)
def uses_in(resource: Manifest) -> Sequence[Use]:
    """Flux substitutes in the text of a resource, as kustomize prints it."""
    if "$" not in resource.text or disables_substitution(resource):
        return ()
    uses = find_uses(resource.text)
    # A CRD with a pod template has `$$(VAR_NAME)` in the description of every `env`.
    if resource.kind == "CustomResourceDefinition":
        return [use for use in uses if use.kind is not UseKind.DOLLARS]
    return uses


def disables_substitution(resource: Manifest) -> bool:
    """Return whether a label or annotation makes Flux skip a resource."""
    if _SWITCH not in resource.text:
        return False
    fields = ("metadata.labels", "metadata.annotations")
    return any((_SWITCH, "disabled") in labels_at_path(resource.data, field) for field in fields)


def names_in(resources: Iterable[Manifest]) -> set[str]:
    """Return the variables that some resources use."""
    uses = (use for resource in resources for use in uses_in(resource))
    return {use.text for use in uses if use.is_variable}


def needs_substitution(resource: Manifest, defined: Set[str]) -> bool:
    """Return whether the annotation would break a resource, since it uses a defined name.

    Otherwise it is the better remedy. An escape collides whenever upstream edits that line.
    """
    return not defined.isdisjoint(names_in([resource]))


def annotation_for(resources: Iterable[Manifest]) -> str:
    """Return the end of the advice to annotate. Flux would then deploy an escape as it is."""
    annotation = f"`{_SWITCH}: disabled`"
    if any("$${" in resource.text for resource in resources):
        return f"{annotation}, and undo any `$${{NAME}}` that was written for Flux"
    return annotation


def quote(resource: Manifest, path: Path, use: Use) -> str | None:
    """Return a use as a report shows it, or None if it may be secret. A password can have `${`."""
    text = use.excerpt
    value = _strings(resource).get(path)
    if use.is_variable and value == text:
        return f"`{text}`"
    shown = hide_secrets(value or use.text, path, secret_locations([resource.data]))
    is_hidden = resource.kind == "Secret" or use.text not in shown
    return None if is_hidden else f"`{text}`"


def counts_by_field(resource: Manifest, use: Use) -> Counter[Path]:
    """Return the fields that have a use."""
    counts: Counter[Path] = Counter()
    for path, value in _strings(resource).items():
        counts[path] = sum(other.text == use.text for other in find_uses(value))
    return +counts


@lru_cache(maxsize=16)
def _strings(resource: Manifest) -> dict[Path, str]:
    fields = find_fields(resource.data, "**.*")
    return {path: value for path, value in fields if isinstance(value, str) and "$" in value}
