"""Find and resolve a work tree's conflict blocks and unmerged files.

Each is presented as a collision, and the answers are written back to the files. `git_side_names`
determines which of Git's sides is local.
"""

import hashlib
import os
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, replace
from difflib import get_close_matches
from pathlib import Path

from pkgupdate.document.alignment import align
from pkgupdate.document.encoding import decode, encode_for_file
from pkgupdate.document.stream import Stream
from pkgupdate.document.values import MISSING, MaybeValue
from pkgupdate.document.write.joined_check import check_joined_segments
from pkgupdate.errors import DocumentError, PackageError
from pkgupdate.field_paths import Segment
from pkgupdate.git.repository.decrypted_files import require_not_decrypted, stage_resolved
from pkgupdate.git.repository.file_texts import is_yaml
from pkgupdate.git.repository.filters import as_checked_out, has_filter, is_untouched
from pkgupdate.git.repository.git_state import index_stages, resolve_ref
from pkgupdate.git.repository.markers import (
    GIT_SIDES,
    MARK,
    UNKNOWN_ORIGINAL,
    Conflict,
    has_conflict_markers,
    lines_of_side,
    read_conflicts,
    resolve_conflicts_with_side,
)
from pkgupdate.git.repository.merge_commits import MergeCommits, merge_to_resolve
from pkgupdate.git.repository.merge_state import git_side_names
from pkgupdate.git.repository.own_work import uncommitted_work_error
from pkgupdate.git.repository.process import Git, work_tree_root
from pkgupdate.git.resolve.block_fields import locate_lines, original_texts
from pkgupdate.merge.decisions import (
    Choice,
    Decision,
    DecisionKey,
    EnclosingText,
    FreeValue,
    Place,
    Rule,
    Ruling,
    Subject,
    Then,
)
from pkgupdate.merge.judge import Case, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.three_way import forced_collision
from pkgupdate.package.model.file_types import is_lfs_pointer
from pkgupdate.secrets.documents import Mask
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.printable import printable
from pkgupdate.util.lines import indent_width, lines_of, match_line_endings, plain_lines
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.locks import open_file
from pkgupdate.util.regex import regex

_STAGES = {"base": 1, "ours": 2, "theirs": 3}
_MARKER_OF_UPDATE = regex(rf"(?m)^{MARK}+ local\r?$")
_DELETED_UNCHANGED = "one branch deleted it, and the other has it unchanged"
_ENCRYPTED = (
    "SOPS encrypted this file, and one checksum covers all its values, so they cannot be mixed; "
    "take one side, then repeat the other's change with sops"
)
_FILTERED = (
    "Git stores this file through a filter, and could not merge it; "
    "take one side, then repeat the other's change"
)


