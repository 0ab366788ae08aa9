#!/bin/bash
# A user expects: if every function of the new version is built in, `update --render` finishes without kpt.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/moves/helpers.bash" || exit 2
. "$CHECKOUT/testdata/cases/running-functions/without-kpt.bash" || exit 2
without_kpt
catalog; mkdir app
config() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: example\ndata:\n  size: %s\n' "$1" > app/config.yaml; }
step() { kptfile 'pipeline:\n  mutators:\n    - image: %s\n      configMap:\n        namespace: example\n' "$1" > app/Kptfile; }
if trigger; then step registry.example.com/acme/move:v1; else step set-namespace:v0.2.0; fi
config small; release v1.0.0
step set-namespace:v0.4.1; config large; release v1.1.0
team; must get "$URL/app@v1.0.0"; save add
run update app@v1.1.0 --render || fault "it stops for a function that the new version does not have"
has app/config.yaml 'size: large'
trigger && says 'move cannot run'
exit 0
