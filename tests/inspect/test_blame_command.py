"""`pkgupdate blame`: who set each value, whatever the history looks like."""

import json
import re
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.inspect.inspect_repos import Monorepo
from tests.inspect.inspect_run import Run

REPLICAS = "spec.replicas"
Told = dict[str, tuple[str, str, str]]
"""By path: source, subject of the commit here, ref."""


@pytest.fixture
def config(work: Path) -> Monorepo:
    """A repository that consumes packages."""
    repo = Monorepo(work / "config")
    repo.commit({"README.md": "ours\n"}, "Begin")
    return repo


@pytest.fixture
def fetched(config: Monorepo, up: Monorepo, run: Run) -> Monorepo:
    """The package `web` at v1.0.0, with a label of our own."""
    assert run("get", up.address("web", "v1.0.0"), config.path / "web").code == 0
    config.commit({}, "Get web")
    edit(config, "kind: Deployment", "kind: Deployment\nowner: us", "Own it", day=2)
    return config


def edit(
    repo: Monorepo, before: str, after: str, message: str, *, at: str = "web", day: int = 3
) -> str:
    file = repo.path / at / "app.yaml"
    text = file.read_text()
    assert before in text
    return repo.commit({f"{at}/app.yaml": text.replace(before, after, 1)}, message, day)


def blame(run: Run, package: Path, *more: str) -> Told:
    outcome = run("blame", package, *more, "--format=json")
    assert outcome.code == 0, outcome.err
    return {
        value["path"]: (
            value["source"],
            (value["commit"] or {}).get("subject", ""),
            (value["upstream"] or {}).get("ref", ""),
        )
        for value in json.loads(outcome.out)["values"]
        if value["file"] != "Kptfile"
    }


def update(config: Monorepo, run: Run, message: str = "Update web", at: str = "web") -> None:
    assert run("update", f"{config.path / at}@v1.1.0", "--allow-dirty").code == 0
    config.commit({}, message)


def squashed(config: Monorepo, run: Run) -> None:
    """An update and an edit in one commit, as after a squash merge."""
    update(config, run, "a")
    edit(config, "owner: us", "owner: you", "b")
    config.git("reset", "--soft", "HEAD~2")
    config.git("commit", "-q", "-m", "Update web")


def renamed_folder(config: Monorepo, run: Run) -> None:
    update(config, run)
    config.git("mv", "web", "site")
    config.git("commit", "-q", "-m", "Call it site")
    config.git("mv", "site", "web")
    config.git("commit", "-q", "-m", "Call it web again")


def merged(config: Monorepo, run: Run) -> None:
    """An update on a branch; the main branch sees the merge."""
    config.git("checkout", "-q", "-b", "update")
    update(config, run, "On the branch")
    config.git("checkout", "-q", "main")
    config.commit({"README.md": "more\n"}, "Elsewhere")
    config.git("merge", "-q", "--no-ff", "-m", "Update web", "update")


def rebased(config: Monorepo, run: Run) -> None:
    """An update on a branch that was rebased onto other work."""
    config.git("checkout", "-q", "-b", "update")
    update(config, run)
    config.git("checkout", "-q", "main")
    config.commit({"README.md": "more\n"}, "Elsewhere")
    config.git("rebase", "-q", "main", "update")


def moved_file(config: Monorepo, run: Run) -> None:
    update(config, run)
    config.git("mv", "web/app.yaml", "web/deployment.yaml")
    config.git("commit", "-q", "-m", "Name the file")


@pytest.mark.parametrize("history", [update, squashed, renamed_folder, merged, rebased, moved_file])
@pytest.mark.slow
def test_blame_distinguishes_upstream_and_local_sources(
    fetched: Monorepo, run: Run, history: Callable[[Monorepo, Run], None]
) -> None:
    history(fetched, run)
    found = blame(run, fetched.path / "web")
    assert found[REPLICAS] == ("upstream", "Update web", "v1.1.0")
    assert found["metadata.name"] == ("upstream", "Get web", "v1.0.0")
    owner = ("local", "Update web" if history is squashed else "Own it", "")
    assert found["owner"] == owner


