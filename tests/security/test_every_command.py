"""Every command in every format, on a package full of secrets and control characters."""

import json
import re
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from threading import Thread

import pytest

from pkgupdate.cli.registry import COMMANDS
from pkgupdate.history import replay, stepwise, upstream_steps
from pkgupdate.inspect import differences
from pkgupdate.merge.sides import Sides
from pkgupdate.package import comparison, package_merge
from pkgupdate.package.changes import PackageMerge
from pkgupdate.package.tree import Tree
from pkgupdate.upstream.address import parse_address
from tests.security.hostile_repo import Node, RawRepo
from tests.security.hostile_run import Run
from tests.support import control_characters
from tests.support.help_formats import format_options
from tests.support.review_client import ReviewClient
from tests.support.secret_package import leaks
from tests.support.secret_package import package as secrets
from tests.support.upstream_repo import fetch_package

FLEET = ("--workers", "1")
DRY = ("dest@v2", "--dry-run")
LIVE = ("--desired", "dest/kind-plain.yaml", "--live", "live.json")
THREE = ("--original", "old", "--upstream", "new", "--local", "dest", "--output")
RUNS: dict[str, tuple[tuple[str, ...], ...]] = {
    "get": (("{0[up]}/pkg@v1", "got-{n}", "-v"),),
    "adopt": (("dest", "{0[up]}/pkg", "--original", "v2", "--dry-run", "-v"),),
    "setup": (("--dry-run", "--host", "gitlab", "--install-from", "https://example.com/p.whl"),),
    "status": (("dest", "-v"),),
    "outdated": (("dest",),),
    "bot": (("dest@v2",),),
    "log": (("dest@v2",),),
    "diff": tuple(("dest@v2", "--diff-type", t) for t in ("local", "3way", "remote", "combined")),
    "blame": (("dest", "*", "--deep"),),
    "tree": (("dest",),),
    "check": (("dest",),),
    "config show": (("dest",),),
    "config validate": (("dest",),),
    "cache info": ((),),
    "git status": ((),),
    "match": (LIVE,),
    "merge": ((*THREE, "merged-{n}"),),
    "bisect": (("dest", "--good", "v1", "--bad", "v2", "--", "test", "!", "-e", "new.txt"),),
    "replay": (("HEAD", "--onto", "old", "--dry-run"),),
    "eval": (("dest", "--dry-run", "--image", "set-labels:v0.2", "team=web"),),
    "render": (("dest", "--dry-run", "--best-effort"),),
    "fleet discover": (("{0[fork.git]}", *FLEET),),
    "fleet status": (FLEET,),
    "fleet plan": (FLEET,),
    "fleet report": (FLEET,),
    "fleet update": ((*FLEET, "--dry-run"),),
    "update": (DRY, (*DRY, "--walk", "-vv")),
    "plan": (("dest@v2", "-o", "plan.json"),),
    "plan show": (("plan.json",),),
    "apply": (("plan.json", "--dry-run"),),
    "protect": (("--package", "new", "Secret/kind-plain"),),
    "unprotect": (("--package", "new", "Secret/kind-plain"),),
    "recover": (("dest",),),
}
"""`{n}` is another number each time. Runs after the second one look like the first in any form, and
only compare other things: the first form alone has them."""

TOGETHER = (
    ("plan", "plan show", "apply"),
    ("fleet discover", "fleet status", "fleet plan", "fleet report", "fleet update"),
    ("protect", "unprotect"),
)
"""Commands that need what the first one made."""

CHAINS = [*((c,) for c in RUNS if not any(c in chain for chain in TOGETHER)), *TOGETHER]

ELSEWHERE = {
    "review": "below",
    "undo": "test_secrets.py",
    "choose": "test_secrets.py: the questions",
    "resolve": "test_secrets.py: the questions",
    "fn": "test_secrets.py",
    "git mergetool": "the page of `review`",
    "patch create": "shows values, as that is what it is for",
    "patch apply": "shows values, as that is what it is for",
    **dict.fromkeys(
        (
            "init",
            "cache prune",
            "cache clear",
            "config schema",
            "git enable",
            "git disable",
            "explain",
            "help",
        ),
        "shows nothing of a package",
    ),
    "merge-driver": "shows a path and a reason",
    "hook run": "shows what `check` does",
}


@pytest.fixture(scope="module", autouse=True)
def _merged_once() -> Iterator[None]:
    """Cache each merge, because all formats of a command report the same one."""
    merged = once(package_merge.merge_trees)
    with pytest.MonkeyPatch.context() as patch:
        for module in (package_merge, comparison, differences, replay, stepwise, upstream_steps):
            patch.setattr(module, "merge_trees", merged)
        yield


