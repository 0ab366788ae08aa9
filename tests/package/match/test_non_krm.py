"""YAML files without resources (values, workflows) that one side renamed."""

import pytest

from pkgupdate import merge_package
from pkgupdate.merge.policy import Policy

OLD = "port: 80\nlog: info\nsize: 3\nhost: shop\n"
ROOT = {"Kptfile": b"kind: Kptfile\n"}


def merged(
    original: dict[str, str], upstream: dict[str, str], local: dict[str, str], **policy: object
) -> tuple[dict[str, str], set[str]]:
    """The files after the merge, and the rules of its decisions."""
    sides = [
        ROOT | {name: text.encode() for name, text in side.items()}
        for side in (original, upstream, local)
    ]
    merge = merge_package(*sides, policy=Policy(**policy))
    files = dict(local)
    for change in merge.changes:
        files.pop(change.path, None)
        if change.after is not None:
            files[change.path] = change.after.content.decode()
    return files, {str(decision.rule) for decision in merge.decisions}


@pytest.mark.parametrize(
    ("theirs", "ours"),
    [
        (OLD, OLD.replace("info", "debug")),
        (OLD.replace("80", "8080"), OLD.replace("info", "debug")),
    ],
)
def test_edits_follow_an_upstream_rename(theirs: str, ours: str) -> None:
    files, rules = merged({"values.yaml": OLD}, {"conf/shop.yaml": theirs}, {"values.yaml": ours})
    assert files == {"conf/shop.yaml": theirs.replace("info", "debug")}
    assert "file-moved" in rules


@pytest.mark.integration
@pytest.mark.parametrize("now", [None, "instance/app/web.yaml", "old/web.yaml"])
@pytest.mark.parametrize("new", ["defaults.yaml", "instance/app/helm/values.yaml"])
def test_a_file_is_followed_without_its_neighbours(new: str, now: str | None) -> None:
    service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\n"
    ours = OLD.replace("info", "debug")
    beside, there = {"instance/web.yaml": service}, {now: service} if now else {}
    files, rules = merged(
        {"instance/web-values.yaml": OLD, **beside},
        {new: OLD, **there},
        {"instance/web-values.yaml": ours, **beside},
    )
    assert files == {new: ours, **there}
    assert "delete-edit" not in rules


def test_neighbours_distinguish_identical_files() -> None:
    service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\n"
    base, ours = {"base/values.yaml": OLD}, OLD.replace("info", "debug")
    there = {"prod/web.yaml": service, "stage/values.yaml": OLD}
    files, rules = merged(
        {"web/values.yaml": OLD, "web/web.yaml": service} | base,
        there | base,
        {"web/values.yaml": ours, "web/web.yaml": service} | base,
    )
    assert files == {"web/values.yaml": ours} | there | base
    assert "delete-edit" in rules


@pytest.mark.parametrize("end", ["yaml", "md"])
def test_a_replaced_variant_is_not_matched(end: str) -> None:
    """An edit for production must not end in the file of another environment."""

    def file(name: str) -> dict[str, str]:
        return {f"{name}.{end}": OLD.replace("shop", f"{name}.shop")}

    prod = f"prod.{end}"
    ours = file("prod")[prod].replace("info", "debug")
    files, rules = merged(
        file("dev") | file("prod"), file("dev") | file("stage"), file("dev") | {prod: ours}
    )
    assert files == file("dev") | file("stage") | {prod: ours}
    assert rules == {"delete-edit", "upstream-only"}


