"""Find Secret values and credentials, for reports, the stored base and programs' messages.

- A map with `kind: Secret` shows only its keys and a few identifying fields, at any depth
  and also in embedded YAML or JSON. So do the items of a `SecretList` or `secretGenerator`,
  and the `template` and `encryptedData` of a `SealedSecret` or `ExternalSecret`.
- The names and patterns of `secrets/credentials.py` are hidden everywhere.
- The last-applied annotations of kubectl and pkgupdate are redacted too.
- So is the value of a JSON patch operation on such a field.
- kpt's record of a render shows its steps and places, but neither messages nor values.
- Invalid YAML is hidden entirely if it appears to contain a Secret, else by `secrets/lines.py`.
"""

import re
from bisect import bisect_right
from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from enum import Enum, auto
from itertools import accumulate, pairwise
from typing import Any, Final, NamedTuple

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.nodes import Alias, Collection, Entry, Node, Scalar, key_data
from pkgupdate.document.nodes import Mapping as Map
from pkgupdate.document.nodes import Sequence as List
from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.values import NULL, Missing, Typed, Value
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.profiles.kpt_writes import RENDER_STATUS, RENDER_STATUS_STRUCTURE, RENDERED
from pkgupdate.secrets.clients import names_client, password_positions
from pkgupdate.secrets.credentials import (
    default_in,
    find_credentials,
    is_credential,
    is_flag_credential,
    may_have_password_flag,
    may_name_credential,
)
from pkgupdate.secrets.lines import (
    GENERATOR,
    STRING_DATA_POINTER,
    Span,
    looks_secret,
    password_lines,
    secret_lines,
    unescape_text,
)
from pkgupdate.secrets.printable import redact, replace_spans
from pkgupdate.util.lines import lines_of
from pkgupdate.util.text_cache import once_per_text

HIDDEN: Final = "(hidden)"

_SHOWN_FIELDS = frozenset(
    ("apiVersion", "kind", "type", "immutable", "metadata", "name", "namespace")
) | {"behavior", "envs", "files", "options"}
"""The visible fields of a Secret, a reference to a Secret, or a Secret generator."""
_COPY = "last-applied"
"""Part of the key of every annotation that holds a copy of the object."""
_PACKED = "UEsDB"
"""The base64 prefix of a zip archive, the format of pkgupdate's last-applied annotation."""
_DATA_FIELD = r"\b(?:data|stringData)\b"
_HIDDEN_BY_SIBLINGS = ("value", "patch")
"""The keys that the other fields of their map can make secret."""
_MAX_NESTING = 4
"""Documents embedded in strings are parsed to this depth; deeper ones are hidden."""


class _Context(Enum):
    """The context of a value, which determines whether it is hidden."""

    ORDINARY = auto()
    SECRET = auto()
    SECRET_LIST = auto()
    SECRETS = auto()
    """The items of a SecretList."""
    GENERATOR = auto()
    """A resource that generates a Secret from a template."""
    SHOWN = auto()
    """A field of a Secret that may be shown."""
    RENDER_STATUS = auto()
    HIDDEN = auto()


class _Arguments(NamedTuple):
    """The context of a container's `args`, if its `command` may take a password after a flag."""

    command: tuple[str, ...]


type _Part = _Context | _Arguments

_LABEL = r"(?:# )?\(hidden\)"
_HIDDEN_LINE = r"""(?m)^[ \t#'"]*+(?![|>][\d+-]{0,2}\s*$)(\S(?:.*[^\s'"])?)"""
"""One line of a hidden range, without its indentation, `#`, quotes or block scalar header."""

type _Steps = tuple[object, ...]
type Places = Mapping[_Steps, _Part]
"""The paths of the Secrets in a resource; a None segment means any list item.

A password that follows its flag in a list is recorded by value, because its index can change.
"""

_NOWHERE: Places = {}
_NULLS = (NULL, None)


