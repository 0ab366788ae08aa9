"""What kpt itself writes into a package. None of it is a local edit.

Every update reads this table, so it is Python, which needs no parser. The rows were observed with
kpt 1.0.0-beta.56 and with kpt's source of August 2026. docs/kpt-compat.md shows them.
"""

from typing import Final, NamedTuple

BETA_56: Final = "1.0.0-beta.56"
AUGUST_2026: Final = "August 2026"
_BOTH: Final = (BETA_56, AUGUST_2026)


class Written(NamedTuple):
    """A text that some versions of kpt write: a key, or the start of a value."""

    text: str
    place: str
    versions: tuple[str, ...]


IDENTIFIER: Final = Written(
    "internal.kpt.dev/upstream-identifier", "an annotation of every fetched resource", _BOTH
)
BLUEPRINT_ANNOTATION: Final = "cnrm.cloud.google.com/blueprint"
_IN_BLUEPRINT: Final = f"in `{BLUEPRINT_ANNOTATION}`, followed by `-pkg`, `-fn` or `-live`"
BLUEPRINT_MARKS: Final = (
    Written("kpt", _IN_BLUEPRINT, (BETA_56,)),
    Written("krm", _IN_BLUEPRINT, (AUGUST_2026,)),
)
_QUOTES: Final = 'quotes around numbers and booleans, and `""` for a null'
QUOTED_MAPS: Final = (
    Written("configMap", f"in a step: {_QUOTES}", _BOTH),
    Written("labels", "in the Kptfile's `metadata` or a selector: the same quotes", _BOTH),
    Written("annotations", "in the Kptfile's `metadata` or a selector: the same quotes", _BOTH),
)
RENDERED: Final = Written(
    "Rendered", "a condition in the Kptfile's `status`, at every render", (AUGUST_2026,)
)
RENDER_STATUS: Final = Written(
    "renderStatus", "in the Kptfile's `status`, with every function's results", (AUGUST_2026,)
)
RENDER_STATUS_STRUCTURE: Final = frozenset(
    {
        *("mutationSteps", "validationSteps", "name", "image", "exec", "exitCode"),
        *("results", "errorResults", "severity", "field", "file", "path", "index"),
        *("resourceRef", "apiVersion", "kind", "namespace"),
    }
)
"""Any other field of a render status may quote a value that a setter wrote."""

ALL: Final = (IDENTIFIER, *BLUEPRINT_MARKS, *QUOTED_MAPS, RENDERED, RENDER_STATUS)
