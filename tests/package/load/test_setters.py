"""Which setters apply to a file, and how the setters themselves are merged."""

import re
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pkgupdate.field_paths import parse_pattern
from pkgupdate.merge.decisions import Kind
from pkgupdate.merge.policy import OnConflict, Policy, Target
from tests.package.support import Files, after, collisions, merge, resource, texts
from tests.support.seeds import rounds

Values = dict[str, str]
Resources = dict[str, dict[str, Any]]

INLINE = "configMap:\n        name: {}\n        tag: {}"
IN_FILE = "configPath: values.yaml"


def kptfile(config: str, image: str = "gcr.io/kpt-fn/apply-setters:v0.2") -> str:
    head = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: p\n"
    return f"{head}pipeline:\n  mutators:\n    - image: {image}\n      {config}\n"


def values(name: str, tag: str) -> str:
    return resource("setters", f"data:\n  name: {name}\n  tag: {tag}\n")


def filled(name: str, tag: str) -> str:
    return resource("web", f"data:\n  image: {name}-{tag} # kpt-set: ${{name}}-${{tag}}\n")


def package(name: str, tag: str, *, inline: bool = False, directory: str = "") -> Files:
    if inline:
        return {
            "Kptfile": kptfile(INLINE.format(name, tag)),
            f"{directory}web.yaml": filled(name, tag),
        }
    return {
        "Kptfile": kptfile(IN_FILE),
        "values.yaml": values(name, tag),
        f"{directory}web.yaml": filled(name, tag),
    }


@pytest.mark.integration
@pytest.mark.parametrize("inline", [False, True])
@pytest.mark.parametrize("directory", ["", "deep/inside/"])
def test_package_customised_through_setters_merges_cleanly(inline: bool, directory: str) -> None:
    def version(name: str, tag: str) -> Files:
        return package(name, tag, inline=inline, directory=directory)

    local = version("shop", "v1")
    sides = version("web", "v1"), version("web", "v2"), local
    result = merge(*sides)
    merged = {path: state.content.decode() for path, state in after(local, result).items()}
    assert merged == version("shop", "v2")
    assert not [d for d in result.decisions if d.kind is Kind.COLLISION]
    result = merge(*sides, Policy(kpt_compat=True))
    assert [d.rule for d in result.decisions if d.kind is Kind.COLLISION] == ["edit-edit"]


@pytest.mark.parametrize("name", ["web", "shop"])
def test_new_setter_pattern_applies_to_an_unedited_file(name: str) -> None:
    def version(tag: str, line: str) -> Files:
        data = resource("web", f"data:\n  x: {line}\n")
        return {"Kptfile": kptfile(IN_FILE), "values.yaml": values(name, tag), "web.yaml": data}

    line = f"{name} # kpt-set: ${{name}}"
    sides = (
        version("v1", line),
        version("v1", "v1 # kpt-set: ${tag}") | {"values.yaml": values(name, "v1")},
        version("v5", line),
    )
    merged = after(sides[2], merge(*sides))
    assert merged["web.yaml"].content.decode().endswith("  x: v5 # kpt-set: ${tag}\n")


@pytest.mark.parametrize("edit", ["", "  ours: 1\n"])
def test_upstream_deletion_applies_if_only_setters_changed_the_resource(edit: str) -> None:
    original, local = package("web", "v1"), package("shop", "v1")
    local["web.yaml"] = str(local["web.yaml"]) + edit
    upstream = {path: text for path, text in original.items() if path != "web.yaml"}
    result = merge(original, upstream, local)
    told = [(d.kind, d.rule) for d in result.decisions if d.file == "web.yaml"]
    assert told == [("collision", "delete-edit") if edit else ("applied", "derived")]
    assert ("web.yaml" in after(local, result)) == bool(edit)


def test_upstream_deletion_collides_with_a_local_setter() -> None:
    kpt, ours = kptfile(INLINE.format("web", "v1")), kptfile(INLINE.format("web", "v7"))
    original = {"Kptfile": kpt, "web.yaml": resource("web", "data:\n  x: v1\n")}
    local = {"Kptfile": ours, "web.yaml": resource("web", "data:\n  x: v7 # kpt-set: ${tag}\n")}
    result = merge(original, {"Kptfile": kpt}, local)
    assert [d.rule for d in result.decisions if d.kind is Kind.COLLISION] == ["delete-edit"]
    assert "web.yaml" in after(local, result)


