"""Heuristic: find the tag family of a package that is at no tag, and the successor of a family.

ingress-nginx tags `controller-v1.9.4` and `helm-chart-4.8.3`. Its manifests are in `deploy/static`,
and only their image, `controller:v1.9.4`, shows which of the two families releases them. For a
well-known add-on, `profiles/upstreams.toml` names the family.

    >>> def family_tag(image, *tags):
    ...     refs = Refs({}, dict.fromkeys(tags, "a commit"), {})
    ...     print(tag_named_by_images(refs, "/deploy", {image.partition(":v")[2]}))
    >>> family_tag("controller:v1.9.4", "controller-v1.9.4", "helm-chart-4.8.3")
    controller-v1.9.4

A directory's *usual* family is the one named after it, such as `deploy/v1.0.0`, or else the plain
tags, such as `v1.0.0` or `release-1.0.0`. Those give way only if the project has abandoned them:

    >>> family_tag("controller:v1.9.4", "controller-v1.9.4", "v0.30.0")
    controller-v1.9.4
    >>> family_tag("controller:v1.9.4", "controller-v1.9.4", "v2.0.0")
    None
"""

from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from functools import cmp_to_key, partial
from typing import Any, Final, Protocol

from pkgupdate import profiles
from pkgupdate.upstream.chart_tags import chart_family_tag, mentions_chart
from pkgupdate.upstream.objects import TreeEntry
from pkgupdate.upstream.refs import REPOSITORY_FAMILIES, Refs, package_versions, tag_prefixes
from pkgupdate.upstream.release_images import (
    ReleaseImages,
    TaggedImage,
    images_in_commit,
    images_in_release,
)
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.versions import (
    Version,
    compare_versions,
    parse_version,
    versions_with_tag_prefix,
)
from pkgupdate.util.regex import regex

_WORD: Final = regex(r"[a-z0-9]+")
_MAX_CANDIDATES: Final = 5
"""How many tags of other families are fetched. The highest nearly always decides."""


class _Repository(Protocol):
    """The methods of `Upstream` that finding a family needs."""

    @property
    def repo(self) -> str: ...
    def refs(self) -> Refs: ...
    def fetch_trees(self, commits: Iterable[str]) -> None: ...
    def ensure_all(self, places: Iterable[tuple[str, str]]) -> None: ...
    def content_id(self, commit: str, path: str) -> str: ...
    def tree(self, commit: str, directory: str) -> Mapping[str, TreeEntry]: ...
    def read_one(self, oid: str) -> bytes: ...
    def newest_commit(self, among: Iterable[str]) -> str: ...
    def commit_time(self, commit: str) -> int: ...
    def descends_from(self, commit: str, ancestor: str) -> bool: ...
    def cache_history(self, commits: Iterable[str]) -> None: ...
    def run_query(self, *args: str) -> str: ...


def family_tag_of_images(
    refs: Refs,
    directory: str,
    images: Set[TaggedImage],
    read: Callable[[Version], Set[TaggedImage] | None],
) -> str | None:
    """Like `tag_named_by_images`, without the images that have a release's number by chance.

    The release itself need not have the image: ingress-nginx raises it only after tagging.
    read: as for `ReleaseImages`.
    """
    usual, others = package_versions(refs, directory, ""), _prefixed_versions(refs)
    numbers = {image.number for image in images}
    if _is_of_directory(usual) or not any(version.number in numbers for version in others):
        return None  # spares reading releases
    shown = set()
    for release in (version for version in (*usual, *others) if version.number in numbers):
        family = ReleaseImages(package_versions(refs, directory, release.tag), read)
        if family.may_name(release, images):
            shown.add(release.number)
    return tag_named_by_images(refs, directory, shown)


def tag_named_by_images(refs: Refs, directory: str, numbers: Set[str]) -> str | None:
    """Return a tag that an image names, if only another family than the directory's has it."""
    usual = package_versions(refs, directory, "")
    if _is_of_directory(usual):  # a family that is named after the directory is always its own
        return None
    if any(version.number in numbers for version in usual):
        return None
    named = [version for version in _prefixed_versions(refs) if version.number in numbers]
    if usual:  # plain tags give way only if the project has abandoned them
        named = [version for version in named if compare_versions(version, usual[-1]) > 0]
    return _tag_of_only_family(named)


def _is_of_directory(family: Sequence[Version]) -> bool:
    return bool(family) and family[0].family not in REPOSITORY_FAMILIES


