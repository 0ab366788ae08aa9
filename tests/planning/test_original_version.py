"""An update needs a known merge base, and explains how to supply one."""

from pathlib import Path

import pytest

from pkgupdate.errors import PackageError, PkgUpdateError
from pkgupdate.planning.plan import Plan
from pkgupdate.upstream.address import parse_address
from tests.support.faults import snapshot
from tests.support.upstream_repo import (
    Repo,
    config_map,
    fetch_package,
    git,
    kptfile,
    update_package,
)


@pytest.fixture
def root(up: Repo, use: Repo) -> Path:
    """A package at v1 with a local change; v2 has an upstream change next to it."""
    for number in "12":
        files = {"Kptfile": kptfile("shop"), "cm.yaml": config_map("cm", A=number, B="1")}
        up.commit({f"shop/{path}": text for path, text in files.items()}, f"v{number}")
    package = use.path / "shop"
    fetch_package(parse_address(f"{up.path}.git/shop@v1"), package)
    (package / "cm.yaml").write_text(config_map("cm", A="1", B="mine"))
    return package


def update(root: Path, ref: str | None = "v2", **options: object) -> Plan:
    return update_package(root, ref=ref, allow_dirty=True, **options)


def corrupt_lock(root: Path, how: str) -> None:
    """Make the lock empty or wrong."""
    text = (root / "Kptfile").read_text()
    head, _, lock = text.partition("upstreamLock:\n")
    commit = lock.rpartition("commit: ")[2].strip()
    broken = {
        "missing": head,
        "empty": head + "upstreamLock: {}\n",
        "no commit": text.replace(f"    commit: {commit}\n", ""),
        "gone": text.replace(commit, "d" * 40),
        "no repo": head + "upstreamLock:\n" + lock.replace("repo:", "was:"),
    }
    (root / "Kptfile").write_text(broken[how])


SPOILT = {
    "missing": "lock-missing",
    "empty": "lock-missing",
    "no commit": "lock-missing",
    "gone": "commit-gone",
    "no repo": "kptfile-broken",
}


@pytest.mark.parametrize("how", SPOILT)
def test_nothing_is_merged_without_a_base(root: Path, how: str) -> None:
    corrupt_lock(root, how)
    before = snapshot(root)
    with pytest.raises(PkgUpdateError) as caught:
        update(root)
    assert caught.value.code == SPOILT[how]
    if how != "no repo":
        assert "--original " in caught.value.hint and "--accept-upstream" in caught.value.hint
    assert snapshot(root) == before


@pytest.mark.parametrize("how", SPOILT)
def test_original_option_supplies_the_base(root: Path, how: str) -> None:
    corrupt_lock(root, how)
    plan = update(root, original="v1")
    assert not plan.collisions
    assert (root / "cm.yaml").read_text() == config_map("cm", A="2", B="mine")
    assert plan.packages[0].from_ref == "v1"
    again = update(root, ref=None)
    assert again.is_empty


@pytest.mark.parametrize("how", SPOILT)
def test_accepting_upstream_works_without_a_base(root: Path, how: str) -> None:
    corrupt_lock(root, how)
    plan = update(root, accept_upstream=True)
    assert (root / "cm.yaml").read_text() == config_map("cm", A="2", B="1")
    assert [d.local for d in plan.collisions] == ["1", "mine"]
    assert update(root, ref=None).is_empty


def test_accepting_upstream_changes_nothing_where_the_base_is_known(root: Path) -> None:
    assert not update(root, accept_upstream=True).collisions
    assert (root / "cm.yaml").read_text() == config_map("cm", A="2", B="mine")


def test_original_equal_to_the_target_only_writes_the_lock(root: Path) -> None:
    corrupt_lock(root, "missing")
    plan = update(root, ref="v1", original="v1")
    assert [change.path for change in plan.changes] == ["Kptfile"]
    assert "upstreamLock:" in (root / "Kptfile").read_text()


def test_lock_is_rewritten_when_the_tracked_repository_changes(
    root: Path, up: Repo, tmp_path: Path
) -> None:
    fork = tmp_path / "fork"
    git(tmp_path, "clone", "-q", str(up.path), str(fork))
    text = (root / "Kptfile").read_text()
    follows, section, lock = text.partition("upstreamLock:")
    (root / "Kptfile").write_text(follows.replace(str(up.path), str(fork)) + section + lock)
    plan = update(root, ref=None)
    assert [change.path for change in plan.changes] == ["Kptfile"]
    assert (root / "Kptfile").read_text() == text.replace(str(up.path), str(fork))


def test_a_subpackage_without_a_lock_is_named(root: Path, up: Repo) -> None:
    up.commit({"db/Kptfile": kptfile("db"), "db/cm.yaml": config_map("db", A="1")}, "v3")
    fetch_package(parse_address(f"{up.path}.git/db@v3"), root / "inner")
    corrupt_lock(root / "inner", "missing")
    with pytest.raises(PackageError) as caught:
        update(root, original="v1")
    assert (caught.value.code, caught.value.where.file) == ("lock-missing", "inner/Kptfile")


VERSIONS = {
    "kpt.dev/v2": "upgrade",
    "v1": "upgrade",
}


@pytest.mark.parametrize("version", VERSIONS)
def test_unsupported_kptfile_version_is_refused(root: Path, version: str) -> None:
    path = root / "Kptfile"
    path.write_text(path.read_text().replace("kpt.dev/v1", version))
    before = snapshot(root)
    with pytest.raises(PackageError) as caught:
        update(root, original="v1", accept_upstream=True)
    error = caught.value
    assert (error.code, error.exit_code, error.where) == (
        "kptfile-version",
        3,
        ("Kptfile", 1, "", ""),
    )
    assert VERSIONS[version] in error.hint
    assert snapshot(root) == before
