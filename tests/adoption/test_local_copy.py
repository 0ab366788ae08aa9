"""What an adoption takes for the copy, and records about its layout."""

import math

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.operations.adopt.copy import LocalCopy
from tests.support.forks import POLICY
from tests.support.upstream_repo import Repo, config_map, write_files

pytestmark = pytest.mark.usefixtures("processes")
WEB = {"shop/web.yaml": config_map("web", a="b")}


def test_an_empty_folder_is_no_copy(tmp_path):
    with pytest.raises(PkgUpdateError, match="has no files to adopt"):
        LocalCopy(tmp_path)


def test_a_file_cannot_follow_a_whole_folder(tmp_path):
    write_files(tmp_path, WEB)
    with pytest.raises(PkgUpdateError, match="is a file, but the upstream is a folder"):
        LocalCopy(tmp_path / "shop/web.yaml").tracking_annotations([])


@pytest.mark.parametrize(
    ("policy", "annotations"),
    [({}, {"policy-file": "pkgupdate.policy"}), ({"shop/pkgupdate.yaml": POLICY}, {})],
)
def test_an_existing_policy_keeps_its_name(tmp_path, policy, annotations):
    write_files(tmp_path, WEB | policy)
    assert LocalCopy(tmp_path / "shop").tracking_annotations([]) == annotations


def test_only_a_committed_copy_has_a_date(tmp_path):
    write_files(tmp_path / "loose", WEB)
    assert LocalCopy(tmp_path / "loose/shop").last_commit_time() == math.inf
    repo = Repo(tmp_path / "repo")
    repo.commit(WEB)
    assert LocalCopy(repo.path / "shop").last_commit_time() < math.inf
    repo.write({"shop/web.yaml": config_map("web", a="c")})
    assert LocalCopy(repo.path / "shop").last_commit_time() == math.inf
