"""Read a package's name, upstream and lock from its Kptfile.

    >>> git = "{repo: 'https://example.org/shop', directory: /web, ref: v1"
    >>> text = f"upstream: {{git: {git}}}}}\\nupstreamLock: {{git: {git}, commit: ab12}}}}"
    >>> kptfile = read_kptfile(text.encode())
    >>> format_upstream(kptfile.upstream), kptfile.lock.commit
    ('https://example.org/shop.git/web@v1', 'ab12')

The lock has three places:

    the package follows                            its lock is in
    a Git folder                                   `upstreamLock.git`
    the same, in the format `v1alpha1` of kpt 0.x  `upstream.git`
    single files, a download or a chart            the annotations `pkgupdate.dev/…`

Without a commit there, the package has no lock. `rewrite.py` edits these fields.
"""

from collections.abc import Sequence
from contextlib import suppress
from functools import cached_property
from pathlib import Path as Folder
from typing import Final, NamedTuple

from pkgupdate.advice import PKG, REF, command
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decoding_problem
from pkgupdate.document.nodes import Alias, Node, Scalar
from pkgupdate.document.nodes import Mapping as MappingNode
from pkgupdate.document.nodes import Sequence as ListNode
from pkgupdate.document.parse import find_invalid_whitespace, too_large_error
from pkgupdate.document.values import MISSING, MaybeValue, Typed, Value
from pkgupdate.errors import DocumentError, Location, PackageError
from pkgupdate.field_paths import Path
from pkgupdate.kptfile import KPTFILE
from pkgupdate.secrets.locked import UNLOCK, is_locked, readable_text
from pkgupdate.util.limits import LIMITS, read_limited
from pkgupdate.util.locks import open_file
from pkgupdate.util.package_site import package_path
from pkgupdate.util.regex import regex

SECTIONS: Final = ("upstream", "upstreamLock")
"""The sections for the upstream and the last fetched version."""

FOLLOWED: Final[tuple[Path, ...]] = tuple((section,) for section in SECTIONS)

OWN_FIELDS: Final[tuple[Path, ...]] = (
    ("metadata", "name"),
    ("metadata", "namespace"),
    *FOLLOWED,
    ("status",),
    ("inventory",),
)
"""Fields that tools write for the local package. They are neither merged nor local changes."""

STATUS: Final[Path] = ("status",)
"""The result of the last render."""

_BARE_KPTFILE: Final = b"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: package\n"
_LOCAL_CONFIG: Final = "config.kubernetes.io/local-config"
NEW_KPTFILE: Final = _BARE_KPTFILE + f'  annotations:\n    {_LOCAL_CONFIG}: "true"\n'.encode()
"""The Kptfile for an upstream that has none. The annotation keeps kustomize from deploying it."""

TRACKING_PREFIX: Final = "pkgupdate.dev/"
INPUTS: Final = "inputs"
SOURCE_KEYS: Final = (
    *("type", "source", "path", "version", "commit", "digest", "base", "helm"),
    INPUTS,
)
"""Annotations that replace `upstream` and `upstreamLock`, where kpt accepts only Git folders."""
PENDING: Final = "pending"
CUSTOMIZED: Final = "customized"
SELECT: Final = "select"
RESEMBLES: Final = "resembles"
"""A release before an adopted base that explains some edits. The first update removes it."""
TRACKING_KEYS: Final = (
    *SOURCE_KEYS,
    *("file", "files", "paths", PENDING, "policy-file", "where", SELECT, CUSTOMIZED, RESEMBLES),
)
"""All annotations that belong to the local package and are never merged from upstream."""
HELM: Final = "helm"
GENERATOR: Final = "generator"
"""The package is what a chart renders, or what a program prints."""
GIT_FILE: Final = "git-file"
GIT_FILES: Final = "git-files"
GIT_JOINED: Final = "git-joined"
GIT_TYPES: Final = (GIT_FILE, GIT_FILES, GIT_JOINED)
"""The package follows one file, selected files, or a folder that it joins into one file."""

