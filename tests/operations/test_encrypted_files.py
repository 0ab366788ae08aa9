"""A SOPS file is one question, and either answer can still be decrypted."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
import yaml

from tests.support.conda_programs import program
from tests.support.example import git
from tests.support.merging_user import Follower, try_git

SECRET = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n" + "".join(
    f"  {key}: old\n" for key in ("user", "host", "port", "token")
)
# An age key pair whose private key is 32 times 0x42. It protects nothing.
RECIPIENT = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj"
IDENTITY = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"


def sops(*words: str) -> str:
    command = [program("sops"), *words]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


@pytest.mark.parametrize(
    ("answer", "is_staged", "changed"), [("l", False, "token"), ("u", True, "user")]
)
def test_answer_takes_one_sides_entire_file(fork, monkeypatch, answer, is_staged, changed):
    monkeypatch.setenv("SOPS_AGE_KEY", IDENTITY)
    monkeypatch.setenv("SOPS_DISABLE_VERSION_CHECK", "1")
    fork.ok("git", "enable")
    Path("db.yaml").write_text(SECRET)
    sops("encrypt", "--in-place", f"--age={RECIPIENT}", "db.yaml")
    fork.edit({})
    for switch, key in ((["-qc", "other"], "user"), (["-q", "main"], "token")):
        git(fork.local, "switch", *switch)
        sops("set", "db.yaml", f'["stringData"]["{key}"]', '"new"')
        fork.edit({})
    assert try_git("merge", "other")[0]
    if is_staged:
        git(fork.local, "add", "-A")
    user = Follower(fork.run, monkeypatch, answer)
    git(fork.local, *user.resolve())
    (question,) = user.questions
    assert "SOPS encrypted this file" in question
    values = yaml.safe_load(sops("decrypt", "db.yaml"))["stringData"]
    assert [key for key, value in values.items() if value == "new"] == [changed]
