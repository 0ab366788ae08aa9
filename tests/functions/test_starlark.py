"""The built-in starlark function: what a script sees, what it can write, and how it is stopped."""

import pytest
import yaml

from pkgupdate.errors import PackageError
from pkgupdate.functions import starlark
from pkgupdate.functions.invocation import Invocation
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.trees import changed_tree
from tests.support.upstream_repo import config_map, kptfile

pytestmark = pytest.mark.usefixtures("processes")

BUILT_IN = RenderSettings(built_in_only=True)
WEB = """\
# The shop
kind: Deployment
apiVersion: apps/v1
metadata: {name: web}

spec:
    replicas: 1  # at night
"""
START = """\
load("krmfn.star", "krmfn")
load("encoding/json.star", "json")
load("encoding/yaml.star", "yaml")
items = ctx.resource_list["items"]
web = [r for r in items if krmfn.match_gvk(r, "apps/v1", "Deployment")][0]
"""
PIPELINE = "pipeline:\n  mutators:\n  - {image: starlark:v0.5.0, configPath: run.yaml}\n"
LOCAL = {"config.kubernetes.io/local-config": "true"}
MOVE = 'web["metadata"]["annotations"]["config.kubernetes.io/path"] = '


def package(source, files=(), folder=""):
    config = {"apiVersion": "fn.kpt.dev/v1alpha1", "kind": "StarlarkRun", "params": {"count": 3}}
    config |= {"metadata": {"name": "run", "annotations": LOCAL}, "source": START + source}
    texts = {"Kptfile": kptfile("shop", more=PIPELINE), "run.yaml": yaml.safe_dump(config)}
    texts |= {"web.yaml": WEB, **dict(files)}
    return MemoryTree({folder + path: text.encode() for path, text in texts.items()})


def changed(tree, pipelines=None):
    changes = run_pipelines(tree, BUILT_IN, pipelines).changes
    return {change.path: change.after and change.after.content.decode() for change in changes}


def failure(source, files=(), code="function-failed"):
    with pytest.raises(PackageError) as caught:
        changed(package(source, files))
    assert caught.value.code == code
    return caught.value.why


@pytest.mark.parametrize("text", [WEB, "\ufeff" + WEB.replace("\n", "\r\n"), WEB.rstrip()])
def test_only_the_changed_value_is_written(text):
    source = 'web["spec"]["replicas"] = ctx.resource_list["functionConfig"]["params"]["count"]'
    assert changed(package(source, {"web.yaml": text})) == {"web.yaml": text.replace(": 1", ": 3")}


@pytest.mark.parametrize("annotations", ["{}", "null", "{config.kubernetes.io/path: old.yaml}"])
def test_a_script_without_effect_changes_nothing(annotations):
    text = WEB.replace("web}", f"web, annotations: {annotations}}}")
    assert changed(package("print(web)", {"web.yaml": text, "twin.yaml": text})) == {}


def test_a_whole_quotient_is_written_as_an_integer():
    text = WEB + "    weight: 2.0\n"
    tree = package('web["spec"]["replicas"] = 6 / 2', {"web.yaml": text})
    assert changed(tree) == {"web.yaml": text.replace(": 1", ": 3")}


def test_numbers_keep_their_formatting():
    text = WEB + "    defaultMode: 0644\nversions: [1.10, 1.1, 1e3, 0x1F]\n"
    tree = package('web["versions"].insert(0, 5)', {"web.yaml": text})
    assert changed(tree) == {"web.yaml": text.replace("[", "[5, ")}


def test_twins_stay_in_their_files_if_a_script_replaces_their_annotations():
    source = 'for r in items[2:]: r["metadata"]["annotations"] = {}'
    assert changed(package(source, {"twin.yaml": WEB.replace(": 1", ": 7")})) == {}


def test_a_script_that_filters_resources_leaves_the_policy():
    policy = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata: {name: p}\n"
    tree = package('ctx.resource_list["items"] = [web]', {"pkgupdate.yaml": policy})
    assert changed(tree) == {"run.yaml": None}


def test_eval_takes_the_source_as_an_argument():
    source = f'source={START}web["metadata"]["name"] = "shop"'
    call = Invocation("starlark:v0.5.0", arguments=(source,))
    (change,) = call.run(MemoryTree({"web.yaml": WEB.encode()}), BUILT_IN)
    assert change.after.content.decode() == WEB.replace("web", "shop")


