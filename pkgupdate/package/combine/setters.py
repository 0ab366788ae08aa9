"""The setters of a package: the data that its pipeline gives to `apply-setters`.

They are in a ConfigMap that the function names (`configPath`), or in the Kptfile (`configMap`). The
functions of a package see the files of the packages inside of it, too, and run after theirs; so the
setters of the outermost package count that has them, unless only an inner one was rendered.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode
from pkgupdate.document.values import MISSING, NULL, MaybeValue, Missing, Value, key_text
from pkgupdate.document.write.edits import Edit, FromData
from pkgupdate.document.write.intent import apply_to_data
from pkgupdate.errors import DocumentError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.pipeline import by_image, merge_kptfiles
from pkgupdate.merge.decisions import Decision, Kind, Place
from pkgupdate.merge.judge import Case, Verdict, judge
from pkgupdate.merge.match.inferred_keys import image_name
from pkgupdate.merge.match.lists import by_name
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.rules.setter_patterns import MARK
from pkgupdate.merge.rules.setters import Setters
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import InsertionPoint, Slot, edits_for
from pkgupdate.merge.three_way import decide
from pkgupdate.merge.walk import merge_documents
from pkgupdate.package.load.resource_index import resources_of
from pkgupdate.package.load.sources import Source, Sources, ancestors, folders_of, path_in
from pkgupdate.package.match.resources import Unit
from pkgupdate.paths import Path
from pkgupdate.schema import SchemaSet

FUNCTION: Final = "apply-setters"
"""What fills in the setters."""


class Moved(NamedTuple):
    """Setters that upstream moved from a Kptfile into a file that is new, or the other way round.

    Or those that the team moved from a file into the Kptfile, if `is_here`.

    place: the ConfigMap in the file, or the Kptfile. path: the map that holds them there.
    origin: the file that the other side has them in. values: by their names.
    function: the one that they are for, as it was, if upstream changed it.
    """

    place: Place
    path: Path
    origin: str
    function: MaybeValue
    values: Sides[Mapping[str, str]]
    is_here: bool = False

    @property
    def present(self) -> Mapping[str, str]:
        """What is in their new place before the other side's edits get there."""
        return self.values.local if self.is_here else self.values.upstream

    def verdicts(self, policy: Policy) -> Iterator[tuple[str, Verdict]]:
        """What becomes of each value that the other side changed."""
        settled = Kind.KEPT if self.is_here else Kind.APPLIED
        for name in dict.fromkeys(name for values in self.values for name in values):
            values = Sides[MaybeValue](*(side.get(name, MISSING) for side in self.values))
            outcome = decide(*values)
            if outcome and outcome.kind not in (settled, Kind.AGREED):
                yield (
                    name,
                    judge(outcome, policy, Case(self.place, (*self.path, name), values=values)),
                )


class _Home(NamedTuple):
    """Where a version of a package has its setters: in a file, or in the Kptfile itself."""

    function: dict[Value, Value]
    place: Place
    path: Path
    data: MaybeValue | None


def moved_setters(kptfile: str, sources: Sources, policy: Policy) -> Moved | None:
    """The setters that upstream took out of a Kptfile, or that a side put into it.

    None if there are none, or if that cannot be told.
    """
    if not policy.refinements.fills_setters or len({s.entry(kptfile) for s in sources}) == 1:
        return None
    if not any("configPath" in (source.text(kptfile) or "") for source in sources[:2]):
        return None
    try:
        original, upstream, local = (_home(source, kptfile) for source in sources)
    except DocumentError:
        return None
    if original is None or upstream is None or local is None:
        return None
    was_inside, is_inside, is_inside_here = (
        home.place.file == kptfile for home in (original, upstream, local)
    )
    values = Sides(original.data, upstream.data, local.data).map(texts_of)
    if is_inside_here and not was_inside and not is_inside:
        origin = upstream.place.file
        return Moved(local.place, local.path, origin, MISSING, values, is_here=True)
    is_new = is_inside or upstream.place.file not in sources.original.paths | sources.local.paths
    if was_inside is is_inside or was_inside is not is_inside_here or not is_new:
        return None
    if not isinstance(upstream.data, dict):
        return None
    return Moved(upstream.place, upstream.path, local.place.file, original.function, values)


