"""`stale-override` for an edit that the merge keeps, but that no longer takes effect."""

import random
from base64 import b64encode

import pytest
import yaml

from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.package.checks import overridden_edits
from pkgupdate.package.package_merge import check_result
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import make_report
from pkgupdate.report.text import render_text
from tests.package.support import collisions, merge, texts, tree
from tests.support.seeds import seeds


def document(kind, name, namespace=None, **body):
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {})
    version = "apps/v1" if kind == "Deployment" else "v1"
    data = {"apiVersion": version, "kind": kind, "metadata": metadata, **body}
    return yaml.safe_dump(data, sort_keys=False)


def web(pod=None, name="app", workload="web", namespace=None, **container):
    containers = [{"name": name, "image": "shop/web:1", **container}]
    spec = {"template": {"spec": {"containers": containers, **(pod or {})}}}
    return {"web.yaml": document("Deployment", workload, namespace, spec=spec)}


def config(name="settings", file=None, **data):
    return {file or f"{name}.yaml": document("ConfigMap", name, data=data)}


def secret(**data):
    encoded = {key: b64encode(value.encode()).decode() for key, value in data.items()}
    return {"secret.yaml": document("Secret", "keys", data=encoded)}


def env(**variables):
    return [{"name": name, "value": value} for name, value in variables.items()]


def reads(*names):
    return [{"configMapRef": {"name": name}} for name in names]


def user(number):
    return {"securityContext": {"runAsUser": number}}


def from_key(key):
    reference = {"name": "settings", "key": key, "optional": True}
    return [{"name": "A", "valueFrom": {"configMapKeyRef": reference}}]


def variant(file, files):
    return {file: "---\n".join(files.values())}


def found(original, upstream, local, policy=None):
    warnings = merge(original, upstream, local, policy).warnings
    return [warning for warning in warnings if warning.check == "stale-override"]


READER = web(envFrom=reads("settings"))
SECRET_READER = web(envFrom=[{"secretRef": {"name": "keys"}}])
VOLUME = {"volumes": [{"name": "files", "configMap": {"name": "settings", "optional": True}}]}
KUSTOMIZATION = {"kustomization.yaml": "resources: [settings.yaml]\n"}
SUITE = {
    "suite.yaml": "apiVersion: test.gatekeeper.sh/v1alpha1\nkind: Suite\nmetadata: {name: s}\n"
}
CHART = {"Chart.yaml": "name: web\n"}
PATCHED = {"kustomization.yaml": "patches: [path: web.yaml]\n"}
LOCAL_CONFIG = "  annotations: {config.kubernetes.io/local-config: 'true'}\ndata:"

