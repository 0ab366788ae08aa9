"""The policy file of a package, `pkgupdate.yaml`, and the user's own settings file.

The policy file is a resource of kind UpdatePolicy with kpt's local-config annotation, so that it is
never applied to a cluster. docs/policy.md describes every field.
"""

import os
from collections import defaultdict
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import Location, PolicyError
from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.policy import Target, WarningRule, rules_for_subdirectory
from pkgupdate.settings.customization import NO_CUSTOMIZATION, Customization, read_customization
from pkgupdate.settings.field_reader import FieldReader, settings_text
from pkgupdate.settings.table import BY_KEY, Where, did_you_mean, validate_setting
from pkgupdate.util.limits import read_limited
from pkgupdate.util.locks import open_file
from pkgupdate.util.package_site import (
    PackageSite,
    is_package,
    package_folder,
    package_path,
    site_of_kptfile,
    site_on_disk,
    split_own_file,
)
from pkgupdate.util.repository import find_repository

if TYPE_CHECKING:
    from pkgupdate.document import nodes
    from pkgupdate.document.document import Document
    from pkgupdate.merge.policy_rules import PolicyRule
    from pkgupdate.schema.entries import SchemaEntry

POLICY_FILE: Final = "pkgupdate.yaml"
UNDEPLOYED_POLICY: Final = "pkgupdate.policy"
"""A name that kubectl ignores. KRM functions cannot see it either, so the Kptfile declares it."""
POLICY_FILES: Final = (POLICY_FILE, "pkgupdate.yml", UNDEPLOYED_POLICY)
_DECLARATION: Final = "pkgupdate.dev/policy-file"
API_VERSION: Final = "pkgupdate.dev/v1alpha1"
KIND: Final = "UpdatePolicy"
SCHEMA: Final = ".pkgupdate/UpdatePolicy.json"
"""Where a repository keeps the JSON Schema for editors, apart from the manifests."""
NEW_POLICY: Final = f"""\
apiVersion: {API_VERSION}
kind: {KIND}
metadata:
  name: update-policy
  annotations:
    config.kubernetes.io/local-config: "true"
"""
POLICY_METADATA: Final = (
    'metadata: {name: update-policy, annotations: {config.kubernetes.io/local-config: "true"}}'
)
"""That of `NEW_POLICY` on one line. kpt rejects a resource without a name."""
_HEADER = ("apiVersion", "kind", "metadata")
_ROW_TABLES = ("references", "unions", "immutable")
_LISTS = ("protect", "scope", "rules", "schema", "branches", "warnings", *_ROW_TABLES)
_SCHEMA_FIELDS = ("resource", "path", "type", "keys", "defaults")
_LIST_TYPES = ("map", "set", "atomic")


class FollowedPath(NamedTuple):
    """An entry of `follows`, relative to the file that has it."""

    text: str
    where: Location


class SettingsFile(NamedTuple):
    """A parsed settings file.

    values: by the setting's name. protected, scope: fields and resources. schema: how lists merge.
    branches: globs of the branches into which a merge updates the package.
    rules: conditions, each with an action for the matching values.
    not_inherited: the protections with `inherit: false`. follows: None if it is not set.
    is_customize_inherited: false if that section has `inherit: false`.
    """

    path: Path
    values: Mapping[str, Any] = {}
    protected: tuple[Target, ...] = ()
    scope: tuple[Target, ...] = ()
    schema: tuple[SchemaEntry, ...] = ()
    branches: tuple[str, ...] = ()
    rules: tuple[PolicyRule, ...] = ()
    warning_rules: tuple[WarningRule, ...] = ()
    check_rows: tuple[Mapping[str, Any], ...] = ()
    customize: Customization = NO_CUSTOMIZATION
    not_inherited: frozenset[Target] = frozenset()
    follows: tuple[FollowedPath, ...] | None = None
    is_customize_inherited: bool = True

    @property
    def inherited_customize(self) -> Customization:
        """The `customize` rules that also apply to the other packages below the folder."""
        return self.customize if self.is_customize_inherited else NO_CUSTOMIZATION

    @property
    def inherited_protections(self) -> tuple[Target, ...]:
        """The protections that also apply to the other packages in and below the folder."""
        return tuple(target for target in self.protected if target not in self.not_inherited)

    def inherited(self, below: str, *, has_owner: bool) -> SettingsFile:
        """Return what applies to a package that is not the folder's own.

        below: its directory; empty if it shares the folder. has_owner: the folder has a `Kptfile`.
        """
        file = self._replace(
            protected=self.inherited_protections,
            customize=self.inherited_customize,
            warning_rules=tuple(rule for rule in self.warning_rules if rule.is_inherited),
        )
        if below:
            return file.relative_to_directory(below)
        return file._replace(customize=NO_CUSTOMIZATION) if has_owner else file

    def relative_to_directory(self, directory: str) -> SettingsFile:
        """Return these settings with paths made relative to a subdirectory."""
        protected, scope = (
            tuple(inner for target in targets if (inner := target.inside(directory)))
            for targets in (self.protected, self.scope)
        )
        rules = tuple(rule.for_subdirectory(directory) for rule in self.rules)
        return self._replace(
            protected=protected,
            scope=scope,
            rules=rules,
            warning_rules=rules_for_subdirectory(self.warning_rules, directory),
        )


