"""After both branches update a text, it is the later version with their edits, and no line more.

The lines repeat, as `fi` does in a script, so that two diffs can align them differently.
"""

from pathlib import Path
from random import Random

import pytest

from tests.support.example import git
from tests.support.merging_user import Follower, try_git
from tests.support.seeds import seeds

HEAD = "#!/bin/sh\nlevel=info\none\ntwo\nthree\n"


def versions_of(seed):
    random = Random(seed)
    lines = random.choices("abcde", k=20)
    for _ in range(3):
        yield HEAD + "".join(f"{line}\n" for line in lines)
        for _ in range(8):
            start = random.randrange(len(lines) + 1)
            new = random.choices("abcde", k=random.randrange(3))
            lines[start : start + random.randrange(2)] = new


@pytest.mark.parametrize("route", ["merge", "stash"])
@pytest.mark.parametrize("seed", seeds(9, default=2))
def test_the_result_is_the_later_version(fork, monkeypatch, seed, route):
    editor = ("nobody", "other", "main")[seed % 3]
    versions = [*versions_of(seed)]
    for number, text in enumerate(versions, 1):
        fork.release({"run.sh": text}, f"v{number}.0.0")
    fork.ok("git", "enable")
    fork.get("v1.0.0")
    git(fork.local, "branch", "other")
    for branch, ref in (("other", "v3.0.0"), ("main", "v2.0.0")):
        git(fork.local, "switch", "-q", branch)
        fork.ok("update", f"p@{ref}")
        if branch == editor:
            Path("p/run.sh").write_text(fork.read("run.sh").replace("info", "debug"))
        if (branch, route) == ("main", "stash"):
            git(fork.local, "stash")
        else:
            fork.edit({})
    try_git("merge", "other")
    if route == "stash":
        try_git("stash", "pop")

    user = Follower(fork.run, monkeypatch)
    user.resolve()

    level = "info" if editor == "nobody" else "debug"
    assert fork.read("run.sh") == versions[2].replace("info", level)
    assert not user.questions
    fork.ok("check")


@pytest.mark.parametrize("is_staged_first", [True, False])
def test_an_edit_that_is_staged_beside_a_stash_stays(fork, monkeypatch, is_staged_first):
    def script(version):
        return f"{HEAD}version={version}\nfour\nfive\nsix\nsize=small\n"

    def edit(old, new):
        Path("p/run.sh").write_text(fork.read("run.sh").replace(old, new))
        git(fork.local, "add", "p/run.sh")

    for number, version in enumerate(("old", "new", "new"), 1):
        fork.release({"run.sh": script(version), "VERSION": f"{number}\n"}, f"v{number}.0.0")
    fork.ok("git", "enable")
    fork.get("v1.0.0")
    fork.ok("update", "p@v2.0.0")
    edit("info", "debug")
    git(fork.local, "stash")
    fork.ok("update", "p@v3.0.0", "--commit")
    if is_staged_first:
        edit("small", "large")
    try_git("stash", "pop")
    if not is_staged_first:
        edit("small", "large")

    Follower(fork.run, monkeypatch).resolve()

    assert fork.read("run.sh") == script("new").replace("info", "debug").replace("small", "large")
    assert fork.read("VERSION") == "3\n"