def once(merge: Callable[..., PackageMerge]) -> Callable[..., PackageMerge]:
    """Merges the same trees with the same settings once."""
    made: dict[str, PackageMerge] = {}

    def merged(sides: Sides[Tree], *settings: object, **options: object) -> PackageMerge:
        trees = [sorted(tree.entries.items()) for tree in sides]
        key = re.sub(r" at 0x\w+", "", repr((trees, settings, options)))
        if key not in made:
            made[key] = merge(sides, *settings, **options)
        return replace(made[key])

    return merged


def test_every_command_is_covered() -> None:
    assert RUNS.keys() | ELSEWHERE.keys() == COMMANDS.keys()


@pytest.mark.parametrize("commands", CHAINS, ids=" ".join)
def test_no_command_prints_secrets_or_control_characters(
    commands: tuple[str, ...], packages: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(packages)
    places = {name: (packages.parent / name).as_uri() for name in ("up", "fork.git")}
    number = 0
    for command in commands:
        forms = format_options(run(*command.split(), "--help").out)
        for place, form in enumerate(forms):
            for words in RUNS[command][: 2 if place else None]:
                number += 1
                filled = [word.format(places, n=number) for word in words]
                outcome = run(*command.split(), *form, *filled)
                is_refused = "error[usage]" in outcome.err
                if command == "render":  # it stops at a broken file, whose lines have secrets
                    assert "error[yaml-syntax]" in outcome.err, (form, words)
                elif is_refused:
                    assert "3way" in words, (form, words)
                else:
                    assert outcome.code == (1 if command == "check" else 0), outcome.shown
                if command == "diff" and not is_refused:
                    assert "kind-plain" in outcome.shown, (form, words)
                assert leaks(outcome.shown) == [], (form, words)
                assert "hunter2" not in outcome.shown, (form, words)
    if "fleet report" in commands:
        written = "".join(path.read_text() for path in packages.glob("fleet*"))
        assert "dest" in written
        assert leaks(written) == []


@pytest.mark.slow
def test_review_page_shows_no_secrets(
    packages: Path, run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    pytest.importorskip("uvicorn", reason="the extra `review` is not installed")
    monkeypatch.chdir(packages)
    monkeypatch.setattr("pkgupdate.review.serving._GRACE", 0.1)
    pages: list[str] = []
    monkeypatch.setattr(
        "pkgupdate.cli.commands.review._open_browser",
        lambda address, _: Thread(target=lambda: pages.extend(visited(address))).start(),
    )
    assert run("review", "dest@v2").code == 0
    assert len(pages) > 10
    assert leaks("".join(pages)) == []


@pytest.fixture(scope="module")
def packages(processes, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A repository with `dest`, changed on both sides everywhere, `old` and `new`; a fork of it."""

    def package(side: str, value: str) -> dict[str, Node]:
        return {**control_characters.package(value), **secrets(side)}

    root = tmp_path_factory.mktemp("every")
    up, work = RawRepo(root / "up"), root / "work"
    up.commit({"pkg": package("original", "one")}, "v1")
    later = {**package("upstream", "two"), "new.txt": "x"}
    up.commit({"pkg": later}, "v2", message=control_characters.MESSAGE)
    who = ("-c", "user.name=tester", "-c", "user.email=tester@example.org")
    subprocess.run(["git", "init", "-q", work], check=True)
    options = {"cache_dir": root / "cache"}
    for name, ref in (("dest", "v1"), ("old", "v1"), ("new", "v2")):
        fetch_package(parse_address(f"{up.url}/pkg@{ref}"), work / name, **options)
    for message in ("first", "edit"):
        subprocess.run(["git", "-C", work, "add", "-A"], check=True)
        subprocess.run(["git", "-C", work, *who, "commit", "-qm", message], check=True)
        for path in (work / "dest").rglob("*") if message == "first" else ():
            if path.is_file():
                path.write_bytes(path.read_bytes().replace(b"one", b"own"))
    subprocess.run(["git", "clone", "-q", "--bare", work, root / "fork.git"], check=True)
    live = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "kind-plain"}}
    (work / "live.json").write_text(json.dumps(live | {"stringData": {"password": "pearltwo"}}))
    return work


def visited(address: str) -> Iterator[str]:
    """Return some pages of a review, as a browser would get them."""
    client = ReviewClient(address)
    for number in range(0, 60, 5):
        yield client.get(f"/?r={number}")
    client.post("/leave")
