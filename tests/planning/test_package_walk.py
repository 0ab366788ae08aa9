"""Which upstream each subpackage follows during an update."""

import shutil
from pathlib import Path

import pytest

from pkgupdate.errors import PkgUpdateError
from pkgupdate.journal.journal import undo
from pkgupdate.kptfile.kptfile import UpstreamSection
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.package_walk import retargets_subpackage
from pkgupdate.planning.plan import Plan
from pkgupdate.upstream.address import parse_address
from tests.support.faults import snapshot
from tests.support.upstream_repo import (
    Repo,
    config_map,
    fetch_package,
    kptfile,
    plan_folder,
    update_package,
)


def update(root: Path, ref: str | None = None, **options: object) -> Plan:
    return update_package(root, ref=ref, allow_dirty=True, **options)


def get(up: Repo, what: str, dest: Path) -> Plan:
    return fetch_package(parse_address(f"{up.path}.git/{what}"), dest)


def lines(path: Path, word: str) -> list[str]:
    return [line.strip() for line in path.read_text().splitlines() if word in line]


@pytest.fixture
def third(processes, tmp_path: Path) -> Repo:
    """A third-party repository with a package `queue` at v1 and v2."""
    repo = Repo(tmp_path / "third")
    repo.commit({"queue/Kptfile": kptfile("queue"), "queue/q.yaml": config_map("q", A="1")}, "v1")
    repo.commit({"queue/q.yaml": config_map("q", A="2")}, "v2")
    return repo


@pytest.mark.parametrize(
    ("fetched", "arriving", "here", "expected"),
    [
        ("v1", "v2", "v1", True),
        ("v1", "v1", "v1", False),
        ("v1", "", "v1", True),
        ("v1", "v2", "v3", False),  # it went its own way
        ("", "v2", "v1", False),
    ],
)
def test_upstream_retargets_only_an_unmodified_subpackage(
    fetched: str, arriving: str, here: str, expected: bool
) -> None:
    def follows(ref: str) -> UpstreamSection:
        return UpstreamSection("https://git.example.com/third.git", "/queue", ref)

    def version(ref: str) -> MemoryTree:
        if not ref:
            return MemoryTree({})
        git = f"{{repo: {follows(ref).repo}, directory: /queue, ref: {ref}}}"
        text = f"{kptfile('queue')}upstream: {{type: git, git: {git}}}\n"
        return MemoryTree({"queue/Kptfile": text.encode()})

    around = UpstreamSection("https://git.example.com/shop.git", "/shop", "v1")
    trees = version(fetched), version(arriving)
    assert retargets_subpackage(around, "v2", trees, "queue", (follows(here), None)) is expected


@pytest.mark.parametrize("with_parent", [False, True])
def test_parent_setters_are_substituted_in_subpackages(
    up: Repo, use: Repo, *, with_parent: bool
) -> None:
    """They are no edits, and what arrives is filled in, too, with what the parent has then."""

    def version(mine: str, theirs: str, more: str = "") -> dict[str, str | bytes | None]:
        function = f"{{image: fn/apply-setters:v1, configMap: {{env: {mine}}}}}"
        pipeline = f"pipeline:\n  mutators:\n    - {function}\n"
        values = f"  env: {theirs} # kpt-set: ${{env}}\n{more}"
        return {
            "app/Kptfile": kptfile("app", more=pipeline),
            "db/Kptfile": kptfile("db"),
            "db/cm.yaml": config_map("db") + values,
        }

    up.commit(version("test", "prod"), "v1")
    root = use.path / "app"
    get(up, "app@v1", root)
    get(up, "db@main", root / "db")
    file = root / "db/cm.yaml"
    file.write_text(file.read_text().replace("prod", "test"))
    up.commit(version("qa", "stage", "  host: stage.io # kpt-set: ${env}.io\n"), "v2")
    plan = update(root, "v2") if with_parent else update(root / "db")
    env = "qa" if with_parent else "test"
    assert lines(file, "kpt-set") == [
        f"env: {env} # kpt-set: ${{env}}",
        f"host: {env}.io # kpt-set: ${{env}}.io",
    ]
    assert not plan.collisions


