"""Two versions of a chart, rendered by Helm."""

import json

import pytest

from pkgupdate.builds.charts.render import Renderer, RenderFailure, Version
from pkgupdate.builds.charts.users import Release
from tests.support.chart_renders import MAP, chart_copy, helm_on_path  # noqa: F401

pytestmark = pytest.mark.usefixtures("helm_on_path")
RELEASE = Release("web", "shop", {})


def compare(old, new, release=RELEASE, others=None):
    charts = (chart_copy({"templates/a.yaml": text} | (others or {})) for text in (old, new))
    return Renderer(*(Version(chart, release) for chart in charts)).compare()


@pytest.mark.parametrize(
    "value", ["{{ randAlphaNum 16 | quote }}", "{{ now | unixEpoch | quote }}"]
)
def test_generated_values_are_no_change(value):
    [old], [new], _ = compare(MAP % f"a: {value}", MAP % f"a: {value}\n  b: x")
    assert new.data["data"] == old.data["data"] | {"b": "x"}


def test_a_new_random_value_is_masked():
    _, [new], masks = compare(MAP % "b: x", MAP % "a: r{{ randAlphaNum 16 }}")
    assert masks.texts == {new.data["data"]["a"]}


@pytest.mark.parametrize(
    "metadata",
    [
        "metadata:\n  name: web",
        "metadata: # kpt-merge: /web\n  # why\n  name: web",
        "metadata: {name: web}",
        "metadata:\n  namespace:\n  name: web",
        "metadata: {name: web, namespace: ''}",
    ],
)
def test_a_resource_has_its_template_and_the_namespace_of_the_release(metadata):
    implicit = MAP.replace("metadata:\n  name: web", metadata)
    explicit = MAP.replace("  name:", "  namespace: {{ .Release.Namespace }}\n  name:")
    [old], [new], _ = compare(implicit % "a: x", explicit % "a: x")
    assert (old.file, old.id, old.data) == ("web/templates/a.yaml", "ConfigMap/shop/web", new.data)


def test_an_upgrade_is_rendered_unless_the_earlier_version_refuses_it():
    plain = MAP % "upgrade: is-{{ .Release.IsUpgrade }}"
    refusing = (
        '{{ if and .Release.IsUpgrade (not (lookup "v1" "Secret" "a" "b")) }}'
        '{{ fail "refused" }}{{ end }}\n'
    ) + plain
    assert compare(plain, plain)[1][0].data["data"] == {"upgrade": "is-true"}
    assert compare(refusing, refusing)[1][0].data["data"] == {"upgrade": "is-false"}
    with pytest.raises(RenderFailure, match="refused"):
        compare(plain, refusing)


def test_defaults_of_the_release_replace_those_of_the_chart():
    template, release = (
        MAP % "keys: {{ keys .Values | first }}",
        RELEASE._replace(defaults={"b": 1}),
    )
    _, [new], _ = compare(template, template, release, {"values.yaml": "a: 1"})
    assert new.data["data"] == {"keys": "b"}


def test_a_schema_is_checked_unless_helm_would_open_another_file(tmp_path):
    strict, template = {"required": ["host"]}, MAP % "a: x"
    with pytest.raises(RenderFailure, match="host"):
        compare(template, template, others={"values.schema.json": json.dumps(strict)})
    (tmp_path / "strict.json").write_text(json.dumps(strict))
    outside = json.dumps({"$ref": (tmp_path / "strict.json").as_uri()})
    assert compare(template, template, others={"values.schema.json": outside})[1]


def test_a_failure_names_its_template_and_no_password():
    release = RELEASE._replace(values={"password": "Blue-Kettle-47"})
    with pytest.raises(RenderFailure, match="bad") as caught:
        compare(MAP % "a: x", '{{ fail (print "bad " .Values.password) }}', release)
    failure = caught.value
    assert (failure.template, failure.is_earlier_version) == ("templates/a.yaml", False)
    assert "Kettle" not in str(failure)