@dataclass(frozen=True, slots=True)
class OpenFile:
    """A file with unresolved conflicts.

    text: with conflict markers; None if one side's entire file must be chosen.
    stages: the ids of the versions in the index (1 base, 2 ours, 3 theirs).
    base: the text of the merge base, if there is one.
    names: what Git calls the sides.
    paths: if the branches gave it different names, those of the base, theirs and ours.
    is_filtered: both sides have it, and Git stores it through a filter such as git-crypt.
    seen: a digest of the file in the work tree, at the time when it was found.
    """

    path: str
    text: str | None
    stages: Mapping[int, str]
    base: str | None = None
    names: Sides[str] = GIT_SIDES
    is_encrypted: bool = False
    paths: Sides[str] | None = None
    is_filtered: bool = False
    seen: bytes = b""

    def blob_of(self, side: str) -> str | None:
        """Return the id of the `base`, `ours` or `theirs` version, if that side has the file."""
        return self.stages.get(_STAGES[side])

    def version_ids(self) -> Sides[str]:
        """Return each side's blob id in the index; empty for a missing side."""
        return self.names.map(lambda name: self.stages.get(_STAGES[name], ""))

    def attach_file_contents(self, decision: Decision, git: Git) -> Decision:
        """Add the masked contents to a whole-file decision, or the sizes for binary files."""
        if self.paths:
            return decision
        ids, mask = self.version_ids(), Mask()
        contents = git.read_blobs(sorted({*ids} - {""}))

        def masked_text(oid: str) -> MaybeValue:
            if not oid:
                return MISSING
            found = decode(contents[oid])
            if found is None:
                return f"{len(contents[oid])} bytes, {oid[:12]}"
            return mask.mask_text(found)

        original, upstream, local = ids.map(masked_text)
        return decision._replace(original=original, upstream=upstream, local=local)

    def collisions(self) -> list[Decision]:
        """Return the file's conflicts as collisions, in order."""
        if self.paths:
            return [self._rename_decision(self.paths)]
        if self.text is None:
            return [self._whole_file_decision()]
        base = resolve_conflicts_with_side(self.text, "base") if self.base is None else self.base
        hidden = _secret_lines(
            [base, *(resolve_conflicts_with_side(self.text, side) for side in ("ours", "theirs"))]
        )
        conflicts = list(read_conflicts(self.text))
        known: list[str | None] = [None] * len(conflicts)
        if self.base is not None:
            with_same_endings = match_line_endings(self.text, self.base)
            known = original_texts(self.text, with_same_endings, is_yaml=is_yaml(self.path))
        places = list(self._conflict_locations(self.text, conflicts))
        lines, spans = lines_of_side(self.text, self.names.local)
        local = "".join(lines)
        return [
            self._conflict_decision(
                conflict, conflict.base if base is None else base, place, hidden
            )._replace(enclosing_text=EnclosingText(self.path, local, start, _margin(conflict)))
            for conflict, base, place, (start, _) in zip(
                conflicts, known, places, spans, strict=True
            )
        ]

    def resolved_text(self, answers: Mapping[DecisionKey, Choice]) -> str:
        """Return the text with each conflict block replaced by its answer."""
        return "".join(self.resolved_text_segments(answers))

    def resolved_text_segments(self, answers: Mapping[DecisionKey, Choice]) -> tuple[str, ...]:
        """Return the unconflicted text and each block's answer, alternating.

        A block without an answer stays.
        """
        assert self.text is not None
        lines = lines_of(self.text)
        out: list[str] = []
        position = 0
        for conflict, decision in zip(read_conflicts(self.text), self.collisions(), strict=True):
            out.append("".join(lines[position : conflict.start]))
            choice = answers.get(decision.key)
            block = "".join(lines[conflict.start : conflict.end])
            if isinstance(choice, FreeValue):
                block = match_line_endings(block, _indented_text(choice, _margin(conflict)))
            elif choice is not None:
                sides = self._conflict_sides(conflict)
                block = sides.upstream if choice == "upstream" else sides.local
            out.append(block)
            position = conflict.end
        return (*out, "".join(lines[position:]))

    def _conflict_sides(self, conflict: Conflict) -> Sides[str]:
        """Return each side's text in a block."""
        return self.names.map(lambda name: getattr(conflict, name) or "")

    def _conflict_locations(
        self, text: str, conflicts: Sequence[Conflict]
    ) -> Iterator[tuple[str, tuple[Segment, ...]]]:
        """Yield each block's resource and field path; empty if the file cannot be parsed."""
        sides = {side: lines_of_side(text, side) for side in ("ours", "theirs")}
        streams = {side: Stream("".join(lines)) for side, (lines, _) in sides.items()}
        has_fields = is_yaml(self.path)
        for number, conflict in enumerate(conflicts):
            side = "ours" if conflict.ours else "theirs"
            yield locate_lines(streams[side], sides[side][1][number]) if has_fields else ("", ())

    def _conflict_decision(
        self,
        conflict: Conflict,
        base: str | None,
        place: tuple[str, tuple[Segment, ...]],
        hidden: Set[str],
    ) -> Decision:
        margin = _margin(conflict)

        def conflict_side_value(text: str | None) -> MaybeValue:
            if not text:
                return MISSING
            lines = plain_lines(text)
            return "\n".join(line.removeprefix(margin) if line.strip() else line for line in lines)

        values = self._conflict_sides(conflict).map(conflict_side_value)
        values = values._replace(
            original=UNKNOWN_ORIGINAL if base is None else conflict_side_value(base)
        )
        rule = Rule.EDIT_EDIT if conflict.ours and conflict.theirs else Rule.DELETE_EDIT
        resource, path = place
        case = Case(Place(f"{self.path}:{conflict.start + 1}", resource), path, values=values)
        lines = plain_lines(f"{conflict.ours}{conflict.theirs}{base or ''}")
        decision = _unresolved_collision(rule, case)
        return decision._replace(is_secret=not hidden.isdisjoint(lines))

    def _rename_decision(self, paths: Sides[str]) -> Decision:
        by_side = dict(zip(GIT_SIDES, paths, strict=True))
        original, upstream, local = self.names.map(by_side.__getitem__)
        case = Case(Place(self.path), subject=Subject.FILE, values=Sides(original, upstream, local))
        note = f"both branches renamed {original}; u keeps {upstream}, and l keeps {local}"
        return _unresolved_collision(Rule.EDIT_EDIT, case)._replace(note=printable(note))

    def _whole_file_decision(self) -> Decision:
        def short_id(oid: str) -> MaybeValue:
            return oid[:12] if oid else MISSING

        ids = self.version_ids()
        values = ids.map(short_id)
        case = Case(Place(self.path), subject=Subject.FILE, values=values)
        rule = Rule.BINARY if ids.upstream and ids.local else Rule.DELETE_EDIT
        note = ""
        if self.is_encrypted:
            note = _ENCRYPTED
        elif self.is_filtered:
            note = _FILTERED
        surviving_id = ids.upstream or ids.local
        if rule is Rule.DELETE_EDIT and surviving_id and ids.original in ("", surviving_id):
            keeps, deletes = "ul" if ids.upstream else "lu"
            situation = _DELETED_UNCHANGED if ids.original else "only one branch has it"
            note = f"{situation}; {keeps} keeps it, and {deletes} deletes it"
        return _unresolved_collision(rule, case)._replace(note=note)


