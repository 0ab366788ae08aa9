"""Revisit the collisions of a package's last update without undoing it.

The update is planned again from the earlier files. If the answered files were edited since, the
difference that the new answers make is merged into them, which preserves those edits.
"""

from collections import deque
from contextlib import suppress
from dataclasses import replace
from functools import cache, cached_property
from operator import eq
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.document.config_files.parse import parse_config
from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value
from pkgupdate.errors import DocumentError, PackageError, PkgUpdateError
from pkgupdate.field_paths import Path as FieldPath
from pkgupdate.field_paths import positional_segments
from pkgupdate.journal.journal import last_update_contents
from pkgupdate.kptfile import BASE_FILE, KPTFILE
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile
from pkgupdate.merge.decisions import FreeValue, Kind, Rule, Subject
from pkgupdate.merge.policy import OnConflict, Policy, Target
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff import track_lines
from pkgupdate.merge.warnings import HINTS
from pkgupdate.package.assemble.manual_values import value_source_text, write_manual_values
from pkgupdate.package.changes import FileChange, Stats
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.load.templates import LocalVersion
from pkgupdate.package.model.sources import PackageVersion, path_in
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import DiskTree, MemoryTree, Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.findings.deployment import PlannedFiles, check_deployment
from pkgupdate.planning.in_memory import (
    decide_staging_in_checkout,
    draft_plan,
    masking_function_errors,
    plan_tree,
)
from pkgupdate.planning.origins import attach_origin
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.policy.renamed_protections import protections_before
from pkgupdate.planning.previous_files import PreviousFiles, find_last_update
from pkgupdate.planning.rendering.unrendered import PENDING_CHECK, RENDER_ONCE
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.resource_merge import merge_with_settings
from pkgupdate.planning.setters.standing import (
    current_value,
    setter_keys,
    standing_answers,
    values_made_lists,
)
from pkgupdate.planning.tracking.package import LocalPackage
from pkgupdate.planning.trees import changed_tree, changes_between, may_have_mutators
from pkgupdate.planning.update_options import PackageSettings, RunOptions, UpdateRequest
from pkgupdate.planning.upstream_directory import located_kptfile
from pkgupdate.planning.versions.next_version import followed_renames
from pkgupdate.provenance.lookup import trace_package
from pkgupdate.provenance.marks import origins_at_path
from pkgupdate.secrets.masks import Masks, combine_masks
from pkgupdate.settings.config import ACCEPT_UPSTREAM, ORIGINAL, MergeOptions
from pkgupdate.util.lines import lines_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from pkgupdate.builds.findings import BuildReport
    from pkgupdate.merge.decisions import Choice, Choices, Decision, DecisionKey
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.package.changes import PackageMerge
    from pkgupdate.planning.private.inputs import Work

_KEPT_PLANS: Final = 4
_DELETED_LOCALLY: Final = [True, True, False]
"""Presence in the original, upstream and local versions after a local deletion."""


