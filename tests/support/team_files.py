"""A repository in memory around the package `vendor/web`, for the searches without a build."""

from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.builds.usage import reader_with_tree
from pkgupdate.package.model.ownership import Ownership
from pkgupdate.package.tree import MemoryTree
from pkgupdate.util.package_site import PackageSite
from tests.support.deployers import URL

PACKAGE = "vendor/web"


def team_files(local, old=None, new=None, package=PACKAGE):
    """local: from the top of the repository. old, new: upstream's files, from the package."""
    old, new = old or {}, new or old or {}

    def reader(upstream, own):
        files = {f"{package}/{name}": text for name, text in upstream.items()} | own
        return reader_of_files(files)

    changed = [name for name in old | new if old.get(name) != new.get(name)]
    readers = reader(old, {}), reader(old, local), reader(new, local)
    update = RepositoryUpdate(Ownership(PackageSite(package)), *readers, tree(old), changed)
    return TeamFiles(update, [*local, *(f"{package}/{name}" for name in old | new)], lambda: [URL])


def reader_of_files(files):
    return reader_with_tree(lambda _: None, "", tree(files))


def tree(files):
    return MemoryTree({path: text.encode() for path, text in files.items()})


def helm_release(spec, chart=f"./{PACKAGE}", source="GitRepository", chart_fields=""):
    """The fields of `spec` start in line 5."""
    head = (
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\nspec:\n"
    )
    reference = f"sourceRef: {{kind: {source}, name: team}}"
    chart_spec = f"  chart: {{spec: {{chart: {chart}, {reference}, {chart_fields}}}}}\n"
    return f"{head}  {spec}\n{chart_spec if chart else ''}"


def helm_application(helm, path=PACKAGE, url=URL):
    """`helm` is in line 8."""
    head = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\nspec:\n"
    return f"{head}  source:\n    repoURL: {url}\n    path: {path}\n    helm: {helm}\n"
