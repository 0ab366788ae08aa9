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
