"""Version constraints for sources without Git history."""

from types import SimpleNamespace

import pytest

from pkgupdate.errors import UpstreamError
from pkgupdate.sources.versions import VersionList


@pytest.mark.parametrize(("locked", "latest"), [("1.0.0", "1.1.0"), ("1.2.0", "1.2.0")])
def test_latest_never_downgrades_from_a_version_that_is_no_longer_listed(locked, latest):
    source = VersionList("chart", lambda: ["1.0.0", "1.1.0"])
    fetched = SimpleNamespace(ref=locked, commit="0" * 40)
    assert source.resolve("latest", "/", fetched=fetched).ref == latest


def test_git_query_is_refused_for_a_source_without_history():
    source = VersionList("chart", lambda: ["1.0.0"])
    with pytest.raises(UpstreamError) as raised:
        source.run_query("log")
    assert raised.value.code == "no-history"
