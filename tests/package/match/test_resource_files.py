"""Renamed files count as the same file, and a patch's name proves no match."""

import pytest

from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.policy import OnConflict, Policy, Target
from pkgupdate.package.match import resources
from tests.package.support import collisions, merge, resource, texts


def web(name="web", image="shop:1", more=""):
    body = f"""\
spec:
  selector: {{matchLabels: {{tier: front}}}}
  template:
    metadata: {{labels: {{tier: front}}}}
    spec:
      containers:
      - name: main
        image: {image}
        args: [serve, --port=80]
{more}"""
    return resource(name, body, kind="Deployment", version="apps/v1")


def patch(body):
    return resource("web", f"spec:\n{body}", kind="Deployment", version="apps/v1")


def listing(*files, patches=()):
    text = "resources:\n" + "".join(f"- {name}\n" for name in files)
    if patches:
        text += "patches:\n" + "".join(f"- {name}\n" for name in patches)
    return {"kustomization.yaml": text}


def package(**files):
    """List each file; those whose name starts with `p` as patches."""
    named = {f"{name}.yaml": text for name, text in files.items()}
    patches = [name for name in named if name.startswith("p")]
    return listing(*(name for name in named if name not in patches), patches=patches) | named


def in_base(files):
    return listing("base") | {f"base/{path}": text for path, text in files.items()}


def joined(*documents):
    return "---\n".join(documents)


def merged(original, upstream, local, policy=None):
    result = merge(original, upstream, local, policy)
    return texts(local, result), result


EDIT = "      hostname: mine\n"
SCALE, PAUSE, HISTORY = (
    patch(f"  {field}\n") for field in ("replicas: 2", "paused: true", "revisionHistoryLimit: 1")
)
GROWTH = "  paused: true\n  minReadySeconds: 5\n  progressDeadlineSeconds: 60\n"
A, B, C = map(resource, "abc")
EXACT = Policy(matching="exact")


@pytest.mark.integration
@pytest.mark.parametrize(
    ("original", "upstream", "local", "expected"),
    [
        pytest.param(
            package(web=web(), p=PAUSE),
            package(web=web(), p=PAUSE, p1=SCALE),
            package(web=web(), p=PAUSE, p2=SCALE),
            package(web=web(), p=PAUSE, p2=SCALE, p1=SCALE),
            id="equal-patches-that-both-add-are-two",
        ),
        pytest.param(
            package(x=A),
            package(x=A, theirs=B),
            package(x=A, ours=B),
            package(x=A, ours=B),
            id="a-resource-that-both-add-is-one",
        ),
        pytest.param(
            package(all=joined(A, B, web())),
            package(all=joined(A, B), web=web(image="shop:2"), p=SCALE),
            package(all=joined(A, B, web(more=EDIT))),
            package(all=joined(A, B), web=web(image="shop:2", more=EDIT), p=SCALE),
            id="a-new-patch-does-not-hide-a-move",
        ),
        pytest.param(
            package(web=web(), p1=SCALE, p2=PAUSE),
            package(web=web(), p3=PAUSE, p4=SCALE),
            package(web=web(), p1=SCALE.replace("2", "9"), p2=PAUSE),
            package(web=web(), p3=PAUSE, p4=SCALE.replace("2", "9")),
            id="each-renamed-patch-keeps-its-edit",
        ),
        pytest.param(
            package(x=joined(A, B)),
            package(x=joined(A, C, B)),
            package(mine=joined(A, B)),
            package(mine=joined(A, C, B)),
            id="an-addition-takes-its-place-in-a-renamed-file",
        ),
        pytest.param(
            package(x=A, y=B),
            package(x=joined(A, C), y=B),
            package(all=joined(A, B)),
            package(all=joined(A, C, B)),
            id="an-addition-follows-joined-files",
        ),
        pytest.param(
            package(x=A, y=joined(B, web())),
            package(x=joined(A, B), y=web()),
            package(x2=A, y2=joined(B, web())),
            package(x2=joined(A, B), y2=web()),
            id="a-move-between-renamed-files",
        ),
        pytest.param(
            package(x=A),
            package(z=joined(A, B)),
            package(x=joined(A, B)),
            package(z=joined(A, B)),
            id="an-addition-of-both-follows-upstreams-rename",
        ),
        pytest.param(
            package(web=web()),
            in_base(package(app=web("app"))),
            package(web=web(more=EDIT)),
            in_base(package(app=web("app", more=EDIT))),
            id="listed-through-a-new-base",
        ),
        pytest.param(
            package(web=web(), p1=SCALE),
            package(web=web(), p1=SCALE.replace("2", "3")),
            package(web=web(), p2=SCALE + GROWTH),
            package(web=web(), p2=SCALE.replace("2", "3") + GROWTH),
            id="a-renamed-patch-may-grow",
        ),
        pytest.param(
            package(x=A, y=B, z=C),
            package(x=A, y=joined(B, C)),
            package(x=joined(A, B), z=C),
            package(x=joined(A, B, C)),
            id="a-move-into-a-file-that-local-joined",
        ),
        pytest.param(
            package(x=A, y=joined(B, C)),
            package(x=A, y=C, z=B),
            package(x=joined(A, B, C)),
            package(x=joined(A, C), z=B),
            id="a-split-of-a-file-that-local-joined",
        ),
    ],
)
def test_merges_without_a_collision(original, upstream, local, expected):
    files, result = merged(original, upstream, local)
    assert files == expected
    assert not collisions(result)


