"""Prompt for collisions one at a time.

The answers become a policy's `choices`. This module writes nothing to the package.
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

from pkgupdate.cli import console
from pkgupdate.document.values import MaybeValue, Missing
from pkgupdate.errors import PkgUpdateError, UsageError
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
from pkgupdate.merge.protection_targets import decision_to_protect, protection_target
from pkgupdate.package.assemble.manual_values import value_source_text
from pkgupdate.report.brief import Names, short_field_name
from pkgupdate.report.collided import ALIKE, differs_only_in_hidden_values, has_values
from pkgupdate.report.display import as_yaml, count
from pkgupdate.report.fitting import Page
from pkgupdate.report.message import format_location
from pkgupdate.report.report import Item, ItemCache
from pkgupdate.report.styled import Text
from pkgupdate.report.text import VALUES, collision_block, decision_lines
from pkgupdate.review.answers import (
    NOTHING_TELLS,
    allows_custom_value,
    answer_to_choice,
    can_share_answer,
    enclosing_list,
    initial_edit_value,
    read_value,
)
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import lines_of, plain_lines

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
  b  go back to the previous one
  d  show what each side changed"""
_EDIT_HELP = "  e  write a value"
_PROTECT_HELP = "  p  always keep the local version (of a string, all lines)"
_QUIT_HELP = "  q  stop; nothing is written"
_REVISE_HELP = """\
  3     change decision 3
  +     show the next page
  /web  list decisions that contain `web`
  *     list all decisions  (*web: search among all of them)
  q     stop; nothing is written"""
_SCISSORS: Final = "# ------ everything below this line is ignored ------"
_PROBLEM: Final = """\
# {}
# Correct it and save; leave it empty or as it is to go back.
"""
_NUMBER: Final = "    "
"""Padding for a decision's number."""
_PAGE: Final = 30
"""Lines listed at a time."""
_SHORT: Final = 40
"""Maximum length of a value quoted in a prompt."""
_FEW: Final = 6
"""Longer lists show each collision on one line."""


class HasDecisions(Protocol):
    """The outcome of a merge."""

    @property
    def decisions(self) -> list[Decision]:
        """The merge decisions."""


Outcome = TypeVar("Outcome", bound=HasDecisions)


@dataclass(frozen=True, slots=True)
class Dialog:
    """The input and output of a prompt.

    read: shows a prompt and returns a line; raises EOFError at the end of input.
    edit: returns the edited text, or None if the user cancels.
    drafts: earlier edits, from which a repeated edit continues.
    """

    read: Callable[[str], str]
    write: Callable[[str], None]
    edit: Callable[[str], str | None]
    page: Page = field(default_factory=Page)
    drafts: dict[DecisionKey, str] = field(default_factory=dict)


class _Answer(NamedTuple):
    """The user's answer to one decision.

    choice: None skips it. is_for_kind: it also applies to later decisions of the same kind.
    """

    decision: Decision
    choice: Choice | None
    is_for_kind: bool = False

    @property
    def adds_protection(self) -> bool:
        """Whether the answer adds a protection, which covers an entire string."""
        return self.choice == "protect"

    def settles_decision(self, decision: Decision) -> bool:
        """Return whether this answer also settles `decision`.

        A key can repeat: a file may hold the same resource twice.
        """
        if self.adds_protection:
            return decision_to_protect(self.decision).key == decision_to_protect(decision).key
        mine = self.decision
        return mine.key == decision.key or (self.is_for_kind and can_share_answer(mine, decision))


def terminal_dialog() -> Dialog:
    """Return a dialog on stdin and stderr. Raises UsageError `not-a-terminal`."""
    if not console.is_interactive():
        raise UsageError(
            "not-a-terminal",
            "cannot prompt without a terminal",
            hint="update and plan take --on-conflict upstream, local or fail; "
            "for a Git conflict, edit the marked blocks, then run: git add FILE",
        )
    page = Page(console.terminal_width(sys.stderr), console.has_color(sys.stderr))
    return Dialog(console.prompt_line, console.print_message, _edit_text, page)


