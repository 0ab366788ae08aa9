"""The dashboard's section on which version each stage has, and on what is not staged."""

from collections import defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence

from pkgupdate.bot.states import BLOCKED, UpdateState
from pkgupdate.bot.summary import Outcome
from pkgupdate.report.markup import escape, escape_prose, inline_code, table_lines
from pkgupdate.report.report import short_ref
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names


def stages_section(outcomes: Sequence[Outcome], stuck: Container[Outcome] = ()) -> list[str]:
    """Return its lines; none if nothing is known about stages. stuck: clean, but not merging."""
    routes = {o.folder: o.route for o in outcomes if o.route and not o.route.after}
    unstaged = [
        f"- {inline_code(folder)} {escape_prose(printable(route.text))}."
        for folder, route in routes.items()
        if route.text
    ]
    lines = [*_table(outcomes, stuck), *(["Not staged:", "", *unstaged, ""] if unstaged else [])]
    return ["### Stages", "", *lines] if lines else []


def _table(outcomes: Iterable[Outcome], stuck: Container[Outcome]) -> list[str]:
    """Return a row for each add-on."""
    staged = sorted((o for o in outcomes if o.stage), key=lambda o: (o.depth or 0, o.stage))
    by_addon = defaultdict(list)
    for outcome in staged:
        if outcome.addon:
            by_addon[outcome.addon].append(outcome)
    # Production is the second stage of one add-on, and the third of another.
    depths = {outcome.stage: outcome.depth or 0 for outcome in staged}
    stages = sorted(depths, key=depths.__getitem__)
    rows = []
    for addon, copies in by_addon.items():
        newest = next((o.choice.newest for o in copies if o.choice and o.choice.newest), "")
        cells = (_cell([o for o in copies if o.stage == stage], stuck) for stage in stages)
        rows.append((escape(addon.name), escape(short_ref(newest)), *cells))
    head = ("add-on", "newest", *map(escape, stages))
    return [*table_lines(head, sorted(rows)), ""] if rows else []


def _cell(copies: Sequence[Outcome], stuck: Container[Outcome]) -> str:
    versions = [*dict.fromkeys(escape(short_ref(outcome.version)) for outcome in copies)]
    states = [*dict.fromkeys(state for o in copies for state in _state(o, is_stuck=o in stuck))]
    return "; ".join(filter(None, (abbreviate_names(versions), abbreviate_names(states))))


def _state(outcome: Outcome, *, is_stuck: bool) -> Iterator[str]:
    if outcome.state is UpdateState.FAILED:
        yield "its update failed"
    elif outcome.report:
        version = escape(short_ref(outcome.on_branch or outcome.report.packages[0].to_ref))
        word = BLOCKED if is_stuck else outcome.result
        state = f"[{word}](<{outcome.url}>)" if outcome.url else word
        yield f"{version} is {state}"
    elif outcome.held_back:
        yield escape_prose(outcome.held_back.partition("; ")[0])
