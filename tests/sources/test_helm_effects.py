"""Trial renders find the values that a chart reads, even if no template names them."""

import io
import tarfile

import pytest

from pkgupdate.sources.helm_chart import Chart
from pkgupdate.sources.helm_effects import TrialRenders, unused_values


def chart_without_templates():
    archive, metadata = io.BytesIO(), b"name: app\n"
    with tarfile.open(fileobj=archive, mode="w:gz") as tar:
        entry = tarfile.TarInfo("app/Chart.yaml")
        entry.size = len(metadata)
        tar.addfile(entry, io.BytesIO(metadata))
    return Chart(archive.getvalue(), "app")


@pytest.mark.parametrize(
    ("template", "is_read"),
    [
        (lambda mode: "enabled" if mode else "", True),
        (lambda mode: mode or "fast", True),
        (lambda mode: "", False),
    ],
    ids=["only-as-a-condition", "equal-to-its-fallback", "never"],
)
def test_value_is_unused_only_if_neither_editing_nor_emptying_it_shows(template, is_read):
    def render(overrides, apis):
        return template(overrides.get("mode", "fast")).encode()

    trials = TrialRenders(render, render({}, ()), render({}, ()))
    unused = unused_values(chart_without_templates(), {("mode",): ("v.yaml", "fast")}, trials)
    assert [value.keys for value in unused] == ([] if is_read else [("mode",)])


@pytest.mark.parametrize(
    ("value", "template"),
    [(False, lambda value: str(value is True)), (0.5, lambda value: str(value == 1.5))],
)
def test_a_trial_keeps_the_type_of_a_value(value, template):
    def render(overrides, apis):
        return template(overrides.get("mode", value)).encode()

    trials = TrialRenders(render, render({}, ()), render({}, ()))
    assert not list(unused_values(chart_without_templates(), {("mode",): ("v", value)}, trials))


def test_the_only_key_with_the_same_name_is_the_successor():
    chart = chart_without_templates()
    chart.default_values = {("controller", "network", "port"): 80}
    trials = TrialRenders(lambda *_: b"", b"", b"")
    (unused,) = unused_values(chart, {("web", "port"): ("v", 81)}, trials)
    assert unused.successor == ("controller", "network", "port")