def _home(source: Source, kptfile: str) -> _Home | None:
    """Where the setters are; None if there are none that can be told. Raises DocumentError."""
    function = _function(_data_of(source, kptfile))
    if function is None:
        return None
    if "configPath" not in function:
        key = by_name(function) or by_image(function)
        assert key
        path = ("pipeline", "mutators", key, "configMap")
        return _Home(function, Place(kptfile), path, function.get("configMap"))
    file = f"{kptfile.removesuffix(KPTFILE)}{function['configPath']}"
    resources = resources_of(source, file)
    if len(resources) != 1:
        return None
    place = Place(file, str(resources[0].identity or ""))
    return _Home(function, place, ("data",), _data(resources[0].part.document.data))


def carry_over(moved: Moved, document: Document, policy: Policy) -> list[Decision]:
    """Merge what the other side changed in setters that moved.

    document: where they are now; the edits are on it.
    """
    setters = _map_of_setters(document)
    if setters is None:  # the policy kept them where they were
        return []
    decisions = []
    for name, verdict in moved.verdicts(policy):
        edits: tuple[Edit, ...] = ()
        if verdict.result != moved.present.get(name, MISSING):
            index = setters.index(name)
            entries = setters.entries
            here = Slot(document, setters, index, entries[index].value) if index >= 0 else MISSING
            content = None if isinstance(verdict.result, Missing) else FromData(verdict.result)
            edits = edits_for(content, here, InsertionPoint(setters, len(entries) - 1, name))
        decisions.append(verdict.decision(edits=edits, note=f"from {moved.origin}"))
    return decisions


def _map_of_setters(document: Document) -> nodes.Mapping | None:
    """The values in a ConfigMap, or those in a Kptfile."""
    keys: tuple[str | int, ...] = ("data",)
    if function := _function(document.data):
        keys = ("pipeline", "mutators", _mutators(document.data).index(function), "configMap")
    node: nodes.Node | None = document.root
    for key in keys:
        if isinstance(key, int):
            node = node.entries[key].value if isinstance(node, nodes.Sequence) else None
        else:
            node = node.get(key) if isinstance(node, nodes.Mapping) else None
    return node if isinstance(node, nodes.Mapping) else None


def setters_given(
    read: Callable[[str], bytes | None], function: str = FUNCTION
) -> Mapping[str, str]:
    """The setters of one package as it is; none if that cannot be told.

    read: gives the content of its files, None for one that is not there. function: the last part of
    its image; that of any other one gives the data which that gets.
    """
    text = decode(read(KPTFILE) or b"") or ""
    if function not in text:
        return {}
    try:
        found = _function(Document(text).data, function)
        if found is None or _is_for_some(found):
            return {}
        if "configPath" not in found:
            return texts_of(found.get("configMap"))
        config = decode(read(str(found["configPath"])) or b"") or ""
        return texts_of(_data(Document(config).data))
    except DocumentError:
        return {}


