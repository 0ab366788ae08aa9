"""`eval` runs one function on a package."""

KPTFILE = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\n"
CONFIG = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n"


def test_only_a_real_run_writes(tmp_path, run):
    (tmp_path / "Kptfile").write_text(KPTFILE)
    (tmp_path / "web.yaml").write_text(CONFIG)
    command = ("eval", str(tmp_path), "--image", "set-labels:v0.2")

    preview = run(*command, "--dry-run", "--", "team=shop")
    assert "would change" in preview.out
    assert (tmp_path / "web.yaml").read_text() == CONFIG

    assert run(*command, "--", "team=shop").code == 0
    assert "team: shop" in (tmp_path / "web.yaml").read_text()
