"""A quotation has upstream's words, and none of its markup."""

import pytest

from pkgupdate.releases.quotation import excerpt


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        pytest.param("See [the guide](https://example.org/a)", "See the guide", id="link"),
        pytest.param("**NOTE:** needs 1.21", "NOTE: needs 1.21", id="bold"),
        pytest.param("Drop it ([#513](https://example.org/513))", "Drop it", id="credit"),
        pytest.param("The port moves. Open the new one first.", "The port moves. …", id="long"),
    ],
)
def test_an_excerpt_is_plain_and_short(text, shown):
    assert excerpt(text, 5) == shown
