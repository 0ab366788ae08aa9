"""The one reader of a pipeline's step: its name, where its config is, and what it selects.

    >>> entry = {"image": "example.com/set-labels:v1", "configPath": "./labels.yaml"}
    >>> entry["selectors"] = [{"kind": "Service"}]
    >>> (step,) = read_steps("db/Kptfile", {"pipeline": {"mutators": [entry]}})
    >>> step.name, step.config_file
    ('set-labels', 'db/labels.yaml')
    >>> step.may_select("db/a.yaml", {"kind": "Service"}), step.may_select("db/a.yaml", {})
    (True, False)

It knows a field only by its row in `functions.py`.
"""

from collections.abc import Container, Iterable, Mapping
from posixpath import dirname, join, normpath
from typing import Any, NamedTuple

from pkgupdate.document.kubernetes_values import scalar_text
from pkgupdate.document.values import MaybeValue, Value, to_plain
from pkgupdate.kptfile.function_identity import function_short_name
from pkgupdate.kptfile.functions import (
    config_strings,
    fields_with_role,
    has_only_selectors,
    matches_config_ref,
    owning_package_directory,
    pipeline_functions,
)
from pkgupdate.kptfile.selectors import is_surely_selected, may_be_selected


class PipelineStep(NamedTuple):
    """A function. `unknown` describes a part of its entry that only a newer kpt may understand."""

    kptfile: str
    position: int
    entry: dict[str, Any]
    unknown: str = ""
    section: str = "mutators"

    @property
    def directory(self) -> str:
        """The directory of its package."""
        return dirname(self.kptfile)

    @property
    def name(self) -> str:
        """The final path component of its image or program."""
        fields = fields_with_role("program")
        return function_short_name({field: self.entry.get(field, "") for field in fields})

    @property
    def label(self) -> str:
        """Its function, with what distinguishes it from other steps of that function."""
        detail = self.entry.get("name") or self.config_file
        return f"{self.name} ({detail})" if detail else self.name

    @property
    def inline_field(self) -> str:
        """The field that holds its config in the Kptfile, or would hold it."""
        fields = fields_with_role("config")
        return next((field for field in fields if field in self.entry), fields[0])

    @property
    def inline_config(self) -> dict[Any, Any] | None:
        """The values of a config in the Kptfile, as strings."""
        return self.entry.get(self.inline_field)

    @property
    def config_file(self) -> str:
        """The file that it references by path; empty if there is none."""
        path = self._first_given(fields_with_role("config-path"))
        return normpath(join(self.directory, str(path))) if path else ""

    @property
    def config_reference(self) -> Mapping[str, str]:
        """The fields by which it references a resource as its config; empty if there are none."""
        return self._first_given(fields_with_role("config-reference")) or {}

    @property
    def has_external_config(self) -> bool:
        """Whether its config is outside the Kptfile."""
        return bool(self.config_file or self.config_reference)

    @property
    def conditions(self) -> list[str]:
        """The expressions that must be true of the selected resources for it to run."""
        texts = (scalar_text(self.entry.get(field)) for field in fields_with_role("condition"))
        return list(filter(None, texts))

    def may_have_config_in(self, path: str, paths: Container[str]) -> bool:
        """Return whether kpt looks for its config in a file. paths: all files of the package."""
        if self.config_reference:
            return owning_package_directory(path, paths) == self.directory
        return path == self.config_file

    def matches_config(self, document: MaybeValue) -> bool:
        """Return whether a document of such a file is its config."""
        return not self.config_reference or matches_config_ref(document, self.config_reference)

    def may_select(self, path: str, resource: dict[str, Any]) -> bool:
        """Return whether its selectors may admit a resource. A condition may still skip it."""
        is_in_package = not self.directory or path.startswith(f"{self.directory}/")
        return is_in_package and may_be_selected(resource, self.entry)

    def surely_selects(self, path: str, resource: dict[str, Any]) -> bool:
        """Return whether it gets a resource as input in every render."""
        is_decided = has_only_selectors(self.entry) and not self.is_undecided_for(resource)
        return is_decided and self.may_select(path, resource)

    def is_undecided_for(self, resource: dict[str, Any]) -> bool:
        """Return whether an unknown key of a selector decides if it gets a resource."""
        return may_be_selected(resource, self.entry) != is_surely_selected(resource, self.entry)

    @property
    def selector_lists(self) -> list[Any]:
        """Its selectors and its exclusions."""
        return [
            self.entry.get(field) or [] for field in fields_with_role("selectors", "exclusions")
        ]

    def is_own_config(self, path: str) -> bool:
        """Return whether kpt 1.0 withholds a file from it. Earlier versions, and we, do not."""
        return path == self.config_file

    def _first_given(self, fields: Iterable[str]) -> Any:
        return next(filter(None, map(self.entry.get, fields)), None)


def read_steps(
    kptfile: str, data: MaybeValue | None, sections: Iterable[str] = ("mutators",)
) -> list[PipelineStep]:
    """Return the steps of the Kptfile at a path, even if kpt would reject them."""
    return [
        PipelineStep(kptfile, position, _plain_entry(function), section=section)
        for section in sections
        for position, function in enumerate(pipeline_functions(data, section))
    ]


def _plain_entry(function: Value) -> dict[str, Any]:
    if not isinstance(function, dict):
        return {}
    entry: dict[str, Any] = to_plain(function)
    for field in fields_with_role("config", "config-reference"):
        if field in function:
            entry[field] = config_strings(function[field])
    return entry
