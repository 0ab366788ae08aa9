"""An advised command reaches its package, whatever the package is called."""

import subprocess
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pkgupdate.advice import PKG, REF, about, command, readdress, subpackage
from pkgupdate.errors import PkgUpdateError
from pkgupdate.secrets.printable import printable


def words_in_a_shell(line: str) -> list[str]:
    script = f"pkgupdate() {{ printf '%s\\0' \"$@\"; }}; {line}"
    shown = subprocess.run(["bash", "-c", script], capture_output=True, check=True).stdout
    return shown.decode().split("\0")[:-1]


@pytest.mark.parametrize(
    ("folder", "word"),
    [
        ("apps/shop", "apps/shop"),
        ("my shop", "'my shop'"),
        ("-shop", "./-shop"),
        ("@shop", "./@shop"),
        ("show", "./show"),
        ("PKG", "./PKG"),
        ("kube-system/calico.yaml", "kube-system/calico.yaml"),
        ("", "."),
    ],
)
def test_a_path_is_no_option_ref_or_subcommand(folder, word):
    assert command("plan", Path(folder)) == f"pkgupdate plan {word}"


def test_a_path_below_the_working_directory_is_relative(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert command("undo", tmp_path / "a", tmp_path / "-b") == "pkgupdate undo a ./-b"
    assert command("undo", tmp_path.parent / "c") == f"pkgupdate undo {tmp_path.parent}/c"


def test_protect_takes_its_package_as_an_option():
    template = command("protect", PKG, "Deployment/web")
    assert readdress(template, Path("shop")) == "pkgupdate protect --package shop Deployment/web"


@pytest.mark.parametrize("name", ["a b", "it's", "$(id)", "a`b`", "a\nb", "a\x1b[2J", "é\\n", "*"])
def test_a_shell_passes_the_package_unchanged(processes, name):
    line = command("update", Path(name), "--original", name, ref=">=1 <2")
    assert printable(line) == line
    assert "`" not in line
    assert words_in_a_shell(line) == ["update", f"{name}@>=1 <2", "--original", name]


@pytest.mark.integration
@given(st.text("ab .-@/'`\\\n", min_size=1), st.text("ab .-@/'`\\\n", min_size=1))
def test_readdressing_gives_the_command_for_the_new_path(first, second):
    def sentence(package):
        return f"Run `{command('render', package)}`, or: {command('update', package, ref='v2')}"

    filled = readdress(sentence(PKG), Path(first))
    assert filled == sentence(Path(first))
    assert readdress(filled, Path(second), old=Path(first)) == sentence(Path(second))


def test_other_packages_and_prose_stay():
    text = "PKG is shop; `pkgupdate diff shop-eu` and `pkgupdate diff shop.yaml`"
    assert readdress(text, Path("x")) == readdress(text, Path("x"), old=Path("shop")) == text


def test_a_subpackage_is_found_below_its_parent():
    line = readdress(command("update", subpackage("my db")), Path("my shop"))
    assert line == "pkgupdate update 'my shop'/'my db'"


@pytest.mark.parametrize(("ref", "target"), [("v2", "shop@v2"), (None, "shop")])
def test_an_error_repeats_the_update_that_was_asked_for(ref, target):
    hint = f"{command('plan', PKG, '--edit', ref=REF)}\n{command('adopt', PKG)}"
    with pytest.raises(PkgUpdateError) as raised, about(Path("shop"), ref):
        raise PkgUpdateError("collisions", "stopped", hint=readdress(hint, subpackage("db")))
    assert raised.value.hint == f"pkgupdate plan {target} --edit\npkgupdate adopt shop/db"
