"""Turn copied manifests into a package by finding and recording their merge base."""

from __future__ import annotations

import math
import os
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from shlex import quote
from typing import Final, NamedTuple

from pkgupdate.adoption.features import FeatureReader
from pkgupdate.adoption.scoring import Scorer, copied_files
from pkgupdate.adoption.search import BaseSearch, Revision, revision_at, revisions_of
from pkgupdate.errors import PackageError, UpstreamError, UsageError
from pkgupdate.git.process import Git
from pkgupdate.journal.journal import apply_changes
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import (
    NEW_KPTFILE,
    LockSection,
    UpstreamSection,
    address_of,
    read_kptfile,
)
from pkgupdate.kptfile.rewrite import set_name
from pkgupdate.package.changes import FileChange, Stats
from pkgupdate.package.comparison import Difference, differences
from pkgupdate.package.load.resource_index import resources_of
from pkgupdate.package.model.file_types import Route, route_of
from pkgupdate.package.model.sources import PackageVersion
from pkgupdate.package.tree import FileKind, FileState, Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.packages import fetched_files, own_files, readable
from pkgupdate.planning.refusals import check_package
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.strategies import DEFAULT_STRATEGY
from pkgupdate.planning.trees import CommitTree, Workspace
from pkgupdate.planning.update_options import UpdateOptions
from pkgupdate.planning.views import local_view, with_git_upstream
from pkgupdate.printable import printable
from pkgupdate.report.brief import kind_and_name
from pkgupdate.repository import find_repository
from pkgupdate.settings.policy_file import POLICY_FILES, UNDEPLOYED_POLICY, policy_among
from pkgupdate.sources.addresses import SourceAddress, parse_source
from pkgupdate.upstream.address import (
    Address,
    check_ref,
    normal_directory,
    parse_address,
    with_full_ref,
)
from pkgupdate.upstream.refs import ResolvedRef, package_versions
from pkgupdate.upstream.repository import Upstream

MIN_EXPLAINED: Final = 0.85
"""Heuristic: below this share of the copy's lines, the user has to name the base."""


class Candidate(NamedTuple):
    """A possible base.

    tag: a tag with exactly this content. nearest_tag: that tag, or else the last one before it.
    explained: the share of the copy's lines that it contains, from 0 to 1.
    """

    commit: str
    date: str
    tag: str
    nearest_tag: str
    explained: float

    def __str__(self) -> str:
        tag = self.tag or (f"after {self.nearest_tag}" if self.nearest_tag else "untagged")
        cells = (self.commit[:12], self.date[:10], tag, f"explains {int(100 * self.explained)}%")
        return printable("  ".join(filter(None, cells)))


@dataclass(slots=True)
class Adoption:
    """The result of `adopt`. files: the tracked local files, if upstream is a single file."""

    root: Path
    source: str
    base: Candidate
    runners_up: list[Candidate]
    files: list[str]
    local_changes: list[Difference]
    changes: list[FileChange]
    update_command: str


