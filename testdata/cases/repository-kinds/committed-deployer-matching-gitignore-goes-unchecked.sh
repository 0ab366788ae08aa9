#!/bin/bash
# A user expects: an update that breaks a committed Flux Kustomization needs a review. Its file name
# matches a pattern that was later added to .gitignore, which changes nothing for Git or Flux.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need kustomize
catalog; mkdir vault-sync
workload Deployment sync > vault-sync/sync.yaml
printf 'resources:\n- sync.yaml\n' > vault-sync/kustomization.yaml
release v1.0.0
sed -i 's/name: main/name: server/' vault-sync/sync.yaml; release v1.0.1
team; git remote add origin https://git.example.com/acme/team; mkdir -p apps clusters/prod
quietly get "$URL/vault-sync@v1.0.0" apps/vault-sync
flux() { printf 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata:\n  name: vault-sync\n  namespace: flux-system\nspec:\n  interval: 10m\n  prune: true\n  path: ./apps/vault-sync\n  sourceRef: {kind: GitRepository, name: flux-system}\n  patches:\n  - target: {kind: Deployment, name: sync}\n    patch: |\n      - {op: test, path: /spec/template/spec/containers/0/%s, value: "%s"}\n      - {op: add, path: /spec/replicas, value: 4}\n' "$1" "$2"; }
flux name main > clusters/prod/sync-secrets.yaml; save sync
if trigger; then echo '*secrets.yaml' > .gitignore; save ignore; fi
git ls-files --error-unmatch clusters/prod/sync-secrets.yaml > /dev/null || die "not tracked"
record $PKG update apps/vault-sync@v1.0.1 --fail-on-review; status=$?
[ $status = 0 ] && fault "clean, but Flux can no longer build the package"
[ $status = 3 ] && grep -q clusters/prod "$W/out" || fault "the update fails, or stops without naming what it breaks"
exit 0
