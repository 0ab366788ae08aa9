"""How each command is tried on a package, and which commands must give the same files."""

import io
import json
import random
import shutil
import sys
from collections.abc import Callable, Collection, Sequence
from contextlib import redirect_stdout, suppress
from functools import cache
from pathlib import Path

import yaml
from command_trial import TARGET, Editor, StoppedError, Trial, offline_sandbox
from published_sources import NEW, OLD, PUBLISHERS, SERVED, Files

from pkgupdate.cli import main
from pkgupdate.cli.registry import COMMANDS
from tests.support.help_formats import format_options
from tests.support.report_audit import read_folder
from tests.support.web_server import web_server

Recipe = Callable[[Trial], None]
RECIPES: dict[Recipe, tuple[str, ...]] = {}
"""Each recipe with the commands that it tries. It starts in a repository before the update."""

_LOCAL = ("--on-conflict", "local")
_KEEP_LOCAL = "dl" * 900
_ANY_KEYS = "uuullUsseeoodbp?2*"
_ONE_WORKER = ("--workers", "1")
_FINDINGS = 1


def commands_without_recipe() -> list[str]:
    """Return the commands of the registry that nothing tries."""
    tried = {command for commands in RECIPES.values() for command in commands}
    return [command for command in COMMANDS if command not in tried]


def try_commands(
    folder: Path,
    source: str,
    versions: Sequence[Files],
    edit: Editor,
    chance: random.Random,
    only: Collection[str] = (),
) -> Trial:
    """Publish the versions, and run the recipes of all commands or `only` some on an edited copy.

    Raises UnusableError.
    """
    sandbox = offline_sandbox(folder)
    with web_server(folder / SERVED) as server, suppress(StoppedError):
        trial = Trial(sandbox, PUBLISHERS[source](sandbox, server.url, versions), chance)
        trial.prepare(edit)
        seed = chance.random()
        for recipe, commands in RECIPES.items():
            if not only or set(commands) & set(only):
                chance.seed(f"{seed} {recipe.__name__}")  # the same when it runs alone
                trial.start_again()
                with suppress(StoppedError):
                    recipe(trial)
    return trial


def _tries(*commands: str) -> Callable[[Recipe], Recipe]:
    def register(recipe: Recipe) -> Recipe:
        RECIPES[recipe] = commands
        return recipe

    return register


@cache
def _formats(command: str) -> list[tuple[str, ...]]:
    with redirect_stdout(io.StringIO()) as shown:
        main([*command.split(), "--help"])
    return format_options(shown.getvalue())


def _show(trial: Trial, command: str, *words: str, allowed: Collection[int | str] = ()) -> None:
    """Run a command in one of its formats, chosen at random."""
    form = trial.chance.choice(_formats(command))
    trial.run(*command.split(), *form, *words, allowed=allowed)


def _any_keys(trial: Trial) -> list[str]:
    """Return random answers, followed by those that end every dialog."""
    return [*trial.chance.choices(_ANY_KEYS, k=15), *["l", ""] * 900]


def _needs_history(trial: Trial) -> tuple[str, ...]:
    return () if trial.source.is_git else ("no-history",)


def _push_to_new_origin(trial: Trial) -> str:
    origin = trial.folder.with_suffix(".git")
    trial.git("clone", "--bare", "--single-branch", ".", str(origin))
    trial.git("remote", "add", "origin", origin.as_uri())
    trial.git("fetch", "origin")
    return origin.as_uri()


def _expect_pushed_update(trial: Trial, way: str) -> None:
    trial.git("fetch", "origin")
    pushed = trial.git("branch", "--remotes", "--list", "origin/pkgupdate*").split()
    trial.git("switch", "--detach", *pushed[:1])
    trial.expect(way, trial.update_with())


@_tries("update", "undo", "recover")
def _update_and_undo(trial: Trial) -> None:
    _show(trial, "update", TARGET, "--dry-run", "-v")
    trial.expect("update --dry-run", trial.before)
    trial.answer("update", TARGET, keys="")
    trial.expect("update in a terminal", trial.update_with())
    trial.run("recover", "pkg")
    trial.run("undo", "pkg")
    trial.expect("undo", trial.before)
    trial.run("update", TARGET, "--commit")
    trial.git("clean", "-dfx")
    trial.git("reset", "--hard")
    trial.expect("update --commit", trial.update_with())


