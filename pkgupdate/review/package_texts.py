"""Load the text of each resource and file that a review shows."""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from textwrap import dedent
from typing import TYPE_CHECKING, Final

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.nodes import Mapping as Map
from pkgupdate.document.nodes import Sequence as List
from pkgupdate.document.stream import Part, Stream
from pkgupdate.errors import DocumentError
from pkgupdate.inspect.text_trees import copy_fetch_metadata
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import OWN_FIELDS
from pkgupdate.kptfile.rewrite import copy_fields
from pkgupdate.merge.match.item_names import key_by_identity
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.planning.trees import CommitTree, Workspace, prefetch_changed_files
from pkgupdate.schema.lists import is_list, item_kind
from pkgupdate.secrets.documents import Mask
from pkgupdate.secrets.masks import NO_MASKS, Masks
from pkgupdate.upstream.address import normalize_directory
from pkgupdate.util.file_names import MANIFEST_SUFFIXES

if TYPE_CHECKING:
    from pkgupdate.package.changes import FileChange
    from pkgupdate.planning.plan import Plan
    from pkgupdate.planning.repositories import Repositories
    from pkgupdate.report.report import Report

RESULT: Final = "result"
"""The name of the merged version, beside `original`, `upstream` and `local`."""
MOST_LINES: Final = 20_000
"""Longer texts are not compared."""


def upstream_versions(
    plan: Plan | Report, repositories: Repositories, left_out: Container[str] = ()
) -> Mapping[str, Tree]:
    """Return the old and new versions of the files that upstream changed.

    left_out: files to skip. Raises UpstreamError.
    """
    files: dict[str, dict[str, bytes]] = {"original": {}, "upstream": {}}
    for package in plan.packages:
        if texts := getattr(package, "texts", None):
            for found, version in zip(files.values(), texts, strict=True):
                changed = (p for p in version if texts[0].get(p) != texts[1].get(p))
                placed = {path_in(package.directory, path): version[path] for path in changed}
                found |= {path: text for path, text in placed.items() if path not in left_out}
            continue
        upstream = repositories.open(package.repo)
        directory = normalize_directory(package.upstream_directory)
        commits = [commit for commit in (package.from_commit, package.to_commit) if commit]
        upstream.cache_commits(commits, directory)
        places = [(c, upstream.path_at_commit(c, directory, package.to_commit)) for c in commits]
        upstream.ensure_all(places)
        trees = [CommitTree(upstream, *place) for place in places]
        if len(trees) == 2:
            prefetch_changed_files(trees[0], trees[1])
        for name, tree in zip(list(files)[-len(trees) :], trees, strict=True):
            others = [other.entries for other in trees if other is not tree]
            for path, entry in tree.entries.items():
                file = path_in(package.directory, path)
                if entry.kind == "submodule" or file in left_out:
                    continue
                if all(other.get(path) != entry for other in others):
                    files[name][file] = tree.read(path)
    return {name: MemoryTree(found) for name, found in files.items()}


def add_local_and_result_trees(
    versions: Mapping[str, Tree], changes: Iterable[FileChange], local: Tree
) -> Mapping[str, Tree]:
    """Add the local and result trees to `versions`.

    local: the package before or after them; it may lack the files that do not change.
    """
    found, changes = dict(versions), list(changes)
    for name in ("local", RESULT):
        workspace = Workspace(local)
        for path, before, after in changes:
            workspace.set_file(path, after if name == RESULT else before)
        found[name] = workspace.tree("")
    return found