def test_new_setter_value_does_not_restore_a_locally_deleted_resource() -> None:
    local = {path: text for path, text in package("web", "v1").items() if path != "web.yaml"}
    result = merge(package("web", "v1"), package("web", "v2"), local)
    assert not [d for d in result.decisions if d.file == "web.yaml"]


# What a setter fills in, with the way in which its value is written.
FILLED = {
    "text": ("image: shop:{0} # kpt-set: shop:${{{1}}}", "{}"),
    "list": ("tags: # kpt-set: ${{{1}}}\n    - {0}", "'[{}]'"),
    "list in a line": ("tags: [{0}] # kpt-set: ${{{1}}}", "'[{}]'"),
    "item": ("tags:\n    - {0} # kpt-set: ${{{1}}}", "{}"),
    "one of two items": ("tags:\n    - {0} # kpt-set: ${{{1}}}\n    - latest", "{}"),
    "key of an item": (
        "images:\n    - name: web-{0} # kpt-set: web-${{{1}}}\n      port: 80\n    - name: job",
        "{}",
    ),
    "merge key": (
        "members:\n    - member: sa:web@{0}.io # kpt-set: sa:web@${{{1}}}.io\n"
        "    - member: sa:job@{0}.io # kpt-set: sa:job@${{{1}}}.io",
        "{}",
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", FILLED)
@pytest.mark.parametrize("theirs", ["v1", "v2"])
@pytest.mark.parametrize("ours", ["v1", "v5"])
def test_renamed_setter_does_not_silently_revert_a_value(name: str, theirs: str, ours: str) -> None:
    field, spelled = FILLED[name]

    def version(setter: str, tag: str) -> Files:
        web = resource("web", f"data:\n  {field.format(tag, setter)}\n")
        config = f"configMap:\n        {setter}: {spelled.format(tag)}"
        return {"Kptfile": kptfile(config), "web.yaml": web}

    local = version("tag", ours)
    result = merge(version("tag", "v1"), version("image-tag", theirs), local)
    stays = ours != "v1"
    merged = local if stays else version("image-tag", theirs)
    assert texts(local, result)["web.yaml"] == merged["web.yaml"]
    assert ("web.yaml" in {d.file for d in collisions(result)}) is stays
    merged = dict(texts(local, result))
    again = merge(version("tag", "v1"), version("image-tag", theirs), merged)
    assert texts(merged, again) == merged  # upstream's setter is here by now, and says nothing
    chosen = merge(
        version("tag", "v1"),
        version("image-tag", theirs),
        local,
        Policy(on_conflict=OnConflict.UPSTREAM),
    )
    assert texts(local, chosen)["web.yaml"] == version("image-tag", theirs)["web.yaml"]


# What upstream has in place of a value from `${reg}-${tag}`, and what that becomes where the value
# of `reg` is another one here.
INSTEAD = {
    "a string": ("k9s-v1", "", "ours-v1 # kpt-set: ${reg}-${tag}"),
    "a string for one part": (
        "k8s-v1 # kpt-set: k8s-${tag}",
        "",
        "ours-v1 # kpt-set: ${reg}-${tag}",
    ),
    "no comment": ("k8s-v1", "", "ours-v1"),
    "a string, and the setter elsewhere": ("k9s-v1", "reg: k8s", "k9s-v1"),
}


@pytest.mark.parametrize("name", INSTEAD)
def test_setter_removed_upstream_does_not_remove_the_local_value(name: str) -> None:
    theirs, setter, expected = INSTEAD[name]

    def version(line: str, setters: str) -> Files:
        config = f"configMap:\n        tag: v1\n        {setters}"
        return {"Kptfile": kptfile(config), "web.yaml": resource("web", f"data:\n  x: {line}\n")}

    mark = "# kpt-set: ${reg}-${tag}"
    local = version(f"ours-v1 {mark}", "reg: ours")
    result = merge(version(f"k8s-v1 {mark}", "reg: k8s"), version(theirs, setter), local)
    assert texts(local, result)["web.yaml"] == version(expected, "")["web.yaml"]
    collided = [d for d in collisions(result) if d.file == "web.yaml"]
    assert bool(collided) is (expected == f"ours-v1 {mark}")


@pytest.mark.parametrize("mark", ["", " # kpt-set: ${tag}"])
def test_setters_are_not_substituted_in_their_own_config(mark: str) -> None:
    """A comment beside them is for those of the package around theirs."""

    def version(data: str) -> Files:
        return {"Kptfile": kptfile(IN_FILE), "values.yaml": resource("setters", data)}

    local = version(f"data:\n  name: web\n  tag: v5{mark}\n")
    original = version(f"data:\n  name: web\n  tag: v1{mark}\n")
    for data, rule in (("  tag: v2\n", "edit-edit"), ("", "delete-edit")):
        result = merge(original, version(f"data:\n  name: web\n{data}"), local)
        assert [d.rule for d in collisions(result)] == [rule]


def test_items_keep_local_values_when_all_their_setters_are_renamed() -> None:
    def version(setters: Values) -> Files:
        items = "".join(f"    - user: {v} # kpt-set: ${{{k}}}\n" for k, v in setters.items())
        config = "".join(f"\n        {k}: {v}" for k, v in setters.items())
        web = resource("web", f"data:\n  users:\n{items}")
        return {"Kptfile": kptfile(f"configMap:{config}"), "web.yaml": web}

    local = version({"admin": "kim", "guest": "lee"})
    sides = version({"admin": "ann", "guest": "bob"}), version({"owner": "ann", "reader": "bob"})
    result = merge(*sides, local)
    assert texts(local, result)["web.yaml"] == local["web.yaml"]
    assert len([d for d in collisions(result) if d.file == "web.yaml"]) == 2


@pytest.mark.parametrize("inline", [False, True])
@pytest.mark.parametrize("has_kptfile", [False, True])
def test_setters_that_upstream_introduces_undo_no_edit(inline: bool, has_kptfile: bool) -> None:
    def web(name: str) -> Files:
        return {"web.yaml": resource("web", f"data:\n  image: {name}-v1\n")}

    bare: Files = {"Kptfile": kptfile("", "gcr.io/kpt-fn/format:v1")} if has_kptfile else {}
    upstream, local = package("web", "v1", inline=inline), bare | web("shop")
    result = merge(bare | web("web"), upstream, local)
    assert [(d.file, d.local) for d in collisions(result)] == [("web.yaml", "shop-v1")]
    assert texts(local, result) == {**upstream, **web("shop")} | (
        {"Kptfile": texts(local, result)["Kptfile"]} if has_kptfile else {}
    )
    local = bare | web("web")
    assert texts(local, merge(local, upstream, local))["web.yaml"] == upstream["web.yaml"]


def test_addition_is_unchanged_if_its_setters_have_upstream_values() -> None:
    """Upstream gives an example, and the setter for it is still to be filled in."""
    example = "example-v1 # kpt-set: ${name}-v1"
    original, local = package('""', "v1"), package('""', "v7")
    old, new = (
        {"old.yaml": resource("old", f"data:\n  x: {value}\n")} for value in ("web", example)
    )
    upstream = original | new | {"new.yaml": resource("new", f"data:\n  x: {example}\n")}
    result = merge(original | old, upstream, local | old)
    assert texts(local | old, result) == upstream | local | new


@pytest.mark.parametrize("by_upstream", [False, True])
@pytest.mark.parametrize("directory", ["", "conf/"])
def test_renamed_setters_file_is_matched(by_upstream: bool, directory: str) -> None:
    """Functions read its first document only, whatever that is called."""

    def version(name: str, tag: str, called: str) -> Files:
        config = {f"{directory}values.yaml": values(name, tag).replace("setters", called)}
        return {"Kptfile": kptfile(f"configPath: {directory}values.yaml"), **config}

    names = ("new", "setters") if by_upstream else ("setters", "new")
    local = version("shop", "v1", names[1])
    result = merge(version("web", "v1", "setters"), version("web", "v2", names[0]), local)
    assert texts(local, result) == version("shop", "v2", "new")
    assert not collisions(result)


@pytest.mark.parametrize(("old", "new"), [("conf/", "config/"), ("", "base/")])
def test_setters_file_is_matched_in_a_locally_renamed_folder(old: str, new: str) -> None:
    def version(folder: str, name: str, tag: str, more: str = "") -> Files:
        return {
            "Kptfile": kptfile(f"configPath: {folder}values.yaml"),
            f"{folder}values.yaml": values(name, tag),
            f"{folder}web.yaml": filled(name, tag) + more.format(name),
        }

    more = "  title: {} # kpt-set: ${{name}}\n"
    local = version(new, "shop", "v1")
    result = merge(version(old, "web", "v1"), version(old, "web", "v2", more), local)
    assert texts(local, result) == version(new, "shop", "v2", more)
    assert not collisions(result)


def test_setters_are_not_substituted_in_maps() -> None:
    """apply-setters leaves a map alone that has the comment of a setter beside it."""
    text = "spec: # kpt-set: ${name}\n  selector: {app: web, tier: a} # kpt-set: ${name}\n"
    local = {"Kptfile": kptfile(INLINE.format("shop", "v1"))}
    original = {"Kptfile": kptfile(INLINE.format("web", "v1"))}
    upstream = original | {"web.yaml": resource("web", f"{text}  a: web # kpt-set: ${{name}}\n")}
    merged = after(local, merge(original, upstream, local))["web.yaml"].content.decode()
    assert merged == resource("web", f"{text}  a: shop # kpt-set: ${{name}}\n")


@pytest.mark.parametrize("ours", ["web", "ours"])
def test_resource_renamed_by_a_setter_is_matched(ours: str) -> None:
    def version(name: str, tag: str) -> Files:
        web = f"""\
apiVersion: v1
kind: Service
metadata:
  name: {name}-web # kpt-set: ${{name}}-web
  namespace: {name} # kpt-set: ${{name}}
  annotations:
    tag: {tag} # kpt-set: ${{tag}}
"""
        return {"Kptfile": kptfile(INLINE.format(name, tag)), "web.yaml": web}

    local = version(ours, "v2")
    result = merge(version("web", "v1"), version("shop", "v1"), local)
    merged = {path: state.content.decode() for path, state in after(local, result).items()}
    assert merged == version("shop", "v2")


@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        ("web", "web # kpt-set: ${name}", "web", "shop # kpt-set: ${name}"),
        ("db", "web-db # kpt-set: ${name}-db", "db", "shop-db # kpt-set: ${name}-db"),
        (
            "web # kpt-set: ${name}",
            "web-svc # kpt-set: ${name}-svc",
            "shop # kpt-set: ${name}",
            "shop-svc # kpt-set: ${name}-svc",
        ),
    ],
)
@pytest.mark.parametrize("edit", ["", "  type: NodePort\n"])
def test_new_setter_pattern_in_a_resource_name_is_followed(
    original: str, upstream: str, local: str, expected: str, edit: str
) -> None:
    """There is still one resource, and it is called as the setters here say."""

    def version(setter: str, name: str, edit: str = "") -> Files:
        service = resource(name, f"spec:\n  selector: {{app: web}}\n{edit}", kind="Service")
        return {"Kptfile": kptfile(INLINE.format(setter, "v1")), "web.yaml": service}

    sides = version("web", original), version("web", upstream), version("shop", local, edit)
    assert texts(sides[2], merge(*sides)) == version("shop", expected, edit)


