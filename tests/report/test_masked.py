"""A renderer's copy of a report has no private value."""

from pkgupdate.document.values import Typed
from pkgupdate.field_paths import Keyed
from pkgupdate.merge.decisions import Decision, Kind, Rule
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.report.masked import masked_copy, masked_report
from pkgupdate.report.report import make_report
from pkgupdate.secrets.masks import Masks
from pkgupdate.verdict.notes import NamedNote, Note
from tests.support.memory_storage import changes

PATH = ("hosts", Keyed((("name", "wren"),)), "port")


def report_with(*private):
    place = {"file": "a.yaml", "resource": "Service/wren/wren-web", "path": PATH}
    return make_report(
        "merge",
        [Decision(Kind.COLLISION, Rule.EDIT_EDIT, **place, local="1", upstream="2", result="2")],
        changes({"a.yaml": "image: wren"}, {"a.yaml": "image: lark"}),
        notes=[NamedNote(Note.IMAGES_TO_MIRROR, "mirror wren", images=("wren",))],
        warnings=[MergeWarning("possible-rename", **place, message="is wren")],
        masks=Masks(frozenset(private)),
    )


def test_no_field_of_the_copy_has_a_private_value():
    shown = masked_report(report_with("wren", "lark"))
    assert "wren" not in repr((shown, shown.notes[0].images))
    assert shown.items[0].decision.resource == "Service/(hidden)/(hidden)-web"
    assert shown.changes[0].before != shown.changes[0].after


def test_our_own_words_and_the_names_of_files_stay():
    report = report_with("collision", "upstream", "rename", "yaml")
    assert masked_report(report) == report


def test_a_private_number_is_masked():
    values = [Typed("int", 482133), Typed("int", 80)]
    masks = Masks(frozenset({"482133"}))
    assert masked_copy(values, masks) == ["(hidden)", Typed("int", 80)]
