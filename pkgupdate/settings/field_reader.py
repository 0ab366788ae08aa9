"""Read the fields of a user-written YAML file, with file and line in every error."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pkgupdate.errors import Location, PkgUpdateError, PolicyError
from pkgupdate.settings.table import did_you_mean

if TYPE_CHECKING:
    from pkgupdate.document import nodes
    from pkgupdate.document.document import Document


def settings_text(content: bytes, file: str) -> str:
    """Decode a settings file. Raises PolicyError `policy-unreadable`."""
    from pkgupdate.document.encoding import decode, decoding_problem

    text = decode(content)
    if text is None:
        line, why = decoding_problem(content)
        raise PolicyError(
            "policy-unreadable",
            "cannot read the settings file",
            where=Location(file, line),
            why=why,
            hint="save the file as UTF-8",
        )
    return text


def refuse_duplicate_keys(document: Document, file: str) -> None:
    """Raise PolicyError `policy-shape` if a key is repeated: one of its values would be ignored."""
    for key, line in document.duplicate_keys:
        raise PolicyError(
            "policy-shape",
            f"the key {key!r} appears twice",
            where=Location(file, line),
            hint="combine the two entries into one",
        )


class FieldReader:
    """Reads nodes of one document. Every method may raise PolicyError."""

    def __init__(self, path: Path, document: Document) -> None:
        self.path = path
        self.document = document
        refuse_duplicate_keys(document, str(path))

    def error(
        self,
        code: str,
        what: str,
        node: nodes.Node | None = None,
        *,
        path: str = "",
        hint: str = "",
    ) -> PolicyError:
        """Return an error located at a node."""
        from pkgupdate.document.parse import find_invalid_whitespace

        where = self.location(node, path)
        line, why = find_invalid_whitespace(self.document.text, where.line) or (where.line, "")
        return PolicyError(code, what, where=where._replace(line=line), why=why, hint=hint)

    def location(self, node: nodes.Node | None, path: str = "") -> Location:
        """Return a node's location, or the first line if the node is missing."""
        line = self.document.line_number(node.start) if node is not None else 1
        return Location(str(self.path), line, path=path)

    def unknown_key_error(self, key: str, known: Sequence[str], node: nodes.Node) -> PolicyError:
        """Return the error for an unknown key."""
        hint = did_you_mean(key, tuple(known)) or "known: " + ", ".join(sorted(known))
        return self.error("unknown-setting", f"there is no setting {key!r} here", node, hint=hint)

    def check_header(self, root: nodes.Mapping, name: str, api_version: str, kind: str) -> None:
        """Reject a wrong `apiVersion` or `kind`. name: how the error refers to the file."""
        for key, wanted in (("apiVersion", api_version), ("kind", kind)):
            node = root.get(key)
            if node is None or node.data != wanted:
                article = "an" if kind[0] in "AEIOU" else "a"
                raise self.error(
                    "policy-shape",
                    f"{name} is not {article} {kind} of {api_version}",
                    node,
                    path=key,
                    hint=f"write `{key}: {wanted}`"
                    + (", or upgrade pkgupdate" if node and key == "apiVersion" else ""),
                )

    def plain_value(self, node: nodes.Node) -> object:
        """Return a node's value as plain data."""
        from pkgupdate.document.values import to_plain

        return to_plain(node.data)

    def list_items(self, node: nodes.Node) -> Iterator[nodes.Node]:
        """Yield a list's items, treating null as an empty list."""
        from pkgupdate.document.nodes import Scalar, Sequence

        if isinstance(node, Scalar) and self.plain_value(node) is None:
            return
        if not isinstance(node, Sequence):
            raise self.error("policy-shape", "a list is expected here", node)
        for entry in node.entries:
            yield entry.value

    def plain_fields(self, node: nodes.Node, known: tuple[str, ...]) -> dict[str, Any]:
        """Return a map's fields as plain data."""
        self.field_nodes(node, known)
        data = self.plain_value(node)
        assert isinstance(data, dict)
        return data

    def is_inherited(self, entry: nodes.Node) -> bool:
        """Read the field `inherit` of an entry, which must be a map."""
        fields = self.plain_value(entry)
        assert isinstance(fields, dict)
        value = fields.get("inherit", True)
        if not isinstance(value, bool):
            what = "`inherit` must be true or false"
            raise self.error("policy-shape", what, entry, hint="inherit: false")
        return value

    def field_nodes(self, node: nodes.Node, known: tuple[str, ...]) -> dict[str, nodes.Node]:
        """Return a map's value nodes by key, rejecting unknown keys."""
        from pkgupdate.document.nodes import Mapping as MappingNode
        from pkgupdate.document.nodes import key_data

        if not isinstance(node, MappingNode):
            raise self.error(
                "policy-shape", f"expected a map with the fields: {', '.join(known)}", node
            )
        found = {str(key_data(entry)): entry.value for entry in node.entries}
        for key, value in found.items():
            if key not in known:
                raise self.unknown_key_error(key, known, value)
        return found

    @contextmanager
    def locate_errors(self, node: nodes.Node) -> Iterator[None]:
        """Add a node's location to errors raised in this context."""
        try:
            yield
        except PkgUpdateError as e:
            where = self.location(node)
            raise PolicyError(e.code, e.what, where=where, why=e.why, hint=e.hint) from e
