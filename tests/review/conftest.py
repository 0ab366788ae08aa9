"""Fixtures for tests that run whole commands."""

from tests.support.command_fixtures import apart, example, fork, made, run, shop, upstream

__all__ = ["apart", "example", "fork", "made", "run", "shop", "upstream"]
