"""A copied but untracked file asks for a review only if the updated program relies on it."""

import pytest

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.tracking.untracked_copies import notes_on_changed_files
from pkgupdate.verdict.reasons import ReasonName


def role(name, *verbs):
    listed = "".join(f"  - {verb}\n" for verb in verbs)
    return f"apiVersion: v1\nkind: Role\nmetadata:\n  name: {name}\nrules:\n- verbs:\n{listed}---\n"


def pod(tag):
    return f"apiVersion: v1\nkind: Pod\nmetadata:\n  name: tools\nspec:\n  image: tools:{tag}\n"


OTHER = role("other", "get", "list")
OLD = role("operator", "get") + OTHER + pod(1)
WIDER = role("operator", "get", "list") + OTHER + pod(1)


@pytest.mark.parametrize(
    ("local", "new", "reasons"),
    [
        (OLD, WIDER, [ReasonName.NOT_APPLIED]),
        (OLD, role("new", "get") + OLD, [ReasonName.NOT_APPLIED]),
        (OLD, OLD.replace("tools:1", "tools:2"), [None]),
        (OLD, OLD.replace("rules:", "# why\nrules:"), []),
        (WIDER, WIDER, []),
        (role("unrelated", "get"), WIDER, []),
    ],
)
def test_only_missing_prerequisites_ask_for_a_review(local, new, reasons):
    trees = [MemoryTree({"common.yaml": text.encode()}) for text in (local, OLD, new)]
    notes = notes_on_changed_files(*trees, ["common.yaml"])
    assert [note.name.reason for note in notes] == reasons
