#!/bin/bash
# A user expects: they added a `namePrefix`, and gave upstream's JSON patch the prefixed name as its target. If upstream
# moves that entry from `patchesJson6902` to `patches`, the patch still applies, or the update and `git merge` stop.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
workload() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  labels:\n    app: %s\nspec:\n  replicas: 1\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n' "$1" "$1" "$1" "$1"; }
container() { printf '      - name: %s\n        image: example.org/%s\n' "$1" "$2"; }
review() { grep -q '"status": *"review"' "$W/out"; }
applies() { kustomize build shop 2>> "$W/out" | grep -q 'replicas: 3'; }
upstream; cd app; mkdir shop; { workload shop; container main shop:1.0.0; } > shop/app.yaml
printf -- '- op: replace\n  path: /spec/replicas\n  value: 3\n' > shop/size.yaml
printf 'resources:\n- app.yaml\npatchesJson6902:\n- path: size.yaml\n  target:\n    group: apps\n    version: v1\n    kind: Deployment\n    name: shop\n' > shop/kustomization.yaml; release v1.0.0
sed -i s/patchesJson6902/patches/ shop/kustomization.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
quietly git enable; save enable
git switch -qc update; quietly update shop@v1.0.1; save update; git switch -q main
sed -i 's/^resources:/namePrefix: team-\n&/; s/name: shop/name: team-shop/' shop/kustomization.yaml; save prefix; cp -a "$W/team" "$W/merging"
applies || die "the patch does not apply before the update"
run update shop@v1.0.1 --format json || fault "the update fails"
applies || review || fault "update: the patch matches nothing, without a review"
cd "$W/merging"; record git merge update || exit 0
applies || fault "git merge: in the commit, the patch matches nothing"
exit 0
