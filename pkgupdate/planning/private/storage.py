"""How Git stores the files of a package, and which text it has in plain form."""

import os
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from pkgupdate.advice import git_prefix_and_paths, shell_line
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.changes import FileChange
from pkgupdate.package.model.sources import ancestors, path_in
from pkgupdate.package.tree import FileState, Overlay, Tree, read_file_state
from pkgupdate.planning.checkout import IGNORED, UNTRACKED, Checkout
from pkgupdate.planning.private.filters import (
    Filters,
    StoredForm,
    committed_blobs,
    is_ciphertext_file,
    path_list,
)
from pkgupdate.planning.rule_files import is_rule_file, work_tree_with_rules
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import Privacy
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.package_site import package_folder
from pkgupdate.util.repository import SQUASHED_COMMIT, find_repository

_Rules = Mapping[str, FileState | None]
"""The content that `.gitignore` and `.gitattributes` files are assumed to have."""

_PUBLIC_COMMITS: Final = ("HEAD", "MERGE_HEAD", "CHERRY_PICK_HEAD", "REBASE_HEAD", "REVERT_HEAD^")
_FILES_WITH_TEXT: Final = (
    *("grep", "-l", "-z", "-F", "-f", "-"),
    *("--full-name", "--no-color", "--no-recurse-submodules"),
)
_PARTIAL_CLONE_SETTINGS: Final = r"^(remote\..*\.promisor|extensions\.partialclone)$"


class Storage:
    """A package without a work tree, as in a fleet. Git has all of it, and takes every change."""

    is_repository = False
    has_committed_package = True
    """Whether a first commit was made, from which a file can have been left out."""
    paths: Collection[str] = ()
    """The package's, from the repository and from the working directory, and its parents'."""

    def private_files(self, before: Tree, changes: Sequence[FileChange]) -> dict[str, Privacy]:
        """Return the files that Git did not store in plain text before the changes."""
        return {}

    def ignored_after(self, changes: Sequence[FileChange], names: Collection[str]) -> set[str]:
        """Return those of the files that Git ignores after the changes."""
        return set()

    def filtered_after(
        self, changes: Sequence[FileChange], files: Tree, names: Collection[str]
    ) -> dict[str, StoredForm]:
        """Return those of the files of which a filter keeps values out of Git after the changes."""
        return {}

    def filtered_values_file(self, name: str) -> StoredForm | None:
        """Return what Git would store of a values file, if a filter keeps values of it out."""
        return None

    def force_add_command(self, names: Iterable[str]) -> str:
        """Return the command that stages files although Git ignores them."""
        return ""

    def values_files(self, names: Iterable[str]) -> dict[str, Privacy]:
        """Return the private ones among a chart's values files, named from the package's folder."""
        return {}

    def committed_text(
        self, before: Tree, private: Mapping[str, Privacy], values_files: Iterable[str]
    ) -> KnownText:
        """Return what Git has of the package and its values files in plain text."""
        return KnownText.of_files(_states(before, before.entries))

    def parent_policies(self) -> KnownText:
        """Return what HEAD has of the policy files that the package inherits."""
        return KnownText(())

    def anywhere_in_head(self, values: Collection[str]) -> set[str]:
        """Return those of the values that any file of HEAD has in plain text."""
        return set()


