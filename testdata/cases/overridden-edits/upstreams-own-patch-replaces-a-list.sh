#!/bin/bash
# A user expects: no review if it is upstream's own overlay that replaces `args`, and upstream adds a flag only to its base.
# The team's overlay on top of it patches another field of that container. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
workload() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2" "$2" "$2" "$2" "${3:-1.0.0}"; }
need kustomize
catalog; mkdir -p shop/base shop/ha; lists web.yaml > shop/base/kustomization.yaml; { workload Deployment web; args --port=8080; } > shop/base/web.yaml
{ patch_of web; args --port=8080 --cluster; } > shop/ha/flags.yaml; { lists ../base; printf 'patches:\n- path: flags.yaml\n'; } > shop/ha/kustomization.yaml; release v1.0.0
{ workload Deployment web 1.0.1; args --port=8080 --single-node; } > shop/base/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod; { patch_of web; echo '        workingDir: /srv'; } > prod/web.yaml
{ lists ../shop/ha; printf 'patches:\n- path: web.yaml\n'; } > prod/kustomization.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops"
cd "$W"; rm -rf team; team; quietly get "$URL/shop@v1.0.0" shop; echo 'namespace: retail' >> shop/ha/kustomization.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops once the team has edited that overlay's kustomization"
exit 0
