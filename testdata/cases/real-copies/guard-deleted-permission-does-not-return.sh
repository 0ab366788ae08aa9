#!/bin/bash
# A user expects: the team copied v1.1.0 whole, and in a later commit deleted the rule that this release had
# added. The role then equals v1.0.0's. An update does not bring the rule back and call that clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
manifests() {
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay\ndata:\n  mode: batch\n'
  [ "$1" = 1.0.0 ] || for key in shards window retries buffer flush grace; do echo "  $key: auto"; done
  printf -- '---\napiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: relay\nrules:\n- apiGroups: [""]\n  resources: [services]\n  verbs: [get]\n'
  [ "$2" = without ] || printf -- '- apiGroups: [""]\n  resources: [nodes]\n  verbs: [list]\n'
  echo ---; workload Deployment relay | sed "s/:1.0.0/:v$1/"
}
upstream; rmdir app/deploy; cd app; manifests 1.0.0 without > install.yaml; release v1.0.0
for version in 1.1.0 1.2.0; do manifests $version with > install.yaml; release v$version; done
cd "$W"; team; mkdir relay; manifests 1.1.0 with > relay/install.yaml; save copy
manifests 1.1.0 without > relay/install.yaml; save "it needs no nodes"
quietly adopt relay "$U/app.git/install.yaml"; save adopt; run update relay@v1.2.0 || fault "the update fails"
grep -q nodes relay/install.yaml && clean && fault "the deleted rule returned"
exit 0
