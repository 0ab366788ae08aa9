"""The process that runs one Starlark script in Go's interpreter, with JSON on stdin and stdout.

Starlark has no input or output of its own, so a script reaches only what this module hands it.
"""

from __future__ import annotations

import json
import os
import re
import resource
import sys
import time
from ast import literal_eval
from contextlib import suppress
from pathlib import Path
from threading import Thread
from typing import Any, Final

from pkgupdate.errors import DocumentError
from pkgupdate.functions.failures import ScriptFailed, Unsupported
from pkgupdate.functions.starlark_source import (
    ITEMS,
    PRELUDE,
    UNANSWERED,
    UNSUPPORTED,
    as_function,
    runnable_source,
)
from pkgupdate.util.regex import regex

_ONLY_IN_KPT: Final = regex(
    rf"{UNSUPPORTED}(.*)|(set has no \.\w+)|(load not implemented)"
    r"|(local variable \w+ referenced before assignment)"
)
"""Errors that the catalog's interpreter may not raise.

Its newest release has more set methods, and `max = max(a, b)` works only outside a function.
"""
_INVALID_TEXT: Final = regex(r"(?<!\\)(?:\\\\)*\\x[89a-f]")
"""How `repr` shows a byte that is no UTF-8, as after a slice through a character."""


def run_script(script: str, resource_list: Any) -> Any:
    """Return the `items` that a script leaves. Raises ScriptFailed or Unsupported."""
    import starlark_go  # only now, since Go's runtime starts threads, which do not survive a fork

    starlark_go.configure_starlark(allow_set=True, allow_global_reassign=True, allow_recursion=True)
    source = runnable_source(script)
    _reject_nul(resource_list)
    interpreter = starlark_go.Starlark(
        globals={"_pkgupdate_input": resource_list, "_pkgupdate_answer": {}}
    )
    interpreter.exec(PRELUDE)
    try:
        return _execute(interpreter, source)
    except starlark_go.EvalError as error:
        message = error.error.partition(f":{error.line}:{error.column}: ")[2]
        lines = re.findall(r"^  source:(\d+):", error.backtrace, re.MULTILINE)
        raise _failure(int(lines[-1]) if lines else 0, message.removeprefix("fail: ")) from None
    except starlark_go.SyntaxError as error:
        raise _failure(error.line, error.msg) from None
    except starlark_go.ResolveError as error:
        raise _failure(error.errors[0].line, error.errors[0].msg) from None


def _execute(interpreter: Any, source: str) -> Any:
    """Run a source at the top level, or as a function if it calls `json` or `yaml`.

    The binding calls Python only for `print`, which cannot return a result. The result therefore
    goes into a global, which can be set during `eval`, but not during `exec`.
    """
    from starlark_go import EvalError

    def answer(request: str) -> None:
        interpreter.set(_pkgupdate_answer={})  # an exception must not leave the last result
        interpreter.set(_pkgupdate_answer=_answer(request))

    try:
        interpreter.exec(source, filename="source", print=lambda _: None)
        return interpreter.eval(ITEMS)
    except EvalError as error:
        if not error.error.endswith(UNANSWERED):
            raise
    # A script has no side effects, so it can start again.
    interpreter.exec(as_function(source), filename="source")
    return interpreter.eval("_pkgupdate_script()", print=answer)


def _failure(line: int, message: str) -> Exception:
    if found := _ONLY_IN_KPT.match(message):
        return Unsupported(next(filter(None, found.groups())))
    return ScriptFailed(f"line {line - 2} of the script: {message}" if line else message)


def _answer(request: str) -> dict[str, Any]:
    try:
        return {"result": _call(request)}
    except Unsupported as error:
        return {"error": f"{UNSUPPORTED}{error}"}
    except ScriptFailed as error:
        return {"error": str(error)}


def _call(request: str) -> Any:
    from pkgupdate.functions.starlark_modules import FUNCTIONS

    if _INVALID_TEXT.search(request):
        raise Unsupported("a string is not valid UTF-8")
    try:
        name, arguments, keywords = literal_eval(request)
    except ValueError:
        raise Unsupported("the script encodes a float that is not finite") from None
    try:
        result = FUNCTIONS[name](*arguments, **keywords)
    except (DocumentError, TypeError) as error:  # Go reads several documents, and repeated keys
        raise Unsupported(f"{name} does not support its arguments: {error}") from None
    except ValueError as error:
        raise ScriptFailed(f"{name}: {error}") from None
    _reject_nul(result)
    return result


def _reject_nul(data: Any) -> None:
    """The binding would cut a string there."""
    if re.search(r"(?<!\\)(?:\\\\)*\\u0000", json.dumps(data)):
        raise Unsupported("a string has a NUL character")


def _peak_memory() -> int:
    # On Linux, `getrusage` starts its count at the parent's peak.
    with suppress(OSError):
        if peak := re.search(rb"VmHWM:\s*(\d+) kB", Path("/proc/self/status").read_bytes()):
            return int(peak[1]) * 1024
    unit = 1 if sys.platform == "darwin" else 1024
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * unit


def _watch(parent: int, max_bytes: int) -> None:
    """End the process when its command is gone, or when it uses too much memory."""
    limit = max(max_bytes, _peak_memory())
    while os.getppid() == parent and _peak_memory() <= limit:
        time.sleep(0.02)
    os._exit(1)


def main() -> None:
    """Answer with `items`, or with the reason as `failure` or `unsupported`."""
    from starlark_go import StarlarkError

    request = json.load(sys.stdin)
    Thread(target=_watch, args=(request["parent"], request["max_bytes"]), daemon=True).start()
    try:
        answer = {"items": run_script(request["source"], request["resource_list"])}
    except ScriptFailed as error:
        answer = {"failure": str(error)}
    except Unsupported as error:
        answer = {"unsupported": str(error)}
    except (StarlarkError, UnicodeError):
        answer = {"unsupported": "a value cannot pass to or from the interpreter"}
    sys.stdout.write(json.dumps(answer))