# The original, upstream and local versions, the message, and the place that the hint names.
LOST = {
    "a flag moves to args": (
        web(command=["/app", "--port=1"]),
        web(args=["--port=1"]),
        web(command=["/app", "--port=2"]),
        "the container now gets `--port=1` from `args`, instead of your `--port=2` in `command`",
        "`args`",
    ),
    "a flag in a different spelling": (
        web(command=["/app"]),
        web(command=["/app"], args=["-log_dir", "/a"]),
        web(command=["/app", "--log-dir=/b"]),
        "gets `-log_dir /a` from `args`, instead of your `--log-dir=/b`",
        "`args`",
    ),
    "a removed flag returns": (
        web(command=["/app", "--insecure"]),
        web(command=["/app"], args=["--insecure"]),
        web(command=["/app"]),
        "gets `--insecure` from `args`, although you removed it from `command`",
        "`args`",
    ),
    "a removed value of a repeatable flag returns": (
        web(command=["/app", "--source=a", "--source=b"]),
        web(command=["/app"], args=["--source=a", "--source=b"]),
        web(command=["/app", "--source=b"]),
        "gets `--source=a` from `args`, although you removed it",
        "`args`",
    ),
    "the container gets a user": (
        web(),
        web(**user(1)),
        web(user(2)),
        "gets `runAsUser: 1` from the container's `securityContext`, instead of your "
        "`runAsUser: 2` in the pod's",
        "the container's `securityContext`",
    ),
    "the team has its own namespace": (
        web(namespace="example"),
        web(namespace="example", **user(1)),
        web(user(2), namespace="shop"),
        "`runAsUser: 1`",
        "the container's",
    ),
    "upstream also renames the workload": (
        web(args=list("abcdefgh")),
        web(args=list("abcdefgh"), workload="web-server", **user(1)),
        web(user(2), args=list("abcdefgh")),
        "`runAsUser: 1`",
        "the container's",
    ),
    "a removed variable returns in a ConfigMap": (
        web(env=env(A="1", B="1")),
        READER | config(A="1", B="1"),
        web(env=env(B="1")),
        "gets `A=1` from ConfigMap `settings`, although you removed it from `env`",
        "ConfigMap `settings`",
    ),
    "env overrides a ConfigMap": (
        READER | config(A="1"),
        web(envFrom=reads("settings"), env=env(A="1")) | config(A="1"),
        READER | config(A="2"),
        "gets `A=1` from `env`, instead of your `A=2` in ConfigMap `settings`",
        "`env`",
    ),
    "only a later ConfigMap changes": (
        web(envFrom=reads("settings", "more")) | config(A="1") | config("more", B="1"),
        web(envFrom=reads("settings", "more")) | config(A="1") | config("more", B="1", A="1"),
        web(envFrom=reads("settings", "more")) | config(A="2") | config("more", B="1"),
        "gets `A=1` from ConfigMap `more`",
        "ConfigMap `more`",
    ),
    "nothing references the ConfigMap": (
        READER | config(A="1"),
        web() | config(A="1"),
        READER | config(A="2"),
        "no longer gets your `A=2`: nothing references this ConfigMap",
        "`env`",
    ),
    "a variable no longer reads the key": (
        web(env=from_key("a")) | config(a="1"),
        web(env=env(A="1")) | config(a="1"),
        web(env=from_key("a")) | config(a="2"),
        "gets `A=1` from `env`, instead of your `A=2` in ConfigMap `settings`",
        "`env`",
    ),
    "a later file repeats the resource": (
        config(A="1"),
        config(A="1") | config(file="worker.yaml", A="1"),
        config(A="2"),
        "reads this copy after your edit in settings.yaml, and it sets this to `1`",
        "the later copy",
    ),
    "the edited copy moves before the other": (
        config(file="m.yaml", A="1") | config(file="z.yaml", A="1", B="1"),
        config(file="m.yaml", A="1") | config(file="a.yaml", A="1", B="1"),
        config(file="m.yaml", A="1") | config(file="z.yaml", A="2", B="1"),
        "after your edit in a.yaml",
        "the later copy",
    ),
    "the folder has a second variant": (
        variant("a.yaml", READER | config(A="1")) | variant("b.yaml", config(A="1")),
        variant("a.yaml", web(env=env(A="1")) | config(A="1")) | variant("b.yaml", config(A="1")),
        variant("a.yaml", READER | config(A="2")) | variant("b.yaml", config(A="1")),
        "instead of your `A=2`",
        "`env`",
    ),
    "the same file repeats the resource": (
        config(A="1"),
        variant("settings.yaml", config(A="1") | config(file="copy", A="1", B="1")),
        config(A="1", C="2"),
        "it leaves this field out",
        "the later copy",
    ),
}

