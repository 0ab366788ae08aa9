"""Turn copied manifests into a package by finding and recording their merge base."""

from __future__ import annotations

import math
import os
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from shlex import quote
from typing import Final

from pkgupdate.adoption.base import BaseFinder, Candidate, Coverage, FileBase, FoundBase
from pkgupdate.adoption.features import FeatureReader
from pkgupdate.adoption.locate import MIN_LEAD, NEARLY, PathMatch, PathSearch
from pkgupdate.adoption.scoring import Scorer, copied_files
from pkgupdate.errors import PackageError, UpstreamError, UsageError
from pkgupdate.git.process import Git
from pkgupdate.journal.journal import apply_changes
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import (
    GIT_FILE,
    GIT_FILES,
    GIT_JOINED,
    GIT_TYPES,
    NEW_KPTFILE,
    LockSection,
    UpstreamSection,
    address_of,
    read_kptfile,
)
from pkgupdate.kptfile.rewrite import set_name, set_tracking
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
from pkgupdate.planning.selected_files import (
    SelectedFile,
    as_selection,
    format_paths,
    locked_tree,
    selected_files,
)
from pkgupdate.planning.strategies import DEFAULT_STRATEGY
from pkgupdate.planning.trees import Workspace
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
    from_web_url,
    normal_directory,
    parse_address,
    with_full_ref,
)
from pkgupdate.upstream.refs import ResolvedRef
from pkgupdate.upstream.remote import same_repo
from pkgupdate.upstream.repository import Upstream
from pkgupdate.upstream.versions import parse_version

MIN_EXPLAINED: Final = 0.85
"""Heuristic: below this share of the copy's lines, the user has to name the base."""
MIN_EXPLAINED_BY_NAME: Final = 0.4
"""The same share for a copy whose resources have upstream's kinds and names."""
MAX_ROOT_FILES: Final = 500
"""The root of a larger repository is followed only on request, or if most of it was copied."""


@dataclass(slots=True)
class Adoption:
    """The result of `adopt`.

    files: the adopted local files, unless the package owns its folder. notes: for the user.
    """

    root: Path
    source: str
    base: Candidate
    runners_up: list[Candidate]
    files: list[str]
    local_changes: list[Difference]
    changes: list[FileChange]
    update_command: str
    notes: list[str] = field(default_factory=list)


class _Copy:
    """The local files. `path` is a folder, or one file in the folder that gets the Kptfile."""

    def __init__(self, path: Path) -> None:
        self.path, self.root = path, path.parent if path.is_file() else path
        self.is_file, self.is_addition = self.path != self.root, False
        if not self.root.is_dir() or os.path.lexists(self.root / KPTFILE):
            check_package(self.root)
        self.checkout = Checkout(self.root)
        self.tree, self.left_out = own_files(self.checkout)
        self.workspace = Workspace(self.tree)
        if KPTFILE not in self.workspace:
            named = set_name(read_kptfile(NEW_KPTFILE), self.root.resolve().name)
            self.workspace.plan(KPTFILE, FileState.whole(FileKind.FILE, named))
        self.kptfile = read_kptfile(self.workspace.read(KPTFILE), str(self.root / KPTFILE))
        listed = self.kptfile.tracking.get("files") or self.kptfile.tracking.get("file")
        self.tracked = listed.split("\n") if listed else []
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
        if self.is_file and not files:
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
        path = f":(literal){self.path.name}" if self.is_file else "."
        time = Git(self.root).run("rev-list", "-1", "--timestamp", "HEAD", "--", path).text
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
        is_pinned = lock.ref in (lock.commit, candidates[0].tag) or parse_version(lock.ref)
        targets = {"generator": "@LABEL --from -", "url": "@VERSION"}
        target = targets.get(kptfile.source_type, "@latest" * bool(is_pinned))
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
    whole_folder: bool = False,
) -> Adoption:
    """Find the base of a copy and record it. Without an address, the Kptfile supplies one.

    whole_folder: follow the upstream folder even if few of its files were copied.
    Raises PackageError `base-not-found` or `already-tracked`, and UpstreamError.
    """
    with readable(path), Repositories(options) as repositories:
        copy = _Copy(path)
        if isinstance(address, str):
            address = parse_source(address) or address
        if copy.kptfile.lock:
            _continue_package(copy, address, replaces_base=options.original is not None)
        if isinstance(address, SourceAddress):
            adoption = _adopt_snapshot(copy, address, repositories, options)
        else:
            keeps_shape = copy.kptfile.upstream and copy.kptfile.source_type != GIT_FILES
            coverage = Coverage.WHOLE if whole_folder or keeps_shape else Coverage.DETECT
            coverage = Coverage.COPIED if copy.is_addition else coverage
            adoption = _adopt_from_git(copy, address, repositories, options, coverage)
        if options.original is None:
            if not isinstance(address, SourceAddress):
                _require_same_folder(copy, adoption)
            _require_same_names(copy, adoption)
    if not dry_run:
        apply_changes(copy.root, adoption.changes)
    return adoption


