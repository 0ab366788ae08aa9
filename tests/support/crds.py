"""Small CRDs, and custom resources to check against them."""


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


def crd(properties, more="", version="v1"):
    return f"""apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: databases.example.com
spec:
  group: example.com
  names: {{kind: Database, plural: databases}}
  scope: Namespaced
  versions:
  - name: {version}
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        description: A database,
          on two lines.
        type: object
        properties:
          spec: {{type: object, properties: {properties}{more}}}
"""


def database(spec):
    return f"apiVersion: example.com/v1\nkind: Database\nmetadata:\n  name: own\nspec: {spec}\n"


OLD = crd("{size: {type: integer}, mode: {type: string}, tls: {type: boolean}}")
SIZE = "{size: {type: integer}, mode: {type: string}}"
SCHEMA_CASES = [
    (crd("{size: {type: integer}}"), "{size: 1, mode: a}", "spec.mode: the CRD has no such field"),
    (crd("{mode: {type: string, enum: [b]}}"), "{mode: a}", "spec.mode: the CRD refuses this"),
    (crd("{mode: {type: string, pattern: '^b'}}"), "{mode: a}", "(pattern: ^b)"),
    (crd("{size: {type: string}}"), "{size: 1}", "(type: string)"),
    (crd(SIZE, ", required: [size]"), "{mode: a}", "'size' is a required property"),
    (crd(SIZE, ", required: [size]"), "{size: null}", "'size' is a required property"),
    (crd("{size: {type: integer, default: 1}}", ", required: [size]"), "{}", ""),
    (crd("{size: {type: integer, nullable: true}}", ", required: [size]"), "{size: null}", ""),
    (crd("{size: {x-kubernetes-int-or-string: true}}"), "{size: 1}", ""),
    (crd("{}", ", x-kubernetes-preserve-unknown-fields: true"), "{mode: a}", ""),
    (crd("{mode: {type: string, pattern: '^[[:alpha:]]$'}}"), "{mode: a}", ""),
    (crd(SIZE), "{size: 1}", ""),
]
