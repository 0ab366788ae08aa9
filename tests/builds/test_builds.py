"""Updates of a package that kustomizations use."""

import json
from pathlib import Path

import pytest

from pkgupdate.builds import check, comparison, kustomize
from tests.support.conda_programs import program
from tests.support.crds import crd, database
from tests.support.upstream_repo import git

WEB = """apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
spec:
  replicas: 1
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - name: web
        image: example.com/web:1
        args: [serve, URL]
"""
ROLE = """apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: reader
rules:
- {apiGroups: [""], resources: [pods], verbs: [get]}
- {apiGroups: [""], resources: [secrets], verbs: [get]}
"""
ACCOUNT = "apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: web\n  namespace: shop\n"
FILES = {"web.yaml": WEB, "role.yaml": ROLE, "account.yaml": ACCOUNT}
LISTING = "resources: [web.yaml, role.yaml, account.yaml]\n"
BASE = FILES | {"kustomization.yaml": LISTING}
RENAMED = {"web.yaml": WEB.replace("name: web\n  namespace", "name: front\n  namespace")}
NEW_TAG = {"web.yaml": WEB.replace("web:1", "web:2")}
NEW_RULE = {
    "role.yaml": ROLE.replace(
        "rules:\n", 'rules:\n- {apiGroups: [""], resources: [nodes], verbs: [get]}\n'
    )
}
IMAGE = "spec.template.spec.containers[name=web].image"
MIRROR = "images: [{name: example.com/web, newName: mirror.test/web}]\n"
SCALED = "replicas: [{name: web, count: 3}]\n"


def overlay(text="", folder="prod", base="../base"):
    return {f"{folder}/kustomization.yaml": f"resources: [{base}]\n{text}"}


def patch(kind, name, *operations):
    entry = {"target": {"kind": kind, "name": name}, "patch": json.dumps(operations)}
    return f"patches: [{json.dumps(entry)}]\n"


WITHOUT_SECRETS = patch("ClusterRole", "reader", {"op": "remove", "path": "/rules/1"})


def statuses(report):
    return {build["path"]: build["status"] for build in report["builds"]}


def test_the_error_of_a_listed_file_omits_the_attempt_to_read_it_as_a_directory(site):
    shared = ACCOUNT.replace("web", "shared")
    listing = LISTING.replace("]", ", shared.yaml]")
    local = overlay(base="../base, own.yaml") | {"prod/own.yaml": shared}
    site.prepare(BASE, {"shared.yaml": shared, "kustomization.yaml": listing}, local)
    (message,) = (message for name, _, _, message in site.warnings() if name == "build-failed")
    assert message.startswith("the build of prod now fails: merging resources from 'own.yaml': ")
    assert "directory" not in message


def test_the_error_of_a_patch_names_its_target_once(site):
    local = overlay("patches: [{path: patch.yaml}]\n")
    local["prod/patch.yaml"] = WEB.partition("spec:")[0]
    site.prepare(BASE, RENAMED, local)
    (message,) = (message for name, _, _, message in site.warnings() if name == "build-failed")
    assert message.count("Deployment.v1.apps/web") == 1


def test_broken_overlay_stops_the_update(site):
    site.prepare(BASE, RENAMED, overlay(SCALED))
    ((name, file, _, message),) = site.warnings()
    assert (name, file) == ("build-failed", "../prod/kustomization.yaml")
    assert message.startswith("the build of prod now fails: resource with name web does not")
    assert statuses(site.report()) == {"prod": "failed"}
    done = site.run("update", "base@v2", "--fail-on-warning")
    assert (done.code, git(site.use.path, "status", "--porcelain")) == (3, "")
    assert "build prod: fails after the update" in done.out
    sarif = site.run("update", "base@v2", "--dry-run", "--format=sarif").out
    assert '"prod/kustomization.yaml"' in sarif


POD = "/spec/template/spec"


def test_a_patch_that_the_container_now_overrides_is_reported(site):
    own_user = {"op": "add", "path": f"{POD}/securityContext", "value": {"runAsUser": 2}}
    upstream = {"web.yaml": WEB + "        securityContext: {runAsUser: 1}\n"}
    site.prepare(
        BASE, upstream, overlay("namespace: prod\n" + patch("Deployment", "web", own_user))
    )
    ((name, file, _, message),) = site.warnings()
    assert (name, file) == ("stale-override", "web.yaml")
    assert message.endswith("`runAsUser: 2` in the pod's `securityContext`, in the build of prod")