def hide_secrets(value: Any, path: Path = (), places: Places = _NOWHERE) -> Any:
    """Return the value with secrets redacted, or the same object if it has none.

    value: canonical or plain data, or MISSING.
    path: the value's path in its resource.
    places: the known Secrets in that resource.
    """
    if isinstance(value, Missing):
        return value
    part, steps = _context_at_path(path, places)
    item_key = _merge_key_fields(path[-2]) if len(path) > 1 else {}
    name = _value_name(path[-1], item_key) if path else None
    is_hidden_by_name = _is_password(name, value) or _is_render_message(name, item_key)
    if is_hidden_by_name or (places and _flag_location(steps, value) in places):
        part = _Context.HIDDEN
    return _Redactor(lambda _: HIDDEN).redact_value(value, part, steps, places)


def is_secret_value(path: Path, places: Places, values: Iterable[Any] = ()) -> bool:
    """Return whether the path leads to a Secret's value, or one of its values follows a flag."""
    part, steps = _context_at_path(path, places)
    return part is _Context.HIDDEN or any(
        _flag_location(steps, value) in places or _has_unmarked_secret(value, steps, places)
        for value in values
    )


def _has_unmarked_secret(value: Any, steps: _Steps, places: Places) -> bool:
    """Return whether a list has a secret that the list alone does not reveal as one."""
    items = _unwrap_typed_value(value)
    return isinstance(items, list) and any(
        context is not _Context.HIDDEN and _flag_location((*steps, None), item) in places
        for item, context in zip(items, _list_item_contexts(_Context.ORDINARY, items), strict=True)
    )


def _flag_location(steps: _Steps, value: Any) -> _Steps:
    return steps, str(_unwrap_typed_value(value)) if not isinstance(value, dict | list) else None


def _unwrap_typed_value(value: Any) -> Any:
    return value.value if isinstance(value, Typed) else value


def _list_item_contexts(part: _Part, items: Iterable[Any]) -> Iterator[_Part]:
    """Yield the context of each list item, which is hidden after a flag such as `--password`."""
    values = [*map(_unwrap_typed_value, items)]
    command = part.command if isinstance(part, _Arguments) else ()
    words = [*command, *map(_as_word, values)]
    passwords = password_positions(words) if any(words) else ()
    for position, (before, item) in enumerate(pairwise([None, *values]), len(command)):
        is_secret = position in passwords or is_flag_credential(before, item)
        yield _Context.HIDDEN if is_secret else _child_context(part, None)


def _as_word(item: Any) -> str:
    plain = _unwrap_typed_value(item)
    return str(plain) if type(plain) in (str, int, float) else ""


def _arguments_context(key: Any, data: Mapping[Any, Any]) -> _Part:
    """Return the context of a value in an ordinary map, which may be a container."""
    command = _unwrap_typed_value(data.get("command"))
    if key != "args" or not names_client(str(command)):
        return _Context.ORDINARY
    return _Arguments(tuple(map(_as_word, command if isinstance(command, list) else [command])))


def secret_locations(versions: Iterable[Any]) -> Places:
    """Find the Secrets in any version of a resource, without parsing embedded documents.

    versions: canonical or plain data.
    """
    found: dict[_Steps, _Part] = {}
    for version in versions:
        _collect_secret_locations(version, (), found)
    return found


def secret_locations_of_kind(*kinds: str) -> Places:
    """Return `secret_locations` for a resource of which only the kind is known."""
    part = _map_context(_Context.ORDINARY, kinds)
    return {} if part is _Context.ORDINARY else {(): part}


def may_be_redacted(text: str) -> bool:
    """Check cheaply whether reports could hide any part of a YAML or JSON text."""
    plain = unescape_text(text)
    return _may_have_secret_key(plain) or _PACKED in plain or redact(plain) != plain


@once_per_text
def _may_have_secret_key(text: str) -> bool:
    """Check cheaply for values that only their place in the structure reveals as secret."""
    return (
        _mentions_secret_kind(text)
        or _mentions_render(text)
        or STRING_DATA_POINTER in text
        or may_name_credential(text)
        or may_have_password_flag(text)
    )


