#!/bin/bash
# A user expects: a review if upstream adds a Secret that an ignored file already defines.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }

secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\nstringData:\n  password: %s\n' $1; }
deployment web 'web:1\n        envFrom:\n        - secretRef: {name: web}' > app/deploy/web.yaml; release v1.0.0
secret changeme > app/deploy/web-secret.yaml; release v1.0.1
team; must get $U@v1.0.0 app; secret Xk29fjq7Lm3Zp > app/secret.yaml; trigger && echo secret.yaml > .gitignore; save get
must update app@v1.0.1 --commit
grep -rq changeme app && clean && fault "a placeholder now overrides your Secret, and the update is clean"
update_committed app v1.0.1; needs_review warning
