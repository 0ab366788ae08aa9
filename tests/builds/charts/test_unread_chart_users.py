"""A user whose values cannot be read makes the users incomplete, and a mention does not."""

import json

import pytest
import yaml

from pkgupdate.builds.charts.user_search import find_chart_users
from tests.support.deployers import URL
from tests.support.team_files import PACKAGE, helm_application, helm_release, team_files

RELEASE = helm_release("values: {a: 1}").replace("name: web", "name: other")
APPLICATION = helm_application("{}")
HELMFILE = "releases:\n- name: x\n  chart: %s\n"
UNREAD = {
    "a variable": {"o.yaml": helm_release("", chart="'${CHART}'")},
    "a variable in a path": {"o.yaml": helm_release("", chart="'./vendor/${NAME}'")},
    "a template": {"o.yaml": "{{- if .Values.on }}\n" + RELEASE + "{{- end }}\n"},
    "a tag as a value": {"o.yaml": helm_release("values: {{ toJson .Values.web }}")},
    "a template that is valid YAML": {"all/templates/o.yaml": RELEASE, "all/Chart.yaml": ""},
    "an open Application": {
        "all/templates/o.yaml": helm_application("{}", path="{{ .path }}", url="{{ .url }}"),
        "all/Chart.yaml": "",
    },
    "a List": {"o.yaml": yaml.dump({"kind": "List", "items": [yaml.safe_load(RELEASE)]})},
    "a release in JSON with a variable": {
        "o.json": json.dumps(yaml.safe_load(helm_release("", "'${CHART}'").replace("web", "o")))
    },
    "a template with a variable": {"o.yaml": helm_release("", "'{{ .c }}'").replace("web", "o")},
    "a path under the key chart": {"install.yaml": f"with: {{chart: {PACKAGE}}}"},
    "a helmfile": {"helmfile.yaml": HELMFILE % f"./{PACKAGE}"},
    "a helmfile beside it": {"vendor/helmfile.yaml.gotmpl": HELMFILE % "web"},
}
NO_OTHER_USER = {
    "a release that is read": {"o.yaml": RELEASE},
    "an Application that is read": {"o.yaml": APPLICATION},
    "a variable for a registry": {"o.yaml": helm_release("", "'${CHART}'", "HelmRepository")},
    "a variable in a different folder": {"o.yaml": helm_release("", chart="'./ours/${NAME}'")},
    "a different chart": {"helmfile.yaml": HELMFILE % "bitnami/web"},
    "a label": {"o.yaml": f"metadata: {{labels: {{chart: {PACKAGE}}}}}"},
    "a name without a path": {"vendor/notes.yaml": "chart: web"},
    "a different key": {"o.yaml": f"chart: a\nrepoURL: {URL}\nfolder: {PACKAGE}"},
    "a folder named templates": {"templates/o.yaml": RELEASE},
    "a file beside a chart's templates": {"all/o.yaml": RELEASE, "all/Chart.yaml": ""},
    "a patch": {"kustomization.yaml": yaml.dump({"patches": [{"patch": RELEASE}]})},
    "a README": {"README.md": f"chart: ./{PACKAGE}"},
    "a workflow": {".github/workflows/chart.yml": f"name: chart\nwith: {{path: {PACKAGE}}}"},
}


def users_beside_a_release(local):
    files = team_files({"r.yaml": helm_release("")} | local, {"Chart.yaml": "name: web\n"})
    return find_chart_users(files, PACKAGE, may_build=False)


@pytest.mark.parametrize("local", UNREAD.values(), ids=UNREAD)
def test_an_unread_user_is_named_by_its_file(local):
    assert users_beside_a_release(local).others == [f"`{next(iter(local))}`"]


@pytest.mark.parametrize("local", NO_OTHER_USER.values(), ids=NO_OTHER_USER)
def test_other_files_leave_the_users_complete(local):
    assert users_beside_a_release(local).are_complete


@pytest.mark.parametrize("indent", [None, 2, "\t"])
@pytest.mark.parametrize("user", [RELEASE, helm_application("{valuesObject: {a: {b: 1}}}")])
def test_a_user_in_json_gives_the_same_values_as_in_yaml(user, indent):
    in_json = users_beside_a_release({"o.json": json.dumps(yaml.safe_load(user), indent=indent)})
    in_yaml = users_beside_a_release({"o.yaml": user})
    assert in_json.are_complete
    assert len(in_json.known) == 2
    assert [u.release for u in in_json.known] == [u.release for u in in_yaml.known]


def test_an_example_of_upstream_is_no_user():
    files = team_files({}, {"Chart.yaml": "", "helmfile.yaml": HELMFILE % "./"})
    assert find_chart_users(files, PACKAGE, may_build=False).others == []
