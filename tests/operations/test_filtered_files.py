"""If both branches changed a file that Git stores through a filter, `resolve` drops no side."""

import shutil
import subprocess
from pathlib import Path

import pytest

from tests.support.example import git
from tests.support.merging_user import Follower, try_git

FILE = "p/db.yaml"
SECRET = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n" + "".join(
    f"  {key}: old\n" for key in ("user", "host", "port", "token")
)
OURS = SECRET.replace("token: old", "token: our-new-value")
THEIRS = SECRET.replace("user: old", "user: their-new-value")
BOTH = OURS.replace("user: old", "user: their-new-value")
AS_ONE_LINE = "base64 | tr -d '\\n'; echo"
# Merges the plain text, and leaves it with markers, as the driver of transcrypt does.
MARKING_DRIVER = (
    "for f in %O %A %B; do base64 -d < $f > $f.plain; done;"
    " git merge-file -p %A.plain %O.plain %B.plain | base64 > %A;"
    " rm %O.plain %A.plain %B.plain; exit 1"
)


def use_git_crypt(fork):
    if not shutil.which("git-crypt"):
        pytest.skip("git-crypt is not installed: run `python -m tests.support.system_programs`")
    subprocess.run(["git-crypt", "init"], check=True, capture_output=True)
    Path(".gitattributes").write_text(f"{FILE} filter=git-crypt diff=git-crypt\n")


def use_filter(fork, clean, smudge, attributes=""):
    git(fork.local, "config", "filter.crypt.clean", clean)
    git(fork.local, "config", "filter.crypt.smudge", smudge)
    Path(".gitattributes").write_text(f"{FILE} filter=crypt {attributes}\n")


def use_salted_text(fork):
    """Like age, it never stores the same text in the same way."""
    use_filter(fork, "echo salt$$; base64", "tail -n +2 | base64 -d", "-merge")


def use_filter_that_loses_markers(fork):
    use_filter(fork, AS_ONE_LINE, "base64 -d 2> /dev/null || echo unreadable")


def use_crlf(fork):
    Path(".gitattributes").write_text(f"{FILE} text eol=crlf -merge\n")


def start_merge(fork, set_up, theirs=THEIRS):
    set_up(fork)
    fork.release({"db.yaml": SECRET}, "v1")
    fork.get("v1")
    fork.ok("git", "enable")
    fork.edit({})
    git(fork.local, "switch", "-qc", "other")
    fork.edit({"db.yaml": theirs})
    git(fork.local, "switch", "-qf", "main")
    fork.edit({"db.yaml": OURS})
    Path(FILE).unlink()
    git(fork.local, "checkout", "--", FILE)
    git(fork.local, "commit", "--allow-empty", "-qam", "stored again")
    status, output = try_git("merge", "other")
    assert status and try_git("ls-files", "--unmerged")[1], output


@pytest.mark.parametrize(("answer", "expected"), [("l", OURS), ("u", THEIRS)], ids=["l", "u"])
@pytest.mark.parametrize("set_up", [use_git_crypt, use_salted_text, use_filter_that_loses_markers])
@pytest.mark.matrix("answer", "set_up")
def test_untouched_file_is_a_question(fork, monkeypatch, set_up, answer, expected):
    start_merge(fork, set_up)
    user = Follower(fork.run, monkeypatch, answer)
    git(fork.local, *user.resolve())
    (question,) = user.questions
    assert "through a filter" in question
    assert "new-value" not in question
    assert fork.read("db.yaml") == expected
    assert git(fork.local, "cat-file", "--filters", f"HEAD:{FILE}").split() == expected.split()


def test_without_a_terminal_no_marked_blocks_are_promised(fork):
    start_merge(fork, use_git_crypt)
    done = fork.run("resolve")
    assert done.code == 2 and f"could not merge {FILE}" in done.err
    assert "repeat the other side's change" in done.err and "marked blocks" not in done.err


def test_other_line_endings_are_no_resolution(fork, monkeypatch):
    start_merge(fork, use_crlf)
    git(fork.local, *Follower(fork.run, monkeypatch).resolve())
    assert fork.read("db.yaml") == BOTH


def test_repair_without_questions_leaves_an_untouched_file_open(fork):
    start_merge(fork, use_git_crypt)
    fork.run("hook", "run", "pre-commit", "--fix")
    assert try_git("ls-files", "--unmerged")[1]


@pytest.mark.parametrize("set_up", [use_git_crypt, use_salted_text])
def test_file_that_was_merged_by_hand_is_staged_encrypted(fork, monkeypatch, set_up):
    start_merge(fork, set_up)
    Path(FILE).write_text(BOTH)
    user = Follower(fork.run, monkeypatch)
    git(fork.local, *user.resolve())
    assert user.questions == []
    assert git(fork.local, "cat-file", "--filters", f"HEAD:{FILE}").split() == BOTH.split()
    assert try_git("grep", "-q", "new-value", "HEAD")[0] == 1


def test_markers_in_the_plain_text_are_asked_about(fork, monkeypatch):
    def use_marking_driver(fork):
        use_filter(fork, "base64", "base64 -d", "merge=crypt")
        git(fork.local, "config", "merge.crypt.driver", MARKING_DRIVER)

    theirs = THEIRS.replace("token: old", "token: their-token")
    start_merge(fork, use_marking_driver, theirs)
    user = Follower(fork.run, monkeypatch)
    git(fork.local, *user.resolve())
    assert len(user.questions) == 1
    assert fork.read("db.yaml") == BOTH
    assert try_git("grep", "-q", "new-value", "HEAD")[0] == 1
