"""Report a new key of a Secret that still has upstream's placeholder.

What the team replaced in a Secret or `secretGenerator` shows what a placeholder looks like there:

    the team replaced           upstream adds             warning
    password: change-me         token: change-me          yes
    password: <your-password>   api-key: <your-api-key>   yes
    password: change-me         sslmode: require          no
    nothing                     token: change-me          no: the Secret may be unused
"""

from collections.abc import Iterator, Mapping
from difflib import SequenceMatcher
from typing import Final

from pkgupdate.document.values import parse_plain_scalar
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.sides import Sides
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.moved_values import split_words
from pkgupdate.package.model.container_settings import data_entries
from pkgupdate.package.model.generators import generated_data
from pkgupdate.package.model.kustomization import kustomizations_in
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest, ReferenceIndex
from pkgupdate.util.listing import abbreviate_names

MIN_SIMILARITY: Final = 0.75
"""Heuristic: how similar two placeholders are, without the words of their keys."""
_MAX_COMPARED: Final = 200
"""A longer value has to be equal, since the comparison takes quadratic time."""
_GENERATOR: Final = "secretGenerator"
type _Values = Mapping[str, str]


def placeholders_in_secrets(ctx: CheckContext) -> Iterator[Finding]:
    """Report each Secret once, and name only its keys."""
    matched = {
        (merged.path, str(resource.identity)): merged.unit
        for merged in ctx.merged
        for resource in merged.unit[1:]
        if resource
    }
    for secret in (new for new in ctx.configs_with_new_keys if new.kind == "Secret"):
        if unit := matched.get((secret.file, secret.id)):
            versions = [Manifest(r.part, r.identity) if r else None for r in unit]
        else:  # Git merged the file
            versions = [
                _in_same_file(secret, side) for side in (ctx.original, ctx.upstream, ctx.local)
            ]
        sides = Sides(*map(_values_of, versions))
        if keys := _keys_with_placeholder(sides, _values_of(secret)):
            yield Finding(place_of(secret), _message(keys))


def _values_of(secret: Manifest | None) -> _Values:
    return {key: value for key, (_, value) in data_entries(secret).items()} if secret else {}


def _in_same_file(secret: Manifest, index: ReferenceIndex) -> Manifest | None:
    return next((other for other in index.documents(secret.file) if other.key == secret.key), None)


def placeholders_in_generators(ctx: CheckContext) -> Iterator[Finding]:
    """Report each `secretGenerator` once, whether its keys are literals or in files."""
    sides = Sides(ctx.original, ctx.upstream, ctx.local).map(_generated_secrets)
    for (path, name), merged in _generated_secrets(ctx.result).items():
        versions = Sides(*(side.get((path, name), {}) for side in sides))
        if keys := _keys_with_placeholder(versions, merged):
            [kustomization, *_] = ctx.result.documents(path)
            place = Place(path, kustomization.id)
            yield Finding(place, f"in the generator `{name}`, {_message(keys)}", (_GENERATOR,))


def _generated_secrets(index: ReferenceIndex) -> dict[tuple[str, str], _Values]:
    secrets: dict[tuple[str, str], _Values] = {}
    for kustomization in kustomizations_in(index, _GENERATOR):
        for entry in field_values(kustomization.data, f"{_GENERATOR}.*"):
            name = str(value_at_path(entry, "name"))
            secrets[kustomization.path, name] = generated_data(
                entry, kustomization.folder, index.text
            )
    return secrets


def _keys_with_placeholder(sides: Sides[_Values], merged: _Values) -> list[str]:
    original, upstream, local = sides
    replaced = {key: value for key, value in original.items() if local.get(key, value) != value}
    keys = []
    for key in sorted(upstream.keys() - original.keys() - local.keys()):
        value = upstream[key]
        # Unrelated settings share `true` and `1`.
        is_text = not value or isinstance(parse_plain_scalar(value), str)
        if not is_text or merged.get(key) != value:
            continue
        if any(_resembles(key, value, *placeholder) for placeholder in replaced.items()):
            keys.append(key)
    return keys


def _resembles(key: str, value: str, other_key: str, other: str) -> bool:
    if value == other:
        return True
    if max(len(value), len(other)) > _MAX_COMPARED:
        return False
    one, two = _without_words_of(key, value), _without_words_of(other_key, other)
    return bool(one and two) and SequenceMatcher(None, one, two).ratio() >= MIN_SIMILARITY


def _without_words_of(key: str, value: str) -> str:
    """Return `your` for `<your-api-key>` under `apiKey`."""
    of_key = set(split_words(key))
    return "".join(word for word in split_words(value) if word not in of_key)


def _message(keys: list[str]) -> str:
    listed = abbreviate_names([f"`{key}`" for key in keys], most=8)
    return f"upstream adds {listed} with a value like the placeholders that you replaced"
