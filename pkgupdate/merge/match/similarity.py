"""Score how similar two YAML values are."""

from collections import Counter
from functools import lru_cache, partial
from typing import Final, TypeGuard

from pkgupdate.document.values import Typed, Value
from pkgupdate.matching import thresholds
from pkgupdate.merge.match.cli_flags import are_different_flags, set_same_option
from pkgupdate.merge.slots import to_hashable
from pkgupdate.util.regex import regex

WORDS: Final = regex(r"[^\W_]+")
_FILE: Final = regex(r"[\w./-]+\.ya?ml")


def similarity(a: Value, b: Value, *, ignore_extra: bool = False) -> float:
    """Return the share of fields, items or text that two values have in common, from 0 to 1.

    ignore_extra: do not count the surplus entries of the larger map or list.
    """
    if a == b:
        return 1.0
    score = partial(similarity, ignore_extra=ignore_extra)
    if isinstance(a, dict) and isinstance(b, dict):
        common = a.keys() & b.keys()
        total = sum(max(thresholds.CHANGED_FIELD_SCORE, score(a[k], b[k])) for k in common)
        if "name" in common and not isinstance(a["name"], dict | list) and a["name"] != b["name"]:
            total *= thresholds.RENAMED_WEIGHT
        return total / max(1, min(len(a), len(b)) if ignore_extra else len(a.keys() | b.keys()))
    if isinstance(a, list) and isinstance(b, list):
        shared = Counter(map(to_hashable, a)) & Counter(map(to_hashable, b))
        rest = (
            [v for v in s if isinstance(v, dict | list) and not shared[to_hashable(v)]]
            for s in (a, b)
        )
        size = 2 * min(len(a), len(b)) if ignore_extra else len(a) + len(b)
        return 2 * (shared.total() + sum(map(score, *rest))) / max(1, size)
    if isinstance(a, str) and isinstance(b, str):
        return _string_similarity(a, b)
    same_tag = isinstance(a, Typed) and isinstance(b, Typed) and a.tag == b.tag
    return thresholds.SAME_TAG_SCORE * same_tag


@lru_cache(maxsize=1 << 13)  # lists are compared with both sides, and again for the report
def _string_similarity(a: str, b: str) -> float:
    if set_same_option(a, b) or differ_in_version(a, b):
        return thresholds.SAME_PREFIX_SCORE
    if are_unrelated_scalars(a, b):
        return 0.0
    if max(len(a), len(b)) > thresholds.SHORT_STRING:
        return word_similarity(a, b)
    import difflib

    matcher = difflib.SequenceMatcher(None, a, b, autojunk=False)
    return matcher.ratio() if matcher.quick_ratio() >= thresholds.MIN_STRING_SCORE else 0.0


def word_similarity(a: str, b: str) -> float:
    """Return the share of words that two strings have in common."""
    one, other = Counter(a.split()), Counter(b.split())
    return 2 * (one & other).total() / (one.total() + other.total() or 1)


def differ_in_version(a: str, b: str) -> bool:
    """Return whether both reference one thing, as `actions/checkout@v3` and `…@v4` do."""
    name, separator, _ = a.partition("@")
    return bool(separator) and "/" in name and b.startswith(name + separator)


def is_yaml_file_name(item: Value) -> TypeGuard[str]:
    """Return whether an item is the path of a YAML file."""
    return isinstance(item, str) and _FILE.fullmatch(item) is not None


def are_unrelated_scalars(a: Value, b: Value) -> bool:
    """Return whether two scalars are different flags, or file names with no word in common."""
    if not is_yaml_file_name(a) or not is_yaml_file_name(b):
        return are_different_flags(a, b)
    words, others = (WORDS.findall(path.rpartition("/")[2].partition(".")[0]) for path in (a, b))
    return not any(x.startswith(y) or y.startswith(x) for x in words for y in others)
