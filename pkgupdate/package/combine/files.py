"""Merge plain files: text by lines, binary files whole, modes and link targets as values."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.config_files import config_format_by_name
from pkgupdate.document.encoding import decode, decoding_problem, file_text
from pkgupdate.document.merge_comment import is_fetched_copy
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, EnclosingText, Kind, Place, Rule, Subject
from pkgupdate.merge.duplicates import duplicate_warning
from pkgupdate.merge.judge import (
    Allowed,
    Case,
    Restriction,
    Verdict,
    clean_change_decisions,
    pick_winner,
)
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import Outcome, decide_three_way, forced_collision
from pkgupdate.package.load.normalize import has_fetch_metadata, is_file_unchanged
from pkgupdate.package.model.file_types import Content, Route, content_type, file_type
from pkgupdate.package.model.sources import PackageVersion, PackageVersions, has_same_lines
from pkgupdate.package.tree import FileEntry, FileKind, FileState, fingerprint
from pkgupdate.secrets.locked import has_cipher_header, is_locked

if TYPE_CHECKING:
    from pkgupdate.merge.text.diff3 import Hunk


class FileMerge(NamedTuple):
    """The result for one file. `state` is None if the file is absent afterwards."""

    path: str
    state: FileState | None
    decisions: Sequence[Decision] = ()


class FileMerger:
    """Merges files under one policy."""

    def __init__(self, sources: PackageVersions, policy: Policy) -> None:
        self._sources = sources
        self._policy = policy

    def merge_file(self, paths: Sides[str], *, path: str = "", note: str = "") -> FileMerge:
        """Merge one file.

        paths: its path in each version.
        path: the path of the result; by default the local one.
        note: why a YAML file is merged as text; reported if lines had to be merged.
        """
        file = self._load_file(paths, path, note)
        before = self._sources.local.file_state(paths.local)
        original, upstream, local = (entry or MISSING for entry in file.entries)
        if self._is_unedited(file):
            local = original
        # Against a deletion, new line ends are no edit. Otherwise the line merge keeps them.
        if upstream is MISSING and self._has_original_lines(
            self._sources.local, paths, paths.local
        ):
            local = original
        if local is MISSING and self._has_original_lines(
            self._sources.upstream, paths, paths.upstream
        ):
            upstream = original
        outcome = decide_three_way(original, upstream, local)
        if upstream is MISSING and paths.local != paths.original:  # the rename is the local edit
            outcome = forced_collision(Rule.DELETE_EDIT, "local")
        if outcome is None or outcome.kind is Kind.KEPT:
            return FileMerge(file.path, before)
        if (
            before
            and config_format_by_name(paths.local)
            and (merge := self._merge_by_key(file, outcome))
        ):
            return merge
        if outcome.rule is Rule.EDIT_EDIT:
            assert before is not None
            return self._merge_edited_on_both_sides(file, before, outcome)
        return self._take_winning_file(file, self._judge_whole_file(file, outcome))

    def _judge_whole_file(self, file: _File, outcome: Outcome) -> Verdict:
        case = file.file_case._replace(is_unedited=outcome.rule is Rule.UPSTREAM_ONLY)
        return pick_winner(outcome, self._policy, case)

    def keep_local_file(self, paths: Sides[str], note: str) -> FileMerge:
        """Keep the local file, because a protection cannot be enforced within it."""
        file = self._load_file(paths)
        outcome = decide_three_way(*(entry or MISSING for entry in file.entries))
        if outcome is None or outcome.kind in (Kind.KEPT, Kind.AGREED):
            return self.merge_file(paths)
        closed = Restriction(Allowed.NOTHING, Rule.PROTECTED)
        return self._take_winning_file(
            file, pick_winner(outcome, self._policy, file.file_case, closed), note
        )

    def _merge_by_key(self, file: _File, outcome: Outcome) -> FileMerge | None:
        """Merge a config file by key, if both sides edited it or a key may be protected."""
        policy, is_edited = self._policy, outcome.rule is Rule.EDIT_EDIT
        if not file.entries.upstream or not (is_edited or policy.protected):
            return None
        states = Sides(*(s.file_state(p) for s, p in zip(self._sources, file.paths, strict=True)))
        texts = states.map(file_text)
        is_guarded = policy.protects_inside(file.file_case.place, (), texts)
        is_text = all(
            s.kind.is_file and content_type(s.content, file.path) is Content.TEXT
            for s in states
            if s
        )
        if is_text and (is_guarded or is_edited) and policy.refinements.merges_lines:
            from pkgupdate.package.combine.config_files import merge_config_file

            if merged := merge_config_file(texts, file.file_case, policy):
                kind, modes = self._merge_file_mode(file)
                state = FileState.whole(kind, merged.text.encode())
                return FileMerge(file.path, state, [*modes, *merged.decisions])
        if is_guarded and outcome.kind is not Kind.AGREED:
            return self.keep_local_file(
                file.paths, "a key is protected, and the file was not merged by key"
            )
        return None

    def _has_original_lines(self, side: PackageVersion, paths: Sides[str], path: str) -> bool:
        return has_same_lines(self._sources.original, side, paths.original, path)

    def _is_unedited(self, file: _File) -> bool:
        """Return whether the local file differs only by kpt's fetch marks."""
        original, _, local = file.entries
        if original is None or local is None or original == local or len(set(file.paths)) > 1:
            return False
        if file_type(file.path) is not Route.RESOURCES:
            return False
        text = decode(self._sources.local.read(file.path))
        return (
            text is not None
            and has_fetch_metadata(text)
            and is_file_unchanged(file.path, self._sources)
        )

    def take_whole_file(self, path: str, outcome: Outcome, note: str = "") -> FileMerge:
        """Take one side's whole file, given the three-way outcome."""
        file = self._load_file(Sides(path, path, path))
        return self._take_winning_file(file, self._judge_whole_file(file, outcome), note)

    def merge_mode(self, path: str) -> tuple[FileKind, list[Decision]]:
        """Merge only the mode of a file."""
        file = self._load_file(Sides(path, path, path))
        _, upstream, local = file.entries
        if upstream is None or local is None:
            present = local or upstream
            return present.kind if present else FileKind.FILE, []
        return self._merge_file_mode(file)

    def _load_file(self, paths: Sides[str], path: str = "", note: str = "") -> _File:
        entries = Sides(*(s.entry(p) for s, p in zip(self._sources, paths, strict=True)))
        return _File(entries, paths, path or paths.local, note)

    def _take_winning_file(self, file: _File, verdict: Verdict, note: str = "") -> FileMerge:
        """Return the winning side's file."""
        if verdict.winner != "upstream":
            state = self._sources.local.file_state(file.paths.local)
            return FileMerge(file.path, state, [verdict.decision(note=note)])
        state = self._sources.upstream.file_state(file.paths.upstream)
        if state and content_type(state.content) is Content.LFS_POINTER:
            pointer = "this is a Git LFS pointer; its content is not fetched"
            note = f"{note}; {pointer}" if note else pointer
        return FileMerge(file.path, state, [verdict.decision(note=note)])

    def _merge_edited_on_both_sides(
        self, file: _File, local: FileState, outcome: Outcome
    ) -> FileMerge:
        if any(entry and entry.kind is FileKind.LINK for entry in file.entries):
            return self._merge_symlinks(file, outcome)
        kind, decisions = self._merge_file_mode(file)
        state = replace(self._merge_content(file, local, decisions), kind=kind)
        return FileMerge(file.path, state, decisions)

    def _merge_symlinks(self, file: _File, outcome: Outcome) -> FileMerge:
        """Merge a path that is a link on some side. By default a link never replaces a file."""
        _, upstream, local = file.entries
        assert upstream and local
        outcome = outcome._replace(rule=Rule.LINK)
        if upstream.kind is local.kind:
            return self._take_winning_file(file, pick_winner(outcome, self._policy, file.file_case))
        verdict = pick_winner(outcome._replace(winner="local"), self._policy, file.file_case)
        stays = "; the local one stays" if verdict.winner == "local" else ""
        return self._take_winning_file(
            file, verdict, f"one side has a symlink, the other a file{stays}"
        )

    def _merge_file_mode(self, file: _File) -> tuple[FileKind, list[Decision]]:
        kinds = file.entries.map(lambda entry: entry.kind if entry else MISSING)
        assert isinstance(kinds.local, FileKind) and isinstance(kinds.upstream, FileKind)
        outcome = decide_three_way(*kinds)
        is_plain = kinds.original is MISSING and kinds.upstream == kinds.local
        if outcome is None or is_plain:
            return kinds.local, []
        values: Sides[MaybeValue] = file.entries.map(lambda e: e.kind.value if e else MISSING)
        case = Case(Place(file.paths.local), subject=Subject.MODE, values=values)
        verdict = pick_winner(outcome, self._policy, case)
        return kinds.upstream if verdict.winner == "upstream" else kinds.local, [verdict.decision()]

    def _merge_content(self, file: _File, local: FileState, decisions: list[Decision]) -> FileState:
        oids = file.entries.map(lambda entry: entry.oid if entry else MISSING)
        outcome = decide_three_way(*oids)
        if outcome is None or outcome.kind in (Kind.KEPT, Kind.AGREED):
            return local
        upstream = self._sources.upstream.file_state(file.paths.upstream)
        assert upstream is not None
        note, texts = "", None
        if outcome.kind is Kind.COLLISION:
            original = self._sources.original.file_state(file.paths.original)
            contents = (original.content if original else b"", upstream.content, local.content)
            kinds = {content_type(content, file.path) for content in contents}
            if kinds <= {Content.TEXT, Content.ENCRYPTED}:
                texts = Sides(*(decode(content) or "" for content in contents))
            if texts and Content.ENCRYPTED not in kinds:
                return self._merge_by_lines(file, texts, upstream, local, outcome, decisions)
            outcome = outcome._replace(rule=Rule.BINARY, winner="local")
            what = next(words for kind, words in _NO_LINES.items() if kind in kinds)
            if any(is_locked(file.path, content) for content in contents):
                is_certain = any(map(has_cipher_header, contents))
                what = "encrypted" if is_certain else "encrypted or binary"
            elif what == "binary" and (
                config_format_by_name(file.path) or file_type(file.path) is not Route.PLAIN
            ):
                invalid = next(content for content in contents[::-1] if decode(content) is None)
                what += f" ({decoding_problem(invalid)[1]})"
            note = f"the file is {what} and was changed on both sides; the local one stays"
            if not is_locked(file.path, local.content):  # upstream's would replace the secrets
                note += " (for upstream's, pass --on-conflict upstream)"
        verdict = pick_winner(outcome, self._policy, file.file_case)
        about_keys = ""
        if texts:
            from pkgupdate.package.combine.encrypted import explain_encrypted

            verdict, about_keys = explain_encrypted(verdict, texts, file.path, self._policy)
        is_taken = verdict.winner == "upstream"
        decisions.append(verdict.decision(note=about_keys or ("" if is_taken else note)))
        return upstream if is_taken else local

    def _merge_by_lines(
        self,
        file: _File,
        texts: Sides[str],
        upstream: FileState,
        local: FileState,
        outcome: Outcome,
        decisions: list[Decision],
    ) -> FileState:
        """Merge by lines, unless the file is withheld or one side was chosen.

        A line merge that turns valid YAML into invalid YAML becomes a collision of the whole file.
        """
        from pkgupdate.merge.text.additions import TextAdditions
        from pkgupdate.merge.text.diff3 import merge_lines
        from pkgupdate.secrets.excerpts import has_secret_document

        policy = self._policy
        has_markers = policy.conflict_markers and policy.on_conflict is OnConflict.RULES
        policy = replace(policy, prefer_newer=False) if has_markers else policy
        additions = TextAdditions(file.path)
        merge_texts = partial(merge_lines, *texts, on_conflict=OnConflict.LOCAL)
        merge = merge_texts(markers="merge" if has_markers else None, additions=additions)
        order_note, duplicates = additions.notes_and_warnings()
        outcome = outcome._replace(rule=Rule.TEXT)
        if not merge.collisions:
            is_changed = merge.text != texts.local
            outcome = outcome._replace(kind=Kind.APPLIED if is_changed else Kind.AGREED)
        # Git may have converted the line endings.
        as_stored = texts.map(lambda text: text.replace("\r\n", "\n"))
        is_unedited = is_fetched_copy(as_stored.local, as_stored.original)
        whole = pick_winner(outcome, policy, file.file_case._replace(is_unedited=is_unedited))
        if whole.rule is not Rule.TEXT:
            decisions.append(whole.decision())
            return upstream if whole.winner == "upstream" else local
        hides_values = bool(merge.collisions) and any(map(has_secret_document, texts))
        verdicts = [_judge_hunk(file, hunk, policy, hides_values) for hunk in merge.collisions]
        text = merge.text
        if not has_markers:
            text = merge.text_with_winners(verdict.winner for verdict in verdicts)
        if not (has_markers and verdicts) and (why := _broken_syntax_note(file, texts, text)):
            whole = pick_winner(forced_collision(Rule.NOT_YAML, "local"), policy, file.file_case)
            decisions.append(whole.decision(note=f"{why}; its lines cannot be merged"))
            return upstream if whole.winner == "upstream" else local
        note = "; ".join(filter(None, (file.note, order_note)))
        if verdicts:
            unmarked = merge_texts(additions=TextAdditions(file.path)) if has_markers else merge
            applied = clean_change_decisions(Place(file.paths.local), texts.local, unmarked.text)
            hunks = _hunk_decisions(verdicts, note, has_markers)
            if not has_markers:
                hunks = [
                    d._replace(enclosing_text=EnclosingText(file.path, merge.text, hunk.line - 1))
                    for d, hunk in zip(hunks, merge.collisions, strict=True)
                ]
            masked = _with_masked_lines(hunks, texts)
            decisions += map(_without_secret_lines, masked) if hides_values else masked
            decisions += (d._replace(is_secret=hides_values, text=()) for d in applied)
        else:
            decisions.append(whole.decision(result=fingerprint(merge.text), note=note))
        decisions += (duplicate_warning(Case(file.file_case.place), text) for text in duplicates)
        return FileState.whole(local.kind, text.encode())


