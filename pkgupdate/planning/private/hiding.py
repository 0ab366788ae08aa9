"""Keep private fragments out of a plan's report, which may become a commit message.

A decision hides its values if it is about a private file, or has a private fragment. A warning or
note keeps its words, and loses only the values:

    now gets `URL=none`, instead of your `URL=https://ping.example.com/blue-47` in ConfigMap site
    now gets `URL=none`, instead of your `URL=(hidden)` in ConfigMap site

An answer needs the name of a list item, and a report reads more from the files, such as images. So
the plan also gets `Masks`, with which `report/masked.py` makes a copy for the renderers.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence, Set
from dataclasses import replace
from functools import cached_property, partial
from itertools import pairwise
from typing import TYPE_CHECKING, Final

from pkgupdate.builds.envsubst import find_uses
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.sources import path_in
from pkgupdate.planning.private.inputs import PrivateInputs
from pkgupdate.secrets.listed_texts import MIN_LENGTH, ListedTexts
from pkgupdate.secrets.masks import Masks
from pkgupdate.sources.known_text import WORD, KnownText
from pkgupdate.sources.private_text import PrivateText
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.planning.plan import Plan

_TOKEN: Final = regex(r"""[^\s`'"=,()\[\]…]+""")
_PART: Final = regex(r"[^/:@]+")
"""Of an image or a URL."""
_NAME: Final = regex(r"[\w./:-]*\w")


class Hiding:
    """derived: what the update made of the inputs. files: those whose local values are hidden."""

    def __init__(
        self, inputs: PrivateInputs, derived: Sequence[PrivateText], files: Set[str]
    ) -> None:
        self._inputs, self._derived, self._files = inputs, derived, files

    def apply_to(self, plan: Plan) -> None:
        """Hide the private fragments in all that a plan reports."""
        if not self.masks:
            return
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
            masks=self.masks,
        )

    @cached_property
    def masks(self) -> Masks:
        """What the renderers must not get."""
        private = [*self._inputs.texts, *self._derived]
        texts = {text.text for text in private} | self._inputs.long_numbers
        texts.update(*map(self._private_parts, texts))
        derived_secrets = (text for text in self._derived if text.is_secret)
        secrets = frozenset(text.text for text in (*self._inputs.output_secrets, *derived_secrets))
        return Masks(frozenset(texts), secrets, frozenset(self._files), self._public_names(texts))

    def _private_parts(self, text: str) -> list[str]:
        public = self._inputs.public.words
        parts = (part for part in _parts_of(text) if len(part) >= MIN_LENGTH)
        private = (part for part in parts if not set(WORD.findall(part)) <= public)
        # An ordinary word would be missing wherever a sentence uses it.
        return [f"`{part}`" if _is_word(part) else part for part in private]

    def _public_names(self, texts: Set[str]) -> frozenset[str]:
        """Return the paths, and the names in Git or upstream, that contain a private text."""
        if not texts:
            return frozenset()
        public = self._inputs.public
        names = set(self._inputs.paths)
        # Only a text that consists of public words can be a part of a public name.
        if suspects := [text for text in texts if set(WORD.findall(text)) <= public.words]:
            known = set(_NAME.findall("\n".join(public.texts))) - texts
            names.update(name for name in known if any(text in name for text in suspects))
        return frozenset(filter(ListedTexts(texts).are_in, names))

    def text(self, message: str) -> str:
        """Return a message without private fragments, or parts of them."""
        return self.masks.matcher.hide(str(message))

    def warning(self, warning: MergeWarning) -> MergeWarning:
        """Return a warning without private fragments."""
        return warning._replace(
            path=self._public_part(warning.path),
            message=self.text(warning.message),
            hint=self.text(warning.hint),
            brief=self.text(warning.brief),
        )

    def _decision(self, decision: Decision, directory: str) -> Decision:
        names = filter(None, (decision.file, decision.new_path))
        is_in_private_file = any(path_in(directory, name) in self._files for name in names)
        # What is written was compared with the run with stand-ins; upstream's side was not.
        is_written = decision.kind is Kind.APPLIED and decision.result == decision.upstream
        if is_in_private_file and self._inputs.may_be_rendered and not is_written:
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
        return self.masks.matcher.are_in([values, *KnownText(_strings(values)).base64_contents])

    def _public_part(self, path: Path) -> Path:
        """End a path before a list item that is named by a private value."""
        for position, segment in enumerate(path):
            names = [value for _, value in segment.pairs] if isinstance(segment, Keyed) else []
            if any(self.text(f"`{name}`") != f"`{name}`" for name in names):
                return path[:position]
        return path


def _parts_of(text: str) -> Iterator[str]:
    """Yield what a message may show of a value: a word, a registry, or an image's short name.

    >>> sorted(set(_parts_of("hub.corp/payments/web:1")))[:5]
    ['1', 'hub.corp', 'hub.corp/payments', 'hub.corp/payments/web:1', 'payments']
    """
    for token in _TOKEN.findall(text):
        yield token
        parts = list(_PART.finditer(token))
        yield from (part[0] for part in parts)
        yield from (token[first.start() : second.end()] for first, second in pairwise(parts))
    # A password can contain `${`, which the checks of Flux's substitution quote.
    yield from (use.excerpt for use in find_uses(text))
    # No message has such a word by chance.
    yield from (word for word in WORD.findall(text) if len(word) >= 2 * MIN_LENGTH)


def _is_word(text: str) -> bool:
    return text.isalpha() and text[1:].islower()


def _strings(value: object) -> Iterable[str]:
    if isinstance(value, dict):
        return _strings(list(value.values()))
    if isinstance(value, list | tuple):
        return [text for item in value for text in _strings(item)]
    return [str(value)]
