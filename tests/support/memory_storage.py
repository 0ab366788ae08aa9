"""Describe an update and a repository in memory, to test the decision on what may be staged."""

import json
from pathlib import Path

from pkgupdate.merge.policy import WarningRule
from pkgupdate.merge.sides import Sides
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning.plan import PackagePlan, Plan
from pkgupdate.planning.private.filters import StoredForm
from pkgupdate.planning.private.inputs import Work
from pkgupdate.planning.private.storage import Storage
from pkgupdate.planning.record import PackageRecord
from pkgupdate.sources.base_file import Base
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.snapshot import Snapshot
from pkgupdate.sources.source import Download, StandInRenders
from pkgupdate.verdict.rules import VerdictRules

PLAIN_TEXT_WAIVED = VerdictRules(waivers=(WarningRule("plain-text-secret", "ignore"),))
SALT = "salt"


class MemoryStorage(Storage):
    """A repository whose HEAD has all files that are not `private`, and the texts in `head`.

    ignores, filters: the rules after the update. A filter maps a file's text to what is stored.
    """

    is_repository = True

    def __init__(self, private=(), *, ignores=(), filters=(), values=(), head=()):
        self.private, self.ignores, self.filters = dict(private), set(ignores), dict(filters)
        self.values, self.head, self.values_texts = dict(values), list(head), {}

    def private_files(self, before, changes):
        return self.private

    def ignored_after(self, changes, names):
        return self.ignores.intersection(names)

    def filtered_after(self, changes, files, names):
        filtered = self.filters.keys() & names & files.entries.keys()
        return {name: self._stored(name, files.read(name)) for name in filtered}

    def filtered_values_file(self, name):
        return (
            self._stored(name, self.values_texts[name].encode()) if name in self.filters else None
        )

    def force_add_command(self, names):
        return f"git add --force -- {' '.join(names)}"

    def values_files(self, names):
        return {name: self.values[name] for name in names if name in self.values}

    def committed_text(self, before, private, values_files):
        tracked = (before.read(name).decode() for name in before.entries if name not in private)
        in_values = (self.values_texts.get(n, "") for n in values_files if n not in self.values)
        return KnownText([*tracked, *in_values, *self.head])

    def _stored(self, name, content):
        return StoredForm(name, content, self.filters[name](content.decode()).encode())


def state(text):
    if text is None:
        return None
    return FileState.whole(FileKind.FILE, text.encode() if isinstance(text, str) else text)


def states(files):
    return {name: state(text) for name, text in files.items()}


def tree(files):
    return MemoryTree(states(files))


def changes(before, written):
    return [FileChange(n, state(before.get(n)), state(text)) for n, text in written.items()]


def work(before, written, *, original=None, upstream=None, **more):
    """`original` and `upstream` are the versions of a package from Git."""
    if original is not None or upstream is not None:
        more["upstream"] = {"": Sides(tree(original or {}), tree(upstream or {}), tree(before))}
    return Work(tree(before), changes(before, written), **more)


def snapshot(
    old=(), new=(), *, old_base=None, new_base=None, private=None, values=(), secret_values=()
):
    """Two renders of a chart. Without `private`, there is no download, as in `choose`."""
    old, new = dict(old), dict(new)
    bases = (
        Base("chart", version, SALT, states(files if masked is None else masked))
        for version, files, masked in (("1", old, old_base), ("2", new, new_base))
    )
    tracking = {"type": "helm", "helm": json.dumps({"valuesFiles": list(values)})}
    trials = StandInRenders(dict(secret_values), {}, None, None, ())
    download = None if private is None else Download(states(new), trials=trials)
    return Snapshot(tree(old), tree(new), *bases, tracking, [], (), download, private or ())


def plan_of(*decisions, directory="", warnings=()):
    record = PackageRecord(directory, "p", "repo", "/", "resource-merge")
    return Plan(Path(), [PackagePlan(record, list(decisions), warnings=list(warnings))])


def secret(name="db", **data):
    lines = "".join(f"  {key}: {value}\n" for key, value in data.items())
    return f"apiVersion: v1\nkind: Secret\nmetadata:\n  name: {name}\nstringData:\n{lines}"


def render_status(value):
    """What later kpt appends to a Kptfile after a setter has written this value."""
    return (
        "status:\n  renderStatus:\n    mutationSteps:\n    - exitCode: 0\n      results:\n"
        f"      - message: set field value to {json.dumps(value)}\n"
    )


def kptfile(**step):
    steps = f"pipeline:\n  mutators:\n  - {json.dumps({'image': 'f:1', **step})}\n" if step else ""
    return f"apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n{steps}"
