"""Parse and order version tags, and evaluate version constraints.

A tag consists of a *family* prefix, which identifies the package, and a version:

| tags                                                | family                   |
|-----------------------------------------------------|--------------------------|
| `v1.2.3`, `1.2.3`, `v1.2`, `v1`                     | empty                    |
| `web/v4`, `web/v0.10` (Porch)                       | `web/`                   |
| `web-v0.4.0`, `web-blueprint-v0.4.0` (release-please) | `web-`, `web-blueprint-` |
| `web@1.2.0` (changesets)                            | `web@`                   |
| `20260101`, `2026.1.0`, `2026-01-31`                | empty                    |

A date may have a revision, as in `2026-01-31-2`, which comes after the date alone.
Only versions of one family are compared, and dates only with dates. Order and constraints are those
of npm.
"""

import re
from collections.abc import Mapping, Sequence
from functools import cmp_to_key, lru_cache
from typing import Any, NamedTuple

from pkgupdate.errors import UpstreamError
from pkgupdate.profiles.prereleases import PRERELEASE_WORDS
from pkgupdate.util.regex import regex

LATEST = "latest"
_FIRST_YEAR = 1970

# Any suffix of a three-part version is a prerelease. After `v1` or `2026`, only known words are.
_VERSION = rf"""
    (?:(?P<date>\d{{4}}-\d\d-\d\d)(?:[-.](?P<revision>\d+))?
    |(?P<day>20\d{{6}}|20\d\d\.\d+\.\d+)-(?P<day_revision>\d+)
    |(?P<whole>\d+\.\d+\.\d+)(?:-(?P<any>[0-9A-Za-z.-]+))?
    |(?P<short>\d+(?:\.\d+)?))
    (?:[-.]?(?P<named>(?:{PRERELEASE_WORDS})[0-9A-Za-z.-]*))?
    (?:\+(?P<build>[0-9A-Za-z-][0-9A-Za-z.-]*))?
"""
# The version starts at the last `v` before a digit, or else at the first number that parses.
_FORMS = (
    regex(rf"(?P<family>(?:.*[/@_-])?)v{_VERSION}", re.VERBOSE),
    regex(rf"(?P<family>(?:.*?[/@_-])??){_VERSION}", re.VERBOSE),
)
_ENDS_IN_VERSION = regex(
    r"""(?:\A|[@_-])(?:[vqhw]?\d+|(?:v|\d+\.)\d+\.[\d.]+|jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?
    |aug(?:ust)?|sept?(?:ember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)[@_-]\Z""",
    re.VERBOSE | re.IGNORECASE,
)
_DAY_IN_FOLDERS = regex(r"(?:\A|/)\d+/\d+\Z")
_SUFFIX_WORD = regex(r"(?<![0-9a-z])(?!g?[0-9a-f]{7,}\b)[a-z]+")  # a commit id is no word
_CANDIDATE = regex(PRERELEASE_WORDS)
_COUNTER = regex(r"(?<![0-9A-Za-z])([A-Za-z]+)(\d+)(?![0-9A-Za-z])")


class Version(NamedTuple):
    """A tag that is a version.

    text: the normalized semantic version. numbers: the tag's one to three numeric parts.
    revision: the counter after a date.
    """

    tag: str
    family: str
    text: str
    numbers: tuple[int, ...]
    revision: int = 0

    @property
    def number(self) -> str:
        """The version as the tag spells it, without the family and the `v`."""
        return self.tag.removeprefix(self.family).removeprefix("v")

    @property
    def is_candidate(self) -> bool:
        """Whether the suffix has a word such as `rc`, and so announces a release."""
        return any(map(_CANDIDATE.fullmatch, self._suffix_words()))

    @property
    def variant(self) -> str:
        """The kind of any other suffix, such as `acme` for `v1.4.0-acme.1`; else empty."""
        return next((word for word in self._suffix_words() if not _CANDIDATE.fullmatch(word)), "")

    def _suffix_words(self) -> list[str]:
        suffix = self.tag.partition("+")[0].removeprefix(self.family).removeprefix("v")
        return _SUFFIX_WORD.findall(re.sub(r"\A[\d.]+", "", suffix.lower()))

    @property
    def is_prerelease(self) -> bool:
        """Whether the version has a prerelease suffix."""
        return "-" in self.text.partition("+")[0]

    @property
    def has_patch_number(self) -> bool:
        """Whether the tag has three numbers, unlike a moving tag such as `v1.4`."""
        return len(self.numbers) == 3

    @property
    def is_date(self) -> bool:
        """Whether the first number looks like a year."""
        return self.numbers[0] >= _FIRST_YEAR


class Constraint(NamedTuple):
    """A parsed constraint. locked: the package's version, if its suffix admits others."""

    range: Any
    prereleases: bool
    locked: Version | None = None
    text: str = ""

    def allows(self, version: Version) -> bool:
        """Return whether a version satisfies the constraint."""
        is_in_range = bool(self.range.test(version.text, include_prerelease=self.prereleases))
        if self.prereleases or not (self.locked and version.is_prerelease):
            return is_in_range
        is_same_kind = version.variant == self.locked.variant
        if not is_same_kind or (version.is_candidate and not self.locked.is_candidate):
            # To npm, `^1.4.0-acme.1` allows `1.4.0-rc.1`. Only another suffix asks for that.
            return is_in_range and self.locked.text not in self.text
        # Without the suffix too, since `2.0.0-acme.1` is below `2.0.0` and yet a major version.
        texts = (version.text, version.text.partition("-")[0])
        return is_in_range or all(self.range.test(text, include_prerelease=True) for text in texts)


