"""Ask an upstream for its refs, and turn the names of commits into full ids."""

import contextlib
from collections.abc import Iterable, Mapping
from types import MappingProxyType

from pkgupdate.advice import PKG, command
from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.cache import CacheDamaged
from pkgupdate.upstream.cached_repository import CachedRepository
from pkgupdate.upstream.failures import is_hash_mismatch, refuses_fetch_by_id
from pkgupdate.upstream.gateway import GitFailure
from pkgupdate.upstream.refs import (
    HEAD,
    NO_REFS,
    Refs,
    ResolvedRef,
    is_commit_id,
    is_object_id,
    parse_all_refs,
    parse_head,
    parse_refs,
    without_remote_name,
)


class CommitNames(CachedRepository):
    """A cached repository that knows its refs."""

    _refs: Refs | None = None
    _named = NO_REFS
    _expanded: Mapping[str, str] = MappingProxyType({})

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

    def close(self) -> None:
        """Stop the Git processes, also a listing that nobody needed."""
        self._fetcher.finish_listing(waits=False)
        super().close()

    def fetched_address(self) -> str:
        """Return the address that Git contacts, without doing so. It may have credentials."""
        return self._run_with_recovery(self._fetcher.fetched_address)

    def take_refs_of(self, other: CommitNames) -> None:
        """Use the refs that another instance for this repository has listed, if it has."""
        self._refs = other._refs

    def locked_commit(self, locked: str) -> str:
        """Return the commit that a lock's `commit` field means, for comparison with other commits.

        An abbreviated id stays as it is. Raises UpstreamError `ref-unknown`.
        """
        is_abbreviated = is_object_id(locked) and not is_commit_id(locked)
        return locked if is_abbreviated else self._full_id(locked)

    def _full_id(self, commit: str) -> str:
        """Return the full commit id for anything that kpt writes into a lock.

        That is a full or abbreviated id, the id of a tag object, or a name such as `origin/main`.
        """
        if is_commit_id(commit):
            return self._peel(commit)
        if commit not in self._expanded and not is_object_id(commit):
            self._expanded = {**self._expanded, commit: self._commit_of_locked_name(commit)}
        if commit not in self._expanded:
            found = self._run_with_recovery(lambda: self._expand_short_id(commit))
            if not found and not self._offline:
                found = self._run_online(lambda: self._fetch_all_and_expand_id(commit))
            if not found:
                raise self.refs().unknown_ref_error(commit, self.repo)
            self._expanded = {**self._expanded, commit: found}
        return self._expanded[commit]

    def _peel(self, oid: str) -> str:
        """Return the commit of an annotated tag's object, if the tag is listed or cached."""
        if oid in self._expanded:
            return self._expanded[oid]
        commit = (self._refs or self._named).peel(oid)
        if commit == oid:
            if not self._cache.is_fetched(oid):
                return oid
            with contextlib.suppress(CacheDamaged):  # reading the commit rebuilds the cache
                self._verify_cache()
                commit = self._reader.resolve_object_id(f"{oid}^{{commit}}") or oid
        self._expanded = {**self._expanded, oid: commit}
        return commit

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
            hint="name the version that was fetched: "
            + command("update", PKG, "--original", "TAG"),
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

    def _remote_commit(self, ref: str) -> str:
        """Ask the server for the commit of a full ref; empty if it has no such ref."""
        peeled = f"{ref}^{{}}"
        _, found = parse_all_refs(self._run_online(lambda: self._fetcher.list_refs([ref, peeled])))
        return found.get(peeled) or found.get(ref, "")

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
