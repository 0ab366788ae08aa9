"""The branches and tags that an upstream repository offers, and the commit that a ref stands for.

Order of precedence, as in kpt: for directory `a/b` and ref `v1` the tags `a/b/v1`, `a/v1`, then
`v1`; then the branch `v1`; then a commit whose id begins so. A full commit id needs no question to
the server.

Version constraints choose among the tags of one family (see `versions`): that of the ref that was
fetched; where that is no version, the nearest to the directory that has any: `a/b/`, `b-`, `b@`,
`b-blueprint-`, then the same for `a`, then tags that are versions and nothing else.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Final, Literal, NamedTuple, Protocol, TypeAlias

from pkgupdate.errors import UpstreamError
from pkgupdate.printable import printable
from pkgupdate.regex import regex
from pkgupdate.upstream.versions import (
    LATEST,
    Version,
    compare,
    family_versions,
    is_constraint,
    parse_constraint,
    parse_version,
)

BRANCHES: Final = "refs/heads/"
TAGS: Final = "refs/tags/"
_NEAR_REFS = 5
_ID = regex(r"[0-9a-f]{40}(?:[0-9a-f]{24})?")


class Refs(NamedTuple):
    """Names without `refs/heads/` and `refs/tags/`, each with the id of its commit.

    tag_objects: for annotated tags only, the id of the tag object.
    """

    branches: Mapping[str, str]
    tags: Mapping[str, str]
    tag_objects: Mapping[str, str]

    def unknown(self, ref: str, repo: str) -> UpstreamError:
        """Return the error for a ref that is not there, with the names that look alike."""
        import difflib

        names = [*self.tags, *self.branches]
        last = ref.rpartition("/")[2].lstrip("v")
        near = dict.fromkeys(n for n in names if n.rpartition("/")[2].lstrip("v") == last)
        near |= dict.fromkeys(difflib.get_close_matches(ref, names, _NEAR_REFS, 0.5))
        listed = ", ".join(printable(name) for name in list(near)[:_NEAR_REFS])
        kind = "version" if is_constraint(ref) else "branch, tag or commit"
        if listed:
            hint = f"did you mean: {listed}?"
        elif names:
            some = ", ".join(printable(name) for name in names[:_NEAR_REFS])
            hint = f"among its tags and branches: {some}"
        else:
            hint = "the repository has no branches and no tags"
        return UpstreamError("ref-unknown", f"{repo} has no {kind} '{printable(ref)}'", hint=hint)


NO_REFS: Final = Refs({}, {}, {})


def parse_refs(listing: bytes) -> Refs:
    """Parse the output of `git ls-remote --heads --tags`."""
    branches: dict[str, str] = {}
    tags: dict[str, str] = {}
    tag_objects: dict[str, str] = {}
    for line in listing.decode("utf-8", "surrogateescape").split("\n"):
        oid, _, name = line.partition("\t")
        if not _ID.fullmatch(oid):
            continue
        if name.startswith(BRANCHES):
            branches[name.removeprefix(BRANCHES)] = oid
        elif name.startswith(TAGS):
            tag = name.removeprefix(TAGS)
            if tag.endswith("^{}"):  # comes right after the tag: what the annotated tag points to
                tag = tag.removesuffix("^{}")
                tag_objects[tag] = tags[tag]
            tags[tag] = oid
    return Refs(branches, tags, tag_objects)


def parse_head(listing: bytes) -> tuple[str, str] | None:
    """Parse `git ls-remote --symref REMOTE HEAD`: branch (empty if detached) and commit."""
    branch = commit = ""
    for line in listing.decode("utf-8", "surrogateescape").split("\n"):
        value, _, name = line.partition("\t")
        if name == "HEAD" and value.startswith("ref: refs/heads/"):
            branch = value.removeprefix("ref: refs/heads/")
        elif name == "HEAD" and _ID.fullmatch(value):
            commit = value
    return (branch, commit) if commit else None


def parse_all_refs(listing: bytes) -> tuple[str, dict[str, str]]:
    """Parse `git ls-remote --symref REMOTE HEAD …`: the default branch, and the refs by name."""
    head = parse_head(listing)
    lines = listing.decode("utf-8", "surrogateescape").split("\n")
    fields = (line.partition("\t") for line in lines)
    refs = {name: oid for oid, _, name in fields if name.startswith("refs/") and _ID.fullmatch(oid)}
    return head[0] if head else "", refs


def is_commit_id(text: str) -> bool:
    """Say whether `text` is a full commit id."""
    return bool(_ID.fullmatch(text))


_NO_NAME = regex(r"[\x00-\x20\x7f~^:?*\[\\]|\.\.|@\{|//|(?:\A|/)\.|\.lock(?:/|\Z)|[./]\Z|\A\Z")
_SHORT_ID = regex(r"[0-9a-f]{4,63}")
_NAMED_AFTER = ("{}-", "{}@", "{}-blueprint-")
_LISTED = 5

Newest: TypeAlias = Callable[[Iterable[str]], str]
"""Which of some commits comes after the others."""


class Fetched(Protocol):
    """What a package has now: the name in its lock, and the commit."""

    @property
    def ref(self) -> str: ...  # noqa: D102

    @property
    def commit(self) -> str: ...  # noqa: D102


class Resolved(NamedTuple):
    """What a ref means now.

    commit: the full commit id; of an annotated tag, the commit that it points to.
    ref: the name to write into the lock: `dir/v1` for `v1` where there is such a tag, the tag
        that a constraint chose, the default branch where no ref was given, else the ref as given.
    passed_over: the newest version, if it is older than what was fetched, which is then kept.
    """

    commit: str
    ref: str
    kind: Literal["branch", "tag", "commit"]
    passed_over: str = ""


def resolve_name(ref: str, directory: str, refs: Refs) -> Resolved | None:
    """Find a branch or tag among `refs`; None if there is none of that name."""
    for name in full_names(ref, directory):
        tag, branch = name.removeprefix(TAGS), name.removeprefix(BRANCHES)
        if tag != name and tag in refs.tags:
            return Resolved(refs.tags[tag], ref if ref == name else tag, "tag")
        if branch != name and branch in refs.branches:
            return Resolved(refs.branches[branch], ref, "branch")
    return None


def full_names(ref: str, directory: str) -> list[str]:
    """What a ref may mean for the package in `directory`; the first that there is counts."""
    if ref.startswith((TAGS, BRANCHES)):
        return [ref]
    tags = (f"{TAGS}{prefix}{ref}" for prefix in _levels(directory))
    return [*filter(is_name, tags), f"{BRANCHES}{ref}"]


def is_other_ref(ref: str) -> bool:
    """Return whether this is a full ref that is no branch or tag, such as `refs/pull/7/head`."""
    return ref.startswith("refs/") and not ref.startswith((TAGS, BRANCHES)) and is_name(ref)


def is_name(ref: str) -> bool:
    """Say whether Git allows a branch or tag of that name (`git help check-ref-format`)."""
    return not _NO_NAME.search(ref)


def resolve_constraint(
    text: str,
    directory: str,
    refs: Refs,
    newest: Newest,
    *,
    fetched: Fetched | None = None,
    prereleases: bool = False,
) -> Resolved:
    """Choose the highest version that fits; of equal ones that of the newest commit.

    `latest` never goes back from what was fetched, and from a prerelease goes on with those.
    Raises UpstreamError `version-unknown`, `bad-constraint`, `tag-form-unknown`.
    """
    tag = fetched_tag(refs, directory, fetched) if fetched else ""
    versions = package_versions(refs, directory, tag)
    at_commit = [v for v in versions if fetched and refs.tags[v.tag].startswith(fetched.commit)]
    now = at_commit[-1] if at_commit else parse_version(tag)
    if text == LATEST and now is not None:
        prereleases = prereleases or now.is_prerelease
    constraint = parse_constraint(text, prereleases=prereleases)
    fitting = [version for version in versions if constraint.allows(version)]
    if not fitting:
        last = printable(versions[-1].tag) if versions else ""
        raise UpstreamError(
            "version-unknown",
            f"no tag has a version that fits '{text}'",
            hint=f"the newest is {last}" if last else _other_versions(refs),
        )
    highest = {refs.tags[v.tag]: v for v in fitting if compare(v, fitting[-1]) == 0}
    best = highest[newest(highest)] if len(highest) > 1 else fitting[-1]
    found = Resolved(refs.tags[best.tag], best.tag, "tag")
    order = _order(now, best) if now else 0
    if text != LATEST or not fetched or best.tag == tag or order < 0:
        return found
    if order == 0 and newest((found.commit, fetched.commit)) == found.commit:
        return found
    kept = resolve_name(fetched.ref, directory, refs)
    kind = kept.kind if kept else "commit"
    return Resolved(fetched.commit, fetched.ref, kind, best.tag)


def package_versions(refs: Refs, directory: str, tag: str) -> list[Version]:
    """The versions that the package in `directory` can have, lowest first.

    tag: the one that was fetched; its family counts, and whether it is a date. Without one, dates
    count only where there is nothing else. Raises UpstreamError `tag-form-unknown` if it cannot be
    read as a version.
    """
    if version := parse_version(tag):
        found = family_versions(refs.tags, version.family)
        return [other for other in found if other.is_date is version.is_date]
    if tag and not is_moving(tag, refs):
        raise UpstreamError(
            "tag-form-unknown",
            f"this tag format is not recognized: {printable(tag)}",
            why="which of them is newer cannot be told",
            hint="look for newer ones in the repository, and name one: PKG@TAG",
        )
    for family in _families(directory):
        if versions := family_versions(refs.tags, family):
            return [version for version in versions if not version.is_date] or versions
    return []


def fetched_tag(refs: Refs, directory: str, fetched: Fetched) -> str:
    """The tag that was fetched, also if it is gone by now; empty if it was none."""
    found = resolve_name(fetched.ref, directory, refs)
    if found is None and not is_short_id(fetched.ref) and parse_version(fetched.ref):
        return fetched.ref
    return found.ref.removeprefix("refs/tags/") if found and found.kind == "tag" else ""


def is_moving(tag: str, refs: Refs) -> bool:
    """Does the tag go along with releases? (`stable`; `v1`, which is at the commit of `v1.4`.)"""
    version = parse_version(tag)
    if version is None:
        return not re.search("[0-9]", tag.rpartition("/")[2])
    return tag in refs.tags and version not in family_versions(refs.tags, version.family)


def tells_no_version(tag: str) -> bool:
    """Is it a tag such as `stable` or `R21`, which does not tell whether others are newer?"""
    return parse_version(tag) is None


def version_order(resolved: Resolved, fetched: Fetched) -> int:
    """Return how the version compares with the one that was fetched; 0 if versions do not tell."""
    one, other = (
        None if is_short_id(ref) else parse_version(ref.removeprefix("refs/tags/"))
        for ref in (fetched.ref, resolved.ref)
    )
    if one and other and (one.family, one.is_date) == (other.family, other.is_date):
        return _order(other, one)
    return 0


def _order(one: Version, other: Version) -> int:
    """As `compare`, but 0 if one is the other in short: `v1` may have moved beyond `v1.2`."""
    shared = min(len(one.numbers), len(other.numbers))
    may_be_same = one.numbers != other.numbers and one.numbers[:shared] == other.numbers[:shared]
    return 0 if may_be_same else compare(one, other)


def may_be_locked_as(ref: str, locked: str, directory: str) -> bool:
    """Say whether a lock may hold the name `locked` for `ref`, without asking what there is."""
    if locked == ref:
        return True
    if not is_constraint(ref):
        return ref in (locked.removeprefix(prefix) for prefix in _levels(directory) if prefix)
    version = parse_version(locked)
    return version is not None and parse_constraint(ref, prereleases=True).allows(version)


def is_short_id(ref: str) -> bool:
    """Say whether `ref` may be the beginning of a commit id."""
    return bool(_SHORT_ID.fullmatch(ref))


def _other_versions(refs: Refs) -> str:
    others = [tag for tag in refs.tags if parse_version(tag)][-_LISTED:]
    listed = ", ".join(map(printable, others))
    return f"name one of the tags: {listed}" if listed else "no tag is a version such as v1.2.3"


def _families(directory: str) -> Iterator[str]:
    """What stands before the versions of the package in `directory`, nearest first."""
    for prefix in _levels(directory):
        yield prefix
        if name := prefix.rstrip("/").rpartition("/")[2]:
            yield from (form.format(name) for form in _NAMED_AFTER)


def _levels(directory: str) -> Iterator[str]:
    """Yield `a/b/`, `a/` and the empty prefix for `/a/b`."""
    parts = [part for part in directory.split("/") if part]
    for size in range(len(parts), -1, -1):
        yield "".join(f"{part}/" for part in parts[:size])
