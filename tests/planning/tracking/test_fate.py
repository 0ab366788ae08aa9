"""How the evidence about a namesake decides its fate."""

from types import SimpleNamespace

import pytest

from pkgupdate.package.model.ownership import Ownership
from pkgupdate.planning.tracking.definitions import definitions_in
from pkgupdate.planning.tracking.package import Package
from pkgupdate.planning.tracking.resource_history import SHALLOW, Trace
from pkgupdate.planning.tracking.whereabouts import Fate, Locator
from tests.package.support import tree
from tests.support.upstream_repo import config_map, kptfile


class KnownEvidence(Locator):
    def __init__(self, facts):
        self._facts = facts
        owner = SimpleNamespace(is_twin="twin" in facts) if facts & {"twin", "foreign"} else None
        self.surroundings = SimpleNamespace(other_package_of=lambda file: owner)

    def _trace_to_copy(self, other, *_):
        uncertainty = SHALLOW if "shallow" in self._facts else None
        return Trace((other.file,), "moved" in self._facts, uncertainty)

    def _is_part_of_a_copy(self, *_):
        return "separate" in self._facts

    def _held_it_before(self, *_):
        return "older" in self._facts


@pytest.mark.parametrize(
    ("facts", "fate"),
    [
        ("moved", Fate.MOVED),
        ("moved foreign", Fate.GIVEN_AWAY),
        ("moved twin", Fate.OTHER_COPY),
        ("foreign", Fate.OTHER_COPY),
        ("separate", Fate.OTHER_COPY),
        ("shallow foreign separate", Fate.OTHER_COPY),
        ("shallow foreign", Fate.UNKNOWN),
        ("shallow separate", Fate.UNKNOWN),
        ("shallow separate older", Fate.OTHER_COPY),
        ("shallow older", Fate.SUBSTITUTE),
        ("", Fate.SUBSTITUTE),
    ],
)
def test_only_certain_evidence_settles_a_fate(facts, fate):
    identity = SimpleNamespace(namespace="")
    resource = SimpleNamespace(file="a.yaml", problem="", identity=identity)
    locator = KnownEvidence(set(facts.split()))
    assert locator._judge(resource, resource, [], None, is_ignored=False).fate is fate


def test_without_git_a_namesake_is_neither_moved_nor_a_second_copy():
    package = Package.in_memory(tree({"Kptfile": kptfile("p"), "ours.yaml": config_map("web")}))
    (missing,) = definitions_in("web.yaml", config_map("web").encode())
    owner, locator = Ownership(package.site, frozenset({"web.yaml"})), Locator(package)
    (place,) = locator.whereabouts([missing], [], owner)[missing]
    assert (place.fate, place.uncertainty) == (Fate.UNKNOWN, "there is no Git history")
    assert locator.second_copies([missing], [], ["ours.yaml"], owner) == set()
