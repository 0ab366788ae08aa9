"""The public Python API: merges of texts and folders, and updates of packages.

Its names are stable and are imported from `pkgupdate` itself.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from os import PathLike
from pathlib import Path
from typing import TYPE_CHECKING

from pkgupdate.errors import Location, PackageError
from pkgupdate.merge.decisions import Decision
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import EMPTY_TREE, DiskTree, MemoryTree, Tree, state_in

if TYPE_CHECKING:
    from pkgupdate.operations.adopt import Adoption
    from pkgupdate.planning.plan import Plan
    from pkgupdate.schema.entries import SchemaEntry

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
    state = merged.result(name, state_in(MemoryTree(files.local), name))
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
        Sides(original, upstream, local).map(_tree),
        policy=policy or Policy(),
        schema_entries=schema,
        merge_comments=merge_comments,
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
) -> Plan:
    """Compute an update to `ref` (default: the ref in the Kptfile) without writing anything.

    policy: defaults to the package's policy file. Other settings come from the environment, the
        policy file and the user config, as on the command line.
    original: the merge base; defaults to the locked commit.
    accept_upstream: if the base is unknown, let upstream win wherever files differ.
    Raises PkgUpdateError as `plan_update` and `load_config` do.
    """
    from pkgupdate.planning.plan import plan_update
    from pkgupdate.planning.update_options import UpdateOptions
    from pkgupdate.settings.config import load_config

    options = UpdateOptions.of(load_config(Path(package)), ref)
    return plan_update(
        Path(package),
        options._replace(
            policy=policy or options.policy,
            strategy=strategy or options.strategy,
            original=original,
            accept_upstream=accept_upstream,
            allow_dirty=allow_dirty or options.allow_dirty,
        ),
    )


def update(
    package: str | PathLike[str],
    ref: str | None = None,
    *,
    policy: Policy | None = None,
    strategy: str | None = None,
    original: str | None = None,
    accept_upstream: bool = False,
    allow_dirty: bool = False,
) -> Plan:
    """Plan an update, apply it atomically, and return the plan.

    Without a policy, collisions are refused (PkgUpdateError `collisions`) where the settings say
    `fail` or `ask`. Raises what `plan` raises, and ApplyError.
    """
    from pkgupdate.planning.refusals import check_package, refused_for
    from pkgupdate.planning.update import run_update
    from pkgupdate.settings.config import load_config

    def merge(_choices: object) -> Plan:
        return plan(
            root,
            ref,
            policy=policy,
            strategy=strategy,
            original=original,
            accept_upstream=accept_upstream,
            allow_dirty=allow_dirty,
        )

    root = Path(package)
    check_package(root)
    config = load_config(root)
    refuses = policy is None and config["on_conflict"] in ("fail", "ask")
    done = run_update(root, config, merge, on_collisions=refused_for if refuses else lambda _: None)
    if done.error:
        raise done.error
    return done.plan


def adopt(
    package: str | PathLike[str],
    address: str | None = None,
    *,
    original: str | None = None,
    dry_run: bool = False,
) -> Adoption:
    """Find the upstream version that a copy came from, and record it in a Kptfile.

    original: use this ref instead of searching. Raises PkgUpdateError, such as `base-not-found`.
    """
    from pkgupdate.operations.adopt import adopt_package
    from pkgupdate.planning.update_options import UpdateOptions
    from pkgupdate.settings.config import load_config

    options = UpdateOptions.of(load_config())._replace(original=original)
    return adopt_package(Path(package), address, options, dry_run=dry_run)


def _tree(files: Files) -> Tree:
    if files is None:
        return EMPTY_TREE
    if isinstance(files, Mapping):
        return MemoryTree(files)
    if not Path(files).is_dir():
        raise PackageError("no-such-folder", "there is no such folder", where=Location(str(files)))
    return DiskTree(Path(files))
