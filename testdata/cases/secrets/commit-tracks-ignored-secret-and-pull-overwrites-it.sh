#!/bin/bash
# A user expects: an update does not start tracking a Secret that the team ignores; if it does, the next pull overwrites the only copy of the password.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n'; printf '  %s\n' "$@"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
web 1 > app/deploy/web.yaml; release v1.0.0
secret 'password: change-me' > app/deploy/secret.yaml; release v1.0.1
team; echo /blog/secret.yaml >> .gitignore
must get $U@v1.0.0 blog; secret 'password: Xk29fjq7Lm3ZpR8vT4wQ' > blog/secret.yaml; save get
git clone -q . ../colleague && cd ../colleague || die clone
run update blog@v1.0.1 --commit
cd ../team && git pull -q --ff-only ../colleague main || die pull
clean && ! grep -q Xk29fjq7 blog/secret.yaml && fault "a clean update committed the ignored file, and the pull replaced the password with the placeholder"
update_committed blog v1.0.1; needs_review not-applied
