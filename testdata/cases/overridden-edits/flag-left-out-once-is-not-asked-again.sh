#!/bin/bash
# A user expects: once the team has taken the release with a flag that its patch leaves out, the next release needs no review,
# even if it changes that flag's value. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
workload() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2" "$2" "$2" "$2" "${3:-1.0.0}"; }
need kustomize
catalog; mkdir shop; lists web.yaml > shop/kustomization.yaml; { workload Deployment web; args --port=8080 --telemetry=daily; } > shop/web.yaml; release v1.0.0
{ workload Deployment web 1.0.1; args --telemetry=hourly --port=8080; } > shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod; { patch_of web; args --port=8080 --region=north; } > prod/flags.yaml
{ lists ../shop; printf 'patches:\n- path: flags.yaml\n'; } > prod/kustomization.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops"
exit 0
