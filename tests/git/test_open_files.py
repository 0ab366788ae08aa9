"""A conflict between two Git LFS pointers is a choice of one entire file."""

import pytest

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
