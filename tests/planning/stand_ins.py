"""Stand-ins for Git and Helm, for tests of planning that start no process."""

from pkgupdate.builds.charts.render import Render
from pkgupdate.builds.charts.users import ChartUser, Release
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.ownership import IGNORE_ATTRIBUTE
from pkgupdate.package.tree import FileKind
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.team_repository import FILE_MODE, LINK_MODE, NOW, TeamRepository
from pkgupdate.secrets.masks import Masks
from pkgupdate.util.package_site import PackageSite
from tests.package.support import resource, tree


class MemoryRepository(TeamRepository):
    """One commit. ignored: the paths that `.gitattributes` gives `pkgupdate-ignore`.

    error: what each download raises. downloads: the paths of each request so far.
    """

    head = "c0ffee"

    def __init__(self, files, *, ignored=(), error=None):
        super().__init__()
        attributes = "".join(f"{path} {IGNORE_ATTRIBUTE}\n" for path in ignored)
        self._files = tree(files | ({".gitattributes": attributes} if ignored else {}))
        self._ignored, self.error, self.downloads = ignored, error, []

    @property
    def entries(self):
        return {
            path: (LINK_MODE if entry.kind is FileKind.LINK else FILE_MODE, entry.oid)
            for path, entry in self._files.entries.items()
        }

    def read(self, path, revision=NOW):
        return self._files.read(path) if path in self._files.entries else None

    def read_blobs(self, commit, paths):
        self.downloads.append(sorted(paths.values()))
        if self.error:
            raise self.error
        return map(self.read, paths.values())

    def remote_urls(self):
        return []

    def search(self, words):
        return self.paths

    def _run_query(self, *arguments):
        raise NotImplementedError("there is no history")

    def _check_attribute(self, paths):
        return "".join(f"{p}\0{IGNORE_ATTRIBUTE}\0set\0" for p in paths if p in self._ignored)


def package_at(folder, files, repository=None):
    return Package(PackageSite(folder), lambda: tree(files), lambda: repository)


def deployment(image, replicas=1):
    pod = f"{{containers: [{{name: main, image: '{image}'}}]}}"
    body = f"spec:\n  replicas: {replicas}\n  template:\n    spec: {pod}\n"
    return resource("web", body, kind="Deployment", version="apps/v1")


def chart_user(values=None, **fields):
    """The HelmRelease in `apps/web.yaml`."""
    release = Release("web", "default", values or {})
    return ChartUser("HelmRelease", "web", "apps/web.yaml", release, **fields)


def render(before, after):
    """What Helm makes of `templates/web.yaml` in two versions of a chart at the top."""
    old, new = (split_manifests("templates/web.yaml", text) for text in (before, after))
    return Render("apps/web.yaml#web", "", [chart_user()], old, new, False, Masks(), "")
