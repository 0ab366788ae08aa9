#!/bin/bash
# A user expects: I added a named `set-labels` step after upstream's only one, which I left alone. If upstream adds a label
# to its step, the update keeps both steps. Nothing is ambiguous, and the two sides changed different things.
# CONTROL=1 leaves out the trigger: upstream only raises the version of its step.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\npipeline:\n  %s:\n' "$1" "${2:-mutators}"; }
step() { printf '    - image: example.org/fn/%s\n      configMap:\n' "$1"; shift; printf '        %s\n' "$@"; }

upstream; cd app; mkdir relay; workload Deployment relay > relay/app.yaml
{ kptfile relay; step set-labels:v1 'app: relay'; } > relay/Kptfile; release v1.0.0
if trigger; then echo '        tier: edge' >> relay/Kptfile; else sed -i s/labels:v1/labels:v2/ relay/Kptfile; fi; release v1.0.1
cd "$W"; team; must get "$U/app.git/relay@v1.0.0" relay
{ step set-labels:v1 'cost-centre: north'; echo '      name: finance'; } >> relay/Kptfile; save ours
run update relay@v1.0.1 || fault "the update fails"
grep -q 'cost-centre: north' relay/Kptfile || fault "our step is gone"
grep -qE 'tier: edge|labels:v2' relay/Kptfile || fault "upstream's change is missing"
[ "$(grep -c 'set-labels' relay/Kptfile)" = 2 ] || fault "the pipeline does not have two steps"
exit 0
