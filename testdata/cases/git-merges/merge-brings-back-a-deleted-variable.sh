#!/bin/bash
# A user expects: a variable that I deleted stays deleted when I merge an update that moved all variables to a
# ConfigMap in another file, or the merge stops. Git without the driver stops with a conflict.
# CONTROL=1 leaves out the trigger: the driver.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir api
{ workload Deployment api; printf '        env:\n        - name: REGION\n          value: north\n        - name: DEBUG_LISTEN\n          value: 0.0.0.0:6060\n        - name: POOL\n          value: small\n'; } > api/app.yaml; release v1.0.0
{ workload Deployment api; printf '        envFrom:\n        - configMapRef:\n            name: settings\n'; } > api/app.yaml
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  REGION: north\n  DEBUG_LISTEN: 0.0.0.0:6060\n  POOL: small\n' > api/settings.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/api@v1.0.0" api; trigger && quietly git enable; save get
git switch -qc update; quietly update api@v1.0.1; save update; git switch -q main
sed -i '/DEBUG_LISTEN/,+1d' api/app.yaml; save "No debug port"
record git merge update || exit 0
git grep -q DEBUG_LISTEN HEAD -- api && fault "the merge is committed with the deleted variable"
exit 0
