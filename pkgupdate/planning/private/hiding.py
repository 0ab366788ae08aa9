"""Keep private fragments out of a plan's report, which may become a commit message.

A decision hides its values if it is about a private file, or has a private fragment. A warning or
note keeps its words, and loses only the values:

    now gets `URL=none`, instead of your `URL=https://ping.example.com/blue-47` in ConfigMap site
    now gets `URL=none`, instead of your `URL=(hidden)` in ConfigMap site

An answer needs the name of a list item, and a report reads more from the files, such as images. So
the plan also lists the private texts that these have, and the finished message loses them.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence, Set
from dataclasses import replace
from functools import cached_property, partial
from typing import TYPE_CHECKING, Final

from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.sources import path_in
from pkgupdate.planning.private.inputs import PrivateInputs
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.secrets.listed_texts import MIN_LENGTH, hide_texts
from pkgupdate.sources.known_text import WORD, KnownText
from pkgupdate.sources.private_text import PrivateText
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.planning.package_plan import Plan

_TOKEN: Final = regex(r"""[^\s`'"=,()\[\]…]+""")
_PART: Final = regex(r"[^/:@]+")
"""Of an image or a URL."""


class Hiding:
    """derived: what the update made of the inputs. files: those whose local values are hidden."""

    def __init__(
        self, inputs: PrivateInputs, derived: Sequence[PrivateText], files: Set[str]
    ) -> None:
        self._inputs, self._derived, self._files = inputs, derived, files

    def apply_to(self, plan: Plan) -> None:
        """Hide the private fragments in all that a plan reports."""
        if not (self._files or self._texts):
            return
        quotable = self._quotable_texts(plan)
        for package in plan.packages:
            package.decisions = [self._decision(d, package.directory) for d in package.decisions]
            package.warnings = list(map(self.warning, package.warnings))
        plan.notes[:] = (note.with_text(self.text(note)) for note in plan.notes)
        found = plan.found
        plan.found = replace(
            found,
            review_reasons=tuple(map(self.warning, found.review_reasons)),
            builds=tuple(b._replace(message=self.text(b.message)) for b in found.builds),
            undeployed_images=tuple(map(self.text, found.undeployed_images)),
            private_texts=quotable,
        )

    def _quotable_texts(self, plan: Plan) -> tuple[str, ...]:
        """Return the private texts in a plan's files and paths, and their private parts."""
        states = (state for change in plan.changes for state in (change.before, change.after))
        paths = (place.path for decision in plan.decisions for place in decision.places)
        in_plan = KnownText.of_files(filter(None, states)) + KnownText(_strings(list(paths)))
        texts = [text for text in self._texts if text in in_plan]
        tokens = (token for text in texts for token in _TOKEN.findall(text))
        parts = {part for token in tokens for part in (token, *_PART.findall(token))}
        # An ordinary word of a longer text would be missing wherever the message uses it.
        distinctive = (part for part in parts if not _is_word(part))
        return tuple(sorted({*texts, *filter(self._is_part_of_private_text, distinctive)}))

    def text(self, message: str) -> str:
        """Return a message without private fragments, or parts of them."""
        if not self._texts:
            return message
        return _TOKEN.sub(self._token, hide_texts(message, self._texts))

    def warning(self, warning: MergeWarning) -> MergeWarning:
        """Return a warning without private fragments."""
        return warning._replace(
            path=self._public_part(warning.path),
            message=self.text(warning.message),
            hint=self.text(warning.hint),
            brief=self.text(warning.brief),
        )

    def _token(self, match: re.Match[str]) -> str:
        """A message may shorten a value, or show one part of it, such as an image's registry."""
        token = match[0].rstrip(".:;")
        is_quoted = match.string.count("`", 0, match.start()) % 2 == 1
        if _is_word(token) and not is_quoted:
            return match[0]
        # A merge joins a private registry to upstream's path, so that no input has the whole.
        parts = (token, *token.split("/"))
        has_private_part = any(map(self._is_part_of_private_text, parts))
        has_private_word = any(word in self._private_words for word in WORD.findall(token))
        if has_private_part or has_private_word:
            return HIDDEN + match[0][len(token) :]
        return match[0]

    def _is_part_of_private_text(self, part: str) -> bool:
        is_public = all(word in self._inputs.public.words for word in WORD.findall(part))
        return len(part) >= MIN_LENGTH and not is_public and part in self._joined

    def _decision(self, decision: Decision, directory: str) -> Decision:
        names = filter(None, (decision.file, decision.new_path))
        is_in_private_file = any(path_in(directory, name) in self._files for name in names)
        if is_in_private_file and self._inputs.may_be_rendered:
            decision = decision.as_secret
        return self._with_hidden_values(decision, is_in_private_file=is_in_private_file)

    def _with_hidden_values(self, decision: Decision, *, is_in_private_file: bool) -> Decision:
        hide = partial(self._with_hidden_values, is_in_private_file=is_in_private_file)
        path = decision.path
        if decision.kind is Kind.KEPT:  # an answer needs the whole path of any other decision
            path = self._public_part(path)
        # Upstream's change to a value that you did not edit is public.
        has_local_edit = decision.kind is not Kind.APPLIED or bool(decision.parts)
        is_private = (is_in_private_file and has_local_edit) or path != decision.path
        return decision._replace(
            path=path,
            note=self.text(decision.note),
            names=tuple(map(self.text, decision.names)),
            parts=tuple(map(hide, decision.parts)),
            is_secret=decision.is_secret or is_private or self._has_private_value(decision),
        )

    def _has_private_value(self, decision: Decision) -> bool:
        values = decision.original, decision.upstream, decision.local, decision.result
        known = KnownText(_strings(values))
        if any(text in joined and text in known for joined in known.texts for text in self._texts):
            return True
        return any(hide_texts(value, self._escaped_texts) != value for value in known.texts)

    def _public_part(self, path: Path) -> Path:
        """End a path before a list item that is named by a private value."""
        for position, segment in enumerate(path):
            names = [value for _, value in segment.pairs] if isinstance(segment, Keyed) else []
            if any(self.text(f"`{name}`") != f"`{name}`" for name in names):
                return path[:position]
        return path

    @cached_property
    def _texts(self) -> list[str]:
        texts = {text.text for text in (*self._inputs.texts, *self._derived)}
        return sorted(text for text in texts if len(text) >= MIN_LENGTH)

    @cached_property
    def _escaped_texts(self) -> list[str]:
        """A text is spelled as its file has it, but a decision has the decoded value."""
        return [text for text in self._texts if "\\" in text or "''" in text]

    @cached_property
    def _joined(self) -> str:
        return "\n".join(self._texts)

    @cached_property
    def _private_words(self) -> set[str]:
        """Those that no message has by chance, since they mix letters, digits or cases."""
        words = set(WORD.findall(self._joined)) - self._inputs.public.words
        long_words = (word for word in words if len(word) >= 2 * MIN_LENGTH)
        return {word for word in long_words if not _is_word(word)}


def _is_word(text: str) -> bool:
    return text.isalpha() and text[1:].islower()


def _strings(value: object) -> Iterable[str]:
    if isinstance(value, dict):
        return _strings(list(value.values()))
    if isinstance(value, list | tuple):
        return [text for item in value for text in _strings(item)]
    return [str(value)]
