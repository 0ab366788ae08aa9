"""Asking a person about collisions, one by one.

`ask` knows no command and no file: it shows decisions and returns answers, which become the
`choices` of a policy. Nothing is written before all are given.
"""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from difflib import unified_diff
from functools import partial
from itertools import dropwhile
from pathlib import Path
from typing import Final, NamedTuple, Protocol, TypeVar

from rich.text import Text

from pkgupdate.cli import console
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.errors import PkgUpdateError, UsageError
from pkgupdate.lines import bare_lines, lines_of
from pkgupdate.merge.decisions import (
    Choice,
    Choices,
    Decision,
    DecisionKey,
    FreeValue,
    Kind,
    Subject,
)
from pkgupdate.merge.policy import Target
from pkgupdate.package.assemble.manual_values import written_at
from pkgupdate.printable import printable
from pkgupdate.report.brief import Names, short_place
from pkgupdate.report.collided import ALIKE, has_values, looks_alike
from pkgupdate.report.display import as_yaml, count
from pkgupdate.report.fitting import Page
from pkgupdate.report.message import place
from pkgupdate.report.report import Item, ItemCache
from pkgupdate.report.text import VALUES, collision_block, decision_lines
from pkgupdate.review.answers import (
    NOTHING_TELLS,
    answer_to,
    are_alike,
    can_be_written,
    draft,
    list_around,
    place_to_protect,
    read_value,
    to_protect,
)
from pkgupdate.secrets import HIDDEN

_SIDES: dict[str, Choice] = {
    "u": "upstream",
    "upstream": "upstream",
    "l": "local",
    "local": "local",
}
_HELP = """\
  u  take upstream's version   (U: also for all later ones of this kind)
  l  keep the local version    (L: also for all later ones of this kind)
  s  {skipped}
  b  go back to the one before
  d  show what each side changed"""
_EDIT_HELP = "  e  write a value"
_PROTECT_HELP = "  p  keep the local version, now and at every update; of a text, all of it"
_QUIT_HELP = "  q  stop; nothing is written"
_REVISE_HELP = """\
  3     change decision 3
  +     the next of a long list
  /web  list only those with `web` in them
  *     list all decisions  (*web: search among all of them)
  q     stop; nothing is written"""
_CUT: Final = "# ------ what is below is for reading, and left out ------"
_FAULT: Final = """\
# {}
# Correct it and save; leave it empty or as it is to go back.
"""
_NUMBER: Final = "    "
"""The room for the number of a decision."""
_PAGE: Final = 30
"""So many lines are listed at once."""
_SHORT: Final = 40
"""Characters of a value that is repeated where somebody types another one."""
_FEW: Final = 6
"""So many decisions have room for the values of collisions below each other."""


class HasDecisions(Protocol):
    """The outcome of a merge."""

    @property
    def decisions(self) -> list[Decision]:
        """What was decided."""


Outcome = TypeVar("Outcome", bound=HasDecisions)


@dataclass(frozen=True, slots=True)
class Dialog:
    """How to talk: `read` shows a prompt and gives a line (EOFError at the end), `write` shows one
    line, `edit` lets a person change a text (None: given up), `page` lays out and paints.

    drafts: what was written so far; who writes a value again goes on with that.
    """

    read: Callable[[str], str]
    write: Callable[[str], None]
    edit: Callable[[str], str | None]
    page: Page = field(default_factory=Page)
    drafts: dict[DecisionKey, str] = field(default_factory=dict)


class _Answer(NamedTuple):
    """What a person said about a decision. choice: None leaves it as it is.

    is_for_kind: the same goes for all later ones of its kind.
    """

    decision: Decision
    choice: Choice | None
    is_for_kind: bool = False

    @property
    def protects(self) -> bool:
        """Is it for good, and for the whole of a text?"""
        return self.choice == "protect"

    def covers(self, decision: Decision) -> bool:
        """Is it the answer to this decision, too?

        A key can repeat: a file may hold the same resource twice.
        """
        if self.protects:
            return to_protect(self.decision).key == to_protect(decision).key
        mine = self.decision
        return mine.key == decision.key or (self.is_for_kind and are_alike(mine, decision))


def terminal_dialog() -> Dialog:
    """The dialog on the terminal, on stderr and stdin.

    Raises UsageError `not-a-terminal` where nobody can answer.
    """
    if not console.is_interactive():
        raise UsageError(
            "not-a-terminal",
            "nobody can be asked: this is not a terminal",
            hint="update and plan take --on-conflict upstream, local or fail; "
            "for a Git conflict, edit the marked blocks, then run: git add FILE",
        )
    page = Page(console.width(sys.stderr), console.has_color(sys.stderr))
    return Dialog(console.answer, console.say, _edit, page)