@pytest.mark.parametrize(
    ("upstream", "port", "expected"),
    [
        ("web-v1 # kpt-set: ${name}-${tag}", 81, "shop-v1 # kpt-set: ${name}-${tag}"),
        ("v1-web # kpt-set: ${tag}-${name}", 81, "v1-shop # kpt-set: ${tag}-${name}"),
        ("web-svc # kpt-set: ${name}-svc", 80, "shop-svc # kpt-set: ${name}-svc"),
        ("web-metrics # kpt-set: ${name}-metrics", 81, None),
        ("v1 # kpt-set: ${tag}", 80, None),
    ],
)
def test_extended_setter_pattern_in_a_name_is_followed(
    upstream: str, port: int, expected: str | None
) -> None:
    """The resource holds nothing but numbers that would tell it from others."""

    def version(setter: str, name: str, port: int, edit: str = "") -> Files:
        ports = f"spec:\n{edit}  ports:\n    - port: 90\n      targetPort: {port}\n"
        web = resource(name, ports, kind="Service")
        return {"Kptfile": kptfile(INLINE.format(setter, "v1")), "web.yaml": web}

    edit = "  type: NodePort\n"
    local = version("shop", "shop # kpt-set: ${name}", 80, edit)
    original = version("web", "web # kpt-set: ${name}", 80)
    merged = texts(local, merge(original, version("web", upstream, port), local))
    if expected:
        assert merged == version("shop", expected, port, edit)
    else:
        assert merged["web.yaml"].count("kind: Service") == 2


