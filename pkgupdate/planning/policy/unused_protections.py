"""Report protections that match nothing, because the values that they mean are not protected."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from pathlib import Path

from pkgupdate.field_paths import covers_path
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.decisions import Decision, Rule, list_item_resource
from pkgupdate.merge.policy import Target
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.packages import find_updatable_packages
from pkgupdate.planning.policy.package_places import PackagePlaces
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import SettingsFile, find_policy_file, parse_policy, read_policy
from pkgupdate.util.package_site import package_folder, packages_sharing, split_own_file
from pkgupdate.verdict.notes import NamedNote, Note


def unused_protection_notes(
    protected: Iterable[Target],
    policies: Sequence[SettingsFile],
    result: Tree,
    decisions: Iterable[Decision],
    *,
    upstream: Tree = EMPTY_TREE,
    is_on_disk: bool = False,
    is_one_of_several: bool = False,
) -> Iterator[NamedNote]:
    """Yield a note for each protection without effect in a merged package.

    policies: the files that the protections come from; the others come from `--protect`.
    upstream: the version that was merged.
    is_on_disk: the other packages that a parent's policy applies to can be read.
    is_one_of_several: a target of `--protect` may belong to a different package.
    """
    own_name = find_policy_file(result.entries)
    own = parse_policy(result.read(own_name), own_name) if own_name else None
    places = PackagePlaces(Path(), result, own.schema if own else ())
    withheld = [decision for decision in decisions if decision.rule is Rule.PROTECTED]
    inherited: dict[Path, Note] = {}
    shipped = cache(lambda: PackagePlaces(Path(), upstream, own.schema if own else ()))
    for target in dict.fromkeys(protected):
        why = "" if _has_withheld_addition(target, withheld) else places.explain_no_match(target)
        if not why or _is_deleted(target, places, shipped()):  # the protection keeps it deleted
            continue
        is_deliberate = places.may_keep_field_absent(target)
        name = Note.PROTECTED_FIELD_IS_ABSENT if is_deliberate else Note.POLICY_HAS_NO_EFFECT
        policy = next((policy for policy in policies if target in policy.protected), None)
        if target.directory:
            yield NamedNote(name, _note(f"the policy of {target.directory}", why))
        elif own and target in own.protected:
            yield NamedNote(name, _note((policy or own).path, why))
        elif policy is None:
            if not is_one_of_several or places.has_impossible_path(target):
                yield NamedNote(name, f"--protect has no effect: {why}")
        elif is_one_of_several or not is_on_disk:
            if places.has_impossible_path(target):
                yield NamedNote(name, _note(policy.path, why))
        elif places.is_near_miss(target) and not (is_deliberate and policy.path in inherited):
            inherited[policy.path] = name
    # Reading every package below a parent's policy is slow, so only a likely typo causes it.
    for policy in (policy for policy in policies if policy.path in inherited):
        stored = read_policy(policy.path) or policy
        for why in unmatched_protection_notes(stored):
            yield NamedNote(inherited[policy.path], _note(policy.path, why))


def file_protection_notes(
    protected: Iterable[Target], versions: Sequence[Tree], search: Callable[[str, str], Tree | None]
) -> Iterator[str]:
    """Yield a note for each protection that seems meant for one merged file, but matches nothing.

    versions: of that file. Paths start at the top of the repository.
    search: returns the files of a directory that contain a word; None if there are too many.
    """
    indexes = [PackagePlaces(Path(), version) for version in versions]
    for target in protected:
        explanations = [places.explain_no_match(target) for places in indexes]
        if not all(explanations) or not indexes[0].is_near_miss(target):
            continue
        if not indexes[0].has_impossible_path(target):  # a different file may have what it means
            others = search(target.directory, target.resource.rpartition("/")[2])
            if others is None or not PackagePlaces(Path(), others).explain_no_match(target):
                continue
            if Path(target.directory, target.resource).exists():
                continue
        yield _note(f"the policy of {Path(target.directory)}", explanations[0])


def unmatched_protection_notes(policy: SettingsFile) -> Iterator[str]:
    """Yield a message for each protection that matches nothing in any package."""
    folder = policy.path.parent
    own = split_own_file(policy.path.name)
    if own and own[0].file:
        packages = [folder / own[0].file]
    elif (folder / KPTFILE).is_file():
        packages = [folder, *packages_sharing(folder)]
    else:
        packages = find_updatable_packages(folder)
    places = {package: PackagePlaces(package) for package in packages if policy.protected}
    for target in policy.protected:
        hints = []
        if target in policy.not_inherited and not (own and own[0].file):
            if folder not in places:
                yield f"{target} has `inherit: false`, but its folder has no Kptfile"
            elif why := places[folder].explain_no_match(target):
                yield why
            continue
        for package in packages:
            below = package_folder(package).relative_to(folder).as_posix()
            if here := target if below == "." else target.inside(below):
                hints.append(places[package].explain_no_match(here))
            if hints and not hints[-1]:
                break
        else:
            if packages:
                alone = hints[0] if len(packages) == 1 and hints else ""
                yield alone or f"no package has {target}"


def _is_deleted(target: Target, local: PackagePlaces, upstream: PackagePlaces) -> bool:
    """Return whether a missing place is upstream's, and the team cannot have renamed it."""
    if upstream.explain_no_match(target):
        return False
    if local.explain_no_match(target._replace(path=())):
        return not upstream.may_be_renamed_in(local, target)
    # A list item around the field may have a different name by now.
    around = target.path[:-1]
    while around and isinstance(around[-1], str):
        around = around[:-1]
    return not local.explain_no_match(target._replace(path=around))


def _has_withheld_addition(target: Target, withheld: Iterable[Decision]) -> bool:
    for decision in withheld:
        places = [(decision.resource, decision.path)]
        if item := list_item_resource(decision.path):
            places.append((item, decision.path[2:]))
        if any(target.names(r, decision.file) and covers_path(target.path, p) for r, p in places):
            return True
    return False


def _note(policy: Path | str, why: str) -> str:
    return f"a protection in {printable(str(policy))} has no effect: {why}"
