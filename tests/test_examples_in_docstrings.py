"""The examples in the source's docstrings run, and give the results that they show."""

import doctest
from importlib import import_module
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
MODULES = sorted(
    ".".join(file.relative_to(ROOT).with_suffix("").parts)
    for file in (ROOT / "pkgupdate").rglob("*.py")
    if "    >>> " in file.read_text()
)


@pytest.mark.integration
@pytest.mark.parametrize("module", MODULES)
def test_the_examples_run(module):
    failed, attempted = doctest.testmod(import_module(module))
    assert attempted
    assert not failed
