"""Decisions carried out in the local text of one document, as far as that can be done.

Where no writer can make an edit, a merge by lines that gives the same value does as well. Where
there is none either, the places that cannot be written stay as they are here, the others do not.
Lines also keep aliases that would be written out, as local has the keys in another order.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable
from typing import Final

from pkgupdate.document.document import BOM, Document
from pkgupdate.document.write.apply import apply_edits, reads_as_edited
from pkgupdate.document.write.edits import Edit
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Decision, Place, Rule
from pkgupdate.merge.judge import Case, judge
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import freeze
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.three_way import contested

_NOTE: Final = "it cannot be written here without risk to the rest; change it by hand"


def carry_out(
    documents: Sides[Document | None], decisions: list[Decision]
) -> tuple[str, list[Decision]]:
    """The new text of the local document, and the decisions as they came out (without edits).

    Raises DocumentError `edit-failed` if nothing can be written.
    """
    local = documents.local
    assert local is not None
    bare = [decision._replace(edits=()) for decision in decisions]
    try:
        text = apply_edits(local, _edits(decisions))
        return _with_aliases(documents, text) or text, bare
    except DocumentError as error:
        texts = documents.map(lambda document: document.text if document else "")
        lines = merge_lines(*texts)
        if not lines.collisions and reads_as_edited(local, _edits(decisions), lines.text):
            return BOM * local.bom + lines.text, bare
        written = _writable(local, [decision for decision in decisions if decision.edits])
        if not written:
            raise error
    text = apply_edits(local, _edits(written))
    places = {id(decision) for decision in written}
    return text, [
        done if not decision.edits or id(decision) in places else _left(done)
        for decision, done in zip(decisions, bare, strict=True)
    ]


def _with_aliases(documents: Sides[Document | None], text: str) -> str | None:
    """The merge of the lines, if it means the same, and has aliases that were written out.

    text: the merged one. An alias is written out in it if its anchor stands below, or goes.
    """
    _, upstream, local = documents
    if upstream is None or local is None or not upstream.tree.aliases:
        return None
    lines = merge_lines(*documents.map(lambda document: document.text if document else ""))
    if lines.collisions or lines.text == text or _meaning(lines.text) != _meaning(text):
        return None
    if len(Document(lines.text).tree.aliases) <= len(Document(text).tree.aliases):
        return None
    return BOM * local.bom + lines.text


def _meaning(text: str) -> tuple[Hashable, Counter[str]] | None:
    """The data, whatever the order of its keys, and the comments; None if it is no YAML."""
    try:
        document = Document(text)
    except DocumentError:
        return None
    return freeze(document.data), Counter(comment for _, comment in document.all_comments)


def _edits(decisions: list[Decision]) -> list[Edit]:
    return [edit for decision in decisions for edit in decision.edits]


def _writable(document: Document, decisions: list[Decision]) -> list[Decision]:
    """Those of the decisions that can be carried out."""
    try:
        apply_edits(document, _edits(decisions))
    except DocumentError:
        half = len(decisions) // 2
        parts = (decisions[:half], decisions[half:]) if half else ()
        return [decision for part in parts for decision in _writable(document, part)]
    return decisions


def _left(decision: Decision) -> Decision:
    """The decision once its place had to stay as it is."""
    case = Case(
        Place(decision.file, decision.resource),
        decision.path,
        decision.subject,
        Sides(decision.original, decision.upstream, decision.local),
    )
    note = f"{decision.note}; {_NOTE}" if decision.note else _NOTE
    verdict = judge(contested(Rule.NOT_YAML, "local"), Policy(), case)
    return verdict.decision(note=note)._replace(
        function=decision.function, is_secret=decision.is_secret
    )
