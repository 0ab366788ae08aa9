"""Which deployers read a package in a work tree."""

from pathlib import Path

import pytest

from pkgupdate.planning.findings.deployers_on_disk import argo_would_apply, is_deployed_by_gitops
from tests.support.deployers import NEW_TAG, PLAIN, WEB, argo, flux, kustomization

OVERLAY = kustomization("apps", resources=["../base/web.yaml"])
CASES = {
    "none": (OVERLAY, False, False),
    "Argo CD": (argo(), True, True),
    "from above": (argo(".", directory={"recurse": True}), True, True),
    "only the folder above": (argo("."), False, False),
    "excluded": (argo(directory={"exclude": "new.*"}), True, False),
    "an overlay": (argo("apps") | OVERLAY, True, False),
    "Flux": (flux(), True, False),
}


@pytest.mark.parametrize(("local", "is_deployed", "is_applied"), CASES.values(), ids=CASES)
def test_only_a_directory_source_applies_any_new_file(site, local, is_deployed, is_applied):
    site.prepare(PLAIN, NEW_TAG, local)
    assert is_deployed_by_gitops(Path("base")) is is_deployed
    assert argo_would_apply(Path("base").resolve(), "new.yaml", WEB.encode()) is is_applied
