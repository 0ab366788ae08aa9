"""Heuristic: find a flag, variable, field or kind that a breaking change names and a copy uses.

The copy starts its container with `--mode=disk`, before and after the update:

    >>> def used(item):
    ...     uses = find_uses(names_in(item), [("web.yaml", b"kind: Pod\\nargs: [--mode=disk]")])
    ...     use = concerned_use(item, uses, uses)
    ...     print(use and f"{use.name}={use.value} in {use.file}")
    >>> used("The flag `--mode` was removed.")
    --mode=disk in web.yaml

These items do not concern it: they are about another value, a default, and another flag.

    >>> used("`--mode=tape` no longer works.")
    None
    >>> used("The default of `--mode` is now tape.")
    None
    >>> used("`--kind` was removed in favor of `--mode`.")
    None
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any, Final, NamedTuple

from pkgupdate.document.encoding import decode
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.document.stream import Part, Stream
from pkgupdate.errors import PkgUpdateError
from pkgupdate.releases.notes_step import without_links
from pkgupdate.secrets.documents import hide_secrets, secret_locations
from pkgupdate.secrets.printable import redact
from pkgupdate.util.regex import regex

_FLAG = regex(r"(?<![\w-])--[a-zA-Z][\w.-]*\w")
_QUOTED = regex(r"`\.?([A-Za-z][\w./-]*\w)(?:[=:][^`]{0,80})?`")
_UNQUOTED = regex(r"(?<![\w./-])(?:[A-Za-z][A-Za-z0-9]*(?:_[A-Za-z0-9]+)+|[a-z]+[A-Z]\w+)\b")
_DISTINCTIVE = regex(r"[_./-]|[a-z][A-Z]")
"""`name` or `enabled` alone could be any field."""
_CRD = regex(r"(?m)^kind: *[\"']?CustomResourceDefinition")
_IN_EVERY_COPY: Final = frozenset(("apiVersion", "metadata.name", "metadata.namespace"))
_FLAG_WITH_VALUE = regex(rf"({_FLAG.pattern})(?:=(\S*))?")
_GIVEN_VALUE = regex(r"""(?:=["']?([a-z\d][\w./:-]*(?<![.:]))|: ["']?([a-z\d][\w./:-]*)["']?`)""")
"""What follows a name in `--mode=tape` or `mode: tape`. `<mode>` and `MODE` are placeholders."""
_BEFORE_DEFAULT = regex(r"(?i)\bdefault (?:value )?(?:of|for) (?:[a-z]+ ){0,4}`?$")
_AFTER_DEFAULT = regex(r"`? (?:now defaults|defaults now|will default) to\b")
_BEFORE_REPLACEMENT = regex(r"(?i)\b(?:in favou?r of|(?:replaced|superseded) by) (?:the )?`?$")
_SETTING_LINE = regex(
    r"""(?m)^[ \t]*+["']?([A-Za-z][\w.-]*+)["']?[ \t]*+[:=][ \t]*+["']?([^\s"',]*)"""
)
_SHORT_VALUE = regex(r"[\w./:-]{1,30}")


class Use(NamedTuple):
    """A name in a file. value: empty if it has no scalar one. may_show: short, and no secret."""

    name: str
    file: str
    value: str = ""
    may_show: bool = False


Uses = Mapping[str, Sequence[Use]]


def names_in(text: str) -> list[str]:
    """List the words of a text that look like identifiers, flags first."""
    plain = without_links(text)
    words = [*_FLAG.findall(plain), *_QUOTED.findall(plain), *_UNQUOTED.findall(plain)]
    names = (word for word in words if _DISTINCTIVE.search(word) and word not in _IN_EVERY_COPY)
    return list(dict.fromkeys(names))


def find_uses(names: Collection[str], files: Iterable[tuple[str, bytes]]) -> Uses:
    """Return the uses of each name, in the order of the files. Comments and CRDs have none."""
    uses: dict[str, list[Use]] = defaultdict(list)
    for path, content in files:
        text = decode(content) or ""
        mentioned = {name for name in names if _last_key(name) in text}
        if not mentioned:  # spares the parse
            continue
        with suppress(PkgUpdateError):
            for part in Stream(text).parts:
                wanted = {name for name in mentioned if _last_key(name) in part.text}
                if wanted and not _CRD.search(part.text):
                    for use in _uses_in_part(part, wanted, path):
                        uses[use.name].append(use)
    return dict(uses)


def concerned_use(text: str, before: Uses, after: Uses) -> Use | None:
    """Return the first use that an item is about, given the uses before and after the merge.

    The update itself has dealt with a name that it removes, and one that it adds is usually the
    replacement that the item recommends.
    """
    plain = without_links(text)
    names = names_in(text)
    for name in names:
        if name not in before or name not in after:
            continue
        mentions = list(re.finditer(rf"(?<![\w-]){re.escape(name)}(?![\w-])", plain))
        if mentions and all(map(_is_replacement, mentions)):
            continue
        # Point at a file that the reader already has, not at one that the update adds.
        old_files = {use.file for use in before[name]}
        uses = sorted(after[name], key=lambda use: use.file not in old_files)
        if mentions and _is_about_default(mentions[0]):
            # A new default does not reach a copy that sets the value and keeps it.
            kept = {use.value for use in before[name]}
            uses = [use for use in uses if use.value not in kept]
            if not uses and name == names[0]:
                return None  # that was the item's subject; further names are steps of the remedy
        given = _given_values(mentions)
        for use in uses:
            has_other_value = given and use.value and use.value.lower() not in given
            if not has_other_value:
                return use
    return None


def is_changed(name: str, before: Uses, after: Uses) -> bool:
    """Return whether the update gives a name of the copy a different value."""
    old, new = ({use.value for use in uses.get(name, ())} for uses in (before, after))
    return bool(old and new - old)


def _is_replacement(mention: re.Match[str]) -> bool:
    return bool(_BEFORE_REPLACEMENT.search(mention.string[: mention.start()]))


def _is_about_default(mention: re.Match[str]) -> bool:
    text = mention.string
    is_introduced = _BEFORE_DEFAULT.search(text[: mention.start()])
    return bool(is_introduced or _AFTER_DEFAULT.match(text[mention.end() :]))


def _given_values(mentions: Sequence[re.Match[str]]) -> set[str]:
    """Return the values that an item is limited to; none if it also has the bare name."""
    values = [_GIVEN_VALUE.match(mention.string[mention.end() :]) for mention in mentions]
    if not all(values):
        return set()
    return {(value[1] or value[2]).lower() for value in values if value}


def _uses_in_part(part: Part, names: Collection[str], file: str) -> Iterator[Use]:
    """Templates and config files are read by line. Any value there may be secret, so none shows."""
    try:
        data = kubernetes_data(part.document.data)
    except PkgUpdateError:
        texts = [part.text]
    else:
        yield from _uses_in(data, names, file)
        texts = _config_files(data)
    settings = (setting for text in texts for setting in _SETTING_LINE.findall(text))
    yield from (Use(name, file, value) for name, value in settings if name in names)


def _uses_in(data: Any, names: Collection[str], file: str) -> Iterator[Use]:
    settings = dict.fromkeys(setting for setting in _settings(data) if setting[0] in names)
    if not settings:
        return
    public = set(_settings(hide_secrets(data, (), secret_locations([data]))))
    is_resource = isinstance(data, dict) and "kind" in data
    for name, value in settings:
        assignment = f"{name}={value}"
        is_public = (name, value) in public and redact(assignment) == assignment
        # A chart may put any of its values into a Secret.
        is_harmless = is_public if is_resource else value in ("true", "false")
        yield Use(name, file, value, is_harmless and bool(_SHORT_VALUE.fullmatch(value)))


def _config_files(data: Any) -> list[str]:
    match data:
        case {"kind": "ConfigMap", "data": dict(files)}:
            return list(map(str, files.values()))
    return []


def _last_key(name: str) -> str:
    return name.rpartition(".")[2]


def _settings(data: Any, keys: tuple[str, ...] = ()) -> Iterator[tuple[str, str]]:
    """Yield every end of each field's path, and the flags, variables and kind, with values."""
    if isinstance(data, dict):
        if keys[-1:] == ("env",) and isinstance(data.get("name"), str):
            yield data["name"], _scalar_text(data.get("value"))
        for key, value in data.items():
            path = (*keys, str(key))
            yield from ((".".join(path[start:]), _scalar_text(value)) for start in range(len(path)))
            yield from _settings(value, path)
    elif isinstance(data, list):
        for item, following in zip(data, [*data[1:], None], strict=False):
            value = _scalar_text(following)
            is_bare_flag = isinstance(item, str) and _FLAG.fullmatch(item)
            if is_bare_flag and not value.startswith("-"):  # as in `[--mode, disk]`
                yield item, value
            else:
                yield from _settings(item, keys)
    elif isinstance(data, str):
        yield from ((flag, value.strip("\"'")) for flag, value in _FLAG_WITH_VALUE.findall(data))
        if keys == ("kind",):
            yield data, ""


def _scalar_text(value: object) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    return str(value) if isinstance(value, str | int | float) else ""
