#!/bin/bash
# A user expects: an update stays clean if `kustomize edit`, on either side, has only added the optional
# apiVersion and kind to a kustomization that both sides changed. It is the same file in the same place.
. "$(dirname "$0")/../prelude.sh" || exit 2
head() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
workload() { head "$1" "$2"; printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "$2" "$2" "${3:-$2}"; }
need kustomize
upstream; cd app; mkdir shop; workload Deployment shop > shop/app.yaml
trigger || printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n' > shop/kustomization.yaml
printf 'resources:\n- app.yaml\n' >> shop/kustomization.yaml; release v1.0.0
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: shop\n' > shop/account.yaml
printf -- '- account.yaml\n' >> shop/kustomization.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; save get
(cd shop && kustomize edit set replicas shop=3) || die "kustomize edit"; save "three replicas"
run update shop@v1.0.1 --fail-on-review || fault "the update needs a review"
kustomize build shop > "$W/built" 2>> "$W/out" || fault "the package does not build"
grep -q 'replicas: 3' "$W/built" && grep -q ServiceAccount "$W/built" || fault "a change is lost"
exit 0