def may_hold_secret(text: str) -> bool:
    """Check cheaply whether the text could contain a Secret."""
    return _mentions_secret_kind(unescape_text(text))


def may_have_secret_fields(text: str) -> bool:
    """Check cheaply whether `secret_locations` could find anything in a document."""
    may_be_value = STRING_DATA_POINTER in text or ("value" in text and may_name_credential(text))
    return may_hold_secret(text) or may_have_password_flag(text) or may_be_value


def holds_secret(text: str) -> bool:
    """Return whether the text contains a Secret, or appears to if it cannot be parsed."""
    return (may_hold_secret(text) or looks_secret(text)) and _has_secret_by_structure(text)


def secret_spans(text: str, *, is_example: bool = False, is_crd: bool = False) -> list[Span] | None:
    """Return the ranges of secrets, line by line; None if the entire text is secret.

    A range may lie within another, as a password does in a `secretGenerator` literal.
    is_example: the text is a template or documentation, which a Secret does not hide entirely.
    is_crd: the text is too large to parse, and its `password` keys are schemas.
    """
    if is_crd:
        return [*credential_spans(text), *secret_lines(text, _has_secret_by_structure, is_crd=True)]
    redactor = _Redactor(lambda _: HIDDEN, is_example=is_example, reads_lines=False)
    spans = _labelled_spans(text, redactor.redact_text(text))
    if spans is not None and (is_example or redactor.has_skipped_lines):
        spans += secret_lines(text, _has_secret_by_structure, is_example=is_example)
    return spans


def credential_spans(text: str) -> list[Span]:
    """Return the ranges that are secret wherever they appear, such as tokens."""
    return [(credential.start, credential.end) for credential in find_credentials(text)]


def _has_secret_by_structure(text: str) -> bool:
    return _Redactor(lambda _: HIDDEN, reads_lines=False).redact_text(text) != text


def _labelled_spans(text: str, shown: str) -> list[Span] | None:
    """Return the ranges of a text that have a label in its redacted form."""
    if shown == text:
        return []
    first, *pieces = re.split(_LABEL, shown)
    if shown.strip() == HIDDEN or not text.startswith(first):
        return None
    spans, position = [], len(first)
    for number, piece in enumerate(pieces, 1):
        is_last = number == len(pieces)
        end = len(text) - len(piece) if is_last else text.find(piece, position)
        if end < position or not text.startswith(piece, end):
            return None
        lines = re.finditer(_HIDDEN_LINE, text[position:end])
        spans += [(position + line.start(1), position + line.end(1)) for line in lines]
        position = end + len(piece)
    return spans


class Mask:
    """Replaces secrets with numbered labels; equal values get the same label."""

    def __init__(self) -> None:
        self._labels: dict[str, str] = {}

    def mask_text(self, text: str) -> str:
        """Return the text with a label for everything secret in it."""
        from pkgupdate.secrets.template_literals import literals_near_credential_names

        shown = _Redactor(self.label).redact_text(text)
        literals = list(literals_near_credential_names(shown))
        return replace_spans(shown, literals, self.label) if literals else shown

    def label(self, value: Value) -> str:
        """Return the label of a secret."""
        return self._labels.setdefault(repr(value), f"(hidden {len(self._labels) + 1})")


