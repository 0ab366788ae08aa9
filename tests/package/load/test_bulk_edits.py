"""What most resources of a package got here keeps none that upstream deleted."""

from __future__ import annotations

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, collisions, merge, resource, texts

NAMES = ("a", "b", "c", "gone")


def package(*names: str, space: str = "example", labels: str = "", body: str = "") -> Files:
    """A resource in a file of its own for each name, and all of them together in another one."""
    head = f"  namespace: {space}\n{labels}data:\n  x: y\n"
    each = {name: resource(name, head + (body if name == "gone" else "")) for name in names}
    more = "---\n".join(text.replace("name: ", "name: x", 1) for text in each.values())
    role = resource("role", "", kind="ClusterRole", version="rbac.authorization.k8s.io/v1")
    roles = "---\n".join(role.replace("role", f"role-{i}") for i in range(8))
    return {"all.yaml": more, "roles.yaml": roles} | {f"{n}.yaml": t for n, t in each.items()}


EDITS = {
    "another namespace": {"space": "shop"},
    "the mirror of its image, too": {"space": "shop", "body": "image: m.io/x:1\n"},
}


@pytest.mark.parametrize("name", EDITS)
def test_a_resource_goes_if_only_what_all_got_changed_in_it(name: str) -> None:
    body = "image: k.io/x:1\n" if "body" in EDITS[name] else ""
    original, upstream = package(*NAMES, body=body), package(*NAMES[:-1])
    local = package(*NAMES, **EDITS[name])
    result = merge(original, upstream, local)
    assert texts(local, result) == package(*NAMES[:-1], space="shop")
    assert not collisions(result)


def test_a_label_that_all_have() -> None:
    original = {f"{name}.yaml": resource(name) for name in NAMES}
    upstream = {path: text for path, text in original.items() if path != "gone.yaml"}
    labels = "\n  labels: {team: shop}\ndata:"
    local = {path: text.replace("\ndata:", labels) for path, text in original.items()}
    result = merge(original, upstream, local)
    assert "gone.yaml" not in texts(local, result)
    assert not collisions(result)
    assert collisions(merge(original, upstream, local, Policy(kpt_compat=True)))


@pytest.mark.parametrize("others", [0, 1])
def test_an_edit_of_a_few_keeps_what_upstream_deleted(others: int) -> None:
    original = {f"{name}.yaml": resource(name) for name in NAMES}
    upstream = {path: text for path, text in original.items() if path != "gone.yaml"}
    edited = ("gone.yaml", *original)[: others + 1]
    local = original | {path: f"{original[path]}  keep: it\n" for path in edited}
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert [d.file for d in collisions(result)] == ["gone.yaml"]


@pytest.mark.parametrize("edit", ["", "  x: z\n"])
def test_a_package_inside_goes_in_the_same_way(edit: str) -> None:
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
def test_an_item_of_a_list_of_which_only_the_namespace_changed(edit: str) -> None:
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


def test_a_resource_in_a_list_that_got_what_all_got() -> None:
    def files(space: str, labels: str, names: str) -> Files:
        text = "apiVersion: v1\nkind: ConfigMapList\nitems:\n"
        for name in names.split():
            metadata = f"{{name: {name}, namespace: {space}{labels}}}"
            text += f"- apiVersion: v1\n  kind: ConfigMap\n  metadata: {metadata}\n"
        body = f"  namespace: {space}\n" + (f"  {labels[2:]}\n" if labels else "")
        return {"list.yaml": text, "web.yaml": resource("web", body)}

    local = files("shop", ", labels: {team: blue}", "a b")
    result = merge(files("example", "", "a b"), files("example", "", "a"), local)
    assert texts(local, result) == files("shop", ", labels: {team: blue}", "a")
    assert not collisions(result)


@pytest.mark.parametrize("names", [("a", "gone"), ("gone", "gone-too")])
def test_few_or_no_other_resources_stay(names: tuple[str, ...]) -> None:
    original = {f"{name}.yaml": resource(name, "  namespace: example\n") for name in names}
    upstream = {path: text for path, text in original.items() if "gone" not in path}
    local = {path: text.replace("example", "shop") for path, text in original.items()}
    result = merge(original, upstream, local)
    assert texts(local, result).keys() == upstream.keys()
    assert not collisions(result)


def test_what_only_the_deleted_ones_got_is_no_common_edit() -> None:
    original = {f"{name}.yaml": resource(name, "  labels: {at: noon}\n") for name in NAMES}
    upstream = {"a.yaml": original["a.yaml"]}
    local = {path: text.replace("noon", "night") for path, text in original.items()} | upstream
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert len(collisions(result)) == 3


@pytest.mark.parametrize("field", ["data", "stringData"])
@pytest.mark.parametrize("before", ["", "{}", "{token: change-me}"])
def test_contents_that_all_got_keep_a_secret(field: str, before: str) -> None:
    def secrets(value: str) -> Files:
        body = f"{field}: {value}\n" if value else ""
        return {f"{name}.yaml": resource(name, body, kind="Secret") for name in NAMES}

    original, local = secrets(before), secrets("{token: c2VjcmV0}")
    upstream = {path: text for path, text in original.items() if path != "gone.yaml"}
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert [d.file for d in collisions(result)] == ["gone.yaml"]


@pytest.mark.parametrize(("own", "is_common"), [("LEVEL", True), ("MAINTENANCE", False)])
def test_variables_are_told_by_their_names(own: str, is_common: bool) -> None:
    """`"true"` for a variable that only one has is no edit that others got, too."""

    def version(names: tuple[str, ...], value: str) -> Files:
        env = 'env:\n  - name: {}\n    value: "{}"\n'
        bodies = {name: env.format(own if name == "gone" else "LEVEL", value) for name in names}
        return {f"{name}.yaml": resource(name, body) for name, body in bodies.items()}

    local = version(NAMES, "true")
    result = merge(version(NAMES, "false"), version(NAMES[:-1], "false"), local)
    assert ("gone.yaml" not in texts(local, result)) is is_common
    assert bool(collisions(result)) is not is_common


def test_what_all_got_counts_in_renamed_files_too() -> None:
    def version(names: tuple[str, ...], space: str, prefix: str) -> Files:
        body = f"  namespace: {space}\ndata:\n  x: y\n"
        return {f"{prefix}{name}.yaml": resource(name, body) for name in names}

    local = version(NAMES, "team", "our-")
    result = merge(version(NAMES, "shop", ""), version(NAMES[:-1], "shop", ""), local)
    assert texts(local, result) == version(NAMES[:-1], "team", "our-")
    assert not collisions(result)
