"""If one side moves a setting and the other changes it, the change is carried over or reported.

Each entry of the table has two cells: local moves the setting, and upstream moves it.

    c  carried: the result has the change at the new location
    o  an addition stays at the old location, where it still has an effect
    r  reported: a collision, a conflict, or a warning that the move alone does not cause
    -  unnoticed; docs/merge-rules.md lists these. For the driver, the hooks report them.
    .  no such case
"""

import json
from itertools import product

import pytest
import yaml

from pkgupdate import Policy, merge_package
from pkgupdate.git.driver import run as driver
from pkgupdate.merge.sides import Sides
from pkgupdate.package.package_merge import check_result
from pkgupdate.package.tree import MemoryTree
from tests.support.moves import MOVES, STILL_READ

TABLE = """
                           update                driver
                           val ver add del all   val ver add del all
all-values-down            rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
map-down                   rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
map-up                     rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
fields-down                rr  rr  rr  rr  rc    rr  rr  rr  rr  rr
fields-up                  rr  rr  rr  rr  rc    rr  rr  rr  rr  rr
scalar-keys-renamed        rr  rr  cc  rr  rr    rr  rr  cc  rr  rr
map-key-renamed            rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
own-key-renamed            rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
labels-to-annotations      rr  rr  oo  rr  rr    rr  rr  cc  cc  rr
sidecar-to-init            rr  rr  rr  rr  rr    cc  cc  cc  cc  rr
lone-container-renamed     cc  cc  cc  cc  ..    cc  rr  cc  cc  ..
sidecar-renamed            cc  cc  cc  cc  rc    cc  rr  cc  cc  rr
sidecar-to-daemonset-file  rr  rr  rr  rr  rr    rr  rr  rr  rr  --
env-to-configmap           rr  rr  oo  rr  rr    rr  rr  oo  rr  rr
env-to-configmap-file      rr  rr  oo  rr  rr    rr  rr  oo  rr  rr
chart-to-source            rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
chart-to-source-file       rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
keys-to-configmap          rr  rr  oo  rr  rr    rr  rr  cc  cc  rr
keys-to-configmap-file     rr  rr  oo  rr  rr    rr  rr  oo  rr  --
values-to-text-file        rr  rr  rr  rr  rr    rr  rr  rr  rr  rr
deployment-to-statefulset  rr  rr  rr  rr  rr    cc  cc  cc  cc  rr
configmap-to-secret        rr  rr  rr  rr  rr    rr  cc  cc  cc  rr
resource-renamed           cc  cc  cc  cc  rc    cc  cc  cc  cc  rr
"""
CELLS = {move: "".join(cells) for move, *cells in map(str.split, TABLE.splitlines()[3:])}
SETTINGS = {"level": "verbose", "version": "3.4.0", "cache": "512Mi"}
EDITS = [
    SETTINGS | {"level": "quiet"},
    SETTINGS | {"version": "3.4.1"},
    SETTINGS | {"tls": "strict"},
    {"level": "verbose", "version": "3.4.0"},
    {},
]
CASES = list(product(EDITS, ("local", "upstream")))


def files_of(move, settings, is_moved):
    without_aliases = json.loads(json.dumps(MOVES[move](settings, is_moved)))
    return {
        name: yaml.safe_dump_all(documents, sort_keys=False).encode()
        for name, documents in without_aliases.items()
    }


def sides_of(move, edited, mover):
    changed = files_of(move, edited, False)
    sides = Sides(files_of(move, SETTINGS, False), changed, changed)
    return sides._replace(**{mover: files_of(move, SETTINGS, True)})


def unordered(value):
    if isinstance(value, dict):
        return sorted(f"{key}={unordered(child)}" for key, child in value.items())
    return sorted(str(unordered(item)) for item in value) if isinstance(value, list) else value


def content(files):
    return unordered([d for text in files.values() for d in yaml.safe_load_all(text) if d])


def row(move, merge):
    """merge: takes the sides, and returns the files, or None for a conflict, and the findings."""

    def cell(edited, mover):
        if MOVES[move](edited, False) is None:
            return "."
        files, findings = merge(sides_of(move, edited, mover))
        if files and content(files) == content(files_of(move, edited, True)):
            return "c"
        _, usual = merge(sides_of(move, SETTINGS, mover))
        if files is None or findings - usual:
            return "r"
        has_addition = b"strict" in b"".join(files.values())
        return "o" if has_addition and move.startswith(STILL_READ) else "-"

    return "".join(cell(edited, mover) for edited, mover in CASES)


def update(sides):
    merged = merge_package(*sides)
    changes = {c.path: c.after.content if c.after else b"" for c in merged.changes}
    collisions = {d.kind for d in merged.decisions if d.kind == "collision"}
    return sides.local | changes, collisions | {warning.check for warning in merged.warnings}


@pytest.fixture
def merge_by_file(tmp_path, monkeypatch, capsys, processes):
    """Merge as Git does, which runs the driver for each file that both branches changed."""
    monkeypatch.chdir(tmp_path)

    def merge(sides):
        files, statuses = {}, []
        for name in sides.local | sides.upstream:
            base, theirs, ours = versions = [side.get(name) for side in sides]
            files[name] = theirs if ours == base else ours
            if base not in (theirs, ours):
                for side, text in zip(Sides._fields, versions, strict=True):
                    (tmp_path / side).write_bytes(text)
                statuses.append(driver.main(["original", "local", "upstream", name]))
                files[name] = (tmp_path / "local").read_bytes()
        messages = capsys.readouterr().err
        assert "a bug in" not in messages
        return None if any(statuses) else files, set(messages.splitlines())

    return merge


@pytest.mark.integration
@pytest.mark.parametrize("move", MOVES)
def test_an_update_has_the_cells_of_the_table(move):
    assert row(move, update) == CELLS[move][: len(CASES)]


@pytest.mark.parametrize("move", MOVES)
def test_the_driver_has_the_cells_of_the_table(move, merge_by_file):
    assert row(move, merge_by_file) == CELLS[move][len(CASES) :]


@pytest.mark.parametrize("move", [move for move in MOVES if "-" in CELLS[move][len(CASES) :]])
def test_the_hooks_report_what_the_driver_cannot_see(move, merge_by_file):
    def merge_and_check(sides):
        files, _ = merge_by_file(sides)
        warnings = check_result(sides.map(MemoryTree), MemoryTree(files), Policy()) if files else []
        return files, {warning.check for warning in warnings}

    assert "-" not in row(move, merge_and_check)


def test_a_lost_move_hides_no_collision_that_gits_lines_would_miss(merge_by_file, tmp_path):
    base = b"a: 1\nb: 2\nc: 3\nsize: small\n"
    theirs = b"db: one\n" + base.replace(b"size: small\n", b"")
    ours = base.replace(b"b: 2\n", b"b: 2\ndb: two\n").replace(b"size", b"class")
    files, messages = merge_by_file(Sides(*({"a.yaml": text} for text in (base, theirs, ours))))
    assert files is None
    assert any("moved-value" in message for message in messages)
    assert "db: two\n=======\ndb: one" in (tmp_path / "local").read_text()
