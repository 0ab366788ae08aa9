#!/bin/bash
# A user expects: an update in a sparse, partial clone downloads no hidden file that cannot be a
# manifest and that no build reads.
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
git sparse-checkout set apps || die "sparse checkout"
git ls-tree -r HEAD assets | awk '{print "?" $3}' > "$W/assets"
missing() { git rev-list --objects --missing=print HEAD | grep -c -F -f "$W/assets"; }
[ "$(missing)" = 40 ] || die "the clone is not partial"
record $PKG update apps/shop@v1.0.1 --fail-on-review || fault "a needless stop"
grep -q 'name: server' apps/shop/web.yaml || fault "the package was not updated"
[ "$(missing)" = 40 ] || fault "unrelated files were downloaded"
exit 0
