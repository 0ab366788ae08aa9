import os

import pytest

from tests.bot.stages.team import Team
from tests.support.copies import copies, source  # noqa: F401


@pytest.fixture
def new_team(copies, monkeypatch):  # noqa: F811
    for name in list(os.environ):
        if name.startswith(("GITHUB_", "GITLAB_", "GITEA_", "FORGEJO_", "CI_")):
            monkeypatch.delenv(name)
    return lambda *packages, kind=Team: kind(copies, monkeypatch, packages)
