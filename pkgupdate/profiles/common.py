"""Importing this module reads the profiles that most updates need. See `util/preload.py`."""

from pkgupdate.profiles import load

for _subject in ("merge_rules", "matching", "images", "lifecycle", "references", "reports"):
    load(_subject)
