#!/bin/bash
# A user expects: `timeout` on a step, which kpt 1.1.1 has, changes nothing about a built-in function.
# An update that only raises an image is clean, and the package still renders without a container.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n' "$1"; }

upstream; cd app; mkdir shop; cd shop
{ kptfile shop; printf 'pipeline:\n  mutators:\n  - image: ghcr.io/kptdev/krm-functions-catalog/apply-setters:v0.2.0\n    configMap:\n      host: db.example.org\n'; } > Kptfile
{ workload Deployment web; printf '        env:\n        - name: DB_HOST\n          value: db.example.org # kpt-set: ${host}\n'; } > web.yaml; release v1.0.0
sed -i 's/:1.0.0/:1.0.1/' web.yaml; release v1.0.1
cd "$W"; team; must get "$U/app.git/shop@v1.0.0" shop; save get
sed -i 's/host: db.example.org/host: pg.example.org/' shop/Kptfile; must render shop
trigger && sed -i 's/^    configMap:/    timeout: 30s\n&/' shop/Kptfile
save edit
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
sed -i 's/host: pg.example.org/host: sql.example.org/' shop/Kptfile
run render shop || fault "the render fails"
grep -q sql.example.org shop/web.yaml && grep -q web:1.0.1 shop/web.yaml || fault "the result is wrong"
exit 0
