"""Ask for a review if `--keep-local` withholds more than the team's edit overlaps.

The option keeps an edited value whole, while the rest of the package advances:

    local edits             upstream changes     what is withheld too
    an image's registry     its tag              the new version
    one line of a text      other lines          those lines
"""

from collections.abc import Iterable, Iterator
from typing import Final

from pkgupdate.field_paths import format_path
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from pkgupdate.references.image_fields import image_keys
from pkgupdate.references.image_ref import parse_image, split_prefixed_image
from pkgupdate.verdict.notes import NamedNote, Note

_RETRY: Final = "undo the update and use --on-conflict local instead"


def notes_on_kept_values(decisions: Iterable[Decision]) -> Iterator[NamedNote]:
    """Name the images and texts that stay at the earlier version."""
    for decision in decisions:
        is_by_option = decision.ruling is not None and decision.ruling.name == KEEP_LOCAL.name
        if not is_by_option or decision.kind is not Kind.WITHHELD:
            continue
        where = f"{decision.resource or decision.file} {format_path(decision.path)}".strip()
        if _keeps_unedited_version(decision):
            lost = "its new version"
            remedy = f"set that by hand, or if you only changed the registry, {_RETRY}"
        elif _is_text(decision):
            lost = "all of upstream's changes to it"
            remedy = f"to keep only what collides, {_RETRY}"
        else:
            continue
        yield NamedNote(
            Note.KEPT_WHOLE,
            f"{where}: --keep-local withholds {lost}; {remedy}",
            subject=decision.file,
        )


def _keeps_unedited_version(decision: Decision) -> bool:
    texts = [str(value) for value in (decision.original, decision.upstream, decision.local)]
    has_image_key = bool(decision.path) and decision.path[-1] in image_keys()
    # Elsewhere an image needs a registry, since `db:80` is a host and a port.
    is_image = has_image_key or decision.merge_rule is Rule.IMAGE_PARTS
    qualified = [split_prefixed_image(text)[1] for text in texts]
    if not (is_image or all(qualified)):
        return False
    original, upstream, local = map(parse_image, qualified if all(qualified) else texts)
    if not (original and upstream and local):
        return False
    return local.version == original.version and upstream.version != original.version


def _is_text(decision: Decision) -> bool:
    if decision.is_whole:
        return decision.merge_rule is Rule.TEXT
    values = decision.original, decision.upstream, decision.local
    return all(isinstance(value, str) and "\n" in value.strip() for value in values)
