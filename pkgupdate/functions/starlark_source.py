"""Give a Starlark script `ctx` and `load`, which the Python binding of Go's interpreter lacks.

The binding has no values with attributes either, so a module is a function that returns a member:
`yaml.loads` becomes `yaml(_member="loads")`. No built-in type has a method of any member's name.
"""

import ast
import re
from typing import Final

from pkgupdate.functions.failures import Unsupported
from pkgupdate.util.regex import regex

UNSUPPORTED: Final = "pkgupdate-unsupported "
"""Starts the error by which a script is left to kpt."""

PRELUDE: Final = f"""
def print(*args, **kwargs):
    pass

def _pkgupdate_thaw(value):
    if type(value) == "dict":
        copy, fields = dict(value), value.items()
    elif type(value) == "list":
        copy, fields = list(value), enumerate(value)
    else:
        return value
    for key, item in fields:
        if type(item) != "string":
            copy[key] = _pkgupdate_thaw(item)
    return copy

def _pkgupdate_as_data(value, depth=0):
    if depth > 200:
        fail("a value is cyclic, or nested too deeply")
    kind = type(value)
    if kind == "dict":
        if [key for key in value if type(key) not in ("string", "int")]:
            fail("{UNSUPPORTED}a key is neither a string nor an integer")
        keys = [_pkgupdate_as_data(key) for key in value]
        return {{key: _pkgupdate_as_data(value[key], depth + 1) for key in keys}}
    if kind in ("list", "tuple"):
        return [_pkgupdate_as_data(item, depth + 1) for item in value]
    if kind == "string" and "\\0" in value:  # the binding would cut the string there
        fail("{UNSUPPORTED}a string has a NUL character")
    if kind not in ("string", "int", "float", "bool", "NoneType"):
        fail("{UNSUPPORTED}a value of type %s is used as data" % kind)
    return value

def _pkgupdate_module(**members):
    def member(*, _member):
        if _member not in members:
            fail("{UNSUPPORTED}`.%s` is not built in" % _member)
        return members[_member]
    return member

def _pkgupdate_function(name):
    return lambda *args, **kwargs: _pkgupdate_call(*_pkgupdate_as_data([name, args, kwargs]))

def _pkgupdate_has_type(item, api_version, kind):
    return api_version in ("", item.get("apiVersion")) and kind in ("", item.get("kind"))

def _pkgupdate_metadata_test(key):
    return lambda item, wanted: (item.get("metadata", {{}}).get(key) or "") == wanted

_pkgupdate_krmfn = _pkgupdate_module(
    match_gvk=_pkgupdate_has_type,
    match_name=_pkgupdate_metadata_test("name"),
    match_namespace=_pkgupdate_metadata_test("namespace"),
)
_pkgupdate_json = _pkgupdate_module(
    **{{name: _pkgupdate_function("json." + name) for name in ("encode", "decode", "indent")}}
)
_pkgupdate_yaml = _pkgupdate_module(
    **{{name: _pkgupdate_function("yaml." + name) for name in ("loads", "dumps")}}
)
"""
"""Runs before the script. The binding freezes its input, so the script gets copies."""
ITEMS: Final = '_pkgupdate_as_data(_pkgupdate_output.get("items"))'

_FIRST_LINES: Final = (
    "\n_pkgupdate_output = _pkgupdate_thaw(_pkgupdate_input); "
    "ctx = _pkgupdate_module(resource_list=_pkgupdate_output, environment={})\n"
)
_MODULES: Final = {
    "krmfn.star": "krmfn",
    "encoding/json.star": "json",
    "encoding/yaml.star": "yaml",
}
_MEMBERS: Final = (
    "resource_list|environment|open_api|match_gvk|match_name|match_namespace"
    "|encode|decode|indent|loads|dumps"
)
_STRING_OR_COMMENT: Final = "|".join(
    [*(rf"{quote}(?:\\.|[^\\])*?{quote}" for quote in ('"""', "'''", '"', "'")), r"\#[^\n]*"]
)
_TOKEN: Final = regex(
    rf"""{_STRING_OR_COMMENT}
    |(?P<load>^load[ ]*\((?>{_STRING_OR_COMMENT}|[^()])*\))
    |\.(?P<gap>\s*)(?P<member>{_MEMBERS})\b
    |(?P<reflection>\b(?:dir|getattr|hasattr|type)\(\s*(?:ctx|krmfn|json|yaml)\s*[,)])
    """,
    re.DOTALL | re.MULTILINE | re.VERBOSE,
)


def runnable_source(script: str) -> str:
    """Return the script as it runs after `PRELUDE`, two lines further down. Raises Unsupported."""
    if "\0" in script:
        raise Unsupported("the script has a NUL character")
    script = re.sub("\r\n?", "\n", script)  # as Go's scanner does, even in strings
    return _FIRST_LINES + _TOKEN.sub(_translate, script)


def _translate(token: re.Match[str]) -> str:
    if token["reflection"]:
        raise Unsupported("the script inspects `ctx` or a module")
    if token["member"]:
        return f'({token["gap"]}_member="{token["member"]}")'
    return _load_as_assignment(token["load"]) if token["load"] else token[0]


def _load_as_assignment(statement: str) -> str:
    try:
        call = ast.parse(statement, mode="eval").body
        assert isinstance(call, ast.Call)
        module, *symbols = map(ast.literal_eval, call.args)
        symbol_by_name = {symbol: symbol for symbol in symbols}
        symbol_by_name |= {alias.arg: ast.literal_eval(alias.value) for alias in call.keywords}
    except SyntaxError, TypeError, ValueError:
        raise Unsupported("a `load` statement cannot be read") from None
    if [*symbol_by_name.values()] != [_MODULES.get(str(module))]:
        raise Unsupported(f"the module {module} is not built in, or has no such symbol")
    ((name, symbol),) = symbol_by_name.items()
    line_breaks = "\n" * statement.count("\n")
    return f"{name} = ({line_breaks}_pkgupdate_{symbol})"
