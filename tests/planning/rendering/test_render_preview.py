"""A package that is up to date is merged under `--render` only if a render would change it."""

import pytest

from pkgupdate.functions.kpt_render import RenderSettings
from pkgupdate.planning.rendering.render_preview import RenderPreview
from pkgupdate.planning.trees import Workspace
from tests.support.function_runs import kptfile_with, krm_resource, tree_of

NOTES = {"image": "set-annotations:v0.1.4", "configMap": {"desk": "front"}}
INVALID = {"image": "apply-replacements:v0.1.1", "configPath": "missing.yaml"}
NO_PIPELINE = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile", "metadata": {"name": "db"}}
RAW = krm_resource("a")
RENDERED = krm_resource("a", metadata={"annotations": {"desk": "front"}})


@pytest.mark.parametrize(
    ("files", "directory", "expected"),
    [
        pytest.param({"Kptfile": NO_PIPELINE, "a.yaml": RAW}, "", False, id="no mutators"),
        pytest.param({"Kptfile": kptfile_with(NOTES), "a.yaml": RAW}, "", True, id="unrendered"),
        pytest.param({"Kptfile": kptfile_with(NOTES), "a.yaml": RENDERED}, "", False, id="Kptfile"),
        pytest.param({"Kptfile": kptfile_with(INVALID)}, "", True, id="a step fails"),
        pytest.param({"Kptfile": kptfile_with({"image": "own:v1"})}, "", False, id="cannot start"),
        pytest.param(
            {"Kptfile": kptfile_with(NOTES), "db/Kptfile": NO_PIPELINE, "db/a.yaml": RAW},
            "db",
            True,
            id="a parent's step",
        ),
        pytest.param(
            {
                "Kptfile": NO_PIPELINE,
                "db/Kptfile": NO_PIPELINE,
                "web/Kptfile": kptfile_with(INVALID),
            },
            "db",
            False,
            id="a sibling's step",
        ),
    ],
)
def test_whether_a_render_changes_data(files, directory, expected):
    preview = RenderPreview(Workspace(tree_of(files)), RenderSettings(built_in_only=True))
    assert preview.changes_data(directory) is expected
