"""Which hooks of a rendered chart become manifests."""

import pytest

from pkgupdate.sources.helm import split_render

JOB = """\
---
# Source: app/templates/job.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: hook
  annotations:
    "helm.sh/hook": {events}
"""


@pytest.mark.parametrize("events", ["pre-delete", "post-delete", "Pre-Rollback, post-rollback"])
def test_delete_and_rollback_hooks_are_omitted_and_named(events):
    assert split_render(JOB.format(events=events).encode()) == ({}, ["batch/Job/hook"])


@pytest.mark.parametrize("events", ["pre-install,pre-upgrade", "post-upgrade,pre-delete"])
def test_install_and_upgrade_hooks_are_written(events):
    files, omitted = split_render(JOB.format(events=events).encode())
    assert (list(files), omitted) == (["job.yaml"], [])


@pytest.mark.parametrize("events", ["test", "test-success"])
def test_helm_test_hooks_are_omitted_without_a_warning(events):
    assert split_render(JOB.format(events=events).encode()) == ({}, [])


def test_hook_annotation_inside_a_string_is_not_a_hook():
    text = "kind: ConfigMap\nmetadata:\n  name: a\ndata:\n  a: |\n    helm.sh/hook: pre-delete\n"
    files, omitted = split_render(text.encode())
    assert (len(files), omitted) == (1, [])


@pytest.mark.parametrize(
    ("kind", "events", "file"),
    [
        ("Job", "post-install", "job.yaml.install"),
        ("Job", "pre-install,test", "job.yaml.install"),
        ("Role", "pre-install\n    helm.sh/hook-delete-policy: hook-succeeded", "job.yaml.install"),
        ("Secret", "pre-install", "job.yaml"),
    ],
)
def test_install_hook_is_set_aside_unless_it_outlives_the_install(kind, events, file):
    files, _ = split_render(JOB.format(events=events).replace("Job", kind).encode())
    assert list(files) == [file]
