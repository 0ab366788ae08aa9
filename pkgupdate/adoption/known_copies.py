"""Propose upstreams for the folders in which well-known add-ons are recognized."""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Set

from pkgupdate.adoption.mentions import UNKNOWN_VERSION, Source
from pkgupdate.adoption.proposals import Evidence, Proposal
from pkgupdate.adoption.well_known import Recognition, RenderedChart, recognize, rendered_chart
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.kustomization import Kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.model.sources import ancestors


def patch_files(paths: Iterable[str], read: Callable[[str], str]) -> set[str]:
    """Return the files that kustomizations use as patches. They resemble what they patch."""
    patches = set()
    for path in filter(is_kustomization, paths):
        for document in split_manifests(path, read(path)):
            entries = Kustomization(path, document.data).patches()
            patches |= {entry.path for entry in entries if entry.path}
    return patches


def known_copies(
    manifests: Set[str], read: Callable[[str], str], packages: Collection[str]
) -> Iterator[Proposal]:
    """Yield a proposal for each add-on. packages: the folders that follow an upstream already."""
    by_folder = _recognize_by_folder(manifests, read)
    for folder, recognitions in by_folder.items():
        has_others_below = any(folder in ancestors(other) for other in by_folder)
        for recognition in recognitions:
            is_shared = len(recognitions) > 1
            names_file = is_shared or has_others_below or not folder or folder in packages
            path = posixpath.commonpath(list(recognition.files)) if names_file else folder
            if proposal := _proposal(path, recognition, read):
                if is_shared:
                    doubt = "the folder holds several add-ons; first give each its own folder"
                    proposal = proposal._replace(doubts=(*proposal.doubts, doubt))
                yield proposal


def _recognize_by_folder(
    manifests: Set[str], read: Callable[[str], str]
) -> dict[str, list[Recognition]]:
    """A subfolder such as kube-prometheus' `setup` belongs to the copy that is around it."""
    files: dict[str, list[str]] = defaultdict(list)
    for path in sorted(manifests):
        files[posixpath.dirname(path)].append(path)
    by_folder: dict[str, list[Recognition]] = {}
    for folder in sorted(files):
        for recognition in recognize({path: read(path) for path in files[folder]}):
            name = recognition.upstream.name
            around = (each for outer in ancestors(folder) for each in by_folder.get(outer, ()))
            owners = [o for o in around if name in (o.upstream.name, *o.upstream.includes)]
            if owners:
                owners[0].files |= recognition.files
            else:
                by_folder.setdefault(folder, []).append(recognition)
    return by_folder


def _proposal(path: str, recognition: Recognition, read: Callable[[str], str]) -> Proposal | None:
    upstream, files = recognition.upstream, frozenset(recognition.files)
    evidence = (Evidence(min(files), recognition.describe()),)
    if chart := rendered_chart(map(read, sorted(files)), recognition):
        # Other people's charts, such as kube-prometheus-stack, run the same images.
        if posixpath.basename(upstream.chart) != chart.name:
            return None
        doubt = (
            f"rendered from the chart {chart.name}; add the --namespace and --values that were used"
        )
        return Proposal(path, _chart_source(upstream.chart, chart), evidence, files, (doubt,))
    first, *variants = upstream.addresses(recognition.version or UNKNOWN_VERSION)
    source = Source("download" if upstream.assets else "repository", first)
    doubts = () if recognition.is_sure else ("only the image fits; the manifests may be your own",)
    return Proposal(path, source, evidence, files, doubts, bool(variants and recognition.version))


def _chart_source(address: str, chart: RenderedChart) -> Source:
    options = (("--release", chart.release),) if chart.release else ()
    return Source("chart", f"{address}@{chart.version or UNKNOWN_VERSION}", options)
