#!/bin/bash
# A user expects: an update judges overlays and deployers as they are on disk, also in a sparse
# checkout. An unstaged repair and an unstaged deletion count, and so does a new, untracked deployer.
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
mkdir clusters/old clusters/test docs; echo notes > docs/notes.md
overlay name main | tee clusters/old/kustomization.yaml > clusters/prod/kustomization.yaml; save shop
git sparse-checkout set apps clusters || die "sparse checkout"
overlay image example.org/web:1.0.0 > clusters/prod/kustomization.yaml; rm -r clusters/old
mkdir -p clusters/test; flux name main > clusters/test/shop.yaml
record $PKG update apps/shop@v1.0.1 --fail-on-review
[ $? = 3 ] || fault "the untracked deployer is not checked"
rm clusters/test/shop.yaml
record $PKG update apps/shop@v1.0.1 --fail-on-review || fault "the update judges the index instead of the edited files"
grep -q 'name: server' apps/shop/web.yaml || fault "the package was not updated"
exit 0
