"""Warnings about references to removed jobs, tasks and services."""

import pytest

from pkgupdate.field_paths import format_path
from pkgupdate.merge.policy import Policy
from tests.package.support import Files, merge, resource

JOBS = "on: push\njobs:\n  build: {runs-on: linux, steps: [{run: make}]}\n"
SERVICES = "services:\n  build: {image: 'postgres:14', volumes: ['data:/x']}\n"
ROOT = "build: {script: [make]}\n"
STAGES = "stages: [build, test]\nunit: {stage: test, script: [make]}\n"
TASKS = "spec:\n  tasks:\n  - name: build\n    taskRef: {name: make}\n"
TEMPLATES = "spec:\n  templates:\n  - name: build\n    script: {source: make}\n"
STEPS = "jobs:\n  all:\n    steps:\n    - id: build\n      run: make\n"

PIPELINE = "pipeline.yaml"
USES = {
    "needs": (JOBS, "  ours: {needs: build}\n", "job", "jobs.ours.needs"),
    "needs several": (JOBS, "  ours: {needs: [build]}\n", "job", "jobs.ours.needs"),
    "depends_on": (SERVICES, "  ours: {depends_on: [build]}\n", "service", ""),
    "condition": (SERVICES, "  ours: {depends_on: {build: {condition: up}}}\n", "service", ""),
    "link": (SERVICES, "  ours: {links: ['build:db']}\n", "service", ""),
    "network": (SERVICES, "  ours: {network_mode: 'service:build'}\n", "service", ""),
    "root": (ROOT, "ours: {needs: [{job: build}]}\n", "job", "ours.needs"),
    "stage": (STAGES, "ours: {stage: build}\n", "stage", "ours.stage"),
    "runAfter": (
        TASKS,
        "  - name: ours\n    runAfter: [build]\n",
        "task",
        "spec.tasks[name=ours].runAfter",
    ),
    "result": (TASKS, "  - name: ours\n    params: [$(tasks.build.results.x)]\n", "task", ""),
    "template": (TEMPLATES, "  - name: ours\n    steps: [[{template: build}]]\n", "template", ""),
    "step": (STEPS, "    - run: echo ${{ steps.build.outputs.x }}\n", "step", ""),
}


def files(text: str) -> Files:
    is_resource = text.startswith("spec")
    return {PIPELINE: resource("ci", text, kind="Pipeline") if is_resource else text}


def reported(original: str, upstream: str, local: str, policy: Policy | None = None) -> list[str]:
    merged = merge(*map(files, (original, upstream, local)), policy or Policy())
    return [
        f"{format_path(d.path)}: {d.note}" for d in merged.decisions if "no longer exists" in d.note
    ]


@pytest.mark.integration
@pytest.mark.parametrize("name", USES)
def test_reference_to_a_renamed_item_is_reported(name: str) -> None:
    text, ours, kind, where = USES[name]
    renamed = text.replace("build", "compile")
    for upstream, local in ((renamed, text + ours), (text + ours, renamed)):
        (note,) = reported(text, upstream, local)
        assert note.endswith(f": references {kind} `build`, which no longer exists")
        assert where in note
    assert not reported(text, text + "# more\n", text + ours)
    assert not reported(text, renamed, renamed + ours)
    assert not reported(text, renamed + ours, text)
    assert not reported(text, renamed, text + ours, Policy(kpt_compat=True))


@pytest.mark.parametrize("kind", ["ConfigMap", "ConfigMapList", "Secret"])
def test_opaque_data_is_not_searched_for_references(kind: str) -> None:
    def data(text: str) -> Files:
        return {"data.yaml": resource("data", text, kind=kind)}

    merged = merge(data(JOBS), data(JOBS.replace("build", "x")), data(JOBS + "  b: {needs: build}"))
    assert not [decision.note for decision in merged.decisions if decision.note]
