"""Update forked configuration packages from upstream without losing local changes.

The names below are the public API, which docs/api.md describes; each is imported on first use.
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pkgupdate.api import MergeResult as MergeResult
    from pkgupdate.api import adopt as adopt
    from pkgupdate.api import get as get
    from pkgupdate.api import merge_package as merge_package
    from pkgupdate.api import merge_yaml as merge_yaml
    from pkgupdate.api import plan as plan
    from pkgupdate.api import update as update
    from pkgupdate.api import verdict_of as verdict_of
    from pkgupdate.errors import PkgUpdateError as PkgUpdateError
    from pkgupdate.field_paths import parse_pattern as parse_path
    from pkgupdate.merge.decisions import Decision as Decision
    from pkgupdate.merge.decisions import Kind as Kind
    from pkgupdate.merge.policy import OnConflict as OnConflict
    from pkgupdate.merge.policy import Policy as Policy
    from pkgupdate.merge.policy import Target as Target
    from pkgupdate.merge.warnings import MergeWarning as MergeWarning
    from pkgupdate.package.changes import FileChange as FileChange
    from pkgupdate.package.changes import PackageMerge as PackageMerge
    from pkgupdate.schema.entries import SchemaEntry as SchemaEntry
    from pkgupdate.schema.schema import ListRule as ListRule

__version__ = "1.3.0"

_HOMES = {
    "Decision": "merge.decisions",
    "FileChange": "package.changes",
    "Kind": "merge.decisions",
    "ListRule": "schema.schema",
    "MergeResult": "api",
    "MergeWarning": "merge.warnings",
    "OnConflict": "merge.policy",
    "PackageMerge": "package.changes",
    "PkgUpdateError": "errors",
    "Policy": "merge.policy",
    "SchemaEntry": "schema.entries",
    "Target": "merge.policy",
    "adopt": "api",
    "get": "api",
    "merge_package": "api",
    "merge_yaml": "api",
    "parse_path": "field_paths",
    "plan": "api",
    "update": "api",
    "verdict_of": "api",
}

__all__ = [
    "Decision",
    "FileChange",
    "Kind",
    "ListRule",
    "MergeResult",
    "MergeWarning",
    "OnConflict",
    "PackageMerge",
    "PkgUpdateError",
    "Policy",
    "SchemaEntry",
    "Target",
    "__version__",
    "adopt",
    "get",
    "merge_package",
    "merge_yaml",
    "parse_path",
    "plan",
    "update",
    "verdict_of",
]


def __dir__() -> list[str]:
    """List the public names, also those that are not imported yet."""
    return sorted({*__all__, *(name for name in globals() if name.startswith("__"))})


def __getattr__(name: str) -> Any:
    """Import a public name on first use."""
    if name not in _HOMES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    module = import_module(f"{__name__}.{_HOMES[name]}")
    return getattr(module, "parse_pattern" if name == "parse_path" else name)
