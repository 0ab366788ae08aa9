#!/bin/bash
# A user expects: upstream's example password is public, also in a renamed file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
sec() { printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: change-me\n'; }
sec > app/deploy/secret.yaml; deployment web 'web:1\n        env:\n        - name: DB_PASSWORD\n          value: example-pw' > app/deploy/web.yaml;  deployment db db:1 > app/deploy/db.yaml; release v1.0.0; team; save s
cp -r ../app/deploy app; trigger && mv app/web.yaml app/deployment.yaml; must adopt app $U
grep -q "next: git add" ../out || fault "upstream's own example password is called private"
exit 0
