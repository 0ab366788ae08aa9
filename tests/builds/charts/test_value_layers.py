"""Merging layers gives a chart the values that Helm gives it for the same files and parameters."""

import json
import random
import subprocess

import pytest

from pkgupdate.builds.charts.value_layers import Form, Layer, MergedValues
from tests.support.chart_renders import METADATA, helm_on_path  # noqa: F401
from tests.support.team_files import team_files


def random_values(generator, depth=2):
    """A key is a map in every layer or in none, as in the values of one chart."""
    values = {key: generator.choice([1, "x", True, [1, 2], [], None]) for key in "ab"}
    if depth:
        values |= {key: random_values(generator, depth - 1) for key in "mn"}
    return {key: value for key, value in values.items() if generator.random() < 0.7}


@pytest.mark.usefixtures("helm_on_path")
@pytest.mark.parametrize("seed", range(4))
def test_helm_agrees(seed, tmp_path):
    generator = random.Random(seed)
    files = {f"{name}.yaml": json.dumps(random_values(generator)) for name in "uvw"}
    settings = {
        key: generator.choice(["7", "07", "true", "1.5", "{p,2}"]) for key in ("m.a", "l[1].k")
    }
    layers = [Layer(Form.PATH, name) for name in files]
    layers += (Layer(Form.SET, value, key) for key, value in settings.items())
    merged = MergedValues(layers, team_files(files), lambda _: False)
    chart = METADATA | {
        "values.yaml": "{a: 0, m: {b: 0}}",
        "templates/a.yaml": "v: {{ toJson .Values }}",
    }
    (tmp_path / "templates").mkdir()
    for name, text in (chart | files | {"merged.json": json.dumps(merged.values)}).items():
        (tmp_path / name).write_text(text)

    def rendered(*flags):
        return subprocess.check_output(["helm", "template", ".", *flags], cwd=tmp_path)

    flags = [
        *(f"--values={name}" for name in files),
        *(f"--set={k}={v}" for k, v in settings.items()),
    ]
    assert rendered("--values=merged.json") == rendered(*flags)
