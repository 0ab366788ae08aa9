"""A small CRD."""


def pool_crd(versions=("v1",), **fields):
    """Return the data of a CRD whose `spec` has these fields."""

    def version(name):
        spec = {"type": "object", "properties": {key: {**field} for key, field in fields.items()}}
        schema = {"type": "object", "properties": {"spec": spec}}
        return {"name": name, "served": True, "schema": {"openAPIV3Schema": schema}}

    names = {"kind": "Pool", "plural": "pools"}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": "pools.example.org"},
        "spec": {"group": "example.org", "names": names, "versions": list(map(version, versions))},
    }
