"""Find the written files that depend on a private input.

The work is repeated with stand-ins for the private fragments. That run never sees a secret, so
whatever it writes is public. A fragment may be staged if Git, upstream or that run has it:

    the update writes                  with a stand-in for `Blue@47`     result
    url: db://app:Blue%4047@db         url: db://app:Eqyb%4070@db        depends on the secret
    image: mirror/web:2                the same                          public
    anything new                       the run fails                     assumed to depend on it

Usually Git and upstream have every fragment of the result, and nothing is repeated.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from pkgupdate.document.merge_comment import MERGE_MARK
from pkgupdate.errors import PkgUpdateError
from pkgupdate.kptfile import BASE_FILE
from pkgupdate.package.tree import FileState
from pkgupdate.planning.private.filters import StoredForm
from pkgupdate.planning.private.inputs import PrivateInputs, Work, is_tracking_data
from pkgupdate.secrets.credentials import find_passwords
from pkgupdate.secrets.documents import HIDDEN
from pkgupdate.settings.policy_file import POLICY_FILES
from pkgupdate.sources.fragments import Fragment, find_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import PrivateText, random_words
from pkgupdate.sources.scalars import decode_base64_text

Dependencies = dict[str, list[PrivateText]]
"""The private fragments of each written file that has any."""


class Destination(NamedTuple):
    """A written file. stored: what Git gets of it, if a filter keeps values out."""

    state: FileState
    stored: StoredForm | None = None


class _Unexplained(NamedTuple):
    """is_certain: the work could be repeated, so these fragments do depend on a stand-in."""

    fragments: dict[str, list[Fragment]]
    is_certain: bool = True


def find_dependencies(
    inputs: PrivateInputs,
    work: Work,
    files: Mapping[str, Destination],
    secrets: Sequence[PrivateText] | None = None,
    *,
    only_to_hide: bool = False,
) -> Dependencies:
    """Follow the private inputs into files that the work writes.

    secrets: those that make a secret of what depends on them; by default, all of the inputs'.
    only_to_hide: Git gets none of these files. A fragment that contains a private text then counts
        as private without a repetition, since a report would hide that part of it anyway.
    """
    if not (files and inputs.texts):
        return {}
    if secrets is None:
        secrets = [text for text in inputs.texts if text.is_secret]
    unexplained = partial(_unexplained, inputs, work, only_to_hide=only_to_hide)
    of_any = of_secrets = unexplained(files, inputs.texts)
    if not secrets:
        of_secrets = _Unexplained({})
    elif of_any.fragments and len(secrets) < len(inputs.texts):
        of_secrets = unexplained({name: files[name] for name in of_any.fragments}, secrets)

    private = {fragment.text for in_file in of_any.fragments.values() for fragment in in_file}
    private.update(text.text for text in inputs.texts)
    dependencies: Dependencies = {}
    for name, fragments in of_any.fragments.items():
        for fragment in fragments:
            if fragment in of_secrets.fragments.get(name, ()):
                text = _traced(fragment, secrets, is_certain=of_secrets.is_certain)
            else:
                text = _traced(fragment, inputs.texts, is_certain=of_any.is_certain)
                # Any private value is a secret where it ends up in a Secret.
                text = text._replace(is_secret=fragment.is_credential)
            dependencies.setdefault(name, []).append(text._replace(field=_field(fragment, private)))
    for name, file in files.items():
        for fragment, value in _written_by_rules(inputs, name, file):
            text = value._replace(field=_field(fragment, private))
            dependencies.setdefault(name, []).append(text)
    return dependencies


def _written_by_rules(
    inputs: PrivateInputs, name: str, file: Destination
) -> Iterator[tuple[Fragment, PrivateText]]:
    """The repeated work has the real rules, so it cannot show what depends on their values."""
    values = [v for v in inputs.rule_values if file.stored is None or file.stored.has(v.text)]
    if not values:
        return
    for fragment in find_fragments(name, file.state, inputs.public.lines):
        in_fragment = KnownText([fragment.text])
        yield from ((fragment, value) for value in values if value.text in in_fragment)


def _unexplained(
    inputs: PrivateInputs,
    work: Work,
    files: Mapping[str, Destination],
    texts: Iterable[PrivateText],
    *,
    only_to_hide: bool,
) -> _Unexplained:
    """Return the fragments that cannot be had without these texts."""
    hidden = frozenset(text.text for text in texts)
    public = inputs.without(hidden)
    new = _lacking({n: _new_fragments(n, f, public.known) for n, f in files.items()}, public.known)
    undecided = {fragment.text for fragments in new.values() for fragment in fragments} - hidden
    if only_to_hide:
        undecided = {text for text in undecided if not _contains_any(text, hidden)}
    if not undecided:
        return _Unexplained(new)
    if work.repeat is None:
        return _Unexplained(new, is_certain=False)
    try:
        changes = work.repeat(public.local, public.snapshot)
    except PkgUpdateError:
        return _Unexplained(new, is_certain=False)
    # The stored base is that of the real download.
    written = KnownText.of_files(c.after for c in changes if c.after and c.path != BASE_FILE)
    # A file that the repeated work leaves alone has stand-ins too.
    unwritten = (files.keys() & public.local.entries.keys()) - {change.path for change in changes}
    kept = KnownText(public.local.read(name).decode(errors="replace") for name in unwritten)
    return _Unexplained(_lacking(new, written + kept + KnownText(_typed_later(work, hidden))))


def _contains_any(text: str, parts: Collection[str]) -> bool:
    in_text = KnownText([text])
    return any(part in text and part in in_text for part in parts)


def _typed_later(work: Work, hidden: Collection[str]) -> Iterator[str]:
    """No repetition has these edits. As in other uncommitted work, only passwords are private."""
    decoded = filter(None, map(decode_base64_text, hidden))
    secrets = {*hidden, *decoded}
    secrets.update(*map(find_passwords, secrets), *map(random_words, secrets))
    for name, written, edited in work.later_edits:
        if not (written and edited):
            continue
        by_update = KnownText.of_files([written])
        for fragment in find_fragments(name, edited, by_update.lines):
            is_copy = any(text in fragment.text for text in secrets)
            if not (is_copy or fragment.is_credential or fragment.text in by_update):
                yield fragment.text


def _new_fragments(name: str, file: Destination, known: KnownText) -> list[Fragment]:
    if name in POLICY_FILES:  # its only values are those of rules
        return []
    fragments = find_fragments(name, file.state, known.lines)
    if stored := file.stored:
        fragments = (fragment for fragment in fragments if stored.has(fragment.text))
    fragments = (fragment for fragment in fragments if not _is_public_name(fragment, known))
    return [fragment for fragment in fragments if not is_tracking_data(name, fragment)]


def _is_public_name(fragment: Fragment, known: KnownText) -> bool:
    """`get` adds merge comments, which upstream lacks although it has the names in them."""
    comment = fragment.text.removeprefix(MERGE_MARK)
    if not fragment.is_comment or comment == fragment.text:
        return False
    return all(part in known for part in comment.strip().split("/") if part)


def _lacking(
    fragments: Mapping[str, Sequence[Fragment]], known: KnownText
) -> dict[str, list[Fragment]]:
    lacking = {name: [f for f in fragments[name] if f.text not in known] for name in fragments}
    return {name: in_file for name, in_file in lacking.items() if in_file}


def _traced(fragment: Fragment, texts: Sequence[PrivateText], *, is_certain: bool) -> PrivateText:
    """Name the sources of a fragment, as far as its text shows which of the inputs it has."""
    equal = [text for text in texts if text.text == fragment.text]
    spelled = equal or [text for text in texts if text.text in fragment.text]
    sources = dict.fromkeys(source for text in spelled or texts for source in text.sources)
    if equal:
        is_certain = any(text.is_certain for text in equal)
    return PrivateText(fragment.text, tuple(sources), is_certain=is_certain)


def _field(fragment: Fragment, private: Collection[str]) -> str:
    """A list item on the way may be named by a private value."""
    return ".".join(HIDDEN if step in private else step for step in fragment.steps)
