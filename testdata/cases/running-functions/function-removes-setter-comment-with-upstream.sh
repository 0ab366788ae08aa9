#!/bin/bash
# A user expects: under kpt too, a kpt-set comment that upstream removed is gone, so no render resets the field.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' "$1" > app/deploy/web.yaml; }
pod '1.0.0 # kpt-set: example.org/web:${tag}'; release v1.0.0; pod 1.0.1; release v1.0.1
team; must get $U@v1.0.0 app; save get
kpt fn eval app --exec "$PKG fn" --truncate-output=false --results-dir "$W/results" -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt
has app/web.yaml web:1.0.1
grep -q kpt-set app/web.yaml && fault "kpt restored the comment"
exit 0
