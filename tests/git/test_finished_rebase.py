"""Only the picks after a rebase's last stop are known to be Git's own merges."""

import pytest

from pkgupdate.git.repository.merge_commits import finished_rebase
from pkgupdate.git.repository.process import Git
from tests.git.git_repository import Repository

pytestmark = pytest.mark.usefixtures("processes")


@pytest.mark.parametrize("has_own_commit", [False, True], ids=["continue", "commit-and-continue"])
@pytest.mark.parametrize("later_picks", [0, 2])
def test_a_resolved_conflict_is_not_a_clean_pick(tmp_path, later_picks, has_own_commit):
    repository = Repository(tmp_path / "team")
    base = repository.commit("base", {"shared": "base\n"})
    repository.commit("main", {"shared": "main\n"})
    repository.git("switch", "--create", "feature", base)
    repository.commit("earlier", {"earlier": "text\n"})
    conflicting = repository.commit("conflicting", {"shared": "feature\n"})
    for number in range(later_picks):
        repository.commit(f"later {number}", {"later": f"{number}\n"})

    repository.git("rebase", "main", ok=False)
    repository.write({"shared": "both\n"})
    repository.git("add", "shared")
    if has_own_commit:
        repository.git("commit", f"--reuse-message={conflicting}")
    repository.git("rebase", "--continue", GIT_EDITOR="true")

    commits = finished_rebase(Git(repository.path))
    if later_picks:
        assert (commits.base, commits.ours) == (conflicting, f"HEAD~{later_picks}")
    else:
        assert not commits.has_known_sides