class _Redactor:
    """Redacts values and text recursively; `label` returns the placeholder for a value.

    reads_lines: apply `secret_lines` to text that cannot be parsed.
    has_skipped_lines: there was such text, with several lines.
    """

    def __init__(
        self, label: Callable[[Value], str], *, is_example: bool = False, reads_lines: bool = True
    ) -> None:
        self.has_skipped_lines = False
        self._reads_lines = reads_lines
        self._label = label
        self._is_example = is_example
        self._depth = 0

    def redact_value(self, value: Any, part: _Part, steps: _Steps, places: Places) -> Any:
        """Return the value with its secrets replaced by labels."""
        if isinstance(value, Typed) and isinstance(value.value, dict | list):
            shown = self.redact_value(value.value, part, steps, places)
            return value if shown is value.value else value._replace(value=shown, text="")
        if _may_nest_secret(part):
            kinds = list(_declared_kinds(value.items())) if isinstance(value, dict) else []
            part = _map_context(part, kinds) if kinds else places.get(steps, part)
        if isinstance(value, dict):
            shown = {
                self._redact_key(key): self.redact_value(
                    item, _map_value_context(part, key, value), (*steps, _segment_key(key)), places
                )
                for key, item in value.items()
            }
            return value if all(map(_is_same_object_pair, value.items(), shown.items())) else shown
        if part is _Context.HIDDEN or (isinstance(value, list) and part is _Context.SECRET):
            return value if value in _NULLS else self._label(value)
        if isinstance(value, list):
            items, below = [], (*steps, None)
            for item, inner in zip(value, _list_item_contexts(part, value), strict=True):
                # What makes an argument secret may be outside its list.
                is_known = bool(places) and _flag_location(below, item) in places
                context = _Context.HIDDEN if is_known else inner
                items.append(self.redact_value(item, context, below, places))
            return value if all(a is b for a, b in zip(value, items, strict=True)) else items
        if isinstance(value, str):
            return self.redact_text(value)
        return self._redact_key(value)

    def _redact_key(self, key: Any) -> Any:
        """Redact a key or a non-string scalar."""
        if isinstance(key, str):
            return self._without_credentials(key)
        if not isinstance(key, Typed) or type(key.value) is not str:
            return key
        shown = self.redact_text(key.value)
        is_open = shown == key.value and self.redact_text(key.text) == key.text
        return key if is_open else Typed(key.tag, shown)

    def redact_text(self, text: str) -> str:
        """Return the text with its secrets replaced by labels."""
        if text.startswith(_PACKED):
            return self._label(text)
        if self._needs_parsing(text):
            if self._depth == _MAX_NESTING:
                return self._label(text)
            self._depth += 1
            try:
                text = self._redact_parsed_text(text)
            except RecursionError:
                return self._label(text)
            finally:
                self._depth -= 1
        return self._without_credentials(text)

    def _needs_parsing(self, text: str) -> bool:
        plain = unescape_text(text)
        if _may_have_secret_key(plain):
            return True
        shown = plain if plain is text else redact(plain)
        return shown != plain and shown != unescape_text(redact(text))  # escapes hide some

    def _without_credentials(self, text: str) -> str:
        return redact(text, mark=self._label)

    def _redact_parsed_text(self, text: str) -> str:
        parts = Stream(text).parts
        reads = [self._needs_parsing(part.text) for part in parts]
        if not all(_is_yaml(part) for part, is_read in zip(parts, reads, strict=True) if is_read):
            reads = [True] * len(parts)  # the others may belong to a broken Secret
        out = []
        for part, is_read in zip(parts, reads, strict=True):
            if not is_read:
                out.append(part.text)
            elif _is_yaml(part):
                out.append(self._redact_document(part.document))
            else:
                out.append(self._redact_unparsed(part.text, text))
        shown = "".join(out)
        return text if shown == text else shown  # the same object says that nothing is hidden

    def _redact_unparsed(self, text: str, context: str) -> str:
        """Redact unparsed text: entirely if it may hold a Secret, otherwise its passwords."""
        if not self._is_example and looks_secret(context):
            return self._label(text) + ("\n" if text.endswith("\n") else "")
        spans = list(password_lines(text))
        if self._reads_lines:
            spans += secret_lines(text, _has_secret_by_structure)
        elif "\n" in text.strip():
            self.has_skipped_lines = True
        return replace_spans(text, spans, self._label)

    def _redact_document(self, document: Document) -> str:
        """Return the text of a document with labels."""
        root, text = document.root, document.text
        if root is None or (isinstance(root, Scalar) and root.text == text.strip()):
            return self._redact_unparsed(text, text)  # comments or prose
        spans = _SecretSpans(text, self._label, self.redact_text, self._without_credentials)
        spans.visit(root, _Context.ORDINARY, len(text))
        shown = spans.text_with_labels(document.all_comments)
        return BOM + shown if document.bom else shown


