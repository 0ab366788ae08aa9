"""Marks for tests that need an extra which has no build for the latest Python."""

from importlib.util import find_spec

import pytest

needs_cel = pytest.mark.skipif(not find_spec("cel_expr_python"), reason="needs the extra `rules`")
needs_starlark = pytest.mark.skipif(
    not find_spec("starlark_go"), reason="needs the extra `starlark`"
)
