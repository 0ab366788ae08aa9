"""Decide whether a job runs for an event, by its `rules` or its `only` and `except`.

Much depends on what we cannot know, such as the project's variables, so the answer may be "maybe".
Sources: lib/gitlab/ci/build/rules.rb, build/policy/refs.rb and config/entry/processable.rb.
"""

import re
from collections.abc import Iterable, Mapping
from enum import IntEnum
from typing import Any, Final, NamedTuple

from pkgupdate.onboarding.gitlab.pipeline import Pipeline
from pkgupdate.util.regex import regex


class Answer(IntEnum):
    """In this order, `min` is "and" and `max` is "or"."""

    NO = 0
    MAYBE = 1
    YES = 2

    @classmethod
    def of(cls, is_true: object) -> Answer:
        """Convert a certain answer."""
        return cls.YES if is_true else cls.NO

    def negated(self) -> Answer:
        """Return the opposite. That of "maybe" is "maybe"."""
        return Answer(Answer.YES - self)


class _Unknown(NamedTuple):
    """A variable that is set, to a value that we do not know."""

    is_not: str | None = None


class Event(NamedTuple):
    """What starts a pipeline. keywords: those of `only` that match. variables: None is unset."""

    keywords: tuple[str, ...]
    variables: Mapping[str, str | _Unknown | None]


class Events(NamedTuple):
    """The events for which our jobs may start a pipeline."""

    branch_push: Event
    merge_request: Event
    default_branch_push: Event
    schedule: Event
    request_from_default_branch: Event


_OF_MERGE_REQUEST: Final = tuple(
    f"CI_MERGE_REQUEST_{name}"
    for name in ("ID", "IID", "SOURCE_BRANCH_NAME", "TARGET_BRANCH_NAME", "EVENT_TYPE")
)
_TOKEN: Final = regex(
    r"""\s*(\$\{?\w+\}?|"[^"]*"|'[^']*'|/(?:\\.|[^/\\])*/\w*|null|[=!][=~]|&&|\|\||[()!])"""
)
_MAX_EXPRESSION: Final = 2_000
_PLAIN_PATTERN: Final = regex(r"/([\w^$|()/\\.-]*)/(i?)")
"""Without repetition, a pattern means the same to Python as to RE2, and cannot be slow."""
_REF_KEYWORDS: Final = (
    *("branches", "tags", "merge_requests", "schedules", "pushes", "api", "web", "triggers"),
    *("pipelines", "chat", "external", "external_pull_requests"),
)
_PLURALS: Final = {"merge_request": "merge_requests", "schedule": "schedules", "push": "pushes"}
"""GitLab also accepts a pipeline's source in the singular, which its manual does not say."""


def events_of(default_branch: str) -> Events:
    """Describe the events. The branch that is pushed has an open merge request, as ours do."""
    other = _Unknown(is_not=default_branch)

    def event(source: str, keywords: tuple[str, ...], ref: str | _Unknown) -> Event:
        is_request = source == "merge_request_event"
        variables: dict[str, str | _Unknown | None] = {
            "CI_PIPELINE_SOURCE": source,
            "CI_DEFAULT_BRANCH": default_branch,
            "CI_COMMIT_TAG": None,
            "CI_EXTERNAL_PULL_REQUEST_IID": None,
            "CI_COMMIT_REF_NAME": ref,
            "CI_COMMIT_BRANCH": None if is_request else ref,
            "CI_OPEN_MERGE_REQUESTS": _Unknown() if is_request or ref is other else None,
            **dict.fromkeys(_OF_MERGE_REQUEST, _Unknown() if is_request else None),
        }
        return Event(keywords, variables)

    return Events(
        event("push", ("branches", "pushes"), other),
        event("merge_request_event", ("merge_requests",), other),
        event("push", ("branches", "pushes"), default_branch),
        event("schedule", ("branches", "schedules"), default_branch),
        event("merge_request_event", ("merge_requests",), default_branch),
    )


def allows_pipeline(pipeline: Pipeline, event: Event) -> Answer:
    """Evaluate the `workflow` rules."""
    rules = pipeline.workflow_rules
    return _by_rules(rules, event) if rules else Answer.YES


def includes_job(pipeline: Pipeline, job: Mapping[str, Any], event: Event) -> Answer:
    """Return whether a pipeline for the event, if there is one, has a job."""
    if job.get("rules") is not None:
        return _by_rules(pipeline.flattened(job["rules"]), event)
    only, excluded = job.get("only"), job.get("except")
    default = {} if only is None and pipeline.workflow_rules else {"refs": ["branches", "tags"]}
    required = _by_policy(pipeline, default | _as_policy(only), event)
    excluding = _by_policy(pipeline, _as_policy(excluded), event)
    return min([*required, max(excluding, default=Answer.NO).negated()])


