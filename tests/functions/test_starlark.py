"""The built-in starlark function: what a script sees, what it can write, and how it is stopped."""

import json
import random
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from pkgupdate.document.values import parse_plain_scalar
from pkgupdate.errors import PackageError
from pkgupdate.functions import starlark
from pkgupdate.functions.invocation import Invocation
from pkgupdate.functions.kpt_render import RenderSettings, run_pipelines
from pkgupdate.functions.rendering import Rendering
from pkgupdate.functions.starlark_modules import module_functions
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.trees import changed_tree
from tests.support import conda_programs
from tests.support.extras import needs_starlark
from tests.support.upstream_repo import config_map, kptfile

pytestmark = [
    pytest.mark.usefixtures("processes"),
    needs_starlark,
]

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


def test_boolean_words_are_strings_and_keep_their_formatting():
    text = WEB + "    hostNetwork: yes\nmodes: [on, 'on']\n"
    tree = package('web["modes"].append(web["spec"]["hostNetwork"] + "-x")', {"web.yaml": text})
    assert changed(tree) == {"web.yaml": text.replace("'on']", "'on', yes-x]")}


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
        ('"%(kind)s" % web', "Deployment"),
        ('[len("é"), str(1234567.0)]', [2, "1.234567e+06"]),
        ('"yaml.loads" # ctx.open_api', "yaml.loads"),
        ('json.encode(["<", "é<", 0.5])', '["<","é\\u003c",0.5]'),
        ("""json.indent('{"a":[1.0,{ }]}', indent=" ")""", '{\n "a": [\n  1.0,\n  {}\n ]\n}'),
        ("json.encode([2.0, 1e21, 1e-7, '\\b'])", '[2.0,1.0e+21,1.0e-07,"\\b"]'),
        ('yaml.loads("404: gone")["404"]', "gone"),
        ('yaml.loads("a: !Ref b")["a"]', "b"),
        ('[hash("abc"), hash("Hello World")]', [96354, -862545276]),
        ('[yaml.dumps(v) for v in ({}, [], "a", 1)]', ["{}\n", "[]\n", "a\n", "1\n"]),
    ],
)
def test_what_a_script_can_use(expression, value):
    recursive = 'def depth(v): return 1 + max([depth(v[k]) for k in v]) if type(v) == "dict" else 0'
    text = changed(package(f'{recursive}\nweb["result"] = {expression}'))["web.yaml"]
    assert yaml.safe_load(text)["result"] == value


def test_embedded_yaml_means_the_same_after_a_script_has_written_it():
    text = """\
404: missing
"500": broken
limits:
- 1.0
- 1.0e+21
- -.inf
since: "2024-05-01"
time: "1:20"
until: 2024-06-01
"""
    written = changed(package(f'web["result"] = yaml.dumps(yaml.loads({text!r}))'))["web.yaml"]
    assert yaml.safe_load(written)["result"] == text


def test_a_script_that_calls_json_still_runs_at_the_top_level():
    tree = package("max = max(json.decode('[4]'))\nweb['spec']['replicas'] = max")
    assert changed(tree) == {"web.yaml": WEB.replace(": 1", ": 4")}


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
        ("for r in items: items.remove(r)", "line 6 of the script: remove: cannot remove from"),
        ('\njson.decode("{")', "line 7 of the script: json.decode"),
        ("ctx.resource_list = {}", "line 6 of the script: can't assign"),
        ("json.encode(1)\nreturn", "line 7 of the script: return statement not within"),
        ("if web:", "of the script: got end of file"),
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
    assert "100 MiB" in failure("big = [str(i) * 1000000 for i in range(1000)]")
    assert "recursion" in failure("def again(): again()\nagain()")
    monkeypatch.setattr(starlark, "MAX_SECONDS", 0.5)
    assert "0.5 seconds of CPU time" in failure(
        "for i in range(100000):\n  for j in range(100000): pass"
    )


