#!/bin/bash
# A user expects: `update --on-conflict local` gives what `update` and then `choose --on-conflict local` give: my added
# step, and upstream's edit of a step that I never touched.
# CONTROL=1 leaves out the trigger: it answers with `choose`.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\npipeline:\n  %s:\n' "$1" "${2:-mutators}"; }
step() { printf '    - image: example.org/fn/%s\n      configMap:\n' "$1"; shift; printf '        %s\n' "$@"; }

upstream; cd app; mkdir relay; workload Deployment relay > relay/app.yaml
{ kptfile relay; step search-replace:v1 'by-value: HOST' 'put-value: one'; step search-replace:v1 'by-value: PORT' 'put-value: two'; } > relay/Kptfile; release v1.0.0
sed -i 's/put-value: two/put-value: three/' relay/Kptfile; release v1.0.1
cd "$W"; team; must get "$U/app.git/relay@v1.0.0" relay
{ echo '    # Finance reads this label'; step set-labels:v1 'cost-centre: north # agreed in May'; } >> relay/Kptfile; save ours

if trigger; then must update relay@v1.0.1 --on-conflict local
else must update relay@v1.0.1; grep -q cost-centre relay/Kptfile || must choose relay --on-conflict local; fi
grep -q cost-centre relay/Kptfile || fault "our step is gone"
grep -q 'put-value: three' relay/Kptfile || fault "upstream's edit of a different step is dropped"
exit 0