def test_an_overridden_edit_of_the_base_is_not_repeated_for_the_build(site):
    edited = {"base/web.yaml": WEB + "      securityContext: {runAsUser: 2}\n"}
    upstream = {"web.yaml": WEB.replace("args:", "securityContext: {runAsUser: 1}\n        args:")}
    site.prepare(BASE, upstream, overlay(SCALED) | edited)
    ((name, _, _, message),) = site.warnings()
    assert (name, "build" in message) == ("stale-override", False)


@pytest.mark.parametrize(("new", "count"), [("--source=b", 1), ("--source=b, --source=c", 0)])
def test_a_flag_that_both_sides_add_is_reported_unless_upstream_repeats_it(site, new, count):
    own_source = {"op": "add", "path": f"{POD}/containers/0/args/0", "value": "--source=a"}
    upstream = {"web.yaml": WEB.replace("URL", f"URL, {new}")}
    site.prepare(BASE, upstream, overlay(patch("Deployment", "web", own_source)))
    doubts = ["unless the program reads both" in message for *_, message in site.warnings()]
    assert doubts == [True] * count


def test_overlay_that_was_already_broken_does_not_warn(site):
    site.prepare(BASE, NEW_TAG, overlay(base="../base, missing.yaml"))
    report = site.report()
    assert (report["warnings"], statuses(report)["prod"]) == ([], "broken")


def test_indirect_users_are_built_and_a_finding_appears_once(site):
    local = overlay(WITHOUT_SECRETS) | overlay("namePrefix: eu-\n", "sites/eu", "../../prod")
    site.prepare(BASE, NEW_RULE, local | overlay("", "other/base", "../../elsewhere/base"))
    assert set(statuses(site.report())) == {"prod", "sites/eu"}
    assert site.warnings() == [
        ("stale-override", "role.yaml", "rules[1]", "the build of prod now removes this"),
        ("stale-override", "role.yaml", "rules[2]", "the build of prod no longer removes this"),
    ]


@pytest.mark.parametrize(
    ("upstream", "text", "path"),
    [
        ({"web.yaml": WEB.replace("example.com", "example.org")}, MIRROR, IMAGE),
        (
            {"kustomization.yaml": LISTING + MIRROR.replace("mirror.test", "example.org")},
            MIRROR + "namePrefix: prod-\n",
            IMAGE,
        ),
        (
            RENAMED,
            patch("Deployment", "web", {"op": "add", "path": "/spec/paused", "value": True}),
            "spec.paused",
        ),
        (
            {"web.yaml": WEB.replace("serve,", "serve, -v,")},
            patch(
                "Deployment",
                "web",
                {"op": "replace", "path": "/spec/template/spec/containers/0/args/1", "value": "x"},
            ),
            "spec.template.spec.containers[name=web].args[2]",
        ),
        (
            RENAMED,
            "patches:\n- target: {kind: Deployment, name: web}\n"
            "  patch: '{$patch: delete, kind: Deployment, metadata: {name: web}}'\n",
            "",
        ),
    ],
    ids=["image", "image-of-base", "target", "argument", "deletion"],
)
def test_override_that_stops_matching_is_reported(site, upstream, text, path):
    site.prepare(BASE, upstream, overlay(text))
    assert ("stale-override", "web.yaml", path) in [w[:3] for w in site.warnings()]


def test_patch_by_index_that_reaches_an_inserted_port_is_reported(site):
    old = {"web.yaml": f"{WEB}        ports: [{{containerPort: 80}}]\n"}
    ports = "[{containerPort: 9090}, {containerPort: 80, name: http}]"
    path = "/spec/template/spec/containers/0/ports/0/hostPort"
    text = patch("Deployment", "web", {"op": "add", "path": path, "value": 80})
    site.prepare(BASE | old, {"web.yaml": f"{WEB}        ports: {ports}\n"}, overlay(text))
    field = "spec.template.spec.containers[name=web].ports[name=http].hostPort"
    assert ("stale-override", "web.yaml", field) in [w[:3] for w in site.warnings()]


