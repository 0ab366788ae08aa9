"""Which files of a chart are templates."""

import pytest

from pkgupdate.builds.charts.paths import is_resource_template, is_template, is_template_or_crd

CASES = {
    "templates/web/a.yaml": (True, True, True),
    "charts/db/charts/cache/templates/a.yaml": (True, True, True),
    "templates/_helpers.tpl": (True, True, False),
    "templates/tests/a.yaml": (True, True, False),
    "charts/db/crds/a.yaml": (True, False, False),
    "files/templates/mail.txt": (False, False, False),
    "charts/templates/values.yaml": (False, False, False),
}


@pytest.mark.parametrize(("path", "answers"), CASES.items(), ids=CASES)
def test_only_the_top_folder_of_a_chart_or_subchart_counts(path, answers):
    assert (is_template_or_crd(path), is_template(path), is_resource_template(path)) == answers