def single_existing_path(paths: Sequence[str], exists: Callable[[str], bool]) -> str | None:
    """Return the one name under which a settings file exists, if any.

    Raises PolicyError `policy-unreadable` if it exists under several.
    """
    found = list(filter(exists, paths))
    if len(found) > 1:
        raise PolicyError(
            "policy-unreadable",
            "there is more than one settings file in this folder",
            where=Location(found[0]),
            why=f"{found[1]} exists too",
            hint="combine them into one file",
        )
    return found[0] if found else None


def find_policy_file(paths: Container[str], directory: str = "") -> str | None:
    """Return the path of a directory's policy file in a tree. Raises as `single_existing_path`."""
    prefix = f"{directory}/" if directory else ""
    return single_existing_path([prefix + name for name in POLICY_FILES], paths.__contains__)


def policy_path(folder: Path) -> Path:
    """Return where a folder's policy file is or would be. Raises as `single_existing_path`."""
    paths = {name: package_path(folder, name) for name in POLICY_FILES}
    found = single_existing_path(list(map(str, paths.values())), os.path.lexists)
    if found and Path(found) != paths[UNDEPLOYED_POLICY]:
        return Path(found)
    kptfile = package_path(folder, "Kptfile")
    is_declared = None
    with suppress(OSError), open_file(kptfile) as file:
        is_declared = declares_policy(read_limited(file, str(kptfile)))
    if found and is_declared is False:
        raise PolicyError(
            "policy-unreadable",
            f"the Kptfile does not declare {UNDEPLOYED_POLICY}",
            where=Location(str(kptfile)),
            why="the KRM function cannot see this file, and would ignore its protections",
            hint=f"add to metadata.annotations: {_DECLARATION}: {UNDEPLOYED_POLICY}",
        )
    return paths[UNDEPLOYED_POLICY if found or is_declared else POLICY_FILE]


def policy_name(package: Path) -> str:
    """Return the name that the `policy_path` has in the package's tree."""
    return site_on_disk(package).stored_name(policy_path(package).name)


def declares_policy(kptfile: bytes) -> bool:
    """Return whether a Kptfile says that the package's policy is in `UNDEPLOYED_POLICY`."""
    return _DECLARATION in decode_lenient(kptfile)


def is_policy_file(path: str) -> bool:
    """Return whether a path has the name of a policy file."""
    return path.rpartition("/")[2] in POLICY_FILES


def read_policy_file(package: Path) -> SettingsFile | None:
    """Read the policy file in a folder; None if there is none.

    Raises PolicyError or DocumentError with file, line and near match.
    """
    return read_policy(policy_path(package)) or read_hidden_policy(package)


def read_hidden_policy(folder: Path) -> SettingsFile | None:
    """Read a folder's policy from Git's index, if a sparse checkout hides it."""
    repository = find_repository(folder)
    if repository is None or not (repository[1] / "info/sparse-checkout").exists():
        return None
    if site_on_disk(folder).file:  # its policy is checked out with its Kptfile
        return None
    from pkgupdate.settings.sparse_checkout import read_hidden_files

    files = read_hidden_files(repository[0], folder, POLICY_FILES)
    name = find_policy_file(files)
    return parse_policy(files[name], str(folder / name)) if name else None


def read_policy(path: Path) -> SettingsFile | None:
    """Read a policy file of any name. Raises as `read_policy_file`."""
    return _read_settings_file(path, "policy")


def read_policy_files(package: Path) -> list[SettingsFile]:
    """Read a package's policy file, then those of its parent folders.

    Their paths are made relative to the package. Raises as `read_policy_file`.
    """
    found = []
    for folder, below in folder_and_parents(package):
        if file := read_policy_file(folder):
            is_own = folder == package
            found.append(file if is_own else file.inherited(below, has_owner=is_package(folder)))
    return found


