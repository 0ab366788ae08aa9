#!/bin/bash
# A user expects: a Flux patch that loses its target gets a warning, also if a cluster's overlay adds it to the
# Flux Kustomization. Flux builds 3 replicas before, and 1 after.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
upstream; web 1.0.0 > web.yaml; list web.yaml > kustomization.yaml; release v1.0.0; web 1.0.0 site > web.yaml; release v1.0.1
fetch; list web.yaml > clusters/kustomization.yaml
if trigger; then
  flux ./apps/web > clusters/web.yaml; printf 'patches:\n- path: prod.yaml\n' >> clusters/kustomization.yaml
  printf 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: web, namespace: flux-system}\nspec:\n  %s\n' "$PATCH" > clusters/prod.yaml
else flux ./apps/web "$PATCH" > clusters/web.yaml; fi
update
grep -q stale-override "$W/out" || fault "the patch lost its target, and nothing says so"
exit 0