QUIET = {
    "the value is the same in the new place": (
        web(command=["/app", "--port=1"]),
        web(args=["--port", "2"]),
        web(command=["/app", "--port=2"]),
    ),
    "the edit had no effect": (
        web(user(1), **user(3)),
        web(user(1), **user(4)),
        web(user(2), **user(3)),
    ),
    "a different setting is edited": (
        web(user(1)),
        web(user(1), **user(3)),
        web(user(1), args=["--port=2"]),
    ),
    "the container is gone": (
        web(),
        web(name="other", image="shop/other:2", **user(1)),
        web(user(2)),
    ),
    "upstream wins the collision": (
        web(args=["--port=1"]),
        web(args=["--port=3"]),
        web(args=["--port=2"]),
    ),
    "upstream wins in a ConfigMap": (
        READER | config(A="1"),
        READER | config(A="3", B="1"),
        READER | config(A="2"),
    ),
    "only upstream repeats the flag": (
        web(command=["/app"]),
        web(command=["/app"], args=["--source=a", "--source=b"]),
        web(command=["/app", "--source=c"]),
    ),
    "the edit still wins": (web(env=env(A="1")), READER | config(A="1"), web(env=env(A="2"))),
    "a shell script gets the arguments": (
        web(command=["sh", "-c", "run a"]),
        web(command=["sh", "-c", "run a"], args=["-c", "b"]),
        web(command=["sh", "-c", "run c"]),
    ),
    "a prefix separates the variables": (
        READER | config(A="1"),
        web(envFrom=[*reads("settings"), reads("more")[0] | {"prefix": "X_"}])
        | config(A="1")
        | config("more", A="1"),
        READER | config(A="2"),
    ),
    "the ConfigMap is mounted instead": (
        READER | config(A="1"),
        web(VOLUME) | config(A="1"),
        READER | config(A="2"),
    ),
    "a flag names the ConfigMap instead": (
        READER | config(A="1"),
        web(args=["--configmap=shop/settings"]) | config(A="1"),
        READER | config(A="2"),
    ),
    "the team provides the Secret itself": (
        SECRET_READER | secret(A="1"),
        web(envFrom=[{"secretRef": {"name": "keys"}}], env=env(A="1")) | secret(A="1"),
        SECRET_READER,
    ),
    "a Secret has the same value": (
        READER | config(A="1"),
        SECRET_READER | config(A="1") | secret(A="2"),
        READER | config(A="2"),
    ),
    "the copy is earlier": (
        config(A="1"),
        config(A="1") | config(file="a.yaml", A="1"),
        config(A="2"),
    ),
    "the copy is in another folder": (
        config(A="1"),
        config(A="1") | config(file="x/x.yaml", A="1"),
        config(A="2"),
    ),
    "kustomize reads the folder": (
        config(A="1") | KUSTOMIZATION,
        config(A="1") | KUSTOMIZATION | config(file="x.yaml", A="1"),
        config(A="2") | KUSTOMIZATION,
    ),
    "a tool loads the files one by one": (
        config(A="1") | SUITE,
        config(A="1") | SUITE | config(file="x.yaml", A="1"),
        config(A="2") | SUITE,
    ),
    "the copy has the value that won the collision": (
        config(A="1"),
        config(A="3") | config(file="x.yaml", A="3"),
        config(A="2"),
    ),
    "upstream wins against a reference to the team's ConfigMap": (
        web(env=env(A="1")),
        web(env=env(A="3")),
        web(env=from_key("a")) | config(a="2"),
    ),
    "the workload is a patch": (web() | PATCHED, web(**user(1)) | PATCHED, web(user(2)) | PATCHED),
    "the value of a flag is in the next list": (
        web(command=["/app", "--port"], args=["1"]),
        web(command=["/app", "--port"], args=["1", "--tls"]),
        web(command=["/app", "--port"], args=["2"]),
    ),
    "the files are examples": (
        config(file="examples/a.yaml", A="1"),
        config(file="examples/a.yaml", A="1") | config(file="examples/b.yaml", A="1"),
        config(file="examples/a.yaml", A="2"),
    ),
    "the copy is local config": (
        config(A="1"),
        config(A="1")
        | {"x.yaml": config(A="1")["settings.yaml"].replace("data:\n  A", f"{LOCAL_CONFIG}\n  A")},
        config(A="2"),
    ),
    "the folder is below one that a tool loads": (
        config(file="x/a.yaml", A="1") | SUITE,
        config(file="x/a.yaml", A="1") | SUITE | config(file="x/b.yaml", A="1"),
        config(file="x/a.yaml", A="2") | SUITE,
    ),
    "the files belong to a chart": (
        config(A="1") | CHART,
        config(A="1") | CHART | config(file="x.yaml", A="1"),
        config(A="2") | CHART,
    ),
    "the copy has the edit": (
        config(A="1"),
        config(A="1") | config(file="x.yaml", A="2"),
        config(A="2"),
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", LOST)
def test_an_edit_that_loses_its_effect_is_reported(name):
    *versions, message, place = LOST[name]
    [warning] = found(*versions)
    assert message in warning.message
    assert place in warning.hint


@pytest.mark.integration
@pytest.mark.parametrize("name", QUIET)
def test_no_warning_if(name):
    assert found(*QUIET[name]) == []


def test_a_removal_that_upstream_visibly_wins_is_only_a_collision():
    versions = web(env=env(A="1", B="1")), web(env=env(A="3", B="1")), web(env=env(B="1"))
    policy = Policy(on_conflict=OnConflict.UPSTREAM)
    assert collisions(merge(*versions, policy))
    assert found(*versions, policy) == []


def test_a_removal_that_a_strategy_undoes_is_not_reported():
    original, upstream = web(env=env(A="1", B="1")), web(env=env(A="1", B="2"))
    sides = Sides(original, upstream, web(env=env(B="1"))).map(tree)
    assert check_result(sides, sides.upstream, Policy()) == []


def test_an_ignored_workload_is_not_checked():
    versions = LOST["only a later ConfigMap changes"][:3]
    assert found(*(files | {".krmignore": "web.yaml\n"} for files in versions)) == []


def test_a_list_that_upstream_visibly_wins_is_only_a_collision():
    result = merge(
        web(command=["/app", "--port=1"]),
        web(args=["--port=1"]),
        web(command=["/app"]),
        Policy(on_conflict=OnConflict.UPSTREAM),
    )
    assert [collision.is_overridden for collision in collisions(result)] == [False]
    assert result.warnings == []


SECRETS = {
    "a Secret": (
        SECRET_READER | secret(A="hunter1"),
        web(envFrom=[{"secretRef": {"name": "keys"}}], env=env(A="hunter1")) | secret(A="hunter1"),
        SECRET_READER | secret(A="hunter2"),
    ),
    "a password variable": (
        READER | config(DB_PASSWORD="hunter1"),
        web(env=env(DB_PASSWORD="hunter1")) | config(DB_PASSWORD="hunter1"),
        READER | config(DB_PASSWORD="hunter2"),
    ),
    "a password key": (
        web(env=from_key("password")) | config(password="hunter1"),
        web(env=env(A="")) | config(password="hunter1"),
        web(env=from_key("password")) | config(password="hunter2"),
    ),
    "a flag": (
        web(command=["/app", "--password=hunter1"]),
        web(args=["--password=hunter1"]),
        web(command=["/app", "--password=hunter2"]),
    ),
    "the word after a flag": (
        web(command=["/app", "--password", "hunter1"]),
        web(args=["--password", "hunter1"]),
        web(command=["/app", "--password", "hunter2"]),
    ),
    "a client's flag": (
        web(command=["mysql", "-phunter1"]),
        web(command=["mysql"], args=["-phunter1"]),
        web(command=["mysql"]),
    ),
    "a copy of a Secret": (
        {"a.yaml": document("Secret", "keys", stringData={"A": "hunter1"})},
        dict.fromkeys(
            ("a.yaml", "b.yaml"), document("Secret", "keys", stringData={"A": "hunter1"})
        ),
        {"a.yaml": document("Secret", "keys", stringData={"A": "hunter2"})},
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", SECRETS)
def test_a_secret_stays_hidden(name):
    [warning] = found(*SECRETS[name])
    notes = [decision.note for decision in merge(*SECRETS[name]).decisions]
    assert "hunter" not in repr((warning, notes))


def test_containers_that_share_a_config_map_share_the_warning():
    def shop(source, **data):
        jobs = web(workload="jobs", envFrom=reads(source))["web.yaml"]
        return web(envFrom=reads(source)) | {"jobs.yaml": jobs} | config(source, **data)

    versions = shop("settings", A="1", B="1"), shop("other", C="3"), shop("settings", A="2", B="2")
    subject = "container `app` of Deployment `jobs` (and 1 more)"
    assert [warning.message.partition(":")[0] for warning in found(*versions)] == [
        f"{subject} no longer gets your `A=2`",
        f"{subject} no longer gets your `B=2`",
    ]
    [collision] = collisions(merge(*versions))
    assert collision.note == "at least one edit no longer takes effect"


@pytest.mark.parametrize("is_last", [True, False])
def test_a_later_secret_outside_the_package_may_still_win(is_last):
    own = [{"secretRef": {"name": "vault"}}]
    sources = reads("settings") + own if is_last else own + reads("settings")
    [warning] = found(
        web(envFrom=reads("settings"), env=env(A="1", B="1")) | config(C="1"),
        web(envFrom=reads("settings"), env=env(B="1")) | config(C="1", A="1"),
        web(envFrom=sources, env=env(B="1")) | config(C="1"),
    )
    assert warning.message.endswith("unless Secret `vault` sets it") == is_last


def test_the_hint_does_not_take_a_variable_from_other_containers():
    [warning] = found(*LOST["a removed variable returns in a ConfigMap"][:3])
    assert warning.hint.endswith("unless another container needs it.")


@pytest.mark.parametrize(
    "name",
    ["a flag moves to args", "env overrides a ConfigMap", "a later file repeats the resource"],
)
def test_a_package_without_edits_is_not_checked(monkeypatch, name):
    original, upstream, *_ = LOST[name]
    fetched = {
        path: text.replace("metadata:", f"metadata: # kpt-merge: /{path.removesuffix('.yaml')}")
        for path, text in original.items()
    }
    monkeypatch.setattr(overridden_edits, "ResourceVersions", None)
    assert merge(original, upstream, fetched).changes


@pytest.mark.integration
@pytest.mark.parametrize("other_collisions", [0, 40])
@pytest.mark.parametrize("render", [render_text, render_markdown])
def test_the_collision_says_that_the_winning_edit_has_no_effect(render, other_collisions):
    versions = [
        version | config(**{f"K{n}": f"{side}-{n}" for n in range(other_collisions)})
        for side, version in enumerate(LOST["a flag moves to args"][:3])
    ]
    report = make_report("merge", merge(*versions).decisions, [])
    unfolded = " ".join(render(report).partition("<details>")[0].split())
    if other_collisions and render is render_markdown:
        assert "Yours also stays" not in unfolded
    else:
        assert "your edit of `--port` no longer takes effect" in unfolded


def test_a_collision_in_a_list_item_gets_the_note():
    def as_list(files):
        items = [yaml.safe_load(text) for text in files.values()]
        return {"all.yaml": yaml.safe_dump({"apiVersion": "v1", "kind": "List", "items": items})}

    [collision] = collisions(merge(*map(as_list, LOST["a flag moves to args"][:3])))
    assert collision.is_overridden


def test_a_collision_on_a_different_flag_gets_no_note():
    result = merge(
        web(command=["/app", "--port=1", "--level=1"]),
        web(command=["/app"], args=["--port=1"]),
        web(command=["/app", "--port=2", "--level=2"]),
    )
    assert {d.local: d.is_overridden for d in collisions(result)} == {
        "--port=2": True,
        "--level=2": False,
    }


def package(places):
    """Write a package from the value that each place gives to its setting."""
    command, args = ([f"--port={places[p]}"] if p in places else [] for p in ("command", "args"))
    variables = {p: {"A": str(places[p])} if p in places else {} for p in ("one", "two", "env")}
    pod, container = (user(places[p]) if p in places else {} for p in ("pod", "container"))
    workload = web(
        pod,
        command=["/app", *command],
        args=["--tls", *args],
        envFrom=reads("one", "two"),
        env=env(B="1", **variables["env"]),
        **container,
    )
    return (
        workload
        | config("one", C="1", **variables["one"])
        | config("two", D="1", **variables["two"])
    )


def effective(files):
    """Return the port, the variable and the user, as the kubelet and a flag parser find them."""
    pod = yaml.safe_load(files["web.yaml"])["spec"]["template"]["spec"]
    [container] = pod["containers"]
    flags = dict(word.partition("=")[::2] for word in container["command"] + container["args"])
    variables = {}
    for name in ("one", "two"):
        variables |= yaml.safe_load(files[f"{name}.yaml"])["data"]
    variables |= {entry["name"]: entry["value"] for entry in container["env"]}
    context = (pod.get("securityContext") or {}) | (container.get("securityContext") or {})
    return flags.get("--port"), variables.get("A"), context.get("runAsUser")


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(1000, default=20))
def test_an_edit_keeps_its_effect_or_is_reported(seed):
    chance = random.Random(seed)
    places = chance.choice([("command", "args"), ("one", "two", "env"), ("pod", "container")])

    def edited(version, value):
        place = chance.choice(places)
        rest = {other: old for other, old in version.items() if other != place}
        return chance.choice([rest, rest | {place: value}])

    start = {place: 1 + n for n, place in enumerate(places) if chance.random() < 0.5}
    original, upstream, local = map(package, (start, edited(edited(start, 5), 6), edited(start, 7)))
    result = merge(original, upstream, local)
    now = effective(texts(local, result))
    is_lost = effective(original) != effective(local) != now
    is_warned = bool(found(original, upstream, local))
    upstream_won = any(d.result == d.upstream for d in collisions(result))
    # After a removal, the container may get a place's value that upstream is free to change.
    is_fallback = "7" not in str(effective(local)) and any(effective(local))
    assert is_lost or not is_warned
    assert is_warned or upstream_won or is_fallback or not is_lost


def account(**fields):
    return {"account.yaml": document("ServiceAccount", "web", **fields)}


def runs_as_account(**pod):
    return web({"serviceAccountName": "web", **pod})


def token(is_mounted):
    return {"automountServiceAccountToken": is_mounted}


def pulls(*names):
    return {"imagePullSecrets": [{"name": name} for name in names]}


# The original and the local ServiceAccount, the old and the new pod, and whether that is reported.
ACCOUNTS = {
    "the pod mounts the token": ({}, token(False), {}, token(True), True),
    "the pod drops the token": (token(False), {}, {}, token(False), True),
    "the pod agrees": ({}, token(False), {}, token(False), False),
    "the pod overrode it before": ({}, token(False), token(True), token(True) | user(1), False),
    "upstream overrides itself": (token(False), token(False) | pulls("a"), {}, token(True), False),
    "another pull secret": ({}, pulls("ours"), {}, pulls("theirs"), True),
    "both pull secrets": ({}, pulls("ours"), {}, pulls("theirs", "ours"), False),
    "an empty list": ({}, pulls("ours"), {}, pulls(), False),
}


@pytest.mark.parametrize("name", ACCOUNTS)
def test_a_pod_that_overrides_an_edited_service_account_is_reported(name):
    original, local, old_pod, new_pod, is_reported = ACCOUNTS[name]
    warnings = found(
        account(**original) | runs_as_account(**old_pod),
        account(**original) | runs_as_account(**new_pod),
        account(**local) | runs_as_account(**old_pod),
    )
    assert len(warnings) == is_reported
    assert all("your edit of ServiceAccount `web`" in warning.message for warning in warnings)


def test_a_pod_also_overrides_the_teams_own_service_account():
    assert found(web(), web(pulls("theirs")), runs_as_account() | account(**pulls("ours")))


def replicas(count):
    return {"web.yaml": document("Deployment", "web", spec={"replicas": count})}


def autoscaler(target="web", **bounds):
    spec = {"scaleTargetRef": {"kind": "Deployment", "name": target}, "maxReplicas": 3, **bounds}
    text = document("HorizontalPodAutoscaler", "web", apiVersion="autoscaling/v2", spec=spec)
    return {"scaler.yaml": text}


KEDA = document(
    "ScaledObject", "web", apiVersion="keda.sh/v1alpha1", spec={"scaleTargetRef": {"name": "web"}}
)
# The local count, the old and the new autoscaler, and whether that is reported.
AUTOSCALERS = {
    "a new one": (5, {}, autoscaler(), True),
    "a new target": (5, autoscaler("db"), autoscaler(), True),
    "KEDA scales up from zero": (0, {}, {"scaler.yaml": KEDA}, True),
    "Kubernetes does not": (0, {}, autoscaler(), False),
    "no edit": (1, {}, autoscaler(), False),
    "another workload": (5, {}, autoscaler("db"), False),
    "it was there before": (5, autoscaler(), autoscaler(maxReplicas=4), False),
    "its bounds allow only that count": (3, {}, autoscaler(minReplicas=3), False),
}


@pytest.mark.parametrize("name", AUTOSCALERS)
def test_an_autoscaler_that_overrides_edited_replicas_is_reported(name):
    count, old, new, is_reported = AUTOSCALERS[name]
    warnings = found(replicas(1) | old, replicas(1) | new, replicas(count) | old)
    assert len(warnings) == is_reported
    assert all(f"your `replicas: {count}`" in warning.message for warning in warnings)


@pytest.mark.parametrize(
    ("before", "after", "is_reported"),
    [
        pytest.param({}, "$(A) -x", False, id="it includes the edit"),
        pytest.param({"A": "$(A) -x"}, "$(A) -y", False, id="it still does"),
        pytest.param({"A": "$(A) -x"}, "-x", True, id="it no longer does"),
        pytest.param({}, "$$(A) -x", True, id="the reference is escaped"),
    ],
)
def test_a_variable_may_extend_an_edited_value(before, after, is_reported):
    old = web(envFrom=reads("settings"), env=env(**before))
    new = web(envFrom=reads("settings"), env=env(A=after))
    assert len(found(old | config(A="1"), new | config(A="1"), old | config(A="2"))) == is_reported


NON_ROOT = {"securityContext": {"runAsNonRoot": True}}
EXEMPT = {"securityContext": {"runAsUser": 0, "runAsNonRoot": False}}


@pytest.mark.parametrize(
    ("upstream", "local", "is_reported"),
    [
        pytest.param(web(NON_ROOT), web(**user(0)), True, id="the container is root"),
        pytest.param(web(**NON_ROOT), web(user(0)), True, id="the pod is root"),
        pytest.param(web(NON_ROOT), web(**EXEMPT), False, id="the container is exempt"),
        pytest.param(web(NON_ROOT), web(user(0), **user(1)), False, id="it has another user"),
    ],
)
def test_a_root_container_that_can_no_longer_start_is_reported(upstream, local, is_reported):
    checks = [warning.check for warning in merge(web(), upstream, local).warnings]
    assert checks == (["invalid-combination"] if is_reported else [])