class LastUpdate:
    """The last update of the package at `root`.

    settings: those that it was made with; the policy's choices are ignored.
    previous: the result of `find_last_update`, if the caller has it. before: the pre-update files.
    files: stand in for those on disk, to revisit an earlier update.
    revised_setters: the names that are about to get a value.
    commit: the commit that the update was rebuilt from; empty if the journal has it.
    Raises ApplyError `nothing-to-choose` if no update is on record, PackageError `kptfile-broken`.
    """

    def __init__(
        self,
        root: Path,
        settings: PackageSettings,
        run: RunOptions,
        *,
        previous: PreviousFiles | None = None,
        files: Tree | None = None,
        revised_setters: Iterable[str] = (),
    ) -> None:
        self._revised_setters = frozenset(revised_setters)
        self._root, self._now = root, files or DiskTree(root)
        self._previous = previous or find_last_update(root, self._now)
        self._as_made = self
        self._plans: deque[tuple[Policy, Plan]] = deque(maxlen=_KEPT_PLANS)
        changes, self.commit, options = self._previous
        recorded = dict(options or ())
        self.before = changed_tree(self._now, changes)
        kptfile = read_kptfile(self._now.read(KPTFILE))
        settings = settings._replace(policy=protections_before(changes, settings.policy))
        self._settings = masking_function_errors(settings, Checkout(root))
        self._run = run._replace(offline=run.offline or not self.commit)
        self._request = UpdateRequest(
            root=root,
            ref=kptfile.require_lock().commit,
            recorded=self._now,
            moved=self._followed_renames(kptfile),
            original=recorded.get(ORIGINAL),
            accept_upstream=ACCEPT_UPSTREAM in recorded,
            offers_pins=True,
            asks_setters=True,
            builds_only_for_pins=True,
        )

    def _followed_renames(self, after: Kptfile) -> dict[str, str]:
        before = find_kptfile(self.before)
        # The update may have repaired the earlier lock.
        with Repositories(self._run) as repositories, suppress(PkgUpdateError):
            after = located_kptfile(after, repositories.open)
            before = before and located_kptfile(before, repositories.open)
        return followed_renames(before, after)

    def with_settings(self, settings: PackageSettings) -> LastUpdate:
        """Return the update as other settings make it. Its changes include that difference."""
        other = LastUpdate(
            self._root, settings, self._run, previous=self._previous, files=self._now
        )
        other._as_made = self
        return other

    @property
    def has_other_settings(self) -> bool:
        """Whether it comes from `with_settings`."""
        return self._as_made is not self

    @property
    def has_pipeline(self) -> bool:
        """Whether the package has mutators, or had some before the update."""
        return any(may_have_mutators(t.entries, t.read) for t in (self.before, self._now))

    @property
    def options(self) -> MergeOptions | None:
        """What the journal must record after a change; None if nothing more is known."""
        recorded, current = self._previous.options, self._settings.options
        if recorded is None or current is None or not self.has_other_settings:
            return None
        return (*current, *(pair for pair in recorded if pair[0] in (ORIGINAL, ACCEPT_UPSTREAM)))

    def new_warnings(self, answers: Choices) -> list[MergeWarning]:
        """Return the warnings that the update gives only with these answers and settings."""
        known = {w._replace(hint="") for w in self._as_made.plan(self.current_answers).warnings}
        warnings = self.plan({**self.current_answers, **answers}).warnings
        new = (w._replace(is_fatal=False) for w in warnings if w._replace(hint="") not in known)
        # A plain `render` would overwrite the chosen value without naming it.
        return [w._replace(hint=RENDER_ONCE) if w.hint == HINTS[PENDING_CHECK] else w for w in new]

    def plan(self, choices: Choices) -> Plan:
        """Plan the update with these answers. Raises as `plan_tree`.

        A local deletion counts as a collision if the update or a later answer reversed it.
        """
        plan = self._plan_with_policy(replace(self._settings.policy, choices=choices))
        for package in plan.packages:
            package.decisions = self._mark_as_collisions(package.decisions, package.directory)
        return plan

    def _mark_as_collisions(
        self, decisions: Iterable[Decision], directory: str = ""
    ) -> list[Decision]:
        """Mark the decisions about restored objects as collisions."""
        return [
            d._replace(kind=Kind.COLLISION) if self._was_restored(d, directory) else d
            for d in decisions
        ]

    def _was_restored(self, decision: Decision, directory: str) -> bool:
        """Return whether an object that the rules leave deleted was restored at some point."""
        is_present = [
            not isinstance(value, Missing)
            for value in (decision.original, decision.upstream, decision.local)
        ]
        if (
            not decision.is_whole
            or decision.kind is not Kind.WITHHELD
            or is_present != _DELETED_LOCALLY
        ):
            return False
        place = decision.as_merged._replace(file=path_in(directory, decision.file), new_path="")
        return any(
            _current_side_of_deletion(files, place) == decision.upstream
            for files in self._written_versions
        )

    @cached_property
    def _written_versions(self) -> list[PackageVersion]:
        """The files written by the update and by each later change of answers, in order."""
        if self.commit:
            return [PackageVersion(self._now, Stats())]
        contents = last_update_contents(self._root)
        return [
            PackageVersion(
                MemoryTree({p: held[n] for p, held in contents.items() if n < len(held)}), Stats()
            )
            for n in range(1, max(map(len, contents.values()), default=0))
        ]

    def attach_commit_origins(self, plan: Plan) -> None:
        """Attribute local values to commits, using only committed history."""
        files = {decision.file for decision in plan.decisions}
        with suppress(PackageError):
            history = trace_package(self._root, {}, lambda locks: {}, files)
            for package in plan.packages:
                package.decisions = [
                    attach_origin(
                        decision,
                        history.field_origin(
                            path_in(package.directory, decision.file),
                            decision.resource,
                            decision.path,
                            decision.local,
                        ),
                    )
                    for decision in package.decisions
                ]

    def merge_file_subset(self, sides: Sides[Tree], choices: Choices) -> PackageMerge:
        """Merge a subset of the files with these answers."""
        policy = replace(self._settings.policy, choices=choices)
        settings = self._settings._replace(policy=policy)
        merge = merge_with_settings(sides, settings, self._root, self.plan({}))
        return replace(merge, decisions=self._mark_as_collisions(merge.decisions))

    def current_plan(self, choices: Choices) -> Plan:
        """Plan with these answers, showing the current value for all other collisions."""
        plan = self.plan(choices)
        left = {key: choice for key, choice in self.current_answers.items() if key not in choices}
        for package in plan.packages:
            package.decisions = [
                _with_current_result(d, package.directory, left) for d in package.decisions
            ]
        return plan

    @cached_property
    def current_answers(self) -> Choices:
        """The answers implied by the current files, where they differ from the default result."""
        if self.has_other_settings:
            return self._as_made.current_answers
        plan = self.plan({})
        answers = self._implied_answers(plan.collisions)
        names = {str(question.path[-1]) for question in self.setter_questions}
        if not (names or self._revised_setters):
            return answers
        unanswered = changed_tree(self.before, plan.changes)
        return {**answers, **standing_answers(names | self._revised_setters, unanswered, self._now)}

    @property
    def setter_questions(self) -> list[Decision]:
        """The new and changed setters of the update, as they were before any answer."""
        return [d for d in self.plan({}).decisions if d.rule is Rule.SETTER]

    def unanswered_setter_warnings(self) -> list[MergeWarning]:
        """Return the warnings about the setters that still have upstream's value."""
        from pkgupdate.planning.setters.questions import CHECK

        answers = dict(self.current_answers)
        for question in self.setter_questions:
            if current_value(question, self._now) != question.upstream:
                answers.setdefault(question.key, "upstream")
        return [warning for warning in self.plan(answers).warnings if warning.check == CHECK]

    @cached_property
    def overrides(self) -> Choices:
        """The same for the changes that did not collide, which only the review page asks about."""
        plan = self.plan({})
        unanswered = changed_tree(self.before, plan.changes)

        @cache
        def is_edited(path: str) -> bool:
            return read_file_state(self._now, path) != read_file_state(unanswered, path)

        others = (d for d in plan.decisions if d.kind is not Kind.COLLISION)
        values = (d for d in others if d.subject is Subject.VALUE or d.is_whole)
        return self._implied_answers([d for d in values if is_edited(d.new_path or d.file)])

    def _implied_answers(self, decisions: Iterable[Decision]) -> Choices:
        found: dict[DecisionKey, Choice] = {}
        as_text, as_yaml = PackageVersion(self._now, Stats()), LocalVersion(self._now, Stats())
        unanswered = LocalVersion(changed_tree(self.before, self.plan({}).changes), Stats())
        for decision in (q.as_merged for d in decisions for q in d.questions):
            files = as_text if decision.subject is Subject.FILE else as_yaml
            value = self._value_in(files, unanswered, decision)
            if value is None or value == decision.result:
                continue
            is_side = value in (decision.local, decision.upstream)
            side: Choice = "local" if value == decision.local else "upstream"
            written = ""
            if decision.subject is Subject.VALUE:
                path = decision.new_path or decision.file
                written = value_source_text(files.text(path) or "", decision, value)
            found[decision.key] = side if is_side else FreeValue(value, written)
        return found

    def _value_in(
        self, files: PackageVersion, unanswered: PackageVersion, decision: Decision
    ) -> MaybeValue | None:
        """Return what these files have in the place of a collision; None if it is not found."""
        if decision.is_whole:
            return _current_side_of_deletion(files, decision)
        if decision.is_about_lines:
            return self._current_hunk_text(files, decision)
        if decision.config_format:
            return _current_key_value(files, decision)
        if positional_segments(decision.path):
            return _current_item_value(files, unanswered, decision)
        return _current_value(files, decision)

    @cached_property
    def edited_collisions(self) -> dict[DecisionKey, Decision]:
        """The collisions whose place has a third value by now, or was removed by hand."""
        plan = self._as_made.plan({})
        now = LocalVersion(self._now, Stats())
        unanswered = LocalVersion(changed_tree(self.before, plan.changes), Stats())

        def is_edited(decision: Decision) -> bool:
            if answer := self.current_answers.get(decision.key):
                return isinstance(answer, FreeValue)
            is_field = decision.subject is Subject.VALUE and not decision.is_about_lines
            if not is_field or MISSING in (decision.upstream, decision.local):
                return False
            was_found = self._value_in(unanswered, unanswered, decision) is not None
            return was_found and self._value_in(now, unanswered, decision) is None

        questions = (q.as_merged for d in plan.collisions for q in d.questions)
        return {question.key: question for question in questions if is_edited(question)}

    def answers_from_protection(self, target: Target) -> dict[DecisionKey, Choice]:
        """Return the answers that one more protection implies."""
        policy = self._settings.policy
        return self.answers_from_policy(replace(policy, protected=(*policy.protected, target)))

    def answers_from_policy(self, policy: Policy) -> dict[DecisionKey, Choice]:
        """Return the answers that a different policy implies.

        If that policy names a winning side, every collision gets an answer.
        """
        policy = protections_before(self._previous.changes, policy)
        other = self._plan_with_policy(policy)
        places = (place for d in other.decisions for place in d.places)
        questions = [q for q in places if q.is_question or q.kind is Kind.WITHHELD]
        decided = {q.key: q for q in questions}
        by_rule = {(q.key, q.rule): q for q in questions}  # a move has two decisions per key
        found: dict[DecisionKey, Choice] = {}
        asked = [q for d in self.plan({}).decisions for q in d.questions]
        for before in asked:
            around = before._replace(path=before.text or before.path, subject=Subject.VALUE)
            now = (
                by_rule.get((before.key, before.rule))
                or decided.get(before.key)
                or decided.get(around.key)
                or before
            )
            is_won = policy.on_conflict is not OnConflict.RULES and now.kind is Kind.COLLISION
            if is_won and now.ruling is None and now.rule is not Rule.PROTECTED:
                if before.kind is Kind.COLLISION:
                    is_local = policy.on_conflict is OnConflict.LOCAL
                    found[before.key] = "local" if is_local else "upstream"
            elif now._replace(edits=()) != before._replace(edits=()):
                found[before.key] = "upstream" if now.result == now.upstream else "local"
        if self._settings.render and policy.on_conflict is not OnConflict.RULES:
            # Another setting gives other output, which may collide with further edits.
            side: Choice = "local" if policy.on_conflict is OnConflict.LOCAL else "upstream"
            collided = (q for d in other.collisions for q in d.questions)
            further = {q.key for q in collided if not q.ruling and q.rule is not Rule.PROTECTED}
            found |= dict.fromkeys(further - {q.key for q in asked}, side)
        return found

    def _current_hunk_text(self, files: PackageVersion, decision: Decision) -> MaybeValue | None:
        """Return the current text of colliding lines; None if they cannot be located."""
        local_wins = type(files)(self._tree_with_local_wins, Stats())
        before, now = (_enclosing_text(source, decision) for source in (local_wins, files))
        *_, line = decision.path
        if not (isinstance(before, str) and isinstance(now, str) and isinstance(line, int)):
            return None
        both = f"{decision.local}{decision.upstream}"
        if decision.original is MISSING and now.count(both) > before.count(both):
            return both  # upstream's lines would pass for a later edit below the local ones
        number = len(lines_of(decision.local)) if isinstance(decision.local, str) else 0
        lines = track_lines(before, now, line, number)
        return MISSING if lines == "" else lines

    @cached_property
    def _tree_with_local_wins(self) -> Tree:
        """The result with local winning, which the decisions' line numbers refer to."""
        policy = Policy(on_conflict=OnConflict.LOCAL)
        plan = self._plan_with_policy(policy)
        return changed_tree(self.before, plan.changes)

    def decide_staging(self, plan: Plan, answers: Choices, changes: Sequence[FileChange]) -> None:
        """Record in the plan of some answers what may be staged. Their changes are not written yet.

        Unless the update is committed, its own files are still to be staged, too.
        """
        policy = replace(self._settings.policy, choices={**self.current_answers, **answers})
        settings = self._settings._replace(policy=policy)
        plan.changes = list(changes)
        if not self.commit:
            result = changed_tree(self._now, changes)
            names = sorted({change.path for change in (*self._previous.changes, *changes)})
            states = (
                (n, read_file_state(self.before, n), read_file_state(result, n)) for n in names
            )
            plan.changes = [FileChange(name, old, new) for name, old, new in states if old != new]

        with Repositories(self._run) as repositories:

            def describe_work() -> Work:
                draft = draft_plan(self.before, settings, self._request, repositories)
                work = draft.work(plan.changes)
                if not self.commit:
                    written = changed_tree(self.before, self._previous.changes)
                    return work._replace(later_edits=changes_between(written, self._now))
                stored = (checkout.committed_content(f"{self.commit}^", c.path) for c in changes)
                # Git's history lacks the private files from before the update.
                return work._replace(before=self._now, repeat=None, earlier=[*filter(None, stored)])

            checkout = Checkout(self._root)
            has_typed = any(isinstance(choice, FreeValue) for choice in policy.choices.values())
            has_given = has_typed or bool(self._request.setters)
            decide_staging_in_checkout(plan, checkout, describe_work, has_given_values=has_given)

    def masks(self) -> Masks:
        """Return what an output about the update must not show."""
        plan = Plan(self._root)
        self.decide_staging(plan, {}, [])
        if BASE_FILE not in self._now.entries:
            return plan.found.masks
        # Planning finds the passwords that a chart or a generator copied.
        planned = self._plan_with_policy(self._settings.policy)
        return combine_masks([planned.found.masks, plan.found.masks])

    def _plan_with_policy(self, policy: Policy) -> Plan:
        """One command needs most plans several times, and each may run the whole pipeline."""
        plan = next((plan for known, plan in self._plans if known == policy), None)
        if plan is None:
            plan = self._repeat_update(self._settings._replace(policy=policy))
            root = plan.packages[0]
            root.decisions = list(map(_pin_as_collision, root.decisions))
            self._plans.append((replace(policy, choices=dict(policy.choices)), plan))
        # Callers replace the decisions, and add notes.
        packages = [replace(package) for package in plan.packages]
        return replace(plan, packages=packages, notes=list(plan.notes))

    def _repeat_update(self, settings: PackageSettings) -> Plan:
        try:
            with Repositories(self._run) as repositories:
                inputs = self.before, settings, self._request, repositories
                return plan_tree(*inputs, check_builds=self._check_builds)
        except PackageError as error:
            if error.code != "function-config" or self._request.setters:
                raise
            if not (lists := values_made_lists(self.before, self._now)):
                raise
        self._request = self._request._replace(setters=lists)
        return self._repeat_update(settings)

    def _check_builds(self, planned: PlannedFiles) -> BuildReport | None:
        package = LocalPackage(self._root)
        return check_deployment(package.checkout, package, planned, self._settings, {})

    def build_with_answers(self, answers: Choices) -> BuildReport | None:
        """Build what uses the package as it is now, and with these answers. A plan does not."""
        changes = self.changes_for_answers(answers)
        if not changes or self._settings.build is None:
            return None
        return self._check_builds(PlannedFiles(self._now, changes, {}, []))

    def changes_for_answers(self, answers: Choices) -> list[FileChange]:
        """Return the changes that apply these answers to the current files."""
        replanned = self._replanned_changes(answers)
        return self._merged_changes(answers) if replanned is None else replanned

    def _replanned_changes(self, answers: Choices) -> list[FileChange] | None:
        """Return what the update would have written; None if those files were edited since."""
        current = self.current_answers
        plans = (self._as_made.plan(current), self.plan({**current, **answers}))
        old, new = ({change.path: change.after for change in plan.changes} for plan in plans)
        paths = {path for path in {*old, *new} if old.get(path, False) != new.get(path, False)}
        answered = (d for d in plans[1].decisions if any(q.key in answers for q in d.questions))
        paths |= {
            path for decision in answered for path in (decision.file, decision.new_path) if path
        }
        changes = []
        for path in sorted(paths):
            before, now = read_file_state(self.before, path), read_file_state(self._now, path)
            if now != old.get(path, before):
                return None
            changes.append(FileChange(path, now, new.get(path, before)))
        return [change for change in changes if change.before != change.after]

    def _merged_changes(self, answers: Choices) -> list[FileChange]:
        """Merge the difference that the answers make into files that have later edits."""
        others = {key: _opposite_side(choice) for key, choice in answers.items()}
        # Against a side, a value with lines of both would look like a later edit.
        for key, answer in answers.items():
            present = self.current_answers.get(key)
            if isinstance(present, FreeValue):
                others[key] = present._replace(text="")
            elif isinstance(answer, FreeValue):  # it may equal the side that the file does not have
                del others[key]
                # The later value of a setter counts only if its fields have it too.
                override = None if key in setter_keys(self._now) else self.overrides.get(key)
                if present := present or override:
                    others[key] = _choice_without_text(present)
        # A rendered value may depend on several settings, and so on the earlier answers too.
        has_side_effects = bool(self._settings.render) or self.has_other_settings
        current = self.current_answers if has_side_effects else {}
        earlier, wanted = (
            {key: _choice_without_text(choice) for key, choice in choices.items()}
            for choices in (current, answers)
        )
        plan = self.plan(earlier | wanted)
        without, with_them = (
            changed_tree(self.before, changes)
            for changes in (self._as_made.plan(earlier | others).changes, plan.changes)
        )
        sides, policy = Sides(without, with_them, self._now), Policy(OnConflict.UPSTREAM)
        merge = merge_trees(sides, policy=policy)
        if has_side_effects and (kept := _edits_beside_answers(merge, plan, answers)):
            merge = merge_trees(sides, policy=replace(policy, choices=kept))
        now, results = PackageVersion(self._now, Stats()), {c.path: c.after for c in merge.changes}
        write_manual_values(results, now, [d.as_merged for d in plan.decisions], answers)
        changes = (FileChange(path, now.file_state(path), after) for path, after in results.items())
        return [change for change in changes if change.before != change.after]


