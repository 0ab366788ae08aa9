import json
from pathlib import Path

import pytest

from pkgupdate.builds.charts.render import ChartUse
from pkgupdate.builds.charts.users import ChartUser, Release
from pkgupdate.builds.findings import BuildReport
from tests.support.forks import POLICY
from tests.support.held_images import advice, held_in_memory
from tests.support.pinned_charts import VALUES, chart, held, release_with


def test_a_users_pin_has_the_same_place_with_and_without_helm(site, has_helm):
    ((file, message),) = held(site, release_with(image={"tag": "2.1.0"}))
    assert file == "../apps/web.yaml"
    assert message.endswith("2.1.0, but the new manifests are for example.com/web:2.1.4")
    text = " ".join(site.run("update", "base@v2", "--dry-run").out.split())
    assert "(`apps/web.yaml`), set `image.tag` to `2.1.4`" in text
    entry = text.partition("To keep the old version, add `")[2].partition("`")[0]
    site.use.commit({"pkgupdate.policy": f"{POLICY}warnings: [{entry}]\n"})
    assert "held-image" not in json.dumps(site.report()["verdict"])


def test_a_user_that_overrides_the_forks_pin_holds_nothing(site, has_helm):
    pinned = VALUES.format(exporter="0.5").replace('""', "2.1.0")
    assert held(site, release_with(image={"tag": "2.1.4"}) | {"base/values.yaml": pinned}) == []


def test_a_protected_chart_version_excuses_no_pin(site, has_helm):
    versions = [chart(app, "0.5") for app in ("2.1.0", "2.1.4")]
    versions[1]["Chart.yaml"] = versions[1]["Chart.yaml"].replace("1.0.0", "2.1.4")
    policy = {"pkgupdate.policy": f"{POLICY}protect: [{{resource: Chart.yaml, path: version}}]\n"}
    site.prepare(*versions, release_with(image={"tag": "2.1.0"}) | policy)
    assert "held-image" in json.dumps(site.report()["verdict"])


def test_a_protected_app_version_is_deliberate(site, has_helm):
    policy = f"{POLICY}protect: [{{resource: Chart.yaml, path: appVersion}}]\n"
    assert held(site, {"pkgupdate.policy": policy}) == []
    assert site.run("update", "base@v2").code == 0
    assert "2.1.0" in Path("base/Chart.yaml").read_text()


OLD, NEW = chart("2.1.0", "0.5"), chart("2.1.4", "0.5")


def pinned_to(tag):
    return {"values.yaml": VALUES.format(exporter="0.5").replace('""', tag)}


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ({}, []),
        (pinned_to("2.1.0"), ["In `values.yaml`, set `image.tag` to `2.1.4`."]),
        (pinned_to("2.1.4"), []),
        (pinned_to("2.2.0"), []),
        ({"values.yaml": "exporter: {image: 'example.com/exporter:0.5'}\n"}, []),
    ],
)
def test_the_values_of_a_fork_are_read_without_helm(edits, expected):
    assert advice(held_in_memory(OLD, NEW, edits)) == expected


def test_a_chart_that_upstream_removes_holds_nothing():
    old = {f"web/{name}": text for name, text in OLD.items()}
    other = {f"db/{name}": text for name, text in OLD.items()}
    new = {f"db/{name}": text for name, text in NEW.items()}
    assert held_in_memory(old | other, new, {}) == []


def held_by_user(values, defaults=None, is_private=False):
    release = Release("web", "default", values, defaults)
    use = ChartUse(ChartUser("HelmRelease", "web", "apps/web.yaml", release), None, is_private)
    builds = BuildReport([], chart_uses=lambda folder: [use])
    return held_in_memory(OLD, NEW, {}, builds=builds)


PIN = {"image": {"repository": "example.com/web", "tag": "2.1.0"}}


@pytest.mark.parametrize(("values", "defaults"), [(PIN, None), ({}, PIN)])
def test_a_pin_of_a_user_is_fixed_in_its_values(values, defaults):
    (reason,) = held_by_user(values, defaults)
    assert reason.file == "apps/web.yaml"
    assert "keeps example.com/web:2.1.0" in reason.message
    assert "(`apps/web.yaml`), set `image.tag` to `2.1.4`" in reason.hint


def test_a_pin_in_private_values_is_not_quoted():
    (reason,) = held_by_user(PIN, is_private=True)
    assert "keeps its image" in reason.message
