"""A Helm repository on loopback, with versions of one chart named `app`."""

import subprocess
import tarfile
from contextlib import contextmanager
from pathlib import Path

from tests.support.conda_programs import program
from tests.support.web_server import web_server


class HelmRepository:
    def __init__(self, web, chart):
        self.url, self._folder, self._chart = web.url, web.folder, chart
        self.requests = web.paths
        (chart / "templates").mkdir(parents=True)

    def publish(self, version, template, values="", metadata="", name="manifests.yaml"):
        """Add a version with a single template, and return its archive."""
        chart, helm = self._chart, program("helm")
        (chart / "Chart.yaml").write_text(
            f"apiVersion: v2\nname: app\nversion: {version}\n{metadata}"
        )
        (chart / "values.yaml").write_text(values)
        (chart / "templates" / name).write_text(template)
        archive = self._folder / f"app-{version}.tgz"
        with tarfile.open(archive, "w:gz") as files:  # as `helm package` does, without its start-up
            for path in filter(Path.is_file, sorted(chart.rglob("*"))):
                files.add(path, Path("app", path.relative_to(chart)))
        subprocess.run([helm, "repo", "index", self._folder], check=True)
        return archive


@contextmanager
def helm_repository(folder):
    with web_server(folder / "web") as web:
        yield HelmRepository(web, folder / "app")
