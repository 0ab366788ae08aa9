"""JSON patches (RFC 6902), made and applied by the `jsonpatch` library."""

from copy import deepcopy
from typing import Any

from pkgupdate.errors import PatchError
from pkgupdate.patch.json_values import Data, to_json


def create(original: Data, modified: Data) -> list[dict[str, Any]]:
    """Create the operations that turn `original` into `modified`. 1.1 and 1.10 differ."""
    import jsonpatch

    return list(jsonpatch.JsonPatch.from_diff(original, modified, dumps=to_json).patch)


def apply(original: Data, operations: Data) -> Data:
    """Apply the operations atomically.

    Raises PatchError `patch-format`, or `json-patch-failed` for a missing path or a failed test.
    """
    import jsonpatch

    result = deepcopy(original)
    for number, operation in enumerate(operations, 1):
        try:
            result = jsonpatch.JsonPatch([operation]).apply(result, in_place=True)
        except (jsonpatch.InvalidJsonPatch, TypeError) as error:
            raise PatchError(
                "patch-format",
                "not a valid JSON patch",
                why=f"operation {number} is not valid",
                hint="see RFC 6902",
            ) from error
        except (jsonpatch.JsonPatchException, jsonpatch.JsonPointerException) as error:
            # The library's message quotes nearby values, which may be secret.
            raise PatchError(
                "json-patch-failed",
                "a JSON patch operation failed",
                why=f"operation {number}: {operation['op']} {operation['path']}",
                hint="check that the path exists and that a test has the expected value",
            ) from error
    return result
