#!/bin/bash
# A user expects: a wildcard on the package's own CRD needs no review, as the manual says,
# also if the team deploys the CRDs and the application as two builds.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
crd() { printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: beacons.example.org\nspec:\n  group: example.org\n  scope: Namespaced\n  names: {kind: Beacon, plural: beacons}\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema: {type: object}\n'; }
access() {
  printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: beacon\n  namespace: beacon\n---\napiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata:\n  name: beacon\n  namespace: beacon\nroleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: beacon}\nsubjects:\n- {kind: ServiceAccount, name: beacon, namespace: beacon}\n---\n'
  printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: beacon\n  namespace: beacon\nrules:\n- apiGroups: [%s]\n  resources: [%s]\n  verbs: [%s]\n' "$@"
}
lists() { mkdir -p "$1"; printf 'resources:\n' > "$1/kustomization.yaml"; printf -- '- %s\n' "${@:2}" >> "$1/kustomization.yaml"; }
catalog; mkdir -p beacon/crds beacon/app; crd > beacon/crds/crd.yaml; lists beacon/crds crd.yaml; lists beacon/app access.yaml
access example.org beacons get > beacon/app/access.yaml; release v1.0.0
access example.org beacons '"*"' > beacon/app/access.yaml; release v1.0.1
new_team; quietly get "$URL/beacon@v1.0.0" beacon
if trigger; then lists prod/crds ../../beacon/crds; lists prod/app ../../beacon/app; else lists prod ../beacon/crds ../beacon/app; fi
save copy
record $PKG update beacon@v1.0.1 --fail-on-review || fault "the update stops"
grep -q '"\*"' beacon/app/access.yaml || fault "the release is missing"
exit 0