@pytest.mark.parametrize("image", ["shop/web:1", "acme:1"])
def test_pattern_with_different_literals_is_an_ordinary_rename(image: str) -> None:
    """Something has to tell that it is the same resource: an image that keeps the old name, say."""

    def version(name: str, setter: str, edit: str = "") -> Files:
        pattern = f"{name}-{setter} # kpt-set: {name}-${{name}}"
        web = resource(pattern, f"spec:\n  image: {image}\n{edit}", kind="Web", version="x.io/v1")
        return {"Kptfile": kptfile(INLINE.format(setter, "v1")), "web.yaml": web}

    edit = "  mode: ours\n"
    local = version("web", "test", edit)
    merged = texts(local, merge(version("web", "prod"), version("front", "prod"), local))
    if image == "shop/web:1":
        assert merged == version("front", "test", edit)
    else:
        new, old = version("front", "test")["web.yaml"], local["web.yaml"]
        assert merged["web.yaml"] == f"{new}---\n{old}"


def test_a_setter_that_is_null_is_empty() -> None:
    original, upstream, local = (
        {**package("~", tag), "web.yaml": filled(name, tag)}
        for name, tag in (("web", "v1"), ("web", "v2"), ("", "v1"))
    )
    result = merge(original, upstream, local)
    assert b"image: -v2 #" in after(local, result)["web.yaml"].content


