"""Resolve a location in a package from policy syntax or from its name in a report."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from difflib import get_close_matches
from pathlib import Path
from typing import Final, NamedTuple

from pkgupdate.document.config_files import config_format_by_name
from pkgupdate.document.config_files.parse import parse_config
from pkgupdate.document.values import NULL, Value, key_text
from pkgupdate.errors import DocumentError, UsageError
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.function_identity import choose_function_merge_key
from pkgupdate.kptfile.function_identity import function_short_name as function_name
from pkgupdate.kptfile.functions import FUNCTION_LISTS
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.match.item_names import (
    KeyOf,
    item_keys,
    item_names,
    item_path_segments,
    key_by_identity,
    keys_of_all_items,
    scalar_fields_key,
)
from pkgupdate.merge.policy import Target
from pkgupdate.merge.policy import short_name as in_short
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import Stats
from pkgupdate.package.load.crds import PackageSchemas
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.load.templates import LocalVersion
from pkgupdate.package.model.file_types import Route
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.tree import DiskTree, FileKind, Tree
from pkgupdate.paths import Path as FieldPath
from pkgupdate.paths import Wildcard, format_path, matches_path, parse_pattern, positional_segments
from pkgupdate.planning.packages import convert_read_errors, find_updatable_packages
from pkgupdate.printable import printable
from pkgupdate.report.brief import kind_and_name, resource_location, short_field_name, short_name
from pkgupdate.report.message import pipeline_location
from pkgupdate.review.answers import protection_target
from pkgupdate.schema import Schema
from pkgupdate.settings.policy_file import SettingsFile, parse_target, read_policy_file

_COMMON_ROOT_FIELDS: Final = frozenset({"metadata", "spec", "data", "stringData"})
"""Fields at the top of most resources."""
_NEAR: Final = "; did you mean"


class _NamedEntry(NamedTuple):
    """A file, or a resource in a file."""

    file: str
    name: str = ""
    resource: Resource | None = None

    @property
    def policy_name(self) -> str:
        """Return the resource name that policies use, if any."""
        return "" if is_kptfile(self.file) else self.name

    @property
    def report_names(self) -> set[str]:
        """Return every name that reports use."""
        if not self.name:
            return {self.file}
        kind, namespace, name = kind_and_name(self.name)
        whole = f"{namespace}/{name}" if namespace else name
        return {
            self.file,
            self.name,
            f"{self.file} {self.name}",
            f"{short_name(self.name)} ({self.file})",
            short_name(self.name),
            *(f"{kind}{mark}{each}" for mark in " /" for each in (name, whole)),
        }


class _Place(NamedTuple):
    """A value and its paths: by merge key (`about`), by index, and by all fields of an item."""

    about: Decision
    value: Value
    positions: FieldPath = ()
    fields: FieldPath = ()


class NamedPlaces:
    """An index of the locations in a package. Raises PackageError `unreadable`."""

    def __init__(self, package: Path, tree: Tree | None = None) -> None:
        self._package = package
        with convert_read_errors(package):
            own = None if tree else read_policy_file(package)
            tree = tree or DiskTree(package)
            files, ignore = LocalVersion(tree, Stats()), Ignore(tree)
            entries = own.schema if own else ()
            self._schemas = PackageSchemas(Sides(files, files, files), (), ignore, entries)
            self._text = files.text
            self._entries = [_NamedEntry(path) for path in sorted(files.paths)]
            for path, *_ in self._entries.copy():
                is_link = tree.entries[path].kind is FileKind.LINK
                if not (is_link or files.file_type(path) is Route.PLAIN or ignore.is_ignored(path)):
                    self._entries += (
                        _NamedEntry(path, str(resource.identity or ""), resource)
                        for resource in file_documents(files, path)
                        if not resource.part.is_empty
                    )

    def explain_no_match(self, target: Target) -> str:
        """Explain why the target matches nothing; return an empty string if it matches."""
        found = [entry for entry in self._entries if target.names(entry.policy_name, entry.file)]
        if not found:
            names = {
                n for t in self._entries for n in (t.file, t.policy_name, in_short(t.policy_name))
            }
            hint = _suggest_near_match(target.resource, names)
            return f"nothing in the package matches {printable(target.resource)}{hint}"
        if not target.path:
            return ""
        places = [place for entry in found for place in self._list_values(entry)]
        if any(
            matches_path(target.path, path) for p in places for path in (p.about.path, p.fields)
        ):
            return ""
        paths = {place.about.path for place in places}
        name = format_path(target.path)
        hint = _suggest_near_match(name, set(map(format_path, paths)))
        return f"{printable(target.resource)} has no field {printable(name)}{hint}"

    def resolve_target(
        self, words: Sequence[str], known: Collection[Target] = (), *, anyway: bool = False
    ) -> tuple[Target, bool]:
        """Resolve words to a target, and return whether it was widened to an entire string.

        known: targets accepted even if absent. anyway: accept any plausible future location. Raises
        UsageError `path-syntax` or `unknown-place`.
        """
        text = " ".join(words).removesuffix(":")
        is_kind = words[0].isalnum() and words[0][0].isupper() and len(words) > 1
        if is_kind and not any(entry.file == words[0] for entry in self._entries):
            words = [f"{words[0]}/{words[1]}", *words[2:]]
        is_path = len(words) < 3 and not any(map(str.isspace, "".join(words)))
        what = f"nothing in the package matches {printable(text)}"
        targets: list[Target] = []
        try:
            targets = _parse_targets(words)
            problems = [self.explain_no_match(target) * (target not in known) for target in targets]
            if "" in problems:
                return targets[problems.index("")], False
            what = problems[-1] if is_path else what
        except UsageError:
            if is_path and not self._find_by_report_name(text):
                raise
        found = self._find_by_report_name(text) or [
            (t, False) for t in known if text in _report_names(t)
        ]
        if len(found) > 1:
            what = f"several locations match {printable(text)}"
            raise UsageError("unknown-place", what, hint="\n".join(str(each) for each, _ in found))
        if found:
            return found[0]
        if anyway and targets and self._is_plausible_path(targets[-1]):
            return targets[-1], False
        near = "" if _NEAR in what else self._suggest_report_name(text)
        raise UsageError("unknown-place", what + near)

    def replace_indexes_with_keys(self, target: Target) -> Target:
        """Replace list indexes in the target with identifying fields."""
        for entry in self._entries if positional_segments(target.path) else ():
            if target.names(entry.policy_name, entry.file):
                for place in self._list_values(entry):
                    if place.about.path == target.path:
                        return target._replace(path=protection_target(place.about).path)
        return target

    def as_target_text(self, text: str) -> str:
        """Convert a location's name to ``RESOURCE:PATH``."""
        target = self.replace_indexes_with_keys(self.resolve_target([text])[0])
        return f"{target.resource}:{format_path(target.path)}" if target.path else target.resource

    def protect_command_for_words(self, words: Sequence[str]) -> str:
        """Return the command that protects a future location, if the words can name one."""
        with suppress(UsageError):
            target, _ = self.resolve_target(words, anyway=True)
            return self.protect_command(target, "--anyway")
        return ""

    def protect_command(self, target: Target, *options: str) -> str:
        """Return the command that protects the target."""
        package = [] if self._package == Path() else ["--package", str(self._package)]
        path = [format_path(target.path)] if target.path else []
        return shlex.join(["pkgupdate", "protect", *package, *options, target.resource, *path])

    def _is_plausible_path(self, target: Target) -> bool:
        """Return whether the target is a plausible path, unlike a report's shorthand `image`."""
        if not target.path:
            return not any(map(str.isspace, target.resource))
        named = [t for t in self._entries if target.names(t.policy_name, t.file)]
        tops = {
            place.about.path[0]
            for entry in named or self._entries
            for place in self._list_values(entry)
            if place.about.path
        }
        return isinstance(target.path[0], Wildcard) or target.path[0] in tops | _COMMON_ROOT_FIELDS

    def _find_by_report_name(self, text: str) -> list[tuple[Target, bool]]:
        """Find locations by their name in reports, falling back to a suffix match."""
        found: dict[Target, bool] = {}
        around: dict[Target, bool] = {}
        longer: dict[Target, bool] = {}
        for entry, shown_as, start in self._list_resources():
            names = [n for n in shown_as if text == n or text.startswith((f"{n} ", f"{n}:"))]
            if not names:
                continue
            rest = text[len(max(names, key=len)) :].lstrip(" :")
            resource = entry.policy_name or entry.file
            if not rest:
                found[Target(resource, start)] = False
                continue
            for place in self._list_values(entry):
                path = place.about.path
                short = short_field_name(place.about) if path else ""
                if path[: len(start)] != start:
                    continue  # of another resource in the list
                whole = (
                    pipeline_location(place.about) if place.about.function else format_path(path)
                )
                if rest in (short, whole, format_path(place.positions)):
                    found[Target(resource, path)] = False
                elif isinstance(place.value, str) and any(
                    rest.startswith(f"{name}{mark}") for name in (short, whole) for mark in " .["
                ):
                    around[Target(resource, path)] = True
                elif short.endswith(f" {rest}"):
                    longer[Target(resource, path)] = False
        found = found or around or longer
        return [(each, found[each]) for each in _outermost_targets(found)]

    def _suggest_report_name(self, text: str) -> str:
        """Suggest a similar name from reports."""
        for entry in self._entries:
            for name in sorted(entry.report_names, key=len, reverse=True):
                if text.startswith(f"{name} "):
                    places = {
                        short_field_name(p.about) for p in self._list_values(entry) if p.about.path
                    }
                    if near := get_close_matches(text[len(name) + 1 :], sorted(places), n=1):
                        return f"{_NEAR} {name} {printable(near[0])}?"
        return ""

    def _list_resources(self) -> Iterator[tuple[_NamedEntry, set[str], FieldPath]]:
        """Yield each file and resource with its report names and its path within a `List`."""
        for entry in self._entries:
            yield entry, entry.report_names, ()
            for place in self._list_values(entry) if entry.name.endswith("List") else ():
                _, name, path = resource_location(place.about)
                if path == ("kind",) and name != entry.name:  # once per resource
                    yield entry, _NamedEntry(entry.file, name).report_names, place.about.path[:2]

    def _list_values(self, entry: _NamedEntry) -> Iterator[_Place]:
        """Yield every value of a resource, root first. Invalid YAML yields nothing."""
        file, _, resource = entry
        with suppress(DocumentError):
            data = resource.part.document.data if resource else NULL
            about = note_decision(Case(Place(file, entry.policy_name)), Rule.LOCAL_ONLY, "")
            root = _Place(about, data)
            if not isinstance(data, dict):
                yield root
                if format := config_format_by_name(file):
                    yield from _config_keys(root, self._text(file) or "", format)
                return
            state = [key_text(data.get(key, "")) for key in ("apiVersion", "kind")]
            functions = (
                choose_function_merge_key(Sides(data, data, data)) if is_kptfile(file) else None
            )
            yield from _descendants(
                root, self._schemas.for_resource(*state).for_resource(*state), functions
            )


