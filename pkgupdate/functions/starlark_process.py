"""The process that interprets one Starlark script, with JSON on stdin and stdout.

Starlark has no input or output of its own, so a script reaches only what this module hands it.
"""

from __future__ import annotations

import json
import resource
import sys
from contextlib import suppress
from ctypes import c_int32
from traceback import walk_tb
from typing import Any, Final

import starlark

from pkgupdate.document.document import Document
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.values import from_plain
from pkgupdate.document.write.render import block_lines, flow_text

_ONLY_IN_KPT: Final = ("called recursively", "'open_api'", "is not built in", "specifier: %(")
"""Parts of the errors for what only the catalog's interpreter can do."""


def _to_starlark(data: Any) -> Any:
    return starlark.to_value(data, mutability=starlark.Mutability("script"))


def _dump_yaml(value: Any) -> str:
    with_sorted_keys = json.loads(json.dumps(starlark.from_value(value), sort_keys=True))
    data = from_plain(with_sorted_keys)
    lines = block_lines(data) if isinstance(data, dict | list) and data else [flow_text(data)]
    return "\n".join(lines) + "\n"


def _hash(text: str) -> int:
    """The hash of Starlark's specification. The library's differs in every process."""
    total = 0
    for character in text:
        total = c_int32(31 * total + ord(character)).value
    return total


def _describe_failure(error: starlark.EvalError, source: str) -> str:
    """The library locates only calls, so the failing statement is taken from its stack."""
    statements = (frame.f_locals.get("stmt") for frame, _ in walk_tb(error.__traceback__))
    lines = [source.count("\n", 0, statement.start) + 1 for statement in statements if statement]
    return f"line {lines[-1]} of the script: {error.message}" if lines else str(error)


def _has_type(item: Any, api_version: str, kind: str) -> bool:
    return api_version in ("", item.get("apiVersion")) and kind in ("", item.get("kind"))


def _load_module(name: str) -> starlark.Module:
    krmfn = {
        "match_gvk": _has_type,
        "match_name": lambda item, wanted: item["metadata"].get("name", "") == wanted,
        "match_namespace": lambda item, wanted: item["metadata"].get("namespace", "") == wanted,
    }
    yaml = {
        "loads": lambda text: _to_starlark(kubernetes_data(Document(text).data)),
        "dumps": _dump_yaml,
    }
    exports = {
        "krmfn.star": {"krmfn": starlark.namespace("krmfn", krmfn)},
        "encoding/yaml.star": {"yaml": starlark.namespace("yaml", yaml)},
        "encoding/json.star": {"json": starlark.eval("json")},
    }
    if name not in exports:
        raise starlark.EvalError(f"the module {name} is not built in")
    module = starlark.Module(name)
    module.globals.update(exports[name])
    return module


def _run_script(source: str, resource_list: Any, max_bytes: int) -> str:
    with suppress(ValueError, OSError):  # on macOS, only the interpreter's own count applies
        resource.setrlimit(resource.RLIMIT_DATA, (max_bytes, max_bytes))
    # kpt allows recursion, and real scripts use it. The library has no option for that, so it is
    # made to forget which functions are running. Its limit on depth still applies.
    starlark.Thread.active = property(lambda _: set(), lambda *_: None)  # type: ignore[assignment,misc]
    shared = _to_starlark(resource_list)
    context = starlark.namespace("ctx", {"resource_list": shared, "environment": _to_starlark({})})
    try:
        starlark.exec_file(
            source,
            "source",
            predeclared={"ctx": context, "hash": starlark.BuiltinFunction("hash", _hash)},
            loader=_load_module,
            max_allocs=max_bytes,
        )
        return json.dumps({"items": starlark.from_value(shared.get("items"))})
    except starlark.StarlarkSyntaxException as error:  # kpt also accepts `while` and tabs
        return json.dumps({"unsupported": str(error)})
    except (MemoryError, starlark.AllocLimitExceeded):
        return json.dumps(
            {"failure": f"the script needs more than {max_bytes >> 20} MiB of memory"}
        )
    except starlark.EvalError as error:
        if any(part in error.message for part in _ONLY_IN_KPT):
            return json.dumps({"unsupported": error.message})
        return json.dumps({"failure": _describe_failure(error, source)})
    except Exception as error:  # as when a resource holds a function, or itself
        return json.dumps({"failure": str(error)})


def main() -> None:
    """Answer with `items`, or with the reason as `failure` or `unsupported`."""
    sys.stdout.write(_run_script(**json.load(sys.stdin)))
