"""kpt's record of a render is told apart from the conditions of the package, and is not shown."""

import pytest
import yaml

from pkgupdate.field_paths import Keyed
from pkgupdate.kptfile.render_record import has_render_condition, without_render_record
from pkgupdate.secrets.documents import HIDDEN, Mask, hide_secrets

READY, RENDERED = {"type": "Ready"}, {"type": "Rendered"}


@pytest.mark.parametrize(
    ("status", "is_rendered"),
    [({"conditions": [READY, RENDERED]}, True), ({"conditions": [READY]}, False), ({}, False)],
)
def test_only_kpts_condition_shows_a_render(status, is_rendered):
    assert has_render_condition({"status": status}) is is_rendered


@pytest.mark.parametrize(
    ("status", "rest"),
    [
        ({"conditions": [READY, RENDERED], "renderStatus": {"a": "b"}}, {"conditions": [READY]}),
        ({"renderStatus": {"a": "b"}}, {}),
    ],
)
def test_the_packages_own_conditions_stay(status, rest):
    assert without_render_record(status) == rest


VALUE = "Blue-Kettle-47"
RESULT = {
    "message": f'set field value to "{VALUE}"',
    "field": {"path": "data.word", "currentValue": VALUE, "proposedValue": VALUE},
    "file": {"path": "app.yaml"},
    "tags": {"word": VALUE},
}
STEP = {"image": "apply-setters:v0.2.0", "stderr": VALUE, "results": [RESULT], "newField": VALUE}
STATUS = {
    "conditions": [RENDERED | {"message": VALUE}, READY | {"message": "waits for approval"}],
    "renderStatus": {"mutationSteps": [STEP], "errorSummary": VALUE},
}


@pytest.mark.parametrize(
    "shown",
    [
        lambda: Mask().mask_text(yaml.safe_dump({"kind": "Kptfile", "status": STATUS})),
        lambda: str(hide_secrets(STATUS, ("status",))),
    ],
    ids=["as text", "as data"],
)
def test_reports_show_the_steps_and_places_but_no_message_or_value(shown):
    assert VALUE not in shown()
    for public in ("apply-setters:v0.2.0", "data.word", "app.yaml", "waits for approval"):
        assert public in shown()


@pytest.mark.parametrize(
    "path",
    [
        ("renderStatus", "mutationSteps", 0, "results", 0, "message"),
        ("conditions", Keyed((("type", "Rendered"),)), "message"),
    ],
)
def test_a_decision_about_one_message_hides_it(path):
    assert hide_secrets(VALUE, ("status", *path)) == HIDDEN
