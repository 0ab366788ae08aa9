"""Taking over a folder from vendir."""

from pathlib import Path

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