class WorkTree(Storage):
    """A package on disk. Outside a repository nothing is committed or protected yet."""

    def __init__(self, checkout: Checkout, *, asks_for_filters: bool = False) -> None:
        """asks_for_filters: no merge has met those of the system's attributes file yet."""
        self._asks_for_filters = asks_for_filters
        self._checkout = checkout
        self.is_repository = checkout.repository is not None
        self.has_committed_package = checkout.git_status_codes.get(KPTFILE) != UNTRACKED
        address = checkout.site.address
        self.paths = {address, os.path.relpath(checkout.top / address), *ancestors(address)}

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
            ignored = self._ignored(before.entries.keys(), old_rules)
        else:
            ignored = {name for name in codes if codes[name] == IGNORED}
            ignored |= checkout.ignored_among(gone)
        private |= self._filtered(before, before.entries.keys() - ignored, old_rules)
        return private | dict.fromkeys(ignored, Privacy.IGNORED)

    def ignored_after(self, changes: Sequence[FileChange], names: Collection[str]) -> set[str]:
        """Return those of the files that Git ignores after the changes."""
        return self._ignored(names, _new_rules(changes))

    def filtered_after(
        self, changes: Sequence[FileChange], files: Tree, names: Collection[str]
    ) -> dict[str, StoredForm]:
        """Return those of the files of which a filter keeps values out of Git after the changes."""
        paths = self._paths(names)
        with self._filters(paths, _new_rules(changes)) as (filters, filtered):
            forms = filters.protecting(_contents(files, filtered))
        return {paths[file]: form for file, form in forms.items()}

    def filtered_values_file(self, name: str) -> StoredForm | None:
        """Return what Git would store of a values file, if a filter keeps values of it out."""
        file = self.file_from_folder(name)
        return Filters(self._checkout).protecting({file: file.read_bytes()}).get(file)

    def force_add_command(self, names: Iterable[str]) -> str:
        """Return the command that stages files although Git ignores them."""
        files = [Path(os.path.relpath(self._checkout.path_on_disk(name))) for name in names]
        git, paths = git_prefix_and_paths(files)
        return f"{git} add --force -- {shell_line(*map(Path, paths.values()))}"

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
        with self._filters(self._paths(names), {}) as (_, with_filter):
            filtered = {*with_filter.values()}
        filtered |= {name for name in private if private[name] is Privacy.FILTERED}
        names -= filtered
        files = [checkout.path_on_disk(name) for name in names & differing]
        values = list(values_files)
        hidden = {n for n, kind in self.values_files(values).items() if kind is not Privacy.EDITED}
        files += map(self.file_from_folder, set(values) - hidden)
        paths = [file.relative_to(checkout.top).as_posix() for file in files]
        blobs = checkout.read_blobs(f"{c}:{path}" for c in self._public_commits() for path in paths)
        stored = [blob.decode(errors="replace") for blob in blobs.values()]
        on_disk = KnownText.of_files(_states(checkout.files, names - differing))
        unfiltered = self._left_by_filters(Overlay(checkout.files, before), filtered)
        return on_disk + KnownText([*stored, *unfiltered])

    def parent_policies(self) -> KnownText:
        """Return what HEAD has of the policy files that the package inherits."""
        if not self.is_repository:
            return KnownText(())
        folders = (*ancestors(self._checkout.site.address), "")
        names = (f"HEAD:{path_in(folder, name)}" for folder in folders for name in POLICY_FILES)
        blobs = self._checkout.read_blobs(names)
        return KnownText(decode_lenient(blob) for blob in blobs.values() if b"customize" in blob)

    def anywhere_in_head(self, values: Collection[str]) -> set[str]:
        """Return those of the values that any file of HEAD has in plain text."""
        lines = {line.strip() for value in values for line in plain_lines(value)} - {""}
        if not (lines and self.is_repository):
            return set()
        # A partial clone would fetch each blob for a search of HEAD, so only the checked-out files
        # are searched there. The work tree has decrypted files too, so the blobs decide.
        checkout, patterns = self._checkout, os.fsencode("\n".join(lines))
        is_partial = checkout.search_output("config", "--get-regexp", _PARTIAL_CLONE_SETTINGS)
        scope = ("--", ":/") if is_partial else ("HEAD", "--", ":/")
        listing = checkout.search_output(*_FILES_WITH_TEXT, *scope, stdin=patterns)
        names = filter(None, os.fsdecode(listing).split("\0"))
        blobs = checkout.read_blobs(f"HEAD:{name}" if is_partial else name for name in names)
        in_head = KnownText(map(decode_lenient, blobs.values()), decodes=False)
        return {value for value in values if value in in_head}

    def _public_commits(self) -> list[str]:
        """A stash is none of them: it holds work that nobody has decided to commit."""
        assert self._checkout.repository
        message = self._checkout.repository[1] / "SQUASH_MSG"
        text = decode_lenient(message.read_bytes()) if message.is_file() else ""
        return [*_PUBLIC_COMMITS, *SQUASHED_COMMIT.findall(text)[:1]]

    def _left_by_filters(self, files: Tree, names: Collection[str]) -> Iterator[str]:
        contents = _contents(files, self._paths(names))
        for file, blob in committed_blobs(self._checkout, contents).items():
            yield StoredForm(file.name, contents[file], blob).plain_text

    def _filtered(self, files: Tree, names: Collection[str], rules: _Rules) -> dict[str, Privacy]:
        paths, checkout = self._paths(names), self._checkout
        changed = checkout.git_status_codes.keys() | checkout.edited_unnoticed
        with self._filters(paths, rules) as (filters, filtered):
            unchanged = {file for file, name in filtered.items() if name not in changed}
            privacy = filters.privacy(_contents(files, filtered), unchanged)
        return {paths[file]: kind for file, kind in privacy.items()}

    def _ignored(self, names: Collection[str], rules: _Rules) -> set[str]:
        if not (rules and self.is_repository):
            return self._checkout.ignored_among(names)
        paths = self._paths(names)
        with self._assumed_rules(paths, rules) as folder:
            ignored = _ignored_files(self._checkout, paths, f"--work-tree={folder}")
        return {paths[file] for file in ignored}

    @contextmanager
    def _filters(
        self, paths: Mapping[Path, str], rules: _Rules
    ) -> Iterator[tuple[Filters, dict[Path, str]]]:
        """Yield the filters under these rules, and those of the files that have one."""
        if rules and self.is_repository:
            with self._assumed_rules(paths, rules) as folder:
                filters = Filters(self._checkout, folder)
                yield filters, {file: paths[file] for file in filters.names(paths)}
        else:
            filters = Filters(self._checkout)
            may_have_filters = self._asks_for_filters or self._checkout.may_have_filters
            filtered = filters.names(paths) if may_have_filters else {}
            yield filters, {file: paths[file] for file in filtered}

    @contextmanager
    def _assumed_rules(self, files: Iterable[Path], rules: _Rules) -> Iterator[Path]:
        assumed = {self._checkout.path_on_disk(name): state for name, state in rules.items()}
        with work_tree_with_rules(self._checkout.top, files, assumed) as folder:
            yield folder

    def _paths(self, names: Iterable[str]) -> dict[Path, str]:
        return {self._checkout.path_on_disk(name): name for name in names}


