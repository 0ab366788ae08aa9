"""A repository that consumes packages: read like an upstream, but also pushed to.

Commits are created in its cache, on top of fetched commits, and pushed from there.
"""

import os
import re
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final, NamedTuple

from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import sanitize_lines, sanitize_program_output
from pkgupdate.upstream.failures import (
    classify_failure,
    may_be_concurrent_push,
    refuses_whole_push,
    unknown_failure_error,
)
from pkgupdate.upstream.gateway import GitFailure
from pkgupdate.upstream.refs import parse_all_refs
from pkgupdate.upstream.repository import Upstream
from pkgupdate.util.regex import regex

_DRAFT_REF: Final = "refs/pkgupdate/made"
_REFUSED: Final = regex(r"^ ! \[[^\]]*\] +(?:\S+ -> )?(\S+) \((.*)\)$", re.MULTILINE)
_REF_CONFLICT: Final = regex(
    r"cannot lock ref '([^']+)': (?:'([^']+)' exists; cannot create|cannot process '([^']+)')"
)
IN_THE_WAY: Final = " is in the way"
"""Ends the rejection reason for a directory/file conflict between refs, like `a` and `a/b`."""
_DATE: Final = regex(r"^committer .* (\d+) [-+]\d+$", re.MULTILINE)
_REMOTE_LINE: Final = regex(r"^remote: (.*\S)", re.MULTILINE)
"""A line of output from a server hook."""
_MAX_HOOK_LINES: Final = 8
_RETRIES: Final = 2
"""Retries after a concurrent push to the same refs."""
STALE: Final = "stale info"
"""Git's rejection reason for a ref that does not have the expected value."""
NOT_ASKED: Final = "no request: "
"""Starts the reason for a branch that was pushed, but whose push options had no effect."""
_OPTIONS_FAILED: Final = regex(r"Error encountered with push options .*': (.+?)(?: ={3}|$)")
"""GitLab's message for failed push options. It may span lines; the push itself succeeds."""
_ATOMIC_FAILURE: Final = "atomic "
"""Starts the reason for a ref rejected only because another ref of an atomic push failed."""


_ATTRIBUTES: Final = ".gitattributes"
_PORTABLE_CONFIG: Final = {"core.autocrlf": "false", "core.safecrlf": "false"}
"""Overrides settings that would make commits differ between machines."""


class FileEdit(NamedTuple):
    """A file of a commit. content: None deletes it. mode: as Git writes it, such as 100644."""

    path: str
    mode: str
    content: bytes | None


class CommitDraft(NamedTuple):
    """A commit to create. parent: an id, or `:N` for the N-th draft of the same call.

    author, committer: `NAME <ADDRESS> SECONDS ZONE`.
    """

    parent: str
    author: str
    committer: str
    message: str
    edits: Sequence[FileEdit]


class RefChange(NamedTuple):
    """A ref update to push.

    new: the commit; empty deletes the ref.
    old: the expected current value; empty if the ref must not exist, None to let the server decide.
    beside: another ref and its expected current value.
    """

    name: str
    new: str
    old: str | None = ""
    beside: tuple[str, str] | None = None


