"""The last fold: the reasons by name, and how to hold, decline or waive."""

from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.advice import command
from pkgupdate.report.markup import escape_prose, fold, inline_code, omitted_count_line
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict, shows_verdict
from pkgupdate.report.waivers import find_waivers, policy_lines
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import POLICY_FILE, UNDEPLOYED_POLICY
from pkgupdate.verdict.decide import UpdateVerdict

_MAX_REASONS: Final = 30
_MAX_WAIVERS: Final = 40
_HOLD_OR_DECLINE: Final = (
    "- **Hold:** leave the pull request open. To keep a later release in it from merging itself, "
    "mark it as a draft.\n"
    "- **Decline:** close it. This version is not proposed again, but the next one is."
)


def render_choices(reports: Iterable[Report]) -> str:
    """Render the fold on holding, declining and waiving; empty if no update needs a review."""
    reviewed = [r for r in reports if shows_verdict(r) and decide_verdict(r).reasons]
    if not reviewed:
        return ""
    blocks = [_HOLD_OR_DECLINE]
    for report in reviewed:
        of_package = f" for {inline_code(report.directory or '.')}" if len(reviewed) > 1 else ""
        blocks.append(f"The reasons{of_package}, as a policy names them:")
        blocks.append("\n".join(_render_reasons(decide_verdict(report))))
        blocks += _render_waivers(report)
    return fold("Hold, decline, or accept such changes from now on", blocks)


def _render_reasons(verdict: UpdateVerdict) -> Iterator[str]:
    reasons = list(dict.fromkeys((reason.name, reason.text) for reason in verdict.reasons))
    yield from (f"- **{name}**: {escape_prose(text)}" for name, text in reasons[:_MAX_REASONS])
    yield from omitted_count_line(len(reasons) - _MAX_REASONS)


def _render_waivers(report: Report) -> Iterator[str]:
    entries, costs = find_waivers(report)
    if not entries:
        return
    name, exists, _ = report.policy_file
    path = inline_code(report.site.path(name))
    how = f"add these entries to the lists in {path}" if exists else f"create {path}"
    yield (
        f"To accept such changes from now on, {how} in a separate pull request. "
        "Once that is merged, the next run judges this update again:"
    )
    lines = policy_lines(entries[:_MAX_WAIVERS], is_new_file=not exists)
    if (omitted := len(entries) - _MAX_WAIVERS) > 0:
        lines.append(f"# … and {omitted} more")
    yield "\n".join(["```yaml", *map(printable, lines), "```"])
    has_deployer = any("#" in build.path for build in report.builds)
    if has_deployer and name == POLICY_FILE and not exists:
        declare = command("protect", report.directory or ".", "--undeployed")
        yield (
            "If Argo CD deploys that folder without a kustomization, this file stops every sync. "
            f"In that case, run {inline_code(declare)}, and name the file `{UNDEPLOYED_POLICY}`."
        )
    if report.masks.texts and any("*" in entry.item for entry in entries):
        yield "`*` stands for a private name, so that entry also covers every other name there."
    yield "What you give up:"
    yield "\n".join(f"- **{reason}**: {cost}." for reason, cost in costs.items())
