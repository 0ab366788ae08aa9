"""A stop for release notes ends only when the notes say so, not when they cannot be read."""

import pytest

from pkgupdate.bot import job
from pkgupdate.planning.releases.release_lookup import ReleaseLookup
from pkgupdate.sources.release_pages import PagesUnavailable, ReleasePage, ReleasePages
from tests.support.memory_host import MemoryHost

pytestmark = pytest.mark.usefixtures("processes")


@pytest.mark.parametrize("requests", ["each", "one"])
def test_an_outage_does_not_merge_what_the_notes_stopped(runner, monkeypatch, requests):
    host = MemoryHost()
    monkeypatch.setattr(job, "host_of_job", lambda: host)
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    monkeypatch.delenv("PKGUPDATE_LOOK_UP_RELEASES")
    monkeypatch.setattr(ReleaseLookup, "may_have_pages", lambda *_: True)

    def is_merged_with(page):
        def read(*_):
            if page is None:
                raise PagesUnavailable("the rate limit is reached")
            return ReleasePage(page, 0, "")

        monkeypatch.setattr(ReleasePages, "read", read)
        runner.job(f"--requests={requests}", "--auto-merge=squash")
        return any(request.may_auto_merge for request in host.open_requests())

    runner.publish("v1.0.1")
    assert not is_merged_with("## Action required\n- Drain the queue.\n")
    assert not is_merged_with(None)
    runner.publish("v1.0.2")
    assert not is_merged_with(None)
    assert is_merged_with("## Action required\nNone\n")
