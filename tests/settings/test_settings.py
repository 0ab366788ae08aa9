"""Settings: precedence, the policy file, its errors, and `protect`."""

import json
import os
import re
import shlex
import shutil
import subprocess
from importlib.resources import files
from pathlib import Path

import jsonschema
import pytest
import yaml

from pkgupdate.errors import PkgUpdateError
from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.policy import OnConflict, Target
from pkgupdate.planning.update_options import PackageSettings
from pkgupdate.settings.config import load_config
from pkgupdate.settings.policy_file import parse_target, read_policy_file
from pkgupdate.settings.table import SETTINGS
from pkgupdate.util.limits import LIMITS
from tests.support.example import git
from tests.support.program import Run

HEADER = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: p\n"


def write_policy(folder: Path, body: str) -> None:
    (folder / "pkgupdate.yaml").write_text(HEADER + body)


@pytest.mark.parametrize(
    ("flags", "is_saved"),
    [
        ({}, False),
        ({"save_strategy": True}, True),
        ({"kpt_compat": True}, True),
        ({"kpt_compat": True, "save_strategy": False}, False),
    ],
)
def test_kpt_compat_saves_the_strategy(flags: dict[str, bool], is_saved: bool) -> None:
    config = load_config(None, flags, environment={"PKGUPDATE_CONFIG": os.devnull})
    assert PackageSettings.from_config(config).save_strategy is is_saved


def test_flag_overrides_environment_policy_and_user_config(tmp_path: Path) -> None:
    user = tmp_path / "user.yaml"
    env = {"PKGUPDATE_CONFIG": str(user)}

    def found() -> tuple[str, str]:
        row = load_config(tmp_path, flags, environment=env).values["on_conflict"]
        return row.value, row.source

    flags: dict[str, str | None] = {"on_conflict": None}
    assert found() == ("rules", "default")
    user.write_text("onConflict: local\ntimeout: 5\n")
    assert found() == ("local", str(user))
    write_policy(tmp_path, "onConflict: fail\n")
    assert found() == ("fail", str(tmp_path / "pkgupdate.yaml"))
    env["PKGUPDATE_ON_CONFLICT"] = "upstream"
    assert found() == ("upstream", "PKGUPDATE_ON_CONFLICT")
    flags["on_conflict"] = "ask"
    assert found() == ("ask", "flag")


def test_policy_files_of_parent_folders_apply(tmp_path: Path) -> None:
    """Up to the top of the repository, the nearest first."""
    top, package = tmp_path / "top", tmp_path / "top" / "apps" / "web"
    package.mkdir(parents=True)
    (top / ".git").mkdir()
    write_policy(tmp_path, "onConflict: local\nprotect: [{resource: outside}]\n")
    write_policy(
        top,
        "onConflict: fail\nkptCompat: true\nscope: [{resource: far}]\n"
        "protect: [{resource: apps/web/own.yaml}, {resource: a}, {resource: apps/db/b.yaml}]\n",
    )
    write_policy(package.parent, "onConflict: upstream\nscope: [{resource: near}]\n")
    write_policy(package, "protect: [{resource: mine}]\n")
    config = load_config(package, environment={"PKGUPDATE_CONFIG": "/nowhere"})
    assert config["on_conflict"] == "upstream"
    assert config["kpt_compat"] is True
    assert (top / "pkgupdate.yaml").samefile(config.values["kpt_compat"].source)
    assert [target.resource for target in config.protected][:3] == ["mine", "own.yaml", "a"]
    assert config.scope == (Target("near"),)


def test_kpt_cache_folder_setting_is_used(tmp_path: Path) -> None:
    env = {"PKGUPDATE_CONFIG": "/nowhere", "KPT_CACHE_DIR": "/k"}
    assert load_config(None, environment=env)["cache_dir"] == "/k/pkgupdate"
    env["PKGUPDATE_CACHE_DIR"] = "/p"
    assert load_config(None, environment=env)["cache_dir"] == "/p"


