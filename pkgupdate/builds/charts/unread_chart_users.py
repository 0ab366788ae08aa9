"""Find the files that may install a chart, but whose values `user_search.py` cannot read.

a file of the team has                                          it is
a HelmRelease or Application in plain YAML or JSON              read, and so not listed here
the same in a template, or inside another resource              listed
a HelmRelease with `chart: ${CHART}`                            listed
`chart: ./app`, as in a helmfile                                listed
the label `chart: app`, or `path: app` without a `repoURL`      only a mention
"""

import posixpath
from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Final

from pkgupdate import profiles
from pkgupdate.builds.deployers.deployer import ANY_TEXT, Repository, folder_in_repository
from pkgupdate.builds.search.named_paths import (
    StringValue,
    may_be_in_repository,
    path_among,
    source_of,
    string_values,
)
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.document.template import is_template
from pkgupdate.package.model.sources import ancestors, is_below, path_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.util.file_names import CHART_FILE

_FLUX_KINDS: Final = ("HelmRelease", "HelmChart")
_ARGO_KINDS: Final = ("Application", "ApplicationSet")
_PATCH_KEYS: Final = frozenset({"patches", "patchesStrategicMerge"})


def files_of_unread_users(files: TeamFiles, chart: str) -> Iterator[str]:
    """Yield each such file for the chart in a folder."""
    for file in _files_to_search(files, chart):
        values = string_values(files.documents(file), set())
        uses = (value for value in values if _may_install(value, chart, files))
        if not all(_is_read(value, files) for value in uses):
            yield file


def _files_to_search(files: TeamFiles, chart: str) -> Iterator[str]:
    """Choose by words, since parsing a whole repository takes long."""
    helmfiles = [(path, files.text(path)) for path in files.paths if path.endswith(".gotmpl")]
    for path, text in (*files.yaml_texts(with_any_json=True), *helmfiles):
        has_source = "sourceRef" in text or "repoURL" in text
        has_name = posixpath.basename(chart) in text
        has_variable = "${" in text or "{{" in text
        is_wanted = (has_name or has_variable) if has_source else (has_name and "chart" in text)
        if is_wanted and not files.is_from_upstream(path):
            yield path


def _may_install(value: StringValue, chart: str, files: TeamFiles) -> bool:
    if value.key not in ("chart", "path"):
        return False
    source = source_of(value)
    source_field = "sourceRef" if value.key == "chart" else "repoURL"
    if field_values(source, source_field):
        pattern = folder_in_repository(value.text)
        is_chart = pattern is not None and fnmatchcase(chart, pattern)
        return is_chart and may_be_in_repository(value, files)
    is_label = not set(value.keys).isdisjoint(profiles.names("file_references", "data_field"))
    is_path = "/" in value.text or value.map_above("releases", "chart") is not None
    if value.key != "chart" or is_label or not is_path:
        return False
    repository = Repository(files.paths, files.update.after)
    return path_among({chart}, value, repository) is not None


def _is_read(value: StringValue, files: TeamFiles) -> bool:
    kind = value_at_path(value.maps[0], "kind")
    is_patch = not _PATCH_KEYS.isdisjoint(value.keys)
    if not (is_patch or kind in (*_FLUX_KINDS, *_ARGO_KINDS)):
        return False
    # Only for Argo CD does a path with a variable give a user.
    if kind not in _ARGO_KINDS and ANY_TEXT in (folder_in_repository(value.text) or ""):
        return False
    return _is_plain_yaml(value.text.file, files)


def _is_plain_yaml(file: str, files: TeamFiles) -> bool:
    if file.endswith(".gotmpl"):
        return False
    for folder in ("", *ancestors(file)):
        is_in_templates = is_below(file, path_in(folder, "templates"))
        if is_in_templates and files.followed(path_in(folder, CHART_FILE)):
            return False
    return not is_template(files.text(file))
