"""Which fields depend on ciphertext, and whether a package follows them. No helm runs here."""

import io
import json
import tarfile
from pathlib import Path

import pytest
import yaml

from pkgupdate.errors import PackageError, UpstreamError
from pkgupdate.package.changes import FileChange
from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning.ciphertext import refuse_copied_ciphertext, refuse_derived_fields
from pkgupdate.planning.dropped_options import dropped_option_notes
from pkgupdate.sources.encrypted_values import derived_fields, without_hidden_values
from pkgupdate.sources.helm_chart import Chart
from pkgupdate.sources.source import FromCiphertext
from pkgupdate.sources.values_files import PIPE, ValuesFiles, paths_from_here, recorded_name
from tests.support.encrypted_secrets import look_encrypted
from tests.support.forks import config_map

HIDDEN = "ENC[AES256_GCM,data:c2U=,iv:aXY=,tag:dGFn,type:str]"
VALUES = {"mode": HIDDEN, "users": [{"name": "a", "key": HIDDEN}], "host": "example.org"}
FILES = {"secrets.yaml": yaml.safe_dump(VALUES | {"sops": {"mac": HIDDEN}}).encode()}


def chart(template):
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w:gz") as files:
        entry = tarfile.TarInfo("app/templates/a.yaml")
        entry.size = len(template)
        files.addfile(entry, io.BytesIO(template.encode()))
    return Chart(archive.getvalue(), "app")


def state(text):
    return FileState.whole(FileKind.FILE, text.encode())


def derived(template, source='{{ if eq .Values.mode "ha" }}{{ end }}'):
    """template: returns a file's text for the values. source: what the chart visibly compares."""

    def render(overrides):
        return {"a.yaml": state(template(VALUES | overrides))}

    return tuple(derived_fields(chart(source), FILES, render, render({}), render({})))


def is_refused(fields, before, after):
    trees = (MemoryTree({"a.yaml": text.encode(), "README.md": b""}) for text in (before, after))
    try:
        refuse_derived_fields(FromCiphertext(ValuesFiles(), fields), *trees)
    except PackageError:
        return True
    return False


def upper_case(values):
    return config_map(a=json.dumps(values["users"][0]["key"].upper()))


RENDERED = upper_case(VALUES)
RENAMED = RENDERED.replace("metadata:", "metadata: # kpt-merge: /cm").replace("e: cm", "e: mine")


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        pytest.param(config_map(a="old"), RENDERED, True, id="taken"),
        pytest.param(RENDERED, RENDERED, True, id="written by an earlier release"),
        pytest.param(config_map(a="old"), RENAMED, True, id="renamed locally"),
        pytest.param(config_map(a="old"), config_map(a="mirror-x"), True, id="changed by a rule"),
        pytest.param(config_map(a="old"), config_map(a="old"), False, id="protected"),
        pytest.param("", "", False, id="deleted"),
        pytest.param(look_encrypted(RENDERED), look_encrypted(RENDERED), False, id="encrypted"),
        pytest.param("", config_map(a="[broken"), False, id="invalid YAML"),
    ],
)
def test_only_a_field_that_the_package_follows_is_refused(before, after, expected):
    assert is_refused(derived(upper_case), before, after) is expected


def test_field_that_the_ciphertext_leaves_out_must_stay():
    fields = derived(lambda v: config_map(a="b", c="d") if v["mode"] == "ha" else config_map(a="b"))
    assert is_refused(fields, config_map(a="b", c="d"), config_map(a="b"))
    assert not is_refused(fields, config_map(a="b", c="d"), config_map(a="b", c="d"))


def test_constant_that_the_chart_refuses_is_no_candidate():
    def template(values):
        if values["mode"] == "ha":
            raise UpstreamError("source-failed", "helm failed")
        return config_map(a="b")

    assert derived(template) == ()


def test_checksum_annotation_does_not_count():
    def template(values):
        digest = "a" * 64 if values["mode"] == HIDDEN else "b" * 64
        return f"kind: Pod\nmetadata:\n  name: a\n  annotations:\n    checksum/secret: {digest}\n"

    assert derived(template, source="{{ .Values.mode }}") == ()


def test_hidden_values_and_metadata_are_not_checked_for_an_effect():
    assert without_hidden_values(FILES) == {("host",): ("secrets.yaml", "example.org")}


def test_copy_of_a_recorded_values_file_is_refused(tmp_path, monkeypatch):
    """`choose` renders nothing, but can take a value that the update had left out."""
    monkeypatch.chdir(tmp_path)
    Path("p").mkdir()
    Path("secrets.yaml").write_bytes(FILES["secrets.yaml"])
    annotations = {
        "pkgupdate.dev/type": "helm",
        "pkgupdate.dev/helm": json.dumps({"valuesFiles": ["../secrets.yaml", PIPE]}),
    }
    kptfile = {"apiVersion": "kpt.dev/v1", "kind": "Kptfile"}
    kptfile["metadata"] = {"name": "p", "annotations": annotations}
    package = MemoryTree({"Kptfile": yaml.safe_dump(kptfile).encode()})
    change = FileChange("a.yaml", None, state(config_map(a=HIDDEN)))
    with pytest.raises(PackageError, match=r"--values <\(sops --decrypt secrets.yaml\)"):
        refuse_copied_ciphertext([change], package, Path("p"))


def test_pipe_is_recorded_and_advised_without_its_name():
    assert recorded_name("/dev/fd/63", Path("p")) == PIPE
    paths = paths_from_here(["../a.yaml", "../../proc/7/fd/pipe:[8]"], Path("p"))
    hint = ValuesFiles(paths, is_plain_update=False).missing_pipe_error().hint
    assert hint.endswith("with --values a.yaml --values <(sops --decrypt FILE)")


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        pytest.param(["../secrets.yaml"], [PIPE], ["values-from-pipe"], id="replaces a SOPS file"),
        pytest.param(["../../proc/7/fd/pipe:[8]"], [PIPE], [], id="passed again"),
        pytest.param([PIPE], [], ["chart-options-dropped"], id="left out"),
    ],
)
def test_notes_about_a_pipe(tmp_path, old, new, expected):
    (tmp_path / "p").mkdir()
    (tmp_path / "secrets.yaml").write_bytes(FILES["secrets.yaml"])
    options = (json.dumps({"valuesFiles": names}) for names in (old, new))
    assert [note.name.label for note in dropped_option_notes(tmp_path / "p", *options)] == expected
