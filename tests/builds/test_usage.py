"""The search for a package's users misses none, and leaves out their other bases."""

import pytest

from pkgupdate.builds.usage import RepositoryFile, kustomizations_using_package


@pytest.mark.parametrize(
    ("entry", "is_user"),
    [
        ("db.yaml", False),
        ("../../components/common", False),
        ("../web", True),
        ("..", True),
        ("../.", True),
        ("../../apps", True),
    ],
)
def test_a_folder_below_a_user_counts_only_if_it_may_list_one(entry, is_user):
    entries = {"apps": "web", "apps/web/base": "a.yaml", "apps/db": entry}
    files = {
        f"{folder}/kustomization.yaml": RepositoryFile(f"resources: [{name}]".encode())
        for folder, name in entries.items()
    }
    users = set(kustomizations_using_package("apps/web", files, [files.get]))
    assert users - {"apps/db"} == {"apps", "apps/web/base"}
    assert ("apps/db" in users) == is_user
