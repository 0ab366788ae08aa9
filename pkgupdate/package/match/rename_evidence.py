"""Use the references in the rest of a package as evidence that a resource was renamed.

Equal content is not enough: the autoscaler of `web` may have been replaced by that of `web-worker`.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Set
from contextlib import suppress

from pkgupdate.document.values import Value
from pkgupdate.errors import DocumentError
from pkgupdate.matching.scores import Feature
from pkgupdate.merge.match.containers import containers_in, have_related_containers
from pkgupdate.merge.match.same_item import shares_words
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.match.surroundings import MatchContext
from pkgupdate.package.model.identity import Identity
from pkgupdate.package.similarity import common_strings
from pkgupdate.references.mentions import mentions_name

type _Users = Mapping[tuple[str, Identity], Resource]
"""The resources that use a name, by directory and identity."""


def confirms_rename(
    around: MatchContext, old: Resource, new: Resource, strings: Set[Feature], *, is_edited: bool
) -> bool:
    """Return whether `new` is `old` renamed, given that nothing else about it differs.

    It is if no other resource uses the old name any more, but its own content still does.
    Otherwise one name must contain the other, and either the old name's users switched to the new
    name or the resource still selects the same thing.

    strings: the features that only these two share.
    is_edited: a wrong match would misplace an edit. Without that risk, a retired name is enough.
    """
    names = metadata_name(old), metadata_name(new)
    before, after = around.resources_by_word
    had_old, had_new = (_resources_using_name(before, name, old) for name in names)
    has_old, has_new = (_resources_using_name(after, name, new) for name in names)
    is_retired, stem = not has_old and not had_new, old.literal_name or names[0]
    if is_retired and any(mentions_name(text, stem) for _, text in strings):
        return True
    if not shares_words(stem, new.literal_name or names[1]):
        return False
    if not had_new and _keeps_old_name_in_selector(old, new, strings):
        return True
    switched = {*_users_switched_to_new_name(had_old, has_new, *names)} - had_new.keys()
    runs_image = any(path[-1:] == ("image",) for path, _ in strings)
    if is_retired:
        namesakes_followed = _referrers_with_name(had_old, names[0]) <= switched
        return not is_edited or (namesakes_followed and (runs_image or bool(switched)))
    is_own = runs_image or _differs_only_in_metadata(old, new)
    return (
        bool(switched & has_new.keys())
        and is_own
        and not _referrers_with_name({**had_new, **has_new}, names[1])
    )


def contradicts_rename(
    around: MatchContext, old: Resource, new: Resource, is_local_patch: Callable[[Resource], bool]
) -> bool:
    """Return whether other resources still use the old name, or already used the new one.

    A local patch says nothing about what upstream did; a check reports that it lost its target.
    """
    before, after = around.resources_by_word
    if _resources_using_name(before, metadata_name(new), old):
        return True
    users = {
        key: user
        for key, user in _resources_using_name(after, metadata_name(old), new).items()
        if _uses_name_outside_labels(user, metadata_name(old)) and not is_local_patch(user)
    }
    # Charts give one name to a Deployment, its Service and its ServiceAccount. If only the
    # Deployment is renamed, the remaining uses mean the others, and its selector shows who it is.
    kinds_with_old_name = {key[1].kind for key in _referrers_with_name(users, metadata_name(old))}
    if kinds_with_old_name and _is_workload_with_same_pods(old, new):
        return bool(old.identity and old.identity.kind in kinds_with_old_name)
    return bool(users)


def _uses_name_outside_labels(user: Resource, name: str) -> bool:
    """A resource's own labels describe it, and reference nothing."""
    fields = (path for path, text in user.features if text == repr(name))
    return any(path[:2] != ("metadata", "labels") for path in fields)


def _is_workload_with_same_pods(old: Resource, new: Resource) -> bool:
    """A selector may gain or lose labels, since one version then selects the other's pods."""

    def selector(resource: Resource) -> set[Feature]:
        return {(path, text) for path, text in resource.features if "matchLabels" in path[:3]}

    runs_image = any(path[-1:] == ("image",) for path, _ in old.key_strings)
    shorter, longer = sorted((selector(old), selector(new)), key=len)
    return runs_image and bool(shorter) and shorter <= longer


def run_different_programs(olds: Iterable[Resource], news: Iterable[Resource]) -> bool:
    """Return whether either version has a workload, and their programs are not related."""
    before, after = _containers(olds), _containers(news)
    return bool(before or after) and not have_related_containers(before, after)


def names_different_workloads(around: MatchContext, old: Resource, new: Resource) -> bool:
    """Return whether two resources without images have the names of unrelated workloads."""
    if _containers([old, new]):
        return False

    def with_same_name(resource: Resource, by_word: Mapping[str, list[Resource]]) -> list[Resource]:
        name = metadata_name(resource)
        return [other for other in by_word.get(name, ()) if metadata_name(other) == name]

    before, after = around.resources_by_word
    return run_different_programs(with_same_name(old, before), with_same_name(new, after))


def _containers(resources: Iterable[Resource]) -> list[Value]:
    containers: list[Value] = []
    for resource in resources:
        if "image" in resource.part.text:
            with suppress(DocumentError):
                containers += containers_in(resource.part.document.data)
    return containers


def metadata_name(resource: Resource) -> str:
    """Return `metadata.name`, or ''."""
    return resource.identity.name if resource.identity else ""


def _referrers_with_name(users: _Users, name: str) -> set[tuple[str, Identity]]:
    return {key for key in users if key[1].name == name}


def _differs_only_in_metadata(old: Resource, new: Resource) -> bool:
    return all(path[0] in ("metadata", "") for path, _ in old.key_strings - new.key_strings)


def _resources_using_name(
    by_token: Mapping[str, list[Resource]], name: str, owner: Resource
) -> _Users:
    """Return the resources other than `owner` that have the name as an entire value."""
    return {
        (r.directory, r.identity): r
        for r in by_token.get(name, ())
        if r.identity and (r.path, r.index) != (owner.path, owner.index)
        if any(text == repr(name) for _, text in r.features)
    }


def _users_switched_to_new_name(
    before: _Users, after: _Users, old: str, new: str
) -> Iterator[tuple[str, Identity]]:
    """Yield the users that replaced the old name by the new one and changed no other string."""
    for (directory, identity), user in before.items():
        renamed = identity._replace(name=new if identity.name == old else identity.name)
        now = after.get((directory, identity)) or after.get((directory, renamed))
        if now and common_strings(user.key_strings, now.key_strings, old, new) is not None:
            yield directory, identity


def _keeps_old_name_in_selector(old: Resource, new: Resource, strings: Set[Feature]) -> bool:
    """Return whether only the name changed, and a field such as a selector keeps the old one."""
    return any(text == repr(metadata_name(old)) for _, text in strings) and all(
        metadata_name(a) in text
        for a, b in ((old, new), (new, old))
        for _, text in a.features - b.features
    )
