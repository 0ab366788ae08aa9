import pytest

from tests.support.deployers import NEW_TAG, WEB
from tests.support.held_images import COPY, held


def test_a_copy_is_found_without_any_build(site):
    site.prepare({"web.yaml": WEB}, NEW_TAG, {"base/eu.yaml": COPY})
    assert held(site) == [("eu.yaml", "apps/Deployment/web-eu")]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_copy_is_found_as_windows_saves_it(site, encoding):
    saved = COPY.replace("\n", "\r\n").encode(encoding)
    site.prepare({"web.yaml": WEB}, NEW_TAG, {"base/eu.yaml": saved})
    assert held(site) == [("eu.yaml", "apps/Deployment/web-eu")]
