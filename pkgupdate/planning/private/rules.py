"""Find the private values of `customize` rules, which a Kptfile records in plain text.

    a rule's value                                                     is
    is in HEAD, or upstream has it before any rule                     public
    is in an ignored or encrypted file, which may be the policy file   private
    is only in a policy that you have not committed yet                public: that is meant for Git

A rule copies its value as it is, so a search finds what depends on it.
"""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Final

from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import CUSTOMIZED, read_kptfile
from pkgupdate.package.tree import FileState, Tree
from pkgupdate.settings.customization import REGISTRY_PLACEHOLDER, parse_record
from pkgupdate.sources.fragments import find_credential_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import PrivateText, random_words
from pkgupdate.util.lines import plain_lines

_METADATA: Final = ("labels", "annotations")


def texts_of_rule(section: str, key: str, value: str) -> list[str]:
    """Return the parts of a rule that do not come from upstream.

    >>> texts_of_rule("registries", "*", "mirror.example.com/{registry}")
    ['mirror.example.com']
    """
    if section == "digests":
        return []
    if section in _METADATA:
        texts = [key, *map(str.strip, plain_lines(value))]
    else:
        texts = [part.strip("/.-") for part in value.split(REGISTRY_PLACEHOLDER)]
    return list(filter(None, texts))


def recorded_values(files: Tree) -> dict[str, str]:
    """Map each text of the rules that a package's Kptfiles record to its section."""
    values: dict[str, str] = {}
    for name in filter(is_kptfile, files.entries):
        for section, rules in _recorded_sections(name, files.read(name)).items():
            for key, value in rules.items():
                values |= dict.fromkeys(texts_of_rule(section, key, value), section)
    return values


def _recorded_sections(name: str, content: bytes) -> Mapping[str, Mapping[str, str]]:
    if CUSTOMIZED.encode() in content:  # spares the parse
        with suppress(PkgUpdateError):  # no rule of a broken Kptfile is applied
            record = read_kptfile(content, name).tracking.get(CUSTOMIZED, "")
            return parse_record(record, name).applied.sections
    return {}


def values_from_files(
    values: Mapping[str, str], files: Mapping[str, FileState]
) -> Iterator[PrivateText]:
    """Yield those of the `recorded_values` that these private files have."""
    texts = {name: KnownText.of_files([state]) for name, state in files.items()}
    for value, section in values.items():
        if sources := {name: files[name] for name in files if value in texts[name]}:
            is_secret = section in _METADATA and _looks_secret(value, sources)
            yield PrivateText(value, tuple(sources), is_secret)


def _looks_secret(value: str, files: Mapping[str, FileState]) -> bool:
    for name, state in files.items():
        if any(fragment.text == value for fragment in find_credential_fragments(name, state)):
            return True
    return bool(random_words(value))
