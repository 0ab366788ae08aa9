"""Inline schemas in field comments, as kpt reads them.

nodes: # {"type":"array","x-kubernetes-patch-merge-key":"id","x-kubernetes-patch-strategy":"merge"}
template: # {"$ref":"#/definitions/io.k8s.api.core.v1.PodTemplateSpec"}
"""

import json
from typing import Any, Final

from pkgupdate.schema.builtin import builtin_types
from pkgupdate.schema.schema import UNKNOWN, Children, ListRule, Schema
from pkgupdate.util.regex import regex

IN_COMMENT: Final = regex(r'#[ \t]*\{[ \t]*"')
"""A quick test for comments that may contain a schema."""


def parse_inline_schema(comment: str) -> Schema | None:
    """Parse an inline schema; return None if the comment does not affect merging."""
    if not IN_COMMENT.match(comment):
        return None
    try:
        return _build_schema(json.loads(comment.lstrip("#")))
    except ValueError, RecursionError:
        return None


def _build_schema(stated: Any) -> Schema | None:
    if not isinstance(stated, dict):
        return None
    if isinstance(reference := stated.get("$ref"), str):
        return builtin_types().resolve_openapi_ref(reference)
    key = stated.get("x-kubernetes-patch-merge-key")
    strategies = str(stated.get("x-kubernetes-patch-strategy", "")).split(",")
    if not isinstance(key, str) or "merge" not in strategies:
        return None
    item = _build_schema(stated.get("items")) or UNKNOWN
    return Schema(
        lambda: Children(item=item),
        shape="list",
        list_rule=ListRule("map", (key,)),
        patch_strategies=tuple(strategies),
        patch_merge_key=key,
    )
