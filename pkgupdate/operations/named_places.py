"""Resolve a location in a package from policy syntax or from its name in a report."""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from difflib import get_close_matches
from pathlib import Path
from typing import Final

from pkgupdate.advice import command
from pkgupdate.document.values import Value
from pkgupdate.errors import UsageError
from pkgupdate.field_paths import Keyed, Wildcard, format_path, parse_pattern, positional_segments
from pkgupdate.field_paths import Path as FieldPath
from pkgupdate.merge.decisions import Place, Rule
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.match.cli_flags import is_flag
from pkgupdate.merge.match.item_names import flag_selector, item_keys, keyless_selectors
from pkgupdate.merge.policy import Target
from pkgupdate.merge.protection_targets import protection_target
from pkgupdate.planning.policy.package_places import NEAR, NamedEntry, PackagePlaces
from pkgupdate.report.brief import kind_and_name, resource_location, short_field_name, short_name
from pkgupdate.report.message import pipeline_location
from pkgupdate.schema.lists import is_list
from pkgupdate.secrets.printable import printable
from pkgupdate.settings.policy_file import parse_target
from pkgupdate.util.regex import regex

_LINE: Final = regex(r"lines? \d+(?:-\d+)?|\[\d+\]")


class AmbiguousPlace(UsageError):
    """Several locations have the name."""


class TooWide(UsageError):
    """Only something around the named place can be protected."""


class NamedPlaces(PackagePlaces):
    """The locations in a package, also by their names in reports."""

    def resolve_target(
        self, words: Sequence[str], known: Collection[Target] = (), *, anyway: bool = False
    ) -> tuple[Target, bool]:
        """Resolve words to a target, and return whether they name only a part of it.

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
            problems = [
                "" if target in known else self.explain_no_match(target) for target in targets
            ]
            if "" in problems and not self._is_known_by_its_list(text, known):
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
            choices = "\n".join(str(each) for each, _ in found)
            raise AmbiguousPlace("unknown-place", what, hint=choices)
        if found:
            return found[0]
        folder = f"{text.removesuffix('/')}/"
        if any(entry.file.startswith(folder) for entry in self._entries):  # such as a subpackage
            return Target(f"{folder}*"), False
        if anyway and targets and self._is_plausible_path(targets[-1]):
            return targets[-1], False
        near = "" if NEAR in what else self._suggest_report_name(text)
        raise UsageError("unknown-place", what + near)

    def _is_known_by_its_list(self, text: str, known: Collection[Target]) -> bool:
        """A stored target may select an item through its List: `RoleList items[name=a]`."""
        in_lists = [target for target in known if target.path[:1] == ("items",)]
        return bool(in_lists) and any(t in in_lists for t, _ in self._find_by_report_name(text))

    def replace_indexes_with_keys(self, target: Target) -> Target:
        """Replace list indexes in the target with identifying fields."""
        if not positional_segments(target.path):
            return target
        for entry in self._selected(target):
            for place in self._list_values(entry):
                if place.about.path == target.path:
                    return target._replace(path=protection_target(place.about).path)
        return target

    def too_wide_error(self, text: str, whole: Target) -> TooWide:
        """Refuse to protect more than a text names. whole: what could be protected instead."""
        return TooWide(
            "unknown-place",
            f"{printable(text)} cannot be protected by itself",
            why="a line, or a list item without an identifying field, has no name that lasts",
            hint="updates keep your edit unless upstream changes the same place\n"
            "to withhold every change of upstream's to the whole list or text: "
            f"{self.protect_command(whole)}",
        )

    def as_target_text(self, text: str, *, may_widen: bool) -> str:
        """Convert a location's name to ``RESOURCE:PATH``. may_widen: a line stands for its text."""
        named, is_wider = self.resolve_target([text])
        target = self.replace_indexes_with_keys(named)
        if is_wider and not may_widen:
            raise self.too_wide_error(text, target)
        return f"{target.resource}:{format_path(target.path)}" if target.path else target.resource

    def protect_command_for_words(self, words: Sequence[str]) -> str:
        """Return the command that protects a future location, if the words can name one."""
        with suppress(UsageError):
            target, _ = self.resolve_target(words, anyway=True)
            return self.protect_command(target, "--anyway")
        return ""

    def protect_command(self, target: Target, *options: str) -> str:
        """Return the command that protects the target."""
        package = None if self._package == Path() else self._package
        path = [format_path(target.path)] if target.path else []
        return command("protect", package, *options, target.resource, *path)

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
            if not entry.name and _LINE.fullmatch(rest):
                around[Target(entry.file)] = True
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
                elif flag := _named_flag(rest, (short, whole), place.value):
                    found[Target(resource, (*path, flag))] = False
                elif path and _is_unprotectable_part(rest, (short, whole), place.value):
                    around[Target(resource, path)] = True
                elif short.endswith(f" {rest}"):
                    longer[Target(resource, path)] = False
                elif flag := _named_flag(rest, short.split(" ")[-1:], place.value):
                    longer[Target(resource, (*path, flag))] = False  # without its container
        found = found or around or longer
        return [(each, found[each]) for each in _outermost_targets(found)]

    def _suggest_report_name(self, text: str) -> str:
        """Suggest a similar name from reports."""
        for entry in self._entries:
            for name in sorted(_entry_names(entry), key=len, reverse=True):
                if text.startswith(f"{name} "):
                    places = {
                        short_field_name(p.about) for p in self._list_values(entry) if p.about.path
                    }
                    if near := get_close_matches(text[len(name) + 1 :], sorted(places), n=1):
                        return f"{NEAR} {name} {printable(near[0])}?"
        return ""

    def _list_resources(self) -> Iterator[tuple[NamedEntry, set[str], FieldPath]]:
        """Yield each file and resource with its report names and its path within a `List`."""
        for entry in self._entries:
            yield entry, _entry_names(entry), ()
            # A List has no name, so its report name ends with its kind.
            holds_items = is_list(entry.name.rpartition("/")[2])
            if not holds_items:
                continue
            for place in self._list_values(entry):
                _, name, path = resource_location(place.about)
                if path == ("kind",) and name != entry.name:  # once per resource
                    yield entry, _entry_names(NamedEntry(entry.file, name)), place.about.path[:2]


