"""Run generated Starlark programs as scripts, and unchanged in Go's interpreter.

`python -m tests.support.starlark_programs COUNT` prints the programs by outcome, as JSON.
"""

import json
import random
import re
import sys

import starlark_go

from pkgupdate.functions.failures import ScriptFailed, Unsupported
from pkgupdate.functions.starlark_process import run_script

_GRAMMAR = {
    "INT": """
        0 ; 1 ; 2 ; 3 ; -1 ; -7 ; 10 ; 255 ; 0x1F ; 0o17 ; 2147483648 ; 9007199254740993
        ; 18446744073709551616
        ! (INT + INT) ; (INT - INT) ; (INT * INT) ; (INT // INT) ; (INT % INT) ; (INT & INT)
        ; (INT | INT) ; (INT ^ INT) ; (INT << SMALL) ; (INT >> SMALL) ; (~INT) ; (-INT) ; abs(INT)
        ; len(TEXT) ; len(LIST) ; len(DICT) ; int(FLOAT) ; int(NUMERAL) ; int(NUMERAL, BASE)
        ; int(BOOL) ; hash(TEXT) ; ord(TEXT) ; TEXT.find(TEXT) ; TEXT.rfind(TEXT)
        ; TEXT.index(TEXT) ; TEXT.rindex(TEXT) ; TEXT.count(TEXT) ; TEXT.find(TEXT, SMALL)
        ; TEXT.count(TEXT, SMALL, SMALL) ; TEXT.rfind(TEXT, SMALL, SMALL) ; LIST.index(ANY)
        ; min(INT, INT) ; max([INT, FLOAT]) ; len(range(SMALL, SMALL, SMALL))""",
    "SMALL": "0 ; 1 ; 2 ; 3 ; 5 ; -1 ; -2 ; -9 ; 12",
    "BASE": "0 ; 2 ; 8 ; 10 ; 16 ; 36",
    "NUMERAL": """
        "12" ; "-3" ; "+4" ; "007" ; "0x1f" ; "0b11" ; "0o7" ; "1_000" ; " 5" ; "5\\n" ; "" ; "1.5"
        ; "1e3" ; ".5" ; "inf" ; "nan" ; "١٢" ; "--1" ; "1e999" """,
    "FLOAT": """
        0.0 ; -0.0 ; 0.1 ; 1.0 ; 1.5 ; -2.5 ; 100000.0 ; 1234567.0 ; 1e21 ; 1e-5 ; 1e300
        ! (FLOAT + NUMBER) ; (NUMBER - FLOAT) ; (FLOAT * NUMBER) ; (NUMBER / NUMBER)
        ; (NUMBER // FLOAT) ; (NUMBER % FLOAT) ; float(INT) ; float(NUMERAL) ; abs(FLOAT)""",
    "NUMBER": "INT ; FLOAT",
    "TEXT": """
        "" ; "a" ; "b" ; " " ; "-" ; "web-1" ; "a,b,,c" ; "Hello wORLD" ; " a  b\\t" ; "it's"
        ; 'say "x"' ; "a\\nb\\r\\nc\\rd" ; "a\\\\b" ; "x1y 2z" ; "\\x01\\x1c\\x7f" ; r"\\d" ; "42"
        ; "a\\vb\\f" ; "<&>" ; "é" ; "Straße" ; "Zürich-Ost" ; "日本語" ; "😀" ; "\\u00a0x" ; "İǆ"
        ; "ctx.resource_list" ; 'a\\'.loads #' ; "\\".encode" ; '''"¶load("a", "b")''' ; "a\\0b"
        ! (TEXT + TEXT) ; (TEXT * SMALL) ; TEXT[SMALL] ; TEXT[SMALL:] ; TEXT[:SMALL]
        ; TEXT[SMALL:SMALL:SMALL] ; TEXT[::-1] ; TEXT.upper() ; TEXT.lower() ; TEXT.title()
        ; TEXT.capitalize() ; TEXT.strip() ; TEXT.lstrip() ; TEXT.rstrip(TEXT) ; TEXT.strip(TEXT)
        ; TEXT.replace(TEXT, TEXT) ; TEXT.replace(TEXT, TEXT, SMALL) ; TEXT.removeprefix(TEXT)
        ; TEXT.removesuffix(TEXT) ; TEXT.join(TEXTS) ; str(ANY) ; repr(ANY) ; type(ANY) ; chr(INT)
        ; (PERCENT % ANY) ; (PERCENT % NUMBER) ; ("%s=%d" % (ANY, NUMBER)) ; BRACES.format(ANY)
        ; BRACES.format(ANY, ANY, a=ANY) ; ("%(a)s" % DICT) ; min(TEXT, TEXT)""",
    "PERCENT": """
        "%s" ; "%r" ; "%d" ; "%i" ; "%x" ; "%X" ; "%o" ; "%e" ; "%f" ; "%g" ; "%G" ; "%c"
        ; "%d%%" ; "%5d" ; "%03d" ; "%.2f" ; "%" ; "none" """,
    "BRACES": """
        "{}" ; "{0}-{0}" ; "{1}{a}" ; "{!r}" ; "{!s}" ; "{{{}}}" ; "{:5}" ; "{a.b}" ; "{} {0}"
        ; "{" """,
    "TEXTS": """
        [TEXT, TEXT] ; TEXT.split() ; TEXT.split(TEXT) ; TEXT.split(TEXT, SMALL)
        ; TEXT.rsplit(TEXT, SMALL) ; TEXT.split(None, SMALL) ; TEXT.rsplit(None, SMALL)
        ; TEXT.splitlines() ; TEXT.splitlines(BOOL) ; TEXT.partition(TEXT) ; TEXT.rpartition(TEXT)
        ; list(TEXT.elems()) ; list(TEXT.codepoints()) ; sorted([TEXT, TEXT, TEXT])""",
    "BOOL": """
        True ; False
        ! (ANY == ANY) ; (ANY != ANY) ; (NUMBER < NUMBER) ; (NUMBER >= NUMBER) ; (TEXT < TEXT)
        ; (NUMBER == NUMBER) ; (LIST <= LIST) ; (BOOL < BOOL) ; (TEXT in TEXT) ; (ANY in LIST)
        ; (KEY in DICT) ; (NUMBER in range(SMALL)) ; (not ANY) ; bool(ANY) ; any(LIST) ; all(LIST)
        ; TEXT.startswith(TEXT) ; TEXT.endswith((TEXT, TEXT)) ; TEXT.startswith(TEXT, SMALL)
        ; TEXT.isalnum() ; TEXT.isalpha() ; TEXT.isdigit() ; TEXT.islower() ; TEXT.isupper()
        ; TEXT.isspace() ; TEXT.istitle() ; hasattr(ANY, "keys")""",
    "LIST": """
        [] ; [1, 2, 3] ; [3, 1.0, 1, 2] ; ["b", "a", "c", "a"]
        ! TEXTS ; [ANY, ANY] ; (LIST + LIST) ; (LIST * SMALL) ; LIST[SMALL:SMALL] ; LIST[::SMALL]
        ; sorted(LIST) ; sorted(LIST, reverse=BOOL) ; sorted(LIST, key=str) ; reversed(LIST)
        ; sorted(LIST, key=lambda v: 0, reverse=True) ; enumerate(LIST) ; enumerate(LIST, SMALL)
        ; zip(LIST, LIST) ; list(range(SMALL, SMALL, SMALL)) ; list(range(SMALL)[SMALL:])
        ; DICT.keys() ; DICT.values() ; DICT.items() ; list(DICT)
        ; list(SET) ; list(TEXT.elem_ords())
        ; [v for v in LIST if v] ; [(v, w) for v in LIST for w in LIST] ; [v for v in TEXT]""",
    "KEY": 'TEXT ; "a" ; "b" ; 0 ; 1 ; 1.0 ; True ; False ; None ; (1, "a") ; (True, "a")',
    "DICT": """
        {} ; {"a": 1, "b": 2} ; {"b": [1], "a": {"c": None}} ; {1: "one", 0: "zero"}
        ! {KEY: ANY} ; {KEY: ANY, KEY: ANY} ; dict(DICT, a=ANY) ; dict([(KEY, ANY), (KEY, ANY)])
        ; {v: ANY for v in LIST} ; (DICT | DICT)""",
    "SET": "set(LIST) ; set([KEY, KEY]) ; (set(LIST) | set(LIST)) ; (set(LIST) & set(LIST))",
    "ANY": """
        INT ; FLOAT ; TEXT ; TEXT ; BOOL ; LIST ; DICT ; None
        ! (ANY,) ; (ANY, ANY) ; (ANY or ANY) ; (ANY and ANY) ; (ANY if BOOL else ANY) ; LIST[SMALL]
        ; DICT[KEY] ; DICT.get(KEY) ; DICT.get(KEY, ANY) ; max(LIST) ; min(LIST, key=repr)
        ; str(SET) ; str(range(SMALL)) ; str(len) ; type(TEXT.elems()) ; str(TEXT.elems())""",
    "CHANGE_LIST": """
        x.append(ANY) ; x.remove(v) ; x.pop() ; x.pop(SMALL) ; x.insert(SMALL, ANY) ; x.clear()
        ; x.extend(LIST) ; x[SMALL] = ANY ; x += LIST ; x = x + [v] ; pass""",
    "CHANGE_DICT": """
        x[KEY] = ANY ; x[v] = ANY ; x.pop(v) ; x.pop(KEY, None) ; x.popitem() ; x.clear()
        ; x.update(DICT) ; x.update(a=ANY) ; x.setdefault(KEY, ANY) ; x.setdefault(v) ; x |= DICT
        ; pass""",
    "OVER_LIST": "x ; x ; list(x) ; x[:] ; reversed(x) ; enumerate(x) ; range(len(x))",
    "OVER_DICT": "x ; x ; x.keys() ; x.values() ; x.items() ; sorted(x)",
    "LEAVE": "pass ; pass ; break ; continue",
    "PROGRAM": """
        result = INT ; result = FLOAT ; result = TEXT ; result = TEXT ; result = TEXTS
        ; result = BOOL ; result = LIST ; result = DICT ; result = ANY ; result = str(NUMBER)
        ; x = LIST¶v = 1¶CHANGE_LIST¶result = x ; x = DICT¶v = "a"¶CHANGE_DICT¶result = x
        ; x = LIST¶for v in OVER_LIST:¶  CHANGE_LIST¶  LEAVE¶x.append(0)¶result = x
        ; x = DICT¶for v in OVER_DICT:¶  CHANGE_DICT¶  LEAVE¶x["z"] = 0¶result = x
        ; x = LIST¶def f(x, v):¶  CHANGE_LIST¶result = [[f(x, v) for v in OVER_LIST], x]
        ; x = LIST¶def f(x):¶  for v in x:¶    for w in x: LEAVE¶    return v
          ¶v = f(x)¶CHANGE_LIST¶result = x
        ; x = LIST¶def f(x, v):¶  CHANGE_LIST¶  return 0
          ¶result = [sorted(x, key=lambda v: f(x, v)), x]
        ; x = LIST¶y = x¶v = 1¶CHANGE_LIST¶result = [x, y]
        ; v = ANY¶w = [v for v in LIST]¶result = [v, w]
        ; v = ANY¶w = [[v for v in LIST] + [v] for v in LIST]¶result = [v, w]
        ; fs = [lambda: v for v in LIST]¶v = ANY¶result = [f() for f in fs]
        ; def f(a, b=[], *c, **d):¶  b.append(a)¶  return [a, b, c, d]
          ¶result = [f(ANY), f(*LIST), f(1, **DICT)]
        ; def f():¶  v = ANY¶  def g():¶    return lambda: v¶  h = g()
          ¶  v = ANY¶  return h()¶result = f()
        ; def f(n): return n * f(n - 1) if n > 0 else NUMBER¶result = f(SMALL)
        ; x = [0, 1, 2]¶y = [5, 6, 7]¶y[x.pop()] += x.pop()¶result = [x, y, ANY]
        ; x = [1]¶def f():¶  x[0] = INT¶  return 1¶x[0] += f()¶result = x
        ; v, (w, x) = ANY, LIST[:2]¶result = [v, w, x]""",
}
"""Alternatives are separated by `;`. Those after `!` need depth. `¶` ends a line."""
_SYMBOL = re.compile(rf"\b(?:{'|'.join(_GRAMMAR)})\b")


