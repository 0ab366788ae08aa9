"""A new version in a field that the team deleted is withheld, and asks no question."""

import pytest

from pkgupdate import Kind, merge_yaml


@pytest.mark.parametrize(
    ("template", "local"),
    [
        pytest.param("a: b\nchart: {}\n", "a: b\n", id="a field"),
        pytest.param("a: b\nref:\n  tag: {}\n", "a: b\n", id="a map"),
        pytest.param("c.yaml: |\n  a: b\n  chart: {}\n", "c.yaml: |\n  a: b\n", id="in a string"),
    ],
)
def test_the_dropped_version_is_withheld(template, local):
    merged = merge_yaml(template.format("1.4.0"), template.format("1.5.0"), local)
    places = [place for decision in merged.decisions for place in decision.places]
    assert merged.text == local
    assert [(place.kind, place.rule) for place in places] == [(Kind.WITHHELD, "deleted-version")]


def test_a_version_label_is_not_listed():
    template = "labels:\n  app: web\n  app.kubernetes.io/version: {}\n"
    merged = merge_yaml(template.format("1.4.0"), template.format("1.5.0"), "labels:\n  app: web\n")
    assert [decision.kind for decision in merged.decisions] == [Kind.KEPT]


def test_comments_still_merge_beside_it():
    original, local = "# old\na: b\nchart: 1.4.0\n", "# old\na: b\n"
    assert merge_yaml(original, "# new\na: b\nchart: 1.5.0\n", local).text == "# new\na: b\n"
