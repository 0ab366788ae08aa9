#!/bin/bash
# A user expects: an update that breaks a committed overlay needs a review, also in a sparse checkout
# that has only the package's folder on disk.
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
overlay() { printf 'resources:\n- ../../apps/shop\npatches:\n- target: {kind: Deployment, name: web}\n  patch: |\n    - {op: test, path: /spec/template/spec/containers/0/%s, value: "%s"}\n    - {op: add, path: /spec/replicas, value: 4}\n' "$1" "$2"; }
overlay name main > clusters/prod/kustomization.yaml; save shop
if trigger; then git sparse-checkout set apps && [ ! -e clusters ] || die "sparse checkout"; fi
record $PKG update apps/shop@v1.0.1 --fail-on-review; status=$?
[ $status = 0 ] && fault "clean, but the overlay of production no longer builds"
[ $status = 3 ] && grep -q clusters/prod "$W/out" || fault "the update fails, or stops without naming what it breaks"
exit 0
