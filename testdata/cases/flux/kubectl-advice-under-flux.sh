#!/bin/bash
# A user expects: no advice to `kubectl apply` a package that Flux deploys and fills with variables.
# Pasted, that command sends the literal ${DOMAIN} to the cluster.
# CONTROL=1 leaves out the trigger: no Flux Kustomization deploys the package.
. "$(dirname "$0")/../prelude.sh" || exit 2
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: registry.example.com/web:%s\n' "$1"; }
deployer() { mkdir -p cluster; printf 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata:\n  name: apps\n  namespace: flux-system\nspec:\n  interval: 5m\n  prune: true\n  path: ./%s\n  sourceRef: {kind: GitRepository, name: flux-system}\n  postBuild:\n    substitute: {DOMAIN: example.org}\n' "$1" > cluster/apps.yaml; }
advice_fits() {
  if trigger; then ! grep 'kubectl apply' "$W/out" || fault "Flux deploys it"; else says 'kubectl apply'; fi
}
need kustomize
team; deployer apps/web; trigger || rm cluster/apps.yaml; save start
for version in 1.0.0 1.0.1; do workload $version > "$W/web-$version.yaml"; done
serve_folder "$W"
must get "http://127.0.0.1:$PORT/web-{version}.yaml@1.0.0" apps/web; advice_fits; save fetch
must update apps/web@1.0.1; advice_fits
grep -qs 'web:1.0.1' apps/web/*.yaml || fault "nothing was updated"
exit 0