def _hunk_decisions(verdicts: list[Verdict], first_note: str, has_markers: bool) -> list[Decision]:
    note = "conflict markers were written" if has_markers else ""
    first, *rest = (verdict.decision(note=note)._replace(text=()) for verdict in verdicts)
    return [first._replace(note="; ".join(filter(None, (first_note, note)))), *rest]


def _with_masked_lines(decisions: list[Decision], texts: Sides[str]) -> Iterator[Decision]:
    """Mask the hunks here: a report sees them without their context, and would miss secrets."""
    from pkgupdate.secrets.documents import Mask
    from pkgupdate.secrets.excerpts import Excerpts

    versions = [excerpts for text in texts if (excerpts := Excerpts.of(text))]
    if len(versions) < len(texts):
        yield from (decision._replace(is_secret=True) for decision in decisions)
        return
    for decision in decisions:
        hunks, mask = Sides(decision.original, decision.upstream, decision.local), Mask()
        masked = Sides(
            *(
                excerpts.mask(hunk, mask.label) if isinstance(hunk, str) else hunk
                for excerpts, hunk in zip(versions, hunks, strict=True)
            )
        )
        yield decision._replace(masked_lines=masked) if masked != hunks else decision


def _without_secret_lines(decision: Decision) -> Decision:
    """Replace lines of a Secret by hashes, as for an entire file."""
    if not decision.is_secret:
        return decision
    values = decision.original, decision.upstream, decision.local, decision.result
    original, upstream, local, result = (
        fingerprint(value) if isinstance(value, str) else value for value in values
    )
    return decision._replace(
        original=original, upstream=upstream, local=local, result=result, enclosing_text=None
    )


