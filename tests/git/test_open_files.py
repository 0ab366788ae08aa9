"""Answers to Git's conflicts: for two Git LFS pointers, and for files edited meanwhile."""

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.git.resolve.open_files import resolve_files, unresolved_files

HEADER = "version https://git-lfs.github.com/spec/v1"
CLEAN = f'text=$(cat); case $text in version*) ;; *) echo "{HEADER}"; esac; echo "$text"'
SMUDGE = 'text=$(cat); case $text in *"<<<"*) echo "$text";; *) echo "$text" | sed 1d; esac'


@pytest.mark.parametrize(
    ("command", "is_staged"), [("merge", False), ("merge", True), ("cherry-pick", True)]
)
def test_the_answer_leaves_the_content_and_not_its_pointer(repository, command, is_staged):
    repository.git("config", "filter.lfs.clean", CLEAN)
    repository.git("config", "filter.lfs.smudge", SMUDGE)
    repository.commit("base", {".gitattributes": "big filter=lfs\n", "big": "base\n"})
    repository.git("switch", "-qc", "other")
    repository.commit("theirs", {"big": "theirs\n"})
    repository.git("switch", "-q", "main")
    repository.commit("ours", {"big": "ours\n"})
    assert repository.run("git", command, "other").returncode
    if is_staged:
        repository.git("add", "big")

    (file,) = unresolved_files(repository.path)
    resolve_files([file], {file.collisions()[0].key: "upstream"}, repository.path)

    assert repository.read("big") == "theirs\n"
    assert repository.git("show", ":big") == f"{HEADER}\ntheirs\n"


def conflict_then_edit(repository, ending):
    """Both files conflict. `edited` is resolved by hand after the questions were read."""

    def commit(word):
        repository.commit(word, dict.fromkeys(("edited", "other"), word + ending))

    commit("base")
    repository.git("switch", "-qc", "theirs")
    commit("theirs")
    repository.git("switch", "-q", "main")
    commit("ours")
    assert repository.run("git", "merge", "theirs").returncode
    files = unresolved_files(repository.path)
    (repository.path / "edited").write_text("by hand\n")
    return files


@pytest.mark.parametrize("ending", ["\n", "\0"], ids=["text", "binary"])
def test_answer_does_not_overwrite_an_edit_made_while_it_was_asked(repository, ending):
    files = conflict_then_edit(repository, ending)
    answers = {file.collisions()[0].key: "upstream" for file in files}

    with pytest.raises(PackageError, match="edited changed while the questions were open"):
        resolve_files(files, answers, repository.path)

    assert repository.read("edited") == "by hand\n"
    assert "ours" in repository.read("other")


def test_file_without_answers_keeps_an_edit_made_meanwhile(repository):
    edited, other = conflict_then_edit(repository, "\n")

    resolve_files([edited, other], {other.collisions()[0].key: "upstream"}, repository.path)

    assert (repository.read("edited"), repository.read("other")) == ("by hand\n", "theirs\n")
