#!/bin/bash
# A user expects: a new wildcard on a CRD that the repository has, but not this package, needs a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
crd() { printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: beacons.example.org\nspec:\n  group: example.org\n  scope: Namespaced\n  names: {kind: Beacon, plural: beacons}\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema: {type: object}\n'; }
access() {
  printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: beacon\n  namespace: beacon\n---\napiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata:\n  name: beacon\n  namespace: beacon\nroleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: beacon}\nsubjects:\n- {kind: ServiceAccount, name: beacon, namespace: beacon}\n---\n'
  printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata:\n  name: beacon\n  namespace: beacon\nrules:\n- apiGroups: [%s]\n  resources: [%s]\n  verbs: [%s]\n' "$@"
}
lists() { mkdir -p "$1"; printf 'resources:\n' > "$1/kustomization.yaml"; printf -- '- %s\n' "${@:2}" >> "$1/kustomization.yaml"; }
catalog; mkdir -p beacon/crds beacon/app; crd > beacon/crds/crd.yaml; lists beacon/crds crd.yaml; lists beacon/app access.yaml
access example.net vaults get > beacon/app/access.yaml; release v1.0.0
access example.net vaults '"*"' > beacon/app/access.yaml; release v1.0.1
new_team; quietly get "$URL/beacon@v1.0.0" beacon
lists prod/app ../../beacon/app; lists prod/crds ../../beacon/crds vault.yaml
crd | sed 's/example.org/example.net/; s/beacons/vaults/; s/Beacon/Vault/' > prod/crds/vault.yaml; save copy
record $PKG update beacon@v1.0.1 --fail-on-review; [ $? = 3 ] || fault "the wildcard passes"
exit 0
