"""The resources of a package by file, as a tree and as JSON."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

from pkgupdate.document.encoding import decode
from pkgupdate.document.stream import Stream
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import Identity, document_identity, parse_identity
from pkgupdate.package.model.krmignore import Ignore
from pkgupdate.package.tree import FileKind, Tree
from pkgupdate.planning.packages import convert_read_errors, own_view
from pkgupdate.report.as_json import API_VERSION
from pkgupdate.report.display import Style, unstyled
from pkgupdate.secrets.printable import printable

KIND: Final = "ResourceTree"


@dataclass(frozen=True, slots=True)
class Leaf:
    """A resource in a file, or the error that prevented reading it."""

    file: str
    identity: Identity | None
    error: str = ""


@dataclass(slots=True)
class Branch:
    """A directory with resources. path: relative to its parent branch; the root has its name."""

    path: str
    is_package: bool
    leaves: list[Leaf] = field(default_factory=list)
    branches: list[Branch] = field(default_factory=list)


def resource_tree(root: Path) -> Branch:
    """Build the tree of a package, or of any folder.

    Omits files in `.krmignore`, files and directories without resources, and symlinks (which kpt
    follows). Raises PackageError `package-missing` or `unreadable`.
    """
    with convert_read_errors(root):
        return _build_tree(root.resolve().name, own_view(root).tree)


def leaf_locations(branch: Branch, above: str = "") -> Iterator[tuple[str, str]]:
    """Yield the file path and resource name of each leaf. The name is empty if unreadable."""
    for leaf in branch.leaves:
        yield above + leaf.file, str(leaf.identity or "")
    for below in branch.branches:
        yield from leaf_locations(below, f"{above}{below.path}/")


def _build_tree(name: str, tree: Tree) -> Branch:
    by_directory = _leaves_by_directory(tree)
    top = Branch(name, KPTFILE in tree.entries, by_directory.pop("", []))
    known = {"": top}
    for directory in sorted(by_directory, key=lambda path: path.split("/")):
        above = directory
        while above not in known:
            above = above.rpartition("/")[0]
        is_package = f"{directory}/{KPTFILE}" in tree.entries
        branch = Branch(directory[len(above) :].lstrip("/"), is_package, by_directory[directory])
        known[above].branches.append(branch)
        known[directory] = branch
    return top


def _leaves_by_directory(tree: Tree) -> dict[str, list[Leaf]]:
    ignore = Ignore(tree)
    found: dict[str, list[Leaf]] = {}
    for path in sorted(tree.entries):
        if file_type(path) not in (Route.RESOURCES, Route.KPTFILE) or ignore.is_ignored(path):
            continue
        if tree.entries[path].kind is FileKind.LINK:
            continue
        directory, _, name = path.rpartition("/")
        if leaves := list(_file_leaves(name, tree.read(path))):
            found.setdefault(directory, []).extend(leaves)
    return found


def _file_leaves(file: str, content: bytes) -> Iterator[Leaf]:
    """Yield a file's resources in kpt's order: by namespace, name and kind."""
    text = decode(content)
    del content  # avoid holding a large file in memory twice
    if text is None:
        return
    found = []
    for part in Stream(text, name=file).parts:
        if part.is_empty:
            continue
        identity = document_identity(part)
        if identity is None:
            try:
                identity = parse_identity(part.document.data)
            except DocumentError as e:
                yield Leaf(file, None, e.why or e.what)
                continue
        if identity:
            found.append(identity)
    for identity in sorted(found, key=lambda i: (i.namespace, i.name, i.kind)):
        yield Leaf(file, identity)


def render_tree(tree: Branch, *, style: Style = unstyled) -> str:
    """Draw the tree as text."""
    return "\n".join([_format_branch(tree, style), *_child_lines(tree, "", style)]) + "\n"


def render_tree_json(tree: Branch) -> str:
    """Format the tree as JSON."""
    return (
        json.dumps({"apiVersion": API_VERSION, "kind": KIND, **_branch_json(tree)}, indent=2) + "\n"
    )


def _child_lines(branch: Branch, prefix: str, style: Style) -> Iterator[str]:
    members: list[Leaf | Branch] = [*branch.leaves, *branch.branches]
    for member in members:
        is_last = member is members[-1]
        corner, line = ("└── ", "    ") if is_last else ("├── ", "│   ")
        if isinstance(member, Branch):
            yield prefix + corner + _format_branch(member, style)
            yield from _child_lines(member, prefix + line, style)
        else:
            yield prefix + corner + _format_leaf(member, style)


def _format_branch(branch: Branch, style: Style) -> str:
    path = printable(branch.path)
    return style(f'Package "{path}"', "title") if branch.is_package else path


def _format_leaf(leaf: Leaf, style: Style) -> str:
    file = f"[{printable(leaf.file)}]"
    if leaf.identity is None:
        return f"{file}  {style('not readable: ' + printable(leaf.error), 'error')}"
    identity = leaf.identity
    name = "/".join(printable(part) for part in (identity.namespace, identity.name) if part)
    return f"{file}  {style(printable(identity.kind), 'hint')} {name}".rstrip()


def _branch_json(branch: Branch) -> dict[str, Any]:
    return {
        "path": branch.path,
        "package": branch.is_package,
        "resources": [_resource_leaf_json(leaf) for leaf in branch.leaves],
        "directories": [_branch_json(below) for below in branch.branches],
    }


def _resource_leaf_json(leaf: Leaf) -> dict[str, str]:
    identity = leaf.identity
    if identity is None:
        return {"file": leaf.file, "error": leaf.error}
    return {
        "file": leaf.file,
        "group": identity.group,
        "kind": identity.kind,
        "namespace": identity.namespace,
        "name": identity.name,
    }
