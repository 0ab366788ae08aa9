"""Small forked charts in memory, and Helm to render them."""

import os
from pathlib import Path

import pytest

from pkgupdate.builds.chart_copy import ChartCopy
from pkgupdate.builds.usage import RepositoryFile
from tests.support import conda_programs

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
