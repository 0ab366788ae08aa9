"""Fixtures for tests that run whole commands."""

from tests.support.command_fixtures import (
    example,
    example_cache,
    fork,
    isolated_home,
    run,
    shop,
    upstream,
)

__all__ = ["example", "example_cache", "fork", "isolated_home", "run", "shop", "upstream"]