def _by_rules(rules: Iterable[Any], event: Event) -> Answer:
    """The first rule that matches decides, and without one the answer is no."""
    outcomes = set()
    for rule in rules:
        if not isinstance(rule, dict):
            return Answer.MAYBE
        matches = evaluate(rule["if"], event) if "if" in rule else Answer.YES
        if "changes" in rule or "exists" in rule:
            matches = min(matches, Answer.MAYBE)
        if matches is not Answer.NO:
            when = str(rule.get("when"))
            outcomes.add(Answer.MAYBE if "$" in when else Answer.of(when != "never"))
        if matches is Answer.YES:
            break
    else:
        outcomes.add(Answer.NO)
    return outcomes.pop() if len(outcomes) == 1 else Answer.MAYBE


def _as_policy(value: Any) -> dict[str, Any]:
    if value is None:
        return {}
    return value if isinstance(value, dict) else {"refs": value}


def _by_policy(pipeline: Pipeline, policy: Mapping[str, Any], event: Event) -> list[Answer]:
    tests = {"refs": _matches_ref, "variables": evaluate}
    return [
        max((tests[key](item, event) for item in pipeline.flattened(items)), default=Answer.NO)
        if key in tests
        else Answer.MAYBE
        for key, items in policy.items()
    ]


def _matches_ref(pattern: Any, event: Event) -> Answer:
    name, _, project = str(pattern).partition("@")
    branch = event.variables["CI_COMMIT_BRANCH"]
    keyword = _PLURALS.get(name, name)
    if keyword in _REF_KEYWORDS:
        matches = Answer.of(keyword in event.keywords)
    elif "$" in name.rstrip("$/") and not name.startswith("/"):
        matches = Answer.MAYBE
    elif branch is None:
        matches = Answer.NO
    else:
        matches = _matches(branch, name) if name.startswith("/") else _equals(branch, name)
    return min(matches, Answer.MAYBE) if project else matches


def evaluate(expression: Any, event: Event) -> Answer:
    """Evaluate the expression of an `if`. One that we cannot read gives "maybe"."""
    text = str(expression).strip()
    if len(text) > _MAX_EXPRESSION or _TOKEN.sub("", text):
        return Answer.MAYBE
    tokens = _TOKEN.findall(text)[::-1]
    try:
        answer = _any_of(tokens, event)
    except IndexError, RecursionError:
        return Answer.MAYBE
    return Answer.MAYBE if tokens else answer


def _any_of(tokens: list[str], event: Event) -> Answer:
    """Read terms from the end of the list. `&&` binds more tightly than `||`."""
    alternatives = [_term(tokens, event)]
    while tokens and tokens[-1] in ("&&", "||"):
        operator, term = tokens.pop(), _term(tokens, event)
        alternatives.append(min(alternatives.pop(), term) if operator == "&&" else term)
    return max(alternatives)


def _term(tokens: list[str], event: Event) -> Answer:
    left = tokens.pop()
    if left == "!":
        return _term(tokens, event).negated()
    if left == "(":
        answer = _any_of(tokens, event)
        return answer if tokens.pop() == ")" else Answer.MAYBE
    if not tokens or tokens[-1] not in ("==", "!=", "=~", "!~"):
        return Answer.of(_value(left, event)) if _is_known(left, event) else Answer.MAYBE
    operator, right = tokens.pop(), tokens.pop()
    if not (_is_known(left, event) and _is_known(right, event)):
        return Answer.MAYBE
    if operator.endswith("~"):
        answer = _matches(_value(left, event), right)
    else:
        answer = _equals(_value(left, event), _value(right, event))
    return answer.negated() if operator.startswith("!") else answer


def _is_known(token: str, event: Event) -> bool:
    """A project's settings may override any variable of the file, and an input may be anything."""
    return token.strip("${}") in event.variables if token[0] == "$" else "$[[" not in token


def _value(token: str, event: Event) -> str | _Unknown | None:
    if token[0] == "$":
        return event.variables[token.strip("${}")]
    return None if token == "null" else token[1:-1]


def _equals(left: str | _Unknown | None, right: str | _Unknown | None) -> Answer:
    for unknown, other in ((left, right), (right, left)):
        if isinstance(unknown, _Unknown):
            return Answer.NO if other in (None, "", unknown.is_not) else Answer.MAYBE
    return Answer.of(left == right)


def _matches(value: str | _Unknown | None, literal: str) -> Answer:
    pattern = _PLAIN_PATTERN.fullmatch(literal)
    if isinstance(value, _Unknown) or pattern is None:
        return Answer.MAYBE
    try:
        return Answer.of(re.search(pattern[1], value or "", re.IGNORECASE if pattern[2] else 0))
    except re.error:
        return Answer.MAYBE
