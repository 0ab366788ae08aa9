#!/bin/bash
# A user expects: after they split `image: postgres:15-alpine` into a repository and a tag, upstream's raise to 16-alpine
# is applied or reported. The update is not called clean with the old version.
# CONTROL=1 leaves out the trigger: the tags then have a dot.
. "$(dirname "$0")/../prelude.sh" || exit 2
old=15.1-alpine new=16.1-alpine; trigger && old=15-alpine new=16-alpine
database() { printf 'apiVersion: example.com/v1\nkind: Database\nmetadata:\n  name: db\nspec:\n  replicas: 1\n%b\n' "$1" > db/db.yaml; }
upstream; cd app || die cd
mkdir db
database "  image: registry.example.com/postgres:$old"; release v1.0.0
database "  image: registry.example.com/postgres:$new"; release v1.0.1
cd "$W"; team; must get "$U/app.git/db@v1.0.0" db; save get
database "  container:\n    repository: registry.example.com/postgres\n    tag: $old"; save split
run update db@v1.0.1 --fail-on-review || { grep -q needs-review "$W/out" && exit 0; fault "the update failed"; }
grep -q "$new" db/db.yaml || fault "the update is clean, but the database stays at $old"
exit 0
