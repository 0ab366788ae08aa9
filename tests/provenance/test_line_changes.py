"""The fast path for commits that only replace scalars."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.provenance.line_changes import AmbiguousLines, apply_line_changes, changed_values
from pkgupdate.provenance.lookup import Provenance
from pkgupdate.provenance.steps import Blob, CommitStep
from pkgupdate.provenance.trace import Tracer
from pkgupdate.provenance.trace_state import Trace
from pkgupdate.schema import SchemaSet
from pkgupdate.upstream.commits import Commit

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: # kpt-merge: shop/web
  name: web
spec:
  replicas: 1 # enough
  template:
    spec:
      containers:
        - name: web
          image: web:1.0
          ports:
            - containerPort: 80
              hostPort: 81
"""


@pytest.mark.parametrize(
    ("before", "after", "lines"),
    [
        ("replicas: 1 ", "replicas: 2 ", [6]),
        ("image: web:1.0", "image: web:1.1", [11]),
        (" # kpt-merge: shop/web", "", []),
        ("replicas: 1 # enough", "replicas: 2 # more", None),
        ("image: web:1.0", 'image: "web:1.1"', None),
        ("name: web\nspec", "name: shop\nspec", None),
        ("replicas: 1 # enough\n", "", None),
        ("replicas", "replica", None),
    ],
)
def test_scalar_changes_are_detected_by_line(
    before: str, after: str, lines: list[int] | None
) -> None:
    assert before in DEPLOYMENT
    sides = (text.split("\n") for text in (DEPLOYMENT, DEPLOYMENT.replace(before, after)))
    found = changed_values(*sides)
    assert (None if found is None else list(found)) == lines


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("a: &a {b: 1}\nc: *a\nd: 1\n", 3),
        ("a:\n  - b: 1\n  - b: 2\n", 2),  # items without keys
    ],
)
def test_ambiguous_lines_are_rejected(text: str, line: int) -> None:
    with pytest.raises(AmbiguousLines):
        apply_line_changes(Document(text), 0, SchemaSet().for_resource("", ""), {line: 1})


def test_fast_path_agrees_with_parsing() -> None:
    """An only port with another number is the same one, which the values of each step tell."""
    edits = [("1 #", "2 #"), ("81", "82"), ("web:1.0", "web:1.1"), ("2 #", "3 #"), (": 80", ": 90")]
    texts = [DEPLOYMENT]
    for before, after in edits:
        texts.append(texts[-1].replace(before, after))
    blobs = {str(number): text.encode() for number, text in enumerate(texts)}

    def traced(count: int) -> dict[str, str]:
        steps = [
            CommitStep(Commit(oid, "Ann", "", "", "", ""), {"web.yaml": Blob(oid)})
            for oid in list(blobs)[:count]
        ]
        tracer = Tracer(Trace(), lambda oids: [blobs[oid] for oid in oids], lambda _: {})
        tracer.apply_commits(steps)
        assert len(tracer.trace.files["web.yaml"].later) == count - 1
        return {str(line.path[-1]): line.origin.commit for line in Provenance(tracer).blame_lines()}

    expected = {"apiVersion": "0", "kind": "0", "name": "0", "replicas": "4", "image": "3"}
    assert traced(5) == expected | {"containerPort": "0", "hostPort": "2"}
    assert traced(6) == expected | {"containerPort": "5", "hostPort": "2"}
