"""Read what a container gets: its flags, variables and security fields.

`profiles/precedence.toml` says where they come from, and which place wins.
"""

from base64 import b64decode
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence, Set
from contextlib import suppress
from dataclasses import dataclass
from itertools import chain
from typing import Any, NamedTuple

from pkgupdate import profiles
from pkgupdate.field_paths import Path
from pkgupdate.merge.match.cli_flags import (
    flag_setting,
    flags_with_values,
    has_shell_script,
    is_flag,
    join_flags_with_values,
)
from pkgupdate.merge.sides import Sides
from pkgupdate.package.model.applied import AppliedResources
from pkgupdate.profiles import Row
from pkgupdate.references.fields import find_fields, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.references.mentions import expanded_variables
from pkgupdate.secrets.documents import hide_secrets


class Setting(NamedTuple):
    """What can have one value in a container. `entry` is one value of a repeatable flag."""

    sort: str
    name: str
    entry: str = ""


class Assignment(NamedTuple):
    """One place that gives a setting a value.

    value: None for a variable whose ConfigMap or Secret lacks the key.
    origin: its row in the profile.
    holder, path: where the value is written; for a flag, the list.
    flag: the flag as reports may show it.
    """

    setting: Setting
    value: Any
    origin: Row
    holder: Manifest
    path: Path
    flag: str = ""

    @property
    def is_imported(self) -> bool:
        """Whether the value is written in a ConfigMap or Secret."""
        return self.holder.holds_arbitrary_data

    @property
    def includes_earlier_value(self) -> bool:
        """Whether this is like `OPTS: $(OPTS) -x`. Only a `value` in `env` is expanded."""
        if self.setting.sort != "variable" or self.is_imported:
            return False
        return self.setting.name in expanded_variables(str(self.value))

    @property
    def place(self) -> tuple[str, ...]:
        """Identifies the place across versions."""
        resource = (self.holder.kind, self.holder.name) if "imports" in self.origin else ()
        return self.origin["called"], *resource


class FlagSyntax(NamedTuple):
    """What the versions of a container show about its program's flags."""

    with_values: Set[Any] = frozenset()
    repeatable: Set[str] = frozenset()


@dataclass(frozen=True)
class Container:
    """A container in one version of a package. path, pod_path: in the workload."""

    resources: AppliedResources
    workload: Manifest
    pod_path: Path
    pod: Any
    path: Path
    data: Any

    def assignments(self, syntax: FlagSyntax) -> dict[Setting, list[Assignment]]:
        """Return all assignments of each setting. The last one with a value counts."""
        by_setting = defaultdict(list)
        readers = {"variables": self._variables, "fields": self._fields}
        for row in profiles.rows("precedence", "origin"):
            is_flags = row["reads"] == "flags"
            for assignment in self._flags(row, syntax) if is_flags else readers[row["reads"]](row):
                by_setting[assignment.setting].append(assignment)
        return dict(by_setting)

    def command_lists(self) -> dict[str, list[Any]]:
        """Return the words of `command` and `args`, unless they run a shell script."""
        lists: dict[str, list[Any]] = {}
        for row in profiles.rows("precedence", "origin"):
            if row["reads"] == "flags":
                lists[row["at"]] = [str(w) for _, w in find_fields(self.data, f"{row['at']}.*")]
        words = [word for part in lists.values() for word in part]
        if has_shell_script(words):  # only the script knows what its arguments mean
            return {field: [] for field in lists}
        return lists

    def _flags(self, row: Row, syntax: FlagSyntax) -> Iterator[Assignment]:
        lists, field = self.command_lists(), row["at"]
        if not lists[field]:
            return
        shown = hide_secrets(lists)[field]
        for positions, word in _flags_in(lists[field], syntax.with_values):
            name, value = flag_setting(word)
            setting = Setting("flag", name, value if name in syntax.repeatable else "")
            flag = " ".join(shown[position] for position in positions)
            yield Assignment(setting, value, row, self.workload, (*self.path, field), flag)

    def _fields(self, row: Row) -> Iterator[Assignment]:
        owner, at = (self.pod, self.pod_path) if row["of"] == "pod" else (self.data, self.path)
        for name in profiles.names("precedence", "inherited_field"):
            for path, value in find_fields(owner, f"{row['at']}.{name}", at):
                yield Assignment(Setting("field", name), value, row, self.workload, path)

    def _variables(self, row: Row) -> Iterator[Assignment]:
        for path, entry in find_fields(self.data, f"{row['at']}.*", self.path):
            if "imports" in row:
                yield from self._imported_variables(row, entry)
            elif isinstance(name := value_at_path(entry, "name"), str):
                yield self._variable(row, Setting("variable", name), path, entry)

    def _imported_variables(self, row: Row, entry: Any) -> Iterator[Assignment]:
        prefix = value_at_path(entry, "prefix") or ""
        for field, kind in row["imports"].items():
            if holder := self._referenced(kind, value_at_path(entry, field)):
                for key, (path, value) in data_entries(holder).items():
                    setting = Setting("variable", f"{prefix}{key}")
                    yield Assignment(setting, value, row, holder, path)

    def _variable(self, row: Row, setting: Setting, path: Path, entry: Any) -> Assignment:
        source = entry.get("valueFrom")
        for field, kind in row["selects"].items():
            reference = value_at_path(source, field)
            if holder := self._referenced(kind, reference):
                key = str(reference.get("key"))
                key_path, value = data_entries(holder).get(key, (("data", key), None))
                return Assignment(setting, value, row, holder, key_path)
        # Of a value from outside the package, only the reference is known.
        return Assignment(setting, source or _as_text(entry.get("value")), row, self.workload, path)

    def _referenced(self, kind: str, reference: Any) -> Manifest | None:
        name = value_at_path(reference, "name")
        return self.resources.find(kind, name, self.workload) if isinstance(name, str) else None

    def unknown_sources_after(self, assignment: Assignment) -> list[str]:
        """Name the later sources of `envFrom` that are not in the package, and so might win."""
        row, unknown = assignment.origin, list[str]()
        for _, entry in find_fields(self.data, f"{row['at']}.*"):
            for field, kind in row.get("imports", {}).items():
                holder = self._referenced(kind, value_at_path(entry, field))
                if holder is assignment.holder:
                    unknown.clear()
                elif not holder and (name := value_at_path(entry, f"{field}.name")):
                    unknown.append(f"{kind} `{name}`")
        return unknown

    def references(self, resource: Manifest) -> bool:
        """Return whether the container takes variables from a ConfigMap or Secret of this name."""
        for row in profiles.rows("precedence", "origin"):
            for field, kind in (row.get("imports") or row.get("selects") or {}).items():
                names = (name for _, name in find_fields(self.data, f"{row['at']}.**.{field}.name"))
                if kind == resource.kind and resource.name in names:
                    return True
        return False


