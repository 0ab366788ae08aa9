#!/bin/bash
# A user expects: a review if upstream renames a variable that an overlay sets.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }

web() { deployment web "web:1\n        env:\n        - name: $1\n          value: $2"; }
echo 'resources: [web.yaml]' > app/deploy/kustomization.yaml
web DB_HOST db.example.com > app/deploy/web.yaml; release v1.0.0; web DATABASE_HOST db.example.com > app/deploy/web.yaml; release v1.0.1
team; must get $U@v1.0.0 app; mkdir prod; echo 'resources: [../app]' > prod/kustomization.yaml
if trigger; then web DB_HOST db.prod > prod/patch.yaml; echo 'patches: [{path: patch.yaml}]' >> prod/kustomization.yaml; else sed -i s/db.example.com/db.prod/ app/web.yaml; fi
save get; must update app@v1.0.1
kustomize build prod | grep -q db.example.com && clean && fault "production gets upstream's default, and the update is clean"
updated app v1.0.1; needs_review warning
