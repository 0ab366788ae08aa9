"""How the words of a command line are divided into packages and versions."""

from pathlib import Path

import pytest

from pkgupdate.errors import UsageError
from pkgupdate.operations.target import PackageTarget, find_targets, single_target
from tests.support.memory_storage import kptfile


@pytest.fixture(autouse=True)
def packages(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in ("web", "db", "v2"):
        Path(name).mkdir()
        Path(name, "Kptfile").write_text(kptfile())


@pytest.mark.parametrize(
    ("words", "targets"),
    [
        pytest.param("web @v3", [("web", "v3")], id="a space before the version"),
        pytest.param("web db", [("web", None), ("db", None)], id="two packages"),
        pytest.param("web v2", [("web", None), ("v2", None)], id="a folder named like a version"),
        pytest.param("web apps/x", [("web", None), ("apps/x", None)], id="a mistyped path"),
        pytest.param("web x@v3", [("web", None), ("x", "v3")], id="a typo with its own version"),
        pytest.param("web@v3 x", [("web", "v3"), ("x", None)], id="a typo after a version"),
        pytest.param(
            "web x db", [("web", None), ("x", None), ("db", None)], id="a typo among many"
        ),
    ],
)
def test_each_package_gets_its_own_version(words, targets):
    expected = tuple(PackageTarget(Path(name), ref) for name, ref in targets)
    assert find_targets(words.split()).packages == expected


@pytest.mark.parametrize(
    "words", ["web @v3 db", "@v3 web", "web@v3 @v4", "web v3.0.0", "web ^3", "web 4f7e299"]
)
def test_any_other_lone_version_is_refused(words):
    with pytest.raises(UsageError, match="belongs to no package"):
        find_targets(words.split())


def test_a_word_that_may_be_a_branch_is_refused_with_the_right_spelling():
    with pytest.raises(UsageError) as refusal:
        find_targets(["web", "main"])
    assert "write web@main" in refusal.value.hint


def test_a_command_for_one_package_takes_a_version_but_no_second_package():
    assert single_target("web", "@v3") == "web@v3"
    assert single_target("@v3", None) == "@v3"
    with pytest.raises(UsageError, match="only one package"):
        single_target("web", "db")
