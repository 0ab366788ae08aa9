"""Find and merge a package's setters: the config of its `apply-setters` function.

The config is a ConfigMap (`configPath` or `configRef`) or inline (`configMap`). A package's
functions also see its subpackages and run after theirs, so the outermost setters win, unless only
an inner package was rendered.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from itertools import accumulate
from typing import TYPE_CHECKING, Final, NamedTuple

from pkgupdate.document import nodes
from pkgupdate.document.document import Document
from pkgupdate.document.values import MISSING, MaybeValue, Missing, Value
from pkgupdate.document.write.edits import Edit, FromData
from pkgupdate.document.write.intent import expected_data_after_edits
from pkgupdate.errors import DocumentError
from pkgupdate.field_paths import Path
from pkgupdate.kptfile import KPTFILE, is_kptfile
from pkgupdate.kptfile.functions import (
    CONFIG_LOCATION,
    config_strings,
    is_restricted,
    may_use_fields,
    owning_package_directory,
    pipeline_functions,
)
from pkgupdate.matching.thresholds import MAJORITY
from pkgupdate.merge.decisions import Decision, Kind, Place
from pkgupdate.merge.judge import Case, Verdict, pick_winner
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.rules.setter_patterns import MARK, substitutable_slots
from pkgupdate.merge.rules.setters import GivenValue, Setters
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import InsertionPoint, Slot, edits_to_set_value
from pkgupdate.merge.three_way import decide_three_way
from pkgupdate.merge.walk import merge_documents
from pkgupdate.package.load.resource import Resource
from pkgupdate.package.load.resource_index import file_documents
from pkgupdate.package.model.file_types import Route, file_type
from pkgupdate.package.model.sources import (
    PackageTexts,
    PackageVersion,
    PackageVersions,
    ancestors,
    is_below,
    parent_folders,
    path_in,
)
from pkgupdate.schema import SchemaSet

if TYPE_CHECKING:
    from pkgupdate.kptfile.steps import PipelineStep

FUNCTION: Final = "apply-setters"


def policy_for_setters(policy: Policy) -> Policy:
    """Let local win collisions in a setters file, where upstream's values are only placeholders."""
    is_default = policy.on_conflict is OnConflict.RULES and policy.refinements.fills_setters
    return replace(policy, on_conflict=OnConflict.LOCAL) if is_default else policy


class MovedSetters(NamedTuple):
    """Setters that upstream moved into or out of the Kptfile, or local into it (`by_local`).

    place, path: the document and map that hold them now.
    origin: the file where the other side has them.
    function: the original pipeline entry, if upstream changed it.
    """

    place: Place
    path: Path
    origin: str
    function: MaybeValue
    values: Sides[Mapping[str, str]]
    by_local: bool = False

    @property
    def values_at_new_location(self) -> Mapping[str, str]:
        """The values in the new location, before the other side's edits are merged."""
        return self.values.local if self.by_local else self.values.upstream

    def decide_changed_values(self, policy: Policy) -> Iterator[tuple[str, Verdict]]:
        """Decide each value that the other side changed."""
        settled = Kind.KEPT if self.by_local else Kind.APPLIED
        if not is_kptfile(self.place.file):
            policy = policy_for_setters(policy)
        for name in dict.fromkeys(name for values in self.values for name in values):
            values = Sides[MaybeValue](*(side.get(name, MISSING) for side in self.values))
            outcome = decide_three_way(*values)
            if outcome and outcome.kind not in (settled, Kind.AGREED):
                yield (
                    name,
                    pick_winner(
                        outcome, policy, Case(self.place, (*self.path, name), values=values)
                    ),
                )


class _Location(NamedTuple):
    """The location of one version's setters."""

    function: Value
    place: Place
    path: Path
    data: MaybeValue | None


def moved_setters(kptfile: str, sources: PackageVersions, policy: Policy) -> MovedSetters | None:
    """Detect setters that moved into or out of a Kptfile; None if not, or if unclear."""
    if not policy.refinements.fills_setters or len({s.entry(kptfile) for s in sources}) == 1:
        return None
    if not any(may_use_fields(s.text(kptfile) or "", CONFIG_LOCATION) for s in sources[:2]):
        return None
    try:
        original, upstream, local = (_locate_setters(source, kptfile) for source in sources)
    except DocumentError:
        return None
    if original is None or upstream is None or local is None:
        return None
    return _compare_locations(Sides(original, upstream, local), kptfile, sources)


