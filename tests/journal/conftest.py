"""Fixtures for tests that use real Git repositories."""

from tests.support.repository_fixtures import own_folders, up, use

__all__ = ["own_folders", "up", "use"]
