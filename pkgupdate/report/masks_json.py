"""Store in a plan what its outputs must not show, without adding a secret to the plan."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from pkgupdate.document.encoding import file_text
from pkgupdate.package.changes import FileChange
from pkgupdate.secrets.listed_texts import texts_in
from pkgupdate.secrets.masks import Masks, combine_masks


def masks_json(masks: Masks, plan: object, changes: Iterable[FileChange]) -> dict[str, list[str]]:
    """Return the facts for a plan. They list only the texts that its data or new files have."""
    texts = _texts_in_plan(masks, plan, changes)
    facts = {
        "private_texts": texts,
        "secret_texts": sorted(masks.secrets.intersection(texts)),
        "private_files": sorted(masks.files),
        "public_names": sorted(masks.public_names),
    }
    if own_words := _own_words_in_plan(masks, plan):
        facts["own_words"] = own_words
    return facts


def completed_masks(
    plan: Mapping[str, Any], changes: Iterable[FileChange], on_disk: Masks
) -> Masks:
    """Add the private values of the old files, which a diff reads from the disk.

    About the texts that it has, the plan knows better: it was made with upstream's files at hand.
    """
    facts = plan.get("facts", {})
    decided = set(_texts_in_plan(on_disk, plan, changes)) if "private_texts" in facts else set()
    others = replace(on_disk, texts=on_disk.texts - decided, secrets=on_disk.secrets - decided)
    return combine_masks([_read_masks(facts), others])


def _texts_in_plan(masks: Masks, plan: object, changes: Iterable[FileChange]) -> list[str]:
    if not masks.texts:
        return []
    stored = "\n".join([repr(plan), *(file_text(change.after) for change in changes)])
    return texts_in(stored, masks.texts)


def _own_words_in_plan(masks: Masks, plan: object) -> list[str]:
    """List only those that its readable data has anyway, and in that form, such as base64."""
    if not masks.own_words:
        return []
    from pkgupdate.secrets.own_words import derived_from, words_of

    stored = repr(plan).replace("\\n", "\n")
    return sorted(filter(derived_from(masks.own_words), set(words_of(stored))))


def _read_masks(facts: Mapping[str, Any]) -> Masks:
    return Masks(
        frozenset(map(str, facts.get("private_texts", ()))),
        frozenset(map(str, facts.get("secret_texts", ()))),
        frozenset(map(str, facts.get("private_files", ()))),
        frozenset(map(str, facts.get("public_names", ()))),
        own_words=frozenset(map(str, facts.get("own_words", ()))),
    )
