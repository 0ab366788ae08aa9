"""The sources of a chart's values, which Flux and Argo CD put on top of each other.

`flux_values.py` and `argo_values.py` list a user's layers, the weakest first. The search for unread
values needs the line of each key, and a render needs the merged values. Both read them here.
"""

from base64 import b64decode
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from enum import Enum, auto
from typing import Any, Final, NamedTuple

from pkgupdate.builds.search.located_data import (
    Located,
    embedded_documents,
    located_documents,
    moved_to,
    value_at_helm_key,
)
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.secrets.encryption import is_encrypted, mentions_ciphertext
from pkgupdate.util.regex import regex

_STEP: Final = regex(r"((?:\\.|[^.\[\\])+)|\[(\d{1,4})\]")
_INTEGER: Final = regex(r"0|-?[1-9]\d{0,17}")
_CONSTANTS: Final = {"true": True, "false": False, "null": None}


class Form(Enum):
    """What the content of a layer is."""

    MAP = auto()
    YAML = auto()
    BASE64 = auto()
    PATH = auto()
    SET = auto()
    """A text that Helm parses as it does for `--set`."""
    SET_STRING = auto()


class Layer(NamedTuple):
    """One source of values.

    key: for a single value, its name as `--set` takes it. file: where the content is written.
    unknown: names the layer if a render must leave it out, as in "Secret `db`".
    is_default: it takes the place of the chart's `values.yaml`.
    is_literal: the tool reads it straight from Git, so nothing substitutes variables in it.
    is_target_path: it is an entry of `valuesFrom` that gives only the value of `key`.
    """

    form: Form
    content: Any = None
    key: Any = None
    file: str = ""
    unknown: str = ""
    is_default: bool = False
    is_literal: bool = False
    is_target_path: bool = False


class OpenValue(NamedTuple):
    """A value whose key is known, but which only the cluster has.

    steps: keys and list indexes. written: the text or list with variables; None for a `targetPath`.
    """

    steps: tuple[str | int, ...]
    written: Any = None


def unknown_layer(what: str) -> Layer:
    """Return a layer of which not even the keys are known."""
    return Layer(Form.MAP, unknown=what)


def located_maps(layer: Layer, files: TeamFiles) -> Iterator[Any]:
    """Yield a layer's values with the places of their keys. Its content must be located too."""
    content = layer.content
    if layer.key is not None:
        yield value_at_helm_key(layer.key, layer.key)
    elif layer.form is Form.MAP:
        yield content
    elif layer.form is Form.YAML:
        yield from embedded_documents(content)
    elif layer.form is Form.PATH:
        yield from files.documents(content)
    elif isinstance(content, Located):
        with suppress(ValueError):  # SOPS's ciphertext, or a placeholder
            decoded = decode_lenient(b64decode("".join(content.split()), validate=True))
            yield from moved_to(located_documents(content.file, decoded), content)