def _broken_syntax_note(file: _File, texts: Sides[str], merged: str) -> str:
    """Return a note if a line merge made valid files invalid."""
    if format := config_format_by_name(file.path):
        from pkgupdate.merge.text.keys import breaks_format

        return (
            "the two sides' keys are incompatible" if breaks_format(texts, merged, format) else ""
        )
    return file.note if file.note and all(map(_is_yaml, texts)) and not _is_yaml(merged) else ""


class _File(NamedTuple):
    """One file in three versions. `path`: where the result goes."""

    entries: Sides[FileEntry | None]
    paths: Sides[str]
    path: str
    note: str

    @property
    def file_case(self) -> Case:
        """The case for deciding the whole file."""
        values: Sides[MaybeValue] = self.entries.map(lambda e: e.oid[:12] if e else MISSING)
        return Case(Place(self.paths.local), subject=Subject.FILE, values=values)


def _is_yaml(text: str) -> bool:
    try:
        return all(part.document for part in Stream(text).parts)
    except DocumentError:
        return False


_NO_LINES: Final = {
    Content.LFS_POINTER: "a Git LFS pointer",
    Content.BINARY: "binary",
    Content.ENCRYPTED: "encrypted",
}
"""Content that cannot be merged by lines."""


def _judge_hunk(file: _File, hunk: Hunk, policy: Policy, hides_values: bool) -> Verdict:
    """Decide lines that both sides changed. Local wins by default."""
    texts = Sides(hunk.original, hunk.upstream, hunk.local)
    values: Sides[MaybeValue] = texts.map(lambda lines: lines or MISSING)
    outcome = decide_three_way(*values)
    assert outcome is not None
    case = Case(
        Place(file.paths.local), (hunk.line,), Subject.FILE, values, is_comparable=not hides_values
    )
    return pick_winner(outcome._replace(rule=Rule.TEXT, winner="local"), policy, case)
