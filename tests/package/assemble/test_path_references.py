"""Paths in kustomizations follow files and folders that the other side moved."""

from itertools import product
from posixpath import basename, relpath
from typing import NamedTuple

import pytest

from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.policy import Policy, Target
from tests.package.support import Files, merge, resource, texts

DATA = "host: shop\nport: 80\nlog: info\ntag: v1\ncolor: blue\n"


class Names(NamedTuple):
    """The names of the package's folders and files."""

    base: str = "base"
    dev: str = "dev"
    app: str = "app.yaml"
    env: str = "app.env"
    patch: str = "patch.yaml"


FETCHED = Names()


def package(names: Names = FETCHED, *own: str) -> Files:
    """The package with some entries of one side's own."""
    base, dev, app, env, patch = names
    key = "app.yaml=" if basename(app) != "app.yaml" else ""
    generators = f"  - name: app\n    files:\n      - app.yaml={app}\n    envs:\n      - {env}\n"
    patches = f"  - path: {patch}\n"
    files: Files = {
        f"{base}/web.yaml": resource("web"),
        f"{base}/db.yaml": resource("db"),
        f"{base}/{app}": DATA,
        f"{base}/{env}": "HOST=shop\nPORT=80\nLOG=info\n",
        f"{dev}/{patch}": resource("web", "data:\n  A: dev\n"),
    }
    if "generator" in own:
        generators += (
            "  # for the job\n  - name: job\n    files:\n"
            f"      - {key}{app}  # by its name\n      - job.yaml={app}\n    envs: [{env}]\n"
        )
    if "patch" in own:
        patches += "  - path: own.yaml # ours\n"
        files[f"{dev}/own.yaml"] = resource("db", "data:\n  A: own\n")
    if "overlay" in own:
        files["eu/kustomization.yaml"] = f"resources: [{relpath(dev, 'eu')}]\nnamePrefix: eu-\n"
    if "overlay below" in own:
        folder = f"{dev}/us"
        files[f"{folder}/kustomization.yaml"] = f"resources:\n- {relpath(base, folder)} # all\n"
    files[f"{base}/kustomization.yaml"] = (
        f"resources:\n  - web.yaml\n  - db.yaml\nconfigMapGenerator:\n{generators}"
    )
    files[f"{dev}/kustomization.yaml"] = (
        f"resources:\n  - {relpath(base, dev)}\npatches:\n{patches}"
    )
    return files


MOVES = {
    "a file of data": Names(app="config.yaml"),
    "a text file into a folder": Names(env="env/app.env"),
    "a resource": Names(patch="scale.yaml"),
    "a folder": Names(base="common"),
    "a folder into a different one": Names(dev="envs/dev"),
    "a folder and its contents": Names(dev="envs/dev", patch="scale.yaml"),
    "all": Names("parts/base", "parts/dev", "config.yaml", "shop.env", "scale.yaml"),
}
OWN = ("generator", "patch", "overlay", "overlay below")


@pytest.mark.integration
@pytest.mark.parametrize(("move", "own"), [*product(MOVES, OWN)])
def test_kustomization_entry_follows_an_upstream_move(move: str, own: str) -> None:
    local = package(FETCHED, own)
    assert texts(local, merge(package(), package(MOVES[move]), local)) == package(MOVES[move], own)


@pytest.mark.integration
@pytest.mark.parametrize(("move", "own"), [*product(MOVES, OWN)])
def test_upstream_entry_follows_a_local_move(move: str, own: str) -> None:
    local = package(MOVES[move])
    result = merge(package(), package(FETCHED, own), local)
    assert texts(local, result) == package(MOVES[move], own)


def test_references_to_renamed_subpackages_are_updated() -> None:
    def with_kptfile(files: Files, folder: str) -> Files:
        return files | {f"{folder}/Kptfile": "kind: Kptfile\nmetadata:\n  name: base\n"}

    for own in OWN:
        local = with_kptfile(package(FETCHED, own), "base")
        upstream = with_kptfile(package(Names(base="common")), "common")
        result = merge(with_kptfile(package(), "base"), upstream, local)
        expected = with_kptfile(package(Names(base="common"), own), "common")
        assert texts(local, result) == expected


def test_an_overlay_of_the_root_follows_it_into_a_folder() -> None:
    def overlay(base: str) -> Files:
        return {"dev/kustomization.yaml": f"resources:\n- {base} # all of it\n"}

    listed = "resources:\n- web.yaml\n- db.yaml\n"
    original: Files = {"kustomization.yaml": listed}
    original |= {f"{name}.yaml": resource(name) for name in ("web", "db")}
    upstream: Files = {f"base/{path}": text for path, text in original.items()}
    local = original | overlay("..")
    assert texts(local, merge(original, upstream, local)) == upstream | overlay("../base")


