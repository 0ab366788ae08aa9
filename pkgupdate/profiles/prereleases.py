"""The words that mark a prerelease. Not TOML, because `status` reads no other profile."""

from typing import Final

PRERELEASE_WORDS: Final = "alpha|beta|dev|preview|pre|rc|snapshot"
"""A regular expression, from Semantic Versioning, PEP 440 and Maven.

Other suffixes, such as `-alpine`, name a variant.
"""
