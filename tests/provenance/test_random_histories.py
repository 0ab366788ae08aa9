"""Traces of random histories match the origins that the generator recorded."""

import json
from collections.abc import Iterator, Sequence
from itertools import count
from typing import Any, NamedTuple

import pytest
import yaml
from hypothesis import example, given, settings
from hypothesis import strategies as st

from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.package.tree import MemoryTree, Tree, blob_id
from pkgupdate.provenance.lookup import Provenance
from pkgupdate.provenance.steps import Blob, CommitStep
from pkgupdate.provenance.trace import Tracer
from pkgupdate.provenance.trace_state import Trace, read_trace, serialize_trace
from pkgupdate.upstream.commits import Commit
from tests.support.seeds import rounds

Made = tuple[str, str]
"""Where a value comes from, and the number of the commit by which it came."""


class Leaf(NamedTuple):
    value: str
    made: Made


def plain(node: Any) -> Any:
    """Return the data without its recorded origins."""
    if isinstance(node, Leaf):
        return node.value
    if isinstance(node, dict):
        return {key: plain(value) for key, value in node.items()}
    return [plain(item) for item in node]


def truth(node: Any) -> Iterator[Leaf]:
    if isinstance(node, Leaf):
        yield node
    else:
        for part in node.values() if isinstance(node, dict) else node:
            yield from truth(part)