@_tries("update")
def _walk(trial: Trial) -> None:
    trial.run("update", TARGET, "--walk=tags", allowed=_needs_history(trial))
    if trial.source.is_git:
        trial.expect("update --walk=tags", trial.update_with())
        trial.start_again()
        trial.run("update", TARGET, "--walk")  # may rightly differ: it merges each step


@_tries("update", "apply", "status")
def _refusals(trial: Trial) -> None:
    """Provoke the everyday errors, since their hints are advice too."""
    trial.run("get", *trial.source.at(NEW), "pkg", allowed=["destination-exists"])
    trial.run("choose", "pkg", allowed=["nothing-to-choose"])
    trial.run("plan", TARGET, "--output", "plan.json")
    (trial.package / "NOTES.local").write_text("mine-100\n")
    trial.commit("Add notes")
    trial.run("apply", "plan.json", allowed=["plan-outdated"])
    stops = ("walk-stopped", *_needs_history(trial))
    trial.run("update", TARGET, "--walk", "--on-conflict", "fail", allowed=stops)
    trial.run("status", "pkg")


@_tries("update")
def _api(trial: Trial) -> None:
    script = f"import pkgupdate; pkgupdate.verdict_of(pkgupdate.update('pkg', '{NEW}'))"
    trial.run("-c", script, program=(sys.executable,))
    trial.expect("the API", trial.update_with())


@_tries("update")
def _ask(trial: Trial) -> None:
    trial.answer("update", TARGET, "--on-conflict", "ask", keys=_KEEP_LOCAL)
    trial.expect("--on-conflict ask", trial.update_with(*_LOCAL))
    trial.start_again()
    trial.answer("update", TARGET, "--on-conflict", "ask", keys=_any_keys(trial))


@_tries("choose")
def _choose(trial: Trial) -> None:
    trial.run("update", TARGET)
    _show(trial, "choose", "pkg")
    trial.answer("choose", "pkg", keys=_KEEP_LOCAL)
    trial.expect("choose", trial.update_with(*_LOCAL))
    trial.answer("choose", "pkg", keys=_any_keys(trial))
    trial.start_again()
    trial.run("update", TARGET, "--commit")
    trial.git("clone", ".", f"../{trial.where}-clone")
    trial.where += "-clone"
    trial.run("choose", "pkg", *_LOCAL)
    trial.expect("choose in a clone", trial.update_with(*_LOCAL))


@_tries("plan", "plan show", "apply")
def _plan_and_apply(trial: Trial) -> None:
    _show(trial, "plan", TARGET, "--output", "plan.json")
    _show(trial, "plan show", "plan.json")
    _show(trial, "apply", "plan.json")
    trial.expect("plan and apply", trial.update_with())
    trial.start_again()
    trial.answer("plan", TARGET, "--edit", keys=["1", *_any_keys(trial)])


@_tries("review")
def _review(trial: Trial) -> None:
    trial.review("review", TARGET, "--output", "plan.json", answer="local", button="save")
    trial.run("apply", "plan.json")
    trial.expect("review and apply", trial.update_with(*_LOCAL))
    trial.start_again()
    trial.review("review", TARGET)
    trial.expect("review", trial.update_with())
    trial.review("review", "pkg", "--last", answer="local")
    trial.expect("review --last", trial.update_with(*_LOCAL))


@_tries("bot")
def _bot(trial: Trial) -> None:
    _push_to_new_origin(trial)
    trial.run("bot", TARGET, "--branch", "pkgupdate")
    _expect_pushed_update(trial, "bot")


@_tries("fleet discover", "fleet status", "fleet plan", "fleet report", "fleet update")
def _fleet(trial: Trial) -> None:
    trial.run("fleet", "discover", _push_to_new_origin(trial), *_ONE_WORKER)
    with (trial.folder / "fleet.yaml").open("a") as inventory:
        inventory.write(f"groups:\n- name: all\n  target: '{NEW}'\n")
    for command in ("fleet status", "fleet plan", "fleet report", "fleet update"):
        _show(trial, command, *_ONE_WORKER)
    _expect_pushed_update(trial, "fleet update")


