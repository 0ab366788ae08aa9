"""Say whether a package's updates reach production after a stage, or directly.

    the package                                              its route
    prod/gate, which follows staging's copy                  after staging
    prod/gate, which follows a stage that has no copy        direct: prod
    prod/gate, without `follows`                             direct: prod
    base/gate, which overlays in staging and prod include    direct: prod; shared by both overlays
    staging/gate, which an overlay in prod includes too      direct: prod
    staging/gate, which only staging uses                    none

The third to fifth also skip a stage, if any policy has `follows` and the package is not exempt.
"""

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
        if self.direct:
            names = abbreviate_names(self.direct, most=3)
            return f"reaches {names} directly, with no stage before it"
        return ""

    def bypass_of(self, version: ResolvedRef) -> Promotion:
        """Return what an update records if it `skips_stage`."""
        text = (
            f"this package {self.text}; give each stage its own copy with `follows`, "
            "or accept that with `follows: []` in the package's policy"
        )
        return Promotion(version.ref, NamedNote(Note.NO_EARLIER_STAGE, printable(text)))


def route_of(package: Package, stages: Stages) -> Route:
    """Raises PolicyError `bad-follows`. The package's users are those of the last commit."""
    earlier = stages.earlier_stages_of(package)
    if earlier is None:
        return _route_without_follows(package, stages)
    if not earlier.packages:  # it follows a stage that has no copy of its upstream
        return Route(direct=(earlier.stage,))
    return Route(after=tuple(dict.fromkeys(copy.stage for copy in earlier.packages)))


def _route_without_follows(package: Package, stages: Stages) -> Route:
    address = package.site.address
    overlays, deployers = stages.users_of(package)
    reached = map(stages.later_stage_of, (address, *overlays, *deployers))
    direct = tuple(dict.fromkeys(filter(None, reached)))

    clusters = []
    # A stage's own copy is no shared base, even if a different stage includes it too.
    belongs_to_stage = stages.later_stage_of(address) or stage_folder(address)
    if not belongs_to_stage:
        clusters = _if_in_several_clusters(overlays) or _if_in_several_clusters(deployers)
    # Production first, because the end of the list may be cut.
    shared_by = sorted(clusters, key=lambda cluster: not stages.later_stage_of(cluster))

    bypasses_declared_order = bool(direct and stages.followed_places)
    skips_stage = bypasses_declared_order and not stages.is_exempt(package.site)
    return Route(direct=direct, shared_by=tuple(shared_by), skips_stage=skips_stage)


def _if_in_several_clusters(users: list[str]) -> list[str]:
    is_shared = any(are_in_different_clusters(*pair) for pair in combinations(users, 2))
    return users if is_shared else []
