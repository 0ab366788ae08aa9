"""The four update strategies on real packages, compared with kpt where it has them."""

import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from pkgupdate.errors import PackageError
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.policy import Policy, Target
from pkgupdate.package.comparison import diff_trees
from pkgupdate.package.tree import DiskTree, FileKind, FileState, MemoryTree
from pkgupdate.planning.plan import Plan
from pkgupdate.upstream.address import parse_address
from tests.support.faults import snapshot
from tests.support.installed_kpt import is_beta_56, needs_kpt
from tests.support.upstream_repo import (
    Repo,
    config_map,
    fetch_package,
    git,
    kptfile,
    plan_folder,
    update_package,
    write_files,
)

PIPELINE = "pipeline:\n  mutators:\n    - image: set-labels:v{}\n"


@pytest.fixture
def root(up: Repo, use: Repo) -> Path:
    """A package at v1; v2 changes, adds and deletes files and changes the pipeline."""
    up.commit(
        {
            "shop/Kptfile": kptfile("shop", more=PIPELINE.format(1)),
            "shop/same.yaml": config_map("same", A="1"),
            "shop/changed.yaml": config_map("changed", A="1", B="1"),
            "shop/deleted.yaml": config_map("deleted", A="1"),
            "shop/script.sh": "echo 1\n",
            "shop/sub/Kptfile": kptfile("sub"),
            "shop/sub/cm.yaml": config_map("sub", A="1"),
        },
        "v1",
    )
    up.commit(
        {
            "shop/Kptfile": kptfile("shop", more=PIPELINE.format(2)),
            "shop/changed.yaml": config_map("changed", A="2", B="1"),
            "shop/deleted.yaml": None,
            "shop/new.yaml": config_map("new", A="1"),
            "shop/script.sh": "echo 2\n",
            "shop/sub/cm.yaml": config_map("sub", A="2"),
        },
        "v2",
    )
    package = use.path / "shop"
    fetch_package(parse_address(f"{up.path}.git/shop@v1"), package)
    use.commit({})
    return package


def update(root: Path, strategy: str) -> Plan:
    options = {"ref": "v2", "strategy": strategy, "allow_dirty": True}
    return update_package(root, **options)


def edit(root: Path) -> None:
    write_files(
        root,
        {
            "same.yaml": config_map("same", A="mine"),
            "changed.yaml": config_map("changed", A="1", B="mine"),
            "mine.yaml": config_map("mine", A="1"),
        },
    )


def values(root: Path) -> dict[str, object]:
    """The files of a package by value, without what kpt adds to resources."""
    found: dict[str, object] = {}
    for path in sorted(p for p in root.rglob("*") if p.is_file()):
        name = path.relative_to(root).as_posix()
        if path.suffix == ".yaml" or path.name == "Kptfile":
            data = yaml.safe_load(path.read_text())
            annotations = data["metadata"].get("annotations", {})
            annotations.pop("internal.kpt.dev/upstream-identifier", None)
            if not annotations:
                data["metadata"].pop("annotations", None)
            if "upstream" in data:
                del data["upstream"]["updateStrategy"]
            found[name] = data
        else:
            found[name] = path.read_text()
    return found


def test_fast_forward_takes_everything_if_nothing_is_local(root: Path) -> None:
    plan = update(root, "fast-forward")
    assert not plan.collisions
    assert not (root / "deleted.yaml").exists()
    assert "echo 2" in (root / "script.sh").read_text()
    assert "set-labels:v2" in (root / "Kptfile").read_text()
    assert not [d for d in plan.decisions if d.kind is Kind.WITHHELD]


def test_fast_forward_can_be_repeated(root: Path) -> None:
    """Also where upstream changed the Kptfile; after kpt's own the next one is refused."""
    update(root, "fast-forward")
    update_package(root, ref="v1", strategy="fast-forward", allow_dirty=True)
    assert "set-labels:v1" in (root / "Kptfile").read_text()


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("same.yaml", config_map("same", A="1") + "# a comment\n"),
        ("changed.yaml", config_map("changed", A="mine", B="1")),
        ("mine.txt", "x"),
        ("deleted.yaml", None),
        ("sub/cm.yaml", config_map("sub", A="x")),
    ],
)
def test_fast_forward_refuses_and_names_files(root: Path, name: str, content: str | None) -> None:
    write_files(root, {name: content})
    before = snapshot(root)
    with pytest.raises(PackageError) as caught:
        update(root, "fast-forward")
    assert (caught.value.code, caught.value.why) == ("local-changes", name)
    assert snapshot(root) == before


