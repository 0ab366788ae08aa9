"""Renders that are given as texts, for the checks that judge what Helm has printed."""

from pkgupdate.builds.charts.render import Render
from pkgupdate.builds.charts.users import ChartUser, Release
from pkgupdate.builds.resources import deployable_resources
from pkgupdate.package.checks.deployers import SyncPolicy
from pkgupdate.secrets.masks import NO_MASKS

RELEASE = Release("web", "shop", {})
FLUX = ChartUser("HelmRelease", "web", "r.yaml", RELEASE, crd_upgrade="Create")
ARGO = ChartUser("Application", "web", "app.yaml", RELEASE, sync=SyncPolicy())


def rendered(files):
    """files: the output by template, for the chart in the folder `web`."""
    resources = []
    for name, text in files.items():
        resources += deployable_resources(f"web/{name}", text.encode())
    return resources


def render_of(before, after, *users):
    users = users or (FLUX,)
    return Render("live", "web", users, rendered(before), rendered(after), False, NO_MASKS, "web")
