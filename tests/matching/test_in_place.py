"""Items pair by their place only if equally many left and arrived there."""

from collections import Counter

import pytest

from pkgupdate.matching.in_place import pairs_in_place, similarity_after_rename


def pairs(before, after, **options):
    """Equal words are neighbours, and words with one initial are similar."""
    olds, news = before.split(), after.split()
    matched = {word: word for word in olds if word in news}
    return dict(pairs_in_place(olds, news, matched, lambda a, b: a[0] == b[0], **options))


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        pytest.param("a web z", "a shop z", {"web": "shop"}, id="one for one"),
        pytest.param("a w1 d1 z", "a w2 d2 z", {"w1": "w2", "d1": "d2"}, id="two for two"),
        pytest.param("web a db", "shop a sql", {"web": "shop", "db": "sql"}, id="two places"),
        pytest.param("a web z", "a shop mail z", {}, id="more arrive"),
        pytest.param("a web z", "a z shop", {}, id="a different place"),
        pytest.param("a w1 d1 z", "a d2 w2 z", {}, id="swapped"),
        pytest.param("a w1 w2 z", "a w3 w4 z", {}, id="equally similar"),
    ],
)
def test_candidates(before, after, expected):
    assert pairs(before, after) == expected


def test_an_item_of_a_different_sequence_is_no_neighbour():
    assert pairs("A web", "shop A", sequence_of=str.isupper) == {"web": "shop"}


def test_a_long_run_of_replacements_is_not_scored():
    assert not [*pairs_in_place(range(50), range(50, 100), {}, lambda a, b: pytest.fail("scored"))]


@pytest.mark.parametrize(
    ("before", "after", "score"),
    [
        pytest.param("web-config", "shop-config", 1, id="follows the name"),
        pytest.param("web-config", "web-config", 1, id="keeps the old name"),
        pytest.param("webhook", "shophook", 0, id="part of a longer word"),
    ],
)
def test_a_value_may_follow_the_name(before, after, score):
    old, new = (Counter([(("key",), text)]) for text in (before, after))
    assert similarity_after_rename(old, new, "web", "shop") == score
