"""Conditions of policy rules, written in CEL, the language of Kubernetes' admission policies.

An expression can access only the variables in `NAMES`: no files, no network, no environment. CEL
has no unbounded loops, and the library bounds the work of one evaluation.
"""

import re
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from functools import cache
from typing import Any, Final

from pkgupdate.document.values import Missing, to_plain
from pkgupdate.errors import Location, PolicyError, install_hint
from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Then
from pkgupdate.merge.origin import Origin, ValueSource
from pkgupdate.merge.policy_rules import Asked, ConditionFailed, PolicyRule
from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.table import did_you_mean
from pkgupdate.util.regex import regex

_TEXT: Final = "string"
_ANY: Final = "any"
_MAP: Final = "map"
_TIME: Final = "time"
NAMES: Final[Mapping[str, str]] = {
    "resource.group": _TEXT,
    "resource.kind": _TEXT,
    "resource.namespace": _TEXT,
    "resource.name": _TEXT,
    "resource.file": _TEXT,
    "resource.labels": _MAP,
    "path": _TEXT,
    "original": _ANY,
    "upstream": _ANY,
    "local": _ANY,
    "rule": _TEXT,
    "source": _TEXT,
    "author": _TEXT,
    "time": _TIME,
    "commit.subject": _TEXT,
    "ref": _TEXT,
}
"""The variables available to an expression, with their types."""
_HISTORY_VARIABLE: Final = regex(r"\b(?:source|author|time|commit|ref)\b")
_FUNCTIONS: Final = (
    *("startsWith", "endsWith", "contains", "matches"),
    *("size", "has", "exists", "all"),
)
_COMPILE_ERROR: Final = regex(r"<input>:(\d+):(\d+): (.*?)(?: \(in container ''\))?$", re.MULTILINE)
_SAFE_ERROR: Final = regex(
    r"""(?:Key not found in map|No matching overloads found) ?:(?: "[\w./-]*"| [\w().,]+)"""
)
"""Evaluation errors that are safe to show because they contain no field values."""
_NO_ORIGIN: Final = Origin(ValueSource.UNCOMMITTED)._replace(time="1970-01-01T00:00:00+00:00")


def compile_policy_rule(
    text: str, then: Then, name: str, where: Location | None = None
) -> PolicyRule:
    """Compile a policy rule with a CEL condition.

    Raises PolicyError `bad-condition` for a syntax error, an unknown name or a non-boolean result,
    and `rules-unavailable` if the CEL library is missing.
    """
    holds = _compile_predicate(text, where, tuple(NAMES))
    asks_history = _HISTORY_VARIABLE.search(text) is not None
    return PolicyRule(
        name, lambda asked: holds(lambda: _condition_variables(asked)), then, asks_history
    )


def resource_condition(text: str) -> Callable[[Mapping[str, Any]], bool]:
    """Compile a filter over the `resource.*` variables, which it takes without that prefix.

    Both compiling and evaluating raise PolicyError `bad-condition`.
    """
    holds = _compile_predicate(
        text, None, tuple(name for name in NAMES if name.startswith("resource."))
    )

    def matches_resource(resource: Mapping[str, Any]) -> bool:
        try:
            return holds(lambda: {f"resource.{name}": value for name, value in resource.items()})
        except ConditionFailed as error:
            where = Location(resource["file"], resource=f"{resource['kind']}/{resource['name']}")
            hint = "check that a label exists: 'app' in resource.labels && ..."
            raise _bad_condition_error(text, where, str(error), hint) from error

    return matches_resource


def _compile_predicate(
    text: str, where: Location | None, names: tuple[str, ...]
) -> Callable[[Callable[[], Mapping[str, Any]]], bool]:
    """Compile a boolean expression. Failing to gather or evaluate facts raises ConditionFailed."""
    expression = _compile_expression(text, where, names)
    from cel_expr_python import cel

    if expression.return_type() not in (cel.Type.BOOL, cel.Type.DYN):
        raise _bad_condition_error(
            text, where, "it does not return a boolean", "use a comparison: ==, !=, <, in"
        )

    def evaluate(facts: Callable[[], Mapping[str, Any]]) -> bool:
        try:
            result = expression.eval(data=facts())
        except Exception as error:  # the library defines no exception types
            raise ConditionFailed("it cannot be evaluated") from error
        if result.type() == cel.Type.BOOL:
            return bool(result.value())
        found = _SAFE_ERROR.search(str(result.value()))
        raise ConditionFailed(printable(found[0]) if found else "it returned no boolean")

    return evaluate


def _compile_expression(text: str, where: Location | None, names: tuple[str, ...]) -> Any:
    try:
        return _cel_environment(names).compile(text)
    except RuntimeError as error:
        found = _COMPILE_ERROR.search(str(error))
        line, column, why = found.groups() if found else ("1", "1", "invalid syntax")
        at = f"line {line}, character {column}" if line != "1" else f"character {column}"
        name = re.search(r"undeclared reference to '([\w.]+)'", why)
        hint = "write it in CEL: resource.kind == 'Service' && resource.name != 'web'"
        if name:
            why = f"there is no {name[1]!r}"
            hint = did_you_mean(name[1], (*names, *_FUNCTIONS)) or f"known: {', '.join(names)}"
        raise _bad_condition_error(text, where, f"{why}, at {at}", hint) from error


@cache
def _cel_environment(names: tuple[str, ...]) -> Any:
    try:
        from cel_expr_python import cel
    except ImportError as error:
        raise PolicyError(
            "rules-unavailable",
            "conditions need a library that is not installed",
            why=str(error),
            hint=install_hint("cel-expr-python"),
        ) from error
    text = cel.Type.STRING
    types = {
        _TEXT: text,
        _ANY: cel.Type.DYN,
        _TIME: cel.Type.TIMESTAMP,
        _MAP: cel.Type.Map(text, text),
    }
    return cel.NewEnv(variables={name: types[NAMES[name]] for name in names})


def _bad_condition_error(text: str, where: Location | None, why: str, hint: str) -> PolicyError:
    return PolicyError(
        "bad-condition",
        f"cannot read the condition {printable(text)}",
        where=where,
        why=printable(why),
        hint=printable(hint),
    )


def _condition_variables(asked: Asked) -> dict[str, Any]:
    """Return the values of the variables in `NAMES`."""
    origin = asked.origin or _NO_ORIGIN
    *group, kind, namespace, name = parse_resource_id(asked.place.resource)
    original, upstream, local = (
        None if isinstance(value, Missing) else to_plain(value) for value in asked.values
    )
    return {
        "resource.group": "".join(group),
        "resource.kind": kind,
        "resource.namespace": namespace,
        "resource.name": name,
        "resource.file": asked.place.file,
        "resource.labels": dict(asked.place.labels),
        "path": format_path(asked.path),
        "original": original,
        "upstream": upstream,
        "local": local,
        "rule": asked.rule,
        "source": origin.source.value if asked.origin else "",
        "author": f"{origin.author} <{origin.email}>" if origin.author else "",
        "time": datetime.fromisoformat(origin.time) if origin.time else datetime.now(UTC),
        "commit.subject": origin.subject,
        "ref": origin.ref,
    }