@pytest.mark.parametrize(
    ("expression", "value"),
    [
        ('json.encode(yaml.loads("b: 1\\na: [x]"))', '{"a":["x"],"b":1}'),
        ("""yaml.dumps(json.decode('{"b": "1", "a": ["x"]}'))""", 'a:\n- x\nb: "1"\n'),
        ('[krmfn.match_name(web, "web"), krmfn.match_namespace(web, "a")]', [True, False]),
        ("ctx.environment", {}),
        ("sorted(set([2, 1, 2]))", [1, 2]),
        ("depth(web)", 3),
        ('[hash("abc"), hash("Hello World")]', [96354, -862545276]),
        ('[yaml.dumps(v) for v in ({}, [], "a", 1)]', ["{}\n", "[]\n", "a\n", "1\n"]),
    ],
)
def test_what_a_script_can_use(expression, value):
    recursive = 'def depth(v): return 1 + max([depth(v[k]) for k in v]) if type(v) == "dict" else 0'
    text = changed(package(f'{recursive}\nweb["result"] = {expression}'))["web.yaml"]
    assert yaml.safe_load(text)["result"] == value


@pytest.mark.parametrize("folder", ["", "sub/"])
def test_a_generated_resource_is_added_once(folder):
    new = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "a", "namespace": "shop"}}
    tree = package(f"items.append({new})", folder=folder)
    ((path, text),) = changed(tree).items()
    assert (path, yaml.safe_load(text)) == (f"{folder}shop/service_a.yaml", new)
    assert changed(changed_tree(tree, run_pipelines(tree, BUILT_IN).changes)) == {}


def test_resources_can_be_removed_moved_and_copied():
    other = config_map("other", k="v")
    both = {"web.yaml": f"{other}---\n{WEB}"}
    assert changed(package("items.remove(web)", both)) == {"web.yaml": other}
    assert changed(package(MOVE + '"apps/web.yaml"')) == {"web.yaml": None, "apps/web.yaml": WEB}
    copy = 'items.insert(0, dict(web, metadata=dict(web["metadata"], name="copy")))'
    first, second = changed(package(copy))["web.yaml"].split("---\n")
    assert (first, yaml.safe_load(second)["metadata"]) == (WEB, {"name": "copy"})


def test_upstream_is_rendered_with_the_local_settings():
    def with_count(count):
        metadata = {"name": "settings", "annotations": LOCAL}
        settings = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "count": count}
        source = 'web["spec"]["replicas"] = [r["count"] for r in items if "count" in r][0]'
        return package(source, {"settings.yaml": yaml.safe_dump(settings)})

    assert changed(with_count(2), with_count(5)) == {"web.yaml": WEB.replace(": 1", ": 5")}


@pytest.mark.parametrize(
    "path", ["../a.yaml", "/a.yaml", ".github/a.yaml", "a.sh", "run.yaml/a.yaml"]
)
def test_a_script_writes_only_resource_files_of_its_package(path):
    assert "is not a file for the package's resources" in failure(MOVE + repr(path))


@pytest.mark.parametrize(
    ("source", "why"),
    [
        ('fail("no owner")', "line 6 of the script: no owner"),
        ('def read():\n  return web["status"]\nread()', "line 7 of the script"),
        (MOVE + '"pkgupdate.yaml"', "cannot write the policy file"),
        ('items[0]["upstream"] = {"type": "git"}', "cannot change `upstream` in Kptfile"),
        ("items.append(1)", "a list of resources"),
        ('web["self"] = web', "cyclic"),
        ("def again(): again()\nagain()", "recursion"),
    ],
)
def test_a_failure_says_why(source, why):
    assert why in failure(source)


def test_a_failure_quotes_no_secret():
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {key: swordfish}\n"
    why = failure('fail("bad", [r.get("stringData") for r in items])', {"secret.yaml": secret})
    assert "bad" in why and "swordfish" not in why


def test_a_script_is_stopped_at_its_limits(monkeypatch):
    monkeypatch.setattr(starlark, "MAX_BYTES", 100 << 20)
    assert "100 MiB" in failure("big = [str(i) * 1000000 for i in range(200)]")
    monkeypatch.setattr(starlark, "MAX_SECONDS", 0.5)
    assert "0.5 seconds" in failure("for i in range(100000):\n  for j in range(100000): pass")


@pytest.mark.parametrize(
    ("source", "why"),
    [
        ('load("re.star", "re")', "re.star"),
        ("ctx.open_api", "open_api"),
        ('"%(kind)s" % web', "format"),
        ("while 0: pass", "while"),
    ],
)
def test_what_is_not_built_in_goes_to_kpt(source, why):
    assert why in failure(source, code="function-unknown")


def test_a_missing_interpreter_is_named(monkeypatch):
    monkeypatch.setattr(starlark, "find_spec", lambda name: None)
    assert "pip install starlark" in failure("", code="function-unknown")
