"""Whole updates of a package whose users cannot be built."""

import json
from pathlib import Path

import pytest

from tests.support.deployers import BASE, NEW_TAG, PLAIN, URL, argo, builds, flux, resource
from tests.support.forked_charts import CHART, DROPS_BACKUP, MOVES_PROD, WITH_PROD
from tests.support.forks import config_map
from tests.support.team_files import helm_application, helm_release

VALUES = "backup:\n  enabled: true\n"
INLINE = "{backup: {enabled: true}}"
KUSTOMIZED = "helmGlobals: {chartHome: ..}\nhelmCharts: [{name: base, valuesFile: v.yaml}]\n"
PARENT = "name: all\ndependencies: [{name: web, repository: 'file://../base'}]\n"
POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata: {name: p}\n"
USERS = {
    "HelmRelease": ({"a/v.yaml": helm_release(f"values: {INLINE}", "./base")}, 5),
    "helmCharts": ({"a/kustomization.yaml": KUSTOMIZED, "a/v.yaml": VALUES}, 2),
    "Application": ({"a/v.yaml": helm_application(f"{{valuesObject: {INLINE}}}", "base")}, 8),
    "parent chart": ({"a/Chart.yaml": PARENT, "a/values.yaml": f"web: {INLINE}\n"}, 1),
}


def unread(file, line):
    message = f"line {line} has no effect: the chart `base` no longer reads this value"
    return "stale-override", file, "backup.enabled", message


@pytest.mark.parametrize(("local", "line"), USERS.values(), ids=USERS)
def test_a_dropped_value_is_a_stale_override(site, local, line):
    site.prepare(CHART, DROPS_BACKUP, local)
    assert site.warnings() == [unread(f"../{list(local)[-1]}", line)]


@pytest.mark.parametrize("name", ["prod.yaml", "values-prod.yaml"])
def test_the_teams_file_in_the_chart_is_reported_once(site, name):
    application = helm_application(f"{{valueFiles: [{name}]}}", "base")
    site.prepare(CHART, DROPS_BACKUP, {"a.yaml": application, f"base/{name}": VALUES})
    assert [warning[:3] for warning in site.warnings()] == [unread(name, 2)[:3]]


@pytest.mark.parametrize(
    "still_read",
    [
        {"templates/all.yaml": "# {{ toYaml .Values.backup }}\n"},
        {"Chart.yaml": CHART["Chart.yaml"] + "dependencies: [{name: backup}]\n"},
        {"requirements.yaml": "dependencies: [{name: db, condition: backup.enabled}]\n"},
        {"charts/backup/Chart.yaml": "name: backup\n"},
    ],
    ids=["as a whole map", "by a subchart", "as a condition", "by an unlisted subchart"],
)
def test_a_value_that_is_still_read_is_not_reported(site, still_read):
    site.prepare(CHART, DROPS_BACKUP | still_read, USERS["HelmRelease"][0])
    assert site.warnings() == []


def test_a_test_for_one_key_does_not_read_the_others(site):
    template = {"templates/a.yaml": '# {{ hasKey .Values.backup "size" }}\n'}
    site.prepare(CHART | template, DROPS_BACKUP, USERS["HelmRelease"][0])
    assert site.warnings() == [unread("../a/v.yaml", 5)]


def test_the_defaults_of_an_unpacked_dependency_are_no_overrides(site):
    local = {"base/charts/db/Chart.yaml": "name: db\n", "base/charts/db/values.yaml": VALUES}
    site.prepare(CHART, DROPS_BACKUP, local)
    assert site.warnings() == []


def test_a_warning_has_none_of_the_teams_names_or_values(site):
    values = "values: {targets: {blue-kettle: Red-Teapot-47}}"
    release = helm_release(values, "./base").replace("{name: web}", "{name: green-pot}")
    apps = "yellow-cup: {path: '{{ .greyMug }}/base/prod'}\n"
    site.prepare(CHART | WITH_PROD, DROPS_BACKUP | MOVES_PROD, {"r.yaml": release, "a.yaml": apps})
    report = site.report()
    assert {warning["file"] for warning in report["warnings"]} == {"../r.yaml", "../a.yaml"}
    for private in ("kettle", "Teapot", "green-pot", "yellow-cup", "greyMug"):
        assert private not in json.dumps(report)