def test_a_policy_file_that_is_a_pipe_is_refused(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pkgupdate.yaml")
    with pytest.raises(PkgUpdateError, match="cannot read") as caught:
        load_config(tmp_path)
    assert caught.value.why == "it is not a regular file"


@pytest.mark.parametrize(
    ("name", "text", "value"),
    [
        ("max_file_size", "7m", 7 << 20),
        ("max_file_size", "500", 500),
        ("max_entries", "12", 12),
        ("max_entries", "12k", None),
        ("max_file_size", "0", None),
        ("max_file_size", "-1", None),
        ("max_values", "many", None),
    ],
)
def test_limits_are_read_from_the_environment(name: str, text: str, value: int | None) -> None:
    env = {"PKGUPDATE_CONFIG": os.devnull, f"PKGUPDATE_{name.upper()}": text}
    if value is None:
        with pytest.raises(PkgUpdateError, match="cannot be"):
            load_config(environment=env)
    else:
        assert load_config(environment=env)[name] == value
        assert getattr(LIMITS, name) == value
        load_config(environment={"PKGUPDATE_CONFIG": os.devnull})


def test_policy_combines_file_and_flags(tmp_path: Path) -> None:
    write_policy(
        tmp_path,
        "protect:\n- {resource: a, path: b.c}\nscope: [{resource: s}]\nkptCompat: true\n",
    )
    config = load_config(tmp_path, protect=["apps/Deployment/x:spec"], environment={})
    policy = config.policy()
    assert policy.protected == (
        Target("a", ("b", "c")),
        Target("apps/Deployment/x", ("spec",)),
    )
    assert policy.scope == (Target("s"),)
    assert policy.kpt_compat
    assert load_config(tmp_path, scope=["t"], environment={}).scope == (Target("t"),)


@pytest.mark.parametrize(
    ("word", "expected"),
    [
        ("rules", OnConflict.RULES),
        ("upstream", OnConflict.UPSTREAM),
        ("local", OnConflict.LOCAL),
        ("fail", OnConflict.RULES),
        ("ask", OnConflict.RULES),
    ],
)
def test_fail_and_ask_modes_merge_by_the_default_rules(word: str, expected: OnConflict) -> None:
    env = {"PKGUPDATE_ON_CONFLICT": word, "PKGUPDATE_CONFIG": "/nowhere"}
    assert load_config(None, environment=env).policy().on_conflict is expected


@pytest.mark.parametrize(
    ("text", "resource", "path"),
    [
        ("ConfigMap/c", "ConfigMap/c", ""),
        ("ConfigMap/c:data.x", "ConfigMap/c", "data.x"),
        ('c:data["a:b"]', "c", 'data["a:b"]'),
        ("ClusterRole/system:x:rules[0]", "ClusterRole/system:x", "rules[0]"),
        ("ClusterRole/system:x:", "ClusterRole/system:x", ""),
    ],
)
def test_location_flags_are_parsed(text: str, resource: str, path: str) -> None:
    assert parse_target(text) == Target(resource, parse_pattern(path))


FAULTS = [
    ("onConflct: fail\n", "unknown-setting", 5, "did you mean 'onConflict'?"),
    ("a: 1\nonConflict: sometimes\n", "unknown-setting", 5, "known: "),
    ("onConflict: uptream\n", "bad-setting", 5, "did you mean 'upstream'?"),
    ("kptCompat: maybe\n", "bad-setting", 5, ""),
    ("cacheDir: /x\n", "unknown-setting", 5, "user's own settings file"),
    ("protect:\n- reource: a\n", "unknown-setting", 6, "did you mean 'resource'?"),
    ("protect:\n- path: a\n", "policy-shape", 6, "resource"),
    ("protect: x\n", "policy-shape", 5, ""),
    ("branches: [{a: b}]\n", "policy-shape", 5, "- main"),
    ("protect:\n- {resource: a, path: 'b..c'}\n", "path-syntax", 6, ""),
    ("schema:\n- {resource: a, path: b}\n", "policy-shape", 6, "keys: [name]"),
    ("schema:\n- {resource: a, path: 'b[3]', keys: [n]}\n", "schema-path", 6, ""),
    ("x: [\n", "yaml-syntax", 6, ""),
]


@pytest.mark.parametrize(("body", "code", "line", "hint"), FAULTS)
def test_policy_errors_name_file_and_line(
    body: str, code: str, line: int, hint: str, tmp_path: Path
) -> None:
    write_policy(tmp_path, body)
    with pytest.raises(PkgUpdateError) as caught:
        read_policy_file(tmp_path)
    error = caught.value
    assert error.code == code
    assert error.where.file == str(tmp_path / "pkgupdate.yaml")
    assert error.where.line == line
    assert hint in error.hint


@pytest.mark.parametrize(
    "text", ["kind: ConfigMap\n", "apiVersion: v1\nkind: UpdatePolicy\n", "- a\n"]
)
def test_another_kind_of_resource_is_refused(text: str, tmp_path: Path) -> None:
    (tmp_path / "pkgupdate.yaml").write_text(text)
    with pytest.raises(PkgUpdateError) as caught:
        read_policy_file(tmp_path)
    assert caught.value.code == "policy-shape"


def test_protect_creates_edits_and_lists_the_policy_file(run: Run, tmp_path: Path) -> None:
    place = ["-p", tmp_path, "--anyway"]
    (tmp_path / "Kptfile").write_text("apiVersion: kpt.dev/v1\nkind: Kptfile\n")
    done = run("protect", "apps/Deployment/*/web", "spec.replicas", *place)
    assert done.code == 0
    assert f"(in {tmp_path / 'pkgupdate.yaml'})" in done.err
    path = tmp_path / "pkgupdate.yaml"
    made = path.read_text()
    assert 'config.kubernetes.io/local-config: "true"' in made
    path.write_text("# ours\n" + made + "onConflict: local   # always\n")
    before = path.read_text()
    assert run("protect", "secret.yaml", *place).code == 0
    added = path.read_text()
    assert [line for line in before.splitlines() if line not in added.splitlines()] == []
    assert run("protect", "secret.yaml", *place).code == 0
    assert path.read_text() == added
    assert run("protect", "--list", "-p", tmp_path).out == (
        "apps/Deployment/*/web spec.replicas\nsecret.yaml\n"
    )
    assert run("unprotect", "secret.yaml", "-p", tmp_path).code == 0
    assert path.read_text() == before
    assert run("unprotect", "apps/Deployment/*/web", "spec.replicas", "-p", tmp_path).code == 0
    assert "protect:" not in path.read_text()
    assert path.read_text().endswith("onConflict: local   # always\n")
    assert run("unprotect", "secret.yaml", "-p", tmp_path).code == 2


@pytest.mark.parametrize("begun", ["", "---\n# ours", "# ours\n"])
def test_policy_file_may_be_empty(run: Run, tmp_path: Path, begun: str) -> None:
    (tmp_path / "Kptfile").write_text("apiVersion: kpt.dev/v1\nkind: Kptfile\n")
    (tmp_path / "pkgupdate.yaml").write_text(begun)
    assert run("protect", "secret.yaml", "-p", tmp_path, "--anyway").code == 0
    assert (tmp_path / "pkgupdate.yaml").read_text().startswith(begun)
    assert run("protect", "--list", "-p", tmp_path).out == "secret.yaml\n"


def test_repository_wide_protections_are_listed_with_their_file(
    run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / ".git").mkdir()
    write_policy(tmp_path, "protect: [{resource: a, path: b}]\n")
    package = tmp_path / "shop"
    package.mkdir()
    (package / "Kptfile").write_text("apiVersion: kpt.dev/v1\nkind: Kptfile\n")
    write_policy(package, "protect: [{resource: mine}]\n")
    assert run("protect", "--list", "-p", "shop").out == "mine\na b (in pkgupdate.yaml)\n"
    assert "hint: it is in pkgupdate.yaml\n" in run("unprotect", "a", "b", "-p", "shop").err


@pytest.fixture
def web(tmp_path: Path) -> Path:
    """A package with a Deployment of two containers, one of them named like it, and a text."""
    (tmp_path / "Kptfile").write_text(
        "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: shop}\n"
        "pipeline: {mutators: [{image: e.org/set-labels:v1}]}\n"
    )
    (tmp_path / "web.yaml").write_text(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: shop}\n"
        "spec: {replicas: 1, template: {spec: {containers: "
        "[{name: web, image: a, env: [{name: A, value: x}]}, {name: log, image: b}]}}}\n"
        "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
        'data: {app.cfg: "a\\nb\\n"}\n'
    )
    (tmp_path / "list.yaml").write_text(
        "apiVersion: v1\nkind: ConfigMapList\nitems:\n"
        "- {apiVersion: v1, kind: ConfigMap, metadata: {name: x}, data: {a: b}}\n"
        "- {apiVersion: v1, kind: ConfigMap, metadata: {name: y}, data: {a: b}}\n"
    )
    (tmp_path / "notes.txt").write_text("a\n")
    return tmp_path


