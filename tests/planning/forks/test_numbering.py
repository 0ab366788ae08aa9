"""The version of a fork after an update."""

import pytest

from pkgupdate.planning.forks.numbering import (
    next_fork_version,
    raised_fork_version,
    with_repeated_version,
)


@pytest.mark.parametrize(
    ("new", "own", "version"),
    [
        pytest.param("1.4.1", "1.4.0-bb.2", "1.4.1-bb.2", id="a suffix"),
        pytest.param("1.4.1+up", "1.4.0+acme", "1.4.1+acme", id="build metadata"),
        pytest.param("1.6.0", "1.5.0", "1.5.0", id="a different minor number"),
        pytest.param("1.4.1", "0.1.0", "0.1.0", id="a lower number"),
        pytest.param("1.5.0", "1.4.1", None, id="a raised patch"),
        pytest.param("1.5.0", "1.5.0", None, id="the new version"),
        pytest.param("1.5.0", "${VERSION}", None, id="a placeholder"),
        pytest.param("${VERSION}", "1.4.0-bb.2", None, id="a placeholder upstream"),
    ],
)
def test_a_fork_keeps_its_numbering(new, own, version):
    assert next_fork_version("1.4.0", new, own) == version


def test_only_a_version_of_the_fork_is_raised():
    assert raised_fork_version("1.4.0+3", "1.4.0") == "1.4.0+4"
    assert raised_fork_version("1.4.0", "1.4.0") is None


@pytest.mark.parametrize("text", ["appVersion: 1.4.0", "version 1.4.0.1", "since 1.4.0"])
def test_other_numbers_of_a_readme_stay(text):
    assert with_repeated_version(text, "1.4.0", "2.0.0") == text


def test_a_placeholder_is_neither_continued_nor_raised():
    assert next_fork_version("${VERSION}", "1.4.1", "6.2.0") is None
    assert raised_fork_version("${VERSION}", "1.4.0") is None


@pytest.mark.parametrize(
    ("own", "raised"),
    [
        pytest.param("6.2.9", "6.2.10", id="an own number"),
        pytest.param("1.4.0-acme.2", "1.4.0-acme.3", id="a counted suffix"),
        pytest.param("1.4.0-acme", "1.4.0-acme.1", id="a suffix without a count"),
    ],
)
def test_the_last_number_of_the_fork_rises(own, raised):
    assert raised_fork_version(own, "1.4.0") == raised
