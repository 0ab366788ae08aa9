"""Read what each HelmRelease and Application gives to a chart in the repository. Helm does not run.

the resource                                     gives
is listed by nothing, or by a plain base         one user, as written
is patched by the overlays of two clusters       two users, and none for the base
is patched, and kustomize cannot run             a user with incomplete values
takes values from a Secret or a variable         a user with the other values, which are incomplete
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from functools import cached_property
from hashlib import sha256
from typing import Any, Final, NamedTuple

from pkgupdate.builds.charts.argo_values import ARGO_API, ArgoValues, ChartSource
from pkgupdate.builds.charts.flux_values import FluxValues
from pkgupdate.builds.charts.unread_chart_users import files_of_unread_users
from pkgupdate.builds.charts.value_layers import Form, Layer, MergedValues, OpenValue, unknown_layer
from pkgupdate.builds.charts.values import ChartValues
from pkgupdate.builds.deployers.argo import sync_policy_of
from pkgupdate.builds.deployers.argo_generators import has_open_parameter
from pkgupdate.builds.deployers.deployer import Repository
from pkgupdate.builds.deployers.parents import DeployedResource, Parents
from pkgupdate.builds.deployers.reading import DeployerReader
from pkgupdate.builds.deployers.search import may_have_gitops_resources
from pkgupdate.builds.kustomize import Builder
from pkgupdate.builds.search.team_files import TeamFiles
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.package.checks.deployers import SyncPolicy
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.regex import regex

HELM_RELEASE: Final = "HelmRelease"
APPLICATION: Final = "Application"
_POST_RENDERERS: Final = "`postRenderers`"
_MAX_RELEASE_NAME: Final = 53
_NAME: Final = regex(r"[a-z0-9](?:[-a-z0-9.]{0,51}[a-z0-9])?")
_FLUX_VARIABLE: Final = regex(r"(?<!\$)\$\{")
_ARGO_VARIABLE: Final = regex(r"\$\{?(?:ARGOCD_|KUBE_)")


class Release(NamedTuple):
    """All that Helm gets beside the chart.

    values: without the chart's defaults. defaults: what replaces `values.yaml`, if anything does.
    kube_version: empty unless the user sets it.
    integers: those of the values that Helm gets as `--set KEY=VALUE`, which keeps their type.
    open_values: those that `values` lacks, although their keys are known.
    """

    name: str
    namespace: str
    values: dict[str, Any]
    defaults: dict[str, Any] | None = None
    has_crds: bool = True
    checks_schema: bool = True
    kube_version: str = ""
    api_versions: tuple[str, ...] = ()
    is_upgrade: bool = True  # Argo CD runs a plain `helm template`, which is an install
    integers: tuple[str, ...] = ()
    open_values: tuple[OpenValue, ...] = ()


class ChartUser(NamedTuple):
    """A HelmRelease or Application, as one cluster gets it.

    kind: empty for the stand-in of a chart that has no known user. file: where it is written.
    overlay: the folder that deploys it, if it is deployed in several ways.
    has_all_keys: all that is unknown is among the `open_values` of its release.
    post_renderers: those of a HelmRelease. post_renders_hooks: they also get the chart's hooks.
    cluster: see `Route`. crd_upgrade: Flux's `upgrade.crds`; empty unless Flux installs `crds/`.
    unknown: the sources of values that `release` lacks, in words.
    inputs: the files that its values may come from. sync: None unless Argo CD deploys it.
    waits_for_version: it gets a changed chart only once that has a new version.
    """

    kind: str
    name: str
    file: str
    release: Release
    overlay: str = ""
    has_all_keys: bool = False
    cluster: str = ""
    crd_upgrade: str = ""
    post_renderers: Sequence[Any] = ()
    post_renders_hooks: bool = True
    unknown: tuple[str, ...] = ()
    inputs: frozenset[str] = frozenset()
    sync: SyncPolicy | None = None
    waits_for_version: bool = False

    @property
    def values(self) -> dict[str, Any]:
        """Its merged values, which Helm puts on top of the chart's defaults."""
        return self.release.values

    @property
    def is_complete(self) -> bool:
        """Whether the render is all that decides what it deploys."""
        return bool(self.kind) and not self.unknown

    @property
    def unknown_values(self) -> list[str]:
        """Those of the `unknown` that Helm gets. A post-renderer cannot make a chart render."""
        return [what for what in self.unknown if what != _POST_RENDERERS]

    @property
    def has_all_values(self) -> bool:
        """Whether Helm gets the same from us as from the deployer."""
        return bool(self.kind) and not self.unknown_values

    @property
    def build_name(self) -> str:
        """Its name among the builds, in the form that every deployer has there."""
        if not self.kind:
            return self.file or "."
        return f"{self.file}#{self.name}" + (f"@{self.overlay}" if self.overlay else "")

    @property
    def title(self) -> str:
        """``HelmRelease web in apps/prod``."""
        return f"{self.kind} {self.name}" + (f" in {self.overlay}" if self.overlay else "")