IMAGE = "spec.template.spec.containers[name={}].image"
ENV = "spec.template.spec.containers[name=web].env[name=A]"


@pytest.mark.parametrize(
    ("words", "protected"),
    [
        ("Deployment/web spec.replicas", "Deployment/web spec.replicas"),
        ("Deployment/web:spec.replicas", "Deployment/web spec.replicas"),
        ("web.yaml spec.**.image", "web.yaml spec.**.image"),
        ("* spec.template", "* spec.template"),
        ("apps/Deployment/*/web", "apps/Deployment/*/web"),
        ("notes.txt", "notes.txt"),
        ("Deployment web", "Deployment/web"),
        ("Deployment web image", f"apps/Deployment/shop/web {IMAGE.format('web')}"),
        ("Deployment web log image", f"apps/Deployment/shop/web {IMAGE.format('log')}"),
        ("Deployment web env A", f"apps/Deployment/shop/web {ENV}"),
        ("Deployment web env A name", f"apps/Deployment/shop/web {ENV}.name"),
        ("Deployment web (web.yaml) env A", f"apps/Deployment/shop/web {ENV}"),
        ("Deployment shop/web replicas", "apps/Deployment/shop/web spec.replicas"),
        (
            "web.yaml apps/Deployment/shop/web spec.replicas:",
            "apps/Deployment/shop/web spec.replicas",
        ),
        (
            "Deployment/web spec.template.spec.containers[1].image",
            f"apps/Deployment/shop/web {IMAGE.format('log')}",
        ),
        ("ConfigMap a data[app.cfg]", 'ConfigMap/a data["app.cfg"]'),
        ("ConfigMap a data[app.cfg] line 2", ""),
        (
            "Kptfile mutators set-labels.image",
            "Kptfile pipeline.mutators[image=e.org/set-labels].image",
        ),
        (
            "Kptfile pipeline.mutators set-labels.image",
            "Kptfile pipeline.mutators[image=e.org/set-labels].image",
        ),
        ('web.yaml ConfigMap/a data["app.cfg"] line 2', ""),
        ("ConfigMap y data.a", "ConfigMap/y data.a"),
        ("ConfigMap y", "ConfigMap/y"),
        ("Kptfile kpt.dev/Kptfile/shop info", ""),
    ],
)
def test_protect_accepts_locations_from_policies_and_reports(
    run: Run, web: Path, words: str, protected: str
) -> None:
    done = run("protect", "-p", web, *words.split(" "))
    assert done.code == (0 if protected else 2), done.err
    assert ("by itself" in done.err) == words.endswith(" line 2")
    assert run("protect", "-p", web, "--list").out == (f"{protected}\n" if protected else "")
    if protected:
        assert run("unprotect", "-p", web, *words.split(" ")).code == 0
        assert run("protect", "-p", web, "--list").out == ""