@lru_cache(maxsize=1 << 15)
def parse_version(tag: str) -> Version | None:
    """Parse a tag as a version; None if its format is unknown."""
    match = next(filter(None, (form.fullmatch(tag) for form in _FORMS)), None)
    if match is None:
        return None
    family = match["family"]
    name = family.rpartition("/")[2]
    if name and not re.search("[A-Za-z]", name):  # `101-2` has no package name
        return None
    # Reject `v1_2_3`, `v1.2.3_1` and `jan-2024`, whose prefix is part of the version.
    if (match["short"] or "").isdigit() and _ENDS_IN_VERSION.search(name):
        return None
    if _DAY_IN_FOLDERS.search(tag):  # `2026/01/31` is not version 31
        return None
    found = match["date"] or match["day"] or match["whole"] or match["short"]
    numbers = tuple(int(number) for number in re.split("[.-]", found))
    text = ".".join(map(str, (*numbers, 0, 0)[:3]))
    if prerelease := match["any"] or match["named"]:
        text += "-" + ".".join(
            part.lstrip("0") or "0" if part.isdigit() else part
            for part in _split_prerelease_counters(prerelease).strip(".").split(".")
        )
    text += f"+{match['build']}" if match["build"] else ""
    return Version(tag, family, text, numbers, int(match["revision"] or match["day_revision"] or 0))


def compare_versions(one: Version, other: Version) -> int:
    """Return a negative number if `one` is lower, 0 if equal. Build metadata is ignored."""
    left, right = (((*v.numbers, 0, 0)[:3], v.revision) for v in (one, other))
    if left != right or not (one.is_prerelease or other.is_prerelease):
        return (left > right) - (left < right)
    import nodesemver  # slow to import, and needed only to order prereleases

    return int(nodesemver.compare(one.text, other.text, False))


def versions_with_tag_prefix(tags: Mapping[str, str], family: str) -> list[Version]:
    """Return a family's versions, lowest first. `tags` maps names to commits.

    Moving tags are excluded. They share a commit with a longer version, like `v1` with `v1.4`.
    """
    with_prefix = tuple(item for item in tags.items() if item[0].startswith(family))
    return list(_ordered_family(with_prefix, family))


@lru_cache(maxsize=256)
def _ordered_family(listing: tuple[tuple[str, str], ...], family: str) -> Sequence[Version]:
    """Each package asks several times, and a project may have thousands of tags."""
    tags = dict(listing)
    versions = filter(None, map(parse_version, sorted(tags)))
    found = [version for version in versions if version.family == family]
    exact = {(tags[v.tag], v.numbers[:size]) for v in found for size in range(1, len(v.numbers))}
    fixed = [version for version in found if (tags[version.tag], version.numbers) not in exact]
    return sorted(fixed, key=cmp_to_key(compare_versions))


def is_constraint(ref: str) -> bool:
    """Return whether `ref` is a version constraint rather than a ref name."""
    return (
        ref in (LATEST, "*")
        or ref[:1] in ("^", "~", ">", "<", "=", "!")
        or " " in ref  # `1.2 - 1.4`: refs cannot contain spaces
        or (bool(re.fullmatch(r"v?\d+(\.\d+)?\.[xX*](?:[,|].*)?", ref)))
    )


def parse_constraint(
    text: str, *, prereleases: bool = False, locked: Version | None = None
) -> Constraint:
    """Parse a constraint. Commas may separate comparisons, as in Cargo.

    prereleases: allow all prereleases, not only those of a version named in the constraint.
    locked: the package's version. A suffix such as `-acme.1` admits its own kind, and one such as
    `-rc.1` admits other candidates for `latest`.
    Raises UpstreamError `bad-constraint`.
    """
    import nodesemver

    if locked and not (locked.is_prerelease and (text == LATEST or not locked.is_candidate)):
        locked = None
    parts = ["*"] if text == LATEST else [part.strip() for part in text.split(",")]
    plain = _split_prerelease_counters(re.sub(r"\bv(?=\d)", "", " ".join(parts)))
    try:
        if not all(parts):
            raise ValueError
        return Constraint(nodesemver.make_range(plain, False), prereleases, locked, plain)
    except ValueError as error:
        raise UpstreamError(
            "bad-constraint",
            f"'{text}' is not a version constraint",
            hint="write latest, ^1.2, ~1.2, 1.2.x or comparisons such as >=1,<2",
        ) from error


def _split_prerelease_counters(text: str) -> str:
    """Write `rc10` as `rc.10`, which comes after `rc.9`."""
    return _COUNTER.sub(r"\1.\2", text)


def higher_version(one: str, other: str) -> str | None:
    """Return the higher of two versions; None if they are equal or cannot be compared."""
    first, second = parse_version(one), parse_version(other)
    if (
        not (first and second)
        or first.family != second.family
        or not compare_versions(first, second)
    ):
        return None
    return one if compare_versions(first, second) > 0 else other
