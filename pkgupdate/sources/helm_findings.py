"""Word the warnings and notes about a chart's values and hooks."""

from collections.abc import Iterable, Iterator
from contextlib import suppress

from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import format_path
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.helm_hooks import is_teardown_hook
from pkgupdate.sources.previous_values import list_resources
from pkgupdate.sources.source import Files, UnusedValue


def dropped_value_warning(value: UnusedValue, version: str) -> MergeWarning:
    """Warn about a value that the previous chart read."""
    message = f"version {version} of the chart no longer reads this value"
    if value.successor:
        message += f"; its successor may be `{format_path(value.successor)}`"
    hint = "Move the value to its new key, and update again."
    return MergeWarning("stale-override", value.file, "", value.keys, message, hint)


def unused_value_names(values: Iterable[UnusedValue]) -> Iterator[str]:
    """Name values for a note, each with its file and the key that was probably meant."""
    for value in values:
        meant = f" (did you mean {format_path(value.successor)}?)" if value.successor else ""
        yield printable(f"{format_path(value.keys)} in {value.file}{meant}")


def edited_hook_warnings(local: Files, original: Files) -> Iterator[MergeWarning]:
    """Warn about delete and rollback hooks that are not simply removed as upstream's files."""
    unedited = {identity: part for _, identity, part in list_resources(original)}
    for file, identity, part in list_resources(local):
        if is_teardown_hook(part.text):
            with suppress(DocumentError):
                if identity in unedited and unedited[identity].document.data == part.document.data:
                    continue
            message = (
                "was edited or added locally. Helm runs this hook only on delete or rollback, "
                "but `kubectl apply` would create it at once"
            )
            yield MergeWarning("delete-hook", file, str(identity), (), message)


def upgrade_only_warnings(resources: Iterable[str], local: Files) -> Iterator[MergeWarning]:
    """Warn about what `helm upgrade` would create, such as a migration, unless local has it."""
    present = {str(identity) for _, identity, _ in list_resources(local)}
    for resource in resources:
        if resource not in present:
            message = "the chart renders this only under `.Release.IsUpgrade`, so it is left out"
            yield MergeWarning("upgrade-only", KPTFILE, resource, (), message)