def committed_text_of_package(root: Path) -> KnownText:
    """Return what Git has in plain text of the package on disk."""
    checkout = Checkout(root)
    if not package_folder(root).is_dir():  # `get` has not created it yet
        return KnownText(())
    return WorkTree(checkout).committed_text(checkout.files, {}, ())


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
    in_head = committed_blobs(checkout, tags)
    for file, tag in tags.items():
        committed, on_disk = in_head.get(file, b""), file.read_bytes()
        if is_decrypted(committed, on_disk):
            private[file] = Privacy.DECRYPTED
        elif tag == "S" or tag.islower():  # skip-worktree or assume-unchanged
            private[file] = Privacy.IGNORED
        elif plain_lines(decode_lenient(committed)) != plain_lines(decode_lenient(on_disk)):
            private[file] = Privacy.EDITED
    filters = Filters(checkout)
    private |= filters.privacy({file: file.read_bytes() for file in filters.names(inside)})
    return private | dict.fromkeys(_ignored_files(checkout, untracked), Privacy.IGNORED)


def committed_part(checkout: Checkout, file: Path, privacy: Privacy) -> bytes:
    """Return what HEAD has in plain text of a private file. That may be anywhere."""
    if privacy not in (Privacy.EDITED, Privacy.FILTERED):
        return b""
    blob = committed_blobs(checkout, [file]).get(file, b"")
    if privacy is Privacy.EDITED:
        return blob
    return StoredForm(file.name, file.read_bytes(), blob).plain_text.encode(errors="replace")


def is_decrypted(committed: bytes | None, on_disk: bytes) -> bool:
    """Return whether plain text has replaced a file that Git stores encrypted."""
    return is_ciphertext_file(committed or b"") and not is_ciphertext_file(on_disk)


def _states(tree: Tree, names: Iterable[str]) -> Iterator[FileState]:
    return filter(None, (read_file_state(tree, name) for name in sorted(names)))


def _contents(tree: Tree, paths: Mapping[Path, str]) -> dict[Path, bytes]:
    """Read the regular files among these. Git filters no link."""
    states = ((file, read_file_state(tree, name)) for file, name in paths.items())
    return {file: state.content for file, state in states if state and state.kind.is_file}


def _new_rules(changes: Iterable[FileChange]) -> _Rules:
    return {change.path: change.after for change in changes if is_rule_file(change.path)}


def _ignored_files(checkout: Checkout, files: Collection[Path], *options: str) -> list[Path]:
    if not files:
        return []
    command = (*options, "check-ignore", "-z", "--stdin")
    output = os.fsdecode(checkout.search_output(*command, stdin=path_list(checkout, files)))
    return [checkout.top / name for name in output.split("\0") if name]
