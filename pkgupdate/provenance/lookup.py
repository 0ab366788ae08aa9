"""Who set the values of a package on disk: its history, and on top of it what is not committed."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from pkgupdate.document.values import MaybeValue
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import LockSection
from pkgupdate.kptfile.pipeline import choose_key
from pkgupdate.merge.origin import Origin
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.resource import Resource
from pkgupdate.paths import Path as FieldPath
from pkgupdate.provenance.kept_traces import Trace, keep_trace, newest_trace
from pkgupdate.provenance.marks import leaves, mark_at, newest, part_of
from pkgupdate.provenance.steps import open_history, steps_about, steps_of
from pkgupdate.provenance.trace import Tracer, schema_of
from pkgupdate.provenance.updates import Fetched
from pkgupdate.secrets import is_hidden, may_hold_secret, secret_places
from pkgupdate.upstream.objects import ObjectReader


class Line(NamedTuple):
    """One value of a package. path: empty for a file that has no parts; `value` says nothing then.

    is_secret: is it one of a Secret?
    """

    file: str
    resource: str
    path: FieldPath
    value: MaybeValue
    origin: Origin
    is_secret: bool = False


class Provenance:
    """Answers for one package."""

    def __init__(self, tracer: Tracer) -> None:
        self._tracer = tracer
        self._trace = tracer.trace

    @property
    def oldest(self) -> str:
        """The commit at which the history of a shallow clone ends; empty in others."""
        return next((origin.commit for origin in self._trace.origins if origin.is_oldest), "")

    @property
    def versions(self) -> Mapping[str, LockSection]:
        """All that was ever fetched, by upstream's commit."""
        return self._trace.versions

    @property
    def unknown(self) -> Sequence[str]:
        """What was fetched once and cannot be had any more, so that its values count as local."""
        return self._trace.unknown

    def origin(
        self, file: str, resource: str, path: FieldPath, value: MaybeValue | None = None
    ) -> Origin | None:
        """Who set what is at a place, or took it away; None: nothing ever was there.

        value: what is known to be there; None is the answer where something else is.
        """
        gone = self._trace.gone.get(f"{file} {resource}")
        found = self._trace.files.get(file)
        if found is None:
            return None if gone is None else self._trace.origins[gone]
        if found.later:
            self._documents(file)
        marks = found.marks
        if not isinstance(marks, int):
            documents = self._documents(file)
            place = next((d.index for d in documents if _name_of(d) == resource), None)
            if place is None:
                return None if gone is None else self._trace.origins[gone]
            at = mark_at(_data_of(documents[place]), part_of(marks, place), path)
            if at is None or (value is not None and at[1] != value):
                return None
            marks = at[0]
        return self._trace.origins[newest(marks)]

    def load(self) -> None:
        """Read all documents, so that forked copies of the process can answer, too."""
        self._tracer.load(self._trace.files, self._trace.files)

    def lines(
        self, is_meant: Callable[[str, str], bool] = lambda _name, _file: True
    ) -> Iterator[Line]:
        """Every value of the resources that are meant, by file and in the order of the text.

        is_meant: is asked for the name of a resource, which may be empty, and its file.
        """
        origins = self._trace.origins
        files = self._trace.files
        self._tracer.split(files, files)
        meant = {
            path: [d for d in file.documents or () if is_meant(str(d.identity or ""), path)]
            for path, file in sorted(files.items())
        }
        self._tracer.load([path for path, documents in meant.items() if documents], files)
        for path, documents in meant.items():
            file = files[path]
            for document in documents:
                mark = part_of(file.marks, document.index)
                resource = str(document.identity or "")
                try:
                    schema, data = schema_of(document), document.part.document.data
                except DocumentError:
                    yield Line(path, resource, (), "", origins[newest(mark)])
                    continue
                is_pipeline = is_kptfile(path) and isinstance(data, dict)
                key = choose_key(Sides(data, data, data)) if is_pipeline else None
                secrets = secret_places([data]) if may_hold_secret(document.part.text) else None
                for place, value, origin in (
                    () if document.part.is_empty else leaves(data, mark, schema, function_key=key)
                ):
                    is_secret = secrets is not None and is_hidden(place, secrets)
                    yield Line(path, resource, place, value, origins[origin], is_secret)
                document.part.forget_document()
            if not file.documents and is_meant("", path):
                yield Line(path, "", (), "", origins[newest(file.marks)])

    def _documents(self, file: str) -> list[Resource]:
        self._tracer.load([file], self._trace.files)
        return self._trace.files[file].documents or []


def trace_package(
    root: Path,
    uncommitted: Mapping[str, bytes | None],
    fetched: Fetched,
    files: Collection[str] | None = None,
) -> Provenance:
    """Find out who set the values of the package at `root`.

    uncommitted: what differs on disk from the last commit. files: look at these only; it does not
    matter then what came from upstream.

    The trace of the last commit is kept beside the journal of the package, and can be deleted there
    at any time.

    Raises PackageError as `open_history` does.
    """
    with open_history(root) as (gateway, directory):
        steps, reader = steps_of(gateway, directory), ObjectReader(gateway)
        commits = [step.commit.commit for step in steps]
        known = newest_trace(root, commits) if files is None else Trace()
        tracer = Tracer(known, lambda oids: (blob.data for blob in reader.read(oids)), fetched)
        if files is None:
            done = commits.index(known.commit) + 1 if known.commit else 0
            tracer.follow(steps[done:])
            if done < len(steps):
                keep_trace(root, tracer.trace)
        else:
            tracer.follow(steps_about(steps, files))
        tracer.take_uncommitted(uncommitted)
    return Provenance(tracer)


def _name_of(document: Resource) -> str:
    """What decisions call it: the Kptfile goes by its file alone."""
    return "" if is_kptfile(document.path) else str(document.identity or "")


def _data_of(document: Resource) -> MaybeValue:
    try:
        return document.part.document.data
    except DocumentError:
        return ""
