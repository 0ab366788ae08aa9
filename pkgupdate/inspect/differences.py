"""Format the differences between versions of a package as text, Markdown or JSON."""

import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.advice import command
from pkgupdate.document.values import MISSING, MaybeValue, Missing, to_plain
from pkgupdate.field_paths import Foreign
from pkgupdate.inspect.layout_differences import separate_layout
from pkgupdate.merge.decisions import WHOLES, Decision, Subject
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.comparison import Difference
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import FileKind, FileState, Tree
from pkgupdate.planning.customizing.package_rules import applied_rules
from pkgupdate.planning.origins import attach_origin, provenance_if_available
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.report.brief import CHANGED, as_multiline_texts, text_changes
from pkgupdate.report.collided import ComparedValues, value_lines
from pkgupdate.report.display import (
    WIDTH,
    Style,
    count,
    cut_around_difference,
    unstyled,
    without_common_lines,
)
from pkgupdate.report.markdown import escape, inline_code, table_lines
from pkgupdate.report.masked import masked_copy
from pkgupdate.report.message import (
    VALUE_WIDTH,
    change_text,
    format_location,
    format_value,
    origin_text,
    path_text,
)
from pkgupdate.report.report import redact_decision
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.masks import Masks
from pkgupdate.secrets.own_words import derived_from, field_of, hide_in_value, words_of
from pkgupdate.secrets.printable import printable, redact

if TYPE_CHECKING:
    from pkgupdate.inspect.compared_versions import ComparedVersions, DiffType, Side
    from pkgupdate.provenance.lookup import Provenance

KIND: Final = "PackageDiff"
_COMMIT = 7
_SIGNS = {"added": "+", "deleted": "-", "changed": "~", "moved": ">"}
_COLORS = {"added": "A", "deleted": "D", "changed": "M", "moved": "M"}


def dropped_upstream_changes(sides: Sides[Tree]) -> list[Difference]:
    """Return the upstream changes that `--keep-local` would drop."""
    merge = merge_trees(sides, policy=Policy(rules=(KEEP_LOCAL,)))
    return [
        Difference(decision._replace(edits=()), decision.original, decision.upstream)
        for decision in merge.decisions
        if decision.ruling
    ]


def masked_differences(found: Iterable[Difference], masks: Masks) -> list[Difference]:
    """Return the differences without these private values, for a renderer."""
    masked = []
    for difference in found:
        place, values = difference.place, (difference.before, difference.after)
        if place.file in masks.secret_files:
            place = place.as_secret
        masked.append(Difference(*masked_copy((place, *values), masks)))
    return masked


def attach_commit_origins(root: Path, found: Sequence[Difference]) -> list[Difference]:
    """Attach the responsible commit to each local change, if the history is available."""
    provenance = found and provenance_if_available(
        root, {difference.place.file for difference in found}
    )
    return [
        _attach_commit_origin(difference, provenance) if provenance else difference
        for difference in found
    ]


def _attach_commit_origin(difference: Difference, provenance: Provenance) -> Difference:
    place, after = difference.place, difference.after
    # A local-only list item is identified by its local index.
    path = tuple(s.position if isinstance(s, Foreign) else s for s in place.path)
    is_value = place.subject is Subject.VALUE
    value = after if is_value and not isinstance(after, Missing) else None
    origin = provenance.field_origin(place.file, place.resource, path, value)
    return replace(difference, place=attach_origin(place, origin))


def file_changes(before: Tree, after: Tree) -> Iterator[FileChange]:
    """Yield the files whose bytes differ, sorted by path."""
    for path in sorted({*before.entries, *after.entries}):
        old, new = (_file_state(tree, path) for tree in (before, after))
        if old != new:
            yield FileChange(path, old, new)


class Extent(NamedTuple):
    """The number of differing resources, non-KRM files, and fields in both."""

    resources: int
    files: int
    paths: int


def count_differences(found: Iterable[Difference]) -> Extent:
    """Count the differences."""
    keys = {d.key for d in found}
    places = {(file, resource) for file, resource, _, _ in keys}
    resources = sum(1 for _, resource in places if resource)
    return Extent(resources, len(places) - resources, len(keys))


def _file_state(tree: Tree, path: str) -> FileState | None:
    entry = tree.entries.get(path)
    if entry is None:
        return None
    is_submodule = entry.kind is FileKind.SUBMODULE
    return FileState.whole(entry.kind, entry.oid.encode() if is_submodule else tree.read(path))


Found = Mapping["tuple[Side, Side]", Sequence[Difference]]
"""The differences of each pair of versions that was compared."""