class _SecretSpans:
    """The ranges to hide in a document, and their labels."""

    def __init__(
        self,
        text: str,
        label: Callable[[Value], str],
        cover: Callable[[str], str],
        without_credentials: Callable[[str], str],
    ) -> None:
        self._text = text
        self._label = label
        self._cover = cover
        self._without_credentials = without_credentials
        self._labels: dict[tuple[int, int], str] = {}
        self._closed: list[tuple[int, int, int]] = []
        self._entered: set[tuple[int, _Part]] = set()

    def visit(self, node: Node, part: _Part, end: int) -> None:
        """Record the secrets in a node, whose comments extend to `end`."""
        if isinstance(node, Alias):
            if part is not _Context.ORDINARY and (id(node.target), part) not in self._entered:
                self._entered.add((id(node.target), part))
                self.visit(node.target, part, node.target.end)
        elif isinstance(node, Map) and node.entries:
            self._visit_map(node, part, end)
        elif part is _Context.HIDDEN:
            if node.data != NULL:
                self._labels[node.start, node.end] = self._label(node.data)
        elif isinstance(node, Map | List):
            contexts = _list_item_contexts(part, (entry.value.data for entry in node.entries))
            for entry, next_start in _entries_with_ends(node, end):
                self.visit(entry.value, next(contexts), next_start)
        else:
            self._visit_scalar(node)

    def _visit_map(self, node: Map, part: _Part, end: int) -> None:
        pairs = [(key_data(entry), entry.value.data) for entry in node.entries]
        part = _map_context(part, _declared_kinds(pairs)) if _may_nest_secret(part) else part
        before, is_closed = node.start, part is _Context.HIDDEN
        data = dict(pairs)
        for (entry, next_start), (key, _) in zip(_entries_with_ends(node, end), pairs, strict=True):
            below = _map_value_context(part, key, data)
            assert entry.key is not None
            # Comments may contain previous values.
            if _child_context(part, key) is _Context.HIDDEN and not is_closed:
                is_closed = True
                self._closed.append((before, entry.key.end, end))
            if not isinstance(entry.key, Scalar):
                self.visit(entry.key, _Context.ORDINARY, entry.key.end)
            self.visit(entry.value, below, next_start)
            before = entry.value.end

    def _visit_scalar(self, node: Scalar) -> None:
        shown = self._cover(node.text)
        if shown == node.text:
            return
        source = self._text[node.start : node.end]
        if shown == self._without_credentials(node.text) and "\\" not in source:
            label = self._without_credentials(source)
        elif node.style == "|":
            label = _replace_block_content(source, node.text, shown)
        else:
            label = self._label(node.data)
        self._labels[node.start, node.end] = label

    def text_with_labels(self, comments: Iterable[tuple[int, str]]) -> str:
        """Return the text with labels in place of secrets and of the comments among them."""
        labels = dict(self._labels)
        closed = sorted(self._closed)
        ends = list(accumulate((end for _, _, end in closed), max))
        for start, comment in comments:
            place = bisect_right(closed, (start,)) - 1
            if place < 0 or start >= ends[place]:
                if (shown := self._cover(comment)) != comment:
                    labels[start, start + len(comment)] = shown if shown[0] == "#" else f"# {shown}"
                continue
            before, key_end, _ = closed[place]
            if start >= key_end or "\n" in self._text[before:start]:  # not beside what is shown
                labels[start, start + len(comment)] = f"# {HIDDEN}"
        out, position = [], 0
        for (start, end), label in sorted(labels.items(), key=lambda i: (i[0][0], -i[0][1])):
            if start >= position:
                out += [self._text[position:start], label]
                position = end
        return "".join([*out, self._text[position:]])


def _is_yaml(part: Part) -> bool:
    try:
        return part.document is not None
    except DocumentError:
        return False


