"""Report a template that counts as deleted, although the team moved it into a different file.

The merge follows a template only to a file that is mostly that template. Upstream changes
`service.yaml`, which the team no longer has:

    the team                                              the finding
    joined it with other templates in `all.yaml`          `all.yaml` did not get the change
    appended it to `deployment.yaml`                      `deployment.yaml` did not get the change
    copied its twin `service-metrics.yaml` to a new file  none: that lacks the lines that differ
    only deleted it                                       none
"""

from collections.abc import Iterator
from itertools import product

from pkgupdate.document.template import is_template
from pkgupdate.matching.scores import Features
from pkgupdate.matching.thresholds import JOINED_LINES, MAJORITY
from pkgupdate.merge.decisions import Place
from pkgupdate.package.checks.context import CheckContext, Finding
from pkgupdate.package.checks.files import copies_of_templates, locally_deleted_files
from pkgupdate.package.match.template_files import may_be_copy, may_hold_yaml
from pkgupdate.package.model.sources import PackageVersion, has_same_lines
from pkgupdate.package.similarity import line_features


def joined_templates(ctx: CheckContext) -> Iterator[Finding]:
    """Name each local file that has gained the lines of a template which upstream changed."""
    original, upstream, local = ctx.sources
    deleted_yaml = sorted(filter(may_hold_yaml, locally_deleted_files(ctx)))
    templates = [path for path in deleted_yaml if is_template(_text(original, path))]
    gained = _gained_lines(original, local) if templates else {}
    reported = {file for detector, file in ctx.reported if detector is copies_of_templates}
    for template, path in product(templates, sorted(gained.keys() - reported)):
        is_joined = _contains(gained[path], original, template)
        if not (is_joined and may_be_copy(original, template, local, path)):
            continue
        old, new = _text(original, template).strip(), _text(upstream, template).strip()
        if not _has_new_version(_text(local, path), old, new):
            message = f"this file contains {template}, but did not get upstream's change to it"
            yield Finding(Place(path), message)


def _contains(gained: Features, original: PackageVersion, template: str) -> bool:
    lines = _lines(original, template)
    missing = lines - gained
    if not missing:
        return bool(lines)
    if missing.total() > (1 - JOINED_LINES) * lines.total():
        return False
    own_lines = _lines_of_no_other_file(original, template)
    return (own_lines & gained).total() > MAJORITY * own_lines.total()


def _has_new_version(joined: str, old: str, new: str) -> bool:
    """If upstream only cut lines from the start or the end, the old version contains the new."""
    has_cut_lines = new in old and old in joined
    return new in joined and not has_cut_lines


def _gained_lines(original: PackageVersion, local: PackageVersion) -> dict[str, Features]:
    gained = {}
    for path in filter(may_hold_yaml, local.paths):
        if not has_same_lines(original, local, path):
            gained[path] = _lines(local, path) - _lines(original, path)
    return gained


def _lines_of_no_other_file(version: PackageVersion, template: str) -> Features:
    """A chart's templates have much in common, which does not show which one a file contains."""
    own_lines = _lines(version, template)
    for path in filter(may_hold_yaml, version.paths - {template}):
        for line in _lines(version, path):
            own_lines.pop(line, None)
    return own_lines


def _lines(version: PackageVersion, path: str) -> Features:
    return line_features(_text(version, path))


def _text(version: PackageVersion, path: str) -> str:
    return (version.text(path) or "").replace("\r\n", "\n")
