"""Real Git repositories for tests of the update layer, made on the fly."""

import os
import subprocess
from pathlib import Path

from pkgupdate.planning.get import get_package
from pkgupdate.planning.in_memory import plan_tree
from pkgupdate.planning.on_disk import apply_plan, lock_and_recover, plan_update
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.update_options import PackageSettings, RunOptions, UpdateRequest
from tests.support.example import last_commit

GIT_ENVIRONMENT = {
    "GIT_CONFIG_GLOBAL": os.devnull,
    "GIT_CONFIG_SYSTEM": str(Path(__file__).parents[1] / "gitconfig"),
    "GIT_TERMINAL_PROMPT": "0",
    "GIT_AUTHOR_NAME": "tester",
    "GIT_AUTHOR_EMAIL": "tester@example.org",
    "GIT_COMMITTER_NAME": "tester",
    "GIT_COMMITTER_EMAIL": "tester@example.org",
}


def git(place: Path, *args: str) -> str:
    """Run git in a folder and give its output."""
    done = subprocess.run(
        ["git", "-C", str(place), *args],
        env=os.environ | GIT_ENVIRONMENT,
        check=True,
        capture_output=True,
        text=True,
    )
    return done.stdout.strip()


class Repo:
    """A working repository on branch main."""

    def __init__(self, path: Path) -> None:
        self.path = path
        path.mkdir(parents=True)
        git(path, "init", "-q", "-b", "main")

    def write(self, files: dict[str, str | bytes | None]) -> None:
        """Write files by path; None deletes."""
        write_files(self.path, files)

    def commit(self, files: dict[str, str | bytes | None], *tags: str) -> str:
        """Write files, commit everything, set lightweight tags; gives the commit id."""
        self.write(files)
        git(self.path, "add", "-A")
        git(self.path, "commit", "-q", "--allow-empty", "-m", "change")
        for tag in tags:
            git(self.path, "tag", "-f", tag)
        return last_commit(self.path)


def write_files(root: Path, files: dict[str, str | bytes | None]) -> None:
    """Write files by path below a folder; None deletes."""
    for name, content in files.items():
        path = root / name
        if content is None:
            path.unlink()
            continue
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())


def kptfile(name: str, *, upstream: str = "", lock: str = "", more: str = "") -> str:
    """A Kptfile; `upstream` is REPO|DIRECTORY|REF[|STRATEGY], `lock` REPO|DIRECTORY|REF|COMMIT."""
    text = f"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: {name}\n"
    if upstream:
        repo, directory, ref, *strategy = upstream.split("|")
        text += f"upstream:\n  type: git\n  git:\n    repo: {repo}\n    directory: {directory}\n"
        text += f"    ref: {ref}\n"
        text += f"  updateStrategy: {(strategy or ['resource-merge'])[0]}\n"
    if lock:
        repo, directory, ref, commit = lock.split("|")
        text += (
            f"upstreamLock:\n  type: git\n  git:\n    repo: {repo}\n    directory: {directory}\n"
        )
        text += f"    ref: {ref}\n    commit: {commit}\n"
    return text + more


def config_map(name: str, **data: str) -> str:
    """A ConfigMap."""
    lines = "".join(f'  {key}: "{value}"\n' for key, value in data.items())
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n{lines}"


def _inputs(fields):
    """Give each field to the type that has it."""
    fields, types = dict(fields), (RunOptions, PackageSettings, UpdateRequest)
    inputs = [t(**{name: fields.pop(name) for name in t._fields if name in fields}) for t in types]
    assert not fields
    return inputs


def fetch_package(address, dest, **fields) -> Plan:
    """Call `get_package` with these fields of its inputs, and no settings from files."""
    run, settings, _ = _inputs(fields)
    return get_package(address, dest, run, lambda root: settings)


def plan_folder(root: Path, **fields) -> Plan:
    """Call `plan_update` with these fields of its inputs."""
    run, settings, request = _inputs(fields)
    with Repositories(run) as repositories:
        return plan_update(root, settings, request, repositories)


def plan_in_memory(tree, **fields) -> Plan:
    """Call `plan_tree` with these fields of its inputs."""
    run, settings, request = _inputs(fields)
    with Repositories(run) as repositories:
        return plan_tree(tree, settings, request, repositories)


def update_package(root: Path, **fields) -> Plan:
    """Recover any interrupted update, then plan and apply an update, as the commands do."""
    with lock_and_recover(root) as notes:
        plan = plan_folder(root, **fields)
        plan.notes[:0] = notes
        apply_plan(plan)
    return plan
