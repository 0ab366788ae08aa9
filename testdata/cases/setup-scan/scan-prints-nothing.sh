#!/bin/bash
# A user expects: `adopt --scan` gives an answer, also if the only untracked manifest is our own, beside an adopted file.
# CONTROL=1 leaves out the trigger: our own file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; rmdir app/deploy; cd app; mkdir relay; workload Deployment relay > relay/app.yaml; workload Deployment other > relay/other.yaml; release v1.0.0
cd "$W"; team; mkdir relay; cp "$W/app/relay/app.yaml" relay/; save copy; quietly adopt relay "$U/app.git/relay/app.yaml"
trigger && printf 'apiVersion: example.org/v1\nkind: Pool\nmetadata:\n  name: ours\nspec:\n  size: 3\n' > relay/pool.yaml
save track
run adopt --scan || fault "the scan fails"
grep -q '[a-z]' "$W/out" || fault "the scan prints nothing"
exit 0
