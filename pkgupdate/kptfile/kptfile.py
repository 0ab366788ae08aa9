"""The model of a Kptfile: what a package is, what it follows and what was last fetched.

    metadata:                      upstreamLock:
      name: …                        type: git
    upstream:                        git:
      type: git                        repo: …
      git:                             directory: …
        repo: …                        ref: …
        directory: …                   commit: …
        ref: …
      updateStrategy: …

Everybody reads Kptfiles here, and `rewrite` changes them.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from functools import cached_property
from pathlib import Path as Folder
from typing import Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode, decoding_problem
from pkgupdate.document.nodes import Alias, Node, Scalar
from pkgupdate.document.nodes import Mapping as MappingNode
from pkgupdate.document.nodes import Sequence as ListNode
from pkgupdate.document.parse import false_space, too_long
from pkgupdate.document.values import MaybeValue, Typed, Value
from pkgupdate.errors import DocumentError, Location, PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.limits import LIMITS, read_limited
from pkgupdate.locks import open_file
from pkgupdate.paths import Path
from pkgupdate.regex import regex

SECTIONS: Final = ("upstream", "upstreamLock")
"""What a package follows, and what was fetched from there."""

FOLLOWED: Final[tuple[Path, ...]] = tuple((section,) for section in SECTIONS)

OWN_FIELDS: Final[tuple[Path, ...]] = (
    ("metadata", "name"),
    ("metadata", "namespace"),
    *FOLLOWED,
    ("status",),
    ("inventory",),
)
"""What a package has for itself: a fetch or a run of its functions writes it, no upstream ever
changes it, and no difference in it is a local change."""

STATUS: Final[Path] = ("status",)
"""What became of the package when its functions last ran, as kpt and other tools note it. In
packages inside of another one, it alone is no change."""

NEW_KPTFILE: Final = b"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: package\n"
"""What a fetch makes where upstream has no Kptfile."""

TRACKING_PREFIX: Final = "pkgupdate.dev/"
SOURCE_KEYS: Final = ("type", "source", "path", "version", "commit", "digest", "base", "helm")
"""Annotations that replace `upstream` and `upstreamLock`, where kpt accepts only Git folders."""
TRACKING_KEYS: Final = (*SOURCE_KEYS, "file", "files", "policy-file", "where")
"""All annotations that belong to the local package and are never merged from upstream."""
GIT_FILE: Final = "git-file"

_API_VERSION = "kpt.dev/v1"
_OLD_VERSIONS = ("kpt.dev/v1alpha1", "kpt.dev/v1alpha2")
_MIGRATION = (
    "kpt brings the package up to date: kpt fn eval PACKAGE --image gcr.io/kpt-fn/fix:v0.2 "
    "--include-meta-resources\n(see https://kpt.dev/installation/migration)"
)
_PORCH_TAG = regex(r"(?!refs/|drafts/|proposed/)(.+)/v[0-9]+")
_PORCH_UNPUSHED = "not-pushed"
_HINT = "a Kptfile is one YAML document with apiVersion: kpt.dev/v1 and kind: Kptfile"


class UpstreamSection(NamedTuple):
    """What a package follows. Empty `ref`: the default branch; empty `strategy`: the default."""

    repo: str
    directory: str
    ref: str
    strategy: str = ""


class LockSection(NamedTuple):
    """What was last fetched."""

    repo: str
    directory: str
    ref: str
    commit: str


class Kptfile:
    """A Kptfile that was read. `document`: its text and nodes; `file`: its path for messages.

    A section is read when it is asked for, so that a broken one does not matter to those who need
    another; what is asked for raises PackageError `kptfile-broken`, with the line. What is followed
    and was fetched can be read in Kptfiles of version v1 only, else it is `kptfile-version`.
    """

    def __init__(self, document: Document, file: str) -> None:
        if not isinstance(document.root, MappingNode):
            raise _broken(file, 1, "it is not a map")
        self.document = document
        self.file = file
        self._root = document.root

    @property
    def name(self) -> str:
        """`metadata.name`, empty if there is none."""
        return self._text(self._root.get("metadata"), "name")

    @cached_property
    def tracking(self) -> dict[str, str]:
        """The `TRACKING_KEYS` annotations that are set, without their prefix."""
        metadata = _followed(self._root.get("metadata"))
        parent = metadata.get("annotations") if isinstance(metadata, MappingNode) else None
        found = {key: self._text(parent, TRACKING_PREFIX + key) for key in TRACKING_KEYS}
        return {key: value for key, value in found.items() if value}

    @property
    def source_type(self) -> str:
        """The type of an annotated source; empty for a Git folder, which takes precedence."""
        return "" if self._has_upstream_section else self.tracking.get("type", "")

    @property
    def stores_base(self) -> bool:
        """Whether the merge base is committed with the package instead of fetched from Git."""
        return self.source_type not in ("", GIT_FILE)

    def _annotated_lock(self) -> LockSection:
        get = self.tracking.get
        source, version = get("source", ""), get("version", "")
        if self.source_type not in (GIT_FILE, "generator", "url", "helm", "oci"):
            why = f"{TRACKING_PREFIX}type {self.source_type!r} is unknown to this release"
            raise _broken(self.file, self.line_of("metadata"), why)
        if self.stores_base:
            return LockSection(f"{self.source_type}::{source}", "/", version, get("base", ""))
        return LockSection(source, get("path", "/"), version, get("commit", ""))

    @property
    def is_independent(self) -> bool:
        """Does the package follow an upstream of its own?"""
        with suppress(PackageError):  # a malformed annotation is reported when it is used
            return self._has_upstream_section or bool(self.source_type)
        return True

    @property
    def _has_upstream_section(self) -> bool:
        section = _followed(self._root.get("upstream"))
        return section is not None and bool(section.data) and not isinstance(section.data, Typed)

    @cached_property
    def upstream(self) -> UpstreamSection | None:
        """What the package follows."""
        self.check_version()
        section = self._map(self._root, "upstream")
        if section is None:
            return UpstreamSection(*self._annotated_lock()[:3]) if self.source_type else None
        git = self._git(section)
        return UpstreamSection(
            self._required(git, "repo", "upstream.git"),
            self._directory(git),
            self._text(git, "ref"),
            self._text(section, "updateStrategy"),
        )

    @cached_property
    def lock(self) -> LockSection | None:
        """What was last fetched; None if no commit is named."""
        self.check_version()
        if self.source_type:
            lock = self._annotated_lock()
            return lock if lock.commit else None
        section = self._map(self._root, "upstreamLock")
        # Porch writes a generic lock, or no commit, for a revision that is only in its database.
        git = self._git(section) if section and self._text(section, "type") != "generic" else None
        if git is None or self._text(git, "commit") in ("", _PORCH_UNPUSHED):
            return None
        return LockSection(
            self._required(git, "repo", "upstreamLock.git"),
            self._directory(git),
            self._text(git, "ref"),
            self._text(git, "commit"),
        )

    def check_version(self) -> None:
        """Raise PackageError `kptfile-version` unless this is a Kptfile of kpt 1."""
        version = self._text(self._root, "apiVersion")
        if version in ("", _API_VERSION):
            return
        is_old = version in _OLD_VERSIONS
        raise PackageError(
            "kptfile-version",
            f"the Kptfile is of {'the old' if is_old else 'an unknown'} version {version!r}",
            where=Location(self.file, self.line_of("apiVersion")),
            why=f"only {_API_VERSION} says in this way what was fetched",
            hint=_MIGRATION if is_old else f"look for a newer pkgupdate, or write {_API_VERSION}",
        )

    def check(self) -> None:
        """Read all sections now. Raises PackageError `kptfile-broken`, `kptfile-version`."""
        _ = self.name, self.upstream, self.lock

    @property
    def shared_data(self) -> Value:
        """The data without what is the package's own."""
        return without_fields(self.document.data)

    def require_upstream(self) -> UpstreamSection:
        """The `upstream` section. Raises PackageError `upstream-missing` if there is none."""
        if self.upstream is None:
            raise PackageError(
                "upstream-missing",
                "the Kptfile does not say what the package follows",
                where=Location(file=self.file),
                why="it has no section `upstream`",
                hint="add upstream.git with repo, directory and ref, "
                "or fetch the package with: pkgupdate get",
            )
        return self.upstream

    def require_lock(self) -> LockSection:
        """What was last fetched. Raises PackageError `lock-missing` if that is not known."""
        if self.lock is None:
            raise PackageError(
                "lock-missing",
                "the Kptfile does not say what was last fetched",
                where=Location(self.file, self.line_of("upstreamLock")),
                why="without the version that the local files come from, nobody can tell which "
                "differences are local changes",
                hint="find that version: pkgupdate adopt PACKAGE\n"
                "or name it: pkgupdate update PACKAGE --original REF\n"
                "or let upstream win wherever files differ: --accept-upstream",
            )
        return self.lock

    def functions(self, pipeline_list: str) -> list[Node]:
        """The functions in `mutators` or `validators`, in order."""
        pipeline = _followed(self._root.get("pipeline"))
        functions = pipeline.get(pipeline_list) if isinstance(pipeline, MappingNode) else None
        functions = _followed(functions)
        return [e.value for e in functions.entries] if isinstance(functions, ListNode) else []

    def line_of(self, section: str) -> int:
        """The line on which a section begins, 0 if it is not there."""
        index = self._root.index(section)
        key = self._root.entries[index].key if index >= 0 else None
        return self.document.line_of(key.start) if key else 0

    def _text(self, parent: Node | None, key: str) -> str:
        """The scalar below a key as written (`ref: 1.10` is `1.10`), empty if there is none."""
        parent = _followed(parent)
        node = _followed(parent.get(key)) if isinstance(parent, MappingNode) else None
        if node is None:
            return ""
        if not isinstance(node, Scalar):
            raise self._broken(node, f"{key} has to be a text")
        return "" if node.text in ("null", "~") and not node.style else node.text

    def _directory(self, git: MappingNode) -> str:
        locked = git_fields(self.document.data, "upstreamLock").get("ref")
        ref = locked if isinstance(locked, str) else self._text(git, "ref")
        return full_directory(self._text(git, "directory") or "/", ref)

    def _git(self, section: MappingNode) -> MappingNode:
        kind = self._text(section, "type")
        if kind not in ("", "git"):
            raise self._broken(section, f"type {kind!r} is not known; the only one is git")
        git = self._map(section, "git")
        if git is None:
            raise self._broken(section, "`git` with repo, directory and ref is missing")
        return git

    def _required(self, git: MappingNode, key: str, where: str) -> str:
        text = self._text(git, key)
        if not text:
            raise self._broken(git, f"{where}.{key} is missing or empty")
        return text

    def _map(self, parent: MappingNode, key: str) -> MappingNode | None:
        node = _followed(parent.get(key))
        if node is None or (isinstance(node, Scalar) and not isinstance(node.data, str)):
            return None
        if not isinstance(node, MappingNode):
            raise self._broken(node, f"{key} has to be a map")
        return node if node.entries else None

    def _broken(self, node: Node, why: str) -> PackageError:
        line = self.document.line_of(node.start)
        cause = false_space(self.document.text, self.document.line_of(node.end) + 1)
        return _broken(self.file, *(cause or (line, why)))


