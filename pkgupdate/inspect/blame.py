"""Report the origin of each value in a package as text, JSON or Markdown."""

import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final, NamedTuple

from pkgupdate.advice import command
from pkgupdate.document.values import to_plain
from pkgupdate.errors import PackageError
from pkgupdate.field_paths import covers_path, format_path
from pkgupdate.inspect.blame_files import (
    Committed,
    format_commit_lines,
    history_notes,
    short_commit_id,
)
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.merge.policy import Target
from pkgupdate.planning.local_masks import local_masks
from pkgupdate.planning.origins import PackageOrigins, open_origins
from pkgupdate.planning.packages import convert_read_errors, open_package
from pkgupdate.planning.tracking.own_view import view_without_upstream
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.update_options import RunOptions
from pkgupdate.provenance.lookup import Line
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.report.decision_json import commit_json
from pkgupdate.report.display import Style, one_line, unstyled
from pkgupdate.report.markdown import escape, inline_code, table_lines
from pkgupdate.report.masked import masked_copy
from pkgupdate.report.message import VALUE_WIDTH, join_location, path_text, source_text
from pkgupdate.secrets.documents import hide_secrets, secret_locations_of_kind
from pkgupdate.secrets.masks import Masks
from pkgupdate.secrets.own_words import IsOwn, derived_from, field_of, hide_in_value
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.table import did_you_mean
from pkgupdate.util.listing import limit_length

KIND: Final = "PackageBlame"


class BlamedValue(NamedTuple):
    """One value with secrets masked. upstream: the upstream commit that set it, with `--deep`."""

    line: Line
    upstream: Origin | None = None
    function: str = ""
    """The recorded functions that wrote it, locally or upstream."""

    @property
    def local_origin(self) -> Origin:
        """The origin in the local history."""
        return self.line.origin


@dataclass(frozen=True, slots=True)
class Blame:
    """The requested values, in file order.

    oldest: the boundary commit of a shallow clone, or empty.
    unknown: upstream versions that can no longer be fetched; their values count as local.
    own_words: see `Masks`.
    """

    package: LocalPackage
    values: list[BlamedValue]
    oldest: str = ""
    unknown: tuple[str, ...] = ()
    own_words: frozenset[str] = field(default=frozenset(), repr=False)

    @property
    def is_complete(self) -> bool:
        """Whether all history was available, so that the result can be cached."""
        return not self.oldest and not self.unknown


def blame_package(
    root: Path, run: RunOptions, target: Target | None = None, *, deep: bool = False
) -> Blame:
    """Determine the origin of each value in a package.

    target: limits the values. deep: also trace upstream values through upstream's history.

    Raises PackageError (`kptfile-missing`, `not-a-repository`, `history-unreadable`,
    `nothing-there`, …) and, with `deep`, UpstreamError.
    """
    package = open_package(root)
    with open_origins(root, run) as origins, convert_read_errors(root):
        if target and target.path:  # the colon may be part of a name: ClusterRole/system:auth
            resource = Target(f"{target.resource}:{format_path(target.path)}")
            target = resource if any(origins.local.blame_lines(resource.names)) else target
        owner = package.ownership.including(view_without_upstream(package).shared)
        found = [
            _blame_value(line, origins, deep=deep)
            for line in (
                origins.local.blame_lines(target.names) if target else origins.local.blame_lines()
            )
            if owner.owns(line.file)
            if target is None or covers_path(target.path, line.path)
        ]
        if target and not found:
            raise _no_match_error(root, target, origins.local.blame_lines())
        masks = local_masks(package.checkout)
        return Blame(
            package,
            [value._replace(line=_without_private_values(value.line, masks)) for value in found],
            origins.local.shallow_boundary_commit,
            tuple(origins.local.unavailable_versions),
            masks.own_words,
        )


def _blame_value(line: Line, origins: PackageOrigins, *, deep: bool) -> BlamedValue:
    upstream = origins.upstream_origin(line) if deep else None
    return BlamedValue(_mask_secret(line), upstream, origins.writing_functions(line, upstream))


def _format_source(value: BlamedValue) -> str:
    return f"{source_text(value.local_origin)} {printable(value.function)}".rstrip()


def render_blame(blame: Blame, *, style: Style = unstyled) -> str:
    """Format the values by resource with their source and commit, then list the commits."""
    heads = [(_format_source(value), *_commit_ids(value)) for value in blame.values]
    widths = [max(map(len, column)) for column in zip(*heads, strict=True) if any(column)]
    lines: list[str] = []
    before = None
    for value, cells in zip(blame.values, heads, strict=True):
        if (subject := value.line[:2]) != before:
            name = " ".join(printable(part) for part in subject if part)
            if lines:
                lines.append("")
            lines.append(style(name, "title"))
            before = subject
        head = "  ".join(cell.ljust(width) for cell, width in zip(cells, widths, strict=False))
        lines.append(f"  {style(head, value.local_origin.source)}  {_format_path_and_value(value)}")
    lines += format_commit_lines(
        "Commits", _distinct_commits(value.local_origin for value in blame.values), style
    )
    theirs = _distinct_commits(value.upstream for value in blame.values if value.upstream)
    lines += format_commit_lines("Upstream's commits", theirs, style)
    notes = history_notes(blame.oldest, blame.unknown)
    lines += (line for note in notes for line in ("", f"note: {note}"))
    return "\n".join(lines) + "\n"


