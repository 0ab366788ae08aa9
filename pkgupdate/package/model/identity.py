"""The identity of a resource: group, kind, namespace and name.

A line scan finds it in most documents, so that large files need not be parsed. Unusual formatting
falls back to the parser.
"""

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from typing import Final, NamedTuple

from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.document.stream import Part
from pkgupdate.document.template_tags import TAG, is_statement
from pkgupdate.document.values import NULL, MaybeValue, parse_plain_scalar, to_plain
from pkgupdate.errors import DocumentError
from pkgupdate.util.regex import regex
from pkgupdate.util.text_cache import once_per_text

EXPRESSION = "expression"
"""The word that stands for a tag in the identity of a template."""


class Identity(NamedTuple):
    """Identifies a resource independently of its API version.

    namespace: as written, or empty.
    name: `metadata.name`, else `generateName`, else empty, as in a `List` or `Kustomization`.
    """

    group: str
    kind: str
    namespace: str = ""
    name: str = ""

    def __str__(self) -> str:
        """Format as `apps/Deployment/shop/web`, omitting empty parts."""
        return "/".join(part for part in self if part)

    @property
    def is_named(self) -> bool:
        """Whether the resource has a name."""
        return bool(self.name)

    @property
    def is_cluster_object(self) -> bool:
        """Whether this is a cluster object, and so unique across directories.

        A function config is not: each directory may have its own `setters`.
        """
        is_for_functions = self.kind == "ConfigMap" or self.group == "fn.kpt.dev"
        return self.is_named and bool(self.namespace or not is_for_functions)

    def with_name(self, namespace: str, name: str) -> Identity:
        """Return the same kind with a different namespace and name."""
        return self._replace(namespace=namespace, name=name)

    @property
    def merge_comment(self) -> tuple[str, str]:
        """Namespace and name for a merge comment. kpt omits a `generateName` (ends in a dash)."""
        return self.namespace, "" if self.name.endswith("-") else self.name

    @property
    def upstream_identifier(self) -> str:
        """The value of kpt's `upstream-identifier` annotation."""
        namespace, name = self.merge_comment
        return "|".join((self.group, self.kind, namespace or "default", name))


class FetchedNames(NamedTuple):
    """The identities that upstream ships, by those that a pipeline gave them before a merge.

    None stands for a resource that upstream does not ship, because a step generated it.
    """

    original: Mapping[Identity, Identity | None] = {}
    upstream: Mapping[Identity, Identity | None] = {}


AS_MERGED: Final = FetchedNames()
"""The sides of a merge are as upstream ships them."""


def parse_identity(data: MaybeValue) -> Identity | None:
    """Return the identity in parsed data, or None if it is not a resource."""
    if not isinstance(data, dict):
        return None
    api_version, kind = data.get("apiVersion"), data.get("kind")
    if not isinstance(api_version, str) or not isinstance(kind, str) or not kind:
        return None
    metadata = data.get("metadata")
    fields = metadata if isinstance(metadata, dict) else {}
    name = _name_as_string(fields.get("name", NULL)) or _name_as_string(
        fields.get("generateName", NULL)
    )
    group = api_version.rpartition("/")[0]
    return Identity(group, kind, _name_as_string(fields.get("namespace", NULL)), name)


def document_identity(part: Part) -> Identity | None:
    """Return a document's identity, or None if it is not a valid resource."""
    scanned = _scan_identity(part.text)
    if isinstance(scanned, Identity):
        return scanned
    if not scanned:
        return None
    try:
        return parse_identity(part.document.data)
    except DocumentError:
        return None


def identity_in_template(part: Part) -> Identity | None:
    """Like `document_identity`, for a document that Go or Jinja tags may make invalid YAML."""
    if not _TAG_START.search(part.text):
        return document_identity(part)
    return _identity_without_tags(part.text)


@once_per_text
def _identity_without_tags(template: str) -> Identity | None:
    # An expression may be the whole `apiVersion` or namespace, so a word must take its place.
    text = TAG.sub(lambda tag: "" if is_statement(tag[0]) else EXPRESSION, template)
    if text != template:
        # The lines below may be alternatives, which are not valid YAML once their tags are gone.
        text = "".join(_IDENTIFYING_BLOCKS.findall(text)) or text
    return document_identity(Part(text, "", 1))


