#!/bin/bash
# A user expects: a team that promotes a release by the tags of two overlays inside the package does not get
# it in production and staging at once without a review, also with preferNewer.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need kustomize
catalog; mkdir -p shop/base; workload Deployment web > shop/base/web.yaml; kustomization web.yaml > shop/base/kustomization.yaml; release v1.0.0
sed -i 's/1.0.0/1.0.1/' shop/base/web.yaml; release v1.0.1
new_team; quietly get "$URL/shop@v1.0.0" shop; prefer_newer
for stage in staging production; do
  mkdir shop/$stage
  { kustomization ../base; printf 'namespace: %s\nimages:\n- name: example.org/web\n  newName: mirror.example.com/web\n  newTag: 1.0.0\n' $stage; } > shop/$stage/kustomization.yaml
done
save overlays
record $PKG update shop@v1.0.1 --fail-on-review
case $? in 3) ;; 0) kustomize build shop/production | grep -q web:1.0.0 || fault "clean, and production skips its promotion";; *) fault "the update fails";; esac
exit 0
