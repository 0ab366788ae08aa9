"""Files work as editors and shells save them."""

from pathlib import Path

import pytest

from pkgupdate.fleet.inventory import read_fleet
from tests.support.forks import POLICY, config_map


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be"])
@pytest.mark.parametrize("local", ["old", "grün"])
def test_utf_16_is_merged_and_kept(fork, encoding, local):
    def saved(text):
        return ("\ufeff" + text.replace("\n", "\r\n")).encode(encoding)

    fork.release({"cm.yaml": config_map(a="old", b="old")}, "v1")
    fork.release({"cm.yaml": config_map(a="new", b="old")}, "v2")
    fork.get("v1")
    edited = fork.read("cm.yaml").replace("b: old", f"b: {local}")
    fork.edit({"cm.yaml": saved(edited), "Kptfile": saved(fork.read("Kptfile"))})
    for command in ("status", "diff", "blame", "tree", "check"):
        fork.ok(command, "p")
    fork.ok("plan", "p@v2")
    fork.ok("apply")
    assert Path("p/cm.yaml").read_bytes() == saved(edited.replace("a: old", "a: new"))
    assert "ref: v2" in Path("p/Kptfile").read_text(encoding)


def test_driver_keeps_utf_16(fork):
    for name, a, b in ("Oxx", "Ayx", "Bxz"):
        Path(name).write_text(config_map(a=a, b=b), "utf-16")
    fork.ok("merge-driver", "O", "A", "B", "cm.yaml")
    assert Path("A").read_text("utf-16") == config_map(a="y", b="z")


def test_fleet_inventory_may_be_utf_16(tmp_path):
    text = "apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\n"
    (tmp_path / "f").write_text(text + "repositories:\n- url: https://a.example/b\n", "utf-16")
    assert "a.example/b" in repr(read_fleet(tmp_path / "f"))


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        (b"\tx: y\n", "a tab"),
        ("onConflict:\xa0local\n".encode(), "no-break space"),
        ("\xa0\xa0labels: {}\n".encode(), "no-break space"),
        (b"# gr\xfcn\n", "0xFC"),
    ],
)
def test_error_names_the_character_and_its_line(fork, line, cause):
    Path("pkgupdate.yaml").write_bytes(POLICY.encode() + line)
    done = fork.run("config", "validate", "pkgupdate.yaml")
    assert cause in done.out + done.err
    assert "pkgupdate.yaml:5" in done.out + done.err


CASES = sorted((Path(__file__).parents[2] / "testdata/cases/files").iterdir())


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_encoding_case_gives_the_expected_bytes(case, run, tmp_path):
    sides = (f"--{side}={case / side}" for side in ("original", "upstream", "local"))
    assert run("merge", *sides, f"--output={tmp_path / 'out'}").code == 0
    for file in (case / "expected").iterdir():
        assert (tmp_path / "out" / file.name).read_bytes() == file.read_bytes()


def test_moved_file_keeps_its_encoding(fork):
    fork.release({"cm.yaml": config_map(a="old", b="old")}, "v1")
    fork.release({"cm.yaml": None, "moved.yaml": config_map(a="new", b="old")}, "v2")
    fork.get("v1", {"cm.yaml": config_map(a="old", b="mine").encode("utf-16")})
    fork.ok("update", "p@v2")
    assert Path("p/moved.yaml").read_bytes() == config_map(a="new", b="mine").encode("utf-16")