def test_items_are_protected_by_their_identifying_field(run: Run, web: Path) -> None:
    rules = "- {alert: Down, for: 1m}\n- {alert: Slow, for: 5m}\n- {alert: Slow, for: 1h}\n"
    (web / "rules.yaml").write_text(
        "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: r}\n"
        f"spec:\n  groups:\n  - name: g\n    rules:\n{rules.replace('- {', '    - {')}"
    )
    name = "monitoring.coreos.com/PrometheusRule/r"
    down = f"{name} spec.groups[name=g].rules[alert=Down].for\n"
    for words in (["PrometheusRule r rules Down for"], [name, "spec.groups[name=g].rules[0].for"]):
        assert run("protect", "-p", web, *words).code == 0
        assert run("protect", "-p", web, "--list").out == down
    assert run("config", "validate", web).code == 0
    assert run("unprotect", "-p", web, "PrometheusRule r rules Down for").code == 0
    refused = run("protect", "-p", web, name, "spec.groups[name=g].rules[1].for")
    assert (refused.code, "by itself" in refused.err) == (2, True)


def test_protect_refuses_an_unknown_location(run: Run, web: Path) -> None:
    def fault(*words: str) -> str:
        outcome = run("protect", "-p", web, *words)
        assert outcome.code == 2 and "error[unknown-place]" in outcome.err
        assert not (web / "pkgupdate.yaml").exists()
        command = outcome.err.partition("in advance: pkgupdate ")[2].partition("\n")[0]
        written = run(*shlex.split(command))
        assert written.code == 0 and re.search(r"\nnote: (nothing|\S+ has no field) ", written.err)
        (web / "pkgupdate.yaml").unlink()
        return outcome.err.partition("\n")[0]

    assert fault("Deployment/web", "spec.replica").endswith("replica; did you mean spec.replicas?")
    assert fault("Deployment/wep", "spec").endswith("wep; did you mean Deployment/web?")
    assert fault("Job", "web").endswith("matches Job/web")


