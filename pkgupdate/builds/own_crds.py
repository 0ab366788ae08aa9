"""Find the package's CRDs, which stay its own if the team deploys them with a different build."""

from pkgupdate.builds.targets import RepositoryUpdate
from pkgupdate.document.encoding import file_text
from pkgupdate.merge.resource_id import CRD_KIND
from pkgupdate.package.model.manifests import abridged_manifests
from pkgupdate.references.files import join_path
from pkgupdate.references.index import Manifest
from pkgupdate.util.file_names import MANIFEST_SUFFIXES


def own_crds(update: RepositoryUpdate) -> list[Manifest]:
    """Return the CRDs in the package's files after an update."""
    texts = {}
    for name in sorted({*update.files.entries, *update.changed}):
        path = join_path(update.package, name)
        if path.endswith(MANIFEST_SUFFIXES) and update.is_in_package(path):
            text = file_text(update.after(path))
            if CRD_KIND in text:
                texts[path] = text
    return [m for m in abridged_manifests(texts, texts.__getitem__) if m.kind == CRD_KIND]