class ChartUsers(NamedTuple):
    """known: those whose values were read. others: all other users, in words."""

    known: Sequence[ChartUser]
    others: Sequence[str]

    @property
    def are_complete(self) -> bool:
        """Whether the chart has users, and all values of all of them are known."""
        has_all_values = all(user.is_complete for user in self.known)
        return bool(self.known) and has_all_values and not self.others


def default_user(chart: str) -> ChartUser:
    """Return the stand-in for a chart without a known user. Its release has the folder's name."""
    name = _valid_name(posixpath.basename(chart), "release")
    return ChartUser("", name, chart, Release(name, "default", {}))


def find_chart_users(files: TeamFiles, chart: str, *, may_build: bool) -> ChartUsers:
    """Return the users of the chart in a folder, given from the top of the repository.

    may_build: kustomize may run, to apply the patches of overlays.
    """
    reader = _UserReader(files, chart, may_build=may_build)
    known = [*reader.helm_releases(), *reader.applications()]
    others = list(ChartValues(files).indirect_users(chart))
    others += (f"`{file}`" for file in files_of_unread_users(files, chart))
    return ChartUsers(known, others)


class _UserReader:
    def __init__(self, files: TeamFiles, chart: str, *, may_build: bool) -> None:
        self._files, self._chart, self._may_build = files, chart, may_build
        self._flux, self._argo = FluxValues(files), ArgoValues(files)

    @cached_property
    def _parents(self) -> Parents:
        files, builder = self._files, Builder()
        texts = files.yaml_texts()
        deployers = [
            p for p, text in texts if may_have_gitops_resources(text.encode(errors="replace"))
        ]
        repository = Repository(files.paths, files.update.after)
        can_build = self._may_build and builder.command
        reader = DeployerReader(
            repository, deployers, files.is_own_url, builder if can_build else None
        )
        return reader.parents

    def _resources_with(self, word: str) -> Iterator[Manifest]:
        for path, text in self._files.yaml_texts():
            if word in text and not self._files.is_from_upstream(path):
                yield from (resource for resource in split_manifests(path, text) if resource.data)

    def _versions(self, written: Manifest) -> Iterator[tuple[DeployedResource, str]]:
        """Yield each deployed version, with the name of its overlay if there are several."""
        versions = self._parents.as_deployed(written, with_metadata=True)
        for version in versions:
            yield version, (version.route.label or ".") if len(versions) > 1 else ""

    def helm_releases(self) -> Iterator[ChartUser]:
        # A patch may set the chart of its namesake.
        names = self._flux.release_names(self._chart)
        if not names:
            return
        for written in self._resources_with(HELM_RELEASE):
            if written.kind != HELM_RELEASE or written.name not in names:
                continue
            for deployed, overlay in self._versions(written):
                if user := self._helm_release(written, deployed):
                    yield user._replace(
                        overlay=overlay,
                        cluster=deployed.route.cluster,
                        crd_upgrade=_crd_upgrade(deployed.resource.data),
                        post_renderers=field_values(deployed.resource.data, "spec.postRenderers.*"),
                    )

    def _helm_release(self, written: Manifest, deployed: DeployedResource) -> ChartUser | None:
        data, route = kubernetes_data(deployed.resource.value), deployed.route
        built = self._parents.output_of(route) if field_values(data, "spec.valuesFrom") else ()
        layers = self._flux.deployed_layers(written, data, self._chart, route.cluster, built)
        if layers is None:
            return None
        if _lacks_patches(written, deployed):
            for patch in route.patch_documents():
                if (patch.kind, patch.name) == (written.kind, written.name):
                    values = value_at_path(kubernetes_data(patch.value), "spec.values")
                    layers.append(Layer(Form.MAP, values))
        merged = self._merged(layers, written, deployed)
        target = value_at_path(data, "spec.targetNamespace")
        name = value_at_path(data, "spec.releaseName") or _flux_name(target, deployed.resource.name)
        release = Release(
            _valid_name(name, _valid_name(written.name, "release")),
            _valid_name(target or deployed.resource.namespace, "default"),
            merged.values,
            merged.defaults,
            checks_schema=not value_at_path(data, "spec.upgrade.disableSchemaValidation"),
        )
        user = _user(HELM_RELEASE, written.name, written, release, merged)
        if value_at_path(data, "spec.postRenderers"):
            user = user._replace(unknown=(*user.unknown, _POST_RENDERERS))
        if value_at_path(data, "spec.postRenderStrategy") == "nohooks":
            user = user._replace(post_renders_hooks=False)
        chart = value_at_path(data, "spec.chart.spec")
        follows_commits = value_at_path(chart, "reconcileStrategy") == "Revision"
        return user._replace(waits_for_version=bool(chart) and not follows_commits)

    def applications(self) -> Iterator[ChartUser]:
        for written in self._resources_with(ARGO_API):
            if not any(self._argo.sources(written.data, self._chart)):
                continue
            for deployed, overlay in self._versions(written):
                data = kubernetes_data(deployed.resource.value)
                for source in self._argo.sources(data, self._chart):
                    yield self._application(written, deployed, source)._replace(overlay=overlay)

    def _application(
        self, written: Manifest, deployed: DeployedResource, used: ChartSource
    ) -> ChartUser:
        merged = self._merged(list(self._argo.layers(used, self._chart)), written, deployed)
        helm, name = used.source.get("helm"), value_at_path(used.application, "metadata.name")
        if not name or has_open_parameter(name):
            name = written.name
        destination = value_at_path(used.application, "spec.destination.namespace")
        release = Release(
            _valid_name(value_at_path(helm, "releaseName") or name, "release"),
            _valid_name(value_at_path(helm, "namespace") or destination, "default"),
            merged.values,
            has_crds=not value_at_path(helm, "skipCrds"),
            checks_schema=not value_at_path(helm, "skipSchemaValidation"),
            kube_version=str(value_at_path(helm, "kubeVersion") or ""),
            api_versions=tuple(map(str, field_values(helm, "apiVersions.*"))),
            is_upgrade=False,
        )
        user = _user(APPLICATION, str(name), written, release, merged)
        return user._replace(cluster=deployed.route.cluster, sync=sync_policy_of(used.application))

    def _merged(
        self, layers: list[Layer], written: Manifest, deployed: DeployedResource
    ) -> MergedValues:
        inputs = deployed.route.inputs
        # Only a deployer that we know shows that nothing substitutes.
        is_literal = inputs and "#" in inputs.folder and not inputs.deployer.post_build

        def is_variable(text: str) -> bool:
            if written.kind == "ApplicationSet" and has_open_parameter(text):
                return True
            if written.kind != HELM_RELEASE and _ARGO_VARIABLE.search(text):
                return True
            return not is_literal and bool(_FLUX_VARIABLE.search(text))

        if _lacks_patches(written, deployed):
            layers = [*layers, unknown_layer("the patches of its overlay, which was not built")]
        merged = MergedValues(layers, self._files, is_variable)
        merged.paths.update(deployed.route.editing_files(written))
        if inputs and any(layer.form is Form.YAML and layer.content for layer in layers):
            merged.paths |= inputs.non_resource_files - inputs.secrets  # a generator's files
        return merged


