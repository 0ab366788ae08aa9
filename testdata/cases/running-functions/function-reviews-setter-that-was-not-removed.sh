#!/bin/bash
# A user expects: the function is clean if upstream adds list items and a setter, and removes no comment.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:1\n        env:\n' ; printf '        - name: %s\n          value: %s\n' "$@"; }
pod HOST 'db # kpt-set: ${host}' > app/deploy/web.yaml; release v1.0.0
pod DEBUG quiet HOST 'db # kpt-set: ${host}' REPLICA 'db # kpt-set: ${host}' > app/deploy/web.yaml; release v1.0.1
team; must get $U@v1.0.0 app; save get
kpt fn eval app --exec "$PKG fn" --truncate-output=false -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt
clean || fault "a review, although upstream removed no comment"
exit 0
