"""A package is never called up to date, or updated, by mistake."""

import random
from pathlib import Path

import pytest

import pkgupdate
from pkgupdate.upstream.versions import compare_versions, parse_constraint, parse_version
from tests.support.adoption import annotations, resource


def app(version, **data):
    return resource("web", image=f"example.com/web:{version}", **data)


def test_latest_download_is_adopted_at_the_release_that_its_image_names(fork, monkeypatch):
    for tag in ("v1.0.0", "v1.1.0", "v1.2.0"):
        fork.release({}, tag)
    monkeypatch.setenv("GIT_CONFIG_COUNT", "1")
    monkeypatch.setenv("GIT_CONFIG_KEY_0", f"url.file://{fork.upstream}.insteadOf")
    monkeypatch.setenv("GIT_CONFIG_VALUE_0", "https://github.com/o/r")
    monkeypatch.setattr(
        "pkgupdate.sources.url.UrlSource._download",
        lambda _, url, *rest: app(url.split("/")[-2]).encode(),
    )
    address = "https://github.com/o/r/releases/latest/download/a.yaml"
    fork.edit({"a.yaml": app("v0.9.0")})
    assert "--original VERSION" in fork.run("adopt", "p", address).err
    fork.edit({"a.yaml": app("v1.0.0", web0="mine")})
    assert "update p@latest" in fork.ok("adopt", "p", address)
    assert "v1.0.0 → v1.2.0" in fork.ok("outdated", "p")
    fork.ok("update", "p@latest", "--allow-dirty")
    assert fork.read("a.yaml") == app("v1.2.0", web0="mine")


@pytest.mark.parametrize(
    ("layout", "followed"),
    [("v{}/a.yaml", "v{}"), ("web-{}.yaml", "web-{}.yaml")],
    ids=["folder", "file"],
)
def test_path_with_a_version_follows_each_release(fork, layout, followed):
    for number in ("1.0.0", "1.1.0", "1.1.1", "1.1.10"):
        fork.release({layout.format(number): app(number)}, f"v{number}")
    fork.edit({"a.yaml": app("1.0.0", web0="mine")})
    fork.ok("adopt", "p", f"{fork.address}/{followed.format('1.0.0')}")
    fork.edit({})
    assert "v1.0.0 → v1.1.10" in fork.ok("outdated", "p")
    for number in ("1.1.0", "1.1.1", "1.1.10"):
        assert "Verdict: clean" in fork.ok("update", f"p@v{number}", "--commit")
        assert fork.read("a.yaml") == app(number, web0="mine")
    assert "up to date" in fork.ok("outdated", "p")


def test_selected_files_follow_the_folder_of_the_release(fork):
    for tag in ("v1.0.0", "v1.1.0"):
        others = {f"{tag}/{name}.yaml": resource(name) for name in "bcd"}
        fork.release({f"{tag}/a.yaml": app(tag)} | others, tag)
    fork.edit({"a.yaml": app("v1.0.0")})
    fork.ok("adopt", "p", f"{fork.address}/v1.0.0")
    fork.edit({})
    assert "Verdict: clean" in fork.ok("update", "p@latest")
    assert annotations()["paths"] == "a.yaml /p/v1.1.0/a.yaml"


def test_release_without_its_own_path_needs_a_review(fork):
    fork.release({"v1.0.0/a.yaml": app("v1.0.0")}, "v1.0.0")
    fork.release({"other.txt": "text"}, "v1.1.0")
    fork.ok("get", f"{fork.address}/v1.0.0@v1.0.0", "p")
    assert "not-applied" in fork.ok("update", "p@latest", "--allow-dirty")


def test_lock_that_kept_an_old_path_is_outdated_and_catches_up(fork):
    for tag in ("v1.0.0", "v1.1.0"):
        fork.release({f"{tag}/a.yaml": app(tag)}, tag)
    fork.ok("get", f"{fork.address}/v1.0.0@v1.1.0", "p")
    assert fork.run("outdated", "p", "--exit-code").code == 1
    fork.ok("update", "p@latest", "--allow-dirty")
    assert "web:v1.1.0" in fork.read("a.yaml")


def test_kubernetes_version_in_a_path_is_not_a_release(fork):
    fork.release({"1.23/a.yaml": app("a"), "1.24/a.yaml": app("b")}, "v0.1.0")
    fork.release({"1.23/a.yaml": app("c")}, "v1.24.0")
    fork.ok("get", f"{fork.address}/1.23@v0.1.0", "p")
    fork.ok("update", "p@latest", "--allow-dirty")
    assert "web:c" in fork.read("a.yaml")


