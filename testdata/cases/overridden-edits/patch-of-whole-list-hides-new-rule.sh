#!/bin/bash
# A user expects: a rule that upstream adds to a Role reaches the build, or the update stops. The overlay's patch
# repeats `rules` to add one of the team's, and so replaces the whole list. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
workload() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      containers:\n      - name: main\n        image: example.org/%s:%s\n' "$1" "$2" "$2" "$2" "$2" "${3:-1.0.0}"; }
need kustomize
rule() { printf -- '- apiGroups: ["%s"]\n  resources: [%s]\n  verbs: [get, list]\n' "$1" $2; }
role() { object rbac.authorization.k8s.io/v1 Role operator; echo rules:; rule '' pods; }
catalog; mkdir operator; lists app.yaml role.yaml > operator/kustomization.yaml; workload Deployment operator > operator/app.yaml; role > operator/role.yaml; release v1.0.0
workload Deployment operator 1.0.1 > operator/app.yaml; rule coordination.k8s.io leases >> operator/role.yaml; release v1.0.1
team; quietly get "$URL/operator@v1.0.0" operator; mkdir prod
if trigger; then role; rule '' events; else printf -- '- op: add\n  path: /rules/-\n  value: {apiGroups: [""], resources: [events], verbs: [get, list]}\n'; fi > prod/role.yaml
{ lists ../operator; printf 'patches:\n- path: role.yaml\n  target: {kind: Role, name: operator}\n'; } > prod/kustomization.yaml; save start
record $PKG update operator@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && exit 0
[ $status = 0 ] || fault "the update exits $status"
kustomize build prod > "$W/built" && grep -q events "$W/built" || fault "the team's rule is lost"
grep -q leases "$W/built" || fault "clean, but the new image runs without its new permission"
exit 0