def test_a_warning_is_waived_by_its_file(site):
    waiver = "warnings: [{check: dangling-reference, resource: ../a.yaml, then: ignore}]\n"
    local = dict.fromkeys(["a.yaml", "b.yaml"], "path: base/prod\n")
    site.prepare(WITH_PROD, MOVES_PROD, local | {"base/pkgupdate.yaml": POLICY + waiver})
    assert [warning[:2] for warning in site.warnings()] == [("dangling-reference", "../b.yaml")]


def test_an_untracked_file_is_searched_unless_git_ignores_it(site):
    site.prepare(WITH_PROD, MOVES_PROD, {".gitignore": "scratch.yaml\n"})
    for name in ("new.yaml", "scratch.yaml"):
        Path(name).write_text("path: base/prod\n")
    assert [warning[1] for warning in site.warnings()] == ["../new.yaml"]


@pytest.mark.parametrize(
    "local",
    [argo("base/prod"), flux("./base/prod"), {"a/kustomization.yaml": "resources: [../base/prod]"}],
    ids=["Argo CD", "Flux", "overlay"],
)
def test_a_path_that_a_build_follows_is_left_to_that_build(site, local):
    site.prepare(WITH_PROD, MOVES_PROD, local)
    assert [warning["check"] for warning in site._report()["warnings"]] == ["build-failed"]
    unbuilt = site._report("--no-build")["warnings"]
    assert [warning["check"] for warning in unbuilt] == ["dangling-reference"]


def test_a_hydrators_dry_source_is_built_instead_of_the_source(site):
    dry = {"repoURL": URL, "path": "base", "kustomize": {"namePrefix": "a-"}}
    spec = {"sourceHydrator": {"drySource": dry}, "source": {"repoURL": URL, "path": "other"}}
    site.prepare(BASE, NEW_TAG, {"app.yaml": resource("argoproj.io/v1alpha1", "Application", spec)})
    assert builds(site)["app.yaml#app"] == "changed"


def helm_set(patch="", **helm):
    source = {"repoURL": URL, "path": "{{folder}}", "helm": {"releaseName": "{{name}}"} | helm}
    template = {"metadata": {"name": "{{name}}"}, "spec": {"source": source}}
    spec = {"generators": [{"clusters": {}}], "template": template}
    text = resource("argoproj.io/v1alpha1", "ApplicationSet", spec | {"templatePatch": patch})
    return {"set.yaml": text, "addons/Chart.yaml": "name: addons\n"}


UNKNOWN_CHARTS = {
    "a chart elsewhere": (helm_set(valueFiles=["{{name}}.yaml"]), False),
    "a chart in the package": (helm_set() | {"base/Chart.yaml": "name: web\n"}, True),
    "a chart above it": (helm_set() | {"Chart.yaml": "name: all\n"}, True),
    "values from a source": (helm_set(valueFiles=["$values/base/{{name}}.yaml"]), True),
    "values beside the chart": (helm_set(valueFiles=["../base/web.yaml"]), True),
    "values from a patch": (helm_set("helm: {valueFiles: {{ .files }} }"), True),
}


@pytest.mark.parametrize(("local", "is_concerned"), UNKNOWN_CHARTS.values(), ids=UNKNOWN_CHARTS)
def test_a_helm_source_with_an_unknown_path_concerns_only_what_it_can_read(
    site, local, is_concerned
):
    site.prepare(PLAIN, NEW_TAG, local)
    assert builds(site) == ({"set.yaml#app": "skipped"} if is_concerned else {})


@pytest.mark.parametrize(
    ("package", "expected"),
    [("charts/web", ["a"]), ("charts/web/charts/db", ["a"]), ("charts/unused", [])],
)
def test_a_build_that_renders_the_package_as_a_chart_is_not_checked(site, package, expected):
    local = {"a/kustomization.yaml": "helmCharts: [{name: web}]\n"}
    site.prepare(CHART, {"values.yaml": CHART["values.yaml"] + "size: 1\n"}, local)
    assert site.run("get", f"file://{site.up.path}/.git@v1", f"a/{package}").code == 0
    site.use.commit({})
    report = json.loads(site.run("update", f"a/{package}@v2", "--dry-run", "--format=json").out)
    unchecked = [r for r in report["verdict"]["reasons"] if r["name"] == "not-checked"]
    assert [reason["build"] for reason in unchecked] == expected


def value_reasons(site):
    reasons = site._report()["verdict"]["reasons"]
    return [r["message"] for r in reasons if r.get("cause") == "values-not-checked"]


