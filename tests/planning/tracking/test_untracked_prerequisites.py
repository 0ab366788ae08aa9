"""A copied but untracked file asks for a review only if the updated program relies on it."""

import pytest

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.tracking.untracked_copies import notes_on_changed_files, untracked_manifests
from pkgupdate.verdict.reasons import ReasonName

ADOPT = "pkgupdate adopt {} REPO.git/PATH".format


def role(name, *verbs):
    listed = "".join(f"  - {verb}\n" for verb in verbs)
    return f"apiVersion: v1\nkind: Role\nmetadata:\n  name: {name}\nrules:\n- verbs:\n{listed}---\n"


def pod(tag):
    return f"apiVersion: v1\nkind: Pod\nmetadata:\n  name: tools\nspec:\n  image: tools:{tag}\n"


OTHER = role("other", "get", "list")
OLD = role("operator", "get") + OTHER + pod(1)
WIDER = role("operator", "get", "list") + OTHER + pod(1)


@pytest.mark.parametrize(
    ("local", "new", "reasons"),
    [
        (OLD, WIDER, [ReasonName.NOT_APPLIED]),
        (OLD, role("new", "get") + OLD, [ReasonName.NOT_APPLIED]),
        (OLD, OLD.replace("tools:1", "tools:2"), [None]),
        (OLD, OLD.replace("rules:", "# why\nrules:"), []),
        (OLD, OLD.replace("- get", "- get # why"), []),
        (WIDER, WIDER, []),
        (role("unrelated", "get"), WIDER, []),
    ],
)
def test_only_missing_prerequisites_ask_for_a_review(local, new, reasons):
    trees = [MemoryTree({"common.yaml": text.encode()}) for text in (local, OLD, new)]
    notes = notes_on_changed_files(*trees, ["common.yaml"], set(), ADOPT)
    assert [note.name.reason for note in notes] == reasons


def notes_on(local, old, new, own=()):
    trees = [MemoryTree({n: t.encode() for n, t in side.items()}) for side in (local, old, new)]
    return list(notes_on_changed_files(*trees, list(local), set(own), ADOPT))


def test_a_copy_is_recognized_by_its_resources_whatever_its_name():
    old = {"config/operator.yaml": role("operator", "get"), "config/tools.yaml": pod(1)}
    new = {"deploy/operator.yaml": role("operator", "get", "list"), "config/tools.yaml": pod(2)}
    local = {
        "rbac/all.yaml": OTHER + role("operator", "get"),
        "debug.yaml": pod(1),
        "x.yaml": OTHER,
    }
    (note,) = notes_on(local, old, new)
    assert "changes `./rbac/all.yaml` (RBAC), `./debug.yaml`, which you copied" in note
    assert note.name.reason is ReasonName.NOT_APPLIED


def test_a_variant_of_the_tracked_file_is_named_but_asks_for_no_review():
    own = [("Role", "operator"), ("Role", "other")]
    new = role("new", "get") + WIDER
    (note,) = notes_on({"ipv6.yaml": OLD}, {"all.yaml": OLD}, {"all.yaml": new}, own)
    assert "`./ipv6.yaml`, which" in note
    assert note.name.reason is None


def test_a_new_version_label_is_no_prerequisite():
    old, new = (
        {"a.yaml": OTHER.replace("rules:", f"  labels:\n    version: {version}\nrules:")}
        for version in ("1.0.0", "1.0.1")
    )
    assert not notes_on(old, old, new)


def test_a_patch_is_no_copy():
    whole = role("operator", *"abcdefgh")
    wider = role("operator", *"abcdefghi")
    assert not notes_on({"patch.yaml": role("operator")}, {"a.yaml": whole}, {"a.yaml": wider})


def test_a_local_patch_is_no_untracked_copy():
    listing = b"kind: Kustomization\npatches:\n- path: patch.yaml\n"
    names = ["tracked.yaml", "copy.yaml", "patch.yaml", "prod/patch.yaml", "rbac/role.yaml"]
    files = dict.fromkeys(names, OLD.encode())
    files |= dict.fromkeys(["kustomization.yaml", "prod/kustomization.yaml"], listing)
    assert untracked_manifests(MemoryTree(files), ["tracked.yaml"]) == [
        "copy.yaml",
        "rbac/role.yaml",
    ]


@pytest.mark.parametrize("folder", ["deploy", "moved"])
def test_a_resource_that_upstream_adds_to_a_copied_file_is_missed(folder):
    old = role("operator", "get")
    new = {f"{folder}/common.yaml": old + OTHER}
    (note,) = notes_on({"common.yaml": old}, {"deploy/common.yaml": old}, new)
    assert "`./common.yaml` (RBAC)" in note
