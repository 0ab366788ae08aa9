"""Upstream's prose in our commit messages acts on no issue."""

import pytest

from pkgupdate.git.repository.host_markup import neutralize_prose, neutralize_subject


@pytest.mark.parametrize("neutralize", [neutralize_prose, neutralize_subject])
@pytest.mark.parametrize("place", ["o/r/issues/", "g/r/-/issues/", "o/r/pull/"])
def test_an_issue_is_not_closed_by_its_address(neutralize, place):
    assert (
        neutralize(f"Closes https://example.com/{place}12")
        == f"Closes https://example.com/{place} 12"
    )


def test_other_addresses_stay():
    text = "Fixes https://example.com/docs/12"
    assert neutralize_prose(text) == text


def test_an_exclamation_mark_does_not_close_an_issue_on_gitea():
    assert neutralize_subject("Fixes !4, at last!") == "Fixes ! 4, at last!"
