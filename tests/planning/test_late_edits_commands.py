"""Pins are raised by an answer on the review page, or by `preferNewer` if the builds agree."""

from pathlib import Path

import pytest

from pkgupdate.merge.decisions import Rule
from pkgupdate.operations.keyword_frontend import KeywordFrontend
from pkgupdate.operations.review import review_update
from tests.support.chart_renders import helm_on_path
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.forks import POLICY
from tests.support.pinned_charts import pin_beside_mirror

__all__ = ["fork", "helm_on_path", "isolated_home", "run"]
pytestmark = pytest.mark.usefixtures("helm_on_path")


@pytest.mark.parametrize(
    "policy",
    [
        pytest.param("warnings: [{check: held-image, then: ignore}]", id="a waiver"),
        pytest.param("protect: [{resource: values.yaml, path: image}]", id="a protection"),
    ],
)
def test_the_policy_keeps_a_pin_from_prefer_newer(fork, policy):
    pin_beside_mirror(fork)
    fork.edit({"../pkgupdate.policy": f"{POLICY}preferNewer: true\n{policy}\n"})
    fork.ok("update", "p@v1.0.1", "--build")
    assert "tag: 2.1.0\n" in fork.read("values.yaml")


def test_a_run_without_builds_only_reports(fork):
    pin_beside_mirror(fork)
    done = fork.ok("update", "p@v1.0.1", "--prefer-newer", "--no-build")
    assert "held-image" in done
    assert "tag: 2.1.0\n" in fork.read("values.yaml")


def cards_of(review):
    content = review.section_content(review.sections[0])
    rows = (row for part in content.stretches for row in content.build_rows(part.rows))
    return [note for row in rows for note in row.notes if note.is_collision]


def test_the_review_page_asks_about_the_new_tag(fork):
    pin_beside_mirror(fork)

    def serve(review, _title, apply, _save, **_):
        (offer,) = (decision for decision in review.decisions if decision.rule is Rule.PIN)
        assert [decision.key for decision in review.unanswered] == [offer.key]
        (card,) = cards_of(review)
        assert "this pin holds the image" in card.words
        review.answer_decision(offer, "upstream")
        assert (review.unanswered_count, review.answered_count) == (0, 1)
        assert "it gets the new one" in cards_of(review)[0].words
        return apply()

    ui, plan_file = KeywordFrontend({}), Path("plan.json")
    assert review_update(ui, Path("p"), "v1.0.1", plan_file, None, serve, shows_secrets=False)
    assert "tag: 2.1.4\n" in fork.read("values.yaml")