def render_text(
    versions: ComparedVersions, kind: DiffType, found: Found, *, style: Style = unstyled
) -> str:
    """Format one line per difference, grouped by file and resource."""
    lines = [style(comparison_title(versions, kind), "title"), ""]
    if rules := _rule_lines(versions):
        lines += [style("Rules (not listed as differences)", "title")]
        lines += [*(f"  {rule}" for rule in rules), ""]
    if len(found) == 1:
        (pair,) = found
        lines += _render_two_way(found[pair], style)
    else:
        lines += _render_three_way(found, style)
    lines += (_not_compared_note(directory, versions) for directory in versions.left_out)
    lines.append(style(_summary_line(found), "title"))
    return "\n".join(lines) + "\n"


def render_stat(
    versions: ComparedVersions, kind: DiffType, found: Found, *, style: Style = unstyled
) -> str:
    """Count the differences in each file, like `git diff --stat`."""
    lines = [style(comparison_title(versions, kind), "title"), ""]
    for (_, side), differences in found.items():
        files: dict[str, Counter[str]] = {}
        for difference in differences:
            files.setdefault(printable(difference.place.file), Counter())[
                difference.change_type
            ] += 1
        if not files:
            continue
        if len(found) > 1:
            lines.append(style(side, "title"))
        width = max(map(len, files))
        for file, counts in sorted(files.items()):
            parts = (style(f"{counts[c]} {c}", color) for c, color in _COLORS.items() if counts[c])
            lines.append(f"  {file:{width}} | {', '.join(parts)}")
        lines.append("")
    lines += (_not_compared_note(directory, versions) for directory in versions.left_out)
    lines.append(style(_summary_line(found), "title"))
    return "\n".join(lines) + "\n"


def render_markdown(versions: ComparedVersions, kind: DiffType, found: Found) -> str:
    """Format the changes made on both sides, then one table per comparison."""
    blocks = [[f"## {escape(comparison_title(versions, kind))}"], [_summary_line(found)]]
    if rules := _rule_lines(versions):
        blocks += [["### Rules"], [f"- {inline_code(rule)}" for rule in rules]]
    if len(found) > 1:
        upstream, local = found.values()
        theirs = {d.key for d in upstream}
        both = [d for d in local if d.key in theirs]
        if both:
            blocks.append([f"### ⚠ {count(len(both), 'change')} on both sides"])
            blocks.append([f"- {inline_code(format_location(d.place))}" for d in both])
    for (_, changed), differences in _without_own_words(found, versions.masks).items():
        if differences:
            blocks += [[f"### {changed.capitalize()}"]] if len(found) > 1 else []
            blocks.append(list(table_lines(("", "where", "what"), map(_table_cells, differences))))
    blocks += [
        [f"> **Note:** {escape(_not_compared_note(d, versions))}"] for d in versions.left_out
    ]
    return "\n\n".join("\n".join(block) for block in blocks) + "\n"


def _without_own_words(found: Found, masks: Masks) -> Found:
    """Markdown gets posted, so the rule of `report/posted.py` applies."""
    published: set[str] = set()
    for (_, changed), differences in found.items():
        for difference in differences:
            published.update(words_of(difference.before))
            if changed != "local":
                published.update(words_of(difference.after))
    is_given = derived_from(masks.own_words)

    def is_own(word: str) -> bool:
        return word not in published or is_given(word)

    def posted(difference: Difference, *, is_local: bool) -> Difference:
        if difference.place.is_whole or difference.place.subject is Subject.MODE:
            return difference
        # The other masks come first: they recognize a secret by the words around it.
        place, old, new = _redact_difference(difference)
        before, after = (hide_in_value(value, is_own, field_of(place.path)) for value in (old, new))
        if is_local and place.file in masks.files:  # its own keys may be private too
            after = after if after is MISSING else HIDDEN
            if before is MISSING:
                place = place._replace(path=(), names=(), text=None, note="")
        return Difference(place, before, after)

    return {
        pair: [posted(difference, is_local=pair[1] == "local") for difference in differences]
        for pair, differences in found.items()
    }


def _table_cells(difference: Difference) -> tuple[str, str, str]:
    description = "<br>".join(
        escape(what.removeprefix(":").strip()) for what in _describe_change(difference)
    )
    return (
        escape(_SIGNS[difference.change_type]),
        inline_code(format_location(difference.place)),
        description,
    )


