"""Heuristic: recognize a note about a component that a copy of selected files leaves out.

kube-prometheus has all its components in one folder, and starts each file's name with one. A team
copied `nodeExporter-daemonset.yaml`, but not `grafana-deployment.yaml`:

    the note                                        is about a different component
    Give Grafana more memory                        yes
    Give Grafana and node-exporter more memory      no: it also names the copy
    Grafana needs a label on each DaemonSet         no: the copy has that kind
    Run all components as a group                   no: it names no file
    Each user needs new RBAC rules                  no: nothing in `rbac.yaml` has that name

Nor is it if the copy mentions Grafana anywhere, for example in an address.
"""

import posixpath
import re
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from itertools import filterfalse
from typing import TYPE_CHECKING, Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.planning.tracking.selected_files import tracked_upstream_files
from pkgupdate.references.image_fields import container_images
from pkgupdate.releases.items import Item
from pkgupdate.releases.notes_step import without_links
from pkgupdate.releases.project import LocalFiles
from pkgupdate.releases.used_names import names_in
from pkgupdate.util.file_names import YAML_SUFFIXES
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import Kptfile
    from pkgupdate.upstream.repository import Upstream

_APP_NAME: Final = regex(r"""\bapp\.kubernetes\.io/name: *["']?([\w.-]+)""")


def components_of_copy(upstream: Upstream, kptfile: Kptfile, files: LocalFiles) -> Components:
    """Compare a copy of selected files with the folders that they come from."""
    selected = tracked_upstream_files(upstream, kptfile)
    tracked = {file.path for file in selected}
    beside: dict[str, tuple[str, str]] = {}
    for commit, folder in {(file.commit, posixpath.dirname(file.path)) for file in selected}:
        with suppress(PkgUpdateError):  # then every mark stays a warning
            for name, entry in upstream.tree(commit, folder).items():
                if "/" not in name and name.endswith(YAML_SUFFIXES):
                    beside[posixpath.join(folder, name)] = commit, entry.oid

    def read(paths: Collection[str]) -> list[str]:
        with suppress(PkgUpdateError):
            upstream.ensure_all((beside[path][0], path) for path in paths)
            return [decode_lenient(upstream.read_one(beside[path][1])) for path in paths]
        return []

    return Components(tracked, filterfalse(is_kustomization, beside.keys() - tracked), files, read)


class Components:
    """What a copy has, and what it leaves out.

    tracked, untracked: the paths of upstream's manifests. files: all manifests of the copy.
    read: returns the texts of some untracked files.
    """

    def __init__(
        self,
        tracked: Collection[str],
        untracked: Iterable[str],
        files: LocalFiles,
        read: Callable[[Collection[str]], Iterable[str]],
    ) -> None:
        texts = {path: decode_lenient(content) for path, content in files}
        own_words = set(map(_first_word, [*texts, *tracked]))
        self._text = "\n".join([*own_words, *texts.values()])
        self._untracked: dict[str, list[str]] = {}
        for path in untracked:
            self._untracked.setdefault(_first_word(path), []).append(path)
        self._read = read
        self._own_names = own_words
        for path, text in texts.items():
            self._own_names.update(_names_of_resources(path, text))

    def is_about_others(self, item: Item) -> bool:
        """Return whether an item names an untracked file, and nothing in the copy."""
        summary = without_links(item.summary)
        whole = without_links("\n".join([*item.titles, item.summary, item.details]))
        named = (word for word in self._untracked if _has_name(whole, word))
        if any(_has_name(self._text, word) for word in named):
            return False
        if any(identifier in self._text for identifier in names_in(whole)):
            return False
        if any(_has_name(whole, name) for name in self._own_names):
            return False
        return any(_has_name(summary, word) and self._is_program(word) for word in self._untracked)

    def _is_program(self, word: str) -> bool:
        """Return whether a word is a component's name, unlike `rbac`, `service` or `custom`."""
        for text in self._read(self._untracked[word]):
            names = [manifest.name for manifest in split_manifests("", text)]
            names += _APP_NAME.findall(text)
            if any(re.fullmatch(_spellings(word), name) for name in names):
                return True
        return False


def _first_word(path: str) -> str:
    """Return the component of a file. A number only orders the files.

    >>> [_first_word(name) for name in ("a/nodeExporter-service.yaml", "01_relay.yaml")]
    ['nodeExporter', 'relay']
    """
    stem, _ = posixpath.splitext(posixpath.basename(path))
    word = re.search(r"[A-Za-z][A-Za-z0-9]*", stem)
    return word[0] if word else ""


def _names_of_resources(path: str, text: str) -> Iterator[str]:
    for manifest in split_manifests(path, text):
        yield manifest.kind
        yield manifest.name
    yield from map(posixpath.basename, container_images([text]))


def _has_name(text: str, name: str) -> bool:
    """Return whether a text has a name in any spelling, also in the plural.

    >>> [_has_name(text, "nodeExporter") for text in ("Node Exporter", "node-exporters", "node")]
    [True, True, False]
    """
    spellings = _spellings(name)
    return bool(spellings and re.search(rf"(?<![A-Za-z0-9]){spellings}[sS]?(?![A-Za-z0-9])", text))


def _spellings(name: str) -> str:
    """Return a pattern; empty for a name without words."""
    words = re.findall(r"[A-Z]*[a-z0-9]+|[A-Z]+", name)
    return f"(?i:{'[-_ .:]?'.join(words)})" if words else ""