class PackageSetters:
    """The setters of all packages of a merge, each merged as its file will be."""

    def __init__(
        self, sources: Sources, policy: Policy, *, is_root: bool, around: Setters | None = None
    ) -> None:
        """`is_root`, `around`: as in `package.merge.merge_trees`."""
        self._around = around if around and (around.local or around.merged) else None
        self._sources = sources
        self._policy = policy
        self._is_root = is_root
        self._found: dict[str, Setters | None] = {}
        self._files: dict[str, str] = {}  # by the directories of the packages
        self._left: set[str] = set()

    def files(self, paths: Iterable[str]) -> Sides[Mapping[str, str]]:
        """Where each side has the files that hold the setters, by where the original has them.

        paths: what the merge is about. Other files are as they were.
        """
        return self._sources.map(lambda source: self._files_of(source, paths))

    def _files_of(self, source: Source, paths: Iterable[str]) -> Mapping[str, str]:
        original = self._sources.original
        if source is original or not self._policy.refinements.fills_setters:
            return {}
        found = {}
        for directory in folders_of(paths):
            kptfile = path_in(directory, KPTFILE)
            if "configPath" in (original.text(kptfile) or ""):
                with suppress(DocumentError):
                    functions = (_function(_data_of(s, kptfile)) for s in (original, source))
                    old, new = (f.get("configPath") if f else None for f in functions)
                    if old and new:
                        found[path_in(directory, str(old))] = path_in(directory, str(new))
        return found

    def of_units(self, units: Iterable[Unit]) -> dict[str, list[Setters]]:
        """What may have filled in values of resources, by the path that they have here."""
        paths = {
            here.path
            for unit in units
            if (here := unit.local or unit.upstream) and here.identity
            if any(resource and MARK in resource.part.text for resource in unit)
        }
        return {path: self.around(path) for path in paths}

    def may_fill(self, path: str) -> bool:
        """May upstream's file have other values here?"""
        runs = self.around(path)
        return bool(runs) and not runs[0].are_upstreams

    def have_left(self, path: str) -> bool:
        """Are the setters of a file in the Kptfile after the merge, as one side has them?"""
        self.around(path)
        return path in self._left

    def around(self, path: str) -> list[Setters]:
        """What may have filled in values of a local file.

        One for each package that it is in, as any of them may have been rendered.
        """
        if not self._policy.refinements.fills_setters:
            return []
        runs: list[Setters] = []
        for directory in (*ancestors(path), ""):
            if directory not in self._found:
                self._found[directory] = self._of(directory)
            outer = self._found[directory]
            if outer and path != self._files.get(directory):  # what fills in is not filled in
                runs.append(runs[-1].within(outer) if runs else outer)
        if self._around:
            runs.append(runs[-1].within(self._around) if runs else self._around)
        return runs[::-1]

    def _of(self, directory: str) -> Setters | None:
        """The setters of one package; None if it has none, or if the sides keep them apart."""
        kptfile = path_in(directory, KPTFILE)
        try:
            documents = self._sources.map(lambda source: _document(source, kptfile))
            functions = documents.map(lambda d: _function(d.data if d else None))
            files = functions.map(lambda f: f.get("configPath") if f else None)
            if functions.local is None:
                return self._introduced(directory, documents)
            if documents.local is None or _is_for_some(functions.local):
                return None
            moved = moved_setters(kptfile, self._sources, self._policy)
            inline = functions.map(lambda f: f and f.get("configMap"))
            if files.local is None and documents.upstream is None:
                return _setters(inline, inline.local)
            if files.local is None or moved:
                merged = self._merged_function(directory, documents, moved) or {}
                if moved and ("configPath" in merged) is (moved.place.file != kptfile):
                    self._left.add(moved.origin)
                    return self._moved(moved)
                if files.local is None:
                    return _setters(inline, merged.get("configMap"))
            paths = files.map(lambda f: path_in(directory, str(f)) if f else "")
            self._files[directory] = paths.local
            return self._in_files(paths)
        except DocumentError:
            return None

    def _merged_function(
        self, directory: str, documents: Sides[Document | None], moved: Moved | None = None
    ) -> dict[Value, Value] | None:
        """The function as the Kptfile has it after the merge."""
        if documents.local is None:
            return _function(documents.upstream.data if documents.upstream else None)
        decisions = merge_kptfiles(
            documents,
            Place(path_in(directory, KPTFILE)),
            self._policy,
            is_root=self._is_root and not directory,
            moved=moved.function if moved else MISSING,
        )
        return _function(_after(documents.local, decisions))

    def _introduced(self, directory: str, documents: Sides[Document | None]) -> Setters | None:
        """Those of a function that upstream adds: it has filled in nothing here so far."""
        is_new = documents.original is None or _function(documents.original.data) is None
        function = self._merged_function(directory, documents) if is_new else None
        if function is None or _is_for_some(function):
            return None
        if "configPath" in function:
            path = path_in(directory, str(function["configPath"]))
            found = self._in_files(Sides(path, path, path))
        else:
            there = _function(documents.upstream.data if documents.upstream else None) or {}
            data = Sides(None, there.get("configMap"), None)
            found = _setters(data, function.get("configMap"))
        return found._replace(local={}) if found else None

    def _moved(self, moved: Moved) -> Setters:
        """Those that are in another place now."""
        results = {name: verdict.result for name, verdict in moved.verdicts(self._policy)}
        merged: dict[Value, Value] = {
            name: value
            for name, value in {**moved.present, **results}.items()
            if not isinstance(value, Missing)
        }
        values = moved.values
        return Setters(values.local, texts_of(merged), values.upstream, values.original)

    def _in_files(self, paths: Sides[str]) -> Setters | None:
        """Those in a ConfigMap, which may have moved."""
        found = Sides(*(resources_of(s, p) for s, p in zip(self._sources, paths, strict=True)))
        if any(len(resources) > 1 for resources in found):
            return None
        documents = found.map(lambda resources: resources[0].part.document if resources else None)
        data = documents.map(lambda document: _data(document.data) if document else None)
        if documents.local is None:
            if documents.upstream is None or documents.original is not None:
                return None
            return _setters(data, data.upstream)
        if documents.upstream is None:
            return _setters(data._replace(upstream=data.local), data.local)
        place = Place(paths.local, str(found.local[0].identity or ""))
        schema = SchemaSet().for_resource("v1", "ConfigMap")
        decisions = merge_documents(documents, place, schema, self._policy)
        return _setters(data, _data(_after(documents.local, decisions)))


