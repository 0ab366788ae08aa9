"""In an update, each step of a pipeline acts once on each value, and none is forgotten."""

import random
import re
from copy import deepcopy

import pytest
import yaml

from tests.support.command_fixtures import isolated_home, run
from tests.support.extras import needs_starlark
from tests.support.rendered_copies import EACH_DEPLOYED, Release, commit, differing_files, documents
from tests.support.report_audit import read_folder
from tests.support.seeds import seeds

__all__ = ["isolated_home", "run"]

pytestmark = needs_starlark

LOCAL_CONFIG = {"annotations": {"config.kubernetes.io/local-config": "true"}}
EACH_POD = f"""{EACH_DEPLOYED}\
  if r["kind"] != "Deployment":
    continue
  containers = r["spec"]["template"]["spec"]["containers"]
"""
SCRIPTS = {
    "mirror": EACH_POD + '  for c in containers: c["image"] = "mirror/" + c["image"]',
    "sidecar": EACH_POD + '  containers.append({"name": "log", "image": "log:1"})',
    "flag": EACH_POD + '  containers[0]["args"].append("--site")',
    "pop": EACH_POD + '  r["spec"].pop("paused")',
    "prefix": EACH_DEPLOYED + '  r["metadata"]["name"] = "eu-" + r["metadata"]["name"]',
    "surge": EACH_POD + '  r["spec"]["minReadySeconds"] = 10 * r["spec"]["replicas"]',
    "robot": """\
robot = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "robot"}}
ctx.resource_list["items"].append(robot)""",
}
BUILT_IN = {
    "namespace": {"image": "set-namespace:v0.4.1", "configPath": "package-context.yaml"},
    "notes": {"image": "set-annotations:v0.1.4", "configMap": {"desk": "front"}},
    # As in Nephio: `example-web` becomes `edge-01-web`, and would become `edge-01-01-web`.
    "names": {"image": "apply-replacements:v0.1.1", "configPath": "names.yaml"},
}
NAMES = {
    "source": {"kind": "ConfigMap", "name": "kptfile.kpt.dev", "fieldPath": "data.name"},
    "targets": [
        {
            "select": {"kind": "Deployment"},
            "fieldPaths": ["metadata.name"],
            "options": {"delimiter": "-", "index": 0},
        }
    ],
}


def resource(api_version, kind, name, metadata=(), **fields):
    metadata = {"name": name, **dict(metadata)}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def deployment(name, image, replicas=1):
    pod = {"spec": {"containers": [{"name": "main", "image": image, "args": ["--port=80"]}]}}
    spec = {"replicas": replicas, "paused": False, "template": pod}
    return resource("apps/v1", "Deployment", name, {"namespace": "example"}, spec=spec)


def package(steps, **resources):
    """Return the files of a package that has the named steps."""
    functions = "fn.kpt.dev/v1alpha1"
    files = {f"{name}.yaml": data for name, data in resources.items()}
    files["package-context.yaml"] = resource(
        "v1", "ConfigMap", "kptfile.kpt.dev", LOCAL_CONFIG, data={"name": "example"}
    )
    files["names.yaml"] = resource(
        functions, "ApplyReplacements", "names", LOCAL_CONFIG, replacements=[NAMES]
    )
    mutators = []
    for name in steps:
        script = {"image": "starlark:v0.5.0", "configPath": f"{name}.yaml"}
        mutators.append({"name": name} | BUILT_IN.get(name, script))
        if source := SCRIPTS.get(name):
            config = resource(functions, "StarlarkRun", name, LOCAL_CONFIG, source=source)
            files[f"{name}.yaml"] = config
    pipeline = {"mutators": mutators}
    files["Kptfile"] = resource("kpt.dev/v1", "Kptfile", "shop", LOCAL_CONFIG, pipeline=pipeline)
    return {path: as_text(data) for path, data in files.items()}


def as_text(data):
    return yaml.safe_dump(deepcopy(data), sort_keys=False).encode()