class Downstream(Upstream):
    """A repository that can be pushed to. Raises the same errors as `Upstream`."""

    def all_refs(self, patterns: Iterable[str]) -> tuple[str, Mapping[str, str]]:
        """Return the default branch and the refs matching the patterns, by full name."""
        return parse_all_refs(self._run_online(lambda: self._fetcher.list_refs(patterns)))

    def read_commit_message(self, commit: str) -> tuple[str, str]:
        """Return a commit's raw headers (tree, parents, author, committer) and message."""
        head, _, text = self._reader.read_one(commit).data.partition(b"\n\n")
        return head.decode("utf-8", "surrogateescape"), text.decode("utf-8", "surrogateescape")

    def commit_timestamp(self, commit: str) -> int:
        """Return the committer date as a Unix timestamp."""
        head, _ = self.read_commit_message(commit)
        found = _DATE.search(head)
        return int(found[1]) if found else 0

    def last_change(self, commit: str, path: str) -> tuple[str, int]:
        """Return the id and timestamp of the last first-parent commit that changed a file.

        Fetches the history.
        """
        self.cache_history([commit])
        args = ("log", "-1", "--first-parent", "--format=%H %ct")
        output = self._run_with_recovery(lambda: self.git.run(*args, commit, "--", path))
        changed, _, date = output.stdout.decode().partition(" ")
        return changed, int(date or 0)

    def commits_ahead_of_base(
        self, commits: Iterable[str], base: str
    ) -> list[tuple[str, str, str]]:
        """List the commits reachable from `commits` but not from `base`, fetching history.

        Each result is (id, the tip that reaches it, message).
        """
        wanted = list(dict.fromkeys(commits))
        if not wanted:
            return []
        self.cache_history([base, *wanted])
        args = ("log", "-z", "--no-color", "--no-show-signature", "--format=%H %S %B", "--stdin")
        listed = "".join(f"{commit}\n" for commit in wanted).encode()
        output = self._run_with_recovery(lambda: self.git.run(*args, f"^{base}", stdin=listed))
        entries = output.stdout.decode("utf-8", "replace").split("\0")
        return [(*entry.split(" ", 2),) for entry in entries if entry]  # type: ignore[misc]

    def was_squashed_or_rebased(self, tip: str, commit: str, path: str = "") -> bool:
        """Return whether `commit` was squashed or rebased onto the branch ending at `tip`.

        That is the case if, at some commit of the branch, all files that `commit` changed since the
        merge base have the same content as in `commit`. Both histories must be cached.
        path: compare only this file.
        """
        changed = {os.fsencode(path)} - {b""}
        if not changed and (base := self.merge_base(tip, commit)):
            changed = self._differing_paths(base, commit)
        if not changed:
            return False
        args = ("--literal-pathspecs", "log", "--first-parent", "--format=%H", "--stdin")
        listed = b"\n".join((f"{tip}\n^{commit}\n--".encode(), *changed, b""))
        since = (
            self._run_with_recovery(lambda: self.git.run(*args, stdin=listed))
            .stdout.decode()
            .split()
        )
        return any(changed.isdisjoint(self._differing_paths(taking, commit)) for taking in since)

    def change_same_files(self, tip: str, commit: str) -> bool:
        """Return whether two branches have both changed a file since their merge base."""
        if f"\nparent {tip}\n" in self.read_commit_message(commit)[0]:
            return False
        base = self.merge_base(tip, commit)
        return bool(base and self._differing_paths(base, tip) & self._differing_paths(base, commit))

    def check_attribute(self, commit: str, attribute: str, paths: Iterable[str]) -> str:
        """Run `git check-attr -z` in a commit whose `.gitattributes` files are cached."""
        listed = b"".join(os.fsencode(f"{path}\0") for path in paths)

        def check() -> bytes:
            with self._lock_cache():
                try:
                    self.git.run("read-tree", commit)
                    words = ("check-attr", "--cached", "-z", "--stdin", attribute)
                    return self.git.run(*words, stdin=listed).stdout
                finally:
                    (self._cache.path / "index").unlink(missing_ok=True)

        return os.fsdecode(self._run_with_recovery(check))

    def _differing_paths(self, one: str, other: str) -> set[bytes]:
        """Return the paths that differ between two commits."""
        args = ("diff-tree", "-r", "-z", "--name-only", "--no-renames", one, other)
        return {*self._run_with_recovery(lambda: self.git.run(*args)).stdout.split(b"\0")} - {b""}

    def normalize_line_endings(self, commit: str, edits: Sequence[FileEdit]) -> Sequence[FileEdit]:
        """Normalize the edits' line endings according to a commit's `.gitattributes`.

        Filters, such as that of Git LFS, are not run.
        """
        texts = {e.path: e.content for e in edits if e.content and _has_crlf(e)}
        if not texts or not any(Path(p).name == _ATTRIBUTES for p in self.tree(commit, "/")):
            return edits
        self.cache_commits([commit], "/")
        new = {e.path: e.content for e in edits if e.content and e.path.endswith(_ATTRIBUTES)}
        index = self._cache.path / "index"
        with TemporaryDirectory(prefix="pkgupdate-") as folder, self._lock_cache():
            for path, content in (texts | new).items():
                file = Path(folder, path)
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_bytes(content)
            (self._cache.path / "info").mkdir(exist_ok=True)
            (self._cache.path / "info" / "attributes").write_text("* -filter\n")
            try:
                self.git.run("read-tree", commit)
                add = ("update-index", "--add", "-z", "--stdin")
                paths = b"".join(os.fsencode(f"{path}\0") for path in texts)
                self.git.run(f"--work-tree={folder}", *add, config=_PORTABLE_CONFIG, stdin=paths)
                listing = self.git.run("ls-files", "--stage", "-z").stdout
            finally:
                index.unlink(missing_ok=True)
        heads = (os.fsdecode(line).partition("\t") for line in listing.split(b"\0"))
        stored = {path: head.split()[1] for head, _, path in heads if path in texts}
        return [
            edit._replace(content=self._reader.read_one(stored[edit.path]).data)
            if edit.path in stored
            else edit
            for edit in edits
        ]

    def make_commits(self, drafts: Sequence[CommitDraft]) -> list[str]:
        """Write commits into the cache with one Git process, and return their ids."""
        stream = b"feature done\n" + b"".join(
            _fast_import_stream(draft, number) for number, draft in enumerate(drafts, 1)
        )
        stream += b"".join(b"get-mark :%d\n" % number for number in range(1, len(drafts) + 1))
        with self._lock_cache():
            output = self.git.run(
                "fast-import",
                "--quiet",
                "--force",
                config={"fastimport.unpackLimit": "1"},
                stdin=stream + b"done\n",
            )
            made = output.stdout.decode().split()
            for commit in made:
                self._cache.mark_fetched(commit)
        return made

    def push(self, changes: Iterable[RefChange], options: Iterable[str] = ()) -> dict[str, str]:
        """Push ref updates atomically, with the given push options.

        Returns the rejected or stale refs, each with the reason and any hook output; the rest are
        pushed without them. If a hook rejects the entire push, each ref is retried separately. See
        also `NOT_ASKED`.
        """
        wanted, args = list(changes), list(options)
        refused = self._run_online(lambda: self._push_refs(wanted, args))
        declined = [c for c in wanted if refuses_whole_push(refused.get(c.name, ""))]
        if len(declined) > 1:
            for change in declined:
                del refused[change.name]
                refused |= self._run_online(partial(self._push_refs, [change], args))
        return refused

    def _push_refs(self, changes: list[RefChange], options: list[str]) -> dict[str, str]:
        refused: dict[str, str] = {}
        tries = _RETRIES
        while changes:
            try:
                beside = dict(change.beside for change in changes if change.beside)
                old = {change.name: change.old for change in changes if change.old is not None}
                specs = [f"{change.new}:{change.name}" for change in changes]
                specs += [f"{commit}:{name}" for name, commit in beside.items()]  # nothing changes
                answer = self._fetcher.push(specs, old | beside, options)
                if options and (why := self._push_option_failure_reason(answer)):
                    refused |= dict.fromkeys((change.name for change in changes), why)
                break
            except GitFailure as failure:
                if "does not support push options" in failure.stderr:
                    raise UpstreamError(
                        "push-refused",
                        f"the server of {self.repo} does not support push options",
                        hint="`refsFor` and `pushOptions` need them; use `command` to open pull "
                        "requests",
                    ) from failure
                found = self._refusal_reasons(changes, failure)
                is_blocked = any(why.endswith(IN_THE_WAY) for why in found.values())
                if tries and not is_blocked and may_be_concurrent_push(failure):
                    tries -= 1
                    continue  # on the retry, Git reports which refs are stale
                if not found:
                    error = classify_failure(failure, self._remote) or unknown_failure_error(
                        failure, self._remote
                    )
                    raise error from failure
                refused |= found
                changes = [change for change in changes if change.name not in found]
        return refused

    def _push_option_failure_reason(self, answer: str) -> str:
        lines = _REMOTE_LINE.findall(sanitize_program_output(answer, self._remote.secrets))
        found = _OPTIONS_FAILED.search(" ".join(line.strip() for line in lines))
        return f"{NOT_ASKED}{found[1]}" if found else ""

    def _refusal_reasons(self, changes: Iterable[RefChange], failure: GitFailure) -> dict[str, str]:
        text = sanitize_lines(failure.stderr, self._remote.secrets)
        reasons = dict(_REFUSED.findall(text))
        for name, existing, beside in _REF_CONFLICT.findall(text):
            below = [c.name for c in changes if existing and c.name.startswith(f"{existing}/")]
            reasons |= dict.fromkeys((name, *below), f"{existing or beside}{IN_THE_WAY}")
        hook_output = "\n".join(
            ["", *_REMOTE_LINE.findall(sanitize_program_output(text))[-_MAX_HOOK_LINES:]]
        ).rstrip()
        return {
            change.name: f"{why}{hook_output if why.endswith('hook declined') else ''}"
            for change in changes
            for name, why in reasons.items()
            if not why.startswith(_ATOMIC_FAILURE)
            and any(f"/{n}".endswith(f"/{name}") for n in (change.name, *(change.beside or ())[:1]))
        }


