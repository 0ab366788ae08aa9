"""Replace upstream's links to elsewhere in its repository by what they point to, as `cp -L` does.

A link that leaves the package would dangle in a copy. Its content comes from the same commit.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pkgupdate.errors import UpstreamError
from pkgupdate.package.load.links import external_links
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.tree import Entries, FileKind, Overlay, Tree
from pkgupdate.package.upstream_paths import check_upstream_paths
from pkgupdate.planning.trees import CommitTree
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.secrets.printable import printable
from pkgupdate.util.limits import LIMITS


class _Source(NamedTuple):
    """A file of another folder of the commit."""

    tree: Tree
    path: str


class _LinkedFiles:
    """The files behind links, under the paths that they get in the package."""

    def __init__(self, sources: Mapping[str, _Source]) -> None:
        self._sources = sources
        self.entries = Entries(sources, lambda p: sources[p].tree.entries[sources[p].path])

    def read(self, path: str) -> bytes:
        source = self._sources[path]
        return source.tree.read(source.path)


def with_linked_files(
    original: Tree, upstream: Tree, local: Tree, settings: PackageSettings | None = None
) -> tuple[Tree, Tree]:
    """Return the two upstream versions, with the content of each link that the copy has.

    A link stays a link if it is one locally, or if the copy never had its content.
    A link that `original` lacks is followed, unless the settings ask for links or for kpt's result.
    """
    if settings and settings.policy.kpt_compat:
        return original, upstream
    follows_new_links = not (settings and settings.allow_outside_links)
    old_links, new_links = _outside_links(original), _outside_links(upstream)
    followed = set()
    for path in old_links | new_links:
        entry = local.entries.get(path)
        if entry and entry.kind is FileKind.LINK:
            continue
        if entry or any(name.startswith(f"{path}/") for name in local.entries):
            followed.add(path)
        elif path in old_links:
            if _has_linked_resources(local, original, path):
                followed.add(path)
        elif follows_new_links:
            followed.add(path)
    return _follow(original, followed & old_links), _follow(upstream, followed & new_links)


def linked_paths(tree: Tree) -> list[str]:
    """Return the paths in upstream's repository that a package's outside links lead to."""
    if not isinstance(tree, CommitTree):
        return []
    targets = (tree.follow_link(path) for path in sorted(_outside_links(tree)))
    return [target.directory for target in targets if target]


def _outside_links(tree: Tree) -> set[str]:
    return external_links(tree) if isinstance(tree, CommitTree) else set()


def _has_linked_resources(local: Tree, original: Tree, link: str) -> bool:
    """Return whether the copy has a link's resources under another file name."""
    from pkgupdate.adoption.features import resource_keys

    def resources_in(tree: Tree) -> set[tuple[str, str]]:
        files = (path for path, entry in tree.entries.items() if entry.kind.is_file)
        return resource_keys(tree, [path for path in files if file_type(path) is Route.RESOURCES])

    assert isinstance(original, CommitTree)
    try:
        linked = resources_in(_LinkedFiles(dict(_files_behind(original, link, link, ()))))
    except UpstreamError as error:
        if error.code not in ("offline-miss", "too-large"):  # the copy did without them so far
            raise
        return False
    return bool((linked - resources_in(original)) & resources_in(local))


def _follow(tree: Tree, links: set[str]) -> Tree:
    if not links:
        return tree
    assert isinstance(tree, CommitTree)
    sources: dict[str, _Source] = {}
    replaced = set()
    for link in sorted(links):
        for path, source in _files_behind(tree, link, link, ()):
            sources[path] = source
            replaced.add(link)
            # Links to folders of links multiply, so the limit applies while they are listed.
            if len(sources) + len(tree.entries) > LIMITS.max_entries:
                raise UpstreamError(
                    "too-large",
                    f"with the link {printable(link)}, upstream's directory has more than "
                    f"{LIMITS.max_entries:,} entries",
                )
    result = Overlay(tree, _LinkedFiles(sources), without=replaced - sources.keys())
    check_upstream_paths(frozenset(result.entries))
    return result


def _files_behind(
    tree: CommitTree, link: str, name: str, entered: tuple[str, ...]
) -> Iterator[tuple[str, _Source]]:
    """Yield the files that a link of a tree leads to, with their paths if the link is `name`.

    entered: the folders whose links led here.
    """
    target = tree.follow_link(link)
    if target is None:
        return
    if target.is_file:
        yield name, _Source(target, next(iter(target.entries)))
        return
    entered = (*entered, tree.directory)
    if any(f"{folder}/".startswith(f"{target.directory.rstrip('/')}/") for folder in entered):
        return  # the folder contains the link
    for path, entry in target.entries.items():
        files = _files_behind(target, path, f"{name}/{path}", entered)
        first = next(files, None) if entry.kind is FileKind.LINK else None
        if first is None:  # an ordinary file, or a link that stays one and is judged as such
            yield f"{name}/{path}", _Source(target, path)
        else:
            yield first
            yield from files
