"""Which remedy suits the text of a resource."""

from pkgupdate.builds.deployers.flux_uses import annotation_for, needs_substitution
from pkgupdate.package.model.manifests import split_manifests
from tests.support.flux_repositories import config


def resource(text):
    return split_manifests("a.yaml", config(script=text))[0]


def test_only_a_defined_name_needs_substitution():
    assert needs_substitution(resource("${A} ${DOMAIN:-a}"), {"DOMAIN"})
    assert not needs_substitution(resource("${A} $${DOMAIN}"), {"DOMAIN"})


def test_the_annotation_replaces_earlier_escapes():
    assert "undo" in annotation_for([resource("$${A} ${B}")])
    assert "undo" not in annotation_for([resource("${B}")])
