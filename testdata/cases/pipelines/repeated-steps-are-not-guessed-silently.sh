#!/bin/bash
# A user expects: upstream runs one image twice, and replaces the first step by a different one. My edit of that step is
# not silently lost, nor silently carried into the new step. CONTROL=1 changes nothing.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\npipeline:\n  %s:\n' "$1" "${2:-mutators}"; }
step() { printf '    - image: example.org/fn/%s\n      configMap:\n' "$1"; shift; printf '        %s\n' "$@"; }

upstream; cd app; mkdir relay; workload Deployment relay > relay/app.yaml
{ kptfile relay; step search-replace:v1 'by-value: HOST' 'put-value: one'; step search-replace:v1 'by-value: PORT' 'put-value: two'; } > relay/Kptfile; release v1.0.0
sed -i 's/by-value: HOST/by-value: REALM/' relay/Kptfile; release v1.0.1
cd "$W"; team; must get "$U/app.git/relay@v1.0.0" relay
sed -i 's/put-value: one/put-value: ours/' relay/Kptfile; step search-replace:v1 'by-value: TEAM' 'put-value: north' >> relay/Kptfile; save ours
run update relay@v1.0.1 --fail-on-review && fault "the update is clean"
exit 0