def _continue_package(
    copy: _Copy, address: str | SourceAddress | None, *, replaces_base: bool
) -> None:
    """Decide whether files are added to a tracked package. Raises `already-tracked`."""
    kptfile, lock = copy.kptfile, copy.kptfile.require_lock()
    is_selection = kptfile.source_type == GIT_FILES
    new = {name: text for name, text in copy.contents.items() if name not in copy.tracked}
    if kptfile.source_type in GIT_TYPES and not isinstance(address, SourceAddress):
        if is_selection and replaces_base and copy.is_file:
            new = copy.contents
        if new and (copy.is_file or not replaces_base) and (address or is_selection):
            copy.is_addition = same_repo(_git_address(copy, address).repo, lock.repo)
    if copy.is_addition:
        copy.contents = new
    elif is_selection or not replaces_base:
        how = (
            "adopt FILE --original REF replaces its"
            if is_selection
            else "--original REF replaces the"
        )
        raise PackageError(
            "already-tracked",
            f"{copy.root} already follows {address_of(lock)}",
            hint=f"{how} base; a second upstream needs its own folder",
        )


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
        selected = selected_files(copy.kptfile.tracking) if "paths" in copy.kptfile.tracking else []
        if len(own := [file.path for file in selected if file.local == copy.path.name]) == 1:
            return Address(follows.repo, own[0], follows.ref)
        return Address(follows.repo, normal_directory(follows.directory), follows.ref)
    raise UsageError(
        "usage",
        "the address of the upstream is missing",
        hint=f"pkgupdate adopt {quote(str(copy.path))} REPO.git/PATH",
    )


def _adopt_from_git(
    copy: _Copy,
    text: str | None,
    repositories: Repositories,
    options: UpdateOptions,
    coverage: Coverage,
) -> Adoption:
    address = _git_address(copy, text)
    upstream = repositories.open(address.repo)
    address = with_full_ref(address, [*upstream.refs().branches, *upstream.refs().tags])
    original, notes = None, list[str]()
    if options.original is not None:
        original = upstream.resolve(check_ref(options.original or address.ref), address.directory)
    if address.directory == "/" and coverage is not Coverage.WHOLE:
        address = _locate(copy, upstream, address, original, options, notes)
    finder = BaseFinder(upstream, address, copy.contents, original, options.progress)
    found = finder.find(copy.last_changed(), coverage)
    base, source = found.candidates[0], address._replace(ref="").redacted()
    if original is None:
        notes += _doubts(copy, upstream, source, found)
    if base.path != address.directory:
        notes.append(f"in that version the path is {base.path}; updates follow its renames")
    if copy.is_addition:
        files = _add_files(copy, upstream, found, notes)
    else:
        is_pasted = bool(text and from_web_url(text)) and f"@{address.ref}" not in (text or "")
        ref = _ref_to_follow(upstream, address, base, is_pasted=is_pasted)
        if is_pasted and address.ref in upstream.refs().branches and ref != address.ref:
            notes.append(
                f"pinned to {ref}, although the URL shows the branch {address.ref}; "
                f"to follow the branch, update to @{address.ref}"
            )
        files = _record(copy, upstream, address._replace(ref=ref), found, notes)
    kptfile = read_kptfile(copy.workspace.read(KPTFILE))
    lock = kptfile.require_lock()
    if kptfile.source_type != GIT_FILES:
        upstream.ensure([lock.commit], lock.directory)
    adoption = copy.result(source, found.candidates, files, locked_tree(upstream, lock, kptfile))
    adoption.notes = notes
    return adoption