def family_tag_of_commit(upstream: _Repository, commit: str, directory: str) -> str | None:
    """Return a tag of the family that releases a directory; None for its usual family.

    The table of add-ons decides first, then a chart's own tags, the images and the history.
    Raises UpstreamError if the commit cannot be fetched.
    """
    refs = upstream.refs()
    usual, others = package_versions(refs, directory, ""), _prefixed_versions(refs)
    if _is_of_directory(usual):
        return chart_family_tag(upstream, directory, commit)
    known = _known_families(upstream.repo, directory) - {""}
    versions = filter(None, map(parse_version, refs.tags))
    if tag := _tag_of_only_family([version for version in versions if version.family in known]):
        return tag
    if tag := chart_family_tag(upstream, directory, commit):
        return tag
    if not others:  # spares the fetch
        return None
    images = images_in_commit(upstream, commit, [directory])
    read = partial(images_in_release, upstream, [directory])
    if tag := family_tag_of_images(refs, directory, images, read):
        return tag
    if usual:  # history is weaker evidence than the plain tags
        return None
    return _only_family_in_history(upstream, commit, others)


def tags_with_content(upstream: _Repository, commit: str, paths: Sequence[str]) -> list[str]:
    """Return each family's first release that has some paths as a commit does. Needs the history.

    Every tag contains the whole repository, so those that release another part do not count.
    """
    refs, path = upstream.refs(), paths[0]
    usual = package_versions(refs, path, "")
    if _is_of_directory(usual) and upstream.content_id(refs.tags[usual[-1].tag], path):
        return []  # the path has its own family
    families = {version.family for version in filter(None, map(parse_version, refs.tags))}
    known = _known_families(upstream.repo, path)
    if chart_version := parse_version(chart_family_tag(upstream, path, commit) or ""):
        known = {chart_version.family}
    other_folders = _folder_names(upstream, commit) - set(path.split("/"))

    def may_release_path(family: str) -> bool:
        if family in known:
            return True
        if family[:-1].rpartition("/")[2].removesuffix("-blueprint") in other_folders:
            return False
        if mentions_chart(family):
            return mentions_chart(path)
        return not known

    def content_at(commit: str) -> list[str]:
        return [upstream.content_id(commit, path) for path in paths]

    content, tags = content_at(commit), []
    for family in filter(may_release_path, sorted(families)):
        for version in versions_with_tag_prefix(refs.tags, family):
            if not version.is_prerelease and content_at(refs.tags[version.tag]) == content:
                tags.append(version.tag)
                break
    return tags


def _folder_names(upstream: _Repository, commit: str) -> set[str]:
    folders = upstream.run_query("ls-tree", "-r", "-d", "-z", "--name-only", commit).split("\0")
    return {folder.rpartition("/")[2] for folder in folders}


def successor_tag(upstream: _Repository, tag: str, directory: str) -> str | None:
    """Return the newest release of a family that took over after `tag`, if one did.

    The Kubernetes Dashboard went from `v2.7.0` to `kubernetes-dashboard-7.0.0`. A successor starts
    after the old family's last release, and with a higher number. Raises UpstreamError.
    """
    refs, last = upstream.refs(), parse_version(tag)
    if last is None or last.is_date or tag not in refs.tags:
        return None
    if _releases_of_family(refs, directory, tag)[-1:] != [last]:  # its own family goes on
        return None
    usual = package_versions(refs, directory, "")
    # In a catalog, each directory has its own family, and none continues another.
    if _is_of_directory(usual) and usual[0].family == last.family:
        return None
    others = (v for v in (*_prefixed_versions(refs), *usual) if v.family != last.family)
    a_tag_by_family = {version.family: version.tag for version in others if not version.is_date}
    for family, other_tag in sorted(a_tag_by_family.items()):
        if not _may_release(family, upstream.repo, directory):
            continue
        releases = _releases_of_family(refs, directory, other_tag)
        if releases and compare_versions(releases[0], last) > 0:
            old, new = refs.tags[tag], refs.tags[releases[0].tag]
            if old != new and _is_later(upstream, new, old):
                return releases[-1].tag
    return None


def _releases_of_family(refs: Refs, directory: str, tag: str) -> list[Version]:
    return [v for v in package_versions(refs, directory, tag) if not v.is_prerelease]


