"""Find the secrets that a render copies into ordinary fields, where no name or form reveals them.

A password is secret even if Git has it, because a report has more readers than the repository:

    the values or a Secret have    a template writes            a report hides
    password: Blue-Kettle-47       LOGIN=app/Blue-Kettle-47     Blue-Kettle-47
    password: Blue-Kettle-47       the base64 of that line      that base64
    password: Blue-Kettle-47       LOGIN=BLUE-KETTLE-47         BLUE-KETTLE-47
    password: 83749261             PIN=8.3749261e+07            8.3749261e+07
    password: hunter2              LOGIN=hunter2                hunter2
    password: postgres             image: postgres:17           nothing: it is an ordinary word
    password: password             `password:` in config text   nothing: it is a key
    password: mysql                mysql -pBlue-Kettle-47       only the other password
    host: db (in a Secret)         HOST=db                      nothing: it is too common
"""

from base64 import b64encode
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from decimal import Decimal
from typing import Final
from urllib.parse import quote_plus

from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.package.tree import FileState
from pkgupdate.secrets.credentials import is_credential
from pkgupdate.secrets.documents import HIDDEN, Mask, secret_spans
from pkgupdate.secrets.listed_texts import MIN_LENGTH, ListedTexts, texts_in
from pkgupdate.secrets.masks import Masks
from pkgupdate.sources.fragments import Fragment, find_credential_fragments
from pkgupdate.sources.helm import secret_values
from pkgupdate.sources.helm_chart import leaf_values, load_values
from pkgupdate.sources.known_text import BASE64, KnownText
from pkgupdate.sources.scalars import decode_base64_text, split_into_documents, walk_scalars
from pkgupdate.sources.secret_copies import plain_and_base64_forms
from pkgupdate.util.regex import regex

_NAMING_FIELDS: Final = ("apiVersion", "kind", "name", "namespace", "image")
_CONFIG_KEY: Final = regex(r"""(?m)^[ \t-]*["']?([A-Z]?[a-z]+|[A-Z]+)["']?[ \t]*(?::(?!\S)|=)""")
"""Only a plain word counts, since config text may also have tokens as its keys."""
_HEADING: Final = regex(r"[\w.-]+:|\[[\w.-]+\]")
"""A line of config text without a value: the key of a map, or the name of a section."""
_KEYWORD: Final = regex(r"[A-Za-z_-]+")
_WORD_START: Final = regex(r"\b[a-z]")
_LARGE_NUMBER: Final = regex(r"[1-9][0-9]{6,99}")


def masks_of_render(
    values: Iterable[bytes], renders: Iterable[Mapping[str, FileState]], known: Iterable[str] = ()
) -> Masks:
    """Return the masks for the secrets that the renders have outside the places that reports hide.

    values: the content of each values file, including the chart's own.
    renders: the files of each render, as `split_render` returns them.
    known: further secrets, such as those of an earlier render.
    """
    files = {(path, state) for render in renders for path, state in render.items()}
    secrets = {secret for content in values for secret in _secrets_in_values(content)}
    secrets.update(known)
    for path, state in files:
        for fragment in find_credential_fragments(path, state):
            secrets |= _secrets_in_fragment(fragment)
    secrets = {secret for secret in secrets if len(secret) >= MIN_LENGTH}
    if not secrets:
        return Masks()
    documents = [part for _, state in files for part in split_into_documents(state)]
    copies = _visible_copies(secrets, documents)
    if ordinary := _used_as_names(copies, documents) | _keywords_among(copies, documents):
        copies = _visible_copies(secrets - ordinary, documents) - ordinary
    return Masks(frozenset(copies), secrets=frozenset(copies))


def _secrets_in_values(content: bytes) -> Iterator[str]:
    given = {keys: ("", value) for keys, value in leaf_values(load_values(content))}
    return secret_values(given)