def test_chart_values_and_chart_folder_references_follow_moves() -> None:
    def chart(home: str, values: str) -> Files:
        text = (
            f"helmGlobals:\n  chartHome: {home}\nhelmCharts:\n- name: web\n  valuesFile: {values}\n"
        )
        return {"own/kustomization.yaml": text}

    original: Files = {"charts/web/Chart.yaml": "name: web\n", "own/values.yaml": DATA}
    upstream: Files = {"helm/web/Chart.yaml": "name: web\n", "own/web/values.yaml": DATA}
    local = original | chart("../charts", "values.yaml")
    expected = upstream | chart("../helm", "web/values.yaml")
    assert texts(local, merge(original, upstream, local)) == expected


def test_report_explains_rewritten_references() -> None:
    result = merge(package(), package(Names(app="config.yaml")), package(FETCHED, "generator"))
    told = [d for d in result.decisions if d.rule is Rule.FILE_MOVED and d.file.endswith("n.yaml")]
    assert [(d.kind, d.local, d.result) for d in told] == [
        (Kind.APPLIED, "app.yaml=app.yaml", "app.yaml=config.yaml"),
        (Kind.APPLIED, "app.yaml", "app.yaml=config.yaml"),
        (Kind.APPLIED, "job.yaml=app.yaml", "job.yaml=config.yaml"),
    ]


def test_protected_kustomization_is_kept_and_the_change_is_withheld() -> None:
    local = package(FETCHED, "overlay")
    policy = Policy(protected=(Target("eu/kustomization.yaml"),))
    result = merge(package(), package(Names(dev="envs/dev")), local, policy)
    assert texts(local, result)["eu/kustomization.yaml"] == local["eu/kustomization.yaml"]
    assert [d.kind for d in result.decisions if d.file.startswith("eu/")] == [Kind.WITHHELD]


def test_kpt_compatible_merges_do_not_rewrite_references() -> None:
    local = package(FETCHED, "overlay")
    result = merge(package(), package(Names(dev="envs/dev")), local, Policy(kpt_compat=True))
    assert texts(local, result)["eu/kustomization.yaml"] == local["eu/kustomization.yaml"]


GENERATOR = "configMapGenerator:\n- name: own\n  files: [app.yaml]\n"


@pytest.mark.parametrize(
    ("there", "note"),
    [
        ({}, "references `app.yaml`, which no longer exists"),
        (
            {"common/app.yaml": DATA},
            "../common/app.yaml is outside the directory, which kustomize's load restrictor"
            " forbids",
        ),
        (
            {"own/a.yaml": resource("a"), "own/b.yaml": resource("b")},
            "references `app.yaml`, which no longer exists; "
            "its content is in own/a.yaml, own/b.yaml now",
        ),
    ],
)
def test_reference_that_becomes_dangling_is_reported(there: Files, note: str) -> None:
    data = f"{resource('a')}---\n{resource('b')}" if len(there) > 1 else DATA
    original: Files = {"own/app.yaml": data, "own/web.yaml": resource("web")}
    local = original | {"own/kustomization.yaml": GENERATOR}
    result = merge(original, {"own/web.yaml": resource("web")} | there, local)
    assert [d.note for d in result.decisions if d.file == "own/kustomization.yaml"] == [note]


def test_external_references_are_left_alone() -> None:
    own = "resources:\n- https://example.org/app//base?ref=v1\n- secret.yaml\n"
    local = package() | {"own/kustomization.yaml": own}
    result = merge(package(), package(Names(base="common")), local)
    assert texts(local, result)["own/kustomization.yaml"] == own
    assert not [d for d in result.decisions if d.file == "own/kustomization.yaml"]


def test_local_entries_survive_an_upstream_rename_in_the_same_list() -> None:
    def generator(*files: str) -> Files:
        lines = "".join(f"  - {file}\n" for file in files)
        return {"kustomization.yaml": f"configMapGenerator:\n- name: a\n  files:\n{lines}"}

    original = generator("app.yaml") | {"app.yaml": DATA}
    upstream = generator("config.yaml") | {"config.yaml": DATA}
    own = {"own.yaml": "a: 1\n"}
    local = original | own | generator("app.yaml # theirs", "own.yaml")
    expected = upstream | own | generator("config.yaml # theirs", "own.yaml")
    assert texts(local, merge(original, upstream, local)) == expected


def test_an_entry_that_already_dangled_is_not_reported() -> None:
    local = {"kustomization.yaml": "resources: [a.yaml]\n"}
    original = local | {"a.yaml": resource("a")}
    upstream = original | {"kustomization.yaml": "resources: [a.yaml]\nsortOptions: {}\n"}
    assert not merge(original, upstream, local).warnings
