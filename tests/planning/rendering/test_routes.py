"""`choose` and `update --render` continue an update as it was made."""

import json
import shlex
import shutil

import pytest

from pkgupdate.journal.journal import last_update_options
from tests.support.command_fixtures import isolated_home, run
from tests.support.example import git
from tests.support.extras import needs_starlark
from tests.support.rendered_copies import Release, commit, differing_files, documents
from tests.support.report_audit import read_folder

__all__ = ["isolated_home", "run"]


NOTES = "{image: 'set-annotations:v0.1.4', configMap: {desk: front}}"
SCRIPT = "{image: 'starlark:v0.5.0', configPath: script.yaml}"
SETTERS = "{image: 'apply-setters:v0.2.0', configPath: setters.yaml}"
LOCAL = "  annotations: {config.kubernetes.io/local-config: 'true'}\n"
COPY = "{image: 'apply-replacements:v0.1.1', configPath: copy.yaml}"
REPLACEMENT = {
    "copy.yaml": f"""\
apiVersion: fn.kpt.dev/v1alpha1
kind: ApplyReplacements
metadata:
  name: copy
{LOCAL}replacements:
- source: {{kind: ConfigMap, name: kptfile.kpt.dev, fieldPath: data.name}}
  targets:
  - select: {{namespace: example}}
    fieldPaths: [data.site]
    options: {{create: true}}
""".encode()
}
"""Unlike the annotation, a plain update does not write this to new resources."""


def namespace(name):
    return f"{{image: 'set-namespace:v0.4.1', configMap: {{namespace: {name}}}}}"


def config_map(name, data, metadata="  namespace: example\n"):
    text = (
        f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n{metadata}data:\n  {data}\n"
    )
    return {f"{name}.yaml": text.encode()}


def package(*steps, web="size: small"):
    text = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
    if steps:
        text += "pipeline:\n  mutators:\n" + "".join(f"  - {step}\n" for step in steps)
    return {"Kptfile": text.encode()} | config_map("web", web)


def suffix_script(suffix):
    source = (
        'for r in ctx.resource_list["items"]:\n'
        f'    if "host" in r.get("data", {{}}): r["data"]["host"] += "{suffix}"'
    )
    head = "apiVersion: fn.kpt.dev/v1alpha1\nkind: StarlarkRun\nmetadata:\n  name: script\n"
    return {"script.yaml": f"{head}{LOCAL}source: |\n  {source}\n".encode()}


