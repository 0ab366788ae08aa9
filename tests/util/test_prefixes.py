import pytest

from pkgupdate.util.prefixes import common_prefix_length


@pytest.mark.parametrize(
    ("sequences", "length"),
    [([], 0), (["ab"], 2), (["ab", ""], 0), (["abc", "abc", "axc"], 1), (["ab", "abc"], 2)],
    ids=["none", "one", "an empty one", "the last differs", "one is shorter"],
)
def test_only_the_start_that_all_share_counts(sequences, length):
    assert common_prefix_length(sequences) == length
