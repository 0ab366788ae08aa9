"""Find what to protect for a place that a report has named, even if the files do not have it.

the collision was about                           the place is in
a value that both sides changed                   the package
a block that the team deleted                     upstream's locked version
a step or a name that the update has replaced     the files before the last update
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.errors import PkgUpdateError, UsageError
from pkgupdate.merge.policy import Target
from pkgupdate.merge.protection_targets import enclosing_list
from pkgupdate.operations.named_places import AmbiguousPlace, NamedPlaces, TooWide

if TYPE_CHECKING:
    from pkgupdate.planning.update_options import RunOptions


def place_to_protect(
    words: Sequence[str],
    current: NamedPlaces,
    others: Iterable[NamedPlaces],
    known: Collection[Target] = (),
) -> Target:
    """Return the target, which never selects more than the words say.

    others: further versions of the package. Raises TooWide if any has only a wider place, and
    otherwise as `resolve_target` does for the current one.
    """
    errors = []
    for places in chain([current], others):
        try:
            return resolve_protectable(words, places, known)
        except AmbiguousPlace:
            raise
        except UsageError as error:
            names_flag = words[-1].rpartition(" ")[2].startswith("-")
            if isinstance(error, TooWide) and not names_flag:  # another version may have the flag
                raise
            errors.append(error)
    raise next((error for error in errors if isinstance(error, TooWide)), errors[0])


def resolve_protectable(
    words: Sequence[str],
    places: NamedPlaces,
    known: Collection[Target] = (),
    *,
    anyway: bool = False,
) -> Target:
    """Like `place_to_protect`, in one version."""
    named, is_wider = places.resolve_target(words, known, anyway=anyway)
    if named in known:
        return named
    target = places.replace_indexes_with_keys(named)
    whole = enclosing_list(target)  # upstream may put a different item at a position
    if whole or is_wider:
        raise places.too_wide_error(" ".join(words), whole or target)
    return target


def other_versions(package: Path, run: RunOptions) -> Iterator[NamedPlaces]:
    """Yield upstream's locked version and the files before the last update, if they can be read."""
    from pkgupdate.inspect.compared_versions import DiffType, open_versions
    from pkgupdate.package.tree import DiskTree
    from pkgupdate.planning.packages import own_view
    from pkgupdate.planning.previous_files import find_last_update
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.planning.trees import changed_tree
    from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
    from pkgupdate.settings.config import load_config

    config = load_config(package)
    settings = PackageSettings.from_config(config)
    with (
        suppress(PkgUpdateError),
        Repositories(run) as repositories,
        open_versions(package, DiffType.LOCAL, settings, UpdateRequest(), repositories) as versions,
    ):
        yield NamedPlaces(package, versions.trees["original"], config.schema)
    with suppress(PkgUpdateError):
        update = find_last_update(package, DiskTree(package))
        before = changed_tree(own_view(package).tree, update.changes)
        yield NamedPlaces(package, before, config.schema)