def test_fast_forward_refuses_a_changed_pipeline_but_allows_reformatting(root: Path) -> None:
    path = root / "Kptfile"
    path.write_text(path.read_text().replace("metadata:", "# note\nmetadata:"))
    update(root, "fast-forward")
    path.write_text(path.read_text().replace("set-labels", "my-labels"))
    with pytest.raises(PackageError) as caught:
        update_package(root, ref="v1", strategy="fast-forward", allow_dirty=True)
    assert caught.value.why == "Kptfile"


def test_force_delete_replace_reports_everything_lost(root: Path) -> None:
    edit(root)
    plan = update(root, "force-delete-replace")
    lost = {d.file for d in plan.collisions}
    assert lost == {"same.yaml", "changed.yaml", "mine.yaml"}
    assert {d.rule for d in plan.collisions} == {Rule.STRATEGY}
    assert (root / "same.yaml").read_text() == config_map("same", A="1")
    assert not (root / "mine.yaml").exists()
    text = (root / "Kptfile").read_text()
    assert "set-labels:v2" in text and text.count("ref: v2") == 2


@pytest.mark.parametrize("strategy", ["force-delete-replace", "copy-merge"])
def test_protection_holds_under_every_strategy(root: Path, strategy: str) -> None:
    edit(root)
    changed, mine = (root / name for name in ("changed.yaml", "mine.yaml"))
    (root / "pkgupdate.yaml").write_text("# ours\n")
    changed.write_text(config_map("changed", A="5", B="5"))
    protected = (Target("ConfigMap/changed", "data.A"), Target("mine.yaml"))
    options = {
        "ref": "v2",
        "strategy": strategy,
        "allow_dirty": True,
        "policy": Policy(protected=protected),
    }
    update_package(root, **options)
    assert changed.read_text() == config_map("changed", A="5", B="1")
    assert mine.exists() and (root / "pkgupdate.yaml").exists()


def test_copy_merge_keeps_local_only_files(root: Path) -> None:
    edit(root)
    plan = update(root, "copy-merge")
    assert {d.file for d in plan.collisions} == {"same.yaml", "changed.yaml"}
    assert (root / "changed.yaml").read_text() == config_map("changed", A="2", B="1")
    assert (root / "mine.yaml").exists() and not (root / "deleted.yaml").exists()
    assert "set-labels:v2" in (root / "Kptfile").read_text()


@pytest.mark.parametrize("strategy", ["force-delete-replace", "copy-merge"])
def test_overwriting_strategies_act_even_at_the_locked_commit(root: Path, strategy: str) -> None:
    fetched = values(root)
    options = {"ref": "v1", "strategy": strategy, "allow_dirty": True}
    assert update_package(root, **options).is_empty
    edit(root)
    plan = update_package(root, **options)
    assert {"same.yaml", "changed.yaml"} <= {d.file for d in plan.collisions}
    if strategy == "copy-merge":
        (root / "mine.yaml").unlink()
    assert values(root) == fetched
    assert update_package(root, **options).is_empty


@pytest.mark.parametrize("strategy", ["fast-forward", "force-delete-replace", "copy-merge"])
def test_independent_subpackages_are_not_local_changes(
    up: Repo, use: Repo, tmp_path: Path, strategy: str
) -> None:
    third = Repo(tmp_path / "third")
    third.commit({"queue/Kptfile": kptfile("queue"), "queue/q.yaml": config_map("q", A="1")}, "v1")
    third.commit({"queue/q.yaml": config_map("q", A="2")}, "v2")
    for number in "12":
        bare = kptfile("queue", upstream=f"{third.path}|/queue|v{number}")
        files = {"Kptfile": kptfile("shop"), "cm.yaml": config_map("cm", A=number)}
        files["queue/Kptfile"] = bare
        up.commit({f"shop/{path}": text for path, text in files.items()}, f"v{number}")
    package = use.path / "shop"
    fetch_package(parse_address(f"{up.path}.git/shop@v1"), package)
    fetch_package(parse_address(f"{third.path}.git/queue@v1"), package / "own")
    for name in ("queue", "own"):
        (package / name / "q.yaml").write_text(config_map("q", A="1", MINE="1"))
    plan = update(package, strategy)
    assert not plan.collisions
    assert 'A: "2"' in (package / "cm.yaml").read_text()
    assert (package / "queue/q.yaml").read_text() == config_map("q", A="2", MINE="1")
    assert (package / "own/q.yaml").read_text() == config_map("q", A="1", MINE="1")


