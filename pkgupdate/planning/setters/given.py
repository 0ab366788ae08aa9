"""Write the setter values that the user gives into the result of a merge.

They come from `--set`, by name, or from an answer about the place of one setter. The merge
substitutes them as it does the team's other values, so no check ever sees upstream's example:

    the merged setters have   the user gives   the config gets   upstream's new field gets
    bucket: example           bucket=logs      bucket: logs      logs
    zone: west (was east)     the answer local zone: east        east

`filled_fields.py` then gives the values to the fields that the merge did not touch.
"""

from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MISSING, NULL, Missing, key_text
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.document.write.edits import FromData, SetValue
from pkgupdate.errors import Location, UsageError
from pkgupdate.field_paths import format_path
from pkgupdate.functions.resources import replace_files
from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Choice, Choices, Decision, DecisionKey, FreeValue, Kind, Rule
from pkgupdate.merge.rules.setter_patterns import substitutable_fields, substitutable_slots
from pkgupdate.merge.rules.setters import GivenValue
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange, PackageMerge
from pkgupdate.package.load.setter_steps import (
    SetterStep,
    parts_with_setters,
    setter_steps,
    values_by_directory,
)
from pkgupdate.package.load.setters import FUNCTION
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import texts_of
from pkgupdate.package.model.step_configs import config_paths, steps_of
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.field_types import type_problem
from pkgupdate.planning.resource_merge import MergeSettings
from pkgupdate.planning.strategies import Strategy
from pkgupdate.planning.trees import changed_paths, changed_tree
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.locked import UNLOCK, is_locked
from pkgupdate.secrets.printable import printable

type SetterId = tuple[str, str]
"""The directory of a package, and the name of one of its setters."""
type _Record = Callable[[str, str], None]
"""Called with the `SetterId` of each setter that has a given value."""


class _Answer(NamedTuple):
    """value: None accepts the merged one. is_question: see `new_setters.py`."""

    value: str | None
    is_question: bool


class GivenSetters:
    """The values for one package's merge.

    by_name: from `--set`. choices: all answers; one about a setter overrides `--set`.
    asks: the user was asked about new and changed setters, so a side is an answer to that.
    now: the package after the update, if that is being repeated.
    """

    def __init__(
        self,
        sides: Sides[Tree],
        by_name: Mapping[str, str],
        choices: Choices,
        *,
        asks: bool,
        now: Tree | None,
    ) -> None:
        self._by_name = by_name
        self._steps = sides.map(lambda tree: setter_steps(texts_of(tree)))
        self._values = self._steps.map(values_by_directory)
        current_steps = setter_steps(texts_of(now)) if now else []
        self._standing = {setter for step in current_steps for setter in step.values.items()}
        self._answers: dict[SetterId, _Answer] = {}
        self._answered_keys: set[DecisionKey] = set()
        self._read_answers(choices, asks=asks)

    def __bool__(self) -> bool:
        return bool(self._by_name or self._answers)

    def _read_answers(self, choices: Choices, *, asks: bool) -> None:
        # A function or a rule may rename the config, so its id is not compared.
        keys = {(key[0], *key[2:]): key for key in choices}
        steps = [*self._steps.upstream, *self._steps.local]
        names = {name for step in steps for name in step.values}
        for step in steps:
            for name in names:
                file, _, path, subject = step.decision_about(name, Rule.SETTER).key
                if key := keys.get((file, path, subject)):
                    self._read_answer((step.directory, name), key, choices[key], asks=asks)

    def _read_answer(
        self, setter: SetterId, key: DecisionKey, choice: Choice, *, asks: bool
    ) -> None:
        original, _, local = self._sides_of(setter)
        is_question = asks and (local is None or original in (None, local))
        if isinstance(choice, FreeValue):
            if isinstance(choice.value, Missing | dict | list):
                return
            value: str | None = "" if choice.value == NULL else key_text(choice.value)
        elif is_question:
            value = None if choice == "upstream" else local
        else:
            return
        self._answers[setter] = _Answer(value, is_question)
        if is_question:  # otherwise the merge settles a collision with it
            self._answered_keys.add(key)

    def _sides_of(self, setter: SetterId) -> Sides[str | None]:
        directory, name = setter
        return self._values.map(lambda side: side.get(directory, {}).get(name))

    def _value_of(self, directory: str, name: str) -> str | None:
        answer = self._answers.get((directory, name))
        return answer.value if answer else self._by_name.get(name)

    def strategy(self, merge: Strategy, record: _Record, *, substitutes: bool) -> Strategy:
        """Wrap a strategy. substitutes: false for a copy that the team keeps unrendered."""

        def merge_with_values(sides: Sides[Tree], settings: MergeSettings) -> PackageMerge:
            choices = settings.policy.choices
            others = {key: choices[key] for key in choices if key not in self._answered_keys}
            settings = settings._replace(policy=replace(settings.policy, choices=others))
            if substitutes:
                settings = settings._replace(given_setters=self._value_of)
            return self._with_configs(merge(sides, settings), sides.local, record)

        return merge_with_values

    def _with_configs(self, merged: PackageMerge, local: Tree, record: _Record) -> PackageMerge:
        before = changed_tree(local, merged.changes)
        after = with_setter_values(before, self._value_of, self._standing)
        changes = {change.path: change for change in merged.changes}
        for path in changed_paths(before, after):
            changes[path] = FileChange(path, *(read_file_state(t, path) for t in (local, after)))
        decisions = merged.decisions
        for step in setter_steps(texts_of(after)):
            for name in step.values:
                if name in self._by_name or (step.directory, name) in self._answers:
                    record(step.directory, name)
                    decisions = self._with_decision(decisions, step, name, after)
        real_changes = [change for change in changes.values() if change.before != change.after]
        return replace(merged, changes=real_changes, decisions=decisions)

    def _with_decision(
        self, decisions: list[Decision], step: SetterStep, name: str, files: Tree
    ) -> list[Decision]:
        answer = self._answers.get((step.directory, name))
        sides = self._sides_of((step.directory, name))
        decision = setter_decision(step, name, sides, files)._replace(rule=Rule.CHOICE)
        if answer and answer.is_question:
            decision = decision._replace(overruled=Rule.SETTER)
        elif answer and any(d.key == decision.key and d.rule is Rule.CHOICE for d in decisions):
            return decisions
        if decision.result == decision.local:
            decision = decision._replace(kind=Kind.KEPT)
        return with_setter_decision(decisions, decision)


