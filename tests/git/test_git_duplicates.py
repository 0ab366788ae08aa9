"""`check` reports resources as duplicates only if they are deployed together."""

import pytest

from pkgupdate.git.hooks.checks import check_merge, check_package
from pkgupdate.git.hooks.findings import Code
from pkgupdate.merge.warnings import HINTS
from pkgupdate.package.tree import DiskTree, MemoryTree
from pkgupdate.settings.check_settings import FINDINGS
from tests.support.example import git

WEB = "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n"
LOCAL_CONFIG = '  annotations:\n    config.kubernetes.io/local-config: "true"\n'
TRIGGERS = "apiVersion: config.lighthouse.jenkins-x.io/v1alpha1\nkind: TriggerConfig\n"
TWO = {"a.yaml": WEB, "b.yaml": WEB}
BASES = {"a/one.yaml": WEB, "a/kustomization.yaml": "resources: [one.yaml]\n"}
BASES |= {"b/two.yaml": WEB, "b/kustomization.yaml": "resources: [two.yaml]\n"}
BOTH = {"kustomization.yaml": "resources: [a, b]\n"}


def tree(files: dict[str, str]) -> MemoryTree:
    return MemoryTree({path: text.encode() for path, text in files.items()})


def codes(files: dict[str, str]) -> list[str]:
    return [finding.code for finding in check_package(tree(files))]


@pytest.mark.parametrize(
    "files",
    [
        TWO,
        {"a.yaml": WEB, "more/b.yaml": WEB},
        TWO | {"kustomization.yaml": "resources: [a.yaml, b.yaml]\n"},
        BASES | BOTH,
    ],
)
def test_resources_that_are_deployed_together_are_duplicates(files: dict[str, str]) -> None:
    assert codes(files) == ["duplicate-resource"]


@pytest.mark.parametrize(
    "files",
    [
        TWO | {"kustomization.yml": "resources: [a.yaml]\npatches:\n- path: b.yaml\n"},
        {"p.yaml": f"{WEB}---\n{WEB}", "kustomization.yaml": "patchesStrategicMerge: [p.yaml]\n"},
        BASES,
        BASES | BOTH | {"b/kustomization.yaml": "namePrefix: b-\nresources: [two.yaml]\n"},
        TWO | {"triggers.yaml": TRIGGERS},
        {"tests/good.yaml": WEB, "tests/bad.yaml": WEB},
        {"aws/deploy.yaml": WEB, "gcp/deploy.yaml": WEB},
        {"a/one.yaml": WEB + LOCAL_CONFIG, "b/two.yaml": WEB + LOCAL_CONFIG},
        {"Chart.yaml": "name: c\n", "a.yaml": WEB, "b.yaml": WEB + "spec: {{ .Values.spec }}\n"},
    ],
)
def test_patches_and_alternatives_are_no_duplicates(files: dict[str, str]) -> None:
    assert not codes(files)


def test_a_merge_of_two_moves_is_a_duplicate() -> None:
    ours, theirs = {"a/web.yaml": WEB}, {"b/web.yaml": WEB}
    findings = check_merge(tree(ours | theirs), tree({"web.yaml": WEB}), [tree(ours), tree(theirs)])
    assert [finding.code for finding in findings] == ["duplicate-resource"]


def test_output_of_a_generator_may_share_a_merge_comment() -> None:
    queue = "apiVersion: x.org/v1\nkind: Queue\nmetadata: # kpt-merge: /all\n  name: {}\n"
    queues = {f"{name}.yaml": queue.format(name) for name in "ab"}
    assert codes(queues) == ["merge-comment-clash"]
    generator_input = "apiVersion: x.org/v1\nkind: Set\nmetadata:\n  name: all\n" + LOCAL_CONFIG
    assert not codes(queues | {"set.yaml": generator_input})
    owner = "  annotations:\n    blueprints.cloud.google.com/ownerReference: x.org/Set/all\n"
    assert not codes({path: text + owner for path, text in queues.items()})


def test_a_policy_can_name_every_finding() -> None:
    assert set(Code) - set(HINTS) == set(FINDINGS)


@pytest.mark.parametrize(
    ("included", "is_clash"), [(["a"], False), (["c"], False), (["a", "b"], True), ([], True)]
)
def test_a_kustomization_outside_the_package_decides_what_is_deployed(
    tmp_path, processes, included, is_clash
):
    git(tmp_path, "init", "-q")
    package = tmp_path / "app/upstream"
    package.mkdir(parents=True)
    for file, name in {"a": "same", "b": "same", "c": "other"}.items():
        text = f"apiVersion: v1\nkind: Service\nmetadata:\n  name: {name}\n"
        (package / f"{file}.yaml").write_text(text)
    resources = [f"upstream/{file}.yaml" for file in included]
    (tmp_path / "app/kustomization.yaml").write_text(f"resources: {resources}\n")
    assert bool(check_package(DiskTree(package), root=package)) == is_clash
