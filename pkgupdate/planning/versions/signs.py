"""Read the versions that a copy's files name, in image tags and version labels."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.document.encoding import decode
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile.kptfile import HELM, Kptfile
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.ownership import Ownership, without_neighbours
from pkgupdate.package.model.sources import FilteredTree
from pkgupdate.package.tree import MemoryTree, Tree
from pkgupdate.planning.tracking.version_labels import VERSION_LABEL
from pkgupdate.references.image_ref import base_name
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.settings.policy_file import is_policy_file
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.regex import regex
from pkgupdate.verdict.versions import version_of

_NUMBER: Final = regex(r"v?(\d+(?:\.\d+)+)(-[\w.-]+)?")
_CONTENT: Final = regex(r"(?m)^[ \t-]*[^#\s-]")
_VALUE: Final = r"[\"']?\s*:\s*[\"']?([\w.-]+)"
CHART_LABEL: Final = "helm.sh/chart"
CHART_LABELS: Final = (CHART_LABEL, "chart")
_CHART: Final = regex(r"[\w.-]{1,63}?-(v?\d+\.\d[\w.-]*)")
_TAGS: Final = (
    regex(r":(v?\d+\.\d[\w.-]*)"),
    regex(f"newTag{_VALUE}"),
    regex(f"/version{_VALUE}"),
    regex(rf"chart[\"']?:[ \"']*{_CHART.pattern}"),
)
"""A literal prefix is much faster than an alternation, and every run searches every manifest."""


class Sign(NamedTuple):
    """A version in a manifest. carrier: an image's final path component, or a label."""

    carrier: str
    number: str

    @property
    def is_chart(self) -> bool:
        """Whether the number is that of a chart, which may differ from its program's."""
        return self.carrier.startswith(CHART_LABEL)

    @property
    def is_image(self) -> bool:
        """Whether the number is an image's tag."""
        return self.carrier != VERSION_LABEL and not self.is_chart


class ScannedCopy(NamedTuple):
    """What a search of a copy's text finds. It only decides whether to look closer.

    numbers_beside: those of the files to which its workloads may have been moved.
    """

    numbers: frozenset[str] = frozenset()
    has_manifests: bool = True
    numbers_beside: frozenset[str] = frozenset()


NO_SIGNS: Final = ScannedCopy()


def scan_copy(kptfile: Kptfile, tree: Tree) -> ScannedCopy:
    """Scan a package's folder, without a parse and without its upstream."""
    texts = deployed_texts(kptfile, tree)
    own = filter(Ownership.of(kptfile).owns, texts)
    has_manifests = any(has_content(tree, path) for path in own)
    numbers = scan_numbers(texts)
    if kptfile.source_type == HELM and numbers <= _numbers_in_stored_base(kptfile, tree):
        numbers = frozenset()  # spares asking which program each later chart has
    if not kptfile.listed_files or _has_own_image(kptfile, texts.values()):
        return ScannedCopy(numbers, has_manifests)
    near = FilteredTree(tree, lambda path: path not in texts and path.count("/") <= 1)
    return ScannedCopy(
        numbers, has_manifests, scan_numbers(manifest_texts(without_neighbours(near)))
    )


def _has_own_image(kptfile: Kptfile, texts: Iterable[str]) -> bool:
    """Any image counts if the lock does not have the program's number."""
    locked = version_of(kptfile.tracking.get("version", ""))
    is_chart = kptfile.source_type == HELM
    words = (f":{locked.number}", f":v{locked.number}") if locked and not is_chart else ("image:",)
    return any(word in text for text in texts for word in words)


def _numbers_in_stored_base(kptfile: Kptfile, tree: Tree) -> frozenset[str]:
    from pkgupdate.sources.base_file import read_base

    with suppress(PkgUpdateError):  # the update reports it
        return scan_numbers(manifest_texts(MemoryTree(read_base(tree, kptfile).files)))
    return frozenset()