def test_subpackage_from_the_same_repository_follows_its_parent(up: Repo, use: Repo) -> None:
    for number in "12":
        up.commit(
            {
                "shop/Kptfile": kptfile("shop"),
                "shop/cm.yaml": config_map("cm", A=number),
                "shop/cache/Kptfile": kptfile("cache"),
                "shop/cache/cm.yaml": config_map("cache", A=number),
                "other/Kptfile": kptfile("other"),
                "other/cm.yaml": config_map("other", A=number),
            },
            f"v{number}",
        )
    root = use.path / "shop"
    get(up, "shop@v1", root)
    get(up, "shop/cache@v1", root / "mine")
    get(up, "other@v1", root / "other")
    plan = update(root, "v2")
    assert [(p.directory, p.to_ref) for p in plan.packages] == [
        ("", "v2"),
        ("mine", "v2"),
        ("other", "v1"),
    ]
    assert 'A: "2"' in (root / "mine/cm.yaml").read_text()
    assert 'A: "1"' in (root / "other/cm.yaml").read_text()
    assert 'A: "2"' in (root / "cache/cm.yaml").read_text()
    assert [c.path for c in plan.changes][-2:] == ["mine/Kptfile", "Kptfile"]


def test_subpackage_with_a_different_ref_stays(up: Repo, use: Repo) -> None:
    for number in "123":
        files = {"Kptfile": kptfile("shop"), "cm.yaml": config_map("cm", A=number)}
        up.commit({f"shop/{p}": t for p, t in files.items()}, f"v{number}")
    root = use.path / "shop"
    get(up, "shop@v2", root)
    get(up, "shop@v1", root / "old")
    update(root, "v3")
    assert lines(root / "old/Kptfile", "ref:") == ["ref: v1", "ref: v1"]


def test_subpackage_follows_its_own_branch(up: Repo, use: Repo, third: Repo) -> None:
    up.commit({"shop/Kptfile": kptfile("shop")}, "v1")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    get(third, "queue@main", root / "queue")
    third.commit({"queue/q.yaml": config_map("q", A="3")})
    plan = update(root)
    assert [c.path for c in plan.changes] == ["queue/q.yaml", "queue/Kptfile"]
    assert 'A: "3"' in (root / "queue/q.yaml").read_text()
    third.commit({"queue/q.yaml": config_map("q", A="4")})
    assert update(root, recurse=False).is_empty


def test_subpackage_decisions_have_full_paths(up: Repo, use: Repo, third: Repo) -> None:
    up.commit({"shop/Kptfile": kptfile("shop")}, "v1")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    (root / "deep").mkdir()
    get(third, "queue@v1", root / "deep/queue")
    kptfile_text = (root / "deep/queue/Kptfile").read_text()
    (root / "deep/queue/Kptfile").write_text(kptfile_text.replace("ref: v1", "ref: v2", 1))
    (root / "deep/queue/q.yaml").write_text(config_map("q", A="mine"))
    plan = update(root)
    assert [d.file for d in plan.collisions] == ["deep/queue/q.yaml"]
    assert [p.directory for p in plan.packages] == ["", "deep/queue"]


def bare(third: Repo, ref: str) -> str:
    return kptfile("queue", upstream=f"{third.path}|/queue|{ref}")


def test_subpackages_without_content_are_fetched_by_get_and_updated_by_update(
    up: Repo, use: Repo, third: Repo
) -> None:
    up.commit({"shop/Kptfile": kptfile("shop"), "shop/queue/Kptfile": bare(third, "v1")}, "v1")
    up.commit({"shop/queue/Kptfile": bare(third, "v2")}, "v2")
    root = use.path / "shop"
    plan = get(up, "shop@v1", root)
    assert [p.directory for p in plan.packages] == ["", "queue"]
    assert 'A: "1"' in (root / "queue/q.yaml").read_text()
    (root / "queue/q.yaml").write_text(config_map("q", A="1", MINE="1"))
    plan = update(root, "v2")
    text = (root / "queue/q.yaml").read_text()
    assert 'A: "2"' in text and 'MINE: "1"' in text
    assert lines(root / "queue/Kptfile", "ref:") == ["ref: v2", "ref: v2"]
    assert not plan.collisions


