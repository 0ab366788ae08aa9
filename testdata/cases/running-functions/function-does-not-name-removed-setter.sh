#!/bin/bash
# A user expects: the review for a removed kpt-set comment names the field (krm-function.md: "Delete the comment from the field that it names").
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
pod() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n      - name: web\n        image: example.org/web:%s\n' "$1" > app/deploy/web.yaml; }
pod '1.0.0 # kpt-set: example.org/web:${tag}'; release v1.0.0; pod 1.0.1; release v1.0.1
team; must get $U@v1.0.0 app; save get
kpt fn eval app --exec "$PKG fn" --truncate-output=false --results-dir "$W/results" -- ref=v1.0.1 > "$W/out" 2>&1 || die kpt
grep -q kpt-set app/web.yaml || die "kpt did not restore the comment"
grep -rq kpt-set "$W/out" "$W/results" || fault "neither the output nor results.yaml names the comment, its field or its file"
exit 0
