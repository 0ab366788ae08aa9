"""Merges with a protected path or a limited scope, and their expected results."""

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.policy import Target


def target(path: str, resource: str = "*") -> tuple[Target, ...]:
    return (Target(resource, parse_pattern(path)),)


SPEC = "spec: {a: 1, b: 1}\nx: 1\n"
PROTECTED = {
    "change": ("spec.a", SPEC, "spec: {a: 2, b: 2}\nx: 1\n", "spec: {a: 1, b: 2}\nx: 1\n"),
    "everything below": ("spec", SPEC, "spec: {a: 2, c: 2}\nx: 2\n", "spec: {a: 1, b: 1}\nx: 2\n"),
    "pattern": ("**.a", SPEC, "spec: {a: 2, b: 2}\nx: 1\n", "spec: {a: 1, b: 2}\nx: 1\n"),
    "deletion around it": ("spec.a", SPEC, "x: 1\n", "spec: {a: 1}\nx: 1\n"),
    "replacement around it": ("spec.a", SPEC, "spec: 5\nx: 2\n", "spec: {a: 1, b: 1}\nx: 2\n"),
    "addition around it": ("spec.a", "x: 1\n", SPEC, "spec:\n  b: 1\nx: 1\n"),
    "item of a list": (
        "l[name=p].v",
        "l: [{name: p, v: 1}, {name: q, v: 1}]\n",
        "l: [{name: p, v: 2}, {name: q, v: 2}]\n",
        "l: [{name: p, v: 1}, {name: q, v: 2}]\n",
    ),
    "order": (
        "l",
        "l: [{name: p}, {name: q}]\n",
        "l: [{name: q}, {name: p}]\n",
        "l: [{name: p}, {name: q}]\n",
    ),
    "the whole resource": ("", SPEC, "spec: 5\ny: 1\n", SPEC),
}
SCOPE = {
    "change": ("spec.a", SPEC, "spec: {a: 2, b: 2}\nx: 2\n", "spec: {a: 2, b: 1}\nx: 1\n"),
    "addition": ("spec.a", "x: 1\n", "spec: {a: 2, b: 2}\nx: 2\n", "x: 1\nspec:\n  a: 2\n"),
    "deletion": ("spec.a", SPEC, "x: 1\n", "spec: {b: 1}\nx: 1\n"),
    "nothing in it": ("y", SPEC, "spec: 5\n", SPEC),
}
