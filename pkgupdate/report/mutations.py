"""The per-path report: who changed each path, and whether the policy lets upstream change it."""

from collections.abc import Iterator, Sequence

from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Allowed, restriction_at
from pkgupdate.merge.policy import Policy
from pkgupdate.report.display import Style, unstyled
from pkgupdate.report.message import change_text, format_location, source_text
from pkgupdate.report.report import Item, Report, package_lines
from pkgupdate.report.verdict import shown_verdict, summary_line
from pkgupdate.report.verdict_color import painted_summary
from pkgupdate.secrets.printable import printable

_HEAD = ("OWNER", "POLICY", "OUTCOME", "RULE", "LOCAL SINCE", "PATH")

_COMMIT = 7


def render_mutations(report: Report, policy: Policy, *, style: Style = unstyled) -> str:
    """Render one line per changed path, followed by each side's change.

    Columns: owner is `upstream`, `local` or `both`, by who changed the place since the original;
    policy is `protected`, `no-scope` (the scope leaves it out), `ruled` (by a rule of the policy),
    `chosen` (by a person) or `eligible`; rule is the merge rule or the one of the policy that
    decided; then comes who set the local value, as `pkgupdate blame` reports it.
    """
    blocks = [package_lines(report)]
    items = [item for item in report.items if item.changed_by]
    rows = [_row_cells(item, policy) for item in items]
    widths = [max(map(len, column)) for column in zip(_HEAD, *rows, strict=True)][:-1]
    lines = [style(_pad_columns(_HEAD, widths), "title")]
    for item, row in zip(items, rows, strict=True):
        lines += [style(_pad_columns(row, widths), item.decision.kind), *_change_lines(item)]
    blocks.append(lines if rows else [])
    blocks.append([painted_summary(summary_line(report), shown_verdict(report), style)])
    return "\n\n".join("\n".join(block) for block in blocks if block) + "\n"


def _policy_status(decision: Decision, policy: Policy) -> str:
    """Return the POLICY column for a decision."""
    if decision.rule is Rule.CHOICE:
        return "chosen"
    if decision.rule is Rule.POLICY_RULE:
        return "ruled"
    if decision.rule is Rule.PROTECTED:  # also by the policy of a subpackage
        return "protected"
    where = Place(decision.file, decision.resource)
    restriction = restriction_at(policy, where, decision.path, is_leaf=True)
    if restriction.allowed is not Allowed.NOTHING:
        return "eligible"
    return "protected" if restriction.rule is Rule.PROTECTED else "no-scope"


def _row_cells(item: Item, policy: Policy) -> tuple[str, ...]:
    decision, origin = item.decision, item.decision.origin
    since = "-"
    if origin:
        since = source_text(origin)
        since += f" {origin.commit[:_COMMIT]}" if origin.commit else ""
    return (
        "both" if len(item.changed_by) > 1 else item.changed_by[0],
        _policy_status(decision, policy),
        decision.kind.value,
        printable(decision.ruling.name) if decision.ruling else decision.rule.value,
        since,
        format_location(decision),
    )


def _change_lines(item: Item) -> Iterator[str]:
    decision = item.decision
    for side in item.changed_by:
        value = decision.upstream if side == "upstream" else decision.local
        yield f"  {side:<8}  {_describe_change(decision, value)}"
    if decision.new_path:
        yield f"  moved to  {printable(decision.new_path)}"


def _describe_change(decision: Decision, value: MaybeValue) -> str:
    if not decision.is_whole:
        return change_text(decision, decision.original, value)
    if isinstance(decision.original, Missing):
        return "added"
    return "deleted" if isinstance(value, Missing) else "changed"


def _pad_columns(cells: Sequence[str], widths: Sequence[int]) -> str:
    padded = (cell.ljust(width) for cell, width in zip(cells, widths, strict=False))
    return "  ".join([*padded, cells[-1]])