def test_blame_handles_two_updates_in_one_commit(fetched: Monorepo, up: Monorepo, run: Run) -> None:
    """What the first one brought came with the last one, as far as the history knows."""
    update(fetched, run, "a")
    edit(up, "replicas: 4", "replicas: 4\n  paused: true", "Pause")
    up.git("tag", "v1.2.0")
    assert run("update", f"{fetched.path / 'web'}@v1.2.0").code == 0
    fetched.git("commit", "-q", "-a", "--amend", "-m", "Update web")
    found = blame(run, fetched.path / "web")
    assert found[REPLICAS] == found["spec.paused"] == ("upstream", "Update web", "v1.2.0")
    assert found["owner"] == ("local", "Own it", "")


def test_blame_handles_a_copied_package(fetched: Monorepo, run: Run, work: Path) -> None:
    other = Monorepo(work / "other")
    for file in (fetched.path / "web").iterdir():
        (other.path / "web").mkdir(exist_ok=True)
        (other.path / "web" / file.name).write_bytes(file.read_bytes())
    other.commit({}, "Copy web")
    found = blame(run, other.path / "web")
    assert found[REPLICAS] == ("upstream", "Copy web", "v1.0.0")
    assert found["owner"] == ("local", "Copy web", "")


def test_shallow_clone_reports_where_its_history_ends(
    fetched: Monorepo, run: Run, work: Path
) -> None:
    update(fetched, run)
    edit(fetched, "owner: us", "owner: you", "Change hands")
    fetched.git("clone", "-q", "--depth=2", f"file://{fetched.path}", str(work / "clone"))
    oldest = fetched.git("rev-parse", "--short=7", "HEAD~1")
    out = run("blame", work / "clone" / "web", "*").out
    assert f"upstream v1.1.0  ^{oldest}  {REPLICAS}: 4" in out
    assert "Change hands" in out
    assert f"note: the history of this clone ends at {oldest}" in out


def test_blame_marks_uncommitted_and_derived_values(fetched: Monorepo, run: Run) -> None:
    edit(fetched, "owner: us", "owner: fn", "Update labels by kpt fn render")
    file = fetched.path / "web" / "app.yaml"
    file.write_text(file.read_text().replace("replicas: 3", "replicas: 7"))
    (fetched.path / "web" / "new.yaml").write_text("a: 1\n")
    found = blame(run, fetched.path / "web")
    assert found["owner"][0] == "derived"
    assert found[REPLICAS] == found["a"] == ("uncommitted", "", "")


def test_blame_attributes_upstream_values_with_local_setters(
    config: Monorepo, up: Monorepo, run: Run
) -> None:
    function = "{image: x/apply-setters:v1, configMap: {env: prod}}"
    kptfile = f"apiVersion: kpt.dev/v1\nkind: Kptfile\npipeline:\n  mutators:\n    - {function}\n"
    volume = "apiVersion: v1\nkind: Volume\nname: prod # kpt-set: ${env}\nemptyDir: {}\n"
    up.commit({"shop/Kptfile": kptfile}, "Begin")
    up.git("tag", "v2.0.0")
    up.commit({"shop/volume.yaml": volume}, "Add a volume")
    up.git("tag", "v2.1.0")
    shop = config.path / "shop"
    assert run("get", up.address("shop", "v2.0.0"), shop).code == 0
    (shop / "Kptfile").write_text((shop / "Kptfile").read_text().replace("prod", "test"))
    config.commit({}, "Get shop")
    assert run("update", f"{shop}@v2.1.0").code == 0
    config.commit({}, "Update shop")
    found = blame(run, shop)
    assert found["name"] == ("derived", "Update shop", "")
    assert found["emptyDir"] == ("upstream", "Update shop", "v2.1.0")


def test_blame_notes_that_the_upstream_version_cannot_be_fetched(
    fetched: Monorepo, up: Monorepo, run: Run, work: Path
) -> None:
    up.path.rename(work / "elsewhere")
    outcome = run("blame", fetched.path / "web", "*:spec", "--cache-dir", work / "empty")
    assert f"local  {fetched.git('rev-parse', '--short=7', 'HEAD~1')}  {REPLICAS}: 3" in outcome.out
    assert "note: upstream's v1.0.0 can no longer be fetched" in outcome.out


