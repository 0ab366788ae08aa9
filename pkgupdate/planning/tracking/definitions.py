"""List the resources that files define, and match two such lists, without a full parse."""

from collections import defaultdict, deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from pkgupdate.document.document import BOM
from pkgupdate.document.encoding import decode, decode_lenient, decoding_problem
from pkgupdate.document.stream import Part, Stream, strip_start_marker
from pkgupdate.document.template_tags import without_template_suffix
from pkgupdate.package.model.file_types import CR_LINE_ENDS, has_cr_line_ends, is_kustomization
from pkgupdate.package.model.identity import Identity, identity_in_template, identity_when_fetched
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.references.index import is_built_in_group
from pkgupdate.schema.lists import is_list
from pkgupdate.util.file_names import INSTALL_SUFFIX, MANIFEST_SUFFIXES

_SUFFIXES: Final = (*MANIFEST_SUFFIXES, INSTALL_SUFFIX)
_SETTERS: Final = Identity("", "ConfigMap", "", "setters")
"""Unrelated kpt packages have this function config, and older ones do not annotate it."""

Key = tuple[str, str, str]
"""A group, kind and name. Teams often change the namespace of a copy."""


@dataclass(frozen=True, slots=True, eq=False)
class Definition:
    """A resource in a file.

    index: its document's position, which the items of a List share.
    other_name: its name on the other side of the merge, as a merge comment or a rule gives it.
    problem: why a merge cannot read the file.
    """

    file: str
    index: int
    identity: Identity
    other_name: str
    text: str
    text_hash: int
    problem: str = ""

    @property
    def key(self) -> Key:
        """Kubernetes moves kinds between its own groups, so those count as one."""
        group, kind, _, name = self.identity
        return "" if is_built_in_group(group) else group, kind, name

    @property
    def other_key(self) -> Key:
        """The `key` with the `other_name`."""
        return *self.key[:2], self.other_name

    @property
    def keys(self) -> set[Key]:
        """Both keys."""
        return {self.key, self.other_key}

    def without_text(self) -> Definition:
        """Return what is small enough to keep for every version of a file."""
        return replace(self, text="")


def may_define_resources(path: str) -> bool:
    """Judge a file by its name."""
    return without_template_suffix(path).lower().endswith(_SUFFIXES) and not is_kustomization(path)


def definitions_in_tree(tree: Tree, paths: Iterable[str]) -> list[Definition]:
    """Return the resources of those paths that are regular files of a tree."""
    files = (path for path in paths if path in tree.entries and tree.entries[path].kind.is_file)
    return [resource for path in files for resource in definitions_in(path, tree.read(path))]


def definitions_in(path: str, content: bytes) -> list[Definition]:
    """Return the cluster objects of a file, even if its encoding or line ends stop a merge."""
    text, problem = decode(content), ""
    if text is None:
        text, problem = decode_lenient(content).replace("\0", ""), decoding_problem(content)[1]
    if has_cr_line_ends(text):
        text, problem = text.replace("\r", "\n"), CR_LINE_ENDS
    if path.lower().endswith(_SUFFIXES) and not path.endswith(_SUFFIXES):
        problem = "its suffix is not in lower case"
    definitions = []
    for index, document in enumerate(Stream(text.removeprefix(BOM), name=path).parts):
        for part, identity in _named_resources(document):
            fetched = identity_when_fetched(part, identity) or identity
            body = strip_start_marker(part.text)
            text_hash = hash(body.replace("\r", "").strip())
            definitions.append(
                Definition(path, index, identity, fetched.name, body, text_hash, problem)
            )
        document.forget_document()
    return definitions


def _named_resources(document: Part) -> Iterator[tuple[Part, Identity]]:
    identity = identity_in_template(document)
    resources = [(document, identity)] if identity else []
    if identity and is_list(identity.kind, identity.name):
        items = split_manifests(document.name, document.text)
        resources = [(item.part, Identity(*item.key)) for item in items if not item.is_list]
    for part, identity in resources:
        if identity.is_named and identity != _SETTERS and not says_local_config(part.text):
            yield part, identity


_By = Callable[[Definition], Hashable]
_PASSES: Final[tuple[tuple[_By, _By], ...]] = (
    (lambda old: old.text_hash, lambda new: new.text_hash),
    (lambda old: old.identity, lambda new: new.identity),
    (lambda old: old.key, lambda new: new.key),
    (lambda old: old.key, lambda new: new.other_key),
    (lambda old: old.other_key, lambda new: new.key),
    (lambda old: old.other_key, lambda new: new.other_key),
)
_BY_KIND: Final[tuple[_By, _By]] = (lambda old: old.identity.kind, lambda new: new.identity.kind)


def match_definitions(
    olds: Sequence[Definition],
    news: Sequence[Definition],
    within: _By = lambda _: None,
    *,
    by_kind: bool = False,
) -> dict[Definition, Definition]:
    """Map each old resource to a different new one.

    within: what both must also have in common. by_kind: take the remaining ones for renamed.
    """
    matches: dict[Definition, Definition] = {}
    for old_key, new_key in (*_PASSES, _BY_KIND) if by_kind else _PASSES:
        taken = set(matches.values())
        free: dict[Hashable, deque[Definition]] = defaultdict(deque)
        for new in news:
            if new not in taken:
                free[within(new), new_key(new)].append(new)
        for old in olds:
            if old not in matches and (candidates := free.get((within(old), old_key(old)))):
                matches[old] = candidates.popleft()
    return matches
