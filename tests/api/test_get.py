"""`pkgupdate.get` and the command fetch the same package."""

import shlex
from pathlib import Path

import pytest

import pkgupdate
from pkgupdate.upstream.address import parse_address
from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import Fork, config_map
from tests.support.report_audit import read_folder

__all__ = ["isolated_home", "run"]


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    made = Fork(tmp_path, run)
    monkeypatch.chdir(made.local)
    return made


def test_the_function_writes_what_the_command_writes(fork):
    fork.release({"a.yaml": config_map(a="one")}, "v1")
    fork.ok("get", f"{fork.address}@v1", "one/shop", "--for-deployment")
    plan = pkgupdate.get(f"{fork.address}@v1", "two/shop", for_deployment=True)
    assert read_folder(plan.root) == read_folder("one/shop")
    with pytest.raises(pkgupdate.PkgUpdateError, match="destination-exists"):
        pkgupdate.get(f"{fork.address}@v1", "two/shop")


def test_a_generators_output_gets_its_label(fork):
    Path("out.yaml").write_text(config_map(a="one"))
    assert pkgupdate.get(dest="app@v7", from_="out.yaml").packages[0].to_ref == "v7"
    with pytest.raises(TypeError, match="needs an address"):
        pkgupdate.get(dest="app")


def test_completion_lists_the_public_names():
    assert {name for name in dir(pkgupdate) if name[0] != "_"} == {*pkgupdate.__all__} - {
        "__version__"
    }


def test_references_that_leave_the_folder_lead_to_the_wider_address(fork):
    files = {
        "config/crd/kustomization.yaml": "resources: [a.yaml]\n",
        "config/crd/a.yaml": config_map(),
    }
    files["config/native/kustomization.yaml"] = (
        "resources: [../crd, https://example.com/a/../../b]\n"
    )
    fork.release(files, "v1")
    [note] = pkgupdate.get(f"{fork.address}/config/native@v1", "native").notes
    assert "references ../crd, outside" in note
    *_, wider, _ = shlex.split(note.split("`")[1])
    assert pkgupdate.get(wider, "whole").notes == []
    assert Path("whole/native/kustomization.yaml").exists()


def test_an_address_without_a_scheme_is_a_host_unless_that_folder_exists(fork):
    text = "github.com/acme/app/deploy@v1"
    assert parse_address(text) == ("https://github.com/acme/app", "/deploy", "v1")
    Path("github.com").mkdir()
    assert parse_address(text).directory == "/github.com/acme/app/deploy"


def test_the_command_counts_resources_by_kind_unless_it_is_verbose(fork):
    fork.release({"a.yaml": config_map("one"), "b.yaml": config_map("two")}, "v1")
    brief = fork.ok("get", f"{fork.address}@v1", "one")
    assert "files: Kptfile, a.yaml, b.yaml\nresources: 2 ConfigMap" in brief
    assert "Applied" not in brief
    assert "+ ConfigMap two" in fork.ok("get", f"{fork.address}@v1", "two", "-v")
