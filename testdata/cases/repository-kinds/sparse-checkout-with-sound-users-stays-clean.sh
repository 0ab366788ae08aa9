#!/bin/bash
# A user expects: in a sparse checkout, an update that breaks none of the hidden overlays and deployers
# is clean, and leaves the checkout as sparse as it was.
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
flux() { printf 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata:\n  name: shop\n  namespace: flux-system\nspec:\n  interval: 10m\n  prune: true\n  path: ./apps/shop\n  sourceRef: {kind: GitRepository, name: flux-system}\n  patches:\n  - target: {kind: Deployment, name: web}\n    patch: |\n      - {op: test, path: /spec/template/spec/containers/0/%s, value: "%s"}\n      - {op: add, path: /spec/replicas, value: 4}\n' "$1" "$2"; }
mkdir clusters/test
overlay image example.org/web:1.0.0 > clusters/prod/kustomization.yaml
printf 'configMapGenerator:\n- name: site\n  files: [site.conf]\n' >> clusters/prod/kustomization.yaml; echo 'region east' > clusters/prod/site.conf
flux image example.org/web:1.0.0 > clusters/test/shop.yaml; save shop
git sparse-checkout set apps || die "sparse checkout"
record $PKG update apps/shop@v1.0.1 --fail-on-review || fault "a needless stop"
grep -q 'name: server' apps/shop/web.yaml || fault "the package was not updated"
[ -e clusters ] && fault "hidden files were checked out"
[ "$(git sparse-checkout list)" = apps ] || fault "the sparse checkout was changed"
exit 0
