"""Pipelines that were written for kpt 1.0, and copies that it rendered."""

from random import Random

import pytest
import yaml

from pkgupdate.functions.output import PipelineOutput
from pkgupdate.functions.pipeline_change import PipelineChange
from pkgupdate.functions.rendering import render
from pkgupdate.functions.stale_output import StaleFields, added_resources
from pkgupdate.functions.trial import Trial
from tests.support.command_fixtures import fork, isolated_home, run
from tests.support.extras import needs_cel
from tests.support.function_runs import (
    LABEL_STEP,
    kptfile_with,
    krm_resource,
    render_error,
    rendered_files,
    tree_of,
)

__all__ = ["fork", "isolated_home", "run"]

BY_FILE = {"exclude": [{"resourceFileRegexp": "system/.*"}]}


def annotating_package(steps, resources, **fields):
    """Return the files, and the same as kpt 1.0 renders them: no step gets its own config."""
    keys = [f"k{number}" for number in range(steps)]
    entries = (
        {
            "image": "set-annotations:v0.1.4",
            "configPath": f"{k}.yaml",
            "selectors": [{"kind": "ConfigMap"}],
            **fields,
        }
        for k in keys
    )
    files = {f"{key}.yaml": krm_resource(key, data={key: "set"}) for key in keys}
    files |= {f"r{number}.yaml": krm_resource(f"r{number}") for number in range(resources)}
    rendered = {}
    for path, data in files.items():
        if annotations := {key: "set" for key in keys if path != f"{key}.yaml"}:
            rendered[path] = data | {"metadata": data["metadata"] | {"annotations": annotations}}
    files["Kptfile"] = kptfile_with(*entries)
    return files, files | rendered


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(10))
def test_a_copy_counts_as_rendered_with_or_without_the_output_in_a_steps_own_config(seed):
    random = Random(seed)
    fetched, by_kpt = map(tree_of, annotating_package(random.randint(1, 4), random.randint(1, 2)))
    for copy in (by_kpt, render(fetched).applied_to(fetched)):
        output = PipelineOutput({"": fetched}, copy, ())
        assert (output.may_be_rendered, output.files_without_output()) == (True, [])
    assert PipelineOutput({"": fetched}, fetched, ()).may_be_rendered is False


@pytest.mark.parametrize("flags", [(), ("--render",)])
def test_a_new_resource_of_such_a_copy_is_rendered_or_reported(fork, flags):
    fetched, by_kpt = (
        {p: yaml.safe_dump(d) for p, d in files.items()} for files in annotating_package(2, 1)
    )
    fork.release(fetched, "v1.0.0")
    fork.release({"new.yaml": yaml.safe_dump(krm_resource("new"))}, "v1.0.1")
    del by_kpt["Kptfile"]
    fork.get("v1.0.0", by_kpt)
    report = fork.ok("update", "p@v1.0.1", *flags)
    assert ("Verdict: clean" if flags else "render-pending") in report
    assert ("k0: set" in fork.read("new.yaml")) == bool(flags)


@needs_cel
@pytest.mark.parametrize(("name", "changed"), [("k0", set()), ("r0", {"k0.yaml", "r0.yaml"})])
def test_a_step_gets_its_own_config_but_its_condition_does_not(name, changed):
    files, _ = annotating_package(1, 1, when=f"resources.exists(r, r.metadata.name == '{name}')")
    assert rendered_files(files).keys() == changed


@pytest.mark.parametrize("tag", ["v0.3", "v0.3.0", "v0.3.2"])
def test_the_built_in_setters_stand_in_for_the_next_minor_version(tag):
    files = {"Kptfile": kptfile_with({"image": f"apply-setters:{tag}", "configMap": {"a": "b"}})}
    assert render(tree_of(files)).substituted == {f"apply-setters:{tag}": "v0.2.1"}
    assert render_error(files, substitutes_versions=False).code == "function-unknown"


def test_they_do_not_stand_in_for_an_unread_version():
    assert (
        render_error({"Kptfile": kptfile_with({"image": "apply-setters:v0.4"})}).code
        == "function-unknown"
    )


def test_a_move_may_change_what_a_step_selects_by_file():
    kptfile = {"Kptfile": kptfile_with(LABEL_STEP | BY_FILE)}
    paths = ["system/a.yaml", "a.yaml"]
    before, after = (tree_of(kptfile | {path: krm_resource("a")}) for path in paths)
    trial = Trial(PipelineOutput({"": before}, before, ()), after, paths)
    assert trial.leftovers(is_strict=True) == ([], ["set-labels"])


def test_a_new_exclusion_by_file_may_leave_old_output():
    own = {"system/a.yaml": krm_resource("a", metadata={"labels": {"team": "web"}})}
    before, after = (
        tree_of(own | {"Kptfile": kptfile_with(LABEL_STEP | extra)}) for extra in ({}, BY_FILE)
    )
    stale = StaleFields(PipelineChange(before, after), ()).find(added_resources(after, []))
    assert [field.field for field in stale] == [("metadata", "labels", "team")]
