"""`resolve` and the hooks change Git's result only if they know what Git merged."""

from pathlib import Path

import pytest

from tests.support.example import git
from tests.support.forks import config_map
from tests.support.merging_user import Follower, try_git

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
WEB, DB = config_map("web", k=1), config_map("db", other=2)


@pytest.fixture
def user(fork, monkeypatch):
    fork.ok("git", "enable")
    return Follower(fork.run, monkeypatch)


def commit(fork, subject, files):
    fork.edit(files)
    git(fork.local, "commit", "-q", "--amend", "--allow-empty", "-m", subject)


def diverge(fork, base, theirs, ours):
    commit(fork, "base", {"Kptfile": KPTFILE, **base})
    git(fork.local, "switch", "-qc", "other")
    commit(fork, "theirs", theirs)
    git(fork.local, "switch", "-q", "main")
    commit(fork, "ours", ours)


def delete_what_they_move(fork):
    diverge(
        fork, {"all.yaml": f"{WEB}---\n{DB}"}, {"all.yaml": WEB, "db.yaml": DB}, {"all.yaml": WEB}
    )
    commit(fork, "later", {"notes.txt": "text\n"})


@pytest.mark.parametrize("backend", ["--merge", "--apply"])
def test_dropped_deletion_causes_no_finding_and_no_question(fork, user, backend):
    delete_what_they_move(fork)
    status, output = try_git("rebase", backend, "--onto", "other", "main^")
    assert not status and "pkgupdate" not in output
    assert user.resolve() == [] and not user.questions and fork.read("db.yaml") == DB


@pytest.mark.parametrize(("answer", "is_kept"), [("l", False), ("u", True)])
def test_deletion_that_became_empty_is_asked_about_once(fork, user, answer, is_kept):
    delete_what_they_move(fork)
    user.answer = answer
    user.git("rebase", "other")
    user.resolve()
    assert len(user.questions) == 1 and Path("p/db.yaml").exists() == is_kept


def test_skipped_deletion_causes_no_finding(fork, user):
    base = {"all.yaml": f"{WEB}---\n{DB}", "z.txt": "0\n"}
    theirs = {"all.yaml": WEB, "db.yaml": DB, "z.txt": "1\n"}
    diverge(fork, base, theirs, {"all.yaml": WEB, "z.txt": "2\n"})
    commit(fork, "later", {"notes.txt": "text\n"})
    try_git("rebase", "other")
    assert "pkgupdate" not in try_git("rebase", "--skip")[1]
    assert user.resolve() == [] and not user.questions


@pytest.mark.parametrize("earlier", [[], ["cherry-pick", "notes"]], ids=["plain", "stale result"])
def test_strategy_ours_loses_no_function(fork, user, earlier):
    def with_function(name):
        return {"Kptfile": f"{KPTFILE}pipeline:\n  mutators:\n  - image: example.org/{name}:v1\n"}

    diverge(fork, {}, with_function("theirs"), with_function("ours"))
    git(fork.local, "switch", "-qc", "notes", "main^")
    commit(fork, "notes", {"notes.txt": "text\n"})
    git(fork.local, "switch", "-q", "main")
    if earlier:
        git(fork.local, *earlier)
    status, output = try_git("merge", "-s", "ours", "other")
    assert not status, output


def test_copies_without_a_known_base_are_not_combined_silently(fork, user):
    base = {"all.yaml": f"{WEB}---\n{config_map(a=0, old=0)}"}
    theirs = {"all.yaml": WEB, "x.yaml": config_map(a=0)}
    diverge(fork, base, theirs, {"all.yaml": WEB, "y.yaml": config_map(a=0, old=0)})
    git(fork.local, "cherry-pick", "-n", "other")
    user.resolve()
    assert len(user.questions) == 1 and "old: 0" in user.questions[0]


def two_updates(fork):
    """`other` has v3 and `main` has v2, which added a file that v3 withdrew."""
    for number in (1, 2, 3):
        only_in_2 = {"new.yaml": DB if number == 2 else None} if number > 1 else {}
        fork.release({"a.yaml": config_map(image=number), **only_in_2}, f"v{number}.0.0")
    fork.get("v1.0.0")
    for switch, ref in ((["-qc", "other"], "v3.0.0"), (["-q", "main"], "v2.0.0")):
        git(fork.local, "switch", *switch)
        fork.ok("update", f"p@{ref}", "--commit")


@pytest.mark.parametrize("mover", ["main", "other"])
@pytest.mark.parametrize("options", [[], ["-Xno-renames"]], ids=["renames", "no renames"])
def test_two_updates_in_a_moved_folder(fork, user, mover, options):
    two_updates(fork)
    git(fork.local, "switch", "-q", mover)
    git(fork.local, "mv", "p", "moved")
    git(fork.local, "commit", "-qm", "move")
    git(fork.local, "switch", "-q", "main")
    user.git("merge", *options, "other")
    assert git(fork.local, "ls-files", "p", "moved") == "moved/Kptfile\nmoved/a.yaml\n"
    assert "image: 3" in Path("moved/a.yaml").read_text() and not user.questions
    fork.ok("check")


