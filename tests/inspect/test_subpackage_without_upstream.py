"""A subpackage without an upstream points to the package that updates it."""

import pytest

from tests.inspect.inspect_repos import Monorepo, kptfile


@pytest.fixture
def app(processes, tmp_path, work, run):
    upstream = Monorepo(tmp_path / "up")
    files = {f"{path}/Kptfile": kptfile("a") for path in ("app", "app/db", "app/db/backup")}
    upstream.commit(files, "Start", 1)
    upstream.git("tag", "v1")
    assert run("get", upstream.address("app", "v1"), "app").code == 0
    upstream.git("init", "--quiet", str(work))
    return work / "app"


@pytest.mark.parametrize("command", ["update", "update @v1 --walk", "plan", "diff", "log"])
def test_the_error_names_the_nearest_parent_with_an_upstream(app, run, monkeypatch, command):
    monkeypatch.chdir(app / "db/backup")
    refused = run(*command.split())
    assert refused.code == 3
    assert "parent package app" in refused.err
    target = "../..@v1" if "@v1" in command else "../.."
    assert f"pkgupdate update {target}\n" in refused.err


def test_without_such_a_parent_the_error_advises_an_upstream(app, run):
    (app / "Kptfile").write_text(kptfile("app"))
    assert "add upstream.git" in run("update", "app/db", "--allow-dirty").err
