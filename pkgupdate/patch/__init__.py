"""Create and apply patches, and compare live objects with desired ones.

Functions take plain data (dict, list, str, int, float, bool, None) and never modify their
arguments, but a result may share parts with them. See docs/patches.md.

- `strategic`, `json_merge`, `json_patch`: the three patch types of Kubernetes
- `maker`: the patch for one live object; `drift`: the differences for a package
- `local`: local changes as patches; `patched_files`: apply patches, keeping formatting
"""

from pkgupdate.errors import PatchConflict, PatchError
from pkgupdate.patch.equivalence import ignore_server_changes
from pkgupdate.patch.ignore_options import (
    Operands,
    Option,
    ignore_claim_templates,
    ignore_field,
    ignore_path,
    ignore_status,
)
from pkgupdate.patch.last_applied import Annotator
from pkgupdate.patch.maker import PatchMaker, PatchResult

__all__ = [
    "Annotator",
    "Operands",
    "Option",
    "PatchConflict",
    "PatchError",
    "PatchMaker",
    "PatchResult",
    "ignore_claim_templates",
    "ignore_field",
    "ignore_path",
    "ignore_server_changes",
    "ignore_status",
]
