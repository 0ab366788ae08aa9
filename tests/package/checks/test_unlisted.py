"""Warnings about local files that no kustomization lists."""

import pytest

from pkgupdate.merge.policy import Policy
from tests.package.support import Files, merge, resource


def kustomization(*files: str) -> str:
    return "kind: Kustomization\nresources:\n" + "".join(f"  - {file}\n" for file in files)


FILES: Files = {
    "kustomization.yaml": kustomization("base", "app.yaml"),
    "app.yaml": resource("app"),
    "base/kustomization.yaml": kustomization("one.yaml", "two.yaml"),
    "base/one.yaml": resource("one", "a: 1\n"),
    "base/two.yaml": resource("two", "a: 1\n"),
}
LATER: Files = {"kustomization.yaml": kustomization("app.yaml"), "app.yaml": resource("app")}
EDITED: Files = {"base/one.yaml": resource("one", "a: 2\n")}
OWN: Files = {
    "base/kustomization.yaml": kustomization("one.yaml", "two.yaml", "own.yaml"),
    "base/own.yaml": resource("own"),
}


@pytest.mark.parametrize(
    ("changes", "reported"),
    [({}, []), (EDITED, ["base/one.yaml"]), (OWN, ["base/kustomization.yaml"])],
)
def test_local_files_in_a_folder_that_upstream_deleted_are_reported(
    changes: Files, reported: list[str]
) -> None:
    result = merge(FILES, LATER, FILES | changes)
    assert [d.file for d in result.decisions if "lists this file" in d.note] == reported


def test_no_warning_if_upstream_has_the_same_problem() -> None:
    """A file that it names nowhere, or that is somewhere else."""
    unnamed = FILES | {"base/kustomization.yaml": kustomization("two.yaml")}
    moved = {path.replace("base/", "parts/"): text for path, text in FILES.items()}
    moved["kustomization.yaml"] = kustomization("parts", "app.yaml")
    for upstream in (unnamed, moved):
        assert not any(d.note for d in merge(FILES, upstream, FILES | EDITED).decisions)


def test_kpt_compat_adds_no_decision() -> None:
    result = merge(FILES, LATER, FILES | EDITED, Policy(kpt_compat=True))
    assert not any(d.note for d in result.decisions)


def listed(files):
    entries = "".join(f"- {path}\n" for path in files)
    return files | {"kustomization.yaml": f"resources:\n{entries}"}


def manifests(*names):
    return "---\n".join(resource(name, f"data:\n  {name}: a\n") for name in names)


def unlisted(*sides):
    return [warning.file for warning in merge(*sides).warnings if warning.check == "unlisted-file"]


SPLIT = listed({f"{name}.yaml": manifests(name) for name in ("web", "api", "db")})
JOINED = {"all.yaml": manifests("web", "api", "db")}


def test_an_addition_to_a_file_that_was_split_is_reported():
    upstream = listed({"all.yaml": manifests("web", "api", "db", "worker")})
    assert unlisted(listed(JOINED), upstream, SPLIT) == ["all.yaml"]


def test_a_new_file_is_listed_beside_the_split_ones():
    upstream = listed(JOINED | {"worker.yaml": manifests("worker")})
    assert unlisted(listed(JOINED), upstream, SPLIT) == []


@pytest.mark.parametrize("upstream_path", ["web.yaml", "theirs.yaml"])
@pytest.mark.parametrize("local_path", ["web.yaml", "ours.yaml"])
def test_upstreams_first_kustomization_misses_a_local_file(upstream_path, local_path):
    web = manifests("web")
    local = {local_path: web, "own.yaml": manifests("own")}
    assert "own.yaml" in unlisted({"web.yaml": web}, listed({upstream_path: web}), local)


@pytest.mark.parametrize("is_unlisted", [True, False])
def test_a_resource_that_was_taken_out_of_the_build_is_reported_if_it_returns(is_unlisted):
    web = {"web.yaml": manifests("web")}
    original = listed(web | {"db.yaml": manifests("db")})
    upstream = listed(web | {"database.yaml": manifests("db", "backup")})
    local = original | listed(web) if is_unlisted else original
    warnings = [(w.check, w.file) for w in merge(original, upstream, local).warnings]
    assert warnings == ([("deleted-returns", "database.yaml")] if is_unlisted else [])


def test_an_unlisted_resource_is_reported_if_it_moves_into_a_file_that_was_always_listed():
    """Both sides remove the same entry, so the update leaves the kustomization as it is."""
    web = {"web.yaml": manifests("web")}
    original = listed(web | {"db.yaml": manifests("db")})
    upstream = listed({"web.yaml": manifests("web", "db")})
    warnings = merge(original, upstream, original | listed(web)).warnings
    assert [(w.check, w.file) for w in warnings] == [("deleted-returns", "web.yaml")]


def test_upstreams_first_kustomization_misses_a_kept_file_and_a_subfolder_but_no_overlay():
    web = {"web.yaml": manifests("web")}
    overlay = {f"prod/{path}": text for path, text in listed({"a.yaml": manifests("a")}).items()}
    own = {"db.yaml": manifests("db") + "  edited: a\n", "common/own.yaml": manifests("own")}
    original = web | {"db.yaml": manifests("db")}
    assert unlisted(original, listed(web), web | own | overlay) == ["common/own.yaml", "db.yaml"]


@pytest.mark.parametrize(
    ("edit", "lists_old_file", "lists_variant", "expected"),
    [
        pytest.param("  edited: a\n", True, False, ["legacy.yaml"], id="the edit leaves the build"),
        pytest.param("", True, False, [], id="no edit"),
        pytest.param("  edited: a\n", True, True, [], id="the variant is listed"),
        pytest.param("  edited: a\n", False, False, [], id="the edit was never built"),
    ],
)
def test_an_edit_is_reported_if_it_follows_its_resource_into_an_unlisted_variant(
    edit, lists_old_file, lists_variant, expected
):
    web, front, db = (manifests(name) for name in ("web", "front", "db"))
    old_file, variant = {"web.yaml": web}, {"legacy.yaml": web}
    original = old_file | listed({"db.yaml": db} | (old_file if lists_old_file else {}))
    new_files = {"db.yaml": db, "front.yaml": front}
    upstream = variant | listed(new_files | (variant if lists_variant else {}))
    assert unlisted(original, upstream, original | {"web.yaml": web + edit}) == expected