def _secret_lines(texts: Iterable[str]) -> set[str]:
    """Return the lines that can be recognized as secret only from their context."""
    found: set[str] = set()
    for text in texts:
        if (shown := Mask().mask_text(text)) != text:
            lines = plain_lines(text)
            visible = {number for number, _ in align(lines, plain_lines(shown))}
            masked = {line for n, line in enumerate(lines) if n not in visible and line.strip()}
            found |= {line for line in masked if Mask().mask_text(line) == line}
    return found


def _unresolved_collision(rule: Rule, case: Case) -> Decision:
    """Create an unresolved collision."""
    decision = pick_winner(forced_collision(rule, "local"), Policy(), case).decision()
    return decision._replace(ruling=Ruling("Git", Then.ASK))


def unresolved_files(
    directory: Path | None = None, commits: MergeCommits | None = None
) -> list[OpenFile]:
    """Return the unresolved files below a directory, with paths relative to the work tree.

    commits: the merge, if it is known already. Raises PackageError `not-a-repository`.
    """
    root = work_tree_root(directory)
    here, top = Git(directory), Git(root)
    commits = commits or merge_to_resolve(here)
    unmerged = index_stages(here, "--unmerged", below=".")
    marked = here.run("grep", "-z", "-l", "-a", "--full-name", "-e", f"^{MARK}").output_names
    # Git remembers the versions of a file that was staged with its markers.
    versions = {**index_stages(here, "--resolve-undo"), **unmerged}
    names = git_side_names(commits)
    renames = [*_double_renames(unmerged)]
    files = [
        OpenFile(
            paths.local,
            None,
            unmerged[paths.local] | unmerged[paths.upstream],
            names=names,
            paths=paths,
        )
        for paths in renames
    ]
    for path in sorted({*unmerged, *marked}.difference(*renames)):
        text, stages = _read_text(root / path), versions.get(path, {})
        has_blocks = text is not None and has_conflict_markers(text)
        if not has_blocks and not (path in unmerged and _is_file_unresolved(top, path, stages)):
            continue
        has_both_sides = _STAGES["ours"] in stages and _STAGES["theirs"] in stages
        is_filtered = has_both_sides and has_filter(top, path)
        if text is not None and is_encrypted(text) and has_both_sides:
            files.append(OpenFile(path, None, stages, names=names, is_encrypted=True))
        elif text is not None and not stages and _MARKER_OF_UPDATE.search(text):
            files.append(OpenFile(path, text, stages))  # no merge of Git swapped these sides
        elif has_blocks and is_filtered and _has_conflict_of_pointers(text or ""):
            # Only a checkout of one side turns its pointer into the content.
            files.append(OpenFile(path, None, stages, names=names, is_filtered=True))
        elif has_blocks:
            base = _base_text(top, path, stages, commits, is_filtered=is_filtered)
            files.append(OpenFile(path, text, stages, base, names, is_filtered=is_filtered))
        else:
            files.append(OpenFile(path, None, stages, names=names, is_filtered=is_filtered))
    return [replace(file, seen=_digest(root / file.path)) for file in files]