def _is_later(upstream: _Repository, commit: str, other: str) -> bool:
    """Fetch history only if the dates leave it open, since every scheduled run asks this."""
    upstream.fetch_trees([commit, other])
    is_older = upstream.commit_time(commit) < upstream.commit_time(other)
    return not is_older and upstream.newest_commit([other, commit]) == commit


def later_tag_with_changes(upstream: _Repository, tag: str, directory: str) -> str | None:
    """Return a higher tag of another family that descends from `tag` and changes the directory.

    Nephio's catalog tagged each folder up to `FOLDER/v3.0.0`, and then only the whole repository.
    The result is None while the family of `tag` has a later release. Raises UpstreamError.
    """
    refs = upstream.refs()
    candidates = _higher_tags_covering(refs, tag, directory)[:_MAX_CANDIDATES]
    if not candidates:
        return None
    locked = refs.tags[tag]
    upstream.fetch_trees([locked, *(refs.tags[candidate] for candidate in candidates)])
    locked_content = upstream.content_id(locked, directory)
    for candidate in candidates:
        commit = refs.tags[candidate]
        if upstream.content_id(commit, directory) == locked_content:
            return None  # a change in a lower tag has been reverted since
        if upstream.descends_from(commit, locked):
            return candidate
    return None


def _higher_tags_covering(refs: Refs, tag: str, directory: str) -> list[str]:
    """List the releases above a family's last tag in the directory's other families, highest first.

    A sibling's tag, such as `db/v9.0.0` for `web`, also contains the directory's unreleased
    changes, so only the tags of the directory and of those around it count.
    """
    last = parse_version(tag)
    if last is None or tag not in refs.tags:
        return []

    def releases_above(versions: Iterable[Version]) -> list[Version]:
        releases = (v for v in versions if not v.is_prerelease and v.is_date is last.is_date)
        return [release for release in releases if compare_versions(release, last) > 0]

    if releases_above(package_versions(refs, directory, tag)):
        return []
    higher = []
    for family in dict.fromkeys(tag_prefixes(directory)):
        higher += releases_above(versions_with_tag_prefix(refs.tags, family))
    higher.sort(key=cmp_to_key(compare_versions), reverse=True)
    return [version.tag for version in higher]


def _may_release(family: str, repo: str, directory: str) -> bool:
    """Return whether a family may release a package, and not another part of its repository."""
    if family in REPOSITORY_FAMILIES or family in _known_families(repo, directory):
        return True
    if any(family in row.get("other_tags", ()) for row in _known_add_ons(repo)):
        return False
    project = repo.removesuffix(".git").rstrip("/").rpartition("/")[2]
    own_words = _WORD.findall(f"{project} {directory}".lower())
    return not set(own_words).isdisjoint(_WORD.findall(family.lower()))


def _known_add_ons(repo: str) -> list[Mapping[str, Any]]:
    rows = profiles.rows("upstreams", "upstream")
    return [row for row in rows if same_repo(row["source"], repo)]


def _known_families(repo: str, directory: str) -> set[str]:
    """Return the families of the well-known add-ons that a path of a repository may be."""
    rows = _known_add_ons(repo)
    if len(rows) > 1:  # as in kubernetes/autoscaler, where each has its own top folder
        top = directory.strip("/").partition("/")[0]
        rows = [row for row in rows if any(p.split("/")[0] == top for p in row.get("paths", ()))]
    return {row.get("tags", "v").removesuffix("v") for row in rows}


def _only_family_in_history(
    upstream: _Repository, commit: str, versions: Iterable[Version]
) -> str | None:
    upstream.cache_history([commit])
    ancestors, tags = set(upstream.run_query("rev-list", commit).split()), upstream.refs().tags
    earlier = [version for version in versions if tags[version.tag] in ancestors]
    # In a catalog, `db-v1.0.0` releases the folder `db`, and says nothing about the others.
    names = _folder_names(upstream, commit)
    if any(v.family[:-1].removesuffix("-blueprint") in names for v in earlier):
        return None
    return _tag_of_only_family(earlier)


def _prefixed_versions(refs: Refs) -> list[Version]:
    """List the tags such as `server-v1.2.0`. Those of a directory or a chart are about that."""
    versions = filter(None, map(parse_version, refs.tags))
    prefixed = (version for version in versions if version.family and "/" not in version.family)
    return [version for version in prefixed if not mentions_chart(version.family)]


def _tag_of_only_family(versions: list[Version]) -> str | None:
    if len({version.family for version in versions}) != 1:
        return None
    return versions[0].tag