def ask(
    decisions: Sequence[Decision],
    dialog: Dialog,
    protected: list[Target] | None = None,
    *,
    are_lines: bool = False,
    read: Callable[[str], str] = lambda file: "",
    versions: Callable[[Decision], Decision] | None = None,
    begin_with: Callable[[Decision], MaybeValue] = draft,
    is_done: bool = False,
) -> dict[DecisionKey, Choice]:
    """The answers to these decisions, by their keys; those that were skipped are left out.

    protected: takes the places that are to be protected for good; None where that is not possible.
    are_lines: the values are lines of a file as they stand there, and so are those written by hand.
    read: gives the text of a local file, of which a person edits the part as it stands there.
    versions: gives a decision about a whole file the texts of that, if they can be shown.
    begin_with: gives the value that a person changes to write another one.
    is_done: was the update carried out? See `answer_to`.
    Raises PkgUpdateError `stopped` when the person quits.
    """
    questions = _questions(decisions, ItemCache())
    items = {decision.key: item for decision, item in questions}
    names = Names(items.values())
    decisions = [decision for decision, _ in questions]
    given: list[_Answer] = []
    edit = partial(_edited, dialog=dialog, are_lines=are_lines, read=read, begin_with=begin_with)
    while left := [d for d in decisions if not any(answer.covers(d) for answer in given)]:
        decision = left[0]
        number = decisions.index(decision) + 1
        dialog.write(f"\n{number} of {len(decisions)}" if len(decisions) > 1 else "")
        item = items[decision.key]
        for line in collision_block([item], dialog.page, names):
            dialog.write(dialog.page.paint(line))
        shown = item.decision
        if shown.is_whole and versions:
            shown = versions(shown)._replace(subject=Subject.VALUE)
        answer = _answer(
            decision, shown, dialog, edit, can_protect=protected is not None, are_lines=are_lines
        )
        if answer is not None:
            if answer.protects and (before := [a for a in given if answer.covers(a.decision)]):
                dialog.write(f"  takes back {count(len(before), 'answer')} in the same text")
                given = [a for a in given if a not in before]
            given.append(answer)
            if same := sum(map(answer.covers, left[1:])):
                dialog.write(f"  the same for {count(same, 'other')}")
        elif given:
            given.pop()
        else:
            dialog.write("  there is none before")
    if protected is not None:
        protected += (place_to_protect(answer.decision) for answer in given if answer.protects)
    found: dict[DecisionKey, Choice] = {}
    for decision in decisions:
        answer = next(answer for answer in given if answer.covers(decision))
        if answer.choice is not None:
            key, choice = answer_to(decision, answer.choice, is_done=is_done)
            found[key] = choice
    return found


def _questions(decisions: Iterable[Decision], told: ItemCache) -> list[tuple[Decision, Item]]:
    """What a person can decide, and how it is shown."""
    return [
        (place, item)
        for decision in decisions
        for place, item in zip(decision.places, told.of(decision), strict=True)
        if place.is_question
    ]


