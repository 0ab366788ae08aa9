"""Importing this module reads the profiles that most updates need. See `util/preload.py`."""

from pkgupdate.profiles import load

_OF_MERGES = ("merge_rules", "matching", "images", "credentials", "functions")
_OF_CHECKS = ("lifecycle", "references", "privileges", "validation")
_OF_REPORTS = ("routine", "verdict", "reports", "release_notes")

for _subject in (*_OF_MERGES, *_OF_CHECKS, *_OF_REPORTS):
    dict(load(_subject))