def test_strategy_is_saved_on_demand(root: Path) -> None:
    def saved(**options: bool) -> str:
        update_package(root, ref="v1", strategy="copy-merge", allow_dirty=True, **options)
        return str(yaml.safe_load((root / "Kptfile").read_text())["upstream"]["updateStrategy"])

    assert saved() == "resource-merge"
    assert saved(save_strategy=True) == "copy-merge"


def test_external_symlinks_are_created_on_request(up: Repo, use: Repo) -> None:
    def link(name: str, target: str) -> None:
        (up.path / "shop" / name).unlink(missing_ok=True)
        (up.path / "shop" / name).symlink_to(target)

    up.write({"shop/Kptfile": kptfile("shop"), "shop/a": "a\n", "shop/b": "b\n"})
    link("old", "/etc/hostname")
    up.commit({}, "v1")
    link("new", "../../secret")
    link("b", "..")
    link("inside", "a")
    up.commit({"shop/a": "A\n"}, "v2")
    root = use.path / "shop"
    fetched = fetch_package(parse_address(f"{up.path}.git/shop@v1"), root)
    assert [(d.file, d.kind) for d in fetched.decisions if d.note] == [("old", Kind.WITHHELD)]
    old = FileState.whole(FileKind.LINK, b"/etc/hostname")
    before = {"Kptfile": kptfile("shop").encode(), "a": b"a\n", "b": b"b\n", "old": old}
    assert not diff_trees(MemoryTree(before), DiskTree(root))
    for strategy in ("fast-forward", "resource-merge", "force-delete-replace", "copy-merge"):
        options = {"ref": "v2", "strategy": strategy, "allow_dirty": True}
        plan = plan_folder(root, **options)
        withheld = [d.file for d in plan.decisions if d.rule is Rule.LINK]
        assert withheld == ["b", "new"]
        assert {c.path for c in plan.changes} == {"a", "inside", "Kptfile"}
    update_package(root, allow_outside_links=True, **options)
    assert (root / "new").is_symlink() and (root / "b").is_symlink()


def test_unknown_strategy_gets_a_suggestion(root: Path) -> None:
    with pytest.raises(PackageError) as caught:
        update(root, "fast-foward")
    assert caught.value.code == "strategy-unknown" and "fast-forward" in caught.value.hint


@needs_kpt
@pytest.mark.parametrize("edited", [False, True], ids=["as-fetched", "edited"])
@pytest.mark.parametrize("strategy", ["resource-merge", "fast-forward", "force-delete-replace"])
@pytest.mark.slow
def test_strategy_gives_the_same_result_as_kpt(
    root: Path, use: Repo, strategy: str, edited: bool
) -> None:
    if edited:
        edit(root)
        git(use.path, "add", "-A")
        git(use.path, "commit", "-q", "-m", "edit")
    theirs = use.path / "theirs" / "shop"
    shutil.copytree(root, theirs)
    command = ["kpt", "pkg", "update", "shop@v2", "--strategy", strategy]
    done = subprocess.run(command, cwd=theirs.parent, capture_output=True, text=True)
    if edited and strategy == "fast-forward":
        assert done.returncode
        with pytest.raises(PackageError):
            update(root, strategy)
        return
    assert not done.returncode, done.stderr
    update(root, strategy)
    found, wanted = values(root), values(theirs)
    if strategy != "resource-merge" and is_beta_56():  # it keeps the old pipeline
        assert wanted["Kptfile"].pop("pipeline") == yaml.safe_load(PIPELINE.format(1))["pipeline"]
        assert found["Kptfile"].pop("pipeline") == yaml.safe_load(PIPELINE.format(2))["pipeline"]
    assert found == wanted