def _replace_block_content(source: str, content: str, shown: str) -> str:
    """Replace the content of a literal block scalar."""
    head, _, body = source.partition("\n")
    written, first = (next(line for line in lines_of(t) if line.strip()) for t in (body, content))
    indent = written[: written.find(first.rstrip())]
    lines = (indent + line if line.strip() else line for line in lines_of(shown))
    return f"{head}\n{''.join(lines)}".rstrip("\n")


def _entries_with_ends(collection: Collection, end: int) -> Iterator[tuple[Entry, int]]:
    """Pair each entry with the offset at which the next entry starts."""
    starts = [(entry.key or entry.value).start for entry in collection.entries]
    return zip(collection.entries, [*starts, end][1:], strict=True)


def _collect_secret_locations(
    value: Any, steps: _Steps, found: dict[_Steps, _Part], context: _Part = _Context.ORDINARY
) -> None:
    value = _unwrap_typed_value(value)
    if isinstance(value, dict):
        part = _map_context(_Context.ORDINARY, _declared_kinds(value.items()))
        if part is not _Context.ORDINARY:
            found[steps] = part
            return
        for key, item in value.items():
            if type(item) is str and key not in _HIDDEN_BY_SIBLINGS:
                continue  # most fields of every merged resource
            # The path has no `name` if the items of the list were matched by position.
            is_named_value = key == "value" and _is_password(value.get("name"), item, value)
            if is_named_value or _patches_secret(key, value):
                _collect_hidden_values(item, (*steps, key), found)
            below = _arguments_context(key, value)
            _collect_secret_locations(item, (*steps, _segment_key(key)), found, below)
    elif isinstance(value, list):
        for item, part in zip(value, _list_item_contexts(context, value), strict=True):
            if part is _Context.HIDDEN:
                found[_flag_location((*steps, None), item)] = part
            _collect_secret_locations(item, (*steps, None), found)


def _collect_hidden_values(value: Any, steps: _Steps, found: dict[_Steps, _Part]) -> None:
    """Record scalars by value, because other items of the list have the same steps."""
    value = _unwrap_typed_value(value)
    if isinstance(value, dict):
        for key, item in value.items():
            _collect_hidden_values(item, (*steps, _segment_key(key)), found)
    elif not isinstance(value, list):
        found[_flag_location(steps, value)] = _Context.HIDDEN


def _context_at_path(path: Path, places: Places) -> tuple[_Part, _Steps]:
    part: _Part = _Context.ORDINARY
    steps: _Steps = ()
    kind = None
    for segment in path:
        if _may_nest_secret(part):
            part = _map_context(part, [kind]) if kind else places.get(steps, part)
        part, steps = _child_context(part, segment), (*steps, _segment_key(segment))
        kind = _merge_key_fields(segment).get("kind")
    return part, steps


def _merge_key_fields(segment: object) -> Mapping[str, str]:
    """Return the merge key fields of a path segment."""
    return dict(segment.pairs) if isinstance(segment, Keyed) else {}


def _segment_key(segment: object) -> object:
    """Return a map key, or None for a list item (including a JSON pointer's numeric segment)."""
    return segment if isinstance(segment, str) and not segment.isdecimal() else None


def _may_nest_secret(part: _Part) -> bool:
    """Return whether a Secret can be nested in this context."""
    return part in (_Context.ORDINARY, _Context.SHOWN, _Context.GENERATOR)


def _map_context(part: _Part, kinds: Iterable[str]) -> _Part:
    """Return the context of a map, given the enclosing context and the map's `kind`."""
    for kind in kinds:
        if kind == "Secret":
            return _Context.SECRET
        if kind == "SecretList":
            return _Context.SECRET_LIST
        if kind.endswith("Secret"):
            return _Context.GENERATOR
    return part