def test_working_overrides_do_not_warn(site):
    generator = "configMapGenerator: [{name: settings, literals: [a=%s]}]\n"
    site.prepare(
        BASE | {"kustomization.yaml": LISTING + generator % 1},
        NEW_TAG | NEW_RULE | {"kustomization.yaml": LISTING + generator % 2},
        overlay(MIRROR + SCALED + "namespace: prod\nnameSuffix: -eu\n"),
    )
    report = site.report()
    assert (report["warnings"], report["notes"]) == ([], [])
    assert report["builds"][0]["message"] == "3 resources changed"


@pytest.mark.parametrize("edit", ["", "commonAnnotations: {team: a}\n"])
def test_upstream_may_drop_its_own_override(site, edit):
    site.prepare(
        BASE | {"kustomization.yaml": SCALED + LISTING},
        {"kustomization.yaml": LISTING},
        overlay() | {"base/kustomization.yaml": SCALED + LISTING + edit},
    )
    assert site.warnings() == []


def test_upstream_may_drop_an_override_of_its_component(site):
    component = f"kind: Component\n{LISTING}"
    site.prepare(
        FILES | {"kustomization.yaml": component + SCALED},
        {"kustomization.yaml": component, "web.yaml": WEB.replace("example.com", "example.org")},
        {"prod/kustomization.yaml": f"components: [../base]\n{MIRROR}"},
    )
    assert [w[2] for w in site.warnings() if w[0] == "stale-override"] == [IMAGE]


def test_build_replaces_the_prediction_from_the_files(site):
    site.prepare(BASE, NEW_RULE, {"base/kustomization.yaml": LISTING + WITHOUT_SECRETS})
    assert [w[:2] for w in site.warnings("--no-build")] == [
        ("stale-override", "kustomization.yaml")
    ]
    assert [w[:2] for w in site.warnings()] == [("stale-override", "role.yaml")]


@pytest.mark.parametrize("original", [FILES, BASE], ids=["new", "edited"])
def test_kustomization_that_hides_a_local_edit_is_reported(site, original):
    local = {f"base/{name}": text.replace("shop", "mine") for name, text in FILES.items()}
    site.prepare(original, {"kustomization.yaml": f"namespace: shop\n{LISTING}"}, local)
    found = {w[1:3] for w in site.warnings() if w[0] == "stale-override"}
    assert found == {(file, "metadata.namespace") for file in ("web.yaml", "account.yaml")}


def test_new_kustomization_that_lists_a_locally_deleted_file_fails(site):
    site.prepare(FILES, BASE, {"base/account.yaml": None})
    assert statuses(site.report()) == {"base": "failed"}


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_untracked_overlay_with_crlf_in_any_encoding(site, encoding):
    site.prepare(BASE, RENAMED, {})
    site.use.write(
        {p: t.replace("\n", "\r\n").encode(encoding) for p, t in overlay(SCALED).items()}
    )
    assert statuses(site.report())["prod"] == "failed"


def test_overlay_that_replaces_a_named_item_by_a_similar_one(site):
    env = "        env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}%s]\n"
    own = {"name": "B", "valueFrom": {"secretKeyRef": {"name": "s", "key": "k", "optional": True}}}
    replace = {"op": "replace", "path": "/spec/template/spec/containers/0/env", "value": [own]}
    site.prepare(
        BASE | {"web.yaml": WEB + env % ""},
        {"web.yaml": WEB + env % f", {json.dumps(own | {'name': 'C'})}"},
        overlay(patch("Deployment", "web", replace)),
    )
    assert site.warnings() == []


def test_hidden_upstream_change_is_a_note(site):
    site.prepare(BASE, NEW_TAG, overlay("images: [{name: example.com/web, newTag: pinned}]\n"))
    report = site.report()
    assert (report["warnings"], statuses(report)["prod"]) == ([], "unchanged")
    hidden = f"apps/Deployment/shop/web {IMAGE}"
    assert report["notes"] == [f"the build of prod hides upstream's change to {hidden}"]


def test_checks_run_on_built_resources_and_report_once(site):
    job = (
        "apiVersion: v1\nkind: Pod\nmetadata: {name: job, namespace: shop}\n"
        "spec: {serviceAccount: web}\n"
    )
    upstream = {
        "account.yaml": ACCOUNT.replace("web", "front"),
        "web.yaml": WEB.replace("app: web", "app: front"),
    }
    local = overlay(base="../base, job.yaml") | overlay("namePrefix: eu-\n", "eu", "../prod")
    site.prepare(BASE, upstream, local | {"prod/job.yaml": job})
    assert [w[:3] for w in site.warnings() if w[1] != "../prod/job.yaml" or "dangl" in w[0]] == [
        ("immutable-field", "web.yaml", "spec.selector"),
        ("dangling-reference", "../prod/job.yaml", "spec.serviceAccount"),
    ]