def _pin_as_collision(decision: Decision) -> Decision:
    """A pin that holds an image is asked like a collision of the local tag with upstream's."""
    return decision._replace(kind=Kind.COLLISION) if decision.merge_rule is Rule.PIN else decision


def _edits_beside_answers(merge: PackageMerge, plan: Plan, answers: Choices) -> Choices:
    """An answer replaces a later edit of its own value, but not one of a value that follows it."""
    answered = [q for d in plan.decisions for q in d.questions if q.key in answers]

    def is_answered(place: Decision) -> bool:
        return any(
            place.file in (q.file, q.new_path) and all(map(eq, place.path, q.path))
            for q in answered
        )

    collisions = (q for d in merge.decisions if d.kind is Kind.COLLISION for q in d.questions)
    return {place.key: "local" for place in collisions if not is_answered(place)}


def _with_current_result(decision: Decision, directory: str, standing: Choices) -> Decision:
    """Set the results of a decision and its parts to the package's current values."""
    if decision.kind is not Kind.COLLISION:
        return decision
    results = []
    for place in decision.places:
        choice = standing.get(place._replace(file=path_in(directory, place.file)).key)
        if isinstance(choice, FreeValue):
            results.append(choice.value)
        else:
            results.append(getattr(place, choice or "result"))
    if not decision.parts:
        return decision._replace(result=results[0])
    parts = zip(decision.parts, results, strict=True)
    return decision._replace(parts=tuple(p._replace(result=result) for p, result in parts))


