"""`check` sees a package without ignored files, and with or without its subpackages."""

from pkgupdate.git.hooks.checked_package import open_checked_package
from tests.support.example import git

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"


def test_subpackages_are_only_in_the_whole_and_ignored_files_in_neither(tmp_path, processes):
    git(tmp_path, "init", "-q")
    (tmp_path / ".gitignore").write_text("local.yaml\n")
    (tmp_path / "shop/db").mkdir(parents=True)
    for name in ("Kptfile", "web.yaml", "local.yaml", "db/Kptfile", "db/db.yaml"):
        (tmp_path / "shop" / name).write_text(KPTFILE if name.endswith("Kptfile") else "a: 1\n")
    package = open_checked_package(tmp_path / "shop", tmp_path)
    assert set(package.own.entries) == {"Kptfile", "web.yaml"}
    assert set(package.whole.entries) == {"Kptfile", "web.yaml", "db/Kptfile", "db/db.yaml"}
    assert package.directory == "shop"
