#!/bin/bash
# A user expects: after following "An ignored file" in secrets.md, the advised git add leaves the ignored Secret out.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
secret() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n'; printf '  %s\n' "$@"; }
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n      - name: web\n        image: example.com/web:%s\n        envFrom:\n        - secretRef: {name: db}\n' "$1"; }
web 1 > app/deploy/web.yaml; secret 'password: change-me' > app/deploy/secret.yaml; release v1.0.0
team; echo /blog/secret.yaml >> .gitignore; save ignore
must get $U@v1.0.0 blog
sed -i s/change-me/Xk29fjq7Lm3ZpR8vT4wQ/ blog/secret.yaml
advice=$(sed -n 's/^next: \(git add.*\)/\1/p' "$W/out"); [ -n "$advice" ] || die "no advice"
bash -c "$advice" >/dev/null || die advice
git grep Xk29fjq7 HEAD && fault "the advised command committed the password of an ignored file"
committed blog/Kptfile
