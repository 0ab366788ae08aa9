"""Plan the update of one package in a workspace: fetch, merge and update the lock."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from shlex import join
from typing import TYPE_CHECKING, NamedTuple, TypeAlias

from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import (
    CUSTOMIZED,
    PENDING,
    Kptfile,
    LockSection,
    UpstreamSection,
    normalized_source,
    read_kptfile,
)
from pkgupdate.kptfile.rewrite import set_tracking, set_upstream
from pkgupdate.merge.decisions import Rule, Subject, Then
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning, apply_warning_rules
from pkgupdate.package.load.links import external_links, keep_links_inside
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.model.subpackages import without_directories
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.customizing.package_rules import (
    PackageRules,
    has_rule_steps,
    package_rules,
    record_rules,
)
from pkgupdate.planning.policy.policies import policy_for_subdirectory
from pkgupdate.planning.repositories import Repositories, public_repo
from pkgupdate.planning.resource_merge import MergeSettings, parent_setter_values
from pkgupdate.planning.strategies import DEFAULT_STRATEGY, RESETTING, find_strategy
from pkgupdate.planning.tracking.selected_files import has_per_file_merge_bases, locked_tree
from pkgupdate.planning.trees import CommitTree, Workspace, changed_paths, prefetch_changed_files
from pkgupdate.planning.update_options import UpdateOptions
from pkgupdate.planning.versions.next_version import NextVersion, next_version
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.customization import NO_CUSTOMIZATION, Customization
from pkgupdate.upstream.address import check_ref, normalize_directory
from pkgupdate.upstream.refs import (
    TAGS,
    candidate_ref_names,
    is_commit_id,
    is_object_id,
    is_unversioned_tag,
    package_versions,
    version_order,
)
from pkgupdate.upstream.remote import is_non_git_source, same_repo
from pkgupdate.upstream.versions import LATEST
from pkgupdate.util.preload import preload

if TYPE_CHECKING:
    from pkgupdate.merge.decisions import Decision
    from pkgupdate.merge.policy import Policy
    from pkgupdate.merge.rules.setters import Setters
    from pkgupdate.package.changes import PackageMerge
    from pkgupdate.planning.customizing.customized import CustomizedSides
    from pkgupdate.upstream.refs import ResolvedRef
    from pkgupdate.upstream.repository import Upstream

_SHORTEST_COMMIT = 7

Narrow: TypeAlias = Callable[[str, Sides[Tree]], Sides[Tree]]
"""Given a package's directory and three trees, returns the parts to merge."""


@dataclass(slots=True, eq=False)
class PackagePlan:
    """The planned update of one package.

    directory: relative to the root package, empty for the root itself.
    repo: without credentials. upstream_directory: where the package is in it.
    from_ref, from_commit: the old lock; empty if there was none.
    to_ref, to_commit: the new lock.
    decisions: file paths are relative to this package.
    newer: a newer version to suggest when the package is up to date; None if the
        tags cannot be ordered.
    texts: the original and upstream versions of the changed files, unless the merge read them
        as they are in a Git folder.
    remembered: the `customize` rules to add to its policy file.
    has_new_rules: changed `customize` rules edited local files before the merge.
    """

    directory: str
    name: str
    repo: str
    upstream_directory: str
    strategy: str
    from_ref: str
    from_commit: str
    to_ref: str
    to_commit: str
    decisions: list[Decision] = field(default_factory=list)
    newer: str | None = ""
    warnings: list[MergeWarning] = field(default_factory=list, kw_only=True)
    texts: list[dict[str, bytes]] = field(default_factory=list, repr=False, kw_only=True)
    remembered: Customization = field(default=NO_CUSTOMIZATION, kw_only=True)
    has_new_rules: bool = field(default=False, kw_only=True)
    has_new_values: bool = field(default=False, kw_only=True)
    """Whether the same chart was rendered by the same Helm, so that only its values can differ."""


class _Request(NamedTuple):
    """A resolved update of a Git package. wanted: the ref as given. lock: the merge base."""

    path: str
    upstream: Upstream
    wanted: str
    lock: LockSection | None
    resolved: ResolvedRef


