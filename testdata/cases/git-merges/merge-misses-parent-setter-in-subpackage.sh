#!/bin/bash
# A user expects: `render-pending` if a parent's changed setter misses a new field of a subpackage.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
K='apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\n'; mkdir app/deploy/db
printf "$K"'pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n' app > app/deploy/Kptfile; trigger && printf "$K" db > app/deploy/db/Kptfile
C='apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  project: example%s\n'
printf "$C" setters '' > app/deploy/setters.yaml; printf "$C" web ' # kpt-set: ${project}' > app/deploy/web.yaml; printf "$C" db ' # kpt-set: ${project}' > app/deploy/db/db.yaml; release v1.0.0
echo '  backupProject: example # kpt-set: ${project}' >> app/deploy/db/db.yaml; release v1.1.0
team; must get $U@v1.0.0 app; must git enable; sed -i s/example/old/ app/setters.yaml; must render app; save get
git switch -qc ben; must update app@v1.1.0 --render --commit; git switch -q main
sed -i s/old/new/ app/setters.yaml; must render app; save project
git clone -q . ../plain; git -C ../plain merge origin/ben >/dev/null 2>&1 || echo "plain Git stops"
git merge ben > "$W/out" 2>&1 || exit 0; $PKG check >> "$W/out" 2>&1
grep -q render "$W/out" && exit 0
grep ': old' app/db/db.yaml && fault "the new field has the old project, without a warning"
exit 0