def policy_files_in_repository(
    site: PackageSite, read: Callable[[str], bytes | None]
) -> list[SettingsFile]:
    """Do what `read_policy_files` does, for any version of a repository.

    read: returns the file at a path from the top, or None.
    """
    steps = site.folder.split("/") if site.folder else []
    folders = [PackageSite("/".join(steps[:size])) for size in range(len(steps), -1, -1)]
    files = []
    for holder in dict.fromkeys((site, *folders)):
        names = [holder.path(name) for name in POLICY_FILES]
        if path := single_existing_path(names, lambda name: read(name) is not None):
            file = parse_policy(read(path) or b"", path)
            below = site.folder.removeprefix(holder.folder).strip("/")
            has_owner = read(holder.path("Kptfile")) is not None
            files.append(file if holder == site else file.inherited(below, has_owner=has_owner))
    return files


def followed_paths(policies: Sequence[SettingsFile]) -> tuple[FollowedPath, ...]:
    """Return the `follows` of the nearest policy that sets it."""
    return next((file.follows for file in policies if file.follows is not None), ())


def applicable_policy_files(path: Path) -> Iterator[Path]:
    """Yield the policy files that apply in and below a folder, or the given file itself."""
    if path.is_file() and not is_package(path):
        yield path
        return
    for folder, below in folder_and_parents(path):
        if (below or path.is_file()) and policy_path(folder).exists():
            yield policy_path(folder)
    for folder, names in _walk_repository(path):
        for site, name in filter(None, map(split_own_file, sorted(names))):
            if site.file and name in POLICY_FILES:
                yield folder / site.stored_name(name)
    for folder in folders_containing(POLICY_FILES, path):
        if folder.absolute().parts[-2:] != (".github", "workflows"):  # a workflow that runs us
            yield policy_path(folder)


def folders_containing(names: tuple[str, ...], top: Path) -> Iterator[Path]:
    """Yield the folders in and below `top` that contain one of these files.

    Symlinks are not followed. Inside a repository, submodules and nested repositories are skipped.
    """
    return (folder for folder, files in _walk_repository(top) if any(n in files for n in names))


def package_roots(top: Path) -> Iterator[Path]:
    """Yield the address of each package at or below `top`, as `folders_containing` searches."""
    if site_on_disk(top).file and is_package(top):
        yield top
    for folder, names in _walk_repository(top):
        yield from (folder / s.file for s in sorted(filter(None, map(site_of_kptfile, names))))


def _walk_repository(top: Path) -> Iterator[tuple[Path, list[str]]]:
    full = top.resolve()
    is_in_repository = any((folder / ".git").exists() for folder in (full, *full.parents))
    unlisted: list[OSError] = []
    for name, directories, files in os.walk(top, onerror=unlisted.append):
        if is_in_repository and name != str(top) and ".git" in (*directories, *files):
            directories.clear()
            continue
        directories[:] = sorted(name for name in directories if name != ".git")
        yield Path(name), files
    for error in unlisted:
        if isinstance(error, PermissionError):
            yield from _tracked_files_in(Path(error.filename))


def _tracked_files_in(unreadable: Path) -> Iterator[tuple[Path, list[str]]]:
    """Ask Git what an unreadable folder has. A database's volume, say, has nothing tracked."""
    repository = find_repository(unreadable.resolve().parent)
    if repository is None:
        return
    from pkgupdate.upstream.gateway import Gateway, GitFailure

    top, git_directory = repository
    folder = unreadable.resolve().relative_to(top)
    command = ("--literal-pathspecs", "ls-files", "-z", "--", folder.as_posix())
    by_folder = defaultdict(list)
    with suppress(GitFailure):  # every command that needs the repository reports that
        listing = Gateway(git_directory, work_tree=top).run(*command).stdout
        for path in map(Path, filter(None, os.fsdecode(listing).split("\0"))):
            if path != folder:  # a submodule
                by_folder[unreadable / path.parent.relative_to(folder)].append(path.name)
    yield from by_folder.items()


def folder_and_parents(folder: Path) -> Iterator[tuple[Path, str]]:
    """Yield a folder and its parents up to the repository root, each with the path down to it.

    Outside a repository, only the folder itself is yielded. A package that shares its folder
    comes before that folder.
    """
    if site_on_disk(folder).file:
        yield folder, ""
        folder = package_folder(folder)
    full = folder.resolve()
    tops = [top for top in (full, *full.parents) if (top / ".git").exists()]
    yield folder, ""
    if not tops or tops[0] == full:
        return
    for parent in full.parents:
        yield Path(os.path.relpath(parent)), full.relative_to(parent).as_posix()
        if parent == tops[0]:
            return


