"""Choose and configure the adapter for a package's source. Each is imported on first use."""

import os
from collections.abc import Hashable, Mapping
from contextlib import suppress
from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING, Final, Protocol, cast

from pkgupdate.advice import PKG, command
from pkgupdate.errors import Location, PackageError, UpstreamError, UsageError
from pkgupdate.kptfile.kptfile import GENERATOR, HELM, Kptfile
from pkgupdate.planning.update_options import RunOptions, SourceInput, UpdateRequest
from pkgupdate.releases.project import Release
from pkgupdate.sources.addresses import VERSION, SourceAddress
from pkgupdate.sources.source import Download, Source
from pkgupdate.sources.versions import VersionList
from pkgupdate.upstream.remote import redacted
from pkgupdate.upstream.repository import Upstream
from pkgupdate.util.limits import read_limited
from pkgupdate.util.package_site import package_folder
from pkgupdate.util.repository import find_repository

if TYPE_CHECKING:
    from pkgupdate.planning.releases.release_lookup import ReleaseLookup
    from pkgupdate.sources.helm import HelmSource
    from pkgupdate.sources.helm_repositories import ChartRepositories
    from pkgupdate.sources.private_text import PrivateFile

_MAX_KEPT_BYTES: Final = 16 * 2**20


class _Repositories(Protocol):
    """The parts of a run's `Repositories` that adapters share."""

    run: RunOptions
    lookup: ReleaseLookup
    downloads: dict[Hashable, Download]

    @property
    def charts(self) -> ChartRepositories: ...
    def open(self, repo: str) -> Upstream: ...


def open_version_list(repo: str, repositories: _Repositories) -> Upstream:
    """Open ``TYPE::SOURCE`` for questions about its versions."""
    address = SourceAddress(*repo.split("::", 1))
    if address.type == GENERATOR:
        return VersionList(repo, list)
    adapter = cache(partial(_make_adapter, address, repositories))
    lookup = repositories.lookup

    @cache
    def index_times() -> Mapping[str, int]:
        from pkgupdate.sources.helm import HelmSource

        source = adapter()
        return source.release_times() if isinstance(source, HelmSource) else {}

    def date_of(version: str) -> int:
        """A chart repository's index says when a chart was published, as a release page does."""
        if version in index_times() or not lookup.is_allowed:
            return index_times().get(version, 0)
        with suppress(UpstreamError):
            if releases := adapter().releases(version):
                return lookup.release_time(releases[0])
        return 0

    def is_marked_prerelease(version: str, is_needed: bool) -> bool:
        """Only an asset names its tag. A chart would have to be downloaded for it."""
        if address.type != "url" or not lookup.is_wanted(is_strict=is_needed):
            return False
        return any(
            lookup.is_marked_prerelease(release.repos[0], release.tag, is_needed)
            for release in adapter().releases(version)
        )

    def program_of(version: str) -> str:
        if address.type == HELM:
            with suppress(UpstreamError):  # the update reports a source that it needs
                return cast("HelmSource", adapter()).app_version(version)
        return version

    versions = VersionList(repo, lambda: adapter().versions(), date_of, program_of)
    versions.is_marked_prerelease = is_marked_prerelease
    return versions


def releases_of_version(
    repo: str, version: str, repositories: _Repositories
) -> tuple[Release, ...]:
    """Name the releases in a version of ``TYPE::SOURCE``. Raises UpstreamError."""
    address = SourceAddress(*repo.split("::", 1))
    return _make_adapter(address, repositories).releases(version)


def changes_of_versions(repo: str, repositories: _Repositories) -> Mapping[str, str]:
    """Return what each version of ``TYPE::SOURCE`` lists, if a chart. Raises UpstreamError."""
    address = SourceAddress(*repo.split("::", 1))
    if address.type != HELM:
        return {}
    return cast("HelmSource", _make_adapter(address, repositories)).listed_changes()


def has_other_versions(kptfile: Kptfile) -> bool:
    """Return whether a source other than Git can supply any version by its name."""
    if kptfile.source_type == "url":
        return VERSION in kptfile.tracking.get("source", "")
    return kptfile.source_type in (HELM, "oci")


def fetch_source(
    tracking: Mapping[str, str], version: str, request: UpdateRequest, repositories: _Repositories
) -> Download:
    """Fetch one version of the source that a Kptfile's annotations describe."""
    given = request.source or SourceInput()
    if tracking["type"] == HELM:
        return chart_source(tracking, request, repositories).fetch(version)
    if tracking["type"] != GENERATOR:
        address = SourceAddress(tracking["type"], tracking.get("source", ""), "", given.userinfo)
        return _download_once(address, version, repositories)
    from pkgupdate.sources.content import read_input

    if len(given.paths) not in (1, 2):
        update = command("update", PKG, "--from", "-", ref=request.ref or "LABEL")
        raise UsageError(
            "usage",
            "a generated package needs one or two --from options",
            hint=f"pipe the new output into: {update}",
        )
    first, *others = map(read_input, given.paths)
    return first._replace(second=others[0].files if others else None)


def _download_once(address: SourceAddress, version: str, repositories: _Repositories) -> Download:
    downloads, key = repositories.downloads, (address, version)
    if known := downloads.get(key):
        return known
    download = _make_adapter(address, repositories).fetch(version)
    files = (file for kept in (*downloads.values(), download) for file in kept.files.values())
    if sum(len(file.content) for file in files) > _MAX_KEPT_BYTES:
        downloads.clear()
    downloads[key] = download
    return download


