#!/bin/bash
# A user expects: a stop or a warning if I delete a variable that a colleague moves to another file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; deployment web web:1 > bare.yaml
{ cat bare.yaml; printf '          env:\n            - name: LOG_LEVEL\n              value: verbose\n'; } > app/deploy/web.yaml; release v1.0.0
{ cat bare.yaml; printf '          envFrom:\n            - configMapRef:\n                name: settings\n'; } > app/deploy/web.yaml
map settings 'LOG_LEVEL: verbose' > app/deploy/settings.yaml; release v1.1.0
if trigger; then get_with_driver v1.0.0; else get v1.0.0; fi  # the control is plain Git
git branch mine; quietly update app@v1.1.0 --commit; git switch -q mine
sed -i '/ env:/,$d' app/web.yaml
save quiet; echo x > notes; save notes; record git pull --rebase . main
updated app v1.1.0
[ -z "$(git ls-files -u)" ] || exit 0
says moved-value
run resolve; says moved-value
exit 0