def random_versions(chance, names=(*SCRIPTS, *BUILT_IN)):
    unused = chance.sample(names, len(names))
    steps = [unused.pop() for _ in range(chance.randint(1, 3))]
    resources = {name: deployment(f"example-{name}", f"{name}:1") for name in ("web", "jobs")}
    resources["menu"] = resource("v1", "ConfigMap", "menu", data={"soup": "leek"})
    old = package(steps, **resources)
    for change in chance.sample(range(7), chance.randint(1, 3)):
        match change:
            case 0:
                steps.remove(chance.choice(steps))
            case 1 if unused:
                steps.insert(chance.randint(0, len(steps)), unused.pop())
            case 2:
                steps.reverse()
            case 3:
                resources["web"] = deployment("example-web", "web:2", chance.randint(1, 2))
            case 4:
                resources["cache"] = deployment("example-cache", "cache:1")
            case 5:
                del resources["jobs"]
            case _:
                resources["menu"] = resource("v1", "ConfigMap", "menu", data={"soup": "onion"})
    return old, package(steps, **resources)


@pytest.mark.parametrize("seed", seeds(60, default=1))
def test_the_invariants_hold_for_generated_packages(tmp_path, run, seed):
    release = Release(tmp_path, run, *random_versions(random.Random(seed)))
    unedited = release.update(release.deployed, "--render")
    assert release.unedited_problems(unedited) == []
    assert release.edit_problems(unedited) == []
    assert release.planted_loss_problems() == []
    assert release.plain_update_problems() == []


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("seed", seeds(24, default=1))
def test_every_way_to_a_version_gives_the_same_files(tmp_path, run, seed):
    chance = random.Random(seed)
    has_scripts = seed % 3 == 2  # each run of a script starts a process
    old, new = random_versions(chance) if has_scripts else random_versions(chance, [*BUILT_IN])
    # Upstream also changes a setting, a script or a value, each of which the team has edited too.
    for before, after in ((b"desk: front", b"desk: back"), (b'"mirror/"', b'"cache/"')):
        if chance.random() < 0.7:
            new = {path: text.replace(before, after) for path, text in new.items()}
    new["menu.yaml"] = new["menu.yaml"].replace(b"leek", b"pea")
    assert Release(tmp_path, run, old, new).route_problems() == []


@pytest.fixture
def update(tmp_path, run):
    """Update a rendered copy from `web:1` to `web:2`, after some edits."""

    def update_with(steps, new_steps=None, *, replace=(), own=None, tag="v1.0.1"):
        jobs = deployment("jobs", "jobs:1")
        old = package(steps, web=deployment("web", "web:1"), jobs=jobs)
        new = package(new_steps or steps, web=deployment("web", "web:2"), jobs=jobs)
        release = Release(tmp_path, run, old, new)
        text = (release.deployed / "jobs.yaml").read_bytes()
        edits = {"jobs.yaml": text.replace(*replace)} if replace else {}
        edits |= {"own.yaml": as_text(own)} if own else {}
        return release.update(release.deployed, "--render", tag=tag, edits=edits)

    return update_with


def spec(update, name):
    return documents(update.after[f"{name}.yaml"])[0]["spec"]


def image(update, name):
    return spec(update, name)["template"]["spec"]["containers"][0]["image"]


def test_a_step_does_not_run_again_on_a_value_beside_an_edit(update):
    done = update(["mirror"], replace=(b"replicas: 1", b"replicas: 3"))
    assert (image(done, "jobs"), image(done, "web")) == ("mirror/jobs:1", "mirror/web:2")
    assert done.report["warnings"] == []


def test_a_step_does_not_run_again_on_an_image_with_a_tag_of_ours(update):
    done = update(["mirror"], replace=(b"jobs:1", b"jobs:7"))
    assert (image(done, "jobs"), done.losses) == ("mirror/jobs:7", [])


def test_a_step_does_not_append_a_container_again_after_we_edited_it(update):
    done = update(["sidecar"], replace=(b"log:1", b"log:5"))
    containers = spec(done, "jobs")["template"]["spec"]["containers"]
    assert [container["image"] for container in containers] == ["jobs:1", "log:5"]
    assert ["on every run" in warning["message"] for warning in done.losses] == [True]


