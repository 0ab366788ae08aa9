"""The trailers of our commits identify an update, and do nothing else on a Git host."""

import pytest

from pkgupdate.bot.seal import RequestPurpose, read_seal, with_seal, with_trailers
from pkgupdate.git.repository.host_markup import acts_on_host

NAMES = [
    "apps/shop",
    "fixes #1",
    'a\\b "!2"',
    "@team/app",
    "GH-3",
    "[skip ci]",
    "skip-checks: true",
]


@pytest.mark.parametrize("name", NAMES)
def test_any_name_is_read_back_and_references_nothing(name):
    purpose = RequestPurpose(name, name, name)
    message = with_seal("tree 1", with_trailers("Update\n", purpose, "ab"))
    assert not acts_on_host(message)
    assert read_seal("tree 1", message) == (purpose, "ab", True)


@pytest.mark.parametrize("name", ["fixes #1", '"quoted"', '"\\u0041"', "12"])
def test_an_unescaped_name_of_an_earlier_release_is_read_as_it_is(name):
    trailers = f"Pkgupdate-Package: {name}\nPkgupdate-Base: main\nPkgupdate-Version: v1\n"
    message = with_seal("tree 1", f"Update\n\n{trailers}Pkgupdate-Plan: ab\n")
    assert read_seal("tree 1", message).purpose == (name, "main", "v1")