def test_new_subpackages_are_added_completely(up: Repo, use: Repo, third: Repo) -> None:
    up.commit({"shop/Kptfile": kptfile("shop")}, "v1")
    up.commit(
        {
            "shop/bare/Kptfile": bare(third, "v1"),
            "shop/plain/Kptfile": kptfile("plain"),
            "shop/plain/cm.yaml": config_map("cm", A="1"),
        },
        "v2",
    )
    root = use.path / "shop"
    get(up, "shop@v1", root)
    before = snapshot(root)
    update(root, "v2")
    assert 'A: "1"' in (root / "bare/q.yaml").read_text()
    assert (root / "plain/cm.yaml").exists()
    assert lines(root / "bare/Kptfile", "ref:") == ["ref: v1", "ref: v1"]
    undo(root)
    assert snapshot(root) == before
    update(root, "v2", recurse=False)
    assert not (root / "bare/q.yaml").exists()


def test_vendored_subpackage_moves_with_its_parent(up: Repo, use: Repo, third: Repo) -> None:
    get(third, "queue@v1", up.path / "shop-queue")
    vendored = {p.name: p.read_bytes() for p in (up.path / "shop-queue").iterdir()}
    files: dict[str, str | bytes | None] = {f"shop/queue/{n}": c for n, c in vendored.items()}
    up.commit({"shop/Kptfile": kptfile("shop"), **files}, "v1")
    moved = up.path / "shop/queue"
    update(moved, "v2")
    (moved / "q.yaml").write_text((moved / "q.yaml").read_text() + '  TEAM: "1"\n')
    up.commit({}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    update(root, "v2")
    text = (root / "queue/q.yaml").read_text()
    assert 'A: "2"' in text and 'TEAM: "1"' in text
    assert lines(root / "queue/Kptfile", "ref:") == ["ref: v2", "ref: v2"]


def test_locally_retargeted_subpackage_follows_only_its_own_upstream(
    up: Repo, use: Repo, third: Repo
) -> None:
    third.commit({"queue/q.yaml": config_map("q", A="3")}, "v3")
    up.commit({"shop/Kptfile": kptfile("shop"), "shop/queue/Kptfile": bare(third, "v1")}, "v1")
    up.commit({"shop/queue/Kptfile": bare(third, "v2")}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    update(root / "queue", "v3")
    update(root, "v2")
    assert 'A: "3"' in (root / "queue/q.yaml").read_text()
    assert lines(root / "queue/Kptfile", "ref:") == ["ref: v3", "ref: v3"]


@pytest.mark.parametrize("edited", [False, True])
def test_upstream_deletion_applies_only_to_an_unchanged_subpackage(
    up: Repo, use: Repo, third: Repo, edited: bool
) -> None:
    up.commit(
        {
            "shop/Kptfile": kptfile("shop"),
            "shop/sub/Kptfile": kptfile("sub"),
            "shop/sub/cm.yaml": config_map("cm", A="1"),
        },
        "v1",
    )
    up.commit({"shop/sub/Kptfile": None, "shop/sub/cm.yaml": None}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    if edited:
        (root / "sub/cm.yaml").write_text(config_map("cm", A="mine"))
    plan = update(root, "v2")
    assert (root / "sub").exists() is edited
    assert bool(plan.collisions) is edited


def test_locally_deleted_subpackage_stays_deleted(up: Repo, use: Repo, third: Repo) -> None:
    up.commit({"shop/Kptfile": kptfile("shop"), "shop/queue/Kptfile": bare(third, "v1")}, "v1")
    up.commit({"shop/queue/Kptfile": bare(third, "v2")}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    for path in (root / "queue").iterdir():
        path.unlink()
    update(root, "v2")
    assert not (root / "queue/Kptfile").exists()


def test_added_on_both_sides_under_different_names_is_a_collision(
    up: Repo, use: Repo, third: Repo
) -> None:
    up.commit({"shop/Kptfile": kptfile("shop")}, "v1")
    up.commit(
        {"shop/x/Kptfile": kptfile("theirs"), "shop/x/cm.yaml": config_map("cm", A="1")}, "v2"
    )
    root = use.path / "shop"
    get(up, "shop@v1", root)
    get(third, "queue@v1", root / "x")
    before = snapshot(root / "x")
    plan = update(root, "v2")
    assert [d.file for d in plan.collisions] == ["x"]
    assert "theirs" in plan.collisions[0].note and "'x'" in plan.collisions[0].note
    assert snapshot(root / "x") == before


@pytest.mark.parametrize("was_there", [True, False])
def test_locally_fetched_subpackage_is_not_merged_with_the_parent_copy(
    up: Repo, use: Repo, third: Repo, was_there: bool
) -> None:
    third.commit({"queue/q.yaml": config_map("q", A="5")}, "v5")
    part = {"shop/queue/Kptfile": kptfile("queue"), "shop/queue/q.yaml": config_map("q", A="1")}
    up.commit({"shop/Kptfile": kptfile("shop"), **(part if was_there else {})}, "v1")
    up.commit(part | {"shop/queue/Kptfile": bare(third, "v2")}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    if was_there:
        shutil.rmtree(root / "queue")
    get(third, "queue@v5", root / "queue")
    before = snapshot(root / "queue")
    plan = update(root, "v2")
    assert snapshot(root / "queue") == before
    assert not plan.collisions
    [note] = plan.notes
    assert "queue follows" in note and "queue@v5" in note and "queue@v2" in note


def test_file_replacing_a_locally_fetched_subpackage_is_refused(
    up: Repo, use: Repo, third: Repo
) -> None:
    up.commit({"shop/Kptfile": kptfile("shop")}, "v1")
    up.commit({"shop/queue": "a file\n"}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    get(third, "queue@v1", root / "queue")
    before = snapshot(root)
    with pytest.raises(PkgUpdateError) as caught:
        update(root, "v2")
    assert caught.value.code == "paths-clash"
    assert "has queue, and local has queue/" in caught.value.why
    assert snapshot(root) == before


def test_subpackages_are_updated_at_any_depth(up: Repo, use: Repo, third: Repo) -> None:
    third.commit(
        {"stack/Kptfile": kptfile("stack"), "stack/queue/Kptfile": bare(third, "v1")}, "s1"
    )
    third.commit({"stack/queue/Kptfile": bare(third, "v2")}, "s2")
    stack = f"{third.path}|/stack|"
    up.commit(
        {
            "shop/Kptfile": kptfile("shop"),
            "shop/a/b/stack/Kptfile": kptfile("stack", upstream=stack + "s1"),
        },
        "v1",
    )
    up.commit({"shop/a/b/stack/Kptfile": kptfile("stack", upstream=stack + "s2")}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    queue = root / "a/b/stack/queue/q.yaml"
    assert 'A: "1"' in queue.read_text()
    plan = update(root, "v2")
    assert 'A: "2"' in queue.read_text()
    assert [p.directory for p in plan.packages] == ["", "a/b/stack", "a/b/stack/queue"]


def test_self_containing_package_terminates(up: Repo, use: Repo) -> None:
    itself = kptfile("again", upstream=f"{up.path}|/shop|v1")
    up.commit({"shop/Kptfile": kptfile("shop"), "shop/again/Kptfile": itself}, "v1")
    plan = get(up, "shop@v1", use.path / "shop")
    assert "would contain itself" in plan.notes[0]
    assert not (use.path / "shop/again/again").exists()


def test_subpackage_error_names_it_and_changes_nothing(up: Repo, use: Repo, third: Repo) -> None:
    up.commit({"shop/Kptfile": kptfile("shop"), "shop/cm.yaml": config_map("cm", A="1")}, "v1")
    up.commit({"shop/cm.yaml": config_map("cm", A="2")}, "v2")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    get(third, "queue@v1", root / "queue")
    path = root / "queue/Kptfile"
    path.write_text(path.read_text().replace("ref: v1", "ref: nowhere", 1))
    before = snapshot(root)
    with pytest.raises(PkgUpdateError) as caught:
        update(root, "v2")
    assert caught.value.code == "ref-unknown"
    assert caught.value.where.file == "queue/Kptfile"
    assert snapshot(root) == before


def test_each_repository_is_queried_once(up: Repo, use: Repo) -> None:
    for number in "12":
        files = {"Kptfile": kptfile("shop"), "cm.yaml": config_map("cm", A=number)}
        up.commit({f"shop/{p}": t for p, t in files.items()}, f"v{number}")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    for name in "abc":
        get(up, "shop@v1", root / name)
    asked: list[str] = []
    plan = plan_folder(root, ref="v2", allow_dirty=True, log=asked.append)
    assert [p.to_ref for p in plan.packages] == ["v2"] * 4
    assert len([line for line in asked if "ls-remote" in line or "fetch" in line]) == 1
    assert len([line for line in asked if line.startswith("git fetch")]) <= 2


ODD = {
    "local": ("bare", "names a local path"),
    "no map": (kptfile("odd") + "upstream:\n  git: {ref: v1}\n", "upstream.git.repo is missing"),
    "helper": (kptfile("odd", upstream="ext::sh -c id|/|v1"), "not allowed"),
    "outside": (kptfile("odd", upstream="https://x.example/r|/../..|v1"), "must not contain '..'"),
    "option": (kptfile("odd", upstream="--upload-pack=id|/|v1"), "begins with '-'"),
}


@pytest.mark.parametrize("case", ODD)
def test_unusual_subpackages_are_skipped_and_reported(
    up: Repo, use: Repo, third: Repo, monkeypatch: pytest.MonkeyPatch, case: str
) -> None:
    text, why = ODD[case]
    up.commit({"shop/Kptfile": kptfile("shop")}, "v1")
    text = bare(third, "v1") if text == "bare" else text
    up.commit({"shop/odd/Kptfile": text, "shop/cm.yaml": config_map("cm", A="1")}, "v2")
    monkeypatch.setenv("GIT_CONFIG_COUNT", "1")
    monkeypatch.setenv("GIT_CONFIG_KEY_0", f"url.{up.path}.insteadOf")
    monkeypatch.setenv("GIT_CONFIG_VALUE_0", "https://shop.example/up")
    root = use.path / "shop"
    fetch_package(parse_address("https://shop.example/up.git/shop@v1"), root)
    plan = update(root, "v2")
    assert len(plan.notes) == 1
    assert plan.notes[0].startswith("odd is not fetched: ") and why in plan.notes[0]
    assert [p.name for p in (root / "odd").iterdir()] == ["Kptfile"]
    assert (root / "cm.yaml").exists()


def test_independent_subpackage_follows_only_a_local_folder_rename(
    up: Repo, use: Repo, third: Repo
) -> None:
    """Renamed here, it goes on with its folder; renamed upstream, a package of ours stays."""
    files = {"web/a.yaml": config_map("a", A="1"), "web/b.yaml": config_map("b", A="1")}
    for version in ("v1", "v2"):
        commit = third.path.joinpath(".git/refs/tags", version).read_text().strip()
        source = f"{third.path}|queue|{version}"
        queue = kptfile("queue", upstream=source, lock=f"{source}|{commit}")
        files |= {"web/q/Kptfile": queue, "web/q/q.yaml": config_map("q", A=version[1:])}
        up.commit(
            {"shop/Kptfile": kptfile("shop")} | {f"shop/{p}": files[p] for p in files}, version
        )
    up.path.joinpath("shop/web").rename(up.path / "shop/front")
    up.commit({}, "v3")
    root = use.path / "shop"
    get(up, "shop@v1", root)
    (root / "web").rename(root / "mine")
    update(root, "v2")
    assert lines(root / "mine/q/Kptfile", "ref:") == ["ref: v2", "ref: v2"]
    assert 'A: "2"' in (root / "mine/q/q.yaml").read_text()
    assert not (root / "web").exists()
    other = use.path / "other"
    get(up, "shop@v2", other)
    get(third, "queue@v1", other / "web/own")
    plan = update(other, "v3")
    assert any("web/own stays where it is" in note for note in plan.notes)
    assert (other / "front/q/q.yaml").exists() and (other / "web/own/q.yaml").exists()
