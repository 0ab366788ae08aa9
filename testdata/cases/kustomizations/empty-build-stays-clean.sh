#!/bin/bash
# What must hold: an overlay that deletes the package's only resource rightly builds to nothing, and a patch of
# that resource's image needs no review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir shop; printf 'resources:\n- web.yaml\n' > shop/kustomization.yaml
workload Deployment web > shop/web.yaml; release v1.0.0; sed -i 's/web:1.0.0/web:1.0.1/' shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir off prod; printf 'resources:\n- ../shop\n' | tee prod/kustomization.yaml > off/kustomization.yaml
printf 'patches:\n- patch: |\n    $patch: delete\n    apiVersion: apps/v1\n    kind: Deployment\n    metadata:\n      name: web\n' >> off/kustomization.yaml; save get
[ -z "$(kustomize build off)" ] || die "the build is not empty"
record $PKG update shop@v1.0.1 --fail-on-review || fault "a needless stop"