def _enclosing_text(files: PackageVersion, decision: Decision) -> MaybeValue | None:
    """Return the string or file that contains a decision's lines."""
    if decision.text:
        return _current_value(files, decision._replace(path=decision.text, text=None))
    return files.text(decision.new_path or decision.file)


def _current_key_value(files: PackageVersion, decision: Decision) -> MaybeValue | None:
    """Return the current value of a key in a config file; None if the file cannot be read."""
    text = _enclosing_text(files, decision)
    file = parse_config(text, decision.config_format) if isinstance(text, str) else None
    key = tuple(map(str, decision.path[len(decision.text or ()) :]))
    return file.values.get(key, MISSING) if file else None


def _current_side_of_deletion(files: PackageVersion, decision: Decision) -> MaybeValue | None:
    """Return the current side of a deleted file, resource or package; None for other cases."""
    if MISSING not in (decision.local, decision.upstream):
        return None
    path = decision.new_path or decision.file
    is_present = any(each == path or each.startswith(f"{path}/") for each in files.paths)
    if is_present and decision.resource:
        try:
            found = file_documents(files, path)
        except DocumentError:
            return None
        is_present = any(str(each.identity or "") == decision.resource for each in found)
    sides = (decision.local, decision.upstream)
    return next(side for side in sides if isinstance(side, Missing) != is_present)


