"""Deciding anew what collided in the last update of a package, without taking the rest back.

The update is planned once more from the files as they were before it. What the new answers change
in its result is merged into the files as they are now, so that later work on them stays.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from shlex import quote
from typing import TYPE_CHECKING, Final, Literal

from pkgupdate.document.config_files.parse import parse_config
from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value
from pkgupdate.errors import ApplyError, DocumentError, PackageError
from pkgupdate.journal.journal import last_changes, last_contents
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.lines import lines_of
from pkgupdate.merge.decisions import FreeValue, Kind, Subject
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff import lines_now
from pkgupdate.package.assemble.manual_values import write_manual_values, written_at
from pkgupdate.package.changes import FileChange, Stats
from pkgupdate.package.load.resource_index import resources_of
from pkgupdate.package.load.sources import Source, path_in
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import DiskTree, MemoryTree, Tree
from pkgupdate.planning.origins import set_by
from pkgupdate.planning.plan import Plan, plan_tree
from pkgupdate.planning.resource_merge import merge_alone
from pkgupdate.planning.trees import changed_tree
from pkgupdate.planning.update_options import UpdateOptions
from pkgupdate.provenance.lookup import trace_package
from pkgupdate.provenance.marks import mark_at

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pkgupdate.merge.decisions import Choice, Choices, Decision, DecisionKey
    from pkgupdate.package.changes import PackageMerge

_DELETED_HERE: Final = [True, True, False]
"""Which of the original, upstream's and the local version of such a thing are there."""


class LastUpdate:
    """The last update of the package at `root`.

    options: as for an update; the policy's choices do not count. before: the files as they were.
    Raises ApplyError `nothing-to-choose` if no update is on record, PackageError `kptfile-broken`.
    """

    def __init__(self, root: Path, options: UpdateOptions) -> None:
        self._root, self._now = root, DiskTree(root)
        try:
            changes = last_changes(root)
        except ApplyError as error:
            if error.code != "nothing-to-undo":
                raise
            raise ApplyError(
                "nothing-to-choose",
                f"no update of {root} is on record that could be decided anew",
                hint=f"is there a newer version? pkgupdate outdated {quote(str(root))}",
            ) from None
        self.before = changed_tree(self._now, changes)
        lock = read_kptfile(self._now.read(KPTFILE)).require_lock()
        self._options = options._replace(
            root=root, ref=lock.commit, offline=True, recorded=self._now
        )

    def plan(self, choices: Choices) -> Plan:
        """The update with these answers. Raises as `plan_tree`.

        What was deleted here collided if the update brought it back, or an answer since then.
        """
        plan = plan_tree(self.before, self._with(choices))
        for package in plan.packages:
            package.decisions = self._as_collided(package.decisions, package.directory)
        return plan

    def _as_collided(self, decisions: Iterable[Decision], directory: str = "") -> list[Decision]:
        """The decisions, with those as collisions that are about what came back."""
        return [
            d._replace(kind=Kind.COLLISION) if self._came_back(d, directory) else d
            for d in decisions
        ]

    def _came_back(self, decision: Decision, directory: str) -> bool:
        """Was a thing there at any time since the update that stays deleted by the rules?"""
        is_there = [
            not isinstance(value, Missing)
            for value in (decision.original, decision.upstream, decision.local)
        ]
        if not decision.is_whole or decision.kind is not Kind.WITHHELD or is_there != _DELETED_HERE:
            return False
        place = decision._replace(file=path_in(directory, decision.file), new_path="")
        return any(_whole_at(files, place) == decision.upstream for files in self._written)

    @cached_property
    def _written(self) -> list[Source]:
        """What the update wrote, and what answers to its collisions did since, one by one."""
        contents = last_contents(self._root)
        return [
            Source(
                MemoryTree({p: held[n] for p, held in contents.items() if n < len(held)}), Stats()
            )
            for n in range(1, max(map(len, contents.values()), default=0))
        ]

    def name_commits(self, plan: Plan) -> None:
        """Say who set the local values; only the last commit can tell, as far as it has them."""
        files = {decision.file for decision in plan.decisions}
        with suppress(PackageError):
            history = trace_package(self._root, {}, lambda locks: {}, files)
            for package in plan.packages:
                package.decisions = [
                    set_by(
                        decision,
                        history.origin(
                            path_in(package.directory, decision.file),
                            decision.resource,
                            decision.path,
                            decision.local,
                        ),
                    )
                    for decision in package.decisions
                ]

    def merge_alone(self, sides: Sides[Tree], choices: Choices) -> PackageMerge:
        """The merge of trees of which only some files differ, with these answers."""
        merge = merge_alone(sides, self._with(choices))
        return replace(merge, decisions=self._as_collided(merge.decisions))

    def as_it_stands(self, choices: Choices) -> Plan:
        """The update with these answers; other collisions end as the package has it now."""
        plan = self.plan(choices)
        left = {key: choice for key, choice in self.standing.items() if key not in choices}
        for package in plan.packages:
            package.decisions = [_as_now(d, package.directory, left) for d in package.decisions]
        return plan

    @cached_property
    def standing(self) -> Choices:
        """The answers that the package as it is now has to collisions, where the rules differ."""
        found: dict[DecisionKey, Choice] = {}
        files = Source(self._now, Stats())
        for decision in (q for d in self.plan({}).collisions for q in d.questions):
            if decision.is_whole:
                value = _whole_at(files, decision)
            elif decision.is_about_lines:
                value = self._lines_at(files, decision)
            elif decision.config_format:
                value = _key_at(files, decision)
            else:
                value = _value_at(files, decision)
            if value is None or value == decision.result:
                continue
            is_side = value in (decision.local, decision.upstream)
            side: Choice = "local" if value == decision.local else "upstream"
            written = ""
            if decision.subject is Subject.VALUE:
                path = decision.new_path or decision.file
                written = written_at(files.text(path) or "", decision, value)
            found[decision.key] = side if is_side else FreeValue(value, written)
        return found

    def answers_of(self, policy: Policy) -> dict[DecisionKey, Choice]:
        """What another policy decides otherwise; if a side wins collisions there, all of them."""
        other = plan_tree(self.before, self._options._replace(policy=policy))
        places = (place for d in other.decisions for place in d.places)
        questions = [q for q in places if q.is_question or q.kind is Kind.WITHHELD]
        decided = {q.key: q for q in questions}
        by_rule = {(q.key, q.rule): q for q in questions}  # what moved has two with one key
        found: dict[DecisionKey, Choice] = {}
        for before in (q for d in self.plan({}).decisions for q in d.questions):
            around = before._replace(path=before.text or before.path, subject=Subject.VALUE)
            now = (
                by_rule.get((before.key, before.rule))
                or decided.get(before.key)
                or decided.get(around.key)
                or before
            )
            is_won = policy.on_conflict is not OnConflict.RULES and now.kind is Kind.COLLISION
            if is_won and now.ruling is None:
                if before.kind is Kind.COLLISION:
                    is_local = policy.on_conflict is OnConflict.LOCAL
                    found[before.key] = "local" if is_local else "upstream"
            elif now._replace(edits=()) != before._replace(edits=()):
                found[before.key] = "upstream" if now.result == now.upstream else "local"
        return found

    def _lines_at(self, files: Source, decision: Decision) -> MaybeValue | None:
        """The lines of a text that collided, as they are now; None if nothing tells."""
        before, now = (_text_around(source, decision) for source in (self._with_local_wins, files))
        *_, line = decision.path
        if not (isinstance(before, str) and isinstance(now, str) and isinstance(line, int)):
            return None
        number = len(lines_of(decision.local)) if isinstance(decision.local, str) else 0
        lines = lines_now(before, now, line, number)
        return MISSING if lines == "" else lines

    @cached_property
    def _with_local_wins(self) -> Source:
        """The package after the update if the local side wins: so the lines are counted."""
        policy = Policy(on_conflict=OnConflict.LOCAL)
        plan = plan_tree(self.before, self._options._replace(policy=policy))
        return Source(changed_tree(self.before, plan.changes), Stats())

    def _with(self, choices: Choices) -> UpdateOptions:
        policy = replace(self._options.policy, choices=choices)
        return self._options._replace(policy=policy)

    def changes(self, answers: Choices) -> list[FileChange]:
        """What has to change in the package, as it is now, for these answers to stand."""
        others = {key: _other(choice) for key, choice in answers.items()}
        plan = self.plan({key: _without_text(choice) for key, choice in answers.items()})
        without, with_them = (
            changed_tree(self.before, changes)
            for changes in (self.plan(others).changes, plan.changes)
        )
        sides = Sides(without, with_them, self._now)
        merge = merge_trees(sides, policy=Policy(on_conflict=OnConflict.UPSTREAM))
        now, results = Source(self._now, Stats()), {c.path: c.after for c in merge.changes}
        write_manual_values(results, now, plan.decisions, answers)
        changes = (FileChange(path, now.state(path), after) for path, after in results.items())
        return [change for change in changes if change.before != change.after]