def scan_numbers(texts: Mapping[str, str]) -> frozenset[str]:
    """Return the version numbers in what looks like an image tag or a version label."""
    tags = {tag for text in texts.values() for pattern in _TAGS for tag in pattern.findall(text)}
    return frozenset(number for tag in tags for number in _numbers_of(tag))


def has_content(tree: Tree, path: str) -> bool:
    """Return whether a file exists with more than comments. One that cannot be read may have."""
    if path not in tree.entries:
        return False
    with suppress(PkgUpdateError, OSError):
        text = decode(tree.read(path)) if tree.entries[path].kind.is_file else None
        return text is None or bool(_CONTENT.search(text))
    return True


def deployed_texts(kptfile: Kptfile, tree: Tree) -> dict[str, str]:
    """Read the package's manifests, and the kustomizations beside them, which may set an image."""
    owner = Ownership.of(kptfile, folder=tree)
    return manifest_texts(owner.including(filter(_is_own_kustomization, tree.entries)).select(tree))


def manifest_texts(tree: Tree) -> dict[str, str]:
    """Read the manifests and kustomizations of a tree, except those of its subpackages.

    An encrypted file counts as empty: no update changes its version labels.
    """
    inner = tuple(p.removesuffix("Kptfile") for p in tree.entries if p.endswith("/Kptfile"))
    texts = {}
    for path in tree.entries:
        is_manifest = path.endswith(MANIFEST_SUFFIXES) or is_kustomization(path)
        if is_manifest and not (is_policy_file(path) or path.startswith(inner)):
            texts[path] = ""
            with suppress(PkgUpdateError, OSError):  # the merge reports a file that it needs
                if tree.entries[path].kind.is_file:
                    text = decode(tree.read(path)) or ""
                    texts[path] = "" if is_encrypted(text) else text
    return texts


def parse_signs(texts: Mapping[str, str], numbers: Collection[str]) -> set[Sign]:
    """Return where manifests have one of some version numbers."""
    from pkgupdate.package.model.images import images_with_tag
    from pkgupdate.package.model.manifests import split_manifests
    from pkgupdate.references.fields import value_at_path

    tags = []
    for path, text in texts.items():
        if not _has_any(text, numbers):
            continue
        for manifest in split_manifests(path, text):
            if manifest.is_list or not _has_any(manifest.text, numbers):  # a List's items follow
                continue
            tags += [(base_name(image.name), image.tag[1:]) for image in images_with_tag(manifest)]
            labels = value_at_path(manifest.data, "metadata.labels")
            tags += _versions_in_labels(labels) if isinstance(labels, dict) else ()
    signs = (Sign(carrier, number) for carrier, tag in tags for number in _numbers_of(tag))
    return {sign for sign in signs if sign.number in numbers}


def _versions_in_labels(labels: Mapping[str, object]) -> Iterator[tuple[str, str]]:
    if VERSION_LABEL in labels:
        yield VERSION_LABEL, str(labels[VERSION_LABEL])
    for key in CHART_LABELS:
        if chart := _CHART.fullmatch(str(labels.get(key))):
            # A subchart has numbers of its own.
            yield f"{CHART_LABEL}={chart[0].removesuffix(chart[1])}", chart[1]


def _is_own_kustomization(path: str) -> bool:
    return "/" not in path and is_kustomization(path)


def _has_any(text: str, numbers: Iterable[str]) -> bool:
    return any(number.removesuffix(".0") in text for number in numbers)


def _numbers_of(tag: str) -> Iterator[str]:
    """A suffix may be a prerelease, as in `-rc.1`, or a variant, as in `-arm64`."""
    if match := _NUMBER.fullmatch(tag):
        yield match[1]
        if match[1].count(".") == 1:  # the floating tag `v0.11` is at least v0.11.0
            yield f"{match[1]}.0"
        if match[2]:
            yield match[1] + match[2]
