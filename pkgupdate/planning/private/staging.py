"""Decide which files of an update may be staged, and say why the others may not.

    a changed file                                          is staged
    is ignored, and existed before                          no: you keep it out of Git
    is ignored and new                                      no, and the update needs a review
    is a Kptfile, the base or the policy file, and ignored  yes, since every clone needs it
    has private values only where a Git filter hides them   yes
    has a secret, or was decrypted                          no, and nothing commits for the user
    has another private value, which HEAD has nowhere       yes, if a person agrees
    loses content to a file that is not staged              no, and nothing commits for the user

Once Git tracked an ignored file, a pull would overwrite the copy in another clone.

A file that the update stops ignoring or encrypting counts as changed. A policy can waive
`plain-text-secret`; the files with secrets are then staged too.
"""

from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.kptfile import BASE_FILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import EMPTY_TREE, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.private import messages
from pkgupdate.planning.private.filters import StoredForm, is_ciphertext_file
from pkgupdate.planning.private.flow import Dependencies, Destination, find_dependencies
from pkgupdate.planning.private.hiding import Hiding
from pkgupdate.planning.private.inputs import PrivateInputs, Repeat, Work, is_needed_by_every_clone
from pkgupdate.planning.private.moves import Move, find_moves, moves_of
from pkgupdate.planning.private.storage import Storage, WorkTree
from pkgupdate.planning.record import Staging
from pkgupdate.planning.rule_files import is_rule_file
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.fragments import find_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import Privacy
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName
from pkgupdate.verdict.rules import VerdictRules

if TYPE_CHECKING:
    from pkgupdate.planning.plan import Plan
    from pkgupdate.sources.snapshot import Snapshot

_NO_RULES: Final = VerdictRules()


def decide_staging(plan: Plan, storage: Storage, work: Work) -> None:
    """Record in a finished plan what may be staged, and hide the rest in its report."""
    work = _with_given_values(storage, work)._replace(moves=moves_of(plan.decisions))
    decision = StagingDecision(storage, work, plan.verdict_rules)
    decision.hiding.apply_to(plan)
    plan.notes += decision.notes
    plan.staging = decision.staging


def _with_given_values(storage: Storage, work: Work) -> Work:
    """A value of `--set` is as private as its config, as if that file had had it before.

    A password is a secret in any config, since the user did not choose the file that gets it.
    """
    configs = {c.path: c.after for c in work.changes if c.after and c.path in work.given_configs}
    if not (configs and storage.is_repository):
        return work
    inputs = PrivateInputs(storage, work._replace(before=Overlay(work.before, MemoryTree(configs))))
    hidden = inputs.files_to_hide  # ignored, encrypted, or with a password
    private = {name: state for name, state in configs.items() if name in hidden}
    if not private:
        return work._replace(given_configs=())
    # A repetition would write the given value again, instead of its stand-in.
    before = Overlay(work.before, MemoryTree(private))
    return work._replace(before=before, repeat=None, given_configs=private.keys())


def decide_without_inputs(
    root: Path, changes: Sequence[FileChange], moves: Collection[Move] = ()
) -> StagingDecision:
    """Decide about changes whose private inputs are unknown, or that have none."""
    return StagingDecision(WorkTree(Checkout(root)), Work(EMPTY_TREE, changes, moves=moves))


