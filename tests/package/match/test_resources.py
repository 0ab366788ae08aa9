"""Matching of resources with several candidates."""

from collections import Counter

import pytest
import yaml

from pkgupdate.matching.engine import Matcher
from pkgupdate.matching.scores import Features, match_by_score, similarity
from pkgupdate.matching.thresholds import MAX_CANDIDATES
from pkgupdate.merge.decisions import Rule
from pkgupdate.package.similarity import line_features
from tests.package.support import Files, collisions, merge, resource, texts


def project(name: str, account: str = "AA-11") -> str:
    body = f"""\
  annotations:
    cnrm.cloud.google.com/auto-create-network: "false"
    cnrm.cloud.google.com/blueprint: landing-zone
spec:
  name: {name}
  billingAccountRef:
    external: {account}
  folderRef:
    name: shared
"""
    return resource(name, body, kind="Project", version="resourcemanager.cnrm.cloud.google.com/v1")


HOST: Files = {"host/project.yaml": project("host-project")}
DNS: Files = {"dns/project.yaml": project("dns-project")}
NONP: Files = {"nonp/host/project.yaml": project("host-project-nonp")}
LOGS: Files = {"logs/project.yaml": project("logs-project")}


@pytest.mark.parametrize(
    ("before", "after"),
    [(HOST, DNS | NONP), (HOST, NONP), (HOST | LOGS, LOGS | DNS), (HOST | LOGS, LOGS | DNS | NONP)],
)
def test_shared_boilerplate_is_not_a_rename(before: Files, after: Files) -> None:
    local = before | {"host/project.yaml": project("host-project", "MINE")}
    result = merge(before, after, local)
    assert texts(local, result) == after | {"host/project.yaml": local["host/project.yaml"]}
    assert [(d.file, d.rule) for d in collisions(result)] == [
        ("host/project.yaml", Rule.DELETE_EDIT)
    ]


def web(name: str, image: str, more: str = "") -> str:
    body = f"spec:\n  replicas: 1\n  image: {image}\n  port: 8443\n  path: /srv\n{more}"
    return resource(name, body, kind="Web")


def merge_renamed_web(image: str, others: Files) -> Files:
    """Upstream renames `web` to `shop` and moves it, while the local copy adds a field."""
    api: Files = {"b/api.yaml": web("api", "api:1")}
    original = api | {"a/web.yaml": web("web", image)}
    upstream = api | others | {"a/shop.yaml": web("shop", image)}
    local = api | {"a/web.yaml": web("web", image, "  mine: 1\n")}
    merged = texts(local, merge(original, upstream, local))
    return {name: text for name, text in merged.items() if name not in api | others}


SECOND_ARRIVAL: Files = {"a/mail.yaml": web("mail", "mail:1")}


def test_content_that_keeps_the_old_name_identifies_a_renamed_resource() -> None:
    merged = merge_renamed_web("web:1", SECOND_ARRIVAL)
    assert merged == {"a/shop.yaml": web("shop", "web:1", "  mine: 1\n")}


def test_equal_content_identifies_the_only_arrival_in_a_folder() -> None:
    assert merge_renamed_web("shop:1", {}) == {"a/shop.yaml": web("shop", "shop:1", "  mine: 1\n")}


def test_equal_content_alone_does_not_identify_a_renamed_resource() -> None:
    assert merge_renamed_web("shop:1", SECOND_ARRIVAL) == {
        "a/shop.yaml": web("shop", "shop:1"),
        "a/web.yaml": web("web", "shop:1", "  mine: 1\n"),
    }


def binding(name: str, role: str, more: str = "") -> str:
    subjects = f"subjects:\n- {{kind: User, name: viewer}}\n{more}"
    return resource(
        name,
        f"roleRef:\n  kind: ClusterRole\n  name: {role}\n{subjects}",
        kind="ClusterRoleBinding",
        version="rbac.authorization.k8s.io/v1",
    )


@pytest.mark.parametrize(("role", "arrives"), [("view", True), ("cluster-admin", False)])
def test_a_changed_role_ref_prevents_a_rename(role: str, *, arrives: bool) -> None:
    """Locally added subjects must not receive the new role."""
    mine = "- {kind: User, name: mine}\n"
    merged = texts(
        local := {"r.yaml": binding("viewer", "view", mine)},
        merge(
            {"r.yaml": binding("viewer", "view")}, {"r.yaml": binding("any-viewer", role)}, local
        ),
    )["r.yaml"]
    assert merged is not None
    documents = {d["metadata"]["name"]: d["subjects"] for d in yaml.safe_load_all(merged)}
    assert ({"kind": "User", "name": "mine"} in documents["any-viewer"]) is arrives


def marked(text: str, comment: str) -> str:
    return text.replace("metadata:", f"metadata: # kpt-merge: {comment}")


def api(namespace: str, label: str = "") -> str:
    more = f"  namespace: {namespace}\n{label}spec:\n  service: container\n  project: shop\n"
    return resource(
        "shop-api", more, kind="Service", version="serviceusage.cnrm.cloud.google.com/v1"
    )


def test_candidate_in_the_same_file_wins() -> None:
    """A copy in another file still bears the merge comment of the first one."""
    original: Files = {"gke/api.yaml": marked(api("projects"), "projects/shop-api")}
    upstream: Files = {
        "gke/api.yaml": marked(api("control"), "projects/shop-api"),
        "auto/api.yaml": marked(api("auto"), "projects/shop-api"),
    }
    label = "  labels:\n    team: ours\n"
    local: Files = {"gke/api.yaml": marked(api("projects", label), "projects/shop-api")}
    merged = texts(local, merge(original, upstream, local))
    assert merged["auto/api.yaml"] == upstream["auto/api.yaml"]
    assert "team: ours" in merged["gke/api.yaml"] and "namespace: control" in merged["gke/api.yaml"]


