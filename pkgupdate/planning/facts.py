"""Declare the fields of a record, and combine the records of a walk's steps."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple, get_args, get_type_hints


class Step[T](NamedTuple):
    """A value in one step. is_written: false if the step was refused, or had no effect."""

    value: T
    is_written: bool


class Fact(NamedTuple):
    """How a field behaves. Every field of a record is `Annotated` with one.

    combine: returns the value of a walk, given that of each step.
    key: its name in the JSON report, whose schema must list it. Without one, only a stored plan
        has it, under the field's name, which then must never change.
    is_stored: false if `apply` finds it again by other means.
    """

    combine: Callable[[Sequence[Step[Any]]], object]
    key: str = ""
    is_stored: bool = True


def facts_of(record_type: type) -> Mapping[str, tuple[Any, Fact]]:
    """Return the type and the `Fact` of each field."""
    return _facts_of(record_type)  # mypy does not take a generic class as a cache key


@cache
def _facts_of(record_type: type) -> Mapping[str, tuple[Any, Fact]]:
    hints = get_type_hints(record_type, include_extras=True)
    for name, hint in hints.items():
        if not any(isinstance(argument, Fact) for argument in get_args(hint)):
            raise TypeError(f"{record_type.__name__}.{name} must be annotated with a Fact")
    return {name: get_args(hint) for name, hint in hints.items()}


def combine_steps[T](record_type: type[T], steps: Sequence[Step[T]]) -> T:
    """Return the record of a walk, given those of its steps, oldest first."""
    values = {}
    for name, (_, fact) in facts_of(record_type).items():
        by_step = [Step(getattr(record, name), is_written) for record, is_written in steps]
        values[name] = fact.combine(by_step)
    return record_type(**values)


def written[T](steps: Iterable[Step[T]]) -> list[T]:
    """Return the values of the steps that changed the package."""
    return [step.value for step in steps if step.is_written]


def first[T](steps: Sequence[Step[T]]) -> T:
    """Combine a fact about the state before the update."""
    return steps[0].value


def last[T](steps: Sequence[Step[T]]) -> T:
    """Combine a fact about the state after the update."""
    return (written(steps) or [first(steps)])[-1]


def union[T](steps: Sequence[Step[Iterable[T]]]) -> tuple[T, ...]:
    """Combine what the written steps found, without repetition."""
    return tuple(dict.fromkeys(item for items in written(steps) for item in items))


def union_with_unwritten[T](steps: Sequence[Step[Iterable[T]]]) -> tuple[T, ...]:
    """Like `union`, for a fact that may explain why a step was not written."""
    return tuple(dict.fromkeys(item for step in steps for item in step.value))
