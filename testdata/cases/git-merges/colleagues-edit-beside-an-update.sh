#!/bin/bash
# A user expects: a colleague updates the package, and raises our protected memory limit by hand for the new version.
# That merge moves a lock, but the value is our own, so it is committed.
. "$(dirname "$0")/../prelude.sh" || exit 2
relay() { workload Deployment relay "relay:${2:-1.0.0}" | sed 's/^spec:/&\n  replicas: 1/'; printf '        resources:\n          limits:\n            memory: %s\n' "$1"; }
protect() { must protect --package relay Deployment relay resources.limits.memory; }
upstream; cd app; mkdir relay; relay 128Mi > relay/app.yaml; release v1.0.0
relay 128Mi 1.0.1 > relay/app.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/relay@v1.0.0" relay; must git enable; sed -i s/128Mi/1Gi/ relay/app.yaml; protect; save ours
git switch -qc update; must update relay@v1.0.1; save update; sed -i s/1Gi/2Gi/ relay/app.yaml; save "More memory"
git switch -q main; echo notes > notes.txt; save notes
record git merge --no-edit update || fault "the merge stops"
git show HEAD:relay/app.yaml | grep -q 'memory: 2Gi' || fault "the colleague's edit is lost"
exit 0