VARIANTS = {
    "different environment": ("values-prod.yaml", "values-stage.yaml", False),
    "one string replaces a different one": ("notes_prod.md", "notes_stage.md", False),
    "in a folder of its own": ("prod/values.yaml", "stage/values.yaml", False),
    "a longer word": ("values-prod.yaml", "values-production.yaml", True),
    "a longer word for the folder": ("dev/values.yaml", "development/values.yaml", True),
    "a typing error": ("values-notifcations.yaml", "values-notifications.yaml", True),
    "two letters in the wrong order": ("moniotring/values.yaml", "monitoring/values.yaml", True),
    "different number": ("values-cluster1.yaml", "values-cluster12.yaml", True),
    "a number within": ("values-cluster12.yaml", "values-cluster2.yaml", False),
    "short words": ("values-east.yaml", "values-est.yaml", False),
    "different version": ("values-v1.yaml", "values-v2.yaml", True),
    "different name": ("values.yaml", "defaults.yaml", True),
    "a longer name": ("values.yaml", "values-prod.yaml", True),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", VARIANTS)
@pytest.mark.parametrize("size", ["3", "9"])
def test_variants_match_only_by_equal_text(name: str, size: str) -> None:
    """No third file shows which content is boilerplate."""
    old, new, is_one = VARIANTS[name]
    ours, theirs = OLD.replace("info", "debug"), OLD.replace("3", size)
    files, rules = merged({old: OLD}, {new: theirs}, {old: ours})
    if is_one or theirs == OLD:
        assert files == {new: theirs.replace("info", "debug")}
    else:
        assert files == {old: ours, new: theirs}
        assert "delete-edit" in rules


WEB = "kind: Service\napiVersion: v1\nmetadata: {name: web}\n"
TEMPLATE = "{{ if .Values.web }}\n" + OLD + "{{ end }}\n"
CHART = {
    "Chart.yaml": "name: eg\nversion: 1\n",
    "templates/web.yaml": TEMPLATE,
    "NOTES.txt": "Hi\n",
}
BUILT = {"kustomization.yaml": "resources: [../base]\n"}
FOLDERS: dict[str, tuple[dict[str, str], dict[str, str], dict[str, str], bool]] = {
    "a chart": (CHART, CHART | {"Chart.yaml": "name: gateway\nversion: 1\n"}, {}, True),
    "mostly different": (CHART, CHART | {"Chart.yaml": "a: 1\n", "NOTES.txt": "Ho\n"}, {}, False),
    "a third one has the same": (CHART, CHART, CHART, False),
    "a kustomization": (BUILT, BUILT, {}, False),
    "resources": ({"web.yaml": WEB}, {"web.yaml": WEB}, {}, True),
}


@pytest.mark.integration
@pytest.mark.parametrize("kind", ["yaml", "md"])
@pytest.mark.parametrize(
    ("old", "new", "end"),
    [
        (["Tasks_linux", "Tasks_mac"], ["linux/tasks", "mac/tasks"], None),
        (["Tasks_linux", "Tasks_mac"], ["linux/Tasks", "mac/Tasks"], 0),
        (["main/ansible/dns", "store/ansible/dns"], ["ansible/store/dns", "ansible/main/dns"], 1),
        (["flux/app/config"], ["flux-operator/app/config", "flux-operator/instance/config"], 0),
        (["cluster/all"], ["one-node/all", "many-nodes/all"], None),
        (["cluster/all"], ["big-cluster/all", "small-cluster/all"], None),
        (["blue/all", "green/all"], ["all"], None),
        (["prod/all", "stage/all"], ["dev/all"], None),
    ],
)
def test_path_words_distinguish_identical_files(
    old: list[str], new: list[str], end: int | None, kind: str
) -> None:
    before, after = ({f"{name}.{kind}": OLD for name in names} for names in (old, new))
    ours = OLD.replace("info", "debug")
    files, _ = merged(before, after, before | {f"{old[0]}.{kind}": ours})
    place = old[0] if end is None else new[end]
    assert files == after | {f"{place}.{kind}": ours}


@pytest.mark.parametrize(
    ("old", "new", "is_one"),
    [
        ("ci-pipeline.yaml", "ci-pipeline.yml", True),
        ("size-label.yaml", "label-size.yaml", True),
        ("size-label.yaml", "size-check.yaml", False),
    ],
)
def test_name_words_distinguish_similar_files(old: str, new: str, *, is_one: bool) -> None:
    beside = {"other.yaml": OLD.replace("shop", "web")}
    ours, theirs = OLD.replace("info", "debug"), OLD.replace("shop", "store")
    files, _ = merged({old: OLD} | beside, {new: theirs} | beside, {old: ours} | beside)
    both = {new: theirs.replace("info", "debug")}
    assert files == beside | (both if is_one else {new: theirs, old: ours})


@pytest.mark.integration
@pytest.mark.parametrize("name", FOLDERS)
@pytest.mark.parametrize("file", ["values.yaml", "README.md", "templates/all.yaml"])
def test_edits_follow_a_renamed_directory(name: str, file: str) -> None:
    """Unique neighbours that moved too show that it is not a variant."""
    before, after, beside, is_one = FOLDERS[name]
    old = TEMPLATE if "/" in file else OLD
    ours, theirs = old.replace("info", "debug"), old.replace("3", "9")

    def folder(place: str, files: dict[str, str]) -> dict[str, str]:
        return {f"charts/{place}/{path}": text for path, text in files.items()}

    third = folder("other", beside)
    upstream = third | folder("gateway", after | {file: theirs})
    files, rules = merged(
        third | folder("eg", before | {file: old}),
        upstream,
        third | folder("eg", before | {file: ours}),
    )
    if is_one:
        both = theirs.replace("info", "debug")
        assert files == upstream | {f"charts/gateway/{file}": both}
    else:
        assert files == upstream | {f"charts/eg/{file}": ours}
        assert "delete-edit" in rules


@pytest.mark.parametrize("end", ["yaml", "md"])
@pytest.mark.parametrize("key", ["web", "shop"])
def test_a_possible_variant_is_reported(end: str, key: str) -> None:
    old, new = f"values-prod.{end}", f"values-stage.{end}"
    before, after = ("\n  ".join([f"{k}:", *OLD.splitlines()]) for k in ("web", key))
    edited, variant = {old: before.replace("info", "debug")}, {new: after.replace("3", "9")}
    for sides in (({old: before}, variant, edited), ({old: before}, edited, variant)):
        merge = merge_package(*({p: text.encode() for p, text in side.items()} for side in sides))
        notes = {decision.note for decision in merge.decisions} - {""}
        assert [note.partition(" may have ")[0] for note in notes] == [new]


JOB = """\
on: push
jobs:
  build:
    # Node 20 or newer
    runs-on: linux
    steps:
    - uses: actions/checkout
    - run: npm ci
    - run: npm test
"""
SETTINGS = """\
shop:
  enabled: true

  # Where it listens
  port: eth0

  # Who may see it
  login:
    enabled: true
"""


@pytest.mark.integration
@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param(JOB, JOB.replace("build", "verify"), id="a job"),
        pytest.param(SETTINGS, SETTINGS.replace("shop:", "web:"), id="the outermost key"),
        pytest.param(SETTINGS, SETTINGS.replace("port", "interface"), id="a key of few"),
    ],
)
def test_keys_may_have_other_names_in_a_renamed_file(old: str, new: str) -> None:
    edited = f"{old}own: 1\n"
    for upstream, local in (
        ({"b.yaml": new}, {"a.yaml": edited}),
        ({"a.yaml": edited}, {"b.yaml": new}),
    ):
        assert merged({"a.yaml": old}, upstream, local)[0] == {"b.yaml": f"{new}own: 1\n"}