@pytest.mark.parametrize("folder", ["", "overlay/"])
def test_a_change_to_a_deleted_patch_does_not_enter_a_local_one(folder):
    original = package(web=web(), p1=PAUSE)
    own = {f"{folder}p2.yaml": HISTORY}
    local = {"web.yaml": web()} | listing("web.yaml", patches=own) | own
    files, result = merged(original, package(web=web(), p1=PAUSE + "  replicas: 3\n"), local)
    assert files == local
    assert [d.file for d in result.decisions if d.rule is Rule.EDIT_DELETE] == ["p1.yaml"]


@pytest.mark.parametrize(
    ("field", "theirs", "ours"),
    [
        ("env", "{name: DEBUG, value: 'true'}", "{name: PROXY, value: 'true'}"),
        ("args", "--debug=true", "--region=eu"),
    ],
)
def test_patches_of_different_list_items_are_different(field, theirs, ours):
    def with_items(items):
        return patch(
            f"  template: {{spec: {{containers: [{{name: main, {field}: [{items}]}}]}}}}\n"
        )

    original, local = (
        package(web=web(), p1=with_items(theirs)),
        package(web=web(), p2=with_items(ours)),
    )
    assert merged(original, original | {"p1.yaml": with_items(theirs) + GROWTH}, local)[0] == local


@pytest.mark.parametrize(
    ("neighbour_comment", "comment", "is_renamed"),
    [
        pytest.param(" # kpt-merge: /a", "", False, id="only the fetched file has one"),
        pytest.param(" # kpt-merge: /a", " # kpt-merge: /web", True, id="it names the original"),
        pytest.param(" # kpt-merge: /a", " # kpt-merge: /app", True, id="it has the new name"),
        pytest.param("", "", True, id="an adopted copy has none"),
    ],
)
def test_a_file_without_the_merge_comments_of_its_copy_is_the_teams_own(
    neighbour_comment, comment, is_renamed
):
    neighbour = A.replace("metadata:", f"metadata:{neighbour_comment}")
    own = web("app").replace("metadata:", f"metadata:{comment}", 1)
    sides = package(a=A, web=web()), package(a=A, web=web(image="shop:2"))
    files, _ = merged(*sides, package(a=neighbour, app=own))
    assert ("shop:2" in files["app.yaml"]) is is_renamed


@pytest.mark.parametrize("name", ["x", "mine"])
def test_nothing_enters_a_protected_file_and_nothing_is_lost(name):
    local = package(**{name: A}, y=B + "  B: mine\n")
    policy = Policy(protected=(Target(f"{name}.yaml"),))
    files, result = merged(package(x=A, y=B), package(x=joined(A, B, C)), local, policy)
    assert files == local
    withheld = [(d.file, d.resource) for d in result.decisions if d.rule is Rule.PROTECTED]
    assert (f"{name}.yaml", "ConfigMap/c") in withheld


def test_a_renamed_patch_does_not_continue_a_deleted_one():
    original = package(web=web(), p1=SCALE, p2=SCALE + "  paused: true\n")
    local = package(web=web(), p3=original["p2.yaml"])
    files, _ = merged(original, original | {"p1.yaml": SCALE + "  minReadySeconds: 5\n"}, local)
    assert files == local


def test_a_renamed_patch_whose_only_value_is_edited_is_a_guess():
    local = package(web=web(), p2=SCALE.replace("2", "9"))
    sides = package(web=web(), p1=SCALE), package(web=web(), p1=SCALE + "  paused: true\n"), local
    files, result = merged(*sides)
    assert files["p2.yaml"] == local["p2.yaml"] + "  paused: true\n"
    assert [w.check for w in result.warnings] == ["heuristic-match"]
    files, result = merged(*sides, EXACT)
    assert files == local and collisions(result)


@pytest.mark.parametrize(
    ("upstream", "is_followed"),
    [
        pytest.param({"app.yaml": web("app")}, True, id="the only arrival"),
        pytest.param({"app.yaml": web("app"), "a.yaml": A}, True, id="the only one of its kind"),
        pytest.param({"app.yaml": web("app"), "b.yaml": web("b")}, False, id="two arrive"),
        pytest.param({"app.yaml": web("app", "mail:1")}, False, id="unrelated image"),
        pytest.param({"other/app.yaml": web("app")}, False, id="a different folder"),
    ],
)
def test_a_similar_file_may_take_the_place_of_a_removed_one(upstream, is_followed):
    kept = {"c.yaml": C}
    local = kept | {"web.yaml": web(more=EDIT)}
    files, result = merged(kept | {"web.yaml": web()}, kept | upstream, local)
    followed = kept | upstream | {"app.yaml": web("app", more=EDIT)}
    assert files == (followed if is_followed else local | upstream)
    assert ("heuristic-match" in {w.check for w in result.warnings}) is is_followed


