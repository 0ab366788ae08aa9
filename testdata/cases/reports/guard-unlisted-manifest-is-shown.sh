#!/bin/bash
# A user expects: the report shows a changed setting in a manifest that no kustomization lists, since they install it
# with kubectl. That holds for a small update, and for one that is summarized.
. "$(dirname "$0")/../prelude.sh" || exit 2
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  labels:\n    app: %s\nspec:\n  replicas: 1\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n' "$1" "$1" "$1" "$1"; }
container() { printf '      - name: %s\n        image: example.org/%s\n' "$1" "$2"; }
app() { workload shop; container main "shop:$1"; }
settings() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop-settings\ndata:\n  upgrade_mode: %s\n' "$1"; }
worker() { workload "worker-$1"; container main "worker-$1:$2"; }
upstream; printf 'resources:\n- app.yaml\n' > app/deploy/kustomization.yaml
app 1.0.0 > app/deploy/app.yaml; settings disabled > app/deploy/settings.yaml
for i in $(seq 20); do worker $i 1.0.0 > app/deploy/worker-$i.yaml; echo "- worker-$i.yaml" >> app/deploy/kustomization.yaml; done; release v1.0.0
app 1.0.1 > app/deploy/app.yaml; settings unattended > app/deploy/settings.yaml; release v1.0.1
for i in $(seq 20); do worker $i 1.0.0 | sed "s/^  labels:/&\n    app.kubernetes.io\/version: 1.0.2/" > app/deploy/worker-$i.yaml; done; release v1.0.2
get v1.0.0
for ref in v1.0.1 v1.0.2; do
  run update app@$ref --dry-run || fault "the preview of $ref fails"
  grep -q upgrade_mode "$W/out" && grep -q unattended "$W/out" || fault "$ref: the setting and its new value are not shown"
done
exit 0
