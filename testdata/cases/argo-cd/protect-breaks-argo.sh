#!/bin/bash
# A user expects: `protect` does not stop the Application that deploys the folder, or says that it will.
# CONTROL=1 leaves out the trigger: the user passes --undeployed.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
flag=--undeployed; trigger && flag=
catalog; web 1.0.0; release v1.0.0; team; application; fetch
$PKG protect --package apps/web $flag Deployment/web:spec.replicas > "$W/out" 2>&1 < /dev/null || fault "protect failed"
grep -rqs spec.replicas apps/web/pkgupdate.* || fault "protect did nothing"
! grep -qs 'kind: UpdatePolicy' apps/web/*.yaml || grep -q 'Argo' "$W/out" || fault "Argo CD syncs nothing from now on, and the note names only kubectl"
exit 0
