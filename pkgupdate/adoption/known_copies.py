"""Propose upstreams for the folders in which well-known add-ons are recognized."""

import posixpath
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from typing import Final

from pkgupdate.adoption.features import resource_keys_in_text
from pkgupdate.adoption.mentions import UNKNOWN_VERSION, Source
from pkgupdate.adoption.proposals import Evidence, Proposal
from pkgupdate.adoption.rendered_file import output_of_file, release_namespace
from pkgupdate.adoption.repeats import is_repeat, separate_copies
from pkgupdate.adoption.well_known import (
    Recognition,
    RenderedChart,
    bundles_with,
    recognize,
    rendered_chart,
)
from pkgupdate.package.model.sources import ancestors, is_below
from pkgupdate.references.image_fields import container_images
from pkgupdate.util.regex import regex

_ACCOUNT: Final = regex(r"serviceAccount(?:Name)?: *[\"']?([\w.-]+)")
_PART_OF: Final = regex(r"app\.kubernetes\.io/part-of: *[\"']?([\w.-]+)")


def known_copies(
    manifests: Set[str], read: Callable[[str], str], packages: Collection[str]
) -> Iterator[Proposal]:
    """Yield a proposal for each add-on. packages: the folders that follow an upstream already."""
    layout = _Layout(manifests, read)
    by_folder = _recognize_by_folder(manifests, read)
    _join_bundles(by_folder, layout, read)
    by_folder = _join_parts(by_folder, layout)
    for folder, add_ons in by_folder.items():
        recognitions = [copy for add_on in add_ons for copy in _separate_copies(add_on, read)]
        has_others_below = any(folder in ancestors(other) for other in by_folder)
        for recognition in recognitions:
            others = [other for other in recognitions if other is not recognition]
            is_shared = any(_compete_for_folder(recognition, other) for other in others)
            names_file = bool(others) or has_others_below or not folder or folder in packages
            names_file = names_file or _is_one_file_among_others(recognition, folder, layout)
            path = posixpath.commonpath(list(recognition.files)) if names_file else folder
            holds_others = path == folder and (bool(others) or has_others_below)
            if proposal := _proposal(path, recognition, read, holds_others):
                yield proposal._replace(competes=is_shared)


def _compete_for_folder(one: Recognition, other: Recognition) -> bool:
    """A package can track several files of one Git repository, such as two of Elastic's Beats."""
    can_share = one.upstream.source == other.upstream.source and one.upstream != other.upstream
    can_share = can_share and not (one.upstream.assets or other.upstream.assets)
    return bool(_folders(one) & _folders(other)) and not can_share


def _folders(recognition: Recognition) -> set[str]:
    return set(map(posixpath.dirname, recognition.files))


def _separate_copies(recognition: Recognition, read: Callable[[str], str]) -> list[Recognition]:
    """Files such as `calico-3.26.yaml` and `calico-3.28.yaml` each hold the whole add-on."""
    if len(recognition.files) == 1:
        return [recognition]
    copies = [each for path in sorted(recognition.files) for each in recognize({path: read(path)})]
    own = [copy for copy in copies if copy.upstream == recognition.upstream]
    if len(own) != len(recognition.files):
        return [recognition]
    has_same_traces = all(copy.resources == recognition.resources for copy in own)
    are_repeats = len(separate_copies(recognition.files, read)) == len(own)
    are_whole = are_repeats or (has_same_traces and len(recognition.resources) > 1)
    # Different releases of one workload are not deployed together.
    versions = {copy.version for copy in own if copy.version}
    common = set.intersection(*(copy.resources for copy in own))
    are_releases = all(copy.images for copy in own) and len(versions) > 1 and bool(common)
    return own if are_whole or are_releases else [recognition]


class _Layout:
    """Answers questions about the manifests around a copy."""

    def __init__(self, manifests: Set[str], read: Callable[[str], str]) -> None:
        self._manifests, self._read = manifests, read

    def below(self, *folders: str) -> set[str]:
        return {path for path in self._manifests for folder in folders if is_below(path, folder)}

    def has_workload(self, paths: Iterable[str]) -> bool:
        return any(container_images([self._read(path)]) for path in paths)

    def has_account_of(self, recognition: Recognition, paths: Iterable[str]) -> bool:
        """Return whether some files define a ServiceAccount that the add-on runs as."""
        used = {name for path in recognition.files for name in _ACCOUNT.findall(self._read(path))}
        return any(not used.isdisjoint(self.names("ServiceAccount", [path])) for path in paths)

    def names(self, kind: str, paths: Iterable[str]) -> set[str]:
        texts = (text for text in map(self._read, paths) if kind in text)
        keys = (key for text in texts for key in resource_keys_in_text(text))
        return {name for own_kind, name in keys if own_kind == kind}


def _is_one_file_among_others(recognition: Recognition, folder: str, layout: _Layout) -> bool:
    """`adopt FOLDER` would search upstream for the team's own workloads too, and fail."""
    if len(recognition.files) > 1:
        return False
    others = layout.below(folder) - recognition.files
    return layout.has_workload(others) and not layout.has_account_of(recognition, others)