def prompt_for_decisions(
    decisions: Sequence[Decision],
    dialog: Dialog,
    protected: list[Target] | None = None,
    *,
    are_lines: bool = False,
    read: Callable[[str], str] = lambda file: "",
    versions: Callable[[Decision], Decision] | None = None,
    begin_with: Callable[[Decision], MaybeValue] = initial_edit_value,
    is_done: bool = False,
) -> dict[DecisionKey, Choice]:
    """Prompt for decisions and return the answers by key, omitting skipped ones.

    protected: collects new protections; None disables that answer.
    are_lines: values are raw file lines, not YAML.
    read: returns a local file's text, so that edits start from its formatting.
    versions: adds the file contents to a decision about an entire file.
    begin_with: returns the initial value for an edit.
    is_done: the update was already applied; see `answer_to_choice`.
    Raises PkgUpdateError `stopped` if the user quits.
    """
    questions = _changeable_decisions(decisions, ItemCache())
    items = {decision.key: item for decision, item in questions}
    names = Names(items.values())
    decisions = [decision for decision, _ in questions]
    given: list[_Answer] = []
    edit = partial(
        _edit_value, dialog=dialog, are_lines=are_lines, read=read, begin_with=begin_with
    )
    while left := [d for d in decisions if not any(answer.settles_decision(d) for answer in given)]:
        decision = left[0]
        number = decisions.index(decision) + 1
        dialog.write(f"\n{number} of {len(decisions)}" if len(decisions) > 1 else "")
        item = items[decision.key]
        for line in collision_block([item], dialog.page, names):
            dialog.write(dialog.page.render_line(line))
        shown = item.decision
        if shown.is_whole and versions:
            shown = versions(shown)._replace(subject=Subject.VALUE)
        answer = _prompt_for_decision(
            decision, shown, dialog, edit, can_protect=protected is not None, are_lines=are_lines
        )
        if answer is not None:
            if answer.adds_protection and (
                before := [a for a in given if answer.settles_decision(a.decision)]
            ):
                dialog.write(f"  discards {count(len(before), 'answer')} in the same text")
                given = [a for a in given if a not in before]
            given.append(answer)
            if same := sum(map(answer.settles_decision, left[1:])):
                dialog.write(f"  the same for {count(same, 'other')}")
        elif given:
            given.pop()
        else:
            dialog.write("  this is the first one")
    if protected is not None:
        protected += (
            protection_target(answer.decision) for answer in given if answer.adds_protection
        )
    found: dict[DecisionKey, Choice] = {}
    for decision in decisions:
        answer = next(answer for answer in given if answer.settles_decision(decision))
        if answer.choice is not None:
            key, choice = answer_to_choice(decision, answer.choice, is_done=is_done)
            found[key] = choice
    return found


def _changeable_decisions(
    decisions: Iterable[Decision], cache: ItemCache
) -> list[tuple[Decision, Item]]:
    """Pair each decision that the user can change with its report item."""
    return [
        (place, item)
        for decision in decisions
        for place, item in zip(decision.places, cache.items_for_decision(decision), strict=True)
        if place.is_question
    ]


