"""Decide which file a resource ends up in.

| upstream                  | local                     | the resource is in          |
|---------------------------|---------------------------|-----------------------------|
| adds it to a file         | renamed that file         | the local name              |
| moves it                  | left it                   | upstream's file             |
| renames its file          | moved it out of that file | the local file              |
| moves it to another file  | renamed its file          | upstream's file             |
| moves it                  | moved it elsewhere        | the local file; a collision |
"""

from collections.abc import Sequence, Set
from functools import cached_property

from pkgupdate.document.document import BOM
from pkgupdate.document.stream import strip_start_marker
from pkgupdate.document.write.render import reads_as_json
from pkgupdate.merge.decisions import Decision, Kind
from pkgupdate.merge.judge import note_decision, pick_winner
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.package.combine.resource_changes import move_rule, resource_case
from pkgupdate.package.load.headers import local_header_comments
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.file_successors import FileSuccessors, Successor
from pkgupdate.package.match.files import unfollowed_move_note
from pkgupdate.package.match.resources import Unit
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.secrets.encryption import is_encrypted


class Placement:
    """The files of the units of one merge."""

    def __init__(self, loaded: Loaded, units: Sequence[Unit], files: FileSuccessors) -> None:
        self._loaded = loaded
        self._units = units
        self._files = files
        self._stays: dict[str, bool] = {}

    def is_deleted_locally(self, path: str) -> bool:
        """Return whether the copy lacks a file of the original, under any name."""
        original, _, local = self._loaded.sources
        is_missing = path in original.paths and path not in local.paths
        return is_missing and not self._files.local_file(path)

    def destination(self, upstream: Resource) -> Successor:
        """Return the file for a resource that arrives: upstream's, under its local name."""
        own = self._files.local_file(upstream.path)
        if own and upstream.path not in self._stays:
            is_open = self._can_take_documents(own.path)
            self._stays[upstream.path] = is_open and self._keeps_local_name(upstream.path, own.path)
        return own if own and self._stays[upstream.path] else Successor(upstream.path)

    def _can_take_documents(self, path: str) -> bool:
        is_yaml = self._loaded.file_type(path) is Route.RESOURCES
        return is_yaml and not is_encrypted(self._loaded.sources.local.text(path) or "")

    def _keeps_local_name(self, upstream_path: str, local_path: str) -> bool:
        """If both sides renamed a file, additions go wherever its resources do."""
        original_path = self._files.original_path(UPSTREAM, upstream_path)
        if original_path == upstream_path:
            return True
        paths = (original_path, upstream_path, local_path)
        shared = (u for u in self._units if tuple(r and r.path for r in u) == paths)
        policy = self._loaded.policy
        return any(self.decide_path(unit, policy)[0] == local_path for unit in shared)

    def decide_path(self, unit: Unit, policy: Policy) -> tuple[str, list[Decision]]:
        """Return the file of a resource that both sides have, and the decision if it moved."""
        original, upstream, local = unit
        assert upstream and local
        if original is None or upstream.path in (original.path, local.path, *self._loaded.blocked):
            return local.path, []
        paths = self._paths_to_decide(original, upstream, local)
        if paths.upstream in (paths.original, paths.local):
            return local.path, []
        outcome = decide_three_way(*paths)
        assert outcome is not None
        if outcome.kind is Kind.COLLISION:
            outcome = outcome._replace(winner="local")
        case = resource_case(unit, policy)._replace(values=Sides(*paths))
        verdict = pick_winner(outcome._replace(rule=move_rule(unit)), policy, case)
        note = self.why_cannot_move_to_json(original, upstream, local)
        note = note or self._why_encrypted_file_stays(upstream, local)
        note = note or self._why_file_is_closed(paths.upstream, policy)
        if verdict.winner == "upstream" and note:
            return local.path, [note_decision(resource_case(unit, policy), move_rule(unit), note)]
        if verdict.winner == "upstream":
            return paths.upstream, [verdict.decision(new_path=paths.upstream)]
        return local.path, [verdict.decision(note=unfollowed_move_note(upstream.path))]

    def _paths_to_decide(
        self, original: Resource, upstream: Resource, local: Resource
    ) -> Sides[str]:
        """Return a resource's paths. Renaming its file does not oppose moving it out of there."""
        has_left_upstream = self._files.has_left_its_file(UPSTREAM, original, upstream)
        has_left_locally = self._files.has_left_its_file(LOCAL, original, local)
        is_same_file = self._files.original_path(UPSTREAM, upstream.path) == original.path
        target = upstream.path if is_same_file else self.destination(upstream).path
        if has_left_upstream and not has_left_locally:
            # Local at most renamed the old file, so only upstream moved the resource.
            return Sides(original=local.path, upstream=target, local=local.path)
        if has_left_locally and not has_left_upstream:
            # Upstream at most renamed the old file, so only local moved the resource.
            return Sides(original=target, upstream=target, local=local.path)
        # Both moved the resource, or each at most renamed its file: the paths decide.
        return Sides(original.path, target, local.path)

    def _why_file_is_closed(self, path: str, policy: Policy) -> str:
        """A protected file is restored after the merge, which would drop what moved into it."""
        if path in self._loaded.sources.local.paths and policy.is_protected("", path, ()):
            return f"upstream has it in {path} now, which is protected"
        return ""

    def _why_encrypted_file_stays(self, upstream: Resource, local: Resource) -> str:
        """Explain why a resource that was encrypted locally cannot join other documents."""
        if not is_encrypted(local.part.text) or is_encrypted(upstream.part.text):
            return ""
        neighbours = file_documents(self._loaded.sources.upstream, upstream.path)
        is_alone = sum(not resource.part.is_empty for resource in neighbours) == 1
        if is_alone and upstream.path not in self._files_with_local_documents:
            return ""
        return f"upstream has it in {upstream.path} now; it is encrypted, so it keeps its own file"

    def why_cannot_move_to_json(
        self, original: Resource, upstream: Resource, local: Resource
    ) -> str:
        """Explain why a resource cannot move into a JSON file (one document, no comments)."""
        if not is_moved_to_json(upstream, local):
            return ""
        if upstream.path in self._files_with_local_documents:
            return f"upstream has it in {upstream.path} now, where local has a different document"
        text = strip_start_marker(local.part.text.removeprefix(BOM))
        is_edited = original.bare_text != local.bare_text and not reads_as_json(text)
        if not is_edited and not local_header_comments(
            self._loaded.sources, original.path, local.path
        ):
            return ""
        moved = f"upstream has it as JSON in {upstream.path} now"
        return f"{moved}; it was changed locally and stays YAML"

    @cached_property
    def _files_with_local_documents(self) -> Set[str]:
        """The local files that keep a document which upstream does not have."""
        return {
            local.path
            for original, upstream, local in self._units
            if local and not upstream and (not original or original.bare_text != local.bare_text)
        }


def is_moved_to_json(upstream: Resource, local: Resource) -> bool:
    """Return whether upstream has the resource in a different, JSON file."""
    return upstream.path != local.path and file_type(upstream.path) is Route.JSON
