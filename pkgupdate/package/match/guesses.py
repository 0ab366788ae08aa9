"""Find the heuristic matches of resources that would carry a change, and follow or refuse them."""

from collections.abc import Iterator

from pkgupdate.errors import DocumentError
from pkgupdate.matching.engine import Evidence
from pkgupdate.matching.scores import similarity
from pkgupdate.merge.decisions import MatchedBy
from pkgupdate.merge.match.guesses import describe_match
from pkgupdate.merge.match.rows import LOCAL, UPSTREAM
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.pipeline_edits import ANY
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.stage import Loaded
from pkgupdate.package.match.resources import ResourceMatching, Unit


def resources_with_guesses(
    matching: ResourceMatching, loaded: Loaded
) -> Iterator[tuple[Unit, MatchedBy | None]]:
    """Yield each unit with the heuristic match that it depends on, if any.

    Exact matching splits such a unit into a removal and an addition, if both results can coexist.
    """
    for unit in matching.units:
        original, upstream, local = unit
        guessed = {
            side: _describe_match(matching.guesses[new], side, original, new)
            for side in (UPSTREAM, LOCAL)
            if original and (new := unit[side]) and new in matching.guesses
            if not (side == LOCAL and _is_moved_by_pipeline(original, new, loaded))
        }
        found = next(iter(guessed.values()), None)
        if upstream and local and upstream.bare_text == local.bare_text:
            yield unit, None
        elif loaded.policy.guesses or len(guessed) != 1 or not _can_coexist(upstream, local):
            yield unit, found
        elif UPSTREAM in guessed:
            yield from ((Sides(original, None, local), found), (Sides(None, upstream, None), None))
        else:
            yield from ((Sides(original, upstream, None), found), (Sides(None, None, local), None))


def _can_coexist(upstream: Resource | None, local: Resource | None) -> bool:
    if not upstream or not local:
        return False
    are_distinct = upstream.is_named and local.is_named and upstream.identity != local.identity
    return are_distinct or upstream.path != local.path


def _is_moved_by_pipeline(old: Resource, new: Resource, loaded: Loaded) -> bool:
    namespaces = _differing_namespaces(old, new)
    if namespaces is None:
        return False
    try:
        versions = (old.part.document.data, new.part.document.data)
    except DocumentError:
        return False
    return (ANY, "namespace", namespaces[1]) in loaded.pipeline_edits(new.path, versions)


def _differing_namespaces(old: Resource, new: Resource) -> tuple[str, str] | None:
    """Return both namespaces if nothing else distinguishes the identities."""
    a, b = old.identity, new.identity
    if not a or not b or a == b:
        return None
    moved = a.with_name(b.namespace, a.name)
    return (a.namespace, b.namespace) if moved == b else None


def _describe_match(evidence: Evidence, side: int, old: Resource, new: Resource) -> MatchedBy:
    if evidence.score is None:
        evidence = evidence._replace(score=similarity(old.features, new.features))
    if namespaces := _differing_namespaces(
        old, new
    ):  # one warning then covers the entire namespace
        return describe_match(evidence, side, *(f"namespace {n or '(none)'}" for n in namespaces))
    names = (
        r.path if old.identity == new.identity else str(r.identity or r.path) for r in (old, new)
    )
    return describe_match(evidence, side, *names)
