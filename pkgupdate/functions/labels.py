"""The functions set-labels and set-annotations. `functions.toml` lists the fields they write."""

from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate import profiles
from pkgupdate.document.kubernetes_values import map_at_path
from pkgupdate.functions.failures import (
    InvalidConfig,
    Unsupported,
    optional_list,
    require_known_fields,
)
from pkgupdate.functions.selection import maps_at_path
from pkgupdate.kptfile.selectors import identifying_fields, matches_identifiers
from pkgupdate.patch.json_values import Map
from pkgupdate.patch.kubernetes_data import is_local_config

_FIELD_SPEC: Final = ("group", "version", "kind", "path", "create")


def set_annotations(resources: Sequence[Map], config: Map) -> None:
    """Annotate all resources and their pod templates, including local config."""
    specs = [
        *_custom_field_specs(config, "additionalAnnotationFields"),
        *_profile_field_specs("annotations"),
    ]
    _set_by_field_specs(resources, config, "annotations", specs)


def set_labels_v01(resources: Sequence[Map], config: Map) -> None:
    """Label all resources, including local config, and extend every selector that exists."""
    specs = [
        *_custom_field_specs(config, "additionalLabelFields"),
        *_profile_field_specs("labels-v0.1"),
    ]
    _set_by_field_specs(resources, config, "labels", specs)


def set_labels_v02(resources: Sequence[Map], config: Map) -> None:
    """Label deployable resources. In optional selectors, only existing labels are updated."""
    if "metadata" in config and not config.get("labels") and not config.get("data"):
        raise Unsupported("its config has no labels")
    values = _sorted_config_values(config, "labels")
    specs = [{"path": "metadata/labels", "create": True}, *_profile_field_specs("labels-v0.2")]
    deployable = [resource for resource in resources if not is_local_config(resource)]
    for resource, path, create in _selected_fields(deployable, specs):
        # This version creates the metadata of a template, but never the template.
        split = path.index("metadata") if "metadata" in path else 0
        for labels in maps_at_path(
            list(maps_at_path(resource, path[:split])), path[split:], create=create
        ):
            labels.update({k: v for k, v in values.items() if create or k in labels})


def _set_by_field_specs(
    resources: Sequence[Map], config: Map, field: str, specs: list[Map]
) -> None:
    values = _sorted_config_values(config, field)
    own = {"path": f"metadata/{field}", "create": True}
    for resource, path, create in _selected_fields(resources, [own, *specs]):
        for target in maps_at_path(resource, path, create=create):
            target.update(values)


def _selected_fields(
    resources: Sequence[Map], specs: list[Map]
) -> Iterator[tuple[Map, list[str], bool]]:
    """Yield each resource with the path and `create` option of each spec that selects it."""
    for resource in resources:
        own = identifying_fields(resource)
        for spec in specs:
            if matches_identifiers(own, spec):
                yield resource, spec["path"].split("/"), bool(spec.get("create"))


def _sorted_config_values(config: Map, field: str) -> Map:
    values = map_at_path(config, "data" if config["kind"] == "ConfigMap" else field)
    if not values:
        raise InvalidConfig(f"it has no {field}")
    return dict(sorted(values.items()))


def _profile_field_specs(implementation: str) -> Iterator[Map]:
    """Yield the profile's fields in the form of kustomize field specs."""
    for row in profiles.rows("functions", "field"):
        if implementation not in row["runs"]:
            continue
        for name in row["types"]:
            *prefix, kind = name.split("/")
            selector = dict(zip(("group", "version"), prefix, strict=False), kind=kind)
            for mode in ("create", "update"):
                for path in row.get(mode, ()):
                    yield {**selector, "path": path, "create": mode == "create"}


def _custom_field_specs(config: Map, field: str) -> Iterator[Map]:
    if field in config and "fieldSpecs" in config:
        raise InvalidConfig(f"it has both {field} and fieldSpecs")
    for item in optional_list(config.get(field, config.get("fieldSpecs")), field):
        spec = require_known_fields(item, _FIELD_SPEC, field)
        if not isinstance(spec.get("path"), str) or not all(spec["path"].split("/")):
            raise InvalidConfig(f"each item of {field} needs a path")
        if "\\" in spec["path"]:
            raise Unsupported(f"a path in {field} has an escaped character")
        yield spec
