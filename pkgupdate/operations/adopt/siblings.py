"""Find the files beside an adopted one that were copied from the same upstream folder.

Traefik has ten CRD files, of which one identifies it. The other nine need its updates too.
"""

import posixpath

from pkgupdate.adoption.features import resource_keys_in
from pkgupdate.advice import command
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import GIT_FILE, read_kptfile
from pkgupdate.operations.adopt.copy import Adoption, LocalCopy
from pkgupdate.planning.repositories import Repositories
from pkgupdate.planning.tracking.selected_files import SelectedFile, selected_tree
from pkgupdate.planning.tracking.untracked_copies import untracked_manifests
from pkgupdate.secrets.printable import printable
from pkgupdate.upstream.address import Address
from pkgupdate.util.listing import abbreviate_names


def note_siblings(copy: LocalCopy, adoption: Adoption, repositories: Repositories) -> None:
    """Name the untracked files that have the name and a resource of a file in upstream's folder."""
    kptfile = read_kptfile(copy.workspace.read(KPTFILE))
    if kptfile.source_type != GIT_FILE:
        return
    lock = kptfile.require_lock()
    upstream, folder = repositories.open(lock.repo), posixpath.dirname(lock.directory)
    candidates = [
        SelectedFile(name, posixpath.join(folder, name), lock.commit)
        for name in untracked_manifests(copy.tree, adoption.files)
        if "/" not in name
    ]
    namesakes = [file for file in candidates if upstream.is_file(file.commit, file.path)]
    if not namesakes:
        return
    released = selected_tree(upstream, namesakes)
    for name, path, _ in namesakes:
        if resource_keys_in(copy.tree.read(name)) & resource_keys_in(released.read(name)):
            adoption.siblings[name] = Address(lock.repo, path, lock.ref)
    if adoption.siblings:
        names = abbreviate_names(list(adoption.siblings))
        name, address = next(iter(adoption.siblings.items()))
        adopt = command("adopt", copy.path.with_name(name), address.redacted())
        text = f"also copied from that folder, but not tracked: {names}; add each as in `{adopt}`"
        adoption.notes.append(printable(text))
