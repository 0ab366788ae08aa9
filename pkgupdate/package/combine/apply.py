"""Apply the edits of decisions to the local text of one document.

If an edit cannot be spliced, a line merge that gives the same data is used. Failing that, the
unwritable values stay local and collide, and the other edits are applied.
"""

from collections import Counter
from collections.abc import Hashable
from typing import Final

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.write.apply import apply_edits, verifies_against_edits
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Place, Rule, collect_edits
from pkgupdate.merge.judge import Case, pick_winner
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import to_hashable
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.three_way import forced_collision

_NOTE: Final = "the edit cannot be written safely; change it by hand"


def apply_decisions(
    documents: Sides[Document | None], decisions: list[Decision]
) -> tuple[str, list[Decision]]:
    """Return the edited text and the final decisions, without their edits.

    Raises DocumentError `edit-failed` if nothing can be written.
    """
    local = documents.local
    assert local is not None
    bare = [decision._replace(edits=()) for decision in decisions]
    try:
        text = apply_edits(local, collect_edits(decisions))
        return _line_merge_keeping_aliases(documents, text) or text, bare
    except DocumentError as error:
        texts = documents.map(lambda document: document.text if document else "")
        lines = merge_lines(*texts)
        if not lines.collisions and verifies_against_edits(
            local, collect_edits(decisions), lines.text
        ):
            return BOM * local.bom + lines.text, bare
        written = _applicable_decisions(
            local, [decision for decision in decisions if decision.edits]
        )
        if not written:
            raise error
    text = apply_edits(local, collect_edits(written))
    places = {id(decision) for decision in written}
    return text, [
        done if not decision.edits or id(decision) in places else _as_unwritable_collision(done)
        for decision, done in zip(decisions, bare, strict=True)
    ]


def _line_merge_keeping_aliases(documents: Sides[Document | None], text: str) -> str | None:
    """Return the line merge if it has the same meaning as `text` but keeps more aliases.

    The structural merge expands an alias whose anchor is removed or ends up below it.
    """
    _, upstream, local = documents
    if upstream is None or local is None or not upstream.tree.aliases:
        return None
    lines = merge_lines(*documents.map(lambda document: document.text if document else ""))
    if (
        lines.collisions
        or lines.text == text
        or _data_and_comments(lines.text) != _data_and_comments(text)
    ):
        return None
    if len(Document(lines.text).tree.aliases) <= len(Document(text).tree.aliases):
        return None
    return BOM * local.bom + lines.text


def _data_and_comments(text: str) -> tuple[Hashable, Counter[str]] | None:
    """Return the data, ignoring key order, and the comments; None for invalid YAML."""
    try:
        document = Document(text)
    except DocumentError:
        return None
    return to_hashable(document.data), Counter(comment for _, comment in document.all_comments)


def _applicable_decisions(document: Document, decisions: list[Decision]) -> list[Decision]:
    """Find by bisection the decisions whose edits can be applied."""
    try:
        apply_edits(document, collect_edits(decisions))
    except DocumentError:
        half = len(decisions) // 2
        parts = (decisions[:half], decisions[half:]) if half else ()
        return [decision for part in parts for decision in _applicable_decisions(document, part)]
    return decisions


def _as_unwritable_collision(decision: Decision) -> Decision:
    """Turn a decision that could not be applied into a collision that keeps the local value."""
    case = Case(
        Place(decision.file, decision.resource),
        decision.path,
        decision.subject,
        Sides(decision.original, decision.upstream, decision.local),
    )
    note = f"{decision.note}; {_NOTE}" if decision.note else _NOTE
    verdict = pick_winner(forced_collision(Rule.NOT_YAML, "local"), Policy(), case)
    return verdict.decision(note=note)._replace(
        function=decision.function, is_secret=decision.is_secret
    )