def _expand(symbol, rng, depth):
    simple, _, nested = _GRAMMAR[symbol].partition(" ! ")
    options = nested if nested and depth > 0 and rng.random() < 0.7 else simple
    chosen = " ".join(map(str.strip, rng.choice(options.split(";")).strip().splitlines()))
    inner = depth - 1 if options is nested else depth
    return _SYMBOL.sub(lambda match: _expand(match[0], rng, inner), chosen)


def program(seed):
    rng = random.Random(seed)
    return _expand("PROGRAM", rng, rng.choice([1, 1, 2])).replace("¶", "\n") + "\n"


def _outcome(source, start):
    """Compare both results as Starlark prints them. A tuple counts as a list."""
    oracle = starlark_go.Starlark()
    try:
        items = run_script(f'{start}{source}ctx.resource_list["items"] = result', {})
    except ScriptFailed:
        try:
            oracle.exec(source)
        except starlark_go.StarlarkError:
            return "both fail"
        return "declined"
    except Unsupported, starlark_go.ConversionError, UnicodeError:
        return "declined"
    try:
        oracle.exec(source)
    except starlark_go.StarlarkError:
        return "different"
    oracle.set(ours=items)
    oracle.exec(_AS_DATA)
    return "same" if oracle.eval("repr(as_data(result)) == repr(ours)") else "different"


_AS_DATA = """
def as_data(value):
    if type(value) == "dict":
        return {key: as_data(item) for key, item in value.items()}
    return [as_data(item) for item in value] if type(value) in ("list", "tuple") else value
"""
_CALL_OF_JSON = 'load("encoding/json.star", "json")\njson.encode(1)\n'
"""A call of Python must leave the interpreter as it was."""

if __name__ == "__main__":
    outcomes = {"same": [], "both fail": [], "declined": [], "different": []}
    for seed in range(int(sys.argv[1])):
        source = program(seed)
        outcomes[_outcome(source, _CALL_OF_JSON if seed % 2 else "")].append(source)
    print(json.dumps(outcomes))