@pytest.mark.parametrize(
    ("words", "near"),
    [
        ("Deployment web env B", "Deployment web env A"),
        ("Deployment/web imag", "Deployment/web image"),
        ("Deployment web containers x/y image", "Deployment web containers"),
        ("Job web image", ""),
    ],
)
def test_hint_never_suggests_protecting_an_unknown_location(
    run: Run, web: Path, words: str, near: str
) -> None:
    for option in ([], ["--anyway"]):
        refused = run("protect", "-p", web, *option, *words.split())
        assert refused.code == 2
        end = f"; did you mean {near}?" if near else "matches Job/web"
        assert refused.err.partition("\n")[0].endswith(end)
        assert "--anyway" not in refused.err
        assert not (web / "pkgupdate.yaml").exists()


def test_unprotect_accepts_a_removed_location(run: Run, web: Path) -> None:
    words = ["Deployment", "web", "env", "A"]
    assert run("protect", "-p", web, *words).code == 0
    text = (web / "web.yaml").read_text()
    (web / "web.yaml").write_text(text.replace("name: A", "name: B"))
    unknown = run("unprotect", "-p", web, *words[:3], "C")
    assert (unknown.code, " --list" in unknown.err) == (2, True)
    assert run("unprotect", "-p", web, *words).code == 0
    assert run("protect", "-p", web, "--list").err == "nothing is protected\n"


def test_protect_asks_about_an_ambiguous_location(run: Run, web: Path) -> None:
    text = (web / "web.yaml").read_text()
    (web / "other.yaml").write_text(text.replace("namespace: shop", "namespace: test"))
    outcome = run("protect", "-p", web, "Deployment", "web", "replicas")
    assert outcome.code == 2
    for namespace in ("shop", "test"):
        assert f"apps/Deployment/{namespace}/web spec.replicas\n" in outcome.err


