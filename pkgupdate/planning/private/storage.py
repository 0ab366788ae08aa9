"""How Git stores the files of a package, and which text it has in plain form."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileState, Tree, read_file_state
from pkgupdate.planning.checkout import IGNORED, RULE_FILES, UNTRACKED, Checkout, is_rule_file
from pkgupdate.secrets.encryption import is_encrypted, is_from_filter
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import Privacy
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.repository import find_repository

_PUBLIC_COMMITS: Final = ("HEAD", "MERGE_HEAD", "CHERRY_PICK_HEAD", "REBASE_HEAD")


class Storage:
    """A package without a work tree, as in a fleet. Git has all of it, and takes every change."""

    is_repository = False
    has_committed_package = True
    """Whether a first commit was made, from which a file can have been left out."""

    def private_files(self, before: Tree, changes: Sequence[FileChange]) -> dict[str, Privacy]:
        """Return the files that Git did not store in plain text before the changes."""
        return {}

    def protected_files(
        self, names: Collection[str], changes: Sequence[FileChange]
    ) -> dict[str, Privacy]:
        """Return those of the files that Git ignores or encrypts after the changes."""
        return {}

    def values_files(self, names: Iterable[str]) -> dict[str, Privacy]:
        """Return the private ones among a chart's values files, named from the package's folder."""
        return {}

    def committed_text(
        self, before: Tree, private: Mapping[str, Privacy], values_files: Iterable[str]
    ) -> KnownText:
        """Return what Git has of the package and its values files in plain text."""
        return KnownText.of_files(_states(before, before.entries))


class WorkTree(Storage):
    """A package on disk. Outside a repository nothing is committed or protected yet."""

    def __init__(self, checkout: Checkout) -> None:
        self._checkout = checkout
        self.is_repository = checkout.repository is not None
        self.has_committed_package = checkout.git_status_codes.get(KPTFILE) != UNTRACKED

    def private_files(self, before: Tree, changes: Sequence[FileChange]) -> dict[str, Privacy]:
        """Return the files that Git did not store in plain text before the changes."""
        checkout = self._checkout
        if not (self.is_repository and before.entries):
            return {}
        codes = {n: code for n, code in checkout.git_status_codes.items() if n in before.entries}
        private = {name: Privacy.UNTRACKED for name in codes if codes[name] in (UNTRACKED, IGNORED)}
        edited = checkout.edited_unnoticed | (codes.keys() - private.keys())
        for name in edited & before.entries.keys():
            if is_decrypted(checkout.committed_content("HEAD", name), before.read(name)):
                private[name] = Privacy.DECRYPTED
            else:
                private[name] = Privacy.EDITED if name in codes else Privacy.IGNORED
        # After an update that is revised or committed, files of `before` may be gone from the disk.
        gone = before.entries.keys() - checkout.files.entries.keys() - codes.keys()
        private |= dict.fromkeys(gone, Privacy.UNTRACKED)
        old_rules = {change.path: change.before for change in changes if is_rule_file(change.path)}
        if old_rules:  # they may be written already
            return private | self._protection(before.entries.keys(), old_rules)
        private |= {name: Privacy.IGNORED for name in codes if codes[name] == IGNORED}
        private |= dict.fromkeys(checkout.ignored_among(gone), Privacy.IGNORED)
        unignored = {name for name in before.entries if private.get(name) is not Privacy.IGNORED}
        return private | self._filtered(unignored)

    def protected_files(
        self, names: Collection[str], changes: Sequence[FileChange]
    ) -> dict[str, Privacy]:
        """Return those of the files that Git ignores or encrypts after the changes."""
        return self._protection(names, {c.path: c.after for c in changes if is_rule_file(c.path)})

    def values_files(self, names: Iterable[str]) -> dict[str, Privacy]:
        """Return the private ones among a chart's values files, named from the package's folder."""
        files = {name: self.file_from_folder(name) for name in names}
        privacy = privacy_of_files(self._checkout, files.values())
        return {name: privacy[file] for name, file in files.items() if file in privacy}

    def file_from_folder(self, name: str) -> Path:
        """Return the absolute path of a values file."""
        return (self._checkout.top / self._checkout.site.folder / name).resolve()

    def committed_text(
        self, before: Tree, private: Mapping[str, Privacy], values_files: Iterable[str]
    ) -> KnownText:
        """Return what HEAD, or a commit that is being merged or picked, has in plain text."""
        checkout = self._checkout
        if not self.is_repository:
            return KnownText(())
        differing = checkout.git_status_codes.keys() | checkout.edited_unnoticed
        names = (checkout.files.entries.keys() | differing) - checkout.ignored_files
        # What a filter stores is no plain text, even if it could be decoded.
        names -= {name for name in private if private[name] is Privacy.FILTERED}
        names -= self._filtered(names - before.entries.keys()).keys()
        files = [checkout.path_on_disk(name) for name in names & differing]
        values = list(values_files)
        hidden = {n for n, kind in self.values_files(values).items() if kind is not Privacy.EDITED}
        files += map(self.file_from_folder, set(values) - hidden)
        paths = [file.relative_to(checkout.top).as_posix() for file in files]
        objects = [f"{commit}:{path}\n" for commit in _PUBLIC_COMMITS for path in paths]
        listed = b"".join(os.fsencode(name) for name in objects if name.count("\n") == 1)
        blobs = checkout.search_output("cat-file", "--batch", stdin=listed) if listed else b""
        on_disk = KnownText.of_files(_states(checkout.files, names - differing))
        return on_disk + KnownText([blobs.decode(errors="replace")])

    def _filtered(self, names: Collection[str]) -> dict[str, Privacy]:
        if not (names and self._checkout.may_have_filters):
            return {}
        files = {self._checkout.path_on_disk(name): name for name in names}
        return {files[file]: Privacy.FILTERED for file in _filtered_files(self._checkout, files)}

    def _protection(
        self, names: Collection[str], rules: Mapping[str, FileState | None]
    ) -> dict[str, Privacy]:
        """rules: the content that `.gitignore` and `.gitattributes` files are assumed to have."""
        checkout = self._checkout
        if not (self.is_repository and names):
            return {}
        if not rules:
            ignored = checkout.ignored_among(names)
            return self._filtered(names) | dict.fromkeys(ignored, Privacy.IGNORED)
        files = {checkout.path_on_disk(name): name for name in names}
        assumed = {checkout.path_on_disk(name): state for name, state in rules.items()}
        with TemporaryDirectory(prefix="pkgupdate-") as folder:
            _copy_rule_files(checkout.top, files, assumed, Path(folder))
            option = f"--work-tree={folder}"
            filtered = dict.fromkeys(_filtered_files(checkout, files, option), Privacy.FILTERED)
            privacy = filtered | dict.fromkeys(
                _ignored_files(checkout, files, option), Privacy.IGNORED
            )
        return {files[file]: kind for file, kind in privacy.items()}


def privacy_of_files(checkout: Checkout, files: Iterable[Path]) -> dict[Path, Privacy]:
    """Return the files that Git does not store in plain text. They may be anywhere."""
    private: dict[Path, Privacy] = {}
    inside = []
    for file in files:
        # A submodule is a different repository.
        if (
            checkout.repository
            and file.is_file()
            and find_repository(file.parent) == checkout.repository
        ):
            inside.append(file)
        else:
            private[file] = Privacy.OUTSIDE
    if not inside:
        return private
    pathspecs = (f":(literal){file}" for file in inside)
    listing = checkout.search_output("ls-files", "-z", "-v", "--full-name", "--", *pathspecs)
    entries = filter(None, os.fsdecode(listing).split("\0"))
    tags = {checkout.top / entry[2:]: entry[0] for entry in entries}
    untracked = [file for file in inside if file not in tags]
    private |= dict.fromkeys(untracked, Privacy.UNTRACKED)
    for file, tag in tags.items():
        committed, on_disk = content_in_head(checkout, file), file.read_bytes()
        if is_decrypted(committed, on_disk):
            private[file] = Privacy.DECRYPTED
        elif tag == "S" or tag.islower():  # skip-worktree or assume-unchanged
            private[file] = Privacy.IGNORED
        elif plain_lines(decode_lenient(committed)) != plain_lines(decode_lenient(on_disk)):
            private[file] = Privacy.EDITED
    private |= dict.fromkeys(_filtered_files(checkout, inside), Privacy.FILTERED)
    return private | dict.fromkeys(_ignored_files(checkout, untracked), Privacy.IGNORED)


def content_in_head(checkout: Checkout, file: Path) -> bytes:
    """Return a file of the repository as HEAD stores it; empty if HEAD lacks it."""
    name = f"HEAD:{file.relative_to(checkout.top).as_posix()}"
    return checkout.search_output("cat-file", "blob", name)


def is_ciphertext_file(content: bytes) -> bool:
    """Return whether SOPS or a Git filter's program wrote a file."""
    return is_from_filter(content) or is_encrypted(decode_lenient(content))


