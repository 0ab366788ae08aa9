#!/bin/bash
# A user expects: after they delete a file and its entry in the kustomization, the package still builds
# without that resource when upstream merely renames the file.
. "$(dirname "$0")/../prelude.sh" || exit 2
head() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
workload() { head "$1" "$2"; printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "$2" "$2" "${3:-$2}"; }
need kustomize
upstream; cd app; mkdir shop; workload Deployment shop > shop/app.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: reporter\n' > shop/extra.yaml
printf 'resources:\n- app.yaml\n- extra.yaml\n' > shop/kustomization.yaml; release v1.0.0
trigger && { git mv shop/extra.yaml shop/reporter-account.yaml; sed -i s/extra.yaml/reporter-account.yaml/ shop/kustomization.yaml; }
sed -i s/1.0.0/1.0.1/ shop/app.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
rm shop/extra.yaml; sed -i /extra.yaml/d shop/kustomization.yaml; save "no reporter"
run update shop@v1.0.1 || fault "the update fails"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "the kustomization lists a file that the update did not write"
grep -q reporter "$W/built" && fault "the deleted resource is back"
grep -q shop:1.0.1 "$W/built" || fault "upstream's change is missing"
exit 0