def _compare_locations(
    locations: Sides[_Location], kptfile: str, sources: PackageVersions
) -> MovedSetters | None:
    original, upstream, local = locations
    was_inside, is_inside, is_inside_locally = (
        location.place.file == kptfile for location in locations
    )
    values = Sides(original.data, upstream.data, local.data).map(config_strings)
    if is_inside_locally and not was_inside and not is_inside:
        origin = upstream.place.file
        return MovedSetters(local.place, local.path, origin, MISSING, values, by_local=True)
    is_new = is_inside or upstream.place.file not in sources.original.paths | sources.local.paths
    if was_inside is is_inside or was_inside is not is_inside_locally or not is_new:
        return None
    if not isinstance(upstream.data, dict):
        return None
    return MovedSetters(upstream.place, upstream.path, local.place.file, original.function, values)


def _locate_setters(source: PackageVersion, kptfile: str) -> _Location | None:
    """Locate one version's setters, if they are unambiguous. Raises DocumentError."""
    data = _first_document_data(source, kptfile)
    step = _find_step(kptfile, data)
    if step is None:
        return None
    function = pipeline_functions(data, step.section)[step.position]
    if not step.has_external_config:
        from pkgupdate.kptfile.function_identity import key_by_name_or_image

        key = key_by_name_or_image(function)
        assert key
        path = ("pipeline", step.section, key, step.inline_field)
        return _Location(function, Place(kptfile), path, step.inline_config)
    resources = _referenced_configs(source, step)
    if len(resources) != 1 or len(file_documents(source, resources[0].path)) != 1:
        return None
    place = Place(resources[0].path, str(resources[0].identity or ""))
    return _Location(function, place, ("data",), _config_map_data(resources[0].part.document.data))


def _referenced_configs(source: PackageVersion, step: PipelineStep | None) -> list[Resource]:
    """Return the resources that a step references as its config. Raises DocumentError."""
    if step is None:
        return []
    from pkgupdate.package.model.step_configs import config_paths

    resources = (r for path in config_paths([step], source) for r in file_documents(source, path))
    return [resource for resource in resources if step.matches_config(resource.part.document.data)]


def merge_moved_setter_edits(
    moved: MovedSetters, document: Document, policy: Policy
) -> list[Decision]:
    """Merge the other side's edits of moved setters into `document`, their new location."""
    setters = _map_of_setters(document)
    if setters is None:  # the policy kept them where they were
        return []
    decisions = []
    for name, verdict in moved.decide_changed_values(policy):
        edits: tuple[Edit, ...] = ()
        if verdict.result != moved.values_at_new_location.get(name, MISSING):
            index = setters.index(name)
            entries = setters.entries
            current = (
                Slot(document, setters, index, entries[index].value) if index >= 0 else MISSING
            )
            content = None if isinstance(verdict.result, Missing) else FromData(verdict.result)
            edits = edits_to_set_value(
                content, current, InsertionPoint(setters, len(entries) - 1, name)
            )
        decisions.append(verdict.decision(edits=edits, note=f"from {moved.origin}"))
    return decisions


def _map_of_setters(document: Document) -> nodes.Mapping | None:
    """Return the map of setters in a ConfigMap or Kptfile."""
    keys: tuple[str | int, ...] = ("data",)
    if step := _find_step(KPTFILE, document.data):
        keys = ("pipeline", step.section, step.position, step.inline_field)
    node: nodes.Node | None = document.root
    for key in keys:
        if isinstance(key, int):
            node = node.entries[key].value if isinstance(node, nodes.Sequence) else None
        else:
            node = node.get(key) if isinstance(node, nodes.Mapping) else None
    return node if isinstance(node, nodes.Mapping) else None


def function_config_values(
    files: PackageTexts, directory: str = "", function: str = FUNCTION
) -> Mapping[str, str]:
    """Return the config of a package's function; empty if it is absent, ambiguous or restricted.

    function: the final path component of the function's image.
    """
    kptfile = path_in(directory, KPTFILE)
    if function not in (files.text(kptfile) or ""):
        return {}
    from pkgupdate.package.model.step_configs import config_values, steps_of

    steps = [step for step in steps_of(files, kptfile) if step.name == function]
    if len(steps) != 1 or is_restricted(steps[0].entry):
        return {}
    return config_values(steps[0], files)