def _after(document: Document, decisions: list[Decision]) -> Value:
    """The data of the document once the decisions are carried out."""
    return apply_to_data(document, [edit for decision in decisions for edit in decision.edits])


def _document(source: Source, path: str) -> Document | None:
    resources = resources_of(source, path)
    return resources[0].part.document if resources else None


def _data_of(source: Source, path: str) -> MaybeValue:
    """The data of the first document in a file."""
    document = _document(source, path)
    return document.data if document else MISSING


def _function(kptfile: MaybeValue | None, name: str = FUNCTION) -> dict[Value, Value] | None:
    """The function that fills in the setters, or another one, if there is one and no more."""
    found = [
        function
        for function in _mutators(kptfile)
        if isinstance(function, dict)
        and isinstance(image := function.get("image", function.get("exec")), str)
        and image_name(image).rpartition("/")[2] == name
    ]
    return found[0] if len(found) == 1 else None


def _mutators(kptfile: MaybeValue | None) -> list[Value]:
    pipeline = kptfile.get("pipeline") if isinstance(kptfile, dict) else None
    mutators = pipeline.get("mutators") if isinstance(pipeline, dict) else None
    return mutators if isinstance(mutators, list) else []


def _is_for_some(function: Mapping[Value, Value]) -> bool:
    """Does it fill in some resources only?"""
    return "selectors" in function or "exclude" in function


def _data(config_map: MaybeValue) -> MaybeValue | None:
    return config_map.get("data") if isinstance(config_map, dict) else None


def _setters(data: Iterable[MaybeValue | None], merged: MaybeValue | None) -> Setters:
    """The setters of the three versions, and as they are merged."""
    original, upstream, local = map(texts_of, data)
    return Setters(local, texts_of(merged), upstream, original)


def texts_of(data: MaybeValue | None) -> Mapping[str, str]:
    """The data of a ConfigMap, or of a function in a Kptfile, as kpt gives it to functions: text as
    it is written."""
    if not isinstance(data, dict):
        return {}
    return {
        key_text(name): "" if value == NULL else key_text(value)
        for name, value in data.items()
        if not isinstance(value, dict | list)
    }
