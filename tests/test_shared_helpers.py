"""What test modules share is in tests/support, so that each can be changed or deleted alone."""

from pathlib import Path

import pytest

from tests.support.imports import find_imports

TESTS = Path(__file__).parent


def imports_of_test_modules(source):
    """Yield the line numbers of such imports, including those inside functions."""
    for statement in find_imports(source):
        module = getattr(statement, "module", None) or ""
        if any(".test_" in f".{module}.{alias.name}" for alias in statement.names):
            yield statement.lineno


@pytest.mark.parametrize(
    ("source", "lines"),
    [
        ("from tests.merge.test_policy import target", [1]),
        ("from tests.merge import helpers, test_policy", [1]),
        ("from .test_policy import target", [1]),
        ("def test_a():\n    import tests.merge.test_policy", [2]),
        ("from tests.support.releases import latest_release", []),
    ],
)
def test_every_form_of_import_is_recognized(source, lines):
    assert list(imports_of_test_modules(source)) == lines


@pytest.mark.integration
def test_nothing_imports_a_test_module():
    locations = [
        f"{path.relative_to(TESTS)}:{line}"
        for path in sorted(TESTS.rglob("*.py"))
        for line in imports_of_test_modules(path.read_bytes())
    ]
    assert not locations, "move what these lines import to tests/support"
