"""Cases without a server, a work tree or a process of their own, so that minutes bring thousands.

What upstream has is written into the cache, from where updates read it offline; the package and
its plan stay in memory. The laws are those of whole commands, as far as they apply.
"""

import os
from pathlib import Path
from random import Random

from pkgupdate.cli.exit_codes import render_error
from pkgupdate.cli.options import Format
from pkgupdate.cli.output import format_report
from pkgupdate.errors import PkgUpdateError
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning.plan import Plan
from pkgupdate.planning.update_options import PackageSettings, RunOptions
from pkgupdate.report.report import report_plan
from pkgupdate.settings.config import load_config
from pkgupdate.settings.policy_file import POLICY_FILE, parse_policy
from pkgupdate.upstream.cache import Cache, cache_name
from pkgupdate.upstream.failures import classify_failure, unknown_failure_error
from pkgupdate.upstream.gateway import GitFailure
from pkgupdate.upstream.remote import parse_remote
from tests.security.hostile_answer import damaged
from tests.security.hostile_content import (
    add_commit,
    add_refs,
    break_objects,
    odd_text,
    odd_tree,
    package,
)
from tests.security.hostile_repo import KPTFILE, Node, RawRepo, config_map
from tests.security.hostile_world import ENDS, Finding, damage, output_problems
from tests.support.upstream_repo import plan_in_memory

REPO = "https://example.org/up"
FORMS = (Format.TEXT, Format.JSON, Format.MARKDOWN, Format.DIFF, Format.MUTATIONS)
FOLLOWS = f"upstream:\n  type: git\n  git: {{repo: '{REPO}', directory: /pkg, ref: v1}}\n"
LOCK = FOLLOWS.replace("upstream:", "upstreamLock:").replace("ref:", "commit: '%s', ref:")
SAID = (
    "fatal: couldn't find remote ref refs/heads/x",
    "remote: Repository not found.",
    "fatal: Authentication failed for 'https://user:pearl@example.org/up/'",
    "error: RPC failed; curl 56 Recv failure",
    "fatal: early EOF",
    "error: object file is empty",
)


class Cached:
    """An upstream that was fetched before the case begins."""

    def __init__(self, root: Path) -> None:
        self.folder = root / "cache"
        self._cache = Cache(self.folder, cache_name(parse_remote(REPO)))
        self._cache.create()
        (self._cache.path / "refs/tags").mkdir()
        self.objects = RawRepo(self._cache.path)
        self._refs: dict[str, str] = {}

    def commit(self, files: Node, tag: str) -> str:
        """Have a version of the package."""
        commit = self.objects.commit({"pkg": files})
        self._cache.mark_fetched(commit, whole=True)
        self._refs |= {f"refs/tags/{tag}": commit, "refs/heads/main": commit}
        return commit

    def keep_refs(self, rng: Random | None = None) -> None:
        """Keep the list of refs; with a generator, among others and damaged."""
        listing = "".join(f"{oid}\t{name}\n" for name, oid in self._refs.items()).encode()
        packed = self._cache.path / "packed-refs"
        if rng and packed.exists():
            listing += packed.read_bytes().replace(b" ", b"\t")
            packed.unlink()
        self._cache.save_ref_list(damaged(rng, listing) if rng and rng.random() < 0.3 else listing)


def prepared_fetch(rng: Random, root: Path) -> None:
    """Upstream's objects and refs, the cache, and what Git says may be anything."""
    up = Cached(root)
    for tag in ("v1", "v2"):
        up.commit({"Kptfile": KPTFILE, "web.yaml": config_map(), **odd_tree(rng)}, tag)
    for _ in range(rng.randrange(3)):
        rng.choice((break_objects, add_refs, add_commit))(rng, up.objects)
    up.keep_refs(rng)
    if rng.random() < 0.2:
        damage(rng, up.folder)
    ref = rng.choice(("v1", "v2", "main", "latest", "^1", "odd", "deep", "", odd_text(rng)))
    plan_of({"Kptfile": (KPTFILE + FOLLOWS).encode()}, up, ref, rng)
    said = GitFailure("fetch", 128, damaged(rng, rng.choice(SAID).encode()).decode("latin-1"))
    remote = parse_remote("https://user:pearl@example.org/up")
    check_text(render_error(classify_failure(said, remote) or unknown_failure_error(said, remote)))


def prepared_plan(rng: Random, root: Path) -> None:
    """Packages, Kptfiles, policies and texts of any kind, on both sides."""
    up = Cached(root)
    original, upstream, local = package(rng)
    base = up.commit(nested(original), "v1")
    up.commit(nested(upstream), "v2")
    up.keep_refs()
    own = local["Kptfile"] if rng.random() < 0.2 else KPTFILE.encode()
    local["Kptfile"] = own + (FOLLOWS + LOCK % base).encode()
    plan = plan_of(local, up, "v2", rng)
    if plan is None:
        return
    told = {path for decision in plan.decisions for path in (decision.file, decision.new_path)}
    silent = {c.path for c in plan.changes if c.path in local} - told - {"Kptfile"}
    if silent:
        raise Finding(f"changed without a word: {sorted(silent)}")


def nested(files: dict[str, bytes]) -> dict[str, Node]:
    """The files as a tree."""
    top: dict[str, Node] = {path: text for path, text in files.items() if "/" not in path}
    below: dict[str, Node] = {p[4:]: text for p, text in files.items() if p.startswith("sub/")}
    return top | ({"sub": below} if below else {})


def plan_of(files: dict[str, bytes], up: Cached, ref: str, rng: Random) -> Plan | None:
    """Plan an update twice, the second time for what the first one made; None if it is refused."""
    flags = {
        "cache_dir": str(up.folder),
        "offline": True,
        "on_conflict": rng.choice((None, "upstream", "local")),
        "strategy": rng.choice((None, None, None, "force-delete-replace", "copy-merge")),
        "kpt_compat": rng.choice((None, None, True)),
    }
    states = {path: FileState.whole(FileKind.FILE, text) for path, text in files.items()}
    try:
        text = files.get(POLICY_FILE, b"").decode("utf-8", "replace")
        config = load_config(None, flags, policies=[parse_policy(text)] if text else [])
        options = {"ref": ref, **PackageSettings.from_config(config)._asdict()}
        options |= RunOptions.load(flags)._asdict()
        plan = plan_in_memory(MemoryTree(states), **options)
        form = rng.choice(FORMS)
        check_text(format_report(report_plan("update", plan), form, config.policy()))
        for change in plan.changes:
            apply_in_memory(change, states)
        again = plan_in_memory(MemoryTree(states), **options)
    except PkgUpdateError as error:
        ENDS[error.code] += 1
        check_text(render_error(error))
        return None
    ENDS["planned"] += 1
    if again.changes:
        raise Finding(f"a second update changes {[change.path for change in again.changes]}")
    return plan


def apply_in_memory(change: FileChange, files: dict[str, FileState]) -> None:
    """Apply a plan's changes in memory."""
    parts = change.path.split("/")
    if {"", ".", "..", ".git"} & {part.lower() for part in parts} or "\0" in change.path:
        raise Finding(f"writes to {os.fsencode(change.path)!r}")
    if files.get(change.path) != change.before:
        raise Finding(f"{change.path} is not what the plan was made from")
    if change.after is None:
        del files[change.path]
    else:
        files[change.path] = change.after


def check_text(text: str) -> None:
    """Raise a Finding if a text contains something that no output may contain."""
    if found := [what for what, is_so in output_problems(text).items() if is_so]:
        raise Finding(f"{', '.join(found)}\n{text[-3000:]}")
