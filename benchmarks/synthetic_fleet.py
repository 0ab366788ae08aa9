"""Makes fleets: a catalogue of blueprints, and repositories full of edited forks of them.

    python benchmarks/synthetic_fleet.py FOLDER --repositories 200 --forks 10 --blueprints 20

writes bare repositories, `catalog.git` and `team-N.git`, all made by `git fast-import`, and an
inventory for `git daemon` (see `serving`). Each blueprint is the example package of `testdata/`
under a name of its own, with tags `NAME/v1.0.0` and `NAME/v1.1.0`.
"""

import argparse
import contextlib
import itertools
import os
import socket
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

EXAMPLE = Path(__file__).parents[1] / "testdata" / "example"
VERSIONS = {"v1.0.0": "v1", "v1.1.0": "v2"}
_CONFIG = """\
[receive]
    advertisePushOptions = true
[uploadpack]
    allowFilter = true
    allowAnySHA1InWant = true
"""
_SECTIONS = """\
upstream:
  type: git
  git:
    repo: {repo}
    directory: /{name}
    ref: {name}/v1.0.0
  updateStrategy: resource-merge
upstreamLock:
  type: git
  git:
    repo: {repo}
    directory: /{name}
    ref: {name}/v1.0.0
    commit: {commit}
"""
EDITS: Sequence[Mapping[str, tuple[str, str]]] = (
    {},
    {"config.yaml": ("theme=light", "theme=dark")},
    {"web.yaml": ("memory: 256Mi", "memory: 1Gi")},
    {"web.yaml": ("replicas: 2", "replicas: 7"), "config.yaml": ("page.size=20", "page.size=50")},
)
"""What was changed in forks, one after the other; the third collides with v1.1.0."""


def make_fleet(
    folder: Path, base: str, *, repositories: int, forks: int, blueprints: int
) -> list[str]:
    """Make a fleet below a folder that is served at `base`; the addresses of its repositories."""
    folder.mkdir(parents=True, exist_ok=True)
    names = [f"shop-{number}" if number else "shop" for number in range(blueprints)]
    commits = _make_catalog(folder / "catalog.git", names)
    numbers = itertools.count()
    for team in range(repositories):
        files: dict[str, bytes] = {"README.md": f"# Team {team}\n".encode()}
        for fork in range(forks):
            number = next(numbers)
            name = names[number % blueprints]
            edits = EDITS[number // blueprints % len(EDITS)]
            place = f"apps/{name}" if forks <= blueprints else f"apps/{name}-{fork}"
            for path, content in _blueprint(name, "v1").items():
                old, new = edits.get(path, ("", ""))
                files[f"{place}/{path}"] = content.replace(old.encode(), new.encode(), 1)
            section = _SECTIONS.format(repo=f"{base}/catalog", name=name, commit=commits["v1.0.0"])
            files[f"{place}/Kptfile"] += section.encode()
        _make_repository(folder / f"team-{team}.git", [("Take packages", files, ())])
    return [f"{base}/team-{team}.git" for team in range(repositories)]


def inventory(urls: Sequence[str]) -> str:
    """An inventory of these repositories."""
    lines = ["apiVersion: pkgupdate.dev/v1alpha1", "kind: Fleet", "repositories:"]
    return "\n".join([*lines, *(f"- url: {url}" for url in urls)]) + "\n"


def _make_catalog(path: Path, names: Sequence[str]) -> dict[str, str]:
    versions = [
        (
            f"Release {tag}",
            {f"{n}/{p}": c for n in names for p, c in _blueprint(n, source).items()},
            tuple(f"{name}/{tag}" for name in names),
        )
        for tag, source in VERSIONS.items()
    ]
    return dict(zip(VERSIONS, _make_repository(path, versions), strict=True))


def _blueprint(name: str, version: str) -> dict[str, bytes]:
    return {
        file.name: file.read_bytes().replace(b"name: shop\n", f"name: {name}\n".encode())
        for file in sorted((EXAMPLE / version).iterdir())
    }


def _make_repository(
    path: Path, commits: Sequence[tuple[str, Mapping[str, bytes], Sequence[str]]]
) -> list[str]:
    """A bare repository with these commits on `main`, each of a whole tree, with its tags."""
    git = ["git", f"--git-dir={path}"]
    subprocess.run(
        [*git, "init", "--quiet", "--bare", "--initial-branch=main", "--template="], check=True
    )
    with (path / "config").open("a") as config:
        config.write(_CONFIG)
    stream = []
    for number, (subject, files, tags) in enumerate(commits, 1):
        when = f"{1_700_000_000 + number * 86_400} +0000"
        stream.append(
            f"commit refs/heads/main\nmark :{number}\ncommitter you <you@example.org> {when}\n"
            f"data {len(subject)}\n{subject}\ndeleteall\n".encode()
        )
        for name, content in files.items():
            stream += [f"M 100644 inline {name}\ndata {len(content)}\n".encode(), content, b"\n"]
        stream += [f"reset refs/tags/{tag}\nfrom :{number}\n\n".encode() for tag in tags]
    stream += [f"get-mark :{number}\n".encode() for number in range(1, len(commits) + 1)]
    done = subprocess.run(
        [*git, "fast-import", "--quiet"], input=b"".join(stream), capture_output=True, check=True
    )
    return done.stdout.decode().split()


@contextlib.contextmanager
def serving(folder: Path, port: int = 0) -> Iterator[int]:
    """Serve the repositories below a folder by `git daemon`, for pushes, too; gives the port."""
    if not port:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            port = int(listener.getsockname()[1])
    command = ["git", "daemon", "--export-all", "--enable=receive-pack", "--reuseaddr"]
    command += [f"--base-path={folder}", "--listen=127.0.0.1", f"--port={port}", str(folder)]
    daemon = subprocess.Popen(command, env=dict(os.environ), stderr=subprocess.DEVNULL)
    try:
        for _ in range(200):
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
                break
            time.sleep(0.02)
        yield port
    finally:
        daemon.terminate()
        daemon.wait()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--base", default="git://127.0.0.1:9418")
    for name, default in (("repositories", 200), ("forks", 10), ("blueprints", 20)):
        parser.add_argument(f"--{name}", type=int, default=default)
    words = vars(parser.parse_args())
    folder, base = words.pop("folder"), words.pop("base")
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "fleet.yaml").write_text(inventory(make_fleet(folder, base, **words)))


if __name__ == "__main__":
    main()
