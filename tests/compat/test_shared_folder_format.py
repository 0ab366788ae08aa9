"""What 0.7.0 stores for copies that share a folder, as fixed text. Later releases must read it."""

from pathlib import Path

from tests.support.adoption import resource
from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.scanning import write

KPTFILE = """\
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: {name}
  annotations:
    pkgupdate.dev/type: git-file
    pkgupdate.dev/source: {repository}
    pkgupdate.dev/path: /p/{file}
    pkgupdate.dev/version: v1.0.0
    pkgupdate.dev/commit: "{commit}"
    pkgupdate.dev/file: {file}
    pkgupdate.dev/files: {file}
    pkgupdate.dev/policy-file: pkgupdate.policy
    config.kubernetes.io/local-config: "true"
"""
POLICY = "apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n"
KPTFILES = {"a.yaml": "Kptfile.a-yaml", "b-1.2.yml": "Kptfile.b-1.2-yml"}


def test_each_copy_is_updated_by_its_own_kptfile_and_policy(fork):  # noqa: F811
    def copies(color):
        return {file: resource(file[0], color=color) for file in KPTFILES}

    commit = fork.release(copies("red"), "v1.0.0")
    fork.release(copies("green"), "v1.1.0")
    files = copies("own") | {
        "pkgupdate.policy.a-yaml": f"{POLICY}onConflict: local\n",
        "pkgupdate.policy.b-1.2-yml": f"{POLICY}onConflict: upstream\n",
    }
    repository = fork.address.removesuffix("/p")
    for file, kptfile in KPTFILES.items():
        files[kptfile] = KPTFILE.format(
            name=file[0], file=file, repository=repository, commit=commit
        )
    write(fork, {f"addons/{name}": text for name, text in files.items()})

    fork.ok("update", "addons@v1.1.0")

    updated = {path.name: path.read_text() for path in Path("addons").iterdir()}
    assert updated.keys() == files.keys()
    assert updated["a.yaml"] == copies("own")["a.yaml"]
    assert updated["b-1.2.yml"] == copies("green")["b-1.2.yml"]
    assert all("version: v1.1.0" in updated[kptfile] for kptfile in KPTFILES.values())
