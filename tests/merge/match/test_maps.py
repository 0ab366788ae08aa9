"""Lining up the fields of a map: new keys, requoted keys and duplicate keys."""

import pytest

from pkgupdate.document.document import Document
from pkgupdate.errors import DocumentError
from pkgupdate.merge.decisions import Place
from pkgupdate.merge.match.maps import Fields
from pkgupdate.merge.policy import Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.slots import root_slot
from pkgupdate.merge.walk import merge_documents
from pkgupdate.schema import Schema
from tests.merge.helpers import merge, parse


def test_new_key_directly_follows_the_last_anchor_that_it_uses() -> None:
    anchors = "cpu: &cpu 100m\nmemory: &memory 1Gi\n"
    limits = "limits: {cpu: *cpu, memory: *memory}\n"
    app, zone = "app: web\n", "zone: east\n"
    merged = merge(anchors + app + zone, anchors + app + limits + zone, app + anchors + zone)
    assert merged.text == app + anchors + limits + zone


def test_new_key_has_no_insertion_point_without_a_local_map() -> None:
    documents = Sides("app: web\n", "app: web\nzone: east\n", None).map(parse)
    assert Fields(documents.map(root_slot)).insertion_point("zone") is None


# The original, upstream, local and merged entries, and the kinds of the decisions.
QUOTING = {
    "upstream alone quotes a key": (
        "9000: web",
        "'9000': web",
        "9000: web",
        "'9000': web",
        ["applied", "applied"],
    ),
    "upstream quotes a key that local deleted": ("9000: web", "'9000': web", "", "", ["kept"]),
    "upstream adds the quoted key beside the edited one": (
        "9000: web",
        "9000: web, '9000': api",
        "9000: shop",
        "9000: shop, '9000': api",
        ["kept", "applied"],
    ),
    "local has the quoted key beside the edited one": (
        "9000: web",
        "'9000': web",
        "9000: shop, '9000': web",
        "9000: shop, '9000': web",
        ["collision", "agreed"],
    ),
    "the original has both keys, and each side deletes one": (
        "9000: web, '9000': api",
        "'9000': api",
        "9000: shop",
        "9000: shop",
        ["collision", "kept"],
    ),
}


@pytest.mark.parametrize("name", QUOTING)
def test_quoted_key_is_a_different_key_unless_it_replaces_a_changed_one(name: str) -> None:
    *entries, kinds = QUOTING[name]
    *versions, expected = (f"{{53: dns, {text}}}\n" for text in entries)
    merged = merge(*versions)
    assert merged.data == parse(expected).data
    assert [decision.kind for decision in merged.decisions] == kinds


def test_numeric_key_is_not_a_duplicate() -> None:
    def text(dns: str, web: str) -> str:
        return f"labels: {{app: web, app: shop}}\ndata: {{53: {dns}, 9000: {web}}}\n"

    merged = merge(text("dns", "web"), text("coredns", "web"), text("dns", "shop"))
    assert merged.text == text("coredns", "shop")


def test_duplicate_key_error_names_the_document_if_the_place_has_no_file() -> None:
    texts = Sides("app: web\n", "app: api\n", "app: shop\napp: store\n")
    documents = texts.map(lambda text: Document(text, name="values.yaml"))
    with pytest.raises(DocumentError) as raised:
        merge_documents(documents, Place(""), Schema(is_known=False), Policy())
    assert raised.value.where[:2] == ("values.yaml", 2)
