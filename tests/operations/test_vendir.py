"""Taking over a folder from vendir."""

from pathlib import Path

import pytest

from pkgupdate.operations.adopt.vendir import vendir_claim
from pkgupdate.planning.tracking.path_selection import parse_selection
from tests.support.forks import config_map

SOURCE = "git: {url: 'https://example.com/up'}, excludePaths: ['**/*_test.yaml']"
CONFIG = f"directories:\n- path: vendor\n  contents:\n  - {{path: p, {SOURCE}}}\n"


def adopt(fork, config):
    fork.release({"a.yaml": config_map("a", size="1")}, "v1.0.0")
    fork.release({"a.yaml": config_map("a", size="2"), "a_test.yaml": config_map("t")}, "v1.0.1")
    fork.edit({"../vendir.yml": config, "../vendor/p/a.yaml": config_map("a", size="1")})
    return " ".join(fork.ok("adopt", "vendor/p", fork.address).split())


def test_the_selection_outlives_the_entry_and_a_second_adoption(fork):
    assert "next: Remove the directory entry of vendor/p from vendir.yml" in adopt(fork, CONFIG)
    fork.edit({"../vendir.yml": CONFIG.replace(SOURCE, "manual: {}")})
    assert "vendir" not in fork.ok("adopt", "vendor/p", "--original", "v1.0.0")
    fork.edit({})
    assert "Verdict: clean" in fork.ok("update", "vendor/p@v1.0.1")
    assert sorted(file.name for file in Path("vendor/p").iterdir()) == ["Kptfile", "a.yaml"]


def test_an_entry_beside_others_becomes_manual(fork):
    assert "with `manual: {}`" in adopt(fork, f"{CONFIG}  - {{path: q, {SOURCE}}}\n")


def claim(folder, copy, config=CONFIG):
    (folder / ".git").mkdir()
    (folder / "vendir.yml").write_text(config)
    (folder / copy).parent.mkdir(parents=True, exist_ok=True)
    (folder / copy).touch()
    return vendir_claim(folder / copy)


@pytest.mark.parametrize(
    ("copy", "is_claimed"), [("vendor/p", True), ("vendor/p/a.yaml", True), ("vendor/pq", False)]
)
def test_vendir_claims_only_what_is_below_an_entry(tmp_path, copy, is_claimed):
    assert (claim(tmp_path, copy) is not None) is is_claimed


@pytest.mark.parametrize(
    ("field", "takes_tests"), [("excludePaths", False), ("includePaths", True)]
)
def test_either_list_of_paths_becomes_a_selection(tmp_path, field, takes_tests):
    annotation = claim(tmp_path, "vendor/p", CONFIG.replace("excludePaths", field)).selection()
    assert parse_selection(annotation).selects("a_test.yaml") is takes_tests


def test_an_entry_that_takes_all_files_needs_no_selection(tmp_path):
    config = CONFIG.replace(", excludePaths: ['**/*_test.yaml']", "")
    assert claim(tmp_path, "vendor/p", config).selection() == ""


@pytest.mark.parametrize(
    ("copy", "fields", "pattern"),
    [
        pytest.param("vendor/p", "directory: {path: x}", "templates/**", id="a directory"),
        pytest.param("vendor/p", "git: {}, newRootPath: c/web", "c/web/templates/*", id="new root"),
        pytest.param("vendor/p/web", "git: {}, newRootPath: c", "c/*/templates/*", id="below"),
    ],
)
def test_patterns_start_at_what_the_entry_fetched(tmp_path, copy, fields, pattern):
    config = CONFIG.replace(SOURCE, f"{fields}, includePaths: ['{pattern}']")
    selection = parse_selection(claim(tmp_path, copy, config).selection())
    assert selection.selects("templates/a.yaml")
    assert not selection.selects("b.yaml")


@pytest.mark.parametrize("has_entry", [True, False])
@pytest.mark.parametrize("target", ["v1.0.1", "v1.0.2"])
def test_a_stored_selection_that_matches_nothing_is_refused_until_adopted_again(
    fork, has_entry, target
):
    """1.1.0 started the patterns at upstream's top, and its empty updates moved the lock."""
    config = CONFIG.replace(SOURCE, "directory: {path: x}, includePaths: [a.yaml]")
    adopt(fork, config)
    fork.edit({})
    fork.ok("update", "vendor/p@v1.0.1")
    kptfile = Path("vendor/p/Kptfile").read_text()
    assert r"\"root\": \"\"" in kptfile
    stored = {
        "../vendor/p/Kptfile": kptfile.replace(r"\"root\": \"\"", r"\"root\": \"p\""),
        "../vendor/p/a.yaml": config_map("a", size="1"),
    }
    fork.edit(stored | ({} if has_entry else {"../vendir.yml": None}))
    fork.release({"a.yaml": config_map("a", size="3")}, "v1.0.2")

    refusal = fork.run("update", f"vendor/p@{target}")
    assert "error[selection-empty]" in refusal.err
    assert "pkgupdate adopt vendor/p" in " ".join(refusal.err.split())

    fork.ok("adopt", "vendor/p")
    fork.edit({})
    assert "Verdict: clean" in fork.ok("update", "vendor/p@v1.0.2")
    assert Path("vendor/p/a.yaml").read_text() == config_map("a", size="3")
    assert ("pkgupdate.dev/select" in Path("vendor/p/Kptfile").read_text()) is has_entry
