"""Find the images of another repository to which a merge gives upstream's new tag.

A team runs `someone/argocd`, a rebuild of `argoproj/argocd` for ARM. Name and tag merge
separately, but nobody knows whether that person has built the new release.
"""

from collections.abc import Iterable, Iterator

from pkgupdate import profiles
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.model.images import pulled_images, unknown_tag_text
from pkgupdate.package.model.manifests import abridged_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.planning.trees import changed_paths
from pkgupdate.references.image_ref import ImageRef, is_mirror_of
from pkgupdate.references.index import Manifest
from pkgupdate.verdict.notes import NamedNote, Note


def unknown_tag_notes(trees: Sides[Tree], merged: PackageMerge) -> Iterator[NamedNote]:
    """Yield a note for each new image that is neither upstream's nor a mirror of that.

    trees: with the `customize` rules applied, so that their names count as upstream's.
    """
    files = {decision.file for decision in merged.decisions if _may_compose_image(decision)}
    changes = [change for change in merged.changes if change.path in files]
    before = {change.path: change.before.content for change in changes if change.before}
    after = {change.path: change.after.content for change in changes if change.after}
    for text in _describe_unknown_tags(trees, _added_images(before, after)):
        yield NamedNote(Note.UNKNOWN_IMAGE_TAG, text)


def unknown_tags_of_branches(sides: Sides[Tree], merged: Tree) -> Iterator[str]:
    """Describe each such image that a Git merge composed. Either branch may have the new tag."""
    paths = set(changed_paths(sides.upstream, merged)) & set(changed_paths(sides.local, merged))
    result = _contents(merged, paths)
    theirs, ours = (_added_images(_contents(side, paths), result) for side in sides[1:])
    reversed_sides = Sides(sides.original, sides.local, sides.upstream)
    for trees in (sides, reversed_sides):
        yield from _describe_unknown_tags(trees, theirs & ours)


def _describe_unknown_tags(trees: Sides[Tree], new_images: set[ImageRef]) -> Iterator[str]:
    if not new_images:
        return
    paths = changed_paths(trees.original, trees.upstream)
    released = _added_images(_contents(trees.original, paths), _contents(trees.upstream, paths))
    for image in sorted(new_images):
        sources = sorted(source.name for source in released if source.version == image.version)
        if sources and not any(is_mirror_of(image.name, source) for source in sources):
            yield unknown_tag_text(image, sources)


def _may_compose_image(decision: Decision) -> bool:
    """Spare the parse if all values come from one side, and none is a version beside a name."""
    if decision.kind not in (Kind.APPLIED, Kind.COLLISION) or not decision.path:
        return False
    if decision.result not in (decision.upstream, decision.local):
        return True
    fields = decision.result if isinstance(decision.result, dict) else decision.path[-1:]
    return any(key in fields for row in profiles.rows("images", "split") for key in row["version"])


def _contents(tree: Tree, paths: Iterable[str]) -> dict[str, bytes]:
    files = (path for path in paths if path in tree.entries and tree.entries[path].kind.is_file)
    return {path: tree.read(path) for path in files}


def _added_images(before: dict[str, bytes], after: dict[str, bytes]) -> set[ImageRef]:
    """Compare the documents that differ."""
    old, new = _documents(before), _documents(after)
    unchanged = {document.text for document in old} & {document.text for document in new}

    def images_of(documents: list[Manifest]) -> set[ImageRef]:
        return {image for d in documents if d.text not in unchanged for image in pulled_images(d)}

    return images_of(new) - images_of(old)


def _documents(files: dict[str, bytes]) -> list[Manifest]:
    return list(abridged_manifests(files, lambda path: decode_lenient(files[path])))
