"""Index the scalars of a package by location, in a form that a move does not change."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from functools import cache, cached_property
from typing import Final, NamedTuple

from pkgupdate.document.merge_comment import read_merge_comment, strip_merge_comment
from pkgupdate.document.values import NULL, Value, key_text
from pkgupdate.field_paths import Keyed, Path
from pkgupdate.merge.versions import find_versions, is_image_key
from pkgupdate.references.image_ref import base_name, parse_image, split_prefixed_image
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

_COMMON: Final = regex(r"(?!\d\.\d).{0,3}|true|false|none|null")
_LEADING_V: Final = regex(r"\Av(?=\d)")
_SETTING: Final = regex(r"""(?m)^ *([\w.-]+) ?[:=] ?["']?([^\s"']+)["']?\r?$""")
"""A line of embedded YAML, INI, TOML, properties or environment variables."""
_ASSIGNMENT: Final = regex(r"-{0,2}(\w[\w.-]*)=([^=].*)")
"""A flag, or a literal of a kustomize generator."""
_IDENTITY: Final = ("apiVersion", "kind", "name", "namespace")


class Scalar(NamedTuple):
    """What a move keeps of a value.

    field: its key or variable, if the text alone would recur by chance, as `true` does.
    image: the last component of the image whose version it is.
    """

    text: str
    field: str = ""
    image: str = ""

    def may_be(self, other: Scalar) -> bool:
        """Return whether they are equal. A version without an image may be that of any image."""
        are_different_images = self.image and other.image and self.image != other.image
        return (self.text, self.field) == (other.text, other.field) and not are_different_images


class Occurrence(NamedTuple):
    """A scalar in a document. The path has no list positions, since an insertion shifts them.

    setting: its flag or embedded key, or else its field's name.
    """

    document: Manifest
    path: Path
    scalar: Scalar
    setting: str


_Scalars = Mapping[tuple[Path, Scalar], str]
"""The `Occurrence.setting` of each scalar at a path."""


class Namesakes:
    """The documents that share an identity. Usually there is one, but a file may repeat it."""

    def __init__(self, documents: Sequence[Manifest], read: Callable[[Manifest], _Scalars]) -> None:
        self.documents, self._read = documents, read

    @cached_property
    def bare_texts(self) -> Set[str]:
        """Their texts without merge comments."""
        return {strip_merge_comment(document.text) for document in self.documents}

    @cached_property
    def scalars(self) -> _Scalars:
        """The scalars of all of them."""
        return dict(item for document in self.documents for item in self._read(document).items())

    @cached_property
    def count_by_setting(self) -> Counter[tuple[Path, str]]:
        """The number of scalars of each setting. A list or an embedded file can repeat one."""
        return Counter((path, setting) for (path, _), setting in self.scalars.items())


class ScalarIndex:
    """One version of some files. A document is parsed when a query needs it."""

    def __init__(self, documents: Iterable[Manifest]) -> None:
        self.documents = [document for document in documents if not document.is_list]
        self._scalars = cache(_scalars_of_document)
        self._owners = {document: _owner(document) for document in self.documents}
        self._by_owner: dict[tuple[str, str], dict[str, list[Manifest]]] = defaultdict(dict)
        for document, owner in self._owners.items():
            self._by_owner[owner].setdefault(document.file, []).append(document)
        self._in_file, self._moved = cache(self._find_in_file), cache(self._find_moved)

    def groups(self) -> Iterable[Namesakes]:
        """Return the documents by identity and file."""
        return dict.fromkeys(self.counterparts(document, self) for document in self.documents)

    def occurrences(self, document: Manifest) -> Iterator[Occurrence]:
        """Yield the scalars of a document."""
        for (path, scalar), setting in self._scalars(document).items():
            yield Occurrence(document, path, scalar, setting)

    def counterparts(self, document: Manifest, source: ScalarIndex) -> Namesakes:
        """Return this version of a document of `source`, which may be in a different file."""
        owner = source._owners[document]
        if document.file in self._by_owner[owner]:
            return self._in_file(owner, document.file)
        return self._moved(owner, source)

    def _find_in_file(self, owner: tuple[str, str], file: str) -> Namesakes:
        return Namesakes(self._by_owner[owner][file], self._scalars)

    def _find_moved(self, owner: tuple[str, str], source: ScalarIndex) -> Namesakes:
        """A namesake in a file where `source` has one too is a patch or a variant."""
        files = self._by_owner[owner]
        new_files = (file for file in files if file not in source._by_owner[owner])
        return Namesakes([moved for file in new_files for moved in files[file]], self._scalars)

    def has(self, occurrence: Occurrence, source: ScalarIndex) -> bool:
        """Return whether a scalar of `source` is at the same location here."""
        document, path, scalar, _ = occurrence
        return (path, scalar) in self.counterparts(document, source).scalars

    def by_text(self, texts: Collection[str]) -> dict[str, list[Occurrence]]:
        """Return the occurrences of each text."""
        occurrences: dict[str, list[Occurrence]] = {text: [] for text in texts}
        for document in self.documents:
            for occurrence in self.occurrences(document):
                if occurrence.scalar.text in occurrences:
                    occurrences[occurrence.scalar.text].append(occurrence)
        return occurrences


def paths_changed_in_both(original: Namesakes, one: Namesakes, other: Namesakes) -> list[Path]:
    """Return paths outside which each scalar is in its place in one of two later versions.

    Usually there are none, and comparing the values shows that much faster than indexing them.
    """
    versions = original, one, other
    is_encoded = original.documents[0].kind == "Secret"
    if is_encoded or any(len(version.documents) != 1 for version in versions):
        return [()]
    old, first, second = (version.documents[0].value for version in versions)
    return list(_changed_in_both(old, first, second, ()))


def _changed_in_both(old: Value, one: Value, other: Value, path: Path) -> Iterator[Path]:
    if old in (one, other):
        return
    if isinstance(old, dict) and isinstance(one, dict) and isinstance(other, dict):
        # The name is a part of the location of what is beside it.
        has_one_name = old.get("name") == one.get("name") == other.get("name")
        if has_one_name and old.keys() <= one.keys() and old.keys() <= other.keys():
            for key, child in old.items():
                yield from _changed_in_both(child, one[key], other[key], (*path, key_text(key)))
            return
    are_lists = isinstance(old, list) and isinstance(one, list) and isinstance(other, list)
    if are_lists and len(old) == len(one) == len(other):
        for items in zip(old, one, other, strict=True):
            yield from _changed_in_both(*items, (*path, *_item_selector(items[0])))
        return
    yield path


def _owner(document: Manifest) -> tuple[str, str]:
    """Identify a document across a local change of its namespace or name."""
    _, upstream_name = read_merge_comment(document.text) or ("", "")
    return document.kind, upstream_name or document.name or document.file


def _scalars_of_document(document: Manifest) -> _Scalars:
    value = document.value
    if document.kind != "Secret" or not isinstance(value, dict):
        return dict(scalars(value))
    from pkgupdate.package.model.container_settings import data_entries

    decoded = [*scalars({**value, "data": NULL})]
    for key, (path, text) in data_entries(document).items():
        decoded += scalars(text, path, key)
    return dict(decoded)


def scalars(
    value: Value, path: Path = (), field: str = ""
) -> Iterator[tuple[tuple[Path, Scalar], str]]:
    """Yield the items of a value's `_Scalars`, except those that identify a resource or an item.

    A version in a `name` outside `metadata` counts.

    >>> for (_, scalar), _ in scalars({"image": "shop/web:v1.4", "app.ini": "log_all = true\\n"}):
    ...     print(scalar)
    Scalar(text='shop/web:v1.4', field='', image='')
    Scalar(text='web', field='image', image='')
    Scalar(text='1.4', field='', image='web')
    Scalar(text='true', field='logall', image='')
    """
    if isinstance(value, dict):
        yield from _scalars_of_map(value, path, field)
    elif isinstance(value, list):
        for item in value:
            yield from scalars(item, (*path, *_item_selector(item)), field)
    elif isinstance(value, str) and "\n" in value:
        for key, setting in _SETTING.findall(value):
            yield from scalars(setting, path, key)
        for scalar in _versions(_SETTING.sub("", value).lower(), field):
            yield (path, scalar), field
    elif value not in (NULL, ""):
        text = key_text(value).lower()
        if assignment := _ASSIGNMENT.fullmatch(text):
            field, text = assignment.groups()
        for scalar in _parts(text, field):
            yield (path, scalar), field


def _scalars_of_map(
    fields: dict[Value, Value], path: Path, parent: str
) -> Iterator[tuple[tuple[Path, Scalar], str]]:
    for key, child in fields.items():
        if key not in _IDENTITY:
            name = _setting_name(key_text(key), fields, parent)
            yield from scalars(child, (*path, key_text(key)), name)
        elif key == "name" and isinstance(child, str) and "metadata" not in path:
            # A Flux source may have `name: refs/tags/v1.4.0` in place of `tag: v1.4.0`.
            for scalar in _versions(child.lower(), "name"):
                yield ((*path, "name"), scalar), "name"


def _setting_name(key: str, fields: dict[Value, Value], parent: str) -> str:
    """`value` and `enabled` do not say what they set."""
    if key == "value":
        return key_text(fields.get("name", key))
    return parent + key if key == "enabled" else key


def _item_selector(item: Value) -> Path:
    name = item.get("name") if isinstance(item, dict) else None
    return (Keyed((("name", name),)),) if isinstance(name, str) else ()


def _parts(text: str, field: str) -> Iterator[Scalar]:
    """A version also counts by itself, since a move may split it from its image or URL.

    So does an image's name: a release may move the image and raise it at once.
    """
    if _COMMON.fullmatch(text):
        yield Scalar(text, field=field.lower().replace("_", "").replace("-", ""))
    else:
        yield Scalar(_LEADING_V.sub("", text))
    _, qualified = split_prefixed_image(text)
    image = parse_image(qualified or text)
    # In `db:5432`, the number is a port. No port has a dot.
    if image and (qualified or is_image_key(field) or "." in image.tag):
        name = base_name(image.name)
        if versions := [*_versions(image.tag.removeprefix(":"), "tag", name)]:
            yield Scalar(name, field="image")
            yield from versions
    else:
        yield from _versions(text, field)


def _versions(text: str, key: str, image: str = "") -> Iterator[Scalar]:
    """Yield each version with and without its suffix: `15-alpine` may be split into two fields."""
    for number, suffix in find_versions(text, key):
        bare = number.removeprefix("v")
        yield Scalar(bare + suffix, image=image)
        if suffix:
            yield Scalar(bare, image=image)
