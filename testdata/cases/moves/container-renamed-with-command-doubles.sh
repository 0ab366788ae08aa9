#!/bin/bash
# A user expects: an edit follows the only container when upstream renames it and its command.
# Plain Git merges this cleanly.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir app; of_suite pool api pool-controller pool-controller 1.0.0 > app/app.yaml; release v1.0.0
command=pool-controller; trigger && command=pool-allocator
of_suite pool api pool-allocator $command 1.1.0 > app/app.yaml; release v1.0.1
team; must get "$URL/app@v1.0.0" app; save get
sed -i s/64Mi/512Mi/ app/app.yaml; save memory
update app@v1.0.1
[ "$(grep -c ' image:' app/app.yaml)" = 1 ] || fault "the pod has the old and the new container"
grep -q 512Mi app/app.yaml && grep -q 'name: pool-allocator' app/app.yaml || fault "the edit did not follow"
exit 0
