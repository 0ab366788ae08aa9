"""Upstream's script cannot redirect the next update, and sees nothing of the user's machine."""

import sys
from types import SimpleNamespace

import pytest

from pkgupdate.functions import starlark, starlark_process
from pkgupdate.functions.failures import Unsupported
from pkgupdate.functions.starlark_modules import module_functions
from pkgupdate.functions.starlark_source import runnable_source
from tests.support.extras import needs_starlark
from tests.support.function_runs import kptfile_with, krm_resource, render_error, rendered_files

GIT = {"repo": "https://example.com/shop", "directory": "/", "ref": "v1"}
LOCK = {"type": "git", "git": GIT | {"commit": "a" * 40}}
NAMES = 'kptfile, web = ctx.resource_list["items"]\n'


def with_script(source, **fields):
    step = {"image": "starlark:v0.5.0", "configMap": {"source": source and NAMES + source}}
    kptfile = kptfile_with(step, upstream={"type": "git", "git": GIT}, upstreamLock=LOCK)
    return {"Kptfile": kptfile, "web.yaml": krm_resource("web", **fields)}


@needs_starlark
@pytest.mark.parametrize(
    "source", ['kptfile["upstreamLock"]["git"]["commit"] = "b" * 40', 'kptfile.pop("upstreamLock")']
)
def test_a_script_cannot_change_the_lock(source, processes):
    error = render_error(with_script(source), runs_scripts=True)
    assert error.code == "function-failed"
    assert error.why == "a script cannot change `upstreamLock` in Kptfile"


@needs_starlark
def test_a_script_can_change_the_rest_of_the_kptfile(processes):
    changed = rendered_files(with_script('kptfile["info"] = {"site": "a"}'), runs_scripts=True)
    assert changed["Kptfile"]["info"] == {"site": "a"}
    assert changed["Kptfile"]["upstreamLock"] == LOCK


@needs_starlark
def test_a_script_sees_an_empty_environment(monkeypatch, processes):
    monkeypatch.setenv("SHOP_TOKEN", "swordfish")
    changed = rendered_files(with_script('web["seen"] = ctx.environment'), runs_scripts=True)
    assert changed["web.yaml"]["seen"] == {}


@needs_starlark
def test_the_interpreters_process_does_not_inherit_the_environment(monkeypatch, processes):
    monkeypatch.setenv("SHOP_TOKEN", "swordfish")
    list_variables = "import json, os; print(json.dumps({'failure': ' '.join(os.environ)}))"
    monkeypatch.setattr(starlark, "_START", list_variables)
    monkeypatch.setattr(starlark, "_interpret", starlark._interpret.__wrapped__)  # no cache
    variables = render_error(with_script("pass"), runs_scripts=True).why.split()
    assert "GOMEMLIMIT" in variables
    assert {"SHOP_TOKEN", "HOME", "PATH"}.isdisjoint(variables)


def test_a_script_runs_only_on_request():
    error = render_error(with_script("pass"))
    assert error.code == "function-unknown"
    assert "a script runs only on request" in error.why


def test_a_script_needs_a_source():
    error = render_error(with_script(""), runs_scripts=True)
    assert (error.code, error.why) == ("function-config", "it has no source")


@needs_starlark
def test_a_resource_with_a_nul_character_goes_to_kpt(processes):
    error = render_error(with_script("pass", text="a\0b"), runs_scripts=True)
    assert error.code == "function-unknown"
    assert "a string has a NUL character" in error.why


def test_a_script_with_a_nul_character_goes_to_kpt():
    with pytest.raises(Unsupported, match="the script has a NUL character"):
        runnable_source("a = 1\0")


@pytest.mark.parametrize(
    ("value", "why"),
    [(float("inf"), "cannot encode the float inf"), ({404: "gone"}, "a key is not a string")],
)
def test_a_script_cannot_encode_what_json_lacks(value, why):
    with pytest.raises(ValueError, match=why):
        module_functions()["json.encode"](value)


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux counts the parent's memory")
def test_the_memory_limit_does_not_count_the_parents_peak(monkeypatch):
    parents_peak = SimpleNamespace(ru_maxrss=1 << 40)
    monkeypatch.setattr(starlark_process.resource, "getrusage", lambda who: parents_peak)
    assert 0 < starlark_process._peak_memory() < parents_peak.ru_maxrss