class _Copy:
    """The local files. `path` is a folder, or one file in the folder that gets the Kptfile."""

    def __init__(self, path: Path) -> None:
        self.path, self.root = path, path.parent if path.is_file() else path
        if not self.root.is_dir() or os.path.lexists(self.root / KPTFILE):
            check_package(self.root)
        self.checkout = Checkout(self.root)
        self.tree, self.left_out = own_files(self.checkout)
        self.workspace = Workspace(self.tree)
        if KPTFILE not in self.workspace:
            named = set_name(read_kptfile(NEW_KPTFILE), self.root.resolve().name)
            self.workspace.plan(KPTFILE, FileState.whole(FileKind.FILE, named))
        self.kptfile = read_kptfile(self.workspace.read(KPTFILE), str(self.root / KPTFILE))
        skipped = {KPTFILE, BASE_FILE, *POLICY_FILES}
        names = [name for name in self.tree.entries if name not in skipped]
        if path.is_file():
            names = [name for name in names if name == path.name]
        names = [name for name in names if name not in self.checkout.ignored] or names
        self.contents = {name: self.tree.read(name) for name in names}
        if not self.contents:
            raise PackageError(
                "base-not-found",
                f"{path} has no files to adopt",
                hint="fetch a new copy with: pkgupdate get",
            )

    def tracking(self, files: Sequence[str]) -> dict[str, str]:
        """Return the annotations for the local layout. A kpt package keeps its policy file name."""
        found = {"file": files[0], "files": "\n".join(files)} if files else {}
        if self.path != self.root and not files:
            raise UsageError(
                "usage",
                f"{self.path} is a file, but the upstream is a folder",
                hint="name two files or two folders",
            )
        default = UNDEPLOYED_POLICY if KPTFILE not in self.tree.entries else ""
        name = policy_among(self.tree.entries) or self.kptfile.tracking.get("policy-file", default)
        return found | ({"policy-file": name} if name == UNDEPLOYED_POLICY else {})

    def last_changed(self) -> float:
        """Return the time of the copy's last commit; infinity if it has uncommitted changes."""
        if not find_repository(self.root) or self.checkout.states.keys() & self.contents.keys():
            return math.inf
        time = Git(self.root).run("rev-list", "-1", "--timestamp", "HEAD", "--", ".").text
        return int(time.split()[0]) if time else math.inf

    def result(
        self, source: str, candidates: Sequence[Candidate], files: list[str], base: Tree
    ) -> Adoption:
        """Compare the copy with its base, once the workspace has the new Kptfile."""
        kptfile = read_kptfile(self.workspace.read(KPTFILE))
        original = fetched_files(base, self.left_out, kptfile)
        local = local_view(self.workspace.tree(""), kptfile, original)
        found = differences(original, local)
        lock = kptfile.require_lock()
        is_pinned = lock.ref in (lock.commit, candidates[0].tag)
        targets = {"generator": "@LABEL --from -", "url": "@VERSION"}
        target = targets.get(kptfile.source_type, "@latest" * is_pinned)
        command = f"pkgupdate update {quote(str(self.path))}{target}"
        return Adoption(
            self.root,
            source,
            candidates[0],
            list(candidates[1:]),
            files,
            found,
            self.workspace.changes(),
            command,
        )


def adopt_package(
    path: Path,
    address: str | SourceAddress | None,
    options: UpdateOptions,
    *,
    dry_run: bool = False,
) -> Adoption:
    """Find the base of a copy and record it. Without an address, the Kptfile supplies one.

    Raises PackageError `base-not-found` or `already-tracked`, and UpstreamError.
    """
    with readable(path), Repositories(options) as repositories:
        copy = _Copy(path)
        if copy.kptfile.lock and options.original is None:
            raise PackageError(
                "already-tracked",
                f"{copy.root} already follows {address_of(copy.kptfile.lock)}",
                hint="--original REF replaces the base; a second upstream needs its own folder",
            )
        if isinstance(address, str):
            address = parse_source(address) or address
        if isinstance(address, SourceAddress):
            adoption = _adopt_snapshot(copy, address, repositories, options)
        else:
            adoption = _adopt_from_git(copy, _git_address(copy, address), repositories, options)
        if options.original is None:
            if not isinstance(address, SourceAddress):
                _require_same_folder(copy, adoption)
            _require_same_names(copy, adoption)
    if not dry_run:
        apply_changes(copy.root, adoption.changes)
    return adoption