def _digest(path: Path) -> bytes:
    try:
        with open_file(path) as file:
            return hashlib.sha256(file.read()).digest()
    except OSError:
        return b""


def _has_conflict_of_pointers(text: str) -> bool:
    sides = (resolve_conflicts_with_side(text, side) for side in ("ours", "theirs"))
    return any(is_lfs_pointer(side.encode(errors="replace")) for side in sides)


def _double_renames(unmerged: Mapping[str, Mapping[int, str]]) -> Iterator[Sides[str]]:
    """Yield the three names of each file that both branches renamed.

    Git gives each name one stage, and both new names the merged content.
    """

    def with_only(side: str) -> dict[str, str]:
        stage = _STAGES[side]
        return {path: stages[stage] for path, stages in unmerged.items() if {*stages} == {stage}}

    originals, theirs = with_only("base"), with_only("theirs")
    for ours, content in with_only("ours").items():
        others = [path for path in theirs if theirs[path] == content]
        if others and originals:
            same = [path for path in originals if originals[path] == content]
            original, other = (_most_similar(ours, names) for names in (same or originals, others))
            del originals[original], theirs[other]
            yield Sides(original, other, ours)


def _most_similar(path: str, others: Iterable[str]) -> str:
    return get_close_matches(path, others, n=1, cutoff=0)[0]


def _base_text(
    git: Git,
    path: str,
    stages: Mapping[int, str],
    commits: MergeCommits | None,
    *,
    is_filtered: bool,
) -> str | None:
    name = stages.get(_STAGES["base"])
    is_base_known = commits and commits.has_known_sides and path not in commits.paths_without_base
    if not stages and commits and commits.base and is_base_known:
        name = f"{commits.base}:{path}"
    if not name:
        return None
    content = as_checked_out(git, path, name) if is_filtered else git.read_blobs([name]).get(name)
    return None if content is None else decode(content)


def require_unedited(git: Git, files: Iterable[OpenFile]) -> None:
    """Verify that no answer would overwrite an edit. Raises PackageError `uncommitted-work`.

    If one side deleted a file, Git leaves it as it is, even with uncommitted edits.
    """
    edited = set()
    for file in files:
        path = Path(git.directory or "", file.path)
        is_one_sided = not (file.blob_of("ours") and file.blob_of("theirs"))
        may_be_edited = file.text is None and is_one_sided and _is_regular_file(path)
        if may_be_edited and not is_untouched(git, file.path, file.stages.values()):
            edited.add(file.path)
    if edited:
        require_not_decrypted(git, edited)  # the hint below advises `git add`
        raise uncommitted_work_error(git, edited)


def _require_no_answers(edited: Iterable[OpenFile], answers: Mapping[DecisionKey, Choice]) -> None:
    """These files were edited while their questions were open, so answers would undo that."""
    answered = [f.path for f in edited if any(d.key in answers for d in f.collisions())]
    if answered:
        raise PackageError(
            "plan-outdated",
            f"nothing was written: {printable(abbreviate_names(answered))} changed "
            "while the questions were open",
            hint="run the command again, to decide the conflicts that are left",
        )


