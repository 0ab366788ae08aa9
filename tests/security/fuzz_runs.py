"""Whole commands against random hostile upstreams, servers, caches (fetch) and packages (plan).

    python tests/security/fuzz_runs.py fetch|plan [--minutes 60 | --count 1000] [--seed 0]

Each case is made from its seed alone, and `hostile_world.py` says what must hold in all of them.
`prepared-fetch` and `prepared-plan` are some twenty times as fast: see `prepared_cases.py`.
Findings are printed; `--seed N --count 1 --keep FOLDER` runs one again and leaves its files there.
"""

import argparse
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from importlib import import_module
from pathlib import Path
from pkgutil import walk_packages
from random import Random

import pkgupdate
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
from tests.security.hostile_world import ENDS, PEARL, Finding, World, commands_of, damage
from tests.security.prepared_cases import prepared_fetch, prepared_plan
from tests.support.fuzzer import fuzz

ANSWER = Path(__file__).with_name("hostile_answer.py")
REPORTS = ("text", "details", "json", "markdown", "diff", "mutations")
VIEWS = {
    "status": {"--format": REPORTS[:3], "-v": ("",)},
    "outdated": {"--format": REPORTS[:3]},
    "log": {"--format": REPORTS[:3], "--oneline": ("",)},
    "diff": {"--format": REPORTS[:4], "--diff-type": ("local", "remote", "combined", "3way")},
    "tree": {},
    "check": {"--format": ("text", "json", "github", "sarif")},
    "blame": {},
    "cache info": {},
}
UPDATES = {
    "--format": REPORTS,
    "--on-conflict": ("rules", "upstream", "local", "fail"),
    "--strategy": ("resource-merge", "fast-forward", "force-delete-replace", "copy-merge"),
    "--protect": ("*", "ConfigMap/web:data", "a[", "**:**", "*:metadata.name"),
    "--scope": ("*", "ConfigMap/*:data.key", ":::"),
    "--kpt-compat": ("",),
    "--keep-local": ("",),
    "--conflict-markers": ("",),
    "--allow-outside-links": ("",),
    "--pipeline-fallback": ("replace", "align"),
    "-vv": ("",),
}


def fetch_case(rng: Random, root: Path) -> None:
    """Upstream's objects, refs, answers and the cache may be anything."""
    with ExitStack() as stack:
        world = World(root, PKGUPDATE_STALL_TIMEOUT="4")
        up = RawRepo(world.up)
        packages = [{"Kptfile": KPTFILE, "web.yaml": config_map(value=f"n{n}")} for n in (1, 2)]
        is_sound = rng.random() < 0.4
        for number, sound in enumerate(packages, 1):
            files = sound if is_sound else sound | odd_tree(rng)
            up.commit({"pkg": files, "other": {"x": "y"}}, f"v{number}", message=odd_text(rng))
        if not is_sound:
            for _ in range(rng.randrange(3)):
                rng.choice((break_objects, add_refs, add_commit))(rng, up)
        address = up.url if is_sound else stack.enter_context(served(rng, world))
        got = world.run("get", f"{address}/pkg@{ref(rng, is_sound)}", "dest", writes=True)
        if is_sound:
            expect(world, got.code, "key: n1\n")
        if got.code:
            return
        for _ in range(rng.randint(1, 3)):
            if rng.random() < 0.5:
                damage(rng, world.own / "cache")
            view = rng.choice(sorted(VIEWS))
            world.run(*view.split(), *commands_of(VIEWS[view], rng), *where(view, rng))
        damage(rng, world.own / "cache")
        done = world.run("update", f"dest@{'v2' if is_sound else ref(rng, False)}", writes=True)
        if is_sound:
            expect(world, done.code, "key: n2\n")


def expect(world: World, code: int, end: str) -> None:
    """A sound upstream has been reached, whatever the cache was like."""
    if code or not (world.work / "dest/web.yaml").read_text().endswith(end):
        raise Finding(f"exit {code} from a sound upstream\n{(world.own / 'err').read_text()}")


def where(view: str, rng: Random) -> list[str]:
    if view == "cache info":
        return []
    if view == "blame":
        return ["dest"]
    return [f"dest@{ref(rng, False)}" if view in ("diff", "log") and rng.random() < 0.5 else "dest"]


def ref(rng: Random, is_sound: bool) -> str:
    if is_sound or rng.random() < 0.6:
        return "v1"
    return rng.choice(
        ("v2", "main", "latest", "^1", "odd", "deep", "1" * 40, odd_text(rng), "HEAD")
    )


@contextmanager
def served(rng: Random, world: World) -> Iterator[str]:
    """The address of upstream, by one of the transports; some of them damage what they carry."""
    kind = rng.choice(("file", "path", "ssh", "http"))
    seed = rng.getrandbits(32)
    if kind == "ssh":
        ssh = world.own / "ssh"
        ssh.write_text(f"#!/bin/sh\nexec {sys.executable} -S {ANSWER} {seed} {world.up}\n")
        ssh.chmod(0o755)
        world.environment["GIT_SSH"] = str(ssh)
        yield "ssh://git@host/up.git"
    elif kind == "http":
        port, server = http_server(world.root, seed)
        try:
            yield f"http://user:{PEARL}@127.0.0.1:{port}/up.git"
        finally:
            os.kill(server, signal.SIGKILL)
            os.waitpid(server, 0)
    else:
        yield world.up.as_uri() if kind == "file" else str(world.up)


