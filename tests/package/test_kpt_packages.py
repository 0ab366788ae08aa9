"""Updates of packages as kpt's users have them stop if, and only if, a person is needed."""

from typing import Any

import pytest
import yaml

from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.package.package_merge import PackageMerge
from tests.package.support import Files, collisions, merge, resource, texts

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
LOCAL_CONFIG = '  annotations:\n    config.kubernetes.io/local-config: "true"\n'
KCC_BUCKET = "storage.cnrm.cloud.google.com StorageBucket"
ACK_BUCKET = "s3.services.k8s.aws Bucket"
CROSSPLANE_BUCKET = "s3.aws.upbound.io Bucket"


def stops(result: PackageMerge) -> list[str]:
    return ["collision"] * len(collisions(result)) + [warning.check for warning in result.warnings]


def custom(group_and_kind: str, name: str, body: str = "") -> str:
    group, kind = group_and_kind.split()
    return resource(name, body, kind=kind, version=f"{group}/v1")


def annotated(key: str, value: str) -> str:
    return f"  annotations:\n    {key}: {value}\n"


@pytest.mark.parametrize(
    ("kind", "body", "is_destructive"),
    [
        (KCC_BUCKET, "", True),
        ("resourcemanager.cnrm.cloud.google.com Project", "", True),
        ("resourcemanager.cnrm.cloud.google.com Folder", "", True),
        (KCC_BUCKET, annotated("cnrm.cloud.google.com/deletion-policy", "abandon"), False),
        ("iam.cnrm.cloud.google.com IAMPolicyMember", "", False),
        (ACK_BUCKET, "", True),
        (ACK_BUCKET, annotated("services.k8s.aws/deletion-policy", "retain"), False),
        (CROSSPLANE_BUCKET, "spec:\n  managementPolicies: ['*']\n", True),
        (CROSSPLANE_BUCKET, "spec:\n  deletionPolicy: Orphan\n", False),
        (CROSSPLANE_BUCKET, "spec:\n  managementPolicies: [Observe]\n", False),
        (CROSSPLANE_BUCKET, "spec: {deletionPolicy: Orphan, managementPolicies: [Delete]}\n", True),
        ("source.toolkit.fluxcd.io Bucket", "", False),
    ],
)
def test_removing_cloud_data_is_reported(kind: str, body: str, is_destructive: bool) -> None:
    files: Files = {"a.yaml": custom(kind, "audit", body)}
    assert stops(merge(files, {}, files)) == (["destructive-removal"] if is_destructive else [])


def test_a_renamed_bucket_is_reported_but_a_moved_one_is_not() -> None:
    old = custom(KCC_BUCKET, "old")
    files: Files = {"a.yaml": old}
    renamed = merge(files, {"a.yaml": custom(KCC_BUCKET, "new")}, files)
    assert stops(renamed) == ["destructive-removal"]
    assert not stops(merge(files, {"b.yaml": old}, files))


@pytest.mark.parametrize(
    "text", [custom(KCC_BUCKET, "data"), resource("data", "", kind="PersistentVolumeClaim")]
)
def test_data_that_becomes_local_config_is_pruned(text: str) -> None:
    files: Files = {"a.yaml": text}
    (warning,) = merge(files, {"a.yaml": text + LOCAL_CONFIG}, files).warnings
    assert warning.check == "destructive-removal"
    assert warning.message.startswith("the update marks it as local config; pruning it")


@pytest.mark.parametrize("own", ["", annotated("services.k8s.aws/deletion-policy", "delete")])
def test_a_namespace_sets_the_default_deletion_policy(own: str) -> None:
    retain = annotated("s3.services.k8s.aws/deletion-policy", "retain")
    kept: Files = {"ns.yaml": resource("data", retain, kind="Namespace")}
    files = kept | {"a.yaml": custom(ACK_BUCKET, "audit", "  namespace: data\n" + own)}
    assert stops(merge(files, kept, files)) == (["destructive-removal"] if own else [])


def single_and_joined(*names: str) -> Files:
    single: Files = {f"base/{name}.yaml": resource(name) for name in names}
    return single | {"install.yaml": "---\n".join(map(resource, names))}