class Planner:
    """Plans the packages of a workspace in sequence, collecting `notes` for the user."""

    def __init__(
        self,
        workspace: Workspace,
        repositories: Repositories,
        options: UpdateOptions,
        narrow: Narrow = lambda directory, sides: sides,
    ) -> None:
        self.workspace = workspace
        self.notes: list[str] = []
        self._repositories = repositories
        self._options = options
        self._narrow = narrow

    def kptfile(self, directory: str) -> Kptfile:
        """Read the Kptfile in a directory. Raises PackageError `kptfile-broken`."""
        path = path_in(directory, KPTFILE)
        return read_kptfile(self.workspace.read(path), path)

    def plan_package(
        self,
        directory: str,
        *,
        ref: str | None = None,
        strategy: str | None = None,
        left_out: Callable[[Sides[Tree]], list[str]] = lambda sides: [],
    ) -> PackagePlan:
        """Plan the package in a directory, and record its new content in the workspace.

        ref, strategy: None uses the Kptfile's value.
        left_out: given the three trees, returns the directories to exclude from the merge.
        Raises PackageError and UpstreamError.
        """
        kptfile = self.kptfile(directory)
        follows = kptfile.require_upstream()
        if self._options.source and not directory:
            self._options.source.require_applicable_options(kptfile.source_type)
        if kptfile.stores_base:
            return self._plan_from_non_git_source(
                kptfile, ref, strategy or DEFAULT_STRATEGY, left_out
            )
        request = self._resolve_base_and_target(directory, kptfile, ref)
        _, upstream, wanted, lock, resolved = request
        plan = PackagePlan(
            directory,
            kptfile.name,
            public_repo(follows.repo),
            follows.directory,
            strategy or follows.strategy or DEFAULT_STRATEGY,
            lock.ref if lock else "",
            lock.commit if lock else "",
            resolved.ref,
            resolved.commit,
        )
        find_strategy(plan.strategy)
        if lock and not self._has_explicit_original(directory) and _locks_a_name(kptfile):
            policy = policy_for_subdirectory(self._options.policy, directory)
            plan.warnings += apply_warning_rules([_guessed_base_warning(kptfile, lock)], policy)
        if self._options.save_strategy and strategy and kptfile.is_v1alpha1:
            self.notes.append("the strategy is not saved: a v1alpha1 Kptfile has no field for it")
        following = follows._replace(
            ref=ref_to_record(wanted, resolved, follows.ref),
            strategy=plan.strategy if self._options.save_strategy else follows.strategy,
        )
        has_work = has_per_file_merge_bases(kptfile) or request.path in self._options.moved
        has_work = has_work or PENDING in kptfile.tracking
        if lock and _is_target_already_locked(follows, lock, resolved) and not has_work:
            plan.newer = self._newer_ref(upstream, wanted, request.path, lock, resolved)
            if plan.strategy not in RESETTING and not self._has_rules_to_settle(directory, kptfile):
                is_lock_stale = self._has_explicit_original(directory) or _locks_a_name(kptfile)
                if following != follows or is_lock_stale:
                    self._write_lock(directory, kptfile, following, resolved)
                return plan
        sides, version = self._fetch_upstream_versions(directory, request)
        self.merge_into_workspace(plan, sides, left_out)
        if version.path != request.path:
            plan.upstream_directory = version.path
            following = following._replace(directory=version.path)
        self._record_version(plan, version)
        self._write_lock(directory, self.kptfile(directory), following, resolved)
        return plan

    def _record_version(self, plan: PackagePlan, version: NextVersion) -> None:
        """Record the notes, warnings and annotations of the new version."""
        place = f"{printable(plan.directory)}: " if plan.directory else ""
        self.notes += (place + note for note in version.notes)
        policy = policy_for_subdirectory(self._options.policy, plan.directory)
        plan.warnings += apply_warning_rules(version.warnings, policy)
        kptfile = self.kptfile(plan.directory)
        if version.tracking or PENDING in kptfile.tracking:
            content = set_tracking(kptfile, kptfile.tracking | version.tracking | {PENDING: ""})
            self.workspace.rewrite_file(path_in(plan.directory, KPTFILE), content)

    def _resolve_base_and_target(
        self, directory: str, kptfile: Kptfile, ref: str | None
    ) -> _Request:
        """Determine the merge base and the commit to update to."""
        follows = kptfile.require_upstream()
        path = normalize_directory(follows.directory)
        upstream = self._repositories.open(follows.repo)
        wanted = check_ref(follows.ref if ref is None else ref)
        is_annotated = bool(kptfile.tracking.keys() - {CUSTOMIZED})
        if wanted == LATEST and is_annotated and _has_only_branch(upstream, follows):
            wanted = follows.ref
        preload("merge")
        lock = self._merge_base_lock(kptfile, directory, upstream, path)
        pinned = None if directory else self._options.resolved
        resolved = pinned or upstream.fetch_ref(
            wanted,
            path,
            fetched=lock,
            base=lock.commit if lock and same_repo(lock.repo, follows.repo) else "",
            prereleases=self._options.prereleases,
        )
        if lock and same_repo(lock.repo, follows.repo):
            lock = lock._replace(commit=upstream.locked_commit(lock.commit))
        earlier = self._options.in_place_of.get(resolved.commit, resolved.commit)
        recorded, name = self._options.recorded, path_in(directory, KPTFILE)
        if directory and recorded and name in recorded.entries:  # its branch may have moved on
            then = read_kptfile(recorded.read(name), name).lock
            earlier = then.commit if then else earlier
        resolved = resolved._replace(commit=earlier)
        self._note_moved_tag(directory, upstream, follows, lock, resolved)
        if resolved.passed_over:
            self.notes.append(
                f"{printable(resolved.passed_over)} is the highest version, but is older than "
                f"{printable(resolved.ref)}; give the version explicitly to downgrade"
            )
        return _Request(path, upstream, wanted, lock, resolved)

    def _fetch_upstream_versions(
        self, directory: str, request: _Request
    ) -> tuple[Sides[Tree], NextVersion]:
        """Fetch and verify the two upstream versions, and note a downgrade."""
        path, upstream, _, lock, resolved = request
        if self._options.require_signed:
            upstream.cache_commits([resolved.commit], path)
            upstream.verify_signature(resolved.commit, resolved.ref)
        try:
            fetched = self._fetch_sides(directory, request)
        except UpstreamError as e:
            if e.code != "commit-gone" or not self._options.accept_upstream:
                raise
            fetched = self._fetch_sides(directory, request._replace(lock=None))
        if lock and is_downgrade(upstream, resolved, lock):
            place = f"{printable(directory)}: " if directory else ""
            old, new = (
                one.commit[:12] if is_commit_id(one.ref) else printable(one.ref or one.commit[:12])
                for one in (lock, resolved)
            )
            self.notes.append(
                f"{place}this downgrades from {old} to {new}, which lacks some of its changes"
            )
        return fetched

    def _plan_from_non_git_source(
        self,
        kptfile: Kptfile,
        ref: str | None,
        strategy: str,
        left_out: Callable[[Sides[Tree]], list[str]],
    ) -> PackagePlan:
        """Plan the root package from a source other than Git."""
        from pkgupdate.planning.snapshots import fetch_non_git_versions, store_new_merge_base

        local = self.workspace.tree("")
        snapshot = fetch_non_git_versions(local, kptfile, ref, self._options, self._repositories)
        old, new = snapshot.old, snapshot.new
        versions = old.version, old.content_hash if old.files else "", new.version, new.content_hash
        plan = PackagePlan("", kptfile.name, public_repo(new.source), "/", strategy, *versions)
        plan.has_new_values = kptfile.source_type == "helm" and all(
            kptfile.tracking.get(key) == snapshot.tracking.get(key) for key in ("digest", "helm")
        )
        self.notes += snapshot.notes
        plan.warnings += snapshot.warnings
        self.workspace.rewrite_file(KPTFILE, set_tracking(kptfile, snapshot.tracking))
        if new != old or strategy in RESETTING or self._has_rules_to_settle("", kptfile):
            self.merge_into_workspace(
                plan, Sides(snapshot.original, snapshot.upstream, local), left_out
            )
        record = {CUSTOMIZED: self.kptfile("").tracking.get(CUSTOMIZED, "")}
        store_new_merge_base(self.workspace, snapshot._replace(tracking=snapshot.tracking | record))
        return plan

    def merge_into_workspace(
        self, plan: PackagePlan, sides: Sides[Tree], left_out: Callable[[Sides[Tree]], list[str]]
    ) -> None:
        """Merge the trees of one package into the workspace, and add the decisions to its plan.

        sides: the fetched original and upstream, and the local files.
        """
        settings = self._merge_settings(plan.directory)
        excluded = left_out(sides)
        tracked = self._tracked_files(plan, sides, excluded)

        # Customise: afterwards all three trees follow the same rules, so no rule is a local edit.
        rules = self._customize_rules(plan, tracked)
        if rules.applied != rules.wanted:
            self._apply_changed_rules(plan, tracked, rules, settings.policy)
            sides = sides._replace(local=self.workspace.tree(plan.directory))
            tracked = self._tracked_files(plan, sides, excluded)
        trees, customized = self._customize(plan, tracked, rules.wanted)

        # Merge: load, match, combine, assemble and check.
        trees = self._without_outside_links(plan, trees)
        trees = self._narrow(plan.directory, trees)
        merged = self._merge(plan, trees, settings)

        # Record the result, and what the user should know about it.
        if customized:
            self._finish_customized(plan, customized, merged, settings.policy)
        plan.decisions += merged.decisions
        plan.warnings += merged.warnings
        self._check_untracked_files(plan, sides.local, trees, merged, settings.policy)
        self.workspace.add_changes(plan.directory, merged.changes)
        if rules.applied or rules.wanted:
            record_rules(self.workspace, plan.directory, rules.wanted)
        self._note_filtered_changes(plan)

    def _merge_settings(self, directory: str) -> MergeSettings:
        return MergeSettings(
            policy_for_subdirectory(self._options.policy, directory),
            self._options.schema_entries,
            self._options.merge_comments,
            self._parent_setters(directory),
        )

    def _tracked_files(
        self, plan: PackagePlan, sides: Sides[Tree], excluded: list[str]
    ) -> Sides[Tree]:
        """Return the files that belong to this package, and not to a subpackage or a neighbour."""
        from pkgupdate.planning.tracking.views import tracked_sides

        own: Sides[Tree] = sides.map(lambda tree: without_directories(tree, excluded))
        return tracked_sides(own, self.kptfile(plan.directory))

    def _package_rules(self, directory: str, kptfile: Kptfile) -> PackageRules:
        return package_rules(kptfile, directory, self.workspace, self._options)

    def _has_rules_to_settle(self, directory: str, kptfile: Kptfile) -> bool:
        """Return whether `customize` rules may change the package although upstream did not."""
        rules = self._package_rules(directory, kptfile)
        return self._options.remember or rules.applied != rules.wanted or bool(rules.remembered)

    def _customize_rules(self, plan: PackagePlan, sides: Sides[Tree]) -> PackageRules:
        """Return the package's rules, with those that `--remember` finds in the local files."""
        rules = self._package_rules(plan.directory, self.kptfile(plan.directory))
        if self._options.remember:
            from pkgupdate.customize.inference import infer_rules

            known = rules.applied.overridden_by(rules.wanted)
            rules = rules.remembering(infer_rules(sides.original, sides.local, known))
            if not rules.remembered:
                self._note(plan, "the local changes follow no further rule to remember")
        plan.remembered = rules.remembered
        return rules

    def _apply_changed_rules(
        self, plan: PackagePlan, sides: Sides[Tree], rules: PackageRules, policy: Policy
    ) -> None:
        """Make the existing resources follow the new rules, before upstream's changes arrive."""
        from pkgupdate.planning.customizing.rule_changes import apply_rule_change

        change = apply_rule_change(sides, rules, policy, partial(self._narrow, plan.directory))
        self.workspace.add_changes(plan.directory, change.changes)
        plan.decisions += change.decisions
        plan.warnings += change.warnings
        plan.has_new_rules = bool(change.changes)
        for note in change.notes:
            self._note(plan, note)

    def _customize(
        self, plan: PackagePlan, sides: Sides[Tree], rules: Customization
    ) -> tuple[Sides[Tree], CustomizedSides | None]:
        """Apply the rules to the original and to upstream."""
        kptfile, customized = self.kptfile(plan.directory), None
        if rules:
            from pkgupdate.planning.customizing.customized import customize_sides

            # Other strategies, and rules that revert edits, compare every file with the original.
            is_lazy = plan.strategy == DEFAULT_STRATEGY and not self._options.policy.takes_back
            customized = customize_sides(sides, rules, lazily=is_lazy)
            sides = Sides(customized.original, customized.upstream, sides.local)
        if rules or kptfile.source_type or "where" in kptfile.tracking:
            plan.texts = _changed_files(sides)
        return sides, customized

    def _without_outside_links(self, plan: PackagePlan, sides: Sides[Tree]) -> Sides[Tree]:
        if self._options.allow_outside_links:
            return sides
        sides, withheld = keep_links_inside(sides)
        plan.decisions += withheld
        return sides

    def _merge(
        self, plan: PackagePlan, sides: Sides[Tree], settings: MergeSettings
    ) -> PackageMerge:
        """Run the strategy. What the package's functions write counts as no local edit."""
        merge, options = find_strategy(plan.strategy), self._options
        if not options.render and (settings.policy.kpt_compat or not has_rule_steps(sides.local)):
            return merge(sides, settings)
        from pkgupdate.planning import rendered

        if options.render:
            sides, identities = rendered.rendered_sides(sides, options.render)
        else:
            unrendered = sides
            sides, identities = rendered.sides_with_pipeline_rules(sides)
            if sides is not unrendered:
                plan.texts = _changed_files(sides)
        merged = merge(sides, settings)
        if options.render and options.after_merge and not plan.directory:
            merged = options.after_merge(sides, merged, settings, plan.strategy)
        merged.changes = list(rendered.use_upstream_identities(merged.changes, identities))
        return merged

    def _finish_customized(
        self, plan: PackagePlan, customized: CustomizedSides, merged: PackageMerge, policy: Policy
    ) -> None:
        merged.changes = customized.finish(merged.changes)
        plan.warnings += apply_warning_rules(customized.warnings(merged), policy)
        for note in customized.notes(merged.changes):
            self._note(plan, note)

    def _check_untracked_files(
        self,
        plan: PackagePlan,
        folder: Tree,
        sides: Sides[Tree],
        merged: PackageMerge,
        policy: Policy,
    ) -> None:
        """Report on the files and resources that a package with a selection does not follow."""
        tracking = self.kptfile(plan.directory).tracking
        if "files" in tracking:
            from pkgupdate.planning.tracking.untracked_files import duplicate_resource_warnings

            duplicates = duplicate_resource_warnings(folder, sides.local, merged.changes)
            plan.warnings += apply_warning_rules(list(duplicates), policy)
        if "where" in tracking:
            from pkgupdate.planning.tracking.resource_filter import unfiltered_notes

            self.notes += unfiltered_notes(sides.upstream, {c.path for c in merged.changes})

    def _note(self, plan: PackagePlan, note: str) -> None:
        place = f"{plan.directory}: " if plan.directory else ""
        self.notes.append(printable(place + note))

    def _note_filtered_changes(self, plan: PackagePlan) -> None:
        """Explain how to recover filtered changes: the lock moves past them."""
        when = ""
        for d in plan.decisions:
            if d.rule is Rule.SCOPE or (d.ruling and d.ruling.then is Then.SKIP):
                when = "without the filter"
            elif d.rule is Rule.PROTECTED and d.subject is Subject.FILE and d.note:
                when = when or "once the withheld files can be merged by field"
        if plan.from_commit and when and is_non_git_source(plan.repo):
            self.notes.append(
                "later updates will not offer the skipped changes again; "
                f"to apply them, undo this update and repeat it {when}"
            )
        elif plan.from_commit and when:
            package = self._options.root / plan.directory if self._options.root else "PKG"
            command = join(["pkgupdate", "update", str(package), "--original", plan.from_commit])
            self.notes.append(
                "later updates will not offer the skipped changes again; "
                f"to apply them, run this {when}: {printable(command)}"
            )

    def _parent_setters(self, directory: str) -> Setters:
        """Return the setter values of enclosing packages, before and after this update."""
        from pkgupdate.merge.rules.setters import Setters
        from pkgupdate.package.load.setters import function_config_values

        before: dict[str, str] = {}
        now: dict[str, str] = {}
        for outer in (*ancestors(directory), "") if directory else ():

            def read_planned(path: str, outer: str = outer) -> bytes | None:
                place = path_in(outer, path)
                return self.workspace.read(place) if place in self.workspace else None

            def read_from_disk(path: str, outer: str = outer) -> bytes | None:
                return self.workspace.read_from_disk(path_in(outer, path))

            before |= function_config_values(read_from_disk)
            now |= function_config_values(read_planned)
        above = parent_setter_values(self._options.root)
        return Setters({**before, **above}, {**now, **above})

    def _has_explicit_original(self, directory: str) -> bool:
        """Return whether `--original` applies to this package."""
        return self._options.original is not None and not directory

    def _merge_base_lock(
        self, kptfile: Kptfile, directory: str, upstream: Upstream, upstream_directory: str
    ) -> LockSection | None:
        """Return the lock of the merge base; None if the merge starts from an empty tree.

        Raises PackageError `lock-missing`.
        """
        if self._has_explicit_original(directory):
            wanted = check_ref(self._options.original or "")
            found = upstream.resolve(
                wanted, upstream_directory, prereleases=self._options.prereleases
            )
            follows = kptfile.require_upstream()
            return LockSection(follows.repo, follows.directory, found.ref, found.commit)
        if self._options.accept_upstream:
            try:
                return kptfile.lock
            except PackageError:
                return None
        is_added = self.workspace.read_from_disk(path_in(directory, KPTFILE)) is None
        is_bare = set(self.workspace.tree(directory).entries) == {KPTFILE}
        return kptfile.lock if is_added or is_bare else kptfile.require_lock()

    def _fetch_sides(self, directory: str, request: _Request) -> tuple[Sides[Tree], NextVersion]:
        _, upstream, _, lock, resolved = request
        kptfile, local = self.kptfile(directory), self.workspace.tree(directory)
        original: Tree = EMPTY_TREE
        if lock is not None:
            holder, lock = self._fetch_base(lock, request)
            original = locked_tree(holder, lock, kptfile)
            if PENDING in kptfile.tracking and not self._has_explicit_original(directory):
                from pkgupdate.planning.tracking.pending_files import apply_pending_bases

                original = apply_pending_bases(original, holder, lock, kptfile)
        chosen = self._options.moved
        version = next_version(upstream, kptfile, lock, resolved, chosen, (original, local))
        sides = Sides(original, version.tree, local)
        commits = [tree for tree in (original, version.tree) if isinstance(tree, CommitTree)]
        if any(map(external_links, commits)):
            from pkgupdate.planning.tracking.linked_files import with_linked_files

            sides = Sides(*with_linked_files(original, version.tree, local, self._options), local)
        if lock and isinstance(original, CommitTree) and isinstance(version.tree, CommitTree):
            from pkgupdate.planning.tracking.left_behind import use_older_merge_bases

            prefetch_changed_files(original, version.tree)
            sides = use_older_merge_bases(sides, holder, lock)
        return sides, version

    def _fetch_base(self, lock: LockSection, request: _Request) -> tuple[Upstream, LockSection]:
        """Fetch the merge base. Returns its repository, and the lock with the path that it has."""
        upstream, target = request.upstream, request.resolved.commit
        path = normalize_directory(lock.directory)
        if not same_repo(lock.repo, upstream.repo):
            return self._find_lock_repository(lock, path, upstream), lock
        upstream.ensure_all([(target, request.path), (lock.commit, path)])
        if not upstream.content_id(lock.commit, path):  # `--original`, or an edited annotation
            path = upstream.path_at_commit(lock.commit, path, target)
            upstream.cache_commits([lock.commit], path)
        return upstream, lock._replace(directory=path)

    def _find_lock_repository(
        self, lock: LockSection, directory: str, upstream: Upstream
    ) -> Upstream:
        """Find the repository with the locked commit after the upstream address changed.

        The new address is tried first: usually the repository moved and the old one is gone.
        """
        try:
            upstream.cache_commits([lock.commit], directory)
        except UpstreamError:
            former = self._repositories.open(lock.repo)
            former.cache_commits([lock.commit], directory)
            return former
        return upstream

    def _write_lock(
        self, directory: str, kptfile: Kptfile, follows: UpstreamSection, resolved: ResolvedRef
    ) -> None:
        lock = LockSection(
            public_repo(follows.repo), follows.directory, resolved.ref, resolved.commit
        )
        content = set_upstream(kptfile, follows, lock)
        self.workspace.rewrite_file(path_in(directory, KPTFILE), content)

    def _newer_ref(
        self,
        upstream: Upstream,
        wanted: str,
        directory: str,
        lock: LockSection,
        resolved: ResolvedRef,
    ) -> str | None:
        if resolved.kind != "tag" or resolved.passed_over:
            return ""
        if is_unversioned_tag(resolved.ref):
            return None
        try:
            newest = upstream.newest_ref(
                wanted, directory, fetched=lock, prereleases=self._options.prereleases
            )
        except UpstreamError:
            return ""
        return newest.ref if newest.commit != resolved.commit else ""

    def _note_moved_tag(
        self,
        directory: str,
        upstream: Upstream,
        follows: UpstreamSection,
        lock: LockSection | None,
        resolved: ResolvedRef,
    ) -> None:
        """Add a note if the locked tag has moved. The locked commit remains the merge base."""
        if lock is None or resolved.kind == "commit" or not same_repo(lock.repo, follows.repo):
            return
        now = upstream.current_tag_commit(lock.ref.removeprefix("refs/tags/"))
        if now and not now.startswith(lock.commit) and not _is_at_prefixed_tag(upstream, lock):
            place = f"{printable(directory)}: " if directory else ""
            self.notes.append(
                f"{place}tag {printable(lock.ref)} moved since it was fetched "
                f"({lock.commit[:12]} then, {now[:12]} now); "
                "the locked commit is used as the merge base"
            )