class PackageSetters:
    """The setters of every package in a merge, merged in advance as their files will be."""

    def __init__(
        self,
        sources: PackageVersions,
        policy: Policy,
        *,
        is_root: bool,
        around: Setters | None = None,
        given: GivenValue | None = None,
    ) -> None:
        self._given = given
        self._around = around if around and (around.local or around.merged) else None
        self._sources = sources
        self._policy = policy
        self._is_root = is_root
        self._found: dict[str, Setters | None] = {}
        self._files: dict[str, str] = {}  # by the directories of the packages
        self._left: set[str] = set()
        self._shown: dict[tuple[str, frozenset[tuple[str, str]]], bool | None] = {}

    def setter_files_by_side(self, paths: Iterable[str]) -> Sides[Mapping[str, str]]:
        """Map the original setter files of the packages around `paths` to each side's."""
        return self._sources.map(lambda source: self._config_file_owners(source, paths))

    def _config_file_owners(
        self, source: PackageVersion, paths: Iterable[str]
    ) -> Mapping[str, str]:
        original = self._sources.original
        if source is original or not self._policy.refinements.fills_setters:
            return {}
        found = {}
        for directory in parent_folders(paths):
            kptfile = path_in(directory, KPTFILE)
            if may_use_fields(original.text(kptfile) or "", CONFIG_LOCATION):
                with suppress(DocumentError):
                    old, new = (_setters_file(version, kptfile) for version in (original, source))
                    if old and new:
                        found[old] = new
        return found

    def setters_by_file(self, units: Iterable[Sides[Resource | None]]) -> dict[str, list[Setters]]:
        """Return the setters that apply to units with setter comments, by local path."""
        paths = {
            current.path
            for unit in units
            if (current := unit.local or unit.upstream) and current.identity
            if any(resource and MARK in resource.part.text for resource in unit)
        }
        return {path: self.enclosing_setters(path) for path in paths}

    def differs_from_upstream(self, path: str) -> bool:
        """Return whether a file's setters have other values than upstream's."""
        runs = self.enclosing_setters(path)
        return bool(runs) and not runs[0].equals_upstream

    def is_setters_config(self, resource: Resource) -> bool:
        """Return whether a local resource is the config of an `apply-setters` step."""
        if not resource.identity or resource.identity.kind != "ConfigMap":
            return False
        local = self._sources.local
        directory = owning_package_directory(resource.path, local.paths)
        kptfile = path_in(directory, KPTFILE)
        if FUNCTION not in (local.text(kptfile) or ""):
            return False
        with suppress(DocumentError):
            for step in _setter_steps(kptfile, _first_document_data(local, kptfile)):
                for config in _referenced_configs(local, step):
                    if (config.path, config.identity) == (resource.path, resource.identity):
                        return True
        return False

    def setters_leave_file(self, path: str) -> bool:
        """Return whether the merge moves the setters out of a file."""
        self.enclosing_setters(path)
        return path in self._left

    def enclosing_setters(self, path: str) -> list[Setters]:
        """Return the setters of each package that contains a file, as any may have rendered it."""
        if not self._policy.refinements.fills_setters:
            return []
        layers = []
        for directory in (*ancestors(path), ""):
            own = self._package_setters(directory)
            if own and path != self._files.get(directory):  # setters skip their own config
                layers.append(own)
        if self._around:
            layers.append(self._around)
        runs = list(accumulate(layers, Setters.with_parent_setters))
        package = owning_package_directory(path, self._sources.local.paths)
        if package or self._around:
            runs = self._without_unapplied_values(package, runs)
        return runs[::-1]

    def config_file_of(self, name: str, path: str) -> str:
        """Return the file whose value of a setter wins in a path, by its name after the merge."""
        for directory in reversed((*ancestors(path), "")):
            own = self._package_setters(directory)
            if own and name in own.merged:
                kptfile = path_in(directory, KPTFILE)
                with suppress(DocumentError):
                    location = _locate_setters(self._sources.upstream, kptfile)
                    return self._files.get(directory) or (
                        location.place.file if location else kptfile
                    )
        return KPTFILE

    def has_rendered_values(self, package: str) -> bool | None:
        """Return whether local files have the customized setter values; None if none is used."""
        run = self._package_setters(package)
        return self._shows_values(package, run.local, run.original) if run else None

    def _without_unapplied_values(self, package: str, runs: list[Setters]) -> list[Setters]:
        """Let a run that never reached a subpackage substitute nothing new. Innermost come first.

        Otherwise upstream's additions would get the parent's value of a setter, next to fields
        that still have the subpackage's value or upstream's placeholder.
        """
        result: list[Setters] = []
        for index, run in enumerate(runs):
            without_run = runs[index - 1].local if index else run.original
            if self._shows_values(package, run.local, without_run) is not False:
                result.append(run)
            elif result:
                result.append(result[-1]._replace(local=run.local, original=run.original))
            else:
                result.append(run._replace(merged=run.upstream, in_place={}))
        return result

    def _shows_values(
        self, package: str, values: Mapping[str, str], otherwise: Mapping[str, str]
    ) -> bool | None:
        """Return whether a local field has one of the values that differ from `otherwise`.

        Returns None if no field uses one of those setters.
        """
        distinct = {name: value for name, value in values.items() if otherwise.get(name) != value}
        question = package, frozenset(distinct.items())
        if distinct and question not in self._shown:
            self._shown[question] = None
            for has_value in _fields_using_setters(self._sources.local, package, distinct):
                self._shown[question] = has_value
                if has_value:
                    break
        return self._shown.get(question)

    def _package_setters(self, directory: str) -> Setters | None:
        if directory not in self._found:
            run = self._merge_package_setters(directory)
            if run and self._given:
                given = {name: self._given(directory, name) for name in run.merged}
                run = run.with_given_values({n: v for n, v in given.items() if v is not None})
            if run and self._needs_defaults(directory, run):
                run = run._replace(in_place=run.merged)
            self._found[directory] = run
        return self._found[directory]

    def _needs_defaults(self, package: str, run: Setters) -> bool:
        """Return whether upstream's changed files have placeholders, and the copy is rendered.

        It is rendered if most fields that lacked their setter's value in the original have it now.
        """
        original, upstream, local = self._sources
        if all(local.entry(path) == original.entry(path) for path in local.paths):
            return False  # as in each comparison of two versions
        changed = (path for path in upstream.paths if upstream.entry(path) != original.entry(path))
        if all(_fields_using_setters(upstream, package, run.upstream, changed)):
            return False
        fields_before = _fields_using_setters(original, package, run.local, local.paths)
        unset_before = list(fields_before).count(False)
        unset_now = list(_fields_using_setters(local, package, run.local)).count(False)
        return unset_before - unset_now > MAJORITY * unset_before

    def _merge_package_setters(self, directory: str) -> Setters | None:
        """Merge one package's setters; None if it has none or they cannot be compared."""
        kptfile = path_in(directory, KPTFILE)
        if not any(FUNCTION in (source.text(kptfile) or "") for source in self._sources):
            return None
        try:
            documents = self._sources.map(lambda source: _first_document(source, kptfile))
            steps = documents.map(lambda d: _find_step(kptfile, d.data if d else None))
            if steps.local is None:
                return self._setters_added_upstream(directory, documents, steps)
            was_restricted, is_restricted_upstream, is_restricted_locally = steps.map(
                lambda step: step is not None and is_restricted(step.entry)
            )
            becomes_restricted = is_restricted_upstream and not was_restricted
            if documents.local is None or is_restricted_locally or becomes_restricted:
                return None
            moved = moved_setters(kptfile, self._sources, self._policy)
            is_inline = not steps.local.has_external_config
            inline = steps.map(_inline_config)
            if is_inline and documents.upstream is None:
                return _build_setters(inline, inline.local)
            if is_inline or moved:
                merged = self._merged_step(directory, documents, moved)
                is_external = merged is not None and merged.has_external_config
                if moved and is_external is (moved.place.file != kptfile):
                    self._left.add(moved.origin)
                    return self._merge_moved_setters(moved)
                if is_inline:
                    return _build_setters(inline, _inline_config(merged))
            configs = Sides(*map(_referenced_configs, self._sources, steps, strict=True))
            if configs.local and (file := _setters_file(self._sources.local, kptfile)):
                self._files[directory] = file
            return self._merge_file_setters(configs)
        except DocumentError:
            return None

    def _merged_step(
        self, directory: str, documents: Sides[Document | None], moved: MovedSetters | None = None
    ) -> PipelineStep | None:
        """Return the `apply-setters` step of the merged Kptfile."""
        kptfile = path_in(directory, KPTFILE)
        if documents.local is None:
            return _find_step(kptfile, documents.upstream.data if documents.upstream else None)
        from pkgupdate.kptfile.merge import kptfile_merge_decisions

        decisions = kptfile_merge_decisions(
            documents,
            Place(kptfile),
            self._policy,
            is_root=self._is_root and not directory,
            moved=moved.function if moved else MISSING,
        )
        return _find_step(kptfile, _data_after_decisions(documents.local, decisions))

    def _setters_added_upstream(
        self, directory: str, documents: Sides[Document | None], steps: Sides[PipelineStep | None]
    ) -> Setters | None:
        """Return the setters of a step that upstream adds, which has not run locally."""
        step = self._merged_step(directory, documents) if steps.original is None else None
        if step is None or is_restricted(step.entry):
            return None
        if step.has_external_config:
            configs = self._sources.map(lambda source: _referenced_configs(source, step))
            found = self._merge_file_setters(configs)
        else:
            data = Sides(None, _inline_config(steps.upstream), None)
            found = _build_setters(data, step.inline_config)
        return found._replace(local={}) if found else None

    def _merge_moved_setters(self, moved: MovedSetters) -> Setters:
        """Merge setters that changed location."""
        results = {
            name: verdict.result for name, verdict in moved.decide_changed_values(self._policy)
        }
        merged: dict[Value, Value] = {
            name: value
            for name, value in {**moved.values_at_new_location, **results}.items()
            if not isinstance(value, Missing)
        }
        values = moved.values
        return Setters(values.local, config_strings(merged), values.upstream, values.original)

    def _merge_file_setters(self, found: Sides[list[Resource]]) -> Setters | None:
        """Merge setters that are in a ConfigMap file."""
        if any(len(resources) > 1 for resources in found):
            return None
        documents = found.map(lambda resources: resources[0].part.document if resources else None)
        data = documents.map(lambda document: _config_map_data(document.data) if document else None)
        if documents.local is None:
            if documents.upstream is None or documents.original is not None:
                return None
            return _build_setters(data, data.upstream)
        if documents.upstream is None:
            return _build_setters(data._replace(upstream=data.local), data.local)
        place = Place(found.local[0].path, str(found.local[0].identity or ""))
        schema = SchemaSet().for_resource("v1", "ConfigMap")
        decisions = merge_documents(documents, place, schema, policy_for_setters(self._policy))
        return _build_setters(
            data, _config_map_data(_data_after_decisions(documents.local, decisions))
        )