WITHOUT_KNOWN_USER = {
    "nothing": {"README.md": "Deployed by hand.\n"},
    "helmfile": {"helmfile.yaml": "releases: [{name: web, chart: ./base}]\n"},
    "only a parent chart": USERS["parent chart"][0],
    "the release of a different chart": {"a.yaml": helm_release("values: {}", "./other")},
    "a set whose path is unknown": helm_set(),
}
WITH_KNOWN_USER = {
    "HelmRelease": {"a.yaml": helm_release("interval: 1h", "./base")},
    "Application": argo("base"),
    "helmCharts": {"a/kustomization.yaml": KUSTOMIZED},
    "of a parent": {"a/Chart.yaml": PARENT, "r.yaml": helm_release("interval: 1h", "./a")},
}


@pytest.mark.parametrize("local", WITHOUT_KNOWN_USER.values(), ids=WITHOUT_KNOWN_USER)
def test_a_dropped_value_of_a_chart_without_a_known_user_is_not_checked(site, local):
    site.prepare(CHART, DROPS_BACKUP, local)
    (message,) = value_reasons(site)
    assert message.startswith("the chart `base` no longer reads `backup.enabled`, `targets`;")


@pytest.mark.parametrize("local", WITH_KNOWN_USER.values(), ids=WITH_KNOWN_USER)
def test_a_user_that_gives_no_dropped_value_has_been_checked(site, local):
    site.prepare(CHART, DROPS_BACKUP, local)
    assert value_reasons(site) == []


def test_a_default_that_a_template_still_reads_is_not_dropped(site):
    template = "# {{ toYaml .Values.backup }} {{ toYaml .Values.targets }}\n"
    site.prepare(CHART, DROPS_BACKUP | {"templates/backup.yaml": template}, {"README.md": "\n"})
    assert value_reasons(site) == []


def test_unchecked_values_can_be_waived(site):
    waiver = "warnings: [{check: not-checked/values-not-checked, then: ignore}]\n"
    site.prepare(CHART, DROPS_BACKUP, {"base/pkgupdate.yaml": POLICY + waiver})
    assert value_reasons(site) == []
    assert any("no longer reads" in note for note in site._report()["notes"])


@pytest.mark.parametrize(
    "text",
    ['{"folder":"base/prod"}', '\ufeff{\r\n\t"folder": "base/prod"\r\n}\r\n'],
    ids=["compact", "with a BOM, tabs and CRLF"],
)
def test_a_removed_path_is_found_in_json(site, text):
    site.prepare(WITH_PROD, MOVES_PROD, {"app.json": text})
    assert [warning[:2] for warning in site.warnings()] == [("dangling-reference", "../app.json")]


@pytest.mark.parametrize("is_swapped", [False, True])
def test_a_resource_that_leaves_a_folder_is_found_if_another_takes_its_place(site, is_swapped):
    web, settings = PLAIN["web.yaml"], config_map("settings", a="b")
    old = {"prod/all.yaml": web} | ({"lab/all.yaml": settings} if is_swapped else {})
    new = {"prod/all.yaml": settings, "lab/all.yaml": web}
    site.prepare(old, new, {"app.yaml": "folder: base/prod\n"})
    assert [warning[:2] for warning in site.warnings()] == [("dangling-reference", "../app.yaml")]


@pytest.mark.parametrize(
    ("kind", "block", "is_concerned"),
    [
        ("Application", "helm: {valuesObject: {images: [web]}}", False),
        ("Application", "kustomize: {images: [web]}", True),
        ("Kustomization", "images: [web]", True),
    ],
)
def test_only_an_override_lets_a_templated_deployer_concern_every_package(
    site, kind, block, is_concerned
):
    api = "argoproj.io/v1alpha1" if kind == "Application" else "kustomize.toolkit.fluxcd.io/v1"
    template = (
        f"{{{{- range .Values.apps }}}}\napiVersion: {api}\nkind: {kind}\n"
        f"spec:\n  path: {{{{ .path }}}}\n  {block}\n{{{{- end }}}}\n"
    )
    site.prepare(PLAIN, NEW_TAG, {"apps/templates/app.yaml": template})
    assert ("skipped" in builds(site).values()) == is_concerned


@pytest.mark.parametrize(("chart", "is_concerned"), [("", True), ("web", False)])
def test_a_source_with_a_chart_is_not_in_git(site, chart, is_concerned):
    source = {"repoURL": URL, "path": "base", "chart": chart}
    application = resource("argoproj.io/v1alpha1", "Application", {"source": source})
    site.prepare(BASE, NEW_TAG, {"app.yaml": application})
    assert ("app.yaml#app" in builds(site)) == is_concerned
