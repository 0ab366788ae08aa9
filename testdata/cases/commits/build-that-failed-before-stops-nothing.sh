#!/bin/bash
# A user expects: an overlay that did not build before the update, or that cannot be built here, does not stop `--commit`.
# Nor does an example of upstream's that breaks, if the team's overlays do not use it. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need kustomize
catalog; mkdir -p shop/base shop/example; workload_at Deployment web > shop/base/web.yaml; lists web.yaml > shop/base/kustomization.yaml
lists ../base > shop/example/kustomization.yaml; release v1.0.0
workload_at Deployment web 1.0.1 > shop/base/web.yaml; lists ../base forgotten.yaml > shop/example/kustomization.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod draft plugin; lists ../shop/base > prod/kustomization.yaml; lists ../shop/base todo.yaml > draft/kustomization.yaml
{ lists ../shop/base; printf 'generators:\n- vault.yaml\n'; } > plugin/kustomization.yaml; object example.org/v1 VaultSecret login > plugin/vault.yaml; save start
record $PKG update shop@v1.0.1 --commit || fault "the update exits $?"
git show HEAD:shop/base/web.yaml | grep -q web:1.0.1 || fault "the update is not committed"
exit 0
