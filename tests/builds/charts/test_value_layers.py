"""Merging layers gives a chart the values that Helm gives it for the same files and parameters."""

import json
import random
import subprocess

import pytest

from pkgupdate.builds.charts.value_layers import Form, Layer, MergedValues, OpenValue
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


def merged_values(*layers):
    return MergedValues(layers, team_files({}), lambda text: "${" in text)


CIPHERTEXT = "ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]"
IN_SECRET = Layer(Form.SET, key="db.port", unknown="Secret `db`", is_target_path=True)
UNKNOWN = {
    "a variable": (Layer(Form.MAP, {"a": "${A}"}), [OpenValue(("a",), "${A}")]),
    "a variable in a parameter": (Layer(Form.SET, "${A}", "a[0]"), [OpenValue(("a", 0), "${A}")]),
    "a variable in its name": (Layer(Form.SET, "1", "${A}"), []),
    "a parameter without a name": (Layer(Form.SET, "1", ""), []),
    "a parameter with only an index": (Layer(Form.SET, "1", "[0]"), []),
    "ciphertext": (Layer(Form.MAP, {"a": CIPHERTEXT}), []),
    "a targetPath": (IN_SECRET, [OpenValue(("db", "port"))]),
    "an empty targetPath": (IN_SECRET._replace(key=""), []),
    "a whole Secret": (Layer(Form.YAML, unknown="Secret `db`"), []),
}


@pytest.mark.parametrize(("layer", "open_values"), UNKNOWN.values(), ids=UNKNOWN)
def test_an_unknown_value_is_left_out_and_open_only_if_its_key_is_known(layer, open_values):
    merged = merged_values(Layer(Form.MAP, {"known": 1}), layer)
    assert (merged.values, merged.open_values) == ({"known": 1}, open_values)
    assert merged.has_all_keys is bool(open_values)


def test_nothing_substitutes_in_a_layer_that_is_read_straight_from_git():
    merged = merged_values(Layer(Form.MAP, {"a": "${A}"}, is_literal=True))
    assert (merged.values, merged.unknown) == ({"a": "${A}"}, [])


@pytest.mark.parametrize(("text", "has_integer"), [("7", True), ("{p,2}", True), ("1.5", False)])
def test_a_parameter_with_an_integer_is_passed_on_as_written(text, has_integer):
    integers = merged_values(Layer(Form.SET, text, "a")).integers
    assert integers == ({"a": text} if has_integer else {})