class MergedValues:
    """The values of some layers, with their types.

    is_variable: whether the deployer replaces a part of a text, so that its value is unknown.
    defaults: what replaces the chart's `values.yaml`; None if nothing does.
    unknown: what was left out, in words. paths: the files that were read.
    open_values: those of the `unknown` that can get a stand-in.
    integers: by key, the settings with an integer, which a values file would turn into a float.
    """

    def __init__(
        self, layers: Iterable[Layer], files: TeamFiles, is_variable: Callable[[str], bool]
    ) -> None:
        self.values: dict[str, Any] = {}
        self.defaults: dict[str, Any] | None = None
        self.unknown: list[str] = []
        self.open_values: list[OpenValue] = []
        self.integers: dict[str, str] = {}
        self.paths: set[str] = set()
        self._files, self._is_variable = files, is_variable
        for layer in layers:
            self._add(layer)

    @property
    def has_all_keys(self) -> bool:
        """Whether stand-ins can make up for all that is unknown."""
        return len(self.open_values) == len(self.unknown)

    def _add(self, layer: Layer) -> None:
        if layer.unknown:
            if layer.is_target_path and (steps := _steps(str(layer.key))):
                self.open_values.append(OpenValue(steps))
            self.unknown.append(layer.unknown)
            return
        if layer.file:
            self.paths.add(layer.file)
        if layer.key is not None:
            self._set(layer)
            return
        for values in self._maps(layer):
            if layer.is_default:
                self.defaults = merged_maps(self.defaults or {}, values)
            else:
                self.values = merged_maps(self.values, self._known_part(values, layer))

    def _maps(self, layer: Layer) -> list[dict[str, Any]]:
        if layer.form is Form.MAP:
            return [layer.content] if isinstance(layer.content, dict) else []
        name, text = "values that are not valid YAML", str(layer.content or "")
        if layer.form is Form.PATH:
            path = self._files.followed(layer.content)
            name, text = f"`{layer.content}`", self._files.text(path) if path else ""
            is_left_out = not path or is_encrypted(text)
            # The output has nothing of such a file, so a private one is no reason to hide it.
            if not (is_left_out and self._stays_the_same(layer.content)):
                self.paths.update(filter(None, (layer.content, path)))
            if is_left_out:
                self.unknown.append(name)
                return []
        documents = [m for m in split_manifests("", text) if not m.part.is_empty]
        maps = [kubernetes_data(document.value) for document in documents]
        if all(isinstance(values, dict) for values in maps):
            return maps
        self.unknown.append(name)
        return []

    def _stays_the_same(self, path: str) -> bool:
        file = self._files.update.after(path)
        return file is not None and file == self._files.update.before(path)

    def _set(self, layer: Layer) -> None:
        key, text = str(layer.key), str(layer.content)
        steps = _steps(key)
        if not steps:
            self.unknown.append("a parameter without a name")
        elif self._is_known(key, layer, key) and self._is_known(text, layer, key, steps):
            value = text if layer.form is Form.SET_STRING else _parsed_setting(text)
            self.values = with_value(self.values, steps, value)
            self.integers.pop(key, None)
            items = value if isinstance(value, list) else [value]
            if any(type(item) is int for item in items):
                self.integers[key] = text

    def _known_part(
        self, values: dict[str, Any], layer: Layer, above: tuple[str, ...] = ()
    ) -> dict[str, Any]:
        """Helm replaces a list as a whole, so one unknown item makes all of it unknown."""
        known = {}
        for key, value in values.items():
            steps = (*above, key)
            name = ".".join(map(str, steps))
            if not self._is_known(key, layer, name):
                continue
            if isinstance(value, dict):
                known[key] = self._known_part(value, layer, steps)
            elif self._is_known(value, layer, name, steps):
                known[key] = value
        return known

    def _is_known(
        self, written: Any, layer: Layer, key: str, steps: tuple[str | int, ...] = ()
    ) -> bool:
        """steps: those of a value; empty if `written` is a key."""
        if mentions_ciphertext(str(written)):
            self.unknown.append("encrypted values")
            return False
        if not layer.is_literal and self._is_variable(str(written)):
            place = layer.content if layer.form is Form.PATH else key
            self.unknown.append(f"the variables in `{place}`")
            if steps:
                self.open_values.append(OpenValue(steps, written))
            return False
        return True


def merged_maps(weaker: dict[str, Any], stronger: dict[str, Any]) -> dict[str, Any]:
    """Merge as Helm merges values files. A null stays, since it deletes a default later.

    >>> merged_maps({"a": {"b": 1, "c": [1]}, "d": 1}, {"a": {"c": [2]}, "d": None})
    {'a': {'b': 1, 'c': [2]}, 'd': None}
    """
    merged = dict(weaker)
    for key, value in stronger.items():
        are_maps = isinstance(value, dict) and isinstance(merged.get(key), dict)
        merged[key] = merged_maps(merged[key], value) if are_maps else value
    return merged


def _steps(key: str) -> tuple[str | int, ...]:
    """Split a key as `--set` takes it. Return nothing if it does not start with a name."""
    steps = [int(index) if index else _unescaped(name) for name, index in _STEP.findall(key)]
    return tuple(steps) if steps and isinstance(steps[0], str) else ()


def _unescaped(name: str) -> str:
    return name.replace("\\.", ".")


def _parsed_setting(text: str) -> Any:
    """Follow `typedVal` in Helm's pkg/strvals.

    >>> [_parsed_setting(text) for text in ("True", "8", "08", "1.5", "{a,2}")]
    [True, 8, '08', '1.5', ['a', 2]]
    """
    if text.startswith("{") and text.endswith("}"):
        return [_parsed_setting(item) for item in text[1:-1].split(",")]
    if _INTEGER.fullmatch(text):
        return int(text)
    return _CONSTANTS.get(text.lower(), text)


def value_at_keys(values: Any, keys: Iterable[str | int]) -> Any:
    """Return a nested value; None if there is none. A key may have dots, or be a list's index."""
    for key in keys:
        if isinstance(values, list):
            values = dict(enumerate(values))
        values = values.get(key) if isinstance(values, dict) else None
    return values


def with_value(data: Any, steps: Sequence[Any], value: Any) -> Any:
    """Return a copy of some data with one value set. A list grows to have the index."""
    if not steps:
        return value
    step, *rest = steps
    if isinstance(step, int):
        items = list(data) if isinstance(data, list) else []
        items += [None] * (step + 1 - len(items))
        items[step] = with_value(items[step], rest, value)
        return items
    entries = data if isinstance(data, dict) else {}
    return entries | {step: with_value(entries.get(step), rest, value)}
