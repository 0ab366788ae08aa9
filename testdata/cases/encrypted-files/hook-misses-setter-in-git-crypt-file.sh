#!/bin/bash
# A user expects: the hook warns that a changed setter has not reached a merged resource, also if git-crypt stores the setters.
# CONTROL=1 leaves the setters in plain text.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
cat > app/deploy/Kptfile <<END
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
pipeline:
  mutators:
  - image: gcr.io/kpt-fn/apply-setters:v0.2.0
    configPath: setters.yaml
END
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  host: db.example\n' > app/deploy/setters.yaml
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  host: db.example # kpt-set: ${host}\n' $1 > app/deploy/$1.yaml; }
cm web; release v1.0.0; cm worker; release v1.0.1
team; git-crypt init >/dev/null 2>&1 || die git-crypt
[ -n "${CONTROL:-}" ] || echo 'setters.yaml filter=git-crypt diff=git-crypt' > .gitattributes
must get $U@v1.0.0 app; must git enable; save get
git checkout -qb update; must update app@v1.0.1 --render --commit
git checkout -q main; sed -i s/db.example/pg.prod/ app/setters.yaml; must render app; save host
git merge --no-edit update > "$W/out" 2>&1 < /dev/null || die merge
$PKG check >> "$W/out" 2>&1
grep -q pg.prod app/worker.yaml || grep -q warning "$W/out" || fault "worker.yaml keeps upstream's placeholder; neither the hook nor check says so"
exit 0
