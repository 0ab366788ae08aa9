"""The private inputs of an update, and the same inputs with stand-ins for them.

A fragment of a file is private if neither Git nor upstream has it. Whether it is also a secret:

    the file                              its secrets
    is ignored                            what looks like one, and what the update moves out of it
    is encrypted, or was decrypted        all; in a function config, what looks like one
    is untracked, and upstream has it     all, since someone left it out of a commit
    is your own and untracked, or has     its credentials, and the copies of other secrets; the
    uncommitted changes                   rest is not private

`sources/private_output.py` finds those of a chart or a generator.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import chain
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE, is_kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import all_function_config_paths
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.private.storage import Storage, is_ciphertext_file
from pkgupdate.planning.trees import changed_paths, may_have_mutators
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.sources.fragments import Fragment, find_fragments, lines_without, replace_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import (
    Privacy,
    PrivateText,
    is_reference,
    random_words,
    stand_in,
)
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.sources.snapshot import Snapshot

Repeat = Callable[[Tree, "Snapshot | None"], Sequence[FileChange]]
"""Does the same work with other local files and another download. Raises PkgUpdateError."""

_ORDINARY: Final = regex(r"(?i)true|false|null|~|[-+]?\d+(?:\.\d+)?")
_KPT_COMMENTS: Final = ("kpt-merge:", "kpt-set:")
_KPT_ANNOTATIONS: Final = ("internal.kpt.dev/", "internal.config.kubernetes.io/")


class Work(NamedTuple):
    """What a command writes to a package, and what it made that from.

    upstream: the merged versions of each package that follows Git, by directory.
    snapshot: those of any other source.
    repeat: without it, a new fragment counts as private unless upstream has it.
    added: the untracked files that the commit takes as they are.
    earlier: files as an earlier commit stores them, from which the work restores values.
    later_edits: what the user changed after an update that the work revises.
    """

    before: Tree
    changes: Sequence[FileChange]
    upstream: Mapping[str, Sides[Tree]] = {}
    snapshot: Snapshot | None = None
    repeat: Repeat | None = None
    added: Collection[str] = ()
    earlier: Sequence[bytes] = ()
    later_edits: Sequence[FileChange] = ()


class PublicInputs(NamedTuple):
    """The inputs with stand-ins. known: all that is public in them."""

    local: Tree
    snapshot: Snapshot | None
    known: KnownText


class PrivateInputs:
    """files: the package's that Git did not store in plain text."""

    def __init__(self, storage: Storage, work: Work) -> None:
        self._storage, self._work = storage, work
        self._after = {change.path: change.after for change in work.changes}
        self.files = {
            name: privacy
            for name, privacy in storage.private_files(work.before, work.changes).items()
            if not _is_needed_by_every_clone(name)
            if privacy is not Privacy.UNTRACKED or self._was_left_out(name)
        }

    def _was_left_out(self, name: str) -> bool:
        return name in self._work.added or self._storage.has_committed_package

    @cached_property
    def texts(self) -> list[PrivateText]:
        """The fragments that Git does not have."""
        local = (text for name in self.files for text in self.texts_of(name))
        return [*self._downloaded, *self._replaced_by_download, *local]

    @cached_property
    def may_be_rendered(self) -> bool:
        """Whether a chart or a function may have put private values on upstream's side."""
        snapshot = self._work.snapshot
        if snapshot and snapshot.is_generating:
            return True
        return may_have_mutators(self._work.before.entries, self._work.before.read)

    def texts_of(self, name: str) -> list[PrivateText]:
        """Return the private fragments of a local file."""
        return self._local_texts[name]

    @cached_property
    def committed(self) -> KnownText:
        """What Git has in plain text."""
        snapshot = self._work.snapshot
        values_files = snapshot.values_files if snapshot else ()
        current = self._storage.committed_text(self._work.before, self.files, values_files)
        return current + KnownText(map(decode_lenient, self._work.earlier))

    @cached_property
    def public(self) -> KnownText:
        """What Git or upstream has in plain text."""
        return self._known_with(self._download_without({text.text for text in self._downloaded}))

    def without(self, hidden: Collection[str]) -> PublicInputs:
        """Return the inputs with a stand-in for each of these fragments."""
        local = {}
        for name in self.files:
            if not any(text.text in hidden for text in self.texts_of(name)):
                continue
            if state := read_file_state(self._work.before, name):
                local[name] = _with_stand_ins(name, state, hidden, self.public.lines)
        snapshot = self._download_without(hidden)
        tree = Overlay(self._work.before, MemoryTree(local))
        return PublicInputs(tree, snapshot, self._known_with(snapshot))

    @cached_property
    def _downloaded(self) -> list[PrivateText]:
        snapshot = self._work.snapshot
        if snapshot is None:
            return []
        texts = snapshot.private
        if not snapshot.download:
            texts = _masked_in_base(snapshot.upstream, snapshot.new.files)
        return [text for text in texts if not self._is_committed(text)]

    @cached_property
    def _replaced_by_download(self) -> list[PrivateText]:
        """The last render's secrets, which a file that was held back still has."""
        snapshot = self._work.snapshot
        if not (snapshot and self.files):
            return []
        masked = _masked_in_base(snapshot.original, snapshot.old.files)
        states = (read_file_state(snapshot.upstream, name) for name in snapshot.upstream.entries)
        current = KnownText.of_files(filter(None, states))
        return [t for t in masked if t.text not in current and t.text not in self.committed]

    def _is_committed(self, text: PrivateText) -> bool:
        lines = [line.strip() for origin in text.origins for line in origin.strip().split("\n")]
        has_all_origins = bool(lines) and all(line in self.committed for line in lines if line)
        return has_all_origins or text.text in self.committed

    def _download_without(self, hidden: Collection[str]) -> Snapshot | None:
        snapshot = self._work.snapshot
        if snapshot is None:
            return None
        original, upstream = (
            _tree_with_stand_ins(tree, hidden) for tree in (snapshot.original, snapshot.upstream)
        )
        return snapshot._replace(original=original, upstream=upstream, download=None)

    def _known_with(self, snapshot: Snapshot | None) -> KnownText:
        """A download's earlier version is left out: its secrets were restored from local files."""
        if snapshot is None:
            return self.committed + self._from_git_upstream
        states = (read_file_state(snapshot.upstream, name) for name in snapshot.upstream.entries)
        files = (*filter(None, states), *snapshot.old.files.values())
        return self.committed + self._from_git_upstream + KnownText.of_files(files)

    @cached_property
    def _from_git_upstream(self) -> KnownText:
        """Upstream's versions of the files that matter. A partial clone lacks the others."""
        states = []
        for directory, (original, upstream, _) in self._work.upstream.items():
            if self._work.snapshot and not directory:
                continue
            private = (name for name in original.entries if path_in(directory, name) in self.files)
            # An adopted copy may have upstream's content under any file name.
            names = original.entries if self._work.added else private
            for name in {*changed_paths(original, upstream), *names}:
                with suppress(PkgUpdateError):  # without it, fewer values are public
                    states += [read_file_state(tree, name) for tree in (original, upstream)]
        return KnownText.of_files(filter(None, states))

    @cached_property
    def _local_texts(self) -> dict[str, list[PrivateText]]:
        texts = {}
        for name in self.files:
            if not self._is_own(name):
                is_secret = self._secrets_of(name)
                fragments = self._private_fragments(name)
                texts[name] = [PrivateText(f.text, (name,), is_secret(f)) for f in fragments]
        others = chain(self._downloaded, self._replaced_by_download, *texts.values())
        secrets = [text for text in others if text.is_secret]
        for name in filter(self._is_own, self.files):
            texts[name] = list(self._secrets_in_own_file(name, secrets))
        return texts

    def _is_own(self, name: str) -> bool:
        """Return whether a file is meant for Git, although that lacks some of it."""
        if self.files[name] is Privacy.UNTRACKED:
            return not self._is_from_upstream(name)
        return self.files[name] is Privacy.EDITED

    def _secrets_in_own_file(
        self, name: str, secrets: Sequence[PrivateText]
    ) -> Iterator[PrivateText]:
        """An earlier update or render may have written a secret that nobody has dealt with."""
        # A password in a tracked function config is meant for Git.
        is_tracked_config = self.files[name] is Privacy.EDITED and name in self._function_configs
        for fragment in self._private_fragments(name):
            in_fragment = KnownText([fragment.text])
            copied = [t for t in secrets if t.text in fragment.text and t.text in in_fragment]
            if copied:
                yield copied[0]._replace(text=fragment.text)
            elif fragment.is_credential and not is_tracked_config:
                yield PrivateText(fragment.text, (name,))

    def _private_fragments(self, name: str) -> Iterator[Fragment]:
        state = None
        with suppress(PkgUpdateError, OSError):  # then the update has not read it either
            state = read_file_state(self._work.before, name)
        if state is None or is_ciphertext_file(state.content):
            return
        for fragment in find_fragments(name, state, self.public.lines):
            if not (_is_public_by_kind(fragment) or fragment.text in self.public):
                yield fragment

    def _secrets_of(self, name: str) -> Callable[[Fragment], bool]:
        if self.files[name] is Privacy.IGNORED:
            if name not in self._after:
                return _looks_secret
            staying = KnownText.of_files(filter(None, [self._after[name]]))
            return lambda fragment: _looks_secret(fragment) or fragment.text not in staying
        is_config = name in self._function_configs
        if is_config or says_local_config(decode_lenient(self._work.before.read(name))):
            return _looks_secret
        return lambda fragment: True

    def _is_from_upstream(self, name: str) -> bool:
        if name in self._work.added:  # a copy that is being adopted has edits that belong in Git
            return False
        if snapshot := self._work.snapshot:
            return name in snapshot.old.files or name in snapshot.new.files
        return any(
            path_in(directory, path) == name
            for directory, sides in self._work.upstream.items()
            for path in (*sides.original.entries, *sides.upstream.entries)
        )

    @cached_property
    def _function_configs(self) -> set[str]:
        return all_function_config_paths(self._work.before)


