#!/bin/bash
# A user expects: an edit between `update` and `choose` is not taken for a value of an ignored file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }

deployment web web:1.0.0 > app/deploy/web.yaml; echo '  replicas: 1' >> app/deploy/web.yaml; release v1.0.0
sed -i 's/1.0.0/1.0.1/; s/replicas: 1/replicas: 2/' app/deploy/web.yaml; deployment api api:1 > app/deploy/api.yaml; release v1.0.1
team; must get $U@v1.0.0 app; echo .env > .gitignore; trigger && echo TOKEN=Xk29fjq7Lm3Zp > app/.env
sed -i 's/replicas: 1/replicas: 5/' app/web.yaml; save get
must update app@v1.0.1
echo '  minReadySeconds: 10' >> app/web.yaml
must choose app --on-conflict local
grep -q 'value from .env' "$W/out" && fault "web.yaml has nothing from .env"
has app/web.yaml 'replicas: 5'