def edit(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def resource(folder, name="web"):
    return documents((folder / f"{name}.yaml").read_bytes())[0]


def forget_journal(folder):
    shutil.rmtree(folder.parent / ".git/pkgupdate")


def warnings_of(report, check):
    return [warning for warning in report["warnings"] if warning["check"] == check]


@pytest.fixture
def report_of(run):
    def call(*words):
        done = run(*words, "--format=json")
        assert done.code == 0, done.err
        return json.loads(done.out)

    return call


@pytest.fixture
def colliding_namespace(tmp_path, run):
    """The team has rendered with `prod`, and upstream goes from `demo` to `sample`."""
    old, new = package(namespace("demo")), package(namespace("sample"), web="size: large")
    release = Release(tmp_path, run, old, new)
    edit(release.deployed / "Kptfile", "namespace: demo", "namespace: prod")
    assert run("render", release.deployed).code == 0
    return release


@pytest.fixture
def removed_step(tmp_path, run):
    """A plain update of a rendered copy, whose new version lacks the step that annotates."""
    release = Release(tmp_path, run, package(NOTES), package(web="size: large"))
    return release.update(release.deployed)


def test_choose_renders_again_and_keeps_a_later_edit(colliding_namespace, report_of):
    folder = colliding_namespace.update(colliding_namespace.deployed, "--render").folder
    edit(folder / "web.yaml", "size: large", "size: huge")
    report = report_of("choose", folder, "--on-conflict", "local")
    web = resource(folder)
    assert (web["metadata"]["namespace"], web["data"]["size"]) == ("prod", "huge")
    assert report["warnings"] == []


def test_choose_renders_after_a_stored_plan_that_did(colliding_namespace, report_of, tmp_path):
    folder, plan = colliding_namespace.deployed, tmp_path / "plan.json"
    commit(folder.parent)
    report_of("plan", f"{folder}@v1.0.1", "--render", "--no-build", "--output", plan)
    report_of("apply", plan)
    report_of("choose", folder, "--on-conflict", "local")
    assert resource(folder)["metadata"]["namespace"] == "prod"


def test_choose_in_a_clone_advises_a_command_that_renders(colliding_namespace, report_of, run):
    folder = colliding_namespace.update(colliding_namespace.deployed, "--render").folder
    commit(folder.parent)
    forget_journal(folder)
    (warning,) = report_of("choose", folder, "--on-conflict", "local")["warnings"]
    for line in warning["hint"].split("`")[1].split(" && "):
        assert run(*shlex.split(line)[1:]).code == 0
    assert resource(folder)["metadata"]["namespace"] == "prod"


def test_the_journal_has_the_filters_of_an_update_but_no_permission(colliding_namespace):
    options = "--render", "--allow-exec", "--scope", "Kptfile", "--protect", "web.yaml"
    folder = colliding_namespace.update(colliding_namespace.deployed, *options).folder
    recorded = dict(last_update_options(folder))
    assert recorded.items() >= {("render", "true"), ("scope", "Kptfile"), ("protect", "web.yaml")}
    assert "allow_exec" not in recorded


def test_choose_stays_in_the_scope_of_the_update(tmp_path, run, report_of):
    old = package() | config_map("db", "size: small")
    new = package(web="size: large") | config_map("db", "size: large")
    release = Release(tmp_path, run, old, new)
    for name in ("web", "db"):
        edit(release.deployed / f"{name}.yaml", "small", "mine")
    options = "--scope", "web.yaml", "--on-conflict", "local"
    folder = release.update(release.deployed, *options).folder
    report_of("choose", folder, "--on-conflict", "upstream")
    assert [resource(folder, name)["data"]["size"] for name in ("web", "db")] == ["large", "mine"]


def test_the_advice_to_match_exactly_gives_the_files_of_that_update(tmp_path, run):
    pod = b"apiVersion: v1\nkind: Pod\nmetadata:\n  name: app\nspec:\n  containers:\n"
    pod += b"  - name: alpha\n    image: shop/app:1\n    args: [serve, --port=80]\n"
    old = package() | {"pod.yaml": pod}
    release = Release(tmp_path, run, old, old | {"pod.yaml": pod.replace(b"alpha", b"omega")})
    edit(release.deployed / "pod.yaml", "    args", "    workingDir: /srv\n    args")
    guessed = release.update(release.deployed)
    exact = release.update(release.deployed, "--matching", "exact")
    assert differing_files(guessed.after, exact.after)
    (warning,) = warnings_of(guessed.report, "heuristic-match")
    assert run(*shlex.split(warning["hint"].split("`")[-2])[1:]).code == 0
    assert differing_files(read_folder(guessed.folder), exact.after) == []
    assert dict(last_update_options(guessed.folder))["matching"] == "exact"


@pytest.mark.parametrize("has_journal", [True, False], ids=["same clone", "fresh clone"])
def test_render_removes_the_output_that_a_plain_update_left(removed_step, report_of, has_journal):
    folder = removed_step.folder
    (warning,) = warnings_of(removed_step.report, "render-pending")
    assert "set-annotations" in warning["message"] and "--render`" in warning["hint"]
    commit(folder.parent)
    edit(folder / "web.yaml", "size: large", "size: huge")
    commit(folder.parent)
    if not has_journal:
        forget_journal(folder)
    assert report_of("update", folder, "--render")["notes"] == []
    assert "desk" not in (folder / "web.yaml").read_text()
    assert resource(folder)["data"]["size"] == "huge"


def test_a_protection_keeps_the_output_that_a_plain_update_left(removed_step, report_of):
    commit(removed_step.folder.parent)
    report_of("update", removed_step.folder, "--render", "--protect", "web.yaml")
    assert "desk" in (removed_step.folder / "web.yaml").read_text()


def test_old_output_that_was_restored_by_hand_stays(removed_step, report_of):
    folder = removed_step.folder
    commit(folder.parent)
    report_of("update", folder, "--render")
    commit(folder.parent)
    (folder / "web.yaml").write_bytes(removed_step.after["web.yaml"])
    commit(folder.parent)
    report = report_of("update", folder, "--render")
    assert (report["files"], report["warnings"], report["notes"]) == ([], [], [])


def test_a_shallow_clone_says_that_it_cannot_find_old_output(tmp_path, run, report_of):
    release = Release(tmp_path, run, package(NOTES, namespace("a")), package(namespace("a")))
    folder = release.update(release.deployed).folder
    commit(folder.parent)
    git(tmp_path, "clone", "-q", "--depth=1", f"file://{folder.parent}", "shallow")
    report = report_of("update", tmp_path / "shallow" / folder.name, "--render")
    assert "git fetch --unshallow" in str(report["notes"])
    assert report["verdict"]["status"] == "review"
    git(tmp_path / "shallow", "fetch", "-q", "--unshallow")
    report = report_of("update", tmp_path / "shallow" / folder.name, "--render")
    assert report["verdict"]["status"] == "clean"
    assert "desk" not in (tmp_path / "shallow" / folder.name / "web.yaml").read_text()


def test_a_shallow_clone_that_equals_a_fresh_render_is_quiet(colliding_namespace, report_of):
    folder, work = colliding_namespace.deployed, colliding_namespace.work
    commit(folder.parent)
    git(work, "clone", "-q", "--depth=1", f"file://{folder.parent}", "shallow")
    report = report_of("update", work / "shallow" / folder.name, "--render")
    assert (report["notes"], report["warnings"]) == ([], [])


@pytest.fixture
def two_releases(tmp_path, run):
    """v1.0.1 removes the step that annotates, and v1.0.2 only adds a file."""
    release = Release(tmp_path, run, package(NOTES), package(web="size: large"))
    release.publish(release.new | config_map("menu", "soup: leek"), "v1.0.2")
    return release


@pytest.mark.parametrize("plain_tags", [["v1.0.1"], ["v1.0.1", "v1.0.2"]], ids=["one", "two"])
def test_old_output_warns_if_its_render_was_skipped(two_releases, plain_tags):
    folder = two_releases.deployed
    for tag in plain_tags:
        folder = two_releases.update(folder, tag=tag).folder
    later = two_releases.update(folder, "--render", tag="v1.0.2")
    (loss,) = [loss for loss in later.losses if loss["file"] == "web.yaml"]
    assert "would have deleted this field" in loss["message"]
    assert loss["path"] == "metadata.annotations"
    assert not later.is_clean
    protected = two_releases.update(folder, "--render", "--protect", "web.yaml", tag="v1.0.2")
    assert "web.yaml" not in str(protected.losses)


def test_old_output_that_was_added_again_after_a_render_does_not_warn(two_releases):
    plain = two_releases.update(two_releases.deployed)
    rendered = two_releases.update(plain.folder, "--render")
    commit(rendered.folder.parent)
    edits = {"web.yaml": plain.after["web.yaml"]}
    assert two_releases.update(rendered.folder, "--render", tag="v1.0.2", edits=edits).losses == []


@needs_starlark
def test_a_value_to_which_the_pipeline_returned_is_no_old_output(tmp_path, run):
    old = package(SCRIPT, web="host: web\n  size: small") | suffix_script(".old")
    release = Release(tmp_path, run, old, old | suffix_script(".new"))
    release.publish(old, "v1.0.2")
    edit(release.deployed / "web.yaml", "small", "mine")
    folder = release.update(release.update(release.deployed).folder, tag="v1.0.2").folder
    assert "without `--render`" not in str(release.update(folder, "--render", tag="v1.0.2").losses)


@needs_starlark
def test_render_after_a_plain_update_uses_the_settings_of_today(tmp_path, run, report_of):
    old = package(SCRIPT, web="host: web") | suffix_script(".old")
    new = old | suffix_script(".new") | config_map("api", "host: api")
    release = Release(tmp_path, run, old, new)
    folder = release.update(release.deployed).folder
    commit(folder.parent)
    edit(folder / "script.yaml", ".new", ".ours")
    commit(folder.parent)
    report = report_of("update", folder, "--render")
    hosts = [resource(folder, name)["data"]["host"] for name in ("web", "api")]
    assert (hosts, report["warnings"]) == (["web.ours", "api.ours"], [])


@needs_starlark
def test_a_file_from_a_plain_update_does_not_make_a_later_render_repeat_a_step(tmp_path, run):
    old = package(SCRIPT, web="host: web") | suffix_script(".old")
    new = old | suffix_script(".new") | config_map("api", "host: api")
    release = Release(tmp_path, run, old, new)
    release.publish(new | config_map("menu", "soup: leek"), "v1.0.2")
    later = release.update(release.update(release.deployed).folder, "--render", tag="v1.0.2")
    assert resource(later.folder)["data"]["host"] == "web.old"
    loss, _ = sorted(later.losses, key=lambda loss: "--render" in loss["message"])
    assert (loss["path"], "starlark (script.yaml)" in loss["message"]) == ("data.host", True)


def test_files_from_a_plain_update_do_not_hide_that_a_copy_is_rendered(tmp_path, run):
    old = package(COPY) | REPLACEMENT
    new = old | config_map("api", "a: b") | config_map("db", "a: b")
    release = Release(tmp_path, run, old, new)
    release.publish(new | config_map("menu", "soup: leek"), "v1.0.2")
    later = release.update(release.update(release.deployed).folder, tag="v1.0.2")
    assert [w["file"] for w in warnings_of(later.report, "render-pending")] == ["menu.yaml"]


def test_the_advice_to_render_names_a_step_that_needs_a_container(tmp_path, run):
    old = package(COPY) | REPLACEMENT
    new = old | package(COPY, "{image: 'example.com/fn/folders:v1'}") | config_map("api", "a: b")
    release = Release(tmp_path, run, old, old | config_map("db", "a: b"))
    release.publish(new, "v1.0.2")
    report = release.update(release.deployed, tag="v1.0.2").report
    advice = [*report["notes"], *(w["hint"] for w in warnings_of(report, "render-pending"))]
    assert len(advice) == 2
    assert all("needs kpt and a container runtime, for folders" in text for text in advice)


@pytest.mark.parametrize("options", [(), ("--render",)], ids=["plain", "rendered"])
@pytest.mark.parametrize(
    ("filled", "zone", "warns"),
    [
        pytest.param("name", "zone-123", True, id="a new value"),
        pytest.param("name", "east", False, id="the same fixed value"),
        pytest.param("other", "zone-123", False, id="no setter was filled in"),
    ],
)
def test_a_new_setter_warns_if_it_writes_a_placeholder(tmp_path, run, options, filled, zone, warns):
    """`Release` fills in a setter that is called `name`."""
    owner = f"owner: shop # kpt-set: ${{{filled}}}\n  zone: "
    old = package(SETTERS, web=owner + "east") | config_map("setters", f"{filled}: shop", LOCAL)
    new = package(SETTERS, web=f"{owner}{zone} # kpt-set: ${{zone}}")
    new |= config_map("setters", f"{filled}: shop\n  zone: {zone}", LOCAL)
    release = Release(tmp_path, run, old, new)
    report = release.update(release.deployed, *options).report
    if warns:
        assert "warning" in [reason["name"] for reason in report["verdict"]["reasons"]]
    found = warnings_of(report, "new-setter")
    expected = [("web.yaml", "the new setter zone in setters.yaml still has upstream's value")]
    assert [(warning["file"], warning["message"]) for warning in found] == expected * warns


def test_a_new_setter_warns_of_a_field_that_already_named_it(tmp_path, run):
    web = "owner: shop # kpt-set: ${name}\n  zone: east # kpt-set: ${zone}"
    old = package(SETTERS, web=web) | config_map("setters", "name: shop", LOCAL)
    new = old | config_map("setters", "name: shop\n  zone: zone-123", LOCAL)
    release = Release(tmp_path, run, old, new)
    found = warnings_of(release.update(release.deployed).report, "new-setter")
    assert [warning["file"] for warning in found] == ["web.yaml"]


@pytest.mark.parametrize(
    ("step", "options", "warns"),
    [
        pytest.param(
            "set-labels:v0.2.0, configMap: {cost: shop}", ["--render"], True, id="replaced"
        ),
        pytest.param("set-labels:v0.2.0, configMap: {cost: low}", [], False, id="a plain value"),
        pytest.param("apply-setters:v0.2.0, configMap: {zone: zone-123}", [], True, id="a setter"),
        pytest.param("apply-setters:v0.2.0, configMap: {zone: east}", [], False, id="no effect"),
    ],
)
def test_a_new_step_warns_if_it_has_a_placeholder(tmp_path, run, step, options, warns):
    web = "owner: shop # kpt-set: ${name}\n  zone: east # kpt-set: ${zone}"
    old = package(SETTERS, web=web) | config_map("setters", "name: shop", LOCAL)
    release = Release(tmp_path, run, old, old | package(SETTERS, f"{{image: {step}}}", web=web))
    warnings = warnings_of(release.update(release.deployed, *options).report, "new-setter")
    file = "web.yaml" if "setters" in step else "Kptfile"
    assert [warning["file"] for warning in warnings] == [file] * warns


def test_a_renamed_setter_collides_instead_of_renaming_a_namespace(tmp_path, run, report_of):
    def version(setter):
        text = (
            f"apiVersion: v1\nkind: Namespace\nmetadata:\n  name: shop # kpt-set: ${{{setter}}}\n"
        )
        setters = config_map("setters", f"{setter}: shop", LOCAL)
        return package(SETTERS) | setters | {"ns.yaml": text.encode()}

    release = Release(tmp_path, run, version("name"), version("tenant"))
    update = release.update(release.deployed, "--render")
    assert resource(update.folder, "ns")["metadata"]["name"] == "my-shop"
    assert update.has_collisions and update.report["warnings"] == []
    report_of("choose", update.folder, "--on-conflict", "upstream")
    assert differing_files(read_folder(update.folder), release.fresh) == []


def test_a_plain_update_names_old_output_in_an_own_resource(tmp_path, run):
    release = Release(tmp_path, run, package(NOTES), package())
    own = config_map("own", "a: b", "  annotations: {desk: front, floor: two}\n")
    (loss,) = release.update(release.deployed, edits=own).losses
    assert (loss["file"], loss["path"]) == ("own.yaml", "metadata.annotations.desk")


@needs_starlark
def test_a_deferred_render_names_a_scripts_old_output_in_an_own_resource(tmp_path, run):
    old = package(SCRIPT, web="host: web") | suffix_script(".old")
    release = Release(tmp_path, run, old, package(web="host: web"))
    own = config_map("own", "host: own.old") | config_map("other", "a: b")
    plain = release.update(release.deployed, edits=own)
    (loss,) = release.update(plain.folder, "--render").losses
    assert (loss["file"], loss["path"]) == ("own.yaml", "data.host")
