#!/bin/bash
# A user expects: a setting that the team deleted stays deleted, or the update asks for a review.
# Here the team removed the limits, and upstream moves all values below `server`.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
values() { printf 'replicas: 1\nport: %s\nlevel: info\nlimits:\n  cpu: 500m\n' "$1"; }
catalog; mkdir app; values 80 > app/values.yaml; release v1.0.0
if trigger; then echo 'server:'; values 81 | sed 's/^/  /'; else values 81; fi > app/values.yaml; release v1.0.1
team; must get $URL/app@v1.0.0 app; save get
sed -i.bak '/^limits:/,$d' app/values.yaml; rm app/*.bak; save edit
update app@v1.0.1
grep -q 'port: 81' app/values.yaml || is_review || fault "upstream's change did not arrive"
! grep -q 'cpu:' app/values.yaml || is_review || fault "the deleted limit is back, and the update is clean"
exit 0
