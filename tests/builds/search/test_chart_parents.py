"""Which charts contain a chart."""

import pytest

from pkgupdate.builds.search.chart_parents import RepositoryCharts
from pkgupdate.builds.usage import reader_of_tree
from tests.package.support import link, tree

FORK = {"shop/charts/db/Chart.yaml": "name: db\n"}


def charts_of(files):
    return RepositoryCharts(list(files), reader_of_tree(tree(files)))


def listing(*entries):
    return f"dependencies: [{', '.join(f'{{{entry}}}' for entry in entries)}]\n"


@pytest.mark.parametrize(
    ("files", "parents"),
    [
        pytest.param({}, [], id="no chart above"),
        pytest.param({"shop/Chart.yaml": "name: shop\n"}, [("shop", "db", True)], id="unlisted"),
        pytest.param(
            {"shop/Chart.yaml": listing("name: db, alias: a", "name: db, alias: b", "name: mq")},
            [("shop", "a", True), ("shop", "b", True)],
            id="aliases",
        ),
        pytest.param(
            {"mail/Chart.yaml": listing("name: db, repository: file://../shop/charts/db/")},
            [("mail", "db", False)],
            id="a path",
        ),
        pytest.param(
            {
                "mail/Chart.yaml": "",
                "mail/requirements.yaml": listing("name: db, repository: file://../shop/charts/db"),
            },
            [("mail", "db", False)],
            id="Helm 2",
        ),
        pytest.param(
            {"mail/Chart.yaml": "", "mail/charts/db": link("../../shop/charts/db")},
            [("mail", "db", True)],
            id="a symlink",
        ),
        pytest.param(
            {"shop/charts/db/demo/Chart.yaml": listing("name: x, repository: file://..")},
            [("shop/charts/db/demo", "x", False)],
            id="a path without its name",
        ),
        pytest.param(
            {"mail/Chart.yaml": listing("name: db, repository: oci://a")}, [], id="remote"
        ),
        pytest.param(
            {"mail/Chart.yaml": listing("name: db, repository: file://../db")}, [], id="a namesake"
        ),
    ],
)
def test_a_parent_lists_the_folder_or_has_it_in_charts(files, parents):
    found = charts_of(FORK | files).parents_of("shop/charts/db")
    assert [(parent.folder, parent.key, parent.is_in_place) for parent in found] == parents


def test_helm_skips_a_subchart_whose_name_starts_with_an_underscore():
    charts = charts_of({"Chart.yaml": "", "charts/_old/Chart.yaml": "", "charts/db/Chart.yaml": ""})
    assert [len(charts.parents_of(f"charts/{name}")) for name in ("_old", "db")] == [0, 1]


def test_ancestors_are_found_at_any_depth_and_a_cycle_ends():
    includes = {"a": "c", "b": "a", "c": "b"}
    files = {f"{n}/Chart.yaml": listing(f"repository: file://../{i}") for n, i in includes.items()}
    chains = charts_of(files).chains_above("a")
    assert [[parent.folder for parent in chain] for chain in chains] == [["b"], ["b", "c"]]
