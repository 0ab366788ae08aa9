from pkgupdate.package.tree import FileKind, FileState, MemoryTree
from pkgupdate.planning.private.copied_secrets import masks_of_snapshot
from pkgupdate.sources.base_file import Base
from pkgupdate.sources.masking import Masker
from pkgupdate.sources.snapshot import Snapshot

TRACKING = {"type": "helm", "helm": '{"valuesFiles": ["values.yaml"]}'}


def stored_snapshot(login, secrets=()):
    text = f"kind: ConfigMap\ndata:\n  login: app/{login}\n  level: information\n"
    files = {"config.yaml": FileState.whole(FileKind.FILE, text.encode())}
    base = Base("chart", "1.0.0", "salt", Masker("salt").mask_secrets(files, secrets))
    return Snapshot(MemoryTree(files), MemoryTree(files), base, base, TRACKING, [])


def test_an_earlier_password_is_known_from_its_digest_in_the_base():
    snapshot = stored_snapshot("Red-Teapot-12", secrets=["Red-Teapot-12"])
    assert masks_of_snapshot(snapshot, None).secrets == {"Red-Teapot-12"}


def test_without_a_download_the_values_files_are_read_from_the_disk(tmp_path):
    snapshot = stored_snapshot("hunter2")
    assert not masks_of_snapshot(snapshot, tmp_path)
    (tmp_path / "values.yaml").write_text("password: hunter2\n")
    assert masks_of_snapshot(snapshot, tmp_path).secrets == {"hunter2"}


def test_a_word_that_only_fits_the_gap_of_a_digest_is_no_secret():
    snapshot = stored_snapshot("Red-Teapot-12", secrets=["Red-Teapot-12"])
    text = snapshot.original.read("config.yaml") + b"---\ndata:\n  login: app/Guest-Account-3\n"
    restored = MemoryTree({"config.yaml": text})
    assert masks_of_snapshot(snapshot._replace(original=restored), None).secrets == {
        "Red-Teapot-12"
    }
