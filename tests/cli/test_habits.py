"""A mistake on the command line gets the hint that leads to what was meant."""

import sys

import pytest

from pkgupdate.errors import install_hint
from pkgupdate.journal.state import PENDING, make_state_directory
from pkgupdate.upstream.refs import Refs
from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import Fork, config_map

__all__ = ["isolated_home", "run"]


@pytest.fixture
def fork(tmp_path, run, monkeypatch):
    made = Fork(tmp_path, run)
    monkeypatch.chdir(made.local)
    made.release({"a.yaml": config_map(a="one")}, "v1")
    made.ok("get", f"{made.address}@v1", "infra/metallb")
    return made


@pytest.mark.parametrize(
    ("typed", "hint"),
    [
        ("list", "`pkgupdate status`"),
        ("remove shop", "delete its Kptfile"),
        ("pkg update shop@v2", "`pkgupdate update`"),
        ("fn render shop", "`pkgupdate render`"),
        ("update --ref v2", "pkgupdate update PKG@VERSION"),
        ("version", "`pkgupdate --version`"),
        ("cat shop", "kpt fn source"),
        ("pkg cat shop", "kpt fn source"),
        ("live apply", "kpt live"),
        ("render --output stdout", "--dry-run -o diff"),
        ("render --image-prefix a.io", "KPT_IMAGE_PREFIX"),
        ("eval --fn-config a.yaml", "KEY=VALUE"),
        ("eval --mount a", "with kpt"),
        ("update --preserve-explicit-null", "nulls always stay"),
        ("update --truncate-output=false", "omit it"),
        ("updaet", "'update'"),
    ],
)
def test_the_words_of_another_tool_lead_to_ours(run, typed, hint):
    done = run(*typed.split())
    assert (done.code, hint in done.err) == (2, True), done.err


def test_a_mistyped_package_is_suggested(fork, run):
    assert "did you mean infra/metallb?" in run("update", "metalb").err
    assert "did you mean" not in run("update", "calico").err


def test_recover_at_the_root_names_the_packages_that_need_it(fork, run):
    assert "none of the packages in it needs recovery" in run("recover").err
    (make_state_directory(fork.local / "infra/metallb") / PENDING).touch()
    assert "pkgupdate recover infra/metallb" in run("recover").err


@pytest.mark.parametrize(
    ("mark", "start"),
    [
        ("pipx_metadata.json", "pipx inject tool a b"),
        ("uv-receipt.toml", "uv pip install"),
        ("", ""),
    ],
)
def test_a_missing_extra_is_installed_as_pkgupdate_was(tmp_path, monkeypatch, mark, start):
    (tmp_path / "tool").mkdir()
    (tmp_path / "tool" / mark).touch()
    monkeypatch.setattr(sys, "prefix", str(tmp_path / "tool"))
    monkeypatch.setattr("importlib.util.find_spec", lambda name: object())
    assert install_hint("a", "b").startswith(start or f"{sys.executable} -m pip install a b")


@pytest.mark.parametrize(
    ("version", "library", "advice"),
    [
        ((3, 14), "starlark-go", " 'starlark-go>=1.1.0rc1'"),
        ((3, 15), "starlark-go", "with Python 3.14, and add 'starlark-go>=1.1.0rc1'"),
        ((3, 15), "cel-expr-python", "with Python 3.14, and add cel-expr-python"),
        ((3, 15), "jinja2", " jinja2"),
    ],
)
def test_a_library_is_named_as_this_python_can_install_it(monkeypatch, version, library, advice):
    monkeypatch.setattr(sys, "version_info", version)
    hint = install_hint(library)
    monkeypatch.undo()
    assert hint.removesuffix("; it has no build for this one").endswith(advice)
    assert ("Python 3.14" in hint) is ("Python 3.14" in advice)


@pytest.mark.parametrize(
    ("typed", "meant"),
    [("1.13.0", "web-chart-1.13.0"), ("0.13", "v0.13.0, v0.13.1"), ("mian", "main")],
)
def test_an_unknown_ref_leads_to_the_tags_of_that_version(typed, meant):
    tags = dict.fromkeys(("v0.1.13", "v0.13.0", "v0.13.1", "v11.13.0", "web-chart-1.13.0"), "")
    error = Refs({"main": ""}, tags, {}).unknown_ref_error(typed, "upstream")
    assert error.hint.startswith(f"did you mean: {meant}")


def test_an_address_without_a_host_is_explained(fork, run):
    assert "start with its host" in run("get", "acme/shop/deploy@v1").err
    assert "start with its host" not in run("get", "infra/metallb@v9", "copy").err


def test_status_in_an_untracked_repository_points_to_setup(tmp_path, run, monkeypatch):
    monkeypatch.chdir(Fork(tmp_path, run).local)
    assert "pkgupdate setup" in run("status").err
