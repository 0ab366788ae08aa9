"""A rebase keeps the id of a branch's changes, and an edit does not."""

from pathlib import Path

import pytest

from pkgupdate.bot import branches, seal
from pkgupdate.bot.changes_id import changes_id, is_changes_id
from tests.support.auto_merge import AUTO
from tests.support.example import git
from tests.support.forks import config_map

TEXT = "first: 1\nmiddle: 1\nlast: 1\n"
SOPS = (
    "key: ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]\nsops:\n"
    "  mac: ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]\n  version: 3.9.0\n"
)


@pytest.fixture
def id_of(tmp_path, monkeypatch, processes):
    monkeypatch.chdir(tmp_path)
    git(".", "init", "-q", "repository")
    monkeypatch.chdir("repository")

    def tree(name, text, mode):
        Path(name).write_bytes(text.encode())
        git(".", "add", f"--chmod={mode}", name)
        return git(".", "write-tree").strip()

    def id_of(old, new, name="a.yaml", mode="-x"):
        return changes_id(tree(name, old, "-x"), tree(name, new, mode))

    return id_of


@pytest.mark.parametrize(
    ("rest", "survives"),
    [("", True), ("\0\n", False), (SOPS, False)],
    ids=["text", "binary", "sops"],
)
def test_only_a_plain_text_may_have_other_changes_on_the_target_branch(id_of, rest, survives):
    def id_on(base):
        return id_of(base + rest, base.replace("last: 1", "last: 2") + rest)

    assert (id_on(TEXT) == id_on(f"new: 1\n{TEXT}".replace("middle", "near"))) is survives


def test_every_edit_gives_a_different_id(id_of):
    ends = ("last: 2\n", "last: 3\n", " last: 2\n", "last: 2", "last: 2\r\n", "last: 2\n\n")
    texts = [TEXT.replace("last: 1\n", end) for end in ends]
    ids = [id_of(TEXT, text) for text in texts]
    ids += [id_of(TEXT, texts[0], mode="+x"), id_of(TEXT, TEXT, mode="+x")]
    ids.append(id_of(TEXT, texts[0], name="b.yaml"))
    assert len(set(ids)) == len(ids) and all(map(is_changes_id, ids))


def rebase_on_host(runner, edit):
    runner.push(edit)
    git(runner.local, "switch", "-q", "up-p")
    git(runner.local, "rebase", "-q", "main")
    git(runner.local, "push", "-qf", "origin", "up-p")
    return runner.pushed()


def test_a_rebase_over_an_edit_of_the_same_file_is_no_reviewers_commit(runner, host):
    runner.publish("v1.1.0")
    runner.job(AUTO)
    rebased = rebase_on_host(runner, {"a.yaml": "# Ours\n" + config_map(a="v1.0.0")})
    assert "1 merging" in runner.job(AUTO) and runner.pushed() == rebased
    runner.publish("v1.1.1")
    assert "1 merging" in runner.job(AUTO) and runner.pushed() != rebased


def test_a_rebased_branch_of_an_earlier_release_is_still_ours(runner, host, monkeypatch):
    def as_in_0_14(old, new):
        return seal._hash(git(".", "diff-tree", "-r", "-z", "--no-renames", old, new).strip())

    runner.publish("v1.1.0")
    with monkeypatch.context() as patch:
        patch.setattr(branches, "changes_id", as_in_0_14)
        runner.job(AUTO)
    rebased = rebase_on_host(runner, {"../README.md": "unrelated"})
    runner.publish("v1.1.1")
    assert "1 merging" in runner.job(AUTO) and runner.pushed() != rebased