NOTES = "".join(f"  # {number}. what this is for\n" for number in range(20))


@pytest.mark.parametrize(
    ("old", "other"),
    [
        (f"shop:\n{NOTES}  host: a.io\n  size: 3\n", f"queue:\n{NOTES}  topic: b\n  keep: 9\n"),
        (JOB, JOB.replace("build", "lint").replace("test", "run lint")),
    ],
    ids=["comments", "a job"],
)
def test_unrelated_file_is_not_mistaken_for_a_rename(old: str, other: str) -> None:
    edited = f"{old}own: 1\n"
    files, _ = merged({"a.yaml": old}, {"b.yaml": other}, {"a.yaml": edited})
    assert files == {"a.yaml": edited, "b.yaml": other}


def test_a_locally_renamed_file_gets_updates() -> None:
    files, _ = merged(
        {"values.yaml": OLD},
        {"values.yaml": OLD.replace("80", "8080")},
        {"ours/shop.yaml": OLD.replace("info", "debug"), "other.yaml": "x: 1\n"},
    )
    assert files == {
        "ours/shop.yaml": OLD.replace("80", "8080").replace("info", "debug"),
        "other.yaml": "x: 1\n",
    }


SERVICE = "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n"
UNREADABLE = {
    "a template": "{{ range .Values.shops }}\n" + OLD + "{{ end }}\n",
    "a template of a resource": "{{ if .Values.web }}\n" + SERVICE + OLD + "{{ end }}\n",
    "a repeated key": OLD + "name: a\nname: b\n",
    "a repeated key in a resource": SERVICE + OLD + "name: a\nname: b\n",
    "several documents": SERVICE + OLD + "---\n{{ if .Values.web }}\n" + OLD + "{{ end }}\n",
}


@pytest.mark.integration
@pytest.mark.parametrize("name", UNREADABLE)
def test_yaml_that_can_only_be_merged_by_lines_is_followed(name: str) -> None:
    old = UNREADABLE[name]
    theirs, ours = old.replace("80", "8080"), old.replace("shop\n", "web\n")
    both = theirs.replace("shop\n", "web\n")
    files, rules = merged({"web.yaml": old}, {"app.yaml": theirs}, {"web.yaml": ours})
    assert files == {"app.yaml": both}
    assert {"file-moved", "text"} <= rules
    assert merged({"web.yaml": old}, {"web.yaml": theirs}, {"app.yaml": ours})[0] == {
        "app.yaml": both
    }
    assert merged({"web.yaml": old}, {"there.yaml": theirs}, {"here.yaml": ours})[0] == {
        "here.yaml": both
    }


