#!/bin/bash
# A user expects: a subpackage's missing render is reported once.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
K='apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      %s: example\n'; mkdir app/deploy/db
printf "$K" app project > app/deploy/Kptfile; printf "$K" db size > app/deploy/db/Kptfile
C='apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  x: example # kpt-set: ${%s}\n'
printf "$C" web project > app/deploy/web.yaml; printf "$C" db size > app/deploy/db/db.yaml; release v1.0.0
team; must get $U@v1.0.0 app; must git enable; must render app; save get
git switch -qc ben; printf "$C" db2 size > app/db/db2.yaml; echo '  b: c' >> app/web.yaml; save add; git switch -q main
sed -i s/example/new/ app/db/Kptfile; must render app; printf "$C" web2 project > app/web2.yaml; save size
git merge ben > "$W/out" 2>&1; $PKG check
[ $(grep -c db2.yaml: "$W/out") -lt 2 ] || fault "one warning is printed twice"
says db2.yaml:
