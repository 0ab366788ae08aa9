#!/bin/bash
# A user expects: if upstream adds copies of a Secret that the team already has, the report does not just say "local wins".
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n'; printf '  %s\n' "$@"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
web 1 > app/deploy/web.yaml; printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: worker\n' > app/deploy/worker.yaml; release v1.0.0
for f in web worker; do { echo ---; secret 'password: public-demo-key'; } >> app/deploy/$f.yaml; done; release v1.0.1
team; must get $U@v1.0.0 web; secret 'password: our-own-key' > web/db-secret.yaml; save get
must update web@v1.0.1
grep -q public-demo-key web/worker.yaml web/web.yaml && ! grep -qE 'stale-override|possible-duplicate' "$W/out" && fault "the report says that local wins, but kubectl apply reads upstream's copy last"
updated web v1.0.1; needs_review warning
