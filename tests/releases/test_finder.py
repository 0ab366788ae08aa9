from pkgupdate.releases.finder import NotesDocument, NotesFinder, NotesScope
from pkgupdate.releases.notes_step import notes_step
from pkgupdate.util import text_cache


def test_forks_share_the_excerpts_of_a_changelog_that_is_too_long_for_the_cache(monkeypatch):
    monkeypatch.setattr(text_cache, "MAX_CHARACTERS", 10)
    changelog = NotesDocument("CHANGELOG.md", "", "## v1.1.0\n\n- Removed a flag\n")
    finder = NotesFinder("old", "new", NotesScope(), notes_step("v1.0.0", "v1.1.0"))
    first = finder.excerpts([changelog], [])
    assert len(first) == 1
    assert finder.excerpts([changelog], []) is first
