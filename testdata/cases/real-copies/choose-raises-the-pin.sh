#!/bin/bash
# A user expects: `choose` raises a pin that holds an image, as the hint says, and `undo` reverts it
# with the update. The pin is beside the manifests, in an overlay of the package, or in a patch.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need kustomize
catalog; mkdir -p shop/base; workload Deployment web > shop/base/web.yaml; kustomization web.yaml > shop/base/kustomization.yaml; release v1.0.0
sed -i 's/1.0.0/1.0.1/' shop/base/web.yaml; release v1.0.1
entry() { printf 'images:\n- name: example.org/web\n  newTag: 1.0.0-arm64  # our nodes\n'; }
beside() { entry >> shop/base/kustomization.yaml; }
in_overlay() { entry >> shop/prod/kustomization.yaml; }
in_patch() { workload Deployment web | sed 's/1.0.0/&-arm64/' > shop/prod/web.yaml; printf 'patches:\n- path: web.yaml\n' >> shop/prod/kustomization.yaml; }
for pin in beside in_overlay in_patch; do
  new_team; quietly get "$URL/shop@v1.0.0" shop; mkdir shop/prod; kustomization ../base > shop/prod/kustomization.yaml; $pin; save pin
  must update shop@v1.0.1; needs_review held-image; says 'pkgupdate choose shop'
  must choose shop; says '1.0.1-arm64'
  must choose shop --on-conflict upstream
  kustomize build shop/prod | grep -q 'web:1.0.1-arm64' || fault "the pin stays: $pin"
  must undo shop; git diff --quiet HEAD || fault "undo leaves a change: $pin"
done
exit 0
