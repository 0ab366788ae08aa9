"""`get --where`: a package that follows only some of upstream's resources."""

import json
import shutil
import subprocess

import pytest
import yaml

from pkgupdate.package.tree import MemoryTree
from pkgupdate.planning.tracking.resource_filter import select_resources
from tests.support.extras import needs_cel
from tests.support.forks import config_map

WHERE = 'resource.name.startsWith("in")'
INSIDE, OUTSIDE = config_map("in", k="old"), config_map("out", k="old")


@pytest.fixture
def split(fork):
    fork.release({"both.yaml": f"{OUTSIDE}---\n{INSIDE}", "out.yaml": config_map("o", k=1)}, "v1")
    fork.ok("get", f"{fork.address}@v1", "p", "--where", WHERE)
    fork.edit({})
    return fork


def select(files, where=WHERE):
    tree = select_resources(MemoryTree({p: t.encode() for p, t in files.items()}), where).tree
    return {path: tree.read(path).decode() for path in tree.entries}


@pytest.mark.parametrize("flags", [(), ("--walk",), ("--strategy", "fast-forward")])
def test_excluded_resources_are_invisible(split, flags):
    both = f"{OUTSIDE}---\n{INSIDE}".replace("old", "new")
    added = {f"{name}.yaml": config_map(name, k=1) for name in ("in2", "out2")}
    split.release({"both.yaml": both, **added}, "v2")
    summary = json.loads(split.ok("update", "p@v2", "-o", "json", *flags))["summary"]
    assert summary["withheld"] == summary["kept"] == summary["collision"] == 0
    assert {f.name for f in (split.local / "p").iterdir()} == {"Kptfile", "both.yaml", "in2.yaml"}
    assert yaml.safe_load(split.read("both.yaml")) == yaml.safe_load(config_map("in", k="new"))
    split.ok("diff", "p", "--exit-code")
    assert "nothing changed" in split.ok("blame", "p")


def test_generated_source_is_filtered(fork, tmp_path):
    output = tmp_path / "all.yaml"
    output.write_text(f"{OUTSIDE}---\n{INSIDE}")
    fork.ok("get", "p", "--from", output, "--where", WHERE)
    fork.edit({})
    output.write_text(output.read_text().replace("old", "new"))
    fork.ok("update", "p", "--from", output)
    (manifest,) = (fork.local / "p").glob("*.yaml")
    assert yaml.safe_load(manifest.read_text()) == yaml.safe_load(config_map("in", k="new"))
    fork.ok("diff", "p", "--exit-code")
    assert "nothing changed" in fork.ok("blame", "p")


@pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed")
def test_kpt_reads_the_kptfile(split, tmp_path):
    (tmp_path / "git").symlink_to(shutil.which("git"))
    subprocess.run(
        [shutil.which("kpt"), "fn", "render", "p"], check=True, env={"PATH": str(tmp_path)}
    )
    assert yaml.safe_load(split.read("Kptfile"))["metadata"]["annotations"] == {
        "config.kubernetes.io/local-config": "true",
        "pkgupdate.dev/where": WHERE,
    }


@pytest.mark.parametrize(
    "where", [" ", "path == 'x'", "resource.kind", "false", "resource.labels.absent == 'x'"]
)
def test_bad_filter_fetches_nothing(fork, where):
    fork.release({"a.yaml": INSIDE}, "v1")
    assert "bad-condition" in fork.run("get", f"{fork.address}@v1", "p", "--where", where).err
    assert not (fork.local / "p").exists()


@needs_cel
@pytest.mark.parametrize(("name", "dump"), [("a.yaml", yaml.dump), ("a.json", json.dumps)])
def test_list_items_are_filtered(name, dump):
    items = [yaml.safe_load(text) for text in (OUTSIDE, INSIDE)]
    files = {name: dump({"apiVersion": "v1", "kind": "List", "items": items})}
    assert yaml.safe_load(select(files)[name])["items"] == items[1:]
    assert select(files, "false") == {}


@needs_cel
def test_tooling_and_other_files_are_kept():
    local_config = "x\n  annotations: {config.kubernetes.io/local-config: 'true'}"
    files = {
        "Kptfile": "pipeline:\n  mutators:\n  - {image: f, configPath: ./config.yaml}\n",
        "config.yaml": OUTSIDE,
        "context.yaml": config_map(local_config, k=1),
        "values.yaml": "a: 1\n",
        "template.yaml": f"{{{{ if .a }}}}\n{OUTSIDE}---\n{OUTSIDE}---\n{{{{ end }}}}\n",
        "broken.yaml": "a: [\n",
        "empty.yaml": "",
    }
    assert select(files) == files


@needs_cel
def test_kustomization_loses_excluded_files():
    text = "resources:\n- in.yaml\n- out.yaml\npatches:\n- path: patch.yaml\n  target: {kind: A}\n"
    files = {"in.yaml": INSIDE, "out.yaml": OUTSIDE, "patch.yaml": OUTSIDE}
    result = select({"kustomization.yaml": text, **files})["kustomization.yaml"]
    assert yaml.safe_load(result) == {"resources": ["in.yaml"], "patches": []}


def test_files_that_cannot_be_filtered_are_named(split):
    invalid = {"bad.yaml": OUTSIDE + "a: [\n", "tpl.yaml": OUTSIDE + "{{ if a }}\n{{ end }}\n"}
    split.release({"both.yaml": INSIDE, **invalid}, "v2")
    for command in (["update", "p@v2"], ["get", f"{split.address}@v2", "q", "--where", WHERE]):
        assert "included: bad.yaml, tpl.yaml" in " ".join(split.ok(*command).split())