def is_decrypted(committed: bytes | None, on_disk: bytes) -> bool:
    """Return whether plain text has replaced a file that Git stores encrypted."""
    return is_ciphertext_file(committed or b"") and not is_ciphertext_file(on_disk)


def _states(tree: Tree, names: Iterable[str]) -> Iterator[FileState]:
    return filter(None, (read_file_state(tree, name) for name in sorted(names)))


def _listed(checkout: Checkout, files: Iterable[Path]) -> bytes:
    return b"".join(os.fsencode(f"./{file.relative_to(checkout.top)}\0") for file in files)


def _ignored_files(checkout: Checkout, files: Collection[Path], *options: str) -> list[Path]:
    if not files:
        return []
    command = (*options, "check-ignore", "-z", "--stdin")
    output = os.fsdecode(checkout.search_output(*command, stdin=_listed(checkout, files)))
    return [checkout.top / name for name in output.split("\0") if name]


def _filtered_files(checkout: Checkout, files: Collection[Path], *options: str) -> list[Path]:
    """Return the files that `git add` encrypts."""
    command = (*options, "check-attr", "-z", "--stdin", "filter")
    output = os.fsdecode(checkout.search_output(*command, stdin=_listed(checkout, files)))
    fields = output.split("\0")
    filters = dict(zip(fields[::3], fields[2::3], strict=False))
    encrypting = {name for name in set(filters.values()) if _encrypts(checkout, name)}
    return [checkout.top / path for path, name in filters.items() if name in encrypting]


def _encrypts(checkout: Checkout, filter_name: str) -> bool:
    if not any(tool in filter_name.lower() for tool in profiles.names("credentials", "encryption")):
        return False
    # Git skips a filter that the clone has not set up, as in a locked or fresh one.
    commands = (f"filter.{filter_name}.{key}" for key in ("clean", "process"))
    return any(checkout.search_output("config", "--get", key).strip() for key in commands)


def _copy_rule_files(
    top: Path, files: Iterable[Path], assumed: Mapping[Path, FileState | None], target: Path
) -> None:
    """Build a work tree that has only the rules which apply to some files."""
    folders = {folder for file in files for folder in file.parents if folder.is_relative_to(top)}
    for folder in folders:
        copy = target / folder.relative_to(top)
        copy.mkdir(parents=True, exist_ok=True)
        for name in RULE_FILES:
            # For a missing file, Git would read the attributes from the index.
            (copy / name).write_bytes(_rules_in(folder / name, assumed))


def _rules_in(file: Path, assumed: Mapping[Path, FileState | None]) -> bytes:
    if file in assumed:
        state = assumed[file]
        return state.content if state and state.kind.is_file else b""
    return file.read_bytes() if file.is_file() and not file.is_symlink() else b""
