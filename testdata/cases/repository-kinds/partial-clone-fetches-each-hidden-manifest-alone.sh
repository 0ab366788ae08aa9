#!/bin/bash
# A user expects: an update in a sparse, partial clone asks the server a few times at most, not once
# for each manifest outside the checkout. Here there are 41; a large repository has thousands.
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
overlay image example.org/web:1.0.0 > clusters/prod/kustomization.yaml
mkdir assets other
for n in $(seq 40); do seq $n 2000 > assets/$n.bin; workload Deployment other$n > other/$n.yaml; done; save shop
git clone -q --filter=blob:none --sparse https://git.example.com/acme/team "$W/clone" && cd "$W/clone" || die clone
if trigger; then git sparse-checkout set apps; else git sparse-checkout set apps clusters other; fi || die "sparse checkout"
packs() { ls .git/objects/pack/*.pack | wc -l; } # each request leaves one
git config gc.auto 0; git config maintenance.auto false; before=$(packs)
record $PKG update apps/shop@v1.0.1 --fail-on-review || fault "a needless stop"
grep -q 'name: server' apps/shop/web.yaml || fault "the package was not updated"
requests=$(($(packs) - before))
[ $requests -le 5 ] || fault "$requests requests for one update"
exit 0