def _locks_a_name(kptfile: Kptfile) -> bool:
    """Return whether the lock holds a name such as `origin/main` instead of a commit."""
    return kptfile.lock is not None and not is_object_id(kptfile.lock.commit)


def _guessed_base_warning(kptfile: Kptfile, base: LockSection) -> MergeWarning:
    """Warn that whatever a locked branch gained since the fetch counts as reverted locally."""
    message = (
        f"the lock names {kptfile.require_lock().commit} instead of a commit, so the merge base is "
        f"its current commit {base.commit[:12]}; the branch may have moved since it was fetched"
    )
    hint = "If it has, undo this update and give the fetched commit with --original."
    return MergeWarning("heuristic-match", KPTFILE, "", (), message, hint)


def _is_at_prefixed_tag(upstream: Upstream, lock: LockSection) -> bool:
    """Return whether the lock is at `DIRECTORY/v1`, for which kpt 0.x records the ref `v1`."""
    for name in candidate_ref_names(lock.ref, lock.directory):
        tag = name.removeprefix(TAGS)
        if tag not in (name, lock.ref) and upstream.current_tag_commit(tag) == lock.commit:
            return True
    return False


def _changed_files(sides: Sides[Tree]) -> list[dict[str, bytes]]:
    """Return the original and the upstream content of the files that upstream changed."""
    paths = changed_paths(sides.original, sides.upstream)
    versions = (sides.original, sides.upstream)
    return [{path: tree.read(path) for path in paths if path in tree.entries} for tree in versions]


