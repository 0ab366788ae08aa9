#!/bin/bash
# A user expects: answering a Secret's collision with a third value on the review page keeps the comment on that line.
# The page hides the line, so the user cannot retype the comment, and the report counts it as kept.
# CONTROL=1 leaves out the trigger: the same answer in a ConfigMap, where the page offers the comment with the value.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
# page apply|save VALUE TARGET: answer the first collision with VALUE, if there is one, and press the button.
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: %s\n  user: app\n' "$1"; }
file() { if trigger; then secret "$1"; else secret "$1" | sed 's/Secret/ConfigMap/; s/stringData/data/; s/password/mode/'; fi > db/login.yaml; }
catalog; mkdir db; file changeme; release v1.0.0; file change-me-please; release v1.0.1
team; quietly get "$URL/db@v1.0.0" db; sed -i 's/changeme/filled-in-later # set by the deploy job/' db/login.yaml; save get
if trigger; then page apply third-value db@v1.0.1; else page apply 'third-value # set by the deploy job' db@v1.0.1; fi
grep -q third-value db/login.yaml || { cat "$W/out"; die "the answer was not applied"; }
grep -q 'set by the deploy job' db/login.yaml || fault "the comment is gone"
exit 0
