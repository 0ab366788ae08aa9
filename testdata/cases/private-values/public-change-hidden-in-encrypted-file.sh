#!/bin/bash
# A user expects: the report shows upstream's own change of a field, also if one private value makes the team encrypt that file.
# The trigger is any pipeline; without one, the change is shown.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web; trigger && { kptfile_with_setters > web/Kptfile; map setters 'unused: none' > web/setters.yaml; }
for v in 5 60; do { deployment web quay.example.com/acme/web:1; printf '          env:\n            - {name: SITE, value: none}\n      terminationGracePeriodSeconds: 77%s\n' $v; } > web/app.yaml; release v1.0.$v; done
cd "$W"; team; encrypt web/app.yaml; must get $U/app.git/web@v1.0.5 web
perl -pi -e 's/value: none/value: shop.wrenfield.example/' web/app.yaml; save fetch
run_both update web@v1.0.60 --dry-run || fault "the report failed"
! grep -q wrenfield "$W/out" || fault "the report shows the private host"
grep -q 7760 "$W/out" || fault "the report hides a number that upstream has published"
exit 0
