"""A copy is tracked, or named with the reason, unless the team has dismissed it."""

import json
from pathlib import Path

import pytest

from tests.adoption.test_scan import commands, write
from tests.adoption.test_well_known import known, shop  # noqa: F401
from tests.support.adoption import resource


@pytest.mark.parametrize(
    ("name", "content", "reason"),
    [
        ("a.yaml", shop("v1.0.0").encode() + b"# ge\xe4ndert\n", "0xE4"),
        ("a.YAML", shop("v1.0.0"), "lower case"),
    ],
    ids=["Latin-1", "suffix"],
)
def test_a_manifest_that_cannot_be_read_is_named(fork, name, content, reason):
    write(fork, {f"shop/{name}": content, "shop/binary.yaml": b"\xff\0"})
    unread = json.loads(fork.ok("adopt", "--scan", "--format=json"))["unread"]
    assert list(unread) == [f"shop/{name}"] and reason in unread[f"shop/{name}"]
    assert f"Not read: shop/{name}" in fork.ok("adopt", "--scan")


@pytest.mark.parametrize("pattern", ["old/**", "old/all.yaml"])
def test_a_dismissed_copy_is_left_alone(fork, known, pattern):  # noqa: F811
    write(fork, {f"{folder}/all.yaml": shop("v1.0.0") for folder in ("old", "shop")})
    write(fork, {".gitattributes": f"{pattern} pkgupdate-ignore\n"})
    assert "old" not in fork.ok("adopt", "--scan", "--all").split()
    assert [str(path) for path in Path().glob("*/Kptfile")] == ["shop/Kptfile"]


def test_a_copy_beside_a_charts_templates_is_found(fork, known):  # noqa: F811
    files = {f"chart/{f}/a.yaml": shop("v1.0.0") for f in ("templates", "crds", "storage")}
    write(fork, files | {"chart/Chart.yaml": "name: chart\n"})
    assert [command.split()[0] for command in commands(fork)] == ["chart/storage"]


def test_files_from_two_upstream_folders_become_one_package(fork, monkeypatch):
    monkeypatch.setattr("pkgupdate.operations.adopt.from_git.MAX_ROOT_FILES", 0)
    sources = {f"../src/{number}.txt": "text" for number in range(5)}
    for step in ("v1.0.0", "v1.1.0"):
        files = {"../api/a.yaml": resource("a", step=step), "b.yaml": resource("b", step=step)}
        fork.release(files | sources, step)
    fork.edit({f"{name}.yaml": resource(name, step="v1.0.0") for name in "ab"})
    fork.ok("adopt", "p", fork.address.removesuffix("/p"))
    fork.ok("update", "p@v1.1.0", "--allow-dirty")
    for name in "ab":
        assert fork.read(f"{name}.yaml") == resource(name, step="v1.1.0")