def test_a_second_merge_changes_nothing() -> None:
    upstream = {"conf/shop.yaml": OLD.replace("80", "8080")}
    edited = {"values.yaml": OLD.replace("info", "debug")}
    files, _ = merged({"values.yaml": OLD}, upstream, edited)
    assert merged(upstream, upstream, files) == (files, set())
    assert merged({"values.yaml": OLD}, {"values.yaml": OLD}, edited) == (edited, set())


def test_ambiguous_file_rename_is_not_guessed() -> None:
    edited = OLD.replace("info", "debug")
    files, _ = merged({"values.yaml": OLD}, {"a.yaml": OLD, "b.yaml": OLD}, {"values.yaml": edited})
    assert files == {"values.yaml": edited, "a.yaml": OLD, "b.yaml": OLD}
    files, _ = merged({"values.yaml": OLD}, {"new.yaml": "x: 1\n"}, {"values.yaml": edited})
    assert files == {"values.yaml": edited, "new.yaml": "x: 1\n"}


def test_kpt_compat_does_not_detect_file_renames() -> None:
    edited = OLD.replace("info", "debug")
    for end in ("yaml", "md"):
        files, _ = merged(
            {f"a.{end}": OLD}, {f"b.{end}": OLD}, {f"a.{end}": edited}, kpt_compat=True
        )
        assert files == {f"b.{end}": OLD, f"a.{end}": edited}


@pytest.mark.parametrize("end", ["yaml", "md"])
@pytest.mark.parametrize("ours", [OLD, OLD.replace("info", "debug")])
@pytest.mark.parametrize("names", [("there", "here"), ("there/shop", "here/shop")])
def test_the_local_name_wins_if_both_renamed(end: str, ours: str, names: tuple[str, str]) -> None:
    there, here = (f"{name}.{end}" for name in names)
    theirs = OLD.replace("80", "8080")
    files, rules = merged({f"shop.{end}": OLD}, {there: theirs}, {here: ours})
    assert files == {here: ours.replace("80", "8080")}
    assert "file-moved" in rules


@pytest.mark.parametrize(
    "theirs", [{}, {"there.yaml": OLD.replace("shop", "web").replace("80", "1")}]
)
def test_a_local_rename_collides_with_a_deletion(theirs: dict[str, str]) -> None:
    """The path is the file's identity, so a rename is an edit."""
    files, rules = merged({"shop.yaml": OLD}, theirs, {"here.yaml": OLD})
    assert files == {"here.yaml": OLD, **theirs}
    assert "delete-edit" in rules


def ambiguity_notes(
    original: dict[str, str], upstream: dict[str, str], local: dict[str, str]
) -> set[tuple[str, str]]:
    """Return the notes about ambiguous files."""
    sides = [
        ROOT | {name: text.encode() for name, text in side.items()}
        for side in (original, upstream, local)
    ]
    found = merge_package(*sides).decisions
    return {(decision.file, decision.note) for decision in found if decision.rule == "ambiguous"}


@pytest.mark.parametrize(
    ("old", "new", "copy"),
    [
        ("cluster/{}.yaml", "dev/{}.yaml", "prod/{}.yaml"),
        ("{}.yaml", "{}-dev.yaml", "{}-prod.yaml"),
    ],
)
def test_a_stale_copy_is_reported(old: str, new: str, copy: str) -> None:
    original = {old.format(name): f"{OLD}name: {name}\n" for name in ("web", "db")}
    web = old.format("web")
    upstream = original | {web: original[web].replace("info", "warn")}
    moved = {new.format(name): original[old.format(name)] for name in ("web", "db")}
    edited = {copy.format("web"): original[web].replace("80", "443")}
    note = f"upstream's changes were not applied to a possible copy: {copy.format('web')}"
    assert ambiguity_notes(original, upstream, moved | edited) == {(new.format("web"), note)}
    assert not ambiguity_notes(original, upstream, moved)
    assert not ambiguity_notes(original, original, moved | edited)
    assert not ambiguity_notes(original, upstream, moved | {copy.format("web"): "a: 1\nb: 2\n"})


def test_a_deleted_file_that_returns_is_reported() -> None:
    original, changed = {"publish-images.yaml": OLD}, OLD.replace("info", "warn")
    note = "release-images.yaml may be upstream's new name for this locally deleted file"
    assert ambiguity_notes(original, {"release-images.yaml": changed}, {}) == {
        ("publish-images.yaml", note)
    }
    assert not ambiguity_notes(original, {"release-images.yaml": "a: 1\nb: 2\n"}, {})
    assert not ambiguity_notes(original, {}, {})
