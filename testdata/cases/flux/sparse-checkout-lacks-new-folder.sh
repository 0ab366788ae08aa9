#!/bin/bash
# A user expects: an update needs a review if the package now lists a folder that the
# `sparseCheckout` of Flux's GitRepository leaves out.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir -p shop/web shop/settings
workload Deployment web > shop/web/web.yaml; lists web.yaml > shop/web/kustomization.yaml; release v1.0.0
map web 'size: small' > shop/settings/map.yaml; lists map.yaml > shop/settings/kustomization.yaml
lists web.yaml ../settings > shop/web/kustomization.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop
folder=shop; trigger && folder=./shop/web
{ object source.toolkit.fluxcd.io/v1 GitRepository team; printf 'spec:\n  sparseCheckout: [%s]\n---\n' $folder
  object kustomize.toolkit.fluxcd.io/v1 Kustomization shop
  printf 'spec:\n  path: ./shop/web\n  sourceRef: {kind: GitRepository, name: team}\n'; } > flux.yaml; save start
must update shop@v1.0.1
if trigger; then says sparseCheckout; needs_review warning; else clean || fault "a needless stop"; fi
