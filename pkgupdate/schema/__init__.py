"""Schemas for the fields and lists of resources.

The entry point is `SchemaSet.for_resource`. It returns a `Schema`, a cursor that descends alongside
a document.
"""

from pkgupdate.schema.builtin import is_field_name
from pkgupdate.schema.entries import SchemaEntry
from pkgupdate.schema.schema import UNKNOWN, ListRule, Schema, Shape
from pkgupdate.schema.schema_set import SchemaSet, schema_of_data

__all__ = [
    "UNKNOWN",
    "ListRule",
    "Schema",
    "SchemaEntry",
    "SchemaSet",
    "Shape",
    "is_field_name",
    "schema_of_data",
]