def test_config_show_lists_values_and_sources(
    run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write_policy(tmp_path, "onConflict: fail\nprotect: [{resource: x, path: a.b}]\n")
    monkeypatch.setenv("PKGUPDATE_TIMEOUT", "7")
    out = run("config", "show", tmp_path).out
    shown = [line.split() for line in out.splitlines()]
    assert ["onConflict", "fail", str(tmp_path / "pkgupdate.yaml")] in shown
    assert ["timeout", "7.0", "PKGUPDATE_TIMEOUT"] in shown
    assert f"policy file       {tmp_path / 'pkgupdate.yaml'}\n" in out
    assert "config.yaml (not found)\n" in out
    assert ["protect", "x", "a.b", str(tmp_path / "pkgupdate.yaml")] in shown
    data = json.loads(run("config", "show", tmp_path, "--format=json").out)
    assert data["settings"]["kptCompat"] == {"value": False, "source": "default"}
    source = str(tmp_path / "pkgupdate.yaml")
    assert data["protect"] == [{"resource": "x", "path": "a.b", "source": source}]


def test_config_show_includes_the_user_config(run: Run, tmp_path: Path) -> None:
    user = Path(os.environ["PKGUPDATE_CONFIG"])
    user.write_text("onConflict: local\noffline: true\n")
    write_policy(tmp_path, "onConflict: upstream\n")
    shown = [line.split() for line in run("config", "show", tmp_path).out.splitlines()]
    assert ["onConflict", "upstream", str(tmp_path / "pkgupdate.yaml")] in shown
    assert ["offline", "true", str(user)] in shown


def test_protect_refuses_a_folder_whose_policy_no_update_reads(run: Run, tmp_path: Path) -> None:
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop" / "Kptfile").touch()
    outcome = run("protect", "apps/Deployment/*/web", "-p", tmp_path)
    assert outcome.code == 3
    command = f"pkgupdate protect --package {tmp_path / 'shop'} 'apps/Deployment/*/web'"
    assert command in outcome.err
    assert not (tmp_path / "pkgupdate.yaml").exists()


@pytest.mark.parametrize("command", [["config", "show"], ["protect", "--list", "-p"]])
def test_missing_folder_is_an_error(command: list[str], run: Run, tmp_path: Path) -> None:
    outcome = run(*command, tmp_path / "none")
    assert outcome.code == 2
    assert "does not exist" in outcome.err


def test_config_validate_reads_every_applicable_file(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write_policy(shop.parent, "onConflict: fail\n")
    write_policy(shop, "protect: [{resource: apps/Deployment/shop/wep}]\n")
    monkeypatch.chdir(shop)
    outcome = run("config", "validate")
    assert outcome.code == 0
    assert outcome.out == "../pkgupdate.yaml: valid\npkgupdate.yaml: valid\n"
    assert "did you mean apps/Deployment/shop/web?" in outcome.err
    write_policy(shop.parent, "protect: [{resource: shop/web.yaml}, {resource: shop/wep.yaml}]\n")
    found = run("config", "validate", "../pkgupdate.yaml").err
    assert "matches wep.yaml" in found and "matches web.yaml" not in found
    shutil.copytree(shop, shop.parent / "other")
    found = run("config", "validate", "../pkgupdate.yaml").err
    assert "no package has shop/wep.yaml\n" in found and "web.yaml" not in found
    write_policy(shop.parent, "onConflct: fail\n")
    outcome = run("config", "validate")
    assert outcome.code == 3
    assert "at: ../pkgupdate.yaml:5" in outcome.err and "onConflict" in outcome.err
    assert outcome.out == "pkgupdate.yaml: valid\n"


def test_config_show_names_the_file_of_each_setting(run: Run, shop: Path) -> None:
    write_policy(shop.parent, "onConflict: fail\nprotect: [{resource: shop/secret.yaml}]\n")
    out = run("config", "show", "shop").out
    assert re.search(r"^onConflict +fail +pkgupdate\.yaml$", out, re.MULTILINE)
    assert re.search(r"^protect +secret\.yaml +pkgupdate\.yaml$", out, re.MULTILINE)


SCHEMA = json.loads((files("pkgupdate.report.schemas") / "UpdatePolicy.json").read_text())


def test_schema_of_policy_files_knows_every_setting() -> None:
    for setting in SETTINGS:
        found = SCHEMA["properties"].get(setting.key, {})
        assert bool(found) == (setting.where == "policy")
        if found:
            words = [str(w).lower() if w in (True, False) else w for w in found.get("enum", [])]
            assert words == list(setting.choices)


@pytest.mark.integration
@pytest.mark.parametrize(("body", "code", "line", "hint"), FAULTS)
def test_schema_rejects_invalid_policies(body: str, code: str, line: int, hint: str) -> None:
    if code in ("yaml-syntax", "path-syntax", "schema-path") or "keys: [name]" in hint:
        return  # more than a schema can say
    with pytest.raises(jsonschema.ValidationError):
        jsonschema.validate(yaml.safe_load(HEADER + body), SCHEMA)


def test_new_policy_files_name_the_schema_for_editors(run: Run, shop: Path) -> None:
    assert run("protect", "-p", "shop", "secret.yaml").code == 0
    text = (shop / "pkgupdate.yaml").read_text()
    jsonschema.validate(yaml.safe_load(text), SCHEMA)
    place = re.match(r"# yaml-language-server: \$schema=(.+)\n", text)
    assert place and json.loads((shop / place[1]).read_text()) == SCHEMA
    assert json.loads(run("config", "schema").out) == SCHEMA


def test_protect_and_unprotect_leave_nothing_behind(
    run: Run, shop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(shop.parents[1])  # out of the repository
    place = ["-p", "yours/shop", "Deployment", "web", "image"]
    done = run("protect", *place)
    command = done.err.partition("next: ")[2]
    assert run("unprotect", *place).code == 0
    assert git(shop, "status", "--porcelain") == ""
    assert run("protect", *place).code == 0
    assert subprocess.run(command, shell=True, check=False).returncode == 0
    assert git(shop, "status", "--porcelain") == ""


def test_the_schema_is_not_written_through_a_link(run: Run, shop: Path, tmp_path: Path) -> None:
    (tmp_path / "elsewhere").mkdir()
    (shop.parent / ".pkgupdate").symlink_to(tmp_path / "elsewhere")
    assert run("protect", "-p", "shop", "secret.yaml").code == 3
    assert not list((tmp_path / "elsewhere").iterdir())
    assert not (shop / "pkgupdate.yaml").exists()
    assert "UpdateReport" in run("config", "schema", "Nothing").err
