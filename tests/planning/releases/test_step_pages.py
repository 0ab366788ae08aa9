"""A step reads the pages of its releases first, and a limited number of them."""

from pkgupdate.planning.releases.step_pages import may_skip_releases, pages_of_step


def test_release_candidates_come_last():
    pages = pages_of_step(
        "v1.0.0", "v1.1.1", ["v1.0.0", "v1.1.0-rc.1", "v1.1.0", "v1.1.1", "v2.0.0"]
    )
    assert pages.to_read == ["v1.1.1", "v1.1.0", "v1.1.0-rc.1"]
    assert pages.releases == ["v1.1.1", "v1.1.0"]


def test_only_the_next_patch_needs_no_list_of_tags():
    assert not may_skip_releases("v1.0.4", "v1.0.5")
    assert may_skip_releases("v1.0.4", "v1.1.0")