def _user(
    kind: str, name: str, written: Manifest, release: Release, merged: MergedValues
) -> ChartUser:
    unknown = tuple(dict.fromkeys(merged.unknown))
    inputs = frozenset(path for path in (written.file, *merged.paths) if "#" not in path)
    integers = tuple(f"{key}={text}" for key, text in merged.integers.items())
    release = release._replace(integers=integers, open_values=tuple(merged.open_values))
    user = ChartUser(kind, name, written.file, release, unknown=unknown, inputs=inputs)
    return user._replace(has_all_keys=merged.has_all_keys)


def _crd_upgrade(release: Any) -> str:
    """Flux documents `Skip` as the default, but `internal/action/crds.go` uses `Create`."""
    install = value_at_path(release, "spec.install")
    if value_at_path(install, "crds") == "Skip" or value_at_path(install, "skipCRDs") is True:
        return ""
    return str(value_at_path(release, "spec.upgrade.crds") or "Create")


def _lacks_patches(written: Manifest, deployed: DeployedResource) -> bool:
    return deployed.resource is written and deployed.route.may_change(written)


def _flux_name(target_namespace: object, name: str) -> str:
    """Follow `GetReleaseName` and `ShortenName` of helm-controller."""
    full = f"{target_namespace}-{name}" if target_namespace else name
    if len(full) <= _MAX_RELEASE_NAME:
        return full
    return f"{full[:40]}-{sha256(full.encode(errors='replace')).hexdigest()[:12]}"


def _valid_name(name: object, otherwise: str) -> str:
    """A name may be missing, or have a variable."""
    return name if isinstance(name, str) and _NAME.fullmatch(name) else otherwise