def unmatched_protection_notes(policy: SettingsFile) -> Iterator[str]:
    """Yield a message for each protection that matches nothing in any package."""
    folder = policy.path.parent
    packages = [folder] if (folder / KPTFILE).is_file() else find_updatable_packages(folder)
    places = {package: NamedPlaces(package) for package in packages if policy.protected}
    for target in policy.protected:
        hints = []
        for package in packages:
            below = package.relative_to(folder).as_posix()
            if here := target if package == folder else target.inside(below):
                hints.append(places[package].explain_no_match(here))
            if hints and not hints[-1]:
                break
        else:
            if packages:
                alone = hints[0] if len(packages) == 1 and hints else ""
                yield alone or f"no package has {target}"


def _descendants(place: _Place, schema: Schema, functions: KeyOf | None) -> Iterator[_Place]:
    """Yield a value and its descendants. functions: the merge key of pipeline functions."""
    yield place
    about, value, positions, fields = place
    if isinstance(value, str) and about.path and (format := config_format_by_name(about.path[-1])):
        yield from _config_keys(place, value, format)
    elif isinstance(value, dict):
        for key, item in value.items():
            name = key_text(key)
            inner = about._replace(path=(*about.path, name))
            yield from _descendants(
                _Place(inner, item, (*positions, name), (*fields, name)),
                schema.field(name),
                functions,
            )
    elif isinstance(value, list):
        segments = item_path_segments(value, schema)
        if schema.items().is_resource:
            segments = keys_of_all_items(value, key_by_identity) or segments
        if functions and about.path in FUNCTION_LISTS:
            segments = keys_of_all_items(value, functions) or segments
        names, keys = item_names(value), item_keys(value)
        for number, (segment, item) in enumerate(zip(segments, value, strict=True)):
            has_key = segment != number
            inner = about._replace(
                path=(*about.path, segment),
                names=about.names if has_key else (*about.names, names[number]),
                keys=about.keys if has_key else (*about.keys, keys[number]),
                function=function_name(item) if about.path in FUNCTION_LISTS else about.function,
            )
            identifier = segment if has_key else scalar_fields_key(item)
            place = _Place(inner, item, (*positions, number), (*fields, identifier))
            yield from _descendants(place, schema.items(), functions)