def flip(
    merge: Callable[[Choices], Outcome],
    dialog: Dialog,
    protected: dict[DecisionKey, Target] | None = None,
    *,
    read: Callable[[str], str] = lambda file: "",
    begin_with: Callable[[Decision], MaybeValue] = draft,
    is_done: bool = False,
) -> tuple[Outcome, dict[DecisionKey, Choice]]:
    """Let a person change any decision of a merge, as often as they like.

    Collisions come first, and are listed alone if there are some; after each change, those that it
    concerns. Returns the last outcome and the answers. protected: takes the places that are to be
    protected for good; None where that is not possible. read, begin_with, is_done: see `ask`.
    Raises PkgUpdateError `stopped` when the person quits.
    """
    answers: dict[DecisionKey, Choice] = {}
    outcome = merge(answers)
    words, has_all = "", all(d.kind is not Kind.COLLISION for d in outcome.decisions)
    shown: list[str] = []
    start, told = 0, ItemCache()
    page = Page(dialog.page.width - len(_NUMBER), dialog.page.color)
    while True:
        questions = _questions(outcome.decisions, told)
        if not questions:
            return outcome, answers
        questions.sort(key=lambda question: question[0].kind is not Kind.COLLISION)
        items = [item for _, item in questions]
        names = Names(items)
        open_ones = [
            (number, item)
            for number, item in enumerate(items, 1)
            if has_all or item.decision.kind is Kind.COLLISION or item.decision.key in answers
        ]
        messages = [item.message for _, item in open_ones]
        listed = [
            one
            for one, message in zip(open_ones, messages, strict=True)
            if words.lower() in _searched(one[1], names) and message not in shown
        ]
        if words and not (listed or shown):
            dialog.write(
                f"  none has {words!r} in it" + ("" if has_all else f"; *{words} looks at all")
            )
        room = _PAGE
        is_dense = len(listed) > _FEW
        if is_dense and any(item.decision.kind is Kind.COLLISION for _, item in listed[start:]):
            dialog.write(f"      {VALUES}")
        while start < len(listed) and room > 0:
            number, item = listed[start]
            head = f"{number:>{len(_NUMBER)}}"
            for line in decision_lines(item, names, page, is_dense=is_dense):
                dialog.write(page.paint(Text(head) + line))
                head = _NUMBER
                room -= 1
            start += 1
        more = len(listed) - start
        if more > 0:
            dialog.write(f"      … and {more} more (+ shows them)")
        word = _line(dialog, "a number, /WORD, ? for help, or nothing to end: ")
        if word == "+" and more > 0:
            continue
        start, shown = 0, messages
        if not word:
            return outcome, answers
        if word.isdecimal() and 0 < int(word) <= len(questions):
            decision = questions[int(word) - 1][0]
            places: list[Target] = []
            given = ask(
                [decision],
                dialog,
                None if protected is None else places,
                read=read,
                begin_with=begin_with,
                is_done=is_done,
            )
            if given and protected is not None:
                protected.pop(decision.key, None)
                protected |= zip(given, places, strict=False)
            answers |= given
            outcome = merge(answers)
        elif word[0] in "/*":
            words, has_all, shown = word[1:], has_all or word[0] == "*", []
        elif word == "?":
            dialog.write(_REVISE_HELP)
            shown = []
        else:
            dialog.write(
                f"  there is no decision {word!r}: first the number of one, then what becomes of it"
            )


def _searched(item: Item, names: Names) -> str:
    """What a word is looked for in: the place as it is shown, and all that is said of it."""
    shown = f"{names.of(item.decision)} {short_place(item.decision)}"
    return f"{shown}\n{item.message}".lower()


def _line(dialog: Dialog, prompt: str) -> str:
    """One answer; the end of the input quits."""
    try:
        word = dialog.read(prompt).strip()
    except EOFError:
        word = "q"
    if word in ("q", "quit"):
        raise PkgUpdateError("stopped", "stopped; nothing was written")
    return word


def _answer(
    decision: Decision,
    shown: Decision,
    dialog: Dialog,
    edit: Callable[[Decision, Decision], FreeValue | None],
    *,
    can_protect: bool,
    are_lines: bool,
) -> _Answer | None:
    """What the person says; None to go back. shown: the decision with nothing secret in it."""
    is_value = can_be_written(decision)
    keys = ["[u]pstream", "[l]ocal", "[e]dit", "[s]kip", "[b]ack", "[d]iff", "[p]rotect", "[q]uit"]
    left_out = {"[e]dit": not is_value, "[p]rotect": not can_protect}
    prompt = ", ".join(key for key in keys if not left_out.get(key))
    while True:
        word = _line(dialog, f"  {prompt}, [?]: ")
        if word.lower() in _SIDES:
            return _Answer(decision, _SIDES[word.lower()], is_for_kind=word[0].isupper())
        if word in ("s", "skip"):
            return _Answer(decision, None)
        if word in ("b", "back"):
            return None
        if word in ("p", "protect") and can_protect:
            if whole := list_around(place_to_protect(decision)):
                dialog.write(f"  {NOTHING_TELLS}: pkgupdate protect {whole}")
                continue
            if what := _more_than_asked(shown):
                dialog.write(f"  protects {what}")
            return _Answer(decision, "protect")
        if word in ("d", "diff"):
            for line in _differences(shown):
                dialog.write(f"    {line}")
        elif word in ("e", "edit") and is_value:
            value = edit(decision, shown)
            if value is not None:
                return _Answer(decision, value)
        else:
            more = [_EDIT_HELP] * is_value + [_PROTECT_HELP] * can_protect
            skipped = "leave it open" if are_lines else "leave it as the rules decide"
            dialog.write("\n".join([_HELP.format(skipped=skipped), *more, _QUIT_HELP]))


def _more_than_asked(decision: Decision) -> str:
    """What is protected for good, if that is more than what the decision is about."""
    if decision.text is None and not decision.is_whole:
        return ""
    whole = to_protect(decision)
    place = short_place(whole) if whole.path else Names([Item.of(decision)]).of(decision)
    return f"{place}, {'all of it' if decision.is_whole else 'the whole text'}"


