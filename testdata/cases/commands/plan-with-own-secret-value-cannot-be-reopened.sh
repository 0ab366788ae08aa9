#!/bin/bash
# A user expects: a plan that the review page saved opens again with its answers, also if one is a third value for a
# Secret.
# CONTROL=1 leaves out the trigger: the same answer in a ConfigMap.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
# page apply|save VALUE TARGET: answer the first collision with VALUE, if there is one, and press the button.
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: %s\n  user: app\n' "$1"; }
file() { if trigger; then secret "$1"; else secret "$1" | sed 's/Secret/ConfigMap/; s/stringData/data/; s/password/mode/'; fi > db/login.yaml; }
catalog; mkdir db; file changeme; release v1.0.0; file change-me-please; release v1.0.1
team; quietly get "$URL/db@v1.0.0" db; sed -i 's/changeme/filled-in-later/' db/login.yaml; save get
page save third-value db@v1.0.1; [ -f plan.json ] || { cat "$W/out"; die "no plan"; }
page apply '' plan.json || fault "the saved plan cannot be reopened"
grep -q third-value db/login.yaml || fault "the answer is lost"
exit 0