def test_overlay_that_omits_a_new_file_is_reported(site):
    listed = ", ".join(f"../base/{name}" for name in FILES)
    site.prepare(FILES, NEW_TAG | {"new.yaml": ACCOUNT.replace("web", "new")}, overlay(base=listed))
    assert statuses(site.report()) == {"prod": "changed"}
    assert [w[:2] for w in site.warnings()] == [("unlisted-file", "new.yaml")]


def test_custom_resource_of_an_overlay_is_checked_against_the_new_crd(site):
    site.prepare(
        BASE | {"crd.yaml": crd("{size: {type: integer}}")},
        {"crd.yaml": crd("{size: {type: integer, minimum: 2}}")},
        overlay(base="../base, db.yaml") | {"prod/db.yaml": database("{size: 1}")},
    )
    assert [w[:3] for w in site.warnings()] == [
        ("schema-violation", "../prod/db.yaml", "spec.size")
    ]


def test_symlinks_and_ignored_inputs_are_followed(site):
    site.prepare(BASE, RENAMED, {".gitignore": "*.env\n", "prod/a.env": "a=b\n"})
    Path("vendor").symlink_to("base")
    site.use.commit(
        overlay(SCALED + "secretGenerator: [{name: s, envs: [a.env]}]\n", base="../vendor")
    )
    assert statuses(site.report())["prod"] == "failed"


PLUGIN = "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: p}, path: '%s'}"
REMOTE = "https://example.invalid/a.yaml"


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (f"components: ['{REMOTE}']", "remote"),
        ("Components: [github.com/example/invalid]", "remote"),
        (f"configMapGenerator: [{{name: a, files: ['key={REMOTE}?a=b']}}]", "remote"),
        (f"transformers: [{json.dumps(PLUGIN % REMOTE)}]", "remote"),
        ("transformers: [plugin.yaml]", "remote"),
        ("transformers: [broken.yaml]", "cannot be parsed"),
        ("components: [../../outside]", "outside the repository"),
        ("components: ['{env}/../../../outside']", "outside the repository"),
    ],
)
def test_build_that_leaves_the_repository_never_starts(site, monkeypatch, text, reason):
    plugins = {"prod/plugin.yaml": PLUGIN % REMOTE, "prod/broken.yaml": PLUGIN[:-1] % REMOTE}
    site.prepare(BASE, NEW_TAG, overlay(f"{text}\n") | plugins)
    started = []
    monkeypatch.setattr(
        kustomize,
        "_run_kustomize",
        lambda _, folder, files: started.append(folder) or kustomize.BuildOutput(),
    )
    report = site.report()
    assert (set(started), statuses(report)["prod"]) == ({"base"}, "skipped")
    (note,) = report["notes"]
    assert note.startswith("builds were skipped: prod (") and reason in note


def test_build_check_does_not_enable_helm_in_kustomize(site):
    site.prepare(BASE, NEW_TAG, overlay("helmCharts: [{name: local}]\n"))
    assert site.report()["notes"] == ["builds were skipped: prod (needs Helm or a plugin)"]


def test_secrets_stay_out_of_messages(site):
    generator = "secretGenerator: [{name: s, literals: [key=hunter22, %s]}]\n"
    site.prepare(
        BASE | {"kustomization.yaml": LISTING + generator % "a=b"},
        {"kustomization.yaml": LISTING + generator % "swordfish"},
        {},
    )
    done = site.run("update", "base@v2", "--dry-run", "--format=json")
    assert "invalid literal source" in done.out
    assert "hunter22" not in done.out and "swordfish" not in done.out


@pytest.mark.parametrize("source", ["envs: [a.env]", "literals: ['k: s3 c']"])
def test_invalid_generator_input_is_not_quoted(site, source):
    site.prepare(BASE, NEW_TAG, overlay(f"secretGenerator: [{{name: s, {source}}}]\n"))
    Path("prod/a.env").write_bytes(b"k=s3 c\xe9\n")
    message = site.report()["builds"][1]["message"]
    assert "invalid" in message
    assert "s3" not in message and "115 51" not in message


