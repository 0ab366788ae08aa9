#!/bin/bash
# A user expects: one stop names every function that cannot run, and all that is needed to run them. kpt alone runs no image.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
. "$CHECKOUT/testdata/cases/running-functions/without-kpt.bash" || exit 2
without_kpt
team; mkdir app
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: example\n' > app/config.yaml
kptfile 'pipeline:\n  mutators:\n    - image: set-namespace:v0.4.1\n      configMap:\n        namespace: retail\n' > app/Kptfile
if trigger; then printf '    - image: registry.example.com/acme/%s:v1\n' add-routes add-quotas >> app/Kptfile; fi
save add
run render app && { grep -q retail app/config.yaml && exit 0; fault "nothing was rendered"; }
grep -Eqi 'container|docker|podman' "$W/out" || fault "the hint says only to install kpt, which leads to a second stop"
grep -q add-routes "$W/out" && grep -q add-quotas "$W/out" || fault "it advises skipping one function, but that skips two"
exit 0