@pytest.mark.parametrize("kept", ["base/", "install.yaml"])
def test_a_resource_in_two_files_arrives_in_the_kept_one(kept: str) -> None:
    original, upstream = single_and_joined("a", "b"), single_and_joined("a", "b", "c")
    if kept == "install.yaml":
        upstream["base/b.yaml"] = f"{upstream['base/b.yaml']!s}---\n{upstream.pop('base/c.yaml')!s}"
    local = {path: text for path, text in original.items() if path.startswith(kept)}
    result = merge(original, upstream, local)
    files = texts(local, result)
    assert all(path.startswith(kept) for path in files)
    assert "".join(files.values()).count("name: c") == 1
    assert not stops(result)


def test_a_deleted_file_that_returns_as_a_fragment_is_reported() -> None:
    original: Files = {"a.yaml": resource("a")}
    upstream: Files = {"a.yaml": resource("a") + "---\n" + resource("b", "", kind="Service")}
    assert stops(merge(original, upstream, {})) == ["deleted-returns"]
    assert not stops(merge(original, upstream, {"split.yaml": resource("a")}))


def package_with_setter(team: str, value: str, *images: str) -> Files:
    mutators = f"  - image: fn/apply-setters:v1\n    configMap:\n      team: {team}\n"
    mutators += "".join(f"  - image: {image}\n" for image in images)
    return {
        "Kptfile": f"{KPTFILE}pipeline:\n  mutators:\n{mutators}",
        "a.yaml": resource("a", f"data:\n  k: {value} # kpt-set: ${{team}}\n"),
    }


@pytest.mark.parametrize("is_new_function", [True, False])
@pytest.mark.parametrize(("value", "expected"), [("blue", ["render-pending"]), ("sample", [])])
def test_a_new_generator_is_pending_in_a_rendered_package(
    value: str, expected: list[str], is_new_function: bool
) -> None:
    before = () if is_new_function else ("fn/expand:v1",)
    queue: Files = {"q.yaml": custom("example.org Queue", "orders")}
    generator_input: Files = {"q.yaml": custom("fn.example.org QueueSet", "all", LOCAL_CONFIG)}
    original = package_with_setter("sample", "sample", *before) | queue
    upstream = package_with_setter("sample", "sample", "fn/expand:v1") | generator_input
    local = package_with_setter("blue", value, *before) | queue
    assert stops(merge(original, upstream, local)) == expected


@pytest.mark.parametrize(("team", "expected"), [("blue", ["render-pending"]), ("sample", [])])
def test_a_new_mutator_needs_evidence_of_rendering(team: str, expected: list[str]) -> None:
    original = package_with_setter("sample", "sample")
    upstream = package_with_setter("sample", "sample", "fn/expand:v1")
    assert stops(merge(original, upstream, package_with_setter(team, team))) == expected


def test_a_new_generator_does_not_replace_what_only_became_local_config() -> None:
    original = package_with_setter("sample", "sample") | {"s.yaml": resource("setters")}
    upstream = package_with_setter("sample", "sample", "fn/expand:v1")
    upstream["s.yaml"] = resource("setters", LOCAL_CONFIG)
    local = original | package_with_setter("blue", "blue")
    assert [warning.message for warning in merge(original, upstream, local).warnings] == [
        "the new function expand has not run, but the package is committed rendered"
    ]


@pytest.mark.parametrize("rendered", ["outer", "inner", "sample"])
def test_additions_to_a_subpackage_get_the_setter_value_that_it_has(rendered: str) -> None:
    def nested(outer: str, inner: str, value: str) -> Files:
        sub = {f"sub/{path}": text for path, text in package_with_setter(inner, value).items()}
        return {"Kptfile": package_with_setter(outer, "")["Kptfile"], **sub}

    original = nested("sample", "sample", "sample")
    upstream = original | {"sub/b.yaml": resource("b", "data:\n  k: sample # kpt-set: ${team}\n")}
    local = nested("outer", "inner", rendered)
    assert f"k: {rendered} #" in texts(local, merge(original, upstream, local))["sub/b.yaml"]


