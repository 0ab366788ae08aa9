"""Find the container images in displayed text, so that shortening can keep their tags."""

from collections.abc import Iterator, Sequence
from typing import Final

from pkgupdate.references.image_ref import parse_image
from pkgupdate.util.regex import regex

_WORD = regex(r"[\w.:/@-]+")
_DIGEST = regex(r"(?<=sha\d{3}:)[0-9a-f]{32,}")
_AFTER_IMAGE_KEY = regex(r"(?i)image[\"']?[:=] ?[\"']?\Z")
_LONGEST_KEY: Final = len('image": "')
_LONGEST_REFERENCE: Final = 600
"""A name has at most 255 characters, and a tag or the hexadecimal part of a digest 128."""
_DIGEST_DIGITS: Final = 12
"""As many as `docker images` shows."""


def image_spans(text: str) -> Iterator[tuple[int, int]]:
    """Yield the position of each image that has a tag or a digest.

    `redis:7` looks like a host and a port, so it counts only alone or after `image:`.
    """
    if ":" not in text:
        return
    for word in _WORD.finditer(text):
        if ":" not in word[0] or len(word[0]) > _LONGEST_REFERENCE:
            continue
        image = parse_image(word[0])
        if image is None or not any(image.version):
            continue
        before = text[max(word.start() - _LONGEST_KEY, 0) : word.start()]
        if "/" in image.name or image.digest or word[0] == text or _AFTER_IMAGE_KEY.search(before):
            yield word.span()


def split_at_changed_images(texts: Sequence[str]) -> list[list[str]]:
    """Split each text into [text, image, text, …], at the images that not all texts have.

    All images of a single text count as changed.
    """
    spans = [list(image_spans(text)) for text in texts]
    images = [{text[a:b] for a, b in its} for text, its in zip(texts, spans, strict=True)]
    unchanged = set.intersection(*images) if len(texts) > 1 else set()
    split = []
    for text, its_spans in zip(texts, spans, strict=True):
        pieces, position = [], 0
        for start, end in its_spans:
            if text[start:end] not in unchanged:
                pieces += [text[position:start], text[start:end]]
                position = end
        split.append([*pieces, text[position:]])
    return split


def abbreviate_digests(texts: Sequence[str]) -> list[str]:
    """Cut each digest to its first digits, unless two different ones would then look the same."""
    digests = {digest for text in texts for digest in _DIGEST.findall(text)}
    if len({digest[:_DIGEST_DIGITS] for digest in digests}) < len(digests):
        return list(texts)
    return [_DIGEST.sub(lambda digest: f"{digest[0][:_DIGEST_DIGITS]}…", text) for text in texts]


def versions_of_one_image(texts: Sequence[str]) -> list[str]:
    """Return each text's tag and digest if all are versions of the same image, or else nothing."""
    images = [image for image in map(parse_image, texts) if image and any(image.version)]
    if len(images) < len(texts) or len({image.name for image in images}) != 1:
        return []
    return abbreviate_digests(["".join(image.version)[1:] for image in images])
