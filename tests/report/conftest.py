import pytest

from pkgupdate.report import posted


@pytest.fixture
def own_words_shown(monkeypatch):
    """For a test of the layout: Markdown treats each local word as harmless."""
    monkeypatch.setattr(posted, "hide_in_value", lambda value, *_: value)