OTHER = "    - image: k/set-labels:v1\n      configPath: labels.yaml\n"
"""Another function, which has its data in a file on all sides."""


@pytest.mark.parametrize("other", ["", OTHER])
def test_setters_moved_from_the_kptfile_to_a_file_are_followed(other: str) -> None:
    def version(name: str, tag: str, *, inline: bool = True) -> Files:
        files = package(name, tag, inline=inline)
        return {**files, "Kptfile": f"{files['Kptfile']}{other}"}

    upstream = version("web", "v2", inline=False)
    upstream["values.yaml"] = str(upstream["values.yaml"]).replace("tag:", "# what runs\n  tag:")
    local = version("shop", "v1")
    result = merge(version("web", "v1"), upstream, local)
    merged = {path: state.content.decode() for path, state in after(local, result).items()}
    assert merged == {
        "Kptfile": upstream["Kptfile"],
        "values.yaml": str(upstream["values.yaml"]).replace("web", "shop"),
        "web.yaml": filled("shop", "v2"),
    }
    assert not [d for d in result.decisions if d.kind is Kind.COLLISION]
    told = {(d.file, d.resource, d.rule) for d in result.decisions if "Kptfile" in d.note}
    assert told == {("values.yaml", "ConfigMap/setters", "local-only")}


@pytest.mark.parametrize("other", ["", OTHER])
def test_setters_moved_from_a_file_to_the_kptfile_are_followed(other: str) -> None:
    def version(name: str, tag: str, *, inline: bool) -> Files:
        files = package(name, tag, inline=inline)
        return {**files, "Kptfile": f"{files['Kptfile']}{other}"}

    local = version("shop", "v1", inline=False)
    local["values.yaml"] = f'{local["values.yaml"]}  port: "80"\n'
    result = merge(version("web", "v1", inline=False), version("web", "v2", inline=True), local)
    expected = version("shop", "v2", inline=True)
    ours = "tag: v2\n"
    expected["Kptfile"] = str(expected["Kptfile"]).replace(ours, f'{ours}        port: "80"\n')
    assert texts(local, result) == expected
    assert not collisions(result)
    told = [(d.file, d.path[-1], d.result) for d in result.decisions if "values.yaml" in d.note]
    assert told == [("Kptfile", "name", "shop"), ("Kptfile", "port", "80")]