def _config_keys(place: _Place, text: str, format: str) -> Iterator[_Place]:
    """Yield the sections and keys of a properties, env, INI or TOML text."""
    about, _, positions, fields = place
    file = parse_config(text, format)
    for key in file.named if file else ():
        inner = about._replace(path=(*about.path, *key), text=about.path or None)
        yield _Place(inner, NULL, (*positions, *key), (*fields, *key))


def _outermost_targets(targets: Collection[Target]) -> list[Target]:
    """Drop the targets that lie within another target."""

    def encloses(outer: Target, inner: Target) -> bool:
        is_start = inner.path[: len(outer.path)] == outer.path
        return is_start and outer.resource == inner.resource and outer != inner

    return [each for each in targets if not any(encloses(other, each) for other in targets)]


def _suggest_near_match(word: str, known: Iterable[str]) -> str:
    found = get_close_matches(word, sorted(known), n=1)
    return f"{_NEAR} {printable(found[0])}?" if found else ""


def _report_names(target: Target) -> set[str]:
    """Derive a target's report names without reading the package."""
    path = tuple(segment for segment in target.path if not isinstance(segment, Wildcard))
    if path != target.path:
        return set()
    about = note_decision(Case(Place("", target.resource), path), Rule.LOCAL_ONLY, "")
    place = short_field_name(about) if path else ""
    return {f"{name} {place}".rstrip() for name in _NamedEntry("", target.resource).report_names}


def _parse_targets(words: Sequence[str]) -> list[Target]:
    """Parse policy syntax: ``RESOURCE PATH`` or ``RESOURCE:PATH``."""
    if len(words) == 1:
        return [Target(words[0]), parse_target(words[0])]
    if len(words) == 2:
        return [Target(words[0], parse_pattern(words[1]))]
    return [Target(" ".join(words))]