def test_check_finds_a_committed_mixture_in_a_moved_folder(fork):
    two_updates(fork)
    git(fork.local, "mv", "p", "moved")
    git(fork.local, "commit", "-qm", "move")
    try_git("merge", "other")
    Path("moved/a.yaml").write_text(git(fork.local, "show", "main:moved/a.yaml"))
    Path("moved/Kptfile").write_text(git(fork.local, "show", "other:p/Kptfile"))
    git(fork.local, "commit", "-qam", "merge")
    assert "merge-leftover" in fork.run("check").out


def test_revert_of_a_merge_is_confirmed_by_its_result(fork, user):
    two_updates(fork)
    git(fork.local, "switch", "-qc", "release", "main^")
    commit(fork, "notes", {"notes.txt": "text\n"})
    git(fork.local, "merge", "--no-edit", "main")
    fork.ok("update", "p@v3.0.0", "--commit")
    user.git("revert", "--no-edit", "-m", "1", "HEAD^")
    assert "image: 3" in fork.read("a.yaml") and not user.questions


@pytest.mark.parametrize("disputed", ["p/own.txt", "elsewhere.txt"])
def test_two_merge_bases_matter_only_for_a_package_in_which_they_differ(fork, user, disputed):
    two_updates(fork)
    for branch in ("left", "right"):
        git(fork.local, "switch", "-qc", branch, "main^")
        Path(disputed).write_text(branch)
        commit(fork, branch, {})
    for branch in ("other", "main"):
        git(fork.local, "switch", "-q", branch)
        for merged in ("left", "right"):
            git(fork.local, "merge", "-s", "ours", "--no-edit", merged)
    try_git("merge", "other")
    user.answer = "u"
    output = try_git(*user.resolve())[1]
    is_disputed = disputed.startswith("p/")
    assert (bool(user.questions), "unchecked-merge" in output) == (is_disputed, is_disputed)


@pytest.mark.parametrize(("answer", "name"), [("l", "ours.yaml"), ("u", "theirs.yaml")])
def test_two_renames_are_one_question(fork, user, answer, name):
    def text(first, last):
        return config_map(first=first, **dict.fromkeys("abcdefgh", "same"), last=last)

    theirs, ours = {"theirs.yaml": text(1, 0)}, {"ours.yaml": text(0, 2)}
    diverge(fork, {"a.yaml": text(0, 0)}, {"a.yaml": None, **theirs}, {"a.yaml": None, **ours})
    user.answer = answer
    user.git("merge", "other")
    [question] = user.questions
    assert "p/ours.yaml" in question and "p/theirs.yaml" in question
    assert git(fork.local, "ls-files", "p/*.yaml") == f"p/{name}\n" and fork.read(name) == text(
        1, 2
    )


def test_draft_is_stashed_as_advised_and_stays_out_of_the_repair(fork, user):
    diverge(fork, {}, {"a.yaml": config_map(a=1)}, {"b.yaml": config_map(b=1)})
    draft = "# draft\n"
    try_git("rebase", "other")
    Path("p/a.yaml").write_text(draft + fork.read("a.yaml"))
    refused = fork.run("resolve")
    assert refused.code == 3 and "run `git stash`" in refused.err
    git(fork.local, "stash")
    git(fork.local, *user.resolve(), "-m", "repair")
    git(fork.local, "stash", "pop")
    assert git(fork.local, "show", "HEAD:p/a.yaml") == config_map(a=1, b=1)
    assert fork.read("a.yaml") == draft + config_map(a=1, b=1)


@pytest.mark.parametrize("drafted", ["b.yaml", "c.yaml"])
def test_draft_that_is_applied_after_a_clean_pick_stays_out_of_the_repair(fork, user, drafted):
    ours = {"b.yaml": config_map(b=1), "c.yaml": config_map("other", c=1)}
    diverge(fork, {}, {"a.yaml": config_map(a=1)}, ours)
    draft = "# draft\n"
    Path("p", drafted).write_text(draft + fork.read(drafted))
    git(fork.local, "stash")
    assert "pkgupdate resolve" in try_git("cherry-pick", "other")[1]
    git(fork.local, "stash", "pop")
    fork.run("resolve")
    assert git(fork.local, "status", "-s") == f" M p/{drafted}\n"
    git(fork.local, "stash")
    git(fork.local, *user.resolve(), "-m", "repair")
    git(fork.local, "stash", "pop")
    assert git(fork.local, "show", "HEAD:p/b.yaml") == config_map(b=1, a=1)
    assert fork.read(drafted).startswith(draft)


def test_staged_work_is_not_taken_for_a_repair(fork, user):
    diverge(fork, {}, {"a.yaml": WEB}, {"b.yaml": DB})
    git(fork.local, "rebase", "other")
    Path("draft.txt").touch()
    git(fork.local, "add", "draft.txt")
    assert user.resolve() == []


def test_answer_about_a_deleted_file_overwrites_no_draft(fork, user):
    diverge(fork, {"a.yaml": WEB}, {"a.yaml": None}, {"a.yaml": config_map("web", k=2)})
    Path("p/a.yaml").write_text(config_map("web", k="draft"))
    try_git("merge", "other")
    assert "uncommitted-work" in fork.run("resolve").err and "draft" in fork.read("a.yaml")
