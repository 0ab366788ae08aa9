"""Only changes made by the package's own functions let upstream delete an edited resource."""

import pytest

from pkgupdate.merge.policy import Policy
from tests.package import support
from tests.package.support import Files, collisions, resource, texts

NAMES = ("a", "b", "c", "gone")
KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata: {name: shop}
pipeline:
  mutators:
    - {image: example.com/set-namespace:v0.4, configMap: {namespace: shop}}
    - {image: example.com/set-labels:v0.2, configPath: labels.yaml}
"""
LABELS = resource("labels", "labels: {team: shop}\n", kind="SetLabels", version="fn.kpt.dev/v1")


def merge(original: Files, upstream: Files, local: Files, policy: Policy | None = None):
    pipeline = {"Kptfile": KPTFILE, "labels.yaml": LABELS}
    return support.merge(original | pipeline, upstream | pipeline, local | pipeline, policy)


def package(*names: str, space: str = "example", labels: str = "", body: str = "") -> Files:
    """A resource in a file of its own for each name, and all of them together in another one."""
    head = f"  namespace: {space}\n{labels}data:\n  x: y\n"
    each = {name: resource(name, head + (body if name == "gone" else "")) for name in names}
    more = "---\n".join(text.replace("name: ", "name: x", 1) for text in each.values())
    role = resource("role", "", kind="ClusterRole", version="rbac.authorization.k8s.io/v1")
    roles = "---\n".join(role.replace("role", f"role-{i}") for i in range(8))
    return {"all.yaml": more, "roles.yaml": roles} | {f"{n}.yaml": t for n, t in each.items()}


EDITS = {
    "different namespace": {"space": "shop"},
    "the mirror of its image, too": {"space": "shop", "body": "image: m.io/x:1\n"},
}


@pytest.mark.parametrize("name", EDITS)
def test_a_rendered_resource_is_deleted(name: str) -> None:
    body = "image: k.io/x:1\n" if "body" in EDITS[name] else ""
    original, upstream = package(*NAMES, body=body), package(*NAMES[:-1])
    local = package(*NAMES, **EDITS[name])
    result = merge(original, upstream, local)
    assert texts(local, result) == package(*NAMES[:-1], space="shop")
    assert not collisions(result)


def test_a_rendered_label_is_not_an_edit() -> None:
    original = {f"{name}.yaml": resource(name) for name in NAMES}
    upstream = {path: text for path, text in original.items() if path != "gone.yaml"}
    labels = "\n  labels: {team: shop}\ndata:"
    local = {path: text.replace("\ndata:", labels) for path, text in original.items()}
    result = merge(original, upstream, local)
    assert "gone.yaml" not in texts(local, result)
    assert not collisions(result)
    assert collisions(merge(original, upstream, local, Policy(kpt_compat=True)))


@pytest.mark.parametrize("others", [0, 1])
def test_edit_of_a_few_resources_blocks_an_upstream_deletion(others: int) -> None:
    original = {f"{name}.yaml": resource(name) for name in NAMES}
    upstream = {path: text for path, text in original.items() if path != "gone.yaml"}
    edited = ("gone.yaml", *original)[: others + 1]
    local = original | {path: f"{original[path]}  keep: it\n" for path in edited}
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert [d.file for d in collisions(result)] == ["gone.yaml"]


@pytest.mark.parametrize("edit", ["", "  x: z\n"])
def test_a_rendered_subpackage_is_deleted(edit: str) -> None:
    def version(space: str, edit: str = "") -> Files:
        files = {f"in/{path}": text for path, text in package("a", "b", space=space).items()}
        kptfile = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: in}\n"
        files["in/b.yaml"] = f"{files['in/b.yaml']}{edit}"
        return package(*NAMES, space=space) | files | {"in/Kptfile": kptfile}

    local = version("shop", edit.replace("x", "w"))
    result = merge(version("example"), package(*NAMES), local)
    assert texts(local, result) == (local if edit else package(*NAMES, space="shop"))
    assert bool(collisions(result)) is bool(edit)


@pytest.mark.parametrize("edit", ["", "url"])
def test_list_item_with_only_a_namespace_change_is_deleted(edit: str) -> None:
    def files(space: str, hooks: str, path: str = "/") -> Files:
        text = resource("hooks", "webhooks:\n", kind="ValidatingWebhookConfiguration")
        for name in hooks.split():
            text += f"- name: {name}.io\n  clientConfig:\n    service:\n"
            text += f"      namespace: {space}\n      path: {path if name == 'b' else '/'}\n"
        service = resource("web", f"  namespace: {space}\n", kind="Service")
        text = text.replace("v1\n", "admissionregistration.k8s.io/v1\n", 1)
        return {"hooks.yaml": text, "web.yaml": service}

    local = files("shop", "a b", edit or "/")
    result = merge(files("example", "a b"), files("example", "a"), local)
    assert texts(local, result) == (local if edit else files("shop", "a"))
    assert bool(collisions(result)) is bool(edit)


def test_a_rendered_list_item_is_deleted() -> None:
    def files(space: str, labels: str, names: str) -> Files:
        text = "apiVersion: v1\nkind: ConfigMapList\nitems:\n"
        for name in names.split():
            metadata = f"{{name: {name}, namespace: {space}{labels}}}"
            text += f"- apiVersion: v1\n  kind: ConfigMap\n  metadata: {metadata}\n"
        body = f"  namespace: {space}\n" + (f"  {labels[2:]}\n" if labels else "")
        return {"list.yaml": text, "web.yaml": resource("web", body)}

    local = files("shop", ", labels: {team: shop}", "a b")
    result = merge(files("example", "", "a b"), files("example", "", "a"), local)
    assert texts(local, result) == files("shop", ", labels: {team: shop}", "a")
    assert not collisions(result)


@pytest.mark.parametrize("names", [("a", "gone"), ("gone", "gone-too")])
def test_namespace_change_allows_deletion_in_a_small_package(names: tuple[str, ...]) -> None:
    original = {f"{name}.yaml": resource(name, "  namespace: example\n") for name in names}
    upstream = {path: text for path, text in original.items() if "gone" not in path}
    local = {path: text.replace("example", "shop") for path, text in original.items()}
    result = merge(original, upstream, local)
    assert texts(local, result).keys() == upstream.keys()
    assert not collisions(result)


def test_labels_that_no_function_sets_are_edits() -> None:
    original = {f"{name}.yaml": resource(name, "  labels: {at: noon}\n") for name in NAMES}
    upstream = {"a.yaml": original["a.yaml"]}
    local = {path: text.replace("noon", "night") for path, text in original.items()} | upstream
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert len(collisions(result)) == 3


@pytest.mark.parametrize("field", ["data", "stringData"])
@pytest.mark.parametrize("before", ["", "{}", "{token: change-me}"])
def test_edited_secret_data_blocks_an_upstream_deletion(field: str, before: str) -> None:
    def secrets(value: str) -> Files:
        body = f"{field}: {value}\n" if value else ""
        return {f"{name}.yaml": resource(name, body, kind="Secret") for name in NAMES}

    original, local = secrets(before), secrets("{token: c2VjcmV0}")
    upstream = {path: text for path, text in original.items() if path != "gone.yaml"}
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert [d.file for d in collisions(result)] == ["gone.yaml"]


@pytest.mark.parametrize(
    ("run", "body"),
    [
        (support.merge, "  namespace: shop\n"),
        (support.merge, "  labels: {team: shop}\n"),
        (merge, "  namespace: other\n"),
        (merge, "  annotations: {team: shop}\n"),
        (merge, "data: {namespace: shop}\n"),
        (merge, "env: [{name: LEVEL, value: debug}]\n"),
    ],
)
def test_an_edit_of_all_resources_is_an_edit_unless_a_function_made_it(run, body: str) -> None:
    def version(names: tuple[str, ...], body: str) -> Files:
        return {f"{name}.yaml": resource(name, body) for name in names}

    local = version(NAMES, body)
    result = run(version(NAMES, ""), version(NAMES[:-1], ""), local)
    assert texts(local, result) == local
    assert [d.file for d in collisions(result)] == ["gone.yaml"]


def test_a_rendered_resource_in_a_renamed_file_is_deleted() -> None:
    def version(names: tuple[str, ...], space: str, prefix: str) -> Files:
        body = f"  namespace: {space}\ndata:\n  x: y\n"
        return {f"{prefix}{name}.yaml": resource(name, body) for name in names}

    local = version(NAMES, "shop", "our-")
    result = merge(version(NAMES, "example", ""), version(NAMES[:-1], "example", ""), local)
    assert texts(local, result) == version(NAMES[:-1], "shop", "our-")
    assert not collisions(result)