def test_deep_blame_names_the_upstream_commit(fetched: Monorepo, up: Monorepo, run: Run) -> None:
    update(fetched, run)
    out = run("blame", fetched.path / "web", f"*:{REPLICAS}", "--deep").out
    theirs = up.git("rev-parse", "--short=7", "v1.1.0")
    assert f"  {theirs}  {REPLICAS}: 4" in out
    assert out.endswith(f"\nUpstream's commits\n  {theirs}  2026-03-01  Ada  Scale up\n")


def test_unknown_resource_or_field_gets_a_suggestion(fetched: Monorepo, run: Run) -> None:
    outcome = run("blame", fetched.path / "web", "apps/Deployment/wep")
    assert outcome.code == 3
    assert "error[nothing-there]" in outcome.err
    assert "did you mean 'apps/Deployment/shop/app'?" in outcome.err
    outcome = run("blame", fetched.path / "web", "Deployment/app:spec.replica")
    assert "did you mean 'spec.replicas'?" in outcome.err


def test_package_argument_is_optional_inside_the_package(
    fetched: Monorepo, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(fetched.path / "web")
    for words in ([f"Deployment/app:{REPLICAS}"], ["Deployment", "app", "replicas"]):
        assert f"{REPLICAS}: 3" in run("blame", *words).out


def test_blame_outside_a_repository_is_an_error(up: Monorepo, run: Run, work: Path) -> None:
    assert run("get", up.address("web", "v1.0.0"), work / "web").code == 0
    assert "error[not-a-repository]" in run("blame", work / "web").err


def test_cached_trace_gives_the_same_result(fetched: Monorepo, run: Run) -> None:
    package = fetched.path / "web"
    assert blame(run, package)["owner"][1] == "Own it"
    traces = fetched.path / ".git" / "pkgupdate"
    assert list(traces.glob("*/trace-*"))
    update(fetched, run)
    edit(fetched, "owner: us", "owner: you", "Change hands")
    found = blame(run, package)
    assert found["owner"][1] == "Change hands"
    for kept in traces.glob("*/*-*"):
        kept.write_text("{}")
    assert blame(run, package) == found


def test_cached_output_is_invalidated_when_files_change(fetched: Monorepo, run: Run) -> None:
    package = fetched.path / "web"
    assert blame(run, package)["owner"] == ("local", "Own it", "")
    (answer,) = (fetched.path / ".git" / "pkgupdate").glob("*/answer-*")
    answer.write_text(answer.read_text().replace("Own it", "As kept"))
    assert blame(run, package)["owner"] == ("local", "As kept", "")
    file = package / "app.yaml"
    for owner in ("you", "them"):
        file.write_text(file.read_text().replace("owner: ", f"owner: {owner}"))
        assert blame(run, package)["owner"] == ("uncommitted", "", "")
        assert f"owner: {owner}" in run("blame", package, "*:owner").out
    edit(fetched, "owner: ", "owner: for-", "Change hands")
    assert blame(run, package)["owner"] == ("local", "Change hands", "")


def test_verbose_report_names_the_author_of_kept_values(fetched: Monorepo, run: Run) -> None:
    who = f'({fetched.git("rev-parse", "--short=7", "HEAD")}, "Own it")'
    arguments = ("update", f"{fetched.path / 'web'}@v1.1.0", "--dry-run")
    assert who in run(*arguments, "-v").out
    assert who not in run(*arguments).out


def test_reports_name_who_changed_a_function(config: Monorepo, up: Monorepo, run: Run) -> None:
    """Its path in reports is by the image, and that of the Kptfile has no resource."""

    def publish(message: str, version: int, **setters: int) -> None:
        function = f"{{image: example.com/apply-setters:v{version}, configMap: {setters}}}"
        head = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: fn}\n"
        up.commit({"fn/Kptfile": f"{head}pipeline:\n  mutators:\n    - {function}\n"}, message)
        up.git("tag", f"v{version}")

    publish("One", 1, a=1)
    assert run("get", up.address("fn", "v1"), config.path / "fn").code == 0
    config.commit({}, "Get fn")
    file = config.path / "fn" / "Kptfile"
    config.commit({"fn/Kptfile": file.read_text().replace("'a': 1", "'a': 5")}, "Five")
    assert "1 → 5 (" in run("diff", config.path / "fn").out
    publish("Two", 2, a=2)
    out = run("update", f"{config.path / 'fn'}@v2", "--dry-run").out
    assert re.search(r'local     "?5"? \(\w{7}, "Five"\)', out), out
    words = ["Kptfile", "mutators", "apply-setters.configMap.a"]  # as that report has it
    assert "Five" in run("blame", config.path / "fn", *words).out