def _differences(shown: Decision) -> Iterator[str]:
    """What each side changed, as diffs."""
    if shown.is_whole:
        yield "it is decided as a whole; `pkgupdate diff PKG@REF --diff-type 3way` tells more"
        return
    if not has_values(shown):
        yield "what a Secret holds is not shown"
        return
    if looks_alike(shown):
        yield ALIKE
        return
    before = _lines(shown.original)
    for name, value in (("upstream", shown.upstream), ("local", shown.local)):
        if isinstance(value, Missing):
            yield f"{name}: deleted"
            continue
        diff = unified_diff(before, _lines(value), "original", name, lineterm="")
        yield from map(printable, diff)


def _lines(value: MaybeValue) -> list[str]:
    """The lines of a text, or of a value as YAML."""
    return bare_lines(value if isinstance(value, str) else as_yaml(value))


def _edited(
    decision: Decision,
    shown: Decision,
    *,
    dialog: Dialog,
    are_lines: bool,
    read: Callable[[str], str],
    begin_with: Callable[[Decision], MaybeValue],
) -> FreeValue | None:
    """What the person writes in place of a version; None if nothing that would do.

    Text that stays as it was is no answer, unless they wrote it themselves before.
    """
    value = begin_with(decision)
    known = draft = dialog.drafts.get(decision.key, "")
    if draft:
        text = draft
    elif are_lines or decision.is_about_lines:
        text = "\n".join(_lines(value)) + "\n"
    else:
        known = written_at(read(decision.file), decision, value)
        text = known or as_yaml(value).rstrip("\n") + "\n"
    below = "\n".join([_CUT, *_for_reading(shown)]) + "\n"
    fault = ""
    while (edited := dialog.edit(fault + text + below)) is not None:
        lines = lines_of(edited.partition(_CUT)[0])
        written = "".join(dropwhile(lines_of(fault).__contains__, lines))
        if written == text and not (draft or fault):
            dialog.write("  nothing was changed; u and l take a side as it is")
            break
        found = read_value(
            written,
            decision,
            are_lines=are_lines,
            known=known,
            first_line=_FAULT.count("\n") + 1,
        )
        if isinstance(found, FreeValue):
            if isinstance(edited, _OneLine) and "#" not in edited:
                return found._replace(text="")
            dialog.drafts[decision.key] = written
            return found
        dialog.write(f"  {found}")
        if written.strip() in ("", text.strip()):
            break
        text, fault = written, _FAULT.format(" ".join(found.split()))
    return None


def _for_reading(shown: Decision) -> Iterator[str]:
    """The place and its three versions as comments."""
    yield f"# {place(shown)}"
    for name in ("original", "upstream", "local"):
        value = getattr(shown, name)
        yield f"# {name}:" + (" (absent)" if isinstance(value, Missing) else "")
        yield from (f"#   {printable(line)}" for line in _lines(value))


def _edit(text: str) -> str | None:
    """Let the person change the text in their editor, else on one line."""
    editor = os.environ.get("VISUAL") or os.environ.get("EDITOR")
    if not editor:
        return _typed(text)
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "value.yaml"
        path.touch(mode=0o600)
        path.write_text(text, encoding="utf-8")
        os.utime(path, (0, 0))  # whatever is saved is newer
        try:
            done = subprocess.run([*shlex.split(editor), str(path)], check=False)
        except (OSError, ValueError) as error:
            console.say(f"  {printable(editor)} cannot be started: {error}")
            return _typed(text)
        if done.returncode:
            console.say(f"  {printable(editor)} ended with {done.returncode}: nothing is changed")
            return None
        if not path.stat().st_mtime:
            console.say("  nothing was saved")
            return None
        return path.read_text(encoding="utf-8", errors="replace")


class _OneLine(str):
    """A value that was typed where there is no editor: what stands around it was not shown."""

    __slots__ = ()


def _typed(text: str) -> _OneLine | None:
    """A value on one line in place of that in the text; None to go back.

    In quotes, `q` is a value like any other.
    """
    draft, _, below = text.partition(_CUT)
    draft = draft.rstrip("\n")
    is_short = len(draft) <= _SHORT and draft.isprintable() and HIDDEN not in below
    what = f"in place of `{draft}`" if is_short else "value as YAML"
    try:
        written = console.answer(f"  {what} (q goes back): ").strip()
    except EOFError:
        return None
    return None if written in ("", "q", "quit") else _OneLine(written)
