"""Heuristic: recognize a copy of a well-known add-on by its images and resources.

The add-ons are the rows of `profiles/upstreams.toml`. Nothing here contacts a host.

    >>> def manifest(kind, name, image):
    ...     head = f"apiVersion: apps/v1\\nkind: {kind}\\nmetadata:\\n  name: {name}\\n"
    ...     return f"{head}spec:\\n  containers:\\n  - image: {image}\\n"
    >>> def add_ons(text):
    ...     return [(r.upstream.name, r.version, r.is_sure) for r in recognize({"a.yaml": text})]

Two traces are needed: here an image, from any registry, and a resource of the table.

    >>> image = "mirror.example/metrics-server/metrics-server:v0.7.1"
    >>> add_ons(manifest("Deployment", "metrics-server", image))
    [('metrics-server', '0.7.1', True)]

A workload that only has the add-on's name in its own is a weaker trace, and an image alone is none:

    >>> add_ons(manifest("Deployment", "our-metrics-server", image))
    [('metrics-server', '0.7.1', False)]
    >>> add_ons(manifest("CronJob", "report", image))
    []
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from functools import cache
from itertools import chain
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.adoption.features import resource_keys_in_text
from pkgupdate.adoption.rendered_file import source_comments
from pkgupdate.references.image_fields import container_images, tagged_images
from pkgupdate.references.importance import is_workload
from pkgupdate.sources.addresses import VERSION
from pkgupdate.upstream.versions import higher_version
from pkgupdate.util.regex import regex

_CRD: Final = "CustomResourceDefinition/"
_NUMBER: Final = regex(r":v?(\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)[\w.]*)?)")
_VERSION_LABEL: Final = regex(r"app\.kubernetes\.io/version: *[\"']?v?(\d+\.\d+\.\d+)")
_CHART_LABEL: Final = regex(
    r"(?m)^ +(?:helm\.sh/)?chart: *[\"']?([\w.-]+?)-(v?\d+\.\d+\.\d[\w.+-]*)"
)
_RELEASE_LABEL: Final = regex(
    r"(?m)^ +(?:app\.kubernetes\.io/instance|release): *[\"']?(\w[\w.-]*)"
)


class KnownUpstream(NamedTuple):
    """A row of the table, whose header describes the fields."""

    name: str
    source: str
    resources: Collection[str]
    images: Collection[str] = ()
    paths: Collection[str] = ()
    assets: Collection[str] = ()
    tags: str = "v"
    includes: Collection[str] = ()
    chart: str = ""
    rendered: str = ""
    rendered_before: str = ""
    other_tags: Collection[str] = ()
    unique: bool = False
    note: str = ""
    assets_since: str = ""
    chart_resources: Collection[str] = ()
    labelled_before: str = ""

    def has_image(self, image: str) -> bool:
        """Return whether an image is the add-on's. Some mirrors join a name's parts with `-`."""
        return _flat(image).endswith(_flat_endings(tuple(self.images)))

    def is_download(self, version: str) -> bool:
        """Return whether a release's manifests are downloads, and no files of the repository."""
        since = self.assets_since
        predates_downloads = since and higher_version(version, since) == since
        return bool(self.assets) and not predates_downloads

    def addresses(self, version: str) -> list[str]:
        """Return what to adopt from: the repository, or each variant of a release's download."""
        if not self.is_download(version):
            return [f"{self.source}.git"]
        release = f"{self.source}/releases/download/{self.tags}{version}"

        def address(asset: str) -> str:
            if "://" in asset:  # it is not on the release's page
                return f"{asset}@{version}"
            return f"{release}/{asset.replace(VERSION, version)}"

        return list(map(address, self.assets))