def _as_now(decision: Decision, directory: str, standing: Choices) -> Decision:
    """The decision, and what is within it, with the result that the package has."""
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


def _text_around(files: Source, decision: Decision) -> MaybeValue | None:
    """The text that the lines of a decision are in."""
    if decision.text:
        return _value_at(files, decision._replace(path=decision.text, text=None))
    return files.text(decision.new_path or decision.file)


def _key_at(files: Source, decision: Decision) -> MaybeValue | None:
    """Return the current value of a key in a config file; None if the file cannot be read."""
    text = _text_around(files, decision)
    file = parse_config(text, decision.config_format) if isinstance(text, str) else None
    key = tuple(map(str, decision.path[len(decision.text or ()) :]))
    return file.values.get(key, MISSING) if file else None


def _whole_at(files: Source, decision: Decision) -> MaybeValue | None:
    """The side that a whole file, resource or package is as, where one side lacks it; else None."""
    if MISSING not in (decision.local, decision.upstream):
        return None
    path = decision.new_path or decision.file
    is_there = any(each == path or each.startswith(f"{path}/") for each in files.paths)
    if is_there and decision.resource:
        try:
            found = resources_of(files, path)
        except DocumentError:
            return None
        is_there = any(str(each.identity or "") == decision.resource for each in found)
    sides = (decision.local, decision.upstream)
    return next(side for side in sides if isinstance(side, Missing) != is_there)


def _value_at(files: Source, decision: Decision) -> MaybeValue | None:
    """The value at the place of a decision; None if there is none."""
    with suppress(DocumentError):
        for document in resources_of(files, decision.new_path or decision.file):
            if str(document.identity or "") == decision.resource:
                data: Value = document.part.document.data
                path = decision.path
                if decision.text is not None:
                    around = mark_at(data, 0, decision.text)
                    if around is None or not isinstance(around[1], str):
                        return None
                    data, path = Document(around[1]).data, path[len(decision.text) :]
                found = mark_at(data, 0, path)
                return found[1] if found else None
    return None


def _without_text(choice: Choice) -> Choice:
    return choice._replace(text="") if isinstance(choice, FreeValue) else choice


def _other(choice: Choice) -> Literal["upstream", "local"]:
    return "local" if choice == "upstream" else "upstream"