def _make_adapter(address: SourceAddress, repositories: _Repositories) -> Source:
    """Create an adapter. That of a chart has no options or values, so it cannot render."""
    run = repositories.run
    _require_online(address, run)
    if address.type == "url":
        from pkgupdate.sources.url import UrlSource

        def list_tags(repo: str) -> Mapping[str, str]:
            upstream = repositories.open(repo)
            with upstream.in_use:
                return upstream.refs().tags

        return UrlSource(address, list_tags, run.timeout, run.progress)
    if address.type == "oci":
        from pkgupdate.sources.oci import OciSource

        return OciSource(address.source, run.timeout)
    from pkgupdate.sources.helm import HelmSource

    return HelmSource(address.source, repositories.charts, run.timeout, note=run.note)


def chart_source(
    tracking: Mapping[str, str], request: UpdateRequest, repositories: _Repositories
) -> HelmSource:
    """Create a chart's adapter with the recorded options and values, or the request's."""
    from pkgupdate.sources.encrypted_values import encrypted_file_names
    from pkgupdate.sources.helm import HelmSource, parse_options
    from pkgupdate.sources.values_files import PIPE, ValuesFiles, paths_from_here, recorded_name

    address, run = SourceAddress("helm", tracking.get("source", "")), repositories.run
    _require_online(address, run)
    given = request.source or SourceInput()
    root = request.root and package_folder(request.root)
    render = {"releaseName": address.name, **parse_options(tracking.get("helm", "")), **given.helm}
    is_plain_update = "base" in tracking and given.helm.keys() <= {"valuesFiles"}
    if named := given.helm.get("valuesFiles"):
        assert root
        values = {name: _read_named_values(name, given) for name in named}
        render["valuesFiles"] = [recorded_name(name, root) for name in named]
        paths = [PIPE if recorded_name(name, root) == PIPE else name for name in named]
    else:
        read = given.read_values or partial(read_recorded_values, root)
        names = [*map(str, render.get("valuesFiles", ()))]
        paths = paths_from_here(names, root)
        recorded = ValuesFiles(paths, is_plain_update=is_plain_update)
        if PIPE in paths:
            raise recorded.missing_pipe_error()
        try:
            values = {path: read(name) for path, name in zip(paths, names, strict=True)}
        except PackageError as error:
            if len(paths) > 1:
                error.hint = f"name all files, since they replace the list: {recorded.options}"
            raise
    files = ValuesFiles(paths, encrypted_file_names(values), is_plain_update)
    chart = HelmSource(
        address.source, repositories.charts, run.timeout, render, values, values_files=files
    )
    if request.root and values:
        recorded_names = dict(zip(named or paths, map(str, render["valuesFiles"]), strict=True))
        chart.find_private = partial(_private_values_files, request.root, recorded_names)
    return chart


def _private_values_files(root: Path, names: Mapping[str, str]) -> dict[str, PrivateFile]:
    """names: the name that the Kptfile records for each path."""
    from pkgupdate.planning.checkout import Checkout
    from pkgupdate.planning.private.storage import committed_part, privacy_of_files
    from pkgupdate.sources.private_text import PrivateFile

    files = {path: Path(path).resolve() for path in names}
    checkout = Checkout(root)
    privacy = privacy_of_files(checkout, files.values())
    private = {}
    for path, file in files.items():
        if file in privacy:
            committed = committed_part(checkout, file, privacy[file])
            private[path] = PrivateFile(names[path], privacy[file], committed)
    return private


def _read_named_values(name: str, given: SourceInput) -> bytes:
    if name not in given.named_values:
        given.named_values[name] = _read_values(Path(name))
    return given.named_values[name]


def _require_online(address: SourceAddress, run: RunOptions) -> None:
    if run.offline:
        raise UpstreamError(
            "offline-miss",
            f"{redacted(address.source)} is not cached",
            hint="run the command without --offline",
        )


def read_recorded_values(root: Path | None, name: str) -> bytes:
    """Read a values file that the Kptfile names. A cloned one must not reach other files."""
    from pkgupdate.sources.values_files import PIPE, is_pipe

    if is_pipe(name):
        raise unreadable_values_error(PIPE, "they came from a pipe, which has to be passed again")
    if root is None:
        raise unreadable_values_error(name, "the package is not on disk")
    path, repository = (root / name).resolve(), find_repository(root)
    top = (
        repository[0].resolve()
        if repository
        else Path(os.path.commonpath([Path.cwd(), root.resolve().parent]))
    )
    if not path.is_relative_to(top) or ".git" in path.relative_to(top).parts:
        raise unreadable_values_error(name, "it is outside the repository")
    return _read_values(path)


def _read_values(path: Path) -> bytes:
    try:
        with path.open("rb") as file:
            return read_limited(file, str(path))
    except OSError as error:
        raise unreadable_values_error(os.path.relpath(path), error) from error


def unreadable_values_error(name: str, why: str | OSError) -> PackageError:
    """Return the error for a Helm values file that cannot be used."""
    return PackageError(
        "unreadable",
        "cannot read the Helm values",
        where=Location(name),
        why=why,
        hint="name the file with --values FILE",
    )
