"""Reconcile the pull requests of a fleet's packages for which a run proposes nothing."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from pkgupdate.bot.reconcile import Drop, Pause, Wanted
from pkgupdate.bot.records import folder_key
from pkgupdate.bot.states import UpdateState
from pkgupdate.fleet.hosted import goals_for_branches

if TYPE_CHECKING:
    from pkgupdate.fleet.inventory import HandIn, Member
    from pkgupdate.fleet.outcome import PackageOutcome
    from pkgupdate.fleet.survey import Survey
    from pkgupdate.fleet.targets import Package


def unwanted_branches(
    packages: Sequence[Package], outcomes: Mapping[int, PackageOutcome], *, with_orphans: bool
) -> Iterable[tuple[Survey, HandIn, list[Wanted]]]:
    """Yield the goals for each repository and host. Without update branches, none is asked.

    outcomes: by index in `packages`. with_orphans: include the branches of deleted packages.
    """
    hosted = [(p.survey, p.group.hand_in) for p in packages if p.group and p.group.hand_in.host]
    surveys = {survey.member: survey for survey, _ in hosted}
    # A package that is deleted or unreadable has no group, so its neighbours name the host.
    usual_settings = {survey.member: settings for survey, settings in hosted}
    wanted: dict[tuple[Member, HandIn], list[Wanted]] = defaultdict(list)
    for number, outcome in outcomes.items():
        package = packages[number]
        member = package.survey.member
        settings = package.group.hand_in if package.group else usual_settings.get(member)
        if settings and settings.host and package.open_branches:
            goals = goals_for_branches(package.open_branches, _goal(package, outcome))
            wanted[member, settings].append(goals)
    for member, survey in surveys.items():
        if with_orphans and (orphans := [r for r in survey.orphans if not r.has_landed]):
            goals = goals_for_branches(orphans, Drop("the package no longer exists"))
            wanted[member, usual_settings[member]].append(goals)
    return [(surveys[member], settings, goals) for (member, settings), goals in wanted.items()]


def _goal(package: Package, outcome: PackageOutcome) -> Pause | Drop:
    if outcome.state is UpdateState.CURRENT:
        return Drop("the package is up to date")
    why = outcome.error.what if outcome.error else outcome.note
    lock = package.fork.lock
    versions = (lock.ref, lock.commit) if lock else ()
    keys = {folder_key(package.fork.directory, version) for version in versions}
    return Pause(f"{outcome.state}: {why}" if why else outcome.state.value, keys)
