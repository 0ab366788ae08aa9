"""Colour the verdict at the end of a summary, so that `clean` and `review` differ at a glance.

The whole sentence has one style, so a script still finds `Verdict: clean` in coloured output.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from pkgupdate.verdict.decide import CLEAN, REVIEW, UpdateVerdict

if TYPE_CHECKING:
    from rich.text import Text

VERDICT_STYLES: Final = {CLEAN: "bold green", REVIEW: "bold yellow"}


def styled_summary(summary: str, verdict: UpdateVerdict | None) -> Text:
    """Style a line of a summary for a `Page`."""
    from rich.text import Text  # commands import this module before their first request

    if verdict is None or not summary.endswith(verdict.sentence):
        return Text(summary, "bold")
    counts = summary.removesuffix(verdict.sentence)
    return Text.assemble((counts, "bold"), (verdict.sentence, VERDICT_STYLES[verdict.status]))


def painted_summary(
    summary: str, verdict: UpdateVerdict | None, style: Callable[[str, str], str]
) -> str:
    """Do the same without a `Page`. style: see `console.style`."""
    if verdict is None or not summary.endswith(verdict.sentence):
        return style(summary, "title")
    counts = summary.removesuffix(verdict.sentence)
    return style(counts, "title") + style(verdict.sentence, verdict.status)
