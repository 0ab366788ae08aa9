#!/bin/bash
# A user expects: `git enable --global` gives me the driver and no hooks. An update's change of a value that we have since
# protected still does not arrive unnoticed, if both branches changed the file.
. "$(dirname "$0")/../prelude.sh" || exit 2
relay() { workload Deployment relay "relay:${2:-1.0.0}" | sed 's/^spec:/&\n  replicas: 1/'; printf '        resources:\n          limits:\n            memory: %s\n' "$1"; }
protect() { must protect --package relay Deployment relay resources.limits.memory; }
upstream; cd app; mkdir relay; relay 128Mi > relay/app.yaml; release v1.0.0
relay 192Mi > relay/app.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/relay@v1.0.0" relay; must git enable --global; save get
git switch -qc update; must update relay@v1.0.1; save update
git switch -q main; protect; sed -i 's/replicas: 1/replicas: 3/' relay/app.yaml; save ours
record git merge --no-edit update || exit 0
git show HEAD:relay/app.yaml | grep -q 'memory: 128Mi' || fault "upstream's value is committed in the protected field"
exit 0
