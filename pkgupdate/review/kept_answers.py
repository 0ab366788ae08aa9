"""Keep each answer of the review page on disk, so that a later run can go on with it.

An answer is stored with a digest of the values that it chose between, and returns only to that
question. A typed value that reports would hide is never stored.

Several reviews of a package may run at once. Each adds and removes only its own answers.
"""

import hashlib
import json
from collections.abc import Callable, Iterator, Sequence
from itertools import compress, takewhile
from operator import eq
from pathlib import Path
from typing import Final, NamedTuple, get_args

from pkgupdate.errors import PkgUpdateError
from pkgupdate.journal.state import make_state_directory, state_directory, state_error
from pkgupdate.merge.decisions import Choice, Decision, DecisionKey
from pkgupdate.report.display import count
from pkgupdate.review.deciding import Answer, GivenAnswer, Review
from pkgupdate.util.locks import atomic_replacement, locked_file

_FORMAT: Final = 1
_LOCK_SECONDS: Final = 10


class _Stored(NamedTuple):
    """questions: the `_digest` of each decision that got this answer."""

    questions: list[str]
    answer: Answer
    written: str


class KeptAnswers:
    """The answers of one kind of review of a package, beside its journal.

    standing: after an update, gives the answer that the files imply. An edit changes only that.
    Raises ApplyError `state-unusable` if they cannot be read or written.
    """

    def __init__(
        self, root: Path, kind: str, standing: Callable[[DecisionKey], Choice | None] | None = None
    ) -> None:
        self._root, self._standing = root, standing
        self._file = state_directory(root) / f"{kind}-answers"
        self._earlier = self._read()
        self._unused = self._earlier
        self._own: list[_Stored] = []

    @property
    def exist(self) -> bool:
        """Whether an earlier run left any."""
        return bool(self._earlier)

    def restore(self, review: Review) -> str:
        """Give the earlier answers again, and say what became of them."""
        while self._give_unused_answers(review):  # an answer can bring up further questions
            pass
        sentences = []
        if restored := len(_answered(review.given_answers)):
            sentences.append(f"Restored from your last review: {count(restored, 'answer')}.")
        if unused := len({digest for stored in self._unused for digest in stored.questions}):
            sentences.append(f"Left out, since the values differ now: {count(unused, 'answer')}.")
        return " ".join(sentences)

    def _give_unused_answers(self, review: Review) -> bool:
        """Give those whose questions are asked now, and return whether any was taken."""
        questions = [q for decision in review.decisions for q in decision.questions]
        asked = {_digest(q): q for q in questions}  # as release 1.1 stored them
        asked |= {self._stored_digest(q): q for q in questions}
        given: dict[int, GivenAnswer] = {}
        for number, (digests, answer, written) in enumerate(self._unused):
            if decisions := [asked[digest] for digest in digests if digest in asked]:
                given[number] = GivenAnswer(decisions, answer, written)
        taken = list(compress(given, review.repeat_answers(list(given.values()))))
        self._own += (self._unused[number] for number in taken)
        self._unused = [stored for n, stored in enumerate(self._unused) if n not in taken]
        return bool(taken)

    def _stored_digest(self, decision: Decision) -> str:
        if self._standing is None:
            return _digest(decision)
        return _digest(decision, self._standing(decision.key))

    def save(self, given: Sequence[GivenAnswer]) -> None:
        """Store the answers so far. Those for a different version stay until a review is done."""
        old, new = self._own, list(_storable(given, self._stored_digest))
        unchanged = sum(takewhile(bool, map(eq, old, new)))
        self._edit_file(removed=old[unchanged:], added=new[unchanged:])
        self._own = new

    def forget(self) -> None:
        """The answers are in the files or in a plan now."""
        if done := [*self._unused, *self._own]:
            self._edit_file(removed=done, added=())

    def _edit_file(self, removed: Sequence[_Stored], added: Sequence[_Stored]) -> None:
        make_state_directory(self._root)
        lock = self._file.with_suffix(".lock")
        try:
            with locked_file(lock, _LOCK_SECONDS):
                latest_first = self._read()[::-1]
                for stored in removed:
                    if stored in latest_first:
                        latest_first.remove(stored)
                self._write([*reversed(latest_first), *added])
                lock.unlink()
        except OSError as error:
            raise state_error(self._file.parent, error) from error

    def _write(self, answers: Sequence[_Stored]) -> None:
        if not answers:
            self._file.unlink(missing_ok=True)
            return
        text = json.dumps({"format": _FORMAT, "answers": [each._asdict() for each in answers]})
        with atomic_replacement(self._file) as draft:
            draft.write_text(text)

    def _read(self) -> list[_Stored]:
        try:
            data = json.loads(self._file.read_text())
            answers = [_Stored(**each) for each in data["answers"]]
        except FileNotFoundError:
            return []
        except OSError as error:
            raise state_error(self._file.parent, error) from error
        except (ValueError, KeyError, TypeError) as error:
            raise PkgUpdateError(
                "state-unusable",
                "the answers of the last review cannot be read",
                hint=f"to start without them, remove {self._file}",
            ) from error
        return [stored for stored in answers if stored.answer in get_args(Answer)]


def how_to_go_on(given: Sequence[GivenAnswer]) -> str:
    """Say what is left of answers that were not applied; empty if there are none."""
    kept = len({digest for stored in _storable(given, _digest) for digest in stored.questions})
    secret = len(_answered(given)) - kept
    sentences = []
    if kept:
        sentences.append(f"kept, but not applied: {count(kept, 'answer')}")
    if secret:
        sentences.append(f"not kept, and to be typed again: {count(secret, 'secret value')}")
    return f"{'; '.join(sentences)}. To go on, run the same command again" if sentences else ""


def _answered(given: Sequence[GivenAnswer]) -> set[str]:
    return {_digest(decision) for each in given for decision in each.decisions}


def _storable(given: Sequence[GivenAnswer], digest: Callable[[Decision], str]) -> Iterator[_Stored]:
    """An answer that a secret one replaced must not return in its place."""
    last = {decision.key: each for each in given for decision in each.decisions}
    for each in given:
        decisions = [d for d in each.decisions if not last[d.key].has_secret]
        if decisions and not each.has_secret:
            yield _Stored([*map(digest, decisions)], each.answer, each.written)


def _digest(decision: Decision, *standing: Choice | None) -> str:
    question = decision.key, decision.original, decision.upstream, decision.local, *standing
    return hashlib.sha256(ascii(question).encode()).hexdigest()
