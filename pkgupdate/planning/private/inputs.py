"""The private inputs of an update, and the same inputs with stand-ins for them.

A fragment of a file is private if neither Git nor upstream has it. Whether it is also a secret:

    the file                              its secrets
    is ignored                            what looks like one, and what the update moves out of it
    is encrypted, or was decrypted        all; in a function config, what looks like one
    is untracked, and upstream has it     all, since someone left it out of a commit
    is your own and untracked, or has     its credentials, and its copies of other secrets; of
    uncommitted changes                   the rest, only copies of private values are private

A Kptfile counts as a function config. Only a filter keeps it out of Git, since every clone needs
it. It has copies of private values if kpt has recorded a render in its `status`.

`sources/private_output.py` finds those of a chart or a generator.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache, cached_property
from itertools import chain, filterfalse
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE, is_kptfile
from pkgupdate.kptfile.kptfile import STATUS
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.local_config import says_local_config
from pkgupdate.package.model.sources import path_in
from pkgupdate.package.model.subpackages import all_function_config_paths
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree, read_file_state
from pkgupdate.planning.private.filters import is_ciphertext_file
from pkgupdate.planning.private.moves import Move
from pkgupdate.planning.private.rules import recorded_values, values_from_files
from pkgupdate.planning.private.storage import Storage
from pkgupdate.planning.private.used_files import used_among
from pkgupdate.planning.trees import changed_paths, may_have_mutators
from pkgupdate.secrets.numbers import is_hidden_number, is_public_number
from pkgupdate.settings.policy_file import POLICY_FILES, is_policy_file
from pkgupdate.sources.fragments import Fragment, find_fragments, lines_without, replace_fragments
from pkgupdate.sources.known_text import WORD, KnownText
from pkgupdate.sources.private_text import (
    Privacy,
    PrivateText,
    is_reference,
    random_words,
    stand_in,
)
from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from pkgupdate.sources.base_file import Base
    from pkgupdate.sources.snapshot import Snapshot

Repeat = Callable[[Tree, "Snapshot | None"], Sequence[FileChange]]
"""Does the same work with other local files and another download. Raises PkgUpdateError."""

_CONSTANT: Final = regex(r"(?i)true|false|null|~")
_ENCRYPTED: Final = (Privacy.FILTERED, Privacy.DECRYPTED)
_KPT_COMMENTS: Final = ("kpt-merge:", "kpt-set:")
_KPT_ANNOTATIONS: Final = ("internal.kpt.dev/", "internal.config.kubernetes.io/")
_TOOL_ANNOTATIONS: Final = ("pkgupdate.dev/", "config.kubernetes.io/")
_TRACKING_FIELDS: Final = (
    ("apiVersion",),
    ("kind",),
    ("metadata", "name"),
    ("upstream",),
    ("upstreamLock",),
)


class Work(NamedTuple):
    """What a command writes to a package, and what it made that from.

    upstream: the merged versions of each package that follows Git, by directory.
    snapshot: those of any other source.
    repeat: without it, a new fragment counts as private unless upstream has it.
    added: the untracked files that the commit takes as they are.
    earlier: files as an earlier commit stores them, from which the work restores values.
    later_edits: what the user changed after an update that the work revises.
    moves: those that the merge followed.
    fetched: `upstream` before the `customize` rules, if any may have been applied.
    given_configs: the files that got a setter's value from the user.
    """

    before: Tree
    changes: Sequence[FileChange]
    upstream: Mapping[str, Sides[Tree]] = {}
    snapshot: Snapshot | None = None
    repeat: Repeat | None = None
    added: Collection[str] = ()
    earlier: Sequence[bytes] = ()
    later_edits: Sequence[FileChange] = ()
    moves: Collection[Move] = ()
    fetched: Mapping[str, Sides[Tree]] = {}
    given_configs: Collection[str] = ()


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
        self._fragments: dict[str, list[Fragment]] = {}
        self._without_once = cache(self._without)
        self._privacy = storage.private_files(work.before, work.changes)
        for name in work.given_configs:  # Git lacks their new values
            if self._privacy.get(name, Privacy.UNTRACKED) is Privacy.UNTRACKED:
                self._privacy[name] = Privacy.EDITED
        self.files = {
            name: _privacy_of_kptfile(privacy) if is_kptfile(name) else privacy
            for name, privacy in self._privacy.items()
            if is_kptfile(name) or not is_needed_by_every_clone(name)
            if privacy is not Privacy.UNTRACKED or self._was_left_out(name)
        }

    def _was_left_out(self, name: str) -> bool:
        return name in self._work.added or self._storage.has_committed_package

    @cached_property
    def texts(self) -> list[PrivateText]:
        """The fragments that Git does not have."""
        local = chain.from_iterable(self._local_texts.values())
        return [*self._downloaded, *self._replaced_by_download, *local, *self.rule_values]

    @cached_property
    def long_numbers(self) -> set[str]:
        """Those that only private files have, and that reports hide even if Git may get them."""
        numbers = set[str]()
        for name in filterfalse(self._is_own, self._used):
            texts = (f.text for f in self._fragments_of(name) if not is_tracking_data(name, f))
            numbers.update(filter(is_hidden_number, texts))
        return {number for number in numbers if number not in self.public}

    @cached_property
    def output_secrets(self) -> list[PrivateText]:
        """The secrets that every format hides.

        Whatever leaves an ignored file is followed as a secret, since it may have moved. But if
        `mirror/web:1` only becomes `mirror/web:2`, hiding it would invalidate a patch for nothing.
        """
        replaced = set[PrivateText]()
        for name in self._after:
            if self.files.get(name) is Privacy.IGNORED:
                secrets = {f.text for f in self._private_fragments(name) if _looks_secret(f)}
                replaced.update(text for text in self.texts_of(name) if text.text not in secrets)
        if replaced:
            written = KnownText.of_files(filter(None, self._after.values()))
            replaced = {text for text in replaced if text.text not in written}
        return [text for text in self.texts if text.is_secret and text not in replaced]

    @cached_property
    def rule_values(self) -> list[PrivateText]:
        """The private values of the `customize` rules that the files follow after the work."""
        work = self._work
        policies = (name for name in self._privacy if is_policy_file(name))
        names = [name for name in policies if self._privacy[name] in _ENCRYPTED]
        names += (name for name in self._used if not self._is_own(name))
        recorded = recorded_values(Overlay(work.before, self.written)) if names else {}
        values = {value: recorded[value] for value in recorded if value not in self.committed}
        if not values:
            return []
        public = self._before_rules + self._storage.parent_policies()
        if work.snapshot:
            public += KnownText.of_files(work.snapshot.new.files.values())
        values = {value: values[value] for value in values if value not in public}
        # The namespace of a copy that is being adopted belongs in Git, as its other edits do.
        adopted = (name for name in work.added if name in self.files and self._is_own(name))
        in_copy = KnownText.of_files(self._read(adopted).values())
        texts = values_from_files(values, self._read(names))
        return [text for text in texts if text.is_secret or text.text not in in_copy]

    def _read(self, names: Iterable[str]) -> dict[str, FileState]:
        states = {}
        for name in names:
            with suppress(PkgUpdateError, OSError):  # then the update has not read it either
                if state := read_file_state(self._work.before, name):
                    states[name] = state
        return states

    @cached_property
    def may_be_rendered(self) -> bool:
        """Whether a chart or a function may have put private values on upstream's side."""
        snapshot = self._work.snapshot
        if snapshot and snapshot.is_generating:
            return True
        return self._has_mutators

    @cached_property
    def _has_mutators(self) -> bool:
        before, written = self._work.before, self.written
        return any(may_have_mutators(tree.entries, tree.read) for tree in (before, written))

    @cached_property
    def written(self) -> Tree:
        """The files that the work writes."""
        return MemoryTree({name: state for name, state in self._after.items() if state})

    @property
    def files_to_hide(self) -> set[str]:
        """The files whose local values a report hides."""
        files = self.files.items()
        return {n for n, privacy in files if not privacy.is_meant_for_git or self.texts_of(n)}

    @property
    def paths(self) -> set[str]:
        """The paths by which a message may name the package, its parents and its files."""
        return {*self._storage.paths, *self._work.before.entries, *self._after}

    def texts_of(self, name: str) -> list[PrivateText]:
        """Return the private fragments of a local file."""
        if name in self._local_texts:
            return self._local_texts[name]
        return self._texts_of_kept_out_file(name)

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
        return self._without_once(frozenset(hidden))

    def _without(self, hidden: frozenset[str]) -> PublicInputs:
        local = {}
        for name, texts in self._local_texts.items():
            if not any(text.text in hidden for text in texts):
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
            texts = _masked_in_base(snapshot.upstream, snapshot.new)
        return [text for text in texts if not text.is_in(self.committed)]

    @cached_property
    def _replaced_by_download(self) -> list[PrivateText]:
        """The last render's private values, which a file that was held back still has."""
        snapshot = self._work.snapshot
        if not (snapshot and self.files):
            return []
        masked = _masked_in_base(snapshot.original, snapshot.old)
        states = (read_file_state(snapshot.upstream, name) for name in snapshot.upstream.entries)
        current = KnownText.of_files(filter(None, states))
        return [t for t in masked if t.text not in current and t.text not in self.committed]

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
        """What rules make of upstream's files is public only if all their values are."""
        return self._before_rules if self.rule_values else self._text_of(self._work.upstream)

    @cached_property
    def _before_rules(self) -> KnownText:
        return self._text_of(self._work.fetched or self._work.upstream)

    def _text_of(self, versions: Mapping[str, Sides[Tree]]) -> KnownText:
        """Upstream's versions of the files that matter. A partial clone lacks the others."""
        states = []
        for directory, (original, upstream, _) in versions.items():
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
        texts = {n: self._texts_of_kept_out_file(n) for n in self._used if not self._is_own(n)}
        others = chain(self._downloaded, self._replaced_by_download, *texts.values())
        secrets_first = sorted(others, key=lambda text: not text.is_secret)
        for name in filter(self._is_own, self._used):
            texts[name] = list(self._texts_of_own_file(name, secrets_first))
        return texts

    @cached_property
    def _used(self) -> list[str]:
        """The private files that the work can copy or quote."""
        ignored = {name for name, privacy in self.files.items() if privacy is Privacy.IGNORED}
        unused = ignored - self._after.keys() - self._upstream_names
        if unused:
            unused -= used_among(ignored, self._work.before, has_mutators=self._has_mutators)
            unused -= self._function_configs
        return [name for name in self.files if name not in unused]

    def _texts_of_kept_out_file(self, name: str) -> list[PrivateText]:
        is_secret = self._secrets_of(name)
        return [PrivateText(f.text, (name,), is_secret(f)) for f in self._private_fragments(name)]

    def _is_own(self, name: str) -> bool:
        """Return whether a file is meant for Git, although that lacks some of it."""
        if self.files[name] is Privacy.UNTRACKED:
            # A copy that is being adopted has edits that belong in Git.
            return name in self._work.added or name not in self._upstream_names
        return self.files[name] is Privacy.EDITED

    def _texts_of_own_file(self, name: str, others: Sequence[PrivateText]) -> Iterator[PrivateText]:
        """An earlier update or render may have written a value that nobody has dealt with."""
        # A password that the user typed into a tracked function config is meant for Git.
        is_typed = self.files[name] is Privacy.EDITED and name not in self._work.given_configs
        is_tracked_config = is_typed and self._is_function_config(name)
        if is_tracked_config and not others:
            return
        for fragment in self._private_fragments(name):
            is_password = fragment.is_credential and not is_tracked_config
            if source := self._copied_text(fragment, others):
                yield source._replace(text=fragment.text, is_secret=source.is_secret or is_password)
            elif is_password:
                yield PrivateText(fragment.text, (name,))

    def _copied_text(self, fragment: Fragment, texts: Sequence[PrivateText]) -> PrivateText | None:
        """A function's message may escape or shorten a value, so there one private word counts."""
        in_fragment = KnownText([fragment.text])
        is_message = fragment.is_credential and fragment.steps[:1] == STATUS
        private_words = in_fragment.words - self.public.words if is_message else set()
        for text in texts:
            is_spelled = text.text in fragment.text and text.text in in_fragment
            if is_spelled or not private_words.isdisjoint(WORD.findall(text.text)):
                return text
        return None

    def _fragments_of(self, name: str) -> list[Fragment]:
        """Return the fragments of a local file, except those on public lines."""
        if name not in self._fragments:
            state = self._read([name]).get(name)
            if state is None or is_ciphertext_file(state.content):
                return []
            self._fragments[name] = list(find_fragments(name, state, self.public.lines))
        return self._fragments[name]

    def _private_fragments(self, name: str) -> Iterator[Fragment]:
        for fragment in self._fragments_of(name):
            is_public_by_kind = _is_public_by_kind(fragment) or is_tracking_data(name, fragment)
            if not (is_public_by_kind or fragment.text in self.public):
                yield fragment

    def _secrets_of(self, name: str) -> Callable[[Fragment], bool]:
        if self.files[name] is Privacy.IGNORED:
            if name not in self._after:
                return _looks_secret
            staying = KnownText.of_files(filter(None, [self._after[name]]))
            return lambda fragment: _looks_secret(fragment) or fragment.text not in staying
        is_config = self._is_function_config(name)
        if is_config or says_local_config(decode_lenient(self._work.before.read(name))):
            return _looks_secret
        return lambda fragment: True

    @cached_property
    def _upstream_names(self) -> set[str]:
        if snapshot := self._work.snapshot:
            names = {*snapshot.old.files, *snapshot.new.files}
        else:
            names = set()
        for directory, (original, upstream, _) in self._work.upstream.items():
            names.update(path_in(directory, p) for p in (*original.entries, *upstream.entries))
        return names

    def _is_function_config(self, name: str) -> bool:
        return is_kptfile(name) or name in self._function_configs

    @cached_property
    def _function_configs(self) -> set[str]:
        return all_function_config_paths(self._work.before)


