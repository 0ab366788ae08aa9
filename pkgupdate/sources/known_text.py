"""A collection of texts that can be asked whether it has a value.

>>> known = KnownText(["url: db://app:Blue-Kettle@db", "data: {key: UmVkLVRlYXBvdA==}"])
>>> "Blue-Kettle" in known, "Red-Teapot" in known, "Kettl" in known
(True, True, False)
"""

import re
from collections.abc import Iterable, Set
from functools import cached_property
from typing import Final

from pkgupdate.document.encoding import decode
from pkgupdate.package.tree import FileState, blob_id
from pkgupdate.sources.scalars import decode_base64_text
from pkgupdate.util.regex import regex

WORD: Final = regex(r"[^\W_]+")
BASE64: Final = regex(r"[A-Za-z0-9+/]{6,}={0,2}")
_BASE64_DEPTH: Final = 2
"""An image pull Secret encodes its password twice."""
MIN_DISTINCTIVE: Final = 6
"""A shorter value is often a part of another one by chance, so it must stand on its own."""


class KnownText:
    """Texts, together with what their base64 decodes to, unless `decodes` is off."""

    def __init__(self, texts: Iterable[str], *, decodes: bool = True) -> None:
        self.texts = tuple(dict.fromkeys(texts))
        self._depth = _BASE64_DEPTH if decodes else 0
        self._answers: dict[str, bool] = {}

    @classmethod
    def of_files(cls, files: Iterable[FileState]) -> KnownText:
        """Collect files. A binary one is known by its id, as its fragment is."""
        texts = []
        for state in files:
            text = decode(state.content)
            texts.append(blob_id(state.content) if text is None else text)
        return cls(texts)

    def __add__(self, other: KnownText) -> KnownText:
        """Return the texts of both."""
        return KnownText((*self.texts, *other.texts))

    @cached_property
    def lines(self) -> Set[str]:
        """Each line without its indentation."""
        return {line.strip() for text in self.texts for line in text.split("\n")}

    @cached_property
    def words(self) -> Set[str]:
        """Each run of letters and digits."""
        return set(WORD.findall(self._text))

    def __contains__(self, value: str) -> bool:
        """Return whether a value appears, other than inside a longer word."""
        if value not in self._answers:
            self._answers[value] = self._has(value)
        return self._answers[value]

    def _has(self, value: str) -> bool:
        if not set(WORD.findall(value)) <= self.words:
            return False
        boundary = r"[^\W_]" if len(value) >= MIN_DISTINCTIVE else r"""[^\s'",=\[\]{}]"""
        # The value comes first in the pattern, which makes the search fast.
        pattern = re.compile(rf"{re.escape(value)}(?!{boundary})")
        for match in pattern.finditer(self._text):
            previous = self._text[match.start() - 1 : match.start()]
            if not re.match(boundary, previous):
                return True
        return False

    @cached_property
    def _text(self) -> str:
        return "\n".join((*self.texts, *self.base64_contents))

    @cached_property
    def base64_contents(self) -> list[str]:
        """What the base64 in the texts decodes to, and the base64 in that."""
        layers = ["\n".join(self.texts)]
        for _ in range(self._depth):
            encoded = dict.fromkeys(BASE64.findall(layers[-1]))
            layers.append("\n".join(filter(None, map(decode_base64_text, encoded))))
        return layers[1:]