def test_symlink_cannot_leave_the_copy_through_another_symlink(site):
    site.prepare(BASE, NEW_TAG, overlay(base="../base, top/empty, link"))
    site.use.commit({"empty/kustomization.yaml": "resources: []\n"})
    Path("prod/top").symlink_to("..")
    Path("prod/link").symlink_to("top/../wrapper")
    assert "cycle" not in site.report()["builds"][1]["message"]
    assert statuses(site.report())["prod"] == "broken"


def test_finding_names_every_overlay_that_needs_a_fix(site):
    local = overlay(WITHOUT_SECRETS) | overlay(WITHOUT_SECRETS, "test")
    site.prepare(BASE, NEW_RULE, local | overlay("", "us", "../test"))
    assert [message for *_, message in site.warnings()] == [
        "the build of prod now removes this (this also affects test)",
        "the build of prod no longer removes this (this also affects test)",
    ]


def test_override_is_checked_if_a_patch_replaces_all_annotations(site):
    annotations = {"op": "add", "path": "/metadata/annotations", "value": {"a": "b"}}
    text = patch("ClusterRole", "reader", annotations, {"op": "remove", "path": "/rules/1"})
    site.prepare(BASE, NEW_RULE, overlay(f"{text}namePrefix: eu-\n"))
    assert [warning[:3] for warning in site.warnings()] == [
        ("stale-override", "role.yaml", "rules[1]"),
        ("stale-override", "role.yaml", "rules[2]"),
    ]


def add_second_package(site, original, upstream):
    """Add the package `other`, whose versions are v3 and v4."""
    site.up.commit({f"other/{path}": text for path, text in original.items()}, "v3")
    site.up.commit({f"other/{path}": text for path, text in upstream.items()}, "v4")
    assert site.run("get", f"file://{site.up.path}/.git/other@v3", "other").code == 0


@pytest.mark.parametrize("command", [["update"], ["update", "--dry-run"], ["plan"]])
def test_two_updates_that_only_fail_together_are_reported(site, command):
    shared = {"shared.yaml": ACCOUNT.replace("web", "shared")}
    listing = LISTING.replace("]", ", shared.yaml]")
    site.prepare(BASE, shared | {"kustomization.yaml": listing}, {})
    add_second_package(
        site,
        {"a.yaml": ACCOUNT.replace("web", "a"), "kustomization.yaml": "resources: [a.yaml]\n"},
        shared | {"kustomization.yaml": "resources: [a.yaml, shared.yaml]\n"},
    )
    site.use.commit(overlay(base="../base, ../other"))
    done = site.run(*command, "base@v2", "other@v4")
    assert "the build of prod now fails" in done.out


def test_hook_checks_overrides_if_a_merge_updates_two_packages(site):
    site.prepare(BASE, NEW_RULE, {})
    account = ACCOUNT.replace("web", "a")
    add_second_package(site, {"a.yaml": account}, {"a.yaml": account + "secrets: []\n"})
    site.use.commit({"README.md": "Two packages.\n"})
    git(site.use.path, "switch", "-qc", "update")
    assert site.run("update", "base@v2", "other@v4", "--commit").code == 0
    git(site.use.path, "switch", "-q", "main")
    site.use.commit(overlay(WITHOUT_SECRETS, base="../base, ../other/a.yaml"))
    git(site.use.path, "merge", "-q", "--no-commit", "update")
    assert site.run("hook", "run", "pre-merge-commit").out.count("no longer removes this") == 1


def test_builds_over_the_limit_are_skipped(site, monkeypatch):
    site.prepare(BASE, NEW_TAG, overlay() | overlay(folder="test"))
    monkeypatch.setattr(check, "MAX_BUILDS", 1)
    assert site.report()["notes"] == [
        "this changes 2 builds at once: `prod`, `test`",
        "builds were skipped: test (the limit of 1 builds is reached)",
    ]
    kustomize._run_kustomize.cache_clear()
    monkeypatch.setattr(kustomize, "SECONDS_PER_BUILD", 0)
    assert set(statuses(site.report()).values()) == {"skipped"}