def _has_crlf(edit: FileEdit) -> bool:
    text = edit.content or b""
    return b"\r\n" in text and b"\0" not in text and edit.mode != "120000"


def _fast_import_stream(draft: CommitDraft, number: int) -> bytes:
    """Serialize a commit for `git fast-import`."""
    message = draft.message.encode("utf-8", "surrogateescape")
    head = (
        f"commit {_DRAFT_REF}\nmark :{number}\nauthor {draft.author}\ncommitter {draft.committer}\n"
    )
    parts = [
        head.encode(),
        b"data %d\n" % len(message),
        message,
        f"\nfrom {draft.parent}\n".encode(),
    ]
    for path, mode, content in draft.edits:
        name = _quote_path(os.fsencode(path))
        if content is None:
            parts.append(b"D " + name + b"\n")
        else:
            parts += [b"M " + mode.encode() + b" inline " + name, b"\ndata %d\n" % len(content)]
            parts += [content, b"\n"]
    return b"".join(parts)


def _quote_path(path: bytes) -> bytes:
    if b"\n" not in path and not path.startswith(b'"'):
        return path
    for char, escape in ((b"\\", b"\\\\"), (b'"', b'\\"'), (b"\n", b"\\n")):
        path = path.replace(char, escape)
    return b'"' + path + b'"'