def test_a_value_that_a_step_computes_follows_an_edit(update):
    done = update(["mirror"], ["mirror", "surge"], replace=(b"replicas: 1", b"replicas: 3"))
    assert (spec(done, "jobs")["minReadySeconds"], image(done, "jobs")) == ("30", "mirror/jobs:1")


def test_a_resource_of_ours_that_each_run_would_change_stays_with_a_warning(update):
    done = update(["mirror"], own=deployment("own", "mirror/own:1"))
    assert (image(done, "own"), image(done, "web")) == ("mirror/own:1", "mirror/web:2")
    assert [(w["file"], "on every run" in w["message"]) for w in done.losses] == [
        ("own.yaml", True)
    ]


def test_a_new_step_runs_once_on_a_resource_of_ours(update):
    done = update(["surge"], ["surge", "mirror"], own=deployment("own", "own:1"))
    assert image(done, "own") == "mirror/own:1"
    assert [loss["message"] for loss in done.losses] == ["the pipeline overwrites this local value"]


def test_a_script_that_fails_on_its_output_in_a_resource_of_ours_leaves_the_merged_files(update):
    own = deployment("own", "own:1")
    del own["spec"]["paused"]
    done = update(["pop"], own=own)
    assert image(done, "web") == "web:2" and "paused" not in spec(done, "web")
    assert ["merged, but not rendered" in w["message"] for w in done.losses] == [True]


def test_a_posted_report_hides_the_password_that_such_a_script_quotes(tmp_path, run, monkeypatch):
    complaint = '  if r["spec"].pop("paused", None) == None: fail(containers[0]["args"])'
    monkeypatch.setitem(SCRIPTS, "pop", EACH_POD + complaint)
    old, new = (package(["pop"], web=deployment("web", image)) for image in ("web:1", "web:2"))
    copy = Release(tmp_path, run, old, new).deployed
    own = deployment("own", "own:1")
    del own["spec"]["paused"]
    own["spec"]["template"]["spec"]["containers"][0]["args"] = ["-k", "Blue-Kettle"]
    (copy / "own.yaml").write_bytes(as_text(own))
    commit(copy.parent)
    preview = ("update", f"{copy}@v1.0.1", "--render", "--no-build", "--dry-run")
    assert "Blue-Kettle" in run(*preview).out
    assert "Blue-Kettle" not in run(*preview, "--format=markdown").out


@pytest.mark.parametrize("step", ["mirror", "pop"])
def test_a_copy_that_is_up_to_date_stays_as_it_is(update, step):
    done = update([step], tag="v1.0.0")
    assert (done.after, done.report["warnings"]) == (done.before, [])


def test_a_second_step_on_the_same_value_does_not_hide_a_lost_setting(tmp_path, run):
    web = deployment("example-web", "web:1")
    suffix = {"suffix": EACH_DEPLOYED + '  r["metadata"]["name"] += "-eu"'}
    old, new = package(["names", "notes"], web=web), package(["notes"], web=web)
    release = Release(tmp_path, run, old, new, scripts=suffix)
    done = release.update(release.deployed, "--render")
    assert documents(done.after["web.yaml"])[0]["metadata"]["name"] == "example-web-eu"
    assert [warning["path"] for warning in done.losses] == ["metadata.name"]


@pytest.mark.parametrize(
    ("new_steps", "added", "pending"),
    [
        (["names"], ["cache"], ["cache.yaml"]),
        (["names", "notes"], [], ["Kptfile", "names.yaml", "package-context.yaml", "web.yaml"]),
    ],
)
def test_a_plain_update_advises_a_render_that_repeats_no_step(
    tmp_path, run, new_steps, added, pending
):
    old = {"web": deployment("example-web", "web:1")}
    new = old | {name: deployment(f"example-{name}", "db:1") for name in added}
    release = Release(tmp_path, run, package(["names"], **old), package(new_steps, **new))
    plain = release.update(release.deployed)
    warnings = [w for w in plain.report["warnings"] if w["check"] == "render-pending"]
    assert [warning["file"] for warning in warnings] == pending
    assert all(re.search(r"`pkgupdate update \S+ --render`", w["hint"]) for w in warnings)
    commit(plain.folder.parent)
    assert run("update", plain.folder, "--render").code == 0
    assert differing_files(read_folder(plain.folder), release.fresh) == []