def _current_value(files: PackageVersion, decision: Decision) -> MaybeValue | None:
    """Return the value at a decision's location; None if it cannot be determined."""
    data, path = _enclosing_data(files, decision)
    if data is None:
        return None
    if found := origins_at_path(data, 0, path):
        return _decided_part(found[1], decision)
    is_deleted = MISSING in (decision.upstream, decision.local) and not positional_segments(path)
    return MISSING if is_deleted else None


def _current_item_value(
    files: PackageVersion, unanswered: PackageVersion, decision: Decision
) -> MaybeValue | None:
    """Return the current value in an item that has only its position from before the update.

    unanswered: the update's default result, which shows whether it moved the item.
    """
    has_position = _current_value(unanswered, decision) == decision.result
    at_position = _current_value(files, decision) if has_position else None
    sides = (decision.upstream, decision.local)
    if at_position in (*sides, decision.result):
        return at_position
    data, path = _enclosing_data(files, decision)
    if data is None:
        return None
    values = [_decided_part(value, decision) for value in _values_in_any_item(data, path)]
    present = [side for side in sides if side in values]
    if len(present) == 1:
        return present[0]
    return MISSING if not present and MISSING in sides else at_position


def _values_in_any_item(data: MaybeValue, path: FieldPath) -> Iterator[MaybeValue]:
    """Yield the values at a path, with each of its positions standing for every item."""
    positions = positional_segments(path)
    found = origins_at_path(data, 0, path[: positions[0]] if positions else path)
    if found and not positions:
        yield found[1]
    elif found and isinstance(found[1], list):
        for item in found[1]:
            yield from _values_in_any_item(item, path[positions[0] + 1 :])


def _enclosing_data(files: PackageVersion, decision: Decision) -> tuple[Value | None, FieldPath]:
    """Return a decision's document, which may be embedded, and its path there."""
    with suppress(DocumentError):
        for document in file_documents(files, decision.new_path or decision.file):
            if str(document.identity or "") == decision.resource:
                data: Value = document.part.document.data
                if decision.text is None:
                    return data, decision.path
                around = origins_at_path(data, 0, decision.text)
                if around is None or not isinstance(around[1], str):
                    break
                return Document(around[1]).data, decision.path[len(decision.text) :]
    return None, ()


def _decided_part(value: MaybeValue, decision: Decision) -> MaybeValue:
    """Reduce a map to the group of its fields that a decision is about, if it is one."""
    if decision.rule is not Rule.EXCLUSIVE or not isinstance(value, dict):
        return value
    sides = (decision.original, decision.upstream, decision.local)
    keys = {key for side in sides if isinstance(side, dict) for key in side}
    return {key: field for key, field in value.items() if key in keys} or MISSING


def _choice_without_text(choice: Choice) -> Choice:
    return choice._replace(text="") if isinstance(choice, FreeValue) else choice


def _opposite_side(choice: Choice) -> Choice:
    return "local" if choice == "upstream" else "upstream"
