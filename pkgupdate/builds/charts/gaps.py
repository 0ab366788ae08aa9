"""Find what a render of a forked chart cannot show, apart from unknown values.

the render lacks                            the search for words stays for    an Application is
a symlink, or a dependency that is on       all templates                     `not-checked`
the check of the values schema              no template                       `not-checked`
the cluster                                 templates that ask about it       checked
the upgrade, which the old chart refuses    templates that ask about that     (never upgraded)
"""

import re
from collections.abc import Callable
from typing import Final

from pkgupdate.builds.charts.copy import ASKS_CLUSTER, ChartCopy
from pkgupdate.builds.charts.render import ASKS_FOR_UPGRADE, RenderFailure, Version, values_files
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.package.checks.helm_values import dependency_key
from pkgupdate.package.model.sources import is_below, path_in
from pkgupdate.references.fields import value_at_path
from pkgupdate.sources.helm_chart import load_values
from pkgupdate.util.file_names import VALUES_FILE
from pkgupdate.util.regex import regex

_TEST_HOOK: Final = regex(r"""helm\.sh/hook["']?:.*\btest""")
_CALLS_TPL: Final = regex(r"\btpl\s")
_CHANGES_VALUES: Final = regex(
    r'\b(?:set|unset|merge\w*|mustMerge\w*)\s+\(?[$\w.]*(?:\.Values\b|\s+"Values")'
)


def missing_parts(version: Version) -> list[str]:
    """Name the parts of a chart that its render lacks."""
    chart = version.chart
    needed = (name for name in chart.absent_dependencies if not _is_switched_off(name, version))
    parts = [f"the dependency `{name}`" for name in needed]
    # Helm reads only a chart's other files through `.Files`.
    reads_any = chart.mentions(".Files")
    links = (path for path in chart.links if reads_any or not path.endswith((".md", "LICENSE")))
    return parts + [f"the symlink `{path}`" for path in links]


def outdated_parts(old: ChartCopy, new: ChartCopy) -> list[str]:
    """Name the downloads in `charts/` if the update changes only the list of them."""
    old_subcharts, new_subcharts = (
        {path: content for path, content in chart.files.items() if is_below(path, "charts")}
        for chart in (old, new)
    )
    if new_subcharts and new_subcharts == old_subcharts and old.dependencies != new.dependencies:
        return ["the new versions of its dependencies"]
    return []


def needs_download(
    failure: RenderFailure, old: ChartCopy, new: Version, is_listed: Callable[[str], object]
) -> bool:
    """Return whether a template only lacks a helper or value that the deployer will download.

    is_listed: whether the repository has a file. An ignored archive is a download of the past.
    """
    chart = new.chart
    subchart_files = (path_in(chart.folder, n) for n in chart.files if is_below(n, "charts"))
    has_old_downloads = outdated_parts(old, chart) and not any(map(is_listed, subchart_files))
    absent = {name for name in chart.absent_dependencies if not _is_switched_off(name, new)}
    if not (absent or has_old_downloads):
        return False
    if failure.missing_helper:  # one that the chart itself had is lost
        return not old.defines(failure.missing_helper)
    keys = [dependency_key(entry) for entry in chart.dependencies]
    words = [".Subcharts", *(word for key in keys for word in (f".Values.{key}.", f'"{key}"'))]
    return not failure.is_syntax_error and any(word in failure.lines for word in words)


def skipped_checks(version: Version) -> list[str]:
    """Name the checks that the deployer makes, and the render does not."""
    if not version.release.checks_schema:
        return []
    return [f"a check of the values, since {why}" for why in version.chart.schema_obstacles[:1]]


def fully_rendered_templates(version: Version, *, lacks_upgrade: bool) -> set[str]:
    """Return the templates that give the cluster what they gave us. A render has no test hooks."""
    chart = version.chart
    templates = {name for name, text in chart.templates.items() if not _TEST_HOOK.search(text)}
    templates -= _templates_that_ask(ASKS_CLUSTER, version)
    if lacks_upgrade:
        templates -= _templates_that_ask(ASKS_FOR_UPGRADE, version)
    return templates


def _templates_that_ask(question: re.Pattern[str], version: Version) -> set[str]:
    chart = version.chart
    asking = {name for name in chart.templates if chart.may_execute(name, question)}
    if any(question.search(decode_lenient(values)) for values in values_files(version)):
        asking |= {name for name in chart.templates if chart.may_execute(name, _CALLS_TPL)}
    # All templates share `.Values`, so one of them can pass its answer on to the others.
    if any(_CHANGES_VALUES.search(chart.templates[name]) for name in asking):
        return set(chart.templates)
    return asking


def _is_switched_off(dependency: str, version: Version) -> bool:
    """Helm drops such a dependency with its values and helpers, so a render needs none of it."""
    chart, release = version
    defaults = release.defaults
    if defaults is None:
        defaults = load_values(chart.files.get(VALUES_FILE, b""))

    def is_off(entry: object) -> bool:
        # Of several paths, the first that has a value decides, and the dependency may supply one.
        path = str(value_at_path(entry, "condition") or "").partition(",")[0].strip()
        value = _overlaid_value(release.values, defaults, path.split("."))
        return bool(path) and value is False

    entries = [entry for entry in chart.dependencies if value_at_path(entry, "name") == dependency]
    return bool(entries) and all(map(is_off, entries))


def _overlaid_value(given: object, defaults: object, keys: list[str]) -> object:
    """A given null removes the default."""
    for key in keys:
        if not isinstance(given, dict):
            return None
        defaults = defaults.get(key) if isinstance(defaults, dict) else None
        given = given.get(key, defaults)
    return given