def identity_when_fetched(part: Part, current: Identity | None) -> Identity | None:
    """Return the identity in the merge comment, or `current` without one."""
    comment = read_merge_comment(part.text) if current else None
    if current is None or comment is None:
        return current
    namespace, name = comment
    return current.with_name(namespace, name or current.name)


_SCALAR = r"""(?:"(?P<{0}_d>[^"\\\n]*)"|'(?P<{0}_s>[^'\n]*)'|(?P<{0}_p>[A-Za-z][\w./:-]*))"""
_END = r"[ \t]*(?:[ \t]#[^\n]*)?\r?$"
_TOP = regex(rf"\n(?P<key>apiVersion|kind):[ \t]+{_SCALAR.format('v')}{_END}", re.MULTILINE)
_METADATA = regex(rf"\nmetadata:{_END}\n(?P<body>(?:(?:[ \t]+[^\n]*|#[^\n]*|\r?)\n)*+)", re.M)
_IDENTIFYING_BLOCKS = regex(r"(?m)^(?:apiVersion|kind|metadata):.*\n?(?:(?:[ \t#].*|\r?)\n)*+")
_TAG_START = regex(r"\{[{%#]")
_ODD_TOP_KEY = regex(r"\n(?:metadata|[\"'?&!*<{,\ufeff])")
"""A top-level line that may define `metadata` in a form that `_METADATA` does not read."""
_FIELD = regex(rf"(?P<key>name|namespace|generateName):[ \t]+{_SCALAR.format('v')}{_END}")


def _occur_in_order(text: str, words: Sequence[str]) -> bool:
    """Return whether the words occur in the text in this order."""
    position = 0
    for word in words:
        found = text.find(word, position)
        if found < 0:
            return False
        position = found + len(word)
    return True


@once_per_text
def _scan_identity(text: str) -> Identity | bool:
    """Scan for the identity. Return False if there is none, or True if parsing is needed."""
    top: dict[str, str] = {}
    lines = f"\n{text}\n"  # searching for line feeds is much faster than `^`
    for match in _TOP.finditer(lines):
        if match["key"] in top:
            return True
        top[match["key"]] = _matched_value(match)
    if not top:
        keys = ("apiVersion", ":", "kind", ":")
        return _occur_in_order(text, keys) or _occur_in_order(text, keys[2:] + keys[:2])
    metadata = _scan_metadata(lines)
    if len(top) != 2 or not top["kind"] or metadata is None:
        return True
    name = metadata.get("name") or metadata.get("generateName") or ""
    group = top["apiVersion"].rpartition("/")[0]
    return Identity(group, top["kind"], metadata.get("namespace", ""), name)


def _scan_metadata(lines: str) -> Mapping[str, str] | None:
    """Return the naming fields, or None if they are not plain `key: value` lines."""
    match = _METADATA.search(lines)
    if match is None:
        return None if "metadata" in lines and _ODD_TOP_KEY.search(lines) else {}
    return _scan_name_fields(match["body"])


@lru_cache(maxsize=1 << 12)  # the versions of a resource mostly have the same metadata
def _scan_name_fields(body: str) -> Mapping[str, str] | None:
    indent = ""
    found: dict[str, str] = {}
    for line in body.split("\n"):
        content = line.lstrip(" ")
        if not content.strip() or content.startswith("#"):
            continue
        indent = indent or line[: len(line) - len(content)]
        if len(indent) != len(line) - len(content) or _is_non_name_field(content):
            continue
        field = _FIELD.match(content)
        if field is None or field["key"] in found or _is_non_string_scalar(field):
            return None
        found[field["key"]] = _matched_value(field)
    return found


def _is_non_name_field(content: str) -> bool:
    key = re.match(r"[A-Za-z]\w*(?=:)", content)
    return key is not None and key[0] not in ("name", "namespace", "generateName")


def _is_non_string_scalar(match: re.Match[str]) -> bool:
    """Return whether YAML reads a plain scalar as something other than a string."""
    return not isinstance(parse_plain_scalar(match["v_p"] or "a"), str)


def _matched_value(match: re.Match[str]) -> str:
    return match["v_d"] or match["v_s"] or match["v_p"] or ""


def _name_as_string(value: MaybeValue) -> str:
    """Return a name as a string, even if YAML reads it as a number or boolean."""
    if isinstance(value, str):
        return value
    plain = to_plain(value)
    return str(plain).lower() if isinstance(plain, bool | int | float | str) else ""
