#!/bin/bash
# A user expects: we copy each release onto a vendor branch, and merge that. No lock moves, but its change of a protected value
# is upstream's, and does not arrive unnoticed.
. "$(dirname "$0")/../prelude.sh" || exit 2
relay() { workload Deployment relay "relay:${2:-1.0.0}" | sed 's/^spec:/&\n  replicas: 1/'; printf '        resources:\n          limits:\n            memory: %s\n' "$1"; }
protect() { must protect --package relay Deployment relay resources.limits.memory; }
upstream; cd app; mkdir relay; relay 128Mi > relay/app.yaml; release v1.0.0
cd "$W"; team; mkdir relay; relay 128Mi > relay/app.yaml; save "Vendor v1.0.0"; git branch vendor
must adopt relay "$U/app.git/relay" --original v1.0.0; must git enable
protect; sed -i 's/replicas: 1/replicas: 3/' relay/app.yaml; save ours
git switch -q vendor; relay 192Mi > relay/app.yaml; save "Vendor v1.0.1"; git switch -q main
record git merge --no-edit vendor || exit 0
git show HEAD:relay/app.yaml | grep -q 'memory: 128Mi' || fault "upstream's value is committed in the protected field"
exit 0