def containers_of(
    workload: Manifest | None, resources: AppliedResources
) -> dict[tuple[Path, str], Container]:
    """Return the containers of a resource, by the path of their pod and their name."""
    if workload is None or workload.holds_arbitrary_data or "containers" not in workload.text:
        return {}
    containers = {}
    for pod_path, pod in find_fields(workload.data, "**"):
        if not isinstance(pod, dict) or not pod.get("containers"):
            continue
        for field in ("initContainers", "containers"):
            for path, data in find_fields(pod, f"{field}.*", pod_path):
                if isinstance(name := value_at_path(data, "name"), str):
                    container = Container(resources, workload, pod_path, pod, path, data)
                    containers[pod_path, name] = container
    return containers


def effective_assignments(assignments: Sequence[Assignment]) -> list[Assignment]:
    """Return the assignment that wins, followed by those whose value it includes."""
    effective = []
    for assignment in reversed(assignments):
        if assignment.value is not None:
            effective.append(assignment)
            if not assignment.includes_earlier_value:
                break
    return effective


def inherited_security_fields(pod: Any, container: Any) -> dict[str, Any]:
    """Return what a container gets for the security fields that its pod can set too."""
    owners = {"pod": pod, "container": container}
    fields = {}
    for row in profiles.rows("precedence", "origin"):
        if row["reads"] != "fields":
            continue
        for name in profiles.names("precedence", "inherited_field"):
            for _, value in find_fields(owners[row["of"]], f"{row['at']}.{name}"):
                fields[name] = value
    return fields


def flag_syntax(versions: Sides[Container], result: Container) -> FlagSyntax:
    """Find the flags that take the next word as their value, and those that can be repeated."""
    lists = versions.map(lambda container: list(container.command_lists().values()))
    with_values = flags_with_values(lists.map(lambda parts: [w for part in parts for w in part]))

    def count_flags(words: list[Any]) -> Counter[str]:
        return Counter(flag_setting(flag)[0] for _, flag in _flags_in(words, with_values))

    repeatable: set[str] = set()
    for words in chain(*lists):
        repeatable.update(name for name, count in count_flags(words).items() if count > 1)
    # In a build, only the result shows upstream's new flags.
    in_original, in_local = (count_flags([*chain(*side)]) for side in (lists.original, lists.local))
    for words in result.command_lists().values():
        for name, count in count_flags(words).items():
            is_added_by_both = count == 2 and name in in_local and name not in in_original
            if count > 1 and not is_added_by_both:
                repeatable.add(name)
    return FlagSyntax(with_values, repeatable)


def _flags_in(words: list[Any], with_values: Set[Any]) -> Iterator[tuple[Sequence[int], str]]:
    """Yield each flag with its value, and their positions."""
    # A flag at the end of `command` may have its value in `args`.
    for positions, word in join_flags_with_values({*with_values} - {*words[-1:]}, words).items():
        if is_flag(word):
            yield positions, word


def data_entries(resource: Manifest) -> dict[str, tuple[Path, str]]:
    """Return the path and the decoded value of each key of a ConfigMap or Secret."""
    entries: dict[str, tuple[Path, str]] = {}
    for row in profiles.rows("precedence", "data_field"):
        data = value_at_path(resource.data, row["at"])
        if not isinstance(data, dict):
            continue
        for key, value in data.items():
            text = _as_text(value)
            if resource.kind in row["encoded_in"]:
                with suppress(ValueError):  # a placeholder, or encrypted
                    text = b64decode(text).decode()
            entries[str(key)] = (row["at"], str(key)), text
    return entries


def _as_text(value: Any) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    return "" if value is None else str(value)