def _locate(
    copy: _Copy,
    upstream: Upstream,
    address: Address,
    original: ResolvedRef | None,
    options: UpdateOptions,
    notes: list[str],
) -> Address:
    """Complete the address of a whole repository. Raises `base-not-found` if paths tie."""
    search = PathSearch(upstream, copy.contents, options.progress)
    commits = search.samples(copy.last_changed(), address.ref)
    if original:
        upstream.ensure_past_trees(commits := [original.commit])
    if any(upstream.content_id(commit, f"/{KPTFILE}") for commit in commits):
        return address
    best, *others = search.best_paths(commits, is_file=copy.is_file) or [PathMatch("/", 0)]
    if best.path == "/":
        size = max((len(upstream.tree(commit, "/")) for commit in commits), default=0)
        if size <= max(MAX_ROOT_FILES, 2 * len(copy.contents)):
            return address
        raise PackageError(
            "base-not-found",
            f"no single folder of {address._replace(ref='').redacted()} fits {copy.path}",
            hint="add the path that you copied to the address, or adopt the files one by one\n"
            "to follow the whole repository, add --whole-folder",
        )
    if tied := [each for each in others if each.fit > best.fit - MIN_LEAD]:
        paths = (address._replace(directory=each.path, ref="").redacted() for each in (best, *tied))
        raise PackageError(
            "base-not-found",
            f"several paths of {address._replace(ref='').redacted()} fit {copy.path} equally well",
            why="\n".join(["the candidates are:", *map(printable, dict.fromkeys(paths))]),
            hint="run the command again with the address that you copied from",
        )
    close = [each.path for each in others if each.fit >= NEARLY * best.fit]
    runner_up = f"; check that it is not from {' or '.join(close)}" if close else ""
    notes.append(f"found the copy at {best.path}{runner_up}")
    return address._replace(directory=best.path)


def _doubts(copy: _Copy, upstream: Upstream, source: str, found: FoundBase) -> Iterator[str]:
    """Yield the reasons to review a base. Raises `base-not-found` if it is not credible."""
    base = found.candidates[0]
    if not (found.has_same_names and MIN_EXPLAINED_BY_NAME <= base.explained < MIN_EXPLAINED):
        _require_good_match(copy, source, found.candidates)
    else:
        own = {name: copy.contents[name] for name in found.files}
        if own and (sibling := PathSearch(upstream, own).better_sibling(base.commit, base.path)):
            _require_good_match(copy, source, found.candidates, f"{sibling} fits better")
        yield (
            f"the base explains only {int(100 * base.explained)}% of the copy; it was accepted "
            "because kinds and names match. Check that the local changes are yours"
        )
    if found.is_first and len(found.candidates) > 1 and base.explained < 1:
        yield (
            "this is the first version of the path. If the copy is older, "
            "upstream's earlier changes look like yours and will not be applied"
        )


def _selection(found: FoundBase) -> tuple[list[SelectedFile], list[str]]:
    """Return the copied upstream files, and all local files that hold their content."""
    parts = found.parts or [FileBase(found.files, found.candidates[0].path, found.candidates[0])]
    parts = sorted(parts, key=lambda part: (part.local[0], part.path))
    selected = [SelectedFile(part.local[0], part.path, part.base.commit) for part in parts]
    return selected, list(dict.fromkeys(name for part in parts for name in part.local))


