#!/bin/bash
# A user expects: the team split install.yaml of v1.0.0 in two. Later it refreshed the CRDs to v1.1.0 and
# raised the image, but forgot v1.1.0's new permission. After adopt and an update to v1.2.0 the copy has that
# permission, or the update is not clean. What equals the previous release is no edit of the team's.
# CONTROL=1 leaves out the trigger: the CRDs stay at v1.0.0 too.
. "$(dirname "$0")/../prelude.sh" || exit 2
crd() {
  printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: %ss.relay.example.org\nspec:\n  group: relay.example.org\n  scope: Namespaced\n  names:\n    kind: %s\n    plural: %ss\n  versions:\n  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n        type: object\n        properties:\n' "$1" "${1^}" "$1"
  for field in size weight region owner window limit; do printf '          %s%s:\n            type: string\n' "$1" "${field^}"; done; echo ---
}
crds() { crd route; [ "$1" = 1.0.0 ] || crd report; }
rest() {
  printf 'apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: relay\nrules:\n- apiGroups: [relay.example.org]\n  resources: [routes]\n  verbs: [get, list, watch]\n'
  [ "$1" = 1.0.0 ] || printf -- '- apiGroups: [relay.example.org]\n  resources: [reports]\n  verbs: [create]\n'
  echo ---; workload Deployment relay | sed "s/:1.0.0/:v$2/"
}
upstream; rmdir app/deploy; cd app
for version in 1.0.0 1.1.0 1.2.0; do { crds $version; rest $version $version; } > install.yaml; release v$version; done
cd "$W"; team; mkdir relay; crds 1.0.0 > relay/crds.yaml; rest 1.0.0 1.0.0 > relay/relay.yaml; save copy
rest 1.0.0 1.1.0 > relay/relay.yaml; save "raise the image"
trigger && crds 1.1.0 > relay/crds.yaml; save "add the missing CRD"
run adopt relay "$U/app.git/install.yaml" || fault "the copy is refused"
save adopt; run update relay@v1.2.0 || fault "the update fails"
grep -q 'relay:v1.2.0' relay/*.yaml || fault "the release is missing"
grep -q 'resources: .*reports' relay/*.yaml && exit 0
needs_review guessed
clean && fault "clean, but the controller may not write its reports"
exit 0