def test_diff_and_status_name_who_changed_a_value(fetched: Monorepo, run: Run) -> None:
    edit(fetched, "replicas: 3", "replicas: 7", "Black Friday")
    commit = fetched.git("rev-parse", "--short=7", "HEAD")
    line = f'~ {REPLICAS}: 3 → 7 ({commit}, "Black Friday")\n'
    package = fetched.path / "web"
    assert line in run("diff", package).out
    assert line in run("status", "-v", package).out
    assert "Black Friday" not in run("status", package).out
    found = run("diff", f"{package}@v1.1.0", "--keep-local").out
    assert f"~ {REPLICAS}: 3 → 4\n" in found and "1 difference in 1 resource." in found


def test_diff_names_who_changed_the_key_of_an_item(
    config: Monorepo, up: Monorepo, run: Run
) -> None:
    """The port of a service is what it is known by; later changes of it have their own commit."""
    head = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  ports:\n"
    ports = (
        "    - name: http\n      port: 80\n    - name: more\n      port: 90\n      targetPort: 1\n"
    )
    kptfile = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: ports}\n"
    up.commit({"ports/app.yaml": head + ports, "ports/Kptfile": kptfile})
    assert run("get", up.address("ports", "main"), config.path / "ports").code == 0
    config.commit({}, "Get it")
    edits = ("port: 80", "port: 81"), ("port: 81", "port: 82"), ("port: 90", "port: 91")
    for day, (before, after) in enumerate((*edits, ("targetPort: 1", "targetPort: 2")), 3):
        edit(config, before, after, f"To {after}", at="ports", day=day)
    told = run("diff", config.path / "ports").out
    assert re.findall(r'(\S+): \S+ → \S+ \(\w+, "(.*)"\)', told) == [
        ("spec.ports[port=80,protocol=TCP].port", "To port: 82"),
        ("spec.ports[port=90,protocol=TCP].port", "To port: 91"),
        ("spec.ports[port=90,protocol=TCP].targetPort", "To targetPort: 2"),
    ]


def test_blame_lists_locally_changed_files_and_their_authors(fetched: Monorepo, run: Run) -> None:
    """A file as upstream has it is not told of, whoever changed it in between."""
    package = fetched.path / "web"
    edit(fetched, "owner: us", "owner: you", "Change hands")
    (package / "run.sh").unlink()
    fetched.commit({"web/own.yaml": "a: 1\n"}, "Our own", day=4)
    (package / "new.yaml").write_text("a: 1\n")
    ids = fetched.git("log", "--format=%h", "--abbrev=7", "-3").split()
    assert run("blame", package).out.splitlines()[:5] == [
        "web: 4 files changed locally since v1.0.0",
        f"  changed      {ids[1]} {ids[2]}  app.yaml",
        "  uncommitted                   new.yaml",
        f"  added        {ids[0]}          own.yaml",
        f"  deleted      {ids[0]}          run.sh",
    ]


def test_reverted_edits_are_not_changes(fetched: Monorepo, run: Run) -> None:
    edit(fetched, "\nowner: us", "", "Give it back")
    for _ in range(2):  # the second answer is a kept one
        assert (
            run("blame", fetched.path / "web").out == "web: nothing changed locally since v1.0.0\n"
        )


@pytest.mark.parametrize("history", [renamed_folder, merged])
def test_updates_are_not_local_changes(
    fetched: Monorepo, run: Run, history: Callable[[Monorepo, Run], None]
) -> None:
    history(fetched, run)
    out = run("blame", fetched.path / "web").out
    assert out.startswith("web: 1 file changed locally since v1.1.0\n  changed  ")
    assert [line.split("  ")[-1] for line in out.splitlines()[4:]] == ["Own it"]


def test_blame_detects_an_edit_made_before_the_fetch_was_committed(
    fetched: Monorepo, run: Run
) -> None:
    fetched.git("reset", "--soft", "HEAD~2")
    fetched.git("commit", "-q", "-m", "Get web")
    assert run("blame", fetched.path / "web").out.endswith("  Ada  Get web\n")
