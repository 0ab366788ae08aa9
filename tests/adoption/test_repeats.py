"""Two sets of files are releases of one add-on only if each is mostly in the other."""

import pytest

from pkgupdate.adoption.repeats import is_repeat
from tests.support.adoption import resource


@pytest.mark.parametrize(
    ("one", "other", "expected"),
    [("abc", "abd", True), ("ab", "ac", False), ("a", "abc", False), ("abc", "a", False)],
)
def test_a_small_part_of_a_bundle_does_not_repeat_it(one, other, expected):
    assert is_repeat(map(resource, one), map(resource, other)) == expected
