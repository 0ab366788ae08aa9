#!/bin/bash
# A user expects: if a sparse, partial clone cannot download the overlay that an update breaks, the
# update is not clean. It may fail, or ask for a review.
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
overlay name main > clusters/prod/kustomization.yaml
mkdir assets other
for n in $(seq 40); do seq $n 2000 > assets/$n.bin; workload Deployment other$n > other/$n.yaml; done; save shop
git clone -q --filter=blob:none --sparse https://git.example.com/acme/team "$W/clone" && cd "$W/clone" || die clone
git sparse-checkout set apps || die "sparse checkout"
mv "$W/team" "$W/gone"
record $PKG update apps/shop@v1.0.1 --fail-on-review; status=$?
[ $status = 0 ] && fault "clean, although the overlay could not be read"
[ $status = 3 ] || fault "an unexpected failure"
exit 0
