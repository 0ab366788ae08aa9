"""Find out which values a Git filter keeps out of Git. Only what Git stores decides that.

the filter                       Git stores `password: hunter2` as    the value is
encrypts, under any name         ciphertext                           kept out
encodes                          cGFzc3dvcmQ6IGh1bnRlcjI=             kept out
redacts                          password: REDACTED                   kept out
formats                          password: "hunter2"                  in Git
is not set up in this clone      password: hunter2                    in Git
is Git LFS                       a pointer to the plain text          in Git

>>> form = StoredForm("a.yaml", b"user: app\\nkey: hunter2\\n", b"user: 'app'\\nkey: none\\n")
>>> form.has("app"), form.has("hunter2"), form.hides_values
(True, False, True)
"""

import os
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property
from pathlib import Path
from typing import Final

from pkgupdate.document.encoding import decode, decode_lenient
from pkgupdate.package.model.file_types import is_lfs_pointer
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.checkout import Checkout
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.secrets.locked import has_cipher_header
from pkgupdate.sources.fragments import Fragment, find_fragments
from pkgupdate.sources.known_text import MIN_DISTINCTIVE, WORD, KnownText
from pkgupdate.sources.private_text import Privacy

_PLAIN: Final = ("unspecified", "unset", "set", "lfs")
"""Values of the attribute `filter`. The clean filter of Git LFS would store the content."""


class StoredForm:
    """The content of a file, and the blob that Git stores for it."""

    def __init__(self, name: str, content: bytes, stored: bytes) -> None:
        self._name, self._content = name, content
        self._stored = content if is_lfs_pointer(stored) else stored
        # An encoding hides a value as well as a cipher does, from `git grep` and from a scanner.
        self._literal = KnownText([decode(self._stored) or ""], decodes=False)

    def has(self, text: str) -> bool:
        """Return whether Git has a text of the file, even if the filter folds or quotes it."""
        words = WORD.findall(text)
        is_distinctive = any(len(word) >= MIN_DISTINCTIVE for word in words)
        return text in self._literal or (is_distinctive and self._literal.words >= set(words))

    @cached_property
    def hides_values(self) -> bool:
        """Whether Git lacks any value of the file."""
        if self._stored == self._content:
            return False
        return not all(self.has(fragment.text) for fragment in self._rewritten_fragments())

    @cached_property
    def plain_text(self) -> str:
        """The lines and values of the file that Git has."""
        if not self._literal.words:  # this spares the parse of each encrypted file
            return ""
        lines = KnownText([decode_lenient(self._content)]).lines & self._literal.lines
        values = (f.text for f in self._rewritten_fragments() if self.has(f.text))
        return "\n".join([*sorted(lines), *values])

    def _rewritten_fragments(self) -> Iterator[Fragment]:
        state = FileState.whole(FileKind.FILE, self._content)
        return find_fragments(self._name, state, self._literal.lines)


class Filters:
    """The filters of a repository. Files are given by their absolute paths.

    rules: a folder with the `.gitattributes` files to assume, in place of the work tree's.
    """

    def __init__(self, checkout: Checkout, rules: Path | None = None) -> None:
        self._checkout, self._rules = checkout, rules
        self._set_up: dict[str, bool] = {}

    def names(self, files: Collection[Path]) -> dict[Path, str]:
        """Return the name of the filter of each file that has one."""
        if not files:
            return {}
        options = [f"--work-tree={self._rules}"] if self._rules else []
        command = (*options, "check-attr", "-z", "--stdin", "filter")
        output = self._checkout.search_output(*command, stdin=path_list(self._checkout, files))
        fields = os.fsdecode(output).split("\0")
        named = zip(fields[::3], fields[2::3], strict=False)
        return {self._checkout.top / path: name for path, name in named if name not in _PLAIN}

    def privacy(
        self, contents: Mapping[Path, bytes], unchanged: Collection[Path] = ()
    ) -> dict[Path, Privacy]:
        """Return those of the files that have values which their stored blobs lack.

        contents: files with a filter. unchanged: those for which HEAD's blob saves running it.
        """
        names, in_head = self.names(contents), committed_blobs(self._checkout, contents)
        private, unknown = {}, {}
        for file, name in names.items():
            content, blob = contents[file], in_head.get(file)
            if self._is_set_up(name) and (blob is None or file not in unchanged):
                unknown[file] = content
            elif blob is None or is_ciphertext_file(content):
                continue
            elif StoredForm(file.name, content, blob).hides_values:
                private[file] = Privacy.FILTERED if self._is_set_up(name) else Privacy.DECRYPTED
        for file, form in self._ask_clean_filters(unknown, names):
            if form is None or form.hides_values:
                private[file] = Privacy.FILTERED
        return private

    def protecting(self, contents: Mapping[Path, bytes]) -> dict[Path, StoredForm]:
        """Return what `git add` would store of each file, if that lacks any of its values."""
        names = self.names(contents)
        active = {file: contents[file] for file, name in names.items() if self._is_set_up(name)}
        forms = self._ask_clean_filters(active, names)
        return {file: form for file, form in forms if form and form.hides_values}

    def _ask_clean_filters(
        self, contents: Mapping[Path, bytes], names: Mapping[Path, str]
    ) -> Iterator[tuple[Path, StoredForm | None]]:
        """Yield None for a file whose filter fails."""
        # A filter may need files of the real work tree, such as its script or `.sops.yaml`.
        present = Filters(self._checkout).names(contents) if self._rules else names
        for file, content in contents.items():
            work_tree = None if present.get(file) == names[file] else self._rules
            stored = self._checkout.content_to_store(file, content, work_tree)
            yield file, None if stored is None else StoredForm(file.name, content, stored)

    def _is_set_up(self, name: str) -> bool:
        """Git skips a filter that the clone has not set up, as in a locked or fresh one."""
        if name not in self._set_up:
            keys = (f"filter.{name}.{key}" for key in ("clean", "process"))
            commands = (self._checkout.search_output("config", "--get", key) for key in keys)
            self._set_up[name] = any(map(bytes.strip, commands))
        return self._set_up[name]


def committed_blobs(checkout: Checkout, files: Iterable[Path]) -> dict[Path, bytes]:
    """Return the files that HEAD has, as it stores them."""
    paths = {file.relative_to(checkout.top).as_posix(): file for file in files}
    blobs = checkout.read_blobs(f"HEAD:{path}" for path in paths)
    return {paths[name.removeprefix("HEAD:")]: blob for name, blob in blobs.items()}


def is_ciphertext_file(content: bytes) -> bool:
    """Return whether SOPS or a Git filter's program wrote a file."""
    return has_cipher_header(content) or is_encrypted(decode_lenient(content))


def path_list(checkout: Checkout, files: Iterable[Path]) -> bytes:
    """Return the input of a Git command with `-z --stdin`."""
    return b"".join(os.fsencode(f"./{file.relative_to(checkout.top)}\0") for file in files)
