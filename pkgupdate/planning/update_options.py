"""What a user may choose about an update or a fetch."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from pkgupdate.errors import UsageError
from pkgupdate.merge.policy import Policy

if TYPE_CHECKING:
    from pkgupdate.functions.kpt_render import RenderSettings
    from pkgupdate.merge.decisions import Choices
    from pkgupdate.package.changes import PackageMerge
    from pkgupdate.package.tree import Tree
    from pkgupdate.schema.entries import SchemaEntry
    from pkgupdate.settings.config import Config
    from pkgupdate.sources.source import Download
    from pkgupdate.upstream.refs import Resolved


class SourceInput:
    """What one run supplies to a source other than Git, and what it has downloaded so far.

    paths: a generator's output. helm: render options that replace the recorded ones.
    read_values: reads a recorded values file where there is no work tree.
    """

    def __init__(self, read_values: Callable[[str], bytes] | None = None) -> None:
        self.paths: Sequence[str] = ()
        self.helm: dict[str, Any] = {}
        self.rotate = self.accept_digest = False
        self.userinfo = ""
        self.read_values = read_values
        self.downloads: dict[tuple[Path | None, str], Download] = {}

    def check(self, source_type: str) -> None:
        """Refuse options that a package of this type would ignore."""
        if self.paths and source_type != "generator":
            raise UsageError("usage", "--from needs a package that was created with --from")
        if self.helm and source_type != "helm":
            raise UsageError("usage", "Helm options need a package that was created with --chart")


class UpdateOptions(NamedTuple):
    """Choices for one run.

    ref: where to update to; None takes the ref in the Kptfile.
    strategy: None takes the one in the Kptfile.
    save_strategy: write the strategy of this run into the Kptfile.
    original: the version that the files of the package come from; None takes the `upstreamLock`.
    accept_upstream: where no such version is known, let upstream win wherever files differ.
    allow_dirty: update although the package has uncommitted work.
    schema_entries: what the policy says about types that have no schema.
    merge_comments: add `# kpt-merge:` to resources that arrive.
    allow_outside_links: make links that lead out of the package.
    recurse: update independent subpackages too.
    offline, timeout, cache_dir, log, progress, note: as `Upstream` takes them.
    prereleases: version constraints may choose prereleases.
    tells_kept: name the commits behind local values that stay, not only behind what collides.
    tells_all: name them behind all. tells_sources: say also which values came from upstream.
    in_place_of: earlier commits, by those that refs mean now: a branch as it was.
    render: run the functions of pipelines, too; None: do not.
    require_signed: only take commits with a signature that Git trusts.
    root: where the package is on disk, maybe inside of others that fill in values.
    resolved: what `ref` means for the root package, if that was settled earlier.
    recorded: the package after this update, whose stored base replaces a download.
    replay_images: globs of the images that upstream's commit trailers may start.
    after_merge: when rendering, amends the root package's merge. See `StepReplay.extend`.
    """

    ref: str | None = None
    strategy: str | None = None
    save_strategy: bool = False
    original: str | None = None
    accept_upstream: bool = False
    policy: Policy = Policy()
    schema_entries: tuple[SchemaEntry, ...] = ()
    allow_dirty: bool = False
    merge_comments: bool = True
    allow_outside_links: bool = False
    recurse: bool = True
    offline: bool = False
    timeout: float | None = None
    cache_dir: Path | None = None
    prereleases: bool = False
    require_signed: bool = False
    tells_kept: bool = False
    tells_all: bool = False
    tells_sources: bool = False
    in_place_of: Mapping[str, str] = {}
    render: RenderSettings | None = None
    log: Callable[[str], None] | None = None
    progress: Callable[[str], None] | None = None
    note: Callable[[str], None] | None = None
    root: Path | None = None
    resolved: Resolved | None = None
    source: SourceInput | None = None
    recorded: Tree | None = None
    replay_images: tuple[str, ...] = ()
    after_merge: Callable[..., PackageMerge] | None = None

    @classmethod
    def of(
        cls,
        config: Config,
        ref: str | None = None,
        choices: Choices | None = None,
        *,
        in_detail: bool = False,
    ) -> UpdateOptions:
        """What the settings of a run say. in_detail: see `Policy`."""
        cache_dir, save_strategy = config["cache_dir"], config["save_strategy"]
        return cls(
            ref=ref,
            strategy=config["strategy"],
            save_strategy=config["kpt_compat"] if save_strategy is None else save_strategy,
            policy=config.policy(choices, in_detail=in_detail),
            schema_entries=config.schema,
            allow_dirty=config["allow_dirty"],
            merge_comments=config["merge_comments"],
            render=_render_settings(config),
            allow_outside_links=config["allow_outside_links"],
            recurse=config["recurse"],
            offline=config["offline"],
            timeout=config["timeout"],
            cache_dir=Path(cache_dir) if cache_dir else None,
            prereleases=config["prereleases"],
            replay_images=config["replay_images"],
            require_signed=config["require_signed"],
        )


def _render_settings(config: Config) -> RenderSettings | None:
    if config["render"] == "false":
        return None
    from pkgupdate.functions.kpt_render import RenderSettings

    return RenderSettings.of(config, best_effort=config["render"] == "best-effort")