@pytest.mark.parametrize("has_file", [False, True])
def test_upstream_setters_follow_a_local_move(has_file: bool) -> None:
    """From a file, which may still be there, into the Kptfile."""
    original, upstream = package("web", "v1"), package("web", "v2")
    upstream["values.yaml"] = f'{upstream["values.yaml"]}  port: "80"\n'
    rest = {"values.yaml": original["values.yaml"]} if has_file else {}
    local = package("shop", "v1", inline=True) | rest
    result = merge(original, upstream, local)
    expected = package("shop", "v2", inline=True)
    expected["Kptfile"] = f'{expected["Kptfile"]}        port: "80"\n'
    assert texts(local, result) == expected | (
        {"values.yaml": upstream["values.yaml"]} if has_file else {}
    )
    assert not collisions(result)
    told = [(d.kind, d.path[-1]) for d in result.decisions if d.file == "Kptfile"]
    assert told == [("applied", "tag"), ("applied", "port")]
    assert not [d for d in result.decisions if d.kind is Kind.WITHHELD]


def test_locally_moved_and_edited_setter_collides_with_upstream() -> None:
    local = package("web", "v7", inline=True)
    result = merge(package("web", "v1"), package("web", "v2"), local)
    assert [(d.file, d.local, d.result) for d in collisions(result)] == [("Kptfile", "v7", "v2")]
    assert texts(local, result) == package("web", "v2", inline=True)


def test_policy_keeps_setters_in_their_file() -> None:
    original, local = package("web", "v1"), package("shop", "v1")
    policy = Policy(protected=(Target("Kptfile", parse_pattern("pipeline")),))
    result = merge(original, package("web", "v2", inline=True), local, policy)
    assert texts(local, result) == local


def test_setters_file_with_other_edits_is_kept_as_a_collision() -> None:
    original, local = package("web", "v1"), package("shop", "v1")
    local["values.yaml"] = f"{local['values.yaml']}immutable: true\n"
    result = merge(original, package("web", "v2", inline=True), local)
    assert [(d.file, d.rule) for d in collisions(result)] == [("values.yaml", "delete-edit")]
    merged = texts(local, result)
    assert merged["Kptfile"] == kptfile(INLINE.format("shop", "v2"))


@pytest.mark.parametrize("registry", ["m.io/k", "m.io"])
def test_upstream_deletion_applies_if_only_the_registry_changed(registry: str) -> None:
    original = {"a.yaml": resource("a", "image: k.io/x:1\n"), "b.yaml": resource("b")}
    local = {**original, "a.yaml": resource("a", f"image: {registry}/x:1\n")}
    result = merge(original, {"b.yaml": resource("b")}, local)
    assert [(d.kind, d.rule) for d in result.decisions] == [("applied", "image-parts")]
    result = merge(original, {"b.yaml": resource("b")}, local, Policy(kpt_compat=True))
    assert "a.yaml" in after(local, result)


def test_parent_package_setters_are_substituted_last() -> None:
    def version(name: str, tag: str) -> Files:
        inner = {"in/Kptfile": kptfile(IN_FILE), "in/values.yaml": values("inner", "v0")}
        return {**package(name, tag, directory="in/"), **inner}

    local = version("shop", "v1")
    result = merge(version("web", "v1"), version("web", "v2"), local)
    assert after(local, result)["in/web.yaml"].content.decode() == filled("shop", "v2")


def test_subpackage_rendered_alone_uses_its_own_setters() -> None:
    def version(name: str, tag: str) -> Files:
        inner = {f"in/{path}": text for path, text in package(name, tag).items()}
        return {"Kptfile": kptfile(IN_FILE), "values.yaml": values("outer", "v0"), **inner}

    local = version("shop", "v1")
    result = merge(version("web", "v1"), version("web", "v2"), local)
    assert after(local, result)["in/web.yaml"].content.decode() == filled("shop", "v2")


