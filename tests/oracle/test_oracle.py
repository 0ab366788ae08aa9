"""Thousands of generated merges whose correct result is known in advance."""

from functools import partial

import pytest

from .__main__ import CHUNK, TESTDATA, case_of, check, shown
from .judge import smallest

COUNTS = {"recipes": 5_000, "lines": 5_000, "strings": 1_000, "json": 1_000, "shared": 400}


@pytest.mark.parametrize(
    ("kind", "start"),
    [(kind, start) for kind, count in COUNTS.items() for start in range(0, count, CHUNK)],
)
@pytest.mark.slow
@pytest.mark.matrix("kind")
def test_generated_merges_give_their_known_results(kind: str, start: int) -> None:
    make = partial(case_of, kind, (TESTDATA,))
    found = check(make, range(start, start + CHUNK))
    for seed, what in found[:1]:
        text = shown(smallest(make(seed)))
        pytest.fail(f"{len(found)} of {CHUNK}; seed {seed}, {what}:\n{text}", pytrace=False)
