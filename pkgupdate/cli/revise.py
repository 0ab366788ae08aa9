"""List the decisions of a merge, and let the user change any of them."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final

from rich.text import Text

from pkgupdate.cli.ask import (
    Dialog,
    HasDecisions,
    Prompt,
    choices_of,
    edit_value,
    is_number,
    protections_of,
    read_answer,
)
from pkgupdate.document.values import MaybeValue
from pkgupdate.merge.decisions import Choice, Choices, Decision, DecisionKey, Kind
from pkgupdate.merge.policy import Target
from pkgupdate.report.brief import Names, short_field_name
from pkgupdate.report.fitting import Page
from pkgupdate.report.report import Item, ItemCache
from pkgupdate.report.text import VALUES, decision_lines
from pkgupdate.review.answers import initial_edit_value
from pkgupdate.review.questions import Question, questions_about

_REVISE_HELP = """\
  3     change decision 3
  +     show the next page
  /web  list decisions that contain `web`
  *     list all decisions  (*web: search among all of them)
  q     stop; nothing is written"""
_IN_TURN: Final = "A number goes to that collision, * lists all decisions, and Enter finishes."
_NUMBER: Final = "    "
"""Padding for a decision's number."""
_PAGE: Final = 30
"""Lines listed at a time."""
_FEW: Final = 6
"""Longer lists show each collision on one line."""


def revise_decisions[Outcome: HasDecisions](
    merge: Callable[[Choices], Outcome],
    dialog: Dialog,
    protected: dict[DecisionKey, Target] | None = None,
    *,
    read: Callable[[str], str] = lambda file: "",
    begin_with: Callable[[Decision], MaybeValue] = initial_edit_value,
    is_done: bool = False,
    package: Path | None = None,
) -> tuple[Outcome, dict[DecisionKey, Choice]]:
    """Let the user revise decisions repeatedly; return the last outcome and the answers.

    The list starts with the collisions, if any. After an answer it shows the affected decisions.
    If the update `is_done`, its collisions are first asked in turn, as during an update.
    See `prompt_for_decisions` for the parameters and errors.
    """
    edit = partial(edit_value, dialog=dialog, are_lines=False, read=read, begin_with=begin_with)
    prompt = Prompt(dialog, edit, protected is not None, "leave it as it is", package=package)
    protections = {} if protected is None else protected
    answers: dict[DecisionKey, Choice] = {}
    outcome, cache = merge({}), ItemCache()

    def ask(questions: Sequence[Question], *, can_leave: bool = False) -> str:
        nonlocal outcome
        given, word = replace(prompt, can_leave=can_leave).ask_all(questions)
        choices = choices_of(questions, given, is_done=is_done)
        for key in choices:
            protections.pop(key, None)
        protections.update(protections_of(given, is_done=is_done))
        answers.update(choices)
        outcome = merge(dict(answers)) if choices else outcome
        return word

    has_collisions = any(d.kind is Kind.COLLISION for d in outcome.decisions)
    listing = _DecisionList(dialog, has_all=not has_collisions)
    asks_in_turn = is_done
    while questions := questions_about(outcome.decisions, cache):
        questions.sort(key=lambda question: question.decision.kind is not Kind.COLLISION)
        collisions = [q for q in questions if q.decision.kind is Kind.COLLISION]
        is_only_one = asks_in_turn and len(collisions) == 1
        items = [question.item for question in questions]
        has_more = not is_only_one and listing.show_next_page(items, answers)
        if asks_in_turn and collisions:
            dialog.write(_IN_TURN)
            word, asks_in_turn = ask(collisions, can_leave=True), False
        else:
            word = read_answer(dialog, "a number, /WORD, ? for help, or Enter to finish: ")
        if not word:
            break
        if word == "+" and has_more:
            continue
        listing.go_to_first_page(word)
        if is_number(word, len(questions)):
            ask([questions[int(word) - 1]])
        elif word == "?":
            dialog.write(_REVISE_HELP)
        elif word[0] not in "/*":
            dialog.write(f"  there is no decision {word!r}: enter a number from the list")
    return outcome, answers


class _DecisionList:
    """The numbered decisions that the user can change, with the current search and page.

    has_all: list every decision, not only collisions and answered ones.
    """

    def __init__(self, dialog: Dialog, *, has_all: bool) -> None:
        self._dialog, self._has_all = dialog, has_all
        self._page = Page(dialog.page.width - len(_NUMBER), dialog.page.color)
        self._words = ""
        self._start = 0
        self._messages: list[str] = []
        self._seen: list[str] = []

    def show_next_page(self, items: list[Item], answers: Choices) -> bool:
        """Write the next page of the decisions that are new or changed; return if more follow."""
        names = Names(items)
        candidates = [
            (number, item)
            for number, item in enumerate(items, 1)
            if self._has_all or item.decision.kind is Kind.COLLISION or item.decision.key in answers
        ]
        self._messages = [item.message for _, item in candidates]
        listed = [
            one
            for one, message in zip(candidates, self._messages, strict=True)
            if self._words.lower() in _searchable_text(one[1], names) and message not in self._seen
        ]
        if self._words and not (listed or self._seen):
            hint = "" if self._has_all else f"; *{self._words} searches all"
            self._dialog.write(f"  no match for {self._words!r}{hint}")
        self._write_page(listed, names)
        if (more := len(listed) - self._start) > 0:
            self._dialog.write(f"      … and {more} more (+ shows them)")
        return more > 0

    def _write_page(self, listed: list[tuple[int, Item]], names: Names) -> None:
        room, is_dense, rest = _PAGE, len(listed) > _FEW, listed[self._start :]
        if is_dense and any(item.decision.kind is Kind.COLLISION for _, item in rest):
            self._dialog.write(f"      {VALUES}")
        for number, item in rest:
            if room <= 0:
                break
            head = f"{number:>{len(_NUMBER)}}"
            for line in decision_lines(item, names, self._page, is_dense=is_dense):
                self._dialog.write(self._page.render_line(Text(head) + line))
                head, room = _NUMBER, room - 1
            self._start += 1

    def go_to_first_page(self, word: str) -> None:
        """Return to the first page. A search or `?` lists the unchanged decisions again."""
        self._start, self._seen = 0, self._messages
        if word[0] in "/*":
            self._words, self._has_all = word[1:], self._has_all or word[0] == "*"
        if word[0] in "/*" or word == "?":
            self._seen = []


def _searchable_text(item: Item, names: Names) -> str:
    """Return the searchable text of an item: its location and message."""
    shown = f"{names.display_name(item.decision)} {short_field_name(item.decision)}"
    return f"{shown}\n{item.message}".lower()
