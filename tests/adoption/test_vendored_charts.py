"""A chart is offered as a copy unless it only wraps a dependency."""

import pytest

from pkgupdate.adoption.vendored_charts import vendored_charts

CHART = "name: shop\nhome: https://git.example.com/acme/charts.git\ndependencies:\n- {%s}\n"


@pytest.mark.parametrize(
    ("dependency", "values", "kind", "is_offered"),
    [
        ("name: shop", "", "ConfigMap", False),
        ("name: store, alias: app", "app: {replicas: 2}", "Ingress", False),
        ("name: database", "database: {size: 1}", "CronJob", True),
        ("name: common", "image: shop", "ConfigMap", True),
    ],
)
def test_a_wrapper_is_the_teams_own(dependency, values, kind, is_offered):
    files = {
        "shop/Chart.yaml": CHART % dependency,
        "shop/values.yaml": values,
        "shop/templates/a.yaml": f"{{{{- if .Values.on }}}}\nkind: {kind}\n{{{{- end }}}}\n",
    }
    assert bool([*vendored_charts(files.keys(), files.get, ())]) == is_offered


@pytest.mark.parametrize("listing", ["Chart.yaml", "requirements.yaml"])
def test_a_wrapper_may_have_values_per_stage_and_a_file_of_requirements(listing):
    chart, _, _ = CHART.partition("dependencies")
    files = {
        "shop/Chart.yaml": chart,
        "shop/values-production.yaml": "store: {replicas: 2}",
        "shop/templates/a.yaml": "kind: Ingress\n",
    }
    assert [*vendored_charts(files.keys(), files.get, ())]
    files[f"shop/{listing}"] = f"{chart}dependencies: [{{name: store}}]\n"
    assert not [*vendored_charts(files.keys(), files.get, ())]


@pytest.mark.parametrize(
    ("home", "sources", "is_offered"),
    [("team", "acme", True), ("acme", "team", False), ("acme", "team acme", False)],
)
def test_a_fork_may_have_its_own_home_but_keeps_upstreams_sources(home, sources, is_offered):
    def url(owner):
        return f"https://git.example.com/{owner}/shop.git"

    listed = ", ".join(map(url, sources.split()))
    files = {
        "shop/Chart.yaml": f"name: shop\nhome: {url(home)}\nsources: [{listed}]\n",
        "shop/templates/a.yaml": "kind: Deployment\n",
    }
    assert bool([*vendored_charts(files.keys(), files.get, [url("team")])]) == is_offered