@pytest.mark.parametrize("is_listed", [True, False])
def test_a_similar_local_file_is_a_rename_only_if_it_is_listed_instead(is_listed):
    sides = [package(web=web()), package(web=web(more=EDIT)), package(app=web("app"))]
    if not is_listed:
        for side in sides:
            del side["kustomization.yaml"]
    files, result = merged(*sides)
    assert files["app.yaml"] == web("app", more=EDIT if is_listed else "")
    assert ("heuristic-match" in {w.check for w in result.warnings}) is is_listed


@pytest.mark.parametrize("renaming_side", ["upstream", "local"])
def test_the_listed_file_wins_over_an_unlisted_copy(renaming_side):
    variant = {"legacy.yaml": web()}
    renamed, edited = package(app=web(image="shop:2")) | variant, package(web=web(more=EDIT))
    sides = (renamed, edited) if renaming_side == "upstream" else (edited, renamed)
    files, _ = merged(package(web=web()), *sides)
    assert files == package(app=web(image="shop:2", more=EDIT)) | variant


def test_an_unrelated_listed_file_does_not_hide_the_rename_of_an_unlisted_one():
    upstream = package(a=A) | {"legacy.yaml": web()}
    files, _ = merged(package(web=web()), upstream, package(web=web(more=EDIT)))
    assert files == upstream | {"legacy.yaml": web(more=EDIT)}


def test_a_name_that_two_new_files_have_proves_no_match():
    stub = {"stub.yaml": SCALE}
    upstream = stub | {"all.yaml": joined(A, web(image="shop:2"))}
    files, _ = merged({"web.yaml": web()}, upstream, {"web.yaml": web(more=EDIT)})
    assert files == stub | {"all.yaml": joined(A, web(image="shop:2", more=EDIT))}


def test_an_addition_does_not_follow_a_rename_into_an_existing_local_file():
    files, _ = merged({"x.yaml": A}, {"z.yaml": A}, {"x.yaml": joined(A, B), "z.yaml": C})
    assert files["x.yaml"].removeprefix("---\n") == B
    assert B not in files["z.yaml"] and C in files["z.yaml"]


@pytest.mark.parametrize("renaming_side", ["upstream", "local"])
def test_an_addition_follows_a_guessed_rename_with_a_warning(renaming_side):
    renamed, extended = package(app=web("app")), package(web=joined(web(), A))
    sides = (renamed, extended) if renaming_side == "upstream" else (extended, renamed)
    files, result = merged(package(web=web()), *sides)
    assert files.keys() == renamed.keys()
    assert {*files["app.yaml"].split("---\n")} == {web("app"), A}
    assert "heuristic-match" in {w.check for w in result.warnings}
    files, result = merged(package(web=web()), *sides, EXACT)
    assert files["app.yaml"] == web("app")
    assert [d.rule for d in collisions(result)] == [Rule.AMBIGUOUS]


@pytest.mark.parametrize(("winner", "name"), [(OnConflict.LOCAL, "y"), (OnConflict.UPSTREAM, "z")])
def test_additions_go_with_the_winning_name_if_both_renamed(winner, name):
    sides = package(x=web()), package(z=joined(web(), A)), package(y=joined(B, web()))
    files, _ = merged(*sides, Policy(on_conflict=winner))
    assert files == package(**{name: joined(B, web(), A)})


@pytest.mark.parametrize(
    ("old", "new", "separator"),
    [("app-prod.env", "app-live.env", "="), ("app-prod.yaml", "app-live.yaml", ": ")],
)
def test_a_variant_is_a_rename_if_it_is_listed_instead(old, new, separator):
    def generated(name, first, last):
        values = [first, "two", "three", "four", "five", "six", "seven", last]
        text = "".join(f"KEY{n}{separator}{value}\n" for n, value in enumerate(values))
        generator = f"configMapGenerator:\n- name: app\n  files:\n  - app={name}\n"
        return {"kustomization.yaml": generator, name: text}

    sides = generated(old, "a", "z"), generated(new, "b", "z"), generated(old, "a", "mine")
    assert merged(*sides)[0] == generated(new, "b", "mine")


def test_nothing_is_added_to_a_renamed_file_that_is_json():
    as_json = '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}}\n'
    files, _ = merged({"x.yaml": A}, {"x.yaml": joined(A, B)}, {"x.json": as_json})
    assert files == {"x.json": as_json, "x.yaml": B}


def test_a_document_that_is_matched_twice_stops_the_merge(monkeypatch):
    match_additions = resources._match_additions

    def claim_a_matched_document(arriving, upstream, local):
        added = match_additions(arriving, upstream, local)
        added.pairs[arriving[0]] = next(iter(local.taken))
        return added

    monkeypatch.setattr(resources, "_match_additions", claim_a_matched_document)
    with pytest.raises(AssertionError, match=r"local document 1 of x\.yaml is matched twice"):
        merge({"x.yaml": A}, {"x.yaml": joined(A, B)}, {"x.yaml": A + "  B: b\n"})
