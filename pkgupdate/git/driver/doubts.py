"""Find the reasons not to settle Git's conflict, although nothing in the file collides.

The driver sees one file. A variable that both branches removed from it may be deleted by one, and
moved to a ConfigMap in a different file by the other. Git's conflict is then all that is left of
the deletion. `resolve` sees the entire package, so it finishes such a merge or asks.
"""

from collections import Counter
from collections.abc import Iterable, Iterator

from pkgupdate.document.stream import Part, Stream
from pkgupdate.document.values import Value, key_text
from pkgupdate.errors import DocumentError
from pkgupdate.git.driver.branch_merge import TwoWays
from pkgupdate.git.driver.line_merge import has_same_documents
from pkgupdate.git.driver.virtual_base import possible_bases
from pkgupdate.git.repository.markers import has_conflict_markers
from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.sides import Sides
from pkgupdate.package.load.normalize import FETCH_ANNOTATIONS
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values
from pkgupdate.references.patch_entries import patch_source
from pkgupdate.util.lines import plain_lines
from pkgupdate.util.regex import regex

type _Setting = tuple[str, str]
"""What identifies a value in any place of a file, and the value."""
_ASSIGNMENT = regex(r":\s|\s*=")
_OLD_PATCHES = "patchesStrategicMerge"


def doubt_about_merge(texts: Sides[str], merged: TwoWays) -> str | None:
    """Return why Git's conflict has to stay; None if the file proves the result."""
    if merged.lost_moves:
        return "one branch seems to have moved what the other changed"
    if rests_on_guess(texts, merged):
        return "one branch seems to have renamed or replaced what the other changed"
    bases = possible_bases(texts.original) if has_conflict_markers(texts.original) else texts[:1]
    if any(both_removed_something(texts._replace(original=base)) for base in bases):
        return "both branches removed the same thing, but one may have moved it to another file"
    if any(d.rule is Rule.RESPELLED for d in merged.decisions) and _moves_new_patch(texts, merged):
        return "a new patch file may mean something else under `patches`"
    return None


def rests_on_guess(texts: Sides[str], merged: TwoWays) -> bool:
    """A wrong guess misplaces no value if one branch changed only comments or layout."""
    if not any(place.matched_by for d in merged.decisions for place in (d, *d.places)):
        return False
    return not any(has_same_documents(texts.original, branch) for branch in texts[1:])


def both_removed_something(texts: Sides[str]) -> bool:
    """Return whether neither branch has a value of the base, unless both only edited it.

    >>> both_removed_something(Sides("{a: 1, b: 1}", "{a: 2}", "{a: 1}"))
    True
    >>> both_removed_something(Sides("{a: 1, b: 1}", "{a: 2, b: 1}", "{a: 2}"))
    False
    """
    if not _both_lack_one(texts.map(plain_lines)):  # spares the parser
        return False
    parts = texts.map(lambda text: Stream(text).parts)
    if not _both_lack_one(parts.map(lambda side: [part.text for part in side])):
        return False  # equal values in different documents are not the same thing
    unchanged = set.intersection(*({part.text for part in side} for side in parts))
    try:
        base, theirs, ours = (_count_settings(side, unchanged) for side in parts)
    except DocumentError:  # a template
        base, theirs, ours = (Counter(_settings_in_lines(text)) for text in texts)
    edited = _count_keys(theirs - base) & _count_keys(ours - base)
    removed = _count_keys((base - theirs) & (base - ours))
    return bool(removed - edited)


def _both_lack_one(texts: Sides[list[str]]) -> bool:
    """Return whether neither branch has one of the base's lines or documents unchanged."""
    base, theirs, ours = map(Counter, texts)
    return bool((base - theirs) & (base - ours))


def _count_settings(parts: Iterable[Part], unchanged: set[str]) -> Counter[_Setting]:
    changed = (part for part in parts if part.text not in unchanged and not part.is_empty)
    return Counter(setting for part in changed for setting in _settings(part.document.data, ""))


def _count_keys(settings: Counter[_Setting]) -> Counter[str]:
    return Counter(key for key, _ in settings.elements())


def _settings(value: Value, key: str) -> Iterator[_Setting]:
    """Yield the scalars with only their last key, so that a move within the file is no removal."""
    if isinstance(value, dict):
        for name, inner in value.items():
            if name not in FETCH_ANNOTATIONS:  # kpt's marks are nobody's decision
                yield from _settings(inner, key_text(name))
    elif isinstance(value, list):
        for item in value:
            is_scalar = not isinstance(item, dict | list)
            yield from _settings_in_lines(key_text(item)) if is_scalar else _settings(item, key)
    elif isinstance(value, str) and "\n" in value.strip():  # such as a config file
        yield from _settings_in_lines(value)
    else:
        yield _setting(key, key_text(value))


def _settings_in_lines(text: str) -> Iterator[_Setting]:
    for line in plain_lines(text):
        content = line.partition(" #")[0].strip().removeprefix("- ").removesuffix(",")
        has_value = any(map(str.isalnum, content)) and not content.endswith(":")
        if has_value and not content.startswith("#"):
            yield _setting(_ASSIGNMENT.split(content)[0], content)


def _setting(key: str, value: str) -> _Setting:
    """An item with a different name is a different item, not an edit."""
    return f"name {value}" if key == "name" else key, value


def _moves_new_patch(texts: Sides[str], merged: TwoWays) -> bool:
    """Only its file shows whether it can leave the old list; see `assemble/bound_patches.py`."""
    base, theirs, ours = texts.map(_old_patch_files)
    return bool((theirs | ours) - base - _old_patch_files(merged.local))


def _old_patch_files(kustomization: str) -> set[str]:
    documents = split_manifests("kustomization.yaml", kustomization)
    entries = (entry for d in documents for entry in field_values(d.data, f"{_OLD_PATCHES}.*"))
    patches = filter(None, map(patch_source, entries))
    return {patch.normalized.text for patch in patches if not patch.is_inline}
