"""Say what the render of a forked chart could not show."""

from collections.abc import Sequence
from typing import Final

from pkgupdate.builds.charts.users import ChartUser, ChartUsers
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

_MAX_NAMED: Final = 4


def not_rendered(chart: str, why: str, user: ChartUser | None = None) -> NamedNote:
    """user: None if that holds for all of them."""
    given = _given_values(user) if user else ""
    text = f"only the files of {_chart_name(chart)} were checked, not its output{given}: {why}"
    return _note(Note.CHART_NOT_RENDERED, text)


def no_longer_renders(chart: str, user: ChartUser, error: str, lacking: Sequence[str]) -> NamedNote:
    """lacking: what the render did not have, which may explain the error."""
    text = (
        f"{_chart_name(chart)} no longer renders{_given_values(user)}: {error}. "
        f"Check whether it does with {_listed(lacking)}"
    )
    return _note(Note.CHART_NO_LONGER_RENDERS, text)


def partly_rendered(chart: str, lacking: Sequence[str]) -> NamedNote:
    """lacking: the values and the parts of the chart that any render did not have."""
    return _note(Note.CHART_PARTLY_RENDERED, f"{_chart_name(chart)} was {without(lacking)}")


def rendered_as_install(chart: str, user: ChartUser) -> NamedNote:
    """Say that neither the output nor the failures of an upgrade were seen."""
    text = (
        f"{_chart_name(chart)} was rendered as an install{_given_values(user)}, since the earlier "
        "version refuses an upgrade here. What it does only in an upgrade was not rendered"
    )
    return _note(Note.CHART_RENDERED_FOR_INSTALL, text)


def private_output(chart: str, user: ChartUser) -> NamedNote:
    """Explain why the report has no rendered values."""
    text = (
        f"what {_chart_name(chart)} renders{_given_values(user)} is checked but "
        "not shown, since Git ignores or encrypts one of its inputs"
    )
    return _note(Note.CHART_OUTPUT_PRIVATE, text)


def unknown_values(users: ChartUsers) -> list[str]:
    """Name the values that the renders for these users lack."""
    if not (users.known or users.others):
        return ["your values, since no HelmRelease or Application here uses it"]
    unknown = [what for user in users.known for what in user.unknown]
    return unknown + [f"the values of {other}" for other in users.others]


def without(lacking: Sequence[str]) -> str:
    """Describe an incomplete render, also as the reason why a build counts as skipped."""
    return f"rendered without {_listed(lacking)}"


def _listed(names: Sequence[str]) -> str:
    return abbreviate_names(list(dict.fromkeys(names)), most=_MAX_NAMED)


def _note(name: Note, text: str) -> NamedNote:
    return NamedNote(name, printable(text))


def _chart_name(chart: str) -> str:
    return f"the chart `{chart}`" if chart else "the chart"


def _given_values(user: ChartUser) -> str:
    return f" for {user.title}" if user.kind else " with its default values"
