"""What an adoption takes for the copy, and records about its layout."""

import math
from pathlib import Path
from types import SimpleNamespace

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile.kptfile import NEW_KPTFILE, read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.operations.adopt.copy import LocalCopy, _update_command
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


@pytest.mark.parametrize(
    ("kind", "source", "target"),
    [
        ("generator", "", "shop@LABEL --from -"),
        ("url", "https://example.org/{version}.yaml", "shop@VERSION"),
        ("url", "https://github.com/acme/shop/releases/download/{version}/a.yaml", "shop@latest"),
    ],
)
def test_latest_is_advised_only_if_the_source_lists_its_versions(kind, source, target):
    tracking = {"type": kind, "source": source, "version": "v1", "base": "ab12"}
    kptfile = read_kptfile(set_tracking(read_kptfile(NEW_KPTFILE), tracking))
    advised = _update_command(Path("shop"), kptfile, source, SimpleNamespace(tag=""))
    assert advised == f"pkgupdate update {target}"