_API_VERSION = "kpt.dev/v1"
_V1ALPHA1 = "kpt.dev/v1alpha1"
_OLD_VERSIONS = (_V1ALPHA1, "kpt.dev/v1alpha2")
_PORCH_TAG = regex(r"(?!refs/|drafts/|proposed/)(.+)/v[0-9]+(?:\.[0-9]+\.[0-9]+(?:[-+][\w.+-]+)?)?")
_PORCH_UNPUSHED = "not-pushed"
_HINT = "a Kptfile is one YAML document with apiVersion: kpt.dev/v1 and kind: Kptfile"
_MISPLACED_LINE = regex("mapping values are not allowed|while parsing a block|has a tab")
"""What the YAML parser says about a line with the wrong indentation."""
_INDENTATION_HINT = (
    "check the indentation of this line and the one above: "
    "the keys of one map must start in the same column, after spaces only"
)


class UpstreamSection(NamedTuple):
    """A package's upstream. An empty `ref` or `strategy` means the default."""

    repo: str
    directory: str
    ref: str
    strategy: str = ""


class LockSection(NamedTuple):
    """The last fetched version."""

    repo: str
    directory: str
    ref: str
    commit: str


class Kptfile:
    """A parsed Kptfile. `file` is its path for messages.

    Sections are read lazily, so that an invalid one affects only its users. Reading raises
    PackageError `kptfile-broken`, or `kptfile-version` for the upstream or lock of an unknown
    version.

    whole_directories: what the relative upstream directories in its text stand for.
    """

    def __init__(
        self, document: Document, file: str, whole_directories: dict[str, str] | None = None
    ) -> None:
        if not isinstance(document.root, MappingNode):
            raise _broken_kptfile_error(file, 1, "it is not a map")
        self.document = document
        self.file = file
        self._root = document.root
        self._whole_directories = whole_directories or {}

    @property
    def name(self) -> str:
        """`metadata.name`, empty if there is none."""
        return self._scalar_text(self._root.get("metadata"), "name")

    @property
    def api_version(self) -> str:
        """The format version; that of kpt 1 if none is given."""
        return self._scalar_text(self._root, "apiVersion") or _API_VERSION

    @property
    def has_old_format(self) -> bool:
        """Whether kpt 0.x or an alpha release of kpt 1 wrote it, so that kpt 1 rejects it."""
        return self.api_version in _OLD_VERSIONS

    @property
    def has_one_ref(self) -> bool:
        """Whether one field is both ref and lock, so only the locked commit reveals an edit."""
        return "commit" in self.tracking or self.is_v1alpha1

    @property
    def is_v1alpha1(self) -> bool:
        """Whether it has the format of kpt 0.x, without `upstreamLock` and `updateStrategy`."""
        return self.api_version == _V1ALPHA1

    @cached_property
    def tracking(self) -> dict[str, str]:
        """The `TRACKING_KEYS` annotations that are set, without their prefix."""
        parent = _child(self._root.get("metadata"), "annotations")
        values = {key: self._scalar_text(parent, TRACKING_PREFIX + key) for key in TRACKING_KEYS}
        return {key: value for key, value in values.items() if value}

    @property
    def listed_files(self) -> list[str]:
        """The manifests that the package is limited to; empty if it owns its whole folder."""
        listed = self.tracking.get("files")
        return listed.split("\n") if listed else []

    @property
    def source_type(self) -> str:
        """The type of an annotated source; empty for a Git folder, which takes precedence."""
        if self._has_upstream_section:
            return ""
        return self.tracking.get("type", "")

    @property
    def stores_base(self) -> bool:
        """Whether the merge base is committed with the package instead of fetched from Git."""
        return self.source_type not in ("", *GIT_TYPES)

    def _lock_from_annotations(self) -> LockSection:
        get = self.tracking.get
        source, version = get("source", ""), get("version", "")
        if self.source_type not in (*GIT_TYPES, GENERATOR, "url", HELM, "oci"):
            why = f"{TRACKING_PREFIX}type {self.source_type!r} is unknown to this release"
            raise _broken_kptfile_error(self.file, self.section_line_number("metadata"), why)
        if self.stores_base:
            return LockSection(f"{self.source_type}::{source}", "/", version, get("base", ""))
        return LockSection(source, get("path", "/"), version, get("commit", ""))

    @property
    def has_own_upstream(self) -> bool:
        """Whether the package has its own upstream."""
        with suppress(PackageError):  # a malformed annotation is reported when it is used
            return self._has_upstream_section or bool(self.source_type)
        return True

    @property
    def _has_upstream_section(self) -> bool:
        section = _child(self._root, "upstream")
        return section is not None and bool(section.data) and not isinstance(section.data, Typed)

    @cached_property
    def upstream(self) -> UpstreamSection | None:
        """The package's upstream, if any."""
        self.check_version()
        section = self._nonempty_map(self._root, "upstream")
        if self.source_type:
            repo, directory, ref, _ = self._lock_from_annotations()
            return UpstreamSection(repo, directory, ref)
        if section is None:
            return None
        git = self._git_section(section)
        return UpstreamSection(
            self._required_field(git, "repo", "upstream.git"),
            self._upstream_directory(git),
            self._scalar_text(git, "ref"),
            self._scalar_text(section, "updateStrategy"),
        )

    @cached_property
    def lock(self) -> LockSection | None:
        """The last fetched version; None if no commit is recorded."""
        self.check_version()
        if self.source_type:
            lock = self._lock_from_annotations()
            return lock if lock.commit else None
        section_name = "upstream" if self.is_v1alpha1 else "upstreamLock"
        section = self._nonempty_map(self._root, section_name)
        if section is None:
            return None
        # Porch writes a generic lock, or no commit, for a revision that is only in its database.
        if self._scalar_text(section, "type") == "generic":
            return None
        git = self._git_section(section)
        if self._scalar_text(git, "commit") in ("", _PORCH_UNPUSHED):
            return None
        return LockSection(
            self._required_field(git, "repo", f"{section_name}.git"),
            self._upstream_directory(git),
            self._scalar_text(git, "ref"),
            self._scalar_text(git, "commit"),
        )

    @property
    def written_directory(self) -> str:
        """`upstream.git.directory` as the text has it, which may be relative."""
        return self._scalar_text(_child(_child(self._root, "upstream"), "git"), "directory") or "/"

    def check_version(self) -> None:
        """Raise PackageError `kptfile-version` unless a release of kpt writes this version."""
        if self.api_version == _API_VERSION or self.has_old_format:
            return
        raise PackageError(
            "kptfile-version",
            f"the Kptfile has an unknown version {self.api_version!r}",
            where=Location(self.file, self.section_line_number("apiVersion")),
            why=f"only {_API_VERSION}, v1alpha1 and v1alpha2 are supported",
            hint=f"upgrade pkgupdate, or use {_API_VERSION}",
        )

    def validate(self) -> None:
        """Read all sections now. Raises PackageError `kptfile-broken`, `kptfile-version`."""
        _ = self.name, self.upstream, self.lock

    @property
    def data_without_own_fields(self) -> Value:
        """The data without `OWN_FIELDS`, as kpt reads it."""
        from pkgupdate.kptfile.config_quotes import with_config_as_text

        return without_fields(with_config_as_text(self.document))

    def require_upstream(self) -> UpstreamSection:
        """Return the upstream. Raises PackageError `upstream-missing`."""
        if self.upstream is None:
            raise PackageError(
                "upstream-missing",
                "the package has no upstream",
                where=Location(file=self.file),
                why="its Kptfile has no `upstream` section",
                hint="add upstream.git with repo, directory and ref, "
                f"or find the version that it came from: {command('adopt', PKG, 'REPO.git/PATH')}",
            )
        return self.upstream

    def require_lock(self) -> LockSection:
        """Return the lock. Raises PackageError `lock-missing`."""
        if self.lock is None:
            raise PackageError(
                "lock-missing",
                "the Kptfile does not record the last fetched commit",
                where=Location(self.file, self.section_line_number("upstreamLock")),
                why="a three-way merge needs the original version to determine which "
                "differences are local changes",
                hint=f"find that version: {command('adopt', PKG)}\n"
                f"or specify it: {command('update', PKG, '--original', 'TAG', ref=REF)}\n"
                "or let upstream win the collisions: --accept-upstream",
            )
        return self.lock

    def pipeline_function_nodes(self, pipeline_list: str) -> list[Node]:
        """Return the nodes of the `mutators` or `validators`."""
        functions = _child(self._root.get("pipeline"), pipeline_list)
        if not isinstance(functions, ListNode):
            return []
        return [entry.value for entry in functions.entries]

    def section_line_number(self, section: str) -> int:
        """Return the first line of a section; 0 if it is missing."""
        index = self._root.index(section)
        key = self._root.entries[index].key if index >= 0 else None
        return self.document.line_number(key.start) if key else 0

    def _scalar_text(self, parent: Node | None, key: str) -> str:
        """Return a scalar as written, so that `1.10` keeps its zero; empty if it is missing."""
        node = _child(parent, key)
        if node is None:
            return ""
        if not isinstance(node, Scalar):
            raise self._error_at_node(node, f"{key} must be a string")
        is_null = node.text in ("null", "~") and not node.style
        return "" if is_null else node.text

    def _upstream_directory(self, git: MappingNode) -> str:
        locked = git_section_fields(self.document.data, "upstreamLock").get("ref")
        ref = locked if isinstance(locked, str) else self._scalar_text(git, "ref")
        directory = complete_porch_directory(self._scalar_text(git, "directory") or "/", ref)
        return self._whole_directories.get(directory, directory)

    def _git_section(self, section: MappingNode) -> MappingNode:
        kind = self._scalar_text(section, "type")
        if kind not in ("", "git"):
            raise self._error_at_node(section, f"type {kind!r} is not supported; only git is")
        git = self._nonempty_map(section, "git")
        if git is None:
            raise self._error_at_node(section, "`git` with repo, directory and ref is missing")
        return git

    def _required_field(self, git: MappingNode, key: str, where: str) -> str:
        text = self._scalar_text(git, key)
        if not text:
            raise self._error_at_node(git, f"{where}.{key} is missing or empty")
        return text

    def _nonempty_map(self, parent: MappingNode, key: str) -> MappingNode | None:
        node = _child(parent, key)
        is_unset = isinstance(node, Scalar) and not isinstance(node.data, str)  # `null` or `false`
        if node is None or is_unset:
            return None
        if not isinstance(node, MappingNode):
            raise self._error_at_node(node, f"{key} must be a map")
        return node if node.entries else None

    def _error_at_node(self, node: Node, why: str) -> PackageError:
        line = self.document.line_number(node.start)
        # A pasted no-break space changes the structure, and is then the better explanation.
        cause = find_invalid_whitespace(self.document.text, self.document.line_number(node.end) + 1)
        return _broken_kptfile_error(self.file, *(cause or (line, why)))