def test_protected_setter_protects_the_substituted_values() -> None:
    sides = package("web", "v1"), package("web", "v2"), package("shop", "v1")
    policy = Policy(protected=(Target("*/setters", "data.tag"),))  # type: ignore[arg-type]
    result = merge(*sides, policy)
    assert after(sides[2], result)["web.yaml"].content.decode() == filled("shop", "v1")


@pytest.mark.parametrize(
    "broken",
    [
        {"Kptfile": kptfile(IN_FILE, "gcr.io/kpt-fn/search-replace:v0.2")},
        {"Kptfile": kptfile("configPath: nowhere.yaml")},
        {"Kptfile": "pipeline: ["},
        {"values.yaml": values("a", "b") + "---\n" + values("c", "d")},
    ],
)
def test_unknown_setter_values_cause_a_collision(broken: Files) -> None:
    sides = [
        {**package(*which), **broken} for which in (("web", "v1"), ("web", "v2"), ("shop", "v1"))
    ]
    result = merge(*sides)
    assert [d.rule for d in result.decisions if d.kind is Kind.COLLISION] == ["edit-edit"]


FIELD_VALUES = st.sampled_from(
    ["${env}", "${tag}", "x-${env}", "shop/web:${tag}", "${env}.${tag}", "plain"]
)
FIELDS = st.dictionaries(st.sampled_from("abcd"), FIELD_VALUES, max_size=4)
# With the same names, a release could move the fields into an item. The edit then rightly collides.
ITEM_FIELDS = st.dictionaries(st.sampled_from("efgh"), FIELD_VALUES, max_size=4)
WEB = st.fixed_dictionaries(
    {
        "name": st.sampled_from(["web", "web-${env}", "${tag}-web"]),
        "spec": FIELDS,
        "items": st.dictionaries(st.sampled_from(["p", "q", "r-${env}"]), ITEM_FIELDS, max_size=3),
    }
)
RESOURCES = st.fixed_dictionaries({"one": WEB}, optional={"two": WEB, "in/three": WEB})
VALUES = st.fixed_dictionaries(
    {"env": st.sampled_from(["dev", "test", "prod"]), "tag": st.sampled_from(["v1", "v2", "v3"])}
)


def fill(pattern: str, values: Values) -> str:
    """The value of a field, as the function writes it."""
    value = re.sub(r"\$\{(\w+)\}", lambda setter: values[setter[1]], pattern)
    return f"{value} # kpt-set: {pattern}" if "${" in pattern else value


def written(resources: Resources, values: Values, edit: str = "") -> Files:
    """A package as the function leaves it with these setters. edit: what is in the first file."""

    def fields(patterns: dict[str, str], indent: str) -> str:
        return "".join(f"{indent}{k}: {fill(p, values)}\n" for k, p in sorted(patterns.items()))

    files: Files = {"Kptfile": kptfile(IN_FILE), "values.yaml": resource("setters", "data:\n")}
    files["values.yaml"] = f"{files['values.yaml']}{fields(values, '  ')}"
    for path, web in resources.items():
        items = (
            f"    - name: {fill(n, values)}\n{fields(f, '      ')}"
            for n, f in sorted(web["items"].items())
        )
        body = f"spec:\n  last: 1\n{fields(web['spec'], '  ')}  items:\n{''.join(items)}"
        name = f"{path[-3:]}-{web['name']}"
        files[f"{path}.yaml"] = resource(fill(name, values), body, kind="Web", version="x.io/v1")
    files["one.yaml"] = str(files["one.yaml"]).replace("  last: 1\n", f"  last: 1\n{edit}")
    return files


