"""The merge driver's notes about policies and pipelines. It runs per file, so it reads little."""

from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.advice import command
from pkgupdate.errors import PkgUpdateError
from pkgupdate.git.repository.process import Git
from pkgupdate.kptfile import KPTFILE
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.planning.policy.misnamed_policies import misnamed_policies_on_disk

if TYPE_CHECKING:
    from pkgupdate.package.tree import Tree

_MAX_FILES: Final = 100


def policy_notes_for_file(path: str, contents: Sides[bytes], policy: Policy) -> list[str]:
    """Name the policies that are not read, and the protections that just miss this file."""
    notes = list(misnamed_policies_on_disk(Path(path).parents))
    if policy.protected:
        from pkgupdate.package.tree import MemoryTree
        from pkgupdate.planning.policy.unused_protections import file_protection_notes

        versions = [MemoryTree({path: content}) for content in (contents.local, contents.upstream)]
        with suppress(PkgUpdateError):  # an unreadable neighbour must not undo the merge
            notes += file_protection_notes(policy.protected, versions, _files_with_word)
    return notes


def render_note(package: str, contents: Sides[bytes]) -> str | None:
    """Advise a render if an update meets a pipeline change outside a `git merge`.

    No hook compares the two after a clean revert or `stash pop`. An autostash hides this note.
    `PipelineChange` needs the config files, which the driver lacks, so only the entries count.
    """
    from pkgupdate.git.driver.locked_versions import locked_commit
    from pkgupdate.git.repository.merge_commits import heads_in_environment
    from pkgupdate.package.model.subpackages import find_kptfile
    from pkgupdate.package.tree import MemoryTree
    from pkgupdate.references.fields import value_at_path

    if heads_in_environment() or not any(b"mutators" in text for text in contents):
        return None
    kptfiles = contents.map(lambda content: find_kptfile(MemoryTree({KPTFILE: content})))
    base_lock, *locks = kptfiles.map(locked_commit)
    base_steps, *steps = kptfiles.map(
        lambda kptfile: kptfile and value_at_path(kptfile.document.data, "pipeline.mutators")
    )
    is_updated = [lock != base_lock for lock in locks]
    if is_updated.count(True) != 1 or steps[is_updated.index(False)] == base_steps:
        return None
    return (
        "one side changed the pipeline, and the other updated the package; if you commit "
        f"rendered files, run `{command('render', package or '.')}` afterwards"
    )


def _files_with_word(directory: str, word: str) -> Tree | None:
    """Search the last commit, which also has the files that a sparse checkout hides."""
    from pkgupdate.package.tree import MemoryTree

    git = Git()
    search = ("grep", "-I", "-l", "-z", "-F", "-e", word, "HEAD", "--", directory or ".")
    result = git.run("--literal-pathspecs", *search)
    if result.status > 1 or len(result.output_names) > _MAX_FILES:
        return None
    blobs = git.read_blobs(result.output_names)
    return MemoryTree({name.removeprefix("HEAD:"): content for name, content in blobs.items()})
