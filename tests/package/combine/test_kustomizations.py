"""Kustomizations keep referencing existing files, whichever side renamed them."""

import pytest

from tests.package.support import Files, merge, resource, texts

OLD, NEW = resource("web"), resource("web", 'data:\n  A: "2"\n')
VALUES = "host: shop\nport: 80\nlog: info\ntag: v1\n"


def listing(*names: str) -> str:
    return "kind: Kustomization\nresources:\n" + "".join(f"  - {name}\n" for name in names)


def generator(*names: str) -> str:
    files = "".join(f"      - {name}\n" for name in names)
    return f"configMapGenerator:\n  - name: shop\n    files:\n{files}"


CASES: dict[str, tuple[Files, Files, Files, Files]] = {
    "both sides renamed a resource's file": (
        {"kustomization.yaml": listing("b.yaml", "a.yaml"), "a.yaml": OLD, "b.yaml": "x: 1\n"},
        {"kustomization.yaml": listing("b.yaml", "there.yaml"), "there.yaml": NEW},
        {"kustomization.yaml": listing("b.yaml", "here.yaml"), "here.yaml": OLD},
        {"kustomization.yaml": listing("b.yaml", "here.yaml"), "here.yaml": NEW},
    ),
    "both sides added one, and name it in other ways": (
        {"kustomization.yaml": listing("a.yaml"), "a.yaml": OLD},
        {"kustomization.yaml": listing("a.yaml", "./b.yaml"), "a.yaml": OLD, "b.yaml": VALUES},
        {"kustomization.yaml": listing("a.yaml", "b.yaml"), "a.yaml": OLD, "b.yaml": VALUES},
        {"kustomization.yaml": listing("a.yaml", "b.yaml"), "a.yaml": OLD, "b.yaml": VALUES},
    ),
    "both sides renamed values": (
        {"kustomization.yaml": generator("a.yaml"), "a.yaml": VALUES},
        {"kustomization.yaml": generator("b.yaml"), "b.yaml": VALUES.replace("v1", "v2")},
        {"kustomization.yaml": generator("c.yaml"), "c.yaml": VALUES},
        {"kustomization.yaml": generator("c.yaml"), "c.yaml": VALUES.replace("v1", "v2")},
    ),
    "both sides renamed a text file": (
        {"kustomization.yaml": generator("a.env"), "a.env": VALUES},
        {"kustomization.yaml": generator("b.env"), "b.env": VALUES.replace("v1", "v2")},
        {"kustomization.yaml": generator("c.env"), "c.env": VALUES},
        {"kustomization.yaml": generator("c.env"), "c.env": VALUES.replace("v1", "v2")},
    ),
    "a file renamed locally that upstream lists elsewhere": (
        {"kustomization.yaml": listing("a.yaml", "b"), "a.yaml": OLD},
        {"kustomization.yaml": listing("b", "a.yaml"), "a.yaml": NEW},
        {"kustomization.yaml": listing("here.yaml", "b"), "here.yaml": OLD},
        {"kustomization.yaml": listing("b", "here.yaml"), "here.yaml": NEW},
    ),
    "a file renamed locally that upstream's new generator takes by its old name": (
        {"kustomization.yaml": "namePrefix: a-\n", "a.yaml": VALUES},
        {
            "kustomization.yaml": "namePrefix: a-\n" + generator("a.yaml"),
            "a.yaml": VALUES.replace("v1", "v2"),
        },
        {"kustomization.yaml": "namePrefix: team-\n", "here.yaml": VALUES},
        {
            "kustomization.yaml": "namePrefix: team-\n" + generator("a.yaml=here.yaml"),
            "here.yaml": VALUES.replace("v1", "v2"),
        },
    ),
    "a resource that upstream deleted and that stays": (
        {"kustomization.yaml": listing("a.yaml", "b.yaml"), "a.yaml": OLD},
        {"kustomization.yaml": listing("b.yaml")},
        {"kustomization.yaml": listing("a.yaml", "b.yaml"), "a.yaml": NEW},
        {"kustomization.yaml": listing("a.yaml", "b.yaml"), "a.yaml": NEW},
    ),
    "a resource renamed locally that upstream deleted, and that is removed": (
        {"kustomization.yaml": listing("a.yaml", "b.yaml"), "a.yaml": OLD},
        {"kustomization.yaml": listing("b.yaml")},
        {"kustomization.yaml": listing("here.yaml", "b.yaml"), "here.yaml": OLD},
        {"kustomization.yaml": listing("b.yaml")},
    ),
    "a text file that upstream deleted and that stays": (
        {"kustomization.yaml": generator("a.env", "b.yaml"), "a.env": VALUES},
        {"kustomization.yaml": generator("b.yaml")},
        {"kustomization.yaml": generator("a.env", "b.yaml"), "a.env": VALUES + "own=1\n"},
        {"kustomization.yaml": generator("a.env", "b.yaml"), "a.env": VALUES + "own=1\n"},
    ),
    "a folder renamed locally that gets a new file": (
        {"kustomization.yaml": listing("dev/a.yaml"), "dev/a.yaml": OLD},
        {
            "kustomization.yaml": listing("dev/a.yaml", "dev/b.yaml", "https://x.io//dev"),
            "dev/a.yaml": OLD,
            "dev/b.yaml": resource("b"),
        },
        {"kustomization.yaml": listing("envs/dev/a.yaml"), "envs/dev/a.yaml": OLD},
        {
            "kustomization.yaml": listing(
                "envs/dev/a.yaml", "envs/dev/b.yaml", "https://x.io//dev"
            ),
            "envs/dev/a.yaml": OLD,
            "envs/dev/b.yaml": resource("b"),
        },
    ),
    "a file renamed locally that upstream split": (
        {"kustomization.yaml": listing("all.yaml"), "all.yaml": f"{OLD}---\n{resource('x')}"},
        {"kustomization.yaml": listing("w.yaml", "x.yaml"), "w.yaml": NEW, "x.yaml": resource("x")},
        {"kustomization.yaml": listing("here.yaml"), "here.yaml": f"{OLD}---\n{resource('x')}"},
        {"kustomization.yaml": listing("here.yaml"), "here.yaml": f"{NEW}---\n{resource('x')}"},
    ),
    "a file split locally that upstream renamed": (
        {"kustomization.yaml": listing("all.yaml"), "all.yaml": f"{OLD}---\n{resource('x')}"},
        {"kustomization.yaml": listing("new.yaml"), "new.yaml": f"{NEW}---\n{resource('x')}"},
        {"kustomization.yaml": listing("w.yaml", "x.yaml"), "w.yaml": OLD, "x.yaml": resource("x")},
        {"kustomization.yaml": listing("w.yaml", "x.yaml"), "w.yaml": NEW, "x.yaml": resource("x")},
    ),
    "a file renamed locally that upstream joined with a second file": (
        {
            "kustomization.yaml": listing("w.yaml", "x.yaml"),
            "w.yaml": OLD,
            "x.yaml": resource("x"),
        },
        {"kustomization.yaml": listing("all.yaml"), "all.yaml": f"{NEW}---\n{resource('x')}"},
        {
            "kustomization.yaml": listing("here.yaml", "x.yaml"),
            "here.yaml": OLD,
            "x.yaml": resource("x"),
        },
        {
            "kustomization.yaml": listing("here.yaml", "all.yaml"),
            "here.yaml": NEW,
            "all.yaml": resource("x"),
        },
    ),
    "a folder whose name is that of a namespace, too": (
        {"kustomization.yaml": "namespace: dev\n" + listing("dev/a.yaml"), "dev/a.yaml": OLD},
        {
            "kustomization.yaml": "namespace: dev\nnameSuffix: dev\n" + listing("dev/a.yaml"),
            "dev/a.yaml": NEW,
        },
        {
            "kustomization.yaml": "namespace: dev\n" + listing("envs/dev/a.yaml"),
            "envs/dev/a.yaml": OLD,
        },
        {
            "kustomization.yaml": (
                "namespace: dev\nnameSuffix: dev\n" + listing("envs/dev/a.yaml")
            ),
            "envs/dev/a.yaml": NEW,
        },
    ),
    "all of the root in a folder locally, and edited": (
        {
            "kustomization.yaml": listing("a.yaml") + "images: [{name: web, newTag: '1'}]\n",
            "a.yaml": OLD,
        },
        {
            "kustomization.yaml": listing("a.yaml", "c.yaml")
            + "images: [{name: web, newTag: '2'}]\n",
            "a.yaml": OLD,
            "c.yaml": resource("c"),
        },
        {
            "base/kustomization.yaml": "namespace: shop\n"
            + listing("a.yaml")
            + "images: [{name: web, newTag: '1'}]\n",
            "base/a.yaml": OLD,
            "dev/kustomization.yaml": listing("../base"),
        },
        {
            "base/kustomization.yaml": "namespace: shop\n"
            + listing("a.yaml", "c.yaml")
            + "images: [{name: web, newTag: '2'}]\n",
            "base/a.yaml": OLD,
            "base/c.yaml": resource("c"),
            "dev/kustomization.yaml": listing("../base"),
        },
    ),
    "a kustomization in a locally renamed folder that references its neighbours": (
        {
            "dev/kustomization.yaml": listing("../base", "a.yaml"),
            "dev/a.yaml": OLD,
            "base/c.yaml": "x: 1\n",
        },
        {
            "dev/kustomization.yaml": listing("../base", "../more", "a.yaml", "b.yaml"),
            "dev/a.yaml": OLD,
            "dev/b.yaml": resource("b"),
            "base/c.yaml": "x: 1\n",
        },
        {
            "envs/dev/kustomization.yaml": listing("../../base", "a.yaml"),
            "envs/dev/a.yaml": OLD,
            "base/c.yaml": "x: 1\n",
        },
        {
            "envs/dev/kustomization.yaml": listing("../../base", "../../more", "a.yaml", "b.yaml"),
            "envs/dev/a.yaml": OLD,
            "envs/dev/b.yaml": resource("b"),
            "base/c.yaml": "x: 1\n",
        },
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", CASES)
def test_kustomization_entries_use_the_local_file_names(name: str) -> None:
    original, upstream, local, expected = CASES[name]
    for side in (upstream, local, expected):
        side.update({path: text for path, text in original.items() if path == "b.yaml"})
    assert texts(local, merge(original, upstream, local)) == expected


@pytest.mark.parametrize(("old", "new"), [("conf/", "config/"), ("", "base/")])
def test_function_config_path_follows_a_locally_renamed_folder(old: str, new: str) -> None:
    def functions(path: str) -> str:
        function = f"- image: example.org/set-labels:v1\n    configPath: {path}labels.yaml\n"
        return f"kind: Kptfile\npipeline:\n  mutators:\n  {function}"

    original: Files = {"Kptfile": "kind: Kptfile\n", f"{old}a.yaml": OLD}
    upstream = original | {"Kptfile": functions(old), f"{old}labels.yaml": resource("labels")}
    local: Files = {"Kptfile": "kind: Kptfile\n", f"{new}a.yaml": OLD}
    expected = local | {"Kptfile": functions(new), f"{new}labels.yaml": resource("labels")}
    assert texts(local, merge(original, upstream, local)) == expected


def test_kustomization_entry_follows_the_winning_upstream_name() -> None:
    from pkgupdate.merge.policy import OnConflict, Policy

    original, upstream, local, _ = CASES["both sides renamed values"]
    result = merge(original, upstream, local, Policy(on_conflict=OnConflict.UPSTREAM))
    assert texts(local, result) == upstream


@pytest.mark.parametrize("is_deleted", [False, True])
def test_a_removed_entry_stays_removed_if_upstream_renames_its_file(is_deleted: bool) -> None:
    app, extra = {"app.yaml": resource("app")}, {"extra.yaml": OLD}
    original = {"kustomization.yaml": listing("app.yaml", "extra.yaml")} | app | extra
    upstream = {"kustomization.yaml": listing("app.yaml", "web.yaml"), "web.yaml": OLD} | app
    local = {"kustomization.yaml": listing("app.yaml")} | app | ({} if is_deleted else extra)
    result = merge(original, upstream, local)
    assert texts(local, result)["kustomization.yaml"] == listing("app.yaml")
    assert not result.warnings


def test_a_deleted_file_that_returns_renamed_with_a_new_resource_is_listed() -> None:
    kept = {"a.yaml": resource("a"), "z.yaml": resource("z")}
    both = OLD + "---\n" + resource("new")
    original = {"kustomization.yaml": listing("old.yaml", "a.yaml", "z.yaml"), "old.yaml": OLD}
    upstream = {"kustomization.yaml": listing("a.yaml", "z.yaml", "web.yaml"), "web.yaml": both}
    local = {"kustomization.yaml": listing("a.yaml", "z.yaml")} | kept
    files = texts(local, merge(original | kept, upstream | kept, local))
    assert files["kustomization.yaml"] == listing("a.yaml", "z.yaml", "web.yaml")
    assert files["web.yaml"] == resource("new")


def test_a_deleted_file_is_not_listed_in_the_folder_to_which_upstream_moves_it() -> None:
    service = resource("web", "spec:\n  type: NodePort\n", kind="Service")
    app = {"app/a.yaml": resource("a"), "kustomization.yaml": listing("app")}
    original = app | {"app/kustomization.yaml": listing("a.yaml", "b.yaml"), "app/b.yaml": service}
    local = app | {"app/kustomization.yaml": listing("a.yaml")}
    upstream = local | {"kustomization.yaml": listing("app", "web.yaml"), "web.yaml": service}
    result = merge(original, upstream, local)
    assert texts(local, result) == local
    assert not result.warnings


def test_a_deleted_file_stays_unlisted_whatever_upstream_adds_to_other_files() -> None:
    app, grown = (
        {"app.yaml": text}
        for text in (resource("app"), resource("app") + "---\n" + resource("new"))
    )
    original = {"kustomization.yaml": listing("app.yaml", "extra.yaml"), "extra.yaml": OLD} | app
    upstream = {"kustomization.yaml": listing("app.yaml", "web.yaml"), "web.yaml": OLD} | grown
    local = {"kustomization.yaml": listing("app.yaml"), "own.yaml": resource("own")} | app
    assert texts(local, merge(original, upstream, local)) == local | grown


def test_a_deleted_file_is_left_out_of_the_resources_but_not_of_a_generator():
    original = {"a.yaml": OLD, "kustomization.yaml": listing("a.yaml")}
    upstream = {
        "b.yaml": OLD,
        "new/kustomization.yaml": listing("../b.yaml") + generator("../b.yaml"),
    }
    upstream["kustomization.yaml"] = listing("b.yaml")
    local = {"kustomization.yaml": "kind: Kustomization\nresources: []\n"}
    text = texts(local, merge(original, upstream, local))["new/kustomization.yaml"]
    assert (text.count("../b.yaml"), text.endswith(generator("../b.yaml"))) == (1, True)