def render_json(versions: ComparedVersions, kind: DiffType, found: Found) -> str:
    """Format the differences as JSON."""
    follows = versions.package.kptfile.require_upstream()
    target = versions.target
    data = {
        "apiVersion": API_VERSION,
        "kind": KIND,
        "diffType": kind.value,
        "package": {
            "name": versions.package.name,
            "directory": str(versions.package.root),
            "repo": redact(follows.repo),
            "upstreamDirectory": follows.directory,
        },
        "original": {"ref": versions.ref, "commit": versions.commit},
        "upstream": {"ref": target.ref, "commit": target.commit} if target else None,
        "differences": list(_three_way_json(found) if len(found) > 1 else _two_way_json(found)),
        "leftOut": versions.left_out,
        "customize": applied_rules(versions.package.kptfile).sections,
        "summary": _total_difference_counts(found)._asdict(),
    }
    return json.dumps(data, indent=2) + "\n"


def difference_as_json(difference: Difference) -> dict[str, Any]:
    """Convert a difference to plain data with secrets masked."""
    shown, before, after = _redact_difference(difference)
    sides = {"before": before, "after": after}
    return {**_location_json(shown), "change": difference.change_type, **_values_json(sides)}


def difference_lines(found: Sequence[Difference], style: Style = unstyled) -> Iterator[str]:
    """Yield the edits, and then count the differences in layout."""
    layout = separate_layout(found)
    yield from _edit_lines(layout.edits, style)
    for file, number in layout.moves.items():
        sign = style(_SIGNS["moved"], _COLORS["moved"])
        yield f"{sign} {count(number, 'resource')} moved to {printable(file)}"
    if layout.source_comments:
        sign = style(_SIGNS["changed"], _COLORS["changed"])
        yield f"{sign} {count(layout.source_comments, '`# Source:` comment')} of Helm"


def _edit_lines(edits: Sequence[Difference], style: Style) -> Iterator[str]:
    """Group by resource. Those with changed values come first."""
    groups: dict[tuple[str, str], list[Difference]] = {}
    for difference in edits:
        groups.setdefault((difference.place.file, difference.place.resource), []).append(difference)
    in_order = sorted(groups, key=lambda key: not any(d.changes_data for d in groups[key]))
    for file, resource in in_order:
        members = groups[file, resource]
        head = " ".join(printable(part) for part in (file, resource) if part)
        if len(members) == 1 and not members[0].place.path:
            yield from _two_way_lines(members[0], head, style)
            continue
        yield head
        for difference in members:
            inside = _location_in_resource(difference.place)
            yield from ("  " + line for line in _two_way_lines(difference, inside, style))


def _render_two_way(found: Sequence[Difference], style: Style) -> Iterator[str]:
    yield from difference_lines(found, style)
    if found:
        yield ""


def _two_way_lines(difference: Difference, where: str, style: Style) -> Iterator[str]:
    change = difference.change_type
    sign = style(_SIGNS[change], _COLORS[change])
    who = f" ({text})" if (text := origin_text(difference.place.origin)) else ""
    yield from (f"{sign} {where}{outcome}{who}" for outcome in _describe_change(difference))


def _describe_change(difference: Difference) -> Iterator[str]:
    """Describe a change; for a multi-line string with few changes, describe each line."""
    redacted, before, after = _redact_difference(difference)
    change = difference.change_type
    if change == "moved":
        yield f" moved to {printable(redacted.new_path)}"
    elif redacted.subject in WHOLES or redacted.subject is Subject.ORDER:
        yield f" {change}"
    elif change in ("added", "deleted"):
        yield f": {format_value(redacted, after if change == 'added' else before, WIDTH)}"
    elif before == after:
        yield ": changed (hidden)"
    elif texts := as_multiline_texts(before, after):
        for sign, _, old, new, *_ in text_changes("", *texts):
            is_both = old and new
            values = (
                " → ".join(cut_around_difference(old, new, 2 * VALUE_WIDTH))
                if is_both
                else old or new
            )
            yield f": {values}" if sign == CHANGED else f": {sign} {values}"
    else:
        yield f": {change_text(redacted, before, after)}"


def _render_three_way(found: Found, style: Style) -> Iterator[str]:
    upstream, local = found.values()
    both = {d.key for d in upstream} & {d.key for d in local}
    yield style(f"upstream ({len(upstream)})", "title")
    yield from ("  " + line for line in difference_lines(upstream, style))
    yield ""
    yield style(f"local ({len(local)})", "title")
    yield from ("  " + line for line in difference_lines(local, style))
    yield ""
    theirs = {d.key: d for d in upstream}
    common = [d for d in local if d.key in both]
    if common:
        yield style(f"changed on both sides ({len(common)})", "collision")
    for ours in common:
        yield f"  {format_location(ours.place)}"
        if ours.place.is_whole:  # the values are only hashes
            continue
        shown, before, after = _redact_difference(ours)
        values = without_common_lines([before, _redact_difference(theirs[ours.key])[2], after])
        sides = dict(zip(("original", "upstream", "local"), values, strict=True))
        for name, lines in value_lines(shown, ComparedValues("", sides)).items():
            for line in lines:
                yield f"    {name:<8}  {line}"
                name = ""
    if common:
        yield ""


