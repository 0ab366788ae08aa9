import pytest

from pkgupdate.util.text_cache import MAX_CHARACTERS, once_per_text


def test_a_result_is_computed_once_even_if_it_is_none():
    calls = []
    cached = once_per_text(calls.append)
    assert [cached(text) for text in "aba"] == [None] * 3
    assert calls == ["a", "b"]


@pytest.mark.parametrize(("letters", "share"), [("aa", 1), ("abca", 3)])
def test_the_cache_keeps_no_more_text_than_its_limit(letters, share):
    calls = []
    cached = once_per_text(lambda text: calls.append(text[0]))
    for letter in letters:
        cached(letter * (MAX_CHARACTERS // share))
    assert calls == list(letters)
