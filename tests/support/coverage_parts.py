"""What each part of a test run leaves behind, and how the parts are joined.

The parts may run on different machines and days. Their tables are joined only if they are one run:

    the folder has                                      result
    each part, and each test ran in exactly one         what any part reached
    no file for a part, as it failed or never ran       an error
    a part that ran before a file was edited            an error
    parts that collected different tests                an error, as when only one had `--full`
"""

import hashlib
import json
import subprocess
from collections import Counter
from pathlib import Path
from typing import NamedTuple


class Part(NamedTuple):
    number: int
    count: int
    sources: str
    """The `digest_sources` from before the first test."""
    collected: list[str]
    """The tests of all parts."""
    ran: list[str]
    reached: dict[str, bool]


class NotOneRunError(Exception):
    """The parts in a folder do not add up to one run of all tests on the present files."""


def digest_sources(root):
    """Return a checksum of the code, the tests and their data, which is equal in every clone."""
    command = ["git", "ls-files", "-z", "pkgupdate", "tests", "testdata"]
    tracked = subprocess.check_output(command, cwd=root, text=True).split("\0")
    paths = {*(root / name for name in tracked), *root.glob("pkgupdate/**/*.py")}
    digest = hashlib.sha256()
    for path in sorted(filter(Path.is_file, paths)):
        digest.update(bytes(path.relative_to(root)))
        digest.update(hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def part_file(folder, number, count):
    return folder / f"{number}-of-{count}.json"


def write_part(folder, part):
    folder.mkdir(parents=True, exist_ok=True)
    part_file(folder, part.number, part.count).write_text(json.dumps(part._asdict()))


def join_parts(folder, sources):
    """Return for each statement and branch whether any part reached it."""
    parts = [Part(**json.loads(file.read_text())) for file in sorted(folder.glob("*.json"))]
    _require_each_part(parts, sources)
    _require_each_test_once(parts)
    reached = {}
    for part in parts:
        for key, has_run in part.reached.items():
            reached[key] = has_run or reached.get(key, False)
    return reached


def _require_each_part(parts, sources):
    if not parts:
        raise NotOneRunError("no part has passed")
    count = parts[0].count
    for part in parts:
        if part.count != count:
            raise NotOneRunError(f"runs of {count} and {part.count} parts are mixed; delete one")
        if part.sources != sources:
            raise NotOneRunError(f"part {part.number}/{count} ran on other files; run it again")
    if missing := set(range(1, count + 1)) - {part.number for part in parts}:
        raise NotOneRunError(f"part {min(missing)}/{count} failed or has not run")


def _require_each_test_once(parts):
    collected = set(parts[0].collected)
    for part in parts:
        if differing := collected ^ set(part.collected):
            raise NotOneRunError(f"only some parts collected {min(differing)}")
    runs = Counter(test for part in parts for test in part.ran)
    for test in sorted(collected):
        if runs[test] != 1:
            raise NotOneRunError(f"{test} ran {runs[test]} times")