def workload(name: str, namespace: str = "", replicas: int = 1, image: str = "web:1") -> str:
    body = f"  namespace: {namespace}\n" if namespace else ""
    body += f"spec:\n  replicas: {replicas}\n  template:\n    spec:\n      containers:\n"
    body += f"      - name: main\n        image: {image}\n        command: [serve-the-shop]\n"
    return resource(name, body, kind="Deployment", version="apps/v1")


def with_comment(text: str, comment: str) -> str:
    return text.replace("metadata:", f"metadata: # kpt-merge: {comment}", 1)


def test_a_merge_comment_that_upstream_ships_is_no_guess() -> None:
    original, upstream, local = (
        {"a.yaml": with_comment(text, "${NS}/${NAME}")}
        for text in (workload("web", "a"), workload("web", "a", 2), workload("web", "b"))
    )
    result = merge(dict(original), dict(upstream), dict(local))
    assert "replicas: 2" in texts(dict(local), result)["a.yaml"]
    assert not stops(result)


def test_a_followed_guess_is_not_repeated() -> None:
    versions: list[Files] = [{"a.yaml": workload("web", "a", n)} for n in (1, 2, 3)]
    local: Files = {"a.yaml": workload("web", "b")}
    first = merge(versions[0], versions[1], local, merge_comments=True)
    assert stops(first) == ["heuristic-match"]
    local = dict(texts(local, first))
    second = merge(versions[1], versions[2], local, merge_comments=True)
    assert not stops(second)
    assert texts(local, second)["a.yaml"] == with_comment(workload("web", "b", 3), "a/web")


def test_spelling_out_the_release_namespace_is_no_guess() -> None:
    rest: Files = {"b.yaml": resource("b", "  namespace: shop\n")}
    local = rest | {"a.yaml": workload("web", replicas=5)}
    upstream = rest | {"a.yaml": workload("web", "shop")}
    result = merge(rest | {"a.yaml": workload("web")}, upstream, local)
    assert texts(local, result)["a.yaml"] == workload("web", "shop", 5)
    assert not stops(result)


@pytest.mark.parametrize("file", ["Kptfile", "variant.yaml"])
@pytest.mark.parametrize("is_mirror", [False, True])
def test_a_function_in_another_registry_is_no_guess(file: str, is_mirror: bool) -> None:
    def version(registry: str, site: str) -> Files:
        function = {"image": f"{registry}/set-annotations:v1", "configMap": {"site": site}}
        body: dict[str, Any] = {"pipeline": {"mutators": [function]}}
        if file == "Kptfile":
            return {file: KPTFILE + yaml.safe_dump(body)}
        spec = yaml.safe_dump({"spec": body})
        return {file: custom("config.porch.kpt.dev PackageVariant", "shop", spec)}

    moved, configured = version("new.example/fn", "sample"), version("old.example/fn", "north")
    upstream, local = (configured, moved) if is_mirror else (moved, configured)
    result = merge(version("old.example/fn", "sample"), upstream, local)
    assert texts(local, result) == version("new.example/fn", "north")
    assert not stops(result)


LF, CRLF = "one\ntwo\n", "one\r\ntwo\r\n"


@pytest.mark.parametrize(
    ("upstream", "local", "expected"),
    [
        ({}, {"a.txt": CRLF}, {}),
        ({"a.txt": CRLF}, {}, {}),
        ({"b.txt": LF}, {"a.txt": CRLF}, {"b.txt": CRLF}),
        ({"b.txt": CRLF}, {"a.txt": LF + "mine\n"}, {"b.txt": LF + "mine\n"}),
        ({"a.txt": LF + "new\n"}, {"b.txt": CRLF}, {"b.txt": CRLF + "new\r\n"}),
    ],
)
def test_line_ends_are_no_edit(upstream: Files, local: Files, expected: Files) -> None:
    result = merge({"a.txt": LF}, upstream, local)
    merged = texts(local, result)
    assert {p: t.split() for p, t in merged.items()} == {p: t.split() for p, t in expected.items()}
    assert not stops(result)
    assert all(decision.kind is not Kind.WITHHELD for decision in result.decisions)


