"""Equal collisions and changes in embedded data are reported once."""

import json
from textwrap import indent

import pytest

from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import make_report
from pkgupdate.report.text import render_text
from tests.package.support import merge, resource

pytestmark = pytest.mark.parametrize("render", [render_text, render_markdown])


def boards(plugin, *, names=("board",), last=None, title="Ours"):
    panels = [{"id": n, "plugin": plugin, "title": f"Panel {n}"} for n in range(20)]
    panels[-1]["plugin"] = last or plugin
    text = indent(json.dumps({"title": title, "panels": panels}, indent=2), "    ")
    return {f"{name}.yaml": resource(name, f"data:\n  {name}.json: |\n{text}\n") for name in names}


def unfolded(text):
    return text.partition("<details>")[0]


def report_of(*versions):
    result = merge(*versions)
    return make_report("merge", result.decisions, result.changes)


@pytest.mark.integration
@pytest.mark.parametrize("names", [("board",), ("nodes", "pods")])
def test_equal_collisions_appear_once_with_their_number_and_resources(render, names):
    text = render(report_of(*(boards(plugin, names=names) for plugin in ("p10", "p14", "p11"))))
    assert unfolded(text).count("p14") == 1
    assert f"plugin in {20 * len(names)} places" in text
    assert all(name in text for name in names)


@pytest.mark.integration
@pytest.mark.usefixtures("own_words_shown")
def test_a_collision_with_a_different_value_keeps_its_own_line(render):
    text = render(report_of(boards("p10"), boards("p14"), boards("p11", last="p12")))
    assert "plugin in 19 places" in text
    assert (unfolded(text).count("p11"), unfolded(text).count("p12")) == (1, 1)


@pytest.mark.integration
def test_equal_changes_beside_a_collision_appear_once(render):
    versions = boards("p10", title="A"), boards("p14", title="B"), boards("p10", title="C")
    text = render(report_of(*versions)).partition("Applied")[2]
    assert text.count("p14") == 1
    assert "20 × plugin" in text


def test_a_group_of_removed_kustomizations_names_their_files(render):
    head = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
    original = {f"{name}/kustomization.yaml": f"{head}namePrefix: {name}\n" for name in "xyz"}
    upstream = {"new/kustomization.yaml": f"{head}resources: [a]\n"}
    text = render(report_of(original, upstream, original | {"a.yaml": resource("a")}))
    assert "x/kustomization.yaml, y/kustomization.yaml" in text.partition("3 × Kustomization")[2]
