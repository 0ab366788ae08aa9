"""Recognize a Job under its next name. A Job cannot be edited, so each run gets a new one.

earlier          later            one Job
migrate-1-4-0    migrate-1-4-1    yes: only a version or a time differs
migrate-x7k2p    migrate-9qw4z    yes, within one file: a generated word keeps its length
migrate-x7k2p    seed-9qw4z       no
"""

from collections.abc import Iterable
from itertools import product
from typing import Final, Protocol

from pkgupdate.util.prefixes import common_prefix_length
from pkgupdate.util.regex import regex

_VERSION: Final = regex(r"[-.]v?\d+(?:[-.]\d+)*(?=-|$)")
_MIN_GENERATED: Final = 3


class _Resource(Protocol):
    @property
    def file(self) -> str: ...

    @property
    def key(self) -> tuple[str, str, str, str]:
        """The group, kind, namespace and name."""


def match_renamed_jobs[R: _Resource](removed: Iterable[R], added: Iterable[R]) -> list[tuple[R, R]]:
    """Pair each removed Job with its next run. The names with the longest common start go first."""
    jobs = product(filter(_is_job, removed), filter(_is_job, added))
    candidates = [pair for pair in jobs if is_next_run(*pair)]
    matches: dict[R, R] = {}
    for old, new in sorted(candidates, key=_length_of_common_start, reverse=True):
        if old not in matches and new not in matches.values():
            matches[old] = new
    return list(matches.items())


def is_next_run(old: _Resource, new: _Resource) -> bool:
    """Return whether two resources may be runs of one Job."""
    *old_scope, old_name = old.key
    *new_scope, new_name = new.key
    if not _is_job(old) or old_scope != new_scope:
        return False
    if _VERSION.sub("", old_name) == _VERSION.sub("", new_name):
        return True
    old_start, *old_words = old_name.split("-")
    new_start, *new_words = new_name.split("-")
    if old.file != new.file or old_start != new_start or len(old_words) != len(new_words):
        return False
    return all(map(_may_have_same_source, old_words, new_words))


def _may_have_same_source(old: str, new: str) -> bool:
    if old == new or (_VERSION.fullmatch(f"-{old}") and _VERSION.fullmatch(f"-{new}")):
        return True
    return len(old) == len(new) and len(new) >= _MIN_GENERATED


def _is_job(resource: _Resource) -> bool:
    _, kind, _, _ = resource.key
    return kind == "Job"


def _length_of_common_start(jobs: tuple[_Resource, _Resource]) -> int:
    return common_prefix_length("/".join(job.key) for job in jobs)