@_tries("fn")
def _function(trial: Trial) -> None:
    is_readable = not trial.run("fn", "source", "pkg", program=("kpt",), allowed=[1]).returncode
    if not (is_readable and trial.source.is_git):  # the function cannot see a stored base
        trial.run("fn", "doc")
        return
    trial.run("fn", "eval", "pkg", "--exec", "pkgupdate fn", "--", f"ref={NEW}", program=("kpt",))
    trial.run("update", TARGET, "--allow-dirty")  # merges the files that are no resources
    trial.expect_data("the KRM function", trial.update_with())


@_tries("merge")
def _merge_folders(trial: Trial) -> None:
    sides = ("--original", "../old", "--upstream", "../new", "--local", "pkg")
    _show(trial, "merge", *sides, "--output", "pkg")
    trial.expect_data("merge", trial.update_with())


def _merge_branch(trial: Trial) -> None:
    """Merge the updated branch with the driver, and stop before the commit."""
    trial.run("git", "enable")
    trial.commit("Enable the driver")
    trial.git("merge", "--no-commit", "--no-ff", "updated", allowed=[_FINDINGS])


@_tries("git enable", "git status", "git disable", "merge-driver", "resolve", "hook run")
def _resolve(trial: Trial) -> None:
    _merge_branch(trial)
    _show(trial, "git status")
    _show(trial, "check", "pkg", allowed=[_FINDINGS])
    trial.run("hook", "run", "pre-commit", allowed=[_FINDINGS])
    trial.answer("resolve", keys=_KEEP_LOCAL)
    # Git pairs files by their similarity, and `update` pairs the resources in them.
    renames = trial.git("diff", "--name-status", "--diff-filter=R", "--relative=pkg", "...updated")
    renamed = renames.replace("\n", "\t").split("\t")
    trial.expect_data("the driver and resolve", trial.update_with(*_LOCAL), renamed)
    trial.run("hook", "run", "pre-commit", "--fix", allowed=[_FINDINGS])
    trial.answer("resolve", keys=_KEEP_LOCAL)
    trial.expect_data("hook run --fix and resolve", trial.update_with(*_LOCAL), renamed)
    trial.run("git", "disable")
    trial.start_again()
    _merge_branch(trial)
    trial.answer("resolve", keys=_any_keys(trial), allowed=[_FINDINGS])


@_tries("git mergetool")
def _mergetool(trial: Trial) -> None:
    _merge_branch(trial)
    trial.review("git", "mergetool", answer="local")
    in_browser = trial.files()
    trial.start_again()
    _merge_branch(trial)
    trial.answer("resolve", keys=_KEEP_LOCAL)
    trial.expect("resolve, unlike git mergetool,", in_browser)


@_tries("replay")
def _replay(trial: Trial) -> None:
    trial.git("switch", "updated")
    _show(trial, "replay", "main", "--onto", "pkg", allowed=["commit-unrelated"])


@_tries("get", "adopt")
def _adopt(trial: Trial) -> None:
    _show(trial, "get", *trial.source.at(NEW), "fresh")
    for name in ("Kptfile", ".pkgupdate-base"):
        (trial.package / name).unlink(missing_ok=True)
    _show(trial, "adopt", "--scan")
    if trial.source.is_git:
        _show(trial, "adopt", "pkg", trial.source.address, "--dry-run")
    _show(trial, "adopt", "pkg", *trial.source.at(OLD))
    trial.commit("Adopt the copy")
    trial.run("update", TARGET)


@_tries("diff", "outdated", "log", "bisect")
def _compare_versions(trial: Trial) -> None:
    _show(trial, "diff", TARGET, "--diff-type", trial.chance.choice(["remote", "combined"]))
    trial.run("diff", TARGET, "--diff-type", "3way")
    _show(trial, "outdated", "pkg")
    _show(trial, "log", TARGET, allowed=_needs_history(trial))
    is_old = ("grep", "-q", f"ref: {OLD}", "Kptfile")
    allowed = ("bisect-ends", *_needs_history(trial))
    _show(trial, "bisect", "pkg", "--bad", NEW, "--", *is_old, allowed=allowed)
    trial.expect("commands that only read", trial.before)


