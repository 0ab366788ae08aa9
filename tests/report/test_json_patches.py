"""The summary says what a new JSON patch sets, unless that may be a secret."""

import json
from dataclasses import replace

import pytest

from pkgupdate.secrets.masks import Masks
from tests.support.applied_changes import one_line
from tests.support.reports import deployment, report_of, short_text

CONTAINER = "/spec/template/spec/containers/0"
OLD = {"web.yaml": deployment(), "kustomization.yaml": "resources:\n- web.yaml\n"}
LISTED = "resources:\n- web.yaml\npatches:\n- {path: new.yaml, target: {kind: Deployment}}\n"


def summary(*operations, listing=LISTED, old=OLD):
    lines = (json.dumps({"op": "add", "path": path, "value": value}) for path, value in operations)
    patch = "".join(f"- {line}\n" for line in lines)
    new = OLD | {"kustomization.yaml": listing, "new.yaml": patch}
    return one_line(short_text(report_of(old, new)))


@pytest.mark.parametrize(
    "before", [{}, {"new.yaml": deployment()}], ids=["new file", "was a strategic patch"]
)
def test_flags_and_volumes_are_named(before):
    text = summary(
        (f"{CONTAINER}/args/-", "--cert-path=/certs"),
        ("/spec/template/spec/volumes/-", {"name": "certs", "secret": {"secretName": "web-tls"}}),
        old=OLD | before,
    )
    assert "+ --cert-path=/certs" in text
    assert "web-tls" in text


def test_a_patch_that_no_kustomization_lists_is_only_named():
    text = summary((f"{CONTAINER}/args/-", "--cert-path=/certs"), listing="resources: [web.yaml]\n")
    assert "new.yaml" in text and "--cert-path" not in text


@pytest.mark.parametrize(
    "operations",
    [
        [(f"{CONTAINER}/args/-", "--password=Kettle47")],
        [(f"{CONTAINER}/args/-", "--password"), (f"{CONTAINER}/args/-", "Kettle47")],
        [(f"{CONTAINER}/env/-", {"name": "DB_PASSWORD", "value": "Kettle47"})],
        [(f"{CONTAINER}/env/0/value", "Kettle47")],
        [("/spec/database/password", "Kettle47")],
        [("/data/key", "Kettle47")],
    ],
)
def test_no_password_is_shown(operations):
    text = summary(*operations)
    assert "new.yaml" in text and "Kettle47" not in text


def summary_of(patch, **fields):
    report = report_of(OLD, OLD | {"kustomization.yaml": LISTED, "new.yaml": patch})
    return one_line(short_text(replace(report, **fields)))


HOST = "- {op: add, path: /spec/host, value: wrenfield}\n"


@pytest.mark.parametrize(
    ("masks", "is_shown"),
    [
        pytest.param(Masks(frozenset({"larkspur"})), True, id="a different private value"),
        pytest.param(Masks(frozenset({"wrenfield"})), False, id="a private value"),
        pytest.param(Masks(files=frozenset({"new.yaml"})), False, id="a private file"),
    ],
)
def test_no_private_value_is_shown(masks, is_shown):
    assert ("wrenfield" in summary_of(HOST, masks=masks)) is is_shown


@pytest.mark.parametrize(
    "operation",
    [
        "text",
        "{op: test, path: /spec/other, value: larkspur}",
        "{op: add, value: larkspur}",
        "{op: add, path: /spec/other, value: []}",
    ],
)
def test_an_operation_that_sets_nothing_is_left_out(operation):
    text = summary_of(f"- {operation}\n{HOST}")
    assert ("wrenfield" in text, "other" in text, "larkspur" in text) == (True, False, False)


def test_an_insertion_at_an_index_is_a_new_flag():
    assert "+ --tls" in summary((f"{CONTAINER}/args/0", "--tls"))


def test_a_password_hides_the_values_beside_it():
    text = summary(("/spec/host", "wrenfield"), ("/spec/database/password", "Kettle47"))
    assert "Kettle47" not in text
