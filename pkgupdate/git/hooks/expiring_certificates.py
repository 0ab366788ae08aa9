"""Report certificates that are close to expiry, for a `check` that runs on a schedule."""

from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Final

from pkgupdate.document.encoding import decode
from pkgupdate.git.repository.process import Git
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import Tree
from pkgupdate.references.fields import find_fields
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.package_site import site_on_disk

if TYPE_CHECKING:
    from pkgupdate.sources.certificates import Certificate

_BEGINNINGS: Final = ("-----BEGIN CERTIFICATE", "LS0tLS1CRUdJTiBDRVJUSUZJQ0FU")
"""Plain, and in base64."""
_SERIAL_NUMBER_WITHIN: Final = 200
"""The characters at the start of a certificate in base64 by which it differs from any other."""


def expiring_certificates(tree: Tree, root: Path) -> Iterator[MergeWarning]:
    """Look into Secrets and `caBundle` fields. A ConfigMap often has a store of old roots.

    root: the package on disk, whose history shows which certificates are only placeholders.
    """
    for path, entry in sorted(tree.entries.items()):
        if not path.endswith(MANIFEST_SUFFIXES) or not entry.kind.is_file:
            continue
        text = decode(tree.read(path)) or ""
        if _has_certificate(text):
            yield from _warnings_in_file(path, text, root)


def _has_certificate(text: str) -> bool:
    return any(beginning in text for beginning in _BEGINNINGS)


def _warnings_in_file(path: str, text: str, root: Path) -> Iterator[MergeWarning]:
    from pkgupdate.sources.certificates import deciding_certificate

    for resource in split_manifests(path, text):
        if not resource.name or not _has_certificate(resource.text):
            continue
        patterns = ("data.*", "stringData.*") if resource.kind == "Secret" else ("**.caBundle",)
        for pattern in patterns:
            for field, value in find_fields(resource.data, pattern):
                certificate = deciding_certificate(str(value))
                problem = certificate.expiry_problem() if certificate else ""
                if certificate and problem and not _is_placeholder(certificate, value, root, path):
                    message = f"this certificate {problem}"
                    yield MergeWarning("stale-certificate", path, resource.id, field, message)


def _is_placeholder(certificate: Certificate, value: object, root: Path, path: str) -> bool:
    """Return whether the history shows that it had already expired when it was first committed.

    Upstreams ship such a `caBundle` for their controller to replace, and nobody can renew it.
    """
    git = Git(root)
    is_complete = git.run("rev-parse", "--is-shallow-repository").text == "false"
    if certificate.expires > datetime.now(UTC) or not is_complete:
        return False
    search = ("log", "--no-show-signature", "--format=%at %ct", f"-S{_identifying_text(value)}")
    file = f":(literal){site_on_disk(root).stored_name(path)}"
    expiry = int(certificate.expires.timestamp())
    times = git.run(*search, "--follow", "--", file).text.split()
    if not times or min(map(int, times)) < expiry:
        return False
    # It may have been in a different file while it was valid.
    earlier = git.run(*search, "-1", f"--until={expiry}")
    return not (earlier.status or earlier.text)


def _identifying_text(value: object) -> str:
    """Return a part of the first certificate that is on one line, and has no private key."""
    text = str(value)
    plain, _ = _BEGINNINGS
    if plain in text:
        return text.partition(f"{plain}-----")[2].split()[0]
    return text.split()[0][:_SERIAL_NUMBER_WITHIN]
