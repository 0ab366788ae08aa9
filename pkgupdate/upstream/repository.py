"""The interface to an upstream repository: refs, commits, trees and blobs."""

from __future__ import annotations

import contextlib
import stat
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence, Set
from types import MappingProxyType

from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream import commits
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.upstream.cache import CacheDamaged
from pkgupdate.upstream.cached_repository import CachedRepository
from pkgupdate.upstream.failures import is_hash_mismatch, refuses_fetch_by_id
from pkgupdate.upstream.fetch import HISTORY, commit_gone_error
from pkgupdate.upstream.gateway import GitFailure
from pkgupdate.upstream.objects import TreeEntry
from pkgupdate.upstream.refs import (
    HEAD,
    NO_REFS,
    TAGS,
    Fetched,
    Refs,
    ResolvedRef,
    candidate_ref_names,
    fetched_tag,
    is_commit_id,
    is_floating_tag,
    is_neither_branch_nor_tag,
    is_short_id,
    is_valid_ref_name,
    package_versions,
    parse_all_refs,
    parse_head,
    parse_refs,
    resolve_constraint,
    resolve_name,
    without_remote_name,
)
from pkgupdate.upstream.versioned_paths import path_for_release
from pkgupdate.upstream.versions import LATEST, is_constraint, parse_version

_SAMPLED_REFS = 12
_RECENT = 1_000
"""The history depth used to compare two branches."""