def kptfile_of(package: Folder) -> Kptfile:
    """Read the Kptfile of a package on disk. Raises OSError, `too-large`, and as `read_kptfile`."""
    path = package / KPTFILE
    with open_file(path) as file:
        return read_kptfile(read_limited(file, str(path)), str(path))


def read_kptfile(content: bytes, file: str = KPTFILE) -> Kptfile:
    """Read a Kptfile.

    Raises PackageError `kptfile-broken`, with the line, if it is no YAML map, DocumentError
    `too-large`.
    """
    if len(content) > LIMITS.max_yaml_size:  # as text it would take as much memory again
        raise too_long(len(content), file)
    text = decode(content)
    if text is None:
        raise _broken(file, *decoding_problem(content))
    try:
        return Kptfile(Document(text, name=file), file)
    except DocumentError as e:
        if e.code == "too-large":
            raise
        raise _broken(file, e.where.line, e.why or e.what) from e


def full_directory(directory: str, ref: str) -> str:
    """Complete a directory that Porch wrote relative to the one registered for its repository.

    Heuristic: it has no leading slash, unlike kpt's, and the tag is `PREFIX/DIRECTORY/vNUMBER`.
    """
    tag = None if directory.startswith("/") else _PORCH_TAG.fullmatch(ref)
    return f"/{tag[1]}" if tag and tag[1].endswith(f"/{directory}") else directory


