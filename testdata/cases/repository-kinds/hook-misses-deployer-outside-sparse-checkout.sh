#!/bin/bash
# A user expects: the hook reports a merge after which a committed Flux Kustomization no longer builds,
# also in a sparse checkout. One branch updates the package, and the other one adds the patch.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir shop
workload Deployment web > shop/web.yaml
printf 'resources:\n- web.yaml\n' > shop/kustomization.yaml
release v1.0.0
sed -i 's/name: main/name: server/' shop/web.yaml; release v1.0.1
team; git remote add origin https://git.example.com/acme/team; mkdir -p apps clusters/prod
quietly get "$URL/shop@v1.0.0" apps/shop
flux() { printf 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata:\n  name: shop\n  namespace: flux-system\nspec:\n  interval: 10m\n  prune: true\n  path: ./apps/shop\n  sourceRef: {kind: GitRepository, name: flux-system}\n  patches:\n  - target: {kind: Deployment, name: web}\n    patch: |\n      - {op: test, path: /spec/template/spec/containers/0/%s, value: "%s"}\n      - {op: add, path: /spec/replicas, value: 4}\n' "$1" "$2"; }
quietly git enable; save shop
git switch -q -c update; quietly update apps/shop@v1.0.1; save update
git switch -q main; flux name main > clusters/prod/shop.yaml; save flux
if trigger; then git sparse-checkout set apps && [ ! -e clusters ] || die "sparse checkout"; fi
record git merge --no-edit update
grep -q 'name: server' apps/shop/web.yaml || die "the merge did not run"
grep -q clusters/prod "$W/out" || fault "Flux can no longer build the package, and the hook does not say so"
exit 0
