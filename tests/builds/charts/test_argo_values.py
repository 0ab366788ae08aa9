"""The layers of an Application. `test_users.py` has their merged values."""

import pytest

from pkgupdate.builds.charts.argo_values import ArgoValues
from tests.support.team_files import PACKAGE, helm_application, team_files

CASES = {
    "a glob, in lexical order": ("{valueFiles: [/v/*.yaml]}", {}, ["v/a.yaml", "v/b.yaml"], []),
    "a build variable": (
        "{valueFiles: [/v/$ARGOCD_ENV_A.yaml]}",
        {},
        [],
        ["`/v/$ARGOCD_ENV_A.yaml`"],
    ),
    "a file as a value": ("{fileParameters: [{name: a, path: b}]}", {}, [], ["`fileParameters`"]),
    "overrides": ("{}", {f"{PACKAGE}/.argocd-source.yaml": ""}, [], ["`.argocd-source.yaml`"]),
}


@pytest.mark.parametrize(("helm", "others", "paths", "unknown"), CASES.values(), ids=CASES)
def test_files_are_listed_or_unknown(helm, others, paths, unknown):
    local = {"app.yaml": helm_application(helm), "v/b.yaml": "", "v/a.yaml": ""} | others
    layers = list(ArgoValues(team_files(local)).layers_for(PACKAGE))
    assert [layer.content for layer in layers if layer.content] == paths
    assert [layer.unknown for layer in layers if layer.unknown] == unknown
