"""Decide which files of an update may be staged, and say why the others may not.

    a changed file                                          is staged
    is ignored, and existed before                          no: you keep it out of Git
    is ignored and new, with a password or private value    no, and the update needs a review
    is ignored and new otherwise                            yes, or clones would lack it
    is encrypted by a Git filter                            yes
    has a secret, or was decrypted                          no, and nothing commits for the user
    has another value of a private file                     yes, and the update needs a review

A file that the update stops ignoring or encrypting counts as changed. A policy can waive
`plain-text-secret`; the files with secrets are then staged too.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import TYPE_CHECKING, Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileState, read_file_state
from pkgupdate.planning.checkout import is_rule_file
from pkgupdate.planning.private import messages
from pkgupdate.planning.private.flow import Dependencies, find_dependencies
from pkgupdate.planning.private.hiding import Hiding
from pkgupdate.planning.private.inputs import PrivateInputs, Work
from pkgupdate.planning.private.storage import Storage, is_ciphertext_file
from pkgupdate.planning.record import Staging
from pkgupdate.secrets.credentials import has_empty_password
from pkgupdate.secrets.printable import printable
from pkgupdate.sources.fragments import find_credential_fragments, find_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import Privacy
from pkgupdate.verdict.notes import NamedNote, Note
from pkgupdate.verdict.reasons import ReasonName
from pkgupdate.verdict.rules import VerdictRules

if TYPE_CHECKING:
    from pkgupdate.planning.package_plan import Plan

_NO_RULES: Final = VerdictRules()


def decide_staging(plan: Plan, storage: Storage, work: Work) -> None:
    """Record in a finished plan what may be staged, and hide the rest in its report."""
    decision = StagingDecision(storage, work, plan.verdict_rules)
    decision.hiding.apply_to(plan)
    plan.notes += decision.notes
    plan.staging = decision.staging


def _is_place_for_secrets(name: str, state: FileState) -> bool:
    text = decode_lenient(state.content)
    if has_empty_password(text) or any(find_credential_fragments(name, state)):
        return True
    return any(manifest.kind == "Secret" for manifest in split_manifests(name, text))


class StagingDecision:
    """The decision about the files that one command writes to a package."""

    def __init__(self, storage: Storage, work: Work, rules: VerdictRules = _NO_RULES) -> None:
        self._storage, self._work, self._rules = storage, work, rules
        self._inputs = PrivateInputs(storage, work)
        self._changed = {change.path: change.after for change in work.changes}
        self._has_new_rules = any(is_rule_file(name) for name in self._changed)
        names = self._changed.keys() | (self._inputs.files.keys() if self._has_new_rules else set())
        self._protected = storage.protected_files({*names, *work.added}, work.changes)
        self._is_chart = bool(work.snapshot and work.snapshot.tracking.get("helm"))

    @cached_property
    def staging(self) -> Staging:
        """What the commands that stage and commit need to know."""
        is_waived = self._rules.waives(ReasonName.PLAIN_TEXT_SECRET)
        exposures = [] if is_waived else self._exposures
        exposed = {name for exposure in exposures for name in exposure.files}
        kept_out = {*self._ignored_before, *self._ignored_new, *self._decrypted_values}
        problems = tuple(printable(exposure.problem) for exposure in exposures)
        return Staging(tuple(sorted(kept_out | exposed)), problems)

    @cached_property
    def notes(self) -> list[NamedNote]:
        """What the report says about those files."""
        notes = [exposure.note for exposure in self._exposures]
        if self._storage.is_repository:
            notes += messages.review_notes(self._to_review)
        notes += messages.left_out_notes(Note.IGNORED_FILE_UPDATED, self._ignored_before)
        notes += messages.left_out_notes(Note.IGNORED_SECRETS, self._ignored_new)
        notes += messages.left_out_notes(Note.DECRYPTED_VALUES, self._decrypted_values)
        return notes

    @cached_property
    def hiding(self) -> Hiding:
        """What a report of the work must not show."""
        derived = [text for texts in self._dependencies.values() for text in texts]
        reviewed = [text.text for texts in self._to_review.values() for text in texts]
        files = {
            name
            for name, privacy in self._inputs.files.items()
            if not privacy.is_meant_for_git or self._inputs.texts_of(name)
        }
        files |= {*self._ignored_new, *self._with_secrets}
        files |= {name for name in self._changed if name in self._protected}
        return Hiding(self._inputs, derived, reviewed, files)

    @cached_property
    def _ignored_before(self) -> list[str]:
        private = self._inputs.files
        names = (name for name in self._changed if private.get(name) is Privacy.IGNORED)
        return sorted(name for name in names if name not in self._uncovered)

    @cached_property
    def _ignored_new(self) -> list[str]:
        names = []
        for name, state in self._candidates.items():
            if self._protected.get(name) is not Privacy.IGNORED:
                continue
            # Whoever ignores a Secret in advance means it, whatever its values are. Once Git
            # tracked it, a pull would overwrite the ignored file that has the real password.
            if _is_place_for_secrets(name, state) or name in self._dependencies:
                names.append(name)
        return sorted(names)

    @cached_property
    def _candidates(self) -> dict[str, FileState]:
        """The files that a commit would take in plain text. The base has its secrets masked."""
        states = {name: read_file_state(self._work.before, name) for name in self._work.added}
        return {
            name: state
            for name, state in (states | self._changed).items()
            if state and name != BASE_FILE
            if self._protected.get(name) is not Privacy.FILTERED
            if self._inputs.files.get(name) is not Privacy.IGNORED
            if name not in self._decrypted and name not in self._uncovered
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
        """The files that are staged with private values which are no secrets."""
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
        if not (before and after) or name in self._protected:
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
            if was_protected and not is_deleted and name not in self._protected:
                uncovered.append(name)
        return sorted(name for name in uncovered if self._inputs.texts_of(name))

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
        uncommitted = [name for name, kind in self._values_files.items() if kind.is_meant_for_git]
        if not (snapshot and uncommitted):
            return []
        secrets = snapshot.secret_values.items()
        sources = {name for value, name in secrets if value not in self._inputs.committed}
        return [name for name in uncommitted if name in sources]