def _join_bundles(
    by_folder: dict[str, list[Recognition]], layout: _Layout, read: Callable[[str], str]
) -> None:
    """Replace the components of a bundle that is split over sibling folders with the bundle.

    kube-prometheus' kube-state-metrics differs from the manifests of that project. A bundle with
    a program of its own is left out: the Gateway API beside Contour is mostly a separate copy.
    """
    for parent in sorted(set(map(posixpath.dirname, by_folder)), reverse=True):
        folders = [folder for folder in by_folder if posixpath.dirname(folder) == parent]
        parts = [(folder, part) for folder in folders for part in by_folder[folder]]
        rows = [row for _, part in parts for row in bundles_with(part.upstream) if not row.images]
        texts = {path: read(path) for path in layout.below(parent)} if rows else {}
        for bundle in recognize(texts):
            is_split = posixpath.commonpath(list(map(posixpath.dirname, bundle.files))) == parent
            is_single = len(separate_copies(bundle.files, read)) == 1
            if bundle.upstream not in rows or not (is_split and is_single):
                continue
            for folder, part in parts:
                if part.upstream.name in (bundle.upstream.name, *bundle.upstream.includes):
                    bundle.files |= part.files
                    by_folder[folder].remove(part)
                    if not by_folder[folder]:
                        del by_folder[folder]
            by_folder.setdefault(parent, []).append(bundle)


def _join_parts(
    by_folder: Mapping[str, list[Recognition]], layout: _Layout
) -> dict[str, list[Recognition]]:
    """Widen a copy to the folder around `crds`, `rbac` and `operator`, if it holds nothing else."""
    joined = dict(by_folder)
    parents = {posixpath.dirname(folder) for folder in by_folder} - {"", *by_folder}
    for parent in sorted(parents, reverse=True):
        folders = [folder for folder in joined if is_below(folder, parent)]
        first, *rest = (recognition for folder in folders for recognition in joined[folder])
        inside = layout.below(*folders)
        outside = layout.below(parent) - inside
        if rest:
            is_split = _are_parts_of_one_copy([first, *rest])
        else:
            is_split = not layout.names("ClusterRole", inside) and any(
                first.upstream.name in role for role in layout.names("ClusterRole", outside)
            )
        if is_split and not layout.has_workload(outside):
            for folder in folders:
                del joined[folder]
            for part in rest:
                first.add(part)
            joined[parent] = [first]
    return joined


def _are_parts_of_one_copy(parts: Sequence[Recognition]) -> bool:
    """A trace that occurs twice means two installations, such as one for each cluster."""
    traces = [trace for part in parts for trace in (*part.resources, *part.images)]
    return len({part.upstream.name for part in parts}) == 1 and len(traces) == len(set(traces))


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
            if owners and not is_repeat(map(read, owners[0].files), map(read, recognition.files)):
                owners[0].files |= recognition.files
            else:
                by_folder.setdefault(folder, []).append(recognition)
    return by_folder


def _proposal(
    path: str, recognition: Recognition, read: Callable[[str], str], holds_others: bool
) -> Proposal | None:
    upstream, files = recognition.upstream, frozenset(recognition.files)
    evidence = (Evidence(min(files), recognition.describe()),)
    if chart := rendered_chart(map(read, sorted(files)), recognition):
        # Other people's charts, such as kube-prometheus-stack, run the same images.
        if posixpath.basename(upstream.chart) != chart.name:
            return None
        namespace = release_namespace(map(read, sorted(files)))
        unknown = "--values" if namespace else "--namespace and --values"
        caveat = f"rendered from the chart {chart.name}; add the {unknown} that were used"
        outputs = {output_of_file(read(file)) for file in files}
        path = min(files) if len(files) == 1 else path
        source = _chart_source(upstream.chart, chart, namespace)
        return Proposal(path, source, evidence, files, () if outputs == {"crds"} else (caveat,))
    first, *variants = upstream.addresses(recognition.version or UNKNOWN_VERSION)
    source = Source(
        "download" if upstream.is_download(recognition.version) else "repository", first
    )
    caveats: tuple[str, ...] = ()
    if not recognition.is_sure:
        caveats += ("only the image fits; the manifests may be your own",)
    labels = {label for file in files for label in _PART_OF.findall(read(file))}
    if bundle := next((row for row in bundles_with(upstream) if row.name in labels), None):
        caveat = f"it is labelled as a part of {bundle.name}; if you copied more, adopt it together"
        return Proposal(
            path, Source("repository", f"{bundle.source}.git"), evidence, files, (caveat,)
        )
    caveats += (upstream.note,) if upstream.note else ()
    has_variants = bool(variants and recognition.version)
    if has_variants and holds_others:  # without an address, `adopt` would not know which is meant
        has_variants = False
        caveats += (f"{upstream.name} publishes several files; check that you copied this one",)
    may_be_in_git = source.kind == "download" and upstream.paths and not caveats
    repository = f"{upstream.source}.git" if may_be_in_git else ""
    return Proposal(path, source, evidence, files, caveats, has_variants, repository=repository)


def _chart_source(address: str, chart: RenderedChart, namespace: str) -> Source:
    values = {"--release": chart.release, "--namespace": namespace}
    options = tuple((option, value) for option, value in values.items() if value)
    return Source("chart", f"{address}@{chart.version or UNKNOWN_VERSION}", options)