@pytest.mark.parametrize("image", ["v1.0.0", "stable"])
def test_untagged_copy_follows_the_prefixed_releases(fork, image):
    fork.release({"a.yaml": app(image, mode="a")}, "server-v1.0.0", "chart-3.0.0")
    fork.release({"a.yaml": app(image, mode="b")})
    fork.release({"a.yaml": app("v1.1.0", mode="c")}, "server-v1.1.0", "chart-3.1.0")
    fork.release({"a.yaml": app("nightly", mode="d")})
    fork.edit({"a.yaml": app(image, mode="b")})
    pkgupdate.adopt("p", f"{fork.address}/a.yaml")
    assert "→ server-v1.1.0" in fork.ok("outdated", "p")


@pytest.mark.parametrize("options", [(), ("--walk=tags",)])
def test_latest_moves_a_package_from_its_branch_to_prefixed_releases(fork, options):
    fork.release({"a.yaml": app("v1.0.0", mode="a")}, "server-v1.0.0")
    fork.release({"a.yaml": app("v1.0.0", mode="b")})
    fork.edit({"a.yaml": app("v1.0.0", mode="b")})
    fork.ok("adopt", "p", f"{fork.address}/a.yaml@main")
    assert annotations()["version"] == "main"
    fork.edit({})
    fork.release({"a.yaml": app("v1.1.0", mode="c")}, "server-v1.1.0")
    fork.release({"a.yaml": app("nightly", mode="d")})
    fork.ok("update", "p@latest", *options)
    assert annotations()["version"] == "server-v1.1.0"


def test_a_copy_that_runs_a_release_waits_for_the_next_one(fork):
    fork.release({"a.yaml": app("v0.9.0")}, "v1.0.0")
    copied = fork.release({"a.yaml": app("v1.0.0")})
    fork.edit({"a.yaml": app("v1.0.0")})
    fork.ok("adopt", "p", f"{fork.address}/a.yaml")
    assert annotations()["version"] == copied
    fork.release({"a.yaml": app("nightly")})
    assert "up to date" in fork.ok("outdated", "p")
    fork.release({"a.yaml": app("v1.0.1")}, "v1.0.1")
    assert "→ v1.0.1" in fork.ok("outdated", "p")


def test_copy_older_than_all_tags_follows_the_family_of_its_known_add_on(fork, monkeypatch):
    fork.release({"a.yaml": app("0.26.1")})
    fork.release({"a.yaml": app("v1.0.0", mode="b")}, "controller-v1.0.0", "ingress-nginx-2.0.0")
    fork.release({"a.yaml": app("nightly", mode="c")})
    fork.edit({"a.yaml": app("0.26.1")})
    repo = "https://github.com/kubernetes/ingress-nginx.git"
    monkeypatch.setenv("GIT_CONFIG_COUNT", "1")
    monkeypatch.setenv("GIT_CONFIG_KEY_0", f"url.file://{fork.upstream}.insteadOf")
    monkeypatch.setenv("GIT_CONFIG_VALUE_0", repo)
    assert "follows the branch" not in fork.ok("adopt", "p", f"{repo}/p/a.yaml")
    assert "→ controller-v1.0.0" in fork.ok("outdated", "p")


@pytest.mark.parametrize(
    ("tags", "locked", "successor"),
    [
        # The repository is called `up`.
        ("v2.7.0 up-7.0.0 up-7.1.0 up-8.0.0-rc.1", "v2.7.0", "up-7.1.0"),
        ("nginx-0.30.0 v0.34.0", "nginx-0.30.0", "v0.34.0"),
        ("up-7.0.0 v2.7.0 up-7.1.0", "v2.7.0", ""),
        ("v2.7.0 up-cli-0.1.0", "v2.7.0", ""),
        ("v2.7.0 other-7.0.0", "v2.7.0", ""),
        ("v2.7.0 helm-chart-4.0.0", "v2.7.0", ""),
        ("p-v1.0.0 db-v5.0.0", "p-v1.0.0", ""),
    ],
)
def test_abandoned_tag_family_is_reported(fork, tags, locked, successor):
    for number, tag in enumerate(tags.split()):
        fork.release({"a.yaml": app("stable", mode=f"m{number}")}, tag)
    fork.edit({"a.yaml": app("stable", mode=f"m{tags.split().index(locked)}")})
    fork.ok("adopt", "p", fork.address, "--original", locked)
    fork.edit({})
    output = " ".join(fork.ok("outdated", "p").split())
    assert (f"such as {successor};" if successor else "Everything is up to date") in output
    assert ("last tag of its form" in fork.ok("update", "p@latest")) is bool(successor)


