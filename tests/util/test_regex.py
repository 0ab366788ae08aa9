"""Regular expressions that are compiled on first use."""

import gc
import re
from importlib import import_module
from pathlib import Path

import pytest

import pkgupdate
from pkgupdate.util.regex import _Regex, regex

PROGRAM = Path(pkgupdate.__file__).parent


def test_an_expression_is_compiled_when_it_is_used() -> None:
    broken = regex("(")
    assert broken.pattern == "("
    with pytest.raises(re.error):
        broken.match("")
    word = regex(r"\w+", re.ASCII)
    assert word.findall("a bä") == ["a", "b"]
    assert word.fullmatch("ab")


@pytest.mark.integration
def test_every_lazy_expression_compiles() -> None:
    for path in PROGRAM.rglob("*.py"):
        if path.name != "__main__.py":
            import_module(".".join(path.relative_to(PROGRAM.parent).with_suffix("").parts))
    gc.unfreeze()  # what the collector leaves out is not found either
    found = [thing for thing in gc.get_objects() if type(thing) is _Regex]
    gc.freeze()
    assert len(found) > 100
    for expression in found:
        re.compile(expression.pattern, expression.flags)
