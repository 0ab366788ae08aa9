#!/bin/bash
# A user expects: ignored scratch copies of an overlay and a deployer, which Git does not track and
# nothing deploys, do not stop an update.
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
overlay image example.org/web:1.0.0 > clusters/prod/kustomization.yaml
echo /scratch/ > .gitignore; save shop
mkdir -p scratch/prod; overlay name main > scratch/prod/kustomization.yaml; flux name main > scratch/shop.yaml
record $PKG update apps/shop@v1.0.1 --fail-on-review || fault "an ignored scratch file stops the update"
grep -q 'name: server' apps/shop/web.yaml || fault "the package was not updated"
exit 0
