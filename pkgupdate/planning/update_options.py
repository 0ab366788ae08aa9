"""The inputs of an update: the run's options, the package's settings and the request."""

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from pkgupdate.errors import UsageError
from pkgupdate.kptfile.kptfile import GENERATOR, HELM
from pkgupdate.merge.policy import Policy
from pkgupdate.settings.config import Config, MergeOptions, VersionSettings, load_config
from pkgupdate.settings.customization import Customization, inherited_rules
from pkgupdate.verdict.rules import VerdictRules

if TYPE_CHECKING:
    from pkgupdate.functions.kpt_render import RenderSettings
    from pkgupdate.merge.decisions import Choices, Decision
    from pkgupdate.merge.warnings import MergeWarning
    from pkgupdate.package.changes import FileChange, PackageMerge
    from pkgupdate.package.tree import Tree
    from pkgupdate.planning.tracking.package import Package
    from pkgupdate.planning.versions.answers import Arrival, VersionChoice
    from pkgupdate.schema.entries import SchemaEntry
    from pkgupdate.settings.policy_file import SettingsFile
    from pkgupdate.sources.snapshot import Snapshot
    from pkgupdate.sources.source import Download
    from pkgupdate.upstream.refs import ResolvedRef


class SourceInput:
    """What one run supplies to a source other than Git, and what it has downloaded so far.

    paths: a generator's output. helm: render options that replace the recorded ones.
    read_values: reads a recorded values file where there is no work tree.
    named_values: the files of `--values` that were read. A pipe can be read only once.
    """

    def __init__(self, read_values: Callable[[str], bytes] | None = None) -> None:
        self.paths: Sequence[str] = ()
        self.helm: dict[str, Any] = {}
        self.rotate = self.accept_digest = False
        self.userinfo = ""
        self.read_values = read_values
        self.named_values: dict[str, bytes] = {}
        self.downloads: dict[tuple[Path | None, str], Download] = {}

    def require_applicable_options(self, source_type: str) -> None:
        """Refuse options that a package of this type would ignore."""
        if self.paths and source_type != GENERATOR:
            raise UsageError("usage", "--from needs a package that was created with --from")
        if self.helm and source_type != HELM:
            raise UsageError("usage", "Helm options need a package that was created with --chart")


class RunOptions(NamedTuple):
    """How a run reaches upstreams, for all of its packages. See `Upstream` for most fields.

    look_up_releases: None looks for release notes only under the strict verdict.
    reads_own_pages: otherwise, None still reads upstream's own pages. See `own_pages.py`.
    spares_history: list upstream's commits only if nothing else says what a step changed.
    fetch_history: completes the team's shallow clone, if finding a moved resource needs that.
    merge_time: returns when a commit was merged, or 0. A fast-forward leaves no date in Git.
    """

    offline: bool = False
    timeout: float | None = None
    cache_dir: Path | None = None
    log: Callable[[str], None] | None = None
    progress: Callable[[str], None] | None = None
    note: Callable[[str], None] | None = None
    look_up_releases: bool | None = None
    spares_history: bool = False
    fetch_history: Callable[[], object] | None = None
    merge_time: Callable[[Arrival], int] | None = None
    reads_own_pages: bool = False

    def for_pull_requests(self) -> RunOptions:
        """Return the options of the bot or a fleet, whose readers always need release notes."""
        return self._replace(look_up_releases=self.look_up_releases is not False)

    @classmethod
    def load(cls, flags: Mapping[str, Any] | None = None) -> RunOptions:
        """Read the flags, the environment and the user's file. No policy file may set these."""
        config = load_config(None, flags)
        cache_dir = Path(config["cache_dir"]) if config["cache_dir"] else None
        return cls(
            config["offline"],
            config["timeout"],
            cache_dir,
            look_up_releases=config["look_up_releases"],
        )