def _is_needed_by_every_clone(name: str) -> bool:
    return is_kptfile(name) or name == BASE_FILE or name in POLICY_FILES


def _masked_in_base(restored: Tree, base: Mapping[str, FileState]) -> list[PrivateText]:
    """Without a render, all that is known of a value is that the stored base hides it."""
    masked = KnownText.of_files(base.values())
    texts = []
    for name, stored in base.items():
        state = read_file_state(restored, name)
        if state and state != stored:
            hidden = (f for f in find_fragments(name, state, masked.lines) if f.text not in masked)
            texts += [PrivateText(fragment.text, (), is_certain=False) for fragment in hidden]
    return texts


def _looks_secret(fragment: Fragment) -> bool:
    return fragment.is_credential or bool(random_words(fragment.text))


def _is_public_by_kind(fragment: Fragment) -> bool:
    if fragment.is_comment:
        return fragment.text.startswith(_KPT_COMMENTS)
    is_from_kpt = any(step.startswith(_KPT_ANNOTATIONS) for step in fragment.steps)
    is_ordinary = _ORDINARY.fullmatch(fragment.text) is not None and not fragment.is_credential
    is_sealed = fragment.steps[:2] == ("spec", "encryptedData")
    return is_from_kpt or is_sealed or is_ordinary or is_reference(fragment.text)


def _with_stand_ins(
    name: str, state: FileState, hidden: Collection[str], public_lines: Collection[str]
) -> FileState:
    def replacement(fragment: Fragment) -> str:
        return stand_in(fragment.text) if fragment.text in hidden else fragment.text

    return replace_fragments(name, state, replacement, public_lines)


def _tree_with_stand_ins(tree: Tree, hidden: Collection[str]) -> Tree:
    if not hidden:
        return tree
    files = {}
    for name in tree.entries:
        if state := read_file_state(tree, name):
            files[name] = _with_stand_ins(name, state, hidden, lines_without(hidden, state))
    return MemoryTree(files)
