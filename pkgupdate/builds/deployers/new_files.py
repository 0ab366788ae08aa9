"""Find the Flux and Argo CD builds that the files of `get` or `setup` stop.

Usually nothing lists those files yet, and a deployer meets them by reading a whole folder.
"""

import posixpath
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from pkgupdate.builds.deployers.argo_local_config import applied_resources, unknown_kind_warnings
from pkgupdate.builds.deployers.deployer import Deployer, Repository
from pkgupdate.builds.deployers.flux_rejections import rejection_note
from pkgupdate.builds.deployers.gitops import is_own_url
from pkgupdate.builds.deployers.overlay import inputs_of, may_reach
from pkgupdate.builds.deployers.reading import DeployerReader
from pkgupdate.builds.inputs import BuildInputs
from pkgupdate.builds.kustomize import Builder, BuildSkipped
from pkgupdate.builds.remote_parts import add_stand_ins
from pkgupdate.builds.resources import deployable_resources
from pkgupdate.builds.usage import KustomizationTexts, Reader, RepositoryFile
from pkgupdate.package.changes import FileChange
from pkgupdate.package.checks.deployers import FLUX
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.secrets.printable import printable
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.listing import abbreviate_names


def stopped_build_notes(
    repository: Repository,
    changes: Mapping[str, FileChange],
    deployer_files: Sequence[str],
    remotes: Callable[[], Sequence[str]],
) -> Iterator[str]:
    """Describe each build that the changes stop, in kustomize or in Flux's `postBuild`.

    changes: by their paths from the top. They may be written already, or not.
    """
    builder = Builder()
    if not builder.command:
        return
    paths = sorted({*repository.paths, *changes})
    before = Repository(paths, _with({p: c.before for p, c in changes.items()}, repository.read))
    after = Repository(paths, _with({p: c.after for p, c in changes.items()}, repository.read))

    users = _users_of(changes, after)

    def may_read_changes(deployer: Deployer) -> bool:
        if deployer.obstacle:
            return False
        return any(may_reach(deployer, path, users, paths) for path in changes)

    def deployers(version: Repository) -> dict[str, Deployer]:
        reader = DeployerReader(version, deployer_files, lambda u: is_own_url(u, remotes), builder)
        return reader.deployers(may_read_changes)

    later = deployers(after)
    for folder, earlier in deployers(before).items():
        if folder not in later:
            continue
        old, new = inputs_of(earlier, before), inputs_of(later[folder], after)
        if old.files == new.files:
            continue
        add_stand_ins(old, new, changes.__contains__)
        if error := _new_error(earlier, old, new, builder):
            yield printable(f"{_problem(earlier, error)}; {_remedy(earlier, old, new)}")
        yield from _local_config_notes(later[folder], old, new)
    for deployer in later.values():
        if not deployer.post_build:
            continue
        if note := rejection_note(inputs_of(deployer, after), builder, changes.__contains__):
            yield note


def _local_config_notes(deployer: Deployer, old: BuildInputs, new: BuildInputs) -> Iterator[str]:
    if not deployer.is_directory_source:
        return
    before, after = (applied_resources(side.resources, side.files.get) for side in (old, new))
    files = sorted({warning.file for warning in unknown_kind_warnings(before, after)})
    if files:
        yield printable(
            f"Argo CD applies local config, and syncs nothing of {new.folder} if the cluster "
            f"lacks its kind; exclude {abbreviate_names(files)} in `directory.exclude`"
        )


def _users_of(changed: Iterable[str], repository: Repository) -> list[str]:
    """Return the kustomizations that are among the new files, or were written ahead of them."""
    texts = KustomizationTexts(filter(is_kustomization, repository.paths), [repository.read])
    manifests = (p for p in changed if p.endswith(MANIFEST_SUFFIXES) or is_kustomization(p))
    places = {posixpath.dirname(path) or path for path in manifests}
    return sorted({user for place in places for user in texts.folders_using(place)})


def _with(states: Mapping[str, FileState | None], read: Reader) -> Reader:
    def read_changed(path: str) -> RepositoryFile | None:
        if path not in states:
            return read(path)
        state = states[path]
        return RepositoryFile(state.content, state.kind is FileKind.LINK) if state else None

    return read_changed


def _new_error(deployer: Deployer, old: BuildInputs, new: BuildInputs, builder: Builder) -> str:
    if deployer.tool != FLUX:  # it reads a folder without kustomize, and accepts duplicates
        return "" if old.deployer.refusal else new.deployer.refusal
    # The listed files are outside the generated kustomization's folder.
    try:
        output = builder.build(new, is_unrestricted=True, allows_old_syntax=old.has_old_syntax)
        if not output.error or output.needs_plugins:
            return ""
        earlier = builder.build(old, is_unrestricted=True, allows_old_syntax=old.has_old_syntax)
    except BuildSkipped:
        return ""
    return "" if earlier.error else output.error


def _problem(deployer: Deployer, error: str) -> str:
    return f"with the new files, {deployer.tool} can no longer build {deployer.folder}: {error}"


def _remedy(deployer: Deployer, old: BuildInputs, new: BuildInputs) -> str:
    added = sorted(new.resources - old.resources)
    others = [path for path in added if not deployable_resources(path, new.files[path].content)]
    names = abbreviate_names(others) if others else "the file"
    place = "`.sourceignore`" if deployer.tool == FLUX else "`directory.exclude`"
    folder = deployer.path or "the root"
    remedy = f"exclude {names} in {place}, or give {folder} a kustomization"
    left_out = new.deployer.left_out
    if deployer.artifact and deployer.artifact.has_defaults and left_out:
        remedy += f". The first pattern ends Flux's defaults, so also exclude {', '.join(left_out)}"
    return remedy