@cache
def _flat_endings(images: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(map(_flat, images))


def _flat(image: str) -> str:
    return f"-{image.replace('/', '-')}"


@dataclass(slots=True)
class Recognition:
    """The traces of one add-on in some files.

    images, resources: those of the table. namesakes: other workloads with the add-on's name.
    versions: the numbers in its images' tags, or else in the version labels.
    """

    upstream: KnownUpstream
    files: set[str] = field(default_factory=set)
    images: set[str] = field(default_factory=set)
    resources: set[str] = field(default_factory=set)
    namesakes: set[str] = field(default_factory=set)
    versions: set[str] = field(default_factory=set)

    @property
    def is_sure(self) -> bool:
        """Whether two traces agree, or a CRD has the add-on's own API group."""
        has_crd = any(resource.startswith(_CRD) for resource in self.resources)
        needed = 1 if self.upstream.unique else 2
        return has_crd or len(self.resources) + bool(self.images) >= needed

    @property
    def version(self) -> str:
        """The release's number; empty unless the files agree on one."""
        return next(iter(self.versions)) if len(self.versions) == 1 else ""

    @property
    def published_marks(self) -> str:
        """Which of Helm's marks upstream's own manifests have in the release that was copied."""
        version, end = self.version, self.upstream.labelled_before
        if end and version not in ("", end) and higher_version(version, end) == end:
            return "labels"
        last = self.upstream.rendered_before
        no_longer_renders = last and version and higher_version(version, last) != last
        if no_longer_renders:
            return ""
        return self.upstream.rendered

    def add(self, part: Recognition) -> None:
        """Add the traces in another part of the same copy."""
        self.files |= part.files
        self.images |= part.images
        self.resources |= part.resources
        self.namesakes |= part.namesakes
        self.versions |= part.versions

    def describe(self) -> str:
        """Name the add-on and a trace of each kind."""
        resources = sorted(self.resources or self.namesakes)[: 1 if self.images else 2]
        traces = [*(f"image {image}" for image in sorted(self.images)[:1]), *resources]
        return f"{self.upstream.name}: {', '.join(traces)}"

    def path_patterns(self) -> list[str]:
        """Return the variants' paths in the release that was copied."""
        paths = [path for path in self.upstream.paths if self.version or VERSION not in path]
        return [path.replace(VERSION, self.version) for path in paths]


@cache
def known_upstreams() -> list[KnownUpstream]:
    """Return the table."""
    return [KnownUpstream(**row) for row in profiles.rows("upstreams", "upstream")]


def bundles_with(part: KnownUpstream) -> list[KnownUpstream]:
    """Return the other projects whose manifests include an add-on."""
    rows = (row for row in known_upstreams() if row.source != part.source)
    return [row for row in rows if part.name in row.includes]


def recognize(texts: Mapping[str, str]) -> list[Recognition]:
    """Return the add-ons in some manifests, without those that another of them bundles.

    An image alone is no copy: a team's own CronJob may run `argocd`.
    """
    traces = {upstream.name: Recognition(upstream) for upstream in known_upstreams()}
    any_add_on = _joined_row(known_upstreams())
    for path, text in texts.items():
        keys = resource_keys_in_text(text)
        resources, images = {"/".join(key) for key in keys}, container_images([text])
        has_known_image = any(map(any_add_on.has_image, images))
        if not has_known_image and resources.isdisjoint(any_add_on.resources):
            continue
        for recognition in traces.values():
            _add_traces(recognition, path, resources, images)
    add_ons = [trace for trace in traces.values() if trace.is_sure or trace.namesakes]
    for recognition in add_ons:
        recognition.versions = _versions(recognition, [texts[path] for path in recognition.files])
    return [inner for inner in add_ons if not any(_bundles(outer, inner) for outer in add_ons)]


def _joined_row(rows: Collection[KnownUpstream]) -> KnownUpstream:
    """Return a row with the traces of all. Most files have none, which one look then shows."""
    resources = set(chain.from_iterable(row.resources for row in rows))
    images = tuple(chain.from_iterable(row.images for row in rows))
    return KnownUpstream("", "", resources, images)


def _bundles(outer: Recognition, inner: Recognition) -> bool:
    """`calico.yaml` is complete in one file, so a `kube-flannel.yml` beside it is another copy."""
    is_apart = len(outer.files) == 1 and outer.files.isdisjoint(inner.files)
    return inner.upstream.name in outer.upstream.includes and not is_apart


def _add_traces(recognition: Recognition, path: str, resources: set[str], images: set[str]) -> None:
    upstream = recognition.upstream
    own_resources = resources.intersection(upstream.resources)
    own_images = set(filter(upstream.has_image, images))
    if not own_resources and not own_images:
        return
    workloads = {key for key in resources if is_workload(key.partition("/")[0])}
    if not images:  # a workload without an image is a patch
        own_resources -= workloads
    namesakes = {key for key in workloads if own_images and upstream.name in key}
    if own_images and workloads and not namesakes and not own_resources:
        # The workload was renamed, but its ServiceAccount or ClusterRole was not.
        typical = {resource.partition("/")[2] for resource in upstream.resources}
        namesakes = {key for key in resources if key.partition("/")[2] in typical}
    is_related = any(upstream.name in key or key in own_resources for key in workloads)
    if workloads and not is_related:
        # The file installs another program, as OpenEBS's does beside the snapshot CRDs.
        own_resources = {key for key in own_resources if not key.startswith(_CRD)}
    if own_resources or namesakes:
        recognition.files.add(path)
        recognition.resources |= own_resources
        recognition.images |= own_images
        recognition.namesakes |= namesakes


def _versions(recognition: Recognition, texts: Collection[str]) -> set[str]:
    images = (image for text in texts for image in tagged_images(text))
    tags = (image.tag for image in images if recognition.upstream.has_image(image.name))
    numbers = {number[1] for number in map(_NUMBER.match, tags) if number}
    return numbers or {number for text in texts for number in _VERSION_LABEL.findall(text)}


def variant_rank(path: str, patterns: Iterable[str]) -> int | None:
    """Return the position of the first pattern that covers a path; None if none does."""
    parts = path.strip("/").split("/")
    for rank, pattern in enumerate(patterns):
        wanted = pattern.split("/")
        if len(parts) >= len(wanted) and all(map(fnmatchcase, parts, wanted)):
            return rank
    return None


class RenderedChart(NamedTuple):
    """What Helm's output says about itself. version: empty if only its comments are left."""

    name: str
    version: str
    release: str


def rendered_chart(texts: Iterable[str], recognition: Recognition | None) -> RenderedChart | None:
    """Return the chart that files were rendered from, unless upstream publishes them like that."""
    text = "\n".join(texts)
    published = recognition.published_marks if recognition else None
    instance = _RELEASE_LABEL.search(text)
    release = instance[1] if instance else ""

    label = _CHART_LABEL.search(text)
    if label and published != "labels":
        return RenderedChart(label[1], label[2].replace("_", "+"), release)

    # Helm writes a comment above every resource. One that is left over shows no rendering.
    comments = source_comments(text)
    name = next((comment.chart for comment in comments if comment.chart), None)
    if name and not published and 2 * len(comments) >= len(resource_keys_in_text(text)):
        return RenderedChart(name, "", release)

    # Without any of Helm's marks, a resource that only the chart has still shows the origin.
    if recognition and recognition.upstream.chart_resources:
        keys = {"/".join(key) for key in resource_keys_in_text(text)}
        if not keys.isdisjoint(recognition.upstream.chart_resources):
            return RenderedChart(recognition.upstream.chart.rpartition("/")[2], "", release)
    return None