def _record(
    copy: _Copy, upstream: Upstream, address: Address, found: FoundBase, notes: list[str]
) -> list[str]:
    """Write the upstream and the lock. Returns the tracked files, unless all are tracked."""
    base, files = found.candidates[0], found.files
    if found.parts:
        selected, files = _selection(found)
        paths = format_paths(selected, base.commit)
        tracking = copy.tracking(files) | {"type": GIT_FILES, "file": "", "paths": paths}
        notes.append(
            f"the copy has {len(selected)} of the folder's {len(selected) + found.omitted} files, "
            "and only those are tracked; --whole-folder would also add upstream's new files"
        )
        notes += (
            f"{part.local[0]} has its own base: {part.base}"
            for part in found.parts
            if part.base.commit != base.commit
        )
    elif copy.is_file and not files:
        files = list(copy.contents)
        tracking = copy.tracking(files) | {"type": GIT_JOINED}
        notes.append(f"{files[0]} follows all manifests of the folder, including new ones")
    else:
        tracking = copy.tracking(files)
    # kpt needs a folder that exists at the followed ref.
    is_branch = address.ref in upstream.refs().branches
    path = address.directory if is_branch and not files else base.path
    strategy = "" if copy.kptfile.upstream else DEFAULT_STRATEGY
    follows = UpstreamSection(address.public_repo, path, address.ref, strategy)
    lock = LockSection(address.public_repo, base.path, address.ref, base.commit)
    copy.workspace.rewrite(KPTFILE, with_git_upstream(copy.kptfile, follows, lock, tracking))
    return files


def _add_files(copy: _Copy, upstream: Upstream, found: FoundBase, notes: list[str]) -> list[str]:
    """Add files to a package that tracks others. Its lock stays, and they keep their own base."""
    if not (found.parts or found.files):
        raise PackageError(
            "base-not-found",
            f"{copy.path} matches no file in that folder",
            hint="add the file that you copied to the address",
        )
    lock, tracking = copy.kptfile.require_lock(), copy.kptfile.tracking
    added, files = _selection(found)
    present = [f for f in as_selection(upstream, copy.kptfile) if f.local not in files]
    if twice := {f.path for f in present} & {f.path for f in added}:
        raise PackageError(
            "already-tracked",
            f"{copy.root} already follows {printable(min(twice))}",
            hint="a second copy of one file needs its own folder",
        )
    # The new lines always name their commit: another branch may move the lock meanwhile.
    paths = f"{format_paths(present, lock.commit)}\n{format_paths(added, '')}".strip()
    listed = "\n".join(dict.fromkeys([*copy.tracked, *files]))
    changed = {"type": GIT_FILES, "file": "", "files": listed, "paths": paths}
    if copy.kptfile.source_type == GIT_FILE:
        changed["path"] = lock.directory.rpartition("/")[0] or "/"
    copy.workspace.rewrite(KPTFILE, set_tracking(copy.kptfile, tracking | changed))
    notes.append(f"the package now tracks {listed.replace(chr(10), ', ')}; they update together")
    return files


def _require_good_match(
    copy: _Copy, source: str, candidates: Sequence[Candidate], remark: str = ""
) -> None:
    if candidates[0].explained < MIN_EXPLAINED:
        raise PackageError(
            "base-not-found",
            f"no version of {source} explains {MIN_EXPLAINED:.0%} of {copy.path}",
            why="\n".join(["the closest are:", *map(str, candidates), printable(remark)]),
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


def _ref_to_follow(
    upstream: Upstream, address: Address, base: Candidate, *, is_pasted: bool
) -> str:
    """Follow a branch if the user named one or no release is newer; otherwise pin the base.

    is_pasted: the address is a browser URL, whose branch is merely the one that was on display.
    """
    branch = address.ref if address.ref in upstream.refs().branches else ""
    if branch and not is_pasted:
        return branch
    if base.tag:
        return base.tag
    pinned = LockSection(address.repo, base.path, base.commit, base.commit)
    with suppress(UpstreamError):
        if upstream.newest(base.commit, base.path, fetched=pinned).commit == base.commit:
            return branch or upstream.resolve("", base.path).ref
    return base.commit
