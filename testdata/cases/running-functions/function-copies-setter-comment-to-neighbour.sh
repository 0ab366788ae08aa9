#!/bin/bash
# A user expects: an update through `kpt fn eval` leaves each `# kpt-set:` comment on its own field.
# Upstream inserts a variable above one that has a setter. kpt copies comments by list position onto what the
# function returns, so the new variable gets the setter too, and the next render overwrites its value.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kpt
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n' "$1"; }

upstream; cd app; mkdir shop; cd shop
{ kptfile shop; printf 'pipeline:\n  mutators:\n  - image: ghcr.io/kptdev/krm-functions-catalog/apply-setters:v0.2.0\n    configMap:\n      host: db.example.org\n'; } > Kptfile
host() { printf '        - name: DB_HOST\n          value: db.example.org # kpt-set: ${host}\n'; }
size() { printf '        - name: CACHE_SIZE\n          value: large\n'; }
top() { workload Deployment web; printf '        env:\n'; }
{ top; host; } > web.yaml; release v1.0.0
if trigger; then { top; size; host; } > web.yaml; else { top; host; size; } > web.yaml; fi
release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/host: db.example.org/host: pg.example.org/' shop/Kptfile; must render shop; save edit
record kpt fn eval shop --exec "$PKG fn" -- ref=v1.0.1 failOnReview=true || fault "the function fails or stops"
run render shop || fault "the render fails"
grep -A1 DB_HOST shop/web.yaml | grep -q 'pg.example.org # kpt-set' || fault "the team's host or its setter is lost"
grep -A1 CACHE_SIZE shop/web.yaml | grep -q 'value: large$' || fault "clean, and CACHE_SIZE has$(grep -A1 CACHE_SIZE shop/web.yaml | sed -n 's/ *value://p')"
exit 0