class History:
    """Three workloads here and upstream; every value that is ever written is a new one."""

    def __init__(self) -> None:
        self.fresh = map("v{}".format, count())
        self.blobs: dict[str, bytes] = {}
        self.steps: list[CommitStep] = []
        self.versions: dict[LockSection, Tree] = {}
        self.committed: dict[str, bytes] = {}
        first = ("upstream", "0")
        self.local = [self.workload(f"app{i}", first) for i in range(3)]
        self.files = {i: f"app{i}.yaml" for i in range(3)}
        self.upstream = [plain(workload) for workload in self.local]
        self.news: list[tuple[int, str, str, str]] = []
        self.lock = self.release()
        self.commit()

    def workload(self, name: str, made: Made) -> dict[str, Any]:
        def leaf(value: str = "") -> Leaf:
            return Leaf(value or next(self.fresh), made)

        return {
            "apiVersion": leaf("apps/v1"),
            "kind": leaf("Deployment"),
            "metadata": {"name": leaf(name), "labels": {"tier": leaf()}},
            "spec": {
                "strategy": leaf(),
                "template": {
                    "spec": {
                        "containers": [
                            {
                                "name": leaf("main"),
                                "image": leaf(),
                                "args": [leaf(), leaf()],
                                "env": [{"name": leaf("LEVEL"), "value": leaf()}],
                            }
                        ]
                    }
                },
            },
        }

    def release(self) -> LockSection:
        files = {
            f"app{i}.yaml": yaml.safe_dump(w, sort_keys=False) for i, w in enumerate(self.upstream)
        }
        lock = LockSection("https://example.org/up.git", "/", "", f"{len(self.versions):040x}")
        self.versions[lock] = MemoryTree({path: text.encode() for path, text in files.items()})
        return lock

    def commit(self) -> None:
        number = len(self.steps)
        texts: dict[str, list[str]] = {}
        for place, workload in enumerate(self.local):
            texts.setdefault(self.files[place], []).append(
                yaml.safe_dump(plain(workload), sort_keys=False)
            )
        git = {"repo": self.lock.repo, "directory": "/", "ref": "", "commit": self.lock.commit}
        kptfile = {
            "apiVersion": "kpt.dev/v1",
            "kind": "Kptfile",
            "upstreamLock": {"type": "git", "git": git},
        }
        files = {path: "---\n".join(parts).encode() for path, parts in texts.items()}
        files["Kptfile"] = yaml.safe_dump(kptfile).encode()
        self.blobs |= {blob_id(content): content for content in files.values()}
        paths = {p for p in files.keys() | self.committed if files.get(p) != self.committed.get(p)}
        changed = {p: Blob(blob_id(files[p])) if p in files else None for p in sorted(paths)}
        who = Commit(str(number), "Ann", "", "", "", "")
        self.steps.append(CommitStep(who, changed))
        self.committed = files

    def edit(self, which: int, what: int) -> None:
        """Make an uncommitted local change.

        A rename gets its own commit, because a resource that is renamed, moved and edited at once
        cannot be traced.
        """
        if what == 8:
            self.commit()
        workload, made = self.local[which], ("local", str(len(self.steps)))
        (container,) = workload["spec"]["template"]["spec"]["containers"]
        value = Leaf(next(self.fresh), made)
        if what == 0:
            workload["spec"]["strategy"] = value
        elif what == 1:
            container["image"] = value
        elif what == 2:
            container["args"].insert(0, value)
        elif what == 3:
            container["env"].insert(0, {"name": Leaf(next(self.fresh), made), "value": value})
        elif what == 4:
            container["env"].reverse()
        elif what == 5:
            workload["metadata"]["labels"][value.value] = value
        elif what == 6:
            self.files[which] = f"{value.value}.yaml"
        elif what == 7:
            self.files[which] = "together.yaml"
        else:
            workload["metadata"]["name"] = value
            self.commit()

    def publish(self, which: int, what: int) -> None:
        """Upstream changes a value."""
        theirs, value = self.upstream[which], next(self.fresh)
        (container,) = theirs["spec"]["template"]["spec"]["containers"]
        holder, key = (
            (theirs["spec"], "strategy"),
            (container, "image"),
            (theirs["metadata"]["labels"], "tier"),
        )[what % 3]
        self.news.append((which, key, holder[key], value))
        holder[key] = value

    def update(self) -> None:
        """Apply upstream's changes to values without local edits, but do not commit."""
        made = ("upstream", str(len(self.steps)))
        for which, key, before, after in self.news:
            ours = self.local[which]
            (container,) = ours["spec"]["template"]["spec"]["containers"]
            for holder in (ours["spec"], container, ours["metadata"]["labels"]):
                if key in holder and holder[key].value == before:
                    holder[key] = Leaf(after, made)
        self.news = []
        self.lock = self.release()

    def traced(self, cut: int) -> dict[str, list[Made]]:
        """Return each workload's trace by name, computed in two parts with the first cached."""

        def read(oids: Sequence[str]) -> list[bytes]:
            return [self.blobs[oid] for oid in oids]

        tracer = Tracer(Trace(), read, lambda _: self.versions)
        tracer.apply_commits(self.steps[:cut])
        kept = json.loads(json.dumps(serialize_trace(tracer.trace)))
        tracer = Tracer(read_trace(kept), read, lambda _: self.versions)
        tracer.apply_commits(self.steps[cut:])
        found: dict[str, list[Made]] = {}
        for line in Provenance(tracer).blame_lines():
            if line.file != "Kptfile":
                made = (line.origin.source.value, line.origin.commit)
                found.setdefault(line.resource.rpartition("/")[2], []).append(made)
        return found


MOVES = st.lists(
    st.tuples(
        st.sampled_from(["edit", "edit", "publish", "update", "commit"]),
        st.integers(0, 2),
        st.integers(0, 8),
    ),
    max_size=25,
)


@pytest.mark.integration
@settings(max_examples=rounds(25, default=10), deadline=None)
@given(MOVES, st.integers(0, 5))
@example([("edit", 0, 7), ("publish", 0, 2), ("edit", 0, 8), ("edit", 0, 0), ("update", 0, 0)], 0)
def test_trace_matches_the_generated_history(moves: list[tuple[str, int, int]], cut: int) -> None:
    history = History()
    for move, which, what in moves:
        if move in ("edit", "publish"):
            getattr(history, move)(which, what)
        else:
            getattr(history, move)()
    history.commit()
    expected = {
        workload["metadata"]["name"].value: [leaf.made for leaf in truth(workload)]
        for workload in history.local
    }
    assert history.traced(cut) == expected
