"""Keep the random values and timestamps of a chart out of the comparison of its two versions.

before    after     the comparison has
random    random    the earlier text on both sides
fixed     random    a change, with the new text masked
absent    random    a new value, which is masked too
"""

from typing import Final, NamedTuple

from pkgupdate.document.document import Document
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.sources.random_spans import WORD
from pkgupdate.sources.random_values import keep_generated_values
from pkgupdate.sources.scalars import (
    replace_scalars,
    scalar_source,
    split_into_documents,
    walk_scalars,
    with_document_texts,
)
from pkgupdate.sources.source import Files
from pkgupdate.util.regex import regex

_MASKED_WORD: Final = regex(r"""[^\s"']{4,}""")


class TwoRenders(NamedTuple):
    """The same version, rendered twice. What differs is random."""

    first: Files
    second: Files


def without_random_changes(old: TwoRenders, new: TwoRenders) -> tuple[Files, set[str]]:
    """Return the new render with the earlier random values, and the random words that remain."""
    stable = _with_earlier_values(old, new)
    other = _with_earlier_values(old, TwoRenders(new.second, new.first))
    return stable, _words(stable) - _words(other)


def _with_earlier_values(old: TwoRenders, new: TwoRenders) -> Files:
    # A value that was fixed gets the same earlier text from both earlier renders.
    kept, kept_again = (keep_generated_values(*new, base, base).files for base in old)
    files = dict(kept)
    for path, rendered in new.first.items():
        if kept[path] == rendered:
            continue
        texts = []
        versions = map(split_into_documents, (rendered, kept[path], kept_again[path]))
        for fresh, part, again in zip(*versions, strict=True):
            if part.text == fresh.text:
                texts.append(part.text)
            else:
                texts.append(_without_fixed_values(part.document, again.document, fresh.document))
        files[path] = with_document_texts(kept[path], texts)
    return files


def _without_fixed_values(kept: Document, kept_again: Document, fresh: Document) -> str:
    """Return the text of `kept`, with the fresh value wherever the earlier one was not random."""
    edits = {}
    scalars = (walk_scalars(document.root) for document in (kept, kept_again, fresh))
    for (_, earlier), (_, again), (_, rendered) in zip(*scalars, strict=False):
        was_fixed = earlier.text == again.text
        # Two renders often list the keys of a map in the same order by chance.
        has_other_words = sorted(WORD.findall(earlier.text)) != sorted(WORD.findall(rendered.text))
        if was_fixed and has_other_words:
            edits[earlier] = scalar_source(fresh, rendered)
    return replace_scalars(kept, edits)


def _words(files: Files) -> set[str]:
    texts = (decode_lenient(file.content) for file in files.values())
    return {word for text in texts for word in _MASKED_WORD.findall(text)}