def policy_schema_path(folder: Path) -> Path:
    """Return the path of the policy JSON Schema at the repository root."""
    *_, (top, _) = folder_and_parents(folder)
    return top / SCHEMA


def read_user_file(path: Path) -> SettingsFile | None:
    """Read the user's settings file; None if there is none. Raises as `read_policy_file`."""
    return _read_settings_file(path, "user")


def parse_policy(text: str | bytes, name: str = POLICY_FILE) -> SettingsFile:
    """Parse the text of a policy file. Raises as `read_policy_file`."""
    text = text if isinstance(text, str) else settings_text(text, name)
    return _parse_policy_document(text, Path(name), "policy")


def parse_target(text: str) -> Target:
    """Parse ``RESOURCE:PATH``, or ``RESOURCE`` for an entire resource.

    Resource names may contain colons, so the separator is the last colon before any bracket. Raises
    UsageError `path-syntax`.
    """
    outside = text.partition("[")[0]
    resource, colon, path = outside.rpartition(":")
    if not colon:
        return Target(text)
    return Target(resource, parse_pattern(path + text[len(outside) :]))


def _read_settings_file(path: Path, where: Where) -> SettingsFile | None:
    is_file = path.is_file() and not path.is_symlink()
    if where == "policy" and os.path.lexists(path) and not is_file:  # it came with the package
        raise PolicyError(
            "policy-unreadable",
            "cannot read the settings file",
            where=Location(str(path)),
            why="it is a link" if path.is_symlink() else "it is not a regular file",
            hint="replace it with a regular file",
        )
    try:
        with path.open("rb") as file:
            text = settings_text(read_limited(file, str(path)), str(path))
    except FileNotFoundError, NotADirectoryError:
        return None
    except OSError as e:
        raise PolicyError(
            "policy-unreadable",
            "cannot read the settings file",
            where=Location(str(path)),
            why=e,
        ) from e
    return _parse_policy_document(text, path, where)


def _parse_policy_document(text: str, path: Path, where: Where) -> SettingsFile:
    from pkgupdate.document.document import Document
    from pkgupdate.document.nodes import Mapping as MappingNode

    reader = _PolicyReader(path, Document(text, name=str(path)), where)
    root = reader.document.root
    if root is None:
        return SettingsFile(path)
    if not isinstance(root, MappingNode):
        raise reader.error("policy-shape", "a settings file must be a map of `key: value` entries")
    return reader.read(root)


