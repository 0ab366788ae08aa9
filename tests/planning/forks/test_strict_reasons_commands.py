"""Which changes to a fork's files the strict verdict leaves to the render."""

import pytest

from tests.support.chart_renders import helm_on_path
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.forks import config_map
from tests.support.team_files import helm_release

__all__ = ["fork", "helm_on_path", "isolated_home", "run"]
pytestmark = pytest.mark.usefixtures("helm_on_path")


def only_if(condition, value):
    return f"{{{{- if {condition} }}}}\n{config_map('extra', mode=value)}{{{{- end }}}}\n"


HELPER = '{{- define "mode" }}WORD{{ end }}'
USES_HELPER = "x{{ include `mode` . }}"
HAS_API = '.Capabilities.APIVersions.Has "example.com/v1"'


@pytest.mark.parametrize(
    ("files", "is_clean"),
    [
        pytest.param({"templates/a.yaml": only_if("false", "WORD")}, True, id="switched off"),
        pytest.param({"templates/a.yaml": only_if("true", "WORD")}, False, id="a changed value"),
        pytest.param(
            {"templates/_a.tpl": HELPER, "templates/a.yaml": only_if("false", USES_HELPER)},
            True,
            id="a helper without effect",
        ),
        pytest.param(
            {"templates/_a.tpl": HELPER, "templates/a.yaml": only_if(HAS_API, USES_HELPER)},
            False,
            id="a helper of a template that asks the cluster",
        ),
        pytest.param({"ci/a.yaml": "mode: WORD\n"}, True, id="values for upstream's CI"),
        pytest.param(
            {"ci/a": "WORD", "templates/a.yaml": only_if('.Files.Get "ci/a"', "on")},
            False,
            id="a template reads it",
        ),
    ],
)
def test_a_patch_is_clean_if_what_it_deploys_is_routine(fork, monkeypatch, files, is_clean):
    for version, word in (("1.0.0", "keep"), ("1.0.1", "purge")):
        chart = {"Chart.yaml": f"apiVersion: v2\nname: web\nversion: {version}\n"}
        chart["templates/base.yaml"] = config_map(size="small")
        changed = {name: text.replace("WORD", word) for name, text in files.items()}
        fork.release(chart | changed, f"v{version}")
    fork.get("v1.0.0", {"../release.yaml": helm_release("values: {}", "./p")})
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")
    report = fork.ok("update", "p@v1.0.1", "--build")
    assert ("Verdict: clean" if is_clean else "Verdict: review (not-routine)") in report
