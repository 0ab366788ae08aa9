"""An identifier reads back as the identity that it was made of."""

from itertools import product

import pytest

from pkgupdate.merge.resource_id import parse_resource_id
from pkgupdate.package.model.identity import Identity


@pytest.mark.parametrize(
    ("group", "namespace", "name"),
    list(product(("", "apps", "3scale.net"), ("", "shop"), ("web", "CustomResourceDefinition"))),
)
def test_an_identifier_has_all_parts_of_its_identity(group, namespace, name):
    identity = Identity(group, "Role", namespace, name)
    parsed = parse_resource_id(str(identity))
    assert tuple(parsed) == tuple(identity)
    assert not parsed.is_crd