class _PolicyReader(FieldReader):
    """Reads one file."""

    def __init__(self, path: Path, document: Document, where: Where) -> None:
        super().__init__(path, document)
        self.where: Where = where

    def read(self, root: nodes.Mapping) -> SettingsFile:
        """Return the file's settings. Raises PolicyError."""
        from pkgupdate.document.nodes import key_data

        if self.where == "policy":
            self.check_header(root, self.path.name, API_VERSION, KIND)
        values: dict[str, Any] = {}
        file = SettingsFile(self.path, values)
        for entry in root.entries:
            key = str(key_data(entry))
            if key in _HEADER and self.where == "policy":
                continue
            if key in _LISTS and self.where == "policy":
                file = self._read_list(file, key, self.list_items(entry.value))
                continue
            if key == "customize" and self.where == "policy":
                file = file._replace(customize=read_customization(self, entry.value))
                if self.plain_value(entry.value) is not None:
                    file = file._replace(is_customize_inherited=self.is_inherited(entry.value))
                continue
            if key == "follows" and self.where == "policy":
                file = file._replace(follows=tuple(self._read_follows(entry.value)))
                continue
            setting = BY_KEY.get(key)
            if setting is None or (setting.where == "user" and self.where == "policy"):
                raise self.unknown_key_error(key, self._known_keys(), entry.value)
            plain = self.plain_value(entry.value)
            values[setting.name] = validate_setting(setting, plain, self.location(entry.value, key))
        return file

    def _read_list(self, file: SettingsFile, key: str, items: Iterator[nodes.Node]) -> SettingsFile:
        if key == "protect":
            entries = [(self._read_target(item, key, "inherit"), item) for item in items]
            protected = tuple(target for target, _ in entries)
            inherited = {target for target, item in entries if self.is_inherited(item)}
            return file._replace(
                protected=protected, not_inherited=frozenset(protected) - inherited
            )
        if key == "scope":
            return file._replace(scope=tuple(self._read_target(item, key) for item in items))
        if key == "schema":
            return file._replace(schema=tuple(map(self._schema_entry, items)))
        if key == "rules":
            rules = (self._read_rule(item, f"rules[{i}]") for i, item in enumerate(items))
            return file._replace(rules=tuple(rules))
        if key == "branches":
            return file._replace(branches=tuple(map(self._read_branch, items)))
        from pkgupdate.settings.check_settings import read_profile_row, read_warning_rule

        if key == "warnings":
            return file._replace(
                warning_rules=tuple(read_warning_rule(self, item) for item in items)
            )
        rows = (read_profile_row(self, key, item) for item in items)
        return file._replace(check_rows=(*file.check_rows, *rows))

    def unknown_key_error(self, key: str, known: Sequence[str], node: nodes.Node) -> PolicyError:
        """Return the error for an unknown key, with a hint if it is a user-only setting."""
        if self.where == "policy" and key in BY_KEY:
            hint = "set it in the user's own settings file or in the environment"
            return self.error(
                "unknown-setting", f"there is no setting {key!r} here", node, hint=hint
            )
        return super().unknown_key_error(key, known, node)

    def _known_keys(self) -> tuple[str, ...]:
        if self.where == "user":
            return tuple(BY_KEY)
        keys = (key for key, setting in BY_KEY.items() if setting.where == "policy")
        return (*_HEADER, *keys, *_LISTS, "customize", "follows")

    def _read_target(self, node: nodes.Node, key: str, *other_fields: str) -> Target:
        fields = self.plain_fields(node, ("resource", "path", *other_fields))
        resource = fields.get("resource")
        if not isinstance(resource, str) or not resource:
            raise self.error(
                "policy-shape", f"an entry of {key} needs a resource", node, hint='resource: "*"'
            )
        with self.locate_errors(node):
            return Target(resource, parse_pattern(str(fields.get("path") or "")))

    def _read_rule(self, node: nodes.Node, name: str) -> PolicyRule:
        from pkgupdate.merge.decisions import Then
        from pkgupdate.settings.conditions import compile_policy_rule

        fields = self.plain_fields(node, ("when", "then"))
        when, then = fields.get("when"), fields.get("then")
        words = tuple(word.value for word in Then)
        if not isinstance(when, str) or then not in words:
            raise self.error(
                "policy-shape",
                "an entry of rules needs a valid `when` and `then`",
                node,
                path=name,
                hint=did_you_mean(str(then), words) if then else "when: path == 'spec.replicas'",
            )
        return compile_policy_rule(when, Then(then), name, self.location(node, name))

    def _read_follows(self, node: nodes.Node) -> Iterator[FollowedPath]:
        """An empty value is refused, since it would silently opt out."""
        for item in self.list_items(node) if isinstance(self.plain_value(node), list) else [node]:
            text = self.plain_value(item)
            if not isinstance(text, str) or not text:
                what = "`follows` must be a path, or a list of paths"
                hint = "write `follows: ../staging`, or `follows: []` to follow nothing"
                raise self.error("policy-shape", what, item, hint=hint)
            yield FollowedPath(text, self.location(item))

    def _read_branch(self, node: nodes.Node) -> str:
        name = self.plain_value(node)
        if not isinstance(name, str) or not name:
            raise self.error(
                "policy-shape", "an entry of branches must be a branch name", node, hint="- main"
            )
        return name

    def _schema_entry(self, node: nodes.Node) -> SchemaEntry:
        from pkgupdate.schema.entries import SchemaEntry
        from pkgupdate.schema.schema import ListRule

        fields = self.plain_fields(node, _SCHEMA_FIELDS)
        keys = fields.get("keys") or []
        list_type = fields.get("type", "map" if keys else "")
        is_text = isinstance(keys, list) and all(isinstance(key, str) for key in keys)
        if list_type not in _LIST_TYPES or not is_text or bool(keys) != (list_type == "map"):
            raise self.error(
                "policy-shape",
                "an entry of schema needs merge keys or a list type",
                node,
                hint="write keys: [name], or type: set, or type: atomic",
            )
        defaults = {str(k): str(v) for k, v in (fields.get("defaults") or {}).items()}
        with self.locate_errors(node):
            return SchemaEntry(
                str(fields.get("resource", "*")),
                parse_pattern(str(fields.get("path", ""))),
                ListRule(list_type, tuple(keys), defaults),
            )
