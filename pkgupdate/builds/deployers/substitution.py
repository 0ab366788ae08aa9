"""Warn of text that an update newly hands to Flux's `postBuild`. No variable's value is read.

    the update brings                                       result
    another use of a name that is not defined               a warning, even with a default
    the package's first use of a name from a Secret         a warning
    text that does not parse, or `$$` without a `{`         a warning
    any other name, or a resource that disables this        nothing

Uses are counted over the whole build, so that a renamed resource and older uses stay quiet.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from enum import Enum
from functools import cached_property
from typing import Final, NamedTuple

from pkgupdate.builds.comparison import BuildComparison
from pkgupdate.builds.deployers.envsubst import Use, UseKind, find_uses
from pkgupdate.builds.deployers.flux_uses import (
    CHECK,
    annotation_for,
    counts_by_field,
    names_in,
    needs_substitution,
    quote,
    uses_in,
)
from pkgupdate.builds.post_build import Variables
from pkgupdate.builds.targets import Target
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.field_paths import Path
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.references.index import Manifest
from pkgupdate.util.listing import abbreviate_names

_MAX_QUOTED: Final = 5
_NOT_DEFINED: Final = "since `postBuild` does not define it"
_NOT_FOUND: Final = "unless it is in a `substituteFrom` object that cannot be read here"
_HIDDEN: Final = "a part of this value"


class _Harm(Enum):
    """What Flux does, in the words of the warning."""

    UNDEFINED = "fails on {}, or empties it, {why}"
    DEFAULTED = "replaces {} by its default, {why}"
    SECRET = "writes a Secret's value into {}"
    INVALID = "fails, since it cannot parse {}"
    DOLLARS = "turns {} into `$`"


class _Problem(NamedTuple):
    harm: _Harm
    use: Use


def substitution_warnings(
    target: Target, build: BuildComparison, is_in_package: Callable[[str], bool]
) -> Iterator[MergeWarning]:
    """Yield a warning for each field with a new problem, in any cluster that runs the build."""
    old, new = target.before.deployer.post_build, target.after.deployer.post_build
    if new is None:
        return
    uses = (use for resource in build.after.built for use in uses_in(resource))
    # The definitions take a search of the whole repository.
    has_variables = any(use.is_variable for use in uses)
    for cluster in new.clusters:
        after = new.variables(cluster) if has_variables else Variables()
        before = old.variables(cluster) if has_variables and old else after
        yield from _Comparison(target, build, before, after, is_in_package).warnings()


def _problems(resources: Iterable[Manifest], defined: Set[str]) -> Counter[_Problem]:
    problems: Counter[_Problem] = Counter()
    for use in (use for resource in resources for use in uses_in(resource)):
        if use.kind is UseKind.INVALID:
            problems[_Problem(_Harm.INVALID, use)] += 1
        elif use.kind is UseKind.DOLLARS:
            problems[_Problem(_Harm.DOLLARS, use)] += 1
        elif use.text not in defined:
            # Every use counts here, so that adding a default to an older one stays quiet.
            problems[_Problem(_Harm.DEFAULTED, use._replace(kind=UseKind.OPTIONAL))] += 1
            if use.kind is UseKind.REQUIRED:
                problems[_Problem(_Harm.UNDEFINED, use)] += 1
    return problems


class _Comparison:
    """One build in one cluster, whose variables the update may change too."""

    def __init__(
        self,
        target: Target,
        build: BuildComparison,
        before: Variables,
        after: Variables,
        is_in_package: Callable[[str], bool],
    ) -> None:
        self._target, self._build, self._is_in_package = target, build, is_in_package
        used = names_in(build.before.built)
        self._before, self._after = before.assuming(used), after.assuming(used)

    def warnings(self) -> Iterator[MergeWarning]:
        build = self._build
        new_in_build = self._new_problems(build.before.built, build.after.built)
        for resource in filter(uses_in, build.after.built):
            previous = build.previous_resources.get(resource)
            earlier = [previous] if previous else []
            problems = self._new_problems(earlier, [resource]) & new_in_build
            problems |= self._first_secret_uses(earlier, resource)
            yield from self._warnings_by_field(previous, resource, problems)

    def _new_problems(self, before: Sequence[Manifest], after: Sequence[Manifest]) -> set[_Problem]:
        return set(_problems(after, self._after.names) - _problems(before, self._before.names))

    def _first_secret_uses(self, earlier: Sequence[Manifest], resource: Manifest) -> set[_Problem]:
        new = (names_in([resource]) - names_in(earlier)) & self._after.secret_names
        first = new - self._names_in_package if new else new
        return {_Problem(_Harm.SECRET, Use(UseKind.REQUIRED, name)) for name in first}

    @cached_property
    def _names_in_package(self) -> set[str]:
        """The names that the package used itself, and not through an overlay or in a comment."""
        written: set[str] = set()
        for path, file in self._target.before.files.items():
            if self._is_in_package(path):
                written.update(use.text for use in find_uses(decode_lenient(file.content)))
        return written & names_in(self._build.before.built)

    def _warnings_by_field(
        self, previous: Manifest | None, resource: Manifest, problems: Set[_Problem]
    ) -> Iterator[MergeWarning]:
        required = {problem.use.text for problem in problems if problem.harm is _Harm.UNDEFINED}
        by_field: dict[Path, dict[_Harm, list[str]]] = defaultdict(lambda: defaultdict(list))
        for harm, use in sorted(
            problems, key=lambda problem: (problem.harm.name, problem.use.text)
        ):
            if harm is not _Harm.DEFAULTED or use.text not in required:
                for path in _fields_that_gained(previous, resource, use):
                    by_field[path][harm].append(quote(resource, path, use) or _HIDDEN)
        why = _NOT_FOUND if self._after.elsewhere else _NOT_DEFINED
        source = self._build.after.files.find_source_resource(resource) or resource
        wanted = self._after.names - {problem.use.text for problem in problems}
        hint = _hint(resource, wanted)
        for path, quotes in by_field.items():
            effects = (harm.value.format(_listed(texts), why=why) for harm, texts in quotes.items())
            brief = f"Flux {'; it '.join(effects)}"
            message = f"in the build of {self._build.name}, {brief}"
            yield MergeWarning(CHECK, source.file, source.id, path, message, hint, brief=brief)


def _hint(resource: Manifest, defined: Set[str]) -> str:
    if needs_substitution(resource, defined):
        escape = "write `$${NAME}` for `${NAME}` and `$$$$` for `$$`"
        remedy = f"{escape}, since the resource also uses defined variables"
    else:
        remedy = f"annotate the resource with {annotation_for([resource])}"
    otherwise = "If Flux should substitute it, define the variable in `postBuild`."
    return f"To keep the text, {remedy}. {otherwise}"


def _listed(quotes: Sequence[str]) -> str:
    return abbreviate_names(list(dict.fromkeys(quotes)), most=_MAX_QUOTED)


def _fields_that_gained(previous: Manifest | None, resource: Manifest, use: Use) -> list[Path]:
    """A use in a key has no field, and belongs to the whole resource."""
    old_counts = counts_by_field(previous, use) if previous else Counter()
    counts = counts_by_field(resource, use)
    return list(counts - old_counts or counts) or [()]