class StagingDecision:
    """The decision about the files that one command writes to a package."""

    def __init__(self, storage: Storage, work: Work, rules: VerdictRules = _NO_RULES) -> None:
        if work.repeat:  # staging and hiding ask for the same repetitions
            work = work._replace(repeat=_once_per_input(work.repeat))
        self._storage, self._work, self._rules = storage, work, rules
        self._inputs = PrivateInputs(storage, work)
        self._changed = {change.path: change.after for change in work.changes}
        self._has_new_rules = any(is_rule_file(name) for name in self._changed)
        names = {*self._changed, *work.added, *(self._inputs.files if self._has_new_rules else ())}
        self._ignored = storage.ignored_after(work.changes, names)
        self._filtered: Mapping[str, StoredForm] = storage.filtered_after(
            work.changes, Overlay(work.before, self._inputs.written), names - self._ignored
        )
        self._is_chart = bool(work.snapshot and work.snapshot.tracking.get("helm"))

    @cached_property
    def staging(self) -> Staging:
        """What the commands that stage and commit need to know."""
        left_out = self._held_back | {source for source, _ in self._moves}
        problems = tuple(printable(exposure.problem) for exposure in self._counting_exposures)
        to_ignored = [move for move in self._moves if move[1] in self._ignored]
        moves = (messages.moved_to_ignored_files(*_ends(to_ignored)),) if to_ignored else ()
        return Staging(tuple(sorted(left_out)), problems, moves)

    @cached_property
    def notes(self) -> list[NamedNote]:
        """What the report says about those files."""
        notes = [exposure.note for exposure in self._exposures]
        if self._storage.is_repository:
            notes += messages.review_notes(self._to_review)
        notes += messages.left_out_notes(Note.IGNORED_FILE_UPDATED, self._ignored_before)
        private = [name for name in self._ignored_new if name in self._dependencies]
        notes += messages.left_out_notes(Note.IGNORED_SECRETS, private)
        if public := [name for name in self._ignored_new if name not in private]:
            sources = sorted({old for old, new in self._moves if new in public})
            force_add = self._storage.force_add_command([*public, *sources])
            notes.append(messages.new_ignored_files_note(public, force_add))
        if self._moves:
            notes.append(messages.left_out_sources_note(*_ends(self._moves)))
        notes += messages.left_out_notes(Note.DECRYPTED_VALUES, self._decrypted_values)
        return notes

    @cached_property
    def hiding(self) -> Hiding:
        """What a report of the work must not show."""
        dependencies = (*self._dependencies.values(), *self._unstored_dependencies().values())
        derived = [text for texts in dependencies for text in texts]
        files = {*self._inputs.files_to_hide, *self._ignored_new, *self._dependencies}
        files.update(self._filtered)
        return Hiding(self._inputs, derived, files)

    def _unstored_dependencies(self) -> Dependencies:
        """Git does not get these values of the written files, but a report may show them."""
        names = {*self._ignored_before, *self._decrypted, *self._uncovered, *self._filtered}
        files = {
            n: Destination(state) for n, state in self._changed.items() if state and n in names
        }
        secrets = self._inputs.output_secrets
        return find_dependencies(self._inputs, self._work, files, secrets, only_to_hide=True)

    @cached_property
    def _counting_exposures(self) -> list[messages.Exposure]:
        return [] if self._rules.waives(ReasonName.PLAIN_TEXT_SECRET) else self._exposures

    @cached_property
    def _held_back(self) -> set[str]:
        """The files that stay out of Git for their own sake."""
        exposed = {name for exposure in self._counting_exposures for name in exposure.files}
        return {*self._ignored_before, *self._ignored_new, *self._decrypted_values, *exposed}

    @cached_property
    def _moves(self) -> set[Move]:
        """What goes from files that Git has to files that it will not get."""
        private, changes = self._inputs.files, self._work.changes
        others = (c for c in changes if c.path not in self._held_back)
        sources = {c.path: c for c in others if private.get(c.path) is not Privacy.UNTRACKED}
        destinations = {c.path: c for c in changes if c.path in self._held_back}
        return find_moves(sources, destinations, self._work.moves)

    @cached_property
    def _ignored_before(self) -> list[str]:
        existing = {change.path for change in self._work.changes if change.before}
        ignored = {name for name in existing if self._inputs.files.get(name) is Privacy.IGNORED}
        ignored |= {name for name in existing & self._ignored if not is_needed_by_every_clone(name)}
        return sorted(ignored.difference(self._uncovered))

    @cached_property
    def _ignored_new(self) -> list[str]:
        names = self._ignored.intersection(self._candidates)
        return sorted(name for name in names if not is_needed_by_every_clone(name))

    @cached_property
    def _candidates(self) -> dict[str, Destination]:
        """The files that Git may get for the first time, or in a new version.

        The base has its private values masked.
        """
        states = {name: read_file_state(self._work.before, name) for name in self._work.added}
        decided = {BASE_FILE, *self._ignored_before, *self._decrypted, *self._uncovered}
        return {
            name: Destination(state, self._filtered.get(name))
            for name, state in (states | self._changed).items()
            if state and name not in decided
        }

    @cached_property
    def _dependencies(self) -> Dependencies:
        return find_dependencies(self._inputs, self._work, self._candidates)

    @cached_property
    def _with_secrets(self) -> Dependencies:
        secrets = {}
        for name, texts in self._dependencies.items():
            if name not in self._ignored_new and any(text.is_secret for text in texts):
                secrets[name] = [text for text in texts if text.is_secret]
        return secrets

    @cached_property
    def _to_review(self) -> Dependencies:
        """The files that are staged with values which are no secrets, but are new to Git."""
        files = self._with_private_values
        if not files:
            return {}
        # Only now is the rest of the repository worth a search.
        texts = [text for text in self._inputs.texts if not text.is_secret]
        values = {value for text in texts for value in (text.text, *text.origins)}
        public = self._storage.anywhere_in_head(values)
        if not public:
            return files
        earlier = [*self._work.earlier, *(value.encode(errors="replace") for value in public)]
        informed = StagingDecision(self._storage, self._work._replace(earlier=earlier))
        return {n: texts for n, texts in informed._with_private_values.items() if n in files}

    @cached_property
    def _with_private_values(self) -> Dependencies:
        """The staged files with private values, no secrets, that the package has not committed."""
        held_back = {*self._with_secrets, *self._ignored_new}
        files = {name: texts for name, texts in self._dependencies.items() if name not in held_back}
        snapshot = self._work.snapshot
        if snapshot and BASE_FILE in self._changed:
            others = [text for text in self._inputs.texts if not text.is_secret]
            stored = KnownText.of_files(snapshot.new.files.values())
            if in_base := [text for text in others if text.text in stored]:
                files[BASE_FILE] = in_base
        return files

    @cached_property
    def _decrypted(self) -> list[str]:
        """The changed or added files that would replace their ciphertext in Git."""
        names = {*filter(self._changed.get, self._changed), *self._work.added}
        in_place = {name for name in names if self._inputs.files.get(name) is Privacy.DECRYPTED}
        return sorted(in_place | {c.path for c in self._work.changes if self._decrypts(c)})

    def _decrypts(self, change: FileChange) -> bool:
        """A pipeline's step may decrypt a file. Upstream's plain version would be no secret."""
        name, before, after = change
        if not (before and after) or name in self._ignored or name in self._filtered:
            return False
        if is_ciphertext_file(after.content) or not is_ciphertext_file(before.content):
            return False
        public = self._inputs.public
        return any(f.text not in public for f in find_fragments(name, after, public.lines))

    @cached_property
    def _uncovered(self) -> list[str]:
        """The files with private content that Git stops ignoring or encrypting."""
        if not self._has_new_rules:
            return []
        uncovered = []
        for name, privacy in self._inputs.files.items():
            was_protected = privacy in (Privacy.IGNORED, Privacy.FILTERED)
            is_deleted = name in self._changed and self._changed[name] is None
            if was_protected and not is_deleted and name not in self._ignored:
                stored = self._filtered.get(name)
                if any(stored is None or stored.has(t.text) for t in self._inputs.texts_of(name)):
                    uncovered.append(name)
        return sorted(uncovered)

    @cached_property
    def _values_files(self) -> Mapping[str, Privacy]:
        """The private values files, if a commit of the work would include its values files."""
        snapshot = self._work.snapshot
        if snapshot is None or BASE_FILE not in self._changed:
            return {}
        return self._storage.values_files(snapshot.values_files)

    @property
    def _decrypted_values(self) -> list[str]:
        return [name for name, kind in self._values_files.items() if kind is Privacy.DECRYPTED]

    @cached_property
    def _exposures(self) -> list[messages.Exposure]:
        exposures = list(messages.secrets_in_files(self._with_secrets, is_chart=self._is_chart))
        if names := self._uncommitted_values_with_secrets():
            exposures.append(messages.passwords_in_values(names))
        if self._decrypted:
            exposures.append(messages.decrypted_files(self._decrypted))
        if self._uncovered:
            rule_files = sorted(filter(is_rule_file, self._changed))
            exposures.append(messages.uncovered_files(self._uncovered, rule_files))
        return exposures

    def _uncommitted_values_with_secrets(self) -> list[str]:
        snapshot = self._work.snapshot
        if snapshot is None:
            return []
        names = []
        for name, privacy in self._values_files.items():
            own = (value for value, source in snapshot.secret_values.items() if source == name)
            secrets = [value for value in own if value not in self._inputs.committed]
            if secrets and self._would_store_any(name, privacy, secrets):
                names.append(name)
        return names

    def _would_store_any(self, values_file: str, privacy: Privacy, secrets: Sequence[str]) -> bool:
        if privacy is not Privacy.FILTERED:
            return privacy.is_meant_for_git
        stored = self._storage.filtered_values_file(values_file)
        return stored is None or any(map(stored.has, secrets))


def _once_per_input(repeat: Repeat) -> Repeat:
    """`PrivateInputs.without` returns one tree for each set of stand-ins."""
    results: dict[Tree, Sequence[FileChange]] = {}

    def repeat_once(local: Tree, snapshot: Snapshot | None) -> Sequence[FileChange]:
        if local not in results:
            results[local] = repeat(local, snapshot)
        return results[local]

    return repeat_once


def _ends(moves: Collection[Move]) -> tuple[list[str], list[str]]:
    return sorted({old for old, _ in moves}), sorted({new for _, new in moves})
