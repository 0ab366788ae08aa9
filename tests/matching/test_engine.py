"""The matching engine, on strings."""

import pytest

from pkgupdate.matching.engine import Evidence, Matcher, Pass
from pkgupdate.matching.scores import match_by_alignment

EQUAL = Pass("equal", "exact", lambda m: m.propose_pairs_by_key(str))
INITIAL = Pass("initial", "heuristic", lambda m: m.propose_pairs_by_key(lambda word: word[0]))


def test_later_passes_see_only_unmatched_items_and_each_match_records_its_pass() -> None:
    found = Matcher(["ant", "ape", "bee"], ["asp", "ant", "cat"]).run_passes([EQUAL, INITIAL])
    assert found.pairs == {"ant": "ant", "ape": "asp"}
    assert found.evidence == {
        "ant": Evidence("equal", "exact"),
        "ape": Evidence("initial", "heuristic"),
    }
    assert (found.removed_items(), found.added_items()) == (["bee"], ["cat"])


def test_ambiguous_key_matches_nothing() -> None:
    assert not Matcher(["ant", "ape"], ["asp", "auk"]).run_passes([INITIAL]).pairs


@pytest.mark.parametrize("rival", [("a", "y"), ("b", "x")])
def test_competing_proposals_cancel_each_other(rival: tuple[str, str]) -> None:
    step = Pass("any", "heuristic", lambda _: [("a", "x"), rival, ("c", "z")])
    assert Matcher("abc", "xyz").run_passes([step]).pairs == {"c": "z"}


def test_alignment_keeps_the_better_of_two_crossing_pairs() -> None:
    scores = {("a", "y"): 0.6, ("b", "x"): 0.9, ("c", "z"): 0.4}
    assert [*match_by_alignment("abc", "xyz", lambda *pair: scores.get(pair, 0), 0.5)] == [
        ("b", "x")
    ]