def comparison_title(versions: ComparedVersions, kind: DiffType) -> str:
    """Describe which versions are compared."""
    name, target = printable(versions.package.name), versions.target
    fetched = f"{versions.ref or 'commit'} ({versions.commit[:_COMMIT]})"
    compared = f"{target.ref} ({target.commit[:_COMMIT]})" if target else ""
    return printable(
        {
            "local": f"{name}: local changes since {fetched}",
            "remote": f"{name}: upstream's changes from {fetched} to {compared}",
            "combined": f"{name}: local differences from upstream {compared} (upstream → local)",
            "3way": f"{name}: upstream {compared} and local against {fetched}",
        }[kind.value]
    )


def _rule_lines(versions: ComparedVersions) -> list[str]:
    """Describe the rules that were applied to upstream's files before the comparison."""
    rules = [*applied_rules(versions.package.kptfile).describe()]
    rules += (f"function {name}" for name in versions.rule_steps)
    return [printable(redact(rule)) for rule in rules]


def _not_compared_note(directory: str, versions: ComparedVersions) -> str:
    diff = command("diff", versions.package.root / directory)
    return f"not compared: {printable(directory)} follows its own upstream; see `{diff}`"


def _summary_line(found: Found) -> str:
    every = [difference for differences in found.values() for difference in differences]
    return f"{summarize_differences(every).capitalize()}."


def summarize_differences(found: Sequence[Difference]) -> str:
    """Format as ``2 differences in 1 resource, and 17 in layout``."""
    edits = separate_layout(found).edits
    text, in_layout = format_difference_counts(count_differences(edits)), len(found) - len(edits)
    if not in_layout:
        return text
    if not edits:
        return f"{count(in_layout, 'difference')} in layout"
    return f"{text}, and {in_layout} in layout"


def format_difference_counts(size: Extent) -> str:
    """Format as ``3 differences in 2 resources and 1 file``."""
    if not size.paths:
        return "no differences"
    counts = ((size.resources, "resource"), (size.files, "file"))
    where = " and ".join(count(number, noun) for number, noun in counts if number)
    return f"{count(size.paths, 'difference')} in {where}"


def _total_difference_counts(found: Found) -> Extent:
    return count_differences(d for differences in found.values() for d in differences)


def _two_way_json(found: Found) -> Iterator[dict[str, Any]]:
    for differences in found.values():
        yield from map(difference_as_json, differences)


def _three_way_json(found: Found) -> Iterator[dict[str, Any]]:
    upstream, local = ({d.key: d for d in differences} for differences in found.values())
    for key in sorted({**upstream, **local}):
        theirs, ours = upstream.get(key), local.get(key)
        some = theirs or ours
        assert some is not None
        shown, before, _ = _redact_difference(some)
        sides = {"original": before}
        for name, difference in (("upstream", theirs), ("local", ours)):
            sides[name] = _redact_difference(difference)[2] if difference else before
        changed = [n for n, d in (("upstream", theirs), ("local", ours)) if d]
        yield {**_location_json(shown), "changedBy": changed, **_values_json(sides)}


def _location_json(shown: Decision) -> dict[str, Any]:
    data = {
        "file": shown.file,
        "resource": shown.resource,
        "path": path_text(shown.path),
        "subject": shown.subject.value,
    }
    return data | ({"newPath": shown.new_path} if shown.new_path else {})


def _values_json(sides: Mapping[str, MaybeValue]) -> dict[str, Any]:
    absent = [name for name, value in sides.items() if isinstance(value, Missing)]
    return {
        **{name: to_plain(value, as_written=True) for name, value in sides.items()},
        "absent": absent,
    }


def _redact_difference(difference: Difference) -> tuple[Decision, MaybeValue, MaybeValue]:
    """Return the location and both values with secrets masked."""
    place = difference.place._replace(original=difference.before, upstream=difference.after)
    shown = redact_decision(place)
    return shown, shown.original, shown.upstream


def _location_in_resource(decision: Decision) -> str:
    """Describe a location within its resource."""
    return format_location(decision._replace(file="", resource="")) or "(whole)"
