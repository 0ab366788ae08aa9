"""Say whether a package's updates reach production after a stage, or directly."""

from __future__ import annotations

from itertools import combinations
from typing import TYPE_CHECKING, NamedTuple

from pkgupdate.package.model.stage_folders import are_in_different_clusters, stage_folder
from pkgupdate.planning.versions.answers import Promotion
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.planning.tracking.package import Package
    from pkgupdate.planning.versions.stages import Stages
    from pkgupdate.upstream.refs import ResolvedRef


class Route(NamedTuple):
    """Where an update goes. Without `after` and `direct`, it reaches no known later stage.

    after: the stages that have it first.
    direct: the folders and deployers of production, or of any later stage, that get it at once.
    shared_by: the clusters that it changes together, if it belongs to none of them.
    skips_stage: the repository declares an order, and no policy exempts the package.
    """

    after: tuple[str, ...] = ()
    direct: tuple[str, ...] = ()
    shared_by: tuple[str, ...] = ()
    skips_stage: bool = False

    @property
    def text(self) -> str:
        """What the package does, as the end of a sentence; empty if nothing is known."""
        if self.after:
            return f"follows {abbreviate_names(self.after, most=3)}"
        if self.shared_by:
            names = abbreviate_names(self.shared_by, most=3)
            return f"is a shared base, and changes all its clusters at once ({names})"
        names = abbreviate_names(self.direct, most=3)
        return f"reaches {names} directly, with no stage before it" if names else ""

    def bypass_of(self, version: ResolvedRef) -> Promotion:
        """Return what an update records if it `skips_stage`."""
        text = (
            f"this package {self.text}; give each stage its own copy with `follows`, "
            "or accept that with `follows: []` in the package's policy"
        )
        return Promotion(version.ref, NamedNote(Note.NO_EARLIER_STAGE, printable(text)))


def route_of(package: Package, stages: Stages) -> Route:
    """Raises PolicyError `bad-follows`. The package's users are those of the last commit."""
    site = package.site
    if earlier := stages.earlier_stages_of(package):
        after = tuple(dict.fromkeys(copy.stage for copy in earlier.packages))
        return Route(after) if after else Route(direct=(earlier.stage,))
    overlays, deployers = stages.users_of(package)
    own_stage = stages.later_stage_of(site.address)
    reached = (stages.later_stage_of(path) for path in (*overlays, *deployers))
    direct = tuple(dict.fromkeys(filter(None, (own_stage, *reached))))
    clusters = _apart(overlays) or _apart(deployers)
    is_in_stage = bool(own_stage or stage_folder(site.address))
    # Production first, because the end of the list may be cut.
    clusters.sort(key=lambda cluster: not stages.later_stage_of(cluster))
    skips_stage = bool(direct and stages.followed_places) and not stages.is_exempt(site)
    return Route((), direct, () if is_in_stage else tuple(clusters), skips_stage)


def _apart(users: list[str]) -> list[str]:
    """Return all users if they are in several clusters, and else none."""
    is_shared = any(are_in_different_clusters(*pair) for pair in combinations(users, 2))
    return users if is_shared else []