def test_resources_with_the_same_name_match_within_their_files() -> None:
    def web(version: str, replicas: int, image: str) -> str:
        body = f"spec:\n  replicas: {replicas}\n  image: {image}\n  port: 80\n"
        return resource("web", body, kind="Deployment", version=version)

    def both(version: str, replicas: int) -> Files:
        return {f"{n}/web.yaml": web(version, replicas, f"shop:{n}") for n in ("a", "b")}

    local = both("extensions/v1beta1", 5)
    merged = merge(both("extensions/v1beta1", 1), both("apps/v1", 1), local)
    assert texts(local, merged) == both("apps/v1", 5)


def workload(name: str, *, image: str = "", volume: str = "") -> str:
    """A Deployment that claims the volume."""
    labels = f"{{app: {name}}}"
    claim = f"{{name: data, persistentVolumeClaim: {{claimName: {volume}}}}}"
    body = f"""\
spec:
  selector: {labels}
  template:
    metadata: {{labels: {labels}}}
    spec:
      containers:
      - {{name: main, image: {image or "shop"}}}
      volumes:
      - {claim if volume else "{name: data}"}
"""
    return resource(name, body, kind="Deployment", version="apps/v1")


def scaler(target: str, most: int = 5, name: str = "") -> str:
    of = f"{{apiVersion: apps/v1, kind: Deployment, name: {target}}}"
    body = f"spec:\n  scaleTargetRef: {of}\n  maxReplicas: {most}\n"
    return resource(name or target, body, kind="HorizontalPodAutoscaler", version="autoscaling/v2")


def budget(target: str) -> str:
    body = f"spec:\n  selector: {{app: {target}}}\n"
    return resource(target, body, kind="PodDisruptionBudget", version="policy/v1")


def service(target: str, name: str = "web") -> str:
    return resource(name, f"spec:\n  selector: {{app: {target}}}\n", kind="Service")


def claim(name: str, size: int = 10) -> str:
    body = f"spec:\n  accessModes: [ReadWriteOnce]\n  size: {size}Gi\n"
    return resource(name, body, kind="PersistentVolumeClaim")


def ingress(backend: str) -> str:
    return resource("shop", f"spec:\n  service: {backend}\n", kind="Ingress")


