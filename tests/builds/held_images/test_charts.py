import json
from pathlib import Path

from tests.support.forks import POLICY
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
