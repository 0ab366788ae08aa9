#!/bin/bash
# A user expects: if upstream drops its only patch, and with it the list, then their own patch in that list stays
# and upstream's goes, as happens if the list keeps another entry.
. "$(dirname "$0")/../prelude.sh" || exit 2
head() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
pod() { printf '  template:\n    spec:\n      containers:\n      - name: %s\n' "$1"; }
workload() { head "$1" "$2"; printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "$2" "$2" "${3:-$2}"; }
need kustomize
upstream; cd app; mkdir shop; workload Deployment shop > shop/app.yaml
{ head Deployment shop; pod gate; printf '        image: example.org/gate:1.0.0\n'; } > shop/gate.yaml
{ head Deployment shop; printf '  minReadySeconds: 5\n'; } > shop/ready.yaml
printf 'resources:\n- app.yaml\npatches:\n' > shop/kustomization.yaml
trigger || printf -- '- path: ready.yaml\n' >> shop/kustomization.yaml
printf -- '- path: gate.yaml\n' >> shop/kustomization.yaml; release v1.0.0
rm shop/gate.yaml; sed -i /gate.yaml/d shop/kustomization.yaml; trigger && sed -i /^patches:/d shop/kustomization.yaml
sed -i s/1.0.0/1.0.1/ shop/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
{ head Deployment shop; printf '  replicas: 3\n'; } > shop/size.yaml
printf -- '- path: size.yaml\n' >> shop/kustomization.yaml; save "three replicas"
run update shop@v1.0.1 || fault "the update fails"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "the package does not build"
grep -q 'replicas: 3' "$W/built" || fault "the team's patch is lost"
grep -q gate "$W/built" && fault "the container that upstream dropped is still deployed"
exit 0
