"""`update --walk`: upstream's history, one commit for each step."""

import json
import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from pkgupdate.git.repository.process import Git
from pkgupdate.journal import system_calls
from tests.support.example import git
from tests.support.program import Outcome, Run

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
COMMITS = 40
TAGS = {1: "v1", 5: "v1.1", 20: "v2", COMMITS: "v3"}
Files = dict[str, str]


def config_map(name: str, **data: object) -> str:
    lines = "".join(f'  {key}: "{value}"\n' for key, value in data.items())
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n{lines}"


def function(name: str, **data: str) -> str:
    lines = "".join(f"        {key}: {value}\n" for key, value in data.items())
    return f"    - image: {name}:v0.1\n      configMap:\n{lines}"


def versions() -> list[tuple[str, Files]]:
    """The subject and the files of each commit: functions, moves, deletions and a revert."""
    files: Files = {"shop/Kptfile": KPTFILE, "shop/web.yaml": config_map("web", color="blue", n=0)}
    found = [("Add the shop", dict(files))]

    def commit(subject: str, **changed: str | None) -> None:
        for path, text in changed.items():
            name = f"shop/{path.replace('_', '.')}"
            if text is None:
                del files[name]
            else:
                files[name] = text
        found.append((subject, dict(files)))

    mutators = KPTFILE + "pipeline:\n  mutators:\n" + function("set-labels", app="shop")
    commit("Label all", Kptfile=mutators)
    commit("Make it green", web_yaml=config_map("web", color="green", n=0, shade="dark"))
    commit('Revert "Make it green"', web_yaml=config_map("web", color="blue", n=0))
    commit("Add a cache", cache_yaml=config_map("cache", size=1))
    commit("Move the cache", cache_yaml=None, data_yaml=config_map("cache", size=1))
    commit("Annotate all", Kptfile=mutators + function("set-annotations", team="web"))
    commit("Add a queue", queue_yaml=config_map("queue", size=1))
    commit("Delete the queue", queue_yaml=None)
    for number in range(1, COMMITS - len(found) + 1):
        commit(f"Grow to {number}", web_yaml=config_map("web", color="blue", n=number))
    return found


