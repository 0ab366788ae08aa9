"""Read the strings of the team's YAML and JSON as paths, whichever tool the file is for.

`removed_paths.py` has examples of the forms that a path can take.
"""

import posixpath
from collections.abc import Container, Iterator
from typing import Any, Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.builds.deployers.deployer import (
    SOURCE_REFERENCE,
    Repository,
    folder_in_repository,
    values_file_pattern,
)
from pkgupdate.builds.search.located_data import Located, embedded_documents
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.files import join_path
from pkgupdate.util.regex import regex

_PREFIX: Final = regex(r"(?:file://)?(?:\$[\w-]+/|\$\{[^{}]*\}/|\{\{[^{}]*\}\}/)*")


class StringValue(NamedTuple):
    """A string, with the keys that lead to it and the map that has each key."""

    text: Located
    keys: tuple[str, ...]
    maps: tuple[Any, ...]

    @property
    def key(self) -> str:
        """The last of the keys; empty if the string is a whole document."""
        return self.keys[-1] if self.keys else ""

    def map_above(self, *keys: str) -> Any:
        """Return the map from which these keys lead to the string, if they do."""
        return self.maps[-len(keys)] if self.keys[-len(keys) :] == keys else None


def string_values(
    data: Any, seen: set[int], keys: tuple[str, ...] = (), maps: tuple[Any, ...] = ()
) -> Iterator[StringValue]:
    """Also yield those of embedded YAML. seen: the collections that an alias may repeat."""
    if isinstance(data, Located) and (data.is_block or "\n" in data.strip()):
        yield from string_values(embedded_documents(data), set(), keys, maps)
    elif isinstance(data, Located):
        yield StringValue(data, keys, maps)
    elif data and id(data) not in seen:
        seen.add(id(data))
        if isinstance(data, dict):
            for name, child in data.items():
                yield from string_values(child, seen, (*keys, name), (*maps, data))
        else:
            for item in data:
                yield from string_values(item, seen, keys, maps)


def path_among(paths: Container[str], value: StringValue, after: Repository) -> str | None:
    """Return the one of some paths that a value means, from its file or from the root."""
    text = value.text.strip()
    if (values_file := _values_file(value)) in paths:
        return values_file
    if value.key in profiles.names("file_references", "keyed_field"):
        text = text.rpartition("=")[2]
    name = _PREFIX.sub("", text, count=1)
    nearby, from_root = join_path(posixpath.dirname(value.text.file), name), join_path("", name)
    if nearby in paths:
        return nearby
    exists_nearby = after.read(nearby) or after.has_folder(nearby)
    return from_root if from_root in paths and not exists_nearby else None


def _values_file(value: StringValue) -> str | None:
    """Argo CD looks for `valueFiles` in the source's folder, or at the root after a slash."""
    folder = value_at_path(value.map_above("helm", "valueFiles"), "path")
    chart = folder_in_repository(folder) if folder else None
    return None if chart is None else values_file_pattern(value.text, chart)


def may_be_in_repository(value: StringValue, files: TeamFiles) -> bool:
    """Return False if the fields around a path show that it is in a different repository."""
    source = source_of(value)
    flux_source = value_at_path(source, "sourceRef")
    if flux_source and not _may_be_own_source(value.text.file, flux_source, files):
        return False
    return files.is_own_url(value_at_path(source, "repoURL"))


def source_of(value: StringValue) -> Any:
    """Return the map that says which repository a path is in."""
    if reference := SOURCE_REFERENCE.match(value.text):
        sources = field_values(value.map_above("sources", "helm", "valueFiles"), "sources.*")
        return next((s for s in sources if value_at_path(s, "ref") == reference[1]), None)
    if _values_file(value):
        return value.map_above("helm", "valueFiles")
    return (
        value.map_above("directories", "path")  # an ApplicationSet's Git generator
        or value.map_above("files", "path")
        or value.map_above("path")
        or value.map_above("chart")
        or value.map_above("valuesFiles")
    )


def _may_be_own_source(file: str, reference: Any, files: TeamFiles) -> bool:
    """A patch or a chart's values may leave out the kind, and a template may fill it in."""
    kind = value_at_path(reference, "kind")
    if kind == "GitRepository":
        return files.is_own_flux_source(file, reference)
    return kind not in ("OCIRepository", "HelmRepository", "Bucket")