def _named_flag(text: str, names: Sequence[str], value: Value) -> Keyed | None:
    """Return the selector of a flag that a text names as reports do: `args --level`."""
    name, _, word = text.rpartition(" ")
    if name not in names or not isinstance(value, list):
        return None
    flag, sign, _ = word.partition("=")
    # With a value, it names only one use of a flag that may be repeated.
    selectors = item_keys(value) if sign else keyless_selectors(value)
    return flag_selector(flag) if flag_selector(flag) in selectors else None


def _is_unprotectable_part(text: str, names: Sequence[str], value: Value) -> bool:
    """Return whether a text names a part of a value that has no path of its own.

    That is a line of a string, an item without a key, or `[+1]`, an item of upstream's list.
    """
    if isinstance(value, list) and any(text.startswith(f"{name}[+") for name in names):
        return True
    is_inside = any(text.startswith(f"{name}{mark}") for name in names for mark in " .[")
    if is_inside and isinstance(value, list):
        if _is_absent_flag(text, names, value):
            return False
        # Where the items are maps with names, any other name is a typo.
        return not any(
            key and isinstance(item, dict)
            for key, item in zip(item_keys(value), value, strict=True)
        )
    return is_inside and isinstance(value, str)


def _is_absent_flag(text: str, names: Sequence[str], items: list[Value]) -> bool:
    """Return whether a text is like `args --level`, and no word of the list is that flag."""
    name, _, word = text.rpartition(" ")
    if name not in names or not is_flag(word):
        return False
    words = " ".join(item for item in items if isinstance(item, str)).split()
    return word.partition("=")[0] not in {present.partition("=")[0] for present in words}


def _outermost_targets(targets: Collection[Target]) -> list[Target]:
    """Drop the targets that lie within another target."""

    def encloses(outer: Target, inner: Target) -> bool:
        is_start = inner.path[: len(outer.path)] == outer.path
        return is_start and outer.resource == inner.resource and outer != inner

    return [each for each in targets if not any(encloses(other, each) for other in targets)]


def _entry_names(entry: NamedEntry) -> set[str]:
    """Return every name that reports use."""
    if not entry.name:
        return {entry.file}
    kind, namespace, name = kind_and_name(entry.name)
    whole = f"{namespace}/{name}" if namespace else name
    return {
        entry.file,
        entry.name,
        f"{entry.file} {entry.name}",
        f"{short_name(entry.name)} ({entry.file})",
        short_name(entry.name),
        *(f"{kind}{mark}{each}" for mark in " /" for each in (name, whole)),
    }


def _report_names(target: Target) -> set[str]:
    """Derive a target's report names without reading the package."""
    path = tuple(segment for segment in target.path if not isinstance(segment, Wildcard))
    if path != target.path:
        return set()
    about = note_decision(Case(Place("", target.resource), path), Rule.LOCAL_ONLY, "")
    place = short_field_name(about) if path else ""
    return {f"{name} {place}".rstrip() for name in _entry_names(NamedEntry("", target.resource))}


def _parse_targets(words: Sequence[str]) -> list[Target]:
    """Parse policy syntax: ``RESOURCE PATH`` or ``RESOURCE:PATH``."""
    if len(words) == 1:
        return [Target(words[0]), parse_target(words[0])]
    if len(words) == 2:
        return [Target(words[0], parse_pattern(words[1]))]
    return [Target(" ".join(words))]