class PackageSettings(NamedTuple):
    """The settings of one package, from its own `Config`.

    strategy: None uses the Kptfile's strategy.
    schema_entries: the policy's list rules for types that have no schema.
    render: how to run pipeline functions; None disables rendering.
    build: False notes that builds were skipped; None does not look for any.
    customize: the rules of the package's policy and its parents. None means that the parents are
        unknown, so the rules that the Kptfile records take their place.
    options: what the journal records of these settings; None if no options can express them.
    """

    policy: Policy = Policy()
    policy_files: Sequence[SettingsFile] = ()
    schema_entries: tuple[SchemaEntry, ...] = ()
    customize: Customization | None = None
    render: RenderSettings | None = None
    strategy: str | None = None
    save_strategy: bool = False
    versions: VersionSettings = VersionSettings()
    require_signed: bool = False
    allow_dirty: bool = False
    allow_outside_links: bool = False
    merge_comments: bool = True
    recurse: bool = True
    replay_images: tuple[str, ...] = ()
    build: bool | None = None
    build_all: bool = False
    subject_prefix: str = ""
    function_mirrors: tuple[str, ...] = ()
    options: MergeOptions | None = None

    @property
    def prereleases(self) -> bool:
        """Whether a version constraint may choose a prerelease."""
        return self.versions.prereleases

    @property
    def is_strict(self) -> bool:
        """Whether the setting `verdict` is `strict`."""
        return self.versions.is_strict

    @property
    def verdict_rules(self) -> VerdictRules:
        """What the team has asked of the verdict."""
        return VerdictRules(self.is_strict, self.policy.warning_rules)

    def rules_for(self, directory: str) -> Customization | None:
        """Return `customize`, or the part of it that the subpackage in a directory inherits."""
        is_all_inherited = all(file.is_customize_inherited for file in self.policy_files)
        if not directory or is_all_inherited or self.customize is None:
            return self.customize
        return inherited_rules(file.inherited_customize for file in self.policy_files)

    @classmethod
    def from_config(
        cls, config: Config, choices: Choices | None = None, *, in_detail: bool = False
    ) -> PackageSettings:
        """Convert a package's `Config`. choices, in_detail: see `Policy`."""
        save_strategy = config["save_strategy"]
        return cls(
            policy=config.policy(choices, in_detail=in_detail),
            policy_files=config.policies,
            schema_entries=config.schema,
            customize=config.customize,
            render=_render_settings(config),
            strategy=config["strategy"],
            save_strategy=config["kpt_compat"] if save_strategy is None else save_strategy,
            versions=VersionSettings.from_config(config),
            require_signed=config["require_signed"],
            allow_dirty=config["allow_dirty"],
            allow_outside_links=config["allow_outside_links"],
            merge_comments=config["merge_comments"],
            recurse=config["recurse"],
            function_mirrors=config["function_mirrors"],
            replay_images=config["replay_images"],
            build=config["build"],
            build_all=config["build_all"],
            subject_prefix=config["subject_prefix"] or "",
            options=config.merge_options,
        )


class DeferredRender(NamedTuple):
    """What `--render` would have added to the last update, as far as no later edit overrides it.

    collisions, warnings: what that update would then have reported about the changed files.
    rendered_with: a tree with that update's settings, if the package has others now.
    """

    changes: Sequence[FileChange]
    collisions: Sequence[Decision]
    warnings: Sequence[MergeWarning]
    rendered_with: Tree | None


class UpdateRequest(NamedTuple):
    """What one update is asked to do. No file or variable sets any of this.

    ref: the target; None uses the ref in the Kptfile.
    applies_limits: the package's range and minimum age apply. They do not in hooks and replays.
    choice: the root package's version, if the front end has already chosen it.
    resolved: the root package's `ref`, if it is already resolved.
    in_place_of: maps a ref's current commit to an earlier commit to use instead.
    original: the merge base; None uses `upstreamLock`.
    accept_upstream: if the merge base is unknown, let upstream win collisions, except in Secrets.
    moved: the successors of upstream paths, where renames are ambiguous; empty means deleted.
    setters: the values of `--set`, by name. asks_setters: each new or changed one gets a decision.
    remember: infer further rules from the copy, and store them in its policy file.
    root: the package's address. Enclosing packages may supply setter values.
    package: the resolved package; None if only `root` or its files are known.
    recorded: the package after this update, whose stored base replaces a download.
    after_merge: when rendering, amends the root package's merge. See `StepReplay`.
    planned: the unwritten changes to other packages in this run, by folder, which builds include.
    pending: the addresses of the packages that are updated first, but are not planned yet. If a
        build uses one, planning ends with `OnlyInParent`.
    is_one_of_several: the run has other packages, to which a protection may belong.
    trace_kept: attribute kept local values to commits, in addition to collisions.
    trace_all: attribute every decision. trace_sources: also identify values from upstream.
    deferred: is applied first, if the package stays at its version.
    snapshot: replaces the download and the stored base, to repeat an update without its secrets.
    is_intermediate: the caller merges the result further, and refuses unusable values only then.
    looks_for_newer: an up-to-date package's report names upstream's later versions.
    offers_pins: each pin that holds an image gets a decision, which an answer can reverse.
    builds_only_for_pins: the builds only serve to find those in the package's own overlays.
    walk_start: in a step of a walk, the upstream commit at which the walk began.
    """

    ref: str | None = None
    applies_limits: bool = False
    choice: VersionChoice | None = None
    resolved: ResolvedRef | None = None
    in_place_of: Mapping[str, str] = {}
    original: str | None = None
    accept_upstream: bool = False
    moved: Mapping[str, str] = {}
    remember: bool = False
    source: SourceInput | None = None
    root: Path | None = None
    recorded: Tree | None = None
    after_merge: Callable[..., PackageMerge] | None = None
    planned: Mapping[Path, Sequence[FileChange]] = {}
    is_one_of_several: bool = False
    offers_pins: bool = False
    builds_only_for_pins: bool = False
    trace_kept: bool = False
    trace_all: bool = False
    trace_sources: bool = False
    package: Package | None = None
    pending: Sequence[str] = ()
    deferred: DeferredRender | None = None
    snapshot: Snapshot | None = None
    is_intermediate: bool = False
    looks_for_newer: bool = True
    walk_start: str = ""
    setters: Mapping[str, str] = {}
    asks_setters: bool = False


def _render_settings(config: Config) -> RenderSettings | None:
    if config["render"] == "false":
        return None
    from pkgupdate.functions.kpt_render import RenderSettings

    return RenderSettings.from_config(config, best_effort=config["render"] == "best-effort")