@pytest.mark.parametrize(
    ("source", "why"),
    [
        ('load("re.star", "re")', "re.star"),
        ("ctx.open_api", "open_api"),
        ('hasattr(ctx, "open_api")', "inspects"),
        ("set().add(1)", "set has no .add"),
        ('web["a"] = "a\\0b"', "NUL"),
        ('web["a"] = "é"[:1]', "cannot pass"),
        ('json.encode("é"[:1])', "converting"),
        ('yaml.loads("80: http")[80]', "key 80"),
        ('yaml.dumps({80: "a", "80": "b"})', "both as a number and as a string"),
        ('yaml.dumps(yaml.loads("a: !Ref b"))', "a tag"),
        ("json.decode('[' * 100000)", "json.decode does not support"),
        ("""json.decode(r'"\\ud800"')""", "json.decode does not support"),
    ],
)
def test_what_is_not_built_in_goes_to_kpt(source, why):
    assert why in failure(source, code="function-unknown")


def test_a_missing_interpreter_is_named(monkeypatch):
    monkeypatch.setattr("pkgupdate.functions.requirements.find_spec", lambda name: None)
    assert "pip install 'starlark-go>=" in failure("", code="function-unknown")


def test_the_note_on_a_skipped_validator_names_the_missing_interpreter(monkeypatch):
    monkeypatch.setattr("pkgupdate.functions.requirements.find_spec", lambda name: None)
    step = PipelineStep("Kptfile", 0, {"image": "starlark:v0.5.0"}, "", "validators")
    (note,) = Rendering(skipped=[step]).notes
    assert "pip install 'starlark-go>=" in note and note.name.cause == "validator-skipped"


def test_load_takes_an_alias_over_several_lines():
    source = 'load(\n  "encoding/json.star",  # (a)\n  j="json",\n)\nfail(j.encode(None))'
    assert failure(source) == "line 10 of the script: null"


def test_a_script_can_call_yaml_and_json_a_thousand_times():
    source = """
text = "count: 0"
for _ in range(250):
    count = json.decode(json.encode(yaml.loads(text)))["count"]
    text = yaml.dumps({"count": count + 1})
web["spec"]["replicas"] = yaml.loads(text)["count"]"""
    assert changed(package(source)) == {"web.yaml": WEB.replace(": 1", ": 250")}


@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r"])
def test_a_call_of_json_changes_neither_strings_nor_blocks(line_end):
    source = """json.encode(1)  # it's
if web:
\ttext = '''a
  # b
''' + \\
"c\\
d"
web["result"] = text  # end"""
    text = changed(package(source.replace("\n", line_end)))["web.yaml"]
    assert yaml.safe_load(text)["result"] == "a\n  # b\ncd"


def test_generated_programs_give_the_value_of_gos_interpreter_or_an_error():
    # Go's runtime starts threads, which a process that forks must not have.
    command = [sys.executable, "-m", "tests.support.starlark_programs", "1000"]
    done = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, check=True)
    outcomes = json.loads(done.stdout)
    assert outcomes["different"] == []
    assert len(outcomes["same"]) > 650 and len(outcomes["declined"]) < 80


@pytest.mark.slow
def test_yaml_is_written_as_by_gos_library():
    rng = random.Random(1)
    words = ["a", "B", "1", "10", "02", "1.5", "-", "_", " ", ": ", " #", "'", '"', "\n", "é", "on"]
    words += ["null", "*", "\t", "😀", "some longer words " * 3]

    def text():
        return "".join(rng.choices(words, k=rng.randrange(4)))

    def is_spelled_alike(value):
        """Go leaves out the quotes of a string that only YAML 1.1 reads as a number."""
        strings = [*value, *(v[0] if isinstance(v, list) else v for v in value.values() if v)]
        return all(getattr(parse_plain_scalar(s), "tag", "") != "number11" for s in strings)

    maps = [
        {text(): rng.choice([text(), [text(), 1, 0.5, None], {}]) for _ in "abc"}
        for _ in range(400)
    ]
    data = {"apiVersion": "a/v1", "kind": "A", "metadata": {"name": "a"}}
    data["spec"] = list(filter(is_spelled_alike, maps))
    command = [conda_programs.program("kubectl"), "patch", "--local", "--type=merge", "-p={}"]
    written = subprocess.check_output([*command, "-f-", "-oyaml"], input=json.dumps(data).encode())
    assert module_functions()["yaml.dumps"](data).splitlines() == written.decode().splitlines()
    assert len(data["spec"]) > 300
