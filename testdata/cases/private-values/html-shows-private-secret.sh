#!/bin/bash
# A user expects: an HTML report, which is made to be shared, shows no key from an ignored setters file.
# The update itself would refuse to commit that key.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web; kptfile_with_setters > web/Kptfile; map setters 'licence: none' > web/setters.yaml
map web 'mode: fast' 'licence: none # kpt-set: ${licence}' > web/config.yaml; release v1.0.0
perl -pi -e 's/fast/faster/' web/config.yaml; release v1.0.1
cd "$W"; team; printf '/web/setters.yaml\n/web/config.yaml\n' > .gitignore; must get $U/app.git/web@v1.0.0 web; save fetch
perl -pi -e 's/none/Qx7Lm2Vb9Tz4Kw8Rn3Hd/' web/setters.yaml; must render web
trigger && format=html || format=markdown
run update web@v1.0.1 --render --dry-run --format $format || fault "the report failed"
! grep -q Qx7Lm2Vb9Tz4Kw8Rn3Hd "$W/out" || { : > "$W/out"; fault "the report shows the key"; }
grep -q 'config.yaml' "$W/out" || fault "the report lacks the change"
exit 0
