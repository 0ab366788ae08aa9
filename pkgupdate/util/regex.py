"""Lazily compiled regular expressions.

Compiling every pattern at import time would take longer than most commands run.
"""

import re
from collections import deque
from contextlib import suppress
from typing import Any, AnyStr, cast


class _Regex[AnyStr: (bytes, str)]:
    """A proxy that compiles the pattern on first use and caches its attributes."""

    def __init__(self, pattern: AnyStr, flags: int) -> None:
        self.pattern: AnyStr = pattern
        self.flags = flags
        _uncompiled.append((pattern, flags))

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):  # introspection must not trigger compilation
            raise AttributeError(name)
        value = getattr(re.compile(self.pattern, self.flags), name)
        setattr(self, name, value)
        return value


_uncompiled: deque[tuple[Any, int]] = deque(maxlen=400)
"""`re` keeps 512 compiled patterns, some of which are those of libraries."""


def compile_next() -> bool:
    """Compile one pattern ahead of its use. Return false if none is left."""
    try:
        pattern, flags = _uncompiled.popleft()
    except IndexError:
        return False
    with suppress(re.error):  # its use reports that
        re.compile(pattern, flags)
    return True


def regex[AnyStr: (bytes, str)](pattern: AnyStr, flags: int = 0) -> re.Pattern[AnyStr]:
    """Return a lazy `re.compile(pattern, flags)`; an invalid pattern fails on first use."""
    return cast("re.Pattern[AnyStr]", _Regex(pattern, flags))
