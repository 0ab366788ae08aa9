"""Kptfiles that record their source elsewhere: in annotations, or as kpt 0.x did."""

import pytest

from pkgupdate.errors import DocumentError, PackageError
from pkgupdate.kptfile.kptfile import (
    LockSection,
    UpstreamSection,
    format_upstream,
    read_kptfile,
    without_fields,
)
from pkgupdate.kptfile.rewrite import set_upstream, without_render_status
from pkgupdate.util.limits import LIMITS
from tests.support.locked_kptfiles import HEAD, chart

REPO = "https://example.com/shop"


def read(text):
    return read_kptfile(text.encode())


def test_the_lock_of_a_chart_is_its_stored_base():
    lock = read(chart("1.0.0")).lock
    assert lock == LockSection(f"helm::{REPO}", "/", "1.0.0", "base-1.0.0")
    assert format_upstream(lock) == f"{REPO}@1.0.0"


def test_an_update_of_a_git_file_changes_only_annotations():
    lock = LockSection(REPO, "/all.yaml", "v2", "b" * 40)
    content = set_upstream(read(chart("v1", "git-file")), UpstreamSection(*lock[:3]), lock)
    assert read_kptfile(content).lock == lock
    assert b"upstream" not in content


def test_a_source_type_of_a_later_release_is_an_error():
    with pytest.raises(PackageError) as caught:
        read(chart("1.0.0", "s3")).validate()
    assert "'s3' is unknown to this release" in caught.value.why


def test_kpt_0_gets_its_commit_and_no_field_that_it_rejects():
    lock = LockSection(REPO, "/a", "v2", "b" * 40)
    old = read(HEAD.replace("/v1", "/v1alpha1"))
    new = read_kptfile(set_upstream(old, UpstreamSection(*lock[:3], "fast-forward"), lock))
    assert new.lock == lock
    assert "upstreamLock" not in new.document.text
    assert "updateStrategy" not in new.document.text


def test_a_missing_lock_is_an_error():
    with pytest.raises(PackageError) as caught:
        read(HEAD).require_lock()
    assert caught.value.code == "lock-missing"


def test_a_large_file_is_refused_before_it_is_decoded(monkeypatch):
    monkeypatch.setattr(LIMITS, "max_yaml_size", 10)
    with pytest.raises(DocumentError) as caught:
        read_kptfile(b"\xff" * 11)
    assert caught.value.code == "too-large"


def test_what_has_no_own_fields_stays_as_it_is():
    assert without_fields(["status"]) == ["status"]
    assert without_render_status(read(HEAD)) == HEAD.encode()


def test_a_chart_has_its_own_upstream():
    assert read(chart("1.0.0")).has_own_upstream
    assert not read(HEAD).has_own_upstream


def test_a_generator_without_an_address_is_shown_as_such():
    assert format_upstream(LockSection("generator::", "/", "1.0", "base")) == "generator@1.0"
