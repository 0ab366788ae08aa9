"""Treat a template as one file, also if a side deletes or renames it.

Its documents mean nothing alone, since `---` may lie between `{{ if }}` and `{{ end }}`.

    original            one side                   the other side   result
    web.yml             deletes it                 edits it         the entire file collides
    web.yml             renames it to web.yaml     edits it         merged by line in web.yaml
    web.yaml.template   renames it to shop.yaml    edits it         merged by line in shop.yaml
"""

from collections.abc import Iterable, Mapping, Sequence, Set
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from pkgupdate.document.template_tags import without_template_suffix
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.model.file_types import NotMergeable, Reason, Route, why_file_is_template
from pkgupdate.util.file_names import YAML_SUFFIXES

if TYPE_CHECKING:
    from pkgupdate.merge.sides import Sides
    from pkgupdate.package.load.resource import Resource
    from pkgupdate.package.load.stage import Loaded
    from pkgupdate.package.model.sources import PackageVersion


def refuse_split_templates(
    loaded: Loaded,
    paths: Iterable[str],
    units: Sequence[Sides[Resource | None]],
    renames: Sequence[Mapping[str, str]],
) -> None:
    """Raise NotMergeable for the templates among these files, and for their new names."""
    reasons = {}
    for path in paths:
        reason = _why_template(loaded.sources, path)
        if reason and not _has_become_manifests(loaded, path, units):
            reasons[path] = reason
            for new_paths in renames:
                reasons[new_paths.get(path, path)] = reason
    if reasons:
        raise NotMergeable(reasons)


def may_hold_yaml(path: str) -> bool:
    """Judge a file by its name.

    >>> [may_hold_yaml(path) for path in ("a.yml", "a.yaml.sed", "a.tpl", "README.md")]
    [True, True, True, False]
    """
    has_yaml_suffix = any(suffix in YAML_SUFFIXES for suffix in PurePosixPath(path).suffixes)
    return has_yaml_suffix or without_template_suffix(path) != path


def unexplained_yaml_files(loaded: Loaded, side: PackageVersion, added: Set[str]) -> list[str]:
    """Return the new YAML files that are templates, or have no resource of the original's YAML."""
    files = sorted(path for path in added if loaded.file_type(path) is Route.RESOURCES)
    if not files:
        return []
    originals = loaded.finder.original_resources()
    known = {old.identity for old in originals if old.path not in loaded.as_text} - {None}

    def is_unexplained(path: str) -> bool:
        documents = file_documents(side, path)
        return all(known.isdisjoint((new.identity, new.fetched_identity)) for new in documents)

    return [path for path in files if _why_template([side], path) or is_unexplained(path)]


def may_be_copy(original: PackageVersion, template: str, side: PackageVersion, path: str) -> bool:
    """Any two Deployments share half of their lines, so a manifest must keep a name too."""
    names = resource_names(side, path)
    if not names or _why_template([side], path):
        return True
    return not names.isdisjoint(resource_names(original, template))


def resource_names(version: PackageVersion, path: str) -> set[tuple[str, str]]:
    """Return the kinds and names in a file. A template often leaves the namespace open."""
    named = (resource.identity for resource in file_documents(version, path) if resource.is_named)
    return {(identity.kind, identity.name) for identity in named if identity}


def _has_become_manifests(
    loaded: Loaded, path: str, units: Iterable[Sides[Resource | None]]
) -> bool:
    """Return whether the team moved documents of a file to plain YAML, and deleted the rest."""
    local = loaded.sources.local
    new_paths = {new.path for old, _, new in units if old and new and old.path == path}
    return (
        bool(new_paths)
        and path not in local.paths
        and not any(_why_template([local], new) for new in new_paths)
    )


def _why_template(versions: Iterable[PackageVersion], path: str) -> Reason | None:
    return why_file_is_template(r.part for side in versions for r in file_documents(side, path))
