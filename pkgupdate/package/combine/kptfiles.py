"""Merge the Kptfiles of a package and its subpackages."""

from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING
from pkgupdate.document.write.apply import apply_edits
from pkgupdate.errors import DocumentError, Location, PackageError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import OWN_FIELDS, Kptfile, without_fields
from pkgupdate.kptfile.merge import kptfile_merge_decisions
from pkgupdate.kptfile.rewrite import copy_fields
from pkgupdate.merge.comments.by_line import merge_comments_by_line
from pkgupdate.merge.comments.reconcile import drop_stale_decisions, line_merge_decisions
from pkgupdate.merge.decisions import Place, Rule
from pkgupdate.merge.judge import can_replace_whole
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide_three_way, forced_collision
from pkgupdate.package.combine.files import FileMerge, FileMerger
from pkgupdate.package.load.normalize import is_file_unchanged
from pkgupdate.package.load.setters import moved_setters
from pkgupdate.package.model.sources import PackageVersion, PackageVersions
from pkgupdate.package.tree import FileKind, FileState


def merge_kptfile(
    path: str, sources: PackageVersions, files: FileMerger, policy: Policy, *, is_fork: bool
) -> FileMerge:
    """Merge the Kptfile at `path`.

    The root Kptfile is never deleted. A nested one is added or deleted like a file, except that
    layout and comments are not edits, because kpt rewrites them. An unmergeable Kptfile collides.
    Raises DocumentError `too-large`.
    """
    is_root = is_fork and path == KPTFILE
    entries = sources.map(lambda source: source.entry(path))
    local = sources.local.file_state(path)
    if entries.original == entries.upstream or (is_root and entries.upstream is None):
        return FileMerge(path, local)
    is_link = any(entry and entry.kind is FileKind.LINK for entry in entries)
    if is_link or entries.upstream == entries.local:
        return files.merge_file(Sides(path, path, path))
    if entries.upstream is None and local and is_file_unchanged(path, sources):
        outcome = decide_three_way("as fetched", MISSING, "as fetched")
        assert outcome is not None
        return files.take_whole_file(path, outcome)
    is_taken_whole = (
        entries.local == entries.original
        and not is_root
        and can_replace_whole(policy, Place(path))
        and not (is_fork and any("inventory:" in (s.text(path) or "") for s in sources))
    )
    if is_taken_whole or entries.upstream is None or local is None:
        return files.merge_file(Sides(path, path, path))
    return _merge_fields(path, local, sources, files, policy, is_fork)


def _merge_fields(
    path: str,
    local: FileState,
    sources: PackageVersions,
    files: FileMerger,
    policy: Policy,
    is_fork: bool,
) -> FileMerge:
    is_root = is_fork and path == KPTFILE
    try:
        documents = sources.map(lambda source: _parse_document(source, path))
        if is_root and (kept := _keep_local_format(documents, local, sources)):
            return kept
        moved = moved_setters(path, sources, policy)
        function = moved.function if moved else MISSING
        decisions = kptfile_merge_decisions(
            documents, Place(path, ""), policy, is_root=is_root, is_fork=is_fork, moved=function
        )
        edits = [edit for decision in decisions for edit in decision.edits]
        assert documents.local is not None
        texts = sources.map(lambda source: source.text(path) or "")
        content = apply_edits(documents.local, edits) if edits else texts.local
        text = "".join(merge_comments_by_line(texts, content, decisions, policy) or [content])
        by_lines = line_merge_decisions(Place(path), texts, content, text, decisions, policy)
        content = content if by_lines is None else text
        decisions = [*drop_stale_decisions(decisions, texts.local, content), *(by_lines or ())]
    except DocumentError as e:
        if e.code == "too-large":
            raise
        note = f"the Kptfile cannot be merged: {e.what} {e.where} {e.why}".rstrip()
        outcome = forced_collision(Rule.NOT_YAML, "local")
        merge = files.take_whole_file(path, outcome, note)
        if not is_root or merge.state == local:
            return merge
        own = _upstream_with_local_fields(path, sources)
        if own is None:  # taking upstream's would lose the package's identity
            return FileMerger(sources, Policy()).take_whole_file(path, outcome, note)
        return merge._replace(state=FileState.whole(local.kind, own))
    # Edits refer to parse trees, which a worker cannot send to its parent.
    decisions = [decision._replace(edits=()) for decision in decisions]
    kind, modes = files.merge_mode(path)
    return FileMerge(path, FileState.whole(kind, content.encode()), [*decisions, *modes])


def _keep_local_format(
    documents: Sides[Document | None], local: FileState, sources: PackageVersions
) -> FileMerge | None:
    """Keep the root Kptfile if upstream's has a different format version; else return None.

    Each release of kpt rejects the fields of the other formats, so none can be merged in. A change
    of more than the version is a collision, which upstream cannot win.
    """
    assert documents.local and documents.upstream
    try:
        ours, theirs = Kptfile(documents.local, KPTFILE), Kptfile(documents.upstream, KPTFILE)
        if ours.api_version == theirs.api_version:
            return None
        if not (ours.has_old_format or theirs.has_old_format):
            return None
    except PackageError:
        return None
    ignored = (*OWN_FIELDS, ("apiVersion",), ("kind",), ("metadata",))
    before = without_fields(documents.original.data, ignored) if documents.original else {}
    if before == without_fields(documents.upstream.data, ignored):
        return FileMerge(KPTFILE, local)
    note = (
        f"upstream's Kptfile is {theirs.api_version} and this one is {ours.api_version}; "
        "repeat upstream's changes in it, or migrate it"
    )
    outcome = forced_collision(Rule.EDIT_EDIT, "local")
    return FileMerger(sources, Policy()).take_whole_file(KPTFILE, outcome, note)


def _upstream_with_local_fields(path: str, sources: PackageVersions) -> bytes | None:
    """Return upstream's Kptfile with the fork's own fields; None if either is invalid."""
    try:
        upstream, local = (_parse_document(source, path) for source in sources[1:])
        assert upstream and local
        return copy_fields(upstream, local, OWN_FIELDS).encode()
    except DocumentError:
        return None


def _parse_document(source: PackageVersion, path: str) -> Document | None:
    if source.entry(path) is None:
        return None
    text = source.text(path)
    if text is None:
        raise DocumentError("yaml-syntax", "the Kptfile is not a text file", where=Location(path))
    return Document(text, name=path)
