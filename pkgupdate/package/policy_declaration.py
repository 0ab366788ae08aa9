"""Declare `pkgupdate.policy` in a Kptfile, without which the package may not have that file."""

from pkgupdate.document.encoding import encode_like_previous
from pkgupdate.kptfile import KPTFILE
from pkgupdate.kptfile.kptfile import read_kptfile
from pkgupdate.kptfile.rewrite import set_tracking
from pkgupdate.settings.policy_file import UNDEPLOYED_POLICY


def with_policy_declared(content: bytes, path: str = KPTFILE) -> bytes:
    """Return a Kptfile with the annotation. Raises PackageError `kptfile-broken`."""
    kptfile = read_kptfile(content, path)
    if kptfile.tracking.get("policy-file") == UNDEPLOYED_POLICY:
        return content
    declared = set_tracking(kptfile, kptfile.tracking | {"policy-file": UNDEPLOYED_POLICY})
    return encode_like_previous(content, declared)