def is_needed_by_every_clone(name: str) -> bool:
    """Return whether a file goes into Git even if that ignores it."""
    return is_kptfile(name) or name == BASE_FILE or name in POLICY_FILES


def is_tracking_data(name: str, fragment: Fragment) -> bool:
    """Return whether a fragment is a Kptfile's record of its source, which every update changes."""
    if not is_kptfile(name):
        return False
    steps = fragment.steps
    if steps[:2] == ("metadata", "annotations"):
        return steps[-1].startswith(_TOOL_ANNOTATIONS)
    return any(steps[: len(field)] == field for field in _TRACKING_FIELDS)


def _privacy_of_kptfile(privacy: Privacy) -> Privacy:
    return privacy if privacy in _ENCRYPTED else Privacy.EDITED


def _masked_in_base(restored: Tree, base: Base) -> list[PrivateText]:
    """Without a render, all that is known of a value is how the stored base hides it."""
    from pkgupdate.sources.masking import private_placeholder

    masked = KnownText.of_files(base.files.values())
    texts = []
    for name, stored in base.files.items():
        state = read_file_state(restored, name)
        if state is None or state == stored:
            continue
        for fragment in find_fragments(name, state, masked.lines):
            if fragment.text not in masked:
                is_secret = private_placeholder(fragment.text, base.salt) not in masked
                texts.append(PrivateText(fragment.text, (), is_secret, is_certain=False))
    return texts


def _looks_secret(fragment: Fragment) -> bool:
    return fragment.is_credential or bool(random_words(fragment.text))


def _is_public_by_kind(fragment: Fragment) -> bool:
    if fragment.is_comment:
        return fragment.text.startswith(_KPT_COMMENTS)
    is_from_kpt = any(step.startswith(_KPT_ANNOTATIONS) for step in fragment.steps)
    is_plain = bool(_CONSTANT.fullmatch(fragment.text)) or is_public_number(fragment.text)
    is_ordinary = is_plain and not fragment.is_credential
    is_sealed = fragment.steps[:2] == ("spec", "encryptedData")
    is_type = fragment.steps in (("apiVersion",), ("kind",))
    return is_from_kpt or is_sealed or is_type or is_ordinary or is_reference(fragment.text)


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
