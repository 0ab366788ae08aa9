"""The public Python API: merges of texts and folders, and updates of packages.

Its names are stable and are imported from `pkgupdate` itself.
"""

# Without this, `inspect.signature` fails on the public names that use type-only imports.
from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from os import PathLike
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pkgupdate.errors import Location, PackageError
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import EMPTY_TREE, DiskTree, MemoryTree, Tree, read_file_state

if TYPE_CHECKING:
    from pkgupdate.operations.adopt.copy import Adoption
    from pkgupdate.planning.plan import Plan
    from pkgupdate.schema.entries import SchemaEntry
    from pkgupdate.verdict.decide import UpdateVerdict

Files = str | PathLike[str] | Mapping[str, bytes] | None
"""One version of a package: a folder, file contents by path, or None if it is absent."""


@dataclass(frozen=True, slots=True)
class MergeResult:
    """A merged file and its decisions. `text` is None if the merge deletes the file."""

    text: str | None
    decisions: list[Decision]
    warnings: list[MergeWarning] = field(default_factory=list, kw_only=True)


def merge_yaml(
    original: str | None,
    upstream: str | None,
    local: str | None,
    *,
    name: str = "file.yaml",
    policy: Policy | None = None,
    schema: Sequence[SchemaEntry] = (),
) -> MergeResult:
    """Merge three versions of one file; None means that a version is absent.

    `name` determines the file type. Bytes that the merge does not touch are preserved. Invalid YAML
    is merged as text or left unchanged, and a decision reports that. Raises PackageError
    `unsafe-path` if the name points outside the package.
    """
    files = Sides(original, upstream, local).map(
        lambda text: {} if text is None else {name: text.encode("utf-8")}
    )
    merged = merge_package(*files, policy=policy, schema=schema)
    state = merged.result(name, read_file_state(MemoryTree(files.local), name))
    return MergeResult(
        state.content.decode("utf-8") if state else None, merged.decisions, warnings=merged.warnings
    )


def merge_package(
    original: Files,
    upstream: Files,
    local: Files,
    *,
    policy: Policy | None = None,
    schema: Sequence[SchemaEntry] = (),
    merge_comments: bool = False,
) -> PackageMerge:
    """Merge three versions of a package; writes nothing.

    merge_comments: add `# kpt-merge:` to the resources that the merge adds. Raises PackageError
    `no-such-folder`, `unsafe-path`.
    """
    return merge_trees(
        Sides(original, upstream, local).map(_as_tree),
        policy=policy or Policy(),
        schema_entries=schema,
        merge_comments=merge_comments,
    )


def get(
    address: str | None = None,
    dest: str | PathLike[str] | None = None,
    *,
    chart: str | None = None,
    where: str = "",
    strategy: str | None = None,
    for_deployment: bool = False,
    **options: Any,
) -> Plan:
    """Fetch a package into a new folder, and return the applied plan, whose `root` is that folder.

    The arguments are those of `pkgupdate get`. With `chart` or `from_`, give no address.
    Raises PkgUpdateError, such as `destination-exists`.
    """
    from pkgupdate.operations.get import GetRequest, fetch_new_package
    from pkgupdate.operations.keyword_frontend import KeywordFrontend

    ui = KeywordFrontend(options)
    if not (address or chart or ui.source.paths):
        raise TypeError("get() needs an address, 'chart' or 'from_'")
    folder = None if dest is None else Path(dest)
    request = GetRequest(address, folder, ui.source, chart, where, strategy, for_deployment)
    return fetch_new_package(
        request, ui.run, lambda root: ui.package_settings(ui.load_config(root)), ui.show_task
    )


def plan(
    package: str | PathLike[str],
    ref: str | None = None,
    *,
    policy: Policy | None = None,
    strategy: str | None = None,
    original: str | None = None,
    accept_upstream: bool = False,
    allow_dirty: bool = False,
    **options: Any,
) -> Plan:
    """Compute an update to `ref` (default: the ref in the Kptfile) without writing anything.

    policy: defaults to the package's policy file. Other settings come from the environment, the
        policy file and the user config, as on the command line.
    original: the merge base; defaults to the locked commit.
    accept_upstream: if the base is unknown, let upstream win collisions, except in Secrets.
    options: further options of `pkgupdate update`, such as `offline` or `set={"zone": "east"}`.
    Raises PkgUpdateError, but not for collisions or warnings: they are in the plan.
    """
    overrides = {"strategy": strategy, "original": original, "accept_upstream": accept_upstream}
    return _run_update(Path(package), ref, policy, options, overrides, allow_dirty, dry_run=True)


