"""Links from upstream's folder to elsewhere in its repository."""

import json
from pathlib import Path

import pytest

from pkgupdate.util.limits import LIMITS
from tests.support.forks import config_map


def link(fork, name, target):
    path = fork.upstream / "p" / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.symlink_to(target)


def shared(version):
    return {"../shared/cache.yaml": config_map("cache", version=version)}


@pytest.fixture
def linked(fork):
    link(fork, "cache.yaml", "../shared/cache.yaml")
    fork.release({"web.yaml": config_map("web", a="b")} | shared("one"), "v1")
    fork.release(shared("two"), "v2", message="only the target")
    fork.release(shared("three"), "v3")
    return fork


def test_a_copy_has_the_content_and_follows_its_changes(linked):
    linked.get("v1")
    assert not Path("p/cache.yaml").is_symlink()
    assert json.loads(linked.ok("diff", "p", "--format=json"))["differences"] == []
    assert "only the target" in linked.ok("log", "p@v2")
    assert "two" in linked.ok("diff", "p@v2")
    linked.edit({"cache.yaml": config_map("cache", version="one", own="edit")})
    for tag, version in (("v2", "two"), ("v3", "three"), ("v1", "one")):
        linked.ok("update", f"p@{tag}", "--commit", "--on-conflict=fail", "--fail-on-warning")
        assert linked.read("cache.yaml") == config_map("cache", version=version, own="edit")


@pytest.mark.parametrize("name", ["cache.yaml", "renamed.yaml"])
def test_a_copy_made_with_cp_l_gets_the_changes(linked, name):
    linked.edit({"web.yaml": config_map("web", a="b"), name: config_map("cache", version="one")})
    linked.ok("adopt", "p", linked.address, "--original=v1")
    linked.edit({})
    linked.ok("update", "p@v2")
    assert "two" in linked.read(name)


def test_a_package_that_never_had_the_content_is_not_stopped(linked):
    linked.get("v1", {"cache.yaml": None})
    linked.ok("update", "p@v2", "--on-conflict=fail", "--fail-on-warning")
    assert not Path("p/cache.yaml").exists()


def test_an_allowed_link_stays_a_link(linked):
    linked.ok("get", f"{linked.address}@v1", "p", "--allow-outside-links")
    linked.edit({})
    linked.ok("update", "p@v2")
    assert str(Path("p/cache.yaml").readlink()) == "../shared/cache.yaml"


def test_kpt_compat_brings_no_content(linked, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_KPT_COMPAT", "true")
    linked.get("v1")
    assert not Path("p/cache.yaml").exists()


def test_links_to_folders_and_to_links_are_followed(fork):
    link(fork, "crds", "../alias")
    link(fork, "../alias", "real/crds")
    link(fork, "../real/crds/b.yaml", "../../shared/cache.yaml")
    link(fork, "../real/crds/loop", "..")
    fork.release({"../real/crds/a.yaml": config_map("a", k="v")} | shared("one"), "v1")
    fork.get("v1")
    assert "name: a" in fork.read("crds/a.yaml") and "one" in fork.read("crds/b.yaml")
    assert Path("p/crds/loop").is_symlink()


@pytest.mark.parametrize(
    "target",
    ["../../outside.yaml", "{top}/outside.yaml", "../.git/config", "../hop", "..", "../no"],
)
def test_a_link_never_leads_out_of_the_repository(fork, target):
    top = fork.upstream.parent
    (top / "outside.yaml").write_text(config_map("outside", k="v"))
    link(fork, "x.yaml", target.format(top=top))
    link(fork, "../hop", "../outside.yaml")
    fork.release({"web.yaml": config_map("web", a="b")}, "v1")
    fork.get("v1")
    assert sorted(path.name for path in Path("p").iterdir()) == ["Kptfile", "web.yaml"]


def test_linked_files_count_towards_the_limit(fork, monkeypatch):
    for number in range(5):
        link(fork, f"copy{number}", "../many")
    fork.release({f"../many/{n}.yaml": config_map(f"c{n}", k="v") for n in range(8)}, "v1")
    monkeypatch.setattr(LIMITS, "max_entries", LIMITS.max_entries)  # the command sets it
    monkeypatch.setenv("PKGUPDATE_MAX_ENTRIES", "20")
    done = fork.run("get", f"{fork.address}@v1", "p")
    assert "error[too-large]" in done.err and not Path("p").exists()
