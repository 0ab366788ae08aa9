"""Packages go back and forth between kpt and this program."""

import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from pkgupdate.cli import main
from pkgupdate.errors import PkgUpdateError
from pkgupdate.upstream.address import parse_address
from pkgupdate.verdict.notes import Note
from tests.support.installed_kpt import by_version, is_beta_56
from tests.support.upstream_repo import (
    Repo,
    config_map,
    fetch_package,
    git,
    kptfile,
    update_package,
)

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed"),
]

DEPLOYMENT = """\
# the shop's web server
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: {replicas}

  template:
    spec:
      containers:
        - name: web
          image: shop:{version}   # pinned
"""


def kpt(place: Path, *args: str) -> str:
    done = subprocess.run(["kpt", "pkg", *args], cwd=place, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout + done.stderr


@pytest.fixture
def shop(up: Repo) -> Repo:
    for version in (1, 2, 3):
        up.commit(
            {
                "shop/Kptfile": kptfile("shop", more=f"info:\n  description: d{version}\n"),
                "shop/web.yaml": DEPLOYMENT.format(replicas=1, version=version),
                "shop/cm.yaml": config_map("cm", A=str(version)),
                f"shop/v{version}.yaml": config_map(f"only{version}", A="1"),
                "shop/sub/Kptfile": kptfile("sub"),
                "shop/sub/cm.yaml": config_map("sub", A=str(version)),
            },
            f"v{version}",
        )
    return up


def scale(root: Path, use: Repo) -> None:
    web = root / "web.yaml"
    web.write_text(web.read_text().replace("replicas: 1", "replicas: 5"))
    git(use.path, "add", "-A")
    git(use.path, "commit", "-q", "-m", "scale")


def check(root: Path, version: int) -> None:
    web = (root / "web.yaml").read_text()
    assert "replicas: 5" in web and f"image: shop:{version}" in web
    assert f'A: "{version}"' in (root / "cm.yaml").read_text()
    assert f'A: "{version}"' in (root / "sub/cm.yaml").read_text()
    text = (root / "Kptfile").read_text()
    assert f"description: d{version}" in text and text.count(f"ref: v{version}") == 2


def test_package_alternates_from_kpt_to_pkgupdate_and_back(shop: Repo, use: Repo) -> None:
    kpt(use.path, "get", f"{shop.path}.git/shop@v1", "pkg")
    root = use.path / "pkg"
    scale(root, use)
    assert update_package(root).is_empty
    plan = update_package(root, ref="v2")
    assert not plan.collisions
    check(root, 2)
    git(use.path, "add", "-A")
    git(use.path, "commit", "-q", "-m", "update")
    kpt(use.path, "update", "pkg@v3")
    check(root, 3)
    git(use.path, "add", "-A")
    git(use.path, "commit", "-q", "-m", "update by kpt")
    assert update_package(root).is_empty


def test_package_alternates_from_pkgupdate_to_kpt_and_back(shop: Repo, use: Repo) -> None:
    root = use.path / "pkg"
    fetch_package(parse_address(f"{shop.path}.git/shop@v1"), root)
    scale(root, use)
    kpt(use.path, "update", "pkg@v2")
    check(root, 2)
    git(use.path, "add", "-A")
    git(use.path, "commit", "-q", "-m", "update by kpt")
    plan = update_package(root, ref="v3")
    assert not plan.collisions
    check(root, 3)


def test_kpt_reads_our_output(shop: Repo, use: Repo) -> None:
    root = use.path / "pkg"
    fetch_package(parse_address(f"{shop.path}.git/shop@v1"), root)
    scale(root, use)
    update_package(root, ref="v2")
    tree = kpt(use.path, "tree", "pkg")
    assert "Deployment web" in tree and "ConfigMap only2" in tree
    difference = kpt(use.path, "diff", "pkg@v3")
    assert "shop:3" in difference


def test_lock_equals_the_lock_of_kpt(shop: Repo, use: Repo) -> None:
    git(shop.path, "tag", "shop/v7", "v2")
    for ref in ("v1", "v7", "main", git(shop.path, "rev-parse", "v3")):
        kpt(use.path, "get", f"{shop.path}.git/shop@{ref}", "theirs")
        root = use.path / "ours"
        fetch_package(parse_address(f"{shop.path}.git/shop@{ref}"), root)
        theirs = (use.path / "theirs/Kptfile").read_text()
        assert (root / "Kptfile").read_text() == theirs.replace("name: theirs", "name: ours")
        shutil.rmtree(root)
        shutil.rmtree(use.path / "theirs")


def bucket(name: str, blueprint: str, size: int, more: str = "") -> str:
    return f"""\
# one of the shop's buckets

apiVersion: storage.cnrm.cloud.google.com/v1beta1
kind: StorageBucket
metadata:
  name: {name}
  annotations:
    cnrm.cloud.google.com/blueprint: cnrm/{blueprint}
{more}spec:
  size: {size}
  class: standard
  location: eu
"""


def version_of(number: int) -> dict[str, str | bytes | None]:
    """Return the package at a version. Each version adds, deletes or renames something."""
    jobs = [
        f"apiVersion: batch/v1\nkind: Job\nmetadata:\n  generateName: run-\n{namespace}"
        f"spec:\n  parallelism: {number}\n  completions: 1\n"
        for namespace in ("  namespace: shop\n", "  namespace: more\n", "")
    ]
    note = '  annotations:\n    note: "1"\n' if number < 4 else ""
    space = f"apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop\n{note}"
    name = "logs" if number < 6 else "journal"
    return {
        "shop/Kptfile": kptfile(
            "shop", more=f"pipeline:\n  mutators:\n    - image: fn/labels:v{number}\n"
        ),
        "shop/job.yaml": "---\n".join(jobs),
        "shop/own.yaml": config_map("own", A=str(number), B="1"),
        "shop/space.yaml": space,
        "shop/bucket.yaml": bucket("data", f"v{number // 3}", number),
        "shop/logs.yaml": bucket(name, "logs", 1, f"    size: s{number}\n"),
        f"shop/only{number}.yaml": config_map(f"only{number}", A="1"),
    }


def without_kpt_metadata(data: dict) -> dict:
    annotations = data["metadata"].get("annotations", {})
    annotations.pop("internal.kpt.dev/upstream-identifier", None)
    if blueprint := annotations.pop("cnrm.cloud.google.com/blueprint", ""):
        annotations["blueprint"] = blueprint.removesuffix(
            by_version(beta_56=",kpt-pkg", later=",krm-pkg")
        )
    if not annotations:
        data["metadata"].pop("annotations", None)
    return data


@pytest.mark.parametrize("ours", [0, 1])
def test_tools_can_alternate_at_every_update(up: Repo, use: Repo, ours: int) -> None:
    for number in range(10):
        gone = {f"shop/only{number - 1}.yaml": None} if number else {}
        up.commit(version_of(number) | gone, f"v{number}")
    root = use.path / "pkg"
    kpt(use.path, "get", f"{up.path}.git/shop@v0", "pkg")
    edits = {
        "job.yaml": ("completions: 1", "completions: 7"),
        "own.yaml": ("name: own", "name: ours\n  namespace: ours"),
        "Kptfile": ("  mutators:\n", "  mutators:\n    - image: fn/ours:v1\n"),
    }
    for name, (old, new) in edits.items():
        (root / name).write_text((root / name).read_text().replace(old, new))
    for number in range(1, 10):
        git(use.path, "add", "-A")
        git(use.path, "commit", "-q", "-m", f"v{number - 1}")
        if number % 2 == ours:
            plan = update_package(root, ref=f"v{number}")
            assert not plan.collisions
        else:
            kpt(use.path, "update", f"pkg@v{number}")
        for path, text in version_of(number).items():
            name = path.removeprefix("shop/")
            if name != "Kptfile" and text:
                wanted = yaml.safe_load_all(text.replace(*edits.get(name, ("", ""))))
                local = [*yaml.safe_load_all((root / name).read_text())]
                # At v6, later kpt keeps the Config Connector resource that upstream renamed.
                if name == "logs.yaml" and number >= 6 and ours == 1 and not is_beta_56():
                    assert local.pop(0)["metadata"]["name"] == "logs"
                assert [*map(without_kpt_metadata, local)] == [
                    *map(without_kpt_metadata, wanted)
                ], (number, name)
        pipeline = yaml.safe_load((root / "Kptfile").read_text())["pipeline"]
        functions = ["fn/ours:v1", f"fn/labels:v{number}"]
        assert [each["image"] for each in pipeline["mutators"]] == functions
        assert sorted(p.name for p in root.iterdir()) == sorted(
            path.removeprefix("shop/") for path in version_of(number)
        )


def test_files_that_kpt_leaves_behind_are_not_local_edits(up: Repo, use: Repo) -> None:
    """Its updates change no file that `.krmignore` names. What was edited in one stays."""
    names = ("raw", "mine", "more")
    for number in range(4):
        raw = {f"shop/{name}.yaml": config_map(name, A=str(number), B="b") for name in names}
        ignore = {"shop/.krmignore": "".join(f"{name}.yaml\n" for name in names)}
        read_by_kpt = {"shop/Kptfile": kptfile("shop"), "shop/a.yaml": config_map("a", A="a")}
        up.commit(read_by_kpt | ignore | raw, f"v{number}")
    kpt(use.path, "get", f"{up.path}.git/shop@v0", "pkg")
    (use.path / "pkg/mine.yaml").write_text(config_map("mine", A="mine", B="b"))
    (use.path / "pkg/more.yaml").write_text(config_map("more", A="0", B="mine"))
    for number in (1, 2):
        use.commit({})
        kpt(use.path, "update", f"pkg@v{number}")
    plan = update_package(use.path / "pkg", ref="v3", allow_dirty=True)
    assert [collision.file for collision in plan.collisions] == ["mine.yaml"]
    assert (use.path / "pkg/raw.yaml").read_text() == config_map("raw", A="3", B="b")
    assert (use.path / "pkg/more.yaml").read_text() == config_map("more", A="3", B="mine")
    guessed = [note.subject for note in plan.notes if note.name is Note.FILE_CATCHES_UP]
    assert guessed == ["more.yaml", "raw.yaml"]


@pytest.mark.parametrize("edit", ["", "pipeline: {}\n"])
def test_kptfile_left_by_a_kpt_fast_forward_is_accepted(up: Repo, use: Repo, edit: str) -> None:
    """It counts as edited only if somebody edited it."""
    for number in range(3):
        text = kptfile("shop", more=f"info:\n  description: v{number}\n")
        files = {"shop/Kptfile": text, "shop/a.yaml": config_map("a", A=str(number))}
        up.commit(files, f"v{number}")
    kpt(use.path, "get", f"{up.path}.git/shop@v0", "pkg")
    use.commit({})
    kpt(use.path, "update", "pkg@v1", "--strategy", "fast-forward")
    path = use.path / "pkg/Kptfile"
    path.write_text(path.read_text() + edit)
    options = {"ref": "v2", "allow_dirty": True}
    if edit:
        with pytest.raises(PkgUpdateError, match="changed locally"):
            update_package(path.parent, **options)
    else:
        plan = update_package(path.parent, **options)
        assert "description: v2" in path.read_text()
        is_guessed = any(note.name is Note.FILE_CATCHES_UP for note in plan.notes)
        assert is_guessed == is_beta_56()


@pytest.mark.parametrize("option", ["--strategy=fast-forward", "--on-conflict=fail"])
def test_package_fetched_by_kpt_counts_as_unedited(
    up: Repo, use: Repo, option: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A `ConfigMap` gives way to a list; a file is one that kpt is told to ignore.

    Others have what kpt does not write back.
    """
    ignore = {"shop/.krmignore": "raw.yaml\n"}
    old, new = (
        version_of(n) | ignore | {"shop/raw.yaml": config_map("raw", A=str(n))} for n in (0, 7)
    )
    old["shop/more.yaml"] = config_map("more", A="1")
    listed = "apiVersion: v1\nkind: ConfigMapList\nitems:\n- metadata: {name: more}\n"
    new["shop/more.yaml"] = listed
    for name, lines in {
        "null": ("", "metadata:", "  annotations:\n"),
        "empty": ("", "metadata:", "  annotations: {}\n"),
        "comment": ("", "metadata: # about this", ""),
        "licence": ("# Licence\n---\n", "metadata:", ""),
    }.items():
        top, metadata, annotations = lines
        plain = config_map(name, A="1")
        text = plain.replace("metadata:", metadata).replace(
            "data:\n  A", annotations + "data:\n  A"
        )
        old[f"shop/{name}.yaml"] = top + text
        new[f"shop/{name}.yaml"] = config_map(name, A="2")
    up.commit(old, "v0")
    up.commit(dict.fromkeys(old) | new, "v1")
    kpt(use.path, "get", f"{up.path}.git/shop@v0", "pkg")
    git(use.path, "add", "-A")
    git(use.path, "commit", "-q", "-m", "get")
    monkeypatch.chdir(use.path)
    assert main(["update", "pkg@v1", option]) == 0
    files = {path.name: path.read_text() for path in (use.path / "pkg").iterdir()}
    assert files.keys() == {path.removeprefix("shop/") for path in new}
    assert files["more.yaml"] == listed
    for path, text in new.items():
        if path.endswith(".yaml") and text != listed:
            local = yaml.safe_load_all(files[path.removeprefix("shop/")])
            wanted = yaml.safe_load_all(text)
            assert [*map(without_kpt_metadata, local)] == [*map(without_kpt_metadata, wanted)], path
