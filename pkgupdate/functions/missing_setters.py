"""Find the value of a setter that a pattern uses, but that its `apply-setters` step lacks.

The real function takes it from the field's text, split greedily. That can garble a name, even if no
setter changed. A step has only `registry: reg.example`, and the pattern is `${registry}/${image}`:

    the field has               what else is known                       `image` is
    anything                    another step gives it `image: web:2`     web:2
    old.example/web:1           nothing; the text splits in one way      web:1
    reg.example/staging/web:1   `registry` was `reg.example/staging`     web:1
    reg.example/staging/web:1   `registry` has not changed               staging/web:1
    a/b/web:1                   `registry` changed, but was never `a/b`  web:1, with a warning
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Final, NamedTuple

from pkgupdate.document.stream import shared_stream
from pkgupdate.errors import DocumentError
from pkgupdate.functions.resources import FileResource
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.merge.rules.setter_patterns import (
    SetterField,
    Supplied,
    fields_with_setters,
    setter_names,
    splits_of_text,
    substitutable_fields,
)
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.sources import PackageTexts
from pkgupdate.package.model.step_configs import config_values, steps_of

_HINT: Final = "Check the value, and give every setter of the pattern a value in the step's config."
_Values = Mapping[str, str]


class SetterContext(NamedTuple):
    """What else is known of a package. Both are read only for an ambiguous text.

    earlier: its versions, newest first. parents: the setters of the packages around it.
    """

    earlier: Callable[[], Iterable[PackageTexts]] = tuple
    parents: Callable[[], Mapping[str, str]] = dict


NO_CONTEXT: Final = SetterContext()


class _Reading(NamedTuple):
    """A field's text in an earlier version, and the missing values with that version's setters."""

    text: str
    values: _Values


class MissingSetters:
    """Completes the patterns of one step.

    setter_steps: returns all `apply-setters` steps of the render in order, with their values.
    """

    def __init__(
        self,
        step: PipelineStep,
        values: _Values,
        setter_steps: Callable[[], Iterable[tuple[PipelineStep, _Values]]],
        context: SetterContext,
    ) -> None:
        self._step, self._values = step, values
        self._setter_steps, self._context = setter_steps, context
        self.warnings: list[MergeWarning] = []

    def supplied_for(self, item: FileResource) -> Supplied:
        """Return the missing values that are known for the fields of a resource."""
        supplied = {}
        for field in substitutable_fields(item.document, self._values):
            text = field.slot.node.data
            missing = set(setter_names(field.pattern)) - self._values.keys()
            if not missing or not isinstance(text, str):
                continue
            if values := self._missing_values(item, field, text, missing):
                supplied[field.pattern, text] = values
        return supplied

    def _missing_values(
        self, item: FileResource, field: SetterField, text: str, missing: set[str]
    ) -> _Values | None:
        by_steps = _only(missing, self._values_of_other_steps(item))
        if by_steps.keys() == missing:
            return by_steps
        choices = _distinct(splits_of_text(field.pattern, text, {}), missing)
        if len(choices) < 2:
            return None
        for given in (by_steps, self._parents):
            agreeing = [c for c in choices if _only(missing, given).items() <= c.items()]
            if len(agreeing) == 1:
                return agreeing[0]
        readings = [r for r in self._readings(item, field.pattern, missing) if r.values in choices]
        # The first version that had this text shows which values wrote it.
        if same_text := [reading for reading in readings if reading.text == text]:
            return same_text[-1].values
        if len(_distinct((r.values for r in readings), missing)) == 1:
            return readings[0].values
        if self._may_predate_values(field.pattern, text):
            self.warnings.append(_ambiguity_warning(item, field, missing))
        return None

    def _values_of_other_steps(self, item: FileResource) -> _Values:
        """The last step that writes a setter decides its value."""
        values: dict[str, str] = {}
        for step, given in self._others:
            is_other = (step.kptfile, step.position) != (self._step.kptfile, self._step.position)
            if is_other and step.surely_selects(item.path, item.read()):
                values |= given
        return values

    def _readings(self, item: FileResource, pattern: str, missing: set[str]) -> Iterator[_Reading]:
        for files, values in self._earlier:
            own = _only(set(setter_names(pattern)) - missing, values)
            for text in _texts_with_pattern(files, item.path, pattern):
                splits = _distinct(splits_of_text(pattern, text, own), missing)
                if len(splits) == 1:
                    yield _Reading(text, splits[0])

    def _may_predate_values(self, pattern: str, text: str) -> bool:
        """Return whether the pattern's setters may have had other values when it got the text."""
        names = set(setter_names(pattern)) & self._values.keys()
        now = _only(names, self._values)
        has_changed = [_only(names, values) != now for _, values in self._earlier]
        has_values = any(splits_of_text(pattern, text, now))
        return any(has_changed[:1] if has_values else has_changed)

    @cached_property
    def _others(self) -> Sequence[tuple[PipelineStep, _Values]]:
        return list(self._setter_steps())

    @cached_property
    def _parents(self) -> _Values:
        return self._context.parents()

    @cached_property
    def _earlier(self) -> Sequence[tuple[PackageTexts, _Values]]:
        """The versions that have setters in this step's Kptfile, with those."""
        versions = []
        for files in self._context.earlier():
            values: dict[str, str] = {}
            for step in steps_of(files, self._step.kptfile):
                if step.name == self._step.name:
                    values |= config_values(step, files)
            if values:
                versions.append((files, values))
        return versions


def _only(names: set[str], values: _Values) -> _Values:
    return {name: value for name, value in values.items() if name in names}


def _distinct(splits: Iterable[_Values], missing: set[str]) -> list[_Values]:
    """Return the different values that some splits give the missing setters."""
    choices = (_only(missing, split) for split in splits)
    return list({frozenset(choice.items()): choice for choice in choices}.values())


def _texts_with_pattern(files: PackageTexts, path: str, pattern: str) -> Iterator[str]:
    with suppress(DocumentError):
        for part in shared_stream(files.text(path) or "", path).parts:
            for field in fields_with_setters(part.document):
                if field.pattern == pattern and isinstance(text := field.slot.node.data, str):
                    yield text


def _ambiguity_warning(item: FileResource, field: SetterField, missing: set[str]) -> MergeWarning:
    names = ", ".join(f"`{name}`" for name in sorted(missing))
    message = f"a setter of this field changed, and it is unclear which part of its text is {names}"
    return MergeWarning("render-differs", item.path, str(item.identity), field.path, message, _HINT)