def source_of(section: UpstreamSection | LockSection) -> tuple[tuple[str, str, str], str]:
    """Repository and directory, equal for two spellings of the same ones.

    Raises UpstreamError `bad-address`.
    """
    from pkgupdate.upstream.address import normal_directory
    from pkgupdate.upstream.remote import parse_remote

    return parse_remote(section.repo).key, normal_directory(section.directory)


def address_of(section: UpstreamSection | LockSection) -> str:
    """Repository, directory and ref for people: as in a command, without credentials."""
    from pkgupdate.printable import printable, redact
    from pkgupdate.upstream.remote import is_source

    if is_source(section.repo):
        return printable(
            redact(f"{section.repo.partition('::')[2] or 'generator'}@{section.ref}")
        ).rstrip("@")
    repo = section.repo.removesuffix(".git") + ".git"
    directory = section.directory.strip("/")
    place = f"{repo}/{directory}" if directory else repo
    return printable(redact(f"{place}@{section.ref}" if section.ref else place))


def git_fields(data: MaybeValue, section: str) -> dict[Value, Value]:
    """`upstream.git` or `upstreamLock.git` as it is written; empty if that is no map."""
    fields = data.get(section) if isinstance(data, dict) else None
    git = fields.get("git") if isinstance(fields, dict) else None
    return git if isinstance(git, dict) else {}


def without_fields(data: Value, fields: Sequence[Path] = OWN_FIELDS) -> Value:
    """The data of a Kptfile without these fields; a `metadata` that gets empty goes, too."""
    if not isinstance(data, dict):
        return data
    kept = {key: value for key, value in data.items() if (key,) not in fields}
    metadata = kept.get("metadata")
    if isinstance(metadata, dict):
        rest = {k: v for k, v in metadata.items() if ("metadata", k) not in fields}
        kept["metadata"] = rest
        if not rest:
            del kept["metadata"]
    return kept


def _followed(node: Node | None) -> Node | None:
    return node.target if isinstance(node, Alias) else node


def _broken(file: str, line: int, why: str) -> PackageError:
    return PackageError(
        "kptfile-broken",
        "the Kptfile cannot be read",
        where=Location(file=file, line=line),
        why=why,
        hint=_HINT,
    )
