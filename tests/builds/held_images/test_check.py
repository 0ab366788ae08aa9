import pytest

from pkgupdate.builds.held_images.package import Neighbours
from tests.support.deployers import NEW_TAG, PLAIN, WEB
from tests.support.held_images import COPY, held, held_in_memory


def test_a_copy_is_found_without_any_build(site):
    site.prepare({"web.yaml": WEB}, NEW_TAG, {"base/eu.yaml": COPY})
    assert held(site) == [("eu.yaml", "apps/Deployment/web-eu")]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_copy_is_found_as_windows_saves_it(site, encoding):
    saved = COPY.replace("\n", "\r\n").encode(encoding)
    site.prepare({"web.yaml": WEB}, NEW_TAG, {"base/eu.yaml": saved})
    assert held(site) == [("eu.yaml", "apps/Deployment/web-eu")]


def test_a_raise_asks_for_the_builds_that_the_update_did_not_need():
    calls = []
    for upstream in ({"web.yaml": WEB.replace("replicas: 1", "replicas: 2")}, NEW_TAG):
        held_in_memory(PLAIN, upstream, {}, build=lambda upstream=upstream: calls.append(upstream))
    assert calls == [NEW_TAG]


@pytest.mark.parametrize(
    ("have_changed", "versions", "expected"),
    [(True, None, ["not-checked"]), (False, None, []), (True, ((), ()), [])],
)
def test_a_changed_kustomization_that_cannot_be_fetched_is_not_checked(
    have_changed, versions, expected
):
    neighbours = Neighbours(have_changed, lambda: versions)
    reasons = held_in_memory(PLAIN, NEW_TAG, {}, neighbours=neighbours)
    assert [reason.check for reason in reasons] == expected


def test_the_files_are_still_checked_if_their_neighbour_cannot_be_fetched():
    neighbours = Neighbours(True, lambda: None)
    reasons = held_in_memory(PLAIN, NEW_TAG, {"eu.yaml": COPY}, neighbours=neighbours)
    assert [reason.check for reason in reasons] == ["not-checked", "held-image"]


@pytest.mark.parametrize(("edits", "builds"), [({}, 0), ({"eu.yaml": COPY}, 1)])
def test_a_revisited_update_builds_only_if_its_own_files_may_hold_an_image(edits, builds):
    calls = []
    held_in_memory(PLAIN, NEW_TAG, edits, build=lambda: calls.append(1), builds_always=False)
    assert len(calls) == builds