def update(
    package: str | PathLike[str],
    ref: str | None = None,
    *,
    policy: Policy | None = None,
    strategy: str | None = None,
    original: str | None = None,
    accept_upstream: bool = False,
    allow_dirty: bool = False,
    commit: bool = False,
    **options: Any,
) -> Plan:
    """Plan an update, apply it atomically, and return the plan. `commit` also commits it.

    Collisions are refused (PkgUpdateError `collisions`) where the settings or a rule say `fail` or
    `ask`. Raises what `plan` raises, and ApplyError.
    """
    overrides = {"strategy": strategy, "original": original, "accept_upstream": accept_upstream}
    return _run_update(Path(package), ref, policy, options, overrides, allow_dirty, commit=commit)


def verdict_of(plan: Plan) -> UpdateVerdict:
    """Return whether the result of `plan` or `update` is clean, with the reasons for a review."""
    from pkgupdate.report.report import report_plan
    from pkgupdate.report.verdict import decide_verdict

    return decide_verdict(report_plan("update", plan))


def _run_update(
    root: Path,
    ref: str | None,
    policy: Policy | None,
    options: dict[str, Any],
    overrides: dict[str, Any],
    allow_dirty: bool,
    *,
    dry_run: bool = False,
    commit: bool = False,
) -> Plan:
    from pkgupdate.advice import readdress
    from pkgupdate.operations.keyword_frontend import KeywordFrontend
    from pkgupdate.operations.target import PackageTarget, Targets
    from pkgupdate.operations.update import PackageUpdates
    from pkgupdate.package.model.ownership import package_address
    from pkgupdate.planning.refusals import check_package

    setters = options.pop("set", None)
    keywords = options | {"allow_dirty": allow_dirty or None}
    ui = KeywordFrontend(keywords, policy, setters=setters, **overrides)
    root = package_address(root)
    check_package(root)
    targets = Targets((PackageTarget(root, ref),), are_many=False)
    updates = PackageUpdates(ui, targets, dry_run, commit)
    (done,) = updates.update_all()
    if done.error and not dry_run:
        raise done.error
    plan = updates.plans[root]
    # A report would name the package in the advised commands, but the caller gets the plan.
    plan.notes = [note.with_text(readdress(note, root)) for note in plan.notes]
    for package in plan.packages:
        package.warnings = [w._replace(hint=readdress(w.hint, root)) for w in package.warnings]
    return plan


def adopt(
    package: str | PathLike[str],
    address: str | None = None,
    *,
    original: str | None = None,
    dry_run: bool = False,
    chart: str | None = None,
    whole_folder: bool = False,
    remember: bool | None = None,
    **options: Any,
) -> Adoption:
    """Find the upstream version that a copy came from, and record it in a Kptfile.

    original: use this ref instead of searching. chart, whole_folder, remember, options: as for
    `pkgupdate adopt`. Raises PkgUpdateError, such as `base-not-found`.
    """
    from pkgupdate.operations.adopt.copy import RuleStore
    from pkgupdate.operations.adopt.package import adopt_package
    from pkgupdate.operations.keyword_frontend import KeywordFrontend
    from pkgupdate.operations.source_input import source_address

    ui = KeywordFrontend(options, original=original)
    return adopt_package(
        Path(package),
        source_address(address, chart, ui.source) or address,
        ui.run,
        ui.package_settings(ui.load_config(Path(package))),
        ui.request._replace(remember=bool(remember)),
        dry_run=dry_run,
        whole_folder=whole_folder,
        rule_store=RuleStore.NOWHERE if remember is False else RuleStore.KPTFILE,
    )


def _as_tree(files: Files) -> Tree:
    if files is None:
        return EMPTY_TREE
    if isinstance(files, Mapping):
        return MemoryTree(files)
    if not Path(files).is_dir():
        raise PackageError("no-such-folder", "there is no such folder", where=Location(str(files)))
    return DiskTree(Path(files))
