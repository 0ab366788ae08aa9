#!/bin/bash
# A user expects: an update's branch replaced our memory limit, so I protect the limit on main. Merging that branch then
# keeps our value, or stops. Otherwise the protection holds upstream's value from then on.
# CONTROL=1 leaves out the trigger: main also edits the file, so that Git calls the driver.
. "$(dirname "$0")/../prelude.sh" || exit 2
relay() { workload Deployment relay | sed 's/^spec:/&\n  replicas: 1/'; printf '        resources:\n          limits:\n            memory: %s\n' "$1"; }

upstream; cd app; mkdir relay; relay 128Mi > relay/app.yaml; release v1.0.0; relay 192Mi > relay/app.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/relay@v1.0.0" relay; must git enable; sed -i s/128Mi/1Gi/ relay/app.yaml; save ours
git switch -qc update; must update relay@v1.0.1 --on-conflict upstream; save update
git switch -q main; must protect --package relay Deployment relay resources.limits.memory
trigger || sed -i 's/replicas: 1/replicas: 3/' relay/app.yaml
save "Keep our limit"
record git merge --no-edit update || exit 0
git show HEAD:relay/app.yaml | grep -q 'memory: 1Gi' || fault "the merge is committed with upstream's value in the protected field"
exit 0