def _secrets_in_fragment(fragment: Fragment) -> set[str]:
    """A Secret also holds hosts and user names, so only a password may be short or a word."""
    is_config_text = "\n" in fragment.value.strip()
    value = fragment.text if is_config_text else fragment.value.strip()
    if is_config_text and _HEADING.fullmatch(value):
        return set()
    names = [step for step in fragment.steps if step != "value"]
    is_password = bool(names) and not is_config_text and is_credential(names[-1], value)
    # Reports also hide the unknown fields of a Secret, but only its maps have data.
    if len(fragment.steps) == 1 and not is_password and not is_config_text:
        return set()
    is_whole = not (is_config_text or fragment.is_comment)
    secrets = plain_and_base64_forms(value, is_whole=is_whole)
    if is_password:
        is_encoded = fragment.steps[0] == "data"
        decoded = decode_base64_text(value).strip() if is_encoded else ""
        secrets.add(decoded or value)
    return secrets


def _visible_copies(secrets: Set[str], documents: Iterable[Part]) -> set[str]:
    """Return the forms of the secrets that are left after a report has redacted the documents."""
    spellings = {spelling for secret in secrets for spelling in _spellings_of(secret)}
    forms = {form for spelling in spellings for form in _forms_of(spelling)}
    matcher = ListedTexts(spellings)
    copies = set[str]()
    for text in {document.text for document in documents}:
        if not (texts_in(text, forms) or _encodings_in(text, matcher)):
            continue  # redacting is slow
        shown = Mask().mask_text(text)
        copies.update(texts_in(shown, forms), _encodings_in(shown, matcher))
    return copies


def _spellings_of(secret: str) -> set[str]:
    """Return a value as Helm prints it, also after `upper`, `lower` or `title`."""
    if _LARGE_NUMBER.fullmatch(secret):
        return {secret, _as_go_float(secret)}
    title = _WORD_START.sub(lambda letter: letter[0].upper(), secret)
    return {secret, secret.upper(), secret.lower(), title}


def _as_go_float(digits: str) -> str:
    """Helm reads each number of a values file as a float.

    >>> _as_go_float("83749261"), _as_go_float("1000000")
    ('8.3749261e+07', '1e+06')
    """
    shortest = Decimal(repr(float(digits))).normalize()
    mantissa, _, exponent = f"{shortest:e}".partition("e")
    return f"{mantissa}e{int(exponent):+03}"


def _forms_of(secret: str) -> set[str]:
    """Return what a template makes of a value with `b64enc` or `urlquery`."""
    content = secret.encode(errors="replace")
    return {secret, b64encode(content).decode(), quote_plus(content)}


def _encodings_in(text: str, secrets: ListedTexts) -> list[str]:
    """Return the base64 that has a secret among other text, such as that of `user:password`."""
    encoded = filter(decode_base64_text, set(BASE64.findall(text)))
    return [word for word in encoded if secrets.are_in(KnownText([word]).base64_contents)]


def _used_as_names(texts: Set[str], documents: Iterable[Part]) -> set[str]:
    """Return the texts that are part of a key, a name or an image, which a report has to show."""
    if not texts:
        return set()
    names = set[str]()
    for document in documents:
        if any(text in document.text for text in texts):
            names.update(_names_in(document))
    all_names = "\n".join(names)
    return {text for text in texts if ListedTexts([text]).are_in(all_names)}


def _keywords_among(texts: Set[str], documents: Sequence[Part]) -> set[str]:
    """Return the words by which a report recognizes other secrets. Hiding one would show those."""
    keywords = set()
    for word in filter(_KEYWORD.fullmatch, texts):
        if any(_reveals_others(word, d.text) for d in documents if word in d.text):
            keywords.add(word)
    return keywords


def _reveals_others(word: str, text: str) -> bool:
    matcher = ListedTexts([word])
    without_word = matcher.hide_in_lines(text, lambda _: HIDDEN)
    remaining = secret_spans(without_word)
    if remaining is None:  # all of it is still hidden
        return False
    parts = {text[start:end] for start, end in secret_spans(text) or ()}
    uncovered = parts - {without_word[start:end] for start, end in remaining}
    return any(word not in part and part not in word for part in uncovered)


def _names_in(document: Part) -> Iterator[str]:
    with suppress(DocumentError):
        for steps, scalar in walk_scalars(document.document.root):
            yield from steps
            if steps and steps[-1] in _NAMING_FIELDS:
                yield scalar.text
            elif "\n" in scalar.text:
                yield from _CONFIG_KEY.findall(scalar.text)
