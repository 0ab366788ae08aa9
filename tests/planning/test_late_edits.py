"""Pins are raised by an answer on the review page, or by `preferNewer` if the builds agree."""

from pathlib import Path

import pytest

from pkgupdate.merge.decisions import Rule
from pkgupdate.operations.keyword_frontend import KeywordFrontend
from pkgupdate.operations.review import review_update
from tests.support.chart_renders import helm_on_path
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.forks import POLICY, Fork
from tests.support.pinned_charts import TEMPLATE, chart

__all__ = ["fork", "helm_on_path", "isolated_home", "run"]
pytestmark = pytest.mark.usefixtures("helm_on_path")
LABEL = "  labels:\n    app.kubernetes.io/version: {{ .Values.image.tag | quote }}\n"
RANDOM = "  annotations:\n    restart: {{ randAlphaNum 9 | quote }}\n"
OTHER_USE = "  annotations:\n    schema: {{ .Values.image.tag | quote }}\n"


def pinned(fork: Fork, metadata: str = "") -> None:
    template = {"templates/web.yaml": TEMPLATE.replace("spec:\n", f"{metadata}spec:\n")}
    fork.release(chart("2.1.0", "0.5") | template, "v1.0.0")
    fork.release(chart("2.1.4", "0.5") | template, "v1.0.1")
    values = chart("2.1.0", "0.5")["values.yaml"].replace('""', "2.1.0")
    fork.get("v1.0.0", {"values.yaml": values.replace("example.com/web", "mirror.example/web")})


@pytest.mark.parametrize(
    ("metadata", "policy", "tag"),
    [
        pytest.param(LABEL + RANDOM, "", "2.1.4", id="a version label and a random value"),
        pytest.param(OTHER_USE, "", "2.1.0", id="the tag has a further use"),
        pytest.param("", "warnings: [{check: held-image, then: ignore}]", "2.1.0", id="a waiver"),
        pytest.param(
            "", "protect: [{resource: values.yaml, path: image}]", "2.1.0", id="protected"
        ),
    ],
)
def test_prefer_newer_raises_a_pin_only_if_nothing_else_changes(fork, metadata, policy, tag):
    pinned(fork, metadata)
    fork.edit({"../pkgupdate.policy": f"{POLICY}preferNewer: true\n{policy}\n"})
    fork.ok("update", "p@v1.0.1", "--build")
    assert f"tag: {tag}\n" in fork.read("values.yaml")


def test_a_run_without_builds_only_reports(fork):
    pinned(fork)
    done = fork.ok("update", "p@v1.0.1", "--prefer-newer", "--no-build")
    assert "held-image" in done
    assert "tag: 2.1.0\n" in fork.read("values.yaml")


def test_the_review_page_offers_the_new_tag(fork):
    pinned(fork)

    def serve(review, _title, apply, _save, **_):
        (offer,) = (decision for decision in review.decisions if decision.rule is Rule.PIN)
        review.answer_decision(offer, "upstream")
        return apply()

    ui, plan_file = KeywordFrontend({}), Path("plan.json")
    assert review_update(ui, Path("p"), "v1.0.1", plan_file, None, serve, shows_secrets=False)
    assert "tag: 2.1.4\n" in fork.read("values.yaml")