def test_without_a_builder_one_note_says_so(site, programs):
    site.prepare(BASE, RENAMED, overlay(SCALED))
    assert site.report("--no-build")["notes"] == ["builds were skipped: `build` is off"]
    (programs / "kustomize").unlink()
    report = site.report()
    assert (report["builds"], report["warnings"]) == ([], [])
    assert report["notes"] == ["builds were skipped: neither kustomize nor kubectl is on PATH"]


def test_build_check_uses_kubectl_if_kustomize_is_missing(site, programs):
    site.prepare(BASE, RENAMED, overlay(SCALED))
    (programs / "kustomize").unlink()
    (programs / "kubectl").symlink_to(program("kubectl"))
    assert statuses(site.report()) == {"prod": "failed"}


def test_unused_package_has_no_builds_and_no_note(site):
    site.prepare(FILES, NEW_TAG, overlay(base="../other"))
    report = site.report()
    assert (report["builds"], report["notes"]) == ([], [])


def test_stored_plans_and_walks_have_the_builds(site):
    site.prepare(BASE, RENAMED, overlay(SCALED))
    assert statuses(site.report("--walk"))["prod"] == "failed"
    assert site.run("plan", "base@v2").code == 0
    for form in ("text", "markdown", "html"):
        assert "prod: fails after the update" in site.run("plan", "show", f"--format={form}").out


def test_hook_builds_a_git_merge(site):
    site.prepare(BASE, RENAMED, {})
    git(site.use.path, "switch", "-qc", "update")
    assert site.run("update", "base@v2", "--commit").code == 0
    git(site.use.path, "switch", "-q", "main")
    site.use.commit(overlay(SCALED))
    git(site.use.path, "merge", "-q", "--no-commit", "update")
    assert "the build of prod now fails" in site.run("hook", "run", "pre-merge-commit").out


SCHEMA_PATH = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/required"
CRD = """apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shops.example.com
spec:
  versions:
  - name: v1
    schema:
      openAPIV3Schema: {}
""".format
BLOCK_SCHEMA = "\n        properties:\n          spec:\n            required: [{}]"


@pytest.mark.parametrize("schema", [BLOCK_SCHEMA, "{{properties: {{spec: {{required: [{}]}}}}}}"])
def test_crd_schemas_are_not_compared_if_no_patch_refers_to_them(site, monkeypatch, schema):
    compared = []
    compare = comparison.overridden_fields

    def record(field, schema):
        compared.append(field)
        return compare(field, schema)

    monkeypatch.setattr(comparison, "overridden_fields", record)
    old, new = ({"crd.yaml": CRD(schema.format(fields))} for fields in ("size", "mode, size"))
    site.prepare(old | {"kustomization.yaml": "resources: [crd.yaml]\n"}, new, overlay())
    assert site.warnings() == []
    assert compared and "size" not in str(compared)


def test_shifted_patch_of_a_crd_schema_is_reported(site):
    old, new = ({"crd.yaml": CRD(BLOCK_SCHEMA.format(f))} for f in ("size, b", "mode, size, b"))
    removal = {"op": "remove", "path": f"{SCHEMA_PATH}/0"}
    local = overlay(patch("CustomResourceDefinition", "shops.example.com", removal))
    site.prepare(old | {"kustomization.yaml": "resources: [crd.yaml]\n"}, new, local)
    assert "the build of prod no longer removes this" in [w[3] for w in site.warnings()]


@pytest.mark.parametrize("is_upstreams", [False, True])
def test_a_new_flag_that_a_patch_in_the_package_hides_is_a_warning_if_the_patch_is_yours(
    site, is_upstreams
):
    def with_args(*flags):
        return WEB.replace("[serve, URL]", json.dumps(flags))

    patched = {"kustomization.yaml": f"{BASE['kustomization.yaml']}patches: [{{path: p.yaml}}]\n"}
    patched["p.yaml"] = with_args("--port=80", "--v=4")
    original = BASE | {"web.yaml": with_args("--port=80")} | (patched if is_upstreams else {})
    local = {f"base/{name}": text for name, text in patched.items()}
    local["base/kustomization.yaml"] += "namePrefix: own-\n"
    site.prepare(original, {"web.yaml": with_args("--port=80", "--auth=true")}, local)
    is_missed = ["replaces the whole list" in message for *_, message in site.warnings()]
    assert is_missed == ([] if is_upstreams else [True])
