#!/bin/bash
# A user expects: a flag that upstream adds reaches the build, or the update stops. The overlay's patch sets `args`
# to add one flag of the team's, and so replaces the whole list. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
workload() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2" "$2" "$2" "$2" "${3:-1.0.0}"; }
need kustomize
catalog; mkdir shop; lists web.yaml > shop/kustomization.yaml; { workload Deployment web; args --port=8080 --log=info; } > shop/web.yaml; release v1.0.0
{ workload Deployment web 1.0.1; args --port=8080 --log=info --require-login; } > shop/web.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod
if trigger; then { patch_of web; args --port=8080 --log=info --region=north; }
else printf -- '- op: add\n  path: /spec/template/spec/containers/0/args/-\n  value: --region=north\n'; fi > prod/flags.yaml
{ lists ../shop; printf 'patches:\n- path: flags.yaml\n  target: {kind: Deployment, name: web}\n'; } > prod/kustomization.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && exit 0
[ $status = 0 ] || fault "the update exits $status"
kustomize build prod > "$W/built" && grep -q -e --region=north "$W/built" || fault "the team's flag is lost"
grep -q -e --require-login "$W/built" || fault "clean, but the new image runs without upstream's new flag"
exit 0
