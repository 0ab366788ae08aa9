"""Name the hooks that have only `generateName`, which Argo CD accepts and kustomize does not."""

import json

from pkgupdate.builds.usage import RepositoryFile
from pkgupdate.document.encoding import file_text
from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.package.checks.deployers import is_argo_hook
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import value_at_path
from pkgupdate.references.index import Manifest


def with_named_hooks(file: RepositoryFile) -> RepositoryFile:
    """Return a file of a `directory` source as kustomize can build it."""
    if file.is_link or b"generateName" not in file.content:
        return file
    documents = split_manifests("", file_text(file))
    if not any(map(_is_unnamed_hook, documents)):
        return file
    texts = (_with_name(m) if _is_unnamed_hook(m) else m.text for m in documents)
    return RepositoryFile("".join(f"---\n{text}" for text in texts).encode(errors="replace"))


def _is_unnamed_hook(document: Manifest) -> bool:
    if not document.name or "generateName" not in document.text:
        return False
    return not value_at_path(document.data, "metadata.name") and is_argo_hook(document)


def _with_name(hook: Manifest) -> str:
    """Like the API server, append to the prefix, which alone is not a valid name."""
    data = kubernetes_data(hook.value)
    assert isinstance(data, dict)
    metadata = value_at_path(data, "metadata") | {"name": f"{hook.name}generated"}
    return json.dumps(data | {"metadata": metadata}, default=str, ensure_ascii=False) + "\n"
