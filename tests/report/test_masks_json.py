"""A stored plan says what to hide, but gains no secret by that."""

from pkgupdate.operations.old_plans import with_current_facts
from pkgupdate.report.masks_json import completed_masks, masks_json
from pkgupdate.secrets.masks import NO_MASKS, Masks
from tests.support.memory_storage import changes

CHANGES = changes({"a": "old-key"}, {"a": "new-key db.corp upstreams"})
SECRETS = frozenset({"old-key", "new-key"})
MASKS = Masks(SECRETS | {"db.corp"}, SECRETS, frozenset({"a"}))


def test_the_secrets_of_the_old_files_come_from_the_disk():
    facts = masks_json(MASKS, {}, CHANGES)
    assert "old-key" not in str(facts)
    without_upstream = frozenset({"old-key", "upstreams"})
    on_disk = Masks(without_upstream, without_upstream)
    assert completed_masks({"facts": facts}, CHANGES, on_disk) == MASKS


def test_each_text_of_an_earlier_plan_may_be_a_secret():
    plan = {"facts": {"private_texts": ["db.corp"]}}
    assert completed_masks(with_current_facts(plan), CHANGES, NO_MASKS).secrets == {"db.corp"}
    assert completed_masks({}, CHANGES, MASKS) == MASKS
