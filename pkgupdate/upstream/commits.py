"""Query upstream commits and verify their signatures."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from pkgupdate.errors import UpstreamError
from pkgupdate.secrets.printable import printable, redact, sanitize_program_output
from pkgupdate.upstream.gateway import Gateway, GitFailure
from pkgupdate.upstream.objects import ObjectReader
from pkgupdate.util.lines import plain_lines

FORMAT: Final = "%H%x00%an%x00%ae%x00%aI%x00%B"
"""The `git log -z` format that `parse_commit` parses."""


class Commit(NamedTuple):
    """One commit. Author and message come from upstream: never print them unescaped.

    Credentials in the message are redacted.

    date: author date, ISO 8601 with offset.
    """

    commit: str
    author: str
    email: str
    date: str
    subject: str
    body: str


def log(
    gateway: Gateway, old: str, new: str, *paths: str, first_parents: bool = False
) -> list[Commit]:
    """Return the commits of `old..new` that touch one of the paths, newest first.

    first_parents: as `git log --first-parent`.
    The history of both commits must be cached. Raises GitFailure.
    """
    order = "--first-parent" if first_parents else "--topo-order"
    return _read_commits(
        gateway, order, f"{old}..{new}", "--", *(p.strip("/") or "." for p in paths)
    )


def commits_by_id(gateway: Gateway, ids: Sequence[str]) -> list[Commit]:
    """Return these commits, in their order. Raises GitFailure."""
    return _read_commits(gateway, "--no-walk=unsorted", *ids) if ids else []


def parents(gateway: Gateway, ids: Sequence[str]) -> dict[str, list[str]]:
    """Return the parents of each non-root commit. Raises GitFailure."""
    listing = gateway.run("rev-list", "--no-walk=unsorted", "--parents", *ids).stdout.decode()
    lines = (line.split(" ") for line in plain_lines(listing))
    return {commit: above for commit, *above in lines if above}


def file_versions(gateway: Gateway, commit: str, path: str) -> dict[str, str]:
    """Map each past blob id of a file to the commit that introduced it, newest first.

    The history of `commit` must be cached. Raises GitFailure.
    """
    options = ("--format=%H", "--raw", "--no-abbrev", "--no-renames", "--no-show-signature")
    changes = gateway.run("--literal-pathspecs", "log", *options, commit, "--", path).stdout
    found: dict[str, str] = {}
    for line in plain_lines(changes.decode(errors="replace")):
        if line.startswith(":"):
            found.setdefault(line.split(" ")[3], commit)
        elif line:
            commit = line
    return found


def merge_base(gateway: Gateway, one: str, other: str) -> str:
    """Return the best common ancestor; empty if there is none. Raises GitFailure."""
    try:
        return gateway.run("merge-base", one, other).stdout.decode().partition("\n")[0]
    except GitFailure as failure:
        if failure.status != 1:
            raise
        return ""


def independent_commits(gateway: Gateway, ids: Sequence[str]) -> list[str]:
    """Return the commits that are not ancestors of the others. Raises GitFailure."""
    return gateway.run("merge-base", "--independent", *ids).stdout.decode().split() if ids else []


def _read_commits(gateway: Gateway, *which: str) -> list[Commit]:
    output = gateway.run(
        "--literal-pathspecs",
        "log",
        "-z",
        "--no-color",
        "--no-show-signature",
        "--encoding=UTF-8",
        f"--format={FORMAT}",
        *which,
    )
    fields = output.stdout.decode("utf-8", "replace").split("\0")
    return [parse_commit(fields[start : start + 5]) for start in range(0, len(fields) - 4, 5)]


def parse_commit(fields: Sequence[str]) -> Commit:
    """Parse the fields printed with `FORMAT`."""
    commit, author, email, date, message = fields
    first, _, body = redact(message).strip().partition("\n\n")
    subject = " ".join(line.strip() for line in first.split("\n"))  # like `git log --format=%s`
    return Commit(commit, author, email, date, subject, body.strip())


_HINT = "Git uses your trusted GPG or SSH keys (git config gpg.format, allowedSignersFile)"


def verify_signature(
    gateway: Gateway, reader: ObjectReader, commit: str, tag: str, tag_object: str
) -> None:
    """Verify an annotated tag that points to `commit`, else the commit itself.

    A signature is valid only for the requested tag name: a server could answer for `v2` with
    the signed tag object of `v1`.

    Raises UpstreamError `signature-missing` and `signature-bad`.
    """
    if tag_object:
        data = reader.read_one(tag_object).data
        headers = inner = _tag_headers(data)
        while inner["type"] == "tag":  # a tag of a tag
            inner = _tag_headers(reader.read_one(inner["object"]).data)
        name = headers["tag"]
        if (name, inner["object"]) != (tag, commit):
            raise UpstreamError(
                "signature-bad",
                f"the tag object of '{printable(tag)}' is named '{printable(name)}'",
                why="a signed tag was published under a different name",
            )
        if b"-----BEGIN " in data:
            _verify_signature(gateway, "verify-tag", tag_object, f"tag '{printable(tag)}'")
            return
    data = reader.read_one(commit).data
    if b"\ngpgsig" not in data.partition(b"\n\n")[0]:
        signed = f"commit {commit[:12]}"
        what = f"neither tag '{printable(tag)}' nor {signed}" if tag else signed
        verb = "has a" if tag else "has no"
        raise UpstreamError("signature-missing", f"{what} {verb} signature", hint=_HINT)
    _verify_signature(gateway, "verify-commit", commit, f"commit {commit[:12]}")


def _tag_headers(tag_object: bytes) -> dict[str, str]:
    lines = tag_object.partition(b"\n\n")[0].decode("utf-8", "replace").split("\n")
    found = dict(line.split(" ", 1) for line in lines if " " in line)
    return {"object": "", "type": "", "tag": ""} | found


def _verify_signature(gateway: Gateway, command: str, oid: str, what: str) -> None:
    try:
        gateway.run_with_user_config(command, oid)
    except GitFailure as failure:
        raise UpstreamError(
            "signature-bad",
            f"the signature of {what} is not trusted",
            why=sanitize_program_output(failure.stderr, shows_object_ids=True),
            hint=_HINT,
        ) from failure