def resolve_files(
    files: Sequence[OpenFile], answers: Mapping[DecisionKey, Choice], directory: Path | None = None
) -> list[str]:
    """Write and stage the answers, and return the paths that were written but not staged.

    Files with unanswered blocks or invalid YAML are not staged. Raises WriteCheckError
    `write-check` or PackageError `plan-outdated` before anything is written.
    """
    root = work_tree_root(directory)
    git = Git(root)
    require_unedited(git, files)
    edited = [file for file in files if _digest(root / file.path) != file.seen]
    _require_no_answers(edited, answers)
    texts = {file.path: file.resolved_text(answers) for file in files if file.text is not None}
    for file in files:
        if file.text is not None:
            check_joined_segments(file.path, texts[file.path], file.resolved_text_segments(answers))
    done: list[str] = []
    broken: list[str] = []
    for file in files:
        if file.text is None:
            if choice := answers.get(file.collisions()[0].key):
                _check_out_side(git, root, file, choice)
            continue
        text = texts[file.path]
        if file not in edited:
            (root / file.path).write_bytes(encode_for_file(root / file.path, text))
        is_sound = not has_conflict_markers(text) and is_valid_resolution(file.path, text)
        (done if is_sound else broken).append(file.path)
    stage_resolved(git, done)
    return broken


def _margin(conflict: Conflict) -> str:
    """Return the indentation that both sides of a block share. Questions leave it out."""
    lines = filter(str.strip, plain_lines(conflict.ours + conflict.theirs))
    return " " * min(map(indent_width, lines), default=0)


def _indented_text(answer: FreeValue, margin: str) -> str:
    text = answer.value if isinstance(answer.value, str) else _dump_yaml(answer.value)
    return textwrap.indent(text if text.endswith("\n") else text + "\n", margin)


def _dump_yaml(value: MaybeValue) -> str:
    import yaml

    from pkgupdate.document.values import to_plain

    dumped: str = yaml.safe_dump(to_plain(value), sort_keys=False, allow_unicode=True)
    return dumped.removesuffix("...\n")


def _check_out_side(git: Git, root: Path, file: OpenFile, choice: Choice) -> None:
    side = file.names.upstream if choice == "upstream" else file.names.local
    if file.paths:
        _keep_name(git, root, file.paths, file.paths[GIT_SIDES.index(side)])
    elif file.blob_of(side):
        may_have_markers = file.is_encrypted or file.is_filtered
        if may_have_markers and file.path not in index_stages(git, "--unmerged"):
            # It was staged with them, so restore the sides of the conflict.
            git.run_checked("--literal-pathspecs", "checkout", "-q", "--merge", "--", file.path)
        git.run_checked("--literal-pathspecs", "checkout", "-q", f"--{side}", "--", file.path)
        require_not_decrypted(git, {file.path})
        stage_resolved(git, [file.path])
    else:
        git.run_checked("--literal-pathspecs", "rm", "-q", "-f", "--", file.path)
        (root / file.path).unlink(missing_ok=True)


def _keep_name(git: Git, root: Path, paths: Sides[str], kept: str) -> None:
    """If the contents collide too, the file stays unmerged for the next questions."""
    (declined,) = {paths.upstream, paths.local} - {kept}
    if not os.path.lexists(root / kept) and os.path.lexists(root / declined):
        (root / kept).parent.mkdir(parents=True, exist_ok=True)
        (root / declined).rename(root / kept)
    (root / declined).unlink(missing_ok=True)
    git.stage([paths.original, declined], removed={paths.original})
    if not has_conflict_markers(_read_text(root / kept) or ""):
        stage_resolved(git, [kept])


def _is_file_unresolved(git: Git, path: str, stages: Mapping[int, str]) -> bool:
    """Return whether the work tree still has the version that Git left there."""
    versions = [oid for stage, oid in stages.items() if stage != _STAGES["base"]]
    if len(versions) < 2 or not _is_regular_file(Path(git.directory or "", path)):
        return True
    # Git puts its markers into the stored form, and a filter may make anything of that.
    if has_filter(git, path) and (marked := resolve_ref(git, f"AUTO_MERGE:{path}")):
        versions.append(marked)
    return is_untouched(git, path, versions, if_unreadable=True)


def _is_regular_file(path: Path) -> bool:
    return path.is_file() and not path.is_symlink()


def is_valid_resolution(path: str, text: str) -> bool:
    """Return whether a text may be staged: a manifest must parse, unless it is a template."""
    if not is_yaml(path):
        return True
    try:
        for part in Stream(text, name=path).parts:
            if part.document.duplicate_keys:
                return False
    except DocumentError:
        return "{{" in text
    return True


def _read_text(path: Path) -> str | None:
    try:
        with open_file(path) as file:
            return decode(file.read())
    except OSError:
        return None
