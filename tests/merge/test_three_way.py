import pytest

from pkgupdate.document.values import MISSING
from pkgupdate.merge.three_way import decide_three_way

NONE = MISSING


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        (1, 1, 1, None),
        (NONE, NONE, NONE, None),
        (1, 2, 2, "agreed same-change local"),
        (1, NONE, NONE, "agreed same-change local"),
        (NONE, 1, 1, "agreed same-change local"),
        (1, 2, 1, "applied upstream-only upstream"),
        (1, NONE, 1, "applied upstream-only upstream"),
        (NONE, 1, NONE, "applied upstream-only upstream"),
        (1, 1, 2, "kept local-only local"),
        (1, 1, NONE, "kept local-only local"),
        (NONE, NONE, 1, "kept local-only local"),
        (1, NONE, 2, "collision delete-edit local"),
        (1, 2, NONE, "collision edit-delete local"),
        (1, 2, 3, "collision edit-edit upstream"),
        (NONE, 2, 3, "collision edit-edit upstream"),
    ],
)
def test_every_three_way_combination_has_the_expected_outcome(
    original, upstream, local, expected
) -> None:
    outcome = decide_three_way(original, upstream, local)
    assert (outcome and " ".join(outcome)) == expected


def test_caller_can_supply_the_equality_function() -> None:
    assert decide_three_way("a", "A", "b", same=lambda x, y: x.lower() == y.lower()).kind == "kept"
