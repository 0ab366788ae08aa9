"""Write the package context, as `kpt pkg get --for-deployment` does."""

from typing import Final

from pkgupdate.document.encoding import decode_lenient
from pkgupdate.document.kubernetes_values import map_at_path
from pkgupdate.functions.resources import Resources, replace_files
from pkgupdate.kptfile import PACKAGE_CONTEXT, PACKAGE_CONTEXT_NAME
from pkgupdate.kptfile.functions import matches_config_ref
from pkgupdate.package.tree import EMPTY_TREE, Tree

_TEMPLATE: Final = f"""\
apiVersion: v1
kind: ConfigMap
metadata:
  name: {PACKAGE_CONTEXT_NAME}
  annotations:
    config.kubernetes.io/local-config: "true"
"""


def package_context(tree: Tree, name: str) -> bytes:
    """Return the package's context file with `data.name` set, keeping its other content."""
    content = tree.read(PACKAGE_CONTEXT) if PACKAGE_CONTEXT in tree.entries else b""
    tree = replace_files(EMPTY_TREE, {PACKAGE_CONTEXT: content})
    if PACKAGE_CONTEXT_NAME not in (text := decode_lenient(content)):
        text = f"{_TEMPLATE}---\n{text}" if text else _TEMPLATE
        tree = replace_files(tree, {PACKAGE_CONTEXT: text.encode()})
    resources = Resources(tree)
    for item in resources.items:
        if matches_config_ref(
            item.document.data, {"kind": "ConfigMap", "name": PACKAGE_CONTEXT_NAME}
        ):
            resource = item.read()
            item.write(resource | {"data": map_at_path(resource, "data") | {"name": name}})
    return resources.edited_tree().read(PACKAGE_CONTEXT)
