from tests.support.deployers import BASE, NEW_TAG, WEB, kustomization


def test_the_hint_names_the_patch_with_the_pin_in_every_report(site):
    labels = [{"pairs": {"app": "web", "version": "1-arm64"}}]
    local = kustomization(
        "prod", resources=["../base"], labels=labels, patches=[{"path": "p.yaml"}]
    )
    site.prepare(BASE, NEW_TAG, local | {"prod/p.yaml": WEB.replace("web:1", "web:1-arm64")})
    for form in ("text", "markdown"):
        text = " ".join(site.run("update", "base@v2", "--dry-run", "-o", form).out.split())
        assert "In `prod/p.yaml`, set the tag to `2-arm64`." in text
