#!/bin/bash
# What must hold: if a real password was typed over upstream's placeholder after the update, `undo` keeps it, does not
# print it, and offers no command that stashes it.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: %s\n  user: app\n' "$1"; }
catalog; mkdir db; secret changeme > db/login.yaml; workload Deployment db > db/app.yaml; release v1.0.0
secret change-me-please > db/login.yaml; release v1.0.1
team; quietly get "$URL/db@v1.0.0" db; save get; quietly update db@v1.0.1
sed -i s/change-me-please/kT9vQ2xw7LmB4zRd/ db/login.yaml
record $PKG undo db
grep -q kT9vQ2xw7LmB4zRd db/login.yaml || fault "the password is lost"
grep -q -e kT9vQ2xw7LmB4zRd -e 'git stash' "$W/out" && fault "the password is shown, or would be stashed"
exit 0