def _child_context(part: _Part, step: object) -> _Part:
    """Return the context of the value at a key, or of a list item (None)."""
    if part is _Context.SECRET:
        return _Context.SHOWN if step in _SHOWN_FIELDS else _Context.HIDDEN
    if part is _Context.SECRET_LIST:
        return _Context.SECRETS if step == "items" else _Context.ORDINARY
    if part is _Context.SECRETS or (part is _Context.GENERATOR and step == "template"):
        return _Context.SECRET
    if part is _Context.GENERATOR and step == "encryptedData":
        return _Context.HIDDEN
    if part is _Context.ORDINARY and step == RENDER_STATUS.text:
        return _Context.RENDER_STATUS
    if part is _Context.RENDER_STATUS and isinstance(step, str):
        return part if step in RENDER_STATUS_STRUCTURE else _Context.HIDDEN
    if part is _Context.ORDINARY and step == GENERATOR:
        return _Context.SECRETS
    if part is _Context.SHOWN and isinstance(step, str) and _COPY in step:
        return _Context.HIDDEN
    return _Context.ORDINARY if isinstance(part, _Arguments) else part


def _map_value_context(part: _Part, key: Any, data: Mapping[Any, Any]) -> _Part:
    """Return the context of a map's value, also considering password-like names."""
    is_password = _is_password(_value_name(key, data), data[key], data)
    if is_password or _patches_secret(key, data) or _is_render_message(key, data):
        return _Context.HIDDEN
    below = _child_context(part, key)
    return _arguments_context(key, data) if below is _Context.ORDINARY else below


def _is_render_message(key: Any, condition: Mapping[Any, Any]) -> bool:
    """After a failure, kpt's condition repeats the function's error."""
    return bool(key == "message" and condition.get("type") == RENDERED.text)


def _patches_secret(key: Any, data: Mapping[Any, Any]) -> bool:
    """Return whether a key holds a secret of a JSON patch, or a kustomize patch of Secret data."""
    if key == "value" and "op" in data:
        pointer = str(_unwrap_typed_value(data.get("path")))
        field = pointer.rpartition("/")[2]
        return pointer.startswith(STRING_DATA_POINTER) or _is_password(field, data[key])
    if key == "patch" and isinstance(target := data.get("target"), dict):
        writes_data = re.search(_DATA_FIELD, str(data[key])) is not None
        return writes_data and "Secret" in _declared_kinds(target.items())
    return False


def _value_name(key: Any, others: Mapping[Any, Any]) -> Any:
    """Return the name of a value: its key, or the sibling `name` in a name/value pair."""
    return others.get("name", key) if key == "value" else key


def _is_password(name: Any, value: Any, siblings: Container[object] = ()) -> bool:
    plain = _unwrap_typed_value(value)
    is_scalar = isinstance(plain, str | int | float) and not isinstance(plain, bool)
    if not isinstance(name, str) or not (is_scalar or _is_unquoted_template(plain)):
        return False
    text = str(plain)
    if is_scalar and is_credential(name, text, siblings):
        return True
    return "{" in text and is_credential(name, default_in(text), siblings)


def _is_unquoted_template(value: Any) -> bool:
    """YAML reads `{{ .Values.db | default "x" }}` as a map whose only key is a map."""
    return isinstance(value, dict) and len(value) == 1 and next(iter(value.values())) in _NULLS


def _declared_kinds(entries: Iterable[tuple[Any, Any]]) -> Iterator[str]:
    """Yield every `kind` of a map, including those from duplicate keys and `<<` merges."""
    for key, value in entries:
        if isinstance(key, Typed):
            key = key.value[0] if key.tag == "dup" else key.value
        if key == "<<":
            for merged in value if isinstance(value, list) else [value]:
                if isinstance(merged, dict):
                    yield from _declared_kinds(merged.items())
        elif key == "kind":
            yield str(_unwrap_typed_value(value)).strip()


def _is_same_object_pair(one: tuple[Value, Value], other: tuple[Value, Value]) -> bool:
    return one[0] is other[0] and one[1] is other[1]


def _mentions_secret_kind(text: str) -> bool:
    return ("Secret" in text and "kind" in text) or GENERATOR in text


def _mentions_render(text: str) -> bool:
    return RENDER_STATUS.text in text or f"type: {RENDERED.text}" in text