def _adopt_snapshot(
    copy: _Copy, address: SourceAddress, repositories: Repositories, options: UpdateOptions
) -> Adoption:
    """Adopt from one given version: without history there is nothing to search."""
    from pkgupdate.planning.snapshots import record_snapshot, start_tracking, take_snapshot

    address = address._replace(version=options.original or address.version)
    if copy.kptfile.upstream and not copy.kptfile.source_type:
        raise UsageError(
            "usage",
            f"{copy.root} follows a Git folder",
            hint="remove `upstream` and `upstreamLock` from its Kptfile first",
        )
    ref = start_tracking(copy.workspace, address, {})
    if ref and not address.version:
        raise UsageError(
            "usage", "this source has no history to search", hint="add the @VERSION that you copied"
        )
    fresh = options._replace(root=copy.root, original=None, accept_upstream=True)
    snapshot = take_snapshot(
        copy.tree, read_kptfile(copy.workspace.read(KPTFILE)), ref, fresh, repositories
    )
    reader, tree = FeatureReader(parses=True), snapshot.upstream
    local = {path: reader.read(content) for path, content in copy.contents.items()}
    version = {path: reader.read(tree.read(path)) for path in tree.entries}
    files = copied_files(local, [version]) if "file" in snapshot.tracking else []
    explained = Scorer({path: local[path] for path in files or local}).explained(version)
    new = snapshot.new
    if files:
        new = new._replace(files=dict(zip(files, new.files.values(), strict=False)))
    candidates = [Candidate(new.id, "", new.version, new.version, explained)]
    source = address.source or "the generator's output"
    if options.original is None:
        _require_good_match(copy, source, candidates)
    tracking = snapshot.tracking | copy.tracking(files) | {"base": new.id}
    record_snapshot(copy.workspace, snapshot._replace(new=new, tracking=tracking))
    return copy.result(source, candidates, files, tree)


def _git_address(copy: _Copy, text: str | None) -> Address:
    if text:
        return parse_address(text)
    if follows := copy.kptfile.upstream:
        return Address(follows.repo, normal_directory(follows.directory), follows.ref)
    raise UsageError(
        "usage",
        "the address of the upstream is missing",
        hint=f"pkgupdate adopt {quote(str(copy.path))} REPO.git/PATH",
    )


def _adopt_from_git(
    copy: _Copy, address: Address, repositories: Repositories, options: UpdateOptions
) -> Adoption:
    upstream = repositories.open(address.repo)
    address = with_full_ref(address, [*upstream.refs().branches, *upstream.refs().tags])
    path, named = address.directory, None
    if options.original is None:
        revisions, limit = revisions_of(upstream, path), copy.last_changed()
        revisions = [revision for revision in revisions if revision.time <= limit] or revisions
    if options.original is not None or not revisions:
        named = upstream.resolve(check_ref(options.original or address.ref), path)
        upstream.ensure_history([named.commit])
        upstream.require_path(named.commit, path)
        revisions = [revision_at(upstream, named.commit, path)]
    best, files = BaseSearch(upstream, path, copy.contents, options.progress).rank(revisions)
    candidates = list(_describe(upstream, path, best, named))
    base, source = candidates[0], address._replace(ref="").redacted()
    if named is None:
        _require_good_match(copy, source, candidates)
    ref = _ref_to_follow(upstream, address, base)
    present = copy.kptfile.upstream
    follows = UpstreamSection(address.public_repo, path, ref, "" if present else DEFAULT_STRATEGY)
    lock = LockSection(*follows[:3], base.commit)
    copy.workspace.rewrite(
        KPTFILE, with_git_upstream(copy.kptfile, follows, lock, copy.tracking(files))
    )
    upstream.ensure([base.commit], path)
    return copy.result(source, candidates, files, CommitTree(upstream, base.commit, path))


def _require_good_match(copy: _Copy, source: str, candidates: Sequence[Candidate]) -> None:
    if candidates[0].explained < MIN_EXPLAINED:
        raise PackageError(
            "base-not-found",
            f"no version of {source} explains {MIN_EXPLAINED:.0%} of {copy.path}",
            why="\n".join(["the closest are:", *map(str, candidates)]),
            hint="check the address; if it is right, choose the base with --original REF",
        )


