#!/bin/bash
# A user expects: a protection keeps upstream away from a value, and not my own team. If a colleague raises the protected
# memory limit and I change the replicas, `git merge` takes both, as it does without the driver. No update is involved.
# CONTROL=1 leaves out the trigger: the protection.
. "$(dirname "$0")/../prelude.sh" || exit 2
relay() { workload Deployment relay | sed 's/^spec:/&\n  replicas: 1/'; printf '        resources:\n          limits:\n            memory: %s\n' "$1"; }

upstream; cd app; mkdir relay; relay 128Mi > relay/app.yaml; release v1.0.0
cd "$W"; team; must get "$U/app.git/relay@v1.0.0" relay; must git enable; sed -i s/128Mi/1Gi/ relay/app.yaml
trigger && must protect --package relay Deployment relay resources.limits.memory
save ours
git switch -qc memory; sed -i s/1Gi/2Gi/ relay/app.yaml; save "More memory"
git switch -q main; sed -i 's/replicas: 1/replicas: 3/' relay/app.yaml; save "More replicas"
record git merge --no-edit memory || fault "the merge stops, although only one branch changed each value"
git show HEAD:relay/app.yaml > "$W/merged"
grep -q 'memory: 2Gi' "$W/merged" && grep -q 'replicas: 3' "$W/merged" || fault "an edit is lost"
exit 0
