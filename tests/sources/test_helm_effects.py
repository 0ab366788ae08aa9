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
