"""Every setting has one owner, and each front end reads a package's settings from its own files."""

import json
from dataclasses import fields

import pytest

from pkgupdate.errors import UsageError
from pkgupdate.kptfile.kptfile import GENERATOR, HELM, read_package_kptfile
from pkgupdate.planning.update_options import (
    PackageSettings,
    RunOptions,
    SourceInput,
    UpdateRequest,
)
from pkgupdate.settings.config import load_config
from pkgupdate.settings.table import SETTINGS
from pkgupdate.util.limits import Limits
from tests.support.command_fixtures import isolated_home, run
from tests.support.forks import POLICY
from tests.support.upstream_repo import config_map, git, kptfile, write_files

__all__ = ["isolated_home", "run"]

OF_THE_PROCESS = {limit.name for limit in fields(Limits)}
CHOOSES_THE_OPERATION = {"walk", "fail_on_review"}
OTHER_VALUES = {"seconds": 7.0, "path": "cache", "list": ("x",), "range": "patch"}


def other_value(setting):
    if setting.kind == "bool":
        return not load_config(None)[setting.name]
    others = [choice for choice in setting.choices if choice != setting.default]
    return others[0] if others else OTHER_VALUES.get(setting.kind, 7)


def owners(setting):
    """The types whose value changes with the setting."""
    base = {"render": "best-effort"}  # without it, the settings of functions have no effect
    changed = base | {setting.name: other_value(setting)}
    loaders = {
        RunOptions: RunOptions.load,
        PackageSettings: lambda flags: PackageSettings.from_config(load_config(None, flags)),
    }
    return [owner for owner, load in loaders.items() if load(base) != load(changed)]


@pytest.mark.integration
@pytest.mark.parametrize(
    "setting",
    [s for s in SETTINGS if s.name not in OF_THE_PROCESS | CHOOSES_THE_OPERATION],
    ids=lambda setting: setting.name,
)
def test_a_setting_has_one_owner_which_is_the_package_if_a_policy_may_set_it(setting):
    (owner,) = owners(setting)
    assert owner is PackageSettings or setting.where == "user"


def test_no_field_can_be_read_from_two_of_the_types():
    names = [*RunOptions._fields, *PackageSettings._fields, *UpdateRequest._fields]
    assert len(names) == len(set(names))


def test_neither_the_run_nor_the_request_has_a_field_for_a_setting_of_a_package():
    of_packages = {setting.name for setting in SETTINGS if setting.where == "policy"}
    assert of_packages.isdisjoint({*RunOptions._fields, *UpdateRequest._fields, *OF_THE_PROCESS})


@pytest.fixture
def team(tmp_path, monkeypatch):
    """The team's repository, beside a catalog with v1.0.0 and the prerelease v1.1.0-rc.1."""
    catalog, team = tmp_path / "catalog.git", tmp_path / "team"
    for repository in (catalog, team):
        git(tmp_path, "init", "-q", repository.name)
    for tag in ("v1.0.0", "v1.1.0-rc.1"):
        secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: s\nstringData:\n  key: a\n"
        write_files(catalog, {"app/app.yaml": config_map("app", tag=tag), "app/s.yaml": secret})
        git(catalog, "add", "-A")
        git(catalog, "commit", "-qm", tag)
        git(catalog, "tag", tag)
    monkeypatch.chdir(team)
    return team


def address(team, ref):
    return f"{team.parent}/catalog.git/app@{ref}"


def policy(text):
    return f"apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n{text}\n"


def locked_ref(package):
    return read_package_kptfile(package).lock.ref


def test_each_of_several_packages_follows_its_own_prereleases_setting(team, run):
    for name in ("staging", "production"):
        run("get", address(team, "v1.0.0"), name)
    write_files(team, {"staging/pkgupdate.yaml": policy("prereleases: true")})
    git(team, "add", "-A")
    git(team, "commit", "-qm", "two copies")
    for command in ("status", "outdated"):
        listed = json.loads(run(command, "--format", "json").out)["packages"]
        assert [p["directory"] for p in listed if p["behind"]] == ["staging"]
    assert run("update", "--all", "@latest").code == 0
    assert locked_ref(team / "staging") == "v1.1.0-rc.1"
    assert locked_ref(team / "production") == "v1.0.0"


def test_get_follows_the_policy_around_the_new_package(team, run):
    write_files(team, {"staging/pkgupdate.yaml": policy("prereleases: true")})
    write_files(team, {"production/pkgupdate.yaml": policy("requireSigned: true")})
    assert run("get", address(team, "latest"), "staging/app").code == 0
    assert locked_ref(team / "staging/app") == "v1.1.0-rc.1"
    assert "error[signature-missing]" in run("get", address(team, "latest"), "production/app").err
    assert run("get", address(team, "latest"), "production/app", "--no-require-signed").code == 0


@pytest.mark.parametrize(
    "text",
    [
        "protect: [{resource: ConfigMap/app}]",
        "scope: [{resource: ConfigMap/other}]",
        "rules: [{when: 'true', then: skip}]",
        "keepSecrets: true",
        "onConflict: local",
    ],
)
def test_a_policy_keeps_nothing_out_of_a_new_package(team, run, text):
    write_files(team, {"pkgupdate.yaml": policy(text)})
    assert run("get", address(team, "v1.0.0"), "app").code == 0
    assert "v1.0.0" in (team / "app/app.yaml").read_text()
    assert "key: a" in (team / "app/s.yaml").read_text()


def test_a_subpackage_gets_no_rule_that_is_not_inherited(tmp_path):
    rules = "customize: {namespaces: {shop: ours}, inherit: false}\n"
    write_files(tmp_path, {"Kptfile": kptfile("app"), "pkgupdate.yaml": POLICY + rules})
    settings = PackageSettings.from_config(load_config(tmp_path))
    assert settings.rules_for("") == settings.customize
    assert settings.rules_for("db") != settings.customize


@pytest.mark.parametrize(
    ("option", "value", "fitting", "other"),
    [("paths", ["out"], GENERATOR, HELM), ("helm", {"namespace": "shop"}, HELM, GENERATOR)],
)
def test_an_option_for_a_different_kind_of_source_is_refused(option, value, fitting, other):
    given = SourceInput()
    given.require_applicable_options("url")
    setattr(given, option, value)
    given.require_applicable_options(fitting)
    with pytest.raises(UsageError, match="a package that was created with"):
        given.require_applicable_options(other)