def http_server(root: Path, seed: int) -> tuple[int, int]:
    """Serve a folder from a process of its own; gives its port and number."""
    from tests.support.upstream_servers import smart_http

    reader, writer = os.pipe()
    child = os.fork()
    if not child:
        os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
        rng = Random(seed)
        (root / "up.git").exists() or (root / "own" / "served").mkdir()
        (root / "own" / "served" / "up.git").symlink_to(root / "up")
        change = damaged if rng.random() < 0.7 else lambda _, data: data
        with smart_http(root / "own" / "served", change=lambda data: change(rng, data)) as port:
            os.write(writer, b"%d\n" % port)
            signal.pause()
    os.close(writer)
    with os.fdopen(reader) as lines:
        return int(lines.readline()), child


def plan_case(rng: Random, root: Path) -> None:  # noqa: C901
    """Packages, Kptfiles, policies and texts of any kind, on both sides."""
    world = World(root)
    up = RawRepo(world.up)
    original, upstream, local = package(rng)
    for files, tag in ((original, "v1"), (upstream, "v2")):
        here: dict[str, Node] = {path: text for path, text in files.items() if "/" not in path}
        if below := files.get("sub/Kptfile"):
            here["sub"] = {"Kptfile": below, "web.yaml": config_map()}
        up.commit({"pkg": here}, tag)
    if rng.random() < 0.5:
        subprocess.run(["git", "init", "-q", world.work], check=True)
    if world.run("get", f"{up.url}/pkg@v1", "dest", writes=True).code:
        return
    for path, content in local.items():
        file = world.work / "dest" / path
        if path == "Kptfile":  # keeps what it follows, mostly
            if rng.random() < 0.3:
                texts = fuzz.mutate(file.read_bytes(), rng.getrandbits(32))
                file.write_bytes(texts.split(fuzz.SEPARATOR.encode())[0])
        elif file.exists() and rng.random() < 0.3:
            file.unlink()
        elif file.parent.is_dir():
            file.write_bytes(content)
    update = ["dest@v2", "--allow-dirty", *commands_of(UPDATES, rng)]
    world.run("update", *update, "--dry-run")
    for view in rng.sample(sorted(VIEWS), 2):
        world.run(*view.split(), *commands_of(VIEWS[view], rng), *where(view, rng))
    if rng.random() < 0.3:
        stored = world.own / "plan.json"
        if not world.run("plan", *update, "--output", stored).code:
            stored.write_bytes(damaged(rng, stored.read_bytes()))
            world.run("apply", stored, writes=True)
            return
    before = world.files()
    if world.run("update", *update, writes=True).code:
        return
    after = world.files()
    world.run("update", *update, writes=True)
    if world.files() != after:
        raise Finding(f"a second update changed something\n{(world.own / 'out').read_text()}")
    if after == before:
        return
    if world.run("undo", "dest", writes=True).code or world.files() != before:
        raise Finding(f"undo did not take all back\n{(world.own / 'err').read_text()}")


CASES: dict[str, Callable[[Random, Path], None]] = {
    "fetch": fetch_case,
    "plan": plan_case,
    "prepared-fetch": prepared_fetch,
    "prepared-plan": prepared_plan,
}


def find(kind: str, seed: int, keep: Path | None = None) -> str:
    """Run the case of a seed, and return its problem or an empty string."""
    root = Path(keep or tempfile.mkdtemp(prefix="fuzz-")).absolute()
    root.mkdir(exist_ok=True)
    try:
        CASES[kind](Random(f"{kind} {seed}"), root)
    except Finding as finding:
        return str(finding)
    finally:
        if not keep:
            shutil.rmtree(root)
    return ""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kind", choices=CASES)
    parser.add_argument("--minutes", type=float, default=0.0)
    parser.add_argument("--count", type=int, default=0)
    parser.add_argument("--seed", type=int, default=0, help="of the first case; others count up")
    parser.add_argument("--keep", type=Path, metavar="FOLDER")
    options = parser.parse_args()
    count = options.count or (1 << 40 if options.minutes else 100)
    end = time.monotonic() + (options.minutes * 60 or float("inf"))
    for module in walk_packages(pkgupdate.__path__, "pkgupdate."):  # so that no fork has to
        if not module.name.endswith("__main__"):
            with suppress(ImportError):  # of an extra
                import_module(module.name)
    found, seed = Counter[str](), options.seed
    while seed < options.seed + count and time.monotonic() < end:
        try:
            what = find(options.kind, seed, options.keep)
        except Exception:
            what = f"the fuzzer stumbled\n{traceback.format_exc()}"
        if what:
            print(f"=== {options.kind}, seed {seed}: {what}\n", flush=True)
            found[what.partition("\n")[0]] += 1
        seed += 1
    print(f"{seed - options.seed} cases, {found.total()} findings {dict(found)}")
    print("how commands ended:", dict(ENDS.most_common()))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
