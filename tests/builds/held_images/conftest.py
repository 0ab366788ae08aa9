import shutil

import pytest

from tests.support.conda_programs import program


@pytest.fixture(params=["helm", "no helm"])
def has_helm(request, programs, monkeypatch):
    if request.param == "helm":
        (programs / "helm").symlink_to(program("helm"))
    else:
        which = shutil.which
        monkeypatch.setattr(shutil, "which", lambda n, **o: None if n == "helm" else which(n, **o))
    return request.param == "helm"