def render_blame_markdown(blame: Blame) -> str:
    """Format the values as a Markdown table."""
    is_given = derived_from(blame.own_words)
    head = ("where", "value", "source", "commit", "author", "since", "subject")
    rows = (
        (
            inline_code(join_location(*value.line[:3])),
            inline_code(_format_value(_without_own_words(value, is_given))),
            escape(_format_source(value)),
            f"`{_short_commit_id(who)}`" if who.commit else "",
            escape(who.author),
            who.time[:10],
            escape(who.subject),
        )
        for value in blame.values
        for who in [value.upstream or value.local_origin]
    )
    blocks = ["\n".join(table_lines(head, rows))]
    blocks += (f"> **Note:** {escape(note)}" for note in history_notes(blame.oldest, blame.unknown))
    return "\n\n".join(blocks) + "\n"


def _without_own_words(value: BlamedValue, is_given: IsOwn) -> BlamedValue:
    """Markdown gets posted, so the rule of `report/posted.py` applies."""
    line = value.line
    is_upstreams = line.origin.source is ValueSource.UPSTREAM

    def is_own(word: str) -> bool:
        return not is_upstreams or is_given(word)

    shown = hide_in_value(line.value, is_own, field_of(line.path))
    return value._replace(line=line._replace(value=shown))


def render_blame_json(blame: Blame) -> str:
    """Format the values as JSON, with commit subjects unescaped."""
    data = {
        "apiVersion": API_VERSION,
        "kind": KIND,
        "package": {"name": blame.package.name, "directory": str(blame.package.root)},
        "values": [_value_json(value) for value in blame.values],
        "historyEnds": blame.oldest or None,
        "unknownVersions": list(blame.unknown),
    }
    return json.dumps(data, indent=2) + "\n"


def _value_json(value: BlamedValue) -> dict[str, Any]:
    origin, upstream = value.local_origin, value.upstream
    return {
        "file": value.line.file,
        "resource": value.line.resource,
        "path": path_text(value.line.path),
        "value": to_plain(value.line.value, as_written=True),
        "source": origin.source.value,
        "commit": commit_json(origin),
        "upstream": {"ref": origin.ref, "commit": origin.upstream_commit}
        if origin.source is ValueSource.UPSTREAM
        else None,
        "upstreamCommit": commit_json(upstream) if upstream else None,
    } | ({"function": value.function} if value.function else {})


def _no_match_error(root: Path, target: Target, lines: Iterable[Line]) -> PackageError:
    lines = list(lines)
    paths = [path_text(line.path) for line in lines if target.names(line.resource, line.file)]
    wanted, names = (
        (format_path(target.path), paths)
        if paths
        else (target.resource, [line.resource or line.file for line in lines])
    )
    path = f" with the field {format_path(target.path)}" if target.path else ""
    return PackageError(
        "nothing-there",
        f"{root} has no resource or file {printable(target.resource)}{path}",
        hint=printable(did_you_mean(wanted, tuple(dict.fromkeys(names))))
        or f"`{command('tree', root)}` lists the resources; * is a wildcard",
    )


def _without_private_values(line: Line, masks: Masks) -> Line:
    if line.file in masks.secret_files:
        line = _mask_secret(line._replace(is_secret=True))
    resource, path, value = masked_copy((line.resource, line.path, line.value), masks)
    return line._replace(resource=resource, path=path, value=value)


def _mask_secret(line: Line) -> Line:
    """Mask a secret value."""
    place = (("data",), secret_locations_of_kind("Secret")) if line.is_secret else (line.path[-2:],)
    value = hide_secrets(line.value, *place)
    return line if value is line.value else line._replace(value=value)


def _commit_ids(value: BlamedValue) -> tuple[str, str]:
    return _short_commit_id(value.local_origin), _short_commit_id(
        value.upstream
    ) if value.upstream else ""


def _short_commit_id(origin: Origin) -> str:
    return short_commit_id(origin.commit, is_oldest=origin.is_oldest)


def _distinct_commits(origins: Iterable[Origin]) -> Iterator[Committed]:
    for origin in dict.fromkeys(origins):
        if origin.commit:
            yield Committed(_short_commit_id(origin), origin.time, origin.author, origin.subject)


def _format_value(value: BlamedValue) -> str:
    return one_line(value.line.value, VALUE_WIDTH) if value.line.path else "(whole file)"


def _format_path_and_value(value: BlamedValue) -> str:
    path = limit_length(path_text(value.line.path))
    return f"{printable(path)}: {_format_value(value)}" if path else _format_value(value)