def read_package_kptfile(package: Folder) -> Kptfile:
    """Read the Kptfile of a package on disk. Raises OSError, `too-large`, and as `read_kptfile`."""
    path = package_path(package, KPTFILE)
    with open_file(path) as file:
        return read_kptfile(read_limited(file, str(path)), str(path))


def initial_kptfile_content(kptfile: Kptfile) -> bytes:
    """Return the new Kptfile that this one began as. Before 0.3.0, it had no annotation."""
    return NEW_KPTFILE if _LOCAL_CONFIG in kptfile.document.text else _BARE_KPTFILE


def read_kptfile(content: bytes, file: str = KPTFILE) -> Kptfile:
    """Parse a Kptfile. Raises PackageError `kptfile-broken` and DocumentError `too-large`."""
    if len(content) > LIMITS.max_yaml_size:  # decoding would double the memory use
        raise too_large_error(len(content), file)
    text = readable_text(KPTFILE, content)
    if text is None:
        raise _undecodable_error(content, file)
    try:
        return Kptfile(Document(text, name=file), file)
    except DocumentError as e:
        if e.code == "too-large":
            raise
        raise _broken_kptfile_error(file, e.where.line, e.why or e.what) from e


def complete_porch_directory(directory: str, ref: str) -> str:
    """Complete a directory that Porch wrote relative to the one registered for its repository.

    Heuristic: it has no leading slash, unlike kpt's, and the tag is `PREFIX/DIRECTORY/v3` or
    `PREFIX/DIRECTORY/v2.0.0`. For other refs, see `planning/upstream_directory.py`.
    """
    if directory.startswith("/"):
        return directory
    tag = _PORCH_TAG.fullmatch(ref)
    if tag and tag[1].endswith(f"/{directory}"):
        return f"/{tag[1]}"
    return directory


