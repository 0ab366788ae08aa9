"""Small forked charts in memory, and Helm to render them."""

import os
import re
import shutil
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from pkgupdate.builds.chart_check import ChartCheck
from pkgupdate.builds.charts import render as chart_render
from pkgupdate.builds.charts.copy import ChartCopy
from pkgupdate.builds.usage import RepositoryFile, no_private_files
from pkgupdate.merge.policy import Policy
from pkgupdate.util.runner import Answer, NoAnswer
from tests.support import conda_programs
from tests.support.team_files import team_files

METADATA = {"Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n"}
MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  %s\n"


@pytest.fixture
def helm_on_path(processes, monkeypatch):
    folder = Path(conda_programs.program("helm")).parent
    monkeypatch.setenv("PATH", f"{folder}{os.pathsep}{os.environ['PATH']}")


def chart_copy(files, links=()):
    """files: texts or bytes by their path in the chart `web`. links: those that are symlinks."""
    contents = {
        name: text.encode() if isinstance(text, str) else text
        for name, text in (METADATA | files).items()
    }
    by_path = {f"web/{n}": RepositoryFile(content, n in links) for n, content in contents.items()}
    return ChartCopy("web", contents, by_path.get)


@pytest.fixture
def scripted_helm(monkeypatch):
    """Replace Helm for the decisions that follow its answer. Returns the flags of each run.

    It prints templates and CRDs as they are. A line `# fails FLAG: TEXT` makes TEXT its error, if
    it gets that flag; the flag may be left out. A run also has the name of the chart's schema.
    """
    runs = []

    def run(_, words, *__):
        chart, output = Path(words[-1]), ""
        runs.append((*words, *(path.name for path in chart.glob("*.json"))))
        for template in sorted([*chart.glob("crds/*.yaml"), *chart.glob("templates/*.yaml")]):
            text = template.read_text()
            for flag, error in re.findall(r"# fails ?(\S*): (.*)", text):
                if not flag or flag in words:
                    if not error.startswith("Error: "):
                        raise NoAnswer(error)
                    return Answer(refusal=error)
            output += f"---\n# Source: web/{template.relative_to(chart)}\n{text}\n"
        return Answer(output.encode())

    which = shutil.which
    monkeypatch.setattr(shutil, "which", lambda name: name if name == "helm" else which(name))
    monkeypatch.setattr(chart_render, "run", run)
    monkeypatch.setattr(chart_render, "scratch_folder", TemporaryDirectory)  # without a process
    monkeypatch.setattr(chart_render, "_run_helm", chart_render._run_helm.__wrapped__)
    return runs


def results_of_update(local, old, new):
    """local: the files around the chart. old, new: the chart's, without its `Chart.yaml`."""
    files = team_files(local, METADATA | old, METADATA | new)
    check = ChartCheck(files, no_private_files, Policy(), is_enabled=True)
    check.run()
    return check.results
