#!/bin/bash
# A user expects: no review if upstream's new list items do reach the build, although the overlay's prefix and namespace change them,
# and its patches append to the same lists. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
workload() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2" "$2" "$2" "$2" "${3:-1.0.0}"; }
need kustomize
app() { workload Deployment web $1; args --port 8080 $3; echo '        envFrom:'; printf '        - configMapRef: {name: %s}\n' $2; }
binding() { object rbac.authorization.k8s.io/v1 RoleBinding view; printf 'roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: view}\nsubjects:\n'; printf -- '- {kind: ServiceAccount, name: %s}\n' "$@"; }
catalog; mkdir shop; { lists web.yaml access.yaml; printf 'configMapGenerator:\n- {name: common, literals: [A=1]}\n- {name: extra, literals: [B=2]}\n'; } > shop/kustomization.yaml
access() { object rbac.authorization.k8s.io/v1 Role view; echo ---; for name; do object v1 ServiceAccount $name; echo ---; done; binding "$@"; }
app 1.0.0 common '' > shop/web.yaml; access web > shop/access.yaml; release v1.0.0
app 1.0.1 'common extra' --strict > shop/web.yaml; access web jobs > shop/access.yaml; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; mkdir prod
printf -- '- {op: add, path: /spec/template/spec/containers/0/%s/-, value: %s}\n' args --region=north envFrom '{secretRef: {name: ours}}' > prod/web.yaml
{ lists ../shop; printf 'namePrefix: prod-\nnamespace: retail\npatches:\n- path: web.yaml\n  target: {kind: Deployment}\n'; } > prod/kustomization.yaml; save start
record $PKG update shop@v1.0.1 --fail-on-review || fault "the update stops"
kustomize build prod > "$W/built"; grep -q -e --strict "$W/built" && grep -q prod-jobs "$W/built" || fault "the build lacks a new item"
exit 0
