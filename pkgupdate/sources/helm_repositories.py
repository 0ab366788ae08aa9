"""The chart repositories of one run. Each index is downloaded once and read once.

helm does the download, because it has the user's logins, certificates and plug-ins.
"""

import json
import re
import threading
from collections import defaultdict
from collections.abc import Mapping
from contextlib import ExitStack
from functools import cached_property
from pathlib import Path
from tempfile import mkdtemp

from pkgupdate.errors import UpstreamError
from pkgupdate.sources.helm_index import ChartVersions, read_index
from pkgupdate.sources.programs import run_program
from pkgupdate.sources.source import require_secure_url
from pkgupdate.util.scratch import scratch_folder


class ChartRepository:
    """A downloaded index. alias, flags: make a helm command use it."""

    def __init__(self, url: str, alias: str, folder: str, timeout: float | None) -> None:
        """alias: the user's name for the repository; empty if it is not configured."""
        self.alias = alias or "upstream"
        self.flags = [f"--repository-cache={folder}"]
        self._index = Path(folder, f"{self.alias}-index.yaml")
        self._reading = threading.Lock()
        self._charts: Mapping[str, ChartVersions] | None = None
        if alias:
            run_program("helm", "repo", "update", alias, *self.flags, timeout=timeout)
        else:
            self.flags.append(f"--repository-config={folder}/repositories.yaml")
            run_program("helm", "repo", "add", self.alias, url, *self.flags, timeout=timeout)
        if not self._index.is_file():  # helm 3 exits with 0 after a failed `repo update`
            raise UpstreamError(
                "source-failed",
                "`helm repo` downloaded no index",
                hint=f"run `helm repo update {self.alias}` to see why",
            )

    def versions(self, chart: str) -> ChartVersions:
        """Return a chart's versions; none if the index lacks it."""
        with self._reading:
            if self._charts is None:
                self._charts = read_index(self._index.read_bytes())
        return self._charts.get(chart, {})


class ChartRepositories:
    """Safe for threads. cleanup: removes the downloads at the end of the run."""

    def __init__(self, cleanup: ExitStack, timeout: float | None) -> None:
        self._folder = cleanup.enter_context(scratch_folder())
        self._timeout = timeout
        self._opened: dict[str, ChartRepository | UpstreamError] = {}
        self._downloads: dict[str, threading.Lock] = defaultdict(threading.Lock)
        self._lock = threading.Lock()

    @cached_property
    def _aliases(self) -> dict[str, str]:
        return {url: alias for alias, url in reversed(configured_repositories().items())}

    def open(self, url: str) -> ChartRepository:
        """Download an index unless this run has tried to. Raises UpstreamError."""
        require_secure_url(url)
        with self._lock:
            alias, download = self._aliases.get(url, ""), self._downloads[url]
        with download:
            if url not in self._opened:
                folder = mkdtemp(dir=self._folder)
                try:
                    self._opened[url] = ChartRepository(url, alias, folder, self._timeout)
                except UpstreamError as error:
                    self._opened[url] = error
        if isinstance(repository := self._opened[url], UpstreamError):
            raise repository
        return repository


def configured_repositories() -> dict[str, str]:
    """Return the URL of each repository that the user has added, by its alias."""
    try:
        listing = json.loads(run_program("helm", "repo", "list", "-ojson", timeout=None) or "[]")
    except UpstreamError as error:
        if error.code == "program-missing":
            raise
        return {}  # helm 3 fails if there are none
    return {entry["name"]: re.sub(r"//[^/]*@", "//", entry["url"]).rstrip("/") for entry in listing}