def _fields_using_setters(
    source: PackageVersion,
    package: str,
    values: Mapping[str, str],
    paths: Iterable[str] | None = None,
) -> Iterator[bool]:
    """Yield for each field that uses one of these setters whether it has that value."""
    for path in sorted(source.paths if paths is None else paths):
        if not is_below(path, package) or file_type(path) is not Route.RESOURCES:
            continue
        if MARK not in (source.text(path) or ""):
            continue
        for resource in file_documents(source, path):
            with suppress(DocumentError):
                for slot, value, _ in substitutable_slots(resource.part.document, values):
                    yield value == slot.node.data


def _data_after_decisions(document: Document, decisions: list[Decision]) -> Value:
    """Return a document's data with the decisions applied."""
    return expected_data_after_edits(
        document, [edit for decision in decisions for edit in decision.edits]
    )


def _first_document(source: PackageVersion, path: str) -> Document | None:
    resources = file_documents(source, path)
    return resources[0].part.document if resources else None


def _first_document_data(source: PackageVersion, path: str) -> MaybeValue:
    """Return the data of a file's first document."""
    document = _first_document(source, path)
    return document.data if document else MISSING


def _find_step(kptfile: str, data: MaybeValue | None) -> PipelineStep | None:
    """Return a Kptfile's `apply-setters` step, if there is exactly one."""
    steps = _setter_steps(kptfile, data)
    return steps[0] if len(steps) == 1 else None


def _setter_steps(kptfile: str, data: MaybeValue | None) -> list[PipelineStep]:
    if not pipeline_functions(data, "mutators"):
        return []
    from pkgupdate.kptfile.steps import read_steps

    return [step for step in read_steps(kptfile, data) if step.name == FUNCTION]


def _inline_config(step: PipelineStep | None) -> MaybeValue | None:
    return step.inline_config if step else None


def _setters_file(source: PackageVersion, kptfile: str) -> str:
    """Return the file that holds only a package's setters, if any. Raises DocumentError."""
    step = _find_step(kptfile, _first_document_data(source, kptfile))
    if step is None:
        return ""
    from pkgupdate.package.model.step_configs import config_only_paths

    paths = config_only_paths([step], source)
    return paths.pop() if len(paths) == 1 else ""


def _config_map_data(config_map: MaybeValue) -> MaybeValue | None:
    return config_map.get("data") if isinstance(config_map, dict) else None


def _build_setters(data: Iterable[MaybeValue | None], merged: MaybeValue | None) -> Setters:
    """Build `Setters` from the three versions' data and the merged data."""
    original, upstream, local = map(config_strings, data)
    return Setters(local, config_strings(merged), upstream, original)
