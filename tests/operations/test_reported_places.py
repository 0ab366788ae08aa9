"""`protect` accepts each collision of the merge cases by the name that a report gives it."""

from pathlib import Path

import pytest

from pkgupdate.errors import PkgUpdateError, UsageError
from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import rules_enabling_only
from pkgupdate.operations.named_places import AmbiguousPlace, NamedPlaces, TooWide
from pkgupdate.operations.reported_places import place_to_protect
from pkgupdate.package.package_merge import merge_trees
from pkgupdate.package.tree import DiskTree, FileKind, FileState, MemoryTree
from pkgupdate.planning.trees import changed_tree
from pkgupdate.report.brief import Names, short_field_name
from pkgupdate.report.report import Item
from tests.planning.merge_cases import CASES, WITH_THREE_SIDES

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  template:
    spec:
      containers:
      - name: web
        args: [--port=80, --level=info]
        env:
        - {name: MODE, value: fast}
"""


def single_file(content):
    name = "Kptfile" if b"kind: Kptfile" in content.splitlines() else "resources.yaml"
    return MemoryTree({name: FileState.whole(FileKind.FILE, content)})


def read_side(folder):
    return (
        DiskTree(folder)
        if folder.is_dir()
        else single_file(folder.with_suffix(".yaml").read_bytes())
    )


def merge(sides, *protected):
    policy = Policy(protected=protected, warning_rules=rules_enabling_only())
    merged = merge_trees(sides, policy=policy)
    places = (place for decision in merged.decisions for place in decision.places)
    return merged.changes, [place for place in places if place.kind is Kind.COLLISION]


def names_in_reports(collision, names):
    """Return the words of the text report, and those of JSON."""
    short, whole = names.display_name(collision).split(), [collision.resource or collision.file]
    if collision.path:
        return [*short, *short_field_name(collision).split()], [*whole, format_path(collision.path)]
    return short, whole


@pytest.mark.slow
def test_each_collision_can_be_protected_by_its_name_before_and_after_the_update():
    accepted, refused, ambiguous, returning = 0, 0, set(), set()
    for case in WITH_THREE_SIDES:
        sides = Sides(*(read_side(CASES / case / side) for side in Sides._fields))
        try:
            changes, collisions = merge(sides)
        except PkgUpdateError:  # a case of invalid input
            continue
        if not collisions:
            continue
        original, upstream, local = (NamedPlaces(Path(), tree) for tree in sides)
        updated = NamedPlaces(Path(), changed_tree(sides.local, changes))
        names = Names(Item(collision, "") for collision in collisions)
        for collision in collisions:
            for words in names_in_reports(collision, names):
                try:
                    target = place_to_protect(words, local, [original])
                    place_to_protect(words, updated, [upstream, local])
                except AmbiguousPlace:
                    ambiguous.add(" ".join(words))
                    continue
                except TooWide:
                    refused += 1
                    continue
                accepted += 1
                if collision.key in {again.key for again in merge(sides, target)[1]}:
                    returning.add((case, " ".join(words), str(target)))
    assert accepted > 100 > refused
    assert ambiguous == {"Kptfile mutators search-replace"}  # two steps run this function
    assert not returning


@pytest.mark.parametrize("name", ["args --level", "args[1]"])
def test_a_flag_is_protected_by_its_name(name):
    places = NamedPlaces(Path(), single_file(DEPLOYMENT.encode()))
    target = place_to_protect(["Deployment", "web", *name.split()], places, [])
    assert format_path(target.path).endswith("containers[name=web].args[flag=--level]")
    assert place_to_protect(["Deployment", "web", *name.split()], places, [], [target]) == target


def test_a_flag_that_the_team_deleted_is_protected_by_its_name():
    original = NamedPlaces(Path(), single_file(DEPLOYMENT.encode()))
    local = NamedPlaces(Path(), single_file(DEPLOYMENT.replace(", --level=info", "").encode()))
    target = place_to_protect(["Deployment", "web", "args", "--level"], local, [original])
    assert format_path(target.path).endswith("args[flag=--level]")
    with pytest.raises(UsageError, match="nothing in the package matches"):
        place_to_protect(["Deployment", "web", "args", "--levle"], local, [original])


@pytest.mark.parametrize("name", ["env MODUS", "replicaz", "line 3"])
def test_a_typo_protects_nothing(name):
    places = NamedPlaces(Path(), single_file(DEPLOYMENT.encode()))
    with pytest.raises(UsageError, match="unknown-place"):
        place_to_protect(["Deployment", "web", *name.split()], places, [places])
