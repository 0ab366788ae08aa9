"""A diff against a stored base never writes one of its digests."""

from pkgupdate.inspect.placeholders import placeholder_warnings, placeholders_in
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.report.unified import has_masked_hunks, render_diff
from pkgupdate.sources.masking import private_placeholder


def change_of(old_host):
    texts = (f"spec:\n  host: {host}\n" for host in (old_host, "shop.example"))
    return FileChange("web.yaml", *(FileState.whole(FileKind.FILE, t.encode()) for t in texts))


def is_refused(change):
    diff = render_diff([change], masks=None, placeholders=placeholders_in([change]))
    return has_masked_hunks(diff)


def test_a_digest_is_named_and_invalidates_its_hunk():
    change = change_of(private_placeholder("old.example", "salt"))
    [warning] = placeholder_warnings([change])
    assert "web.yaml" in warning and "`spec.host`" in warning
    assert is_refused(change)


def test_a_known_value_stays_reversible():
    change = change_of("old.example")
    assert not list(placeholder_warnings([change]))
    assert not is_refused(change)
