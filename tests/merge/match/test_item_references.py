"""New references to an item, which keep the other side's rename from being followed."""

import pytest

from pkgupdate.merge.match.item_references import has_new_reference
from pkgupdate.merge.slots import slot_at_keys
from tests.merge.helpers import parse

VOLUME = "volumes: [{name: data}]\n"
MOUNT = "volumeMounts: [{name: data, mountPath: /data}]\n"


@pytest.mark.parametrize(
    ("original", "side", "is_new"),
    [
        pytest.param(VOLUME, VOLUME + MOUNT, True, id="both-have-the-list"),
        pytest.param(VOLUME, MOUNT, False, id="deleted-list"),
        pytest.param("hostIPC: true\n", VOLUME + MOUNT, False, id="added-list"),
    ],
)
def test_reference_counts_only_if_both_versions_have_the_list(
    original: str, side: str, is_new: bool
) -> None:
    before, after = (slot_at_keys(parse(text), "volumes") for text in (original, side))
    assert has_new_reference("data", after, before) is is_new
