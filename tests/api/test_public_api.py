"""The exported Python API behaves as docs/api.md describes."""

import doctest
import pkgutil
import subprocess
import sys
from pathlib import Path

import pytest

import pkgupdate
from pkgupdate import OnConflict, PkgUpdateError, Policy, Target, merge_package, merge_yaml
from pkgupdate.upstream.address import parse_address
from tests.support.example import git
from tests.support.upstream_repo import GIT_ENVIRONMENT, fetch_package

PAGE = Path(__file__).parents[2] / "docs" / "api.md"
CONFIG = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: cm\ndata:\n  color: {}\n  level: {}\n"

POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nonConflict: fail\n"


@pytest.fixture
def shop(processes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A package at v1 with a local change to `level`; v2 changes `color` and `level`."""
    for name in ("CACHE", "STATE"):
        monkeypatch.setenv(f"PKGUPDATE_{name}_DIR", str(tmp_path / name))
    monkeypatch.setenv("PKGUPDATE_CONFIG", str(tmp_path / "no-config.yaml"))
    monkeypatch.chdir(tmp_path)
    catalog = tmp_path / "catalog"
    (catalog / "shop").mkdir(parents=True)
    git = ["git", "-C", str(catalog), "-c", "user.name=t", "-c", "user.email=t@example.org"]
    subprocess.run([*git, "init", "-q"], check=True)
    for number, color, level in ((1, "red", "info"), (2, "blue", "warn")):
        (catalog / "shop/cm.yaml").write_text(CONFIG.format(color, level))
        subprocess.run([*git, "add", "-A"], check=True)
        subprocess.run([*git, "commit", "-q", "-m", "x"], check=True)
        subprocess.run([*git, "tag", f"v{number}"], check=True)
    fetch_package(parse_address(f"{catalog}.git/shop@v1"), tmp_path / "shop")
    file = tmp_path / "shop/cm.yaml"
    file.write_text(file.read_text().replace("info", "debug"))
    return tmp_path / "shop"


@pytest.mark.parametrize(("name", "least"), [("api.md", 20), ("patches.md", 5)])
def test_documented_python_examples_run(shop: Path, name: str, least: int) -> None:
    page = PAGE.with_name(name)
    text = page.read_text().replace("```\n", "\n")
    examples = doctest.DocTestParser().get_doctest(text, {}, name, str(page), 0)
    report: list[str] = []
    outcome = doctest.DocTestRunner().run(examples, out=report.append)
    assert outcome.attempted > least and not outcome.failed, "".join(report)


def test_api_page_lists_every_exported_name() -> None:
    text = PAGE.read_text()
    assert [n for n in pkgupdate.__all__ if n[0] != "_" and n not in text] == [
        "MergeResult",
        "PackageMerge",
    ]
    for name in pkgupdate.__all__:
        assert getattr(pkgupdate, name) is not None


@pytest.mark.usefixtures("processes")
def test_importing_the_package_loads_nothing_else() -> None:
    code = "import sys, pkgupdate; print([m for m in sys.modules if m.startswith('pkgupdate.')])"
    run = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert run.stdout == "[]\n"


def test_no_module_hides_a_public_name() -> None:
    """Importing `pkgupdate.NAME` would put the module in the place of the function."""
    modules = {module.name for module in pkgutil.iter_modules(pkgupdate.__path__)}
    assert modules.isdisjoint(pkgupdate.__all__)


@pytest.mark.parametrize("side", ["upstream", "local"])
def test_on_conflict_accepts_a_string(side: str) -> None:
    sides = ("a: 1\n", "a: upstream\n", "a: local\n")
    policy = Policy(on_conflict=side)  # type: ignore[arg-type]
    assert policy == Policy(on_conflict=OnConflict(side))
    assert merge_yaml(*sides, policy=policy).text == f"a: {side}\n"


@pytest.mark.parametrize(
    "arguments",
    [
        {"on_conflict": "nonsense"},
        {"on_conflict": None},
        {"pipeline_fallback": "merge"},
        {"protected": "apps/Deployment/*"},
        {"protected": ["apps/Deployment/*"]},
        {"protected": Target("*")},
        {"scope": (("*", ()),)},
        {"choices": {("f", "", "a", "value"): "mine"}},
    ],
)
def test_policy_rejects_invalid_arguments(arguments: dict[str, object]) -> None:
    with pytest.raises(PkgUpdateError) as caught:
        Policy(**arguments)  # type: ignore[arg-type]
    assert caught.value.code == "bad-setting" and next(iter(arguments)) in caught.value.what


def test_collisions_fail_the_update_if_the_package_policy_says_so(shop: Path) -> None:
    (shop / "pkgupdate.yaml").write_text(POLICY)
    before = (shop / "cm.yaml").read_text()
    with pytest.raises(PkgUpdateError) as caught:
        pkgupdate.update(shop, "v2")
    assert caught.value.code == "collisions"
    assert (shop / "cm.yaml").read_text() == before
    assert pkgupdate.update(shop, "v2", policy=Policy()).collisions


def test_merge_functions_raise_errors_with_codes() -> None:
    for name in ("Kptfile", "a.yaml"):
        merged = merge_yaml("a: 1\n", "a: 2\n", "a: [\n", name=name)
        assert merged.text == "a: [\n" and merged.decisions
    for files, code in (("/nowhere", "no-such-folder"), ({"../a": b""}, "unsafe-path")):
        with pytest.raises(PkgUpdateError) as caught:
            merge_package(None, files, None)  # type: ignore[arg-type]
        assert caught.value.code == code


def test_policy_rule_that_says_fail_stops_an_update(shop: Path) -> None:
    pytest.importorskip("cel_expr_python")
    rule = "rules:\n- {when: 'true', then: fail}\n"
    (shop / "pkgupdate.yaml").write_text(POLICY.replace("onConflict: fail\n", rule))
    assert pkgupdate.plan(shop, "v2").collisions
    with pytest.raises(PkgUpdateError, match="collisions"):
        pkgupdate.update(shop, "v2")
    assert "debug" in (shop / "cm.yaml").read_text()


def test_generated_package_is_adopted_and_updated(shop: Path) -> None:
    (copy := Path("copy")).mkdir()
    (copy / "cm.yaml").write_text(CONFIG.format("red", "debug"))
    for name, color in ("old", "red"), ("new", "blue"):
        Path(name).mkdir()
        Path(name, "cm.yaml").write_text(CONFIG.format(color, "info"))
    pkgupdate.adopt(copy, from_="old")
    pkgupdate.update(copy, from_=[Path("new")])
    assert (copy / "cm.yaml").read_text() == CONFIG.format("blue", "debug")


def test_update_protects_and_commits(shop: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in GIT_ENVIRONMENT.items():
        monkeypatch.setenv(name, value)
    for words in ("init", "-q"), ("add", "-A"), ("commit", "-qm", "copy"):
        git(shop, *words)
    pkgupdate.update(shop, "v2", protect="ConfigMap/cm:data.color", commit=True)
    assert "color: red\n  level: warn" in git(shop, "show", "HEAD:cm.yaml")


@pytest.mark.parametrize(
    ("keywords", "error"),
    [
        ({"ofline": True}, TypeError),
        ({"protect": "ConfigMap/cm", "policy": Policy()}, TypeError),
        ({"on_conflict": "mine"}, PkgUpdateError),
        ({"values": "values.yaml"}, PkgUpdateError),
    ],
)
def test_keyword_that_would_be_ignored_is_refused(shop: Path, keywords, error) -> None:
    with pytest.raises(error):
        pkgupdate.plan(shop, "v2", **keywords)
