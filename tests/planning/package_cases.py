"""Whole packages, updated by kpt and by this program: testdata/cases/packages/.

A folder holds `case.yaml`, what people did, and `kpt.yaml`, what the installed kpt made of it.

    python tests/planning/package_cases.py [NAME…]

runs kpt on the cases, writes its results down, and lists the differences in docs/kpt-compat.md.

In `case.yaml`, files stand by path in a short form: a ConfigMap as its data (`A=1 B=2`); a Kptfile
as what it follows (`queue@v1`, or `queue@v1 at v1` once that was fetched) or, if the package is a
part of the one around it, as its name; all else as its text.

    about        what happened, for people
    original     the package as it was fetched, at v1
    upstream     what upstream changed in v2; null deletes
    local        what the team changed
    strategy     resource-merge unless it says otherwise; ref: v2 unless it says otherwise
    here         the files that are different here, null for one that is not there; all of them if
                 kpt fails
    refused      the error with which this program fails, too
    why          the explanation of the difference
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterable, Mapping
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from tests.support.upstream_repo import GIT_ENVIRONMENT, Repo, config_map, git, kptfile

ROOT = Path(__file__).parents[2]
CASES = ROOT / "testdata" / "cases" / "packages"
PAGE = ROOT / "docs" / "kpt-compat.md"
MARK = "<!-- packages -->"

IS_ERROR = re.compile("Error:|panic:")

Files = Mapping[str, str | None]


@cache
def load(name: str) -> dict[str, Any]:
    """A case, with kpt's result as `kpt`."""
    case = yaml.safe_load((CASES / name / "case.yaml").read_text())
    recorded = CASES / name / "kpt.yaml"
    return {**case, "kpt": yaml.safe_load(recorded.read_text()) if recorded.exists() else {}}


def names() -> list[str]:
    return sorted(folder.name for folder in CASES.iterdir())


class World:
    """The repositories of all cases: `catalog` has a folder for each, at v1 and v2."""

    def __init__(self, folder: Path, cases: Iterable[str]) -> None:
        self.folder = folder
        self.queue = Repo(folder / "queue")
        for number in "123":
            files = {"queue/Kptfile": kptfile("queue"), "queue/q.yaml": config_map("q", A=number)}
            self.queue.commit(dict(files), f"v{number}")
        self.catalog = Repo(folder / "catalog")
        for tag, side in (("v1", "original"), ("v2", "upstream")):
            for name in cases:
                files = {"Kptfile": name, **load(name)[side]} if tag == "v1" else load(name)[side]
                self.write(self.catalog.path / name, files or {})
            self.catalog.commit({}, tag)
        self.tags = {
            git(repo.path, "rev-parse", tag): tag
            for repo in (self.queue, self.catalog)
            for tag in git(repo.path, "tag").split()
        }

    def write(self, root: Path, files: Files) -> None:
        """Write files given in their short form, and delete those that are null."""
        for name, short in files.items():
            path = root / name
            if short is None:
                path.unlink()
                if not any(path.parent.iterdir()):
                    path.parent.rmdir()
                continue
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(self._long(path, short))

    def _long(self, path: Path, short: str) -> str:
        if path.name == "Kptfile":
            follows, _, fetched = short.partition(" at ")
            name, _, ref = follows.partition("@")
            place = f"{self.queue.path}|/{name}|"
            commit = git(self.queue.path, "rev-parse", fetched) if fetched else ""
            return kptfile(
                name,
                upstream=place + ref if ref else "",
                lock=f"{place}{fetched}|{commit}" if fetched else "",
            )
        if path.suffix == ".yaml":
            pairs = (pair.partition("=") for pair in short.split())
            return config_map(path.stem, **{key: value for key, _, value in pairs})
        return short

    def short(self, root: Path) -> dict[str, str]:
        """All files of a package, but its own Kptfile, in their short form."""
        found = {p.relative_to(root).as_posix(): p for p in root.rglob("*") if p.is_file()}
        del found["Kptfile"]
        return {name: self._short(path) for name, path in sorted(found.items())}

    def _short(self, path: Path) -> str:
        if path.name != "Kptfile" and path.suffix != ".yaml":
            return path.read_text()
        documents = list(yaml.safe_load_all(path.read_text()))
        if path.name != "Kptfile":
            return " --- ".join(
                " ".join(f"{k}={v}" for k, v in sorted((d.get("data") or {}).items()))
                for d in documents
            )
        git_section = documents[0].get("upstream", {}).get("git")
        if not git_section:
            return str(documents[0]["metadata"]["name"])
        short = f"{git_section['directory'].strip('/')}@{git_section['ref']}"
        lock = documents[0].get("upstreamLock", {}).get("git")
        return f"{short} at {self.tags[lock['commit']]}" if lock else short


def run_kpt(world: World, name: str) -> dict[str, Any]:
    """Return the installed kpt's result for a case: the files, or its error."""
    case, place = load(name), world.folder / "with-kpt"
    place.mkdir(exist_ok=True)
    environment = os.environ | GIT_ENVIRONMENT | {"KPT_CACHE_DIR": str(world.folder / "kpt-cache")}

    def kpt(*args: str) -> str:
        command = ["kpt", "pkg", *args]
        done = subprocess.run(command, cwd=place, env=environment, capture_output=True, text=True)
        return next(filter(IS_ERROR.match, done.stderr.splitlines())) if done.returncode else ""

    assert not kpt("get", f"{world.catalog.path}.git/{name}@v1", name)
    world.write(place / name, case.get("local") or {})
    strategy = case.get("strategy", "resource-merge")
    error = kpt("update", f"{name}@{case.get('ref', 'v2')}", "--strategy", strategy)
    error = error.replace(str(place), "").replace(str(world.folder), "")
    return {"error": error} if error else {"files": world.short(place / name)}


def expected(name: str) -> dict[str, str]:
    """Return pkgupdate's expected result: kpt's result with the listed differences."""
    case = load(name)
    files = {**case["kpt"].get("files", {}), **case.get("here", {})}
    return {path: short for path, short in sorted(files.items()) if short is not None}


def table() -> str:
    """Every case in which the results differ, as Markdown."""
    rows = [
        f"| {case['about']} | {case['why']}{' kpt fails.' * ('error' in case['kpt'])} |"
        for case in map(load, names())
        if "why" in case
    ]
    total = len(names())
    same = f"Both tools give the same result on {total - len(rows)} of {total} test packages."
    return "\n".join([same, "", "| situation | result |", "|---|---|", *rows])


def main(chosen: list[str]) -> None:
    import tempfile

    with tempfile.TemporaryDirectory() as folder:
        world = World(Path(folder), names())
        for name in chosen or names():
            result = run_kpt(world, name)
            text = yaml.safe_dump(result, sort_keys=True, allow_unicode=True, width=1000)
            (CASES / name / "kpt.yaml").write_text(text)
    load.cache_clear()
    before, _, after = PAGE.read_text().split(MARK)
    PAGE.write_text(f"{before}{MARK}\n\n{table()}\n\n{MARK}{after}")


if __name__ == "__main__":
    main(sys.argv[1:])
