#!/bin/bash
# A user expects: an edit follows a Deployment that upstream renames with its labels and its file,
# also in a folder without a kustomization. Plain Git merges this cleanly.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
catalog; mkdir app; of_suite search-front front main serve 1.0.0 > app/front.yaml
printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: search\n' > app/account.yaml; release v1.0.0
file=front.yaml; trigger && file=intake.yaml
rm app/front.yaml; of_suite search-intake intake main serve 1.1.0 > app/$file; release v1.0.1
team; must get "$URL/app@v1.0.0" app; save get
sed -i s/64Mi/512Mi/ app/front.yaml; save memory
update app@v1.0.1
[ "$(cat app/*.yaml | grep -c '^kind: Deployment')" = 1 ] || fault "the old and the new Deployment would both run"
grep -q 512Mi app/$file || fault "the edit did not follow"
exit 0