@pytest.fixture(scope="module")
def catalog(processes, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """An upstream of 40 commits."""
    repository = tmp_path_factory.mktemp("upstream")
    lines = []
    for number, (subject, files) in enumerate(versions(), 1):
        who = f"Ann <ann@example.org> {1735689600 + number * 3600} +0000"
        lines += ["commit refs/heads/main", f"author {who}", f"committer {who}"]
        lines += [f"data {len(subject)}", subject, "deleteall"]
        for path, text in files.items():
            lines += [f"M 644 inline {path}", f"data {len(text)}", text]
        if tag := TAGS.get(number):
            lines += [f"reset refs/tags/{tag}", "from refs/heads/main", ""]
    git(repository, "init", "-q", "-b", "main")
    subprocess.run(
        ["git", "-C", repository, "fast-import", "--quiet"],
        input="\n".join(lines) + "\n",
        text=True,
        check=True,
    )
    return repository


Edit = Callable[[str, str, str], None]


@pytest.fixture
def yours(catalog: Path, tmp_path: Path, run: Run, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A repository with the package at v1."""
    yours = tmp_path / "yours"
    git(tmp_path, "init", "-q", "-b", "main", str(yours))
    monkeypatch.chdir(yours)
    assert run("get", f"file://{catalog}/.git/shop@v1", "shop").code == 0
    git(yours, "add", "-A")
    git(yours, "commit", "-qm", "get")
    return yours


def edit(yours: Path, old: str, new: str) -> None:
    """Edit the local package and commit the change."""
    file = yours / "shop" / "web.yaml"
    text = file.read_text()
    assert old in text
    file.write_text(text.replace(old, new))
    git(yours, "commit", "-qam", "ours")


def package(yours: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in (yours / "shop").iterdir()}


def outcomes(done: Outcome) -> list[str]:
    return [step["outcome"] for step in json.loads(done.out)["steps"]]


@pytest.mark.slow
def test_each_upstream_commit_becomes_a_local_commit(yours: Path, run: Run, catalog: Path) -> None:
    edit(yours, 'n: "0"\n', 'n: "0"\n  own: "1"\n')
    before = git(yours, "rev-parse", "HEAD")
    done = run("update", "shop@v2", "--walk", "--format=json")
    assert done.code == 0, done.err
    assert outcomes(done) == ["merged"] * 19
    subjects = git(yours, "log", "--format=%s", f"{before.strip()}..").splitlines()
    assert subjects == [subject for subject, _ in versions()][19:0:-1]
    last = git(yours, "log", "-1", "--format=%B%n%aI")
    commit = git(catalog, "rev-parse", "v2").strip()
    assert re.search(rf"\n\nUpstream-Commit: {commit}\nUpstream-Ref: v2\n", last)
    assert "\nUpstream-Author: Ann <ann@example.org>\n" in last
    assert "2 files changed: 1 applied, 1 of yours kept." in last
    assert last.strip().endswith("2025-01-01T20:00:00+00:00")
    walked = package(yours)
    git(yours, "reset", "-q", "--hard", before.strip())
    assert run("update", "shop@v2").code == 0
    assert package(yours) == walked


def test_walk_by_tags_makes_one_step_per_release(yours: Path, run: Run) -> None:
    done = run("update", "shop@v3", "--walk=tags", "--format=json")
    assert done.code == 0, done.err
    steps = json.loads(done.out)["steps"]
    assert [step["upstream"]["ref"] for step in steps] == ["v1.1", "v2", "v3"]
    *subjects, _ = git(yours, "log", "--format=%s").splitlines()
    assert subjects == [f"Update shop to {tag}" for tag in ("v3", "v2", "v1.1")]


def test_walk_by_tags_names_its_steps_by_their_tags(yours: Path, run: Run) -> None:
    walk = ("update", "shop@v3", "--walk=tags")
    steps = run(*walk, "--dry-run").out.partition("Steps (3)\n")[2].splitlines()[:3]
    assert [line.split()[1] for line in steps] == ["v1.1", "v2", "v3"]
    assert "- merged: `v3` " in run(*walk, "--dry-run", "--format=markdown").out


@pytest.mark.slow
def test_merged_upstream_branches_apply_only_their_own_changes(
    yours: Path, run: Run, tmp_path: Path
) -> None:
    upstream = tmp_path / "branched"
    git(tmp_path, "init", "-q", "-b", "main", str(upstream))
    (upstream / "shop").mkdir()
    (upstream / "shop" / "Kptfile").write_text(KPTFILE)

    def commit(subject: str, name: str, value: int) -> None:
        (upstream / "shop" / f"{name}.yaml").write_text(config_map(name, a=value))
        git(upstream, "add", "-A")
        git(upstream, "commit", "-qm", subject)

    commit("One", "web", 1)
    git(upstream, "tag", "v1")
    git(upstream, "commit", "-q", "--allow-empty", "-m", "Elsewhere")
    git(upstream, "switch", "-qc", "release")
    commit("Only there", "fix", 1)
    git(upstream, "switch", "-qc", "side", "main")
    commit("Side", "side", 1)
    commit("Side again", "side", 2)
    git(upstream, "switch", "-q", "main")
    commit("Two", "web", 2)
    git(upstream, "merge", "-q", "--no-ff", "-m", "Merge", "side")
    for name, ref in (("mine", "v1"), ("late", "release")):
        assert run("get", f"file://{upstream}/.git/shop@{ref}", name).code == 0
    git(yours, "add", "-A")
    git(yours, "commit", "-qm", "mine")
    begun = run("update", "mine@main", "--walk=all", "--max=1", "--format=json")
    assert json.loads(begun.out)["packages"][0]["from"]["ref"] == "v1"
    steps = outcomes(begun)
    steps += outcomes(run("update", "mine", "--continue", "--max=1", "--format=json"))
    steps += outcomes(run("update", "mine", "--continue", "--format=json"))
    assert sorted(steps) == ["merged"] * 3 + ["no effect"]
    subjects = git(yours, "log", "-4", "--format=%s").splitlines()
    assert sorted(subjects) == ["Merge", "Side", "Side again", "Two"]
    late = run("update", "late@main", "--walk=all")
    assert late.code == 0 and "Merge\n" in late.out, "a merge brings nothing of its own"
    for name in ("mine", "late"):
        assert {path.name for path in (yours / name).glob("*.yaml")} == {"web.yaml", "side.yaml"}
        values = re.findall(r"^\+  a: .*", git(yours, "log", "-p", f"{name}/web.yaml"), re.M)
        assert values == ['+  a: "2"', '+  a: "1"'], "no step took back what another one brought"


def test_walk_stops_at_a_collision(yours: Path, run: Run) -> None:
    edit(yours, "blue", "red")
    start, before = git(yours, "rev-parse", "HEAD"), package(yours)
    walk = ("update", "shop@v2", "--walk", "--on-conflict=fail")
    stopped = run(*walk, "--format=json")
    assert stopped.code == 3
    assert "error[walk-stopped]" in stopped.err and "Make it green: 1 collision" in stopped.err
    assert outcomes(stopped) == ["merged", "collided"]
    assert "shade" not in stopped.out, "it has not arrived"
    assert "a walk to v2 stopped after 1 commit, 18 to go, before" in run("status", "shop").out
    assert run("update", "shop", "--continue").code == 3, "nobody has decided"
    decided = run("update", "shop", "--continue", "--on-conflict=local", "--format=json")
    assert decided.code == 3, "the decision is for one step: the revert collides, too"
    assert outcomes(decided) == ["merged", "collided"]
    skipped = run("update", "shop", "--skip", "--max=2", "--format=json")
    assert outcomes(skipped) == ["skipped", "merged", "merged"]
    assert 'color: "red"' in (yours / "shop" / "web.yaml").read_text()
    aborted = run("update", "shop", "--abort")
    assert aborted.code == 0, aborted.err
    assert (git(yours, "rev-parse", "HEAD"), package(yours)) == (start, before)
    assert git(yours, "status", "--porcelain") == ""
    assert "error[no-walk]" in run("update", "shop", "--continue").err


@pytest.mark.slow
def test_edits_at_a_stop_are_committed_with_the_walk(yours: Path, run: Run) -> None:
    edit(yours, "blue", "red")
    start, before = git(yours, "rev-parse", "HEAD"), package(yours)
    walk = ("update", "shop@v1.1", "--walk", "--on-conflict=fail")
    assert run(*walk).code == 3
    again = run(*walk)
    assert "error[walk-unfinished]" in again.err and "--abort" in again.err
    edit(yours, 'color: "red"', 'color: "blue"\n  own: "1"')
    assert run("update", "shop", "--continue", "--max=1").code == 0
    web = yours / "shop" / "web.yaml"
    web.write_text(web.read_text() + "# not committed\n")
    back = run("update", "shop", "--abort")
    assert back.code == 0, back.err
    assert (git(yours, "rev-parse", "HEAD"), package(yours)) == (start, before)
    assert git(yours, "status", "--porcelain") == ""
    assert "removed 2 commits" in back.out
    ours, edits = re.findall(r"^  and (\w+) ", back.out, re.M)
    assert 'own: "1"' in git(yours, "show", ours)
    assert "+# not committed" in git(yours, "show", edits)
    assert run(*walk).code == 3
    edit(yours, 'color: "red"', 'color: "blue"\n  own: "1"')
    done = run("update", "shop", "--continue")
    assert done.code == 0 and "squashed" not in done.out, "the walk itself makes no difference"


def test_abort_keeps_unrelated_commits(yours: Path, run: Run, catalog: Path) -> None:
    assert run("get", f"file://{catalog}/.git/shop@v1", "other").code == 0
    git(yours, "add", "-A")
    git(yours, "commit", "-qm", "other")
    edit(yours, "blue", "red")
    before = package(yours)
    assert run("update", "shop@v1.1", "other@v1.1", "--walk", "--on-conflict=fail").code == 3
    assert "no-walk" not in run("update", "--all", "--continue").err, "one of them is there"
    head = git(yours, "rev-parse", "HEAD")
    back = run("update", "shop", "--abort")
    assert back.code == 0 and "the commits stay" in back.out
    assert (git(yours, "rev-parse", "HEAD"), package(yours)) == (head, before)
    assert "walk" not in run("status", "shop").out


def moments(of: Path, into: Path, monkeypatch: pytest.MonkeyPatch) -> list[Path]:
    """Collect a copy of the repository at each point where a process could be killed."""
    copies: list[Path] = []
    seen: list[set[tuple[Path, bytes]]] = []

    def watch(function: Callable[..., object]) -> Callable[..., object]:
        def call(*arguments: Any, **options: Any) -> object:
            result = function(*arguments, **options)
            files = {(path, path.read_bytes()) for path in of.rglob("*") if path.is_file()}
            if files not in seen:
                seen.append(files)
                copies.append(shutil.copytree(of, into / str(len(copies))))
            return result

        return call

    monkeypatch.setattr(system_calls, "rename", watch(system_calls.rename))
    monkeypatch.setattr(Git, "run", watch(Git.run))
    return copies


@pytest.mark.slow
def test_killed_walk_can_continue_or_abort(
    yours: Path, run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    start, before = git(yours, "rev-parse", "HEAD"), package(yours)
    assert run("update", "shop@v2", "--walk", "--max=1").code == 0
    with monkeypatch.context() as patch:
        copies = moments(yours, tmp_path / "moments", patch)
        assert run("update", "shop", "--continue", "--max=1").code == 0
    subjects = [subject for subject, _ in versions()]
    was_killed = set()
    for copy in copies:
        twin = shutil.copytree(copy, copy.with_suffix(".twin"))
        monkeypatch.chdir(copy)
        was_killed.add("was interrupted while" in run("status", "shop").out)
        assert run("update", "shop", "--abort").code == 0
        assert (git(copy, "rev-parse", "HEAD"), package(copy)) == (start, before)
        assert git(copy, "status", "--porcelain") == ""
        monkeypatch.chdir(twin)
        assert run("update", "shop", "--continue", "--max=1").code == 0
        made = git(twin, "log", "--reverse", "--format=%s").splitlines()[1:]
        assert made in (subjects[1:3], subjects[1:4])
    assert was_killed == {True, False}


def test_abort_restores_the_index(yours: Path, run: Run) -> None:
    web, new = yours / "shop" / "web.yaml", yours / "shop" / "new.txt"
    new.write_text("one\n")
    web.write_text("# staged\n" + web.read_text())
    git(yours, "add", "-A")
    web.write_text("# not staged\n" + web.read_text())
    looks = (("status", "--porcelain"), ("diff",), ("diff", "--cached"))
    before = [git(yours, *look) for look in looks]
    done = run("update", "shop@v2", "--walk", "--allow-dirty", "--max=5")
    assert done.code == 0, done.err
    assert run("update", "shop", "--abort").code == 0
    assert [git(yours, *look) for look in looks] == before


def test_undo_reverts_one_step_or_all(yours: Path, run: Run) -> None:
    before = package(yours)
    assert run("update", "shop@v3", "--walk", "--max=3").code == 0
    assert "Would update" in run("update", "shop", "--continue", "--max=1", "--dry-run").out
    assert "--continue" in run("update", "shop", "--continue", "--max=2").out
    states = []
    for back in (1, 5):
        git(yours, "restore", f"--source=HEAD~{back}", "--staged", "--worktree", "shop")
        states.append(package(yours))
        git(yours, "reset", "-q", "--hard")
    assert run("undo", "shop").code == 0
    assert package(yours) == states[0]
    assert run("undo", "--walk", "shop").code == 0
    assert package(yours) == before
    assert "walk" not in run("status", "shop").out


def test_difference_from_squash_is_reported(yours: Path, run: Run) -> None:
    edit(yours, "blue", "green")
    done = run("update", "shop@v1.1", "--walk")
    assert "data.color in web.yaml differs from the result" in " ".join(done.out.split())


def test_policy_can_make_walk_the_default(yours: Path, run: Run) -> None:
    header = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: p\n"
    (yours / "shop" / "pkgupdate.yaml").write_text(header + "walk: true\n")
    git(yours, "add", "-A")
    git(yours, "commit", "-qm", "policy")
    assert "Steps (4)" in run("update", "shop@v1.1", "--dry-run").out
    assert "Steps" not in run("update", "shop@v1.1", "--squash").out


def test_bisecting_finds_the_commit_that_breaks_this_package(yours: Path, run: Run) -> None:
    edit(yours, 'n: "0"\n', 'n: "0"\n  own: "1"\n')
    before = package(yours)
    command = "grep -q own web.yaml || exit 130; grep -q '^  n: .[0-9]\"' web.yaml"
    words = ("--good=v1", "--bad=v2", "--format=json", "--", "sh", "-c", command)
    found = run("bisect", "shop", *words)
    assert found.code == 0, found.err
    data = json.loads(found.out)
    assert [culprit["subject"] for culprit in data["culprits"]] == ["Grow to 10"]
    assert len(data["trials"]) <= 7
    assert package(yours) == before and git(yours, "status", "--porcelain") == ""


def test_skipped_versions_leave_several_candidates(yours: Path, run: Run) -> None:
    command = "test -e cache.yaml && exit 125; ! test -e data.yaml"
    found = run("bisect", "shop", "--good=v1", "--bad=v2", "--", "sh", "-c", command)
    assert "one of these 2" in found.out
    assert "Add a cache" in found.out and "Move the cache" in found.out
    wrong = run("bisect", "shop", "--good=v2", "--bad=v1", "--", "sh", "-c", command)
    assert wrong.code == 3 and "error[bisect-ends]" in wrong.err


def test_commit_is_replayed_onto_another_fork(yours: Path, catalog: Path, run: Run) -> None:
    assert run("get", f"file://{catalog}/.git/shop@v2", "other").code == 0
    git(yours, "add", "-A")
    git(yours, "commit", "-qm", "get it again")
    edit(yours, "blue", "red")
    edit(yours, "red", "pink")
    edit(yours, 'n: "0"', 'n: "0"\n  own: "1"')
    done = run("replay", "HEAD~3..HEAD", "--onto", "other")
    assert done.code == 0, done.err
    assert git(yours, "diff", "--stat", "--format=").count("|") == 1
    assert 'color: "pink"\n  n: "11"\n  own: "1"' in (yours / "other" / "web.yaml").read_text()
    assert run("undo", "other").code == 0
    assert "error[commit-unrelated]" in run("replay", "HEAD~4", "--onto", "shop").err


SETTERS = (
    "pipeline:\n  mutators:\n    - image: set-namespace:v0.4.1\n      configMap: {namespace: %s}\n"
)


def test_functions_are_applied_to_upstream_additions(tmp_path: Path, run: Run, yours: Path) -> None:
    upstream = tmp_path / "rendered"
    git(tmp_path, "init", "-q", "-b", "main", str(upstream))
    (upstream / "shop").mkdir()
    (upstream / "shop" / "Kptfile").write_text(KPTFILE + SETTERS % "example")
    for number, name in enumerate(("web", "api"), 1):
        text = config_map(name, a=1).replace("\ndata:", "\n  namespace: example\ndata:")
        (upstream / "shop" / f"{name}.yaml").write_text(text)
        git(upstream, "add", "-A")
        git(upstream, "commit", "-qm", f"Add {name}")
        git(upstream, "tag", f"v{number}")
    assert run("get", f"file://{upstream}/.git/shop@v1", "mine").code == 0
    kptfile = yours / "mine" / "Kptfile"
    kptfile.write_text(kptfile.read_text().replace("namespace: example", "namespace: prod"))
    rendered = run("render", "mine")
    assert rendered.code == 0 and "rendered by set-namespace" in rendered.out
    assert "namespace: prod" in (yours / "mine" / "web.yaml").read_text()
    git(yours, "add", "-A")
    git(yours, "commit", "-qm", "mine")
    done = run("update", "mine@v2", "--render", "--walk", "--format=json")
    assert done.code == 0, done.err
    assert outcomes(done) == ["rendered"]
    assert json.loads(done.out)["summary"]["collision"] == 0
    arrived = (yours / "mine" / "api.yaml").read_text()
    assert "# kpt-merge: example/api\n" in arrived and "  namespace: prod\n" in arrived


def test_a_function_that_fails_stops_the_walk(yours: Path, run: Run) -> None:
    done = run("update", "shop@v1.1", "--walk", "--render", "--format=json", "--allow-exec")
    assert done.code == 0, done.err
    kptfile = yours / "shop" / "Kptfile"
    kptfile.write_text(kptfile.read_text().replace("set-labels:v0.1", "set-namespace:v0.4.1"))
    git(yours, "commit", "-qam", "a function without its configuration")
    stopped = run("update", "shop@v2", "--walk", "--render", "--format=json")
    assert stopped.code == 3 and "error[function-config]" in stopped.err
    assert outcomes(stopped) == ["render failed"]
    again = run("update", "shop", "--continue")
    assert again.code == 3 and "Nothing to do" not in again.out
