#!/bin/bash
# A user expects: an edit follows a Deployment that upstream renames in place, also if upstream
# renames its patch in the same folder too. Plain Git merges this cleanly.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
patch() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  replicas: 2\n' "$1"; }
version() { of_suite "$1" api main serve "$2" > app/deployment.yaml; printf 'resources:\n- deployment.yaml\n' > app/kustomization.yaml
  if trigger; then patch "$1" > app/replicas.yaml; printf 'patches:\n- path: replicas.yaml\n' >> app/kustomization.yaml; fi; release "v$2"; }
catalog; mkdir app; version ledger-manager 1.0.0; version controller 1.0.1
team; must get "$URL/app@v1.0.0" app; save get
sed -i s/64Mi/512Mi/ app/deployment.yaml; save memory
update app@v1.0.1
[ "$(grep -c '^kind: Deployment' app/deployment.yaml)" = 1 ] || fault "the old and the new Deployment would both run"
grep -q 512Mi app/deployment.yaml && grep -q '^  name: controller' app/deployment.yaml || fault "the edit did not follow"
exit 0
