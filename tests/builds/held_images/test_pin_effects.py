"""`preferNewer` raises a pin only if the builds show no further effect."""

import pytest

from tests.support.chart_renders import helm_on_path
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.pinned_charts import pin_beside_mirror
from tests.support.team_files import helm_release

__all__ = ["fork", "helm_on_path", "isolated_home", "run"]
pytestmark = pytest.mark.usefixtures("helm_on_path")
LABEL = "  labels:\n    app.kubernetes.io/version: {{ .Values.image.tag | quote }}\n"
RANDOM = "  annotations:\n    restart: {{ randAlphaNum 9 | quote }}\n"
OTHER_USE = "  annotations:\n    schema: {{ .Values.image.tag | quote }}\n"


@pytest.mark.parametrize(
    ("metadata", "tag"),
    [
        pytest.param(LABEL + RANDOM, "2.1.4", id="a version label and a random value"),
        pytest.param(OTHER_USE, "2.1.0", id="the tag has a further use"),
    ],
)
def test_only_images_and_their_labels_may_change(fork, metadata, tag):
    pin_beside_mirror(fork, metadata)
    fork.ok("update", "p@v1.0.1", "--prefer-newer", "--build")
    assert f"tag: {tag}\n" in fork.read("values.yaml")


@pytest.mark.parametrize(("values", "tag"), [("{}", "2.1.4"), ("{image: {tag: 2.0.0}}", "2.1.0")])
def test_a_second_pin_keeps_the_first(fork, values, tag):
    pin_beside_mirror(fork)
    staging, production = (helm_release(f"values: {own}", "./p") for own in ("{}", values))
    fork.edit({"../staging/web.yaml": staging, "../production/web.yaml": production})
    fork.ok("update", "p@v1.0.1", "--prefer-newer", "--build")
    assert f"tag: {tag}\n" in fork.read("values.yaml")
