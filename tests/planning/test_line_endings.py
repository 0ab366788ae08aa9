"""Invariant: a new file is written as Git would check it out."""

from itertools import product

import pytest

from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.checkout import Checkout
from tests.support.command_fixtures import isolated_home
from tests.support.upstream_repo import Repo, git

__all__ = ["isolated_home"]

TEXT = ("", "text", "-text", "text=auto", "binary", "crlf", "-crlf", "crlf=input")
EOL = ("", "eol=lf", "eol=crlf")
CONTENTS = (b"a\nb\n", b"a\n\0", b"a\rb\n", b"a\x01\n", b"a" * 128 + b"\x01\n", b"a\n\x1a", b"")


def state(content):
    return None if content is None else FileState.whole(FileKind.FILE, content)


def written(root, files, before=None):
    changes = (FileChange(name, state(before), state(content)) for name, content in files.items())
    return {c.path: c.after.content for c in Checkout(root).with_line_endings(changes)}


@pytest.fixture
def repo(tmp_path, processes):
    repo = Repo(tmp_path / "team")
    git(repo.path, "config", "core.autocrlf", "true")
    return repo


@pytest.mark.parametrize(("autocrlf", "eol"), [*product(("false", "yes", "input"), ("lf", "crlf"))])
def test_new_files_are_as_git_checks_them_out(repo, autocrlf, eol):
    git(repo.path, "config", "core.autocrlf", autocrlf)
    git(repo.path, "config", "core.eol", eol)
    cases = list(enumerate(product(TEXT, EOL, CONTENTS)))
    files = {f"f{number}": content for number, (_, _, content) in cases}
    files[".gitattributes"] = "".join(f"f{n} {a} {b}\n" for n, (a, b, _) in cases).encode()
    root = repo.path / "app"
    ours = written(root, files)
    repo.commit({f"app/{name}": content for name, content in files.items()})
    repo.write({f"app/{name}": None for name in files})
    git(repo.path, "checkout", ".")
    assert ours == {name: (root / name).read_bytes() for name in files}


def test_ignored_and_filtered_files_keep_their_line_endings(repo):
    repo.commit({".gitignore": ".env\n", ".gitattributes": "secret filter=crypt\n"})
    files = dict.fromkeys((".env", "secret", "plain"), b"a\n")
    assert written(repo.path / "app", files) == files | {"plain": b"a\r\n"}


@pytest.mark.parametrize("end", [b"\n", b"\r\n"])
def test_a_file_that_is_generated_again_keeps_its_line_endings(repo, end):
    assert written(repo.path, {"base": b"new\n"}, before=b"old" + end) == {"base": b"new" + end}