@pytest.mark.integration
@pytest.mark.parametrize(
    ("before", "after", "edit", "is_one"),
    [
        pytest.param(
            [workload("web"), workload("web-worker"), scaler("web")],
            [workload("web"), workload("web-worker"), scaler("web-worker")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="autoscaler-of-a-different-workload",
        ),
        pytest.param(
            [workload("web"), scaler("web"), budget("web")],
            [workload("web"), workload("web-worker"), scaler("web-worker"), budget("web-worker")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="scaler-of-a-new-one",
        ),
        pytest.param(
            [workload("web"), workload("web-v2"), scaler("web"), ingress("web")],
            [workload("web"), workload("web-v2"), scaler("web-v2"), ingress("web-v2")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="other-switched-references-mean-a-different-resource",
        ),
        pytest.param(
            [scaler("web")],
            [scaler("web-worker")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="no-evidence",
        ),
        pytest.param(
            [claim("data")], [claim("data-logs")], ("size: 10", "size: 500"), False,
            id="volume-that-nobody-claims",
        ),
        pytest.param(
            [claim("data"), workload("web", volume="data"), workload("log", volume="data-logs")],
            [claim("data-logs"), workload("web"), workload("log", volume="data-logs")],
            ("size: 10", "size: 500"),
            False,
            id="volume-claimed-earlier-by-a-different-workload",
        ),
        pytest.param(
            [workload("web", image="a"), service("web"), scaler("web")],
            [workload("my-web", image="b"), service("my-web", "my-web"), scaler("my-web")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="different-workload-took-the-name",
        ),
        pytest.param(
            [workload("web"), service("web"), scaler("web")],
            [workload("api"), service("api", "api"), scaler("api")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="unrelated-new-name",
        ),
        pytest.param(
            [workload("web"), scaler("web"), ingress("web")],
            [workload("web"), scaler("web-worker"), ingress("web-worker")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="autoscaler-of-an-external-workload",
        ),
        pytest.param(
            [claim("web"), workload("web"), service("web-v2", "web-v2"), ingress("web")],
            [claim("web-v2"), workload("web"), service("web-v2", "web-v2"), ingress("web-v2")],
            ("size: 10", "size: 500"),
            False,
            id="volume-of-the-name-that-a-service-has",
        ),
        pytest.param(
            [claim("data"), ingress("[data, data-logs]")],
            [claim("data-logs"), ingress("[data-logs]")],
            ("size: 10", "size: 500"),
            False,
            id="volume-named-beside-the-other-one-before",
        ),
        pytest.param(
            [workload("web", image="shop/web"), service("web-worker", "web-worker")],
            [workload("web-worker", image="shop/web"), service("web-worker", "web-worker")],
            ("name: main", "name: main, mine: 1"),
            False,
            id="the-new-one-was-served-before",
        ),
        pytest.param(
            [claim("data"), workload("web", volume="data")],
            [claim("data-logs"), workload("web", volume="data-logs")],
            ("size: 10", "size: 500"),
            True,
            id="volume-claimed-by-the-same-one",
        ),
        pytest.param(
            [workload("web", image="shop/web"), service("web")],
            [workload("web-worker", image="shop/web"), service("web")],
            ("name: main", "name: main, mine: 1"),
            False,
            id="the-old-one-is-still-served",
        ),
        pytest.param(
            [workload("web"), service("web"), scaler("web", name="web"), ingress("web")],
            [workload("my-web"), service("my-web"), scaler("my-web", name="web"), ingress("web")],
            ("name: main", "name: main, mine: 1"),
            True,
            id="all-references-follow",
        ),
        pytest.param(
            [workload("web"), service("web"), scaler("web")],
            [workload("my-web"), service("my-web", "my-web"), scaler("my-web")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            True,
            id="the-name-is-no-longer-used",
        ),
        pytest.param(
            [workload("web"), scaler("web")],
            [workload("web"), scaler("web", name="web-scaler")],
            ("maxReplicas: 5", "maxReplicas: 50"),
            True,
            id="still-for-the-same-one",
        ),
        pytest.param(
            [workload("web"), scaler("web")],
            [workload("web"), scaler("web", name="web-nights", most=2)],
            ("maxReplicas: 5", "maxReplicas: 50"),
            False,
            id="same-target-with-a-different-purpose",
        ),
    ],
)  # fmt: skip
@pytest.mark.parametrize("is_apart", [False, True])
def test_references_distinguish_a_rename_from_a_replacement(
    before: list[str], after: list[str], edit: tuple[str, str], *, is_one: bool, is_apart: bool
) -> None:
    """is_apart: each kind has a file of its own, so that some of them change on no side."""

    def files(documents: list[str]) -> Files:
        kinds = {text: yaml.safe_load(text)["kind"] if is_apart else "all" for text in documents}
        return {
            f"{kind}.yaml": "---\n".join(text for text in documents if kinds[text] == kind)
            for kind in dict.fromkeys(kinds.values())
        }

    old, new = edit
    local = files([text.replace(old, new) for text in before])
    result = merge(files(before), files(after), local)
    merged = {
        text for file in texts(local, result).values() for text in file.split("---\n") if text
    }
    edited = {text.replace(old, new) for text in (after if is_one else before) if old in text}
    assert edited <= merged
    assert len(merged) == len(after) + (0 if is_one else 1)
    assert [d.rule for d in collisions(result)] == ([] if is_one else [Rule.DELETE_EDIT])


@pytest.mark.parametrize(("more", "is_one"), [([], True), ([workload("web")], False)])
def test_unedited_resource_is_renamed_if_its_old_name_is_unused(
    more: list[str], *, is_one: bool
) -> None:
    before, after = (
        {"all.yaml": "---\n".join([*more, scaler(name)])} for name in ("web", "web-worker")
    )
    local: Files = {
        "all.yaml": before["all.yaml"].replace("metadata:", "metadata: # kpt-merge: /web")
    }
    result = merge(before, after, local)
    assert len(result.decisions) == (1 if is_one else 2)
    merged = [d["metadata"]["name"] for d in yaml.safe_load_all(texts(local, result)["all.yaml"])]
    assert merged == ["web"] * len(more) + ["web-worker"]


@pytest.mark.parametrize("merge_comments", [False, True])
def test_merge_comments_do_not_decide_what_is_a_rename(merge_comments: bool) -> None:
    body = "data:\n  URL: shop/a\n" + "".join(f"  K{i}: v{i}\n" for i in range(12))
    original: Files = {"a.yaml": resource("a", body), "b.yaml": resource("b")}
    upstream: Files = {"b.yaml": resource("b"), "new-a.yaml": resource("new-a", body)}
    local = original | {"a.yaml": resource("a", body.replace("v3", "mine"))}
    merged = texts(local, merge(original, upstream, local, merge_comments=merge_comments))
    assert merged == upstream | {"new-a.yaml": resource("new-a", body.replace("v3", "mine"))}


def test_same_name_in_the_same_directory_wins() -> None:
    base, patch = (
        resource("web", f"spec:\n  roles: [{role}]\n", kind="Service") for role in ("view", "edit")
    )
    before: Files = {"base/role-binding.yaml": base, "mine/binding.yaml": patch}
    local = before | {"base/role-binding.yaml": base + "  mine: 1\n"}
    merged = texts(local, merge(before, {"base/rolebinding.yaml": base}, local))
    assert merged == {"base/rolebinding.yaml": base + "  mine: 1\n"}


@pytest.mark.parametrize("is_alone", [True, False])
def test_a_patch_is_matched_by_unique_text(is_alone: bool) -> None:
    """A base and its patches share a name and have few distinctive fields."""
    patch = resource("shop", "$patch: delete\n", kind="Namespace")
    rest: Files = {"base/shop.yaml": resource("shop", "spec: {}\n", kind="Namespace")}
    if not is_alone:
        rest["test/shop.yaml"] = patch
    local = rest | {"dev/shop.yaml": patch + "mine: 1\n"}
    after = rest | {"prod/patch.yaml": patch}
    merged = texts(local, merge(rest | {"dev/shop.yaml": patch}, after, local))
    assert merged == (after if is_alone else local) | {
        "prod/patch.yaml": patch + ("mine: 1\n" if is_alone else "")
    }


def test_a_new_patch_is_not_a_moved_resource() -> None:
    def web(body: str) -> str:
        return resource("web", f"spec:\n{body}", kind="Deployment", version="apps/v1")

    def data(first: int, last: int) -> str:
        return web(f"  a: {first}\n  b: 1\n  c: 1\n  d: {last}\n")

    patch: Files = {"dev/patch.yaml": web("  x: 1\n")}
    local = {"base/parts/web.yaml": data(1, 3)} | patch
    result = merge({"base/web.yaml": data(1, 1)}, {"base/new.yaml": data(2, 1)}, local)
    assert texts(local, result) == {"base/parts/web.yaml": data(2, 3)} | patch


def test_a_kustomization_is_matched_by_its_files() -> None:
    def folder(path: str, file: str, *lines: str) -> Files:
        listed = f"resources:\n- {file}\n" + "".join(f"{line}\n" for line in lines)
        return {f"{path}/kustomization.yaml": listed, f"{path}/{file}": resource("web")}

    prefix, suffix = "namePrefix: my-", "nameSuffix: -v2"
    local = folder("dev", "web.yaml", prefix)
    result = merge(folder("dev", "web.yaml"), folder("envs", "shop.yaml", suffix), local)
    assert texts(local, result) == folder("envs", "shop.yaml", prefix, suffix)


@pytest.mark.parametrize("name", ["a.yaml", "values.yaml", "a.txt"])
@pytest.mark.parametrize("is_back", [False, True])
def test_paths_distinguish_identical_moved_resources(name: str, is_back: bool) -> None:
    """Both have the same text, and each gets its own edits."""

    def files(parent: str, dev: str = "1", prod: str = "1", port: int = 80) -> Files:
        space = f"  namespace: {'old' if port == 80 else 'new'}\n"
        head = resource("a", f"{space}data:\n") if name == "a.yaml" else "data:\n"
        text = f"{head}  host: shop\n  log: info\n  port: {port}\n  size: "
        return {
            f"{parent}{at}/{name}": f"{text}{size}\n" for at, size in (("dev", dev), ("prod", prod))
        }

    before, after = ("envs/", "") if is_back else ("", "envs/")
    local = files(before, dev="7", prod="9")
    result = merge(files(before), files(after, port=81), local)
    assert texts(local, result) == files(after, dev="7", prod="9", port=81)


@pytest.mark.parametrize("is_local", [True, False])
@pytest.mark.parametrize("is_left", [True, False])
def test_resources_match_across_a_namespace_change(is_left: bool, is_local: bool) -> None:
    """Other changes do not matter, unless the old namespace is still in use."""
    head, edited = (resource("web", f"  namespace: {name}\ndata:\n") for name in ("a", "b"))
    before = {"web.yaml": f"{head}  url: a\n  level: b\n  mode: c\n"}
    moved = {"web.yaml": f"{edited}  url: d\n  level: e\n  mode: f\n"}
    rest = {"db.yaml": resource("db", "  namespace: a\ndata:\n  x: y\n")} if is_left else {}
    added = {"web.yaml": before["web.yaml"] + "  new: e\n"}
    upstream, local = (added, moved) if is_local else (moved, added)
    merged = texts(rest | local, merge(rest | before, rest | upstream, rest | local))
    has_both = merged["web.yaml"] == moved["web.yaml"] + "  new: e\n"
    assert has_both is not is_left


@pytest.mark.parametrize("is_local", [True, False])
def test_same_name_matches_across_several_renamed_namespaces(is_local: bool) -> None:
    def files(dev: str, prod: str, value: int) -> Files:
        spaces = ((dev, value), (prod, value + 1))
        texts = (resource("web", f"  namespace: {n}\ndata:\n  x: '{x}'\n") for n, x in spaces)
        return {"web.yaml": "---\n".join(texts)}

    before, edited = files("dev", "prod", 1), files("dev", "prod", 5)
    moved = files("team-dev", "team-prod", 1)
    upstream, local = (edited, moved) if is_local else (moved, edited)
    result = merge(before, upstream, local)
    assert texts(local, result) == files("team-dev", "team-prod", 5)
    assert not collisions(result)


def overlay(folder: str, level: str, image: str = "shop:1", more: str = "") -> Files:
    """Build an overlay that only `level` distinguishes from others."""
    head = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
    return {
        f"{folder}/kustomization.yaml": f"{head}resources: [../base]\npatches: [web.yaml]\n",
        f"{folder}/notes.txt": "how to roll out\nand back\n",
        f"{folder}/web.yaml": resource(
            "web", f"spec:\n  image: {image}\n  level: {level}\n{more}", kind="Deployment"
        ),
    }


@pytest.mark.integration
@pytest.mark.parametrize(
    ("old", "new", "levels"),
    [
        pytest.param("{}", "{}elopment", "xx", id="longer-name"),
        pytest.param("overlays/{}", "envs/{}", "xy", id="parent"),
        pytest.param("overlays/{}", "envs/{}", "xx", id="parent-of-equal-ones"),
        pytest.param("a/b/{}", "c/{}", "xx", id="elsewhere"),
        pytest.param("a/{}/b", "a/{}elopment/b", "xx", id="in-the-middle"),
    ],
)
@pytest.mark.parametrize("image", ["shop:1", "shop:2"])
def test_similar_directories_can_be_renamed(old: str, new: str, levels: str, image: str) -> None:
    """Edits and additions follow each directory."""

    def package(name: str, image: str = "shop:1", *, is_mine: bool = False) -> Files:
        mine = [f"  mine: {i}\n" if is_mine else "" for i in range(2)]
        folders = [name.format("dev"), name.format("prod")]
        added: Files = {f"{folders[0]}/mine.txt": "mine\n"} if is_mine else {}
        return added | {
            path: text
            for folder, level, more in zip(folders, levels, mine, strict=True)
            for path, text in overlay(folder, level, image, more).items()
        }

    local = package(old, is_mine=True)
    result = merge(package(old), package(new, image), local)
    assert texts(local, result) == package(new, image, is_mine=True)
    assert not collisions(result)


def test_content_distinguishes_renamed_directories() -> None:
    def package(stage: str, live: str, scale: int) -> Files:
        return {
            f"{folder}/web.yaml": resource("web", f"spec:\n  scale: {n}\n", kind="Deployment")
            for folder, n in ((stage, 1), (live, scale))
        }

    local = package("stage", "prod", 20)
    result = merge(package("stage", "prod", 3), package("preview", "live", 3), local)
    assert texts(local, result) == package("preview", "live", 20)
    assert not collisions(result)


@pytest.mark.parametrize("name", ["kustomization.yaml", "web.yaml", "values.yaml"])
def test_another_application_of_the_same_structure_gets_no_edits(name: str) -> None:
    def app(app: str) -> Files:
        values = f"host: {app}.example.com\nport: 80\nlog: info\nlevel: 1\n"
        files = overlay(f"{app}/base", app) | {f"{app}/base/values.yaml": values}
        return {
            path: str(text).replace("name: web", f"name: {app}") for path, text in files.items()
        }

    path = f"shop/base/{name}"
    local = app("shop") | app("other")
    local[path] = f"{local[path]}mine: 1\n"
    result = merge(app("shop") | app("other"), app("blog") | app("other"), local)
    assert texts(local, result) == app("blog") | app("other") | {path: local[path]}


def test_setters_follow_their_config_path() -> None:
    def package(path: str, tag: str, env: str) -> Files:
        return {
            path: resource("setters", f"data:\n  env: {env}\n  tag: '{tag}'\n"),
            "Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
            "pipeline:\n  mutators:\n  - image: example.org/apply-setters:v1\n"
            f"    configPath: {path}\n",
        }

    local = package("setters.yaml", "1", "prod")
    upstream = package("config/setters.yaml", "2", "dev")
    result = merge(package("setters.yaml", "1", "dev"), upstream, local)
    assert texts(local, result) == package("config/setters.yaml", "2", "prod")


def test_setters_in_a_different_folder_are_not_matched() -> None:
    """Only distinctive content separates namesakes in different directories."""

    def setters(folder: str, value: str = "1") -> Files:
        body = f'data:\n  name: {folder}\n  region: eu\n  size: "{value}"\n  zone: a\n'
        return {f"{folder}/setters.yaml": resource("setters", body)}

    original = setters("one") | setters("two") | setters("three")
    local = original | setters("one", "9")
    merged = texts(
        local, merge(original, setters("two") | setters("three") | setters("four"), local)
    )
    assert merged == local | setters("four")
    moved = (
        setters("two") | setters("three") | {"new/setters.yaml": setters("one")["one/setters.yaml"]}
    )
    merged = texts(local, merge(original, moved, local))
    assert merged == moved | {"new/setters.yaml": local["one/setters.yaml"]}


def kustomization(own: int, more: str = "") -> str:
    """One of ten resources, `own` of which are in no other."""
    names = [f"{'own' if i < own else 'r'}{i}.yaml" for i in range(10)]
    listed = "".join(f"- {name}\n" for name in names)
    head = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n"
    return f"{head}{more}resources:\n{listed}"


@pytest.mark.parametrize(("own", "is_followed"), [(1, True), (2, False)])
def test_an_unnamed_resource_is_matched_by_similarity(own: int, *, is_followed: bool) -> None:
    before, after = kustomization(0), kustomization(own)
    local: Files = {"a/kustomization.yaml": kustomization(0, "namePrefix: mine-\n")}
    result = merge({"a/kustomization.yaml": before}, {"b/kustomization.yaml": after}, local)
    moved = {"b/kustomization.yaml": kustomization(own, "namePrefix: mine-\n")}
    assert texts(local, result) == (
        moved if is_followed else local | {"b/kustomization.yaml": after}
    )


def test_an_unedited_unnamed_resource_moves() -> None:
    before, after = {"a/k.yaml": kustomization(0)}, {"b/k.yaml": kustomization(1)}
    result = merge(before, after, before)
    assert texts(before, result) == after
    assert Rule.MOVED in {d.rule for d in result.decisions}


def test_unnamed_resource_does_not_take_the_match_of_a_sibling() -> None:
    before = {"a/k.yaml": kustomization(1), "b/k.yaml": kustomization(0)}
    local: Files = before | {"a/k.yaml": kustomization(1, "namePrefix: mine-\n")}
    after: Files = {"c/k.yaml": kustomization(0)}
    merged = texts(local, merge(before, after, local))
    assert merged == after | {"a/k.yaml": local["a/k.yaml"]}


def marks(**values: str) -> Features:
    return Counter(values.items())


@pytest.mark.parametrize(
    ("one", "other", "expected"),
    [
        (marks(), marks(), 1.0),
        (marks(a="1"), marks(b="1"), 0.0),
        (marks(a="1", b="1"), marks(a="1", b="2"), 0.5),
        (marks(a="1", b="1"), marks(a="1"), 0.5),
        (line_features("a\nb\n\n  b\n"), line_features("b\nb\nc\n"), 2 / 3),
    ],
)
def test_similarity_scores_resource_features(
    one: Features, other: Features, expected: float
) -> None:
    assert similarity(one, other) == expected


def pair_similar(old, new, *options):
    matcher = Matcher(old, new)
    return [*match_by_score(matcher, old, new, *options)], [*matcher.ambiguous.items()]


def ten(same: int, mark: str = "x") -> Features:
    """Build ten features, of which `same` have a fixed value."""
    return marks(**{f"k{i}": "s" if i < same else mark for i in range(10)})


def halves(first: int, second: int) -> Features:
    """Like `ten(10)` in some features, in either the first or the second half."""
    same = {*range(first), *range(10 - second, 10)}
    return marks(**{f"k{i}": "s" if i in same else f"{first}" for i in range(10)})


@pytest.mark.parametrize(
    ("others", "siblings", "expected"),
    [
        pytest.param([ten(6)], [], ([0], []), id="similar-enough"),
        pytest.param([ten(5)], [], ([], []), id="not-similar-enough"),
        pytest.param([ten(10)], [ten(10)], ([], []), id="content-shared-with-a-sibling"),
        pytest.param([ten(10)], [ten(0, "y")], ([0], []), id="sibling-with-nothing-in-common"),
        pytest.param([ten(9), ten(9, "y")], [], ([], [[0, 1]]), id="two-good-ones"),
        pytest.param([ten(10), ten(0, "y")], [], ([0], []), id="one-good-one"),
        pytest.param([halves(7, 0), halves(0, 7)], [], ([], [[0, 1]]), id="none-much-better"),
    ],
)
def test_ambiguous_rename_is_not_matched(
    others: list[Features], siblings: list[Features], expected: tuple[list[int], list[list[int]]]
) -> None:
    things = [ten(10), *others]
    pairs, ambiguous = pair_similar([0], list(range(1, len(things))), things.__getitem__, siblings)
    assert [other - 1 for _, other in pairs] == expected[0]
    assert [[other - 1 for other in found] for _, found in ambiguous] == expected[1]


@pytest.mark.parametrize(("second", "is_clear"), [("mn", True), ("mno", False)])
def test_the_best_match_needs_a_margin(second: str, is_clear: bool) -> None:
    """Boilerplate is ignored: the first scores 4/5, the second 2/3 or 3/4."""
    things = {
        name: marks(**dict.fromkeys(f"abcdefgh{own}", "s"))
        for name, own in {"it": f"ijkl{second}z", "first": "ijkl", "second": second}.items()
    }
    both, marks_of = ["first", "second"], things.__getitem__
    found = pair_similar(["it"], both, marks_of)
    assert found == (([("it", "first")], []) if is_clear else ([], [("it", both)]))
    assert pair_similar(both, ["it"], marks_of) == ([("first", "it")] if is_clear else [], [])


def test_scoring_stops_at_the_work_limit() -> None:
    many = [ten(10, str(i)) for i in range(MAX_CANDIDATES + 1)]
    assert pair_similar([0], range(len(many)), many.__getitem__) == ([], [])
    assert pair_similar([0], range(MAX_CANDIDATES), many.__getitem__) != ([], [])


def config(same: int, mark: str, name: str = "a") -> str:
    """A ConfigMap with eight entries, `same` of them as in every other one."""
    lines = "".join(f"  K{i}: {'s' if i < same else mark}\n" for i in range(8))
    return resource(name, f"data:\n{lines}")


@pytest.mark.parametrize(("same", "is_moved"), [(4, True), (3, False)])
def test_same_name_match_needs_the_similarity_threshold(same: int, is_moved: bool) -> None:
    """Of eleven places, eight are data; the name and the name of the file are the same."""
    local: Files = {"one/a.yaml": config(8, "-") + "more: mine\n"}
    result = merge({"one/a.yaml": config(8, "-")}, {"two/a.yaml": config(same, "u")}, local)
    merged = texts(local, result)
    assert ("one/a.yaml" not in merged) == is_moved
    assert ("more: mine" in merged["two/a.yaml"]) == is_moved
    named = [decision for decision in collisions(result) if "two/a.yaml" in decision.note]
    assert len(named) == (not is_moved)


def test_additions_in_different_directories_are_distinct() -> None:
    local: Files = {"here/a.yaml": config(8, "-") + "more: mine\n"}
    upstream: Files = {"there/a.yaml": config(8, "-")}
    marked = {"there/a.yaml": config(8, "-").replace("metadata:", "metadata: # kpt-merge: /a")}
    assert texts(local, merge({}, upstream, local, merge_comments=True)) == local | marked


def test_an_ambiguous_move_is_not_followed() -> None:
    original: Files = {"a.yaml": config(8, "-")}
    local: Files = {"b.yaml": config(7, "b"), "c.yaml": config(7, "c")}
    result = merge(original, {"a.yaml": config(8, "-") + "more: new\n"}, local)
    assert texts(local, result) == local


@pytest.mark.parametrize(
    ("local", "followed"),
    [
        pytest.param({"b.yaml": config(0, "b")}, "b.yaml", id="same-folder"),
        pytest.param({"d/b.yaml": config(5, "b")}, "d/b.yaml", id="half-of-it-elsewhere"),
        pytest.param({"d/b.yaml": config(4, "b")}, "", id="less-than-half-elsewhere"),
        pytest.param(
            {"b.yaml": config(0, "b"), "d/b.yaml": config(7, "b")},
            "b.yaml",
            id="nearest-is-preferred",
        ),
        pytest.param(
            {"b.yaml": marked(config(0, "b", "mine"), "/a")}, "b.yaml", id="by-merge-comment"
        ),
        pytest.param(
            {"d/b.yaml": config(7, "b"), ".krmignore": "d\n"}, "", id="in-an-ignored-folder"
        ),
    ],
)
def test_locally_moved_resource_is_found(local: Files, followed: str) -> None:
    original: Files = {"a.yaml": config(8, "-")}
    upstream: Files = {"a.yaml": config(8, "-") + "more: new\n"}
    merged = texts(local, merge(original, upstream, local))
    assert "".join(path for path, text in merged.items() if "more: new" in text) == followed


def test_existing_resource_with_the_same_name_is_not_a_move() -> None:
    original: Files = {"a.yaml": config(8, "-"), "d/a.yaml": config(8, "-")}
    upstream = original | {"a.yaml": config(8, "-") + "more: new\n"}
    local: Files = {"d/a.yaml": config(8, "-") + "mine: 1\n"}
    assert texts(local, merge(original, upstream, local)) == local


def test_replaced_single_resource_collides() -> None:
    original, upstream = {"a.yaml": config(8, "-")}, {"a.yaml": config(0, "u", "b")}
    local: Files = {"a.yaml": config(7, "mine")}
    result = merge(original, upstream, local)
    merged = texts(local, result)["a.yaml"]
    assert "name: a\n" in merged and "name: b\n" in merged
    assert [d.rule for d in collisions(result)] == [Rule.DELETE_EDIT]


CONFIG_MAP = resource("web", "  labels: {app: web}\ndata:\n  A: old\n")
LISTED = "items:\n- metadata: {name: web}\n  data: {A: new}\n"
LISTS = [
    pytest.param(f"apiVersion: v1\nkind: ConfigMapList\n{LISTED}", id="no-metadata"),
    pytest.param(f"apiVersion: v1\nkind: List\nmetadata: {{}}\n{LISTED}", id="empty-metadata"),
]
FETCHED = CONFIG_MAP.replace("metadata:", "metadata: # kpt-merge: default/web").replace(
    "  labels",
    "  annotations:\n    internal.kpt.dev/upstream-identifier: '|ConfigMap|default|web'\n  labels",
)


@pytest.mark.parametrize("upstream", LISTS)
def test_resource_replaced_by_a_list_does_not_collide(upstream: str) -> None:
    for local in (CONFIG_MAP, FETCHED):
        result = merge({"a.yaml": CONFIG_MAP}, {"a.yaml": upstream}, {"a.yaml": local})
        assert texts({"a.yaml": local}, result) == {"a.yaml": upstream}
        assert not collisions(result)


@pytest.mark.parametrize("upstream", LISTS)
def test_an_edited_resource_replaced_by_a_list_is_kept(upstream: str) -> None:
    local: Files = {"a.yaml": FETCHED.replace("old", "mine")}
    result = merge({"a.yaml": CONFIG_MAP}, {"a.yaml": upstream}, local)
    documents = texts(local, result)["a.yaml"].split("---\n")
    assert sorted(documents) == sorted([upstream, str(local["a.yaml"])])
    assert [d.rule for d in collisions(result)] == [Rule.DELETE_EDIT]


def test_unnamed_resources_of_different_groups_are_distinct() -> None:
    old = "apiVersion: kubeproxy.config.k8s.io/v1\nkind: KubeProxyConfiguration\nmode: a\n"
    new = "apiVersion: kubelet.config.k8s.io/v1\nkind: KubeletConfiguration\nmaxPods: 9\n"
    local: Files = {"a.yaml": old.replace("mode: a", "mode: mine")}
    result = merge({"a.yaml": old}, {"a.yaml": new}, local)
    documents = texts(local, result)["a.yaml"].split("---\n")
    assert sorted(documents) == sorted([new, str(local["a.yaml"])])
    assert [d.rule for d in collisions(result)] == [Rule.DELETE_EDIT]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        pytest.param("kind: Component\n", "kind: Kustomization\n", id="other-kind-of-the-group"),
        pytest.param("metadata: {}\n", "metadata: {name: a}\n", id="gained-a-name"),
        pytest.param("apiVersion: v1\n", "", id="lost-its-identity"),
    ],
)
def test_only_document_of_a_file_is_matched(before: str, after: str) -> None:
    body = "resources:\n- a.yaml\n- b.yaml\n- c.yaml\n"
    start = "".join(
        line
        for line in ("apiVersion: v1\n", "kind: Component\n", "metadata: {}\n")
        if line != before
    )
    original = before + start + body
    upstream: Files = {"k.yaml": after + start + body}
    local: Files = {"k.yaml": original + "mine: 1\n"}
    result = merge({"k.yaml": original}, upstream, local)
    assert texts(local, result) == {"k.yaml": after + start + body + "mine: 1\n"}


@pytest.mark.parametrize(("same", "is_moved"), [(2, True), (1, False)])
def test_a_package_is_matched_by_half_of_its_files(same: int, is_moved: bool) -> None:
    def package(folder: str, mark: str) -> Files:
        kptfile = resource(folder, "", kind="Kptfile", version="kpt.dev/v1")
        names = [f"r{i}" if i < same else f"{mark}{i}" for i in range(3)]
        files: Files = {f"{folder}/{i}.yaml": resource(n) for i, n in enumerate(names)}
        return files | {f"{folder}/Kptfile": kptfile}

    top: Files = {"top.yaml": resource("top")}
    own: Files = {"old/mine.yaml": resource("mine")}
    local = top | package("old", "a") | own
    merged = texts(local, merge(top | package("old", "a"), top | package("new", "b"), local))
    assert ("new/mine.yaml" in merged) == is_moved
    assert ("old/mine.yaml" in merged) != is_moved


def test_packages_that_share_all_their_files_with_others_are_not_guessed() -> None:
    def package(folder: str) -> Files:
        kptfile = resource(folder, "", kind="Kptfile", version="kpt.dev/v1")
        return {f"{folder}/Kptfile": kptfile, f"{folder}/a.yaml": resource("a")}

    top: Files = {"top.yaml": resource("top")}
    local = top | package("old") | {"old/a.yaml": resource("a", "data: {A: mine}\n")}
    upstream = top | package("one") | package("two")
    assert texts(local, merge(top | package("old"), upstream, local)) == upstream | local


def test_retired_api_group_matches_without_similarity() -> None:
    def ingress(version: str, body: str) -> str:
        return resource("web", f"spec:\n{body}", kind="Ingress", version=version)

    old, new = "  backend: {serviceName: a, port: 1}\n", "  rules: []\n  class: b\n  tls: []\n"
    original: Files = {"a.yaml": ingress("extensions/v1beta1", old)}
    upstream: Files = {"b/x.yaml": ingress("networking.k8s.io/v1", new)}
    local: Files = {"a.yaml": ingress("extensions/v1beta1", old) + "more: mine\n"}
    assert texts(local, merge(original, upstream, local)) == {
        "b/x.yaml": ingress("networking.k8s.io/v1", new) + "more: mine\n"
    }


def test_additions_to_changed_files_in_different_directories_are_distinct() -> None:
    mine = config(8, "-") + "more: mine\n"
    original: Files = {"here/x.yaml": resource("x")}
    upstream: Files = {"here/x.yaml": resource("x", "data: {}\n"), "there/a.yaml": config(8, "-")}
    local: Files = {"here/x.yaml": f"{resource('x')}---\n{mine}"}
    merged = texts(local, merge(original, upstream, local, merge_comments=True))
    assert merged["here/x.yaml"].endswith(mine)
    assert "name: a\n" in merged["there/a.yaml"]


def test_an_edit_does_not_follow_the_renaming_of_a_neighbour() -> None:
    """Upstream deletes `a`, which was edited here, and gives `b` another name."""
    original: Files = {"x.yaml": config(6, "a", "a") + "---\n" + config(6, "b", "b")}
    upstream: Files = {"x.yaml": config(6, "b", "c")}
    local: Files = {"x.yaml": str(original["x.yaml"]).replace("K0: s", "K0: mine", 1)}
    result = merge(original, upstream, local)
    documents = texts(local, result)["x.yaml"].split("---\n")
    mine = str(local["x.yaml"]).split("---\n")[0]
    assert sorted(documents) == sorted([mine, upstream["x.yaml"]])
    assert [d.rule for d in collisions(result)] == [Rule.DELETE_EDIT]


def test_additions_in_one_directory_match() -> None:
    mine, theirs = config(8, "-"), config(8, "-") + "more: theirs\n"
    original: Files = {"x.yaml": resource("x")}
    upstream: Files = {"x.yaml": resource("x", "data: {}\n"), "a.yaml": theirs}
    local: Files = {"x.yaml": f"{resource('x')}---\n{mine}"}
    merged = texts(local, merge(original, upstream, local))
    assert merged == {"x.yaml": f"{resource('x', 'data: {}' + chr(10))}---\n{theirs}"}


@pytest.mark.parametrize(
    ("change", "is_followed"),
    [
        pytest.param(("name: a\n", "name: a\n  namespace: shop\n"), True, id="namespace"),
        pytest.param(("kind: ConfigMap", "kind: Service"), True, id="service"),
        pytest.param(("", ""), False, id="data-for-functions"),
    ],
)
def test_rewritten_resource_is_followed_by_its_cluster_identity(
    change: tuple[str, str], is_followed: bool
) -> None:
    def rewritten(text: str) -> str:
        return text.replace(*change) if is_followed else text

    local: Files = {"one/a.yaml": rewritten(config(8, "-") + "more: mine\n")}
    original: Files = {"one/a.yaml": rewritten(config(8, "-"))}
    upstream: Files = {"two/b.yaml": rewritten(config(0, "u"))}
    merged = texts(local, merge(original, upstream, local))
    followed = {"two/b.yaml": rewritten(config(0, "u") + "more: mine\n")}
    assert merged == (followed if is_followed else local | upstream)


@pytest.mark.parametrize("other", ["", "other"])
def test_locally_renamed_file_is_matched_despite_a_namespace_change(other: str) -> None:
    """A relocated package still receives upstream's changes."""

    def version(path: str, namespace: str, value: str) -> Files:
        body = f"  namespace: {namespace}\ndata:\n  A: {value}\n"
        more = {"other.yaml": resource("x", f"  namespace: {other}\n")} if other else {}
        return more | {path: resource("a", body) + "---\n" + resource("b", body)}

    local = version("ours.yaml", "team", "one")
    result = merge(version("all.yaml", "shop", "one"), version("all.yaml", "shop", "two"), local)
    assert texts(local, result) == version("ours.yaml", "team", "two")
