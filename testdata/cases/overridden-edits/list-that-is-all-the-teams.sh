#!/bin/bash
# A user expects: no review if the team's patch puts its own hosts and tolerations in the place of upstream's examples,
# and upstream adds one more example. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
workload() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2" "$2" "$2" "$2" "${3:-1.0.0}"; }
need kustomize
ingress() { object networking.k8s.io/v1 Ingress web; printf 'spec:\n  rules:\n'; printf '  - host: %s\n' "$@"; }
tolerates() { echo '      tolerations:'; printf '      - {key: %s, operator: Exists}\n' "$@"; }
catalog; mkdir shop; lists web.yaml ingress.yaml > shop/kustomization.yaml
{ workload Deployment web; tolerates spot; } > shop/web.yaml; ingress shop.example.com > shop/ingress.yaml; release v1.0.0
{ workload Deployment web 1.0.1; tolerates spot preemptible; } > shop/web.yaml; ingress shop.example.com www.example.com > shop/ingress.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod; ingress store.corp.example > prod/ingress.yaml; { patch_of web | sed '$d' | sed '$d'; tolerates retail-pool; } > prod/web.yaml
{ lists ../shop; printf 'patches:\n- path: web.yaml\n- path: ingress.yaml\n'; } > prod/kustomization.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops"
kustomize build prod > "$W/built"; grep -q web:1.0.1 "$W/built" && ! grep -q -e example.com -e preemptible "$W/built" || fault "the build is wrong"
exit 0
