"""Publishes versions of a package as an upstream: in Git, as a download or as a chart."""

import shutil
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from sandbox import Sandbox

from tests.support.upstream_repo import write_files

Files = Mapping[str, bytes]
OLD, NEW = "1.0.0", "1.1.0"
"""The names of the first and the last version."""
SERVED = "web"
"""The folder of the sandbox that is served on loopback."""


class UnusableError(Exception):
    """These versions give no update to try from this kind of source."""


class Source(NamedTuple):
    """An upstream. flags: what `get` and `adopt` need before its address."""

    address: str
    flags: tuple[str, ...] = ()
    is_git: bool = False

    def at(self, version: str) -> tuple[str, ...]:
        """Return the arguments that name a version."""
        return *self.flags, f"{self.address}@{version}"


def _git(sandbox: Sandbox, url: str, versions: Sequence[Files]) -> Source:
    repository = sandbox.folder / "upstream"
    sandbox.run("", "git", "init", "--quiet", "--initial-branch=main", "upstream")
    for number, files in enumerate(versions):
        shutil.rmtree(repository / "pkg", ignore_errors=True)
        write_files(repository / "pkg", dict(files))
        sandbox.run("upstream", "git", "add", "--all", "--force")
        sandbox.run("upstream", "git", "commit", "--allow-empty", f"--message=Step {number}")
    sandbox.run("upstream", "git", "tag", OLD, f"HEAD~{len(versions) - 1}")
    sandbox.run("upstream", "git", "tag", NEW)
    return Source(f"{repository.as_uri()}/.git/pkg", is_git=True)


def _archive(sandbox: Sandbox, url: str, versions: Sequence[Files]) -> Source:
    for version, folder in _unpacked(sandbox, versions).items():
        archive = sandbox.folder / SERVED / version
        shutil.make_archive(str(archive), "gztar", folder.parent, folder.name)
    return Source(f"{url}/{{version}}.tar.gz")


def _download(sandbox: Sandbox, url: str, versions: Sequence[Files]) -> Source:
    """Serve the largest YAML file that changed, as projects serve their install manifest."""
    old, new = versions[0], versions[-1]
    changed = [path for path in old if new.get(path, old[path]) != old[path]]
    manifests = [path for path in changed if path.endswith((".yaml", ".yml"))]
    if not manifests:
        raise UnusableError("no YAML file changed")
    path = max(manifests, key=lambda path: len(new[path]))
    served = {f"{OLD}/install.yaml": old[path], f"{NEW}/install.yaml": new[path]}
    write_files(sandbox.folder / SERVED, dict(served))
    return Source(f"{url}/{{version}}/install.yaml")


def _chart(sandbox: Sandbox, url: str, versions: Sequence[Files]) -> Source:
    names = set()
    for version, folder in _unpacked(sandbox, versions).items():
        packed = sandbox.attempt(SERVED, "helm", "package", str(folder), "--version", version)
        if packed.returncode:
            raise UnusableError(packed.stderr)
        archive = Path(packed.stdout.split()[-1])
        names.add(archive.name.removesuffix(f"-{version}.tgz"))
    if len(names) > 1:
        raise UnusableError("the chart was renamed")
    sandbox.run(SERVED, "helm", "repo", "index", ".")
    return Source(f"{url}/{names.pop()}", ("--chart",))


def _unpacked(sandbox: Sandbox, versions: Sequence[Files]) -> dict[str, Path]:
    folders = {version: sandbox.folder / "unpacked" / version for version in (OLD, NEW)}
    write_files(folders[OLD], dict(versions[0]))
    write_files(folders[NEW], dict(versions[-1]))
    return folders


PUBLISHERS: dict[str, Callable[[Sandbox, str, Sequence[Files]], Source]] = {
    "git": _git,
    "archive": _archive,
    "download": _download,
    "chart": _chart,
}
"""Each takes the URL at which `SERVED` is served, and the versions from oldest to newest."""