class Upstream(CachedRepository):
    """An upstream repository. See `CachedRepository` for arguments and errors."""

    _refs: Refs | None = None
    _named = NO_REFS
    _has_all_history = False
    _asked: frozenset[str] = frozenset()
    _expanded: Mapping[str, str] = MappingProxyType({})
    identify_resources: Callable[[bytes], Set[Hashable]] = staticmethod(lambda _: frozenset())
    """Returns the kinds and names in a YAML file. Callers set it: this layer reads no YAML."""

    def resources_in_blob(self, oid: str) -> Set[Hashable]:
        """Return the resources that a cached file defines."""
        return self.identify_resources(self.read_one(oid))

    def refs(self) -> Refs:
        """Return the branches and tags, asking the server once. Offline, use the cached list."""
        if self._refs is None:
            listing = self._run_with_recovery(self._cache.load_ref_list) if self._offline else None
            if listing is not None:
                listing += self._cache.load_fetched_refs()
            else:
                listing = self._run_online(self._fetcher.list_branches_and_tags)
                self._cache.save_ref_list(listing)
            self._refs = parse_refs(listing)
        return self._refs

    def resolve(
        self,
        ref: str,
        directory: str,
        *,
        fetched: Fetched | None = None,
        prereleases: bool = False,
    ) -> ResolvedRef:
        """Resolve `ref` to a commit for the package in `directory`.

        An empty ref is the default branch. fetched: the package's lock, for constraints.
        Raises UpstreamError `ref-unknown` (with near matches), `ref-ambiguous`, `version-unknown`,
        `bad-constraint`, `tag-form-unknown`, `repo-empty`.
        """
        if not ref:
            return self._default_branch()
        if is_commit_id(ref):
            return ResolvedRef(self._peel(ref), ref, "commit")
        if without_remote_name(ref) == HEAD:
            return self._default_branch()._replace(ref=ref)
        if is_neither_branch_nor_tag(ref) and (commit := self._remote_commit(ref)):
            return ResolvedRef(commit, ref, "branch")
        refs = self.refs() if not (self._offline and is_short_id(ref)) else NO_REFS
        if found := resolve_name(ref, directory, refs):
            return found
        if is_constraint(ref):
            return resolve_constraint(
                ref,
                directory,
                refs,
                self.newest_commit,
                fetched=fetched,
                prereleases=prereleases,
                family_tag=self.family_tag(directory, fetched) if fetched else "",
                is_before_lock=lambda c: bool(fetched and self._is_ancestor(c, fetched.commit)),
            )
        if is_short_id(ref):
            return ResolvedRef(self._full_id(ref), ref, "commit")
        raise refs.unknown_ref_error(ref, self.repo)

    def family_tag(self, directory: str, fetched: Fetched) -> str:
        """Return a tag of an untagged package's family, unless its directory selects that."""
        if fetched_tag(self.refs(), directory, fetched):
            return ""
        from pkgupdate.upstream.tag_families import family_tag_of_commit

        with contextlib.suppress(UpstreamError):
            return family_tag_of_commit(self, self._full_id(fetched.commit), directory)
        return ""

    def _is_ancestor(self, commit: str, locked: str) -> bool:
        """Return whether a commit precedes the locked one; False if that cannot be determined."""
        with contextlib.suppress(UpstreamError):
            if commit == (locked := self._full_id(locked)):
                return False
            if not self._cache.has_marker(f"{locked}.log"):
                self.fetch_trees([commit, locked])
                return self.only_loses_changes(commit, locked, "/")
            if self._is_cached(commit):
                dates = self._commit_dates((commit, locked))
                return dates[commit] <= dates[locked] and self.merge_base(commit, locked) == commit
        return False

    def fetch_ref(
        self,
        ref: str,
        directory: str,
        *,
        fetched: Fetched | None = None,
        base: str = "",
        prereleases: bool = False,
    ) -> ResolvedRef:
        """Resolve a ref whose commit is needed next.

        A named branch or tag is resolved and fetched in one round trip, together with the merge
        base `base`.
        """
        names = candidate_ref_names(ref, directory)
        if self._refs is None and not self._asked and self._is_fetched_by_name(ref, fetched):
            self._asked = frozenset(names)
            if fetched and is_valid_ref_name(fetched.ref):  # to detect a moved tag
                self._asked |= {TAGS + fetched.ref.removeprefix(TAGS)}
            if self._offline:
                self._named = parse_refs(self._cache.load_fetched_refs())
            else:
                self._named = self._run_online(lambda: self._fetch_named_refs(self._asked, base))
        has_asked = self._refs is None and self._asked.issuperset(names)
        found = resolve_name(ref, directory, self._named) if has_asked else None
        return found or self.resolve(ref, directory, fetched=fetched, prereleases=prereleases)

    def _is_fetched_by_name(self, ref: str, fetched: Fetched | None) -> bool:
        """Return whether to fetch the ref directly instead of listing all refs first."""
        if (
            is_commit_id(ref)
            or is_short_id(ref)
            or is_constraint(ref)
            or not is_valid_ref_name(ref)
        ):
            return False
        if is_neither_branch_nor_tag(ref):
            return False
        if self._offline:
            return self._cache.load_ref_list() is None
        if self._cache.has_marker(HISTORY):
            return False
        # A locked version tag rarely moves. Listing refs lets us suggest a newer version.
        return fetched is None or fetched.ref != ref or parse_version(ref) is None

    def current_tag_commit(self, tag: str) -> str:
        """Return the commit of a tag; empty if there is none. Asks the server at most once."""
        if self._refs is None and f"{TAGS}{tag}" in self._asked:
            return self._named.tags.get(tag, "")
        return self.refs().tags.get(tag, "")

    def newest_ref(
        self, ref: str, directory: str, *, fetched: Fetched, prereleases: bool = False
    ) -> ResolvedRef:
        """Return the newest version available to a package that follows `ref`.

        | ref                                 | result                                            |
        |-------------------------------------|---------------------------------------------------|
        | a version tag, a commit             | `latest`; `ref` if there are no versions          |
        | a constraint                        | the highest matching version                      |
        | a branch, a tag that moves (`v1`)   | the ref's current value                           |

        Raises what `resolve` raises.
        """
        if not self.is_pinned_ref(ref, directory):
            return self.resolve(ref, directory, fetched=fetched, prereleases=prereleases)
        try:
            return self.resolve(LATEST, directory, fetched=fetched, prereleases=prereleases)
        except UpstreamError as error:
            if error.code not in ("version-unknown", "tag-form-unknown"):
                raise
            return self.resolve(ref, directory)

    def is_pinned_ref(self, ref: str, directory: str) -> bool:
        """Return whether a ref is a version or commit, so updating requires a different ref."""
        found = None if is_commit_id(ref) else resolve_name(ref, directory, self.refs())
        if found is None:
            return is_short_id(ref) or parse_version(ref) is not None
        tag = found.ref.removeprefix("refs/tags/")
        return found.kind == "tag" and not is_floating_tag(tag, self.refs())

    def newest_commit(self, among: Iterable[str]) -> str:
        """Return the newest commit by ancestry, or by date among unrelated commits.

        Ignores commits that upstream no longer has. Fetches history if possible.
        """
        among = list(among)
        with contextlib.suppress(UpstreamError):
            self.cache_history(among)
        dates = {commit: date for commit, date in self._commit_dates(among).items() if date}
        ids = {self._full_id(commit): commit for commit in reversed(dates)}
        last = self._run_with_recovery(lambda: commits.independent_commits(self.git, list(ids)))
        return max((ids[commit] for commit in last), key=dates.__getitem__, default="")

    def is_downgrade(self, commit: str, other: str, directory: str, *, is_next: bool) -> bool:
        """Guess whether moving a directory from `other` to `commit` is a downgrade.

        It is if more commits are lost than gained, even across branches. Without history, only
        dates are compared.
        is_next: a branch moved from `other` to `commit`. A later date is then trusted, to avoid
            fetching history on every branch update.
        """
        dates = self._commit_dates((commit, other))
        if not all(dates.values()) or (is_next and dates[commit] > dates[other]):
            return False
        try:
            ahead, behind = self._ahead_behind(commit, other, directory)
        except UpstreamError:
            return dates[commit] < dates[other]
        return behind > 0 and (behind, dates[other]) > (ahead, dates[commit])

    def lacks_changes(self, commit: str, other: str, directory: str) -> bool:
        """Return whether `commit` lacks changes in `other`; True if history is unavailable."""
        try:
            return self._ahead_behind(commit, other, directory)[1] > 0
        except UpstreamError:
            return True

    def only_loses_changes(self, commit: str, other: str, directory: str) -> bool:
        """Return whether `commit` lacks changes in `other` and has none of its own.

        An ancestor is older than its descendant, so most steps need no history. Among commits
        of the same second, only the parent is recognised.
        """
        dates = self._commit_dates((commit, other))
        if not all(dates.values()) or dates[commit] > dates[other]:
            return False
        if dates[commit] == dates[other] and f"\nparent {commit}".encode() not in self._header(
            other
        ):
            return False
        try:
            ahead, behind = self._ahead_behind(commit, other, directory)
        except UpstreamError:
            return False
        return behind > 0 and ahead == 0

    def _ahead_behind(self, commit: str, other: str, directory: str) -> tuple[int, int]:
        """Count the commits to a directory by which `commit` is ahead of and behind `other`."""
        new, old = self._full_id(commit), self._full_id(other)
        if self._cache.has_marker(HISTORY):
            self.cache_history([new, old])
        else:
            self._run_online(lambda: self._fetch_recent_commits([new, old]))
        ahead, behind = (len(self._read_log(*span, directory)) for span in ((old, new), (new, old)))
        return ahead, behind

    def release_time(self, version: ResolvedRef) -> int:
        """Return the later of a commit's date and its annotated tag's. Upstream chooses both."""
        committed = self._commit_dates([version.commit])[version.commit]
        tag = version.ref.removeprefix("refs/tags/")
        tag_object = self.refs().tag_objects.get(tag) if version.kind == "tag" else None
        if tag_object is None:
            return committed
        self._run_online(lambda: self._fetch_tag(tag))
        listed = "--format=%(taggerdate:unix)", f"refs/pkgupdate/tags/{tag}"
        return max(committed, int(self.run_query("for-each-ref", *listed).strip() or 0))

    def _commit_dates(self, commits: Iterable[str]) -> dict[str, int]:
        """Return each commit's Unix timestamp; 0 if upstream no longer has the commit."""
        found = {}
        for commit in commits:
            try:
                full = self._full_id(commit)
                if not self._is_cached(full):
                    self.cache_history([full])
            except UpstreamError as error:
                if error.code not in ("commit-gone", "ref-unknown"):
                    raise
                found[commit] = 0
            else:
                committer = self._header(full).partition(b"\ncommitter ")[2].partition(b"\n")[0]
                found[commit] = int(committer.split()[-2])
        return found

    def _header(self, commit: str) -> bytes:
        """Return a cached commit object without its message."""
        return self._reader.read_one(self._peel(self._full_id(commit))).data.partition(b"\n\n")[0]

    def cache_commits(self, commits: Iterable[str], directory: str) -> None:
        """Cache the commits, their trees and all blobs below `directory`.

        Contacts the server only on a cache miss. A missing directory is not an error here. Raises
        UpstreamError `commit-gone`.
        """
        self.ensure_all((commit, directory) for commit in commits)

    def ensure_all(self, places: Iterable[tuple[str, str]]) -> None:
        """Cache several (commit, directory) pairs with batched fetches."""
        full = ((self._full_id(commit), normalize_directory(place)) for commit, place in places)
        wanted: dict[tuple[str, str | None], None] = dict.fromkeys(full)
        self._ensured |= wanted
        absent = [place for place in wanted if not self._cache.is_fetched(*place)]
        if absent:
            self._run_online(lambda: self._fetch_missing_objects(absent))
        for oid, directory in absent:
            if (commit := self._peel(oid)) != oid:  # later calls ask for the commit
                self._cache.mark_fetched(commit, directory)

    def fetch_trees(self, commits: Iterable[str]) -> None:
        """Cache the commits and their trees with a single fetch."""
        full = ((self._full_id(commit), None) for commit in commits)
        wanted: dict[tuple[str, str | None], None] = dict.fromkeys(full)
        self._ensured |= wanted
        absent = [place for place in wanted if not self._cache.is_fetched(*place)]
        if absent:
            self._run_online(lambda: self._fetch_missing_objects(absent))

    def tree(self, commit: str, directory: str) -> Mapping[str, TreeEntry]:
        """List the files below `directory` by relative path, without reading them.

        Raises UpstreamError `directory-missing` (with near matches), `too-large`,
        `unsafe-path`.
        """
        full, directory = self._full_id(commit), normalize_directory(directory)
        return self._run_with_recovery(lambda: self._lister.list_files(full, directory, self.repo))

    def changed_files(
        self, old: str, new: str, enters: Callable[[str], bool]
    ) -> list[tuple[str, str, str]]:
        """Compare two cached commits; see `TreeLister.changed_files`."""
        commits = self._full_id(old), self._full_id(new)
        return self._run_with_recovery(lambda: self._lister.changed_files(*commits, enters))

    def tree_id(self, commit: str, directory: str) -> str:
        """Return a directory's object id, which changes only with its content."""
        return self._lister.tree_id(self._full_id(commit), directory, self.repo)

    def require_history(self) -> None:
        """Raise `no-history` for a source without commits. A Git repository has them."""

    def is_file(self, commit: str, path: str) -> bool:
        """Return whether a path is a regular file in a cached commit."""
        item = self._run_with_recovery(lambda: self._lister.find_entry(self._full_id(commit), path))
        return item is not None and stat.S_ISREG(item.mode)

    def link_target(self, commit: str, path: str) -> bytes | None:
        """Fetch the target of a symlink in a cached commit; None if the path is no symlink."""
        oid = self._run_with_recovery(lambda: self._lister.link_id(self._full_id(commit), path))
        if not oid:
            return None
        self.ensure_all([(commit, path)])
        return self.read_one(oid)

    def content_id(self, commit: str, path: str) -> str:
        """Return the id of a file or directory in a cached commit; empty if it is absent."""
        try:
            item = self._lister.find_entry(self._full_id(commit), path)
        except (CacheDamaged, UpstreamError):  # such as a tag of a blob
            return ""
        return item.oid if item else ""

    def require_path(
        self, commit: str, path: str, known: Fetched | None = None, *, ref: str = ""
    ) -> None:
        """Raise `directory-missing` if the commit of `ref` lacks a path, naming a ref with it."""
        try:
            self._run_with_recovery(lambda: self.tree_id(commit, path))
        except UpstreamError as error:
            if error.code == "directory-missing":
                if not commit.startswith(ref):
                    named = f" at {printable(ref)} ({commit[:12]})"
                    error.what = error.what.replace(f" at {commit[:12]}", named)
                with contextlib.suppress(UpstreamError):
                    ref = self._find_ref_with_path(path)
                    if not ref and known and self.content_id(known.commit, path):
                        ref = known.commit[:12]
                    error.why = f"it exists at {printable(ref)}" if ref else ""
            raise

    def _find_ref_with_path(self, path: str) -> str:
        """Search a sample of tags, newest first, then branches. Fetches no history."""
        refs = self.refs()
        tags = [v.tag for v in package_versions(refs, path, "")] or list(refs.tags)
        sample = {tag: refs.tags[tag] for tag in tags[:: -1 - len(tags) // _SAMPLED_REFS]}
        branches = sorted(refs.branches, key=lambda name: name not in ("main", "master"))
        sample |= {name: refs.branches[name] for name in branches[:_SAMPLED_REFS]}
        self._run_online(
            lambda: self._fetch_missing_objects([(commit, None) for commit in sample.values()])
        )
        return next((ref for ref, commit in sample.items() if self.content_id(commit, path)), "")

    def cache_all_history(self) -> None:
        """Cache the commits and trees of all branches and tags, asking the server once."""

        def fetch() -> None:
            with self._lock_cache():
                self._fetcher.fetch_all_trees()

        if not (self._has_all_history or (self._offline and self._cache.has_marker(HISTORY))):
            self._run_online(fetch)
        self._has_all_history = True

    def commit_times_for_path(self, path: str) -> dict[str, int]:
        """Return the time of each commit to a path on any branch or tag, oldest first."""
        self.cache_all_history()
        options = ("--all", "--timestamp", "--date-order", "--reverse")
        fields = self.run_query("rev-list", *options, "--", path[1:] or ".").split()
        return {commit: int(time) for time, commit in zip(fields[::2], fields[1::2], strict=True)}

    def run_query(self, *args: str) -> str:
        """Run a Git command that reads only cached objects. Paths are literal."""
        output = self._run_with_recovery(lambda: self.git.run("--literal-pathspecs", *args))
        return output.stdout.decode("utf-8", "surrogateescape")

    def path_at_commit(
        self, commit: str, path: str, known: str, chosen: Mapping[str, str] | None = None
    ) -> str:
        """Return the name at `commit` of a path of the commit `known`, following renames.

        Without a successor, the path is returned unchanged. See `moves.path_history`.
        """
        from pkgupdate.upstream.moves import path_history

        commit = self._full_id(commit)
        if path not in (chosen or {}) and (own := self.release_path(commit, path, known)):
            return own
        name = path_history(self, path, self._full_id(known), commit, chosen)[-1]
        is_chosen = name in (chosen or {}).values()  # a typo must be reported, not ignored
        return name if is_chosen or self.content_id(commit, name) else path

    def release_path(self, commit: str, path: str, known: str) -> str:
        """Return a release's own version of a path such as `deploy/v1.0.0`; else empty."""
        own = path_for_release(self.refs, path, self._full_id(known), self._full_id(commit))
        return own if own and self.content_id(commit, own) else ""

    def _path_names_between(self, one: str, other: str, path: str) -> list[str]:
        """List the names that a path of either commit has had between them, as far as is clear."""
        from pkgupdate.upstream.moves import path_history

        path = normalize_directory(path)
        with contextlib.suppress(UpstreamError):
            if self.content_id(one, path):
                if own := self.release_path(other, path, one):
                    return [path, own]
                return path_history(self, path, one, other)
            if self.content_id(other, path):
                return path_history(self, path, other, one)
        return [path]

    def nearest_tag(self, commit: str) -> str:
        """Return the closest tag among a commit's ancestors, whose history must be cached."""
        tags = {target: tag for tag, target in self.refs().tags.items()}
        ancestors = self.run_query("rev-list", commit)
        return next((tags[each] for each in ancestors.split() if each in tags), "")

    def history(
        self, old: str, new: str, directory: str, *, first_parents: bool = False
    ) -> list[commits.Commit]:
        """Fetch history and return the commits of `old..new` in `directory`, newest first.

        Renames of the directory are followed. first_parents: as `git log --first-parent`.
        """
        first, last = self._full_id(old), self._full_id(new)
        self.cache_history([first, last])
        names = self._path_names_between(first, last, directory)
        return self._read_log(first, last, *names, first_parents=first_parents)

    def _read_log(
        self, old: str, new: str, *paths: str, first_parents: bool = False
    ) -> list[commits.Commit]:
        places = [normalize_directory(path) for path in paths]
        return self._run_with_recovery(
            lambda: commits.log(self.git, old, new, *places, first_parents=first_parents)
        )

    def file_versions(self, commit: str, path: str) -> dict[str, str]:
        """Map each past blob id of a file to the commit that introduced it, newest first.

        Fetches the history.
        """
        last = self._full_id(commit)
        self.cache_history([last])
        return self._run_with_recovery(lambda: commits.file_versions(self.git, last, path))

    def commits_by_id(self, ids: Sequence[str]) -> list[commits.Commit]:
        """Return cached commits by full id, in the given order."""
        return self._run_with_recovery(lambda: commits.commits_by_id(self.git, ids))

    def parents(self, ids: Sequence[str]) -> dict[str, list[str]]:
        """Return the parents of each non-root commit. The history must be cached."""
        return self._run_with_recovery(lambda: commits.parents(self.git, ids))

    def merge_base(self, one: str, other: str) -> str:
        """Return the best common ancestor of two commits; empty if there is none.

        Fetches the history of both.
        """
        first, second = self._full_id(one), self._full_id(other)
        self.cache_history([first, second])
        return self._run_with_recovery(lambda: commits.merge_base(self.git, first, second))

    def cache_history_trees(self, commits: Iterable[str]) -> None:
        """Like `cache_history`, but without file contents even from this machine."""
        if not self._offline:
            with self._lock_cache():
                self._fetcher.omit_blobs()
        self.cache_history(commits)

    def cache_history(self, commits: Iterable[str]) -> None:
        """Cache the history of the commits with a single fetch.

        Raises UpstreamError `commit-gone`.
        """
        wanted = list(dict.fromkeys(self._full_id(commit) for commit in commits))
        if self._has_all_history and all(map(self._is_cached, wanted)):
            return
        if not all(self._cache.has_marker(f"{commit}.log") for commit in wanted):
            self._run_online(lambda: self._deepen_history(wanted))

    def verify_signature(self, commit: str, ref: str) -> None:
        """Have git verify the annotated tag `ref`, else the commit itself.

        Raises UpstreamError `signature-missing`, `signature-bad`.
        """
        full = self._full_id(commit)
        tag = ref.removeprefix("refs/tags/")
        tag_object = ""
        if not is_commit_id(ref) and self.refs().tags.get(tag) == full:
            tag_object = self.refs().tag_objects.get(tag, "")
        if tag_object:
            self._run_online(lambda: self._fetch_tag(tag))
        self._run_with_recovery(
            lambda: commits.verify_signature(self.git, self._reader, full, tag, tag_object)
        )

    def _remote_commit(self, ref: str) -> str:
        """Ask the server for the commit of a full ref; empty if it has no such ref."""
        peeled = f"{ref}^{{}}"
        _, found = parse_all_refs(self._run_online(lambda: self._fetcher.list_refs([ref, peeled])))
        return found.get(peeled) or found.get(ref, "")

    def _default_branch(self) -> ResolvedRef:
        listing = self._run_online(self._fetcher.list_head)
        head = parse_head(listing)
        if head is None:
            raise UpstreamError(
                "repo-empty",
                f"{self.repo} has no default branch",
                hint="give a branch, tag or commit as @REF",
            )
        branch, commit = head
        return ResolvedRef(commit, branch or commit, "branch" if branch else "commit")

    def locked_commit(self, locked: str) -> str:
        """Return the commit that a lock's `commit` field means, for comparison with other commits.

        An abbreviated id stays as it is. Raises UpstreamError `ref-unknown`.
        """
        is_abbreviated = is_short_id(locked) and not is_commit_id(locked)
        return locked if is_abbreviated else self._full_id(locked)

    def _peel(self, oid: str) -> str:
        """Return the commit of an annotated tag's object, if the tag is listed or cached."""
        if oid in self._expanded:
            return self._expanded[oid]
        commit = (self._refs or self._named).peel(oid)
        if commit == oid:
            if not self._cache.is_fetched(oid):
                return oid
            with contextlib.suppress(CacheDamaged):  # reading the commit rebuilds the cache
                commit = self._reader.resolve_object_id(f"{oid}^{{commit}}") or oid
        self._expanded = {**self._expanded, oid: commit}
        return commit

    def _full_id(self, commit: str) -> str:
        """Return the full commit id for anything that kpt writes into a lock.

        That is a full or abbreviated id, the id of a tag object, or a name such as `origin/main`.
        """
        if is_commit_id(commit):
            return self._peel(commit)
        if commit not in self._expanded and not is_short_id(commit):
            self._expanded = {**self._expanded, commit: self._commit_of_locked_name(commit)}
        if commit not in self._expanded:
            found = self._run_with_recovery(lambda: self._expand_short_id(commit))
            if not found and not self._offline:
                found = self._run_online(lambda: self._fetch_all_and_expand_id(commit))
            if not found:
                raise self.refs().unknown_ref_error(commit, self.repo)
            self._expanded = {**self._expanded, commit: found}
        return self._expanded[commit]

    def _commit_of_locked_name(self, name: str) -> str:
        """Resolve a name that kpt locked because it was neither a branch nor a tag."""
        branch = without_remote_name(name)
        if branch == HEAD:
            return self._default_branch().commit
        if branch != name and branch in self.refs().branches:
            return self.refs().branches[branch]
        raise UpstreamError(
            "ref-unknown",
            f"'{printable(name)}' is not a commit id",
            why="" if branch == name else f"{self.repo} has no branch '{printable(branch)}'",
            hint="name the version that was fetched: pkgupdate update PACKAGE --original REF",
        )

    def _expand_short_id(self, short: str) -> str:
        try:
            output = self.git.run("rev-parse", "--verify", f"{short}^{{commit}}")
        except GitFailure as failure:
            if "is ambiguous" in failure.stderr:
                raise UpstreamError(
                    "ref-ambiguous",
                    f"several commits of {self.repo} begin with {short}",
                    hint="give more digits of the commit id",
                ) from failure
            if "Needed a single revision" in failure.stderr:
                return ""
            raise
        return output.stdout.decode().strip()

    def _fetch_all_and_expand_id(self, short: str) -> str:
        with self._lock_cache():
            self._fetcher.fetch_everything()
        return self._expand_short_id(short)

    def _fetch_tag(self, tag: str) -> None:
        with self._lock_cache():
            self._fetcher.fetch_tag(tag)

    def _fetch_named_refs(self, names: Iterable[str], base: str) -> Refs:
        """Fetch `base` and those of the named refs that exist."""
        with self._lock_cache():
            commits = [base] if is_commit_id(base) and not self._cache.is_fetched(base) else []
            try:
                output = self._fetcher.fetch_refs(names, commits)
            except GitFailure as failure:
                # Git fails silently when there is nothing to fetch.
                if (
                    failure.stderr
                    and not refuses_fetch_by_id(failure)
                    and not is_hash_mismatch(failure)
                ):
                    raise
                return NO_REFS
            lines = []
            for name in names:
                kept = name.replace("refs/", "refs/pkgupdate/", 1)
                oid, commit = map(self._reader.resolve_object_id, (kept, f"{kept}^{{commit}}"))
                if commit:  # a tag can also point to a blob
                    self._cache.pin_commit(commit)
                    commits.append(commit)
                    lines += [f"{oid}\t{name}\n", f"{commit}\t{name}^{{}}\n"][: 1 + (oid != commit)]
            self._fetcher.mark_fetched(commits, output)
            listing = "".join(lines).encode("utf-8", "surrogateescape")
            self._cache.save_fetched_refs(listing)
        return parse_refs(listing)

    def _fetch_recent_commits(self, commits: list[str]) -> None:
        with self._lock_cache():
            self._fetcher.fetch_commits(commits, self._is_cached, self.repo, depth=_RECENT)

    def _deepen_history(self, commits: list[str]) -> None:
        with self._lock_cache():
            try:
                self._fetcher.deepen_history(commits)
            except GitFailure as failure:
                if not refuses_fetch_by_id(failure):
                    raise
                self._fetcher.fetch_everything()
                for commit in commits:
                    if not self._is_cached(commit):
                        raise commit_gone_error(commit, self.repo) from failure
            for commit in commits:
                self._cache.write_marker(f"{commit}.log")