def test_a_new_list_file_stays_a_list() -> None:
    original: Files = {"a.yaml": resource("a"), "b.yaml": resource("b")}
    items = [yaml.safe_load(resource(name)) for name in "ab"]
    as_list = {"apiVersion": "v1", "kind": "List", "items": items}
    local = original | {"a.yaml": resource("a", "data:\n  A: mine\n")}
    result = merge(original, {"all.yaml": yaml.safe_dump(as_list, sort_keys=False)}, local)
    items[0]["data"]["A"] = "mine"
    assert {p: yaml.safe_load(t) for p, t in texts(local, result).items()} == {"all.yaml": as_list}


def blueprint(name: str) -> Files:
    return {"a.yaml": resource("a", annotated("cnrm.cloud.google.com/blueprint", name))}


def test_a_derived_blueprint_keeps_its_own_name() -> None:
    original, upstream, local = map(blueprint, ("cnrm/a/v0.1.0", "cnrm/a/v0.1.3", "cnrm/b/v0.2.0"))
    result = merge(original, upstream, local)
    assert not stops(result) and not result.changes
    assert [decision.kind for decision in result.decisions] == [Kind.WITHHELD]
    assert collisions(merge(original, upstream, local, is_root=False))
    forced = merge(original, upstream, local, Policy(on_conflict=OnConflict.UPSTREAM))
    assert texts(local, forced) == upstream


def chart(note: str) -> Files:
    changes = f"annotations:\n  artifacthub.io/changes: |\n    - description: {note}\n"
    return {"Chart.yaml": f"apiVersion: v2\nname: shop\n{changes}", "README.md": f"# {note}\n"}


def test_a_charts_documentation_needs_no_person() -> None:
    original, upstream, local = map(chart, ("Old", "Theirs", "Ours"))
    result = merge(original, upstream, local)
    assert not stops(result)
    assert texts(local, result) == upstream | {"README.md": local["README.md"]}
    assert len(collisions(merge(original, upstream, local, is_root=False))) == 2
    for version in (original, upstream, local):
        del version["Chart.yaml"]
    assert collisions(merge(original, upstream, local))


@pytest.mark.parametrize(
    "fields",
    [
        pytest.param(("home: a", "home: b", "home: c"), id="both edit it"),
        pytest.param(("", "icon: b", "icon: c"), id="both add it"),
        pytest.param(("icon: a", "", "icon: c"), id="upstream removes it"),
        pytest.param(
            [f"maintainers:\n- name: {entry}" for entry in ("ann", "ann\n  url: b", "our-team")],
            id="upstream edits a maintainer whom the fork replaced",
        ),
    ],
)
def test_a_fork_keeps_its_own_description_of_the_chart(fields: list[str]) -> None:
    original, upstream, local = ({"Chart.yaml": f"name: shop\n{field}\n"} for field in fields)
    result = merge(original, upstream, local)
    assert not stops(result)
    assert texts(local, result) == local
    assert collisions(merge(original, upstream, local, is_root=False))


def test_the_template_of_a_charts_readme_needs_no_person() -> None:
    notes = ("Old", "Theirs", "Ours")
    original, upstream, local = (chart("") | {"README.md.gotmpl": f"# {n}\n"} for n in notes)
    result = merge(original, upstream, local)
    assert not stops(result)
    assert texts(local, result) == local


@pytest.mark.parametrize("keeps_kustomization", [True, False])
def test_a_workload_must_not_lose_its_selector(keeps_kustomization: bool) -> None:
    selector = "spec:\n  selector:\n    matchLabels: {app: web}\n"
    listing = "resources: [a.yaml]\n"
    original: Files = {"a.yaml": workload("web").replace("spec:\n", selector, 1)}
    labelled = listing + "commonLabels: {app: web}\n"
    upstream: Files = {"a.yaml": workload("web"), "kustomization.yaml": labelled}
    with_listing = original | {"kustomization.yaml": listing}
    result = merge(with_listing, upstream, with_listing if keeps_kustomization else original)
    assert stops(result) == ([] if keeps_kustomization else ["invalid-combination"])


def test_a_function_that_only_edits_replaces_no_resource() -> None:
    original = package_with_setter("sample", "sample") | {"b.yaml": resource("b")}
    upstream = package_with_setter("sample", "sample", "fn/set-labels:v1")
    assert not stops(merge(original, upstream, original))