def _require_same_folder(copy: _Copy, adoption: Adoption) -> None:
    """Refuse a parent of the copied folder, whose other files every update would add.

    Heuristic: all resources moved out of one subfolder, and files outside it were not copied.
    """
    changes = adoption.local_changes
    moved = [d.place.file for d in changes if d.change == "moved" and d.place.resource]
    if not moved or len(moved) < _matched_resources(copy, adoption):
        return
    folder = os.path.commonpath([Path(file).parent for file in moved])
    if not folder or any(name.startswith(f"{folder}/") for name in copy.contents):
        return
    if any(d.change == "deleted" and not d.place.file.startswith(f"{folder}/") for d in changes):
        raise PackageError(
            "base-not-found",
            f"{copy.path} is a copy of the subfolder {printable(folder)} of {adoption.source}",
            hint="add that subfolder, or the file that you copied, to the address\n"
            f"to follow the whole folder anyway, add {_override(adoption)}",
        )


def _require_same_names(copy: _Copy, adoption: Adoption) -> None:
    """Refuse a base whose resources mostly count as deleted and added again under other names.

    Its lines are similar, but updates would withhold upstream's changes to these resources.
    """
    added, deleted = (_kinds(adoption, change) for change in ("added", "deleted"))
    if (renamed := (added & deleted).total()) > _matched_resources(copy, adoption):
        raise PackageError(
            "base-not-found",
            f"the resources of {copy.path} have other names in {adoption.source}",
            why=f"{renamed} of them match no upstream resource, so they would never be updated",
            hint="for a chart, give the --release, --namespace and --values that rendered it\n"
            "otherwise, mark each with `metadata: # kpt-merge: NAMESPACE/UPSTREAM-NAME`\n"
            f"to adopt it anyway, add {_override(adoption)}",
        )


def _override(adoption: Adoption) -> str:
    return f"--original {printable(quote(adoption.base.tag or adoption.base.commit[:12]))}"


def _kinds(adoption: Adoption, change: str) -> Counter[str]:
    """Count the resources that were added or deleted locally, by kind."""
    places = (d.place for d in adoption.local_changes if d.change == change)
    return Counter(kind_and_name(p.resource)[0] for p in places if p.resource and p.is_whole)


def _matched_resources(copy: _Copy, adoption: Adoption) -> int:
    """Count the local resources that have a counterpart in the base."""
    files = PackageVersion(copy.tree, Stats())
    names = (name for name in adoption.files or copy.contents if route_of(name) is not Route.PLAIN)
    total = sum(bool(each.identity) for name in names for each in resources_of(files, name))
    return max(0, total - _kinds(adoption, "added").total())


def _describe(
    upstream: Upstream, path: str, best: Iterable[tuple[Revision, float]], named: ResolvedRef | None
) -> Iterator[Candidate]:
    """Name each revision by the first release that has its content, if there is one."""
    refs = upstream.refs()
    versions = [] if named else package_versions(refs, path, "")
    versions = sorted(versions, key=lambda version: version.is_prerelease)
    tags = {upstream.content_id(refs.tags[v.tag], path): v.tag for v in reversed(versions)}
    for revision, explained in best:
        tag = tags.get(upstream.content_id(revision.commit, path), "")
        (commit,) = upstream.commits_named([refs.tags[tag] if tag else revision.commit])
        if named and named.kind == "tag":
            tag = named.ref
        yield Candidate(
            commit.commit, commit.date, tag, tag or upstream.nearest_tag(commit.commit), explained
        )


def _ref_to_follow(upstream: Upstream, address: Address, base: Candidate) -> str:
    """Follow a branch if the user named one or no release is newer; otherwise pin the base."""
    if address.ref in upstream.refs().branches:
        return address.ref
    if base.tag:
        return base.tag
    pinned = LockSection(address.repo, address.directory, base.commit, base.commit)
    with suppress(UpstreamError):
        if upstream.newest(base.commit, address.directory, fetched=pinned).commit == base.commit:
            return upstream.resolve("", address.directory).ref
    return base.commit