def normalized_source(section: UpstreamSection | LockSection) -> tuple[tuple[str, str, str], str]:
    """Return the normalized repository and directory. Raises UpstreamError `bad-address`."""
    from pkgupdate.upstream.address import normalize_directory
    from pkgupdate.upstream.remote import parse_remote

    return parse_remote(section.repo).key, normalize_directory(section.directory)


def format_upstream(section: UpstreamSection | LockSection) -> str:
    """Format repository, directory and ref as on the command line, without credentials."""
    from pkgupdate.secrets.printable import printable, redact
    from pkgupdate.upstream.remote import is_non_git_source

    if is_non_git_source(section.repo):
        place = section.repo.partition("::")[2] or "generator"
    else:
        repo = section.repo.removesuffix(".git") + ".git"
        place = "/".join(filter(None, (repo, section.directory.strip("/"))))
    if section.ref:
        place += f"@{section.ref}"
    return printable(redact(place))


def git_section_fields(data: MaybeValue, section: str) -> dict[Value, Value]:
    """Return the raw `upstream.git` or `upstreamLock.git`; empty if it is not a map."""
    fields = data.get(section) if isinstance(data, dict) else None
    git = fields.get("git") if isinstance(fields, dict) else None
    return git if isinstance(git, dict) else {}


def kptfile_status(data: MaybeValue) -> MaybeValue:
    """Return the raw `status`."""
    return data.get("status", MISSING) if isinstance(data, dict) else MISSING


def without_fields(data: Value, fields: Sequence[Path] = OWN_FIELDS) -> Value:
    """Remove fields from a Kptfile's data, and `metadata` if that leaves it empty."""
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


def _child(parent: Node | None, key: str) -> Node | None:
    """Return the value of a key, following aliases; None unless the parent is a map that has it."""
    parent = _resolve_alias(parent)
    if not isinstance(parent, MappingNode):
        return None
    return _resolve_alias(parent.get(key))


def _resolve_alias(node: Node | None) -> Node | None:
    return node.target if isinstance(node, Alias) else node


def _undecodable_error(content: bytes, file: str) -> PackageError:
    if not is_locked(KPTFILE, content):
        return _broken_kptfile_error(file, *decoding_problem(content))
    error = _broken_kptfile_error(file, 1, "it is still encrypted")
    error.hint = UNLOCK
    return error


def _broken_kptfile_error(file: str, line: int, why: str) -> PackageError:
    return PackageError(
        "kptfile-broken",
        "the Kptfile cannot be read",
        where=Location(file=file, line=line),
        why=why,
        hint=_INDENTATION_HINT if _MISPLACED_LINE.search(why) else _HINT,
    )