class PackageTexts:
    """The texts of a package's versions, read on demand.

    Unless `shows_secrets`, secrets become labels that are equal across versions for equal values.
    masks: their texts become labels too, and their files are only named.
    """

    def __init__(
        self, versions: Mapping[str, Tree], *, shows_secrets: bool = False, masks: Masks = NO_MASKS
    ) -> None:
        self._masks = masks
        self._sides = {name: _VersionTexts(tree) for name, tree in versions.items()}
        self._shows_secrets = shows_secrets

    def is_private(self, paths: Sequence[str]) -> bool:
        """Return whether one of the files must not be shown."""
        return not self._masks.files.isdisjoint(paths)

    def texts_by_version(self, resource: str, paths: Sequence[str]) -> dict[str, str]:
        """Return a resource's text, or else the file's, in each version that has it.

        paths: the files that it is in, locally or upstream.
        """
        if self.is_private(paths):
            return {}
        texts = {
            name: side.find_resource_text(resource, paths) for name, side in self._sides.items()
        }
        found = {name: text for name, text in texts.items() if text is not None}
        here = found.get("local", found.get(RESULT))
        if here:
            for name in found.keys() & {"original", "upstream"}:
                found[name] = _add_fetch_metadata(found[name], here, paths[0])
        if self._shows_secrets:
            return found
        mask = Mask()
        shown = {text: self._masks.mask_file(text, mask) for text in dict.fromkeys(found.values())}
        return {name: shown[text] for name, text in found.items()}

    def is_text_after_merge(self, path: str) -> bool:
        """Return whether the file exists as text after the merge."""
        return self._sides[RESULT].find_resource_text("", [path]) is not None

    def merged_text(self, path: str) -> str | None:
        """Return a merged file; None if it is binary or deleted."""
        text = self._sides[RESULT].find_resource_text("", [path])
        return text if text is None or self._shows_secrets else self._masks.mask_file(text, Mask())


def _add_fetch_metadata(text: str, here: str, path: str) -> str:
    """Add the metadata that fetching wrote to the local text, so that it is not a difference."""
    if text.count("\n") > MOST_LINES:
        return text
    if not is_kptfile(path):
        return copy_fetch_metadata(here.encode(), text.encode()).decode()
    try:
        return copy_fields(Document(text), Document(here), OWN_FIELDS)
    except DocumentError:
        return text


class _VersionTexts:
    def __init__(self, tree: Tree) -> None:
        self._tree = tree
        self._texts: dict[str, list[tuple[str, str]]] = {}

    def find_resource_text(self, resource: str, paths: Iterable[str]) -> str | None:
        texts = [text for path in paths if (text := self._read_text(path)) is not None]
        if not resource:
            return texts[0] if texts else None
        for path in paths:
            for identity, text in self._resource_texts(path):
                if identity == resource:
                    return text
        if isinstance(self._tree, MemoryTree):  # upstream may have it in another file
            return self._resources_in_other_files.get(resource)
        return None

    def _read_text(self, path: str) -> str | None:
        if path not in self._tree.entries:
            return None
        return decode(self._tree.read(path))

    def _resource_texts(self, path: str) -> list[tuple[str, str]]:
        """Return a file's resources with their texts, including the items of a List."""
        if path not in self._texts:
            text = self._read_text(path)
            found = self._texts[path] = []
            if not text:
                return found
            for part in Stream(text).parts:
                identity = document_identity(part)
                found.append((str(identity or ""), part.text))
                if identity and is_list(identity.kind, identity.name):
                    holds_secrets = item_kind(identity.kind) == "Secret"
                    found += _resource_texts_of_list(part, holds_secrets=holds_secrets)
        return self._texts[path]

    @cached_property
    def _resources_in_other_files(self) -> dict[str, str]:
        paths = [path for path in self._tree.entries if path.endswith(MANIFEST_SUFFIXES)]
        return {name: text for path in paths for name, text in self._resource_texts(path) if name}


def _resource_texts_of_list(part: Part, *, holds_secrets: bool) -> Iterator[tuple[str, str]]:
    """Yield the resources in a List as separate texts, named as in `resource_location`."""
    with suppress(DocumentError):
        root = part.document.root
        items = root.get("items") if isinstance(root, Map) else None
        if not isinstance(items, List):
            return
        for entry in items.entries:
            identity = key_by_identity(entry.value.data)
            # An item without `kind: Secret` would escape redaction outside its SecretList.
            if identity and (("kind", "Secret") in identity.pairs or not holds_secrets):
                start, end = entry.value.start, entry.value.end
                margin = " " * (start - part.text.rfind("\n", 0, start) - 1)
                text = dedent(f"{margin}{part.text[start:end].rstrip()}\n")
                yield "/".join(value for _, value in identity.pairs), text