def _has_only_branch(upstream: Upstream, follows: UpstreamSection) -> bool:
    """Return whether a package follows a branch of a repository without version tags."""
    refs = upstream.refs()
    return follows.ref in refs.branches and not package_versions(refs, follows.directory, "")


def is_downgrade(upstream: Upstream, resolved: ResolvedRef, lock: LockSection) -> bool:
    """Return whether the update is a downgrade, by version or else by commit history.

    A lower version that contains all of the locked version's changes is only a renumbering.
    """
    if not same_repo(lock.repo, upstream.repo):
        return False
    if order := version_order(resolved, lock):
        return order < 0 and upstream.lacks_changes(resolved.commit, lock.commit, lock.directory)
    is_next = resolved.kind == "branch" and resolved.ref == lock.ref
    return upstream.is_downgrade(resolved.commit, lock.commit, lock.directory, is_next=is_next)


def _is_target_already_locked(
    follows: UpstreamSection, lock: LockSection, resolved: ResolvedRef
) -> bool:
    """Return whether the target is the locked commit, which kpt may have abbreviated."""
    return (
        len(lock.commit) >= _SHORTEST_COMMIT
        and resolved.commit.startswith(lock.commit)
        and normalized_source(follows) == normalized_source(lock)
    )


def ref_to_record(wanted: str, resolved: ResolvedRef, present: str = "") -> str:
    """Return the new `upstream.git.ref`: the requested ref, or the tag a constraint chose.

    present: the current value, which is kept if it names the same ref.
    """
    names = (name for name in (wanted, present) if name)
    return next((n for n in names if f"/{resolved.ref}".endswith(f"/{n}")), resolved.ref)
