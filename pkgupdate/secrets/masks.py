"""What the outputs about one package must not show. `planning/private/hiding.py` determines it."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from pkgupdate.secrets.documents import Mask
    from pkgupdate.secrets.listed_texts import ListedTexts


@dataclass(frozen=True)
class Masks:
    """The private values of a package. It is false if there are none.

    texts: the values, and those parts of them that a message may show alone.
    secrets: those of the values that no format shows.
    files: those that have private values. public_names: see `ListedTexts`.
    secret_files: those of the files of which no format shows a line.
    own_words: the team's words on upstream's side of the merge; only `report/posted.py` hides them.
    """

    texts: frozenset[str] = field(default=frozenset(), repr=False)
    secrets: frozenset[str] = field(default=frozenset(), repr=False)
    files: frozenset[str] = frozenset()
    public_names: frozenset[str] = frozenset()
    secret_files: frozenset[str] = frozenset()
    own_words: frozenset[str] = field(default=frozenset(), repr=False)

    def __bool__(self) -> bool:
        """Return whether anything is private."""
        return bool(self.texts or self.files)

    @cached_property
    def matcher(self) -> ListedTexts:
        """Finds and hides the texts."""
        from pkgupdate.secrets.listed_texts import ListedTexts

        return ListedTexts(self.texts, self.public_names)

    @cached_property
    def of_secrets(self) -> Masks:
        """The masks for a format that programs read, which keeps a private host or name."""
        return replace(self, texts=self.secrets, files=frozenset())

    def hide(self, message: str) -> str:
        """Return a message without these texts."""
        return self.matcher.hide(message)

    def mask_file(self, text: str, labels: Mask) -> str:
        """Label these texts in a file, and all that is secret by its name or form."""
        if self.texts:
            text = self.matcher.hide_in_lines(text, labels.label)
        return labels.mask_text(text)


NO_MASKS: Final = Masks()


def combine_masks(parts: Iterable[Masks]) -> Masks:
    """Return the masks of several updates of one package."""
    combined = NO_MASKS
    for masks in parts:
        combined = Masks(
            combined.texts | masks.texts,
            combined.secrets | masks.secrets,
            combined.files | masks.files,
            combined.public_names | masks.public_names,
            combined.secret_files | masks.secret_files,
            combined.own_words | masks.own_words,
        )
    return combined
