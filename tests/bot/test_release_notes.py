"""A patch merges itself only in a run that has read its release notes."""

import pytest

from pkgupdate.bot import job
from pkgupdate.bot.records import Status, read_record
from pkgupdate.planning.releases.release_lookup import ReleaseLookup
from pkgupdate.sources.release_pages import PagesUnavailable, ReleasePage, ReleasePages
from tests.support.memory_host import MemoryHost

pytestmark = pytest.mark.usefixtures("processes")


def publish_patch(runner, version):
    runner.release({"README.md": version}, version)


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

    publish_patch(runner, "v1.0.1")
    assert not is_merged_with(None)
    assert not is_merged_with("## Action required\n- Drain the queue.\n")
    assert not is_merged_with(None)
    publish_patch(runner, "v1.0.2")
    assert not is_merged_with(None)
    assert is_merged_with("## Action required\nNone\n")


def test_the_dashboard_gives_the_remedy_for_an_unread_page(runner, host, monkeypatch):
    def read(*_):
        raise PagesUnavailable("the rate limit is reached")

    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    monkeypatch.delenv("PKGUPDATE_LOOK_UP_RELEASES")
    monkeypatch.setattr(ReleaseLookup, "may_have_pages", lambda *_: True)
    monkeypatch.setattr(ReleasePages, "read", read)
    publish_patch(runner, "v1.0.1")
    runner.job("--auto-merge=squash", "--dashboard")
    shown = str(host.issues).replace("\\", "")
    assert "the rate limit is reached" in shown and "GH_COM_TOKEN" in shown


def test_the_state_that_0_6_wrote_for_release_notes_still_opens(runner, host):
    publish_patch(runner, "v1.0.1")
    runner.job()
    request = host.open_requests()[0]
    body = "<!-- pkgupdate-state: v=2 status=review job=ab from=cd notes=cd -->"
    record = read_record(request._replace(body=body))
    assert (record.status, record.job, record.starts) == (Status.REVIEW, "ab", ("cd",))