class _DecisionList:
    """The numbered decisions that `flip` shows, with the current search and page.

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


def revise_decisions(
    merge: Callable[[Choices], Outcome],
    dialog: Dialog,
    protected: dict[DecisionKey, Target] | None = None,
    *,
    read: Callable[[str], str] = lambda file: "",
    begin_with: Callable[[Decision], MaybeValue] = initial_edit_value,
    is_done: bool = False,
) -> tuple[Outcome, dict[DecisionKey, Choice]]:
    """Let the user revise decisions repeatedly; return the last outcome and the answers.

    The list starts with the collisions, if any. After an answer it shows the affected decisions.
    See `prompt_for_decisions` for the parameters and errors.
    """

    def revise_decision(decision: Decision) -> Choices:
        places: list[Target] = []
        wanted = None if protected is None else places
        given = prompt_for_decisions(
            [decision], dialog, wanted, read=read, begin_with=begin_with, is_done=is_done
        )
        if given and protected is not None:
            protected.pop(decision.key, None)
            protected.update(zip(given, places, strict=False))
        return given

    answers: dict[DecisionKey, Choice] = {}
    outcome, cache = merge(answers), ItemCache()
    has_collisions = any(d.kind is Kind.COLLISION for d in outcome.decisions)
    listing = _DecisionList(dialog, has_all=not has_collisions)
    while questions := _changeable_decisions(outcome.decisions, cache):
        questions.sort(key=lambda question: question[0].kind is not Kind.COLLISION)
        has_more = listing.show_next_page([item for _, item in questions], answers)
        word = _read_answer(dialog, "a number, /WORD, ? for help, or Enter to finish: ")
        if not word:
            break
        if word == "+" and has_more:
            continue
        listing.go_to_first_page(word)
        if word.isdecimal() and 0 < int(word) <= len(questions):
            answers |= revise_decision(questions[int(word) - 1][0])
            outcome = merge(answers)
        elif word == "?":
            dialog.write(_REVISE_HELP)
        elif word[0] not in "/*":
            dialog.write(f"  there is no decision {word!r}: enter a number from the list")
    return outcome, answers


def _searchable_text(item: Item, names: Names) -> str:
    """Return the searchable text of an item: its location and message."""
    shown = f"{names.display_name(item.decision)} {short_field_name(item.decision)}"
    return f"{shown}\n{item.message}".lower()


def _read_answer(dialog: Dialog, prompt: str) -> str:
    """Read one answer. End of input quits."""
    try:
        word = dialog.read(prompt).strip()
    except EOFError:
        word = "q"
    if word in ("q", "quit"):
        raise PkgUpdateError("stopped", "stopped; nothing was written")
    return word


def _prompt_for_decision(
    decision: Decision,
    shown: Decision,
    dialog: Dialog,
    edit: Callable[[Decision, Decision], FreeValue | None],
    *,
    can_protect: bool,
    are_lines: bool,
) -> _Answer | None:
    """Prompt for one decision; return None to go back. shown: the redacted decision."""
    is_value = allows_custom_value(decision)
    keys = ["[u]pstream", "[l]ocal", "[e]dit", "[s]kip", "[b]ack", "[d]iff", "[p]rotect", "[q]uit"]
    left_out = {"[e]dit": not is_value, "[p]rotect": not can_protect}
    prompt = ", ".join(key for key in keys if not left_out.get(key))
    while True:
        word = _read_answer(dialog, f"  {prompt}, [?]: ")
        if word.lower() in _SIDES:
            return _Answer(decision, _SIDES[word.lower()], is_for_kind=word[0].isupper())
        if word in ("s", "skip"):
            return _Answer(decision, None)
        if word in ("b", "back"):
            return None
        if word in ("p", "protect") and can_protect:
            if whole := enclosing_list(protection_target(decision)):
                dialog.write(f"  {NOTHING_TELLS}: pkgupdate protect {whole}")
                continue
            if what := _describe_protected_scope(shown):
                dialog.write(f"  protects {what}")
            return _Answer(decision, "protect")
        if word in ("d", "diff"):
            for line in _side_diffs(shown):
                dialog.write(f"    {line}")
        elif word in ("e", "edit") and is_value:
            value = edit(decision, shown)
            if value is not None:
                return _Answer(decision, value)
        else:
            more = [_EDIT_HELP] * is_value + [_PROTECT_HELP] * can_protect
            skipped = "leave it unresolved" if are_lines else "accept the default"
            dialog.write("\n".join([_HELP.format(skipped=skipped), *more, _QUIT_HELP]))


def _describe_protected_scope(decision: Decision) -> str:
    """Describe a protection that covers an entire string, resource or file."""
    if decision.text is None and not decision.is_whole:
        return ""
    whole = decision_to_protect(decision)
    place = (
        short_field_name(whole)
        if whole.path
        else Names([Item.from_decision(decision)]).display_name(decision)
    )
    return f"{place}, {'all of it' if decision.is_whole else 'the whole text'}"


def _side_diffs(shown: Decision) -> Iterator[str]:
    """Yield a diff of each side against the original."""
    if shown.is_whole:
        yield "it is decided as a whole; `pkgupdate diff PKG@REF --diff-type 3way` has details"
        return
    if not has_values(shown):
        yield "Secret values are hidden"
        return
    if differs_only_in_hidden_values(shown):
        yield ALIKE
        return
    before = _value_lines(shown.original)
    for name, value in (("upstream", shown.upstream), ("local", shown.local)):
        if isinstance(value, Missing):
            yield f"{name}: deleted"
            continue
        diff = unified_diff(before, _value_lines(value), "original", name, lineterm="")
        yield from map(printable, diff)


def _value_lines(value: MaybeValue) -> list[str]:
    """Split a string, or a value formatted as YAML, into lines."""
    return plain_lines(value if isinstance(value, str) else as_yaml(value))


def _edit_value(
    decision: Decision,
    shown: Decision,
    *,
    dialog: Dialog,
    are_lines: bool,
    read: Callable[[str], str],
    begin_with: Callable[[Decision], MaybeValue],
) -> FreeValue | None:
    """Let the user write a value; return None if they cancel or it stays invalid.

    Unchanged text counts as an answer only if it is the user's earlier draft.
    """
    value = begin_with(decision)
    known = draft = dialog.drafts.get(decision.key, "")
    if draft:
        text = draft
    elif are_lines or decision.is_about_lines:
        text = "\n".join(_value_lines(value)) + "\n"
    else:
        known = value_source_text(read(decision.file), decision, value)
        text = known or as_yaml(value).rstrip("\n") + "\n"
    below = "\n".join([_SCISSORS, *_context_comments(shown)]) + "\n"
    problem = ""
    while (edited := dialog.edit(problem + text + below)) is not None:
        lines = lines_of(edited.partition(_SCISSORS)[0])
        written = "".join(dropwhile(lines_of(problem).__contains__, lines))
        if written == text and not (draft or problem):
            dialog.write("  nothing was changed; u and l take a side as it is")
            break
        found = read_value(
            written,
            decision,
            are_lines=are_lines,
            known=known,
            first_line=_PROBLEM.count("\n") + 1,
        )
        if isinstance(found, FreeValue):
            if isinstance(edited, _OneLine) and "#" not in edited:
                return found._replace(text="")
            dialog.drafts[decision.key] = written
            return found
        dialog.write(f"  {found}")
        if written.strip() in ("", text.strip()):
            break
        text, problem = written, _PROBLEM.format(" ".join(found.split()))
    return None


def _context_comments(shown: Decision) -> Iterator[str]:
    """Format the location and its three versions as comments."""
    yield f"# {format_location(shown)}"
    for name in ("original", "upstream", "local"):
        value = getattr(shown, name)
        yield f"# {name}:" + (" (absent)" if isinstance(value, Missing) else "")
        yield from (f"#   {printable(line)}" for line in _value_lines(value))


def _edit_text(text: str) -> str | None:
    """Edit text in the user's editor, or at a prompt if there is none."""
    editor = os.environ.get("VISUAL") or os.environ.get("EDITOR")
    if not editor:
        return _prompt_for_value(text)
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "value.yaml"
        path.touch(mode=0o600)
        path.write_text(text, encoding="utf-8")
        os.utime(path, (0, 0))  # so that saving is detectable
        try:
            done = subprocess.run([*shlex.split(editor), str(path)], check=False)
        except (OSError, ValueError) as error:
            console.print_message(f"  {printable(editor)} cannot be started: {error}")
            return _prompt_for_value(text)
        if done.returncode:
            console.print_message(
                f"  {printable(editor)} exited with {done.returncode}: nothing changed"
            )
            return None
        if not path.stat().st_mtime:
            console.print_message("  nothing was saved")
            return None
        return path.read_text(encoding="utf-8", errors="replace")


class _OneLine(str):
    """A value typed at a prompt, where its comments were not shown."""

    __slots__ = ()


def _prompt_for_value(text: str) -> _OneLine | None:
    """Prompt for a one-line value; return None to go back. A quoted `q` is a value."""
    draft, _, below = text.partition(_SCISSORS)
    draft = draft.rstrip("\n")
    is_short = len(draft) <= _SHORT and draft.isprintable() and HIDDEN not in below
    what = f"in place of `{draft}`" if is_short else "value as YAML"
    try:
        written = console.prompt_line(f"  {what} (q goes back): ").strip()
    except EOFError:
        return None
    return None if written in ("", "q", "quit") else _OneLine(written)
