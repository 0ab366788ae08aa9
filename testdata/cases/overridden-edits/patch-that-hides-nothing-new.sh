#!/bin/bash
# A user expects: no review if upstream changes only what the team's patch sets on purpose: `replicas`, the value of a flag in
# its list, or a sidecar that it deletes. Nor if the patch already has upstream's new flag, with any value. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
workload() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2" "$2" "$2" "$2" "${3:-1.0.0}"; }
need kustomize
app() { workload Deployment web $1; args "${@:4}"; printf '      - name: debug\n        image: example.org/debug:1.0.0\n'; args $3; echo "  replicas: $2"; }
catalog; mkdir shop; lists web.yaml > shop/kustomization.yaml; app 1.0.0 1 --trace --log=info --port=8080 > shop/web.yaml; release v1.0.0
app 1.0.1 2 '--trace --color' --log=warn --port=8080 --workers=2 --require-login > shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod
{ patch_of web; args --require-login --workers=16 --log=debug --port=8080; printf '      - name: debug\n        $patch: delete\n  replicas: 6\n'; } > prod/web.yaml
{ lists ../shop; printf 'patches:\n- path: web.yaml\n'; } > prod/kustomization.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops"
kustomize build prod | grep -q web:1.0.1 || fault "the update is not written"
exit 0
