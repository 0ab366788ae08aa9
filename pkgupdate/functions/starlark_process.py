"""The process that runs one Starlark script in Go's interpreter, with JSON on stdin and stdout.

Starlark has no input or output of its own, so a script reaches only what this module hands it.
"""

import json
import os
import re
import resource
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from threading import Thread
from typing import Any, Final

from pkgupdate.errors import DocumentError
from pkgupdate.functions.failures import ScriptFailed, Unsupported
from pkgupdate.functions.starlark_source import ITEMS, PRELUDE, UNSUPPORTED, runnable_source
from pkgupdate.util.regex import regex

OUT_OF_TIME: Final = 3
"""The exit code after too much CPU time."""
_ONLY_IN_KPT: Final = regex(
    rf"{UNSUPPORTED}(.*)|(set has no \.\w+)|(load not implemented)"
    r"|(key \d+ not in dict)|While converting .*(Python exception while converting from Starlark)"
)
"""Errors that the catalog's interpreter may not raise.

Its newest release has more set methods, and it reads the YAML key `404` as a number. A slice
through a character is a string there, but cannot pass to Python.
"""


def run_script(script: str, resource_list: Any) -> Any:
    """Return the `items` that a script leaves. Raises ScriptFailed or Unsupported."""
    import starlark_go  # only now, since Go's runtime starts threads, which do not survive a fork

    starlark_go.configure_starlark(allow_set=True, allow_global_reassign=True, allow_recursion=True)
    source = runnable_source(script)
    _reject_nul(resource_list)
    call = _module_caller()  # the binding keeps no reference, and would call freed memory
    interpreter = starlark_go.Starlark(
        globals={"_pkgupdate_input": resource_list, "_pkgupdate_call": call}
    )
    interpreter.exec(PRELUDE)
    try:
        interpreter.exec(source, filename="source")
        return interpreter.eval(ITEMS)
    except starlark_go.EvalError as error:
        message = error.error.partition(f":{error.line}:{error.column}: ")[2]
        lines = re.findall(r"^  source:(\d+):", error.backtrace, re.MULTILINE)
        raise _failure(int(lines[-1]) if lines else 0, message.removeprefix("fail: ")) from None
    except starlark_go.SyntaxError as error:
        raise _failure(error.line, error.msg) from None
    except starlark_go.ResolveError as error:
        raise _failure(error.errors[0].line, error.errors[0].msg) from None


def _failure(line: int, message: str) -> Exception:
    if found := _ONLY_IN_KPT.match(message):
        return Unsupported(next(filter(None, found.groups())))
    return ScriptFailed(f"line {line - 2} of the script: {message}" if line else message)


def _module_caller() -> Callable[[str, list[Any], dict[str, Any]], Any]:
    """Return the function through which one script calls `json` and `yaml`."""

    @cache
    def functions() -> dict[str, Callable[..., Any]]:
        from pkgupdate.functions.starlark_modules import module_functions  # most scripts need none

        return module_functions()

    # Only an exception's text reaches the interpreter, which makes it the script's error.
    def call(name: str, arguments: list[Any], keywords: dict[str, Any]) -> Any:
        try:
            result = functions()[name](*arguments, **keywords)
            _reject_nul(result)
        except Unsupported as error:
            raise ScriptFailed(f"{UNSUPPORTED}{error}") from None
        except (DocumentError, TypeError, RecursionError, UnicodeError) as error:
            # Go also reads several documents, repeated keys and half a surrogate pair.
            raise ScriptFailed(f"{UNSUPPORTED}{name} does not support this: {error}") from None
        except ValueError as error:
            raise ScriptFailed(f"{name}: {error}") from None
        return result

    return call


def _reject_nul(data: Any) -> None:
    """The binding would cut a string there. Raises UnicodeError for half a surrogate pair."""
    if re.search(rb"(?<!\\)(?:\\\\)*\\u0000", json.dumps(data, ensure_ascii=False).encode()):
        raise Unsupported("a string has a NUL character")


def _peak_memory() -> int:
    # On Linux, `getrusage` starts its count at the parent's peak.
    with suppress(OSError):
        if peak := re.search(rb"VmHWM:\s*(\d+) kB", Path("/proc/self/status").read_bytes()):
            return int(peak[1]) * 1024
    unit = 1 if sys.platform == "darwin" else 1024
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * unit


def _watch(parent: int, max_bytes: int, max_seconds: float) -> None:
    """End the process when its command is gone, or when it passes a limit."""
    limit = max(max_bytes, _peak_memory())
    while os.getppid() == parent and _peak_memory() <= limit:
        if time.process_time() > max_seconds:  # a busy machine must not fail a script
            os._exit(OUT_OF_TIME)
        time.sleep(0.02)
    os._exit(1)


def main() -> None:
    """Answer with `items`, or with the reason as `failure` or `unsupported`."""
    from starlark_go import StarlarkError

    request = json.load(sys.stdin)
    limits = request["parent"], request["max_bytes"], request["max_seconds"]
    Thread(target=_watch, args=limits, daemon=True).start()
    try:
        answer = {"items": run_script(request["source"], request["resource_list"])}
    except ScriptFailed as error:
        answer = {"failure": str(error)}
    except Unsupported as error:
        answer = {"unsupported": str(error)}
    except StarlarkError, UnicodeError:
        answer = {"unsupported": "a value cannot pass to or from the interpreter"}
    sys.stdout.write(json.dumps(answer))
