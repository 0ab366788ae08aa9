"""Word the notes about how a rendered chart differs from a Helm release."""

from collections.abc import Sequence
from typing import Final

from pkgupdate.references.importance import important_first
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_LISTED: Final = 8


def chart_notes(
    *,
    is_deprecated: bool,
    hooks: Sequence[str],
    install_hooks: Sequence[str],
    omitted_hooks: Sequence[str],
    changed_on_upgrade: Sequence[str],
    apis: Sequence[str],
) -> list[NamedNote]:
    """Return a note for each of these properties that a chart has."""
    notes = []

    def add(name: Note, text: str) -> None:
        notes.append(NamedNote(name, printable(text)))

    if is_deprecated:
        add(Note.CHART_DEPRECATED, "this chart is deprecated")
    if hooks:
        add(Note.CHART_HOOKS, f"Helm hooks become ordinary resources: {', '.join(hooks)}")
    if install_hooks:
        add(
            Note.CHART_HOOKS,
            "hooks that Helm runs only on install are in files that kubectl skips; apply them "
            f"once to a new cluster: {_list_resources(install_hooks)}",
        )
    if changed_on_upgrade:
        add(
            Note.CHART_RENDERED_FOR_INSTALL,
            "`helm upgrade` would change or delete these, which are rendered as for an install: "
            f"{_list_resources(changed_on_upgrade)}",
        )
    if omitted_hooks:
        names = ", ".join(omitted_hooks)
        add(Note.CHART_HOOKS, f"left out hooks that Helm runs only on delete or rollback: {names}")
    if apis:
        add(
            Note.CHART_DEPENDS_ON_APIS,
            "the chart renders differently if the cluster has other APIs; name those that yours "
            f"has: {' '.join(f'--api-versions {api}' for api in apis)}",
        )
    return notes


def _list_resources(names: Sequence[str]) -> str:
    return abbreviate_names(important_first(names), most=_LISTED)
