"""Whether an update asks for a render depends on the signs that the copy was rendered before."""

import pytest

from pkgupdate.functions import output, trial
from tests.support.function_runs import kptfile_with, krm_resource, tree_of

STEP = {"image": "set-namespace:v0.4.1", "configMap": {"namespace": "shop"}}
UNTRIED = {"image": "example.com/own:v1"}
RAW, RENDERED = krm_resource("a"), krm_resource("a", metadata={"namespace": "shop"})
KPT_RECORD = {"status": {"conditions": [{"type": "Rendered", "status": "True"}]}}
LOCAL = {"annotations": {"config.kubernetes.io/local-config": "true"}}
PORCH_RECORD = krm_resource("kptfile.kpt.dev", metadata=LOCAL, data={"package-path": "shop"})


def leftovers(original, local, added=RAW):
    """Return the files to render and the untried functions, after upstream adds `new.yaml`."""
    before, after = tree_of(original | local), tree_of(original | local | {"new.yaml": added})
    written = output.PipelineOutput({"": tree_of(original)}, before, ())
    return trial.Trial(written, after, ["new.yaml"]).leftovers(is_strict=False)


@pytest.mark.parametrize(
    ("local", "files"), [({"a.yaml": RENDERED}, ["new.yaml"]), ({"a.yaml": RAW}, [])]
)
def test_an_addition_needs_a_render_only_in_a_rendered_copy(local, files):
    assert leftovers({"Kptfile": kptfile_with(STEP), "a.yaml": RAW}, local) == (files, [])


def test_one_file_without_the_output_does_not_make_a_copy_unrendered():
    original = {"Kptfile": kptfile_with(STEP), "a.yaml": RAW, "b.yaml": krm_resource("b")}
    assert leftovers(original, {"a.yaml": RENDERED}) == (["new.yaml"], [])


@pytest.mark.parametrize(
    ("local", "functions"),
    [
        pytest.param({}, [], id="no record"),
        pytest.param({"Kptfile": kptfile_with(UNTRIED, **KPT_RECORD)}, ["own"], id="kpt"),
        pytest.param({"package-context.yaml": PORCH_RECORD}, ["own"], id="Porch"),
    ],
)
def test_a_record_of_a_render_makes_an_untried_function_count(local, functions):
    assert leftovers({"Kptfile": kptfile_with(UNTRIED)}, local) == ([], functions)


def test_the_old_files_are_not_rendered_if_the_update_leaves_nothing_to_do(monkeypatch):
    rendered_trees, render = [], trial.render

    def record(tree, *arguments, **options):
        rendered_trees.append(tree)
        return render(tree, *arguments, **options)

    monkeypatch.setattr(output, "render", record)
    monkeypatch.setattr(trial, "render", record)
    assert leftovers({"Kptfile": kptfile_with(STEP)}, {}, added=RENDERED) == ([], [])
    assert len(rendered_trees) == 1
