"""Determine which private fragments a plan's report must not show."""

from collections.abc import Iterator, Sequence, Set
from functools import cached_property
from itertools import pairwise
from typing import TYPE_CHECKING, Final

from pkgupdate.builds.deployers.envsubst import find_uses
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.private.inputs import PrivateInputs
from pkgupdate.planning.private.masked_plan import hide_in_plan, hide_in_warning
from pkgupdate.secrets.listed_texts import MIN_LENGTH, ListedTexts
from pkgupdate.secrets.masks import Masks
from pkgupdate.sources.known_text import WORD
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
        if self.masks:
            hide_in_plan(plan, self.masks, may_be_rendered=self._inputs.may_be_rendered)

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
        return self.masks.hide(str(message))

    def warning(self, warning: MergeWarning) -> MergeWarning:
        """Return a warning without private fragments."""
        return hide_in_warning(warning, self.masks)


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
