"""What kpt writes is no edit, and the two tools can take turns on generated packages."""

import json
import subprocess

import pytest

from pkgupdate.cli import main
from tests.support.installed_kpt import needs_kpt
from tests.support.kpt_turns import VERSIONS, fields_of, generated_versions, lost_fields
from tests.support.upstream_repo import update_package

pytestmark = [pytest.mark.slow, needs_kpt]
SEEDS = [0, 1, *(pytest.param(seed, marks=pytest.mark.full) for seed in range(2, 20))]


def kpt(use, *args):
    done = subprocess.run(["kpt", *args], cwd=use.path, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    use.commit({})


def fetched_by_kpt(up, use, seed):
    versions, earlier = generated_versions(seed), {}
    for number, files in enumerate(versions):
        changes = dict.fromkeys(earlier) | files
        up.commit({f"shop/{path}": text for path, text in changes.items()}, f"v{number}")
        earlier = files
    kpt(use, "pkg", "get", f"{up.path}.git/shop@v0", "pkg")
    return versions


def local_edits(root, capsys):
    capsys.readouterr()
    assert main(["diff", str(root), "--format=json"]) == 0
    differences = json.loads(capsys.readouterr().out)["differences"]
    return [(d["file"], d["path"]) for d in differences]


def fields_in(root):
    return fields_of(path.read_text() for path in root.iterdir())


@pytest.mark.parametrize("seed", SEEDS)
def test_only_the_pipelines_output_counts_as_edited(up, use, capsys, seed):
    fetched_by_kpt(up, use, seed)
    assert local_edits(use.path / "pkg", capsys) == []
    kpt(use, "fn", "render", "pkg", "--allow-exec")
    assert local_edits(use.path / "pkg", capsys) == [("r0.yaml", "data.stage")]


@pytest.mark.parametrize("seed", SEEDS)
def test_taking_turns_loses_nothing_that_kpt_left(up, use, seed):
    versions = [fields_of(files.values()) for files in fetched_by_kpt(up, use, seed)]
    root = use.path / "pkg"
    use.commit({"pkg/r2.yaml": (root / "r2.yaml").read_text().replace("none", "ours")})
    for number in range(1, VERSIONS):
        kpt(use, "fn", "render", "pkg", "--allow-exec")
        if (number + seed) % 2:
            kpt(use, "pkg", "update", f"pkg@v{number}")
            continue
        before = fields_in(root)
        assert not update_package(root, ref=f"v{number}").collisions
        after, (original, upstream) = fields_in(root), versions[number - 1 : number + 1]
        assert lost_fields(original, upstream, before, after) == []
        # Upstream's changes arrive, and its deletions too.
        changed = {path for path in original | upstream if original.get(path) != upstream.get(path)}
        wanted = {path: upstream.get(path) for path in changed}
        assert {path: after.get(path) for path in changed} == wanted
    assert fields_in(root)["StorageBucket", "r2", "spec", "team"] == "ours"
