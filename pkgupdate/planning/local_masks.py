"""The private values of a package on disk, for the commands that show it without an update."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.subpackages import find_kptfile
from pkgupdate.package.tree import EMPTY_TREE, Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.generator_masks import masks_of_generators
from pkgupdate.secrets.masks import Masks, combine_masks

if TYPE_CHECKING:
    from pkgupdate.functions.kpt_render import RenderSettings
    from pkgupdate.sources.snapshot import Snapshot


def local_masks(
    checkout: Checkout,
    original: Tree = EMPTY_TREE,
    upstream: Tree | None = None,
    *,
    snapshot: Snapshot | None = None,
    changes: Sequence[FileChange] = (),
    added: Collection[str] = (),
) -> Masks:
    """Return what an output must not show. The arguments are as in `Work`.

    original, upstream: as fetched, before any function ran. Without them, fewer values are public.
    changes: they are not written yet.
    """
    may_have_private_input = checkout.may_have_private_files or bool(snapshot and snapshot.private)
    snapshot = snapshot or stored_snapshot(checkout.files)
    masks = masks_of_generators(checkout.files, changes, checkout.top, checkout.site.folder)
    if snapshot and snapshot.is_generating:
        from pkgupdate.planning.private.copied_secrets import masks_of_snapshot
        from pkgupdate.planning.private.given_words import words_of_values

        root = checkout.top / checkout.site.folder
        given = Masks(own_words=words_of_values(snapshot, root))
        masks = combine_masks([masks, masks_of_snapshot(snapshot, root), given])
    if not may_have_private_input:
        return masks
    from pkgupdate.planning.private.hiding import Hiding
    from pkgupdate.planning.private.inputs import PrivateInputs, Work
    from pkgupdate.planning.private.storage import WorkTree

    files = checkout.files
    sides = {"": Sides(original, upstream or original, files)}
    work = Work(files, changes, sides, snapshot, added=added)
    inputs = PrivateInputs(WorkTree(checkout), work)
    return combine_masks([masks, Hiding(inputs, (), inputs.files_to_hide).masks])


def with_masked_errors(settings: RenderSettings, checkout: Checkout) -> RenderSettings:
    """Keep the package's private values out of the errors of its functions."""
    return settings._replace(find_masks=cache(partial(local_masks, checkout)))


def stored_snapshot(files: Tree) -> Snapshot | None:
    """The base of a chart or download says which of its values are private."""
    kptfile = find_kptfile(files) if BASE_FILE in files.entries else None
    if kptfile is None:
        return None
    from pkgupdate.sources.base_file import read_base, read_base_tree
    from pkgupdate.sources.snapshot import Snapshot

    with suppress(PkgUpdateError):  # the commands that need the base report its damage
        base, restored = read_base(files, kptfile), read_base_tree(files, kptfile)
        return Snapshot(restored, restored, base, base, dict(kptfile.tracking), [])
    return None
