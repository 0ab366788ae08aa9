"""The format of `.pkgupdate-base`: a header line with the format version, then JSON.

The header keeps the file from parsing as a resource. Its id covers the data, not the text, so it
survives line-ending conversion and whitespace fixers.
"""

import hashlib
import json
from collections.abc import Iterable, Mapping
from typing import Final, NamedTuple

from pkgupdate.document.document import BOM
from pkgupdate.document.encoding import decode
from pkgupdate.errors import Location, PackageError, newer_format_error
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.kptfile.kptfile import INPUTS, Kptfile
from pkgupdate.package.tree import FileKind, FileState, MemoryTree, Tree
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.sources.masking import PRIVATE_PLACEHOLDER_START, Masker
from pkgupdate.sources.source import Files, oci_digest
from pkgupdate.util.limits import check_size_limit
from pkgupdate.util.lines import to_crlf, to_lf

_HEADER: Final = "%pkgupdate-base "
_FORMAT: Final = "3"
_WITH_PRIVATE_VALUES: Final = "4"
"""Only a base that masks such a value has it, so that other teams can still mix releases."""
_READABLE: Final = ("1", "2", _FORMAT, _WITH_PRIVATE_VALUES)
"""All have the same JSON. Each adds digests that a reader of the one before cannot restore."""


class Base(NamedTuple):
    """The upstream files of the locked version, with secret values masked using `salt`."""

    source: str
    version: str
    salt: str
    files: Files

    @property
    def content_hash(self) -> str:
        """The hash that the Kptfile records."""
        files = {
            path: [state.kind, oci_digest(state.content)] for path, state in self.files.items()
        }
        data = json.dumps([self.source, self.version, self.salt, files], sort_keys=True)
        return hashlib.sha256(data.encode()).hexdigest()[:40]

    def dump(self) -> bytes:
        """Serialize deterministically, one line per line of each file."""
        files = {
            path: {
                "kind": state.kind,
                "lines": state.content.decode(errors="surrogateescape").split("\n"),
            }
            for path, state in sorted(self.files.items())
        }
        data = {"source": self.source, "version": self.version, "salt": self.salt, "files": files}
        text = json.dumps(data, separators=(",\n", ": "))
        version = _WITH_PRIVATE_VALUES if PRIVATE_PLACEHOLDER_START in text else _FORMAT
        content = f"{_HEADER}{version}\n{text}\n".encode()
        check_size_limit(len(content), BASE_FILE)
        return content


def require_known_format(text: str, file: str = BASE_FILE) -> None:
    """Raise ApplyError `format-too-new` if a newer release wrote a base file."""
    header = text.removeprefix(BOM).partition("\n")[0]
    version = header.removeprefix(_HEADER).strip()
    if version.isdigit() and version not in _READABLE:
        raise newer_format_error("the stored base", file, version)


def parse_base(text: str) -> Base:
    """Parse a base file. Raises PackageError `base-damaged`, and the error for newer formats."""
    require_known_format(text)
    _header, _, body = text.partition("\n")
    try:
        data = json.loads(body)
        files = {
            path: FileState.whole(
                FileKind(file["kind"]), "\n".join(file["lines"]).encode(errors="surrogateescape")
            )
            for path, file in data["files"].items()
        }
        return Base(str(data["source"]), str(data["version"]), str(data["salt"]), files)
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as error:
        raise _damaged_base_error("it is not in the expected format") from error


def read_base(tree: Tree, kptfile: Kptfile) -> Base:
    """Read a package's base and verify it against the Kptfile."""
    if BASE_FILE not in tree.entries:
        raise _damaged_base_error("the file is missing; it must be committed with the package")
    base = parse_base(decode(tree.read(BASE_FILE)) or "")
    if base.content_hash != kptfile.tracking.get("base"):
        raise _damaged_base_error("it does not match the annotation pkgupdate.dev/base")
    check_upstream_paths(frozenset(base.files))
    return base


def read_base_tree(tree: Tree, kptfile: Kptfile) -> Tree:
    """Return a package's base with the secret values that are unchanged locally."""
    base = read_base(tree, kptfile)
    return MemoryTree(Masker(base.salt).restore_secrets(base.files, tree))


def _damaged_base_error(why: str) -> PackageError:
    return PackageError(
        "base-damaged",
        "the stored merge base cannot be used",
        where=Location(BASE_FILE),
        why=why,
        hint=f"restore {BASE_FILE} and the Kptfile from the same commit",
    )


def inputs_hash(base: Base, tracking: Mapping[str, str], values: Iterable[bytes]) -> str:
    """Hash what a chart's base was rendered from. The base's own hash includes its salt."""
    # Clones of one commit may have different line endings.
    return _hash_of_inputs(base, tracking, map(to_lf, values))


def has_recorded_inputs(base: Base, tracking: Mapping[str, str], values: Iterable[bytes]) -> bool:
    """Return whether a chart's base was rendered from these values.

    Releases up to 0.13.0 hashed them with the line endings of the clone that made the update.
    """
    contents = list(values)
    forms = (map(to_lf, contents), contents, map(to_crlf, contents))
    return any(tracking.get(INPUTS) == _hash_of_inputs(base, tracking, form) for form in forms)


def _hash_of_inputs(base: Base, tracking: Mapping[str, str], values: Iterable[bytes]) -> str:
    options = [tracking.get(key, "") for key in ("helm", "file", "files", "where")]
    data = json.dumps([base.content_hash, options, [oci_digest(content) for content in values]])
    return hashlib.sha256(data.encode()).hexdigest()[:40]
