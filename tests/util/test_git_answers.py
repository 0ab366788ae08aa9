"""Git gets each question once in a command, and no answer outlives a change."""

import os
import subprocess

import pytest

from pkgupdate.git.repository.commit import check_commit
from pkgupdate.git.repository.process import Git
from pkgupdate.util.git_answers import remembering_answers


def shell(script, folder):
    subprocess.run(["sh", "-ec", script], cwd=folder, check=True, capture_output=True)


@pytest.fixture
def top(tmp_path_factory, monkeypatch, processes):
    home = tmp_path_factory.mktemp("home")
    (home / "config").write_text("[user]\nname = Team\nemail = team@example.org\n")
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", str(home / "config"))
    shell(f"git init -b main team; cd team; mkdir app; touch app/a; git add .; {COMMIT}", home)
    return home / "team"


@pytest.fixture
def started(monkeypatch):
    commands, run = [], subprocess.Popen

    def record(words, **options):
        if words[0] == "git":
            commands.append(words[1])
        return run(words, **options)

    monkeypatch.setattr(subprocess, "Popen", record)
    return commands


COMMIT = "git commit --allow-empty -m next"
HEAD, PICKED = "rev-parse HEAD", "rev-parse -q --verify CHERRY_PICK_HEAD"
TOP, SETTING, INDEX = "rev-parse --show-toplevel", "config a.b", "ls-files -s --full-name :/"
WORK_TREE = "rm -r app; git worktree add app"

# What happens first, the question, and what changes its answer.
CHANGES = {
    "a commit": ("", HEAD, COMMIT),
    "a packed branch": ("git pack-refs --all", HEAD, f"{COMMIT}; git pack-refs --all"),
    "a detached commit": ("git checkout --detach", HEAD, COMMIT),
    "a branch that is an alias": (
        "git symbolic-ref refs/heads/b refs/heads/main; git symbolic-ref HEAD refs/heads/b",
        HEAD,
        COMMIT,
    ),
    "a commit in a linked work tree": (WORK_TREE, HEAD, f"cd app; {COMMIT}"),
    "a setting of a linked work tree": (WORK_TREE, SETTING, "git config a.b 1"),
    "a cherry-pick starts": ("", PICKED, "git update-ref CHERRY_PICK_HEAD HEAD"),
    "a tag of that name": ("", PICKED, "git tag CHERRY_PICK_HEAD"),
    "a setting of the same size": ("git config a.b 1", SETTING, "git config a.b 2"),
    "the user's setting": ("", SETTING, "git config -f ../config a.b 1"),
    "an included file": ("git config Include.path more", SETTING, "git config -f .git/more a.b 1"),
    "other hooks": ("", "rev-parse --git-path hooks", "git config core.hooksPath /hooks"),
    "a nested repository": ("", TOP, "git init app"),
    "a nested bare repository": ("", TOP, "git init --bare app"),
    "the repository is deleted": ("", TOP, "rm -rf .git"),
    "a staged edit": ("", INDEX, "echo 1 > app/a; git add ."),
    "an untracked file": ("", "ls-files --others", "touch app/b"),
    "an ignored file": ("", "check-ignore b", "echo b > .gitignore"),
}


@pytest.mark.parametrize("name", CHANGES)
def test_a_change_by_another_process_is_seen(name, top):
    setup, question, change = CHANGES[name]
    shell(setup, top)
    git = Git(top / "app")
    with remembering_answers():
        before = git.run(*question.split())
        shell(change, top)
        after = git.run(*question.split())
    assert after != before
    assert after == git.run(*question.split())


def test_each_question_is_asked_once_for_all_folders(top, started):
    questions = (HEAD, PICKED, TOP, SETTING, INDEX)
    with remembering_answers():
        for question in questions:
            assert Git(top).run(*question.split()) == Git(top / "app").run(*question.split())
    assert len(started) == len(questions)


def test_relative_paths_and_other_environments_get_their_own_answers(top):
    with remembering_answers():
        assert Git(top).run("ls-files").text == "app/a"
        assert Git(top / "app").run("ls-files").text == "a"
        assert Git(top, env={"GIT_INDEX_FILE": "other"}).run("ls-files").text == ""
        below_ceiling = {"GIT_CEILING_DIRECTORIES": os.fspath(top)}
        assert Git(top, env=below_ceiling).run(*TOP.split()).status == 0
        assert Git(top / "app", env=below_ceiling).run(*TOP.split()).status != 0


def test_nothing_is_remembered_after_the_command(top, started):
    with remembering_answers():
        Git(top).run(*HEAD.split())
    Git(top).run(*HEAD.split())
    assert len(started) == 2


def test_a_second_package_repeats_no_question_about_the_commit(top, started):
    with remembering_answers():
        check_commit(top)
        shell(COMMIT, top)
        check_commit(top / "app")
    assert (started.count("rev-parse"), started.count("config")) == (2, 1)
