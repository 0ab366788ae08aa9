"""Warn if a setter has changed since the last commit of a SOPS file that uses it.

SOPS encrypts a `# kpt-set:` comment together with its value, so `apply-setters` finds nothing to
change. Upstream's version of the resource still shows which setters it uses.
"""

from collections.abc import Iterator, Sequence
from functools import partial

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.stream import Stream
from pkgupdate.functions.resources import FileResource
from pkgupdate.merge.rules.setter_patterns import MARK, setter_names
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.load.setters import function_config_values
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.identity import document_identity
from pkgupdate.package.model.sources import LazyTexts, PackageTexts, ancestors, texts_of
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.rendering.rendered_merge import CHECK
from pkgupdate.secrets.encryption import has_hidden_comments
from pkgupdate.util.listing import abbreviate_names

_HINT = (
    "Make that change with `sops edit`. "
    "If the file has the value already, commit it again after `sops rotate --in-place`."
)


def missed_setter_warnings(
    checkout: Checkout, result: Tree, upstream: Sequence[FileResource]
) -> Iterator[MergeWarning]:
    """upstream: its resources, rendered with the local settings."""
    with_setters = [item for item in upstream if MARK in item.document.text]
    if not with_setters:
        return
    for path, entry in sorted(result.entries.items()):
        if not entry.kind.is_file or file_type(path) is not Route.RESOURCES:
            continue
        text = decode_lenient(result.read(path))
        if not has_hidden_comments(text):
            continue
        used = _hidden_setters(path, text, with_setters)
        if used and (missed := used & _changed_setters(checkout, result, path)):
            names = abbreviate_names([f"`{name}`" for name in sorted(missed)])
            message = (
                f"this file is encrypted, so it did not get the new value of the setter {names}"
            )
            yield MergeWarning(CHECK, path, "", (), message, _HINT)


def _hidden_setters(path: str, text: str, upstream: Sequence[FileResource]) -> set[str]:
    identities = set(map(document_identity, Stream(text).parts))
    names = set()
    for item in upstream:
        # SOPS may hide the identity too, and the file then keeps upstream's name.
        if item.path != path and item.identity not in identities:
            continue
        for _, comment in item.document.all_comments:
            if comment.startswith(MARK) and comment not in text:
                names.update(setter_names(comment))
    return names


def _changed_setters(checkout: Checkout, result: Tree, path: str) -> set[str]:
    commits = checkout.commits_changing([path])
    if not commits or path in checkout.git_status_codes:
        return set()
    committed = LazyTexts(partial(checkout.committed_content, commits[0]), lambda: result.entries)
    before, now = _setters_for(path, committed), _setters_for(path, texts_of(result))
    return {name for name in before.keys() & now.keys() if before[name] != now[name]}


def _setters_for(path: str, files: PackageTexts) -> dict[str, str]:
    """The pipeline of an outer package runs last, so its values win."""
    values: dict[str, str] = {}
    for directory in (*ancestors(path), ""):
        values |= function_config_values(files, directory)
    return values
