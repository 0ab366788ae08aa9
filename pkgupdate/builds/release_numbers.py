"""Take the version of an image from the release, where upstream's files do not give one.

Upstream goes from v1.0.0 to v1.0.1, and the team runs `shop:1.0.0`:

    both releases have                                      the pin is held
    `shop`, or `shop:latest`                                yes
    `shop:0.0.0`, in a chart whose `version` stays too      yes; its archives get the number
    `shop:1.0.0`, or any other tag                          no

A pin such as `shop:8e60e9b` counts in the same way, if that is the commit of v1.0.0.
"""

import re
from contextlib import suppress
from typing import Final, NamedTuple

from pkgupdate.builds.usage import Reader
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.package.model.sources import path_in
from pkgupdate.references.image_ref import ImageRef
from pkgupdate.upstream.refs import SHORT_ID_LENGTH
from pkgupdate.verdict.versions import VersionStep, version_of

_MOVING_TAGS: Final = ("", ":latest")


class ReleaseNumbers(NamedTuple):
    """The numbers of two releases, without a `v`.

    is_stamped: upstream writes them only into the archives of a chart.
    old_commit, new_commit: those of the releases, which many projects use as an image's tag.
    """

    old: str
    new: str
    is_stamped: bool = False
    old_commit: str = ""
    new_commit: str = ""

    @staticmethod
    def of(step: VersionStep | None) -> ReleaseNumbers | None:
        """Return None unless a step leads from one release to a different one."""
        old, new = (version_of(step.old), version_of(step.new)) if step else (None, None)
        if old is None or new is None or old.number == new.number:
            return None
        return ReleaseNumbers(old.number, new.number)

    def is_old(self, text: str) -> bool:
        """Return whether a tag or a field has the old number, or the old commit."""
        return text.removeprefix("v") == self.old or bool(self._old_commit_in(text))

    def _old_commit_in(self, text: str) -> str:
        """Return the id at the end of a tag such as `sha-8e60e9b`, if it is the old commit's."""
        digits = text.removeprefix(":").rpartition("-")[2]
        is_old = len(digits) >= SHORT_ID_LENGTH and self.old_commit.startswith(digits)
        return digits if is_old and not self.new_commit.startswith(digits) else ""

    def is_pinned_in(self, text: str) -> bool:
        """Return False if no value of a text ends with the old number or commit."""
        if self.old_commit and self.old_commit[:SHORT_ID_LENGTH] in text:
            return True
        number = re.escape(self.old)  # a literal start makes the search fast
        return bool(re.search(rf"{number}(?<![\d.]{number})(?![\w.-])", text))

    def new_like(self, text: str) -> str:
        """Return the new number in the spelling of the old one."""
        if digits := self._old_commit_in(text):
            return text.removesuffix(digits) + self.new_commit[: len(digits)]
        return text.removesuffix(self.old) + self.new

    def applies(self, original: ImageRef, upstream: ImageRef) -> bool:
        """Return whether upstream's two versions of an image leave its tag to the release."""
        if original.digest or upstream.digest:
            return False
        if original.tag in _MOVING_TAGS and upstream.tag in _MOVING_TAGS:
            return True
        is_placeholder = not self.is_old(original.tag.removeprefix(":"))
        return self.is_stamped and original.tag == upstream.tag and is_placeholder

    def images_for(self, pin: ImageRef, upstream: ImageRef) -> tuple[ImageRef, ImageRef]:
        """Return upstream's image with the two numbers, as a pin spells them."""
        return upstream._replace(tag=pin.tag), upstream._replace(tag=self.new_like(pin.tag))


def locked_numbers(before: Reader, after: Reader, directory: str) -> ReleaseNumbers | None:
    """Read the numbers from a package's locks, which show them on every route, also in a merge."""
    path, locks = path_in(directory, KPTFILE), []
    for read in (before, after):
        with suppress(PkgUpdateError):  # the merge reports a broken Kptfile
            if (file := read(path)) and (lock := read_kptfile(file.content, path).lock):
                locks.append(lock)
    if len(locks) < 2:
        return None
    old, new = locks
    numbers = ReleaseNumbers.of(VersionStep(directory, old.ref, new.ref))
    return numbers and numbers._replace(old_commit=old.commit, new_commit=new.commit)