def setter_decision(step: SetterStep, name: str, sides: Sides[str | None], files: Tree) -> Decision:
    """Describe a setter of the merged files, given its value in each version."""
    original, upstream, local = (MISSING if value is None else value for value in sides)
    decision = step.decision_about(name, Rule.SETTER)
    decision = decision._replace(original=original, upstream=upstream, local=local)
    return decision._replace(result=step.values[name], is_secret=_fills_secret(step, name, files))


def with_setter_decision(decisions: Iterable[Decision], new: Decision) -> list[Decision]:
    """Put a decision about a setter in the place of the merge's decision about it."""

    def is_replaced(old: Decision) -> bool:
        is_same_field = old.subject is new.subject and old.path[-2:] == new.path[-2:]
        return is_same_field and new.file in (old.file, old.new_path)

    return [*(old for old in decisions if not is_replaced(old)), new]


def _fills_secret(step: SetterStep, name: str, files: Tree) -> bool:
    for path, part in parts_with_setters(texts_of(files)):
        identity = document_identity(part)
        if identity and identity.kind == "Secret" and step.fills(path, part.document):
            fields = substitutable_fields(part.document, {name: ""})
            if any(field.path[0] != "metadata" for field in fields):
                return True
    return False


def with_setter_values(
    files: Tree, value_of: GivenValue, standing: Container[tuple[str, str]] = ()
) -> Tree:
    """Write values into the configs of the setters. Raises UsageError for one that cannot be.

    standing: names with values that the user's files have already. Refusing one of those would
        also refuse the answer that corrects it.
    """
    for step in setter_steps(texts_of(files)):
        given = {name: value_of(step.directory, name) for name in step.values}
        values = {n: new for n, new in given.items() if new is not None and new != step.values[n]}
        if values:
            _require_lists(step, values, files)
            for name, value in values.items():
                if (name, value) not in standing:
                    _require_field_types(step, name, value, files)
            files = replace_files(files, {step.file: _edited_config(step, values, files)})
    return files


