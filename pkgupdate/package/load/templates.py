"""Present local templates as YAML, if the files that they were copied from are not templates."""

from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING

from pkgupdate.document.stream import Stream
from pkgupdate.document.template_tags import without_template_suffix
from pkgupdate.package.changes import Stats
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import PackageVersion, PackageVersions, new_path
from pkgupdate.package.tree import Tree

if TYPE_CHECKING:
    from pkgupdate.document.template import Template


class LocalVersion(PackageVersion):
    """The local package. `text` returns a template's YAML, while `read` and `state` stay as is.

    templates: the templates that were read as YAML. `assemble/templates.py` restores them.
    """

    def __init__(self, tree: Tree, stats: Stats, upstreams: Sequence[PackageVersion] = ()) -> None:
        super().__init__(tree, stats)
        self._upstreams = upstreams
        self._seen: set[str] = set()
        self.templates: dict[str, Template] = {}

    def text(self, path: str) -> str | None:
        """Return a file's text, or None if it is absent or binary."""
        text = super().text(path)
        if text and path not in self._seen:
            self._seen.add(path)
            if template := self._parse_template(path, text):
                self.templates[path] = template
                self.replace_text(path, text := template.yaml)
        return text

    def file_type(self, path: str) -> Route:
        """Classify a file by its name or, if that ends like a template's, by its content."""
        if without_template_suffix(path) != path and self.text(path) and path in self.templates:
            return Route.RESOURCES
        return file_type(path)

    def read_as_text(self, path: str) -> None:
        """Stop presenting a template as YAML."""
        self._seen.add(path)
        if template := self.templates.pop(path, None):
            self.replace_text(path, template.source)

    @cached_property
    def _template_is_missing_locally(self) -> bool:
        from pkgupdate.document.template import is_template

        original = self._upstreams[0]
        missing = (p for p in original.paths - self.paths if _is_yaml_name(p))
        return any(is_template(original.text(path) or "") for path in missing)

    def _parse_template(self, path: str, text: str) -> Template | None:
        stem, entry = without_template_suffix(path), self.entry(path)
        is_yaml = _is_yaml_name(path)
        has_tags = "{{" in text or "{%" in text or "{#" in text
        if not ((is_yaml and has_tags) or stem != path) or not (entry and entry.kind.is_file):
            return None
        if any(version.entry(path) == entry for version in self._upstreams[:1]):
            return None
        from pkgupdate.document.template import is_template, read_template

        copied = (version.text(name) or "" for version in self._upstreams for name in {path, stem})
        if (stem == path and not is_template(text)) or any(map(is_template, copied)):
            return None
        if (
            self._upstreams
            and path not in self._upstreams[0].paths
            and self._template_is_missing_locally
        ):
            return None  # this file may be that template under a new name
        template = read_template(text)
        return template if template and _has_distinct_resources(template, is_yaml) else None


def _has_distinct_resources(template: Template, may_have_none: bool) -> bool:
    """Return whether resources can be matched. Two conditions may each hold a version of one."""
    found = [*filter(None, map(document_identity, Stream(template.yaml).parts))]
    return len({*found}) == len(found) if found else may_have_none


def templates_replacing_yaml(
    sources: PackageVersions, folders: Mapping[str, str]
) -> dict[str, str]:
    """Map YAML files to the local templates that replaced them: `web.yaml` to `web.yml.j2`.

    folders: the directories that local renamed.
    """
    original, upstream, local = sources
    templates = {
        _without_yaml_suffix(without_template_suffix(path)): path
        for path in sorted(local.paths - original.paths - upstream.paths)
        if without_template_suffix(path) != path
    }
    return {
        path: template
        for path in sorted(original.paths - local.paths if templates else ())
        if file_type(path) is Route.RESOURCES and new_path(path, folders) not in local.paths
        if (template := templates.pop(_without_yaml_suffix(new_path(path, folders)), None))
    }


def _is_yaml_name(path: str) -> bool:
    return file_type(without_template_suffix(path)) is Route.RESOURCES


def _without_yaml_suffix(path: str) -> str:
    return path.removesuffix(".yaml").removesuffix(".yml")
