"""Compute a fact about a text once, although checks, builds and equal copies each ask for it."""

from collections.abc import Callable, Hashable
from functools import wraps
from typing import Any, ClassVar, Final

MAX_CHARACTERS: Final = 2_000_000
"""The usual capacity. Texts differ too much in size for a limit on their number."""
_ENTRY_OVERHEAD: Final = 100


class TextCache[Result]:
    """Shares results, which callers must not change. A full cache starts again.

    It has no lock, which a forked worker would inherit. Threads at worst compute a result twice.
    """

    instances: ClassVar[list[TextCache[Any]]] = []

    def __init__(self, *, capacity: int = MAX_CHARACTERS) -> None:
        self._capacity = capacity
        self.instances.append(self)
        self.clear()

    def clear(self) -> None:
        """Forget all results."""
        self._results: dict[Hashable, tuple[Result]] = {}
        self._size = 0

    def get(self, key: Hashable, size: int, compute: Callable[[], Result]) -> Result:
        """Return the result for a key that keeps `size` characters in memory."""
        size += _ENTRY_OVERHEAD
        if size > self._capacity // 2:
            return compute()
        if known := self._results.get(key):
            return known[0]
        result = compute()
        if key in self._results:  # `compute` has stored it
            return result
        if self._size + size > self._capacity:
            self.clear()
        self._results[key] = (result,)
        self._size += size
        return result


def once_per_text[Text: (str, bytes), Result](
    function: Callable[[Text], Result],
) -> Callable[[Text], Result]:
    """Give a function that depends only on its text a `TextCache`."""
    results: TextCache[Result] = TextCache()

    @wraps(function)
    def cached(text: Text) -> Result:
        return results.get(text, len(text), lambda: function(text))

    return cached
