import json

from tests.support.pinned_charts import TEMPLATE, chart, held, release_with


def test_only_a_render_shows_that_a_pinned_image_is_switched_off(site, has_helm):
    found = held(site, release_with(exporter={"image": "example.com/exporter:0.5"}))
    assert len(found) == (0 if has_helm else 1)


def test_only_a_render_shows_that_an_empty_tag_is_not_the_app_version(site, has_helm):
    own_default = {"templates/web.yaml": TEMPLATE.replace(".Chart.AppVersion", '"7.0"')}
    versions = (chart(app, "0.5") | own_default for app in ("2.1.0", "2.1.4"))
    site.prepare(*versions, release_with(image={"tag": "7.2"}))
    assert ("held-image" in json.dumps(site.report()["verdict"])) is not has_helm


def test_only_a_render_shows_a_tag_in_a_template(site, has_helm):
    edited = TEMPLATE.replace(".Chart.AppVersion", '"2.0.0"')
    found = held(site, {"base/templates/web.yaml": edited})
    assert [file for file, _ in found] == ["templates/web.yaml"] * has_helm
