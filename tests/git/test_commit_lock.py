"""Runs that commit in one work tree take turns."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.git.repository.commit_lock import turn_to_commit


def take_turn(root, show_note=pytest.fail):
    with turn_to_commit([root], show_note, seconds=0):
        return True


def test_another_package_of_the_work_tree_waits_and_other_work_trees_do_not(tmp_path):
    for name in ("one", "two"):
        (tmp_path / name / ".git").mkdir(parents=True)
        (tmp_path / name / ".git" / "HEAD").write_text("ref: refs/heads/main\n")
    notes = []
    with ThreadPoolExecutor() as other_run:
        with turn_to_commit([tmp_path / "one/a"], pytest.fail):
            assert take_turn(tmp_path / "one/b"), "the run itself goes on"
            assert other_run.submit(take_turn, tmp_path / "two/a").result()
            with pytest.raises(PackageError) as refusal:
                other_run.submit(take_turn, tmp_path / "one/b", notes.append).result()
        assert notes == ["note: waiting for another run that is committing in this work tree"]
        assert refusal.value.why == "another run is committing in this work tree"
        assert other_run.submit(take_turn, tmp_path / "one/b").result()
