"""A kustomization that takes the same upstream by URL stays behind unless someone edits it."""

import pytest

from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.planning.record import PackageRecord
from pkgupdate.planning.versions.neighbours import url_notes

RAW = "https://raw.githubusercontent.com/acme/gate/v1.4.0/deploy/crds.yaml"
STEP = PackageRecord(
    "", "gate", "https://github.com/acme/gate", "/deploy", "resource-merge", "v1.4.0", "a", "v1.5.0"
)


def notes(files, users=("gate",)):
    def read(path):
        return RepositoryFile(files[path].encode()) if path in files else None

    return list(map(str, url_notes(STEP, "gate", users, read)))


@pytest.mark.parametrize(
    "url",
    [
        RAW,
        "https://raw.githubusercontent.com/acme/gate/refs/tags/v1.4.0/deploy/crds.yaml",
        "https://github.com/acme/gate/releases/download/v1.4.0/crds.yaml",
        "https://github.com/acme/gate//deploy/crds?ref=v1.4.0",
        "github.com/acme/gate/deploy/crds?ref=v1.4.0",
    ],
)
def test_the_address_is_named_with_its_file_and_line(url):
    (note,) = notes({"gate/kustomization.yaml": f"resources:\n# - {url}\n- {url}\n"})
    assert note.startswith("gate/kustomization.yaml:3 takes crds")
    assert note.endswith("at v1.4.0; change it to v1.5.0")


@pytest.mark.parametrize(
    "url",
    [RAW.replace("v1.4.0", ref) for ref in ("v1.5.0", "main", "chart-1.4.0")]
    + [RAW.replace("acme", "other")],
)
def test_other_addresses_are_left_alone(url):
    assert notes({"gate/kustomization.yaml": f"resources: ['{url}']\n"}) == []


def test_a_folder_that_is_deployed_with_the_package_counts_unless_it_is_another_copy():
    files = {
        "prod/kustomization.yaml": "resources: [../gate, ../crds, ../staging]\n",
        "crds/kustomization.yaml": f"resources: ['{RAW}']\n",
        "staging/kustomization.yaml": f"resources: ['{RAW}']\n",
        "staging/Kptfile": "",
    }
    assert [note.split()[0] for note in notes(files, ["prod"])] == ["crds/kustomization.yaml:1"]


def test_an_address_at_a_later_version_is_not_lowered():
    (note,) = notes({"gate/kustomization.yaml": f"resources: ['{RAW.replace('1.4', '1.10')}']\n"})
    assert note.endswith("that is later than v1.5.0, so update the package to v1.10.0 instead")
