"""Warnings about resources that both sides renamed."""

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, merge, resource

OTHERS: Files = {"settings.yaml": resource("settings")}


def deployment(name: str, *, program: str = "frontend", tag: int = 1, replicas: int = 2) -> str:
    spec = (
        f"spec:\n  replicas: {replicas}\n  selector: {{matchLabels: {{app: {program}}}}}\n"
        f"  template:\n    metadata: {{labels: {{app: {program}}}}}\n    spec:\n"
        f"      containers: [{{name: main, image: '{program}:{tag}', args: [--{program}]}}]\n"
    )
    return resource(name, spec, kind="Deployment", version="apps/v1")


ORIGINAL = OTHERS | {"web.yaml": deployment("web")}
UPSTREAM = OTHERS | {"shop.yaml": deployment("shop", tag=2)}
LOCAL = OTHERS | {"store.yaml": deployment("store", replicas=5)}


def test_deployment_renamed_by_both_sides_is_reported() -> None:
    result = merge(ORIGINAL, UPSTREAM, LOCAL)
    assert [change.path for change in result.changes] == ["shop.yaml"]
    assert [(d.file, d.note) for d in result.decisions if d.note] == [
        ("shop.yaml", "may be the same as store in store.yaml: both were named web")
    ]


@pytest.mark.parametrize(
    ("upstream", "local"),
    [
        (OTHERS | {"shop.yaml": deployment("shop", program="mail")}, LOCAL),
        (UPSTREAM, OTHERS | {"mail.yaml": deployment("mail", program="mail")}),
        (UPSTREAM, LOCAL | {"stage.yaml": deployment("stage", replicas=5)}),
        (UPSTREAM, OTHERS),
    ],
)
def test_no_warning_for_dissimilar_or_ambiguous_resources(upstream: Files, local: Files) -> None:
    assert not any(d.note for d in merge(ORIGINAL, upstream, local).decisions)


def test_kpt_compat_adds_no_decision() -> None:
    result = merge(ORIGINAL, UPSTREAM, LOCAL, Policy(kpt_compat=True))
    assert not any(d.note for d in result.decisions)
