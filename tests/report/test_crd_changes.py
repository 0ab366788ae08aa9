"""The summary of a CRD names what an operator must act on."""

import pytest

from pkgupdate.report.crd_changes import summarize_crd_change


def describe_crd_change(old, new):
    return summarize_crd_change(old, new).text


def crd(stored):
    versions = "".join(
        f"  - {{name: {name}, served: true, storage: {str(name == stored).lower()}}}\n"
        for name in ("v1beta1", "v1")
    )
    return f"kind: CustomResourceDefinition\nspec:\n  versions:\n{versions}"


def test_a_new_storage_version_is_named():
    assert describe_crd_change(crd("v1beta1"), crd("v1")).startswith("storage version v1beta1 → v1")
    assert "storage" not in describe_crd_change(crd("v1"), crd("v1") + "  scope: Cluster\n")


WIDGETS = """\
kind: CustomResourceDefinition
spec:
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        properties:
          size:
            description: How large.
            default: 1
            type: integer
    served: true
"""


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("Namespaced", "Cluster", "scope changed"),
        ("  versions:", "  conversion: {strategy: Webhook}\n  versions:", "conversion changed"),
        (
            "- name",
            "- additionalPrinterColumns: [{name: Size}]\n    name",
            "printer columns changed",
        ),
        ("- name", "- deprecated: true\n    name", "1 deprecated version: v1; deprecation changed"),
        ("default: 1", "default: 2", "validation or defaults changed"),
        ("How large.", "How big.", "descriptions or layout changed"),
    ],
)
def test_other_changes_are_named(old, new, words):
    *parts, _line_count = describe_crd_change(WIDGETS, WIDGETS.replace(old, new)).split("; ")
    assert "; ".join(parts) == words
