"""Keep each answer of the review page on disk, so that a later run can go on with it.

An answer is stored with a digest of the values that it chose between, and returns only to that
question. A typed value that reports would hide is never stored.
"""

import hashlib
import json
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final, NamedTuple, get_args

from pkgupdate.errors import PkgUpdateError
from pkgupdate.journal.state import make_state_directory, state_directory, state_error
from pkgupdate.merge.decisions import Decision
from pkgupdate.report.display import count
from pkgupdate.review.deciding import Answer, GivenAnswer, Review
from pkgupdate.util.locks import atomic_replacement

_FORMAT: Final = 1


class _Stored(NamedTuple):
    """questions: the `_digest` of each decision that got this answer."""

    questions: list[str]
    answer: Answer
    written: str


class KeptAnswers:
    """The answers of one kind of review of a package, beside its journal.

    Raises ApplyError `state-unusable` if they cannot be read or written.
    """

    def __init__(self, root: Path, kind: str) -> None:
        self._root = root
        self._file = state_directory(root) / f"{kind}-answers"
        self._earlier = self._read()
        self._unused: list[_Stored] = []

    @property
    def exist(self) -> bool:
        """Whether an earlier run left any."""
        return bool(self._earlier)

    def restore(self, review: Review) -> str:
        """Give the earlier answers again, and say what became of them."""
        for stored in self._earlier:
            # An answer can bring up further questions.
            asked = {_digest(q): q for decision in review.decisions for q in decision.questions}
            decisions = [asked[digest] for digest in stored.questions if digest in asked]
            if not (decisions and _gives_answer(review, decisions, stored)):
                self._unused.append(stored)
        sentences = []
        if restored := len(_answered(review.given_answers)):
            sentences.append(f"Restored from your last review: {count(restored, 'answer')}.")
        if unused := len({digest for stored in self._unused for digest in stored.questions}):
            sentences.append(f"Left out, since the values differ now: {count(unused, 'answer')}.")
        return " ".join(sentences)

    def save(self, given: Sequence[GivenAnswer]) -> None:
        """Store the answers so far. Those for a different version stay until a review is done."""
        answers = [*self._unused, *_storable(given)]
        text = json.dumps({"format": _FORMAT, "answers": [each._asdict() for each in answers]})
        make_state_directory(self._root)
        try:
            with atomic_replacement(self._file) as draft:
                draft.write_text(text)
        except OSError as error:
            raise state_error(self._file.parent, error) from error

    def forget(self) -> None:
        """The answers are in the files or in a plan now."""
        self._file.unlink(missing_ok=True)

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
    kept = len({digest for stored in _storable(given) for digest in stored.questions})
    secret = len(_answered(given)) - kept
    sentences = []
    if kept:
        sentences.append(f"kept, but not applied: {count(kept, 'answer')}")
    if secret:
        sentences.append(f"not kept, and to be typed again: {count(secret, 'secret value')}")
    return f"{'; '.join(sentences)}. To go on, run the same command again" if sentences else ""


def _gives_answer(review: Review, decisions: Sequence[Decision], stored: _Stored) -> bool:
    try:
        return not review.answer_decisions(decisions, stored.answer, stored.written)
    except PkgUpdateError:  # the page must open, whatever an old answer does to today's files
        return False


def _answered(given: Sequence[GivenAnswer]) -> set[str]:
    return {_digest(decision) for each in given for decision in each.decisions}


def _storable(given: Sequence[GivenAnswer]) -> Iterator[_Stored]:
    """An answer that a secret one replaced must not return in its place."""
    last = {decision.key: each for each in given for decision in each.decisions}
    for each in given:
        decisions = [d for d in each.decisions if not last[d.key].has_secret]
        if decisions and not each.has_secret:
            yield _Stored([*map(_digest, decisions)], each.answer, each.written)


def _digest(decision: Decision) -> str:
    question = decision.key, decision.original, decision.upstream, decision.local
    return hashlib.sha256(ascii(question).encode()).hexdigest()