@_tries("status", "tree", "blame", "check", "render", "eval", "config show")
def _inspect_result(trial: Trial) -> None:
    trial.run("update", TARGET, "--commit")
    updated = trial.files()
    _show(trial, "status", "pkg", "-v")
    _show(trial, "tree", "pkg")
    _show(trial, "blame", "pkg", "*", *["--deep"] * trial.source.is_git)
    _show(trial, "check", "pkg", allowed=[_FINDINGS])
    _show(trial, "config show", "pkg")
    # An edit may break the pipeline, and a file may be a template.
    broken = ("function-config", "function-failed", "render-failed", "yaml-syntax")
    _show(trial, "render", "pkg", "--dry-run", "--best-effort", allowed=broken)
    trial.expect("commands that only read", updated)
    _show(trial, "eval", "pkg", "--image", "set-labels:v0.2", "team=web", allowed=broken)


@_tries("protect", "unprotect", "config validate")
def _protect(trial: Trial) -> None:
    report = json.loads(trial.run("update", TARGET, "--dry-run", "--format", "json").stdout)
    resources = [decision["resource"] for decision in report["decisions"]]
    place = (trial.chance.choice([*filter(None, resources)] or ["*"]), "--package", "pkg")
    trial.run("protect", *place, "--anyway")
    _show(trial, "config validate", "pkg")
    trial.run("update", TARGET, "--dry-run")
    trial.run("unprotect", *place)


@_tries("patch create", "patch apply", "match")
def _patch(trial: Trial) -> None:
    patches = trial.run("diff", "pkg", "--format", "patches", "--show-secrets").stdout
    (trial.folder / "patches.yaml").write_text(patches)
    shutil.rmtree(trial.package)
    shutil.copytree(trial.sandbox.folder / "old", trial.package)
    if patches.strip():
        trial.run("patch", "apply", "--patch", "patches.yaml", "pkg")
    trial.expect_data("diff --format patches", trial.before)
    old, new = (_objects(read_folder(trial.sandbox.folder / side)) for side in ("old", "new"))
    (trial.folder / "live.yaml").write_text(yaml.safe_dump_all(new.values()))
    _show(trial, "match", "--desired", "pkg", "--live", "live.yaml")
    changed = [name for name in old if new.get(name, old[name]) != old[name]]
    for name in trial.chance.sample(changed, min(len(changed), 1)):
        (trial.folder / "a.yaml").write_text(yaml.safe_dump(old[name]))
        (trial.folder / "b.yaml").write_text(yaml.safe_dump(new[name]))
        sides = ("--original", "a.yaml", "--modified", "b.yaml")
        kind = trial.chance.choice(["strategic", "merge", "json"])
        _show(trial, "patch create", *sides, "--type", kind, allowed=["patch-kind"])


def _objects(files: Files) -> dict[tuple[str, str], object]:
    """Return the resources by kind and name."""
    objects: dict[tuple[str, str], object] = {}
    for path in sorted(path for path in files if path.endswith((".yaml", ".yml"))):
        with suppress(yaml.YAMLError, KeyError, TypeError):
            for data in filter(None, yaml.load_all(files[path], yaml.CSafeLoader)):
                objects[data["kind"], data["metadata"]["name"]] = data
    return objects


@_tries("setup", "init")
def _set_up(trial: Trial) -> None:
    trial.run("setup", "--host", "gitlab", "--install-from", "https://example.com/p.whl")
    trial.expect("setup", trial.before)
    (trial.package / "Kptfile").unlink()
    trial.run("init", "pkg")


@_tries("explain", "help", "config schema", "cache info", "cache prune", "cache clear")
def _housekeeping(trial: Trial) -> None:
    report = json.loads(trial.run("update", TARGET, "--dry-run", "--format", "json").stdout)
    rules = sorted({decision["rule"] for decision in report["decisions"]})
    trial.run("explain", trial.chance.choice(rules or ["collision"]))
    trial.run("help", *trial.chance.choice(sorted(COMMANDS)).split())
    trial.run("config", "schema", report["kind"])
    _show(trial, "cache info")
    trial.run("cache", "prune")
    trial.run("cache", "clear")
    trial.run("update", TARGET)
    trial.expect("update without a cache", trial.update_with())
