"""The result of a command."""

from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True)
class Outcome:
    code: int
    out: str
    err: str
    details: str = ""

    @property
    def shown(self) -> str:
        """All output, and what `--format details` would add to the report of an update."""
        return self.out + self.err + self.details


Run = Callable[..., Outcome]