def test_tags_of_another_folder_are_not_followed(fork):
    fork.release({"web/a.yaml": app("stable"), "db/a.yaml": resource("db")}, "db-v1.0.0")
    fork.release({"web/a.yaml": app("stable", mode="b")}, "db-v1.1.0")
    fork.edit({"a.yaml": app("stable")})
    assert "follows the branch main" in fork.ok("adopt", "p", f"{fork.address}/web")


@pytest.mark.parametrize(
    ("tags", "locked", "expected"),
    [
        ("v1.8.0 v1.8.0-hotfix.1", "v1.8.0-hotfix.1", "v1.8.0-hotfix.1"),
        ("v1.8.0 v1.8.0-hotfix.1 v1.8.1", "v1.8.0-hotfix.1", "v1.8.1"),
        ("v1.10.0 v1.1.0 v1.2.0", "v1.1.0", "v1.2.0"),
        ("v1.4.0-acme.1 v1.4.1-acme.1 v1.5.0-rc.1", "v1.4.0-acme.1", "v1.4.1-acme.1"),
        ("v2026-01-29 v2026-01-30 v2026-01-30-2 v2026-01-30-10", "v2026-01-29", "v2026-01-30-10"),
    ],
)
@pytest.mark.parametrize("setting", ["latest", "minor"])
def test_newest_version_is_selected(fork, monkeypatch, tags, locked, expected, setting):
    for tag in tags.split():
        fork.release({"a.yaml": app(tag)}, tag)
    fork.get(locked)
    monkeypatch.setenv("PKGUPDATE_RANGE", setting)
    fork.ok("update", "p")
    assert f"web:{expected}\n" in fork.read("a.yaml")


def test_a_suffix_admits_only_releases_and_its_own_kind():
    rng, locked = random.Random(1), parse_version("v1.4.0-acme.1")
    for _ in range(300):
        suffix = rng.choice(["", "-acme.2", "-rc.1", "-RC1", "-acme.2-rc.1", "-other.1"])
        version = parse_version(
            f"v{rng.randint(1, 2)}.{rng.choice('045')}.{rng.randint(0, 1)}{suffix}"
        )
        if compare_versions(version, locked) > 0:
            is_admitted = suffix in ("", "-acme.2")
            assert parse_constraint("latest", locked=locked).allows(version) == is_admitted
            in_minor = parse_constraint("^1.4.0-acme.1", locked=locked).allows(version)
            assert in_minor == (is_admitted and version.numbers[0] == 1)


@pytest.mark.parametrize("day", ["2026-01-30", "20260130", "2026.1.30"])
def test_revision_comes_after_its_date(day):
    plain, second, tenth = (parse_version(day + revision) for revision in ("", "-2", "-10"))
    assert compare_versions(plain, second) < 0 < compare_versions(tenth, second)
    assert not tenth.is_prerelease


def test_removed_files_are_listed_at_once_with_the_way_to_accept_that(fork):
    fork.release({f"deploy/{name}.yaml": resource(name) for name in "abcdefg"}, "v1")
    fork.edit({f"{name}.yaml": resource(name) for name in "abc"})
    fork.ok("adopt", "p", f"{fork.address}/deploy")
    fork.edit({})
    removed = {f"deploy/{name}.yaml": None for name in "ab"}
    fork.release(removed | {f"testdata/{n}.yaml": resource(n, test="yes") for n in "ab"}, "v2")
    options = "--moved /p/deploy/a.yaml= --moved /p/deploy/b.yaml="
    assert options in " ".join(fork.run("update", "p@v2").err.split())
    fork.ok("update", "p@v2", *options.split())
    assert not Path("p/a.yaml").exists() and Path("p/c.yaml").exists()


@pytest.mark.parametrize(("new", "warns"), [("", True), ("  externalName: a.example\n", False)])
def test_service_that_loses_its_selector_warns(fork, new, warns):
    service = (
        "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports: [{port: 80}]\n"
    )
    fork.release({"a.yaml": f"{service}  selector: {{app: web}}\n"}, "v1.0.0")
    fork.release({"a.yaml": service + new}, "v1.0.1")
    fork.get("v1.0.0")
    assert ("no longer gets endpoints" in " ".join(fork.ok("update", "p@latest").split())) == warns