@settings(max_examples=rounds(30, default=10))
@given(st.tuples(RESOURCES, RESOURCES, RESOURCES), st.tuples(VALUES, VALUES, VALUES), VALUES)
@pytest.mark.slow
def test_render_after_an_update_changes_nothing(
    versions: tuple[Resources, ...], setters: tuple[Values, ...], ours: Values
) -> None:
    """Whatever arrived, and again after the next update; edits by hand stay."""
    original, *later = map(written, versions, setters)
    assert texts(original, merge(original, later[0], original)) == later[0]
    edit = "  ours: true\n"
    local = written(versions[0], ours, edit)
    for i, upstream in enumerate(later):
        result = merge(original, upstream, local)
        before, after_it = setters[i : i + 2]
        ours |= {name: after_it[name] for name in ours if ours[name] == before[name]}
        local = texts(local, result)
        assert local == written(versions[i + 1], ours, edit)
        assert {d.file for d in result.decisions if d.kind is Kind.COLLISION} <= {"values.yaml"}
        original = upstream


@pytest.mark.parametrize("tag", ["v1", "v2"])
def test_local_only_setter_values_get_a_note_to_render(tag: str) -> None:
    own = resource("own", "data:\n  a: v1 # kpt-set: ${tag}\n  b: by-hand # kpt-set: ${tag}\n")
    local = package("web", "v1") | {"own.yaml": own, "deep/own.yaml": own.replace("v1", "v3")}
    result = merge(package("web", "v1"), package("web", tag), local)
    assert texts(local, result) == package("web", tag) | {
        path: text for path, text in local.items() if "own" in path
    }
    told = [(d.file, d.note) for d in result.decisions if "functions" in d.note]
    note = "its setters changed; a value is substituted when the functions run"
    assert told == ([] if tag == "v1" else [("own.yaml", note)])


def in_namespace(namespace: str) -> str:
    return f"apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n  namespace: {namespace}\n"


@pytest.mark.integration
@pytest.mark.parametrize("folder", ["", "db/"])
@pytest.mark.parametrize("is_in_file", [False, True])
@pytest.mark.parametrize(
    ("there", "here", "own", "moved"),
    [
        ("default", "team", "team", "team"),
        ("default", "default", "blue", "blue"),
        ("default", "team", "blue", "blue, team"),
        ("default", "default", "default", ""),
        ("shop", "shop", "default", ""),
    ],
)
def test_new_function_that_changes_local_namespaces_is_reported(
    there: str, here: str, own: str, moved: str, *, is_in_file: bool, folder: str
) -> None:
    config = "configPath: where.yaml" if is_in_file else "configMap: {namespace: default}"
    new = {
        f"{folder}Kptfile": kptfile(config, "example.org/set-namespace:v0.4"),
        f"{folder}where.yaml": resource("where", "data:\n  namespace: default\n"),
    }
    old: Files = {f"{folder}Kptfile": kptfile("configMap: {a: b}", "example.org/check:v1")}
    web = f"{folder}web.yaml"
    local = old | {web: in_namespace(here), f"{folder}own.yaml": in_namespace(own)}
    result = merge(old | {web: in_namespace(there)}, new | {web: in_namespace(there)}, local)
    notes = [d.note for d in result.decisions if d.note.startswith("set-namespace")]
    note = f"set-namespace moves resources from {moved} to default when the functions run"
    assert notes == ([note] if moved else [])


@pytest.mark.parametrize(
    ("inline", "policy", "name"),
    [
        (False, Policy(), "shop"),
        (False, Policy(on_conflict=OnConflict.UPSTREAM), "sample"),
        (True, Policy(), "sample"),
    ],
)
def test_local_wins_a_collision_in_a_setters_file(inline: bool, policy: Policy, name: str) -> None:
    local = package("shop", "v1", inline=inline)
    sides = package("web", "v1", inline=inline), package("sample", "v2", inline=inline), local
    result = merge(*sides, policy)
    merged = {path: state.content.decode() for path, state in after(local, result).items()}
    assert merged == package(name, "v2", inline=inline)
    assert len(collisions(result)) == 1


def test_upstream_wins_in_a_setters_file_as_in_kpt_or_if_no_step_reads_it() -> None:
    sides = [package(name, "v1") for name in ("web", "sample", "shop")]
    unread = [side | {"Kptfile": kptfile("configMap: {a: b}")} for side in sides]
    for versions, policy in ((sides, Policy(kpt_compat=True)), (unread, Policy())):
        result = merge(*versions, policy)
        assert "name: sample" in after(versions[2], result)["values.yaml"].content.decode()
