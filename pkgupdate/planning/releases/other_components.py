"""Heuristic: recognize a note about a component that a copy of selected files leaves out.

kube-prometheus has all its components in one folder, and starts each file's name with one. A team
copied `nodeExporter-daemonset.yaml`, but not `grafana-deployment.yaml`:

    the note                                        is about a different component
    Give Grafana more memory                        yes
    Give Grafana and node-exporter more memory      no: it also names the copy
    Grafana needs a label on each DaemonSet         no: the copy has that kind
    Run all components as a group                   no: it names no file

Nor is it if the copy mentions Grafana anywhere, for example in an address.
"""

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from itertools import filterfalse
from typing import TYPE_CHECKING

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

if TYPE_CHECKING:
    from pkgupdate.kptfile.kptfile import Kptfile
    from pkgupdate.upstream.repository import Upstream


def components_of_copy(upstream: Upstream, kptfile: Kptfile, files: LocalFiles) -> Components:
    """Compare a copy of selected files with the folders that they come from."""
    selected = tracked_upstream_files(upstream, kptfile)
    tracked = {file.path for file in selected}
    beside = set()
    for commit, folder in {(file.commit, posixpath.dirname(file.path)) for file in selected}:
        with suppress(PkgUpdateError):  # then every mark stays a warning
            names = (name for name in upstream.tree(commit, folder) if "/" not in name)
            beside |= {posixpath.join(folder, name) for name in names}
    manifests = {path for path in beside if path.endswith(YAML_SUFFIXES)}
    return Components(tracked, filterfalse(is_kustomization, manifests - tracked), files)


class Components:
    """What a copy has, and what it leaves out.

    tracked, untracked: the paths of upstream's manifests. files: all manifests of the copy.
    """

    def __init__(
        self, tracked: Collection[str], untracked: Iterable[str], files: LocalFiles
    ) -> None:
        texts = {path: decode_lenient(content) for path, content in files}
        own_words = set(map(_first_word, [*texts, *tracked]))
        self._text = "\n".join([*own_words, *texts.values()])
        self._untracked = set(map(_first_word, untracked))
        self._own_names = own_words
        for path, text in texts.items():
            self._own_names.update(_names_of_resources(path, text))

    def is_about_others(self, item: Item) -> bool:
        """Return whether an item names an untracked file, and nothing in the copy."""
        summary = without_links(item.summary)
        whole = without_links("\n".join([*item.titles, item.summary, item.details]))
        if not any(_has_name(summary, word) for word in self._untracked):
            return False
        named = (word for word in self._untracked if _has_name(whole, word))
        if any(_has_name(self._text, word) for word in named):
            return False
        if any(identifier in self._text for identifier in names_in(whole)):
            return False
        return not any(_has_name(whole, name) for name in self._own_names)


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
    words = re.findall(r"[A-Z]*[a-z0-9]+|[A-Z]+", name)
    spellings = "[-_ .:]?".join(words)
    return bool(words and re.search(rf"(?i)(?<![a-z0-9]){spellings}s?(?![a-z0-9])", text))
