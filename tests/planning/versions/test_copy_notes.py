"""A note about an older image names only a release that exists."""

import pytest
import yaml

from tests.support.function_runs import krm_resource


def pod(tag):
    spec = {"containers": [{"name": "web", "image": f"example.com/web:{tag}"}]}
    return {"web.yaml": yaml.safe_dump(krm_resource("web", "Pod", spec=spec))}


@pytest.mark.parametrize(
    ("pinned", "words"),
    [("v1.0.0", "your image is that of v1.0.0"), ("v1.0.5", "no release was found with its tag")],
)
def test_an_older_image_is_attributed_only_to_a_real_release(fork, pinned, words):
    for tag in ("v1.0.0", "v1.1.0", "v1.2.0"):
        fork.release(pod(tag), tag)
    fork.get("v1.1.0", pod(pinned))
    assert words in " ".join(fork.ok("update", "p@v1.2.0").split())
