#!/bin/bash
# A user expects: if `undo` refuses because of a later edit, it does not single out as a secret a file that holds only
# upstream's public placeholder, and that the update itself took for fit to commit.
# CONTROL=1 leaves out the trigger: upstream does not change the placeholder.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: %s\n  user: app\n' "$1"; }
catalog; mkdir db; secret changeme > db/login.yaml; workload Deployment db > db/app.yaml; release v1.0.0
if trigger; then secret change-me-please; else secret changeme; fi > db/login.yaml; sed -i s/1.0.0/1.0.1/ db/app.yaml; release v1.0.1
team; quietly get "$URL/db@v1.0.0" db; save get
quietly update db@v1.0.1 --fail-on-review
echo '# a note' >> db/app.yaml
record $PKG undo db
grep -q 'a note' db/app.yaml || die "the edit is lost"
grep -q login.yaml "$W/out" && fault "undo warns about a file that holds only upstream's text"
exit 0
