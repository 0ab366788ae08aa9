"""Find the fields of a chart's output that depend on the ciphertext in a values file.

Helm takes ciphertext for a string. It may encode it, read it as the number 0, or as `true`. So the
chart is rendered again with stand-ins of the hidden values' types, and the outputs are compared:

    the template has                       stand-in   what depends on the ciphertext
    {{ .Values.password | b64enc }}        a word     that field
    {{ if .Values.ingress.enabled }}       false      the whole Ingress
    {{ if eq .Values.mode "ha" }}          "ha"       what the ciphertext leaves out
    checksum/secret: {{ … | sha256sum }}   a word     nothing; it only restarts the pods

A comparison through a template variable is not found, nor is a salted hash.
`planning/ciphertext.py` decides whether an update would write such a field.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from typing import Any, Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.merge_comment import read_merge_comment
from pkgupdate.errors import DocumentError, UpstreamError
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.encryption import (
    METADATA_KEY,
    ciphertexts,
    hidden_type,
    is_encrypted,
    leaves,
)
from pkgupdate.sources.helm_chart import Chart, Keys
from pkgupdate.sources.helm_effects import nest_values, values_with_source_file
from pkgupdate.sources.private_text import is_checksum
from pkgupdate.sources.scalars import walk_scalars
from pkgupdate.sources.source import DerivedField, Files

type ResourceName = tuple[str, str]
"""Kind and name. A `customize` rule or a step may change the namespace."""
type Fields = Mapping[Keys, Set[str]]
"""The scalars of a resource. The items of a list share a path, unless they have a name."""

MAX_ROUNDS: Final = 20
_WORD: Final = "standin0" * 8
"""Long enough for a chart that wants a strong password, and short enough for bcrypt."""
_STAND_INS: Final[Mapping[str, Sequence[Any]]] = {
    "bool": (False, True),
    "int": (1, 1000),
    "float": (1.5, 1000.5),
}


def encrypted_file_names(values: Mapping[str, bytes]) -> list[str]:
    """Return the names of the values files that SOPS encrypted."""
    return [name for name, content in values.items() if is_encrypted(decode_lenient(content))]


def without_hidden_values(files: Mapping[str, bytes]) -> dict[Keys, tuple[str, Any]]:
    """Return `values_with_source_file`, without ciphertext and without SOPS's metadata."""
    hidden = _hidden_values(files)
    encrypted = encrypted_file_names(files)
    readable = {}
    for keys, (name, value) in values_with_source_file(files).items():
        is_metadata = name in encrypted and keys[0] == METADATA_KEY
        if keys not in hidden and not is_metadata:
            readable[keys] = name, value
    return readable


def derived_fields(
    chart: Chart,
    values: Mapping[str, bytes],
    render: Callable[[Mapping[str, Any]], Files],
    first: Files,
    second: Files,
) -> Iterator[DerivedField]:
    """Yield the fields that differ with stand-ins. Raises UpstreamError if the first trial fails.

    render: renders with overriding values. first, second: two renders without any.
    """
    hidden = _hidden_values(values)
    if not hidden:
        return
    random = {(field.resource, field.keys) for field in _differences(first, second)}
    for trial in _trial_renders(chart, hidden, render):
        for field in _differences(first, trial):
            # A random field differs in every render, so only its text shows what went into it.
            is_random = (field.resource, field.keys) in random
            is_derived = not is_random or any(map(ciphertexts, field.rendered))
            if is_derived and not _is_checksum(field):
                yield field


def readable_resources(files: Files) -> dict[ResourceName, Fields]:
    """Index the documents that are not encrypted, also by the name that they were fetched with."""
    resources: dict[ResourceName, dict[Keys, set[str]]] = {}
    for manifest in _manifests(files):
        if is_encrypted(manifest.text):
            continue
        names = {_name_of(manifest)}
        if comment := read_merge_comment(manifest.text):
            names.add((manifest.kind, comment[1]))
        for name in names:
            _add_scalars(resources.setdefault(name, defaultdict(set)), manifest)
    return dict(resources)


def _hidden_values(files: Mapping[str, bytes]) -> dict[Keys, Any]:
    """Return the values with ciphertext that no later file overrides. A list is one value."""
    encrypted = encrypted_file_names(files)
    hidden = {}
    for keys, (name, value) in values_with_source_file(files).items():
        has_ciphertext = any(hidden_type(leaf) for _, leaf in leaves([value]))
        if name in encrypted and keys[0] != METADATA_KEY and has_ciphertext:
            hidden[keys] = value
    return hidden


def _trial_renders(
    chart: Chart, hidden: Mapping[Keys, Any], render: Callable[[Mapping[str, Any]], Files]
) -> Iterator[Files]:
    words = {keys: [_WORD, *chart.constants_compared_with(keys)] for keys in hidden}
    rounds = min(MAX_ROUNDS, max(2, *map(len, words.values())))
    tried: list[dict[Keys, Any]] = []
    for number in range(rounds):
        stand_ins = {keys: _stand_in(value, words[keys], number) for keys, value in hidden.items()}
        if not tried:
            yield render(nest_values(stand_ins))
        elif stand_ins not in tried:
            with suppress(UpstreamError):  # the team cannot have values that the chart refuses
                yield render(nest_values(stand_ins))
        tried.append(stand_ins)


def _stand_in(value: Any, words: Sequence[str], number: int) -> Any:
    if isinstance(value, list):
        return [_stand_in(item, words, number) for item in value]
    if isinstance(value, dict):
        return {key: _stand_in(item, words, number) for key, item in value.items()}
    if type_name := hidden_type(value):
        candidates = _STAND_INS.get(type_name, words)
        return candidates[number % len(candidates)]
    return value


def _differences(rendered: Files, trial: Files) -> Iterator[DerivedField]:
    # Equal files, which may be large CRDs, are not parsed.
    paths = sorted(p for p in rendered.keys() | trial.keys() if rendered.get(p) != trial.get(p))
    for path in paths:
        real = readable_resources({path: rendered[path]} if path in rendered else {})
        other = readable_resources({path: trial[path]} if path in trial else {})
        for name in real | other:
            fields, other_fields = real.get(name, {}), other.get(name, {})
            for keys in {**fields, **other_fields}:
                values = frozenset(fields.get(keys, ()))
                other_values = frozenset(other_fields.get(keys, ()))
                if values != other_values:
                    yield DerivedField(path, name, keys, values, other_values, name in real)


def _is_checksum(field: DerivedField) -> bool:
    values = field.rendered | field.with_stand_ins
    return all(is_checksum(field.keys, value) for value in values)


def _manifests(files: Files) -> Iterable[Manifest]:
    for path, state in files.items():
        manifests = split_manifests(path, decode_lenient(state.content))
        yield from (manifest for manifest in manifests if not manifest.is_list)


def _name_of(manifest: Manifest) -> ResourceName:
    return manifest.kind, manifest.name or manifest.file


def _add_scalars(fields: dict[Keys, set[str]], manifest: Manifest) -> None:
    try:
        root = manifest.part.document.root
    except DocumentError:  # as with a local template; it then counts as one value
        fields[()].add(manifest.text)
        return
    for steps, scalar in walk_scalars(root):
        fields[tuple(step for step in steps if not step.isdigit())].add(scalar.text)
