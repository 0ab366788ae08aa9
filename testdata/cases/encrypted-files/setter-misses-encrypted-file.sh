#!/bin/bash
# A user expects: a review if a changed setter cannot reach a SOPS file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configMap:\n      %b\n' "$1" > app/deploy/Kptfile; }

export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
kptfile 'host: db.old'
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: changeme\n  host: db.old # kpt-set: ${host}\n' > app/deploy/secret.yaml
for v in 1.0.0 1.0.1; do deployment web web:$v > app/deploy/web.yaml; release v$v; done
team; must get $U@v1.0.0 app
if trigger; then sops -e -i --encrypted-regex '^(data|stringData)$' app/secret.yaml || die sops; fi; save get
sed -i s/db.old/db.new/ app/Kptfile; save 'move the database'
must update app@v1.0.1 --render
{ sops -d app/secret.yaml 2>/dev/null || cat app/secret.yaml; } | grep -q db.old && clean && fault "the Secret has the old host, and the update is clean"
updated app v1.0.1; needs_review warning
