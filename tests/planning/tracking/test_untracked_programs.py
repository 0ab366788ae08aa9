"""An update names the upstream's program if it runs from a file that is not tracked."""

import pytest

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.tracking.untracked_programs import untracked_program_notes
from tests.report.test_first_screen import deployment, role
from tests.support.command_fixtures import isolated_home, run  # noqa: F401
from tests.support.forks import Fork


@pytest.mark.parametrize(
    ("image", "is_named"),
    [
        ("gateway:v2.2.8", True),
        ("example.com/team/gateway-agent:2.2.0", True),
        ("gateway:v2.3.7", False),
        ("gateway:v1.9.0", False),
        ("gateway:latest", False),
        ("redis:2.2.8", False),
    ],
)
def test_only_an_older_image_of_the_upstream_is_named(image, is_named):
    folder = MemoryTree({"own.yaml": deployment(image=image).encode()})
    repo = "https://example.com/org/gateway.git"
    notes = list(untracked_program_notes(repo, "v2.2.0", "v2.3.7", folder, ["own.yaml"]))
    assert len(notes) == is_named
    assert all("in `./own.yaml`" in note for note in notes)


@pytest.mark.parametrize("text", ["gateway: [", "# image: gateway:v2.2.0\n", "- gateway:2.2.0\n"])
def test_a_file_without_containers_names_nothing(text):
    folder = MemoryTree({"own.yaml": text.encode()})
    assert not list(untracked_program_notes("gateway", "v2.2.0", "v2.3.7", folder, ["own.yaml"]))


def test_a_review_of_the_rbac_says_that_the_program_stays(tmp_path, run, monkeypatch):  # noqa: F811
    fork = Fork(tmp_path, run)
    monkeypatch.chdir(fork.local)
    fork.release({"rbac.yaml": role("get")}, "v1.2.0")
    fork.release({"rbac.yaml": role("get", "list")}, "v2.0.0")
    fork.edit({"rbac.yaml": role("get"), "own.yaml": deployment(image="example.com/web:1.2.0")})
    fork.ok("adopt", "p/rbac.yaml", f"{fork.address}/rbac.yaml")
    fork.edit({})
    text = fork.ok("update", "p@v2.0.0", "--format=markdown").partition("<details>")[0]
    assert "does not raise `web:1.2.0` in `./own.yaml`" in text


@pytest.mark.parametrize(("chart", "is_named"), [("gateway", True), ("redis", False)])
def test_a_helm_release_of_the_upstream_is_named(chart, is_named):
    head = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: own\n"
    text = f"{head}spec:\n  chart:\n    spec: {{chart: {chart}, version: 2.2.0}}\n"
    folder = MemoryTree({"own.yaml": text.encode()})
    notes = untracked_program_notes("gateway", "v2.2.0", "v2.3.7", folder, ["own.yaml"])
    assert any("HelmRelease `own` (2.2.0)" in note for note in notes) == is_named


@pytest.mark.parametrize(("version", "is_named"), [("2.2.0", True), ("2.2.1", False)])
def test_a_chart_in_a_kustomization_is_named_by_its_version(version, is_named):
    text = f"helmCharts:\n- {{name: edge, version: {version}}}\n"
    folder = MemoryTree({"Kustomization": text.encode()})
    notes = untracked_program_notes("gateway", "v2.2.0", "v2.3.7", folder, ["Kustomization"])
    assert any("the chart `edge`" in note for note in notes) == is_named