def _edited_config(step: SetterStep, values: Mapping[str, str], files: Tree) -> bytes:
    text = decode_lenient(files.read(step.file))
    if is_encrypted(text):
        raise encrypted_file_error(step.file)
    stream = Stream(text, name=step.file)
    document = stream.parts[step.number].document
    setters = _map_of_setters(document, step)
    if setters is None or any(setters.index(name) < 0 for name in values):
        raise UsageError(
            "usage",
            "the setters come from a YAML alias or merge key, so they cannot be set one by one",
            where=Location(step.file),
            hint="edit the value in that file",
        )
    edits = [SetValue(setters, setters.index(n), FromData(value)) for n, value in values.items()]
    return stream.render({step.number: apply_edits(document, edits)}).encode()


def _map_of_setters(document: Document, step: SetterStep) -> nodes.Mapping | None:
    node: nodes.Node | None = document.root
    for key in step.path:
        if isinstance(node, nodes.Sequence):
            node = node.entries[step.step.position].value
        else:
            node = node.get(str(key)) if isinstance(node, nodes.Mapping) else None
    return node if isinstance(node, nodes.Mapping) else None


def _require_lists(step: SetterStep, values: Mapping[str, str], files: Tree) -> None:
    for path, part in parts_with_setters(texts_of(files)):
        if not step.fills(path, part.document):
            continue
        for name, value in values.items():
            for slot, written, _ in substitutable_slots(part.document, {name: value}):
                if isinstance(written, Missing) and isinstance(slot.node.data, list):
                    raise UsageError(
                        "usage",
                        printable(f"the setter {name} needs a list"),
                        where=Location(path),
                        hint=printable(f"write its items in brackets: --set '{name}=[a, b]'"),
                    )


def _require_field_types(step: SetterStep, name: str, value: str, files: Tree) -> None:
    for path, part in parts_with_setters(texts_of(files)):
        if not step.fills(path, part.document):
            continue
        resource = str(document_identity(part) or "")
        # The merge may have substituted the value already, so the field's own text shows no type.
        earlier = substitutable_slots(part.document, {name: step.values[name]})
        given = substitutable_slots(part.document, {name: value})
        fields = substitutable_fields(part.document, {name: value})
        for field, (_, old, _), (_, new, _) in zip(fields, earlier, given, strict=True):
            # Upstream's example may be a word such as PORT, in a field that needs a number.
            may_replace_placeholder = isinstance(old, str | list) and not isinstance(new, str)
            if may_replace_placeholder or MISSING in (old, new):
                continue
            if problem := type_problem(new, [old], resource, field.path):
                raise UsageError(
                    "usage",
                    printable(
                        f"the value of the setter {name} does not fit {format_path(field.path)}"
                    ),
                    where=Location(path),
                    why=printable(problem),
                    hint="give the setter a different value",
                )


def encrypted_file_error(path: str, hint: str = "make that change with `sops edit`") -> UsageError:
    """Refuse to put plain text into an encrypted file, which would no longer decrypt."""
    what = "a setter's value cannot be written into an encrypted file"
    return UsageError("usage", what, where=Location(path), hint=hint)


def require_known_names(names: Iterable[str], files: Tree) -> Sequence[SetterStep]:
    """Return the steps with setters. Raises UsageError if none of them has one of the names."""
    steps = setter_steps(texts_of(files))
    known = sorted({name for step in steps for name in step.values})
    unknown = sorted(set(names).difference(known))
    if not unknown:
        return steps
    if locked := _locked_configs(files):
        raise encrypted_file_error(locked[0], UNLOCK)
    why, hint = f"the setters are: {', '.join(known)}", "correct the name after --set"
    if not known:
        why = "the package has no `apply-setters` step with values"
        hint = "write Helm values into a file, and pass it with --values FILE"
    what = f"there is no setter {', '.join(unknown)}"
    raise UsageError("usage", printable(what), why=printable(why), hint=hint)


def _locked_configs(files: Tree) -> list[str]:
    texts = texts_of(files)
    steps = (step for path in filter(is_kptfile, files.entries) for step in steps_of(texts, path))
    paths = config_paths((step for step in steps if step.name == FUNCTION), texts)
    return sorted(p for p in paths & files.entries.keys() if is_locked(p, files.read(p)))
